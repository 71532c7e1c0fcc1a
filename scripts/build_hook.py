"""Hatch's build hook. It adds the compiled catalogues and the commit to what is built."""

import os
import runpy
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class BuildHook(BuildHookInterface):  # type: ignore[type-arg]
    """Runs before the files of a wheel or of a source distribution are collected."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Write both. SOURCE_COMMIT names the commit of a source without a repository, as in a container."""
        root = Path(self.root)
        runpy.run_path(str(root / "scripts/compile_catalogues.py"), run_name="__main__")
        module = runpy.run_path(str(root / "node/common/commit.py"))
        if version == "editable" or (root / module["STAMP"]).exists():
            return
        given = os.environ.get("SOURCE_COMMIT", "")
        if given and not module["parse_commit"](given):
            raise ValueError(
                f"SOURCE_COMMIT must be a commit of at least 8 hexadecimal digits, not {given!r}"
            )
        self._scratch = tempfile.TemporaryDirectory()  # It is deleted when the build ends.
        stamp = Path(self._scratch.name, "commit.txt")
        stamp.write_text(module["read_commit"](root) or given, encoding="ascii")
        build_data["force_include"][str(stamp)] = module["STAMP"]
