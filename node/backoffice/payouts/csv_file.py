"""A payment order as CSV, with the columns that the co-op's bank asks for.

A list of columns is a text such as `Beneficiary=holder, Account=number, amount, Type='EFT'`. Each column is a
field or a fixed text in single quotes, and may have a heading of its own in front.
"""

import csv
import io
from collections.abc import Callable
from typing import Final, NamedTuple

from node.backoffice.payouts.orders import Order, Transfer, refuse_file
from node.client.exports.report_table import safe_text
from node.common.i18n.message import Message, _
from node.common.journal.model import format_amount
from node.common.parsing import BadInput

DEFAULT_COLUMNS: Final = "reference, holder, number, bank, amount, currency"

_FIELDS: Final[dict[str, Callable[[Order, Transfer], str]]] = {
    "reference": lambda _order, transfer: transfer.reference,
    "holder": lambda _order, transfer: transfer.destination.holder,
    "number": lambda _order, transfer: transfer.destination.number,
    "bank": lambda _order, transfer: transfer.destination.bank,
    "amount": lambda order, transfer: format_amount(transfer.amount, order.asset.decimals),
    "currency": lambda order, _transfer: order.asset.symbol,
    "date": lambda order, _transfer: order.sent.date().isoformat(),
    "batch": lambda order, _transfer: order.reference,
    "from": lambda order, _transfer: order.payer.number,
}
_NEEDED: Final = ("number", "amount")


class Column(NamedTuple):
    """A column with a field, or else with a fixed text."""

    heading: str
    field: str
    text: str = ""


def parse_columns(listed: str) -> list[Column]:
    """Read a list of columns; an empty one is the default.

    Raises:
        BadInput: a field is unknown, or the account number or the amount is missing.
    """
    columns = []
    for part in (listed.strip() or DEFAULT_COLUMNS).replace("，", ",").split(","):
        heading, __, value = [text.strip() for text in part.rpartition("=")]
        if len(value) > 1 and value[0] == value[-1] == "'":
            columns.append(Column(heading, "", value[1:-1]))
        elif value in _FIELDS:
            columns.append(Column(heading or value, value))
        else:
            raise _refuse_columns(_('"{name}" is not a field of a pay-out.', name=value))
    for field in _NEEDED:
        if all(column.field != field for column in columns):
            raise _refuse_columns(_("the field {name} is missing.", name=field))
    return columns


def write_csv(order: Order, listed: str) -> bytes:
    """Write an order as CSV in UTF-8, with a row of headings. No cell can run as a formula.

    Raises:
        BadInput: the columns are not valid, or one needs the co-op's account number and the order lacks it.
    """
    columns, text = parse_columns(listed), io.StringIO(newline="")
    if not order.payer.number and any(column.field == "from" for column in columns):
        raise refuse_file(
            _("a column names the co-op's own account number, of which the ledger has only a digest."),
            _("give that number too"),
        )
    writer = csv.writer(text)
    writer.writerow([safe_text(column.heading) for column in columns])
    for transfer in order.transfers:
        cells = [_FIELDS[one.field](order, transfer) if one.field else one.text for one in columns]
        # A spreadsheet that splits at semicolons would begin a new cell, and so a formula, after one.
        writer.writerow([safe_text(cell.replace(";", " ")) for cell in cells])
    return text.getvalue().encode()


def _refuse_columns(why: Message) -> BadInput:
    what = _("This list of columns for pay-outs cannot be used.")
    return BadInput("payout.columns", what, why, _("use these fields: {names}", names=", ".join(_FIELDS)))
