"""Tokens that all clerks have signed (version 3): a secret vote passes only if every request got one.

Ballots cannot be traced to requests, so the counts must agree instead. A vote that was proposed under version
2 has no record here, and keeps the rules of that version.
"""

from typing import Annotated, Final

from protocol.contracts.voting.records import ID, Proposal
from protocol.contracts.voting.secret_records import TOKENS_END_SECONDS, Poll
from protocol.vm.context import fail
from protocol.vm.errors import ContractError, Retry
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View

CLERKS_MIN: Final = 2
SIGNING_END_SECONDS: Final = TOKENS_END_SECONDS // 4
"""So long before a vote ends, its last token is signed: clerks who signed at the last moment could cast their
own ballots in place of those that members no longer have time to submit."""


class IssueError(ContractError):
    """Why a token cannot be requested or signed (version 3)."""

    # fmt: off
    TOO_FEW_CLERKS = (2232, Retry.LATER,
        ("A secret vote needs at least two clerks, and this one does not have them yet.",
         "Ask another holder of the clerks' role to run: coop vote clerk NUMBER"),
        ("无记名投票至少需要两位监票人，目前还不够。",
         "请再找一位担任这个职务的人输入：coop vote clerk 编号"))
    SIGNING_ENDED = (2233, Retry.NEVER,
        ("Tokens cannot be signed in the last 6 hours of a vote, and a vote with unsigned tokens fails.",
         "Propose it again when this vote has ended."),
        ("投票截止前 6 小时内不能再为票签名；有票未签名的，提案不通过。", "请在这次投票结束后重新提出。"))
    # fmt: on


class Issued(Record):
    """How many tokens of a secret vote all clerks have signed."""

    tokens: Annotated[Uint32, "fewer than askers at the end: the vote fails"] = 0


ISSUED: Final = Table(ID, 41, "issued", (uint_key("proposal", 32),), Issued)


def find_issued(view: View, number: int) -> Issued | None:
    """Return the count of a vote that keeps one. Without gas, so that version 2 costs what it did."""
    return ISSUED.peek(view, ISSUED.key(number))


def check_enough_clerks(view: View, number: int, poll: Poll) -> None:
    """Check that no single clerk could make a ballot: TOO_FEW_CLERKS."""
    if find_issued(view, number) is not None and len(poll.clerks) < CLERKS_MIN:
        fail(IssueError.TOO_FEW_CLERKS, "voting.clerks", CLERKS_MIN, len(poll.clerks))


def add_issued(view: View, number: int, proposal: Proposal, now: int, tokens: int) -> None:
    """Count the tokens that a clerk's signatures have completed: SIGNING_ENDED."""
    issued = find_issued(view, number)
    if issued is None:
        return
    if now >= proposal.ends - SIGNING_END_SECONDS:
        fail(IssueError.SIGNING_ENDED, "voting.ends", proposal.ends - SIGNING_END_SECONDS, now)
    ISSUED.put(view, ISSUED.key(number), Issued(issued.tokens + tokens))


def have_clerks_failed(view: View, number: int, poll: Poll) -> bool:
    """Return whether the clerks have added ballots, or have left a member without a token."""
    issued = find_issued(view, number)
    return poll.ballots > poll.askers or (issued is not None and issued.tokens < poll.askers)
