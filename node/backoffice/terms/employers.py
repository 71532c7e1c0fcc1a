"""The form of employers for payroll check-off."""

from typing import Final

from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import DayOfMonth, Words
from node.backoffice.terms.products import CURRENCY
from node.common.i18n.message import _
from protocol.contracts.lending.product_options import DUE_DAY_MAX, LAST_DAY

EMPLOYER: Final = Form(
    "employer",
    "bank.add_employer",
    (
        Key("name", ("name",), Words(True), _("name shown to members")),
        CURRENCY,
        Key(
            "pay_day",
            ("pay_day",),
            DayOfMonth(DUE_DAY_MAX, {"last": LAST_DAY}),
            _("day of the month on which it pays its staff: 1 to 28, or last"),
        ),
    ),
    title=_("employer", "form"),
    set_by="bank.change_employer",
    blank="blank",
)
