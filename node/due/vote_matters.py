"""What votes ask of members: to vote, to make up a quorum, to open a sealed ballot."""

from collections.abc import Iterator
from typing import Final

from node.due.matter import Matter, Moment, Shared
from node.exports.memo_text import show_line
from node.messages.message import Bilingual
from protocol.contracts.voting import records as v
from protocol.contracts.voting.elections import PAPERS
from protocol.contracts.voting.priorities import SPREADS
from protocol.contracts.voting.tallies import closing_time
from protocol.contracts.voting.weights import is_eligible
from protocol.money import SECONDS_PER_DAY
from protocol.vm.view import View

ENDS_SOON_SECONDS: Final = 2 * SECONDS_PER_DAY
QUORUM_SECONDS: Final = 3 * SECONDS_PER_DAY
"""So long before its end a vote says that its quorum is missing."""


def list_votes(at: Moment) -> Iterator[Shared]:
    """List the matters of all open proposals."""
    for _, number in v.PROPOSALS.scan_index(at.view, v.BY_STATE, v.ProposalState.OPEN):
        proposal, policy = v.get_proposal(at.view, number), v.get_frozen(at.view, number)
        if proposal.starts <= at.now < proposal.ends:
            yield from _list_calls_to_vote(at, number, proposal, policy)
        if policy.sealed and at.now < closing_time(proposal, policy):
            yield _make_opening(at, number, proposal, policy)


def _list_calls_to_vote(at: Moment, number: int, proposal: v.Proposal, policy: v.Policy) -> Iterator[Shared]:
    def has_to_vote(view: View, member: int) -> bool:
        has_voted = any(one.get(view, one.key(number, member)) for one in (v.BALLOTS, PAPERS, SPREADS))
        return not has_voted and is_eligible(view, policy, proposal, member)

    until, title, command = proposal.ends, show_line(proposal.title), f"coop vote show {number}"
    facts = {"proposal": number}
    text = Bilingual(
        'Vote on "{title}" until {until}',
        "“{title}”等您投票，{until} 截止",
        title=title,
        until=at.say_time(until),
    )
    stage = "ends soon" if until - at.now <= ENDS_SOON_SECONDS else "begun"
    yield Shared(Matter("vote", str(number), stage, text, command, until, facts=facts), concerns=has_to_vote)
    quorum = v.get_threshold(at.view, policy, proposal).count_quorum(proposal.electorate)
    missing = quorum - v.get_tally(at.view, number).total.cast
    if missing > 0 and until - at.now <= QUORUM_SECONDS:
        text = Bilingual(
            'Quorum missing for "{title}": {missing:,} more must vote',
            "“{title}”的投票人数还不够，还差 {missing:,} 票",
            title=title,
            missing=missing,
        )
        matter = Matter("quorum", str(number), "missing", text, command, until, facts=facts)
        yield Shared(matter, concerns=has_to_vote)


def _make_opening(at: Moment, number: int, proposal: v.Proposal, policy: v.Policy) -> Shared:
    def has_sealed(view: View, member: int) -> bool:
        return v.SEALED_BALLOTS.get(view, v.SEALED_BALLOTS.key(number, member)) is not None

    until = closing_time(proposal, policy)
    text = Bilingual(
        'Open your sealed ballot on "{title}" from {ends} to {until}',
        "“{title}”的密封票须在 {ends} 至 {until} 拆封",
        title=show_line(proposal.title),
        ends=at.say_time(proposal.ends),
        until=at.say_time(until),
    )
    stage, command = "open" if proposal.ends <= at.now else "", f"coop vote open {number}"
    matter = Matter("ballot", str(number), stage, text, command, until, facts={"proposal": number})
    return Shared(matter, concerns=has_sealed)
