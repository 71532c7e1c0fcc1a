"""Where the money of an entry goes, how it is reversed, and how officers assign and correct it."""

import pytest

from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.records import Row, Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.errors import TreasuryError
from tests.protocol.contracts.bank.banked import (
    assign,
    assign_call,
    banked,
    by_two,
    import_rows,
    items_of,
    open_items,
    reversal_of,
    row,
    to_member,
    total,
)
from tests.protocol.contracts.controls.jobs import lend
from tests.protocol.contracts.teller.counter import book_of, current, open_savings, owed, saved, spend
from tests.protocol.contracts.teller.test_deposits import lend_until_due
from tests.protocol.founded import DAY, c

EXPENSES = Target(TargetKind.GENERAL, Chart.EXPENSES)


@pytest.fixture
def coop():
    return banked()


@pytest.fixture
def member(coop):
    return coop.members[20]


def post_one(coop, amount, *target, **given):
    """Import one entry; returns its row and the number of its item."""
    entry = row(coop, amount, *target, **given)
    import_rows(coop, [entry])
    return entry, next(iter(items_of(coop, entry)))


# --- allocation


@pytest.mark.parametrize("is_named", [False, True])
def test_a_loan_payment_counts_from_the_day_of_its_entry_and_its_reversal_restores_the_arrears(
    coop, member, is_named
):
    loan = lend_until_due(coop, member)
    spend(coop, member)
    due, day, before = book_of(coop, loan).count_due(), coop.today, current(coop, member)
    coop.wait(20 * DAY)
    late = book_of(coop, loan).count_due()
    target = Target(TargetKind.LOAN, loan) if is_named else to_member(coop, member)
    entry, _ = post_one(coop, due, target, day=day)
    assert late > due and (book_of(coop, loan).count_due(), current(coop, member)) == (0, before)
    import_rows(coop, [reversal_of(coop, entry)])
    assert (book_of(coop, loan).count_due(), current(coop, member), open_items(coop)) == (late, before, {})


def test_an_instalment_that_comes_early_waits_for_its_day(coop, member):
    loan = lend(coop, member)
    first = book_of(coop, loan).row(0)
    post_one(coop, first.base_principal + first.base_interest, Target(TargetKind.LOAN, loan))
    coop.wait((first.due_day - coop.today + 5) * DAY)
    assert book_of(coop, loan).count_due() == 0


def test_a_reference_of_shares_buys_whole_ones_and_its_reversal_cancels_them(coop, member):
    number, before = coop.number[member], current(coop, member)
    entry, _ = post_one(coop, 2 * coop.share + 5_00, Target(TargetKind.SHARES, number))
    assert [(one.count, one.instalment) for one in coop.ask("shares", "holdings", number)] == [(7, 5_00)]
    import_rows(coop, [reversal_of(coop, entry)])
    (holding,) = coop.ask("shares", "holdings", number)
    assert (holding.count, holding.instalment, current(coop, member)) == (5, 0, before)


def test_what_a_target_refuses_goes_to_suspense(coop, member):
    refused = [
        (-1, to_member(coop, member)),
        (2, Target(TargetKind.LOAN, 1 << 40)),
        (3, Target(TargetKind.SAVINGS, 99)),
        (4, Target(TargetKind.GENERAL, Chart.RESERVES)),
        (-5, Target(TargetKind.GENERAL, Chart.FREE_BALANCE)),
        (6, Target(TargetKind.BUDGET_LINE, 1)),
        (7, Target(TargetKind.TRANSIT, 999)),
        (-8, Target(TargetKind.REVERSAL, original=b"short")),
        (9, Target(200)),
    ]
    import_rows(coop, [row(coop, *one) for one in refused])
    assert [amount for _, amount in open_items(coop).values()] == [amount for amount, _ in refused]


# --- reversals


def test_a_reversal_takes_savings_then_the_current_account_and_the_rest_is_owed(coop, member):
    account = open_savings(coop, member, 1_000_00)
    entry, _ = post_one(coop, 3_000_00, Target(TargetKind.SAVINGS, account))
    coop.do(member, c("savings.withdraw", member, account, 2_500_00))
    spend(coop, member, current(coop, member) - 500_00)
    import_rows(coop, [reversal_of(coop, entry)])
    assert (saved(coop, account), current(coop, member), owed(coop, member)) == (0, 0, 1_000_00)
    claims = coop.ask("bank", "reconciliation", 1).owed_by_members
    assert (claims.amount, claims.since) == (1_000_00, coop.today)
    post_one(coop, 400_00, Target(TargetKind.SAVINGS, account))
    assert (saved(coop, account), owed(coop, member)) == (0, 600_00)
    coop.do(coop.members[21], c("assets.transfer", coop.members[21], member, 1, 700_00, None))
    coop.wait(DAY)
    assert (current(coop, member), owed(coop, member)) == (100_00, 0)


def test_an_entry_is_reversed_once_and_up_to_its_amount(coop, member):
    account, before = open_savings(coop, member, 1_000_00), current(coop, member)
    entry = row(coop, 100_00, Target(TargetKind.SAVINGS, account))
    import_rows(
        coop, [entry, *[reversal_of(coop, entry, amount) for amount in (-101_00, 5_00, -40_00, -60_00)]]
    )
    assert (saved(coop, account), current(coop, member)) == (1_060_00, before)
    assert list(open_items(coop).values()) == [(1620, -101_00), (2180, 5_00), (1620, -60_00)]


def test_a_reversal_follows_what_officers_have_assigned(coop, member):
    before, (entry, item) = current(coop, member), post_one(coop, 75_00)
    assign(coop, item, to_member(coop, member), 50_00)
    import_rows(coop, [reversal_of(coop, entry)])
    assert (current(coop, member), open_items(coop), total(coop, Chart.UNIDENTIFIED_RECEIPTS)) == (
        before,
        {},
        0,
    )


def test_a_reversal_never_guesses_between_the_parts_of_an_entry(coop):
    payers, entry = coop.members[20:22], row(coop, 100_00)
    before = [current(coop, one) for one in payers]
    import_rows(
        coop, [entry, *[Row(entry.key, entry.day, 50_00, to_member(coop, one), True) for one in payers]]
    )
    named = Target(TargetKind.REVERSAL, coop.number[payers[0]], TargetKind.MEMBER, entry.key)
    import_rows(coop, [reversal_of(coop, entry, -50_00), row(coop, -50_00, named, n=2)])
    assert [current(coop, one) for one in payers] == [before[0], before[1] + 50_00]
    assert list(open_items(coop).values()) == [(1620, -50_00)]


# --- assigning and correcting


def test_an_item_is_split_in_one_request_and_never_beyond_its_amount(coop, member):
    before, (_, item) = current(coop, member), post_one(coop, 75_00)
    income = Target(TargetKind.GENERAL, Chart.OTHER_INCOME)
    assert (
        by_two(coop, assign_call(item, to_member(coop, member), 50_00), assign_call(item, income, 20_00)) == 0
    )
    assert (current(coop, member), open_items(coop)) == (before + 50_00, {item: (2180, 5_00)})
    assert by_two(coop, assign_call(item, income, 5_01)) == BankError.TOO_MUCH
    assert by_two(coop, assign_call(item + 1, income, 1)) == BankError.NOT_OPEN
    assert by_two(coop, assign_call(item + 9, income, 1)) == BankError.NO_ITEM


def test_a_debit_is_spent_from_a_budget_line_within_its_budget(coop):
    line, (_, item) = Target(TargetKind.BUDGET_LINE, 1), post_one(coop, -251 * coop.share)
    assert by_two(coop, assign_call(item, line, 251 * coop.share)) == TreasuryError.BUDGET
    assign(coop, item, line, 89_90)
    assert (coop.ask("treasury", "line", 1).spent, total(coop, Chart.EXPENSES)) == (89_90, 89_90)
    assert by_two(coop, c("bank.reopen", item + 1)) == coop.ask("treasury", "line", 1).spent == 0


def test_a_wrong_assignment_is_corrected_in_one_request(coop, member):
    right = coop.members[21]
    before, (_, item) = current(coop, right), post_one(coop, 75_00, to_member(coop, member))
    spend(coop, member)
    assert by_two(coop, c("bank.reopen", item), assign_call(item, to_member(coop, right), 75_00)) == 0
    assert (owed(coop, member), current(coop, right), open_items(coop)) == (75_00, before + 75_00, {})


def test_a_wrong_reversal_is_corrected(coop, member):
    account = open_savings(coop, member, 1_000_00)
    entry, original = post_one(coop, 100_00, Target(TargetKind.SAVINGS, account))
    import_rows(coop, [reversal_of(coop, entry)])
    assert by_two(coop, c("bank.reopen", original)) == BankError.FINAL
    assert by_two(coop, c("bank.reopen", original + 1), assign_call(original + 1, EXPENSES, 100_00)) == 0
    assert (saved(coop, account), total(coop, Chart.EXPENSES)) == (1_100_00, 100_00)
    import_rows(coop, [reversal_of(coop, entry, n=2)])
    assert (saved(coop, account), open_items(coop)) == (1_000_00, {})


def test_no_officer_assigns_or_reopens_alone_and_none_counts_for_their_own_money(coop, member):
    (_, item), (_, posted) = post_one(coop, 1), post_one(coop, 2, to_member(coop, member))
    for alone in (coop.bookkeeper, coop.treasurers[0]):
        for call in (assign_call(item, to_member(coop, member), 1), c("bank.reopen", posted)):
            assert coop.send(alone, call, beside=[member]).code == ControlsError.SIGNATURES
    request, _ = coop.file(coop.bookkeeper, [], assign_call(item, to_member(coop, coop.treasurers[0]), 1))
    assert coop.approve(coop.treasurers[0], request).code == ControlsError.NOT_APPROVER
    assert by_two(coop, assign_call(item, to_member(coop, coop.bookkeeper), 1)) == ControlsError.SIGNATURES


def test_an_assignment_counts_as_a_bank_credit_beside_its_statement(coop, member):
    large = coop.ask("controls", "amounts", 1).review // 2 + 1
    _, item = post_one(coop, large)
    assert coop.checked(coop.bookkeeper, assign_call(item, to_member(coop, member), large)) == (2, 0)


def test_open_items_are_listed_in_pages_without_a_gap(coop):
    import_rows(coop, [row(coop, (-1) ** n, day=coop.today - n % 3, n=n) for n in range(210)])
    first = coop.ask("bank", "open_items", 1, None)
    rest = coop.ask("bank", "open_items", 1, first[-1].item)
    assert sorted(one.item for one in (*first, *rest)) == list(open_items(coop)) and len(rest) == 10
