"""Charges in sentences, from their terms and quotes as JSON-RPC writes them."""

from collections.abc import Callable
from typing import Any, Final, TypeAlias

from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.percent import BP, PPM, write_percent
from node.common.journal.memo_text import format_line
from protocol.contracts.charging.records import MONTHS_OF, Occasion

Money: TypeAlias = Callable[[int], str]
"""Writes minor units in the currency of a charge."""

_OCCASIONS: Final[dict[int, Message]] = {
    Occasion.MONTH: _("every month", "charge"),
    Occasion.YEAR: _("every year", "charge"),
    Occasion.CASH_OUT: _("on a cash withdrawal", "charge"),
    Occasion.PAY_OUT: _("on a pay-out", "charge"),
    Occasion.DISBURSEMENT: _("on the disbursement of a loan", "charge"),
    Occasion.EXIT: _("on leaving the co-op", "charge"),
}
_COMMA: Final = _(", ", "between clauses")


def say_price(price: dict[str, Any], on: int, money: Money) -> Message:
    """Say how much a charge is, as in "1.00 % of the amount, at least 30.00, plus 15.00 % tax"."""
    base = _("the balance", "charge") if on in MONTHS_OF else _("the amount", "charge")
    parts: list[str] = []
    if price["bands"]:
        bands = [
            _("{sum} from {floor}", sum=money(int(band)), floor=money(int(floor)))
            for floor, band in zip(price["floors"], price["bands"], strict=True)
        ]
        parts.append(_("by {base}, {bands}", base=base, bands=join_messages(bands, _COMMA)))
    elif price["ratePpm"]:
        parts.append(_("{rate} of {base}", rate=write_percent(price["ratePpm"], PPM), base=base))
    else:
        parts.append(money(int(price["amount"])))
    if minimum := int(price["minimum"]):
        parts.append(_("at least {sum}", "charge", sum=money(minimum)))
    if maximum := int(price["maximum"]):
        parts.append(_("at most {sum}", "charge", sum=money(maximum)))
    if price["taxBp"]:
        parts.append(_("plus {rate} tax", rate=write_percent(price["taxBp"], BP)))
    return join_messages(parts, _COMMA)


def say_charge(terms: dict[str, Any], money: Money) -> Message:
    """Say what a charge is called, when it is taken and how much it is."""
    when = _OCCASIONS[terms["on"]]
    if terms["products"]:
        products = join_messages([format_line(name) for name in terms["products"]])
        when = _("{when}, for {products}", when=when, products=products)
    price = say_price(terms, terms["on"], money)
    return _("{name}, {when}: {price}.", name=format_line(terms["name"]), when=when, price=price)


def say_days(charge: dict[str, Any], money: Money) -> list[Message]:
    """Say when a periodic charge is next due, and which price applies until its new one begins."""
    lines = []
    if charge["earlier"] is not None:
        price, day = say_price(charge["earlier"], charge["on"], money), say_day(charge["priceFrom"])
        lines.append(_("This price begins on {day}; until then: {price}.", day=day, price=price))
    if charge["nextDay"] is not None:
        lines.append(_("It is next due on {day}.", day=say_day(charge["nextDay"])))
    return lines


def say_items(quote: dict[str, Any], money: Money) -> list[Message]:
    """Say what each charge on an action comes to."""
    lines = []
    for item in quote["items"]:
        name, amount, tax = format_line(item["name"]), money(int(item["amount"])), int(item["tax"])
        lines.append(
            _("{name}: {sum}, plus {tax} tax", name=name, sum=amount, tax=money(tax))
            if tax
            else _("{name}: {sum}", "a charge", name=name, sum=amount)
        )
    return lines


def say_withdrawal(amount: int, quote: dict[str, Any], money: Money) -> list[Message]:
    """List the charges of a withdrawal and what it debits in all; nothing if it is free."""
    if not quote["items"]:
        return []
    debited = money(amount + int(quote["total"]))
    return [
        *say_items(quote, money),
        _("With its charges, this withdrawal debits {sum}.", sum=debited),
    ]
