"""The words of a notification. Others read mail, so it has no amount or title unless its reader asked."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from node.backoffice.notifier.sms import fits_in_sms
from node.backoffice.reminders.bank import PAYMENT_KINDS
from node.backoffice.reminders.counter import COUNTER_KIND
from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.translation import translate
from node.common.journal.memo_text import format_line
from node.wallet.subscription import Contact
from protocol.money import compute_day


class Notification(NamedTuple):
    """A notification; `id` stays the same when delivery is retried.

    Args:
        footer: what stands below a mail; the other channels do not get it.
        unsubscribe: the link that stops such notifications; a security warning has none.
    """

    id: str
    to: Contact
    subject: str
    text: str
    footer: str = ""
    unsubscribe: str = ""


class Sender(NamedTuple):
    """The co-op, its time in Unix seconds, and the URL of its web app if the settings name one.

    Args:
        block_time: of the newest block. It says what is too old to be sent, since `now` rests on one clock.
    """

    name: str
    now: int
    utc_offset_seconds: int
    page: str = ""
    block_time: int = 0

    @property
    def today(self) -> int:
        """Return the day of the co-op's calendar."""
        return compute_day(self.now, self.utc_offset_seconds)


def write_letter(
    letter_id: str, to: Contact, items: Sequence[dict[str, Any]], sender: Sender, unsubscribe: str = ""
) -> Notification:
    """Write one notification about some items of `member_getDue`."""
    name, soonest = format_line(sender.name), min(item["time"] for item in items)
    if all(item["kind"] == "debit alert" for item in items):
        subject, unsubscribe = _("Money has left your account at {name}", name=name), ""
    elif any(item["isUrgent"] for item in items):
        subject, unsubscribe = _("Something at {name} needs your attention now", name=name), ""
    elif any(item["kind"] == COUNTER_KIND for item in items):
        subject = _(
            "Your activation letter was used at {name}. If that was not you, tell a supervisor", name=name
        )
    elif all(item["kind"] in PAYMENT_KINDS for item in items):
        subject = _("There is news about a payment at {name}", name=name)
    elif soonest > sender.now:
        day = say_day(compute_day(soonest, sender.utc_offset_seconds))
        subject = _("Something is due at {name} on {day}", name=name, day=day)
    else:
        subject = _("Something is waiting for you at {name}", name=name)
    lines = [_add_action(subject, "coop due", sender)]
    lines += [_add_action(item["text"], item["command"], sender) for item in items if to.has_detail]
    text = "\n".join(line.render(to.language) for line in lines)
    if to.channel == "sms" and to.has_detail:
        text = _write_short(items, sender, to.language) or lines[0].render(to.language)
    footer = _write_footer(sender, unsubscribe).render(to.language)
    return Notification(letter_id, to, subject.render(to.language), text, footer, unsubscribe)


def _write_short(items: Sequence[dict[str, Any]], sender: Sender, language: str) -> str:
    """Write as many whole items as a text message holds, the urgent ones first; empty if none fits."""
    lines: list[str] = []
    text = ""
    for item in sorted(items, key=lambda item: not item["isUrgent"]):
        lines.append(_add_action(item["text"], item["command"], sender).render(language))
        more = _add_action(_("And {n} more", n=len(items) - len(lines)), "coop due", sender)
        rest = [more.render(language)] if len(lines) < len(items) else []
        longer = "\n".join([format_line(sender.name), *lines, *rest])
        if not fits_in_sms(longer):
            break
        text = longer
    return text


def _add_action(text: str, command: str, sender: Sender) -> Message:
    """Say where to act: in the web app if there is one, and otherwise with a command."""
    return join_messages(filter(None, (text, command and (sender.page or command))), _(": ", "separator"))


def _write_footer(sender: Sender, unsubscribe: str = "") -> Message:
    if not sender.page:
        return _("We never ask for a key or a recovery phrase. To stop these notifications: coop notify off")
    return _(
        "We never ask for a key or a recovery phrase. To stop these notifications: {link}",
        link=unsubscribe or f"{sender.page}#notifications",
    )


def write_confirmation(letter_id: str, to: Contact, sender: Sender, link: str) -> Notification:
    """Write the mail that asks the owner of a new address to confirm it."""
    name = format_line(sender.name)
    subject = _("Confirm your address for {name}", name=name)
    text = _("To get reminders from {name} at this address, confirm it: {link}", name=name, link=link)
    footer = _(
        "If you do not know this co-op, ignore this message. We never ask for a key or a recovery phrase."
    )
    return Notification(letter_id, to, *[one.render(to.language) for one in (subject, text, footer)])


def write_contact_change(letter_id: str, to: Contact, sender: Sender) -> Notification:
    """Write the warning to a phone number or an address that a registrar replaces."""
    name = format_line(sender.name)
    subject = _("Your contact details at {name} are being changed", name=name)
    return _write_warning(letter_id, to, subject)


def write_alerts_reduced(letter_id: str, to: Contact, sender: Sender) -> Notification:
    """Write the warning to an address that will get fewer alerts of debits, or none."""
    subject = _("Your debit alerts at {name} were reduced or turned off", name=format_line(sender.name))
    return _write_warning(letter_id, to, subject)


def _write_warning(letter_id: str, to: Contact, subject: Message) -> Notification:
    text = _("{subject}. If you did not ask for that, tell the co-op at once.", subject=subject)
    footer = _("We never ask for a key or a recovery phrase.")
    return Notification(letter_id, to, *[one.render(to.language) for one in (subject, text, footer)])


def write_test(letter_id: str, to: Contact, page: str = "") -> Notification:
    """Write the notification by which an operator sees that notifications arrive."""
    said = translate(_("A test of coopd notify"), to.language)
    return Notification(letter_id, to, said, said, _write_footer(Sender("", 0, 0, page)).render(to.language))
