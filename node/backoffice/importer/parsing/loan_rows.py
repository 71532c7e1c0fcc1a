"""Decide the open instalments of a loan without a schedule: from its next due day, else from its terms.

They always give the balance of the file to the unit.
"""

from collections.abc import Callable
from dataclasses import replace
from datetime import date
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.instalments import (
    Terms,
    build_rows,
    compute_simple_interest,
    count_down,
    count_payments,
    is_barely_paid,
    is_crumb,
    list_due_days,
    pay_amount,
    pay_principal,
    sum_principal,
)
from node.backoffice.importer.parsing.loan_lines import YEARS_MAX, LoanLine
from node.backoffice.importer.source_data import OldRow, ProductTerms
from node.backoffice.importer.source_data import RepaymentMethod as Method
from node.common.i18n.message import Message, _
from node.common.spreadsheets.dates import move_to_day
from protocol.finance.schedule import ROWS_MAX

NO_TERMS: Final = "loan.no_terms"
SPREAD: Final = "loan.spread"
METHOD_TAKEN: Final = "loan.method"

_WITH_INTEREST: Final = "with interest"
_USUAL_METHODS: Final = (Method.EQUAL_PRINCIPAL, Method.FLAT, Method.EQUAL_INSTALMENT)


class Planned(NamedTuple):
    """Open rows; `claims_interest` if the files themselves say what was paid of their interest."""

    rows: list[OldRow]
    method: Method | None = None
    claims_interest: bool = False


def plan_rows(line: LoanLine, product: ProductTerms, tell: Callable[[str], None]) -> Planned | None:
    """Return the open rows of a loan without a schedule; None after a problem or an open question.

    Args:
        tell: is given the code of a note about this loan.
    """
    return _Planner(line, product, tell).plan()


def try_rows(line: LoanLine, product: ProductTerms) -> list[OldRow]:
    """Return the open rows that a line would give with its balance, if any; record nothing."""
    planned = _Planner(line, product, lambda _code: None, is_trial=True).plan()
    return planned.rows if planned else []


def is_too_long(line: LoanLine, count: int) -> bool:
    """Return whether so many instalments of a loan last longer than a loan can."""
    parts, whole_year = line.period.share_of_year
    return count * parts > YEARS_MAX * whole_year


def refuse_loan(line: LoanLine, code: str, fields: tuple[str, ...], text: Message, **facts: object) -> None:
    """Record a problem of a loan at the cell of the first of some fields."""
    text = _("loan {loan}: {text}", loan=line.number, text=text)
    line.table.inquiry.refuse(code, line.place(*fields), text, "", loan=line.number, **facts)


def refuse_over(line: LoanLine, balance: int) -> None:
    """Record that more is out than was granted."""
    money = line.table.inquiry.money
    text = _(
        "the outstanding principal of {balance} exceeds the {granted} granted",
        balance=money(balance),
        granted=money(line.granted or 0),
    )
    refuse_loan(line, "loan.over", ("loan.principal",), text, balance=balance, granted=line.granted)


class _Planner:
    def __init__(
        self, line: LoanLine, product: ProductTerms, tell: Callable[[str], None], *, is_trial: bool = False
    ) -> None:
        self._is_trial = is_trial
        self._line, self._tell, self._inquiry = line, tell, line.table.inquiry
        self._today = self._inquiry.given.cut_over
        self._balance = line.principal
        if self._balance is None and line.principal_paid is not None:
            self._balance = max((line.granted or 0) - line.principal_paid, 0)
        self._granted = line.granted or self._balance or 0
        rate = product.rate_ppm if line.rate_ppm is None else line.rate_ppm
        self._terms = Terms(
            self._granted, rate, line.method or product.method or Method.EQUAL_PRINCIPAL, line.period
        )
        self._is_method_said = bool(line.method or product.method)

    def plan(self) -> Planned | None:
        line, balance = self._line, self._balance
        count = self._count_rows()
        left = balance if balance and line.due and balance <= self._granted else 0
        by_payment = line.payment if not (line.count and line.granted) else None
        if left and line.instalment:
            count = -(-left // line.instalment)
        elif left and by_payment:
            count = count_payments(self._terms, left, by_payment, ROWS_MAX)
        if count > ROWS_MAX or is_too_long(line, max(count, line.count or 0)):
            text = _("more than {most} instalments, or {years} years", most=ROWS_MAX, years=YEARS_MAX)
            if not self._is_trial:
                refuse_loan(line, "loan.terms", ("loan.rows", "loan.instalment", "loan.payment"), text)
            return None
        if left and line.due and (line.instalment or by_payment):
            first = min(line.due, line.find_first_unpaid() or line.due)
            if line.instalment:
                return Planned(count_down(self._terms, left, line.instalment, first), line.method)
            days = list_due_days(first, line.period, 0, count)
            return Planned(build_rows(self._terms, left, days, by_payment), line.method)
        whole = self._build_whole(count)
        if balance is None:
            return Planned(pay_amount(whole, line.repaid or 0), self._get_method(), line.repaid is not None)
        return self._settle(whole, balance)

    def _get_method(self) -> Method | None:
        return self._terms.method if self._is_method_said else None

    def _count_rows(self) -> int:
        """Return the number of instalments at the beginning; 0: all is due at once."""
        line = self._line
        if line.method is Method.BULLET or (self._terms.method is Method.BULLET and not line.instalment):
            return 0
        if line.count:
            return line.count
        if line.instalment:
            return -(-self._granted // line.instalment)
        if line.payment:
            return count_payments(self._terms, self._granted, line.payment, ROWS_MAX)
        return 0

    def _list_days(self, count: int) -> tuple[date, ...]:
        line = self._line
        if line.first:
            days = list_due_days(line.first, line.period, 0, count)
            return tuple(move_to_day(day, line.due_day) for day in days) if line.due_day else days
        if line.start:
            return list_due_days(line.start, line.period, 1, count)
        if line.end:
            return list_due_days(line.end, line.period, 1 - count, count)
        share = self._granted // count or 1
        paid = (self._granted - (self._balance or self._granted)) // share
        return list_due_days(
            line.find_first_unpaid() or self._take_a_day(), line.period, -max(paid, 0), count
        )

    def _take_a_day(self) -> date:
        self._tell(NO_TERMS)
        return self._line.period.add(self._today, 1)

    def _build_whole(self, count: int) -> list[OldRow]:
        """Return all rows of the loan, as it was granted."""
        line, terms = self._line, self._terms
        if not count:
            ends = line.start and line.count and line.period.add(line.start, line.count)
            due = line.end or line.due or ends or line.find_first_unpaid() or self._take_a_day()
            lent = (
                self._granted
                if terms.method is Method.FLAT
                else min(self._balance or self._granted, self._granted)
            )
            interest = compute_simple_interest(
                lent, terms.rate_ppm, (due - (line.start or min(due, self._today))).days
            )
            if line.repayable and line.repayable >= self._granted:
                interest = line.repayable - self._granted
            return [OldRow(due, self._granted, interest)]
        days = self._list_days(count)
        if not self._is_method_said:
            self._tell(METHOD_TAKEN)
        for method in (terms.method,) if self._is_method_said else _USUAL_METHODS:
            rows = build_rows(replace(terms, method=method), self._granted, days, line.payment)
            if (self._is_method_said and not line.repayable) or self._is_explained(rows):
                self._terms = replace(terms, method=method)
                return rows
        if line.repayable and line.repayable >= self._granted > 0:
            return self._build_flat(line.repayable - self._granted, days)
        return build_rows(terms, self._granted, days)

    def _build_flat(self, interest: int, days: tuple[date, ...]) -> list[OldRow]:
        """Return rows that share so much interest evenly, whatever the rate says."""
        parts, whole = self._line.period.share_of_year
        rate = interest * whole * 1_000_000 // (self._granted * parts * len(days))
        self._terms = replace(self._terms, rate_ppm=rate, method=Method.FLAT)
        each, rest = divmod(interest, len(days))
        rows = build_rows(self._terms, self._granted, days)
        return [row._replace(interest=each + (rest if row is rows[-1] else 0)) for row in rows]

    def _is_explained(self, whole: list[OldRow]) -> bool:
        """Return whether these rows lead to the figures of the file."""
        line, balance = self._line, self._balance
        if line.repayable:
            return sum(row.principal + row.interest for row in whole) == line.repayable
        if line.repaid is not None and balance is not None and line.repaid != self._granted - balance:
            left = pay_amount(whole, line.repaid)
            return balance in (sum_principal(left), _sum_open(left))
        if balance is None:
            return not any(row.interest_paid for row in pay_amount(whole, line.repaid or 0)[:1])
        return self._is_whole_rows(whole, balance) or self._holds_interest(whole, balance)

    def _is_whole_rows(self, whole: list[OldRow], balance: int) -> bool:
        left = pay_principal(whole, self._granted - balance, self._today) if balance <= self._granted else []
        return bool(left) and not left[0].principal_paid

    def _holds_interest(self, whole: list[OldRow], balance: int) -> bool:
        """Return whether a balance is what whole instalments with their interest leave."""
        total = _sum_open(whole)
        left = pay_amount(whole, total - balance) if self._granted < total >= balance else []
        return bool(left) and not left[0].interest_paid and not left[0].principal_paid

    def _settle(self, whole: list[OldRow], balance: int) -> Planned | None:
        """Return what is open of all rows; ask where terms and balance disagree."""
        line, total = self._line, _sum_open(whole)
        by_terms = pay_amount(whole, line.repaid) if line.repaid is not None else None
        if by_terms is not None and sum_principal(by_terms) == balance:
            return Planned(self._begin_as_said(by_terms, whole), self._get_method(), True)
        if by_terms is None:
            may_hold = self._holds_interest(whole, balance) and not self._is_whole_rows(whole, balance)
            is_doubtful = may_hold or (line.repayable is not None and self._granted < balance <= total)
        else:
            may_hold = _sum_open(by_terms) == balance
            is_doubtful = line.repaid != self._granted - balance and (may_hold or balance <= self._granted)
        answer = self._ask(balance, total, by_terms) if is_doubtful and not self._is_trial else "balance"
        if answer == "terms":
            return Planned(
                by_terms or [row for row in whole if row.due > self._today], self._get_method(), True
            )
        if answer == _WITH_INTEREST:
            return Planned(pay_amount(whole, total - balance), self._get_method(), True)
        if answer is None:
            return None
        if balance > self._granted:
            if not self._is_trial:
                refuse_over(line, balance)
            return None
        if by_terms and is_doubtful:
            return Planned(self._spread(by_terms, balance), self._get_method(), True)
        left = pay_principal(whole, self._granted - balance, self._today)
        if len(whole) == 1 and left:
            left = [left[0]._replace(interest_paid=0)]
        elif left and is_barely_paid(left[0]):
            left = build_rows(self._terms, balance, [row.due for row in left], line.payment)
        elif len(left) > 1 and is_crumb(left[0]) and left[0].due != line.find_first_unpaid():
            left = build_rows(self._terms, balance, [row.due for row in left[1:]], line.payment)
        return Planned(self._begin_as_said(left, whole), self._get_method())

    def _ask(self, balance: int, total: int, by_terms: list[OldRow] | None) -> object:
        line, money = self._line, self._inquiry.money
        text = _(
            "loan {loan}: the balance calculated from its terms differs from {balance}; which should be "
            "used?",
            loan=line.number,
            balance=money(balance),
        )
        choices = [
            Choice(
                "balance",
                _("the balance in the file; the difference is spread over future instalments"),
            )
        ]
        if by_terms is not None:
            choices.append(
                Choice(
                    "terms",
                    _("the balance from the terms: {sum}", sum=money(sum_principal(by_terms))),
                )
            )
        elif line.start:
            choices.append(
                Choice(
                    "terms",
                    _("the balance from the terms, with nothing overdue"),
                )
            )
        if balance <= total > self._granted:
            meant = _("the balance includes unearned interest")
            choices.append(Choice(_WITH_INTEREST, meant))
        finding = Finding(
            "loan.balance",
            line.place("loan.principal"),
            text,
            facts={"loan": line.number, "balance": balance},
        )
        return self._inquiry.ask(finding, choices, (line.number, line.granted, line.start), value=balance)

    def _spread(self, rows: list[OldRow], balance: int) -> list[OldRow]:
        """Return rows with another balance: those that are due stay, and those to come share the rest."""
        due = [row for row in rows if row.due <= self._today]
        days, rest = [row.due for row in rows[len(due) :]], balance - sum_principal(due)
        if rest < 0 or not days:
            return build_rows(self._terms, balance, [row.due for row in rows])
        return [*due, *build_rows(self._terms, rest, days)]

    def _begin_as_said(self, rows: list[OldRow], whole: list[OldRow]) -> list[OldRow]:
        """Return rows that are as late as the file says, where it says so."""
        first, balance = self._line.find_first_unpaid(), sum_principal(rows)
        if not rows or rows[0].due == first:
            return rows
        if first is None:
            if rows[0].due >= self._today or self._line.late != 0:
                return rows
            days = [row.due for row in rows if row.due >= self._today]
        else:
            days = [first, *(row.due for row in whole if self._line.period.measure(first, row.due) > 0.5)]
            if len(rows) == 1 and self._line.late:
                return [rows[0]._replace(due=first)] if rows[0].due <= self._today else rows
        self._tell(SPREAD)
        return build_rows(self._terms, balance, days or [self._today])


def _sum_open(rows: list[OldRow]) -> int:
    return sum(row.principal + row.interest - row.principal_paid - row.interest_paid for row in rows)
