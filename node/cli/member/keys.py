"""`coop key` and `coop contacts`: the keys of this machine, and names for the addresses of others."""

import sys
from contextlib import closing, suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from cyclopts import App

from node.cli.card_file import is_card_file, load_card
from node.cli.member.actor import open_actor
from node.cli.member.devices import list_leaves, make_officers_change, send_key_change
from node.cli.member.member_session import session, tr
from node.cli.spare_code import make_spare_key
from node.client.account_keys import is_unused, not_signer, query_is_signer
from node.client.failover import look_at
from node.client.json_values import to_hex
from node.client.officer_keys import find_officer
from node.client.profile import is_address
from node.client.rpc import RpcClient
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.i18n.columns import pad
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NO_KEY_SAVED, NOTHING_SIGNED
from node.common.parsing import find_name, normalise, parse_name
from node.wallet.activation import compute_check_number
from node.wallet.derivation import BOARD_KEY_INDEX
from node.wallet.officer_codes import derive_spare_key
from protocol.addresses import format_address
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.policies import LeafTag, address_of_key
from protocol.types import Address

if TYPE_CHECKING:
    from node.wallet.phrase import Phrase

key_app = App(name="key", help="Manage the keys on this machine.")
contacts_app = App(name="contacts", help="Manage your contacts, which give names to addresses.")


@key_app.command(name="new")
def key_new(name: str, /, *, chinese: bool = False, plain: bool = False) -> None:
    """Create a key and show its recovery phrase once.

    Args:
        name: Name to save it under.
        chinese: Use Chinese words for the recovery phrase.
        plain: Store the key unencrypted: anyone who can read the file can sign. For tests only.
    """
    from node.wallet.phrase import Language, new_phrase

    phrase = new_phrase(Language.CHINESE if chinese else Language.ENGLISH)
    entry = session.home.keyring.recover(name, phrase, None if plain else session.terminal.new_passphrase())
    row = _describe_key(entry.name)
    said = tr("Write these words down and keep them safe; they are your key:")
    session.terminal.show(
        {**row, "phrase": phrase.reveal()}, f"{name}   {row['address']}\n{said}\n\n  {phrase.reveal()}\n"
    )


@key_app.command(name="recover")
def key_recover(name: str, /, *, board: bool = False, spare: bool = False, plain: bool = False) -> None:
    """Restore a key from its recovery phrase, which is read from standard input.

    Args:
        name: Name to save it under.
        board: Restore the board's key, which is also derived from the phrase of a co-op's sole founder.
        spare: Read a spare code instead of a recovery phrase.
        plain: Store the key unencrypted: anyone who can read the file can sign. For tests only.
    """
    if spare:
        _recover_spare(name, plain=plain)
        return
    words = _read_typed_phrase()
    passphrase = None if plain else session.terminal.new_passphrase()
    entry = session.home.keyring.recover(name, words, passphrase, BOARD_KEY_INDEX if board else 0)
    if board:
        session.home.save_sole_board(entry.public_key)
    address = _address_text(entry.name)
    session.terminal.show({"name": name, "address": address}, f"{name}   {address}")


def _recover_spare(name: str, *, plain: bool) -> None:
    secret = derive_spare_key(session.terminal.read_secret(_("spare code")))
    if secret is None:
        why, do = _("this spare code has a typing error."), _("check each character against your paper")
        raise Failure(NO_KEY_SAVED, why, do, "cli.bad_key", Exit.USAGE)
    session.home.keyring.save(name, secret, None if plain else session.terminal.new_passphrase())
    said = tr("Now give your member number or address: coop --as {name} key use NUMBER", name=name)
    session.terminal.show({"name": name}, said)


def _read_typed_phrase() -> "Phrase":
    """Read a phrase from a pipe; at a terminal, one whole line, or lines up to an empty one."""
    from node.wallet.phrase import read_phrase, read_piped_phrase

    if not sys.stdin.isatty():
        return read_phrase(read_piped_phrase(sys.stdin.buffer))
    typed = session.terminal.secret(_("recovery phrase: "))
    with suppress(OperationError):
        return read_phrase(typed)
    while more := session.terminal.secret(_("more words, or Enter: ")):
        typed += f"\n{more}"
    return read_phrase(typed)


@key_app.command(name="show")
def key_show(name: str = "", /) -> None:
    """List the keys on this machine with their addresses.

    Args:
        name: Show only this key.
    """
    home = session.home
    rows = [_describe_key(one) for one in ([home.pick_key(name)] if name else home.keyring.names())]
    lines = [
        f"{row['name']:<12} {row['address']}{'' if row['sealed'] else tr('   unencrypted')}\n"
        + tr("  public key {publicKey}   verification code {check}", **row)
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("no keys yet: coop key new NAME"))


@key_app.command(name="default")
def key_default(name: str = "", /) -> None:
    """Choose the key that acts when no --as is given, or show which one does.

    Args:
        name: Name of a key on this machine.
    """
    chosen = session.home.keyring.entry(session.home.pick_key(name or None)).name
    if name:
        session.home.choose_key(chosen)
    session.terminal.show({"name": chosen}, tr("The default key is {name}.", name=chosen))


@key_app.command(name="use")
def key_use(account: str, /) -> None:
    """Use this key from now on for an account that was assigned to it by a recovery or a key rotation.

    Args:
        account: Contact or address, or an officer's member number.
    """
    home = session.home
    name = home.pick_key(session.acts_as)
    is_number = account.isdecimal() and account not in home.contacts()
    address = find_officer(session.client(), int(account)) if is_number else home.find_address(account)
    is_own = address == address_of_key(home.keyring.entry(name).public_key)
    if not is_own and not query_is_signer(session.client(), session.home, session.open_signer(name), address):
        raise not_signer(session.home, name, address)
    use_account(name, address)


def use_account(name: str, address: Address, *, dry_run: bool = False) -> None:
    """Remember that a key signs for an account, and say so."""
    home = session.home
    shown = {"name": name, "address": home.format_address(address), "before": _address_text(name)}
    if not dry_run:
        home.save_account(name, address)
        home.prefer_key(name)
    said = tr("The key {name} signs for {address}.", **shown)
    if shown["before"] != shown["address"]:
        said += tr("\nIts previous address: {before}", **shown)
    session.terminal.show(shown, said)


@key_app.command(name="rotate")
def key_rotate(new: str, /, *, alone: bool = False, spare: bool = False, dry_run: bool = False) -> None:
    """Replace this key with another; the account and its address do not change.

    Args:
        new: Name of a key created here with coop key new, or the public key of one held elsewhere.
        alone: Also revoke every phone, browser and activation letter; use this after a theft.
        spare: Also create a new spare code, as you should after using one.
        dry_run: Show what would happen, without signing or sending anything.
    """
    home, key = session.home, session.home.find_public_key(new)
    name = home.name_of_key(key)
    if session.acts_as is None and len(rest := set(home.keyring.names()) - {name}) == 1:
        session.acts_as = rest.pop()
    actor = open_actor()
    old = home.keyring.entry(actor.name).public_key
    if key == old or (
        name and home.account_of(name) != actor.address and not is_unused(actor.client, session.home, name)
    ):
        why = _("the key {name} is already in use.", name=name)
        do = _("create a new one: coop key new NAME")
        raise Failure(NOTHING_SIGNED, why, do, "cli.bad_key", Exit.USAGE)
    others = [
        (tag, who, *rest) for tag, who, *rest in list_leaves(actor) if not alone and who not in (old, key)
    ]
    said = tr(
        "The key with the verification code {check} will sign for your account instead of {old}.",
        check=compute_check_number(key),
        old=actor.name,
    )
    new_keys = [key, make_spare_key(session.terminal)] if spare else [key]
    policy = (1, (*[(LeafTag.KEY, one, 1) for one in new_keys], *others))
    call: Value = auth.rotate.instruction(actor.address, key)
    if change := make_officers_change(actor, policy):
        call, note = change
        said += note
        if name:
            said += tr("\nOnce it is approved, run: coop key default {name}", name=name)
    elif others or spare:
        call = auth.set_policy.instruction(actor.address, policy)
        said += tr(" Your other devices and your activation letter remain valid.") if others else ""
    if change and not dry_run:
        home.prefer_key(actor.name)  # It goes on signing while the request waits.
    send_key_change(actor, call, said, dry_run)
    if dry_run:
        return
    if name:
        home.prefer_key(name)
    else:
        there = tr("On the machine that has the new key, run: ")
        session.terminal.note(f"{there}coop key use {actor.account}")


@contacts_app.command(name="add")
def contacts_add(name: str, address: str, /, *, replace: bool = False) -> None:
    """Save an address as a named contact.

    Args:
        name: Name to save it under.
        address: Address as shown to its owner by coop me; their key card; or the https://... URL of a co-op
            to query for invoices.
        replace: Replace the address that is currently saved under this name.
    """
    if normalise(address).lower().startswith(("http://", "https://")):
        _add_coop(parse_name(name), normalise(address), replace=replace)
        return
    is_card = is_card_file(address)
    found = address_of_key(load_card(Path(address)).key) if is_card else session.home.find_address(address)
    name, text = add_contact(name, found, replace=replace), session.home.format_address(found)
    session.terminal.show({"name": name, "address": text}, f"{name}   {text}")


def add_contact(name: str, address: Address, *, replace: bool = False) -> str:
    """Save a contact; returns its name as it is kept.

    Raises:
        Failure: it cannot be a name, or is somebody else's.
    """
    home, name = session.home, parse_name(name)
    if is_address(name) or name.lower().startswith("coop:"):
        why = _("an address cannot be a name.")
        raise _not_saved(why, _("for example: coop contacts add bo ADDRESS"))
    text, contacts = home.format_address(address), home.contacts()
    known = find_name(name, [*contacts, *home.keyring.names()])
    if known is not None:
        name, before = known, contacts[known] if known in contacts else _address_text(known)
        _check_replacing(name, before, text, replace=replace)
    elif known := find_name(name, home.other_coops()):
        raise _name_taken(known)
    home.save_contacts({**contacts, name: text})
    return name


def _add_coop(name: str, url: str, *, replace: bool) -> None:
    """Save the gateway of another co-op, once it has answered as one."""
    home, coops = session.home, session.home.other_coops()
    if known := find_name(name, [*home.contacts(), *home.keyring.names()]):
        raise _name_taken(known)
    name = find_name(name, coops) or name
    _check_replacing(name, coops.get(name, url), url, replace=replace)
    try:
        with closing(RpcClient(url, language=session.terminal.language)) as client:
            served = look_at(client).genesis_hash
    except Failure as silence:
        raise _not_saved(silence.why, _("check the address with that co-op")) from None
    if served == to_hex(home.chain().genesis.compute_hash()):
        why = _("{url} is a gateway of your own co-op.", url=url)
        raise _not_saved(why, _("specify a gateway of another co-op"))
    home.save_other_coops({**coops, name: url})
    session.terminal.show({"name": name, "address": url}, f"{name}   {url}")


def _check_replacing(name: str, before: str, now: str, *, replace: bool) -> None:
    if before != now:
        why = _("{name} currently refers to {before}.", name=name, before=before)
        if not (replace or session.terminal.yes):
            do = _("choose another name, or add --yes to replace it")
            raise _not_saved(why, do)
        session.terminal.note(session.terminal.translate(why))


def _name_taken(name: str) -> Failure:
    why = _("{name} cannot be both a person and a co-op.", name=name)
    return _not_saved(why, _("choose another name", "keys"))


@contacts_app.command(name="ls")
def contacts_ls() -> None:
    """List your contacts."""
    contacts = session.home.contacts() | session.home.other_coops()
    lines = [f"{pad(name, 12)} {address}" for name, address in sorted(contacts.items())]
    none = tr("no contacts yet: coop contacts add NAME ADDRESS")
    session.terminal.show(contacts, "\n".join(lines) or none)


@contacts_app.command(name="rm")
def contacts_rm(name: str, /) -> None:
    """Remove a contact.

    Args:
        name: Its name.
    """
    home = session.home
    is_coop = find_name(name, home.other_coops()) is not None
    contacts = home.other_coops() if is_coop else home.contacts()
    known = find_name(name, contacts)
    said = tr("{name} was not a contact", name=name)
    if known is not None:
        del contacts[known]
        (home.save_other_coops if is_coop else home.save_contacts)(contacts)
        said = tr("{name} was removed from your contacts", name=known)
    session.terminal.show({"name": name, "removed": known is not None}, said)


def _not_saved(why: Message, do: Message) -> Failure:
    return Failure(_("The contact was not saved."), why, do, "cli.bad_name", Exit.USAGE)


def _describe_key(name: str) -> dict[str, Any]:
    entry = session.home.keyring.entry(name)
    return {
        "name": name,
        "address": _address_text(name),
        "sealed": entry.encrypted,
        "publicKey": to_hex(entry.public_key),
        "check": compute_check_number(entry.public_key),
    }


def _address_text(name: str) -> str:
    try:
        hrp = session.home.chain().hrp
    except (Failure, OperationError):  # A new phrase must be shown whatever else is wrong.
        hrp = "coop"
    return format_address(session.home.account_of(name), hrp)
