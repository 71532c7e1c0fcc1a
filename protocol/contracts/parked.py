"""Parked items: work of a block hook that faulted, and that blocks skip until it is tried again.

The table belongs to the kernel, which has the contract number 0, so it needs no version and no vote. It is
empty on a chain that never met a fault. `protocol/hooks.py` writes it.

*Source*: docs/internals/fault-containment.md#block-hooks.
"""

from typing import Final

from protocol.params import ROLE_NAME_BYTES_MAX
from protocol.types import Address
from protocol.vm.keys import data_key, text_key, uint_key
from protocol.vm.kinds import Choice
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import BlockHeight, Time
from protocol.vm.view import View

KERNEL_ID: Final = 0
NOBODY: Final = Address(bytes(20))


class Hook(Choice):
    """The work that a block does by itself, apart from jobs."""

    HOLD_EXPIRY: Final = 1
    NONCE_EXPIRY: Final = 2
    MEMBER_TERM: Final = 3
    OFFICE_TERM: Final = 4
    BOARD_REVIEW: Final = 5
    MODULE_START: Final = 6
    HEADCOUNT: Final = 7


class Item(Record):
    """One piece of a hook's work. Without a number or a role, it stands for the whole hook.

    Args:
        number: of the hold, the member or the module.
        holder: of the office.
        role: of the office.
    """

    hook: int
    number: int = 0
    holder: Address = NOBODY
    role: str = ""


class Parking(Record):
    """Items of block hooks that faulted."""

    since: BlockHeight
    retry_at: Time


FAULTS: Final = Table(
    KERNEL_ID,
    1,
    "fault",
    (
        uint_key("hook", 8),
        uint_key("number", 48),
        data_key("holder", 20),
        text_key("role", ROLE_NAME_BYTES_MAX),
    ),
    Parking,
)


def key_of(item: Item) -> bytes:
    """Return the state key under which an item is parked."""
    return FAULTS.key(item.hook, item.number, item.holder, item.role)


def list_parked(view: View) -> list[tuple[Item, Parking]]:
    """List the parked items by hook and number, each with the height of its first fault and its next try."""
    return [(Item(*FAULTS.parts(key)), row) for key, row in FAULTS.scan(view)]
