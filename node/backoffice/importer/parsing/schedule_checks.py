"""Check the repayment schedule of a loan against its rate and its maturity date.

No control total covers future interest, so a column of zeros in a schedule would otherwise pass.
"""

from collections.abc import Iterator
from datetime import date
from typing import Final

from node.backoffice.importer.parsing.findings import Choice
from node.backoffice.importer.parsing.instalments import compute_simple_interest, sum_principal
from node.backoffice.importer.parsing.loan_lines import LoanLine
from node.backoffice.importer.parsing.loan_preview import describe_rows
from node.backoffice.importer.parsing.loan_readings import Doubt, ask_about_loan
from node.backoffice.importer.source_data import OldRow, ProductTerms, RepaymentMethod
from node.common.i18n.message import _

INTEREST_FACTOR: Final = 2
"""A schedule is asked about if its interest is this many times more, or less, than its rate can give."""

_AS_SCHEDULED: Final = _("the schedule is right")


def settle_schedule(line: LoanLine, product: ProductTerms, rows: list[OldRow]) -> list[OldRow] | None:
    """Return the open rows that count; None while a question is open, or after a problem."""
    given = line.table.inquiry.given
    if not rows or rows[-1].due <= given.cut_over or line.table.is_provisional:
        return rows
    if line.end and abs(line.period.measure(line.end, rows[-1].due)) > 1:
        text = _("its schedule ends on {last}, but it matures on {end}", last=rows[-1].due, end=line.end)
        choice = Choice("schedule", describe_rows(_AS_SCHEDULED, rows, given))
        if not ask_about_loan(line, Doubt("loan.schedule_end", ("loan.end",), text, {}), [choice]):
            return None
    rate = product.rate_ppm if line.rate_ppm is None else line.rate_ppm
    if not rate or _fits_rate(line, rate, rows):
        return rows
    by_rate = list(_charge_interest(line, rate, line.method or product.method, rows))
    text = _("the interest in its schedule does not fit its rate")
    choices = [
        Choice("schedule", describe_rows(_AS_SCHEDULED, rows, given)),
        Choice("rate", describe_rows(_("calculate future interest from the rate"), by_rate, given)),
    ]
    answer = ask_about_loan(line, Doubt("loan.schedule_interest", ("loan.rate",), text, {}), choices)
    return {"schedule": rows, "rate": by_rate}.get(answer or "")


def _fits_rate(line: LoanLine, rate: int, rows: list[OldRow]) -> bool:
    """Return whether interest lies between that on the falling balance and that on all that was granted."""
    today, last = line.table.inquiry.given.cut_over, rows[-1].due
    coming = [row for row in rows if row.due > today]
    interest = sum(row.interest for row in coming)
    lent_days = sum((row.principal - row.principal_paid) * (row.due - today).days for row in coming)
    if interest * INTEREST_FACTOR < compute_simple_interest(lent_days, rate, 1):
        return False
    if line.rate_ppm is None or not line.granted:
        return True
    start = line.start if line.start and len(rows) == 1 else _find_period_start(line, rows)
    return interest <= INTEREST_FACTOR * compute_simple_interest(line.granted, rate, (last - start).days)


def _find_period_start(line: LoanLine, rows: list[OldRow]) -> date:
    """Return the day from which the first open row bears interest."""
    if len(rows) == 1:
        is_only_row = line.start and rows[0].principal == line.granted
        return line.start if line.start and is_only_row else line.period.add(rows[0].due, -1)
    days = min((rows[1].due - rows[0].due).days, rows[0].due.toordinal() - 1)
    return date.fromordinal(rows[0].due.toordinal() - days)


def _charge_interest(
    line: LoanLine, rate: int, method: RepaymentMethod | None, rows: list[OldRow]
) -> Iterator[OldRow]:
    """Yield the rows with the interest of their days; those that are due stay as they are."""
    balance, since = sum_principal(rows), _find_period_start(line, rows)
    for row in rows:
        lent = line.granted if method is RepaymentMethod.FLAT and line.granted else balance
        interest = max(compute_simple_interest(lent, rate, (row.due - since).days), row.interest_paid)
        yield row._replace(interest=interest) if row.due > line.table.inquiry.given.cut_over else row
        balance, since = balance - row.principal + row.principal_paid, row.due
