"""Records of controls: limits, running sums, the state of the board, and the approvals queue."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.acts import ANY, DutyKind, Limits, Step, WaitDays
from protocol.contracts.auth import RoleName
from protocol.contracts.members.records import MemberId
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.contracts.stored import program_table
from protocol.types import Address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Hash, Time, Uint8, Uint32, Uint48

ID: Final = CONTROLS_ID

APPROVALS_MAX: Final = 32
PARTIES_MAX: Final = 4
CHECKERS_MAX: Final = 8
REASON_BYTES_MAX: Final = 240

RequestId: TypeAlias = Annotated[int, Integer("request", 0, (1 << 48) - 1)]


STEPS: Final = (Step.ONE, Step.TWO, Step.THREE, Step.BOARD)

StepNumber: TypeAlias = Annotated[int, Integer("step", Step.ONE, Step.BOARD), Step]
DutyNumber: TypeAlias = Annotated[Uint8, DutyKind]
DutyAsset: TypeAlias = Annotated[AssetId, "0: the duty counts calls, not money"]


class Meter(Record):
    """What a beneficiary has received, or an officer has signed, in the running period of a duty."""

    since: Time
    used: Annotated[tuple[Amount, ...], AtMost(len(STEPS)), "passed at each step or a lower one"]

    def add(self, amount: int, step: int, now: int) -> "Meter":
        """Return the meter with an amount added at a step and at all higher ones."""
        higher = [min(used + amount, ANY) for used in self.used[step - 1 :]]
        return Meter(self.since or now, (*self.used[: step - 1], *higher))


UNUSED: Final = Meter(0, (0, 0, 0, 0))


class Board(Record):
    """Who speaks for the board."""

    is_handed_over: Annotated[bool, "the founding board has handed over to directors, permanently"] = False
    founding: Annotated[Address | None, "the founding account, if it still counts after that"] = None
    sole: Annotated[Address | None, "a single founder, who acts alone while nobody could check"] = None


class Request(Record):
    """Calls that wait for approvals, or for the end of their waiting period."""

    maker: Annotated[Address, "who filed it; the first signer"]
    account: Annotated[Address, "as which it runs: the maker, or the founding account"]
    hash: Annotated[Hash, "of the program"]
    filed: Time
    expires: Time
    waited: Annotated[Uint32, "seconds that the filing itself had waited, for a role with a delay"] = 0
    approvals: Annotated[tuple[Address, ...], AtMost(APPROVALS_MAX)] = ()
    signed_at: Annotated[Time, "since when it has had enough approvals; 0: it has not"] = 0
    ready_at: Annotated[Time, "when its waiting period ends; 0: none has begun"] = 0
    code: Annotated[Uint32, "why the last attempt did not run it"] = 0
    job: Annotated[Uint48, "that runs it when it is ready, or deletes it when it expires"] = 0


class Need(Record):
    """What one call of a request needs, as of the last attempt to run it."""

    duty: DutyNumber
    step: StepNumber
    is_signed: Annotated[bool, "it has enough approvals"]
    parties: Annotated[tuple[Address, ...], AtMost(PARTIES_MAX), "the first is the one whom it concerns"]
    checkers: Annotated[tuple[RoleName, ...], AtMost(CHECKERS_MAX), "roles that approve, besides directors"]
    asset: DutyAsset
    amount: Amount
    used: Annotated[Amount, "the sum of the period before this call"]
    since: Annotated[Time, "when that period began; 0: it begins with this call"]
    wait_days: WaitDays
    missing: Annotated[Uint8, "further approvals that it needs"]
    eligible: Annotated[tuple[Address, ...], AtMost(APPROVALS_MAX), "who could supply them"]
    may_object: Annotated[bool, "the first party may reject the request"]
    voucher_paid: Annotated[Time, "when the same voucher was last paid; 0: never"]


class Counter(Record):
    """Number of the newest request."""

    requests: Uint48


class Voucher(Record):
    """Documents against which the co-op has paid."""

    paid: Annotated[Time, "when it was last paid"]


class CashCeiling(Record):
    """The highest limits that a teller can be given."""

    held: Annotated[Amount, "cash in the till"]
    daily: Annotated[Amount, "cash taken in on one day"]


class AcceptedPair(Record):
    """Incompatible roles that the bylaws allow one person to hold, by the hash of both names."""

    first: RoleName
    second: RoleName


class Amounts(Record):
    """The five limits on officers."""

    petty: Annotated[Amount, "what single officers may approve between two reviews, in all"]
    counter: Annotated[Amount, "what one teller may take from or pay to a member in a day"]
    payment: Annotated[Amount, "what two officers may pay between two reviews, in all"]
    till: Annotated[Amount, "the cash that a till may hold"]
    review: Annotated[Amount, "what each other duty may pass between two reviews without a third officer"]


class CountedAct(Record):
    """Acts that a review lists: those in the sums, and the records above the payment limit."""

    time: Time
    index: Annotated[Uint32, "of its transaction or job in the block"]
    maker: Address
    subject: Annotated[Address | None, "whom it concerns"]
    step: StepNumber
    amount: Amount
    used_before: Annotated[tuple[Amount, ...], AtMost(len(STEPS)), "the sum of its duty at each step"]


class ActCounter(Record):
    """Number of the newest counted act."""

    acts: Uint48


class Review(Record):
    """The last review."""

    number: Uint32
    through: Annotated[Uint48, "the height of the last block that it listed"]
    height: Annotated[Uint48, "of the block with its last signature"]
    time: Time
    document: Hash


class Source(Choice):
    """What waits for approvals."""

    REQUEST: Final = 1
    PAYMENT: Final = 2
    JOURNAL_ENTRY: Final = 3


SourceNumber: TypeAlias = Annotated[int, Integer("source", Source.REQUEST, Source.JOURNAL_ENTRY), Source]
ReasonText: TypeAlias = Annotated[str, Text("reason", REASON_BYTES_MAX)]


class ItemRequest(Record):
    """The payment or journal entry for which a request collects the approvals."""

    source: SourceNumber
    number: Uint48


class VoteAgainst(Record):
    """Votes against open resolutions."""

    reason: ReasonText


class Membership(Record):
    """The memberships of officers who work with another account."""

    member: MemberId
    account: Address


_DUTY_KEY: Final = (uint_key("duty", 8), uint_key("asset", 32))
_REQUEST_KEY: Final = uint_key("request", 48)

METERS: Final = Table(ID, 3, "meter", (*_DUTY_KEY, uint_key("of_signer", 8), data_key("account", 20)), Meter)
LIMITS: Final = Table(ID, 4, "limits", _DUTY_KEY, Limits)
BOARD_STATE: Final = Table(ID, 5, "board", (), Board)
BY_MAKER: Final = Index(7, "by_maker", (data_key("maker", 20),), lambda _, request: (request.maker,))
REQUESTS: Final = Table(ID, 6, "request", (_REQUEST_KEY,), Request, (BY_MAKER,))
BY_SUBJECT: Final = Index(
    9, "by_subject", (data_key("subject", 20),), lambda _, need: need.parties[:1] or None
)
NEEDS: Final = Table(ID, 8, "need", (_REQUEST_KEY, uint_key("position", 16)), Need, (BY_SUBJECT,))
PROGRAMS: Final = program_table(ID, 10)
COUNTER: Final = Table(ID, 11, "counter", (), Counter)
VOUCHERS: Final = Table(ID, 12, "voucher", (data_key("document", 32),), Voucher)
CASH_CEILINGS: Final = Table(ID, 13, "cash_ceiling", (uint_key("asset", 32),), CashCeiling)
ACCEPTED_PAIRS: Final = Table(ID, 14, "accepted_pair", (data_key("pair", 32),), AcceptedPair)
AMOUNTS: Final = Table(ID, 15, "amounts", (uint_key("asset", 32),), Amounts)
SUMS: Final = Table(ID, 16, "sum", _DUTY_KEY, Meter)
COUNTED_ACTS: Final = Table(
    ID, 17, "counted_act", (*_DUTY_KEY, uint_key("height", 48), uint_key("act", 48)), CountedAct
)
ACT_COUNTER: Final = Table(ID, 18, "act_counter", (), ActCounter)
LAST_REVIEW: Final = Table(ID, 19, "last_review", (), Review)
BY_ITEM: Final = Index(
    21, "by_item", (uint_key("source", 8), uint_key("number", 48)), lambda _, item: (item.source, item.number)
)
ITEM_REQUESTS: Final = Table(ID, 20, "item_request", (_REQUEST_KEY,), ItemRequest, (BY_ITEM,))
VOTES_AGAINST: Final = Table(ID, 22, "vote_against", (_REQUEST_KEY, data_key("voter", 20)), VoteAgainst)
BY_MEMBERSHIP: Final = Index(24, "by_membership", (data_key("account", 20),), lambda _, row: (row.account,))
MEMBERSHIPS: Final = Table(ID, 23, "membership", (data_key("officer", 20),), Membership, (BY_MEMBERSHIP,))
