"""The limits of bank, at their values and above."""

import pytest

from protocol.contracts.allocation import MOVES_MAX, Move
from protocol.contracts.bank import batches, movements, placing
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.records import (
    DAYS_AHEAD_MAX,
    FILES_MAX,
    NUMBERS_MAX,
    RECONCILIATION_DAYS_MAX,
    REVERSAL_DAYS_MAX,
    RULES_MAX,
    AccountTerms,
    Allocation,
    Rule,
    Statement,
    Target,
    TargetKind,
)
from protocol.contracts.bank.records import RECONCILIATIONS as NEWEST
from protocol.vm.records import shape_of, to_value
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import (
    approve_statement,
    banked,
    by_two,
    import_call,
    import_rows,
    items_of,
    make_statement,
    open_items,
    post_call,
    reversal_of,
    row,
    terms_of,
    to_member,
)
from tests.protocol.contracts.teller.counter import current, open_savings, saved
from tests.protocol.founded import DAY, DOC, c


@pytest.fixture
def coop():
    return banked()


def test_lists_have_their_bounds(coop):
    rule = Rule("FEE", False, 1, 5020)
    for limit, kind, make in (
        (NUMBERS_MAX, AccountTerms, lambda n: terms_of(coop, numbers=(DOC,) * n)),
        (RULES_MAX, AccountTerms, lambda n: terms_of(coop, rules=(rule,) * n)),
        (FILES_MAX, Statement, lambda n: make_statement(coop, [], files=(DOC,) * n)[0]),
        (MOVES_MAX, Allocation, lambda n: Allocation((Move(1, 1, 1),) * n)),
    ):
        assert [shape_of(kind).kind.holds(to_value(make(n))) for n in (limit, limit + 1)] == [True, False]


def test_a_statement_may_be_a_day_ahead(coop):
    day = coop.today + DAYS_AHEAD_MAX
    assert by_two(coop, import_call(make_statement(coop, [], last_day=day + 1)[0])) == BankError.DAY
    import_rows(coop, [row(coop, 5, day=day)])
    assert coop.ask("assets", "custodians", 1)[0].as_of <= coop.time


def test_a_reconciliation_becomes_overdue(coop):
    import_rows(coop, [])
    found, last = NEWEST.get(View(coop.state), NEWEST.key(1)), coop.today + RECONCILIATION_DAYS_MAX
    assert (found.is_overdue(last), found.is_overdue(last + 1)) == (False, True)


def test_money_is_taken_from_a_member_for_180_days(coop):
    rows = [row(coop, amount, to_member(coop, coop.members[20])) for amount in (1, 2, 3, 4)]
    import_rows(coop, rows)
    coop.run(seconds=REVERSAL_DAYS_MAX * DAY)
    import_rows(coop, [reversal_of(coop, rows[0])])
    assert by_two(coop, c("bank.reopen", *items_of(coop, rows[2]))) == 0
    coop.run(seconds=DAY)
    import_rows(coop, [reversal_of(coop, rows[1])])
    assert by_two(coop, c("bank.reopen", *items_of(coop, rows[3]))) == BankError.FINAL
    assert list(open_items(coop).values()) == [(2180, 3), (1620, -2)]


def test_money_whose_allocation_is_too_costly_stays_in_the_current_account(coop, monkeypatch):
    member = coop.members[20]
    account = open_savings(coop, member, 1_000_00)
    before = current(coop, member)
    monkeypatch.setattr(movements, "ALLOCATION_GAS_MAX", 1_000)
    import_rows(coop, [row(coop, 75_00, Target(TargetKind.SAVINGS, account))])
    assert (current(coop, member), saved(coop, account)) == (before + 75_00, 1_000_00)


def test_a_row_whose_target_is_too_costly_goes_to_suspense(coop, monkeypatch):
    monkeypatch.setattr(placing, "ROW_GAS_MAX", 1_000)
    import_rows(coop, [row(coop, 75_00, to_member(coop, coop.members[20]))])
    assert list(open_items(coop).values()) == [(2180, 75_00)]


def test_a_part_stops_before_it_has_too_many_events(coop, monkeypatch):
    monkeypatch.setattr(batches, "_EVENTS_MAX", 2)
    rows = [row(coop, amount, to_member(coop, coop.members[20])) for amount in range(1, 6)]
    batch, (part,) = approve_statement(coop, rows)
    assert [coop.do(coop.bookkeeper, post_call(batch, part)) for _ in range(2)] == [3, 5]
