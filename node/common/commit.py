"""The commit of this program's source. The build runs this file too, so it imports nothing of the project."""

import re
import subprocess
from functools import cache
from pathlib import Path
from typing import Final

ROOT: Final = Path(__file__).resolve().parents[2]
STAMP: Final = "node/common/commit.txt"
"""Where a build records the commit. A checkout has no such file."""

_GIT_SECONDS: Final = 10


def parse_commit(text: str) -> str:
    """Shorten a commit to eight digits, and keep its suffix `-dirty`; returns "" for any other text."""
    found = re.fullmatch(r"([0-9a-f]{8})[0-9a-f]*(-dirty|)", text.strip())
    return "".join(found.groups()) if found else ""


def read_commit(root: Path) -> str:
    """Return the commit of an installation or a checkout, or "" if it is unknown.

    It ends in `-dirty` if tracked files have uncommitted changes.
    """
    try:
        if (root / STAMP).exists():
            return parse_commit((root / STAMP).read_text(encoding="ascii", errors="replace"))
        # Naming the repository keeps git from reporting another one in which this directory lies.
        git = ["git", "--no-optional-locks", "--git-dir=.git", "--work-tree=."]
        command = [*git, "status", "--porcelain=v2", "--branch", "--untracked-files=no"]
        status = subprocess.run(command, cwd=root, capture_output=True, check=True, timeout=_GIT_SECONDS)
    except (OSError, subprocess.SubprocessError):
        return ""
    head = re.search(rb"^# branch\.oid (\w+)", status.stdout, re.MULTILINE)
    is_dirty = any(not line.startswith(b"#") for line in status.stdout.splitlines())
    return parse_commit(head[1].decode() + "-dirty" * is_dirty) if head else ""


@cache
def find_commit() -> str:
    """Return this program's commit. A server asks when it starts, since its checkout may change later."""
    return read_commit(ROOT)
