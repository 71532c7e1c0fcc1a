"""The preview of a statement finds the dates that its posting will move."""

from node.backoffice.controls.moved_dates import list_recent, preview_rows
from node.backoffice.reminders.reminder import StateAtTime
from protocol.vm.context import Environment
from protocol.vm.view import View
from tests.protocol.contracts.bank import payroll_coop
from tests.protocol.contracts.bank.banked import row


def preview(coop, rows):
    at = StateAtTime(View(coop.state), coop.running, coop.time, coop.genesis.utc_offset_seconds, str, str)
    return preview_rows(at, Environment(coop.time, coop.today, coop.height + 1, 0, bytes(32), ()), 1, rows)


def test_a_preview_follows_an_employers_payment_to_the_members():
    coop = payroll_coop.employed()
    ada = coop.staff[0]
    payroll_coop.join(coop, ada, 3_000_00)
    payroll_coop.make_deduction_list(coop)
    payroll_coop.remit(coop, [(ada, 3_000_00)])
    opened = coop.ask("savings", "account", coop.savings[ada]).opened
    (moved,) = preview(coop, [row(coop, 3_000_00, payroll_coop.EMPLOYER, opened - 2)])
    assert (moved.member, moved.value_day, moved.effective_day) == (coop.number[ada], opened - 2, opened)
    payroll_coop.pay(coop, 3_000_00, day=opened - 2)
    assert [list_recent(View(coop.state), 1, coop.today + days) for days in (35, 36)] == [[moved], []]
