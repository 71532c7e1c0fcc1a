"""`coop kyc`: a registrar's vault of ID documents, and the ID hashes that detect a second application."""

import sys
from pathlib import Path

from cyclopts import App

from node.backoffice import kyc
from node.backoffice.register import Register
from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor, open_words
from node.cli.member.member_session import session, tr
from node.cli.member.national_id import prompt_national_id
from node.cli.member.workflows import TerminalSender, open_keys
from node.client import Client
from node.client.arguments import NOTHING, CallParser
from node.client.json_values import from_hex, to_hex
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.i18n.message import Message, _
from node.common.parsing import read_json_file
from protocol.contracts import documents
from protocol.errors import Rejected

papers_app = App(
    name="kyc", help="Manage members' KYC records, which are encrypted on this machine; for registrars."
)


def open_register() -> Register:
    """Return the register of the account that acts.

    Raises:
        Failure: no key, or one must be named.
    """
    return Register(session.home.path, session.me().address, open_keys)


def read_secret(prompt: Message) -> str:
    """Read a line that must not stand in the history of a shell: typed unseen, or from standard input."""
    return session.terminal.secret(prompt) if sys.stdin.isatty() else sys.stdin.readline().strip()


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
    tag = tag or _prompt_id_hash()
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
    for record, until in kyc.list_records(client, open_register()):
        rows.append({"member": record.member, "name": record.name, "keepUntil": until})
        line = tr("member {member}   {name}, {size:,} bytes", **rows[-1], size=len(record.content))
        lines.append(line + (tr(", kept until {day}", day=parser.format_time(until)) if until else ""))
    session.terminal.show(rows, "\n".join(lines) or tr("the vault is empty"))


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
    count = kyc.share_register(session.connect(), open_register(), officer, file)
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
        text = read_secret(_("ID hashing secret"))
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


def _prompt_id_hash() -> str:
    return to_hex(open_register().open_vault().compute_tag(prompt_national_id()))


def _open_parser(client: Client) -> CallParser:
    return open_words(client.context.rpc, client.genesis)
