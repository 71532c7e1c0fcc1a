"""Whoever could approve a request may decline it. In a resolution, that is one vote against."""

import pytest

from protocol.contracts.controls.errors import ApprovalError, ControlsError
from protocol.contracts.controls.events import Declined
from protocol.contracts.controls.records import REASON_BYTES_MAX, Source
from protocol.contracts.treasury.records import PaymentState
from protocol.errors import Rejected
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import controls
from tests.protocol.contracts.controls.office import current_account, enter, list_requests
from tests.protocol.founded import DAY, DOC, c

WHY = "The invoice is missing."


def decline(number, source=Source.REQUEST, reason=WHY):
    return c("controls.decline", source, number, reason)


@pytest.mark.parametrize("source", [Source.REQUEST, Source.JOURNAL_ENTRY])
def test_an_approver_ends_a_request_and_says_why(office, source):
    entry = enter(office, office.bookkeeper, current_account(office.treasurers[0]), 3_400)
    number = list_requests(office)[0] if source == Source.REQUEST else entry
    keep_gas_case(office, by(office.manager, controls.decline(source, number, WHY)))
    for other in (office.till, office.treasurers[0]):
        assert office.send(other, decline(number, source)).code == ControlsError.NOT_APPROVER
    assert office.send(office.manager, decline(number, source, " ")).code == ApprovalError.NO_REASON
    (event,) = Declined.find_all(office.send(office.manager, decline(number, source)).events)
    assert (event.maker, event.reason, event.has_ended) == (office.bookkeeper.address, WHY, True)
    assert office.ask("treasury", "booking", entry).state == PaymentState.REJECTED and not list_requests(
        office
    )


def test_a_reason_is_never_shortened(office):
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 3_400)
    with pytest.raises(Rejected):
        office.send(office.manager, decline(number, Source.JOURNAL_ENTRY, "x" * (REASON_BYTES_MAX + 1)))
    assert office.do(office.manager, decline(number, Source.JOURNAL_ENTRY, "x" * REASON_BYTES_MAX))


def test_a_members_claim_is_declined_before_anybody_has_signed(office):
    member = office.members[20]
    number = office.do(member, c("treasury.request", 1, member, 900_00, DOC))
    assert office.send(office.till, decline(number, Source.PAYMENT)).code
    assert office.do(office.manager, decline(number, Source.PAYMENT))
    assert office.ask("treasury", "payment", number).state == PaymentState.REJECTED


def test_a_resolution_ends_when_it_can_no_longer_get_a_majority(office):
    first, second, third, fourth, fifth = office.directors
    number, _ = office.file(first, [second], c("treasury.create_fund", "Roof", "", 1, False))
    assert office.send(office.manager, decline(number)).code == ControlsError.NOT_APPROVER
    assert [office.do(one, decline(number)) for one in (third, third, fourth)] == [False] * 3
    assert len(office.ask("controls", "votes_against", number, None)) == 2
    assert office.fork().approve(third, number).results == (0,)
    assert office.do(fifth, decline(number)) and not list_requests(office)
    assert not office.ask("controls", "votes_against", number, None)


def test_a_vote_against_takes_back_an_approval_during_the_wait(office):
    member = office.members[20]
    number, code = office.resolve(c("members.grant_role", member, "valuer", 0))
    assert code == ControlsError.WAIT and not office.do(office.directors[-2], decline(number))
    office.wait(3 * DAY)
    assert office.offices(member) == ()
