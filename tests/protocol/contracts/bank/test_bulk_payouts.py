"""Bulk batches of pay-outs: one approval for many parts, and no less control than an ordinary batch has."""

import pytest

from node.backoffice.bank.matching import Matcher
from node.backoffice.bank.pieces import Piece
from node.backoffice.payouts.bulk import encode_selection, read_whole_batch
from protocol.contracts.bank import payout_batches, payout_requests
from protocol.contracts.bank.errors import BankControlError
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payout_records import BATCH_PAYOUTS_MAX, BULK_PAYOUTS_MAX, BULK_SPAN_MAX
from protocol.contracts.bank.references import Reference
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.records import NEEDS
from protocol.errors import Code, Rejected
from protocol.vm.context import Context, Environment
from protocol.vm.program import NO_ACTOR
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank.banked import as_job, by_two, import_rows, open_items, row
from tests.protocol.contracts.bank.paying_out import (
    digest_of,
    money,
    paying,
    request,
    states,
)
from tests.protocol.contracts.bank.payroll_coop import run_jobs
from tests.protocol.founded import DAY, c

COUNT = BATCH_PAYOUTS_MAX + 1
SEND = c("bank.send_payout_batch", 1)


def making(numbers):
    return c("bank.make_bulk_payout_batch", 1, *encode_selection(numbers))


def make(coop, numbers):
    """Make bulk batch 1; returns the call that approves it."""
    assert coop.do(coop.bookkeeper, making(numbers)) == 1
    return c("bank.approve_payout_batch", 1, 1, coop.ask("bank", "payout_batch", 1).total)


def ask_for(coop, count=COUNT):
    return [request(coop, coop.payees[n % 9], 10_00) for n in range(count)]


def send(coop, numbers):
    assert by_two(coop, make(coop, numbers)) == 0
    run_jobs(coop)
    coop.do(coop.bookkeeper, SEND)
    run_jobs(coop)


def post_debit(coop, amount):
    """Post a debit that names batch 1 as an import does; returns whether it was split."""
    matcher = Matcher(View(coop.state), 1)
    piece = matcher.split_bulk_debit(Piece(coop.today, -amount, (Reference("B", 1),)))
    entry = row(coop, -amount)
    targets = [(part.amount, matcher.match(part, entry.key).target) for part in piece.parts]
    import_rows(coop, [entry, *[replace(entry, amount=n, target=to, is_part=True) for n, to in targets]])
    return matcher.is_split(piece)


def test_one_pay_out_more_than_a_batch_has_needs_one_approval_and_one_debit(monkeypatch):
    monkeypatch.setattr(payout_batches, "BULK_RUN_GAS", 1_000)
    coop = paying()
    numbers, left_out = ask_for(coop), request(coop, coop.payees[3], 7_00)
    keep_gas_case(coop, by(coop.bookkeeper, bank.make_bulk_payout_batch(1, *encode_selection(numbers))))
    approval = make(coop, numbers)
    assert coop.send(coop.bookkeeper, approval).code == ControlsError.SIGNATURES
    assert coop.send(coop.bookkeeper, SEND).code == PayoutError.PAYOUT_STATE
    assert by_two(coop, c("bank.approve_payout_batch", 2, 1, 640_00)) == PayoutError.PAYOUT_STATE
    assert (run_jobs(coop), set(states(coop, *numbers))) == (0, {"requested"})
    assert by_two(coop, approval) == 0
    keep_gas_case(coop, as_job(bank.continue_bulk_payout_batch(1, actor=NO_ACTOR)))
    assert coop.send(coop.bookkeeper, SEND).code == PayoutError.PAYOUT_STATE, "a part is not approved yet"
    run_jobs(coop)
    assert coop.send(coop.bookkeeper, c("bank.send_payout_batch", 2)).code == PayoutError.PAYOUT_STATE
    coop.do(coop.bookkeeper, SEND)
    coop.run()
    assert not coop.ask("bank", "payout_batch", 1).sent
    assert coop.send(coop.bookkeeper, SEND).code == PayoutError.PAYOUT_STATE
    run_jobs(coop)
    before = [money(coop, one)[0] for one in coop.payees]
    assert post_debit(coop, 650_00) and open_items(coop) == {}
    assert (set(states(coop, *numbers)), states(coop, left_out)) == ({"paid"}, ["requested"])
    paid = [old - money(coop, one)[0] for old, one in zip(before, coop.payees, strict=True)]
    assert paid == [80_00, 80_00, *[70_00] * 7]


def test_a_signers_own_and_cancelled_pay_outs_drop_out():
    coop = paying()
    numbers, treasurer = ask_for(coop, 9), coop.payees[8]
    approval = make(coop, numbers)
    coop.do(coop.payees[0], c("bank.cancel_payout", coop.payees[0], numbers[0]))
    coop.file(coop.bookkeeper, [treasurer], approval)
    run_jobs(coop)
    assert states(coop, *numbers) == ["cancelled", *["approved"] * 7, "requested"]
    whole = read_whole_batch(View(coop.state), 1)
    assert (whole.payouts, whole.total) == (tuple(numbers[1:8]), 70_00)


def test_its_whole_total_counts_against_the_officers_limits():
    coop = paying()
    assert coop.request(coop.bookkeeper, make(coop, ask_for(coop))).code == 0
    assert [need.amount for _, need in NEEDS.scan(View(coop.state))] == [650_00]


def test_no_pay_out_fails_while_the_whole_debit_is_unexplained():
    coop = paying()
    send(coop, numbers := ask_for(coop))
    coop.wait(DAY)
    assert not post_debit(coop, 649_00)
    import_rows(coop, [row(coop, -650_00)])
    assert by_two(coop, c("bank.fail_payout", numbers[0])) == BankControlError.DEBIT_OPEN


def test_only_requested_pay_outs_within_the_limits_can_be_selected():
    coop = paying()
    (number,) = ask_for(coop, 1)
    for numbers, code in (
        ([number, number + BULK_SPAN_MAX - 1], PayoutError.NOT_PAYABLE),
        (range(number, number + BULK_PAYOUTS_MAX), PayoutError.NOT_PAYABLE),
        (range(number, number + BULK_PAYOUTS_MAX + 1), Code.LIMIT),
    ):
        assert coop.send(coop.bookkeeper, making(numbers)).code == code
    with pytest.raises(Rejected):
        coop.send(coop.bookkeeper, making([number, number + BULK_SPAN_MAX]))
    assert coop.send(coop.payees[0], making([number])).code == Code.ROLE


@pytest.mark.slow
def test_the_largest_bulk_batch_is_paid_within_the_default_limits(monkeypatch):
    coop = paying()
    ann, view = coop.payees[0], View(coop.state)
    monkeypatch.setattr(payout_requests, "list_under_way", lambda *_: [])  # She stands for 6,400 members.
    environment = Environment(coop.time, coop.today, coop.height + 1, 0, bytes(32), (ann.address,))
    ctx = Context(view, coop.running, environment, coop.running.by_name["bank"], ann.address)
    numbers = []
    for _ in range(BULK_PAYOUTS_MAX):
        numbers.append(payout_requests.request_payout(ctx, ann.address, 1, 1_00, digest_of(ann), 0))
        view.events.clear()
    coop.state.apply(view.collect_writes())
    send(coop, numbers)
    before, _ = money(coop, ann)
    assert post_debit(coop, 6_400_00)
    assert (money(coop, ann), open_items(coop)) == ((before - 6_400_00, 0), {})
