"""The running loans of all loan books, each checked against its terms and its schedule."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from node.backoffice.importer.parsing.column_fields import Kind
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.instalments import (
    defer_interest,
    fit_interest,
    pay_principal,
    sum_interest_due,
    sum_principal,
)
from node.backoffice.importer.parsing.loan_lines import LoanLine, Schedules, read_lines, spell_loan
from node.backoffice.importer.parsing.loan_readings import settle_terms
from node.backoffice.importer.parsing.loan_rows import (
    METHOD_TAKEN,
    NO_TERMS,
    SPREAD,
    Planned,
    plan_rows,
    refuse_loan,
    refuse_over,
)
from node.backoffice.importer.parsing.member_list import Person, Register
from node.backoffice.importer.parsing.product_names import read_products
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.schedule_checks import settle_schedule
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldCollateral, OldGuarantee, OldLoan, OldRow, ProductTerms
from node.common.i18n.message import Message, _
from protocol.finance.schedule import ROWS_MAX

_NO_START: Final = "loan.no_start"
_NO_RATE: Final = "loan.no_rate"
_NOT_DUE: Final = "loan.not_due"
_NO_PRODUCT: Final = ProductTerms("", 0)
_NOTES: Final = {
    NO_TERMS: _("no due date is given: the next one is assumed to be one period after the cut-over day"),
    SPREAD: _("the balance is spread over the remaining instalments, with the arrears shown in the file"),
    METHOD_TAKEN: _(
        "no repayment method is given: the one that fits the balance is assumed, otherwise equal principal"
    ),
    _NO_START: _(
        "no disbursement date is given: it is assumed to be one period before the first unpaid instalment"
    ),
    _NO_RATE: _("no interest rate is known: future instalments carry no interest"),
    _NOT_DUE: _("interest is owed although no instalment is due: it falls due with the next instalment"),
}


@dataclass(slots=True, eq=False)
class Loan:
    """A loan while the tables are read. Principal and interest are those of the file, also without rows."""

    line: LoanLine
    member: Person | None
    principal: int = 0
    interest: int = 0
    read: OldLoan | None = None
    guarantees: Counter[str] = field(default_factory=Counter)
    collateral: list[OldCollateral] = field(default_factory=list)

    def freeze(self) -> OldLoan | None:
        """Return the loan of the books, if its rows are known."""
        guarantees = tuple(OldGuarantee(number, amount or None) for number, amount in self.guarantees.items())
        return self.read and replace(self.read, guarantees=guarantees, collateral=tuple(self.collateral))


class LoanBook:
    """All loans.

    Attributes:
        running: by their spelled number.
        closed: spelled numbers of those that were skipped.
        of_row: for each table, the loan of each row; a row may only add a guarantor to the loan above it.
    """

    def __init__(self, inquiry: Findings, register: Register, schedules: Sequence[Table]) -> None:
        self.running: dict[str, Loan] = {}
        self.closed: set[str] = set()
        self.of_row: dict[Table, list[Loan | None]] = {}
        self._inquiry, self._register, self._schedules = inquiry, register, Schedules(schedules)
        self._today = inquiry.given.cut_over
        self._told: dict[str, list[int]] = defaultdict(list)
        self._unclaimed: list[tuple[Loan, int]] = []

    def add(self, table: Table, people: Sequence[Person | None] | None, *, may_add: bool) -> None:
        """Read a loan book.

        Args:
            people: of its rows, where they are known already.
            may_add: a borrower who is not known is a new member.
        """
        lines = list(read_lines(table))
        wanted = [self._is_loan(line) for line in lines]
        if people is None:
            people = self._register.match(table, may_add=may_add, wanted=wanted)
            self._register.number_new_members(table, people)
        names = self._inquiry.given.loan_products
        products = read_products(table, "loan.product", "loan.principal", names, wanted)
        self._name_loans([line for line in lines if wanted[line.at]], people)
        loans: list[Loan | None] = []
        for line, person in zip(lines, people, strict=True):
            if wanted[line.at]:
                loans.append(self._add_loan(line, person, products[line.at] or ""))
            elif line.number:
                loans.append(self.running.get(spell_loan(line.number)))
            else:
                loans.append(loans[-1] if loans and table.kind is Kind.LOANS and not line.granted else None)
        self.of_row[table] = loans
        self._ask_unclaimed(table)
        for code, positions in self._told.items():
            self._inquiry.note(code, table.place(None, *positions), _NOTES[code])
        self._told.clear()

    def check_schedules(self) -> None:
        """Refuse open instalments of loans that no book has."""
        for table, at in self._schedules.list_left():
            self.refuse_unknown(table, at)

    def refuse_unknown(self, table: Table, at: int) -> None:
        """Refuse a row that belongs to no running loan."""
        column = table.find("loan.number")
        if not self._inquiry.has_gaps and not self._inquiry.is_undecided:
            text = _("the loan book has no such outstanding loan")
            self._inquiry.refuse(
                "loan.unknown", table.place(column, at), text, table.format_cell(column, at) if column else ""
            )

    def _is_loan(self, line: LoanLine) -> bool:
        """Return whether a row has a running loan; list those that are over or have not begun."""
        is_owed = bool(line.principal or line.interest or line.penalty) or line.at in line.table.faulty
        if line.status == "not_paid_out":
            self._skip(line, "not paid out", _("not disbursed"))
        elif is_owed or (line.granted and line.principal is None and line.status != "repaid"):
            return True
        elif line.granted:
            self._skip(line, "repaid", _("repaid"))
        return False

    def _skip(self, line: LoanLine, why: str, text: Message) -> None:
        self.closed.add(spell_loan(line.number))
        self._inquiry.skip(why, line.table.place(None, line.at), text, line.number, loan=line.number)

    def _name_loans(self, lines: list[LoanLine], people: Sequence[Person | None]) -> None:
        """Name a loan without a number after its member; so too where each member's loans count from 1."""
        owners = {line.at: person.number if (person := people[line.at]) else "?" for line in lines}
        pairs = {(line.number, owners[line.at]) for line in lines if line.number}
        are_suffixes = len({number for number, _ in pairs}) < len(pairs) and all(
            number.isdigit() and len(number) <= 4 for number, _ in pairs
        )
        counts: Counter[str] = Counter()
        for line in lines:
            if not line.number:
                while not line.number or spell_loan(line.number) in self.running:
                    counts[owner := owners[line.at]] += 1
                    line.number = owner if counts[owner] == 1 else f"{owner}-{counts[owner]}"
            elif are_suffixes:
                line.number = f"{owners[line.at]}-{line.number}"

    def _add_loan(self, line: LoanLine, person: Person | None, product: str) -> Loan | None:
        key = spell_loan(line.number)
        if first := self.running.get(key):
            if first.member is not person or (first.line.granted, first.line.principal) != (
                line.granted,
                line.principal,
            ):
                text = _("another loan has this number")
                refuse_loan(line, "loan.twice", ("loan.number",), text)
                self._inquiry.unsure.add("loans")
            return first
        loan = self.running[key] = Loan(line, person, line.principal or 0, line.interest or 0)
        schedule = self._schedules.take(line.number)
        planned = None
        if line.at not in line.table.faulty and key not in self._schedules.faulty and self._check_terms(line):
            terms = next((one for one in self._inquiry.given.loan_terms if one.product == product), None)
            if schedule is None:
                line, planned = self._plan(line, terms)
                loan.line = line
            elif planned := self._check_schedule(line, schedule):
                rows = settle_schedule(line, terms or _NO_PRODUCT, planned.rows)
                planned = None if rows is None else planned._replace(rows=rows)
        if planned is None:
            if line.principal is None or (line.interest is None and (schedule or line.repaid is not None)):
                self._inquiry.unsure.add("loans")
        elif planned.rows or line.interest or line.penalty:
            self._complete(loan, product, planned)
        else:
            del self.running[key]
            self._skip(line, "repaid", _("repaid"))
            return None
        return loan

    def _plan(self, line: LoanLine, terms: ProductTerms | None) -> tuple[LoanLine, Planned | None]:
        """Return the line as it was understood, and the rows of a loan that has no schedule."""
        inquiry, product = self._inquiry, terms or _NO_PRODUCT
        if line.table.is_provisional or not (settled := settle_terms(line, product)):
            return line, None
        asked = len(inquiry.questions)
        planned = plan_rows(settled, product, partial(self._tell, line))
        if line.rate_ppm is None and not terms and not settled.repayable:
            self._tell(line, _NO_RATE)
        if len(inquiry.questions) > asked:  # Its balance may turn out another one.
            inquiry.unsure.add("loans")
        return settled, planned

    def _ask_unclaimed(self, table: Table) -> None:
        """Ask whether members owe the interest of overdue instalments, which cash-basis books do not show."""
        unclaimed, self._unclaimed = self._unclaimed, []
        if not unclaimed:
            return
        total = sum(interest for _loan, interest in unclaimed)
        text = _(
            "overdue instalments carry {total} of interest, but the file shows no interest due; is it still "
            "owed?",
            total=self._inquiry.money(total),
        )
        choices = [
            Choice("claim", _("yes: add it to each loan's next instalment")),
            Choice("forgive", _("no: it is forgiven")),
        ]
        place = table.place(None, *(loan.line.at for loan, _interest in unclaimed))
        finding = Finding("loan.overdue_interest", place, text, facts={"interest": total})
        about = table.describe_column(table.columns[0])
        if self._inquiry.ask(finding, choices, about, value=total) == "claim":
            for loan, interest in unclaimed:
                assert loan.read, "it was completed"
                loan.read = replace(
                    loan.read, rows=tuple(defer_interest(loan.read.rows, interest, self._today))
                )

    def _tell(self, line: LoanLine, code: str) -> None:
        self._told[code].append(line.at)

    def _check_terms(self, line: LoanLine) -> bool:
        if line.start is None or line.table.is_provisional:
            return True
        if line.start > self._today:
            text = _("it was disbursed after the cut-over day")
            refuse_loan(line, "loan.terms", ("loan.start",), text)
            return False
        for name, day in (("end", line.end), ("due", line.due), ("first", line.first)):
            if day and day < line.start:
                text = _("it falls due before it was disbursed")
                refuse_loan(line, "loan.terms", (f"loan.{name}",), text)
                return False
        return True

    def _check_schedule(self, line: LoanLine, rows: list[OldRow]) -> Planned | None:
        total, money = sum_principal(rows), self._inquiry.money
        balance = total if line.principal is None else line.principal
        if line.granted and balance > line.granted:
            refuse_over(line, balance)
            return None
        if total == line.granted != balance:  # The schedule of the beginning, with rows that are paid.
            return Planned(pay_principal(rows, total - balance, self._today), line.method)
        if total != balance:
            text = _(
                "its balance is {balance}, but its unpaid instalments total {total}",
                balance=money(balance),
                total=money(total),
            )
            facts = {"balance": balance, "instalments": total, "difference": balance - total}
            refuse_loan(line, "loan.rows", ("loan.principal",), text, **facts)
            return None
        if len(rows) > ROWS_MAX or (
            rows and line.start and rows[0].due < line.start and not line.table.is_provisional
        ):
            text = _(
                "its schedule starts before the disbursement, or has more than {most} instalments",
                most=ROWS_MAX,
            )
            refuse_loan(line, "loan.terms", ("loan.start",), text)
            return None
        due = sum_interest_due(rows, self._today)
        if line.interest not in (None, due) and due and not self._ask_interest(line, due):
            return None
        return Planned(rows, line.method, claims_interest=True)

    def _ask_interest(self, line: LoanLine, due: int) -> bool:
        money, place = self._inquiry.money, line.place("loan.interest")
        text = _(
            "loan {loan}: the loan book shows {owed} of interest due, but its instalments show {due}; which "
            "should be used?",
            loan=line.number,
            owed=money(line.interest or 0),
            due=money(due),
        )
        wrong = Choice("wrong", _("a mistake; it will be corrected in the file"))
        choices = [Choice("book", _("use the loan book")), wrong]
        finding = Finding("loan.interest", place, text, facts={"loan": line.number})
        answer = self._inquiry.ask(finding, choices, line.number, value=(line.interest, due))
        if answer == wrong.value:
            refuse_loan(line, "loan.rows", ("loan.interest",), wrong.text)
        return answer == "book"

    def _complete(self, loan: Loan, product: str, planned: Planned) -> None:
        line, rows = loan.line, planned.rows or [OldRow(self._today, 0, 0)]
        owed = due = sum_interest_due(rows, self._today)
        if line.interest is not None:
            owed = line.interest
        elif due and not planned.claims_interest:
            owed = 0
            if line.status != "charged_off":
                self._unclaimed.append((loan, due))
        rows, not_due = fit_interest(rows, owed, self._today)
        if not_due:
            self._tell(line, _NOT_DUE)
        if line.start is None:
            self._tell(line, _NO_START)
        start = line.start or line.period.add(min(rows[0].due, line.period.add(self._today, 1)), -1)
        loan.principal, loan.interest = sum_principal(rows), owed
        loan.read = OldLoan(
            *(
                line.number,
                loan.member.number if loan.member else "",
                product,
                line.granted or loan.principal or 1,
            ),
            *(min(start, rows[0].due, self._today), line.rate_ppm, tuple(rows), line.penalty or 0),
            is_charged_off=line.status == "charged_off",
            interest_not_due=not_due,
            method=planned.method,
        )
