"""Payroll check-off; what a schedule counts as paid is in its rows, and each payment has its item."""

from collections import Counter

from protocol.contracts.bank.lists import make_list
from protocol.contracts.bank.payroll_records import (
    CREDITS,
    LIST_ROWS,
    LISTS,
    SCHEDULE_ROWS,
    SCHEDULES,
    Deduction,
    compute_month,
)
from protocol.contracts.bank.records import ITEMS
from protocol.contracts.mandates import EMPLOYERS
from protocol.contracts.savings.records import ACCOUNTS
from protocol.vm.records import to_value
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("bank")


@moves.invariant
def check_schedules_add_up(world):
    credited, items = Counter(), world.rows(ITEMS)
    for item, credit in world.rows(CREDITS).items():
        credited[credit.employer, credit.month] += credit.amount
        assert item in items
    for key, schedule in world.rows(SCHEDULES).items():
        rows = world.rows(SCHEDULE_ROWS, schedule.batch).values()
        assert all(row.paid <= row.amount for row in rows)
        assert sum(row.amount for row in rows) == schedule.entered <= schedule.total
        assert sum(row.paid for row in rows) == schedule.paid == credited[key]


@moves.invariant
def check_deduction_lists_add_up(world):
    for key, made in world.rows(LISTS).items():
        rows = world.rows(LIST_ROWS, *key, made.day).values()
        assert (len(rows), sum(row.total for row in rows)) == (made.rows, made.total)


@moves.add("add_employer", at_first=1, weight=0.3)
def add_employer(history):
    name = f"employer {len(history.rows(EMPLOYERS))}"
    history.call("bank.add_employer", name=name, asset=1, pay_day=history.pick(1, 28, 31))


@moves.add("change_employer", "end_employer", weight=0.3)
def change_employer(history):
    if found := history.pick_row(EMPLOYERS):
        history.call("bank.end_employer", employer=found[0])
        yield history.pick(0, DAY)
        history.call("bank.change_employer", employer=found[0], name=found[1].terms.name, pay_day=25)


def _join(history, employer):
    one = history.member()
    own = history.pick_row(ACCOUNTS, where=lambda row: row.member == history.number_of(one))
    history.call(
        "bank.join_payroll",
        by=one,
        employer=employer,
        loans=history.pick(True, True, False),
        savings=((own[0], history.amount()),) if own else (),
        share_class=1,
        shares=history.pick(0, history.amount()),
        maximum=history.pick(0, history.amount()),
    )
    return one


@moves.add("join_payroll", "leave_payroll")
def join_and_leave(history):
    if found := history.pick_row(EMPLOYERS):
        one = _join(history, found[0])
        yield history.pick(0, 40 * DAY)
        history.call("bank.leave_payroll", by=one)


@moves.add("make_deduction_list", "accept_schedule", "enter_schedule", weight=3)
def remit(history):
    """Go through a month. The moves of statements bring the employer's payments and their reversals."""
    if not (found := history.pick_row(EMPLOYERS)):
        return
    members = [history.number_of(_join(history, found[0])) for _ in range(3)]
    about = {"by": history.officer("treasurer"), "employer": found[0], "month": compute_month(history.today)}
    history.call("bank.make_deduction_list", **about)
    yield DAY
    rows = [Deduction(member or 0, history.amount()) for member in (*members, 0)]
    listing, (part,) = make_list(rows)
    total = sum(row.amount for row in rows)
    history.call("bank.accept_schedule", **about, total=total, root=listing.root, rows=listing.rows)
    yield history.pick(0, DAY)
    history.call("bank.enter_schedule", **about, part=0, rows=tuple(map(to_value, rows)), proof=part.proof)


@moves.add("close_schedule", weight=0.3)
def close(history):
    if found := history.pick_row(SCHEDULES):
        history.call(
            "bank.close_schedule", by=history.officer("treasurer"), employer=found[0], month=found[1]
        )
