"""What votes ask of members: to vote, to make up a quorum, to open or to hand in a ballot."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from protocol.contracts.voting import records as v
from protocol.contracts.voting import secret_records as secret
from protocol.contracts.voting.elections import PAPERS
from protocol.contracts.voting.priorities import SPREADS
from protocol.contracts.voting.tallies import closing_time
from protocol.contracts.voting.weights import is_eligible
from protocol.money import SECONDS_PER_DAY
from protocol.vm.view import View

ENDS_SOON_SECONDS: Final = 2 * SECONDS_PER_DAY
QUORUM_SECONDS: Final = 3 * SECONDS_PER_DAY
"""So long before its end a vote says that its quorum is missing."""


def list_votes(at: StateAtTime) -> Iterator[SharedReminder]:
    """List the matters of all open proposals."""
    for __, number in v.PROPOSALS.scan_index(at.view, v.BY_STATE, v.ProposalState.OPEN):
        proposal, policy = v.get_proposal(at.view, number), v.get_frozen(at.view, number)
        poll = secret.find_poll(at.view, number)
        until = proposal.ends - (0 if poll is None else secret.TOKENS_END_SECONDS)
        if proposal.starts <= at.now < until:
            yield from _list_calls_to_vote(at, number, proposal, policy, until)
        if poll is not None and at.now < proposal.ends:
            yield from _list_secret_steps(at, number, proposal, poll)
        if policy.sealed and at.now < closing_time(proposal, policy):
            yield _make_opening(at, number, proposal, policy)


def _list_calls_to_vote(
    at: StateAtTime, number: int, proposal: v.Proposal, policy: v.Policy, until: int
) -> Iterator[SharedReminder]:
    def has_to_vote(view: View, member: int) -> bool:
        has_voted = any(
            one.get(view, one.key(number, member)) for one in (v.BALLOTS, PAPERS, SPREADS, secret.ASKERS)
        )
        return not has_voted and is_eligible(view, policy, proposal, member)

    title, command = format_line(proposal.title), f"coop vote show {number}"
    facts: dict[str, int | str] = {"proposal": number, "title": title}
    text = _('Vote on "{title}" by {until}', title=title, until=at.format_time(until))
    stage = "ends soon" if until - at.now <= ENDS_SOON_SECONDS else "begun"
    yield SharedReminder(
        Reminder("vote", str(number), stage, text, command, until, facts=facts), concerns=has_to_vote
    )
    quorum = v.get_threshold(at.view, number, policy, proposal).count_quorum(proposal.electorate)
    missing = quorum - v.get_tally(at.view, number).total.cast
    if missing > 0 and until - at.now <= QUORUM_SECONDS:
        text = _('Quorum not reached for "{title}": {missing:,} more must vote', title=title, missing=missing)
        matter = Reminder("quorum", str(number), "missing", text, command, until, facts=facts)
        yield SharedReminder(matter, concerns=has_to_vote)


def _list_secret_steps(
    at: StateAtTime, number: int, proposal: v.Proposal, poll: secret.Poll
) -> Iterator[SharedReminder]:
    """List the work of clerks, and the ballots that they have signed."""

    def is_signed(view: View, member: int) -> bool:
        asker = secret.ASKERS.get(view, secret.ASKERS.key(number, member))
        return asker is not None and asker.signed == len(poll.clerks)

    title, facts, clerks = (
        format_line(proposal.title),
        {"proposal": number},
        [one.account for one in poll.clerks],
    )
    if poll.askers:
        text = _('Tokens for "{title}" are awaiting your signature', title=title)
        busy = frozenset(
            one for place, one in enumerate(clerks) if any(secret.UNSIGNED.scan(at.view, number, place))
        )
    else:
        text = _('"{title}" is a secret ballot and needs clerks', title=title)
        busy = at.list_holders(poll.office) - set(clerks) if len(clerks) < secret.CLERKS_MAX else frozenset()
    is_last_day = at.now >= proposal.ends - secret.TOKENS_END_SECONDS
    stage = "last day" if is_last_day else f"day {at.today}"
    subject = f"{number}.{'tokens' if poll.askers else 'key'}"
    yield SharedReminder(
        Reminder("clerk", subject, stage, text, f"coop vote clerk {number}", facts=facts), busy
    )
    text = _(
        'Your secret ballot on "{title}" is signed. If you have not yet submitted it, do so before {until}',
        title=title,
        until=at.format_time(proposal.ends),
    )
    stage, command = "last day" if is_last_day else "signed", f"coop vote secret {number}"
    yield SharedReminder(
        Reminder("token", str(number), stage, text, command, proposal.ends, facts=facts), concerns=is_signed
    )


def _make_opening(at: StateAtTime, number: int, proposal: v.Proposal, policy: v.Policy) -> SharedReminder:
    def has_sealed(view: View, member: int) -> bool:
        return v.SEALED_BALLOTS.get(view, v.SEALED_BALLOTS.key(number, member)) is not None

    until = closing_time(proposal, policy)
    text = _(
        'Reveal your sealed ballot on "{title}" between {ends} and {until}',
        title=format_line(proposal.title),
        ends=at.format_time(proposal.ends),
        until=at.format_time(until),
    )
    stage, command = "open" if proposal.ends <= at.now else "", f"coop vote reveal {number}"
    matter = Reminder("ballot", str(number), stage, text, command, until, facts={"proposal": number})
    return SharedReminder(matter, concerns=has_sealed)
