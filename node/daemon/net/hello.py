"""Version negotiation: the first message between two nodes.

A release speaks a range of versions, and two nodes use the newest that both speak. So a network is upgraded
one node at a time, in any order, as long as the ranges of the releases in it overlap.

Rules:
    1. A message never changes within a version: a new kind, or another field, is a new version.
    2. A node sends a peer what the version that both speak has, and nothing else.
    3. A frame of unknown kind is ignored when its sender speaks a newer version than this node; else it is an
       offence.
    4. A release that brings a version goes on speaking the one before; the next release may give that up.
    5. A hello may get more fields at its end; an older node ignores them.

A node of a release before the hello does not serve its protocol, and speaks version 1.
"""

from dataclasses import dataclass, replace
from typing import Final

from node.common.commit import find_commit, parse_commit
from node.common.config import VERSION
from node.common.i18n.daemon_texts import PEER_NEWER, PEER_OLDER
from protocol import codec
from protocol.codec import Reader
from protocol.errors import Code, Rejected

HELLO_PROTOCOL: Final = "/coopd/hello/1"
HELLO_BYTES_MAX: Final = 1_024
PROGRAM_BYTES_MAX: Final = 64


@dataclass(frozen=True, slots=True)
class Hello:
    """Say which versions of the messages between nodes a program speaks.

    Args:
        program: its version, empty when it does not tell.
        commit: of its source, empty when it does not tell or does not know.
    """

    oldest: int
    newest: int
    program: str
    commit: str = ""

    def encode(self) -> bytes:
        """Encode it for the wire."""
        return codec.encode((self.oldest, self.newest, self.program, self.commit))

    def agree(self, other: "Hello") -> int | None:
        """Return the newest version that both speak; None when there is none."""
        version = min(self.newest, other.newest)
        return version if version >= max(self.oldest, other.oldest) else None

    def describe(self) -> str:
        """Name program and versions for people."""
        versions = f"{self.oldest}" if self.oldest == self.newest else f"{self.oldest} to {self.newest}"
        return f"coopd {self.program or 'of an older release'} (messages {versions})"


OURS: Final = Hello(1, 5, VERSION, find_commit())
"""What this program speaks. Version 2 adds the frames `JOURNAL`, 3 `FAULTED`, and 4 `DIRECTORY`.

Version 5 adds the hand-over of the directory, the frames `BALLOTS` and `CLOCK`, resting heartbeats, and
heights that are announced without a question.
"""

UNSPOKEN: Final = Hello(1, 1, "")
"""What a node speaks whose program knows no hello."""


def decode_hello(data: bytes) -> Hello:
    """Decode a hello, also one with more fields than this program knows.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    value = codec.decode(data, HELLO_BYTES_MAX)
    fields = Reader(value, "hello")
    hello = Hello(fields.uint(32), fields.uint(32), fields.text(PROGRAM_BYTES_MAX))
    if not 1 <= hello.oldest <= hello.newest:
        raise Rejected(Code.MALFORMED, "hello: its versions are no range")
    match value:
        case (_, _, _, str(commit), *_):
            return replace(hello, commit=parse_commit(commit))
    return hello


def explain_refusal(ours: Hello, theirs: Hello) -> str:
    """Say why two nodes cannot talk, and whose operator has to upgrade."""
    if theirs.newest < ours.oldest:
        return PEER_OLDER(theirs=theirs.describe(), ours=ours.describe())
    return PEER_NEWER(theirs=theirs.describe(), ours=ours.describe())
