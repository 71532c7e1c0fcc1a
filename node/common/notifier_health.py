"""What a notifier tells the node in the same data directory about itself, for the node's warnings."""

from pathlib import Path
from typing import Final

import msgspec

from node.common.files import write_whole
from node.common.i18n.message import Message, _

SETTINGS_FILE: Final = "notify.toml"
FOLDER: Final = "notify"
FAILING_SECONDS_MAX: Final = 3_600
"""A notifier that has not worked for longer, or a channel that has taken nothing, is a warning."""
_FILE: Final = "health.json"


class FailingChannel(msgspec.Struct, frozen=True):
    """A channel on which notifications wait, and every attempt since a time has failed."""

    channel: str
    since: int
    why: str


class NotifierHealth(msgspec.Struct, frozen=True):
    """When the notifier last worked, in Unix seconds, and what failed then."""

    time: int
    failing: tuple[FailingChannel, ...] = ()


def save_health(folder: Path, health: NotifierHealth) -> None:
    """Write the report into the notifier's folder."""
    write_whole(folder / _FILE, msgspec.json.encode(health))


def list_notifier_warnings(home: Path, now: int) -> list[Message]:
    """List the lasting failures of a data directory's notifier; none if it has no settings or never ran."""
    try:
        health = msgspec.json.decode((home / FOLDER / _FILE).read_bytes(), type=NotifierHealth)
    except (OSError, msgspec.MsgspecError, UnicodeDecodeError):
        return []
    if not (home / SETTINGS_FILE).exists():
        return []
    if now - health.time > FAILING_SECONDS_MAX:
        stopped = _(
            "the notifier has not worked for {hours:,} h: check the service coopd-notify",
            hours=(now - health.time) // 3_600,
        )
        return [stopped]
    return [
        _(
            "notifications by {channel} have failed for {hours:,} h ({why}): coopd notify status",
            channel=one.channel,
            hours=(now - one.since) // 3_600,
            why=one.why,
        )
        for one in health.failing
        if now - one.since > FAILING_SECONDS_MAX
    ]
