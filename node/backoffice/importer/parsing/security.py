"""What stands for the loans: guarantors and collateral, beside a loan or in a table of their own."""

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from itertools import zip_longest

from node.backoffice.importer.parsing.column_fields import Column
from node.backoffice.importer.parsing.loan_lines import spell_loan
from node.backoffice.importer.parsing.loans import Loan, LoanBook
from node.backoffice.importer.parsing.member_list import Person, Register
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldCollateral
from node.common.i18n.message import _


class Security:
    """Adds guarantees and collateral to loans, and keeps the sum that each member has promised."""

    def __init__(self, register: Register, book: LoanBook, *, knows_savings: bool) -> None:
        self._register, self._book, self._knows_savings = register, book, knows_savings
        self._promised: Counter[Person] = Counter()

    def add_table(self, table: Table) -> None:
        """Read a table whose rows name a loan, or a borrower who has one."""
        book, loans = self._book, list[Loan | None]()
        if column := table.find("loan.number"):
            key = ""
            for at, number in enumerate(table.texts(column)):
                key = spell_loan(number) or key
                loans.append(book.running.get(key))
                if loans[-1] is None and key not in book.closed:
                    book.refuse_unknown(table, at)
        else:
            of_member = defaultdict(list)
            for loan in book.running.values():
                of_member[loan.member].append(loan)
            for at, person in enumerate(self._register.match(table)):
                loans.append(of_member[person][0] if person and len(of_member[person]) == 1 else None)
                if person and loans[-1] is None:
                    book.refuse_unknown(table, at)
        self.add(table, loans)

    def add(self, table: Table, loans: Sequence[Loan | None]) -> None:
        """Read the columns of guarantors and collateral of a table whose rows have these loans."""
        columns = table.list_columns("guarantor") or table.list_columns("guarantor.name")
        amounts = table.list_columns("guarantor.amount")
        if amounts and not columns and table not in self._book.of_row and table.find("loan.number"):
            columns = table.list_columns("member.number") or table.list_columns("member.name")
        for column, amount in zip_longest(columns, amounts[: len(columns)]):
            self._add_guarantors(table, loans, column, amount)
        for column, value in zip_longest(
            table.list_columns("collateral"), table.list_columns("collateral.value")
        ):
            for loan, text, worth in zip(loans, table.texts(column), table.amounts(value), strict=True):
                if loan and (worth or text.strip("-").casefold() not in ("", "none", "nil", "n/a", "无")):
                    loan.collateral.append(OldCollateral(text, max(worth or 0, 0)))

    def _add_guarantors(
        self, table: Table, loans: Sequence[Loan | None], column: Column, amount_column: Column | None
    ) -> None:
        amounts, without = table.amounts(amount_column), list[int]()
        for at, (loan, text) in enumerate(zip(loans, table.texts(column), strict=True)):
            named = _split_names(text)
            if loan and amounts[at] and not named:
                table.refuse_cell(
                    "member.unknown",
                    column,
                    at,
                    _("a guaranteed amount has no guarantor"),
                )
            amount = amounts[at] if len(named) == 1 else None
            for name in named if loan else ():
                if not self._knows_savings:  # Loans are read alone, and name all who are members.
                    self._register.admit(name)
                person = self._register.find(name, "", table, column, at)
                if loan and person is not None and person is loan.member:
                    said = _("members cannot guarantee their own loans")
                    table.refuse_cell("guarantee.self", column, at, said, loan=loan.line.number)
                elif loan and person:
                    loan.guarantees[person.number] += amount or 0
                    if amount and amount_column:
                        self._check_amount(table, amount_column, at, loan, person, amount)
                    elif at not in without[-1:]:
                        without.append(at)
        if without:
            said = _("no amount is given for these guarantors: none of their savings are put on hold")
            table.inquiry.note("guarantee.no_amount", table.place(column, *without), said)

    def _check_amount(
        self, table: Table, column: Column, at: int, loan: Loan, person: Person, amount: int
    ) -> None:
        inquiry = table.inquiry
        self._promised[person] += amount
        is_sure = self._knows_savings and "savings" not in inquiry.unsure and not inquiry.is_undecided
        if amount < 0:
            table.refuse_cell("cell.number", column, at, _("this cannot be negative"))
        elif (
            is_sure
            and self._promised[person] > person.savings
            and not (inquiry.has_gaps and not person.savings)
        ):
            text = _(
                "member {number} guarantees {promised} in total, but has savings of {savings}",
                number=person.number,
                promised=inquiry.money(self._promised[person]),
                savings=inquiry.money(person.savings),
            )
            table.refuse_cell(
                "guarantee.over", column, at, text, loan=loan.line.number, savings=person.savings
            )
            self._promised[person] -= amount


def _split_names(text: str) -> list[str]:
    """Return the guarantors of a cell; one comma between two single words is "Surname, First"."""
    if text.strip("-").casefold() in ("", "none", "nil", "n/a", "无"):
        return []
    if re.fullmatch(r"[A-Za-z'-]+, [A-Za-z'-]+", text):
        return [text]
    return [part.strip() for part in re.split(r"[,;、，；&]| and | / ", text) if part.strip()]
