"""Read the commands and directives of a manual page, and write new outputs into it.

test_pages.py describes the notation.
"""

import re
import textwrap
from dataclasses import dataclass, replace
from pathlib import Path

from tests.cluster.transcript import ROOT, normalise

FOLDERS = ("tutorial", "members", "staff", "board", "operators", "developers")
"""The folders of docs/ whose pages are run."""
BEFORE_A_BLOCK = ("not run", "fails", "input", "file", "prepend", "append")
ON_THEIR_OWN = ("stage", "unseen", "until", "wait", "date", "value", "varies", "mail server")
OMISSION = "..."

_PART = re.compile(
    r"^(?P<indent> *)```(?P<language>\w*)\n(?P<body>.*?)^(?P=indent)```$|<!--(?P<comment>.*?)-->",
    re.DOTALL | re.MULTILINE,
)
_COMMAND = re.compile(r"^( *)([a-z][a-z0-9]*)\$ ((?:.*\\\n)*.*)\n", re.MULTILINE)
_VARIABLE = (
    (r"/home/\w+", "~"),
    (r"\b(?:0x)?[0-9a-f]{16,}\b", "HEX"),
    (r"\bt?coop1[0-9a-z]{4,}(?:\.\.\.[0-9a-z]*)?", "ADDRESS"),
    (r"\b[0-9]{2}:[0-9]{2}(?::[0-9]{2})?\b", "HOUR"),
    (r"\b[0-9][0-9,.]* (?:s|ms|[kKMG]i?B|bytes|blocks?)\b", "QUANTITY"),
    (r"(?<=Block )[0-9,]+", "N"),
    (r"(?<=\S) +", " "),
)


class BadPage(AssertionError):
    """A page does not follow the notation."""


@dataclass(frozen=True, slots=True, eq=False)
class Command:
    """A command, the person who types it, and the output that the page shows.

    Args:
        output: where that output begins and ends in the page; None if the reader does not see the command.
    """

    line: int
    who: str
    text: str
    shown: str = ""
    output: tuple[int, int] | None = None
    indent: str = ""
    may_fail: bool = False
    must_fail: bool = False
    typed: str = ""


@dataclass(frozen=True, slots=True)
class Directive:
    """A comment that tells the test what to do, with the block that follows it if it takes one."""

    line: int
    name: str
    argument: str
    body: str = ""


def list_pages() -> list[Path]:
    return sorted(path for folder in FOLDERS for path in (ROOT / "docs" / folder).glob("*.md"))


def get_translation(page: Path) -> Path:
    return ROOT / "docs" / "zh" / page.relative_to(ROOT / "docs")


def read_page(text: str) -> list[Command | Directive]:
    """Return what the test does for a page, in order."""
    steps: list[Command | Directive] = []
    waiting: dict[str, Directive] = {}
    for part in _PART.finditer(text):
        line = text.count("\n", 0, part.start()) + 1
        if part["comment"] is None:
            steps += _read_block(part, line, waiting)
            waiting = {}
            continue
        name, _, argument = (word.strip() for word in part["comment"].partition(":"))
        if name in BEFORE_A_BLOCK:
            waiting[name] = Directive(line, name, argument)
        elif name == "unseen":
            steps += [Command(line, who, typed) for _, who, typed in _COMMAND.findall(f"{argument}\n")]
        elif name in ON_THEIR_OWN:
            steps.append(Directive(line, name, argument))
        else:
            raise BadPage(f"line {line}: {name!r} is not a directive")
    if waiting:
        raise BadPage(f"no block follows {sorted(waiting)}")
    return steps


def _read_block(block: re.Match[str], line: int, waiting: dict[str, Directive]) -> list[Command | Directive]:
    if "not run" in waiting:
        if not waiting["not run"].argument:
            raise BadPage(f"line {line}: say why the block is not run")
        return []
    body = block["body"]
    for name in ("file", "prepend", "append"):
        if name in waiting:
            return [replace(waiting[name], body=textwrap.dedent(body))]
    if block["language"] not in ("console", "sh", "bash", "shell"):
        return []
    found = list(_COMMAND.finditer(body))
    if block["language"] != "console" or not found or found[0].start():
        raise BadPage(f"line {line}: write a console block that begins with `name$ `, or say `not run: why`")
    ends, at = [*(one.start() for one in found[1:]), len(body)], block.start("body")
    typed = f"{waiting['input'].argument}\n".replace("\\n", "\n") if "input" in waiting else ""
    return [
        Command(
            line + 1 + body.count("\n", 0, one.start()),
            one[2],
            one[3],
            re.sub(f"(?m)^{block['indent']}", "", body[one.end() : end]),
            (at + one.end(), at + end),
            block["indent"],
            "fails" in waiting,
            "fails" in waiting and one is found[-1],
            typed,
        )
        for one, end in zip(found, ends, strict=True)
    ]


def mask(text: str, varying: list[str]) -> str:
    """Replace what differs from run to run."""
    for pattern in varying:
        text = re.sub(pattern, "VARIES", text, flags=re.MULTILINE)
    text = normalise(text)
    for pattern, instead in _VARIABLE:
        text = re.sub(pattern, instead, text)
    return text


def is_shown(shown: str, output: str, varying: list[str]) -> bool:
    """Return whether a page shows an output; a line of three dots stands for any number of lines."""
    pattern = "".join(
        r"(?:.*\n)*" if line.strip() == OMISSION else rf" *{re.escape(line.strip())}\n"
        for line in mask(shown, varying).splitlines()
    )
    return bool(re.fullmatch(pattern, "".join(f"{line}\n" for line in mask(output, varying).splitlines())))


def write_outputs(text: str, outputs: dict[Command, str]) -> str:
    """Return the page with new outputs for some of its commands."""
    for command, output in sorted(outputs.items(), key=lambda pair: pair[0].output, reverse=True):
        start, end = command.output
        lines = "".join(f"{command.indent}{line}".rstrip() + "\n" for line in output.rstrip().splitlines())
        text = text[:start] + lines + text[end:]
    return text


def list_blocks(text: str) -> list[str]:
    return [part[0] for part in _PART.finditer(text) if part["language"] == "console"]


def copy_blocks(page: str, translation: str) -> str:
    """Return the translation with the page's console blocks in the places of its own, which are as many."""
    blocks = iter(list_blocks(page))
    return _PART.sub(lambda part: next(blocks) if part["language"] == "console" else part[0], translation)
