"""Records of members: memberships, their history, tags, obligations, rules and offices."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts import auth
from protocol.contracts.letters import DESK as DESK
from protocol.contracts.members.errors import MembersError
from protocol.contracts.open_book import check_arrived
from protocol.params import ROLE_NAME_BYTES_MAX
from protocol.types import Address, ContractId
from protocol.vm.context import fail
from protocol.vm.keys import data_key, text_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.records import Inline, Record
from protocol.vm.tables import Index, Key, Table
from protocol.vm.values import Amount, AssetId, BlockHeight, Hash, Time, Uint8, Uint16, Uint32
from protocol.vm.view import View

ID: Final = ContractId(17)

BOARD: Final = "board"
REGISTRAR: Final = auth.REGISTRAR


class MemberKind(Choice):
    """What a member is in law."""

    PERSON: Final = 1
    ORGANISATION: Final = 2
    GROUP: Final = 3


class MemberStatus(Choice):
    """The standing of a member; `status.py` has the transitions."""

    APPLICANT: Final = 1
    PROBATION: Final = 2
    ACTIVE: Final = 3
    SUSPENDED: Final = 4
    EXITING: Final = 5
    EXITED: Final = 6
    DECEASED: Final = 7
    EXPELLED: Final = 8
    DECLINED: Final = 9


OPEN_STATUSES: Final = (
    MemberStatus.APPLICANT,
    MemberStatus.PROBATION,
    MemberStatus.ACTIVE,
    MemberStatus.SUSPENDED,
    MemberStatus.EXITING,
    MemberStatus.DECEASED,
    MemberStatus.EXPELLED,
)
"""As long as a membership is in one of these, its account cannot apply again and its tag is taken."""


KYC_LEVEL_MAX: Final = 5
PROBATION_DAYS_MAX: Final = 730
SUSPENSION_SECONDS: Final = 60 * 86_400
"""An unconfirmed suspension ends by itself."""
HEARING_SECONDS: Final = 14 * 86_400
"""From the announcement of an expulsion to the first second in which it can be decided."""
ESTATE_SECONDS: Final = 30 * 86_400
"""From the report of a death to the estate; so long the owner can refute it."""
ROLE_DELAY_SECONDS_MAX: Final = 90 * 86_400
ROLE_TERM_SECONDS_MAX: Final = 10 * 366 * 86_400
ROLE_HOLDERS_MAX: Final = 100
DUE_PER_BLOCK_MAX: Final = 100
"""Terms, delays, probations and suspensions that one step ends; the rest waits for the next one."""

HEIGHT_LAST: Final = (1 << 40) - 1

MEMBER: Final = Integer("member", 0, (1 << 32) - 1)

MemberId: TypeAlias = Annotated[int, MEMBER]
RoleName: TypeAlias = auth.RoleName
Status: TypeAlias = Annotated[
    int, Integer("status", MemberStatus.APPLICANT, MemberStatus.DECLINED), MemberStatus
]
KindOfMember: TypeAlias = Annotated[
    int, Integer("member kind", MemberKind.PERSON, MemberKind.GROUP), MemberKind
]
KycLevel: TypeAlias = Annotated[int, Integer("kyc level", 0, KYC_LEVEL_MAX)]
TermSeconds: TypeAlias = Annotated[int, Integer("seconds", 0, ROLE_TERM_SECONDS_MAX)]


class Member(Record):
    """Who belongs, applied or belonged."""

    kind: KindOfMember
    account: Address
    status: Status
    joined_height: Annotated[BlockHeight, "0: not admitted yet"]
    joined_day: Uint32
    kyc_commit: Annotated[Hash, "salted commitment to personal data that stay off the chain"]
    kyc_level: Annotated[KycLevel, "attested; 0: not, or not since the commitment changed"] = 0
    kyc_until: Annotated[Uint32, "last day of the attestation"] = 0
    tag: Annotated[bytes, Data("tag", 0, 32), "the same for the same person; empty: not attested yet"] = b""
    referrer: Annotated[MemberId, "0: none"] = 0
    until: Annotated[Time, "end of probation or suspension, or report of the death; 0: no end"] = 0
    fee_asset: AssetId = 0
    fee_paid: Amount = 0
    shares_paid: Annotated[Amount, "share capital paid in, as the contract shares says"] = 0
    before: Annotated[Uint8, "previous status; 0: none"] = 0
    by: Annotated[bytes, Data("address or nothing", 0, 20), "who suspended, or reported the death"] = b""

    @property
    def estate_from(self) -> int:
        """Return the time from which the estate of a deceased member can be opened."""
        return self.until + ESTATE_SECONDS


class Standing(Record):
    """Standing after the block of each height at which it changed, newest first: `2^40-1 - height`."""

    status: Status


class Eligible(Record):
    """Number of active members after the block of each height at which it changed, newest first."""

    count: Uint32


class Tag(Record):
    """Tags that are taken, and by whom."""

    member: MemberId


class Tie(Record):
    """What keeps a member from leaving, as the contracts above have said."""

    count: Uint32


class Rules(Record):
    """What admission asks for."""

    asset: Annotated[AssetId, "of the entry fee"]
    entry_fee: Amount
    shares: Annotated[Amount, "least share capital paid in"]
    kyc_level: Annotated[KycLevel, "least attested level"]
    probation_days: Annotated[int, Integer("days", 0, PROBATION_DAYS_MAX)]
    by_itself: Annotated[bool, "an applicant who meets the rule is admitted without the board"]


class Counter(Record):
    """Number of the newest membership."""

    members: Uint32


class Hearing(Record):
    """Announced expulsions."""

    from_time: Annotated[Time, "the expulsion can be decided from then on"]
    document: Hash


class RoleTerms(Record):
    """Who gives an office, to whom, and for how long."""

    admin: Annotated[RoleName, "role that grants and revokes; empty: only gov"]
    guardian: Annotated[RoleName, "role that can cancel a grant that is not in effect yet; empty: only gov"]
    delay_seconds: Annotated[int, Integer("seconds", 0, ROLE_DELAY_SECONDS_MAX)]
    term_seconds_max: Annotated[TermSeconds, "0: no term"]
    holders_max: Annotated[int, Integer("holders", 1, ROLE_HOLDERS_MAX)]
    members_only: Annotated[bool, "held by active members, and lost with that standing"]


class DefinedRole(Record):
    """Offices and their terms."""

    terms: Inline[RoleTerms]
    holders: Annotated[Uint16, "those whose grant waits included"]


class Office(Record):
    """Who holds which office, or will."""

    granted_at: Time
    effective_at: Time
    term_end: Annotated[Time, "0: none"]
    in_effect: bool


def _select_due(_: Key, member: Member) -> Key | None:
    ends = member.status in (MemberStatus.PROBATION, MemberStatus.SUSPENDED)
    return (member.until,) if ends and member.until else None


def _select_role_due(_: Key, office: Office) -> Key | None:
    if not office.in_effect:
        return (office.effective_at,)
    return (office.term_end,) if office.term_end else None


BY_ACCOUNT: Final = Index(
    2,
    "by_account",
    (data_key("account", 20),),
    lambda _, member: (member.account,) if member.status in OPEN_STATUSES else None,
)
MEMBER_DUE: Final = Index(4, "member_due", (uint_key("until", 48),), _select_due)
MEMBERS: Final = Table(ID, 1, "member", (uint_key("member", 32),), Member, (BY_ACCOUNT, MEMBER_DUE))
STANDINGS: Final = Table(
    ID, 3, "standing", (uint_key("member", 32), uint_key("height_from_end", 40)), Standing
)
ELIGIBLE: Final = Table(ID, 5, "eligible", (uint_key("height_from_end", 40),), Eligible)
TAGS: Final = Table(ID, 6, "tag", (data_key("tag", 32),), Tag)
TIES: Final = Table(ID, 7, "tie", (uint_key("member", 32), uint_key("contract", 16)), Tie)
RULES: Final = Table(ID, 8, "rules", (), Rules)
COUNTER: Final = Table(ID, 9, "counter", (), Counter)
HEARINGS: Final = Table(ID, 10, "hearing", (uint_key("member", 32),), Hearing)
ROLES: Final = Table(ID, 11, "role", (text_key("name", ROLE_NAME_BYTES_MAX),), DefinedRole)
ROLE_DUE: Final = Index(13, "role_due", (uint_key("time", 48),), _select_role_due)
OFFICES: Final = Table(
    ID, 12, "office", (data_key("holder", 20), text_key("role", ROLE_NAME_BYTES_MAX)), Office, (ROLE_DUE,)
)


def find_member(view: View, number: int) -> Member | None:
    """Return a membership by number, or None."""
    return MEMBERS.get(view, MEMBERS.key(number))


def get_member(view: View, number: int) -> Member:
    """Return a membership by number.

    Raises:
        CallFailed: UNKNOWN_MEMBER.
    """
    return MEMBERS.need(view, MEMBERS.key(number), MembersError.UNKNOWN_MEMBER, "members.unknown", number)


def put_member(view: View, number: int, member: Member) -> None:
    """Write a membership."""
    MEMBERS.put(view, MEMBERS.key(number), member)


def find_by_account(view: View, account: Address) -> int | None:
    """Return the number of the open membership of an account, or None."""
    for _, number in MEMBERS.scan_index(view, BY_ACCOUNT, account):
        return int(number)
    return None


def get_by_account(view: View, account: Address) -> tuple[int, Member]:
    """Return the open membership of an account.

    Raises:
        CallFailed: UNKNOWN_MEMBER; BOOK_OPEN until the member's opening book is finished.
    """
    number = find_by_account(view, account)
    if number is None:
        fail(MembersError.UNKNOWN_MEMBER, "members.account", None, account)
    check_arrived(view, number)
    return number, get_member(view, number)
