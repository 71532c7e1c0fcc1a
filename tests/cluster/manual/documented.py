"""Check that a typed command is one that the manual teaches, and that it needs no knowledge of the ledger."""

import re
import shlex
from functools import cache
from itertools import pairwise

from protocol.builtins import REGISTRY
from tests.cluster.manual.page import Command, list_pages, read_page
from tests.cluster.transcript import ROOT

GLOBAL_OPTIONS = frozenset({"--yes", "--quiet", "--json"})
RAW_COMMANDS = (
    "coop call",
    "coop query",
    "coop approvals request",
    "coop multisig propose",
    "coop teller call",
)
HASH_OPTIONS = ("--accept", "--accept-restart")
"""They take the hash of a restart, which the board publishes."""

_CALL = re.compile(rf"\b(?:{'|'.join(contract.name for contract in REGISTRY.contracts)})\.[a-z_]+\b")
_HEXADECIMAL = re.compile(r"(?<![0-9a-z])(?:0x)?[0-9a-f]{16,}")


@cache
def _list_commands() -> frozenset[str]:
    reference = (ROOT / "docs/reference/commands.md").read_text(encoding="utf-8")
    return frozenset(re.findall(r"(?m)^#+ (coopd? [a-z -]+)$", reference))


def name_command(line: str) -> str:
    """Return a command without its arguments, such as `coopd peers add`, or another program's whole line."""
    words = [word for word in line.split() if word not in GLOBAL_OPTIONS]
    beginnings = (" ".join(words[:count]) for count in range(len(words), 1, -1))
    return next((one for one in beginnings if one in _list_commands()), line)


@cache
def _list_taught() -> list[tuple[set[str], set[str]]]:
    """Return for each guide the commands that it shows to its reader, and the options that it mentions."""
    taught = []
    for page in list_pages():
        if page.parent.name != "developers":
            text = page.read_text(encoding="utf-8")
            visible = re.sub(r"(?s)<!--.*?-->", "", text)
            lines = [step.text for step in read_page(text) if isinstance(step, Command) and step.output]
            lines += re.findall(r"`((?:coopd?|sudo) [^`]+)`", visible)
            taught.append((set(map(name_command, lines)), set(re.findall(r"--[a-z-]+", visible))))
    return taught


def find_objection(line: str) -> str | None:
    """Return why somebody who has only the manual would not type a line; None if they would."""
    command, words = name_command(line), shlex.split(line)
    options = {word for word in words if word.startswith("--")} - GLOBAL_OPTIONS
    if command in RAW_COMMANDS or _CALL.search(line):
        return "it is a raw contract call"
    for before, word in pairwise(words):
        if _HEXADECIMAL.search(word) and before not in HASH_OPTIONS:
            return "it has a key in hexadecimal"
    if "token" in line:
        return "it uses the gateway token"
    if not any(command in commands and options <= named for commands, named in _list_taught()):
        return f"no guide shows `{command}` with the options {sorted(options)}"
    return None
