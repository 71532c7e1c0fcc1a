"""Whether members, savings accounts and loans are still open, by status words, flags and closing dates."""

from typing import Final

from node.backoffice.importer.parsing.column_fields import Column, Kind
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.typed_table import Table
from node.common.i18n.message import Message, _
from node.common.spreadsheets.dates import read_day
from node.common.spreadsheets.sheets import Cell, get_cell, show

WRONG: Final = Choice("wrong", _("a mistake; it will be corrected in the file"))

_PLACEHOLDER_YEAR: Final = 1900
"""Databases write a day of this year, or an earlier one, where there is no date."""
_RUNNING: Final = Choice("running", _("it is being repaid"))
_CHARGED_OFF: Final = Choice("charged_off", _("it was written off, and is still claimed"))
_LOAN_STATUSES: Final = (
    _RUNNING,
    Choice("repaid", _("repaid")),
    _CHARGED_OFF,
    Choice("not_paid_out", _("not disbursed")),
)


def read_flags(table: Table, field: str) -> list[bool]:
    """Return for each row whether a column says yes, or has a date that is not after the cut-over day."""
    column = table.find(field)
    if column is None:
        return [False] * len(table.rows)
    cells, known = [get_cell(row, column.index) for row in table.rows], dict[Cell, bool]()
    for at, cell in enumerate(cells):
        if cell not in known:
            flag = _parse_flag(table, cell)
            known[cell] = _ask_flag(table, column, at) if flag is None else flag
    return [known[cell] for cell in cells]


def read_loan_statuses(table: Table) -> list[str]:
    """Return the status of each row of a loan book, as a key of the words `loan.*` in headings.toml."""
    column, balances = table.find("loan.status"), table.amounts(table.find("loan.principal"))
    texts, known = table.texts(column), {"": _RUNNING.value}
    closed, charged_off = read_flags(table, "loan.closed"), read_flags(table, "loan.charged_off")
    statuses = []
    for at, text in enumerate(texts):
        if text not in known:
            known[text] = _read_loan_status(table, at, text)
        status = known[text]
        if charged_off[at]:
            status = _CHARGED_OFF.value
        elif closed[at] and status == _RUNNING.value:
            status = "repaid"
        if status == "repaid" and (balance := balances[at]):
            question = _(
                "this loan is marked as closed, but has a balance of {balance}; which is true?",
                balance=table.inquiry.money(balance),
            )
            status = _ask_closed(table, at, "loan.closed", question, _RUNNING, _CHARGED_OFF) or status
        statuses.append(status)
    return statuses


def check_closed_savings(table: Table) -> set[int]:
    """Return the rows of closed savings accounts that are skipped; ask about those that hold an amount."""
    if table.kind is not Kind.SAVINGS or not table.find("savings.balance"):
        return set()
    balances, interests = (table.amounts(table.find(one)) for one in ("savings.balance", "savings.interest"))
    amounts = [one or other or 0 for one, other in zip(balances, interests, strict=True)]
    texts, vocabulary = table.texts(table.find("member.standing")), table.inquiry.vocabulary
    words = {text for text in set(texts) if vocabulary.find_word("standing", text) == "closed"}
    closed = [at for at, flag in enumerate(read_flags(table, "savings.closed")) if flag or texts[at] in words]
    for at in filter(amounts.__getitem__, closed):
        question = _(
            "this account is marked as closed, but has a balance of {balance}; which is true?",
            balance=table.inquiry.money(amounts[at]),
        )
        still_open = Choice("open", _("the balance stands; import the account as open"))
        _ask_closed(table, at, "savings.closed", question, still_open)
    if empty := [at for at in closed if not amounts[at]]:
        table.inquiry.skip("closed", table.place(None, *empty), _("a closed account"))
    return set(empty)


def _parse_flag(table: Table, cell: Cell) -> bool | None:
    text, cut_over = show(cell), table.inquiry.given.cut_over
    if not text.strip(" -–—0/.:"):
        return False
    if word := table.inquiry.vocabulary.find_word("flag", text):
        return word == "yes"
    days = read_day(cell, cut_over.year, table.sheet.is_1904).values()
    readings = {day.year > _PLACEHOLDER_YEAR and day <= cut_over for day in days}
    return readings.pop() if len(readings) == 1 else None


def _ask_flag(table: Table, column: Column, at: int) -> bool:
    shown = f"{column.heading}: {table.format_cell(column, at)}"
    text = _("did this apply on the cut-over day?")
    finding = Finding("status.flag", table.place(column, at), text, shown)
    answer = table.inquiry.ask(finding, [Choice("yes"), Choice("no")], (column.field, shown))
    if answer is None:
        table.doubt(column)
    return answer == "yes"


def _read_loan_status(table: Table, at: int, text: str) -> str:
    inquiry, column = table.inquiry, table.find("loan.status")
    if word := inquiry.vocabulary.find_word("loan", text) if text.strip("-") else _RUNNING.value:
        return word
    question = _("which loan status is this?")
    finding = Finding("loan.status", table.place(column, at), question, text, {"value": text})
    answer = inquiry.ask(finding, _LOAN_STATUSES, text)
    if answer is None:
        table.doubt(column)
    return str(answer or _RUNNING.value)


def _ask_closed(table: Table, at: int, code: str, question: Message, *choices: Choice) -> str | None:
    """Ask about a row that is closed and has a balance; return the answer, unless the row is a mistake."""
    keys = table.list_columns("member.number", "member.name", "loan.number", "savings.account")
    place, about = table.place(None, at), [table.format_cell(column, at) for column in keys]
    answer = table.inquiry.ask(Finding(code, place, question, " ".join(about)), [*choices, WRONG], about)
    if answer == WRONG.value:
        table.inquiry.refuse(code, place, WRONG.text)
    if answer in (None, WRONG.value):
        table.inquiry.unsure.add("loans" if code == "loan.closed" else "savings")
        return None
    return str(answer)
