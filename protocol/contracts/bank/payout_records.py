"""Records of pay-outs: the destinations that members have signed, their requests, and batches.

All are kept by account and not by membership, so that somebody who has left can still be paid.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.records import ID, AccountId, AccountKind, Signers
from protocol.contracts.bank_links import BANK_ADDRESS
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Hash, HoldId, Time, Uint8, Uint32, Uint48
from protocol.vm.view import View

DESTINATION_WAIT_SECONDS: Final = 2 * SECONDS_PER_DAY
"""Time for a member to notice a destination that somebody else has added."""
REQUEST_SECONDS: Final = 7 * SECONDS_PER_DAY
"""A request that has not been approved after so long is cancelled."""
DESTINATIONS_MAX: Final = 8
OPEN_PAYOUTS_MAX: Final = 8
"""Pay-outs of one member that are under way at a time."""
BATCH_PAYOUTS_MAX: Final = 64
"""The bank's one debit for a batch must settle all of it within the gas of one entry."""
BULK_PAYOUTS_MAX: Final = 100 * BATCH_PAYOUTS_MAX
BULK_SPAN_MAX: Final = 12_800
"""The numbers of the pay-outs of a bulk batch lie within so many consecutive ones, which making it reads."""

PayoutId: TypeAlias = Annotated[int, Integer("pay-out", 0, (1 << 32) - 1)]
PayoutBatchId: TypeAlias = Annotated[int, Integer("pay-out batch", 0, (1 << 32) - 1)]
PayoutIds: TypeAlias = Annotated[tuple[PayoutId, ...], AtMost(BATCH_PAYOUTS_MAX)]
DestinationKind: TypeAlias = Annotated[
    int, Integer("account kind", AccountKind.BANK, AccountKind.TOKEN), AccountKind
]
DestinationDigest: TypeAlias = Annotated[Hash, "salted digest of the details in the member directory"]


class PayoutState(Choice):
    """How far a pay-out has come. Its amount and charges are on hold in the first four states."""

    REQUESTED: Final = 1
    APPROVED: Final = 2
    SENT: Final = 3
    UNKNOWN: Final = 4
    PAID: Final = 5
    FAILED: Final = 6
    RETURNED: Final = 7
    CANCELLED: Final = 8


UNSENT: Final = (PayoutState.REQUESTED, PayoutState.APPROVED)
AWAITING_BANK: Final = (PayoutState.SENT, PayoutState.UNKNOWN)


class PayoutBatchState(Choice):
    """How far a batch of pay-outs has come. A part goes along with its bulk batch."""

    MADE: Final = 1
    APPROVED: Final = 2
    SENT: Final = 3
    PART: Final = 4


class SignedDestination(Record):
    """Outside accounts to which a member can have money sent."""

    kind: DestinationKind
    added: Time


class Payout(Record):
    """Money that members have asked to be sent to an outside account."""

    owner: Address
    asset: AssetId
    amount: Amount
    charges: Annotated[Amount, "with tax; they are taken when it is paid"]
    kind: DestinationKind
    destination: DestinationDigest
    state: Annotated[Uint8, PayoutState]
    hold: HoldId
    requested: Time
    changed: Annotated[Time, "of the last change of its state"]
    job: Annotated[Uint48, "that cancels the request when it expires; 0: none"] = 0
    account: Annotated[AccountId, "from which it is paid; 0: not decided yet"] = 0
    batch: Annotated[PayoutBatchId, "0: none"] = 0
    sent: Annotated[Time, "0: it has not been sent"] = 0
    receipt: Annotated[str, Text("receipt", 32), "that the operator has reported"] = ""

    @property
    def is_under_way(self) -> bool:
        """Return whether its amount is on hold."""
        return self.state <= PayoutState.UNKNOWN


class PayoutBatch(Record):
    """Pay-outs that leave one account together. Those that are cancelled before it is sent drop out."""

    account: AccountId
    payouts: PayoutIds
    total: Amount
    state: Annotated[Uint8, PayoutBatchState] = PayoutBatchState.MADE
    sent: Annotated[Time, "0: it has not been sent"] = 0

    @property
    def is_bulk(self) -> bool:
        """Return whether its total is that of parts. Without any pay-out left, it is just empty."""
        return self.total > 0 and not self.payouts


class BulkBatch(Record):
    """Batches that have their pay-outs in parts, which are the batches with the next numbers."""

    parts: Uint8
    step: Annotated[Uint8, PayoutBatchState, "to which its job is taking the parts; made: no job runs"] = 1
    done: Annotated[Uint8, "parts that the job has taken there"] = 0
    signers: Signers = ()

    @property
    def is_busy(self) -> bool:
        """Return whether its job is running."""
        return self.step != PayoutBatchState.MADE


class PayoutCounter(Record):
    """Numbers of the newest pay-out and pay-out batch."""

    payouts: Uint32
    batches: Uint32


_OWNER_KEY: Final = data_key("owner", 20)

DESTINATIONS: Final = Table(ID, 30, "destination", (_OWNER_KEY, data_key("digest", 32)), SignedDestination)
BY_OWNER: Final = Index(32, "payout_by_owner", (_OWNER_KEY,), lambda _, payout: (payout.owner,))
UNDER_WAY: Final = Index(
    33, "payout_under_way", (_OWNER_KEY,), lambda _, payout: (payout.owner,) if payout.is_under_way else None
)
PAYOUTS: Final = Table(ID, 31, "payout", (uint_key("payout", 32),), Payout, (BY_OWNER, UNDER_WAY))
PAYOUT_BATCHES: Final = Table(ID, 34, "payout_batch", (uint_key("batch", 32),), PayoutBatch)
PAYOUT_COUNTER: Final = Table(ID, 35, "payout_counter", (), PayoutCounter)
BULK_BATCHES: Final = Table(ID, 160, "bulk_payout_batch", (uint_key("batch", 32),), BulkBatch)


@event(ID, 30, zh="{owner}已添加一个收款账户，自{usable_from}起可用")
class DestinationAdded(EventRecord):
    """A member has added a destination for pay-outs."""

    owner: Address
    usable_from: Time


@event(ID, 31, zh="{owner}已删除一个收款账户")
class DestinationRemoved(EventRecord):
    """A member has removed a destination for pay-outs."""

    owner: Address


@event(ID, 32, zh="{owner}的{payout}（{amount}）{state}")
class PayoutChanged(EventRecord):
    """A pay-out is new, or has a new state."""

    payout: PayoutId
    owner: Address
    asset: AssetId
    amount: Amount
    state: Annotated[Uint8, PayoutState]


@event(ID, 33, zh="{batch}（合计{total}）{state}")
class PayoutBatchChanged(EventRecord):
    """A batch of pay-outs is new, or has a new state."""

    batch: PayoutBatchId
    asset: AssetId
    total: Amount
    state: Annotated[Uint8, PayoutBatchState]


def get_payout(view: View, number: int) -> Payout:
    """Return a pay-out, or fail with NO_PAYOUT."""
    return PAYOUTS.need(view, PAYOUTS.key(number), PayoutError.NO_PAYOUT, "bank.payout", number)


def get_payout_batch(view: View, number: int) -> PayoutBatch:
    """Return a batch of pay-outs, or fail with NO_PAYOUT."""
    key = PAYOUT_BATCHES.key(number)
    return PAYOUT_BATCHES.need(view, key, PayoutError.NO_PAYOUT, "bank.payout_batch", number)


def get_bulk(view: View, number: int) -> BulkBatch:
    """Return the record of a bulk batch, or fail with NO_PAYOUT."""
    return BULK_BATCHES.need(view, BULK_BATCHES.key(number), PayoutError.NO_PAYOUT, "bank.bulk_batch", number)


def list_part_numbers(view: View, number: int) -> range:
    """List the numbers of the parts of a batch. An ordinary one has none."""
    count = get_bulk(view, number).parts if get_payout_batch(view, number).is_bulk else 0
    return range(number + 1, number + 1 + count)


def find_whole_batch(view: View, number: int) -> int:
    """Return the bulk batch of which a batch is a part, or else that batch itself. It counts no gas."""
    while (
        row := PAYOUT_BATCHES.peek(view, PAYOUT_BATCHES.key(number))
    ) and row.state == PayoutBatchState.PART:
        number -= 1
    return number


def list_under_way(view: View, *owner: Address) -> list[tuple[int, Payout]]:
    """List the pay-outs that are under way with their numbers, oldest first: all, or those of one member."""
    numbers = sorted([number for _, number in PAYOUTS.scan_index(view, UNDER_WAY, *owner)])
    return [(number, get_payout(view, number)) for number in numbers]


def clearing_key(asset: int, kind: int) -> bytes:
    """Return the ledger account in whose favour pay-outs are on hold, since any linked account may pay."""
    return account_key(BANK_ADDRESS, Chart.CLEARING, asset, kind)


def sum_under_way(view: View, asset: int, kind: int) -> int:
    """Return what is on hold for pay-outs to one kind of destination, without their charges."""
    row = get_account(view, clearing_key(asset, kind))
    return 0 if row is None else row.credits_pending
