"""Why a connector pauses its pay-outs, for how long, and what that means to a treasurer."""

from typing import Final, Literal, NamedTuple, TypeAlias

from node.common.i18n.message import Message, _
from node.common.outages import FOREVER

Cause: TypeAlias = Literal["funds", "credentials", "account", "busy", "failing"]


class Pause(NamedTuple):
    """What a cause means. One with a shortest pause does not end unless somebody acts."""

    text: Message
    shortest_seconds: int = 0


PAUSES: Final[dict[Cause, Pause]] = {
    "funds": Pause(
        _(
            "The account that pays has too little money. Top it up; the connector tries the next pay-out "
            "within an hour."
        ),
        3_600,
    ),
    "credentials": Pause(
        _(
            "The provider has refused the connector's password, and more attempts would lock its user. The "
            "operator must renew the credential, restart the connector and run `coopd bank retry`."
        ),
        FOREVER,
    ),
    "account": Pause(
        _(
            "The provider does not allow this account or its API user to pay. Ask the provider why; "
            "afterwards the operator runs `coopd bank retry`."
        ),
        FOREVER,
    ),
    "busy": Pause(_("The provider takes no more requests at present. The connector tries again by itself.")),
    "failing": Pause(
        _(
            "The provider cannot be reached, or gives no clear answer. The connector tries again by itself; "
            "if this lasts, tell the operator."
        )
    ),
}
