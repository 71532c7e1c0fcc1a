"""Who signs each posting of outside money, with the default limits of a SACCO."""

import pytest

from protocol.contracts.acts import DutyKind
from protocol.contracts.bank.errors import BankControlError, BankError
from protocol.contracts.bank.lists import PART_ROWS
from protocol.contracts.bank.reading_options import ReadingOptions, get_reading_options
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.imprest import get_sum
from protocol.errors import Code
from protocol.vm.records import replace, to_value
from protocol.vm.view import View
from tests.bench.gas_cases import by_both, keep_gas_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank import paying_out, payroll_coop
from tests.protocol.contracts.bank.banked import (
    SUSPENSE,
    approve_statement,
    assign_call,
    by_two,
    import_call,
    import_rows,
    items_of,
    make_statement,
    open_items,
    post_call,
    post_parts,
    reversal_of,
    row,
    terms_of,
    to_member,
    total,
)
from tests.protocol.contracts.bank.payroll_coop import current
from tests.protocol.contracts.controls.office import enter, open_office, sign
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import person

COUNTER, PAYMENT, REVIEW = 25_000_00, 50_000_00, 500_000_00
SIGNATURES = ControlsError.SIGNATURES
EXPENSES, INVESTMENTS = Target(TargetKind.GENERAL, 5020), Target(TargetKind.GENERAL, 1410)


@pytest.fixture
def coop():
    return open_office()


def by_three(coop, *calls):
    return coop.do(coop.manager, *calls, beside=(coop.treasurers[1], coop.directors[0]))


def import_by_three(coop, *rows):
    statement, parts = make_statement(coop, rows)
    post_parts(coop, by_three(coop, import_call(statement)), parts)


def item_of(coop, entry):
    return min(items_of(coop, entry))


def request_payouts(coop, amounts):
    """Give members money and have them ask for it; returns the numbers of the pay-outs."""
    import_by_three(
        coop, *[row(coop, sum_, to_member(coop, one), n=n) for n, (one, sum_) in enumerate(amounts)]
    )
    for one in dict(amounts):
        paying_out.add_destination(coop, one)
    coop.wait(2 * DAY)
    return [paying_out.request(coop, one, amount) for one, amount in amounts]


@pytest.mark.parametrize(("form", "gain"), [(2, 50_000_000_00), (3, 0)])
def test_two_officers_cannot_credit_one_of_them_any_amount(form, gain):
    coop = open_office(form)
    treasurer, before = coop.treasurers[0], current(coop, coop.treasurers[0])
    statement, parts = make_statement(coop, [row(coop, 50_000_000_00, to_member(coop, treasurer))])
    by_two(coop, import_call(statement))
    coop.send(treasurer, post_call(1, parts[0]))
    assert current(coop, treasurer) - before == gain


def test_credits_add_up_until_a_review_and_then_need_an_elected_third(coop):
    friend = to_member(coop, coop.members[20])
    import_rows(coop, [row(coop, REVIEW, friend)])
    coop.wait(40 * DAY)
    call = import_call(make_statement(coop, [row(coop, 1, friend)])[0])
    assert coop.send(coop.bookkeeper, call, beside=coop.treasurers).code == SIGNATURES
    assert coop.fork().file(coop.bookkeeper, [coop.manager, coop.supervisor], call)[1] == 0
    coop.review()
    assert by_two(coop, call) == 0


def test_a_statement_that_waits_during_the_adoption_meets_the_new_limits():
    coop = open_office(2)
    number, _ = coop.file(coop.bookkeeper, (), import_call(make_statement(coop, [row(coop, REVIEW + 1)])[0]))
    coop.adopt_newest()
    answers = [coop.approve(one, number).results[0] for one in (coop.treasurers[0], coop.directors[0])]
    assert answers == [SIGNATURES, 0]


def test_rows_cannot_hand_out_more_than_the_declared_credits(coop):
    first, second = (to_member(coop, one) for one in coop.members[20:22])
    batch, (part,) = approve_statement(
        coop, [row(coop, 2 * REVIEW, first), row(coop, -2 * REVIEW)], credits=1, debits=1
    )
    assert coop.send(coop.bookkeeper, post_call(batch, part)).code == BankError.ROW
    entry, before = row(coop, 400_000_00, first), current(coop, coop.members[21])
    batch, parts = approve_statement(
        coop, [*[entry] * PART_ROWS, replace(entry, target=second, is_part=True)]
    )
    coop.do(coop.bookkeeper, post_call(batch, parts[0]))
    assert by_two(coop, c("bank.reopen", item_of(coop, entry))) == BankControlError.STILL_POSTING
    post_parts(coop, batch, parts)
    assert current(coop, coop.members[21]) == before
    assert by_two(coop, c("bank.reopen", item_of(coop, entry))) == 0


def test_every_other_credit_joins_the_same_sum(coop):
    friend, other = coop.members[20:22]
    paid, lost = request_payouts(coop, [(friend, 9_000_00), (friend, 8_000_00)])
    paying_out.send_batch(coop, paid, lost)
    assert coop.resolve(c("bank.add_employer", "Schools", 1, 28))[1] == 0
    payroll_coop.make_deduction_list(coop)
    schedule, _ = payroll_coop.schedule_calls(coop, [(friend, 1_00)])
    coop.wait(DAY)
    unknown, theirs = row(coop, 9_000_00), row(coop, 7_000_00, to_member(coop, other))
    cheque = row(coop, 6_000_00, to_member(coop, friend))
    bounced, debit = reversal_of(coop, cheque), row(coop, -9_000_00, paying_out.to_payout(paid))
    import_by_three(coop, unknown, theirs, cheque, bounced, debit)
    targets = (
        to_member(coop, friend),
        payroll_coop.EMPLOYER,
        paying_out.to_payout(paid),
        Target(TargetKind.REVERSAL, original=debit.key),
    )
    routes = [
        *[[assign_call(item_of(coop, unknown), target, 9_000_00)] for target in targets],
        [c("bank.reopen", item_of(coop, theirs)), assign_call(item_of(coop, theirs), targets[0], 7_000_00)],
        [c("bank.reopen", item_of(coop, bounced))],
        [c("bank.reopen", item_of(coop, debit))],
        [c("bank.fail_payout", lost)],
        [schedule],
    ]
    coop.review()
    assert [by_two(coop.fork(), *calls) for calls in routes] == [0] * len(routes)
    import_rows(coop, [row(coop, REVIEW)])
    assert [by_two(coop.fork(), *calls) for calls in routes] == [SIGNATURES] * len(routes)


@pytest.mark.parametrize(("form", "invested"), [(2, 0), (3, 1_000_000_00)])
def test_two_officers_classify_a_debit_of_any_amount(form, invested):
    coop = open_office(form)
    import_rows(coop, [deposit := row(coop, -1_000_000_00)])
    by_two(coop, assign_call(item_of(coop, deposit), INVESTMENTS, 1_000_000_00))
    assert total(coop, 1410) == invested


def test_the_review_sees_large_debits_and_only_the_board_takes_an_investment_back(coop):
    import_rows(coop, [row(coop, 1_00), deposit := row(coop, -1_000_000_00, INVESTMENTS)])
    assert get_sum(View(coop.state), DutyKind.RECORD, 1).used[-1] == 1_000_000_00
    reopen = c("bank.reopen", item_of(coop, deposit))
    assert coop.send(coop.bookkeeper, reopen, beside=coop.treasurers).code == SIGNATURES
    assert (coop.resolve(reopen)[1], total(coop, 1410)) == (0, 0)


def test_an_invented_bill_neither_pays_a_friend_nor_clears_banked_cash(coop):
    friend = coop.members[20]
    coop.bring_cash(coop.till, friend, 20_000_00)
    coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 20_000_00, coop.ref()))
    assert sign(coop, enter(coop, coop.bookkeeper, (1010, 0, coop.bank.address), 200_000), coop.manager) == [
        True
    ]
    cash, bill = sorted(open_items(coop))[-2:]
    for item, other in ((cash, bill), (bill, cash)):
        clearing = assign_call(item, Target(TargetKind.TRANSIT, other), 20_000_00)
        assert by_two(coop, clearing) == BankControlError.NO_STATEMENT_LINE
    assert by_two(coop, assign_call(bill, EXPENSES, PAYMENT)) == 0
    for target in (to_member(coop, friend), SUSPENSE, EXPENSES):
        assert by_two(coop, assign_call(bill, target, 1)) == SIGNATURES
    import_rows(coop, [line := row(coop, 20_000_00)])
    assert by_two(coop, assign_call(item_of(coop, line), Target(TargetKind.TRANSIT, cash), 20_000_00)) == 0
    assert cash not in open_items(coop)


@pytest.mark.parametrize(
    ("credited", "missing", "code"),
    [(REVIEW, PAYMENT, 0), (REVIEW + 1, 1, SIGNATURES), (1, PAYMENT + 1, SIGNATURES)],
)
def test_a_difference_and_the_credits_each_meet_their_own_limit(coop, credited, missing, code):
    statement, _ = make_statement(coop, [row(coop, credited)])
    call = import_call(replace(statement, closing=statement.closing - missing, difference=-missing))
    assert coop.fork().send(coop.bookkeeper, call, beside=[coop.manager]).code == by_two(coop, call) == code


@pytest.mark.parametrize(("amount", "gain"), [(5_000_00, COUNTER), (5_000_01, 0)])
def test_a_signers_own_lines_wait_whole_above_the_counter_limit(coop, amount, gain):
    signer, other = people = coop.treasurers[0], coop.members[20]
    before, own, bulk = [current(coop, one) for one in people], to_member(coop, signer), row(coop, 20_000_00)
    rows = [row(coop, amount, own), row(coop, 60_000_00, to_member(coop, other))]
    import_rows(coop, [*rows, bulk, replace(bulk, target=own, is_part=True)])
    assert [current(coop, one) for one in people] == [before[0] + gain, before[1] + 60_000_00]
    if not gain:
        calls = [assign_call(item_of(coop, one), own, one.amount) for one in (rows[0], bulk)]
        assert coop.send(coop.bookkeeper, *calls, beside=[signer]).code == SIGNATURES
        coop.do(coop.bookkeeper, *calls, beside=[coop.manager])
        assert current(coop, signer) == before[0] + COUNTER + 1


def test_own_lines_add_up_over_the_parts_and_over_both_accounts_of_an_employee(coop):
    staff, membership = person("clerk"), coop.members[20]
    coop.bring_cash(coop.till, staff, 1_00)
    linking = c("controls.link_membership", staff, coop.number[membership])
    coop.checked(coop.directors[0], c("members.grant_role", staff, "bookkeeper", 0), linking)
    coop.bookkeeper, before, own = staff, current(coop, membership), to_member(coop, membership)
    others = [row(coop, 1, n=n) for n in range(PART_ROWS)]
    import_rows(coop, [row(coop, COUNTER, own), *others, row(coop, 1_00, own)])
    assert current(coop, membership) == before + COUNTER


@pytest.mark.parametrize(("amount", "gain"), [(5_000_00, COUNTER), (5_000_01, 0)])
def test_a_signers_own_payroll_rows_wait_above_the_counter_limit(coop, amount, gain):
    signer, other = people = coop.treasurers[0], coop.members[20]
    before = [current(coop, one) for one in people]
    assert coop.resolve(c("bank.add_employer", "Schools", 1, 28))[1] == 0
    payroll_coop.make_deduction_list(coop)
    payroll_coop.remit(coop, [(signer, amount), (other, 60_000_00), (signer, 20_000_00)])
    for instalment in (30_000_00, 50_000_00 + amount):
        payroll_coop.pay(coop, instalment)
    assert [current(coop, one) for one in people] == [before[0] + gain, before[1] + 60_000_00]
    assert total(coop, 2180) == 20_000_00 + amount - gain


def test_a_signers_own_pay_outs_wait_for_a_batch_of_other_officers(coop):
    signer = coop.treasurers[0]
    amounts = [(signer, COUNTER), (signer, 1), (coop.bookkeeper, COUNTER), (coop.members[20], 90_000_00)]
    numbers = request_payouts(coop, amounts)
    paying_out.send_batch(coop, *numbers)
    assert paying_out.states(coop, *numbers) == ["requested", "requested", "sent", "sent"]
    request, _ = coop.file(coop.bookkeeper, (), paying_out.make_batch(coop, *numbers[:2])[1])
    assert coop.approve(signer, request).code == ControlsError.NOT_APPROVER
    coop.approve(coop.manager, request)
    assert paying_out.states(coop, *numbers[:2]) == ["approved", "approved"]


@pytest.mark.parametrize(("form", "code"), [(2, 0), (3, BankControlError.UNKNOWN_PAYEE)])
def test_a_pay_out_needs_an_identified_owner(form, code):
    coop, stranger = open_office(form), person("stranger")
    coop.bring_cash(coop.till, stranger, COUNTER)
    paying_out.add_destination(coop, stranger)
    coop.wait(2 * DAY)
    request = paying_out.request_call(stranger, COUNTER)
    assert coop.send(stranger, request).code == code
    if code:
        coop.do(coop.registrar, c("members.apply", 1, stranger, DOC, None))
        assert coop.send(stranger, request).code == code
        assert coop.send(coop.manager, c("bank.approve_payee", stranger, DOC)).code == SIGNATURES
        keep_gas_case(coop, by_both(*coop.treasurers, bank.approve_payee(stranger.address, DOC)))
        assert by_two(coop, c("bank.approve_payee", stranger, DOC)) == 0
        assert paying_out.states(coop, coop.do(stranger, request)) == ["requested"]


def test_the_manager_and_directors_prepare_and_the_bookkeeper_signs_only_as_the_maker(coop):
    call = import_call(make_statement(coop, [row(coop, 5_00)])[0])
    makers = (coop.manager, coop.directors[0], coop.till, coop.supervisor, coop.members[20])
    codes = [coop.fork().send(one, call, beside=coop.treasurers[:1]).code for one in makers]
    assert codes == [0, 0, Code.ROLE, Code.ROLE, Code.ROLE]
    assert coop.send(coop.manager, call, beside=[coop.bookkeeper]).code == SIGNATURES


def test_founders_import_a_statement_before_any_election():
    coop = Founded("sacco", 4, 3)
    assert coop.by_founders(c("bank.link_account", *to_value(terms_of(coop)))) == 0
    (first, second, _), member = coop.directors, coop.members[3]
    before = current(coop, member)
    statement, parts = make_statement(coop, [row(coop, 12_000_00, to_member(coop, member))])
    assert coop.file(first, [second], import_call(statement))[1] == 0
    post_parts(coop, 1, parts, first)
    assert current(coop, member) == before + 12_000_00


def test_filing_the_correction_of_a_credit_holds_its_amount(coop):
    wrong, before = coop.members[20], current(coop, coop.members[20])
    import_rows(coop, [entry := row(coop, 15_000_00, to_member(coop, wrong))])
    number, _ = coop.file(coop.bookkeeper, (), c("bank.reopen", item_of(coop, entry)))
    assert paying_out.money(coop, wrong) == (before + 15_000_00, 15_000_00)
    coop.approve(coop.manager, number)
    assert paying_out.money(coop, wrong) == (before, 0)


def test_receipts_that_are_assigned_while_a_review_waits_stay_in_the_sum(coop):
    friend, before = coop.members[20], current(coop, coop.members[20])
    import_rows(coop, [receipt := row(coop, 200_000_00)])
    review, _ = coop.file(coop.bookkeeper, [coop.manager], c("controls.review", coop.height, DOC))
    assert by_two(coop, assign_call(item_of(coop, receipt), to_member(coop, friend), 200_000_00)) == 0
    assert coop.approve(coop.supervisor, review).results == (0,)
    too_much, _ = make_statement(coop, [row(coop, 300_000_01, to_member(coop, friend))])
    assert by_two(coop, import_call(too_much)) == SIGNATURES
    import_rows(coop, [row(coop, 300_000_00, to_member(coop, friend))])
    assert current(coop, friend) == before + REVIEW


def test_no_officer_alone_changes_how_the_statements_of_an_account_are_read(coop):
    call = c("bank.set_reading_options", 1, "dmy", "day,text,credit,debit")
    for officer in (coop.manager, *coop.treasurers):
        assert coop.send(officer, call).code == SIGNATURES
    assert by_two(coop, c("bank.set_reading_options", 1, "ymd", "")) == BankError.TERMS
    assert by_two(coop, c("bank.set_reading_options", 9, "", "")) == BankError.NO_ACCOUNT
    assert get_reading_options(View(coop.state), 1) == ReadingOptions()
    keep_gas_case(coop, by_both(*coop.treasurers, bank.set_reading_options(1, "dmy", "day,text,amount")))
    assert by_two(coop, call) == 0
    assert get_reading_options(View(coop.state), 1) == ReadingOptions("dmy", "day,text,credit,debit")
