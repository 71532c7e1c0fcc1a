"""`coop notify`: give a notifier your address, take it back, and see what it holds."""

import re
import time
from pathlib import Path
from time import sleep
from typing import Any, Final

import msgspec
from cyclopts import App

from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.common.config import is_loopback
from node.common.failure import Exit, Failure
from node.common.host_names import encode_mail_domain
from node.common.i18n.catalogue import list_languages
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE, SENTENCE_ABOUT
from node.common.journal.memo_text import format_line
from node.common.parsing import BadInput, fold_name, normalise, parse_amount, read_file, read_number
from node.wallet.subscription import (
    CHANNELS,
    CONFIRMATION,
    CONTACTS_MAX,
    Channel,
    Contact,
    Holding,
    Reply,
    Request,
    SubscriptionRequest,
    Verb,
    generate_key,
    open_box,
    seal_box,
)
from protocol.types import PublicKey

ANSWER_POLLS: Final = 120
POLL_SECONDS: Final = 0.5
_COLUMNS: Final = {"member": "社员号", "channel": "方式", "address": "地址", "language": "语言"}
_NEEDED: Final = ("member", "channel", "address")
_CONSENT_TEXTS: Final = {
    "awaited": _("Open the link in the mail that we sent there. Until then you get only security warnings."),
    "withdrawn": _("You have unsubscribed, so you get only security warnings."),
}

notify_app = App(name="notify", help="Receive notifications by e-mail or phone when something is due.")


@notify_app.command(name="on")
def turn_on(channel: Channel, address: str, /, *, detail: bool = False, debits_above: str = "") -> None:
    """Send your contact address, encrypted, to this node's notifier; it is never stored on the ledger.

    Args:
        channel: mail, sms for text messages, or webhook for another service that the operator has set up.
        address: Your e-mail address or phone number.
        detail: Include amounts and titles in notifications; other people may be able to read them.
        debits_above: Also report each debit above this amount at once, as in 5000; 0 reports every debit.
    """
    actor = open_actor()
    contact = _make_contact(channel, address, session.terminal.language, has_detail=detail)
    if debits_above:
        asset = actor.words.find_asset("")
        minor = parse_amount(debits_above, asset.decimals, asset.symbol, may_be_zero=True)
        contact = msgspec.structs.replace(contact, debits_above=minor)
    _show(actor, _send_request(actor, "on", {actor.account: contact}).holding)


@notify_app.command(name="off")
def turn_off() -> None:
    """Turn off notifications and delete your address from the notifier."""
    actor = open_actor()
    _show(actor, _send_request(actor, "off").holding)


@notify_app.command(name="show")
def show_holding() -> None:
    """Show all the data that the notifier holds about you."""
    actor = open_actor()
    _show(actor, _send_request(actor, "show").holding)


@notify_app.command(name="suspended")
def list_suspended() -> None:
    """List the accounts whose addresses do not exist, as a registrar, so that you can ask for new ones."""
    actor = open_actor()
    suspended = _send_request(actor, "suspended").suspended
    if suspended is None:
        raise Failure(
            _("The notifier did not list the suspended addresses."),
            _("only a registrar may see them."),
            _("see your own address with: coop notify show"),
            "notify.not_registrar",
        )
    lines = [format_line(f"{account}  {why}") for account, why in suspended]
    total = tr("Suspended addresses: {n:,}.", n=len(lines))
    session.terminal.show(
        [{"account": one, "why": why} for one, why in suspended], "\n".join([*lines, total])
    )


def fetch_holding(actor: Actor) -> Any:
    """Ask the notifier, by a signed request, for all that it holds about an account; returns it as JSON.

    Raises:
        Failure: notify.no_notifier, notify.no_answer.
    """
    return msgspec.to_builtins(_send_request(actor, "show").holding)


@notify_app.command(name="import")
def hand_over(file: Path, /) -> None:
    """Import consenting members' addresses into the notifier, as a registrar; members' own choices prevail.

    Args:
        file: CSV file with the columns member, channel, address and, optionally, language.
    """
    actor, contacts = open_actor(), {}
    for member, contact in _read_contacts(file).items():
        found = actor.client.call("desk_findMember", officer=actor.account, member=member)
        contacts[found["address"]] = contact
    question = _("Have these {n:,} members agreed?", n=len(contacts))
    session.terminal.confirm(question)
    listed, kept = list(contacts.items()), []
    for first in range(0, len(listed), CONTACTS_MAX):
        kept += _send_request(actor, "on", dict(listed[first : first + CONTACTS_MAX])).kept
    taken = len(contacts) - len(kept)
    said = tr(
        "The notifier accepted {taken:,} addresses; {n:,} members have already made their own choice.",
        taken=taken,
        n=len(kept),
    )
    session.terminal.show({"taken": taken, "kept": kept}, said)


def _read_contacts(file: Path) -> dict[int, Contact]:
    """Read a table as spreadsheets save it; titles may stand above its headings."""
    from node.common.spreadsheets import sheets, text_files

    data = read_file(file)
    encoding = next(iter(text_files.list_encodings(data)), "utf-8")
    try:
        sheet = text_files.read_text(file.name, data, encoding, lambda text: bool(_name_column(text)), None)
    except sheets.Unreadable as bad:
        raise _bad_row(SENTENCE_ABOUT(subject=file.name, text=bad.text).without_stop()) from None
    head, contacts = list[str](), dict[int, Contact]()
    for line, row in zip(sheet.numbers, sheet.rows, strict=True):
        cells = [normalise(sheets.show(cell)).strip() for cell in row]
        try:
            if head:
                _add_contact(contacts, head, cells)
            elif all(list(map(_name_column, cells)).count(name) == 1 for name in _NEEDED):
                head = list(map(_name_column, cells))
        except (Failure, BadInput) as bad:
            place = _("{name}, line {line}", name=file.name, line=line)
            raise _bad_row(
                SENTENCE_ABOUT(subject=place, text=bad.why.without_stop()).without_stop()
            ) from None
    if not contacts:
        why = _("{name} has no rows under the headings member, channel and address", name=file.name)
        raise _bad_row(why)
    return contacts


def _name_column(heading: str) -> str:
    folded = fold_name(heading)
    return next((name for name, chinese in _COLUMNS.items() if folded in (name, chinese)), "")


def _add_contact(contacts: dict[int, Contact], head: list[str], row: list[str]) -> None:
    if len(row) > len(head):
        raise _bad_row(_("it has more cells than the header row"))
    cells = dict(zip(head, row, strict=False))
    number, channel, address, language = (cells.get(name, "") for name in _COLUMNS)
    member = read_number(number.removesuffix(".0"), 1, (1 << 32) - 1)
    if member in contacts:
        raise _bad_row(_("member {n} appears twice", n=member))
    contacts[member] = _make_contact(channel.lower(), address, language.lower() or session.terminal.language)


def _make_contact(channel: str, address: str, language: str, *, has_detail: bool = False) -> Contact:
    address = normalise(address).strip()
    if channel == "sms":
        address = re.sub(r"[ ()-]", "", address)
    elif channel == "webhook":
        address = address.replace(" ", "")
    else:
        address = encode_mail_domain(address)
    if channel not in CHANNELS or language not in list_languages():
        raise _bad_row(
            _(
                "the channel must be mail, sms or webhook, and the language one of {languages}",
                languages=", ".join(list_languages()),
            )
        )
    contact = Contact(channel, address, language, has_detail)
    domain = address.rpartition("@")[2]
    lacks_dot = (
        channel == "mail" and "." not in domain and not is_loopback(domain)
    )  # a@gmail is a typing error
    if lacks_dot or not contact.is_valid:
        why = _("{text!r} is not a valid address for {way}", text=address[:60], way=channel)
        raise _bad_row(why)
    return contact


def _bad_row(why: Message) -> Failure:
    return Failure(
        _("No addresses were imported."),
        SENTENCE(text=why),
        _("correct it"),
        "notify.bad_address",
        Exit.USAGE,
    )


def _send_request(actor: Actor, verb: Verb, contacts: dict[str, Contact] | None = None) -> Reply:
    """Hand a request to the notifier, and wait for its answer."""
    notifier, given = actor.client.call("notify_getNotifier"), list((contacts or {}).values())
    if any(one.channel not in notifier["channels"] for one in given):
        ways = ", ".join(notifier["channels"])
        raise _bad_row(_("this notifier sends only by {ways}", ways=ways))
    secret, reply_key, accounts = (
        session.load_key(actor.name),
        generate_key(),
        list(contacts or [actor.account]),
    )
    key = PublicKey(bytes.fromhex(notifier["key"].removeprefix("0x")))
    request = Request(
        actor.genesis.compute_hash(),
        key,
        actor.address,
        secret.public_key,
        int(time.time() * 1_000),
        tuple(map(session.home.find_address, accounts)),
        seal_box(SubscriptionRequest(verb, reply_key.public_key, given), key, actor.account, *accounts),
    )
    digest = actor.client.call("notify_handOver", request="0x" + request.sign(secret).hex())
    for __ in range(ANSWER_POLLS):
        sleep(POLL_SECONDS)
        if box := actor.client.call("notify_getAnswer", address=actor.account, digest=digest):
            reply = open_box(bytes.fromhex(box.removeprefix("0x")), Reply, reply_key, actor.account)
            if reply is not None and reply.is_too_often:
                raise Failure(
                    _("The address was not changed."),
                    _("you have asked for too many confirmation mails within a day."),
                    _("open the link in the newest one, or try again tomorrow"),
                    "notify.too_many",
                )
            if reply is not None and not reply.is_outdated:
                return reply
            break
    raise Failure(
        _("The notifier has not confirmed it."),
        _("it is not responding, or has a later request from you."),
        _("check your clock, then run the command again"),
        "notify.no_answer",
        Exit.UNKNOWN,
    )


def _show(actor: Actor, holding: Holding | None) -> None:
    holding = holding or Holding()
    if holding.contact is None:
        lines = [tr("The notifier has no address for you.")]
    else:
        lines = [tr("Notifications are sent to {to}", to=format_line(holding.contact.address))]
        if holding.contact.has_detail:
            lines.append(tr("They include amounts and titles."))
        if (above := holding.contact.debits_above) is not None:
            amount = actor.words.format_amount(above, actor.words.find_asset("").number)
            lines.append(tr("You are told of each debit above {sum}.", sum=amount))
        if holding.is_from_registrar:
            lines.append(tr("A registrar provided this address."))
        if holding.consent in _CONSENT_TEXTS:
            lines.append(_CONSENT_TEXTS[holding.consent].render(session.terminal.language))
        if holding.refusal:
            lines.append(
                tr(
                    "This address does not exist ({why}), so nothing is sent. Give it again, or another one.",
                    why=format_line(holding.refusal),
                )
            )
    lines += [
        format_line(f"  {actor.words.format_time(at)}  {name}  {state}")
        for name, state, at in holding.letters
        if name != CONFIRMATION
    ]
    session.terminal.show(msgspec.to_builtins(holding), "\n".join(lines))
