"""The files of the members' page as every gateway serves them: those of `node/web`, their digest written in.

Each lies under the digest of all, so no browser ever runs an old file beside a new one.
"""

import hashlib
import json
import posixpath
import re
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

FOLDER: Final = Path(__file__).parents[1] / "web"
MEDIA_TYPES: Final = {
    ".css": "text/css",
    ".html": "text/html",
    ".js": "text/javascript",
    ".svg": "image/svg+xml",
    ".webmanifest": "application/manifest+json",
}
_IMPORT: Final = re.compile(r"^import [^']*'(.+?)';", re.MULTILINE)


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


@cache
def load_page(folder: Path = FOLDER) -> Page:
    """Read the page, once."""
    paths = sorted(path for path in folder.rglob("*") if path.suffix in MEDIA_TYPES)
    texts = {path.relative_to(folder).as_posix(): path.read_text(encoding="utf-8") for path in paths}
    digest = hashlib.sha256(json.dumps(texts).encode()).hexdigest()[:16]
    index, worker = texts.pop("index.html"), texts.pop("sw.js")
    links = [f'<link rel="modulepreload" href="page/DIGEST/{name}">' for name in _list_first_modules(texts)]
    served = {
        "/": index.replace("<!-- modules -->", "\n".join(links)).replace("DIGEST", digest),
        "/sw.js": worker.replace("/* files */", ", ".join(map(json.dumps, texts))).replace("DIGEST", digest),
        **{f"/page/{digest}/{name}": text for name, text in texts.items()},
    }
    return Page(digest, {path: text.encode() for path, text in served.items()})


def _list_first_modules(texts: dict[str, str]) -> list[str]:
    """List what `main.js` needs before it runs: named at once, they cost one round trip and not a chain."""
    names = ["main.js"]
    for name in names:
        imported = [posixpath.normpath(posixpath.join(name, "..", to)) for to in _IMPORT.findall(texts[name])]
        names += [one for one in imported if one not in names]
    return names
