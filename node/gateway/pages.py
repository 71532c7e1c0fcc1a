"""Serve the web pages: by exact name, packed once, under a policy that lets no text become a script."""

import gzip
import hashlib
import json
from functools import cache
from pathlib import PurePosixPath
from threading import Lock
from typing import Final

import brotli
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from node.common.web_addresses import WebAddresses
from node.gateway.page_files import FOLDER, MEDIA_TYPES, STAFF, STAFF_WORKER, Site, load_page, load_staff_page

POLICY: Final = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "manifest-src 'self'; worker-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types page"
)
HEADERS: Final = {
    "Content-Security-Policy": POLICY,
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "no-referrer",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Cross-Origin-Resource-Policy": "same-origin",
    "Permissions-Policy": (
        "camera=(self), publickey-credentials-get=(self), publickey-credentials-create=(self)"
    ),
    "Vary": "Accept-Encoding",
}
_LARGE_FILE_BYTES: Final = 750_000
"""For the back office's script, Brotli's best quality saves a tenth but takes seconds."""
RELATED_ORIGINS: Final = "/.well-known/webauthn"
MANIFEST: Final = "/page.webmanifest"
ICON: Final = "/apple-touch-icon.png"
"""iOS looks for it under this name, and only when the page is put on the home screen."""
PATHS: Final = (
    "/",
    "/sw.js",
    "/page/{name:path}",
    STAFF,
    STAFF_WORKER,
    STAFF + "/{name:path}",
    RELATED_ORIGINS,
    MANIFEST,
    ICON,
)


class Pages:
    """Answer requests for `PATHS`. No request ever names a file on the disk."""

    def __init__(self, site: Site, chain_name: str) -> None:
        self._site = site
        self._home_screen = {
            MANIFEST: (_write_manifest(site.name or chain_name), "application/manifest+json"),
            ICON: ((FOLDER / "icon.png").read_bytes(), "image/png"),
        }
        self._pages = {path: page for page in (load_page(), load_staff_page()) for path in page.files}
        self._packing = Lock()

    def answer(self, request: Request, addresses: WebAddresses) -> Response:
        """Return a file, or that it has not changed, or that there is none.

        Cost: half a second when the script is first packed; call it beside the loop.
        """
        path = request.scope["path"]
        if path == RELATED_ORIGINS:
            return Response(json.dumps({"origins": addresses.related_origins}), media_type="application/json")
        if path in self._home_screen and self._site.is_served:
            content, media_type = self._home_screen[path]
            return Response(content, 200, {**HEADERS, "Cache-Control": "max-age=86400"}, media_type)
        if path == f"{STAFF}/":
            return RedirectResponse(STAFF)
        if (page := self._pages.get(path)) is None or not self._site.is_served:
            return Response(status_code=404)
        policy = _write_policy(addresses.origins)
        # A browser keeps the policy with the file, so another policy needs another tag.
        tag = f'"{page.digest}-{hashlib.sha256(policy.encode()).hexdigest()[:16]}"'
        kept = "public, max-age=31536000, immutable" if page.digest in path else "no-cache"
        headers = {**HEADERS, "Content-Security-Policy": policy, "ETag": f"W/{tag}", "Cache-Control": kept}
        if tag in request.headers.get("if-none-match", ""):
            return Response(status_code=304, headers=headers)
        media_type = MEDIA_TYPES[PurePosixPath(path).suffix or ".html"]
        for coding in ("br", "gzip"):
            if takes(request, coding):
                with self._packing:
                    packed = pack(page.files[path], coding)
                return Response(packed, 200, {**headers, "Content-Encoding": coding}, media_type)
        return Response(page.files[path], 200, headers, media_type)


def _write_policy(gateways: tuple[str, ...]) -> str:
    """Let a page call the co-op's other gateways. It never runs their scripts."""
    sources = "".join([f" {origin} {origin.replace('http', 'ws', 1)}" for origin in gateways])
    return POLICY.replace("connect-src 'self'", f"connect-src 'self'{sources}")


def _write_manifest(name: str) -> bytes:
    """Describe the page's icon on a home screen. It names the co-op, so the page's digest leaves it out."""
    manifest = {
        "name": name,
        "start_url": "/",
        "scope": "/",
        "display": "standalone",
        "background_color": "#faf5ec",
        "theme_color": "#1d5743",
        "icons": [{"src": ICON, "sizes": "192x192", "type": "image/png"}],
    }
    return json.dumps(manifest).encode()


@cache
def pack(content: bytes, coding: str) -> bytes:
    """Pack a file of the page as tightly as a coding can without keeping its first visitor waiting."""
    if coding != "br":
        return gzip.compress(content, mtime=0)
    return bytes(brotli.compress(content, quality=9 if len(content) > _LARGE_FILE_BYTES else 11))


def takes(request: Request, coding: str) -> bool:
    """Return whether a caller has asked for answers in a coding."""
    codings = request.headers.get("accept-encoding", "").lower().replace(" ", "").split(",")
    return any(one.partition(";")[0] == coding and one.rstrip("0.") != f"{coding};q=" for one in codings)
