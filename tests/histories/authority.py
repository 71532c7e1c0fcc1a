"""How a call gets its authority: an officer, the approvals queue, the founders' account, or a members' vote.

The functions that yield are stories, which `History.begin` runs beside everything else.
"""

from typing import Final

from protocol import crypto
from protocol.contracts import auth
from protocol.contracts.controls.records import NEEDS, REQUESTS
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.registry.records import ADOPTIONS
from protocol.contracts.voting.ballots import compute_commitment
from protocol.contracts.voting.records import POLICIES, PROPOSALS, ProposalState, Vote, Weight
from protocol.vm.contract import GOV, Role, Signed
from protocol.vm.program import NO_ACTOR
from tests.histories.world import METHODS
from tests.protocol.founded import DAY, HELD_BACK

BY_VOTE: Final = "vote"
"""In place of a sender: the members decide."""
COUNCIL: Final = "council"
_APPROVALS_MAX: Final = 6
_VOTE_SHARE: Final = 0.1
"""Of the calls that either an officer or a vote can make."""


def list_holders(history, role):
    """List the people who hold a role now."""
    view = history.view
    return [address for address in history.people if auth.has_role(view, address, role)]


def choose_sender(history, call):
    """Choose who may make a call, by the capabilities of its method."""
    _, method = METHODS[call.name]
    if method.owner_at >= 0:
        return call.arguments[method.owner_at]
    if Signed() in method.capabilities:
        return history.anyone()
    roles = [capability.name for capability in method.capabilities if isinstance(capability, Role)]
    if GOV in method.capabilities and (not roles or history.chance(_VOTE_SHARE)):
        return BY_VOTE
    return history.officer(history.pick(*roles))


def submit(history, sender, call):
    """Make a call with whatever authority it needs; returns a true value if it succeeds at once."""
    if sender == BY_VOTE:
        history.begin(decide(history, call))
    elif sender == history.coop.board:
        _sign_as_founders(history, call)
    elif receipt := history.send(sender, call):
        if receipt.is_ok:
            return receipt.results[0] or True
        if receipt.code in HELD_BACK:
            history.begin(_request(history, sender, call))
    return None


def _request(history, maker, call):
    program = history.coop.stored(call.to_instruction())
    number = history.carry(maker, call, "controls.request", program=program, as_founding_board=False)
    for _ in range(_APPROVALS_MAX):
        yield history.pick(0, 0, 0, 3_600, DAY)
        request = history.rows(REQUESTS).get((number,))
        if request is None:
            return
        needs = history.rows(NEEDS, number).values()
        eligible = [address for need in needs if not need.is_signed for address in need.eligible]
        eligible = [address for address in eligible if address not in request.approvals]
        if not eligible:
            return
        history.call("controls.approve", by=history.pick(*eligible), request=number, hash=request.hash)


def _sign_as_founders(history, call):
    coop = history.coop
    program, (first, *others) = coop.stored(call.to_instruction()), [one.address for one in coop.directors]
    terms = {"proposer": first, "account": coop.board, "program": program, "expires": history.time + DAY}
    proposed = history.call("multisig.propose", **terms)
    for signer in others if proposed else ():
        approved = history.call(
            "multisig.approve", signer=signer, pending=proposed[0], hash=crypto.sha256(program)
        )
        if approved and approved[0] == PendingState.EXECUTED:
            history.done[call.name] += 1
            return


def _find_type(history, name):
    """Return the number and the policy of a proposal type that may call a method, or None."""
    contract, method = METHODS[name]
    wanted = {(contract.id, method.id), method.voted_like}
    adoption = history.rows(ADOPTIONS).get((contract.id,))
    for (number,), policy in history.rows(POLICIES).items():
        is_listed = any((one.contract, one.method) in wanted for one in policy.methods)
        is_adopted = adoption is not None and adoption.type == number
        if (is_listed or is_adopted) and policy.weight == Weight.A_MEMBER_ONE_VOTE:
            return number, policy
    return None


def decide(history, call):
    """Put a call to the members. If no proposal type may make it, a bylaw adds one first."""
    if call.name != "voting.set_policy" and _find_type(history, call.name) is None:
        contract, method = METHODS[call.name]
        yield from decide(
            history, history.draw_call("voting.set_policy", draw_policy(history, [(contract.id, method.id)]))
        )
    if (found := _find_type(history, call.name)) is None:
        return
    type_, policy = found
    proposer = history.member()
    terms = {
        "account": proposer,
        "type": type_,
        "program": history.coop.stored(call.to_instruction(NO_ACTOR)),
    }
    if policy.notice:
        hearing = history.time + policy.notice + 3_600
        number = history.carry(proposer, call, "voting.call_hearing", **terms, hearing=hearing)
    else:
        number = history.carry(proposer, call, "voting.propose", **terms)
    yield from _support(history, number, policy)
    if number and policy.two_readings:
        first = history.rows(PROPOSALS)[number,]
        for _ in range(8):
            later = history.rows(PROPOSALS).items()
            if readings := [
                n for (n,), row in later if n > number and row.program_hash == first.program_hash
            ]:
                history.follow_reading(readings[0], call)
                yield from _support(history, readings[0], policy)
                return
            yield 5 * DAY


def _support(history, number, policy):
    """Have most members vote for a proposal, and wait until it may have run."""
    if not number:
        return
    for account in history.some_members(policy.sponsors + 1) if policy.sponsors else ():
        history.call("voting.sponsor", account=account, proposal=number)
    yield max(history.rows(PROPOSALS)[number,].starts - history.time, 0) + 5
    voters = history.some_members(
        len(history.list_members()) * (3 if policy.least_yes_bp > 1_000 else 2) // 5
    )
    salt, chain = bytes(16), history.coop.rules.genesis_hash
    for account in voters:
        if policy.sealed:
            sealed = compute_commitment(chain, number, history.number_of(account), Vote.YES, salt)
            history.call("voting.commit", account=account, proposal=number, commitment=sealed)
        else:
            history.call("voting.vote", account=account, proposal=number, choice=Vote.YES)
    yield max(history.rows(PROPOSALS)[number,].ends - history.time, 0) + 5
    for account in voters if policy.sealed else ():
        history.call("voting.reveal", account=account, proposal=number, choice=Vote.YES, salt=salt)
    if history.rows(PROPOSALS)[number,].state in (ProposalState.OPEN, ProposalState.PASSED):
        yield policy.timelock + policy.quiet + DAY


def draw_policy(history, methods):
    """Draw the terms of a further proposal type."""
    pick, mode = history.pick, history.pick("plain", "plain", "early", "sealed")
    first_free = len(history.coop.types) + 1
    return {
        "type": history.random.randint(first_free, 32),
        "name": f"type {history.random.randrange(10_000)}",
        "weight": Weight.A_MEMBER_ONE_VOTE,
        "share_class": 0,
        "cap_bp": 10_000,
        "quorum_bp": pick(1_000, 3_000),
        "approval_bp": 5_000,
        "least_yes_bp": 1_000,
        "member_days": pick(0, 0, 90),
        "sponsors": pick(0, 0, 2),
        "discussion": DAY,
        "voting": pick(5, 40) * DAY,
        "quiet": pick(0, 2 * DAY),
        "timelock": pick(2, 10) * DAY,
        "window": 60 * DAY,
        "cooldown": 0,
        "deposit_asset": 1,
        "deposit": pick(0, 50),
        "early": mode == "early",
        "replace": mode == "plain",
        "sealed": mode == "sealed",
        "two_readings": False,
        "veto_role": pick("", "supervisors"),
        "veto_bp": 0,
        "notice": 0,
        "methods": tuple(methods),
    }
