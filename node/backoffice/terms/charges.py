"""The form of charges."""

from dataclasses import dataclass
from typing import Any, Final

from node.backoffice.terms.context import Coop
from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import (
    Choice,
    Each,
    Money,
    Named,
    Percent,
    Steps,
    Unreadable,
    Values,
    Words,
    read_text,
)
from node.backoffice.terms.products import CURRENCY
from node.common.i18n.message import _
from node.common.i18n.percent import BP, PPM
from node.common.i18n.shared_messages import ONE_OF
from protocol.contracts.charging.records import Destination, Occasion

_CLASSES: Final = {"income": int(Destination.INCOME), "payables": int(Destination.PAYABLES)}


@dataclass(frozen=True, slots=True)
class CreditedTo:
    """Where a charge goes: an account class, by its word or its number, or a fund by its name."""

    def read(self, written: Any, coop: Coop) -> Values:
        text = read_text(written).lower()
        for word, number in _CLASSES.items():
            if text in (word, str(number)):
                return number, 0
        try:
            return int(Destination.FUND), *Named("funds").read(written, coop)
        except Unreadable:
            raise Unreadable(ONE_OF(names=", ".join([*_CLASSES, *coop.funds]))) from None

    def write(self, values: Values, coop: Coop) -> Any:
        to, fund = values
        if to != Destination.FUND:
            return next((word for word, number in _CLASSES.items() if number == to), str(to))
        name = Named("funds").write((fund,), coop)
        return str(fund) if name.lower() in _CLASSES else name


CHARGE: Final = Form(
    "charge",
    "charges.create_charge",
    (
        Key("name", ("name",), Words(True), _("name shown to members")),
        CURRENCY,
        Key(
            "on",
            ("on",),
            Choice({word.replace(" ", "-"): number for number, word in Occasion.words().items()}),
            _("when it is taken (month, year, cash-out, pay-out, disbursement or exit)"),
        ),
        Key(
            "amount",
            ("amount",),
            Money(),
            _("flat charge; give only one of amount, rate and bands"),
        ),
        Key(
            "rate",
            ("rate_ppm",),
            Percent(PPM),
            _("part of the amount of the action, or of the balance"),
        ),
        Key("minimum", ("minimum",), Money(), _("smallest charge by rate")),
        Key(
            "maximum",
            ("maximum",),
            Money(),
            _("largest charge by rate; 0: no limit"),
        ),
        Key(
            "bands",
            ("bands", "floors"),
            Steps(Money(), Money()),
            _("the charge from each amount or balance on, beginning at 0"),
        ),
        Key(
            "tax",
            ("tax_bp",),
            Percent(BP),
            _("tax on top of the charge, credited to 2090"),
        ),
        Key(
            "to",
            ("to", "fund"),
            CreditedTo(),
            _("income (4020), payables (2110, for an insurer) or a fund"),
        ),
        Key(
            "products",
            ("products",),
            Each(Words(True)),
            _("loan products at disbursement, savings products if periodic; none: all loans or members"),
        ),
    ),
    title=_("charge", "form"),
    set_by="charges.set_price",
    blank="blank",
)
