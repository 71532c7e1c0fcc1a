"""Invented statements, and three worked examples, each with its steps and figures in a `case.json`."""

from pathlib import Path

SAMPLES = Path(__file__).parent
