"""Pay-outs on the chain: every state, their charges, and what no officer can do alone."""

import pytest

from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payout_records import (
    BATCH_PAYOUTS_MAX,
    DESTINATIONS_MAX,
    OPEN_PAYOUTS_MAX,
    REQUEST_SECONDS,
)
from protocol.contracts.bank.records import AccountKind
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import LienError
from protocol.errors import Code, Rejected
from protocol.vm.program import NO_ACTOR, literal
from tests.bench.gas_cases import by, by_both, keep_gas_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank.banked import (
    as_job,
    assign,
    books,
    by_two,
    import_rows,
    link,
    open_items,
    reversal_of,
    row,
    to_member,
    total,
)
from tests.protocol.contracts.bank.paying_out import (
    add_destination,
    approve_batch,
    digest_of,
    make_batch,
    money,
    paying,
    request,
    request_call,
    send_batch,
    states,
    to_batch,
    to_payout,
)
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.founded import DAY, DOC, c

CHARGE = Price(rate_ppm=10_000, minimum=30_00, tax_bp=1_500)


@pytest.fixture
def coop():
    return paying()


def declare_failed(coop, number):
    coop.wait(DAY)
    import_rows(coop, [])
    assert by_two(coop, c("bank.fail_payout", number)) == 0


def test_one_debit_pays_a_batch_and_a_credit_returns_a_payout(coop):
    (ann, ben, *_), before = coop.payees, books(coop)
    (had_ann, _), (had_ben, _) = money(coop, ann), money(coop, ben)
    batch = send_batch(coop, request(coop, ann, 400_00), request(coop, ben, 300_00))
    request(coop, ann, 100_00)
    assert (money(coop, ann), books(coop)) == ((had_ann, 500_00), before)
    import_rows(coop, [row(coop, -700_00, to_batch(batch)), row(coop, 300_00, to_payout(2))])
    assert states(coop, 1, 2, 3) == ["paid", "returned", "requested"]
    assert (money(coop, ann), money(coop, ben)) == ((had_ann - 400_00, 100_00), (had_ben, 0))
    assert (books(coop), total(coop, Chart.CLEARING)) == (before - 400_00, 0)
    assert coop.ask("bank", "reconciliation", 1).payouts == 100_00


def test_an_entry_that_does_not_fit_waits_in_suspense(coop):
    ann, known = coop.payees[0], open_items(coop)
    send_batch(coop, request(coop, ann, 400_00))
    approved = approve_batch(coop, request(coop, ann, 50_00))
    rows = [
        row(coop, 400_00, to_payout(1)),
        row(coop, -399_00, to_payout(1)),
        row(coop, -400_00, to_payout(1)),
        row(coop, -400_00, to_payout(1), n=2),
        row(coop, -50_00, to_batch(approved)),
        row(coop, -7_00, to_payout(1 << 40)),
    ]
    import_rows(coop, rows)
    waiting = [left for number, (_, left) in open_items(coop).items() if number not in known]
    assert (waiting, states(coop, 1, 2)) == ([400_00, -399_00, -400_00, -50_00, -7_00], ["paid", "approved"])


def test_a_debit_without_a_reference_is_assigned_and_its_reversal_is_a_return(coop):
    ann = coop.payees[0]
    had, _ = money(coop, ann)
    send_batch(coop, request(coop, ann, 40_00))
    import_rows(coop, [debit := row(coop, -40_00)])
    assign(coop, max(open_items(coop)), to_payout(1), 40_00)
    assert (states(coop, 1), money(coop, ann)) == (["paid"], (had - 40_00, 0))
    import_rows(coop, [reversal_of(coop, debit)])
    assert (states(coop, 1), money(coop, ann)) == (["returned"], (had, 0))


def test_a_destination_works_after_48_hours(coop):
    ann = coop.payees[0]
    usable = add_destination(coop, ann, n=1).results[0]
    assert add_destination(coop, ann, n=1).code == PayoutError.DESTINATION_KNOWN
    coop.wait(usable - coop.time_ms // 1_000 - 2)
    assert coop.send(ann, request_call(ann, 1_00, n=1)).code == PayoutError.DESTINATION_NEW
    assert coop.send(ann, request_call(ann, 1_00, n=1)).code == 0
    assert coop.send(ann, request_call(ann, 1_00, n=2)).code == PayoutError.NO_DESTINATION


def test_a_member_has_a_limited_number_of_destinations_and_requests(coop):
    ann = coop.payees[0]
    added = [add_destination(coop, ann, n=n).code for n in range(1, DESTINATIONS_MAX + 1)]
    asked = [coop.send(ann, request_call(ann, 1_00)).code for _ in range(OPEN_PAYOUTS_MAX + 1)]
    assert added == [0] * (DESTINATIONS_MAX - 1) + [PayoutError.TOO_MANY_OPEN]
    assert asked == [0] * OPEN_PAYOUTS_MAX + [PayoutError.TOO_MANY_OPEN]


def test_mpesa_needs_its_account_and_whole_amounts(coop):
    ann = coop.payees[0]
    add_destination(coop, ann, AccountKind.MPESA, n=1)
    coop.wait(2 * DAY)
    assert coop.send(ann, request_call(ann, 5_00, n=1)).code == PayoutError.NO_CHANNEL
    paybill = link(coop, name="paybill", kind=AccountKind.MPESA)
    assert coop.send(ann, request_call(ann, 5_50, n=1)).code == PayoutError.WHOLE_UNITS
    number = request(coop, ann, 5_00, n=1)
    assert (
        coop.send(coop.bookkeeper, c("bank.make_payout_batch", 1, (number,))).code == PayoutError.NOT_PAYABLE
    )
    send_batch(coop, number, account=paybill)
    import_rows(coop, [row(coop, -5_00, to_payout(number))])
    assert states(coop, number) == ["sent"], "the debit was on another account"


def test_a_request_ends_by_its_member_or_after_seven_days_and_an_approved_one_never(coop):
    ann, ben, *_ = coop.payees
    numbers = [request(coop, ann, 10_00) for _ in range(4)]
    approve_batch(coop, 3)
    send_batch(coop, 4)
    assert coop.send(ben, c("bank.cancel_payout", ben, 1)).code == PayoutError.NO_PAYOUT
    codes = [coop.send(ann, c("bank.cancel_payout", ann, number)).code for number in (1, 1, 3, 4)]
    assert codes == [0, *[PayoutError.PAYOUT_STATE] * 3]
    coop.wait(REQUEST_SECONDS - 60)
    assert states(coop, 2) == ["requested"]
    coop.wait(40 * DAY)
    assert states(coop, *numbers) == ["cancelled", "cancelled", "approved", "sent"]
    assert money(coop, ann)[1] == 20_00


def test_a_payout_in_two_batches_is_sent_once(coop):
    ann = coop.payees[0]
    numbers = [request(coop, ann, amount) for amount in (1_00, 2_00, 4_00)]
    (first, approval), (second, other) = make_batch(coop, 1), make_batch(coop, *numbers)
    coop.do(ann, c("bank.cancel_payout", ann, 3))
    assert (by_two(coop, approval), by_two(coop, other)) == (0, 0)
    assert [coop.do(coop.bookkeeper, c("bank.send_payout_batch", one)) for one in (first, second)] == [
        1_00,
        2_00,
    ]
    assert coop.send(coop.bookkeeper, c("bank.send_payout_batch", first)).code == PayoutError.PAYOUT_STATE
    assert coop.send(coop.bookkeeper, c("bank.make_payout_batch", 1, (1,))).code == PayoutError.NOT_PAYABLE


def test_no_officer_sends_or_releases_money_alone(coop):
    ann, own = coop.payees[0], coop.payees[-1]
    batch, approval = make_batch(coop, request(coop, ann, 10_00), request(coop, own, 10_00))
    for one in (coop.bookkeeper, coop.treasurers[0]):
        assert coop.send(one, approval).code == ControlsError.SIGNATURES
        assert coop.send(one, c("bank.send_payout_batch", batch)).code == PayoutError.PAYOUT_STATE
    assert coop.send(ann, c("bank.make_payout_batch", 1, (1,))).code == Code.ROLE
    assert by_two(coop, c("bank.approve_payout_batch", batch, 1, 1)) == PayoutError.BATCH_DIFFERS
    assert by_two(coop, approval) == 0
    coop.do(coop.bookkeeper, c("bank.send_payout_batch", batch))
    import_rows(coop, [])
    assert by_two(coop, c("bank.fail_payout", 1)) == PayoutError.NO_LATER_STATEMENT
    coop.wait(DAY)
    import_rows(coop, [])
    assert coop.send(coop.treasurers[0], c("bank.fail_payout", 1)).code == ControlsError.SIGNATURES
    assert coop.send(coop.bookkeeper, c("bank.fail_payout", 2), beside=[own]).code == ControlsError.SIGNATURES
    assert (by_two(coop, c("bank.fail_payout", 1)), states(coop, 1, 2)) == (0, ["failed", "sent"])


def test_above_the_review_limit_three_officers_approve_until_a_review(coop):
    ann, limit = coop.payees[0], 1_000 * coop.share
    coop.review()
    import_rows(coop, [row(coop, limit, to_member(coop, ann))])
    approvers = []
    for amount, wait in ((limit - 1, 0), (1, 0), (1, DAY), (1, 0)):
        approvers.append(coop.checked(coop.bookkeeper, make_batch(coop, request(coop, ann, amount))[1]))
        coop.wait(wait)
    assert approvers == [(1, 0), (1, 0), (2, 0), (2, 0)]
    coop.review()
    approve_batch(coop, request(coop, ann, 1))


def test_charges_are_held_with_the_request_and_taken_only_if_it_is_paid(coop):
    decide(coop, Occasion.PAY_OUT, CHARGE)
    ann, ben, *_ = coop.payees
    (had_ann, _), (had_ben, _), fees = money(coop, ann), money(coop, ben), total(coop, Chart.FEE_INCOME)
    assert coop.send(ann, request_call(ann, 4_250_00)).code == ChargesError.NOT_ACCEPTED
    send_batch(coop, request(coop, ann, 4_250_00, 48_88), request(coop, ben, 100_00, 34_50))
    assert money(coop, ann) == (had_ann, 4_298_88)
    import_rows(coop, [row(coop, -4_250_00, to_payout(1))])
    declare_failed(coop, 2)
    assert (money(coop, ann), money(coop, ben)) == ((had_ann - 4_298_88, 0), (had_ben, 0))
    assert total(coop, Chart.FEE_INCOME) - fees == 42_50


def test_the_debit_for_a_failed_payout_is_taken_from_its_member(coop):
    ann, ben, *_ = coop.payees
    batch = send_batch(coop, request(coop, ann, 400_00), request(coop, ben, 300_00))
    declare_failed(coop, 1)
    coop.do(ann, c("assets.transfer", ann, ben, 1, money(coop, ann)[0] - 150_00, None))
    import_rows(coop, [row(coop, -700_00, to_batch(batch))])
    assert states(coop, 1, 2) == ["paid", "paid"]
    assert (money(coop, ann), total(coop, Chart.OWED_BY_MEMBERS)) == ((0, 0), 250_00)
    coop.do(ben, c("assets.transfer", ben, ann, 1, 300_00, None))
    assert coop.send(ann, request_call(ann, 51_00)).code == LienError.UNDER_LIEN
    coop.wait(DAY)
    assert (money(coop, ann), total(coop, Chart.OWED_BY_MEMBERS)) == ((50_00, 0), 0)


def test_a_lien_that_arises_later_does_not_stop_a_payout(coop):
    ann = coop.payees[0]
    import_rows(coop, [credit := row(coop, 90_00, to_member(coop, ann))])
    send_batch(coop, request(coop, ann, everything := money(coop, ann)[0]))
    import_rows(coop, [reversal_of(coop, credit), row(coop, -everything, to_payout(1))])
    assert (states(coop, 1), total(coop, Chart.OWED_BY_MEMBERS)) == (["paid"], 90_00)


def test_a_death_stops_what_has_not_been_sent_and_nothing_else(coop):
    decide(coop, Occasion.PAY_OUT, Price(amount=1_00))
    ann = coop.payees[0]
    had, _ = money(coop, ann)
    numbers = [request(coop, ann, 10_00, 1_00) for _ in range(3)]
    send_batch(coop, 1)
    approved = approve_batch(coop, 2)
    coop.checked(coop.registrar, c("members.report_death", coop.number[ann], DOC))
    assert coop.send(coop.bookkeeper, c("bank.make_payout_batch", 1, (3,))).code == PayoutError.NOT_PAYABLE
    assert coop.do(coop.bookkeeper, c("bank.send_payout_batch", approved)) == 0
    coop.wait(REQUEST_SECONDS)
    import_rows(coop, [row(coop, -10_00, to_payout(1))])
    assert (states(coop, *numbers), money(coop, ann)) == (
        ["paid", "cancelled", "cancelled"],
        (had - 11_00, 0),
    )
    assert coop.send(ann, request_call(ann, 1_00, 1_00)).code == Code.FROZEN


def test_somebody_who_has_left_is_still_paid(coop):
    ann = coop.payees[0]
    send_batch(coop, request(coop, ann, 10_00))
    coop.do(ann, c("members.exit", ann))
    coop.wait(61 * DAY)
    coop.do(ann, c("settlement.settle", ann, ()))
    balance, held = money(coop, ann)
    send_batch(coop, request(coop, ann, balance - held))
    import_rows(coop, [row(coop, -10_00, to_payout(1)), row(coop, held - balance, to_payout(2))])
    assert (held, money(coop, ann)) == (10_00, (0, 0))


def test_removing_a_destination_cancels_what_has_not_been_sent(coop):
    ann = coop.payees[0]
    numbers = [request(coop, ann, 10_00) for _ in range(3)]
    approve_batch(coop, 2)
    send_batch(coop, 3)
    coop.do(ann, c("bank.remove_destination", ann, digest_of(ann)))
    assert (states(coop, *numbers), money(coop, ann)[1]) == (["cancelled", "cancelled", "sent"], 10_00)


def test_the_largest_batch_with_two_charges_is_settled_by_one_entry(coop):
    for name in ("Fee", "Levy"):
        decide(coop, Occasion.PAY_OUT, Price(amount=1_00, tax_bp=1_000), name=name)
    numbers = [request(coop, coop.payees[n % 9], 10_00, 2_20) for n in range(BATCH_PAYOUTS_MAX + 1)]
    with pytest.raises(Rejected, match="65 items"):
        make_batch(coop, *numbers)
    batch = send_batch(coop, *numbers[:-1])
    import_rows(coop, [row(coop, -10_00 * BATCH_PAYOUTS_MAX, to_batch(batch))])
    assert set(states(coop, *numbers[:-1])) == {"paid"}


def test_each_method_has_a_gas_case(coop):
    ann, two = coop.payees[0], (coop.bookkeeper, coop.treasurers[0])
    keep_gas_case(coop, by(ann, bank.add_destination(ann.address, AccountKind.BANK, DOC)))
    keep_gas_case(coop, by(ann, bank.request_payout(ann.address, 1, 10_00, digest_of(ann), 0)))
    number = request(coop, ann, 10_00)
    keep_gas_case(coop, by(ann, bank.remove_destination(ann.address, digest_of(ann))))
    keep_gas_case(coop, by(ann, bank.cancel_payout(ann.address, number)))
    keep_gas_case(coop, as_job(bank.expire_payout(number, actor=NO_ACTOR)))
    keep_gas_case(coop, by(coop.bookkeeper, bank.make_payout_batch(1, literal((number,)))))
    batch, approval = make_batch(coop, number)
    keep_gas_case(coop, by_both(*two, bank.approve_payout_batch(batch, 1, 10_00)))
    assert by_two(coop, approval) == 0
    keep_gas_case(coop, by(coop.bookkeeper, bank.send_payout_batch(batch)))
    keep_gas_case(coop, by_both(*two, bank.fail_payout(number)))
