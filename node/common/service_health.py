"""What the notifier and the connectors tell the node in the same data directory, for the node's warnings."""

from pathlib import Path
from typing import Final

import msgspec

from node.common.files import write_whole
from node.common.i18n.message import Message, _

NOTIFIER_SETTINGS: Final = "notify.toml"
NOTIFIER_FOLDER: Final = "notify"
CONNECTOR_SETTINGS: Final = "bank.toml"
CONNECTOR_FOLDER: Final = "connector-state"
NOTIFIER_FAILING_SECONDS: Final = 3_600
"""The node warns of a notifier that has stopped or failed for longer."""
CONNECTOR_FAILING_SECONDS: Final = 10 * 60
"""The node warns of a connector that has stopped or failed for longer."""
REPORT_SECONDS: Final = 60
"""How often a report is renewed while nothing in it changes."""
UNCHECKED_SMS: Final = _(
    "a refused text message can count as delivered: set `accepted` or `trust_status` in notify.toml"
)
_FILE: Final = "health.json"


class Failing(msgspec.Struct, frozen=True):
    """A channel of the notifier, or a connector's linked account, whose attempts have failed since a time."""

    channel: str
    since: int
    why: str


class Health(msgspec.Struct, frozen=True):
    """When a process last worked, in Unix seconds, and what failed then.

    Args:
        warning_since: since when the oldest urgent notification has waited; 0: none waits.
        is_sms_unchecked: the settings do not say how an accepted text message is recognised.
    """

    time: int
    failing: tuple[Failing, ...] = ()
    warning_since: int = 0
    is_sms_unchecked: bool = False


def save_health(folder: Path, health: Health) -> None:
    """Write a report into the folder of its process, unless the same one was written a moment ago."""
    saved = _load_health(folder)
    is_same = saved is not None and msgspec.structs.replace(saved, time=health.time) == health
    if saved is None or not is_same or abs(health.time - saved.time) >= REPORT_SECONDS:
        write_whole(folder / _FILE, msgspec.json.encode(health))


def _load_health(folder: Path) -> Health | None:
    try:
        return msgspec.json.decode((folder / _FILE).read_bytes(), type=Health)
    except (OSError, msgspec.MsgspecError, UnicodeDecodeError):
        return None


def list_notifier_warnings(home: Path, now: int) -> list[Message]:
    """List the lasting failures of a data directory's notifier; none if it has no settings or never ran."""
    health = _load_health(home / NOTIFIER_FOLDER)
    if health is None or not (home / NOTIFIER_SETTINGS).exists():
        return []
    if now - health.time > NOTIFIER_FAILING_SECONDS:
        stopped = _("the notifier has not worked for {hours:,} h: check the service coopd-notify")
        return [stopped(hours=(now - health.time) // 3_600)]
    failed = _("notifications by {channel} have failed for {hours:,} h ({why}): coopd notify status")
    found = [
        failed(channel=one.channel, hours=(now - one.since) // 3_600, why=one.why)
        for one in health.failing
        if now - one.since > NOTIFIER_FAILING_SECONDS
    ]
    if health.warning_since and now - health.warning_since > NOTIFIER_FAILING_SECONDS:
        waits = _("a security warning has not been delivered for {hours:,} h: coopd notify status")
        found.append(waits(hours=(now - health.warning_since) // 3_600))
    return [*found, UNCHECKED_SMS] if health.is_sms_unchecked else found


def list_connector_warnings(home: Path, now: int) -> list[Message]:
    """List the lasting failures of a data directory's connectors; none without settings or if none ran."""
    health = _load_health(home / CONNECTOR_FOLDER)
    if health is None or not (home / CONNECTOR_SETTINGS).exists():
        return []
    if now - health.time > CONNECTOR_FAILING_SECONDS:
        stopped = _("the connectors have not worked for {minutes:,} min: check the service coopd-bank")
        return [stopped(minutes=(now - health.time) // 60)]
    failed = _("the connector of {name} has failed for {minutes:,} min ({why}): coopd bank status")
    return [
        failed(name=one.channel, minutes=(now - one.since) // 60, why=one.why.rstrip("."))
        for one in health.failing
        if now - one.since > CONNECTOR_FAILING_SECONDS
    ]
