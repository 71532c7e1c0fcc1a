"""Records of credit: repayment marks by month, open loans, attestations, disputes and score bands."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.members.records import MemberId
from protocol.elections.decision import WHOLE_BP
from protocol.types import Address, ContractId
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.records import AtMost, Record, Shape
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Hash, Uint8, Uint32

ID: Final = ContractId(32)
ASSESSOR: Final = "assessor"


PART_POINTS: Final = (350, 200, 150, 100, 100, 50, 50)
"""Most points of each part, in the order of their numbers."""
SCORE_MAX: Final = 1_000
NEUTRAL: Final = 400
"""Of 1,000: what a part begins with."""

TERM_DAYS_MIN: Final = 30
"""A loan of less counts nothing."""
TERM_DAYS_MAX: Final = 366
"""The days of a loan that count at most."""
MARK_MONTHS_MAX: Final = 60
"""Marks that are older count nothing, and are forgotten."""
LOANS_MAX: Final = 64
"""Loans of a member that are looked at."""
BANDS_MAX: Final = 10
DISPUTES_OPEN_MAX: Final = 3
"""Disputes of one member that wait for an answer."""
RELIEF_DAYS_MAX: Final = 731
ADDON_PPM_MAX: Final = 1_000_000
WEIGHT_BYTES: Final = 16


class ScorePart(Choice):
    """The parts of a score."""

    PUNCTUALITY: Final = 1
    REGULARITY: Final = 2
    DEPTH: Final = 3
    TENURE: Final = 4
    GUARANTEES: Final = 5
    USE: Final = 6
    ATTESTATIONS: Final = 7


class AttestationKind(Choice):
    """What an assessor can attest."""

    INCOME: Final = 1
    COMMUNITY: Final = 2
    COURSES: Final = 3


PartNumber: TypeAlias = Annotated[
    int, Integer("part", ScorePart.PUNCTUALITY, ScorePart.ATTESTATIONS), ScorePart
]
Points: TypeAlias = Annotated[int, Integer("points", 0, SCORE_MAX)]
KindNumber: TypeAlias = Annotated[
    int, Integer("attestation", AttestationKind.INCOME, AttestationKind.COURSES), AttestationKind
]
Weight: TypeAlias = Annotated[
    int,
    Shape(
        Data("weight", WEIGHT_BYTES, WEIGHT_BYTES),
        read=lambda data: int.from_bytes(data, "big"),
        write=lambda weight: weight.to_bytes(WEIGHT_BYTES, "big"),
    ),
]
DisputeId: TypeAlias = Annotated[int, Integer("dispute", 1, (1 << 32) - 1)]


class Mark(Record):
    """What fell due in a month, and how late it was paid."""

    weight: Annotated[Weight, "sum of principal * days"] = 0
    points: Annotated[Weight, "sum of principal * days * points for punctuality, of 1,000"] = 0
    rows: Uint32 = 0


class OpenLoan(Record):
    """Loans that are not over."""

    asset: AssetId
    lent: Amount
    owed: Annotated[Amount, "principal that is out"]
    overdue: Annotated[Amount, "principal that is overdue"]
    due_day: Annotated[Uint32, "of the oldest overdue row"]
    term_days: Uint32


class Outcomes(Record):
    """How the loans for which a member stood have ended, by month."""

    good: Annotated[Uint32, "halves of guarantees that ended well"] = 0
    bad: Annotated[Uint32, "that did not"] = 0


class Attestation(Record):
    """What an assessor has seen: income, community work, courses."""

    by: Address
    until_day: Uint32
    document: Hash


class Dispute(Record):
    """What members say is wrong."""

    member: MemberId
    part: PartNumber
    document: Hash
    answer: Annotated[bytes, Data("document", 0, 32), "empty: waits"] = b""
    relief: Annotated[Points, "granted"] = 0


class OpenDisputes(Record):
    """How many disputes of a member wait."""

    count: Uint8


class Relief(Record):
    """Points that an answer has given back."""

    points: Points
    until_day: Uint32


class Counter(Record):
    """Number of the newest dispute."""

    disputes: Uint32


class Band(Record):
    """What a range of scores is worth."""

    score_from: Points
    multiplier_bp: Annotated[int, Integer("basis points", 0, 100 * WHOLE_BP), "of the member's savings"]
    addon_ppm: Annotated[int, Integer("ppm a year", 0, ADDON_PPM_MAX), "on the rate of the product"]


class BandTable(Record):
    """What a score is worth, for each asset."""

    bands: Annotated[tuple[Band, ...], AtMost(BANDS_MAX, low=1), "ascending; the first from 0"]
    starter: Annotated[Amount, "that can be lent whatever is saved, from 400 points on"]


DEFAULT_BANDS: Final = (
    Band(score_from=0, multiplier_bp=0, addon_ppm=0),
    Band(score_from=300, multiplier_bp=WHOLE_BP, addon_ppm=40_000),
    Band(score_from=400, multiplier_bp=2 * WHOLE_BP, addon_ppm=20_000),
    Band(score_from=600, multiplier_bp=3 * WHOLE_BP, addon_ppm=10_000),
    Band(score_from=800, multiplier_bp=4 * WHOLE_BP, addon_ppm=0),
)


MARKS: Final = Table(ID, 1, "mark", (uint_key("member", 32), uint_key("month", 32)), Mark)
LOANS: Final = Table(ID, 2, "loan", (uint_key("member", 32), uint_key("loan", 40)), OpenLoan)
STOOD: Final = Table(ID, 3, "stood", (uint_key("member", 32), uint_key("month", 32)), Outcomes)
ATTESTED: Final = Table(ID, 4, "attested", (uint_key("member", 32), uint_key("kind", 8)), Attestation)
DISPUTES: Final = Table(ID, 5, "dispute", (uint_key("dispute", 32),), Dispute)
DISPUTES_OPEN: Final = Table(ID, 6, "disputes_open", (uint_key("member", 32),), OpenDisputes)
RELIEF: Final = Table(ID, 7, "relief", (uint_key("member", 32), uint_key("part", 8)), Relief)
COUNTER: Final = Table(ID, 8, "counter", (), Counter)
TABLE: Final = Table(ID, 9, "bands", (uint_key("asset", 32),), BandTable)
