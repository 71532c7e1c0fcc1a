"""Read a folder of old books, from its files to the control totals."""

from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import date
from pathlib import Path
from typing import Final

from node.backoffice.importer.parsing.answers_file import Answers, load_answers
from node.backoffice.importer.parsing.column_fields import AMOUNTS, Kind
from node.backoffice.importer.parsing.controls import (
    Amounts,
    check_sizes,
    compare_controls,
    compare_funds,
    list_amounts,
    move_owed,
)
from node.backoffice.importer.parsing.counted_cash import make_trial_balance
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.holdings import add_holdings
from node.backoffice.importer.parsing.input_files import load_sheets
from node.backoffice.importer.parsing.layout import find_layouts
from node.backoffice.importer.parsing.loans import Loan, LoanBook
from node.backoffice.importer.parsing.member_list import NAME_FIELDS, Person, Register, add_details
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.result import ParseResult, TableRead
from node.backoffice.importer.parsing.security import Security
from node.backoffice.importer.parsing.selection import select_tables
from node.backoffice.importer.parsing.share_units import ask_share_unit
from node.backoffice.importer.parsing.statuses import check_closed_savings
from node.backoffice.importer.parsing.synonyms import Vocabulary
from node.backoffice.importer.parsing.table_rows import SortedRows, compare_totals
from node.backoffice.importer.parsing.trial_balance import (
    check_balanced,
    read_accounts,
    read_budget,
    read_funds,
)
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import ImportOptions, OldAccount
from node.common.i18n.message import _
from node.common.process.garbage_collection import pause_collector
from node.common.spreadsheets.cell_refs import CellRef
from node.common.spreadsheets.headings import HEAD_ROWS_MAX

MEMBERS_MAX: Final = 100_000
LOANS_MAX: Final = 100_000

_OF_MEMBERS: Final = (Kind.MEMBERS, Kind.MEMBERS_AND_LOANS, Kind.SAVINGS, Kind.ENTRIES)
_OF_LOANS: Final = (Kind.MEMBERS_AND_LOANS, Kind.LOANS)
_WANTED: Final = {
    "members": _OF_MEMBERS,
    "loans": (*_OF_MEMBERS, Kind.LOANS, Kind.INSTALMENTS, Kind.SECURITY),
    "accounts": (Kind.ACCOUNTS, Kind.FUNDS, Kind.BUDGET),
}
KINDS: Final = tuple(_WANTED)
"""What can be read alone; loans are read with their members."""

Tables = Mapping[Table, SortedRows]


def read_books(folder: Path, given: ImportOptions, *, only: str | None = None) -> ParseResult:
    """Read all files of a folder with the answers that it holds; write nothing.

    Args:
        only: one of `KINDS`, to read it without control totals.

    Raises:
        OperationError: the folder, or a TOML file in it, cannot be read.
    """
    with pause_collector():
        inquiry = Findings(given, Vocabulary(folder, given), load_answers(folder))
        tables = select_tables(folder, inquiry, _WANTED[only] if only else tuple(Kind))
        register, of_rows = _read_members(inquiry, list(tables))
        loans = [] if only == "members" else _read_loans(inquiry, list(tables), register, of_rows)
        people = _list_members(inquiry, register, loans)
        _check_counts(inquiry, tables, len(people), len(loans))
        if not only and not inquiry.has_gaps and people:
            register.ask_cards()
        amounts = list_amounts([*people, *register.strangers], loans, given.share_par)
        accounts = _read_accounts(inquiry, tables, amounts, may_ask=only is None)
        controls = compare_controls(inquiry, amounts, accounts) if accounts and not only else []
        lines = [line for table in _of_kind(tables, Kind.BUDGET) for line in read_budget(table)]
        is_whole = not (inquiry.unsure or inquiry.has_gaps or register.strangers) and all(
            one.read for one in loans
        )
        assert is_whole or inquiry.problems or inquiry.questions, "what was left out has a finding"
        has_set_off = bool(loans) and not only and _ask_set_off(inquiry)
        return ParseResult(
            *(given, only, tuple(map(_describe, tables)), tuple(inquiry.questions), tuple(inquiry.answered)),
            *(tuple(inquiry.problems), tuple(inquiry.notes), tuple(inquiry.skipped), tuple(controls)),
            members=tuple(person.freeze(given.cut_over) for person in people),
            loans=tuple(filter(None, map(Loan.freeze, loans))),
            accounts=tuple(accounts),
            budget_lines=tuple(lines),
            totals={of: sum(rows.values()) for of, rows in amounts.items()},
            optional=tuple(inquiry.optional),
            has_set_off=has_set_off,
        )


def list_named_days(folder: Path, today: date) -> list[set[date]]:
    """Return the day of each table that names one; two where its date can be read in two ways.

    Raises:
        OperationError: the folder cannot be read.
    """
    inquiry = Findings(ImportOptions(today, "", 0, 1), Vocabulary(folder), Answers())
    sheets = load_sheets(folder, inquiry, HEAD_ROWS_MAX)
    named = (
        layout.list_days(today.year) for sheet in sheets for layout in find_layouts(sheet, inquiry.vocabulary)
    )
    return list(filter(None, named))


def _of_kind(tables: Tables | Sequence[Table], *kinds: Kind) -> list[Table]:
    return [table for table in tables if table.kind in kinds]


def _rate_register(table: Table) -> tuple[bool, bool, bool, int]:
    """Return how much a table looks like the register."""
    has_details = bool(
        table.list_columns("member.joined", "member.standing", "member.national", "member.born")
    )
    has_number, has_name = bool(table.find("member.number")), bool(table.list_columns(*NAME_FIELDS))
    return has_number and has_name, has_details, not table.list_columns("savings.balance"), len(table.rows)


def _read_members(
    inquiry: Findings, tables: list[Table]
) -> tuple[Register, dict[Table, Sequence[Person | None]]]:
    """Read who is a member and what each owns; return the register, and the members of each table's rows."""
    register, of_rows = Register(inquiry, tables), dict[Table, Sequence[Person | None]]()
    if lists := _of_kind(tables, Kind.MEMBERS, Kind.MEMBERS_AND_LOANS):
        best = max(lists, key=_rate_register)
        fields = [(column.field, column.name) for column in best.columns]
        twins = [
            one
            for one in lists
            if [(column.field, column.name) for column in one.columns] == fields and _are_apart(one, best)
        ]
        of_rows.update(zip(twins, register.enter(twins), strict=True))
        register.is_closed = any(_rate_register(best)[1:3]) or bool(
            best.list_columns("shares.count", "shares.value")
        )
    for table in _of_kind(tables, *_OF_MEMBERS):
        skipped = check_closed_savings(table)
        if table not in of_rows:
            if not table.list_columns(*AMOUNTS, "member.number"):
                inquiry.skip(
                    "no amounts",
                    table.sheet.place(),
                    _("names without numbers or amounts"),
                )
                continue
            of_rows[table] = register.match(table, may_add=not register.is_closed)
            register.number_new_members(table, of_rows[table])
            add_details(table, [None if at in skipped else one for at, one in enumerate(of_rows[table])])
        add_holdings(table, [person or register.add_stranger() for person in of_rows[table]], skipped)
    return register, of_rows


def _are_apart(one: Table, other: Table) -> bool:
    """Return whether two tables list different people, as those of two branches do."""
    numbers = [
        set(table.texts(table.find("member.number") or table.find("member.name"))) for table in (one, other)
    ]
    return one is other or numbers[0].isdisjoint(numbers[1] - {""})


def _read_loans(
    inquiry: Findings,
    tables: list[Table],
    register: Register,
    of_rows: Mapping[Table, Sequence[Person | None]],
) -> list[Loan]:
    book = LoanBook(inquiry, register, _of_kind(tables, Kind.INSTALMENTS))
    security = Security(register, book, knows_savings=bool(of_rows))
    for table in _of_kind(tables, *_OF_LOANS):
        book.add(table, of_rows.get(table), may_add=not of_rows)
    book.check_schedules()
    for table, loans in book.of_row.items():
        security.add(table, loans)
    for table in _of_kind(tables, Kind.SECURITY):
        security.add_table(table)
    return list(book.running.values())


def _ask_set_off(inquiry: Findings) -> bool:
    text = _(
        "do the existing loan contracts allow the co-op to take arrears from a borrower's current account? "
        "Without an answer, they count as not allowing it"
    )
    choices = [
        Choice("yes", _("arrears are taken from the current account when the grace period ends")),
        Choice("no", _("the current account is left alone until a loan is enforced")),
    ]
    return inquiry.ask(Finding("loans.set_off", CellRef(), text), choices, None, is_optional=True) == "yes"


def _list_members(inquiry: Findings, register: Register, loans: Sequence[Loan]) -> list[Person]:
    bound = {loan.member.number for loan in loans if loan.member}
    bound |= {number for loan in loans for number in loan.guarantees}
    people = [one for one in register.people if one.is_listed or one.has_money or one.number in bound]
    if count := len(register.people) - len(people):
        text = _("people who have no balance and are not in the register: {count:,}", count=count)
        inquiry.skip("owns nothing", CellRef(), text)
    if count := sum(person.joined is None for person in people):
        text = _("{count:,} members have no joining date: the cut-over day is used", count=count)
        inquiry.note("member.no_joined", CellRef(), text)
    return people


def _check_counts(inquiry: Findings, tables: Tables, members: int, loans: int) -> None:
    if members > MEMBERS_MAX or loans > LOANS_MAX:
        text = _(
            "one import can hold at most {members:,} members and {loans:,} loans; import the branches one at "
            "a time",
            members=MEMBERS_MAX,
            loans=LOANS_MAX,
        )
        inquiry.refuse("books.size", CellRef(), text)
    if not tables and not inquiry.has_gaps:
        text = _(
            "no table was found for the cut-over day; see the notes, and specify the day with --cut-over"
        )
        inquiry.refuse("books.empty", CellRef(), text)


def _read_accounts(inquiry: Findings, tables: Tables, amounts: Amounts, *, may_ask: bool) -> list[OldAccount]:
    for table, rows in tables.items():
        if table.kind is not Kind.ACCOUNTS:
            compare_totals(table, rows)
    funds = sum(map(read_funds, _of_kind(tables, Kind.FUNDS)), Counter[str]())
    balances = _of_kind(tables, Kind.ACCOUNTS)
    accounts = [account for table in balances for account in read_accounts(table, tables[table])]
    if may_ask:
        ask_share_unit(_of_kind(tables, *_OF_MEMBERS), accounts)
    if balances:
        check_balanced(balances, accounts)
        move_owed(inquiry, amounts, accounts)
    elif may_ask and tables and not inquiry.has_gaps:
        accounts = make_trial_balance(inquiry, tables, amounts, funds)
    check_sizes(inquiry, amounts, accounts)
    compare_funds(inquiry, list(tables), funds, accounts)
    return accounts


def _describe(table: Table) -> TableRead:
    sheet = table.sheet
    heading = sheet.numbers[table.layout.heading]
    is_savings = table.kind is Kind.MEMBERS and not any(_rate_register(table)[1:3])
    kind = (
        Kind.SAVINGS if is_savings and not table.list_columns("shares.count", "shares.value") else table.kind
    )
    return TableRead(
        CellRef(sheet.file, sheet.name),
        kind.value,
        heading,
        len(table.rows),
        sheet.encoding,
        sheet.separator,
    )
