"""The links, rules and labels of the manual match the code.

A rule is a section of a page in `RULE_PAGES`, or an item with a label such as W5. Code cites one by its bare
label, or by page and anchors: docs/internals/consensus.md#raft, #w5.
"""

import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

RULE_PAGES = [Path(f"docs/internals/{name}.md") for name in ("consensus", "ledger", "network-and-storage")]

BLOCK = re.compile(r"^ *```.*?^ *```$", re.MULTILINE | re.DOTALL)
CITATION = re.compile(r"(docs/[\w/.-]+\.md)((?:#[\w-]+(?:,\s+#[\w-]+)*)?)")
# Neither a week of a date nor a step of an SVG path.
LABEL = re.compile(r"(?<![\w-])[BDIMW][1-9]\d?\b(?! \d)")
WITH_CELLS = Path("tests/node/backoffice/importer")
"""Where D2 is a cell of a spreadsheet."""
TEST_FILE = re.compile(r"`([\w/]*test_\w+\.py)`")
FOREIGN_PAGES = {"docs/concepts/debit-credit.md", "docs/coding/two-phase-transfers.md"}
"""Pages of TigerBeetle that the ledger cites."""


@pytest.fixture(scope="module")
def pages(texts: dict[Path, str]) -> dict[Path, str]:
    """Map each page to its text without code blocks."""
    return {path: BLOCK.sub("", text) for path, text in texts.items() if path.suffix == ".md"}


@pytest.fixture(scope="module")
def citations(texts: dict[Path, str]) -> list[tuple[Path, Path, str]]:
    """List the citing file, the page and the anchor of every citation outside the manual."""
    return [
        (path, page, anchor)
        for path, text in texts.items()
        if path.suffix != ".md" and path.name != Path(__file__).name
        for page, anchor in find_citations(path, text)
    ]


def find_citations(path: Path, text: str) -> Iterator[tuple[Path, str]]:
    for page, anchors in CITATION.findall(text):
        if page not in FOREIGN_PAGES:
            yield from [(Path(page), anchor) for anchor in re.findall(r"[\w-]+", anchors) or [""]]
    for label in LABEL.findall(text) if path.suffix == ".py" and WITH_CELLS not in path.parents else ():
        yield Path("docs/internals", "ledger.md" if label[0] == "D" else "consensus.md"), label.lower()


def compute_anchor(heading: str) -> str:
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def list_labels(text: str) -> list[str]:
    return re.findall(r'<a id="([\w-]+)">', text)


def list_sections(text: str) -> list[tuple[str, str]]:
    return re.findall(r"^## ([^\n]+)(.*?)(?=^## |\Z)", text, re.MULTILINE | re.DOTALL)


def has_anchor(text: str, anchor: str) -> bool:
    headings = re.findall(r"^#+ (.+)", text, re.MULTILINE)
    return anchor in ["", *map(compute_anchor, headings), *list_labels(text)]


def test_links_lead_somewhere(root: Path, pages: dict[Path, str]) -> None:
    broken = []
    for path, text in pages.items():
        for file, anchor in re.findall(r"\]\(([^)#\s]*)#?([^)\s]*)[^)]*\)", text):
            target = Path(os.path.normpath(path.parent / file)) if file else path
            if ":" not in file and not (
                (root / target).exists() and has_anchor(pages.get(target, ""), anchor)
            ):
                broken.append(f"{path}: {file}#{anchor}")
    assert not broken, "\n".join(["links to files or headings that are not there", *broken])


def test_what_code_cites_is_there(pages: dict[Path, str], citations: list[tuple[Path, Path, str]]) -> None:
    broken = [
        f"{path}: {page}#{anchor}"
        for path, page, anchor in citations
        if page not in pages or not has_anchor(pages[page], anchor)
    ]
    assert not broken, "\n".join(["write the rule, or correct the citation", *broken])


@pytest.mark.parametrize("page", RULE_PAGES, ids=str)
def test_every_rule_is_cited_or_tested(
    page: Path, pages: dict[Path, str], citations: list[tuple[Path, Path, str]]
) -> None:
    rules = list_labels(pages[page]) + [
        compute_anchor(heading)
        for heading, body in list_sections(pages[page])
        if not list_labels(body) and not TEST_FILE.search(body)
    ]
    unused = set(rules) - {anchor for _, cited, anchor in citations if cited == page}
    assert len(rules) == len(set(rules)) > 0
    assert not unused, f"cite these where they are implemented or tested, or delete them: {sorted(unused)}"


def test_named_tests_exist(pages: dict[Path, str], texts: dict[Path, str]) -> None:
    for page, text in pages.items():
        for file, test in re.findall(TEST_FILE.pattern + r"(?:, `(test_\w+)`)?", text):
            sources = [source for path, source in texts.items() if f"/{path}".endswith(f"/{file}")]
            wanted = f"def {test}(" if test else "def test_"
            assert any(wanted in source for source in sources), f"{page} names {file} {test}"


def test_every_property_names_its_test(pages: dict[Path, str]) -> None:
    section = dict(list_sections(pages[Path("docs/internals/ledger.md")]))["Properties"]
    assert len(re.findall(r"\.py`, `test_\w+` \|", section)) == section.count("\n| ") - 1
