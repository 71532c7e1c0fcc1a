"""The files of the members' page as every gateway serves them: those of `web/`, joined and versioned.

Each is served under the hash of all, so no browser ever runs an old file beside a new one. The page of
`coopd import ui` is made of the same parts and of `web/importer/`, which no gateway serves. So is the back
office, of `web/staff/`, which has a digest of its own. A language is a file in a `locales/` folder, named by
its language tag.
"""

import hashlib
import html
import json
import re
from functools import cache
from pathlib import Path, PurePosixPath
from typing import Final, NamedTuple

from node.common.i18n.vocabulary import LICENSED
from node.gateway.page_constants import fill_constants
from node.gateway.page_methods import fill_descriptions
from node.gateway.page_script import LATER, join_later, join_modules, strip_layout

FOLDER: Final = Path(__file__).with_name("web")
MEDIA_TYPES: Final = {
    ".css": "text/css",
    ".html": "text/html",
    ".js": "text/javascript",
    ".svg": "image/svg+xml",
}
STAFF: Final = "/staff"
STAFF_WORKER: Final = "/staff-sw.js"
"""A service worker cannot serve a path above its own folder."""
_IMPORTER: Final = "importer/"
_STAFF: Final = "staff/"
_WORKERS: Final = ("sw.js", f"{_STAFF}sw.js")
_FETCHED_LATER: Final = (
    "bank/",
    "charges/",
    "guarantees/",
    "leaving/",
    "payroll/",
    "loans/",
    "methods/",
    "modules/",
    "notifications/",
    "officer/",
    "oversight/",
    "payouts/",
    "profile/",
    "secret/",
    "statement/",
    "prove.js",
    "screens/explorer.js",
    "screens/link.js",
    "screens/loan.js",
    "screens/report.js",
    "screens/shares.js",
)
_NOTICES: Final = {"NOSCRIPT": "noscript", "TOO_OLD": "tooOld"}
"""The placeholders of a page's HTML for browsers that cannot run the script, and the keys of their texts."""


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
    staff_browser_keys: bool = False


@cache
def load_page(folder: Path = FOLDER) -> Page:
    """Read the page, once."""
    texts = {
        name: text for name, text in _read_texts(folder).items() if not name.startswith((_IMPORTER, _STAFF))
    }
    modules = {name: texts.pop(name) for name in list(texts) if name.endswith(".js") and name != "sw.js"}
    modules = fill_constants(modules)
    later = {name: modules.pop(name) for name in list(modules) if name.startswith(_FETCHED_LATER)}
    texts |= {
        LATER: join_later(later),
        "main.js": join_modules(modules),
        "style.css": strip_layout(texts["style.css"]),
    }
    digest = _compute_digest(texts)
    index, worker = texts.pop("index.html"), texts.pop("sw.js")
    kept = ", ".join([json.dumps(name) for name in texts if name != LATER])
    served = {
        "/": index.replace("DIGEST", digest),
        "/sw.js": worker.replace("/* files */", kept).replace("DIGEST", digest),
        **{f"/page/{digest}/{name}": text for name, text in texts.items()},
    }
    return Page(digest, {path: text.encode() for path, text in served.items()})


@cache
def load_staff_page(folder: Path = FOLDER) -> Page:
    """Read the back office, once. Its paths lie outside those that the members' service worker keeps."""
    texts = {name: text for name, text in _read_texts(folder).items() if not name.startswith(_IMPORTER)}
    worker = texts.pop(f"{_STAFF}sw.js")
    modules = {name: text for name, text in texts.items() if name.endswith(".js") and name != "sw.js"}
    of_screens = [name for name in texts if PurePosixPath(name).match(f"{_STAFF}*/*.css")]
    styles = ["style.css", f"{_STAFF}style.css", f"{_STAFF}print.css", *of_screens]
    files = {
        "index.html": texts[f"{_STAFF}index.html"],
        "main.js": join_modules(fill_constants(modules), f"{_STAFF}main.js"),
        "style.css": strip_layout("".join([texts[name] for name in styles])),
        "icon.svg": texts["icon.svg"],
    }
    digest = _compute_digest({**files, "sw.js": worker})
    index = files.pop("index.html").replace("DIGEST", digest)
    served = {
        STAFF: index,
        STAFF_WORKER: worker.replace("DIGEST", digest),
        **{f"{STAFF}/{digest}/{name}": text for name, text in files.items()},
    }
    return Page(digest, {path: text.encode() for path, text in served.items()})


def _compute_digest(texts: dict[str, str]) -> str:
    return hashlib.sha256(json.dumps(texts).encode()).hexdigest()[:16]


def load_books_page() -> dict[str, bytes]:
    """Read the treasurer's import page: the content of each path."""
    texts = _read_texts(FOLDER)
    modules = {name: text for name, text in texts.items() if name.endswith(".js") and name not in _WORKERS}
    served = {
        "/": texts[f"{_IMPORTER}index.html"],
        "/main.js": join_modules(fill_constants(modules), f"{_IMPORTER}main.js"),
        "/style.css": texts["style.css"] + texts[f"{_IMPORTER}style.css"],
        "/icon.svg": texts["icon.svg"],
    }
    return {path: text.encode() for path, text in served.items()}


def _read_texts(folder: Path) -> dict[str, str]:
    paths = sorted(path for path in folder.rglob("*") if path.suffix in MEDIA_TYPES)
    texts = {path.relative_to(folder).as_posix(): path.read_text(encoding="utf-8") for path in paths}
    # A browser that runs no script cannot choose a language, so it is told in all of them.
    tables = "".join([text for name, text in texts.items() if name.startswith("locales/")])
    for placeholder, key in _NOTICES.items():
        notice = html.escape(" ".join(re.findall(rf"'language\.{key}':\s+'(.*)'", tables)))
        texts |= {
            name: text.replace(placeholder, notice) for name, text in texts.items() if name.endswith(".html")
        }
    first = [name for name in texts if not name.startswith((*_FETCHED_LATER, _IMPORTER, _STAFF))]
    return texts | fill_descriptions(texts, first, folder)
