"""An installation without the lock cannot get a dependency that is older than the tested one."""

import re
import tomllib

from tests.packaging.conftest import ROOT


def test_each_lower_bound_is_the_locked_version() -> None:
    locked = dict(re.findall(r"^([\w-]+)==(\S+)", (ROOT / "requirements.lock").read_text(), re.MULTILINE))
    required = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["dependencies"]
    bounds = dict(re.split("[>=]=", requirement) for requirement in required)
    assert {name: bound.split(".")[:2] for name, bound in bounds.items()} == {
        name: locked[name].split(".")[:2] for name in bounds
    }
