"""`coop kyc`: a registrar's vault of ID documents, and the ID hashes that detect a second application."""

from contextlib import nullcontext
from pathlib import Path
from typing import Annotated

from cyclopts import App, Parameter

from node.backoffice import kyc, register_backup
from node.backoffice.register import Register
from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor, open_words
from node.cli.member.member_session import session, tr
from node.cli.member.national_id import prompt_national_id
from node.cli.member.workflows import TerminalSender, open_keys
from node.client import Client
from node.client.arguments import NOTHING, CallParser
from node.client.directory import is_served
from node.client.json_values import from_hex, to_hex
from node.client.sender import Sender
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.parsing import read_json_file
from node.wallet.recovery_key import derive_recovery_key
from node.wallet.sealed_file import read_header
from protocol.contracts import documents
from protocol.contracts.policies import address_of_key
from protocol.errors import Rejected

papers_app = App(
    name="kyc",
    help="Manage members' KYC records, in the member directory or encrypted on this machine; for registrars.",
)


def open_register() -> Register:
    """Return the register of the account that acts.

    Raises:
        Failure: no key, or one must be named.
    """
    return Register(session.home.path, session.me().address, open_keys)


@papers_app.command(name="verify")
def attest_member(
    member: str,
    /,
    *,
    level: int = 1,
    until: str = "",
    tag: str = "",
    evidence: str = NOTHING,
    dry_run: bool = False,
) -> None:
    """Verify a member's identity (KYC) as a registrar; only hashes are recorded.

    Args:
        member: Member name or number.
        tag: ID hash (keyed hash of the national ID number): 0x-hex or @FILE. If omitted, you are asked for
            the number.
        level: KYC verification level.
        until: Last day of validity, such as 2030-01-31. Default: three years from now.
        evidence: Hash of the evidence that was checked: 0x-hex or @FILE.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    last = actor.words.seconds(until) if until else actor.words.now + kyc.VERIFICATION_SECONDS
    day = (last + actor.genesis.utc_offset_seconds) // 86_400
    tag = tag or _prompt_id_hash(dry_run=dry_run)
    act_and_show([("members.attest_kyc", [member, str(level), str(day), evidence, tag])], dry_run=dry_run)


@papers_app.command(name="store")
def keep(member: str, file: Path, /, *, salt: str, keep_until: str, dry_run: bool = False) -> None:
    """Check ID documents against the application's hash, encrypt them and record their retention date.

    Args:
        member: Member name or number.
        file: The ID documents, as provided by the member.
        salt: Salt that the member was given: 0x-hex, or the @FILE written by `coop apply`.
        keep_until: Date until which the law requires the documents to be retained.
        dry_run: Show what would happen, without storing, signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    parser = sender.actor.words
    number, until = parser.member(member), _parse_retention(keep_until, parser)
    kyc.store_documents(sender, open_register(), number, file, _parse_salt(salt), until)


@papers_app.command
def show(member: str, file: Path, /) -> None:
    """Decrypt a member's latest ID documents to a file that only you can read.

    Args:
        member: Member name or number.
        file: File to write; it must not already exist.
    """
    client = session.connect()
    record = kyc.decrypt_documents(client, open_register(), _open_parser(client).member(member), file)
    shown = {"member": record.member, "name": record.name, "bytes": len(record.content), "file": str(file)}
    session.terminal.show(shown, tr("{name} ({bytes:,} bytes) was written to {file}", **shown))


@papers_app.command(name="list")
def list_papers() -> None:
    """List the KYC records in the vault and their retention dates."""
    client = session.connect()
    parser, rows, lines = _open_parser(client), [], []
    for member, name, size, until in kyc.list_records(client, open_register()):
        rows.append({"member": member, "name": name, "keepUntil": until})
        line = tr("member {member}   {name}, {size:,} bytes", **rows[-1], size=size)
        lines.append(line + (tr(", kept until {day}", day=parser.format_time(until)) if until else ""))
    session.terminal.show(rows, "\n".join(lines) or tr("the vault is empty"))


def _note_directory(client: Client) -> None:
    if is_served(client):
        session.terminal.note(
            tr(
                "This covers only the records on this machine. Staff find the others with: coop directory "
                "search"
            )
        )


@papers_app.command
def erase(member: str, /, *, dry_run: bool = False) -> None:
    """Destroy a member's ID documents after their retention date, and record this on the ledger.

    Args:
        member: Member name or number.
        dry_run: Show what would happen, without destroying, signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    count = kyc.erase_documents(sender, open_register(), sender.actor.words.member(member))
    text = (
        _("ID documents of {member} that would be destroyed: {count}")
        if dry_run
        else _("ID documents of {member} destroyed: {count}")
    )
    session.terminal.note(tr(text, member=member, count=count))


@papers_app.command
def share(officer: str, file: Path, /) -> None:
    """Encrypt the names and ID details in your register for a teller; scans are not included.

    Args:
        officer: Contact or address.
        file: File to write; it must not already exist.
    """
    client = session.connect()
    count = kyc.share_register(client, open_register(), officer, file)
    _note_directory(client)
    session.terminal.show(
        {"entries": count, "file": str(file)},
        tr(
            "Entries encrypted: {count}. {officer} can import them with: coop kyc import {file}",
            count=count,
            officer=officer,
            file=file,
        ),
    )


@papers_app.command(name="export-member")
def tell(member: str, file: Path, /) -> None:
    """Export all KYC records that you hold on a member, encrypted for that member to open with coop
    export-data.

    Args:
        member: Contact or address.
        file: File to write; it must not already exist.
    """
    count = kyc.export_records(session.connect(), open_register(), member, file)
    session.terminal.show(
        {"papers": count, "file": str(file)},
        tr("ID documents encrypted: {count}, in {file}", count=count, file=file),
    )


@papers_app.command(name="import")
def take(file: Path, /) -> None:
    """Import a registrar's copy of the register, replacing the previous copy.

    Args:
        file: File to read.
    """
    with disk_errors("papers.file", _("read the ID documents")):
        copy = file.read_bytes()
    count = open_register().import_copy(copy)
    session.terminal.show(
        {"entries": count}, tr("Entries imported: {count}. Delete {file}.", count=count, file=file)
    )


@papers_app.command
def backup(*, fingerprint: str = "", replace: bool = False) -> None:
    """Encrypt your register to the board's recovery key, and send it to the node for its backup.

    Args:
        fingerprint: Fingerprint of the recovery key, as a director has told you. It is needed the first time.
        replace: Replace the node's copy even if it was not made from the register on this machine.
    """
    sent = register_backup.send_register(
        open_actor().signer, open_register(), next(open_keys()), fingerprint, replace=replace
    )
    session.terminal.show(
        sent._asdict(),
        tr(
            "Records sent for the node's backup: {records:,}, encrypted to the recovery key {fingerprint}",
            **sent._asdict(),
        ),
    )


@papers_app.command
def restore(*, registrar: Annotated[str, Parameter(name="--from")] = "", file: Path | None = None) -> None:
    """Take your register back from the node after a loss. A director enters the recovery key.

    Args:
        registrar: Take over the register of another registrar: a contact or an address.
        file: Read this sealed register from a backup, instead of the node's copy.
    """
    reader, register = open_actor().signer, open_register()
    owner = session.home.find_address(registrar) if registrar else register.owner
    with nullcontext(file) if file else register_backup.fetch_register(reader, register, owner) as path:
        _confirm_signer(path)
        secret = derive_recovery_key(session.terminal.read_secret(_("recovery key")))
        restored = register_backup.restore_register(reader, register, path, secret)
    session.terminal.show(
        restored._asdict(),
        tr(
            "Records restored: {records:,}. Left out because they were erased: {erased:,}.",
            **restored._asdict(),
        ),
    )


def _confirm_signer(path: Path) -> None:
    """Ask, unless this machine can tell by itself that the register's owner has signed the file."""
    signer, owner = register_backup.read_signer(path), read_header(path).owner
    if address_of_key(signer) != owner and session.home.name_of_key(signer) is None:
        session.terminal.confirm(
            _(
                "The copy is signed by the key {key}. Restore it only if that was a key of {owner}. Was it?",
                key=to_hex(signer),
                owner=session.home.format_address(owner),
            )
        )


@papers_app.command(name="hash")
def tag() -> None:
    """Ask for a national ID number and show its ID hash; the same number always gives the same hash."""
    id_hash = _prompt_id_hash()
    session.terminal.show({"tag": id_hash}, id_hash)


@papers_app.command(name="secret")
def pepper(*, take: bool = False) -> None:
    """Show the ID hashing secret, to share only with the co-op's other registrars, or import theirs.

    Args:
        take: Enter another registrar's secret; do this before you create any ID hashes of your own.
    """
    vault = open_register().open_vault()
    if take:
        text = session.terminal.read_secret(_("ID hashing secret"))
        try:
            vault.set_pepper(from_hex(text))
        except Rejected:
            vault.set_pepper(b"")
        session.terminal.show({"taken": True}, tr("You now both produce the same ID hashes."))
        return
    shown = "0x" + vault.pepper().hex()
    session.terminal.show({"pepper": shown}, shown)


def _parse_salt(text: str) -> bytes:
    try:
        if text.startswith("@"):
            return bytes.fromhex(read_json_file(Path(text[1:]), dict[str, str])["salt"])
        return from_hex(text)
    except (ValueError, KeyError, Rejected):
        raise Failure(
            _("The salt cannot be read."),
            _("{text!r} is neither 0x-hex nor a file written by `coop apply`.", text=text[:60]),
            _("ask the member for the file papers-NAME.json, and pass it as @FILE"),
            "papers.salt",
        ) from None


def _parse_retention(text: str, parser: CallParser) -> int:
    """Parse a retention date, within the range that the contract accepts."""
    seconds = parser.read(
        documents.register.arguments[-1], text if text == "0" else str(parser.seconds(text)), {}
    )
    assert isinstance(seconds, int), "a time is a number"
    return seconds


def _prompt_id_hash(*, dry_run: bool = False) -> str:
    number = prompt_national_id()
    if not session.home.is_connected():
        return to_hex(open_register().open_vault().compute_tag(number))
    return kyc.compute_id_hash(Sender(open_actor().signer, dry_run=dry_run), open_register(), number)


def _open_parser(client: Client) -> CallParser:
    return open_words(client.context.rpc, client.genesis)
