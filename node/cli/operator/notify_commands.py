"""`coopd notify`: run the notifier, try it, and see what did not arrive."""

import secrets
import sys
import time
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Final

import msgspec
from cyclopts import App

from node.backoffice.notifier import outages
from node.backoffice.notifier.channels import Outcome, Undelivered, deliver
from node.backoffice.notifier.database import open_notice_book
from node.backoffice.notifier.notifier import Notifier
from node.backoffice.notifier.settings import (
    NotifySettings,
    guess_channel,
    load_notify_settings,
)
from node.backoffice.notifier.templates import Notification, write_test
from node.cli.operator.systemd_unit import make_notifier_unit
from node.cli.operator.target_node import client_of
from node.cli.session import session, tr
from node.client.client import Client, trust_gateway
from node.client.failover import fetch_genesis
from node.client.rpc import ASK_ANOTHER
from node.common.config import find_home, load
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure, slug_of
from node.common.host_names import encode_mail_domain
from node.common.i18n.dates import say_day
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.log import get_logger, set_up
from node.common.service_health import NOTIFIER_SETTINGS, UNCHECKED_SMS, save_health
from node.wallet.subscription import Contact

PAUSE_SECONDS: Final = 2
"""Between two rounds when nothing waits."""

notify_app = App(
    name="notify",
    help="Notify members by e-mail, SMS or webhook of what is due; the settings are in notify.toml.",
)


@notify_app.default
def run_notifier(*, once: bool = False, dry_run: bool = False) -> None:
    """Run the notifier in the foreground.

    Args:
        once: Process everything that is pending now, then exit.
        dry_run: Show the pending notifications, without sending or recording anything.
    """
    settings = _load_settings()
    if dry_run:
        _show_waiting(settings)
        return
    set_up()
    with open_notice_book(settings.folder) as book:
        notifier: Notifier | None = None
        is_reached = True
        while True:
            try:
                notifier = notifier or Notifier(
                    settings, book, _connect(settings), partial(deliver, settings)
                )
                is_busy = True
                while is_busy:
                    is_busy = notifier.run_round()
                    with disk_errors("notify.disk", _("open the notifier's directory")):
                        save_health(settings.folder, notifier.check_health())
                is_reached = True
            except Failure as failure:
                if once or slug_of(failure) not in ASK_ANOTHER:
                    raise
                if is_reached:
                    get_logger("notify").warning("gateway_unreachable", why=str(failure.why))
                is_reached = False
            if once:
                return
            time.sleep(PAUSE_SECONDS)


def _show_waiting(settings: NotifySettings) -> None:
    letters: list[dict[str, str]] = []

    def collect(letter: Notification, _: Callable[[], None]) -> None:
        letters.append({"channel": letter.to.channel, "subject": letter.subject})

    sms = settings.sms and replace(settings.sms, maximum_a_day=sys.maxsize)
    unbounded = replace(settings, sms=sms, quiet=(0, 0), letters_a_minute=sys.maxsize)
    with open_notice_book(settings.folder, is_copy=True) as book:
        notifier = Notifier(unbounded, book, _connect(settings), collect)
        while notifier.run_round(answers=False):
            pass
    total = tr("Pending notifications: {n:,}. Nothing was sent.", n=len(letters))
    session.terminal.show(
        letters, "\n".join([*[f"{one['channel']:8}{one['subject']}" for one in letters], total])
    )


@notify_app.command(name="test")
def send_test(address: str, /) -> None:
    """Send one notification now to test the settings.

    Args:
        address: Recipient; an e-mail address, or a phone number for SMS or else the webhook.
    """
    settings = _load_settings()
    channel = guess_channel(address, settings.channels)
    contact = Contact(channel, encode_mail_domain(address), session.terminal.language)
    try:
        if not contact.is_valid:
            raise Undelivered(_("{text!r} is not a valid address", text=address[:60]))
        deliver(settings, write_test(secrets.token_hex(16), contact, settings.page), lambda: None)
    except Undelivered as failure:
        unknown = _("The server did not confirm the notification, which may still arrive.")
        raise Failure(
            unknown if failure.outcome is Outcome.UNKNOWN else _("The notification was not delivered."),
            SENTENCE(text=failure.args[0]),
            _("check the address, notify.toml and the server"),
            "notify.undelivered",
        ) from None
    session.terminal.show({"channel": contact.channel}, tr("The server accepted the notification."))


@notify_app.command(name="status")
def show_status() -> None:
    """Count addresses and notifications, and list those that may not have arrived; exits with 1 if there are
    any.
    """
    settings = _load_settings()
    with open_notice_book(settings.folder, is_copy=True) as book:
        day, count = book.get_sms_count()
        found = book.summarise() | {"outages": msgspec.to_builtins(outages.list_failing(book))}
    head = tr(
        "addresses {addresses:,}   pending {waiting:,}   delivered {told:,}   undelivered {undelivered:,}   "
        "unconfirmed {unsure:,}",
        **found,
    )
    if settings.sms and count:
        found["sms"] = {"day": str(say_day(day)), "count": count, "maximum": settings.sms.maximum_a_day}
        head += "\n" + tr("Text messages on {day}: {count:,} of at most {maximum:,}", **found["sms"])
    lines = [tr("Nothing is being delivered by {channel}: {why}", **one) for one in found["outages"]]
    lines += [tr("The address of {account} is suspended: {why}", **one) for one in found["suspended"]]
    lines += ["   ".join(one.values()) for one in found["failed"]]
    found["isSmsUnchecked"] = settings.sms is not None and settings.sms.is_unchecked
    lines += [tr(SENTENCE(text=UNCHECKED_SMS))] if found["isSmsUnchecked"] else []
    session.terminal.show(found, "\n".join([head, *lines]))
    if lines:
        raise SystemExit(Exit.REFUSED)


@notify_app.command(name="retry")
def retry(*, unconfirmed: bool = False, suspended: bool = False) -> None:
    """Try the failed notifications again now, after you have fixed the cause.

    Args:
        unconfirmed: Also send those that may have arrived already.
        suspended: Also send to the addresses that a server has reported as non-existent.
    """
    with open_notice_book(_load_settings().folder, is_shared=True) as book, book.db:
        count = book.retry(int(time.time()), unsure=unconfirmed, suspended=suspended)
        outages.end_pauses(book)
    said = tr("Notifications to be tried again: {n:,}. The notifier sends those that still apply.", n=count)
    session.terminal.show({"retried": count}, said)


@notify_app.command(name="service")
def show_service(*, user: str = "") -> None:
    """Print the notifier's systemd unit, for /etc/systemd/system/coopd-notify.service.

    Args:
        user: User that runs the service. Default: the owner of the data directory.
    """
    text = make_notifier_unit(_load_settings().folder.parent, user)
    session.terminal.show({"unit": text}, text)


def _load_settings() -> NotifySettings:
    return load_notify_settings(
        (session.home or find_home("coopd")).expanduser().absolute() / NOTIFIER_SETTINGS
    )


def _connect(settings: NotifySettings) -> Client:
    if settings.gateway:
        return Client.connect(settings.gateway, token=settings.token, language=session.terminal.language)
    rpc = client_of(load(session.home))
    return trust_gateway(rpc, fetch_genesis([rpc]))
