"""Holds that the docs are true: both languages say the same, and examples run.

The convention for examples: a fenced block marked ```python that begins with >>> is a doctest and runs; any
other block marked ```python must at least compile. Blocks with another mark are not looked at.
"""

import doctest
import re
import textwrap
import tomllib
from pathlib import Path

import pytest

from node.backoffice.founding.summary import NEEDED_OFFICES
from tests.tidy.manual import DOCS, list_translated

FENCE = re.compile(r"^```(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
OUTLINE = re.compile(r"^(?:```.*?^```$|(?:#+|\||-|\d+\.)(?= ))", re.MULTILINE | re.DOTALL)


def outline(text: str) -> list[str]:
    """List what a page and its translation share, in order: whole code blocks, and the mark of each heading,
    row of a table and item of a list."""
    return OUTLINE.findall(text)


def run_example(name: str, code: str) -> str:
    """Run one block; return what went wrong, or nothing."""
    if not code.lstrip().startswith(">>>"):
        try:
            compile(textwrap.dedent(code), name, "exec")
        except SyntaxError as error:
            return f"{name}: {error}"
        return ""
    report: list[str] = []
    test = doctest.DocTestParser().get_doctest(code, {}, name, name, 0)
    doctest.DocTestRunner(verbose=False).run(test, out=report.append)
    return "".join(report)


@pytest.mark.parametrize(("page", "twin"), list_translated(), ids=str)
def test_a_translation_has_the_outline_of_its_page(page: Path, twin: Path, texts: dict[Path, str]) -> None:
    assert twin in texts, f"translate {page} into {twin}"
    assert outline(texts[twin]) == outline(texts[page]), f"translate what changed in {page} or {twin}"


def test_every_chinese_page_translates_an_english_one(texts: dict[Path, str]) -> None:
    chinese = {path for path in texts if DOCS / "zh" in path.parents and path.suffix == ".md"}
    assert chinese <= {twin for _, twin in list_translated()}


def test_a_module_has_the_same_outline_in_both_languages(texts: dict[Path, str]) -> None:
    translations = [path for path in texts if DOCS in path.parents and path.name.endswith(".zh.md")]
    assert translations
    for path in translations:
        assert outline(texts[path]) == outline(texts[path.with_name(path.name.replace(".zh.md", ".md"))]), (
            path
        )


def test_readme_commands_exist(root: Path, texts: dict[Path, str]) -> None:
    doors = set(re.findall(r"\./(scripts/\w+)", texts[Path("README.md")]))
    assert {"scripts/localnet", "scripts/test"} <= doors
    for door in doors:
        assert (root / door).is_file(), f"README.md names {door}, which is not there"


def test_examples_run(texts: dict[Path, str]) -> None:
    failed = [
        wrong
        for path, text in texts.items()
        if path.suffix == ".md"
        for mark, code in FENCE.findall(text)
        if mark == "python" and (wrong := run_example(str(path), code))
    ]
    assert not failed, "\n".join(failed)


def test_a_wrong_example_is_found() -> None:
    assert run_example("a", ">>> 1 + 1\n3\n")
    assert run_example("a", "def\n")
    assert not run_example("a", ">>> 1 + 1\n2\n")
    assert not run_example("a", "x = 1\n")


@pytest.mark.parametrize("readme", ["README.md", "README.zh.md"])
def test_a_readme_gives_the_figures_of_the_performance_page(readme: str, texts: dict[Path, str]) -> None:
    page = texts[DOCS / "reference/performance.md"]
    for engine in ("Raft", "BFT"):
        transfers, in_lists = re.findall(rf"^\| coopd on {engine}[^|]*\| ([\d,]+) \|", page, re.MULTILINE)
        quoted = re.findall(rf"^\| {engine}[^|]*\| (\S+) \| (\S+) \|$", texts[Path(readme)], re.MULTILINE)
        assert quoted == [(transfers, in_lists)]


def test_the_threat_model_has_a_row_for_every_role_of_a_founding(root: Path, texts: dict[Path, str]) -> None:
    templates = tomllib.loads((root / "node/backoffice/terms/templates.toml").read_text(encoding="utf-8"))
    roles = {*[office["name"] for office in templates["office"].values()], *NEEDED_OFFICES}
    rows = "\n".join(re.findall(r"^\|([^|]+)\|", texts[DOCS / "SECURITY.md"], re.MULTILINE))
    assert roles - set(re.findall(r"`(\w+)`", rows)) == set()
    assert "connector's key" in rows and "serves the web pages" in rows
