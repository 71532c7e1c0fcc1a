"""The files of the members' page as every gateway serves them: those of `node/gateway/web`, joined and
numbered.

Each lies under the digest of all, so no browser ever runs an old file beside a new one. The page of
`coopd books page` is made of the same parts and of `node/gateway/web/books`, which no gateway serves.
"""

import hashlib
import json
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

from node.common.i18n.vocabulary import LICENSED
from node.gateway.page_script import LATER, join_later, join_modules, strip_layout

FOLDER: Final = Path(__file__).with_name("web")
MEDIA_TYPES: Final = {
    ".css": "text/css",
    ".html": "text/html",
    ".js": "text/javascript",
    ".svg": "image/svg+xml",
    ".webmanifest": "application/manifest+json",
}
_BOOKS: Final = "books/"
_FETCHED_LATER: Final = ("modules/", "secret/", "screens/report.js")


class Page(NamedTuple):
    """The digest, 16 hex digits, and the content of each path."""

    digest: str
    files: dict[str, bytes]


class Site(NamedTuple):
    """What an operator has set for the page; see `Config`."""

    is_served: bool = True
    name: str = ""
    operator: str = ""
    domain: str = ""
    origins: tuple[str, ...] = ()
    chinese_words: str = LICENSED


@cache
def load_page(folder: Path = FOLDER) -> Page:
    """Read the page, once."""
    texts = {name: text for name, text in _read_texts(folder).items() if not name.startswith(_BOOKS)}
    modules = {name: texts.pop(name) for name in list(texts) if name.endswith(".js") and name != "sw.js"}
    later = {name: modules.pop(name) for name in list(modules) if name.startswith(_FETCHED_LATER)}
    texts |= {
        LATER: join_later(later),
        "main.js": join_modules(modules),
        "style.css": strip_layout(texts["style.css"]),
    }
    digest = hashlib.sha256(json.dumps(texts).encode()).hexdigest()[:16]
    index, worker = texts.pop("index.html"), texts.pop("sw.js")
    kept = ", ".join([json.dumps(name) for name in texts if name != LATER])
    served = {
        "/": index.replace("DIGEST", digest),
        "/sw.js": worker.replace("/* files */", kept).replace("DIGEST", digest),
        **{f"/page/{digest}/{name}": text for name, text in texts.items()},
    }
    return Page(digest, {path: text.encode() for path, text in served.items()})


def load_books_page() -> dict[str, bytes]:
    """Read the treasurer's page for the old books: the content of each path."""
    texts = _read_texts(FOLDER)
    modules = {name: text for name, text in texts.items() if name.endswith(".js") and name != "sw.js"}
    served = {
        "/": texts[f"{_BOOKS}index.html"],
        "/main.js": join_modules(modules, f"{_BOOKS}main.js"),
        "/style.css": texts["style.css"] + texts[f"{_BOOKS}style.css"],
        "/icon.svg": texts["icon.svg"],
    }
    return {path: text.encode() for path, text in served.items()}


def _read_texts(folder: Path) -> dict[str, str]:
    paths = sorted(path for path in folder.rglob("*") if path.suffix in MEDIA_TYPES)
    return {path.relative_to(folder).as_posix(): path.read_text(encoding="utf-8") for path in paths}
