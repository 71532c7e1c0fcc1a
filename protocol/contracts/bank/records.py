"""Records of bank: linked accounts, entries, batches and reconciliations. Items are in `bank_links.py`."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.allocation import Moves
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank_links import BANK_ID, KEY_BYTES
from protocol.contracts.bank_links import COUNTER as COUNTER
from protocol.contracts.bank_links import ITEMS as ITEMS
from protocol.contracts.bank_links import ITEMS_BY_ENTRY as ITEMS_BY_ENTRY
from protocol.contracts.bank_links import ITEMS_BY_MEMBER as ITEMS_BY_MEMBER
from protocol.contracts.bank_links import OPEN_ITEMS as OPEN_ITEMS
from protocol.contracts.bank_links import AccountId as AccountId
from protocol.contracts.bank_links import Day as Day
from protocol.contracts.bank_links import Item as Item
from protocol.contracts.bank_links import ItemId as ItemId
from protocol.contracts.bank_links import Target as Target
from protocol.contracts.bank_links import TargetKind as TargetKind
from protocol.contracts.controls.records import APPROVALS_MAX
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.types import Address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer, Text
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Balance, Hash, Time, Uint8, Uint16, Uint32
from protocol.vm.view import View

ID: Final = BANK_ID
BOOKKEEPER: Final = "bookkeeper"

NUMBERS_MAX: Final = 8
"""Numbers under which the statements of one account come, such as an IBAN and a local number."""
RULES_MAX: Final = 32
FILES_MAX: Final = 16
"""Files of one statement batch."""
DAYS_AHEAD_MAX: Final = 1
"""A bank in another time zone can be a day ahead of the co-op."""
REVERSAL_DAYS_MAX: Final = 180
"""An entry is reversed, and money is taken back from a member, for so many days."""
RECONCILIATION_DAYS_MAX: Final = 35
"""Members are warned when the newest reconciled day of an account is older."""

BatchId: TypeAlias = Annotated[int, Integer("batch", 0, (1 << 32) - 1)]
EntryKey: TypeAlias = Annotated[bytes, Data("entry key", KEY_BYTES, KEY_BYTES)]
Signers: TypeAlias = Annotated[tuple[Address, ...], AtMost(APPROVALS_MAX + 1), "the first prepared it"]


class AccountKind(Choice):
    """Who keeps an account. Entries of a bank are known by their position, and all others by a receipt."""

    BANK: Final = 1
    MPESA: Final = 2
    WECHAT: Final = 3
    ALIPAY: Final = 4
    TOKEN: Final = 5


class Rule(Record):
    """Books recurring entries, such as a bank's fee, that carry no reference."""

    text: Annotated[str, Text("text", 48), "that the entry's text contains"]
    is_credit: Annotated[bool, "it applies to money in; otherwise to money out"]
    maximum: Annotated[Amount, "the largest amount to which it applies"]
    class_: Annotated[Uint16, "a general class, or 1030"]


class AccountTerms(Record):
    """What the board decides about an account."""

    name: Annotated[str, Text("name", 32)]
    kind: Annotated[int, Integer("account kind", AccountKind.BANK, AccountKind.TOKEN), AccountKind]
    asset: AssetId
    custodian: Annotated[Address | None, "whose bank account it is; nil: a new one, for which nobody signs"]
    numbers: Annotated[tuple[Hash, ...], AtMost(NUMBERS_MAX), "digests of its account numbers"]
    start_day: Annotated[Day, "entries up to this day are in the books already"]
    opening: Annotated[Balance | None, "the bank's balance at the end of that day; nil: as in the books"] = (
        None
    )
    rules: Annotated[tuple[Rule, ...], AtMost(RULES_MAX)] = ()
    entry_maximum: Annotated[Amount, "the largest entry that a connector may post"] = 0
    daily_maximum: Annotated[Amount, "the most that a connector may post on one day"] = 0
    automatic_up_to: Annotated[Amount, "the largest pay-out that a connector may send without approval"] = 0
    payout_columns: Annotated[
        str, Text("columns", 256), "of the bank's file of pay-outs; empty: the usual"
    ] = ""
    is_closed: Annotated[bool, "it is no longer offered for payments or pay-outs"] = False


class LinkedAccount(Record):
    """Accounts whose statements are posted."""

    terms: Inline[AccountTerms]
    holder: Annotated[Address, "the custodian under whom the books keep it"]
    batch: Annotated[BatchId, "of its newest statement; 0: none"] = 0

    @property
    def ledger_key(self) -> bytes:
        """Return its account in class 1010."""
        return account_key(self.holder, Chart.BANK, self.terms.asset)


class Entry(Record):
    """Entries that a bank has reported, by their keys. None is ever deleted."""

    day: Annotated[Day, "the bank's booking day"]
    amount: Annotated[Balance, "below 0: money out"]
    batch: Annotated[BatchId, "that posted it; 0: a connector did"]
    match: Annotated[Target, "that its row named, whatever became of the money"]


class Allocation(Record):
    """What was done with the money of an item. Without a record, it stayed in the current account."""

    moves: Moves


class Row(Record):
    """An entry of a statement, or a part of the entry before it."""

    key: EntryKey
    day: Day
    amount: Annotated[Balance, "below 0: money out"]
    target: Target
    is_part: Annotated[bool, "it is taken from its entry, which has gone to suspense as a whole"] = False


class Listing(Record):
    """A list of rows, as officers approve it."""

    root: Hash
    rows: Uint32


class Statement(Record):
    """What two officers vouch for when they import a statement."""

    listing: Inline[Listing]
    files: Annotated[tuple[Hash, ...], AtMost(FILES_MAX), "SHA-256 of each file"]
    credits: Annotated[Amount, "sum of the money in that the chain does not know yet"]
    debits: Annotated[Amount, "sum of the money out that the chain does not know yet"]
    last_day: Day
    closing: Annotated[Balance, "the bank's balance at the end of that day"]
    difference: Annotated[Balance, "accepted: the closing balance less the books"] = 0


class Import(Record):
    """The statement of each statement batch, and how much of its sums has been posted."""

    statement: Inline[Statement]
    credited: Amount = 0
    debited: Amount = 0


class BatchKind(Choice):
    """What the rows of a batch are."""

    STATEMENT: Final = 1
    PAYROLL: Final = 2


class BatchState(Choice):
    """How far a batch has come. Before its approval it is a request in the queue of `controls`."""

    POSTING: Final = 1
    FINISHED: Final = 2
    REPLACED: Final = 3


class Batch(Record):
    """Approved lists, which anybody posts in parts."""

    kind: Annotated[Uint8, BatchKind]
    subject: Annotated[Uint32, "of a statement, its account; of a payroll schedule, its employer"]
    listing: Inline[Listing]
    signers: Signers
    day: Annotated[Day, "of its approval"]
    done: Annotated[Uint32, "rows that have been posted or skipped"] = 0
    state: Annotated[Uint8, BatchState] = BatchState.POSTING


class Waiting(Record):
    """The money in one of the classes that should be empty."""

    amount: Balance
    since: Annotated[Day, "of the oldest item; 0: there is none"]


class Reconciliation(Record):
    """The books beside a statement. Officers vouch for the statement; the chain cannot prove it."""

    batch: BatchId
    day: Annotated[Day, "the last day of the statement"]
    bank: Annotated[Balance, "the bank's balance at the end of that day"]
    books: Annotated[Balance, "class 1010 at the end of that day"]
    difference: Annotated[Balance, "the bank's balance less the books"]
    in_transit: Annotated[Waiting, "class 1030 of this currency, when it was recorded"]
    unexplained: Annotated[Waiting, "class 1620, likewise"]
    owed_by_members: Annotated[Waiting, "class 1630, likewise"]
    unidentified: Annotated[Waiting, "class 2180, likewise, without cash that awaits a second count"]
    signers: Signers
    recorded: Time
    payouts: Annotated[Amount, "on hold for pay-outs to this kind of account, when it was recorded"] = 0

    def is_overdue(self, today: int) -> bool:
        """Return whether it is so old that members should be warned."""
        return today - self.day > RECONCILIATION_DAYS_MAX


_ACCOUNT_KEY: Final = uint_key("account", 16)
_BATCH_KEY: Final = uint_key("batch", 32)

ACCOUNTS: Final = Table(ID, 7, "account", (_ACCOUNT_KEY,), LinkedAccount)
ENTRIES_BY_DAY: Final = Index(
    9, "entry_by_day", (_ACCOUNT_KEY, uint_key("day", 32)), lambda key, entry: (key[0], entry.day)
)
ENTRIES: Final = Table(ID, 8, "entry", (_ACCOUNT_KEY, data_key("key", KEY_BYTES)), Entry, (ENTRIES_BY_DAY,))
MOVES: Final = Table(ID, 10, "allocation", (uint_key("item", 48),), Allocation)
BATCHES: Final = Table(ID, 11, "batch", (_BATCH_KEY,), Batch)
STATEMENTS: Final = Table(ID, 12, "statement", (_BATCH_KEY,), Import)
RECONCILIATIONS: Final = Table(
    ID, 13, "reconciliation", (_ACCOUNT_KEY,), Reconciliation, doc="The reconciliation of the latest day."
)
PAST_RECONCILIATIONS: Final = Table(ID, 14, "past_reconciliation", (_ACCOUNT_KEY, _BATCH_KEY), Reconciliation)


def list_channels(view: View) -> list[tuple[int, int]]:
    """List the kinds of destination, each with a currency, to which an open account can pay."""
    terms = [row.terms for _, row in ACCOUNTS.scan(view)]
    return list(dict.fromkeys([(one.kind, one.asset) for one in terms if not one.is_closed]))


def get_linked(view: View, account: int) -> LinkedAccount:
    """Return a linked account, or fail with NO_ACCOUNT."""
    return ACCOUNTS.need(view, ACCOUNTS.key(account), BankError.NO_ACCOUNT, "bank.account", account)


def get_item(view: View, item: int) -> Item:
    """Return an item, or fail with NO_ITEM."""
    return ITEMS.need(view, ITEMS.key(item), BankError.NO_ITEM, "bank.item", item)


def list_entry_items(view: View, account: int, key: bytes) -> list[tuple[int, Item]]:
    """List the items of an entry with their numbers, oldest first."""
    if len(key) != KEY_BYTES:
        return []
    numbers = [number for _, _, number in ITEMS.scan_index(view, ITEMS_BY_ENTRY, account, key)]
    return [(number, get_item(view, number)) for number in numbers]
