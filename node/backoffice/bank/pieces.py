"""An entry of a statement in the units of the chain, and the refusal of a statement."""

from collections import Counter
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal

from node.client.statements.model import Entry, Part, format_decimal, minor_units
from node.common.i18n.message import Message, _
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.references import Reference, parse_reference
from protocol.money import days_from_date
from protocol.params import AMOUNT_MAX


@dataclass(frozen=True, slots=True)
class Piece:
    """An entry, or a part of one. `amount` is in minor units, and below 0 for money out.

    Args:
        receipt: the provider's own number of the entry.
        linked_receipt: of the payment that it reverses, or that it is the charge for.
        details: its parts in words, for the officer who has to split it.
    """

    day: int
    amount: int
    references: tuple[Reference, ...] = ()
    receipt: str = ""
    linked_receipt: str = ""
    is_reversal: bool = False
    is_charge: bool = False
    party: str = ""
    party_account: str = ""
    text: str = ""
    parts: tuple["Piece", ...] = ()
    details: str = ""


def refuse_statement(problem: str, detail: Message) -> RpcFailure:
    """Return the refusal of some files. `problem` is a code by which a program can offer the right option."""
    return RpcFailure("statement.refused", problem=problem, detail=detail.without_stop())


def convert_day(day: date) -> int:
    """Return a date as a day of the chain."""
    return days_from_date(day.year, day.month, day.day)


def convert_amount(amount: Decimal, decimals: int) -> int:
    """Return an amount in minor units.

    Raises:
        RpcFailure: statement.refused, since nothing is rounded.
    """
    units = minor_units(amount, decimals)
    if units is None or abs(units) > AMOUNT_MAX:
        detail = _(
            "The amount {amount} is too large, or has more than the currency's {decimals} decimal places",
            amount=str(amount),
            decimals=decimals,
        )
        raise refuse_statement("damaged", detail)
    return units


def make_piece(entry: Entry, decimals: int) -> Piece:
    """Convert an entry with its parts.

    Raises:
        RpcFailure: statement.refused.
    """
    day = convert_day(entry.day)

    def convert(one: Entry | Part, parts: tuple[Piece, ...] = ()) -> Piece:
        return Piece(
            day,
            convert_amount(one.amount, decimals),
            tuple(filter(None, map(parse_reference, one.references))),
            entry.bank_ref or "",
            entry.linked_ref or "",
            entry.reversal,
            entry.charge,
            one.party or "",
            one.party_account or "",
            one.text,
            parts,
        )

    parts = [part for part in entry.parts if part.amount]
    quoted = Counter(one for part in parts for one in set(part.references))
    # What only some of its parts quote says nothing about the whole.
    references = tuple([one for one in entry.references if quoted[one] in (0, len(parts))])
    piece = convert(replace(entry, references=references), tuple(map(convert, parts)))
    described = (" ".join(filter(None, (format_decimal(one.amount), one.party, one.text))) for one in parts)
    return replace(piece, details="; ".join(described)) if parts else piece
