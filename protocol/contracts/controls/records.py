"""Records of controls: limits, running sums, the state of the board, and the approvals queue."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.acts import DutyKind, Limits, Step, WaitDays
from protocol.contracts.auth import RoleName
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.contracts.stored import program_table
from protocol.types import Address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Hash, Time, Uint8, Uint32, Uint48

ID: Final = CONTROLS_ID

APPROVALS_MAX: Final = 32
PARTIES_MAX: Final = 4
CHECKERS_MAX: Final = 8

RequestId: TypeAlias = Annotated[int, Integer("request", 0, (1 << 48) - 1)]


STEPS: Final = (Step.ONE, Step.TWO, Step.THREE, Step.BOARD)

StepNumber: TypeAlias = Annotated[int, Integer("step", Step.ONE, Step.BOARD), Step]
DutyNumber: TypeAlias = Annotated[Uint8, DutyKind]
DutyAsset: TypeAlias = Annotated[AssetId, "0: the duty counts calls, not money"]


class Meter(Record):
    """What a beneficiary has received, or an officer has signed, in the running period of a duty."""

    since: Time
    used: Annotated[tuple[Amount, ...], AtMost(len(STEPS)), "passed at each step or a lower one"]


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
