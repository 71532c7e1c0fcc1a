"""Run `coop` or `coopd` on the shifted clock of a stage, without losing the warm start."""

import importlib
import os
import runpy
import sys
from pathlib import Path

SHIFTED_CLOCK = Path(__file__).parents[2] / "node/backoffice/importer/shifted_clock"


def main() -> None:
    runpy.run_path(str(SHIFTED_CLOCK / "sitecustomize.py"))
    os.environ["PYTHONPATH"] = str(SHIFTED_CLOCK)
    importlib.import_module(sys.argv.pop(1)).main()
