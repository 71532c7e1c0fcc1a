"""Which pages the manual has, and which of them have a Chinese twin."""

import os
import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
DOCS = Path("docs")
TRANSLATED_FOLDERS = ("tutorial", "members", "staff", "board", "operators", "concepts")
CODE_BLOCK = re.compile(r"^ *```.*?^ *```$", re.MULTILINE | re.DOTALL)


def list_pages(*folders: str) -> list[Path]:
    """List the pages in some folders of the manual, relative to the root of the project."""
    return sorted(path.relative_to(ROOT) for name in folders for path in (ROOT / DOCS / name).glob("*.md"))


def list_translated() -> list[tuple[Path, Path]]:
    """List each page that must be translated, with the path of its Chinese twin."""
    pages = [DOCS / "README.md", *list_pages(*TRANSLATED_FOLDERS)]
    twins = [(page, DOCS / "zh" / page.relative_to(DOCS)) for page in pages]
    return [(Path("README.md"), Path("README.zh.md")), *twins]


def list_links(page: Path, text: str) -> list[tuple[Path, str]]:
    """List the file and the anchor of each link that stays inside the project."""
    return [
        (Path(os.path.normpath(page.parent / file)) if file else page, anchor)
        for file, anchor in re.findall(r"\]\(([^)#\s]*)#?([^)\s]*)[^)]*\)", CODE_BLOCK.sub("", text))
        if ":" not in file
    ]
