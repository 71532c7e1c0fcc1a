"""Turn an employer's deductions into the rows that officers approve, and compare them with the list.

The rows are in the order of the members, so that any copy of a schedule gives the same root, however it is
sorted or saved.
"""

from collections.abc import Iterator
from typing import Literal, NamedTuple, TypeAlias

from node.backoffice.directory.search import compare_names
from node.backoffice.payroll import schedule_file
from node.backoffice.payroll.deduction_list import Asked
from node.backoffice.payroll.staff_numbers import Employee, fold_staff_number, group_by_staff_number
from protocol.contracts.bank.payroll_records import Deduction

FindingKind: TypeAlias = Literal["unknown", "ambiguous", "name", "absent", "short", "excess"]
_ORDER: tuple[FindingKind, ...] = ("unknown", "ambiguous", "name", "absent", "short", "excess")


class Finding(NamedTuple):
    """A row that differs from the list, or is missing.

    Args:
        kind: `ambiguous`: several members have given its staff number; `name`: the employer has another name
            for it than the directory.
        name: in the directory.
        name_in_file: as the employer writes it.
    """

    kind: FindingKind
    member: int | None
    staff_number: str
    name: str
    name_in_file: str
    asked: int
    deducted: int


class Remittance(NamedTuple):
    """A schedule's rows, and its findings with the gravest first."""

    rows: list[Deduction]
    findings: list[Finding]


def match_schedule(
    deductions: list[schedule_file.Deduction], asked: dict[int, Asked], employees: list[Employee]
) -> Remittance:
    """Find the member of each deduction by its staff number alone."""
    groups, rows, findings = group_by_staff_number(employees), list[Deduction](), list[Finding]()
    for one in deductions:
        group = groups.get(fold_staff_number(one.staff_number), [])
        if len(group) == 1:
            rows.append(Deduction(group[0].member, one.amount))
            findings += _compare(group[0], one, sum(asked.get(group[0].member, ())))
        else:
            rows.append(Deduction(0, one.amount))
            kind: FindingKind = "ambiguous" if group else "unknown"
            findings.append(Finding(kind, None, one.staff_number, "", one.name, 0, one.amount))
    present = {row.member for row in rows}
    findings += [
        Finding("absent", one.member, one.staff_number, one.name, "", sum(asked[one.member]), 0)
        for one in employees
        if one.member in asked and one.member not in present
    ]
    rows.sort(key=lambda row: (not row.member, row.member, row.amount))
    return Remittance(rows, sorted(findings, key=lambda one: _ORDER.index(one.kind)))


def _compare(employee: Employee, row: schedule_file.Deduction, asked: int) -> Iterator[Finding]:
    facts = (employee.member, employee.staff_number, employee.name, row.name, asked, row.amount)
    if compare_names(employee.name, row.name) is False:
        yield Finding("name", *facts)
    if row.amount != asked:
        yield Finding("short" if row.amount < asked else "excess", *facts)
