"""The members' guide, typed as it stands on the demo that it tells its reader to start."""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from node.devtools.localnet.cluster import LocalNet
from tests.cluster.transcript import (
    HOME,
    ROOT,
    Step,
    check_page,
    make_programs,
    normalise,
    read_steps,
    run_step,
    run_village,
)

pytestmark = pytest.mark.cluster


@pytest.fixture
def guide() -> Path:
    return ROOT / "docs" / "members.md"


@pytest.fixture
def village(guide: Path, tmp_path: Path) -> Iterator[LocalNet]:
    (options,) = re.findall(r"`coopd localnet up ([^`]*)`", guide.read_text(encoding="utf-8"))
    yield from run_village(tmp_path / "ln", *options.split())


def bare(text: str) -> str:
    """Take out what follows from freshly drawn keys, such as the order of validators, and the last height."""
    text = re.sub(
        r"verification code \d+|genesis \w+\.\.\.|n\d +consensus key \w+|\b1 to \d+(?=\n| of)|\d+ blocks",
        "...",
        text,
    )
    return normalise(re.sub(r"n\d(, n\d)+", lambda names: ", ".join(sorted(names[0].split(", "))), text))


def hide_output(step: Step) -> Step:
    """Let a step whose output the guide leaves out show it only if it fails."""
    if step.shown or step.command.startswith("for "):
        return step
    return replace(step, command=f'out=$({{ {step.command}; }} 2>&1) || echo "exit $?: $out"')


def test_a_guide_shows_what_its_commands_show(guide: Path, village: LocalNet, tmp_path: Path) -> None:
    text, programs = guide.read_text(encoding="utf-8"), make_programs(tmp_path / "bin")
    (exported,) = re.findall(r"^export (COOP_HOME=.*)", text.replace(HOME, str(village.home)), re.MULTILINE)
    settings = dict(pair.split("=") for pair in exported.split())
    shown = {
        step.line: run_step(step, village.home, tmp_path, programs, settings).replace(str(tmp_path), "~")
        for step in map(hide_output, read_steps(text))
    }
    assert len(shown) > 10
    check_page(guide, shown, bare)
