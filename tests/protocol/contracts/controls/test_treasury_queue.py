"""Payments and journal entries are requests like any other, and the methods of `treasury` sign them."""

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Waived
from protocol.contracts.controls.records import Source
from protocol.contracts.controls.requests import OPEN_REQUESTS_MAX
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import PaymentState
from protocol.errors import Code
from tests.protocol.contracts.controls.office import (
    EXPENSE,
    current_account,
    enter,
    list_requests,
    open_office,
    read_shillings,
    sign,
)
from tests.protocol.contracts.controls.test_queue_histories import check_queue
from tests.protocol.founded import DAY, DOC, Founded, c

REQUESTED, APPROVED, PAID, REJECTED = PaymentState.words()


def approval(number):
    return c("treasury.approve_booking", number)


def read_entry(coop, number):
    return coop.ask("treasury", "booking", number)


def claim(coop, member, shillings):
    return coop.do(member, c("treasury.request", 1, member, shillings * 100, DOC))


@pytest.mark.parametrize(("form", "posted"), [(2, [800]), (3, [800, 600, 3_400, 35_000, 1_800_000])])
def test_two_treasurers_record_the_bills_that_the_bank_pays(form, posted):
    coop = open_office(form)
    first, second = coop.treasurers
    bank = (1010, 0, coop.bank.address)
    bills = {amount: enter(coop, first, bank, amount) for amount in (800, 600, 3_400, 35_000, 1_800_000)}
    for number in bills.values():
        coop.send(second, approval(number))
    assert [amount for amount, number in bills.items() if read_entry(coop, number).state == PAID] == posted


def test_who_prepares_and_who_signs(office):
    friend = office.members[20]
    for maker in (office.bookkeeper, office.manager, office.treasurers[0], office.directors[0]):
        number = enter(office, maker, current_account(friend), 100)
        assert office.send(maker, approval(number)).code == TreasuryError.SECOND_PERSON
        for other in {office.bookkeeper, office.till, office.supervisor, friend} - {maker}:
            assert office.send(other, approval(number)).code == Code.ROLE
        assert sign(office, number, office.treasurers[1], office.directors[1]) == [True, True]
        assert read_entry(office, number).approvals == (office.treasurers[1].address,)
    assert read_shillings(office, friend) == 10_400 and not check_queue(office)
    assert office.send(office.till, c("treasury.book", 1, EXPENSE, (2110, 0, None), 1, DOC, 0)).code


def test_founders_count_as_directors():
    coop = Founded(members=6)
    number = enter(coop, coop.directors[0], current_account(coop.members[5]), 35_000)
    assert sign(coop, number, coop.directors[1]) == [True]


def test_a_single_founder_posts_alone_and_that_is_reported():
    coop = Founded("village", 2, 1, {role: ["d0"] for role in ("cashier", "custodian", "registrar")})
    receipt = coop.send(
        coop.till, c("treasury.book", 1, EXPENSE, (1010, 0, coop.bank.address), 300_00, DOC, 0)
    )
    assert read_entry(coop, 1).state == PAID and Waived.find_all(receipt.events)


def test_the_payee_never_counts(office):
    payee, other = office.treasurers
    number = enter(office, payee, current_account(payee), 1_500)
    assert office.send(payee, approval(number)).code == TreasuryError.SECOND_PERSON
    assert office.do(other, approval(number), beside=[payee]) == REQUESTED
    assert sign(office, number, office.manager) == [True] and read_shillings(office, payee) == 2_500


def test_one_of_three_officers_is_elected_and_nobody_waits(office):
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 60_000)
    assert sign(office, number, *office.treasurers, office.manager) == [False] * 3
    (need,) = office.ask("controls", "needs", *list_requests(office))
    assert (need.missing, set(need.eligible)) == (
        1,
        {one.address for one in (*office.directors, office.supervisor)},
    )
    assert (
        sign(office.fork(), number, office.directors[0]) == sign(office, number, office.supervisor) == [True]
    )


def test_the_board_waits_two_days_in_which_a_supervisor_can_veto(office):
    friend = office.members[20]
    number = enter(office, office.manager, current_account(friend), 600_000)
    signers = (*office.treasurers, *office.directors[:3])
    assert [office.do(one, approval(number)) for one in signers] == [*[REQUESTED] * 4, APPROVED]
    office.wait(2 * DAY - 60)
    assert office.send(friend, c("treasury.post_booking", number)).code == TreasuryError.TOO_EARLY
    vetoed = office.fork()
    vetoed.do(office.supervisor, c("treasury.reject_booking", number))
    for coop, balance in ((office, 610_000), (vetoed, 10_000)):
        coop.wait(120)
        assert read_shillings(coop, friend) == balance and not check_queue(coop)


def test_everybody_who_signs_the_transaction_approves(office):
    first, second = office.treasurers
    call = c("treasury.approve", claim(office, office.members[20], 60_000))
    assert office.send(first, call, call, beside=[second, office.till]).results == (REQUESTED, REQUESTED)
    assert office.ask("treasury", "payment", 1).approvals == (first.address, second.address)
    assert office.do(office.directors[0], call) == PAID
    assert office.ask("treasury", "line", 1).spent == 60_000_00


def test_a_wrapped_approval_signs_the_one_request(office):
    number = enter(office, office.manager, current_account(office.members[20]), 60_000)
    (request,) = list_requests(office)
    assert office.file(office.treasurers[0], [], approval(number)) == (request, ControlsError.SIGNATURES)
    assert office.request(office.till, approval(number)).code == Code.ROLE
    assert office.approve(office.directors[0], request).results == (0,)
    assert office.file(office.directors[1], [], approval(number))[1] == 0
    assert read_shillings(office, office.members[20]) == 70_000 and not check_queue(office)


def test_a_request_with_several_approvals_gives_its_maker_no_signature(office):
    friend = office.members[20]
    calls = [approval(enter(office, office.manager, current_account(friend), 2_000)) for _ in range(2)]
    request, code = office.file(office.till, [], *calls)
    assert code == ControlsError.SIGNATURES
    assert office.approve(office.treasurers[0], request).results == (0,)
    assert read_shillings(office, friend) == 14_000 and not check_queue(office)


def test_either_rejection_ends_the_item_and_its_request(office):
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 100)
    assert office.send(office.till, c("treasury.reject_booking", number)).code == Code.ROLE
    for who, call in (
        (office.manager, c("treasury.reject_booking", number)),
        (office.supervisor, c("controls.reject", *list_requests(office))),
    ):
        coop = office.fork()
        coop.do(who, call)
        assert read_entry(coop, number).state == REJECTED and not check_queue(coop)
        assert coop.send(coop.manager, approval(number)).code == TreasuryError.STATE


@pytest.mark.parametrize("how", ["withdrawn", "dismissed", "stopped", "maker dismissed"])
def test_a_lost_signature_is_replaced_by_another(office, how):
    first, second = office.treasurers
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 60_000)
    sign(office, number, first)
    if how == "withdrawn":
        office.do(first, c("controls.withdraw", *list_requests(office)))
    elif how == "stopped":
        office.do(office.manager, c("controls.stop", first, False))
    else:
        who = (first, "treasurer") if how == "dismissed" else (office.bookkeeper, "bookkeeper")
        office.resolve(c("members.revoke_role", *who))
    assert sign(office, number, office.directors[0], second) == [False, True]


def test_an_item_and_its_signatures_outlive_its_request(office):
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 60_000)
    sign(office, number, office.manager)
    office.wait(15 * DAY)
    assert not check_queue(office)
    assert (
        sign(office.fork(), number, office.supervisor) == sign(office, number, office.directors[0]) == [True]
    )


def test_an_approval_beyond_the_budget_is_refused(office):
    first, second = [c("treasury.approve", claim(office, office.members[20], 46_000)) for _ in range(2)]
    office.do(office.manager, first, second)
    office.do(office.treasurers[0], first)
    assert office.send(office.treasurers[0], second).code == TreasuryError.BUDGET


def test_a_vote_suffices_and_alone_debits_the_surplus(office):
    friend = office.members[20]
    number = enter(office, office.manager, current_account(friend), 100, debit=(3050, 0, None))
    assert not check_queue(office)
    assert office.send(office.directors[0], approval(number), beside=office.directors[1:]).code == Code.ROLE
    office.decide("budget", c("treasury.approve", claim(office, friend, 4_000)), days=10)
    office.do(office.manager, c("treasury.approve", 1))
    office.wait(5 * DAY)
    assert read_shillings(office, friend) == 14_000 and not check_queue(office)


@pytest.mark.parametrize("debit", [5020, 4090, 2190])
def test_writing_off_an_investment_takes_the_board(office, debit):
    bank, investments = (1010, 0, office.bank.address), (1410, 0, None)
    for debited, credited, amount in ((investments, bank, 100_000), (bank, investments, 40_000)):
        assert sign(office, enter(office, office.bookkeeper, credited, amount, debited), office.manager) == [
            True
        ]
    number = enter(office, office.bookkeeper, investments, 60_000, (debit, 0, None))
    assert sign(office, number, office.manager, *office.directors[:3]) == [False, False, False, True]


def test_a_stack_of_vouchers_does_not_use_up_the_makers_requests(office):
    for _ in range(OPEN_REQUESTS_MAX + 1):
        enter(office, office.bookkeeper, (1010, 0, office.bank.address), 100)
    office.file(office.bookkeeper, [], c("controls.review", office.height, DOC))
    assert len(check_queue(office)) == OPEN_REQUESTS_MAX + 2


def test_signatures_from_before_the_adoption_count():
    coop = open_office(form=2)
    (first, second), friend = coop.treasurers, coop.members[20]
    rent = enter(coop, first, (1010, 0, coop.bank.address), 35_000)
    sign(coop, rent, second)
    small, carried, large = [c("treasury.approve", claim(coop, friend, n)) for n in (900, 600, 6_000)]
    coop.do(first, small, large)
    assert coop.file(first, [], carried)[1] == ControlsError.SIGNATURES
    coop.adopt_newest()
    assert sign(coop, rent, second) == [True]
    assert coop.send(coop.manager, carried, large).results == (PAID, PAID)
    assert read_shillings(coop, friend) == 17_500 and not check_queue(coop)


@pytest.mark.parametrize("how", ["declines", "withdraws"])
def test_a_vote_that_outlived_its_request_can_be_taken_back(office, how):
    first, second, third, fourth, _ = office.directors
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 600_000)
    sign(office, number, first)
    office.wait(15 * DAY)
    sign(office, number, second)
    (request,) = list_requests(office)
    decline = c("controls.decline", Source.REQUEST, request, "The invoice is false.")
    office.do(first, decline if how == "declines" else c("controls.withdraw", request))
    assert [office.do(one, approval(number)) for one in (third, fourth)] == [REQUESTED, APPROVED]


def test_a_supervisor_who_approves_too_late_is_told_that_it_is_paid(office):
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 60_000)
    assert sign(office, number, office.manager, office.directors[0], office.supervisor) == [False, True, True]
    assert read_shillings(office, office.members[20]) == 70_000


def test_a_signer_completes_a_payment_for_which_a_review_has_made_room(office):
    friend = office.members[20]
    first, second = [enter(office, office.bookkeeper, current_account(friend), n) for n in (50_000, 1_000)]
    assert sign(office, first, office.manager) + sign(office, second, office.manager) == [True, False]
    assert office.send(office.manager, approval(second)).code == TreasuryError.SECOND_PERSON
    office.review()
    assert sign(office, second, office.manager) == [True] and read_shillings(office, friend) == 61_000
