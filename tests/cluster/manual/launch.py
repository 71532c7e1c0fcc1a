"""Run `coop` or `coopd` on the shifted clock of a stage, without losing the warm start."""

import getpass
import importlib
import os
import re
import runpy
import sys
from pathlib import Path

SHIFTED_CLOCK = Path(__file__).parents[2] / "node/backoffice/importer/shifted_clock"
PASSPHRASE = "a long walk by the lake"


def type_secret(prompt: str) -> str:
    """Answer as a person does at a terminal, where neither the question nor the answer is in the output."""
    return PASSPHRASE if re.search("passphrase|again", prompt) else input()


def main() -> None:
    runpy.run_path(str(SHIFTED_CLOCK / "sitecustomize.py"))
    os.environ["PYTHONPATH"] = str(SHIFTED_CLOCK)
    getpass.getpass = type_secret
    importlib.import_module(sys.argv.pop(1)).main()
