"""`coop charges`: the charges in force, what a member owes of them, waivers, and ending a charge."""

from functools import partial
from typing import Any

from cyclopts import App

from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor, open_words
from node.cli.member.member_session import session, tr
from node.client import charges
from node.client.arguments import CallParser
from node.client.describe.charges import say_charge, say_days, say_items, say_withdrawal
from node.client.instructions import unwrap
from node.common.failure import Failure
from node.common.i18n.dates import say_day
from node.common.i18n.message import _, join_messages
from node.common.journal.memo_text import format_line
from node.common.parsing import fold_name
from protocol.codec import Value
from protocol.contracts.charging.records import Occasion
from protocol.types import Address

charges_app = App(name="charges", help="List the co-op's charges, and see or waive what a member owes.")


@charges_app.default
def list_charges() -> None:
    """List the charges in force."""
    words = open_words(session.client(), session.home.chain().genesis)
    rows, lines = charges.list_charges(words.client), []
    for row in rows:
        money = partial(words.format_amount, asset_number=row["asset"])
        lines.append(f"{row['charge']:>3}  {words.tr(say_charge(row, money))}")
        lines += [f"     {words.tr(line)}" for line in say_days(row, money)]
    session.terminal.show(rows, "\n".join(lines) or tr("The co-op has no charges."))


@charges_app.command
def owed(member: str = "", /) -> None:
    """Show the periodic charges that you owe or, as a loan officer, that another member owes.

    Args:
        member: Contact or address. Default: you.
    """
    actor = open_actor()
    address = session.home.format_address(session.home.find_address(member)) if member else actor.account
    rows = charges.list_owed(actor.client, address)
    lines = [
        tr(
            "{number:>3}  {name}: {sum}, owed since {day}",
            number=row["charge"],
            name=format_line(row["name"]),
            sum=actor.words.format_amount(int(row["total"]), row["asset"]),
            day=say_day(row["periods"][0]["day"]),
        )
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("No charges are owed."))


@charges_app.command
def waive(member: str, charge: str, amount: str, /, *, dry_run: bool = False) -> None:
    """Waive what a member owes of a periodic charge, as a loan officer.

    Args:
        member: Contact or address.
        charge: Name or number of the charge; see coop charges owed.
        amount: As in 100 or 100.50.
        dry_run: Show what would happen, without signing or sending anything.
    """
    address = session.home.format_address(session.home.find_address(member))
    number = _find_charge(charge, charges.list_owed(open_actor().client, address))
    act_and_show([("charges.waive", [address, number, amount])], dry_run=dry_run)


@charges_app.command
def end(charge: str, /, *, dry_run: bool = False) -> None:
    """End a charge, by a resolution of the board. What members owe of it stays owed.

    Args:
        charge: Name or number of the charge; see coop charges.
        dry_run: Show what would happen, without signing or sending anything.
    """
    number = _find_charge(charge, charges.list_charges(session.client()))
    act_and_show([("charges.end_charge", [number])], dry_run=dry_run)


def _find_charge(wanted: str, rows: list[dict[str, Any]]) -> str:
    for row in rows:
        if fold_name(wanted) in (fold_name(row["name"]), str(row["charge"])):
            return str(row["charge"])
    names = join_messages([format_line(row["name"]) for row in rows]) if rows else _("none")
    raise Failure(
        _("There is no item with that number or name."),
        _("available: {names}.", names=names),
        _("see: coop charges, or coop charges owed MEMBER"),
        "cli.nothing",
    )


def read_withdrawal(words: CallParser, member: Address, *texts: str) -> tuple[Value, ...]:
    """Read a withdrawal as it is typed, show its charges, and return the call that accepts them.

    Args:
        texts: cashier, currency, amount and reference.
    """
    typed: Any = words.parse_call("assets.cash_out", list(texts), member)
    arguments: list[Any] = [unwrap(argument) for argument in typed[3]]
    call, quote = charges.make_withdrawal(words.client, *arguments)
    __, __, asset, amount, __ = arguments
    for line in say_withdrawal(amount, quote, partial(words.format_amount, asset_number=asset)):
        session.terminal.note(words.tr(line))
    return call


def list_loan_charges(words: CallParser, product: str, principal: int) -> list[str]:
    """Write the charges that the fee of a loan includes; its currency is the usual one of the formatter."""
    quote = charges.quote_charges(
        words.client, Occasion.DISBURSEMENT, words.asset().number, principal, product
    )
    return [tr("  the fee includes {charge}", charge=item) for item in say_items(quote, words.format_amount)]
