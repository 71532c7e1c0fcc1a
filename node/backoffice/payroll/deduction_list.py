"""A deduction list as the table that the employer gets."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from node.backoffice.payroll.months import format_month
from node.backoffice.payroll.staff_numbers import Employee, group_by_staff_number
from node.client.exports.report_table import Cell, Figure, Table, make_columns
from node.common.i18n.message import _
from protocol.contracts.allocation import Target
from protocol.contracts.bank.payroll_records import LIST_ROWS, ListRow
from protocol.vm.view import View

_COLUMNS: Final = make_columns(
    staff_number=_("Staff number", "column of a deduction list"),
    name=_("Name", "column of a deduction list"),
    loans=_("Loans", "column of a deduction list"),
    savings=_("Savings", "column of a deduction list"),
    shares=_("Shares", "column of a deduction list"),
    total=_("Total", "column of a deduction list"),
)


class Asked(NamedTuple):
    """What a list asks of one member."""

    loans: int
    savings: int
    shares: int


def read_list_page(view: View, employer: int, month: int, day: int, after: int) -> dict[int, Asked]:
    """Return what the list that was made on a day asks of the next members after one; at last, nothing."""
    rows = LIST_ROWS.page_rows(view, employer, month, day, after=(after,))
    return {key[-1]: _sum_row(row) for key, row in rows}


def _sum_row(row: ListRow) -> Asked:
    targets = (Target.LOAN, Target.SAVINGS, Target.SHARES)
    return Asked(*[sum(part.amount for part in row.asked if part.target == one) for one in targets])


def tabulate_list(month: int, asked: dict[int, Asked], employees: Iterable[Employee], decimals: int) -> Table:
    """Return a list with a row for each employee, in their order."""
    rows = list[list[Cell]]()
    for one in employees:
        amounts = (*asked[one.member], sum(asked[one.member]))
        rows.append([one.staff_number, one.name, *[Figure(amount, decimals) for amount in amounts]])
    return Table(format_month(month), _COLUMNS, rows)


def list_unmatchable(employees: list[Employee]) -> list[int]:
    """List the members whom no row of a schedule would find: they have no staff number, or share one."""
    groups = group_by_staff_number(employees).values()
    unique = {group[0].member for group in groups if len(group) == 1}
    return [one.member for one in employees if one.member not in unique]
