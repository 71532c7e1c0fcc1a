"""The compose file fits the image that it runs."""

import re
from dataclasses import fields

from node.common.config import ENVIRONMENT_PREFIX, Config
from tests.packaging.conftest import ROOT


def test_the_compose_file_fits_the_image_and_the_settings() -> None:
    compose = (ROOT / "docs/operators/compose.yaml").read_text()
    image = dict(re.findall(r"^(EXPOSE|VOLUME) (.*)$", (ROOT / "Dockerfile").read_text(), re.MULTILINE))
    published = re.findall(r'- "(?:[\d.]+:)?\d+:(\d+)"', compose)
    assert published == image["EXPOSE"].split()
    assert f"- node:{image['VOLUME']}\n" in compose
    defaults = {field.name: field.default for field in fields(Config)}
    assert published == [str(defaults["listen_port"]), str(defaults["gateway_port"])]
    set_here = re.findall(rf"^ +{ENVIRONMENT_PREFIX}(\w+): ", compose, re.MULTILINE)
    assert set_here and {name.lower() for name in set_here} <= set(defaults)
