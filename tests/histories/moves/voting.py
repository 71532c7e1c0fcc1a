"""Proposals, elections and delegation. Votes for other contracts' calls are in `authority.py`."""

from protocol.contracts.voting.deposits import DEPOSIT_CLAIMS
from protocol.contracts.voting.elections import CountMethod
from protocol.contracts.voting.records import DELEGATIONS, PROPOSALS, ProposalKind, ProposalState
from tests.histories.authority import draw_policy, list_holders
from tests.histories.declare import Moves
from tests.protocol.founded import DAY, TERM

moves = Moves("voting", weight=1)
moves.leave_out(
    "be_clerk",
    "ask_token",
    "sign_tokens",
    "cast_secret",
    reason="blinding uses the system's random source, which no seed repeats; see test_secret_ballots.py",
)
moves.add_drawn("delegate")
moves.add_drawn("set_retention", "set_calendar", "set_ballot", weight=0.05)


@moves.add("propose", "call_hearing")
def ask_for_an_opinion(history):
    method, name = history.pick(
        ("voting.propose", "advisory"), ("voting.propose", "petition"), ("voting.call_hearing", "recall")
    )
    history.call(
        method,
        account=history.member(),
        type=history.coop.types[name],
        program=b"",
        hearing=history.time + 60 * 3_600,
    )


@moves.add("sponsor", "withdraw", "vote", "commit", "reveal", "close", "execute", "veto", "leave", weight=4)
def take_part(history):
    live = (ProposalState.DRAFT, ProposalState.OPEN, ProposalState.PASSED)
    found = history.pick_row(
        PROPOSALS, where=lambda row: row.state in live and row.kind == ProposalKind.PROGRAM
    )
    if not found:
        return
    number, proposal = found
    method = history.pick(
        *{
            ProposalState.DRAFT: ("sponsor", "sponsor", "withdraw"),
            ProposalState.OPEN: ("vote", "vote", "vote", "commit", "reveal", "close", "withdraw"),
            ProposalState.PASSED: ("execute", "leave", "leave", "veto"),
        }[proposal.state]
    )
    actors = {"withdraw": history.account_of(proposal.proposer), "veto": history.officer("supervisors")}
    history.call(f"voting.{method}", account=actors.get(method) or history.member(), proposal=number)


@moves.add("call_election", "stand", "stand_down", "rank", "countback")
def hold_an_election(history):
    role = "supervisors" if len(list_holders(history, "board")) > 3 and history.chance(0.7) else "board"
    yield from _elect(history, role, 5 if role == "board" else 2)


def _elect(history, role, seats):
    number = history.call(
        "voting.call_election",
        account=history.member(),
        type=history.coop.types["election"],
        role=role,
        seats=seats,
        term=TERM,
        method=history.pick(*CountMethod.words()),
    )
    if not number:
        return
    candidates = history.some_members(seats + 2)
    for account in candidates:
        history.call("voting.stand", account=account, proposal=number)
    if history.chance(0.3):
        history.call("voting.stand_down", account=history.pick(*candidates), proposal=number)
    yield 7 * DAY + 5
    for account in history.some_members(12):
        ranking = tuple(history.random.sample(range(len(candidates)), min(4, len(candidates))))
        history.call("voting.rank", account=account, proposal=number, ranking=ranking)
    if history.chance(0.3):
        yield 30 * DAY
        leaver = history.pick(*candidates)
        history.call("members.revoke_role", by=leaver, holder=leaver, role=role)
        history.call("voting.countback", proposal=number, candidate=candidates.index(leaver))


@moves.add("call_election", weight=0, at_first=1)
def elect_every_year(history):
    while True:
        yield history.pick(300, 400, 500) * DAY
        yield from _elect(history, "board", 5)
        yield from _elect(history, "supervisors", 2)


@moves.add("claim_deposit", weight=0.3)
def claim_deposit(history):
    if found := history.pick_row(DEPOSIT_CLAIMS):
        account, proposal, _ = found
        history.call("voting.claim_deposit", account=account, proposal=proposal)


@moves.add("call_priorities", "spread", weight=0.5)
def set_priorities(history):
    terms = {"type": history.coop.types["priorities"], "options": ("roof", "well", "road"), "credits": 100}
    if number := history.call("voting.call_priorities", account=history.member(), **terms):
        yield 3 * DAY + 5
        for account in history.some_members(5):
            spread = ((history.pick(0, 1, 2), history.random.randint(1, 100)),)
            history.call("voting.spread", account=account, proposal=number, spread=spread)


@moves.add("undelegate", weight=0.5)
def undelegate(history):
    if found := history.pick_row(DELEGATIONS):
        member, type_, *_ = found
        history.call("voting.undelegate", account=history.account_of(member), type=type_)


@moves.add("set_policy", weight=0.05)
def add_a_proposal_type(history):
    history.call("voting.set_policy", **draw_policy(history, ()))
