"""Hearings: a member who is to lose an office or the membership is heard ahead of the vote.

A type of proposals may ask for that. Each of its proposals then names a document, which says what the matter
is, and a time in its discussion at which the one concerned is heard, with so much notice as the type gives.

*Source*: docs/internals/ledger.md#voting.
"""

from typing import Final

from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ID, Policy, ProposalId
from protocol.vm.context import Context, fail
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Hash, Time
from protocol.vm.view import View

NO_DOCUMENT: Final = bytes(32)


class Hearing(Record):
    """When somebody is heard."""

    time: Time


HEARINGS: Final = Table(ID, 33, "hearing", (uint_key("proposal", 32),), Hearing)


@event(ID, 11, zh="{proposal}已定于{time}申辩")
class HearingEvent(EventRecord):
    """Somebody is heard about a document ahead of the vote."""

    proposal: ProposalId
    time: Time
    document: Hash


def check_hearing(ctx: Context, policy: Policy, document: bytes, time: int) -> None:
    """Check that a proposal names a hearing just where its type asks for one, with a document and in time.

    Args:
        time: of the hearing; 0: none is named.

    Raises:
        CallFailed: HEARING_TERMS.
    """
    if bool(time) is not bool(policy.notice):
        fail(VotingError.HEARING_TERMS, "voting.hearing")
    if not time:
        return
    if document == NO_DOCUMENT:
        fail(VotingError.HEARING_TERMS, "voting.hearing_document")
    now = int(ctx.environment.time)
    first, last = now + policy.notice, now + policy.discussion
    if not first <= time <= last:
        fail(VotingError.HEARING_TERMS, "voting.hearing_time", first if time < first else last, time)


def keep_hearing(ctx: Context, number: int, document: bytes, time: int) -> None:
    """Keep with a proposal when somebody is heard about it."""
    HEARINGS.put(ctx.view, HEARINGS.key(number), Hearing(time))
    ctx.emit(HearingEvent(number, time, document))


def find_hearing(view: View, number: int) -> int | None:
    """Return when somebody is heard about a proposal, or None."""
    row = HEARINGS.get(view, HEARINGS.key(number))
    return None if row is None else row.time
