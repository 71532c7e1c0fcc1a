"""The preview of a statement finds the dates that its posting will move."""

from node.backoffice.controls.moved_dates import list_recent, preview_rows
from node.backoffice.reminders.reminder import StateAtTime
from node.client.describe.moved_dates import describe_moved
from protocol.contracts.bank.records import Target, TargetKind
from protocol.vm.context import Environment
from protocol.vm.view import View
from tests.protocol.contracts.bank import payroll_coop
from tests.protocol.contracts.bank.banked import row
from tests.protocol.contracts.bank.late_statements import december, open_savings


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


def test_a_preview_says_that_a_deposit_will_stay_in_the_current_account():
    coop = december()
    account = open_savings(coop, like="term")
    (moved,) = preview(coop, [row(coop, 3_000_00, Target(TargetKind.SAVINGS, account), coop.today - 2)])
    assert describe_moved(moved, "3,000.00").render("en") == (
        f"3,000.00 for member {coop.number[coop.ada]} is dated 2026-11-29 but stays in the current account, "
        "because the savings, shares or loan could not take it on 2026-12-01."
    )
