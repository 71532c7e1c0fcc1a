"""`coop kyc`: a registrar's vault of identity papers, and the tags that detect a second application.

The chain has commitments, tags and how long papers must be kept; the papers themselves never leave this
machine (`node/wallet/kyc_vault.py`). A desk gets a sealed copy of the register's entries
(`member_register.py`).
"""

import base64
import os
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

import msgspec
from cyclopts import App

from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor, open_words
from node.cli.member.member_session import session, tr
from node.cli.member.memos import fetch_view_key
from node.cli.member.national_id import prompt_national_id
from node.client.arguments import NOTHING, CallParser
from node.client.json_values import from_hex
from node.client.queries import query_all, run_query
from node.client.rpc import RpcClient
from node.common.errors import OperationError, disk_errors
from node.common.failure import Failure
from node.common.files import write_new, write_over
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import KEEP_THE_PAPERS, NAME_A_NEW_FILE, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.parsing import read_json_file
from node.wallet.envelopes import seal_envelope
from node.wallet.home import find_vault
from node.wallet.kyc_vault import KycRecord, Vault, shape_name
from node.wallet.member_register import ENTRY_FILE, Entry, open_copy, read_entry, seal_copy
from node.wallet.memo import derive_view_key
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.types import Address, Hash32, PublicKey

KIND = "papers"

papers_app = App(
    name="kyc", help="Manage members' KYC records, which are encrypted on this machine; for registrars."
)


def open_vault() -> Vault:
    """Open the vault of whoever acts.

    Raises:
        Failure: no key, or one must be named.
    """
    return Vault(_find_folder(), _load_secret(), session.load_other_keys)


def find_entries(commitments: list[bytes]) -> dict[bytes, Entry]:
    """Find name and papers behind commitments, in the own vault and in the copies that registrars sent."""
    folder, found = _find_folder(), dict[bytes, Entry]()
    if commitments and folder.exists():
        for copy in folder.glob("*.copy"):
            found |= _open_copy(copy.read_bytes())[1]
        vault = open_vault()
        for record in map(vault.open, filter(vault.has, commitments)):
            if record.name == ENTRY_FILE:
                found[record.compute_commitment()] = read_entry(record.content)
    return {one: found[one] for one in commitments if one in found}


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
    offset = actor.genesis.utc_offset_seconds
    last = actor.words.seconds(until) if until else actor.words.now + 3 * 366 * 86_400
    day = (last + offset) // 86_400
    if not tag:
        tag = "0x" + open_vault().compute_tag(prompt_national_id()).hex()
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
    words, found = _find_member(member)
    try:
        content = file.read_bytes()
    except OSError as error:
        raise Failure(
            _("The ID documents were not stored."),
            SENTENCE_ABOUT(subject=file, text=as_message(error.strerror)),
            _("check the path"),
            "papers.file",
        ) from None
    papers = KycRecord(found["member"], shape_name(file.name), _parse_salt(salt), content)
    commitment = papers.compute_commitment()
    if "0x" + commitment.hex() != found["kycCommit"]:
        raise Failure(
            _("These are not the ID documents that the member applied with."),
            _(
                "the salt and the file give 0x{commitment}..., but the chain has {kyc_commit}...",
                commitment=commitment.hex()[:16],
                kyc_commit=found["kycCommit"][:18],
            ),
            _("ask for the original file, and for the salt of that application"),
            "papers.other",
        )
    if not dry_run:
        open_vault().keep(papers)
    until = keep_until if keep_until == "0" else str(words.seconds(keep_until))
    act_and_show([("docs.register", ["0x" + commitment.hex(), KIND, until])], dry_run=dry_run)


@papers_app.command
def show(member: str, file: Path, /) -> None:
    """Decrypt a member's latest ID documents to a file that only you can read.

    Args:
        member: Member name or number.
        file: File to write; it must not already exist.
    """
    __, found = _find_member(member)
    papers = open_vault().open(from_hex(found["kycCommit"]))
    try:
        with open(os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as target:
            target.write(papers.content)
    except OSError as error:
        raise Failure(
            _("The ID documents were not written."),
            SENTENCE_ABOUT(subject=file, text=as_message(error.strerror)),
            NAME_A_NEW_FILE,
            "papers.file",
        ) from None
    shown = {"member": papers.member, "name": papers.name, "bytes": len(papers.content), "file": str(file)}
    session.terminal.show(
        shown,
        tr("{name} ({bytes:,} bytes) was written to {file}", **shown),
    )


@papers_app.command(name="list")
def list_papers() -> None:
    """List the KYC records in the vault and their retention dates."""
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    vault, rows, lines = open_vault(), [], []
    for commitment in vault.commitments():
        papers, document = vault.open(commitment), _find_document(client, commitment)
        until = 0 if document is None else int(document["keepUntil"])
        rows.append({"member": papers.member, "name": papers.name, "keepUntil": until})
        line = tr("member {member}   {name}, {size:,} bytes", **rows[-1], size=len(papers.content))
        lines.append(line + (tr(", kept until {day}", day=words.format_time(until)) if until else ""))
    session.terminal.show(rows, "\n".join(lines) or tr("the vault is empty"))


@papers_app.command
def erase(member: str, /, *, dry_run: bool = False) -> None:
    """Destroy a member's ID documents after their retention date, and record this on the ledger.

    Args:
        member: Member name or number.
        dry_run: Show what would happen, without destroying, signing or sending anything.
    """
    __, found = _find_member(member)
    client, vault = session.client(), open_vault()
    mine = [
        one
        for one in vault.commitments()
        if vault.open(one).member == found["member"] or one == from_hex(found["kycCommit"])
    ]
    if not mine:
        raise Failure(
            _("There are no ID documents for this member here."),
            _("the vault has none, or they have already been erased."),
            _("see: coop kyc list"),
            "papers.none",
        )
    documents = {one: _find_document(client, one) for one in mine}
    calls = [
        ("docs.erase", [str(document["document"])])
        for document in documents.values()
        if document is not None and not document["erased"]
    ]
    if calls:
        act_and_show(calls, dry_run=dry_run)
    for commitment in () if dry_run else mine:
        vault.erase(commitment)
    said = (
        _("ID documents of {member} that would be destroyed: {count}")
        if dry_run
        else _("ID documents of {member} destroyed: {count}")
    )
    session.terminal.note(tr(said, member=member, count=len(mine)))


@papers_app.command
def share(officer: str, file: Path, /) -> None:
    """Encrypt the names and ID details in your register for a teller; scans are not included.

    Args:
        officer: Contact or address.
        file: File to write; it must not already exist.
    """
    key = _need_view_key(officer, session.home.find_address(officer))
    _check_may_know_names(officer)
    vault = open_vault()
    records = [one for one in map(vault.open, vault.commitments()) if one.name == ENTRY_FILE]
    with disk_errors("papers.file", KEEP_THE_PAPERS):
        write_new(file, seal_copy(session.me().address, records, key))
    session.terminal.show(
        {"entries": len(records), "file": str(file)},
        tr(
            "Entries encrypted: {count}. {officer} can import them with: coop kyc import {file}",
            count=len(records),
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
    client, address, vault = session.client(), session.home.find_address(member), open_vault()
    key = _need_view_key(member, address)
    number = client.call("member_getPayee", address=session.home.format_address(address))["member"]
    own = session.home.format_address(session.me().address)
    kept = {
        row["commitment"]: row["keepUntil"]
        for row in query_all(client, "docs_byOwner", "document", 0, owner=own)
    }
    papers = [
        {
            "name": one.name,
            "keepUntil": kept.get("0x" + one.compute_commitment().hex(), 0),
            "base64": base64.b64encode(one.content).decode(),
        }
        for one in map(vault.open, vault.commitments())
        if one.member == number
    ]
    with disk_errors("papers.file", KEEP_THE_PAPERS):
        write_new(file, seal_envelope(msgspec.json.encode({"registrar": own, "papers": papers}), key))
    session.terminal.show(
        {"papers": len(papers), "file": str(file)},
        tr("ID documents encrypted: {count}, in {file}", count=len(papers), file=file),
    )


@papers_app.command(name="import")
def take(file: Path, /) -> None:
    """Import a registrar's copy of the register, replacing the previous copy."""
    with disk_errors("papers.file", _("read the ID documents")):
        copy = file.read_bytes()
    registrar, entries = _open_copy(copy)
    kept = _find_folder() / f"{registrar.hex()}.copy"
    with disk_errors("papers.disk", KEEP_THE_PAPERS):
        kept.parent.mkdir(mode=0o700, exist_ok=True)
        (write_over if kept.exists() else write_new)(kept, copy)
    session.terminal.show(
        {"entries": len(entries)},
        tr("Entries imported: {count}. Delete {file}.", count=len(entries), file=file),
    )


@papers_app.command(name="hash")
def tag() -> None:
    """Ask for a national ID number and show its ID hash; the same number always gives the same hash."""
    made = "0x" + open_vault().compute_tag(prompt_national_id()).hex()
    session.terminal.show({"tag": made}, made)


@papers_app.command(name="secret")
def pepper(*, take: bool = False) -> None:
    """Show the ID hashing secret, to share only with the co-op's other registrars, or import theirs.

    Args:
        take: Enter another registrar's secret; do this before you create any ID hashes of your own.
    """
    vault = open_vault()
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


def _need_view_key(who: str, address: Address) -> PublicKey:
    if (key := fetch_view_key(session.client(), address)) is None:
        raise Failure(
            _("The ID documents were not written."),
            _("{who} has not published a view key.", who=who),
            _("ask them to run: coop memo publish"),
            "papers.no_view_key",
        )
    return key


def _check_may_know_names(who: str) -> None:
    """Refuse a reader whose engagement does not open names."""
    from protocol.contracts.audit.records import ID, Scope

    if ID not in dict(session.fetch_versions()):
        return
    client, address = session.client(), session.home.format_address(session.home.find_address(who))
    now = open_words(client, session.home.chain().genesis).now
    terms = [row["terms"] for row in query_all(client, "audit_engagements", "engagement") if not row["ended"]]
    scopes = [one["scope"] for one in terms if one["reader"] == address and one["until"] >= now]
    if scopes and not any(scope & Scope.NAMES for scope in scopes):
        raise Failure(
            _("The ID documents were not written."),
            _("{who} is an auditor whose engagement does not include the scope `names`.", who=who),
            _("ask a supervisor: coop audit engage"),
            "papers.no_names",
        )


def _find_folder() -> Path:
    return find_vault(session.home.path, session.me().address)


def _open_copy(copy: bytes) -> tuple[Address, dict[bytes, Entry]]:
    secret = _load_secret()
    try:
        return open_copy(copy, derive_view_key(secret))
    except OperationError:
        for earlier in session.load_other_keys():
            with suppress(OperationError):
                return open_copy(copy, derive_view_key(earlier))
        raise


def _load_secret() -> SecretKey:
    name, _ = session.me()
    return session.load_key(name)


def _find_member(who: str) -> tuple[CallParser, dict[str, Any]]:
    client, chain = session.client(), session.home.chain()
    words = open_words(client, chain.genesis)
    found: dict[str, Any] = run_query(client, "members_member", member=words.member(who))
    return words, found


def _find_document(client: RpcClient, commitment: Hash32) -> dict[str, Any] | None:
    found: dict[str, Any] | None = client.call("docs_find", commitment="0x" + commitment.hex())["value"]
    return found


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
