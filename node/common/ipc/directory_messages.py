"""The request and the answer by which the gateway uses the daemon's part of the member directory."""

from dataclasses import dataclass, field
from typing import Final

from protocol.codec import Reader, Value
from protocol.params import INT64_MAX

DIRECTORY_ITEMS_MAX: Final = 256
"""Uploads to copy, and accounts to verify, in one request."""
DIRECTORY_NODES_MAX: Final = 128
COPY_SECONDS_MAX: Final = 25
"""The daemon waits at most so long for the copies of uploads."""


@dataclass(frozen=True, slots=True)
class AskDirectory:
    """Ask for the state of the directory.

    Args:
        copy: the commitments of uploads to copy to the other directory nodes first.
        verify: accounts of which the gateway could not read an item.
    """

    copy: tuple[bytes, ...] = ()
    verify: tuple[bytes, ...] = ()

    def to_value(self) -> Value:
        """Return the fields."""
        return (self.copy, self.verify)


@dataclass(frozen=True, slots=True)
class DirectoryNode:
    """What a node knows of a holder of the role `directory`.

    Args:
        operator: empty if the holder is no node of the roster.
        missing: items that it lacks; None if it has not said.
    """

    account: bytes
    operator: str
    is_connected: bool
    missing: int | None


@dataclass(frozen=True, slots=True)
class DirectoryState:
    """The directory on this node.

    Args:
        account: of this node.
        key: of its vault; empty while it must not serve.
        stored: changes whenever an item that was missing has arrived.
        copied: other nodes that have stored the uploads of the request.
    """

    account: bytes
    key: bytes = field(default=b"", repr=False)
    stored: int = 0
    copied: int = 0
    nodes: tuple[DirectoryNode, ...] = ()

    def to_value(self) -> Value:
        """Return the fields."""
        nodes = [
            (one.account, one.operator, one.is_connected, -1 if one.missing is None else one.missing)
            for one in self.nodes
        ]
        return (self.account, self.key, self.stored, self.copied, tuple(nodes))


def read_ask_directory(value: Value) -> AskDirectory:
    """Read the request."""
    fields = Reader(value, "ask directory", 2)
    return AskDirectory(
        fields.records(DIRECTORY_ITEMS_MAX, lambda one: Reader((one,), "commitment", 1).data(32)),
        fields.records(DIRECTORY_ITEMS_MAX, lambda one: Reader((one,), "account", 1).data(20)),
    )


def read_directory_state(value: Value) -> DirectoryState:
    """Read the answer."""
    fields = Reader(value, "directory", 5)
    return DirectoryState(
        fields.data(20),
        fields.data_up_to(32),
        fields.integer(0, INT64_MAX),
        fields.uint(32),
        fields.records(DIRECTORY_NODES_MAX, _read_node),
    )


def _read_node(value: Value) -> DirectoryNode:
    fields = Reader(value, "directory node", 4)
    account, operator, is_connected = fields.data(20), fields.text(64), fields.flag()
    missing = fields.integer(-1, INT64_MAX)
    return DirectoryNode(account, operator, is_connected, None if missing < 0 else missing)
