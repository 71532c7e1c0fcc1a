"""Audit findings, from raising to closing.

The chain has only the hash of a text. The text itself is saved in the profile before its hash is sent, and is
then left at the gateways, encrypted for each person who must read it. A text that was written in the back
office is a note of the member directory instead.
"""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Final, NamedTuple

from node.backoffice.audit.engagements import list_current_engagements
from node.backoffice.audit.finding_text import read_words, salt_words
from node.backoffice.directory.items import Document, Item
from node.client.account import Account
from node.client.json_values import from_hex, to_hex
from node.client.sender import Sender
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from node.wallet.envelopes import open_envelope, seal_envelope
from node.wallet.memo import derive_view_key
from protocol.codec import Value
from protocol.contracts.audit import methods
from protocol.crypto import SecretKey, sha256
from protocol.params import ROLE_NAME_BYTES_MAX
from protocol.types import Address, PublicKey

PARTS: Final = ("text", "answer")
"""The fields of a finding that hold the hash of a text."""


class Mailbox(NamedTuple):
    """The means to exchange the encrypted texts of findings.

    Args:
        open_keys: Opens the account's keys one at a time: the current key, and then its earlier keys.
        call_each: Calls a method, with its parameters, on every known gateway, since each keeps its own
            envelopes. It returns the answers, and raises `Failure` only if there is none.
        on_no_view_key: Is told of each recipient who cannot get the text yet, and of the finding's number.
    """

    open_keys: Callable[[], Iterator[SecretKey]]
    call_each: Callable[..., list[Any]]
    on_no_view_key: Callable[[Address, int], None] = lambda recipient, finding: None


class Finding(NamedTuple):
    """A finding as the gateway writes it, and its text and answer where the account can decrypt them."""

    row: dict[str, Any]
    texts: dict[str, str | None]


def raise_finding(
    sender: Sender, mailbox: Mailbox, text: str, weight: int, owner: str, due: int = 0
) -> int | None:
    """Record a finding and share its text; return its number, or None in a dry run.

    Args:
        owner: The role that must respond.
        due: The last second for the response, or 0 for the contract's default.
    """
    account, salted = sender.account, salt_words(text)
    engagements = list_current_engagements(account, account.address)
    engagement = max((row["engagement"] for row in engagements), default=0)
    role = owner.encode()[: ROLE_NAME_BYTES_MAX + 1].decode(errors="ignore")
    call = methods.raise_.instruction(account.address, engagement, weight, role, due, sha256(salted))
    if (receipt := _send_hash(sender, mailbox, call, salted)) is None:
        return None
    finding = int(receipt["results"][0])
    _share_recorded_text(account, mailbox, finding)
    return finding


def answer_finding(sender: Sender, mailbox: Mailbox, finding: int, text: str) -> None:
    """Record the response to a finding and share its text."""
    salted = salt_words(text)
    call = methods.answer.instruction(sender.account.address, finding, sha256(salted))
    if _send_hash(sender, mailbox, call, salted) is not None:
        _share_recorded_text(sender.account, mailbox, finding)


def settle_finding(sender: Sender, finding: int, state: int) -> None:
    """Close or reopen a finding, by giving it a `FindingState`."""
    sender.send(methods.settle.instruction(sender.account.address, finding, state))


def list_findings(account: Account) -> Iterator[dict[str, Any]]:
    """List the findings that concern an account."""
    after = 0
    while after is not None:
        page = account.call("audit_listFindings", address=account.address, after=after)
        yield from page["items"]
        after = page["next"]


def read_finding(account: Account, mailbox: Mailbox, finding: int) -> Finding:
    """Return a finding with those of its texts that match the hashes on the chain."""
    found, known = _fetch(account, mailbox, finding)
    texts = {digest: read_words(salted) for digest, salted in known.items()}
    for item in [Item(from_hex(note)) for note in found.get("notes", ())]:  # An older gateway has none.
        if note := item.read_body(Document):
            texts[to_hex(item.compute_commitment())] = note.text
    return Finding(found["finding"], {part: texts.get(found["finding"][part]) for part in PARTS})


def share_texts(account: Account, mailbox: Mailbox, finding: int) -> int:
    """Encrypt the texts that an account can read for all who must read them; return how many were sent."""
    found, known = _fetch(account, mailbox, finding)
    digests = [found["finding"][part] for part in PARTS if found["finding"][part] in known]
    profile, count = account.context.profile, 0
    own = profile.format_address(account.address)
    for recipient in found["recipients"]:
        address, key = recipient["address"], recipient["viewKey"]
        if key is None and address != own:
            mailbox.on_no_view_key(profile.find_address(address), finding)
        for digest in digests if key else ():
            envelope = to_hex(seal_envelope(known[digest], PublicKey(from_hex(key))))
            params = {"address": own, "finding": finding, "to": address, "digest": digest}
            count += bool(mailbox.call_each("audit_putEnvelope", **params, envelope=envelope))
    return count


def _send_hash(sender: Sender, mailbox: Mailbox, call: Value, salted: bytes) -> dict[str, Any] | None:
    """Send a call with the hash of a text. The text is saved first, so that a lost answer cannot lose it."""

    def save() -> None:
        copy = _locate_copy(sender.account, to_hex(sha256(salted)))
        own_key = derive_view_key(next(mailbox.open_keys()))
        with disk_errors("finding.disk", _("save the text")):
            copy.parent.mkdir(mode=0o700, exist_ok=True)
            write_whole(copy, seal_envelope(salted, own_key.public_key))

    return sender.send(call, save=save)


def _share_recorded_text(account: Account, mailbox: Mailbox, finding: int) -> None:
    try:
        share_texts(account, mailbox, finding)
    except Failure as failure:
        failure.do = _("it is recorded on the ledger; send its text with: ") + f"coop audit share {finding}"
        failure.is_applied_unknown = True
        raise


def _fetch(account: Account, mailbox: Mailbox, finding: int) -> tuple[dict[str, Any], dict[str, bytes]]:
    """Return the gateway's answer, and the salted texts that the account can decrypt, by their hashes."""
    params = {"address": account.context.profile.format_address(account.address), "finding": finding}
    found = account.call("audit_getFinding", **params)
    answers = mailbox.call_each("audit_getFinding", **params)
    envelopes = [from_hex(envelope) for answer in answers for envelope in answer["envelopes"]]
    copies = [_locate_copy(account, digest) for part in PARTS if (digest := found["finding"][part])]
    envelopes += [copy.read_bytes() for copy in copies if copy.exists()]
    texts = [_decrypt(mailbox, envelope) for envelope in envelopes]
    return found, {to_hex(sha256(salted)): salted for salted in texts if salted}


def _decrypt(mailbox: Mailbox, envelope: bytes) -> bytes | None:
    return next(
        filter(None, (open_envelope(envelope, derive_view_key(key)) for key in mailbox.open_keys())), None
    )


def _locate_copy(account: Account, digest: str) -> Path:
    return account.context.profile.path / "findings" / f"{from_hex(digest).hex()}.sealed"
