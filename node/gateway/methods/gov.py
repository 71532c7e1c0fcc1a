"""RPC methods for governance: proposals, eligibility, ballots, and tallies with proof.

The plain records are there as `voting_*`; these methods put together what a page of decisions shows, say why
somebody has no vote, and prove a tally to one who knows genesis. How votes are counted is `contracts/voting`.
"""

from typing import Annotated, Any, Final

import msgspec

from node.client.describe.validators import explain_change
from node.client.json_values import choice_json, from_hex, parse_network_address, record_json
from node.common.amounts import format_amount
from node.common.ballot_checks import check_handed, decode_ballot
from node.common.error_catalog import by_code
from node.common.i18n.limits import LIMITS, say_adopted
from node.common.i18n.message import Message, _
from node.common.i18n.rule_changes import adopts_limits, explain_upgrade
from node.common.ipc.messages import KeepBallot
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method, NoParams, Scope
from node.gateway.method_access import Access
from node.gateway.methods.books import RecordProof, prove_record
from node.gateway.methods.epochs import get_migration
from node.gateway.methods.modules import explain_module_call
from node.gateway.methods.param_types import AddressParam, At, Hex, Params
from node.gateway.permissions import engagements, owners
from node.gateway.permissions.audiences import sees_governance
from node.gateway.permissions.callers import find_signed_in
from node.gateway.permissions.common import OWN_ADDRESS, PUBLIC
from node.gateway.schemas import CallForm, Form, program_form, read_words
from node.gateway.service import Call
from node.gateway.state_proofs import would_expose_others
from protocol import codec
from protocol.chain.receipt import decode_receipt
from protocol.chain.transaction import decode_signed
from protocol.codec import Value
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import find_by_account
from protocol.contracts.registry import epochs
from protocol.contracts.stored import load_program
from protocol.contracts.voting import records as v
from protocol.contracts.voting import vetoes, weights
from protocol.contracts.voting.elections import PAPERS
from protocol.contracts.voting.priorities import PRIORITIES, SPREADS
from protocol.contracts.voting.proposals import Proposed
from protocol.contracts.voting.records import ProposalKind, ProposalState, Vote
from protocol.contracts.voting.secret_records import ASKERS, CLERKS_MAX, UNSIGNED, find_poll
from protocol.elections.decision import count_missing_yes
from protocol.errors import CallFailed
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.view import View

_Number = Annotated[int, msgspec.Meta(ge=1, le=(1 << 32) - 1)]
_Type = Annotated[int, msgspec.Meta(ge=1, le=v.TYPES_MAX)]


class GovListParams(Params):
    """Proposals in a state, above a number."""

    state: str = "open"
    after: Annotated[int, msgspec.Meta(ge=0, le=(1 << 32) - 1)] = 0
    at: At = None


class ProposalParams(Params):
    """A proposal."""

    proposal: _Number
    at: At = None


class TallyParams(Params):
    """A proposal, and whether to prove what was cast; a proof is of the newest height that has one."""

    proposal: _Number
    prove: bool = False
    at: At = None


class VoterParams(Params):
    """A proposal and a member's account."""

    proposal: _Number
    address: AddressParam
    at: At = None


class PowerParams(Params):
    """A member's account and a type of proposals."""

    address: AddressParam
    type: _Type
    at: At = None


class SecretParams(Params):
    """A secret ballot."""

    ballot: Hex


class TokenParams(Params):
    """A secret vote, one of its clerks, and a member."""

    proposal: _Number
    clerk: Annotated[int, msgspec.Meta(ge=0, lt=CLERKS_MAX)]
    member: _Number


class ProposalLine(Form):
    """A proposal in a list."""

    proposal: int
    title: str
    type: str
    state: str
    starts: int
    ends: int


class ProposalPage(Form):
    """Proposals in order; ask again after `next`, nil at the end."""

    height: int
    items: list[ProposalLine]
    next: int | None


class TallyForm(Form):
    """Weights that were cast.

    `quorum` is the least that takes part; `missingYes` how many more yes it takes to pass, null when it
    cannot pass any more. `value` of the proof is the record of the first six figures.
    """

    height: int
    yes: int
    no: int
    abstain: int
    carried_yes: int
    carried_no: int
    carried_abstain: int
    electorate: int
    quorum: int
    missing_yes: int | None
    proof: RecordProof | None = None


class ProposalForm(Form):
    """A proposal with its rules, its times and how it stands; `program` is what runs when it has passed.

    `signers` are the members who have signed for it, as its policy may ask before it is discussed; `ends` of
    a draft is until when. `objections` are those of members who would stop what has passed. `calls`
    are the program by name, `words` the memo with which it was proposed, `credits` what each member spreads.
    `changes` has, for each call that upgrades a contract, concerns a module or changes the validators, a
    heading and what it changes, by language.
    """

    height: int
    proposal: int
    title: str
    type: str
    kind: str
    state: str
    document: str
    program: str | None
    program_hash: str
    proposer: int
    snapshot: int
    starts: int
    ends: int
    ready: int
    expires: int
    tries: int
    code: int
    reading: int
    signatures: int
    signers: list[int]
    objections: int
    objections_needed: int
    policy: dict[str, Any]
    tally: TallyForm
    calls: list[CallForm]
    words: str | None
    credits: int | None
    changes: list[list[dict[str, str]]]
    is_secret: bool


class VoteForm(Form):
    """A ballot; `choice` is null while nothing is cast, and abstain for a sealed one that is not opened.

    `hasPaper`: the member has ranked candidates, spread credits, or asked for the token of a secret ballot.
    """

    height: int
    member: int | None
    choice: str | None
    own: int
    carried: int
    is_sealed: bool
    has_paper: bool = False


class Eligibility(Form):
    """Whether somebody may vote; when not, the rule that says so, with its limit and what is here."""

    height: int
    member: int | None
    may_vote: bool
    weight: int
    rule: str | None
    limit: int | str | None
    actual: int | str | None


class Power(Form):
    """Who votes for a member on a type, and for whom the member votes, as it counts for the next proposal."""

    height: int
    member: int | None
    delegate: int | None
    delegators: list[int]


async def list_proposals(call: Call, params: GovListParams) -> ProposalPage:
    """List proposals in a state."""
    numbers = {choice_json(ProposalState, number): number for number in ProposalState.words()}
    if params.state not in numbers:
        raise RpcFailure(
            "rpc.bad_params",
            detail=_("one of {names} - at `$.state`", names=", ".join(numbers)),
        )
    height = call.state_height_of(params.at)
    after = (params.after,) if params.after else ()
    with call.state(height) as state:
        view = View(state)
        page = v.PROPOSALS.page(view, v.BY_STATE, numbers[params.state], after=after)
        items = [
            ProposalLine.of(row, proposal=number, type=v.get_frozen(view, number).name, state=params.state)
            for (number,), row in page
        ]
    return ProposalPage(height, items, items[-1].proposal if len(items) == QUERY_ITEMS_MAX else None)


async def get_proposal(call: Call, params: ProposalParams) -> ProposalForm:
    """Show a proposal with everything that a member needs to decide on it."""
    height = call.state_height_of(params.at)
    with call.state(height) as state:
        view = View(state)
        proposal, policy = _find(view, params.proposal), v.get_frozen(view, params.proposal)
        raw = load_program(view, v.PROGRAMS, params.proposal)
        tally = _tally(view, height, params.proposal, proposal, policy)
        signers = [v.SPONSORS.parts(key)[1] for key, _ in v.SPONSORS.scan(view, params.proposal)]
        objections = vetoes.count_objections(view, params.proposal)
        needed = vetoes.count_needed(view, proposal, policy)
        priorities = PRIORITIES.get(view, PRIORITIES.key(params.proposal))
        is_secret = find_poll(view, params.proposal) is not None
    return ProposalForm.of(
        proposal,
        height=height,
        proposal=params.proposal,
        type=policy.name,
        kind=choice_json(ProposalKind, proposal.kind),
        state=choice_json(ProposalState, proposal.state),
        program=raw or None,
        signatures=proposal.sponsors,
        signers=signers,
        objections=objections,
        objections_needed=needed,
        policy=record_json(policy, call.facts.hrp),
        tally=tally,
        calls=program_form(codec.decode(raw, len(raw)), [], call.facts) if raw else [],
        words=_find_words(call, params.proposal, proposal),
        credits=None if priorities is None else priorities.credits,
        changes=await _list_changes(call, raw),
        is_secret=is_secret,
    )


async def _list_changes(call: Call, raw: bytes) -> list[list[dict[str, str]]]:
    match codec.decode(raw, len(raw)) if raw else None:
        case (_, tuple(calls)):
            changes = [
                _explain_upgrade(call, made)
                or explain_module_call(call, made)
                or await _explain_epoch(call, made)
                for made in calls
            ]
            return [[line.render_all() for line in lines] for lines in changes]
    return []


def _explain_upgrade(call: Call, made: Value) -> list[Message]:
    """Say what a new version changes. Members are also told which limits on officers it would bring."""
    lines = list(explain_upgrade(made))
    if lines and adopts_limits(made) and sees_governance(call):
        with call.view() as view:
            for key, asset in () if ControlsRules.after(view).imprest_limits else ASSETS.scan(view):
                amounts = get_amounts(view, ASSETS.parts(key)[0])
                shown = {
                    name: format_amount(getattr(amounts, name), asset.decimals, asset.symbol)
                    for name in LIMITS
                }
                lines.append(say_adopted(shown))
    return lines


async def _explain_epoch(call: Call, made: Value) -> list[Message]:
    """Say by operators' names what a call changes, if it decides the next epoch."""
    match made:
        case (contract, epochs.propose.id | epochs.return_to_raft.id, _, _) if (
            contract == epochs.propose.contract
        ):
            facts, [form] = call.facts, program_form(((), (made,)), [], call.facts)
            if isinstance(form.arguments, dict):
                answer = msgspec.to_builtins(await get_migration(call, NoParams()))
                return explain_change(form.arguments, answer, facts.hrp, facts.genesis.utc_offset_seconds)
    return []


def _find_words(call: Call, number: int, proposal: v.Proposal) -> str | None:
    """Return the memo of the transaction that proposed it: in its first reading, right above the snapshot."""
    with call.sound() as chain:
        header = chain.header(proposal.snapshot + 1) if proposal.snapshot >= call.store.base() else None
        if header is None:
            return None
        for receipt in map(decode_receipt, chain.receipts(header)):
            if any(made.proposal == number for made in Proposed.find_all(receipt.events)):
                signed = decode_signed(chain.transactions(header)[receipt.index], call.facts.genesis_hash)
                return read_words(signed.tx.memo) or None
    return None


async def get_tally(call: Call, params: TallyParams) -> TallyForm:
    """Show what was cast; with a proof, as of the height that the proof is of."""
    proof = (
        await prove_record(call, v.TALLIES.key(params.proposal), is_key_fixed=True) if params.prove else None
    )
    height = call.state_height_of(params.at if proof is None else proof.height)
    with call.state(height) as state:
        view = View(state)
        proposal, policy = _find(view, params.proposal), v.get_frozen(view, params.proposal)
        return _tally(view, height, params.proposal, proposal, policy, proof)


async def get_vote(call: Call, params: VoterParams) -> VoteForm:
    """Show how a member voted."""
    height = call.state_height_of(params.at)
    with call.state(height) as state:
        view = View(state)
        _find(view, params.proposal)
        member = _find_member(call, view, params.address)
        if member is None:
            return VoteForm(height, None, None, 0, 0, False)
        row = v.BALLOTS.get(view, v.BALLOTS.key(params.proposal, member))
        is_sealed = v.SEALED_BALLOTS.get(view, v.SEALED_BALLOTS.key(params.proposal, member)) is not None
        has_paper = any(one.get(view, one.key(params.proposal, member)) for one in (PAPERS, SPREADS, ASKERS))
    if row is None:
        return VoteForm(height, member, None, 0, 0, is_sealed, has_paper)
    return VoteForm(height, member, choice_json(Vote, row.choice), row.own, row.carried, is_sealed)


async def get_eligibility(call: Call, params: VoterParams) -> Eligibility:
    """Say whether a member may vote on a proposal, and why not."""
    height = call.state_height_of(params.at)
    with call.state(height) as state:
        view = View(state)
        proposal, policy = _find(view, params.proposal), v.get_frozen(view, params.proposal)
        member = _find_member(call, view, params.address)
        if member is None:
            return Eligibility(height, None, False, 0, "voting.member", None, None)
        try:
            weight = weights.find_weight(view, policy, proposal, member)
        except CallFailed as failed:
            rule, limit, actual = failed.reason.rule, failed.reason.limit, failed.reason.actual
            assert not isinstance(limit, bytes) and not isinstance(actual, bytes)
            return Eligibility(height, member, False, 0, rule, limit, actual)
    return Eligibility(height, member, True, weight, None, None, None)


async def get_power(call: Call, params: PowerParams) -> Power:
    """Show who votes for whom on a type of proposals."""
    height = call.state_height_of(params.at)
    with call.state(height) as state:
        view = View(state)
        member = _find_member(call, view, params.address)
        if member is None:
            return Power(height, None, None, [])
        delegate = weights.find_delegate(view, member, params.type, v.HEIGHT_LAST)
        delegators = weights.list_delegators(view, member, params.type, v.HEIGHT_LAST)
    return Power(height, member, delegate, delegators)


async def cast_secret(call: Call, params: SecretParams) -> bool:
    """Give a secret ballot to the node; it is on disk there when this returns."""
    raw = from_hex(params.ballot, "ballot")
    try:
        with call.view() as view:
            check_handed(view, call.facts.genesis_hash, decode_ballot(raw), call.now())
    except CallFailed as failed:
        reason = failed.reason
        raise RpcFailure(
            by_code(failed.code).slug, rule=reason.rule, limit=reason.limit, actual=reason.actual
        ) from None
    await call.service.query(KeepBallot(raw))
    return True


async def prove_token(call: Call, params: TokenParams) -> RecordProof:
    """Prove the blinded token that waits for a clerk, or that none does."""
    if would_expose_others(call) and not _is_party_to_token(call, params):
        raise RpcFailure("rpc.not_yours", method="gov_proveToken")
    return await prove_record(call, UNSIGNED.key(params.proposal, params.clerk, params.member))


def _is_party_to_token(call: Call, params: TokenParams) -> bool:
    own = find_signed_in(call)
    with call.view() as view:
        poll = find_poll(view, params.proposal)
        if own is None or poll is None:
            return False
        is_clerk = [clerk.account for clerk in poll.clerks[params.clerk : params.clerk + 1]] == [own]
        return is_clerk or find_by_account(view, own) == params.member


def _find(view: View, number: int) -> v.Proposal:
    row = v.PROPOSALS.get(view, v.PROPOSALS.key(number))
    if row is None:
        raise RpcFailure("voting.no_proposal", rule="voting.proposal", limit="-", actual=number)
    return row


def _find_member(call: Call, view: View, address: str) -> int | None:
    return find_by_account(view, parse_network_address(address, call.facts.hrp))


def _tally(
    view: View,
    height: int,
    number: int,
    proposal: v.Proposal,
    policy: v.Policy,
    proof: RecordProof | None = None,
) -> TallyForm:
    row = v.get_tally(view, number)
    threshold = v.get_threshold(view, number, policy, proposal)
    missing = count_missing_yes(row.total, proposal.electorate, threshold)
    quorum = threshold.count_quorum(proposal.electorate)
    return TallyForm.of(
        row, height=height, electorate=proposal.electorate, quorum=quorum, missing_yes=missing, proof=proof
    )


_UNKNOWN: Final = ("voting.no_proposal", "chain.pruned")
METHODS: tuple[Method[Any], ...] = (
    Method(
        "gov_list",
        GovListParams,
        ProposalPage,
        "Proposals in a state.",
        list_proposals,
        ("chain.pruned",),
        access=PUBLIC,
    ),
    Method(
        "gov_get",
        ProposalParams,
        ProposalForm,
        "A proposal: its rules, times, program and signatures, how it stands, and how many yes are missing.",
        get_proposal,
        _UNKNOWN,
        access=PUBLIC,
    ),
    Method(
        "gov_getTally",
        TallyParams,
        TallyForm,
        "What was cast on a proposal, with a proof if one is asked for.",
        get_tally,
        (*_UNKNOWN, "chain.height_unavailable"),
        access=PUBLIC,
    ),
    Method(
        "gov_castSecret",
        SecretParams,
        bool,
        "Hand in a secret ballot; the node casts it among others.",
        cast_secret,
        ("voting.token", "voting.not_secret", "voting.state"),
        Scope.SUBMIT,
        {"ballot": "canonical bytes of [proposal, [token, marks, signatures]]"},
        access=PUBLIC,
    ),
    Method(
        "gov_proveToken",
        TokenParams,
        RecordProof,
        "The blinded token that waits for a clerk, with its proof.",
        prove_token,
        ("chain.height_unavailable",),
        access=PUBLIC,
    ),
    Method(
        "gov_getVote",
        VoterParams,
        VoteForm,
        "How a member voted.",
        get_vote,
        _UNKNOWN,
        access=Access(owner=owners.ADDRESS, auditor=engagements.VOTES_OF_ADDRESS, if_books_public=True),
    ),
    Method(
        "gov_getEligibility",
        VoterParams,
        Eligibility,
        "Whether a member may vote on a proposal, and why not.",
        get_eligibility,
        _UNKNOWN,
        access=OWN_ADDRESS,
    ),
    Method(
        "gov_getPower",
        PowerParams,
        Power,
        "Who votes for whom on a type.",
        get_power,
        ("chain.pruned",),
        access=OWN_ADDRESS,
    ),
)
