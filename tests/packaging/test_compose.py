"""The compose file fits the image that it runs."""

import re
from dataclasses import fields

from node.common.config import ENVIRONMENT_PREFIX, Config
from tests.cluster.quick_start import read_blocks
from tests.packaging.conftest import ROOT


def test_the_compose_file_fits_the_image_and_the_settings() -> None:
    compose = (ROOT / "docs/operators/compose.yaml").read_text()
    image = dict(re.findall(r"^(EXPOSE|VOLUME) (.*)$", (ROOT / "Dockerfile").read_text(), re.MULTILINE))
    published = re.findall(r'- "(?:[\d.]+:)?\d+:(\d+)"', compose)
    assert published == image["EXPOSE"].split()
    assert f"- data:{image['VOLUME']}\n" in compose
    defaults = {field.name: field.default for field in fields(Config)}
    assert published == [str(defaults["listen_port"]), str(defaults["gateway_port"])]
    set_here = re.findall(rf"^ +{ENVIRONMENT_PREFIX}(\w+):", compose, re.MULTILINE)
    assert set_here and {name.lower() for name in set_here} <= set(defaults)


def test_the_guide_and_the_compose_file_agree() -> None:
    compose = (ROOT / "docs/operators/compose.yaml").read_text()
    assert "\nname: coopd\n" in compose and "\n  data:\n    name: coopd\n" in compose
    assert '"127.0.0.1:9500:9500"' in compose
    (bridge,) = re.findall(r"gateway: (\S+)", compose)
    assert f"COOPD_GATEWAY_PROXIES: {bridge}\n" in compose
    shared, inside = re.findall(r"- (/\S+):(\S+)", compose)[0]
    assert f"working_dir: {inside}\n" in compose
    commands = "".join(read_blocks("docs/operators/install.md"))
    assert f"-o 10001 -g 10001 -m 700 {shared}\n" in commands
    assert set(re.findall(r"docker (\w+)", commands)) == {"compose"}
