"""Decide what kind of table a layout is, and which field each of its columns holds."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import islice
from typing import Final

from node.backoffice.importer.parsing.account_classes import AccountClasses
from node.backoffice.importer.parsing.field_labels import FIELD_LABELS
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.layout import Layout
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.synonyms import Meaning
from node.backoffice.importer.parsing.time_units import parse_unit
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import CellRef
from node.common.spreadsheets.dates import read_day
from node.common.spreadsheets.headings import fold
from node.common.spreadsheets.numbers import is_damaged, split_number
from node.common.spreadsheets.sheets import UNCALCULATED, Cell, get_cell, name_cell, show


class Kind(StrEnum):
    """What a row of a table stands for."""

    MEMBERS = "members"
    SAVINGS = "savings"
    ENTRIES = "transactions"
    MEMBERS_AND_LOANS = "members+loans"
    LOANS = "loans"
    INSTALMENTS = "instalments"
    SECURITY = "security"
    ACCOUNTS = "accounts"
    FUNDS = "funds"
    BUDGET = "budget"


IGNORE: Final = "ignore"
CONTACTS: Final = ("contact.phone", "contact.email", "contact.address", "contact.branch")
"""Fields for the member directory alone. Like ignored columns, they say nothing about a table or a row."""
OPEN: Final = "?"
"""The field of a column whose meaning is asked for."""
MONEY: Final = frozenset((
    "member.balance", "shares.value", "savings.balance", "savings.interest", "entry.amount", "loan.granted",
    "loan.instalment", "loan.payment", "loan.repaid", "loan.principal_paid", "loan.repayable",
    "loan.principal", "loan.interest", "loan.penalty", "loan.ageing", "row.principal", "row.interest",
    "row.principal_paid", "row.interest_paid", "guarantor.amount", "collateral.value", "account.debit",
    "account.credit", "account.balance", "fund.paid", "fund.balance", "line.amount", "line.spent", "total",
))  # fmt: skip
AMOUNTS: Final = MONEY | {"shares.count"}
_CREDITS: Final = (
    "savings.", "shares.", "member.", "entry.", "fund.", "account.credit", "loan.repaid",
    "loan.principal_paid", "row.principal_paid", "row.interest_paid",
)  # fmt: skip

_PERSON: Final = ("member.number", "member.name", "member.last", "member.first", "member.middle")
_SECURITY: Final = ("guarantor", "collateral")
_HOLDINGS: Final = ("member.", "shares.", "savings.balance", "savings.interest", "fund.paid", "fund.name")
_FIELDS: Final = {
    Kind.MEMBERS: _HOLDINGS,
    Kind.SAVINGS: ("savings.", "member.", "shares.", "entry.amount"),
    Kind.ENTRIES: ("entry.", "savings.product", *_PERSON),
    Kind.MEMBERS_AND_LOANS: (
        "member.number",
        "member.joined",
        "member.standing",
        "loan.",
        *_HOLDINGS,
        *_SECURITY,
    ),
    Kind.LOANS: ("loan.", *_PERSON, *_SECURITY),
    Kind.INSTALMENTS: ("row.", "loan.number", *_PERSON),
    Kind.SECURITY: (*_SECURITY, "loan.number", *_PERSON),
    Kind.ACCOUNTS: ("account.",),
    Kind.FUNDS: ("fund.",),
    Kind.BUDGET: ("line.", "fund.name"),
}
"""Beginnings of the fields that each kind has; of two that fit a heading, the earlier one is tried first."""
_EVERYWHERE: Final = ("currency", "total", "serial", IGNORE)
_REPEATED: Final = (
    "loan.ageing",
    "loan.method",
    "loan.grace",
    "account.earlier",
    "serial",
    IGNORE,
    *_SECURITY,
)
_OF_LOANS: Final = {
    "loan.granted",
    "loan.principal",
    "loan.repaid",
    "loan.interest",
    "loan.late",
    "loan.rows",
}
_RUNNING: Final = ("loan.principal", "loan.instalment", "loan.payment", "account.earlier")
"""In a schedule these follow from its principal and interest."""
_FLAGS: Final = frozenset((
    "member.closed", "member.dormant", "member.deceased", "savings.closed", "loan.charged_off", "loan.closed",
))  # fmt: skip
_WITH_STATUS: Final = (Kind.MEMBERS, Kind.SAVINGS, Kind.MEMBERS_AND_LOANS, Kind.LOANS)
_WITH_CONTACTS: Final = (Kind.MEMBERS, Kind.SAVINGS, Kind.MEMBERS_AND_LOANS)
_MONTH: Final = re.compile(r"(?:19|20)\d\d[-/]?(?:0[1-9]|1[0-2])")
_SIDES: Final = ("account.debit", "account.credit")
_ANSWER_RANK, _LAST_RANK = -10_000, 100
_SAMPLE: Final = 200


@dataclass(frozen=True, slots=True)
class Column:
    """A column with its field, and the product or fund that its heading names."""

    index: int
    heading: str
    field: str
    name: str = ""

    def holds_credits(self, kind: Kind) -> bool:
        """Return whether an amount marked Cr is positive here, as what members own or have paid is."""
        return self.field.startswith(_CREDITS) or (
            self.field == "total" and kind in (Kind.MEMBERS, Kind.SAVINGS)
        )


def assign_columns(
    layout: Layout, inquiry: Findings, wanted: Sequence[Kind]
) -> tuple[Kind | None, list[Column]]:
    """Return the kind of a table, unless that is open, and its columns. Only wanted kinds are asked about."""
    table = _Candidates(layout, inquiry)
    kind = table.find_kind()
    if kind is not None and kind not in wanted:
        return kind, []
    asks_all = kind is None and any(map(table.holds_amounts, table.meanings))
    asked: set[int] = set()
    while True:  # Answers can make it another kind, in which other columns are left over.
        columns = table.assign(kind)
        doubtful = [one for one in columns if one.field == OPEN and one.index not in asked]
        doubtful = [one for one in doubtful if asks_all or table.may_matter(one.index, kind)]
        if not doubtful:
            break
        for column in doubtful:
            asked.add(column.index)
            table.ask(column)
        kind = table.find_kind()
    columns = [one if one.index in table.open else table.close(one, kind) for one in columns]
    return None if asks_all and table.open else kind, columns


class _Candidates:
    """The columns of a layout that hold something, with what each can mean."""

    def __init__(self, layout: Layout, inquiry: Findings) -> None:
        self._layout, self._inquiry = layout, inquiry
        self._rows = layout.sheet.rows[layout.body.start : layout.body.stop]
        self._is_fineract = inquiry.vocabulary.is_fineract(layout.headings)
        self.open: set[int] = set()
        self._answered: set[int] = set()
        width = max(len(layout.headings), *map(len, self._rows), 0)
        if layout.sheet.fields and layout.headings:
            width = self._cut_strays(width)
        self._headings = [*layout.headings, *[""] * width][:width]
        self._samples: list[list[Cell]] = [
            list(islice(filter(_says_something, (get_cell(row, at) for row in self._rows)), _SAMPLE))
            for at in range(width)
        ]
        self.meanings = {
            at: self._find_meanings(at) for at in range(width) if self._headings[at] or self._samples[at]
        }

    def find_kind(self) -> Kind | None:
        """Return the kind that the known columns make."""
        possible = {one.field for meanings in self.meanings.values() for one in meanings}
        groups = [{one.field for one in meanings} for meanings in self.meanings.values() if meanings]
        certain = {field for group in groups if len(group) == 1 for field in group}
        has_person = not possible.isdisjoint(_PERSON)
        if self._is_accounts(possible, certain):
            return Kind.ACCOUNTS
        if "line.name" in possible:
            return Kind.BUDGET
        if not has_person and {"fund.name", "fund.balance"} <= possible and "loan.number" not in possible:
            return Kind.FUNDS
        if self._is_schedule(possible, certain):
            return Kind.INSTALMENTS
        has_principal = any(group >= {"loan.granted", "row.principal"} for group in groups)
        has_loan = "loan.number" in certain or not certain.isdisjoint(_OF_LOANS - {"loan.rows"})
        has_loan |= has_principal and "savings.matures" not in possible
        has_amount = "loan.principal" in possible or "loan.granted" in certain
        if not has_amount and not certain.isdisjoint(
            {"guarantor", "guarantor.amount", *_SECURITY, "collateral.value"}
        ):
            return Kind.SECURITY if has_person or "loan.number" in possible else None
        return self._find_kind_of_people(possible, certain, has_loan) if has_person else None

    def assign(self, kind: Kind | None) -> list[Column]:
        """Give each column one field of a kind; the most telling headings choose first."""
        allowed = (*_FIELDS[kind], *_EVERYWHERE) if kind else ("",)
        fitting = {at: self._list_fitting(at, kind, allowed) for at in self.meanings}
        taken: dict[tuple[str, str], int] = {}
        columns = []
        for at in sorted(fitting, key=lambda at: (len(fitting[at]) > 1, self._rank(at, fitting[at]))):
            free = (
                one
                for one in fitting[at]
                if (one.field, one.name) not in taken or self._may_repeat(at, one, taken)
            )
            chosen = next(free, None)
            if chosen:
                taken.setdefault((chosen.field, chosen.name), at)
            else:
                chosen = Meaning(IGNORE if self._is_spare(at, fitting[at], taken) else OPEN, 0)
            columns.append(Column(at, self._headings[at], chosen.field, chosen.name))
        if [one.field for one in columns if one.field in AMOUNTS] == ["total"]:  # The total of nothing.
            columns = [replace(one, field=OPEN) if one.field == "total" else one for one in columns]
        return sorted(columns, key=lambda column: column.index)

    def holds_amounts(self, at: int) -> bool:
        """Return whether a column holds numbers that may be money: no days, telephone numbers or ids."""
        cells = [cell for cell in self._samples[at] if not is_damaged(cell)]
        if not cells:
            return UNCALCULATED in self._samples[at]
        numbers = [
            one for cell in cells if (one := split_number(show(cell))) and not self._is_other_number(cell)
        ]
        return len(numbers) * 2 >= len(cells) and any(one.digits.strip("0.,") for one in numbers)

    def may_matter(self, at: int, kind: Kind | None) -> bool:
        """Return whether an unknown column may hold money or loan terms, or say that a row is closed."""
        if self.holds_amounts(at):
            return True
        vocabulary, texts = self._inquiry.vocabulary, {*map(show, self._samples[at])}
        if kind in (Kind.LOANS, Kind.MEMBERS_AND_LOANS) and any(map(self._is_loan_term, texts)):
            return True
        if kind not in _WITH_STATUS or not texts:
            return False
        words = {vocabulary.find_word("flag", text) for text in texts}
        is_status = vocabulary.find_word("heading", self._headings[at], anywhere=True)
        return words != {"no"} and bool(is_status or all(words))

    def ask(self, column: Column) -> None:
        """Ask what a column means, unless it is empty."""
        at = column.index
        if not self._samples[at]:
            return
        shown = f"{column.heading}: {', '.join(show(cell)[:40] for cell in self._samples[at][:3])}".lstrip(
            ": "
        )
        text = _("what does this column contain?")
        if column.heading and self.holds_amounts(at):
            text += _(
                " (for a savings product that the co-op does not have yet, first run: coopd import product "
                "savings NAME)"
            )
        finding = Finding(
            "column.meaning",
            self._place(at),
            text,
            shown,
            {"column": name_cell(at), "heading": column.heading},
        )
        about = (sorted(map(fold, filter(None, self._headings))), fold(column.heading) or at)
        choices = [Choice(IGNORE, _("ignore this column"))]
        choices += [Choice(field, usual) for field, usual in FIELD_LABELS.items() if field != IGNORE]
        answer = self._inquiry.ask(finding, choices, about)
        if answer is None:
            self.open.add(at)
        else:
            self.meanings[at] = (Meaning(str(answer), _ANSWER_RANK),)
            self._answered.add(at)

    def close(self, column: Column, kind: Kind | None) -> Column:
        """Return a column about which nothing is asked; list it if it is not read."""
        at = column.index
        if column.field == IGNORE and kind in _WITH_CONTACTS and at not in self._answered:
            word = self._inquiry.vocabulary.find_word("contact", column.heading)
            column = replace(column, field=f"contact.{word}") if f"contact.{word}" in CONTACTS else column
        if column.field == OPEN and at in self._answered and kind is not None:
            text = _(
                "the answer {field} does not fit this table, or is already used for another column; edit "
                "answers.toml",
                field=self.meanings[at][0].field,
            )
            self._inquiry.refuse("column.meaning", self._place(at), text, column.heading)
        elif column.field in (OPEN, IGNORE) and self._samples[at] and not self._is_fineract:
            text = _("this column is ignored")
            self._inquiry.note("column.ignored", self._place(at), text, column.heading)
        return Column(at, column.heading, IGNORE) if column.field == OPEN else column

    def _place(self, at: int) -> CellRef:
        sheet = self._layout.sheet
        return sheet.place(cells=(name_cell(at, sheet.numbers[self._layout.heading]),))

    def _cut_strays(self, width: int) -> int:
        """Leave out columns that only a few rows reach, by a separator too many; such rows are refused."""
        layout = self._layout
        fields = max(layout.sheet.fields[layout.heading : layout.body.start])
        return fields if sum(len(row) > fields for row in self._rows) * 2 < len(self._rows) else width

    def _find_meanings(self, at: int) -> tuple[Meaning, ...]:
        heading, vocabulary = self._headings[at], self._inquiry.vocabulary
        meanings = vocabulary.find_meanings(heading, is_fineract=self._is_fineract) if heading else ()
        if self._is_fineract:
            return meanings or (Meaning(IGNORE, 0),)
        units = re.findall(r"[(（]([^)）]*)", heading.upper())
        if any(one.field == "shares.count" for one in meanings) and {self._inquiry.given.asset, "元"} & {
            *units
        }:
            return (Meaning("shares.value", 0),)
        if meanings and _FLAGS.issuperset(one.field for one in meanings) and self._holds_sums(at):
            return ()
        if self._names_transactions(at, meanings):
            return (Meaning("entry.kind", _LAST_RANK),)
        if other := self._distinguish_name_from_number(at, meanings):
            return other
        if heading == "#":
            return (Meaning("serial", 0),)
        beside = [
            one
            for other in self._headings[max(at - 1, 0) : at + 2]
            for one in vocabulary.find_meanings(other)
        ]
        is_named = any(
            one.field == "account.name" for other in self._headings for one in vocabulary.find_meanings(other)
        )
        if (
            not heading
            and not is_named
            and any(one.field in _SIDES for one in beside)
            and not self.holds_amounts(at)
        ):
            return (Meaning("account.name", 0),)
        return meanings

    def _holds_sums(self, at: int) -> bool:
        """Return whether a column such as "Written off" holds amounts, and not flags or dates."""
        if re.search(r"(?i)\b(?:date|dt|on)\b|日期", self._headings[at].replace("_", " ")):
            return False
        return self.holds_amounts(at) and any(show(cell) != "1" for cell in self._samples[at])

    def _has_months(self) -> bool:
        """Return whether a column "Period" names months, such as 202609, and not the term of a loan."""
        return any(
            fold(heading) == "period" and cells and all(_MONTH.fullmatch(show(cell)) for cell in cells)
            for heading, cells in zip(self._headings, self._samples, strict=True)
        )

    def _names_transactions(self, at: int, meanings: tuple[Meaning, ...]) -> bool:
        """Return whether a column such as "Type" tells deposits from withdrawals, beside an amount."""
        if meanings and all(one.field != "savings.product" for one in meanings):
            return False
        vocabulary = self._inquiry.vocabulary
        fields = {one.field for heading in self._headings for one in vocabulary.find_meanings(heading)}
        if "entry.amount" not in fields or "entry.kind" in fields:
            return False
        if fold(self._headings[at]) == "type" and self._has_months():
            return True
        words = [vocabulary.find_word("entry", show(cell)) for cell in self._samples[at]]
        return words.count("") * 2 < len(words) and ("out" in words or "entry.day" in fields)

    def _distinguish_name_from_number(self, at: int, meanings: tuple[Meaning, ...]) -> tuple[Meaning, ...]:
        """Return the other of the two where "Applicant" holds names, or "Member" numbers."""
        fields, texts = {one.field for one in meanings}, [show(cell) for cell in self._samples[at]]
        numbers = sum(re.fullmatch(r"\S*\d", text) is not None for text in texts)
        if fields == {"member.name"} and numbers * 2 > len(texts):
            return (Meaning("member.number", _LAST_RANK),)
        if (
            fields == {"member.number"}
            and not numbers
            and sum(" " in text for text in texts) * 2 > len(texts)
        ):
            return (Meaning("member.name", _LAST_RANK),)
        return ()

    def _is_accounts(self, possible: set[str], certain: set[str]) -> bool:
        if not certain.isdisjoint((*_PERSON, "loan.number", "shares.count", "savings.balance")):
            return False
        if possible.isdisjoint({"account.code", "account.name"}):
            return False
        if "account.debit" in possible and "account.credit" in possible:
            return True
        if "account.balance" not in possible:
            return False
        if any(field.startswith("account.") and field != "account.earlier" for field in certain):
            return True
        classes = AccountClasses(self._inquiry.vocabulary, self._inquiry.given)
        for at, meanings in self.meanings.items():
            if any(one.field == "account.name" for one in meanings):
                names = {show(cell) for cell in self._samples[at]}
                found = list(filter(None, map(classes.guess, names)))
                if len(set(found)) > 2 and len(found) * 2 > len(names):
                    return True
        return False

    def _find_kind_of_people(self, possible: set[str], certain: set[str], has_loan: bool) -> Kind:
        if {"entry.kind", "entry.amount"} <= possible:
            return Kind.ENTRIES
        is_deposit = "savings.matures" in possible and {"loan.start", "loan.due", "loan.method"}.isdisjoint(
            certain
        )
        if has_loan or (not is_deposit and {"loan.granted", "loan.rows"} <= possible):
            owned = {"shares.count", "shares.value", "savings.balance", "member.joined", "fund.paid"}
            return Kind.LOANS if certain.isdisjoint(owned) else Kind.MEMBERS_AND_LOANS
        if (
            "member.joined" in certain
            and "savings.matures" not in possible
            and not self._repeats("member.number")
        ):
            return Kind.MEMBERS
        has_terms = not possible.isdisjoint(
            {"savings.matures", "savings.rate", "savings.opened", "savings.product", "savings.closed"}
        )
        amounts = [
            one for meanings in self.meanings.values() for one in meanings if one.field == "savings.balance"
        ]
        is_wide = (
            len(amounts) > 1
            or any(one.name for one in amounts)
            or not certain.isdisjoint({"shares.count", "shares.value"})
        )
        return (
            Kind.SAVINGS
            if has_terms and not is_wide and (amounts or "entry.amount" in possible)
            else Kind.MEMBERS
        )

    def _is_schedule(self, possible: set[str], certain: set[str]) -> bool:
        if not {"row.due", "row.principal", "loan.number"} <= possible or not certain.isdisjoint(_OF_LOANS):
            return False
        return certain.isdisjoint(_PERSON) or self._repeats("loan.number")

    def _repeats(self, field: str) -> bool:
        """Return whether members or loans have several rows each, by the column of their numbers."""
        fitting = (
            at for at, meanings in self.meanings.items() if any(one.field == field for one in meanings)
        )
        return any(len(set(self._samples[at])) * 4 < len(self._samples[at]) * 3 for at in fitting)

    def _list_fitting(self, at: int, kind: Kind | None, allowed: tuple[str, ...]) -> list[Meaning]:
        fitting = [one for start in allowed for one in self.meanings[at] if one.field.startswith(start)]
        if kind in (Kind.LOANS, Kind.MEMBERS_AND_LOANS) and fold(self._headings[at]) == "current":
            return [Meaning("loan.ageing", 0)]
        if kind in (Kind.MEMBERS, Kind.MEMBERS_AND_LOANS) and any(
            one.field == "fund.name" for one in fitting
        ):
            return [Meaning("fund.paid", 0)]
        if (
            kind is Kind.INSTALMENTS
            and not fitting
            and any(one.field in _RUNNING for one in self.meanings[at])
        ):
            return [Meaning(IGNORE, 0)]
        is_narrative = kind is Kind.ENTRIES and fold(self._headings[at]) == "description"
        if is_narrative and len(self._inquiry.given.savings_products) == 1:
            return [Meaning(IGNORE, 0)]
        if kind is Kind.SAVINGS and any(one.field == "entry.amount" for one in fitting):
            return [Meaning("savings.balance", _LAST_RANK)]
        if kind is Kind.LOANS and self._is_fineract and fold(self._headings[at]) == "externalid":
            return fitting[:1]
        return list(dict.fromkeys(fitting))

    def _rank(self, at: int, fitting: list[Meaning]) -> tuple[bool, int]:
        """Return what puts a column before others: it names known products, or its heading tells more."""
        given = self._inquiry.given
        products = {fold(name) for name in (*given.savings_products, *given.loan_products)}
        is_product = any(one.field.endswith(".product") for one in fitting)
        names_products = is_product and any(fold(show(cell)) in products for cell in self._samples[at])
        return not names_products, fitting[0].rank if fitting else 0

    def _may_repeat(self, at: int, meaning: Meaning, taken: dict[tuple[str, str], int]) -> bool:
        if meaning.field in ("guarantor", "collateral", "guarantor.amount", "collateral.value"):
            first = self._headings[taken[meaning.field, meaning.name]]
            return re.sub(r"\d", "", fold(first)) == re.sub(r"\d", "", fold(self._headings[at]))
        is_holding = meaning.field in ("savings.balance", "fund.paid")
        return meaning.field in _REPEATED or (is_holding and at in self._answered)

    def _is_spare(self, at: int, fitting: list[Meaning], taken: dict[tuple[str, str], int]) -> bool:
        """Return whether a known column that got no field can be left out without a question."""
        meanings = fitting or self.meanings[at]
        if (AMOUNTS | {"account.earlier", "line.left"}).isdisjoint(one.field for one in meanings):
            return bool(meanings) and at not in self._answered
        for one in fitting:
            other = taken[one.field, one.name]
            if one.field in _SIDES and re.match("closing|期末", fold(self._headings[other])):
                return True  # Movements beside the closing balance.
            if all(
                not get_cell(row, other) or get_cell(row, at) == get_cell(row, other) for row in self._rows
            ):
                return any(get_cell(row, other) for row in self._rows) and one.field == "loan.granted"
        return False

    def _is_loan_term(self, text: str) -> bool:
        """Return whether a cell names a frequency or a repayment method; single letters are not enough."""
        return len(text) > 1 and bool(
            parse_unit(text).period or self._inquiry.vocabulary.find_word("method", text)
        )

    def _is_other_number(self, cell: Cell) -> bool:
        text = show(cell)
        is_day = len(text) == 8 and text.isdigit() and read_day(text, self._inquiry.given.cut_over.year)
        return bool(is_day or re.fullmatch(r"\+\d[\d ]{8,}|0\d[\d ]+|\d{12,}", text))


def _says_something(cell: Cell) -> bool:
    return bool(cell.strip(" -0.,") if isinstance(cell, str) else cell)
