"""`coop bank read`: show what a statement file says, without a chain, a key or a network."""

from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Literal

from node.cli.member.member_session import session, tr
from node.client.statements.model import Entry, Options, Reading, Statement, format_decimal
from node.common.failure import Exit
from node.common.spreadsheets.cell_refs import printable

Currency = str | None
Dates = Literal["dmy", "mdy"] | None
Columns = str | None


def reading_options(currency: Currency, dates: Dates, columns: Columns) -> Options:
    """Return the options that every command takes that reads a statement."""
    return Options(currency or None, dates, tuple(columns.split(",")) if columns else ())


def read(file: Path, /, *, currency: Currency = None, dates: Dates = None, columns: Columns = None) -> None:
    """Show the entries and problems of a bank or mobile-money statement. Nothing is posted or saved.

    Args:
        file: A statement as camt.052, camt.053, camt.054, MT940, OFX, CSV, xlsx or xls, or a zip archive.
        currency: Currency of a file that does not name it, such as KES.
        dates: Whether the day or the month comes first, if the dates fit either order.
        columns: Columns of a table from the left, such as day,text,debit,credit,balance.
    """
    from node.client.statements.reading import read_statement_file

    terminal = session.terminal
    reading = read_statement_file(file, reading_options(currency, dates, columns))
    value = reading.to_json(terminal.language) if terminal.json else None
    terminal.show(value, lambda: "\n".join(_describe(reading)))
    if reading.problems:
        raise SystemExit(Exit.REFUSED)


def _describe(reading: Reading) -> Iterator[str]:
    for number, statement in enumerate(reading.statements, 1):
        yield tr(
            "Statement {number} ({format}), account {account}, currency {currency}",
            number=number,
            format=reading.format,
            account=printable(statement.account or "-"),
            currency=statement.currency or "-",
        )
        yield from _describe_statement(statement)
        yield ""
    for problem in reading.problems:
        shown = problem.to_json(session.terminal.language)
        if problem.where:
            yield tr("Problem ({code}) in {where}: {text}", **shown)
        else:
            yield tr("Problem ({code}): {text}", code=problem.code, text=shown["text"])
    if not reading.problems:
        yield tr("The file has no problems.")


def _describe_statement(statement: Statement) -> Iterator[str]:
    width = max((len(format_decimal(entry.amount)) for entry in statement.entries), default=0)
    for entry in statement.entries:
        yield f"  {entry.day}  {format_decimal(entry.amount):>{width}}  {_describe_entry(entry)}".rstrip()
    yield tr(
        "Opening balance {opening}, credits {credits}, debits {debits}, closing balance {closing}",
        opening=_format_balance(statement.opening),
        credits=format_decimal(statement.credits),
        debits=format_decimal(statement.debits),
        closing=_format_balance(statement.closing),
    )
    if statement.skipped:
        yield tr(
            "Rows left out because they are pending, have failed or have no amount: {count:,}",
            count=statement.skipped,
        )
    if statement.balanced is None:
        yield tr("The file lacks a balance, so it does not show whether an entry is missing.")


def _describe_entry(entry: Entry) -> str:
    words = [
        tr("reversal", "kind of a statement's entry") if entry.reversal else "",
        tr("{count:,} payments", count=len(entry.parts)) if entry.parts else "",
        " ".join(entry.references),
        entry.party or "",
        entry.text,
    ]
    return printable("  ".join(filter(None, words)))


def _format_balance(balance: Decimal | None) -> str:
    return "-" if balance is None else format_decimal(balance)
