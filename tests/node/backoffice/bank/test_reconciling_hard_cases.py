"""What an accountant and an auditor meet beyond a member's plain payment."""

import io
import zipfile

import pytest

from node.backoffice.bank.audit import compare_period
from node.backoffice.bank.corrections import plan_corrections
from node.backoffice.bank.downloads import Expected, read_files
from node.backoffice.bank.payers import Payers
from node.client.statements.model import Options
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.keys import key_by_position
from protocol.contracts.bank.records import Row, Target, TargetKind, list_entry_items
from protocol.contracts.bank.references import format_reference
from protocol.contracts.ledger.chart import Chart
from protocol.vm.program import acted_by
from protocol.vm.records import to_value
from tests.node.backoffice.bank.simulated.downloads import NUMBER, WRITERS
from tests.node.backoffice.bank.simulated.model import Payment
from tests.node.backoffice.bank.test_reconciling import Scene, list_suggested
from tests.protocol.contracts.bank.banked import by_two, import_rows
from tests.protocol.founded import c

INVESTMENTS = Target(TargetKind.GENERAL, int(Chart.INVESTMENTS))


def member(scene, at):
    return Target(TargetKind.MEMBER, scene.bank.members[at])


def post_rows(scene, *rows):
    """Have two officers post what they like: each row is a day, an amount and a target."""
    made = [(scene.start + day, amount * 100, to) for day, amount, to in rows]
    made = [Row(key_by_position(day, amount, 1), day, amount, to) for day, amount, to in made]
    import_rows(scene.coop, made, scene.office.account)


def reassign(scene, day, amount, target):
    key = key_by_position(scene.start + day, amount * 100, 1)
    number, item = list_entry_items(scene.office.view, scene.office.account, key)[-1]
    calls = [c("bank.reopen", number), c("bank.assign", number, to_value(target), abs(item.amount))]
    assert by_two(scene.coop, *[acted_by(0, one) for one in calls[item.is_open :]]) == 0


def list_kinds(found):
    return [one.kind for one in found.discrepancies]


# --- corrections


@pytest.mark.parametrize("moved", [(0,), (1,), (0, 1)])
def test_a_pay_out_that_was_returned_can_change_its_days(moved):
    scene = Scene("camt")
    payout = scene.book(3, "payout", -200, scene.bank.payouts[0])
    entries = [payout, scene.give_back(6, payout)]
    scene.post((1, 8))
    for at in moved:
        entries[at].day += 1
    assert [kind for kind, _ in scene.correct_and_post((1, 8))] == ["day"] * len(moved)
    assert (scene.gains, scene.office.list_open()) == ([0, 0, 0], [])


def test_finding_the_return_of_a_pay_out_reads_as_much_whatever_else_was_posted():
    def count_gas(others):
        scene = Scene("camt")
        payout = scene.book(3, "payout", -200, scene.bank.payouts[0])
        scene.give_back(6, payout)
        for day in (1, 8) * others:
            scene.pay(day, 1, 100)
        scene.post((1, 8))
        payout.day += 1
        view, found = scene.office.view, scene.build((1, 8)).to_correct
        assert len(plan_corrections(view, scene.office.account, found)) == 3
        return view.gas_used

    assert count_gas(1) == count_gas(10)


def test_a_pay_out_and_its_return_can_both_vanish():
    scene = Scene("camt")
    scene.give_back(6, scene.book(3, "payout", -200, scene.bank.payouts[0]))
    scene.post((1, 8))
    scene.bank.bookings.clear()
    assert scene.correct_and_post((1, 8)) == [("missing", 3), ("missing", 6)]
    assert (scene.gains, scene.office.list_open()) == ([0, 0, 0], [])


@pytest.mark.parametrize("fate", ["returned", "failed"])
def test_the_debit_of_a_batch_can_move_although_one_pay_out_has_not_arrived(fate):
    scene = Scene("camt")
    first = scene.bank.payouts[0]  # It is of 200, and the others are of 500, 200 and 500.
    if fate == "failed":
        scene.post((1, 2))
        assert by_two(scene.coop, acted_by(0, c("bank.fail_payout", int(first.reference[5:])))) == 0
    total = -1200 if fate == "failed" else -1400
    debit = scene.book(3, "payout", total, Payment(first.member, total * 100, format_reference("B", 1)))
    if fate == "returned":
        scene.book(6, "return", 200, first._replace(amount=200_00), original=debit)
    scene.post((1, 8))
    assert scene.gains == [0, -500, -200]
    debit.day += 1
    assert scene.correct_and_post((1, 8)) == [("day", 3)]
    assert (scene.gains, scene.office.list_open()) == ([0, -500, -200], [])


@pytest.mark.parametrize("form", ["csv", "camt", "mpesa"])
def test_a_cheque_stays_unpaid_when_the_day_of_its_return_changes(form):
    scene = Scene(form)
    back = scene.give_back(3, scene.pay(1, 0, 500))
    scene.post((1, 3))
    back.day += 1
    assert scene.correct_and_post((1, 4)) == [("day", 3)]
    assert (scene.gains, scene.office.list_open()) == ([0, 0, 0], [])


@pytest.mark.parametrize("form", ["camt", "mpesa"])
def test_cheques_stay_unpaid_when_their_own_day_changes(form):
    scene = Scene(form)
    cheques = [scene.pay(1, at, 500) for at in range(3)]
    scene.give_back(3, cheques[0]), scene.give_back(3, cheques[2])
    scene.post((1, 3))
    for cheque in cheques:
        cheque.day += 1
    scene.office.correct(scene.build((1, 3)).to_correct)
    assert (scene.gains, scene.office.list_open()) == ([0, 500, 0], []) and scene.compare(1, 3).agrees


@pytest.mark.parametrize("form", ["csv", "camt"])
@pytest.mark.parametrize("day", [1, 3])
def test_an_unpaid_cheque_that_officers_gave_to_another_member_costs_the_payer_nothing(form, day):
    scene = Scene(form)
    scene.pay(2, 0, 500)
    cheque = scene.pay(day, 0, 500)
    scene.post((1, 3))
    reassign(scene, day, 500, member(scene, 1))
    scene.give_back(5, cheque)
    scene.post((1, 5))
    assert scene.gains == [500, 500, 0] and list_suggested(scene)[0] == ("original", scene.bank.members[1])
    scene.office.assign_open_items()
    assert scene.gains == [500, 0, 0]


def test_a_missing_day_of_a_swept_account_is_noticed_before_a_day_without_entries():
    scene = Scene("mt940")
    scene.pay(1, 0, 100, is_swept=True), scene.pay(2, 1, 700, is_swept=True)
    scene.post((1, 1))
    with pytest.raises(RpcFailure, match="A statement is missing"):
        scene.build((3, 3))


# --- two dishonest officers


@pytest.mark.parametrize("form", ["csv", "camt"])
def test_a_false_credit_on_the_first_day_is_found_although_its_debit_is_before_the_period(form):
    scene = Scene(form)
    scene.pay(1, 0, 100), scene.pay(3, 0, 100)
    scene.post((1, 3))
    post_rows(scene, (2, -5_000, INVESTMENTS), (3, 5_000, member(scene, 1)))
    found = scene.compare(3, 4)
    assert not found.agrees and list_kinds(found) == ["missing"] and "earlier day" in found.warnings[0]


def test_false_entries_between_two_statements_are_found():
    scene = Scene("mt940")
    scene.pay(1, 0, 100), scene.pay(3, 0, 100)
    scene.post((1, 3))
    post_rows(scene, (2, -5_000, INVESTMENTS), (2, 5_000, member(scene, 1)))
    office, download = scene.office, scene.read((1, 1), (3, 3))
    found = compare_period(office.view, office.account, download, Payers(), office.notes, scene.coop.today)
    assert not found.agrees and "may be missing" in found.warnings[0]


@pytest.mark.parametrize("trick", ["assigned again", "left open first", "booked as income", "part"])
def test_a_supervisor_sees_a_payment_that_is_not_with_the_member_whom_it_names(trick):
    scene = Scene("camt")
    if trick == "part":
        parts = [Payment(one, 250_00, format_reference("M", one)) for one in scene.bank.members[::2]]
        scene.book(1, "batch", 500, *parts)
    else:
        scene.pay(1, 0, 500)
    if trick in ("assigned again", "part"):
        scene.post((1, 1))
    else:
        post_rows(scene, (1, 500, Target(TargetKind.SUSPENSE)))
    assert scene.compare(1, 1).discrepancies == []
    reassign(scene, 1, 500, INVESTMENTS if trick == "booked as income" else member(scene, 1))
    assert list_kinds(scene.compare(1, 1)) == ["reassigned"]
    # It may be an honest correction.
    assert scene.compare(1, 1).agrees and not scene.build((1, 1)).discrepancies


def test_a_supervisor_sees_an_unpaid_cheque_that_the_co_op_has_borne():
    scene = Scene("mt940")
    cheque = scene.pay(1, 0, 900)
    scene.post((1, 1))
    scene.give_back(2, cheque)
    post_rows(scene, (2, -900, Target(TargetKind.GENERAL, int(Chart.EXPENSES))))
    assert scene.gains[0] == 900 and list_kinds(scene.compare(1, 2)) == ["reassigned"]
    reassign(
        scene, 2, -900, Target(TargetKind.REVERSAL, original=key_by_position(scene.start + 1, 900_00, 1))
    )
    assert scene.gains[0] == 0 and list_kinds(scene.compare(1, 2)) == []


# --- archives


def test_the_files_of_other_accounts_in_an_archive_are_left_out_and_named():
    def pack(*files):
        with zipfile.ZipFile(data := io.BytesIO(), "w") as archive:
            for at, file in enumerate(files):
                archive.writestr(f"{at}.xml", file)
        return data.getvalue()

    scene = Scene("camt")
    scene.pay(1, 0, 100)
    own = WRITERS["camt"](scene.cut(1, 2))
    other = own.replace(NUMBER.encode(), b"0000002000").replace(b"100.", b"200.")
    account = Expected("main", scene.office.terms.kind, scene.office.terms.numbers, "KES", 2)
    draft = scene.office.build(read_files([pack(other, own)], Options(), account, None))
    assert draft.statement.credits == 100_00 and "0000002000" in draft.warnings[0]
    for files in ([pack(other)], [own, other]):
        with pytest.raises(RpcFailure, match="not among the numbers"):
            read_files(files, Options(), account, None)
