"""A statement is approved by two, posted in parts by anybody, and credits each entry once."""

import pytest

from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.lists import PART_ROWS, make_list
from protocol.contracts.bank.records import BatchState, Row, Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Code
from protocol.vm.records import replace
from tests.protocol.contracts.bank.banked import (
    approve_statement,
    banked,
    batch_of,
    books,
    import_call,
    import_rows,
    make_statement,
    open_items,
    post_call,
    post_parts,
    row,
    to_member,
    total,
)
from tests.protocol.contracts.teller.counter import current
from tests.protocol.founded import c


@pytest.fixture
def coop():
    return banked()


def many(coop, count, amount=10_00):
    return [row(coop, amount, to_member(coop, coop.members[20 + n % 5]), n=n + 1) for n in range(count)]


def test_a_statement_credits_members_and_leaves_the_rest_in_suspense(coop):
    member, day = coop.members[20], coop.today - 2
    before, bank = current(coop, member), books(coop)
    fee = row(coop, -12_50, Target(TargetKind.GENERAL, Chart.EXPENSES))
    unknown = row(coop, 40_00, Target(TargetKind.MEMBER, 999), day)
    batch = import_rows(coop, [row(coop, 75_00, to_member(coop, member)), unknown, row(coop, -89_90), fee])
    assert (current(coop, member), total(coop, Chart.EXPENSES)) == (before + 75_00, 12_50)
    assert list(open_items(coop).values()) == [(2180, 40_00), (1620, -89_90)]
    found = coop.ask("bank", "reconciliation", 1)
    assert (found.batch, found.bank, found.books, found.difference) == (batch, bank + 12_60, bank + 12_60, 0)
    assert (found.unidentified.amount, found.unidentified.since) == (40_00, day)
    assert (found.unexplained.amount, found.in_transit.amount) == (89_90, 0)
    assert tuple(found.signers) == (coop.bookkeeper.address, coop.treasurers[0].address)
    assert coop.ask("assets", "asset", 1).issued == total(coop, Chart.BANK) + total(coop, Chart.CASH)


def test_two_equal_payments_of_one_day_are_both_credited_and_a_known_one_is_skipped(coop):
    member = coop.members[20]
    before, equal = current(coop, member), [row(coop, 75_00, to_member(coop, member), n=n) for n in (1, 2)]
    import_rows(coop, equal[:1])
    import_rows(coop, [*equal, equal[1]])
    import_rows(coop, equal)
    assert current(coop, member) == before + 150_00


def test_a_missing_day_is_a_gap_until_it_is_imported(coop):
    missing, later = row(coop, 30_00, day=coop.today - 3), row(coop, 50_00)
    closing = books(coop) + 80_00
    receipt = coop.request(coop.bookkeeper, import_call(make_statement(coop, [later], closing=closing)[0]))
    reason = receipt.reason
    assert (receipt.code, reason.rule) == (BankError.GAP, "bank.gap")
    assert (reason.limit, reason.actual) == (closing - 30_00, closing)
    import_rows(coop, [missing])
    import_rows(coop, [later], closing=closing)


def test_an_earlier_statement_is_compared_with_the_books_of_its_own_day(coop):
    opening = books(coop)
    import_rows(coop, [row(coop, 50_00)], closing=opening + 80_00, difference=30_00)
    import_rows(coop, [row(coop, 30_00, day=coop.today - 3)], closing=opening + 30_00)
    assert coop.ask("bank", "reconciliation", 1).difference == 30_00
    import_rows(coop, [], closing=opening + 80_00)
    assert [one.difference for one in coop.ask("bank", "reconciliations", 1, None)] == [30_00, 0, 0]
    assert [one.net for one in coop.ask("bank", "days", 1, None)] == [30_00, 50_00]


def test_nobody_imports_alone_and_only_a_treasurer_or_a_director_approves(coop):
    statement, parts = make_statement(coop, many(coop, 1))
    call = import_call(statement)
    for alone in (coop.bookkeeper, coop.treasurers[0], coop.directors[0]):
        assert coop.send(alone, call, beside=[coop.members[20]]).code == ControlsError.SIGNATURES
    for other in (coop.members[20], coop.till, coop.bank):
        assert coop.send(other, call).code == Code.ROLE
    request, _ = coop.file(coop.bookkeeper, [], call)
    assert coop.send(coop.bookkeeper, post_call(1, parts[0])).code == BankError.NO_BATCH
    for other in (coop.bookkeeper, coop.till, coop.bank):
        assert coop.approve(other, request).code == ControlsError.NOT_APPROVER
    assert coop.approve(coop.directors[0], request).results == (0,)


def test_a_large_difference_takes_more_than_two_officers_but_only_when_it_is_new(coop):
    large = coop.ask("controls", "amounts", 1).payment + 1
    call = import_call(make_statement(coop, [], closing=books(coop) + large, difference=large)[0])
    assert coop.checked(coop.bookkeeper, call) == (2, 0)
    assert coop.checked(coop.bookkeeper, call) == (1, 0)


def test_parts_run_once_in_order_and_only_as_approved(coop):
    rows, sender = many(coop, PART_ROWS + 1), coop.members[28]
    batch, (first, second) = approve_statement(coop, rows)
    forged = make_list([replace(rows[0], target=to_member(coop, sender)), *rows[1:]])[1][0]
    assert coop.send(sender, post_call(batch, second)).code == BankError.ORDER
    assert coop.send(sender, post_call(batch, forged)).code == BankError.ROOT
    assert coop.do(sender, post_call(batch, first)) == PART_ROWS
    assert coop.send(sender, post_call(batch, first)).code == BankError.POSTED
    assert coop.ask("bank", "reconciliation", 1) is None
    assert coop.do(sender, post_call(batch, second)) == PART_ROWS + 1
    assert coop.send(sender, post_call(batch, second)).code == BankError.POSTED


def test_a_part_goes_on_where_its_gas_ended_and_its_sender_gets_the_gas_back(coop):
    sender, before = coop.members[28], total(coop, Chart.FREE_BALANCE)
    batch, parts = approve_statement(coop, many(coop, 5 * PART_ROWS))
    coop.run(coop.tx(post_call(batch, parts[0]), actors=(sender,), gas=100_000))
    assert 1 < batch_of(coop, batch).done < PART_ROWS
    post_parts(coop, batch, parts, sender)
    assert total(coop, Chart.FREE_BALANCE) == before + 5 * PART_ROWS * 10_00
    assert coop.ask("auth", "account", sender.address).free_gas > 400_000


def test_a_part_is_in_the_history_of_its_sender_alone(coop):
    batch, (part,) = approve_statement(coop, many(coop, 3))
    sender = coop.members[28]
    assert coop.run(coop.tx(post_call(batch, part), actors=(sender,), gas=200_000)).touched == (
        (sender.address,),
    )


def test_a_new_batch_replaces_an_interrupted_one_and_credits_nothing_twice(coop):
    rows, before = many(coop, PART_ROWS + 5), total(coop, Chart.FREE_BALANCE)
    stale, _ = coop.file(coop.bookkeeper, [], import_call(make_statement(coop, rows)[0]))
    batch, parts = approve_statement(coop, rows)
    coop.do(coop.bookkeeper, post_call(batch, parts[0]))
    assert coop.approve(coop.treasurers[1], stale).results == (BankError.GAP,)
    import_rows(coop, rows[::-1])
    assert batch_of(coop, batch).state == BatchState.REPLACED
    assert coop.send(coop.bookkeeper, post_call(batch, parts[1])).code == BankError.REPLACED
    assert total(coop, Chart.FREE_BALANCE) == before + len(rows) * 10_00


def test_rows_cannot_exceed_the_approved_sums_or_days(coop):
    for rows, changes, code in (
        (many(coop, 2), {"credits": 10_00, "closing": books(coop) + 10_00}, BankError.ROW),
        (many(coop, 1), {"last_day": coop.today - 1}, BankError.ROW),
        ([row(coop, 0)], {}, BankError.ROW),
        ([row(coop, 1, day=coop.today - 30)], {"last_day": coop.today}, BankError.DAY),
    ):
        batch, (part,) = approve_statement(coop, rows, **changes)
        assert coop.send(coop.bookkeeper, post_call(batch, part)).code == code
    future = make_statement(coop, [], last_day=coop.today + 2)[0]
    assert coop.request(coop.bookkeeper, import_call(future)).code == BankError.DAY


def test_the_parts_of_an_entry_go_to_their_own_targets_once(coop):
    first, second = coop.members[20:22]
    before, entry = (current(coop, first), current(coop, second)), row(coop, 100_00)
    shares = ((30_00, first), (50_00, second), (21_00, first), (-5_00, first))
    parts = [Row(entry.key, entry.day, amount, to_member(coop, one), is_part=True) for amount, one in shares]
    for _ in range(2):
        import_rows(coop, [entry, *parts])
        assert (current(coop, first), current(coop, second)) == (before[0] + 30_00, before[1] + 50_00)
        assert list(open_items(coop).values()) == [(2180, 20_00)]


def test_an_applicant_is_credited(coop):
    applicant = c("members.apply", 1, bytes(range(20)), bytes(32), None)
    number = coop.do(coop.registrar, applicant)
    import_rows(coop, [row(coop, 75_00, Target(TargetKind.MEMBER, number))])
    assert coop.ask("assets", "balance", bytes(range(20)), 1).posted == 75_00
