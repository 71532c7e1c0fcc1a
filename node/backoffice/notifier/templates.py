"""The words of a letter. Others read mail, so it has no amount, name or title unless its reader asked."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.translation import translate
from node.common.journal.memo_text import format_line
from node.wallet.subscription import Contact
from protocol.money import compute_day


class Notification(NamedTuple):
    """A notification; `id` stays the same when delivery is retried."""

    id: str
    to: Contact
    subject: str
    text: str


class Sender(NamedTuple):
    """The co-op, and its time in Unix seconds."""

    name: str
    now: int
    utc_offset_seconds: int


def write_letter(
    letter_id: str, to: Contact, items: Sequence[dict[str, Any]], sender: Sender
) -> Notification:
    """Write one letter about some items of `member_getDue`."""
    name, soonest = format_line(sender.name), min(item["time"] for item in items)
    if any(item["isUrgent"] for item in items):
        subject = _("Something at {name} needs your attention now", name=name)
    elif soonest > sender.now:
        day = say_day(compute_day(soonest, sender.utc_offset_seconds))
        subject = _("Something is due at {name} on {day}", name=name, day=day)
    else:
        subject = _("Something is waiting for you at {name}", name=name)
    lines = [_add_command(subject, "coop due")]
    lines += [_add_command(item["text"], item["command"]) for item in items if to.has_detail]
    text = "\n".join(line.render(to.language) for line in lines)
    return Notification(letter_id, to, subject.render(to.language), text)


def _add_command(text: str, command: str) -> Message:
    return join_messages(filter(None, (text, command)), _(": ", "separator"))


def write_test(letter_id: str, to: Contact) -> Notification:
    """Write the letter by which an operator sees that letters arrive."""
    said = translate(_("A test of coopd notify"), to.language)
    return Notification(letter_id, to, said, said)


def format_footer(language: str) -> str:
    """Return what stands below each mail."""
    footer = _("We never ask for a key or a recovery phrase. To stop these notifications: coop notify off")
    return translate(footer, language)
