"""Which address a notifier keeps for an account, and the mails that a change of address causes.

A member's own choice prevails over a registrar's import, and that over the member directory.
"""

import secrets
from collections import deque
from collections.abc import Iterable, Mapping
from typing import Any, Final

from node.backoffice.directory.details import read_phone
from node.backoffice.notifier.database import NoticeBook, Rank, Source, Subscriber
from node.backoffice.notifier.settings import NotifySettings
from node.backoffice.notifier.templates import (
    Sender,
    write_alerts_reduced,
    write_confirmation,
    write_contact_change,
)
from node.common.host_names import encode_mail_domain
from node.wallet.notice_links import LINK_PATH, Action, Link
from node.wallet.subscription import CONFIRMATION, Channel, Consent, Contact
from protocol.money import SECONDS_PER_DAY

CHANGE_SECONDS: Final = 7 * SECONDS_PER_DAY
"""An older change of contact details is no news, as for a notifier that runs for the first time."""
CONFIRMATIONS_MAX: Final = 5
"""Confirmation mails that one account can cause within a day, since it can name anybody's address."""


class Addresses:
    """Keeps the addresses in a book. The caller opens the transaction."""

    def __init__(self, settings: NotifySettings, book: NoticeBook) -> None:
        self._settings, self._book = settings, book
        self._confirmations: deque[tuple[int, str]] = deque()

    def make_link(self, action: Action, subscriber: Subscriber) -> str:
        """Return the URL that confirms or unsubscribes an address."""
        return self._settings.page + LINK_PATH + Link(action, subscriber.link).encode(self._book.link_key)

    def allow_confirmation(self, account: str, contact: Contact | None, now: int) -> bool:
        """Count the mail that a member's own choice causes, if any; returns False if it is one too many."""
        if not self._needs_confirmation(account, contact):
            return True
        while self._confirmations and self._confirmations[0][0] <= now - SECONDS_PER_DAY:
            self._confirmations.popleft()
        if sum(one == account for _, one in self._confirmations) >= CONFIRMATIONS_MAX:
            return False
        self._confirmations.append((now, account))
        return True

    def _needs_confirmation(self, account: str, contact: Contact | None) -> bool:
        if contact is None or contact.channel != "mail" or not self._settings.page:
            return False
        old = self._book.find_subscriber(account)
        return old is None or old.contact.address != contact.address or old.consent == "awaited"

    def put(
        self,
        account: str,
        contact: Contact | None,
        time_ms: int,
        key_version: int,
        source: Source,
        sender: Sender,
    ) -> None:
        """Keep an address, and ask for the confirmation of a new e-mail address if there is a web app."""
        book = self._book
        consent: Consent = "given"
        if source is not Source.OWNER and book.is_unsubscribed(account):
            consent = "withdrawn"
        elif self._needs_confirmation(account, contact):
            consent = "awaited"
        if (old := book.find_subscriber(account)) and _reduces_alerts(old.contact, contact):
            warning = write_alerts_reduced(secrets.token_hex(16), old.contact, sender)
            book.add_addressed(account, f"alerts {time_ms}: reduced", warning, Rank.URGENT, sender.now)
        book.put_contact(account, contact, time_ms, key_version, source, consent)
        if consent == "awaited" and (new := book.find_subscriber(account)):
            link = self.make_link(Action.CONFIRM, new)
            letter = write_confirmation(secrets.token_hex(16), new.contact, sender, link)
            # A member who has just typed the address waits for this mail, even in the quiet hours.
            rank = Rank.URGENT if source is Source.OWNER else Rank.BY_A_DAY
            book.add_addressed(account, CONFIRMATION, letter, rank, sender.now)

    def follow_directory(self, file: Mapping[str, Any], sender: Sender) -> None:
        """Take an item of `notify_listContacts`: warn the old addresses, and keep the new one."""
        book, account = self._book, file["account"]
        if file["isErased"]:
            book.forget(account)
            return
        old = book.find_subscriber(account)
        language = old.contact.language if old else self._settings.language
        changes = file["changes"] if self._settings.from_directory and not book.is_turned_off(account) else ()
        for change in [one for one in changes if sender.block_time - one["time"] < CHANGE_SECONDS]:
            for to in _list_contacts(change["old"], self._settings.channels, language):
                letter = write_contact_change(secrets.token_hex(16), to, sender)
                name = f"contacts {change['commitment'][2:18]}: {to.channel}"
                book.add_addressed(account, name, letter, Rank.URGENT, sender.now)
        if file["contacts"] is not None and book.find_source(account) in (None, Source.DIRECTORY):
            channels = [one for one in self._settings.from_directory if one in self._settings.channels]
            contact = next(iter(_list_contacts(file["contacts"], channels, language)), None)
            if contact != (old and old.contact):
                # A change of keys that is not told yet stays news at the new address.
                version = old.key_version if old else file["keyVersion"]
                self.put(account, contact, sender.now * 1_000, version, Source.DIRECTORY, sender)


def _reduces_alerts(old: Contact, new: Contact | None) -> bool:
    """Return whether an address will hear of fewer debits. A false page would arrange that before it pays."""
    if old.debits_above is None:
        return False
    if new is None or new.debits_above is None:
        return True
    return new.debits_above > old.debits_above or (new.channel, new.address) != (old.channel, old.address)


def _list_contacts(contacts: Mapping[str, Any], channels: Iterable[Channel], language: str) -> list[Contact]:
    """List the email address and the main phone number, as far as some channels can reach them."""
    phone = next(iter(contacts["phones"]), "")
    number = "+" * ("+" in phone) + read_phone(phone)
    addresses = {"mail": encode_mail_domain(contacts["email"]), "sms": number, "webhook": number}
    return [one for channel in channels if (one := Contact(channel, addresses[channel], language)).is_valid]
