"""The custodians that are linked to a bank's statements, and the items that say where outside money went.

The tables belong to `bank`. They are declared here because `assets` and `treasury` must leave the bank
account of a linked custodian alone, and open an item in class 1030 instead. Looking for a link counts no gas,
so a chain that does not run `bank` replays as before.

*Source*: docs/internals/bank.md.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.types import ContractId
from protocol.vm.context import Context
from protocol.vm.contract import compute_contract_address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.records import Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Balance, Uint8, Uint32, Uint48
from protocol.vm.view import View

BANK_ID: Final = ContractId(37)
BANK_ADDRESS: Final = compute_contract_address("bank")
KEY_BYTES: Final = 16

AccountId: TypeAlias = Annotated[int, Integer("bank account", 0, (1 << 16) - 1)]
ItemId: TypeAlias = Annotated[int, Integer("item", 0, (1 << 48) - 1)]
Day: TypeAlias = Annotated[int, Integer("day", 0, (1 << 32) - 1)]
KeyOrNothing: TypeAlias = Annotated[bytes, Data("entry key or nothing", 0, KEY_BYTES)]


class TargetKind(Choice):
    """Where the money of an entry goes."""

    SUSPENSE: Final = 1
    TRANSIT: Final = 2
    GENERAL: Final = 3
    BUDGET_LINE: Final = 4
    MEMBER: Final = 5
    SHARES: Final = 6
    LOAN: Final = 7
    SAVINGS: Final = 8
    REVERSAL: Final = 9
    PAYOUT: Final = 10
    PAYOUT_BATCH: Final = 11
    EMPLOYER: Final = 12


WAITING_KINDS: Final = (TargetKind.SUSPENSE, TargetKind.EMPLOYER)
"""Money for these targets waits in class 2180, or in 1620 if it is a debit."""


class Target(Record):
    """What an entry, or a part of one, is posted against."""

    kind: Annotated[Uint8, TargetKind]
    number: Annotated[
        Uint48, "of the member, loan, savings account, class or budget line, or of the item that it clears"
    ] = 0
    sub: Annotated[Uint32, "of a general account; of a reversal, the kind of target that it takes back"] = 0
    original: Annotated[KeyOrNothing, "of a reversal, the key of the entry that it takes back"] = b""


class Item(Record):
    """Outside money, and where it went. An entry has one item, or several if it was split."""

    account: AccountId
    key: Annotated[KeyOrNothing, "of its entry; empty: the co-op has moved it, and no bank has reported it"]
    asset: AssetId
    day: Annotated[Day, "of its entry, or on which the co-op moved it"]
    amount: Annotated[Balance, "credited to the target; below 0: debited"]
    target: Target
    posted: Annotated[Day, "on which it went to its target"]
    member: Annotated[Uint32, "whom it concerns; 0: nobody"] = 0
    settled: Annotated[Amount, "of it, what later items have reversed or cleared"] = 0
    other: Annotated[ItemId, "the item that it has reversed or cleared; 0: none"] = 0

    @property
    def left(self) -> int:
        """Return the part of its amount that still stands, with the same sign."""
        return self.amount - self.settled if self.amount > 0 else self.amount + self.settled

    @property
    def open_class(self) -> int:
        """Return the class in which its money waits for a decision, or 0 if it has reached its target."""
        if self.target.kind in WAITING_KINDS:
            return Chart.UNIDENTIFIED_RECEIPTS if self.amount > 0 else Chart.UNEXPLAINED_DEBITS
        return Chart.IN_TRANSIT if self.target.kind == TargetKind.TRANSIT and not self.other else 0

    @property
    def is_open(self) -> bool:
        """Return whether some of its money waits in class 1030, 1620 or 2180."""
        return bool(self.open_class and self.left)


class Link(Record):
    """Custodians whose bank account only reported entries move."""

    account: AccountId
    has_keys: Annotated[bool, "the custodian is a person; otherwise it exists only for this account"]


class Counter(Record):
    """Numbers of the newest account, batch and item."""

    accounts: AccountId
    batches: Uint32
    items: ItemId


LINKS: Final = Table(BANK_ID, 1, "link", (uint_key("asset", 32), data_key("custodian", 20)), Link)
COUNTER: Final = Table(BANK_ID, 2, "counter", (), Counter)
OPEN_ITEMS: Final = Index(
    4,
    "open_item",
    (uint_key("asset", 32), uint_key("class", 16), uint_key("day", 32)),
    lambda _, item: (item.asset, item.open_class, item.day) if item.is_open else None,
)
ITEMS_BY_ENTRY: Final = Index(
    5,
    "item_by_entry",
    (uint_key("account", 16), data_key("key", KEY_BYTES)),
    lambda _, item: (item.account, item.key.ljust(KEY_BYTES, b"\0")) if item.key else None,
)
ITEMS_BY_MEMBER: Final = Index(
    6, "item_by_member", (uint_key("member", 32),), lambda _, item: (item.member,) if item.member else None
)
ITEMS: Final = Table(
    BANK_ID, 3, "item", (uint_key("item", 48),), Item, (OPEN_ITEMS, ITEMS_BY_ENTRY, ITEMS_BY_MEMBER)
)


def find_link(view: View, custodian: bytes, asset: int) -> Link | None:
    """Return the link of a custodian, or None. It counts no gas."""
    return LINKS.peek(view, LINKS.key(asset, custodian))


def waiting_key(account_class: int, asset: int) -> bytes:
    """Return the ledger account of the open items of class 1030, 1620 or 2180."""
    return account_key(BANK_ADDRESS, account_class, asset)


def open_transit_item(view: View, account: int, asset: int, day: int, amount: int) -> int:
    """Record a signed amount that the caller credits to class 1030; returns its item."""
    number = COUNTER.count_up(view, "items")
    ITEMS.put(
        view, ITEMS.key(number), Item(account, b"", asset, day, amount, Target(TargetKind.TRANSIT), day)
    )
    return number


@dataclass(frozen=True, slots=True)
class ReconciledDays:
    """The service of `bank` that lists each open account of a currency with its last reconciled day."""

    list_days: Callable[[View, int], list[tuple[int, int]]]


def find_reconciled_day(ctx: Context, asset: int) -> int | None:
    """Return the last day up to which every open linked account is reconciled; None: there is no account."""
    bank = ctx.registry.by_id.get(BANK_ID)
    if bank is None or not isinstance(bank.service, ReconciledDays):
        return None
    return min([day for _, day in bank.service.list_days(ctx.view, asset)], default=None)
