"""Enrol applicants and groups, and issue activation letters.

Whatever cannot be recreated, the activation letter and the entry of the register, is saved before anything is
sent.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

from msgspec import to_builtins

from node.backoffice.directory.papers import make_details
from node.backoffice.register import Register
from node.client.account import Account
from node.client.directory import call_if_there, is_served, read_upload
from node.client.errors import RequestFiled
from node.client.json_values import from_hex
from node.client.sender import Sender
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NAME_A_NEW_FILE, NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.wallet.activation import derive_letter_key, format_code, generate_code, letter_policy
from node.wallet.activation_letter import PrintedLetter, render_letters
from node.wallet.member_register import Entry
from protocol.codec import Value
from protocol.contracts import auth, recovery
from protocol.contracts.members import methods as members
from protocol.contracts.members.records import MemberKind
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.policies import compute_address, read_policy
from protocol.types import Address, PublicKey


class IssuedLetter(NamedTuple):
    """An activation letter that has been written to its file, and the account that it activates."""

    letter: PrintedLetter
    account: Address


class EnrolledGroup(NamedTuple):
    """The member number and the account of a group."""

    member: int
    account: Address


class Holder(NamedTuple):
    """A key holder of a group. A holder who is not a member has no open account yet."""

    account: Address
    is_member: bool


def enrol_person(
    sender: Sender, register: Register, entry: Entry, file: Path, page: str
) -> IssuedLetter | None:
    """Enrol an applicant as a registrar, and write the activation letter. A dry run returns None.

    Args:
        file: The HTML file to write, which must not exist.
        page: The URL of the members' page.

    Raises:
        Failure: desk.file, desk.draws_code.
    """
    letter, key = _generate_letter(sender.account, entry.name, file, page)
    account, language = compute_address(letter_policy(key)), sender.account.context.language
    with _noting_letter(file):
        member = submit_application(
            sender, register, MemberKind.PERSON, account, entry, save=lambda: _write(file, letter, language)
        )
    if member is None:
        return None
    numbered = letter._replace(member=member)
    _write(file, numbered, language)
    return IssuedLetter(numbered, account)


def enrol_group(
    sender: Sender, register: Register, entry: Entry, holders: Sequence[Holder], threshold: int
) -> EnrolledGroup | None:
    """Enrol a group as a registrar. A dry run returns None.

    Raises:
        Failure: desk.holders.
    """
    policy = make_group_policy(holders, threshold)
    account = compute_address(policy)
    opening = [auth.open_.instruction(holder.account) for holder in holders]
    reveal = multisig.reveal.instruction(account, policy)
    member = submit_application(sender, register, MemberKind.GROUP, account, entry, reveal, *opening)
    return None if member is None else EnrolledGroup(member, account)


def reissue_letter(sender: Sender, member: int, name: str, file: Path, page: str) -> IssuedLetter | None:
    """Start to replace a lost activation letter, as the first of two board members. A dry run returns None.

    Raises:
        Failure: desk.file, desk.draws_code.
    """
    account = find_account(sender.account, member)
    unnumbered, key = _generate_letter(sender.account, name, file, page)
    letter, language = unnumbered._replace(member=member), sender.account.context.language
    call = recovery.attest.instruction(account, letter_policy(key), bytes(32))
    with _noting_letter(file):
        receipt = sender.send(call, save=lambda: _write(file, letter, language))
    return None if receipt is None else IssuedLetter(letter, account)


def confirm_reissue(sender: Sender, member: int) -> None:
    """Confirm the replacement of an activation letter, as the second board member."""
    sender.send(recovery.confirm.instruction(find_account(sender.account, member)))


def submit_application(
    sender: Sender,
    register: Register,
    kind: int,
    account: Address,
    entry: Entry,
    *further_calls: Value,
    save: Callable[[], None] = lambda: None,
) -> int | None:
    """Submit an application that commits to a person's record, and return the member number.

    The record goes into the member directory if this gateway has it, and otherwise into the register.

    Args:
        save: Saves anything else that must survive a lost answer.
    """
    if upload := None if sender.dry_run else _upload_record(sender.account, register, account, entry):
        application = members.apply.instruction(kind, account, from_hex(upload["commitment"]), None)
        receipt = sender.send(application, *further_calls, *read_upload(sender.account, upload), save=save)
        return None if receipt is None else int(receipt["results"][0])
    record = entry.make_record()

    def save_all() -> None:
        save()
        register.open_vault().keep(record)

    application = members.apply.instruction(kind, account, record.compute_commitment(), None)
    if (receipt := sender.send(application, *further_calls, save=save_all)) is None:
        return None
    member = int(receipt["results"][0])
    register.open_vault().keep(replace(record, member=member))
    return member


def _upload_record(registrar: Account, register: Register, account: Address, entry: Entry) -> Any:
    """Upload an applicant's record; None if there is no name, or no directory for this officer."""
    details = make_details(entry)
    if not details.name or not is_served(registrar):
        return None
    upload = call_if_there(registrar, "directory_putRecord", account=account, details=to_builtins(details))
    if upload is not None and register.directory.exists() and register.open_vault().has_pepper():
        # The node would draw a first ID hashing secret, but the hashes on the chain were made with this one.
        upload["calls"] = [call for call in upload["calls"] if call["method"] != "directory.set_pepper"]
    return upload


def make_group_policy(holders: Sequence[Holder], threshold: int) -> Value:
    """Return the policy under which a number of key holders sign for a group.

    It names accounts rather than keys, so a holder who gets a new phone still signs for the group.

    Raises:
        Failure: desk.holders.
    """
    count = len({holder.account for holder in holders})
    if not 2 <= threshold <= count == len(holders):
        raise Failure(
            NOTHING_SIGNED,
            _(
                "{needed} signatures are required, and {count} different key holders are named.",
                needed=threshold,
                count=count,
            ),
            _("name each key holder once; at least two must sign together"),
            "desk.holders",
            Exit.USAGE,
        )
    policy = (threshold, tuple([(1, holder.account, 1) for holder in holders]))
    read_policy(policy)
    return policy


def find_account(officer: Account, member: int) -> Address:
    """Return the account of a member number, which a gateway tells only an officer."""
    found = officer.call("desk_findMember", officer=officer.address, member=member)
    return officer.context.profile.find_address(found["address"])


def _generate_letter(officer: Account, name: str, file: Path, page: str) -> tuple[PrintedLetter, PublicKey]:
    """Generate an activation code.

    A teller could use the code without the member, so a teller may generate one only as the co-op's sole one.
    """
    if file.exists() or not file.parent.is_dir():
        raise _not_written(_("{file} already exists, or its directory does not.", file=file))
    genesis, code = officer.context.genesis, generate_code()
    key = derive_letter_key(genesis.name, code).public_key
    tellers = officer.call("claim_prepare", key=key)["officers"]
    if officer.context.profile.format_address(officer.address) in tellers and len(tellers) > 1:
        raise Failure(
            _("No activation letter was created."),
            _(
                "you are a teller (the `desk` role): with the activation code you could act for the member "
                "on your own."
            ),
            _("ask a colleague without that role, or let the member generate a code on the web page"),
            "desk.draws_code",
        )
    setup = officer.call("page_getSetup")
    letter = PrintedLetter(setup["name"], genesis.compute_hash(), page, name, format_code(genesis.name, code))
    return letter._replace(gateways=tuple([one["origin"] for one in setup.get("gateways", ())])), key


@contextmanager
def _noting_letter(file: Path) -> Iterator[None]:
    """Say where the letter is if its call is only filed: its code exists nowhere else."""
    try:
        yield
    except RequestFiled as filed:
        text = _("Keep the activation letter in {file}: its code is valid only once the request has run.")
        filed.notes.append(text(file=file))
        filed.facts["letter"] = str(file)
        raise


def _write(file: Path, letter: PrintedLetter, language: str) -> None:
    try:
        write_whole(file, render_letters([letter], language).encode())
    except OSError as error:
        raise _not_written(SENTENCE_ABOUT(subject=file, text=as_message(error.strerror))) from None


def _not_written(why: Message) -> Failure:
    return Failure(_("No activation letter was created."), why, NAME_A_NEW_FILE, "desk.file", Exit.USAGE)
