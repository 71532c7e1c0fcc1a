"""The round of a notifier: learn what has changed, answer requests, send the letters whose time has come.

A round in which nothing happened is a few calls, whatever the number of members. All lists are asked for once
a day and when a vote comes to a new stage, 200 a call; otherwise only those that the gateway names.
"""

import hmac
import json
from collections.abc import Callable, Sequence
from typing import Any, Final, Protocol

from node.backoffice.notifier import outages
from node.backoffice.notifier.addresses import Addresses
from node.backoffice.notifier.channels import Outcome, Undelivered
from node.backoffice.notifier.database import (
    NoticeBook,
    Rank,
    Source,
    Staleness,
    State,
    Subscriber,
)
from node.backoffice.notifier.settings import NotifySettings
from node.backoffice.notifier.templates import Notification, Sender, write_letter
from node.backoffice.reminders.reminder import ACCOUNTS_MAX, OPERATORS
from node.client.json_values import from_hex, to_hex
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.log import get_logger
from node.common.service_health import Health
from node.wallet.notice_links import Action, decode_link
from node.wallet.subscription import Consent, Contact, Reply, SubscriptionRequest, open_box, seal_box
from protocol import crypto
from protocol.addresses import format_address
from protocol.types import PublicKey

ROUND_LETTERS: Final = 10
"""After so many letters a round ends, so that members who wait for an answer get theirs."""
RATE_SECONDS: Final = 60
BULK_SECONDS: Final = 30
"""In so long, letters below a warning take half of the rate at most: a warning waits no longer for room."""


class Gateway(Protocol):
    """A gateway that trusts the caller."""

    def call(self, method: str, /, **params: Any) -> Any: ...


class Notifier:
    """Tell each matter once, and an urgent one until it has certainly arrived.

    Args:
        deliver: sends a letter, and calls its second argument before the other side can have it.
    """

    def __init__(
        self,
        settings: NotifySettings,
        book: NoticeBook,
        gateway: Gateway,
        deliver: Callable[[Notification, Callable[[], None]], None],
    ) -> None:
        self._settings, self._book, self._gateway, self._deliver = settings, book, gateway, deliver
        self._log = get_logger("notify")
        self._sender = Sender("", 0, 0)
        self._last_rank = Rank.URGENT
        self._height = 0
        self._few: dict[str, str] = {}
        self._many = ""
        self._addresses, self._revision, self._lacks_contacts = Addresses(settings, book), 0, False

    def run_round(self, *, answers: bool = True) -> bool:
        """Do a bounded piece of work; returns whether more waits.

        Args:
            answers: whether to serve the requests of members.
        """
        lags = self._follow_directory(self._read_changes())
        has_answered = answers and self._answer_requests()
        if answers and self._settings.page:
            self._answer_clicks()
        stale = self._book.list_stale(ACCOUNTS_MAX)
        self._read_lists(stale)
        is_busy = all(self._send_next() for _ in range(ROUND_LETTERS))
        with self._book.db:
            self._book.forget_addressed(self._sender.block_time)
        return lags or has_answered or is_busy or len(stale) == ACCOUNTS_MAX

    def check_health(self) -> Health:
        """Return when the last round was, which channels take nothing, and whether a warning waits."""
        book, sms = self._book, self._settings.sms
        is_unchecked = sms is not None and sms.is_unchecked
        return Health(self._sender.now, outages.list_failing(book), book.find_oldest_warning(), is_unchecked)

    def _read_changes(self) -> int:
        """Note whose lists are stale, and return the revision of the member directory.

        A notifier that starts knows no stamp, and so asks for all.
        """
        setup = self._gateway.call("page_getSetup")
        changes = self._gateway.call("notify_getChanges", after=self._height)
        choose_vocabulary(setup["chineseWords"])
        block_time = changes.get("blockTime", changes["now"])  # An older gateway does not tell it.
        self._sender = Sender(
            setup["name"], changes["now"], setup["utcOffset"], self._settings.page, block_time
        )
        is_quiet = self._settings.is_quiet((changes["now"] + setup["utcOffset"]) // 60 % (24 * 60))
        # A node that lags would call for what is paid.
        self._last_rank = Rank.URGENT if is_quiet or not setup["isLive"] else max(Rank)
        changed = [account for account, stamp in changes["few"].items() if self._few.get(account) != stamp]
        moved = filter(None, map(self._book.find_subscriber, changes.get("moved", ())))
        changed += [one.account for one in moved if one.contact.debits_above is not None]
        with self._book.db:
            self._save_operator(format_address(OPERATORS, setup["hrp"]))
            if changes["accounts"] is None or changes["many"] != self._many:
                self._book.mark_all()
            self._book.mark([*changed, *(changes["accounts"] or ())], Staleness.CHANGED)
        if self._lacks_contacts and changes["many"] != self._many:  # That is at least once a day.
            self._revision, self._lacks_contacts = 0, False
        self._height, self._few, self._many = changes["height"], changes["few"], changes["many"]
        return int(changes.get("revision", 0))  # An older gateway has no directory.

    def _follow_directory(self, revision: int) -> bool:
        """Take the contact details of the next files that have changed; returns whether more wait."""
        if revision <= self._revision:
            return False
        page = self._gateway.call("notify_listContacts", after=self._revision)
        with self._book.db:
            for file in page["items"]:
                self._addresses.follow_directory(file, self._sender)
                self._lacks_contacts |= file["contacts"] is None
        self._revision = page["revision"]
        return self._revision < revision

    def _save_operator(self, account: str) -> None:
        kept = self._book.find_subscriber(account)
        if (kept and kept.contact) != self._settings.operator:
            self._book.put_contact(account, self._settings.operator, 0, 0, Source.OWNER)

    def _read_lists(self, subscribers: list[Subscriber]) -> list[dict[str, Any]]:
        """Ask for lists and note them; returns of each the items that are to be told, by name."""
        if not subscribers:
            return []
        readers = list(map(_describe_reader, subscribers))
        lists = [
            {
                f"{item['kind']} {item['subject']}: {item['stage']}": item
                for item in due["items"]
                if one.wants(item)
            }
            for one, due in zip(
                subscribers, self._gateway.call("notify_listDue", readers=readers), strict=True
            )
        ]
        with self._book.db:
            for one, items in zip(subscribers, lists, strict=True):
                ranks = {name: _rank(item) for name, item in items.items()}
                self._book.record_reminders(one, ranks, self._sender.now)
        return lists

    # --- letters

    def _send_next(self) -> bool:
        """Send the letter that is next, if the rate allows; returns whether to go on."""
        rate, last_rank = self._settings.letters_a_minute, self._last_rank
        if len(self._list_recent()) >= rate:
            return False
        if len(self._list_recent(BULK_SECONDS)) * RATE_SECONDS >= rate * BULK_SECONDS:
            last_rank = min(last_rank, Rank.WARNING)
        book, now = self._book, self._sender.now
        waiting = book.find_next(now, last_rank, self._list_paused, outages.list_doubted(book))
        if waiting is None:
            return False
        if waiting.letter is not None:
            return self._send(waiting.account, [waiting.name], waiting.letter, is_addressed=True)
        subscriber = book.find_subscriber(waiting.account)
        assert subscriber is not None, "the matters of a list are deleted with the address"
        (items,) = self._read_lists([subscriber])
        names = book.list_waiting(waiting.account)
        return not names or self._send(waiting.account, names, self._write(subscriber, names, items))

    def _list_paused(self, rank: Rank, is_untried: bool) -> list[str]:
        """List the channels that take no letter of a rank now."""
        is_new_warning, sms = is_untried and rank is Rank.URGENT, self._settings.sms
        paused = outages.list_paused(self._book, self._sender.now, is_new_warning=is_new_warning)
        day, count = self._book.get_sms_count()
        if sms and day == self._sender.today and count >= sms.get_allowance(is_urgent=rank is Rank.URGENT):
            paused.append("sms")
        return paused

    def _list_recent(self, seconds: int = RATE_SECONDS) -> list[int]:
        """List when the letters of the last seconds were tried."""
        now, tried = self._sender.now, json.loads(self._book.get_note("tried") or "[]")
        return [time for time in tried if now - seconds < time <= now]

    def _write(self, subscriber: Subscriber, names: Sequence[str], items: dict[str, Any]) -> Notification:
        """Write one letter about some matters of an account."""
        named = repr((subscriber.account, names)).encode()
        letter_id = hmac.new(self._book.key.reveal(), named, "sha256").hexdigest()[:32]
        to, sender = subscriber.contact, self._sender
        if subscriber.consent == "awaited":  # It may be a stranger's address.
            to = Contact(to.channel, to.address, to.language)
        if to == self._settings.operator:  # An operator works with commands, and has no subscription.
            sender = sender._replace(page="")
        unsubscribe = sender.page and self._addresses.make_link(Action.UNSUBSCRIBE, subscriber)
        return write_letter(letter_id, to, [items[name] for name in names], sender, unsubscribe)

    def _send(
        self, account: str, names: Sequence[str], letter: Notification, *, is_addressed: bool = False
    ) -> bool:
        """Send the letter about some matters, and note what became of it; returns False if it failed."""
        book, now, channel = self._book, self._sender.now, letter.to.channel

        def write_down() -> None:
            with book.db:
                book.note_failure(account, names, State.UNSURE)
                book.postpone(account, names, now)
                if channel == "sms":
                    book.count_sms(self._sender.today)

        with book.db:
            book.put_note("tried", json.dumps([*self._list_recent(), now]))
        try:
            self._deliver(letter, write_down)
        except Undelivered as failure:
            with book.db:
                book.note_failure(account, names, _find_state(failure), str(failure))
                book.postpone(account, names, now)
                outages.record_outcome(book, channel, failure, now)
                if failure.is_bad_address:
                    book.suspend(account, letter.to, str(failure))
                if failure.is_bad_address and is_addressed:  # Nobody can replace a former address.
                    book.set_state(account, names, State.UNDELIVERED, str(failure))
            self._log.warning("letter_failed", letter=letter.id, channel=channel, why=str(failure))
            return False
        with book.db:
            book.set_state(account, names, State.TOLD)
            outages.record_outcome(book, channel, None, now)
        return True

    # --- requests

    def _answer_requests(self) -> bool:
        """Do what members and registrars ask for, and answer once it is on disk; returns whether any did."""
        about = {"key": to_hex(self._book.key.public_key), "channels": self._settings.channels}
        requests = self._gateway.call("notify_exchange", **about, answers={})
        for one in requests:
            self._gateway.call("notify_exchange", **about, answers={one["digest"]: to_hex(self._answer(one))})
        return bool(requests)

    def _answer_clicks(self) -> None:
        """Confirm and unsubscribe the addresses whose links were clicked."""
        key, answers = to_hex(self._book.link_key), {}
        with self._book.db:
            for token in self._gateway.call("notify_exchangeClicks", linkKey=key, answers={}):
                link = decode_link(token, self._book.link_key)
                consent: Consent = "given" if link and link.action is Action.CONFIRM else "withdrawn"
                answers[token] = link is not None and self._book.set_consent(link.name, consent)
        if answers:
            self._gateway.call("notify_exchangeClicks", linkKey=key, answers=answers)

    def _answer(self, request: dict[str, Any]) -> bytes:
        """Return the sealed answer to a request; an empty one to what no `coop` would ask."""
        signer, accounts = request["signer"], request["accounts"]
        wish = open_box(
            from_hex(request["box"], "box"), SubscriptionRequest, self._book.key, signer, *accounts
        )
        if wish is None or not crypto.is_public_key(wish.reply_key):
            return b""
        usable = [one for one in wish.contacts if one.is_valid and one.channel in self._settings.channels]
        if not len(usable) == len(wish.contacts) == (len(accounts) if wish.verb == "on" else 0):
            return b""
        if wish.verb == "suspended":
            reply = Reply(suspended=self._book.list_suspended() if request["isRegistrar"] else None)
        elif accounts == [signer]:
            reply = self._serve_member(request, wish)
        elif wish.verb == "on" and not any(one.has_detail or one.debits_above is not None for one in usable):
            reply = self._serve_registrar(request, wish)
        else:
            return b""
        return seal_box(reply, PublicKey(wish.reply_key), signer)

    def _serve_member(self, request: dict[str, Any], wish: SubscriptionRequest) -> Reply:
        book, account, (key_version,) = self._book, request["signer"], request["keyVersions"]
        if wish.verb != "show":
            if request["time"] < (book.find_own_word(account) or 0):
                return Reply(is_outdated=True)
            contact = next(iter(wish.contacts), None)
            if not self._addresses.allow_confirmation(account, contact, self._sender.now):
                return Reply(book.describe(account), is_too_often=True)
            self._warn_old_address(account, key_version)
            with book.db:
                self._addresses.put(
                    account, contact, request["time"], key_version, Source.OWNER, self._sender
                )
        return Reply(book.describe(account))

    def _serve_registrar(self, request: dict[str, Any], wish: SubscriptionRequest) -> Reply:
        book, kept = self._book, []
        given = list(zip(request["accounts"], wish.contacts, request["keyVersions"], strict=True))
        for account, _, key_version in given:
            self._warn_old_address(account, key_version)
        with book.db:
            for account, contact, key_version in given:
                if book.find_own_word(account) is None:
                    self._addresses.put(
                        account, contact, request["time"], key_version, Source.REGISTRAR, self._sender
                    )
                else:
                    kept.append(account)
        return Reply(kept=kept)

    def _warn_old_address(self, account: str, key_version: int) -> None:
        """Keep warnings for the address that goes: who took the account would silence them first."""
        book, old = self._book, self._book.find_subscriber(account)
        if old is None or (old.key_version >= key_version and old.contact.debits_above is None):
            return
        (items,) = self._read_lists([old])
        if names := [name for name in book.list_waiting(account) if items[name]["isUrgent"]]:
            letter = self._write(old, names, items)
            subject = f"key {key_version}" if old.key_version < key_version else f"alerts {letter.id[:16]}"
            name = f"{subject}: previous address"
            with book.db:
                book.add_addressed(account, name, letter, Rank.URGENT, self._sender.now)
                book.set_state(account, names, State.TOLD)


def _describe_reader(subscriber: Subscriber) -> dict[str, Any]:
    contact = subscriber.contact
    reader = {
        "address": subscriber.account,
        "keyVersion": subscriber.key_version,
        "language": contact.language,
    }
    if contact.debits_above is None:
        return reader
    return reader | {"debitsAbove": contact.debits_above, "debitsSince": subscriber.time_ms // 1_000}


def _find_state(failure: Undelivered) -> State:
    if failure.may_pass:
        return State.WAITING
    return State.UNSURE if failure.outcome is Outcome.UNKNOWN else State.UNDELIVERED


def _rank(item: dict[str, Any]) -> Rank:
    if item["isUrgent"]:
        return Rank.URGENT
    return Rank.WARNING if item["kind"] == "limit" else Rank.BY_A_DAY if item["time"] else Rank.NOW
