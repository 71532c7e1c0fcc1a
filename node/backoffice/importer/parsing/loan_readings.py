"""Check that the terms of a loan describe one loan; where they do not, ask which reading is right.

A reading is the loan's line with some cells left out or understood otherwise. Each is shown with the
instalments that it would give.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import date
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.instalments import Terms, build_rows, compute_simple_interest, is_crumb
from node.backoffice.importer.parsing.loan_columns import METHODS
from node.backoffice.importer.parsing.loan_lines import LoanLine
from node.backoffice.importer.parsing.loan_preview import describe_rows
from node.backoffice.importer.parsing.loan_rows import is_too_long, try_rows
from node.backoffice.importer.parsing.time_units import PERIODS, ask_or_refuse
from node.backoffice.importer.source_data import OldRow, ProductTerms
from node.backoffice.importer.source_data import RepaymentMethod as Method
from node.common.i18n.message import Message, _
from node.common.spreadsheets.dates import add_months, move_to_day

ROUNDING_PPM: Final = 1_000
"""Two amounts agree if they differ by no more than this share, or by one unit of the currency."""

_MILLION: Final = 1_000_000
_MONTH_DAYS: Final = 365.25 / 12
_WITH_INSTALMENTS: Final = (
    Method.EQUAL_PRINCIPAL,
    Method.FLAT,
    Method.EQUAL_INSTALMENT,
    Method.INTEREST_ONLY,
)
_BY_TERMS: Final = _("the term and the rate are right")
_AS_PRINCIPAL: Final = _("the instalment is principal only")

Readings = dict[str, tuple[Message, LoanLine]]


class Doubt(NamedTuple):
    """Cells of a loan that disagree or leave something open, with the readings by their answer."""

    code: str
    fields: tuple[str, ...]
    text: Message
    readings: Readings


def settle_terms(line: LoanLine, product: ProductTerms) -> LoanLine | None:
    """Return a line whose terms agree; None while a question is open, or after a problem."""
    for check in _CHECKS:
        if is_too_long(line, line.count or 0):
            break  # It is refused when its rows are planned.
        found = check(line, product)
        settled = _ask(line, product, found) if isinstance(found, Doubt) else found
        if settled is None:
            return None
        line = settled
    return line


def ask_about_loan(line: LoanLine, doubt: Doubt, choices: list[Choice]) -> str | None:
    """Return the answer to a doubt about one loan."""
    text = _("loan {loan}: {text}", loan=line.number, text=doubt.text)
    finding = Finding(doubt.code, line.place(*doubt.fields), text, facts={"loan": line.number})
    return ask_or_refuse(line.table.inquiry, finding, choices, (line.number, line.granted, line.start))


def _ask(line: LoanLine, product: ProductTerms, doubt: Doubt) -> LoanLine | None:
    choices = [
        Choice(answer, describe_rows(label, rows, line.table.inquiry.given))
        for answer, (label, reading) in doubt.readings.items()
        if (rows := try_rows(reading, product))
    ]
    if not choices:
        return line  # It is repaid, or is refused when its rows are planned.
    answer = ask_about_loan(line, doubt, choices)
    return doubt.readings[answer][1] if answer else None


def _check_grace(line: LoanLine, _product: ProductTerms) -> LoanLine | Doubt:
    if not line.has_grace:
        return line
    text = _("it has a grace period, which only a repayment schedule can describe")
    return Doubt("loan.grace", ("loan.grace",), text, {"terms": (_("ignore the grace period"), line)})


def _follow_due_day(line: LoanLine, product: ProductTerms) -> LoanLine:
    """Keep a fixed due day, if with it the balance leaves the very instalment that the file has due next."""
    for one in _list_on_due_day(line):
        # Rows that are told the next due day begin on it, whatever the balance leaves.
        rows = try_rows(replace(one, due=None, late=None), product)
        if rows and rows[0].due == line.due:
            return one
    return line


def _list_on_due_day(line: LoanLine) -> list[LoanLine]:
    """List a monthly loan on the day of the month of its next instalment, if that is not the disbursement's.

    The first instalment is then one of the first two such days after the disbursement.
    """
    start, due, period = line.start, line.due, line.period
    if not (start and due and line.count and start < due) or line.first or period.days:
        return []
    if period.is_near(add_months(start, round((due - start).days / _MONTH_DAYS)), due):
        return []
    skipped = (move_to_day(start, due.day) <= start) + period.months - 1
    firsts = [move_to_day(add_months(start, skipped + later), due.day) for later in (0, 1)]
    return [replace(line, first=first, due_day=due.day) for first in firsts if first <= due]


def _check_maturity(line: LoanLine, _product: ProductTerms) -> LoanLine | Doubt:
    """Compare the term with the maturity date."""
    last, count = line.find_last_day(), line.count
    if not (count and last and line.end) or line.period.is_near(last, line.end):
        return line
    readings: Readings = {
        "term": (_("the term is right"), replace(line, end=None)),
        "maturity": (_("the maturity date is right"), _count_until(line, line.end)),
    }
    for answer, (period, label) in PERIODS.items():
        other = replace(line, period=period)
        if not is_too_long(other, count) and period.is_near(other.find_last_day() or last, line.end):
            readings[answer] = _("instalments are {period} apart", period=label), other
    text = _("its term ends on {last}, but it matures on {end}", last=last, end=line.end)
    return Doubt("loan.maturity", ("loan.end",), text, readings)


def _check_missing_term(line: LoanLine, product: ProductTerms) -> LoanLine | Doubt:
    """Find the number of instalments of a loan that has only a last day."""
    has_amount = line.instalment or line.payment
    end, method = line.end or (None if has_amount else line.due), line.method or product.method
    if (
        line.count
        or not end
        or line.method is Method.BULLET
        or (has_amount and not (line.start or line.first))
    ):
        return line
    if not (line.end or line.start or _get_rate(line, product)):
        return line  # Savings groups note only what is owed, and by which day.
    counted = _count_until(line if line.end else replace(line, due=None), end)
    if counted.count == 1 or (line.end and method is Method.BULLET and not has_amount):
        return line
    last = counted.find_last_day()
    if line.end and (line.method or has_amount) and last and line.period.is_near(last, end):
        return counted
    readings: Readings = {
        one.value: (METHODS[one], replace(counted, method=one))
        for one in ((line.method,) if line.method else _WITH_INSTALMENTS)
    }
    readings[Method.BULLET.value] = (
        METHODS[Method.BULLET],
        replace(line, method=Method.BULLET, payment=None, instalment=None),
    )
    text = _("no number of instalments is given; how is it repaid until {end}?", end=end)
    return Doubt("loan.no_term", ("loan.end", "loan.due"), text, readings)


def _count_until(line: LoanLine, end: date) -> LoanLine:
    """Return a line with as many instalments as there are periods until a day."""
    period, anchor = line.period, line.first or line.start
    if anchor:
        return replace(line, end=end, count=max(round(period.measure(anchor, end)) + bool(line.first), 1))
    if line.due:
        return replace(line, end=end, count=max(round(period.measure(line.due, end)), 0) + 1)
    count = max(int(period.measure(line.table.inquiry.given.cut_over, end)), 0) + 1
    return replace(line, end=end, count=count, due=period.add(end, 1 - count), has_own_due=False)


def _check_principal_part(line: LoanLine, _product: ProductTerms) -> LoanLine | Doubt:
    """Compare the principal of one instalment with the term."""
    part, count, granted = line.instalment, line.count, line.granted
    if (
        not (part and count and granted)
        or -(-granted // part) == count
        or _agree(line, part, granted // count)
    ):
        return line
    readings: Readings = {
        "terms": (_BY_TERMS, replace(line, instalment=None)),
        "principal": (_AS_PRINCIPAL, replace(line, count=None, end=None)),
    }
    return _doubt_instalment(line, part, readings)


def _check_payment(line: LoanLine, product: ProductTerms) -> LoanLine | Doubt:
    """Decide whether an instalment includes interest, and compare it with the other terms."""
    payment, method = line.payment, line.method or product.method
    if not payment:
        return line
    if line.method is Method.BULLET or (line.instalment and not line.count):
        return replace(line, payment=None)
    endless = replace(line, count=None, end=None) if line.count else line
    as_principal = replace(endless, payment=None, instalment=payment)
    readings: Readings = {}
    if line.count and line.granted:
        fits = list(_list_fits(line, product))
        if fitting := next((one for one in fits if one.method is method), None):
            return fitting
        if len(fits) == 1 and not line.method:
            return fits[0]
        readings = _list_corrections(line, product, fits)
    elif not _get_rate(line, product):
        return as_principal
    elif line.method in (Method.EQUAL_INSTALMENT, Method.INTEREST_ONLY) and try_rows(line, product):
        return line
    for answer, one in (("total", Method.EQUAL_INSTALMENT), ("total flat", Method.FLAT)):
        label = _("the instalment includes interest ({method})", method=METHODS[one])
        readings[answer] = label, replace(endless, method=one, instalment=None)
    return _doubt_instalment(line, payment, readings | {"principal": (_AS_PRINCIPAL, as_principal)})


def _list_corrections(line: LoanLine, product: ProductTerms, fits: list[LoanLine]) -> Readings:
    """Return the readings that keep the term: with another method or rate, or without the instalment."""
    readings: Readings = {one.method.value: (METHODS[one.method], one) for one in fits if one.method}
    for answer, (period, label) in PERIODS.items() if line.rate_ppm and not fits else ():
        other = replace(line, rate_ppm=period.annualise(line.rate_ppm or 0))
        if fit := next(
            (one for one in _list_fits(other, product) if line.method in (None, one.method)), None
        ):
            readings[f"rate per {answer}"] = _("the rate is for {period}", period=label), fit
    readings["terms"] = _BY_TERMS, replace(line, payment=None)
    if (total := (line.payment or 0) * (line.count or 0)) >= (line.granted or 0):
        label = _("the instalment and the term are right, with flat interest")
        readings["instalment"] = label, replace(line, payment=None, repayable=total, rate_ppm=None)
    return readings


def _list_fits(line: LoanLine, product: ProductTerms) -> Iterator[LoanLine]:
    """Yield the line with each method under which its instalment follows from its amount, rate and term."""
    payment, rate = line.payment or 0, _get_rate(line, product)
    if line.repayable and _agree(line, payment, line.repayable // (line.count or 1)) and not rate:
        yield replace(line, payment=None, method=line.method or Method.FLAT)
        return
    for method in _WITH_INSTALMENTS if rate else (line.method or product.method or Method.EQUAL_PRINCIPAL,):
        rows = _build_whole(line, rate, method)
        is_level = method is Method.EQUAL_INSTALMENT
        amounts = [
            row.principal + row.interest for row in (rows if method is Method.EQUAL_PRINCIPAL else rows[:1])
        ]
        if any(_agree(line, payment, one) for one in amounts + ([] if is_level else [rows[0].principal])):
            yield replace(line, method=method, payment=payment if is_level else None)


def _doubt_instalment(line: LoanLine, amount: int, readings: Readings) -> Doubt:
    text = _(
        "its other terms do not explain the instalment of {amount}; which reading is right?",
        amount=line.table.inquiry.money(amount),
    )
    return Doubt("loan.instalment", ("loan.payment", "loan.instalment"), text, readings)


def _check_repayable(line: LoanLine, _product: ProductTerms) -> LoanLine | Doubt:
    """Compare the total repayable with the rate, which may also be one for the whole term."""
    rate, granted, total = line.rate_ppm, line.granted, line.repayable
    if not (rate and granted and total):
        return line
    interests = [granted * rate // _MILLION]
    if line.start and (end := line.end or line.find_last_day() or line.due):
        interests.append(compute_simple_interest(granted, rate, (end - line.start).days))
    elif not line.count:
        return line
    for method in ((line.method,) if line.method else _WITH_INSTALMENTS) if line.count else ():
        interest = sum(row.interest for row in _build_whole(line, rate, method))
        if method is not Method.BULLET and _agree(line, total, granted + interest):
            return replace(line, method=method, repayable=total if total == granted + interest else None)
    if any(_agree(line, total, granted + interest) for interest in interests):
        return line
    readings: Readings = {
        "repayable": (_("the total repayable is right"), replace(line, rate_ppm=None)),
        "terms": (_BY_TERMS, replace(line, repayable=None)),
    }
    text = _("its total repayable does not follow from its rate and term")
    return Doubt("loan.repayable", ("loan.repayable",), text, readings)


def _check_due_day(line: LoanLine, product: ProductTerms) -> LoanLine | Doubt:
    """Compare the next due day, or the days overdue, with the first instalment that the balance leaves."""
    today = line.table.inquiry.given.cut_over
    said = line.find_first_unpaid() or (today if line.late == 0 else None)
    if not (said and line.has_own_due and line.count and (line.start or line.first or line.end)):
        return line
    unsaid = replace(line, due=None, late=None)
    rows = try_rows(unsaid, product)
    if not rows or (len(rows) == 1 and line.late is not None and not line.due):
        return line
    first = rows[1].due if len(rows) > 1 and is_crumb(rows[0]) and said > rows[0].due else rows[0].due
    gap = line.period.measure(first, said)
    if said == line.due:
        is_agreed = line.period.is_near(first, said) or abs(gap) < 0.5
    else:  # Systems count days overdue in different ways, and a loan that is paid ahead has none.
        is_agreed = gap < 1.5 and (gap > -1.5 or not line.late)
    as_said = next(iter(_list_on_due_day(line)), line)
    if is_agreed:
        return as_said
    readings: Readings = {
        "next": (_("the file is right about what is due next"), as_said),
        "balance": (_("the balance and the term are right"), unsaid),
    }
    if line.due and line.period.is_near(line.due, rows[-1].due):
        last = _("the due date is that of the last instalment"), replace(line, due=None)
        readings = {"last": last, "next": readings["next"]}
    text = _(
        "by its balance and term the first unpaid instalment is that of {first}, but the file points to "
        "{said}",
        first=first,
        said=said,
    )
    return Doubt("loan.due_day", ("loan.due", "loan.late"), text, readings)


def _get_rate(line: LoanLine, product: ProductTerms) -> int:
    return product.rate_ppm if line.rate_ppm is None else line.rate_ppm


def _build_whole(line: LoanLine, rate_ppm: int, method: Method) -> list[OldRow]:
    """Return the amounts of all instalments as granted; their days do not matter."""
    granted = line.granted or 0
    return build_rows(Terms(granted, rate_ppm, method, line.period), granted, [date.min] * (line.count or 1))


def _agree(line: LoanLine, one: int, other: int) -> bool:
    unit: int = 10**line.table.inquiry.given.decimals
    return abs(one - other) <= max(unit, other * ROUNDING_PPM // _MILLION)


_CHECKS: Final[tuple[Callable[[LoanLine, ProductTerms], LoanLine | Doubt], ...]] = (
    _check_grace,
    _follow_due_day,
    _check_maturity,
    _check_missing_term,
    _check_principal_part,
    _check_payment,
    _check_repayable,
    _check_due_day,
)
