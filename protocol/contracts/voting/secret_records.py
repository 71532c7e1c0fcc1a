"""Records and errors of secret ballots (version 2): which types have them, clerks, tokens and ballots."""

from typing import Annotated, Final, TypeAlias

from protocol import codec
from protocol.contracts.members.records import RoleName
from protocol.contracts.voting.records import ID, Policy, PolicyTerms, Weight
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address, Hash32
from protocol.vm.context import fail
from protocol.vm.errors import ContractError, Retry
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Hash, Uint32
from protocol.vm.view import View


class SecretError(ContractError):
    """Why a call about secret ballots fails."""

    # fmt: off
    SECRET = (2226, Retry.CHANGE,
        ("This proposal uses secret ballots.", "Request a ballot token: coop vote secret NUMBER CHOICE"),
        ("这项提案是无记名投票。", "请先领票：coop vote secret 编号 选择"))
    NOT_SECRET = (2227, Retry.CHANGE,
        ("This proposal does not use secret ballots.", "Check how to vote on it: coop vote show NUMBER"),
        ("这项提案不是无记名投票。", "请查看投票方式：coop vote show 编号"))
    CLERK = (2228, Retry.CHANGE,
        ("There is no clerk yet, or this account cannot be one.",
         "Before the vote, ask up to five holders of the role to run: coop vote clerk NUMBER"),
        ("还没有监票人，或这个账户不能担任。",
         "请担任这个职务的人（最多五位）在投票前输入：coop vote clerk 编号"))
    TOKENS_ENDED = (2229, Retry.NEVER,
        ("Ballot tokens are no longer being issued.",
         "No ballot tokens are issued in the last 24 hours of a vote."),
        ("领票已经截止。", "领票比投票早 24 小时截止。"))
    TOKEN = (2230, Retry.CHANGE,
        ("The ballot token, or a signature on it, is not valid.",
         "Use the device on which the token was requested."),
        ("这张票或票上的签名无效。", "请在领票的那台设备上办理。"))
    NOT_FOR_SECRET = (2231, Retry.CHANGE,
        ("Secret ballots cannot be used with this proposal type.",
         "Choose a type with one vote per member, at least two days of voting, a single reading, and no "
         "right to leave."),
        ("这类提案不能用无记名投票。", "请选一人一票、投票至少两天、只表决一次、不能因反对而退社的种类。"))
    # fmt: on


class BallotKind(Choice):
    """Whether a ballot names its voter."""

    NAMED: Final = 1
    SECRET: Final = 2


CLERKS_MAX: Final = 5
KEY_BYTES: Final = 256
"""Of a clerk's modulus, and so of each number under it."""
TOKENS_END_SECONDS: Final = SECONDS_PER_DAY
"""So long before a vote ends, its last token is asked for."""
MARKS_MAX: Final = 32

Number: TypeAlias = Annotated[bytes, Data("number under a key", KEY_BYTES, KEY_BYTES)]
OfEachClerk: TypeAlias = Annotated[tuple[Number, ...], AtMost(CLERKS_MAX, 1)]
ClerkId: TypeAlias = Annotated[int, Integer("clerk", 0, CLERKS_MAX - 1)]
Marks: TypeAlias = Annotated[
    tuple[Annotated[int, Integer("mark", 0, 255)], ...],
    AtMost(MARKS_MAX, 1),
    "one of 1 yes, 2 no, 3 abstain; in an election candidates, the best first",
]


class Secrecy(Record):
    """Types of proposals whose ballots are secret."""

    clerks: Annotated[RoleName, "the office whose holders may be clerks"]


class Clerk(Record):
    """A clerk, with the RSA key that he has made for one vote."""

    account: Address
    modulus: Number


class Poll(Record):
    """Proposals whose ballots are secret."""

    office: Annotated[RoleName, "whose holders may be clerks"]
    clerks: Annotated[tuple[Clerk, ...], AtMost(CLERKS_MAX)] = ()
    askers: Annotated[Uint32, "members who have asked for a token"] = 0
    ballots: Annotated[Uint32, "more than askers: the clerks have added some"] = 0


class Asker(Record):
    """Who has asked for a token."""

    signed: Annotated[int, Integer("clerks", 0, CLERKS_MAX), "so far"] = 0


class Blinded(Record):
    """What waits for the signature of a clerk."""

    number: Number


class BlindSignature(Record):
    """What clerks have signed."""

    number: Number


class CountedBallot(Record):
    """Secret ballots by their tokens."""

    marks: Marks


class SecretBallot(Record):
    """A ballot as it is handed in."""

    token: Annotated[Hash, "drawn by the voter"]
    marks: Marks
    signatures: OfEachClerk


_PROPOSAL: Final = uint_key("proposal", 32)
_MEMBER: Final = uint_key("member", 32)
_CLERK: Final = uint_key("clerk", 8)

SECRECIES: Final = Table(ID, 35, "secrecy", (uint_key("type", 8),), Secrecy)
POLLS: Final = Table(ID, 36, "poll", (_PROPOSAL,), Poll)
ASKERS: Final = Table(ID, 37, "asker", (_PROPOSAL, _MEMBER), Asker)
UNSIGNED: Final = Table(ID, 38, "unsigned", (_PROPOSAL, _CLERK, _MEMBER), Blinded)
SIGNATURES: Final = Table(ID, 39, "blind_signature", (_PROPOSAL, _MEMBER, _CLERK), BlindSignature)
COUNTED: Final = Table(ID, 40, "secret_ballot", (_PROPOSAL, data_key("token", 32)), CountedBallot)


def encode_ballot(genesis_hash: Hash32, proposal: int, token: bytes, marks: tuple[int, ...]) -> bytes:
    """Return what clerks sign blindly. It holds the marks, so that no node can change them."""
    return codec.encode(("secret ballot", genesis_hash, proposal, token, marks))


def find_secrecy(view: View, proposal_type: int) -> Secrecy | None:
    """Return what makes a type secret. Without gas, so that version 1 costs what it did."""
    return SECRECIES.peek(view, SECRECIES.key(proposal_type))


def find_poll(view: View, number: int) -> Poll | None:
    """Return the poll of a proposal whose ballots are secret; without gas, too."""
    return POLLS.peek(view, POLLS.key(number))


def get_poll(view: View, number: int) -> Poll:
    """Return a poll, or fail with NOT_SECRET."""
    return POLLS.need(view, POLLS.key(number), SecretError.NOT_SECRET, "voting.secret", number)


def check_fits_secrecy(policy: PolicyTerms) -> None:
    """Check that a type can have secret ballots; silent clerks must not block new rules of voting."""
    if policy.weight != Weight.A_MEMBER_ONE_VOTE:
        fail(SecretError.NOT_FOR_SECRET, "voting.weight", Weight.A_MEMBER_ONE_VOTE, policy.weight)
    if policy.voting < 2 * TOKENS_END_SECONDS:
        fail(SecretError.NOT_FOR_SECRET, "voting.voting", 2 * TOKENS_END_SECONDS, policy.voting)
    if policy.two_readings:
        fail(SecretError.NOT_FOR_SECRET, "voting.two_readings")
    for allowed in policy.methods:
        if allowed.contract == ID:
            fail(SecretError.NOT_FOR_SECRET, "voting.method", allowed.contract, allowed.method)


def make_secret(policy: Policy) -> Policy:
    """Return the policy that a secret vote keeps: nothing is opened or changed, and its end is fixed."""
    return replace(policy, sealed=False, replace=False, early=False, quiet=0)
