"""Records of audit: engagements, findings, replies to letters, and limits."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts import auth
from protocol.types import Address, ContractId
from protocol.vm.keys import data_key, text_key, uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Hash, Time, Uint32, Uint48

ID: Final = ContractId(50)

SUPERVISORS: Final = "supervisors"
AUDITOR: Final = "auditor"
"""The one office that a reader may hold."""

ENGAGEMENT_SECONDS_MAX: Final = 400 * 86_400
"""From the call to the last second of reading; and to the time by which a finding must be answered."""
ANSWER_SECONDS: Final = 14 * 86_400
"""For the answer to a member."""
NO_TEXT: Final = bytes(32)

INDICATORS: Final = (
    *("P1", "P2", "P6", "E1", "E5", "E6", "E7", "E8", "E9"),
    *("A1", "A2", "R9", "L1", "S11", "TOP", "INSIDERS"),
)
"""What members can set limits on."""


class ReaderKind(Choice):
    """For whom somebody reads."""

    EXTERNAL: Final = 1
    INTERNAL: Final = 2
    REGULATOR: Final = 3


class Scope:
    """What an engagement opens: the sum of some of these."""

    BOOKS: Final = 1
    ACCOUNTS: Final = 2
    LOANS: Final = 4
    VOTES: Final = 8
    NAMES: Final = 16


class Weight(Choice):
    """How much a finding matters."""

    REMARK: Final = 1
    MINOR: Final = 2
    MAJOR: Final = 3


class FindingState(Choice):
    """How far a finding has come; accepted: members voted to live with it."""

    OPEN: Final = 1
    ANSWERED: Final = 2
    CLOSED: Final = 3
    ACCEPTED: Final = 4


EngagementId: TypeAlias = Annotated[int, Integer("engagement", 1, (1 << 32) - 1)]
EngagementOrNone: TypeAlias = Annotated[
    int, Integer("engagement", 0, (1 << 32) - 1), "0: a member's, about own rows"
]
FindingId: TypeAlias = Annotated[int, Integer("finding", 1, (1 << 32) - 1)]
KindOfReader: TypeAlias = Annotated[
    int, Integer("reader kind", ReaderKind.EXTERNAL, ReaderKind.REGULATOR), ReaderKind
]
Scopes: TypeAlias = Annotated[
    int, Integer("scope", 1, 31), "sum of 1 books, 2 accounts of members, 4 loans, 8 votes, 16 names"
]
WeightOfFinding: TypeAlias = Annotated[int, Integer("weight", Weight.REMARK, Weight.MAJOR), Weight]
State: TypeAlias = Annotated[
    int, Integer("finding state", FindingState.OPEN, FindingState.ACCEPTED), FindingState
]
Words: TypeAlias = Annotated[Hash, "sha256 of salt and words; zeros: none"]
Letter: TypeAlias = Annotated[Uint48, "the number in its code"]
Indicator: TypeAlias = Annotated[str, Text("indicator", 16)]
Bound: TypeAlias = Annotated[Uint32 | None, "basis points; nil: none"]


class Terms(Record):
    """Who reads what, of which days, and for how long."""

    reader: Address
    kind: KindOfReader
    scope: Scopes
    first_day: Annotated[Uint32, "of the rows"]
    last_day: Annotated[Uint32, "of the rows"]
    until: Annotated[Time, "last second of reading"]


class Engagement(Record):
    """Who may read, or might."""

    terms: Terms
    began: Time
    ended: Annotated[Time, "when it was ended early; 0: it was not"] = 0
    agreed: Annotated[Uint32, "replies to its letters that say yes"] = 0
    differed: Annotated[Uint32, "and those that say no"] = 0

    def holds_at(self, time: int) -> bool:
        """Return whether it is neither ended nor over."""
        return not self.ended and time <= self.terms.until


class Finding(Record):
    """What a reader or a member found."""

    engagement: EngagementOrNone
    raised_by: Address
    raised: Time
    weight: WeightOfFinding
    owner: Annotated[auth.RoleName, "the office that must answer"]
    due: Annotated[Time, "last second for the answer"]
    text: Words
    state: State = FindingState.OPEN
    answer: Words = NO_TEXT
    changed: Annotated[Time, "when it came into its state; 0: it was never answered"] = 0

    @property
    def is_settled(self) -> bool:
        """Return whether it is closed or accepted, which is for good."""
        return self.state in (FindingState.CLOSED, FindingState.ACCEPTED)

    def is_overdue(self, time: int) -> bool:
        """Return whether it waits for its owner, and has for too long."""
        return self.state == FindingState.OPEN and time > self.due


class Objection(Record):
    """Findings that members raised, without who did: an annual report proves them by these."""

    due: Annotated[Time, "last second for the answer; 0: the finding is not open"]


class Reply(Record):
    """What members answered to the letters of an engagement."""

    time: Time
    finding: Annotated[Uint32, "that a no raised; 0: the member agrees"]


class Limit(Record):
    """Limits that members have set; an indicator without a record has the usual ones."""

    low_bp: Bound
    high_bp: Bound


class Counter(Record):
    """Numbers of the newest engagement and finding."""

    engagements: Uint32
    findings: Uint32


BY_READER: Final = Index(
    2,
    "by_reader",
    (data_key("reader", 20), uint_key("until", 48)),
    lambda _, row: None if row.ended else (row.terms.reader, row.terms.until),
)
ENGAGEMENTS: Final = Table(ID, 1, "engagement", (uint_key("engagement", 32),), Engagement, (BY_READER,))
UNSETTLED: Final = Index(
    4, "unsettled", (uint_key("due", 48),), lambda _, row: None if row.is_settled else (row.due,)
)
FINDINGS: Final = Table(ID, 3, "finding", (uint_key("finding", 32),), Finding, (UNSETTLED,))
REPLIES: Final = Table(
    ID, 5, "reply", (uint_key("engagement", 32), uint_key("member", 32), uint_key("letter", 48)), Reply
)
LIMITS: Final = Table(ID, 6, "limit", (text_key("indicator", 16),), Limit)
COUNTER: Final = Table(ID, 7, "counter", (), Counter)
OBJECTIONS: Final = Table(ID, 8, "objection", (uint_key("finding", 32),), Objection)
