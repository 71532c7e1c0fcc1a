"""The five limits on officers in words."""

from collections.abc import Mapping
from typing import Final

from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import TWO_SENTENCES

LIMITS: Final = {
    "petty": (_("Petty limit"), _("What may single officers approve in a month, in all?")),
    "counter": (_("Counter limit"), _("What may one teller take from or pay to a member in a day?")),
    "payment": (_("Payment limit"), _("What do you spend in a month in cash or into members' accounts?")),
    "till": (_("Till limit"), _("How much cash may a till hold?")),
    "review": (
        _("Review limit"),
        _("How much reaches your bank and mobile money accounts in a busy month, counting payroll twice?"),
    ),
}
"""The title of each, and the question that it answers."""


def say_amounts(amounts: Mapping[str, str]) -> Message:
    """Name all five in one sentence."""
    return _(
        "The petty limit is {petty}, the counter limit {counter}, the payment limit {payment}, the till "
        "limit {till} and the review limit {review}."
    )(**amounts)


def say_adopted(amounts: Mapping[str, str]) -> Message:
    """Say which limits a co-op would get."""
    first = _("These limits would follow from the present payment tiers, bylaws and tellers' limits.")
    return TWO_SENTENCES(first=first, second=say_amounts(amounts))
