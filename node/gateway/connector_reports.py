"""What running connectors say of themselves. A gateway keeps it in memory, and tells the treasurers."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from node.backoffice.connectors.pauses import PAUSES, Cause
from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.common.i18n.message import _
from protocol.contracts.bank.connector_records import CONNECTORS
from protocol.contracts.bank.records import get_linked
from protocol.contracts.treasury.records import TREASURER


class ConnectorReport(NamedTuple):
    """When a connector last asked for work, and why and since when it then held pay-outs back."""

    seen: int
    cause: Cause | None
    since: int


def list_pauses(at: StateAtTime, reports: Mapping[int, ConnectorReport]) -> Iterator[SharedReminder]:
    """Remind the treasurers of each pause that somebody must end."""
    for account, (__, cause, since) in reports.items():
        if cause and PAUSES[cause].shortest_seconds and CONNECTORS.get(at.view, CONNECTORS.key(account)):
            name, why = get_linked(at.view, account).terms.name, PAUSES[cause].text.without_stop()
            text = _("The pay-outs of {name} are paused. {why}", name=name, why=why)
            matter = Reminder("connector", f"{account}.{since}", cause, text, "coop bank connector")
            yield SharedReminder(matter, at.list_holders(TREASURER))
