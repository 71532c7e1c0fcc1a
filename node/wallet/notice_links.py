"""The links in a mail that confirm an address or unsubscribe it.

    token = base64url(action (1) | random name of the address (15) | HMAC-SHA-256 of both, cut to 8 bytes)

A token says nothing about its owner. The notifier gives its gateway the key of the HMAC, so the gateway keeps
only clicks on real links for it.
"""

import base64
import hmac
import re
from enum import IntEnum
from typing import Final, NamedTuple

LINK_PATH: Final = "notifications/"
LINK_NAME_BYTES: Final = 15
_TAG_BYTES: Final = 8


class Action(IntEnum):
    """What a link does."""

    CONFIRM = 1
    UNSUBSCRIBE = 2


class Link(NamedTuple):
    """An action, and the name under which the notifier finds the address."""

    action: Action
    name: bytes

    def encode(self, key: bytes) -> str:
        """Return the token."""
        content = bytes([self.action]) + self.name
        return base64.urlsafe_b64encode(content + hmac.digest(key, content, "sha256")[:_TAG_BYTES]).decode()


def decode_link(token: str, key: bytes) -> Link | None:
    """Read a token; None if it was not made with this key."""
    if not key or not re.fullmatch(r"[\w-]{32}", token, re.ASCII):
        return None
    name = base64.urlsafe_b64decode(token)[1:-_TAG_BYTES]
    links = [Link(action, name) for action in Action]
    return next((link for link in links if hmac.compare_digest(link.encode(key), token)), None)
