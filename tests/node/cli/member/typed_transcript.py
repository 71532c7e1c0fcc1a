"""A transcript of `tests/cluster/transcripts/`, typed in this process at the demo village."""

import re
import shlex
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest

from node.devtools.localnet.demo_coop import NAMES, NEWCOMERS, STAFF, board_policy
from node.devtools.localnet.demo_genesis import demo_key
from protocol.builtins import REGISTRY
from protocol.contracts.policies import compute_address
from protocol.vm.contract import Contract
from tests.cluster.transcript import ROOT, check_page, read_steps
from tests.node.cli.member.member_shell import Village

DAY = 86_400


def meet_everybody(typed: Village) -> None:
    """Give the folder the keys and contacts that the folder of the demo has."""
    for name in (*NAMES[5:20], *STAFF, *NEWCOMERS):
        typed.home.keyring.save(name, demo_key(name), None)
    typed.home.save_contacts({"board": typed.home.format_address(compute_address(board_policy()))})


def pass_days(typed: Village, days: int) -> None:
    """Let days pass one by one, so that what is due on each runs in its order."""
    for _ in range(days):
        typed.advance(DAY)
        typed.advance(2)
        if said := typed.chain.say_installed():
            typed.daemon.commit(*said)


def type_step(typed: Village, command: str) -> str:
    if loop := re.fullmatch(r"for who in ([a-z ]+); do coop (.*) >/dev/null; done", command):
        for who in loop[1].split():
            typed.ok(loop[2].replace("$who", who))
        return ""
    match shlex.split(command):
        case ["coop", *words]:
            return typed(words).text
        case ["coopd", "localnet", "advance", days]:
            pass_days(typed, int(days.removesuffix("d")))
        case ["printf", text, ">", file]:
            Path(file).write_text(text.replace("\\n", "\n"), encoding="utf-8")
        case ["cp", source, file]:
            Path(file).write_bytes((ROOT / source).read_bytes())
        case _:
            raise AssertionError(command)
    return ""


def check_transcript(
    typed: Village, page: Path, others: Mapping[str, Callable[[], None]] | None = None
) -> None:
    """Type a transcript; `others` stand for commands that this process cannot run."""
    meet_everybody(typed)
    steps = read_steps(page.read_text(encoding="utf-8"))
    assert steps
    shown = {}
    for step in steps:
        other = (others or {}).get(step.command)
        shown[step.line] = (other() or "") if other else type_step(typed, step.command)
    check_page(page, shown)


def install(monkeypatch: pytest.MonkeyPatch, *versions: Contract) -> None:
    """Let this process have more versions for one test."""
    monkeypatch.setattr(REGISTRY, "newer", (*REGISTRY.newer, *versions))
    monkeypatch.setattr(REGISTRY, "_at", {})
    monkeypatch.setattr(REGISTRY, "_fingerprints", {})
