"""Programs from Debian that some tests run the product against: nginx, Caddy, promtool and others.

`debian-packages.txt` beside this file lists the packages; `.ci/run` installs them. On a developer's machine a
test whose program is missing is skipped and says which package brings it; in CI it fails.
"""

import os
import shutil
from typing import NoReturn

import pytest


def find_tool(program: str, package: str) -> str:
    """Return the path of a program, or leave the test out because its package is not installed."""
    found = shutil.which(program)
    if found is None:
        leave_out(f"{program} is not installed: apt-get install {package}")
    return found


def leave_out(why: str) -> NoReturn:
    """Skip a test for something that is not installed; in CI it fails."""
    if os.environ.get("CI"):
        pytest.fail(why)
    pytest.skip(why)
