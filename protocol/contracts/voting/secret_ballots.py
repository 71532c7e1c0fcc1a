"""Secret ballots by blind tokens (version 2).

Clerks each give an RSA key for one vote. A member asks once, with a ballot that is blinded for each key; all
clerks sign; the member takes the blinding off and gives the ballot to a node, which casts it among others.
Who asked is on record, and so is every ballot, but nothing joins the two. Delegation does not apply.

Checking a signature is dear. Whoever brings only new ones that hold gets his gas back: there are no more of
them than members.

*Source*: docs/board/proposals.md#make-ballots-secret.
"""

from itertools import pairwise
from typing import Annotated, Final

from protocol.contracts import auth
from protocol.contracts.members.records import MemberId, get_by_account
from protocol.contracts.voting import secret_records as s
from protocol.contracts.voting.dormant_voters import count_in
from protocol.contracts.voting.elections import add_papers, find_election, read_paper
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.issued_tokens import add_issued, check_enough_clerks
from protocol.contracts.voting.records import (
    ID,
    ProposalId,
    ProposalType,
    Vote,
    get_frozen,
    get_proposal,
)
from protocol.contracts.voting.rolls import is_roll_unfinished
from protocol.contracts.voting.secret_records import SecretError
from protocol.contracts.voting.tallies import add_to_tally, check_open
from protocol.contracts.voting.weights import find_weight
from protocol.elections import blind_rsa
from protocol.errors import Code
from protocol.types import Address, Hash32
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Owner, Signed
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.values import After, Hash, Page, Uint32
from protocol.vm.view import View

SIGNATURES_MAX: Final = 60
"""That one call checks."""
SIGNATURE_GAS: Final = 6_000


class TokenNumber(Record):
    """A member's blinded token, or a clerk's signature of it."""

    member: MemberId
    number: s.Number


class ListedBallot(Record):
    """A secret ballot in a list."""

    token: Hash
    marks: s.Marks


@event(ID, 12, zh="{member}已领取{proposal}的无记名票")
class TokenAsked(EventRecord):
    """A member has asked for the token of a secret ballot."""

    proposal: ProposalId
    member: MemberId


@method(ID, 25, Owner("account"), gas=100, pause_seconds_max=0, zh="担任{proposal}的监票人")
def be_clerk(
    ctx: Context,
    account: Address,
    proposal: ProposalId,
    modulus: Annotated[s.Number, "of an RSA key of 2,048 bits with the exponent 65537, made for this vote"],
) -> s.ClerkId:
    """Become a clerk of a secret vote, before any token is requested; returns the clerk's number."""
    view = ctx.view
    row, poll = get_proposal(view, proposal), s.get_poll(view, proposal)
    if not row.is_undecided or poll.askers or poll.ballots:
        fail(VotingError.STATE, "voting.askers", 0, poll.askers)
    if not auth.holds_role(view, account, poll.office):
        fail(SecretError.CLERK, "voting.clerk_office", poll.office, account)
    if len(poll.clerks) >= s.CLERKS_MAX:
        fail(SecretError.CLERK, "voting.clerks", s.CLERKS_MAX, len(poll.clerks) + 1)
    if any(one.account == account or one.modulus == modulus for one in poll.clerks):
        fail(SecretError.CLERK, "voting.clerk_once", None, account)
    number = int.from_bytes(modulus)
    if number.bit_length() != 8 * s.KEY_BYTES or number % 2 == 0:
        fail(SecretError.CLERK, "voting.key_bits", 8 * s.KEY_BYTES, number.bit_length())
    s.POLLS.put(view, s.POLLS.key(proposal), replace(poll, clerks=(*poll.clerks, s.Clerk(account, modulus))))
    return len(poll.clerks)


@method(ID, 26, Owner("account"), gas=200, pause_seconds_max=0, zh="领取{proposal}的无记名票")
def ask_token(
    ctx: Context,
    account: Address,
    proposal: ProposalId,
    blinded: Annotated[s.OfEachClerk, "the ballot, blinded for the key of each clerk"],
) -> Uint32:
    """Request a secret ballot token, once only; returns how many members have requested one."""
    view, now = ctx.view, int(ctx.environment.time)
    row, poll = get_proposal(view, proposal), s.get_poll(view, proposal)
    check_open(row, now)
    if now >= row.ends - s.TOKENS_END_SECONDS:
        fail(SecretError.TOKENS_ENDED, "voting.ends", row.ends - s.TOKENS_END_SECONDS, now)
    check_enough_clerks(view, proposal, poll)
    member, _ = get_by_account(view, account)
    find_weight(view, get_frozen(view, proposal), row, member)
    if s.ASKERS.get(view, s.ASKERS.key(proposal, member)) is not None:
        fail(VotingError.VOTED, "voting.replace", None, member)
    if len(blinded) != len(poll.clerks):
        fail(SecretError.CLERK, "voting.clerks", len(poll.clerks), len(blinded))
    for place, (clerk, number) in enumerate(zip(poll.clerks, blinded, strict=True)):
        if number >= clerk.modulus:
            fail(SecretError.TOKEN, "voting.blinded", None, place)
        s.UNSIGNED.put(view, s.UNSIGNED.key(proposal, place, member), s.Blinded(number))
    s.ASKERS.put(view, s.ASKERS.key(proposal, member), s.Asker())
    s.POLLS.put(view, s.POLLS.key(proposal), replace(poll, askers=poll.askers + 1))
    count_in(view, proposal, member)  # the ballot itself will not say whose it is
    ctx.emit(TokenAsked(proposal, member))
    return poll.askers + 1


@method(ID, 27, Owner("account"), gas=100, pause_seconds_max=0, zh="以监票人身份为{proposal}的票签名")
def sign_tokens(
    ctx: Context,
    account: Address,
    proposal: ProposalId,
    signatures: Annotated[tuple[TokenNumber, ...], AtMost(SIGNATURES_MAX, 1)],
) -> Uint32:
    """Sign pending tokens, as a clerk; returns how many were signed."""
    view = ctx.view
    clerks = s.get_poll(view, proposal).clerks
    row, completed = get_proposal(view, proposal), 0
    check_open(row, ctx.environment.time)
    place = next((place for place, one in enumerate(clerks) if one.account == account), None)
    if place is None:
        fail(SecretError.CLERK, "voting.clerk", None, account)
    for one in signatures:
        key, asker_key = s.UNSIGNED.key(proposal, place, one.member), s.ASKERS.key(proposal, one.member)
        blinded, asker = s.UNSIGNED.get(view, key), s.ASKERS.get(view, asker_key)
        view.charge(SIGNATURE_GAS)
        modulus = int.from_bytes(clerks[place].modulus)
        if blinded is None or asker is None or not blind_rsa.is_root(modulus, one.number, blinded.number):
            fail(SecretError.TOKEN, "voting.blind_signature", None, one.member)
        s.UNSIGNED.delete(view, key)
        s.SIGNATURES.put(view, s.SIGNATURES.key(proposal, one.member, place), s.BlindSignature(one.number))
        s.ASKERS.put(view, asker_key, s.Asker(asker.signed + 1))
        completed += asker.signed + 1 == len(clerks)
    add_issued(view, proposal, row, ctx.environment.time, completed)
    auth.refill_gas(view, account)
    return len(signatures)


@method(ID, 28, Signed(), gas=200, pause_seconds_max=0, zh="投入{proposal}的无记名票")
def cast_secret(
    ctx: Context,
    proposal: ProposalId,
    ballots: Annotated[tuple[s.SecretBallot, ...], AtMost(SIGNATURES_MAX, 1), "in the order of their tokens"],
) -> Uint32:
    """Cast secret ballots, skipping tokens already used; returns how many were new. Open to all."""
    view, genesis_hash = ctx.view, ctx.environment.genesis_hash
    row, poll = get_proposal(view, proposal), s.get_poll(view, proposal)
    check_open(row, ctx.environment.time)
    if genesis_hash is None or ctx.actor is None:
        fail(VotingError.TOO_EARLY, "voting.founding")
    check_enough_clerks(view, proposal, poll)
    if any(first.token >= second.token for first, second in pairwise(ballots)):
        fail(SecretError.TOKEN, "voting.tokens_ascend")
    new = [one for one in ballots if s.COUNTED.get(view, s.COUNTED.key(proposal, one.token)) is None]
    if len(new) * len(poll.clerks) > SIGNATURES_MAX:
        fail(Code.LIMIT, "voting.signatures", SIGNATURES_MAX, len(new) * len(poll.clerks))
    if is_roll_unfinished(view, get_frozen(view, proposal), row):
        fail(VotingError.TOO_EARLY, "voting.roll")
    if poll.ballots + len(new) > row.electorate:
        fail(SecretError.TOKEN, "voting.electorate", row.electorate, poll.ballots + len(new))
    election = find_election(view, proposal)
    for one in new:
        check_ballot(view, genesis_hash, proposal, poll, one)
        s.COUNTED.put(view, s.COUNTED.key(proposal, one.token), s.CountedBallot(one.marks))
        if election is not None:
            add_papers(view, proposal, read_paper(election, one.marks), 1)
        add_to_tally(ctx, proposal, one.marks[0] if election is None else Vote.YES, own=1, carried=0)
    if new:
        s.POLLS.put(view, s.POLLS.key(proposal), replace(poll, ballots=poll.ballots + len(new)))
        auth.refill_gas(view, ctx.actor)
    return len(new)


def check_ballot(view: View, genesis_hash: Hash32, number: int, poll: s.Poll, ballot: s.SecretBallot) -> None:
    """Check that a ballot is marked as its vote allows, and signed by all clerks.

    Raises:
        CallFailed: TOKEN, RANKING.
    """
    election = find_election(view, number)
    if election is not None:
        read_paper(election, ballot.marks)
    elif ballot.marks not in ((Vote.YES,), (Vote.NO,), (Vote.ABSTAIN,)):
        fail(SecretError.TOKEN, "voting.marks")
    if len(ballot.signatures) != len(poll.clerks):
        fail(SecretError.TOKEN, "voting.clerks", len(poll.clerks), len(ballot.signatures))
    message = s.encode_ballot(genesis_hash, number, ballot.token, ballot.marks)
    for place, (clerk, signature) in enumerate(zip(poll.clerks, ballot.signatures, strict=True)):
        view.charge(SIGNATURE_GAS)
        if not blind_rsa.verify(int.from_bytes(clerk.modulus), message, signature):
            fail(SecretError.TOKEN, "voting.signature", None, place)


@query(ID)
def query_secrecy(ctx: QueryContext, type_: ProposalType) -> s.Secrecy | None:
    """Return the clerks of a proposal type; nil if its ballots are not secret."""
    return s.find_secrecy(ctx.view, type_)


@query(ID)
def query_poll(ctx: QueryContext, proposal: ProposalId) -> s.Poll | None:
    """Return a secret vote's clerks and its request and ballot counts; nil if it is not secret."""
    return s.find_poll(ctx.view, proposal)


@query(ID)
def query_unsigned(
    ctx: QueryContext, proposal: ProposalId, clerk: s.ClerkId
) -> Annotated[tuple[TokenNumber, ...], AtMost(SIGNATURES_MAX)]:
    """List the first blinded tokens awaiting a clerk's signature."""
    page = s.UNSIGNED.page_rows(ctx.view, proposal, clerk)[:SIGNATURES_MAX]
    return tuple([TokenNumber(member, row.number) for (*_, member), row in page])


@query(ID)
def query_token(
    ctx: QueryContext, proposal: ProposalId, member: MemberId
) -> Annotated[tuple[s.Number, ...], AtMost(s.CLERKS_MAX)] | None:
    """List a member's blind signatures so far, by clerk; nil if no token has been requested."""
    if s.ASKERS.get(ctx.view, s.ASKERS.key(proposal, member)) is None:
        return None
    return tuple([row.number for _, row in s.SIGNATURES.scan(ctx.view, proposal, member)])


@query(ID)
def query_secret_ballots(ctx: QueryContext, proposal: ProposalId, after: After[Hash]) -> Page[ListedBallot]:
    """List secret ballots in the order of their tokens."""
    page = s.COUNTED.page_rows(ctx.view, proposal, after=() if after is None else (after,))
    return tuple([ListedBallot(token, row.marks) for (_, token), row in page])
