"""The guides name only commands that exist, show the same in both languages, and their reference is current.

tests/cluster/manual/test_pages.py runs them.
WRITE_TRANSCRIPTS=1 updates a translation.
"""

import os
import re
import runpy
from inspect import Parameter
from pathlib import Path

import pytest

from node.backoffice.terms.all_forms import FORMS
from node.cli.coop import app as coop_app
from node.cli.main import app as coopd_app
from node.client.module_versions import list_newest
from node.daemon.monitoring.health import KINDS
from tests.cluster.manual.page import copy_blocks, list_blocks
from tests.cluster.transcript import ROOT
from tests.tidy.manual import CODE_BLOCK, TRANSLATED_FOLDERS, list_pages, list_translated


@pytest.mark.parametrize(("original", "twin"), list_translated(), ids=str)
def test_a_translation_has_the_commands_and_outputs_of_its_page(original: Path, twin: Path) -> None:
    page, translation = ROOT / original, ROOT / twin
    english, chinese = page.read_text(encoding="utf-8"), translation.read_text(encoding="utf-8")
    assert len(list_blocks(english)) == len(list_blocks(chinese)), "translate what was added or taken out"
    if os.environ.get("WRITE_TRANSCRIPTS"):
        translation.write_text(copy_blocks(english, chinese), encoding="utf-8")
        chinese = translation.read_text(encoding="utf-8")
    assert list_blocks(english) == list_blocks(chinese), "run it with WRITE_TRANSCRIPTS=1, read what differs"


def test_a_block_is_copied_to_its_own_place() -> None:
    english = "A\n```console\n$ one\n1\n```\nB\n```console\n$ two\n```\n"
    chinese = "甲\n```console\n$ old\n```\n乙\n```console\n$ two\n```\n丙\n"
    assert list_blocks(chinese) != list_blocks(english)
    assert copy_blocks(english, chinese) == (
        "甲\n```console\n$ one\n1\n```\n乙\n```console\n$ two\n```\n丙\n"
    )


def find_unknown(command: str) -> list[str]:
    """Return the subcommand and the options of a command line that its program does not have."""
    program, *words = re.sub(r"--(as|home) \S+|-y |--quiet|--help|--version", "", command).split()
    group = app = {"coop": coop_app, "coopd": coopd_app}[program]
    while words and words[0] in group and group[words[0]].show:
        group = group[words.pop(0)]
    if group is app and words and words[0] in list_newest():
        return []  # The commands of a module exist only at a co-op that has switched it on.
    if group.default_command is None:
        return [word for word in words[:1] if word != "help"]
    arguments = [*group.assemble_argument_collection(), *app.meta.assemble_argument_collection()]
    known = {name for argument in arguments for name in argument.names}
    if any(argument.field_info.kind is Parameter.VAR_KEYWORD for argument in arguments):
        known |= {"--like", *(f"--{key.name}" for form in FORMS.values() for key in form.keys)}
    return [word for word in words if word.startswith("--") and word not in known]


def list_commands(text: str) -> list[str]:
    """List the command lines that a page quotes in its prose or shows at the start of a line of code."""
    prose = re.findall(r"`(coopd? [^`|\n]+)", CODE_BLOCK.sub("", text))
    blocks = [block for block in CODE_BLOCK.findall(text) if block.lstrip().startswith("```sh")]
    return prose + re.findall(r"^ *(coopd? [^`|#\n]+)", "\n".join(blocks), re.MULTILINE)


@pytest.mark.parametrize("folder", [*TRANSLATED_FOLDERS, "developers"])
def test_the_commands_in_the_text_exist(folder: str) -> None:
    commands = [
        (str(page), command)
        for page in list_pages(folder, f"zh/{folder}")
        for command in list_commands((ROOT / page).read_text(encoding="utf-8"))
    ]
    assert commands
    assert not {(page, command): unknown for page, command in commands if (unknown := find_unknown(command))}


def test_a_wrong_command_is_found() -> None:
    assert find_unknown("coop --as bo loan forget 1") == ["forget"]
    assert not find_unknown("coopd --version")
    assert find_unknown("coopd rejoin --accept-loss --fast") == ["--fast"]


def test_every_warning_is_explained() -> None:
    text = "".join((ROOT / page).read_text(encoding="utf-8") for page in list_pages("operators"))
    assert not [kind for kind in KINDS if f"| `{kind}` |" not in text]


def test_the_reference_for_operators_is_current() -> None:
    for path, text in runpy.run_path(str(ROOT / "scripts" / "operator_docs"))["render_pages"]().items():
        assert path.read_text(encoding="utf-8") == text, "run scripts/operator_docs"
