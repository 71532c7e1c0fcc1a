"""RPC methods for findings: those that concern an account, and the envelopes with their words.

The chain has only the digest of words. A gateway keeps them sealed, once for each who must know: who raised
the finding, the holders of the office that owns it, supervisors and readers. The board sees findings without
their words.

A node that serves the member directory is a recipient too, so that the back office can show the words. What
is written in the back office is a note of the directory instead, which the same readers get from here.
"""

import asyncio
import time
from itertools import islice
from pathlib import Path
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.audit.finding_text import SALT_BYTES, WORDS_BYTES_MAX, read_words
from node.client.json_values import choice_json, from_hex, parse_network_address, to_hex
from node.common.files import write_whole
from node.common.rpc_errors import RpcFailure
from node.gateway.access import Trust
from node.gateway.directory_access import find_description, find_item
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access
from node.gateway.methods.param_types import AddressParam, Hex, Number, Params
from node.gateway.permissions import owners
from node.gateway.permissions.common import OWN_ADDRESS
from node.gateway.permissions.engagements import list_engagements
from node.gateway.permissions.office_reads import check_key
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.gateway.sign_in import check_now
from node.store.backup.data_directory import FINDING_TEXTS
from node.wallet.envelopes import OVERHEAD_BYTES, open_envelope
from protocol.contracts import auth
from protocol.contracts.audit.readers import is_on_board
from protocol.contracts.audit.records import (
    ENGAGEMENTS,
    FINDINGS,
    NO_TEXT,
    SUPERVISORS,
    Finding,
    FindingState,
    Weight,
)
from protocol.contracts.documents import VIEW_KEYS
from protocol.contracts.policies import address_of_key, list_keys
from protocol.contracts.restrictions import has_unconfirmed_keys, is_stopped
from protocol.crypto import SecretKey, sha256
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.view import View


class FindingsParams(Params):
    """An account, and `next` of the page before."""

    address: AddressParam
    after: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)] = 0


class FindingParams(Params):
    """An account, and a finding that concerns it."""

    address: AddressParam
    finding: Number


class EnvelopeParams(FindingParams):
    """Words that the account has sealed for another."""

    to: AddressParam
    digest: Hex
    envelope: Hex


class FindingForm(Form):
    """A finding; `text` and `answer` are digests of words, nil where there are none."""

    finding: int
    engagement: int
    raised_by: str
    raised: int
    weight: str
    owner: str
    due: int
    state: str
    is_overdue: bool
    text: str | None
    answer: str | None


class Findings(Form):
    """Findings by number; ask again after `next` unless it is nil."""

    items: list[FindingForm]
    next: int | None


class Recipient(Form):
    """Somebody who must know the words, with the key that seals them; nil: none is published."""

    address: str
    view_key: str | None


class FindingFile(Form):
    """A finding, who must know its words, and the envelopes that this gateway has for the account.

    `notes` are its texts that the member directory keeps, as the bytes that hash to their digests.
    """

    finding: FindingForm
    recipients: list[Recipient]
    envelopes: list[str]
    notes: list[str]


async def list_findings(call: Call, params: FindingsParams) -> Findings:
    """List the findings that concern an account."""
    own = parse_network_address(params.address, call.facts.hrp)
    with call.view() as view:
        walk = FINDINGS.scan(view, start=FINDINGS.key(params.after) + b"\x00")
        rows = [(FINDINGS.parts(key)[0], row) for key, row in islice(walk, QUERY_ITEMS_MAX)]
        is_overseer, roles = sees_all(call, view, own), _list_roles(view, own)
    items = [write_finding(call, *one) for one in rows if is_overseer or is_party(one[1], own, roles)]
    return Findings(items, rows[-1][0] if len(rows) == QUERY_ITEMS_MAX else None)


async def get_finding(call: Call, params: FindingParams) -> FindingFile:
    """Return a finding with the envelopes for an account."""
    own = parse_network_address(params.address, call.facts.hrp)
    with call.view() as view:
        row = _find(call, view, own, params.finding)
        keys = [(one, VIEW_KEYS.get(view, VIEW_KEYS.key(one))) for one in _list_recipients(call, view, row)]
        recipients = [Recipient(call.name(one), to_hex(key.key) if key else None) for one, key in keys]
        if node := _find_node(call, view):
            recipients.append(Recipient(call.name(node[0]), to_hex(node[1].public_key)))
        notes = _list_notes(call, view, row)
        digests = () if is_stopped(view, own) else (row.text, row.answer)
    envelopes = [
        to_hex(one) for digest in digests for one in _read_envelopes(call, params.finding, digest, own)
    ]
    return FindingFile(write_finding(call, params.finding, row), recipients, envelopes, notes)


def _list_notes(call: Call, view: View, row: Finding) -> list[str]:
    """The caller decides, and not the account that is named: anybody can ask where the books are public."""
    proof = call.caller.proof
    if call.caller.trust is not Trust.TRUSTED:
        if (
            proof is None
            or is_stopped(view, proof.address)
            or not reads_words(call, view, row, proof.address)
        ):
            return []
        check_now(proof, view, int(time.time()))
    items = [item for one in (row.text, row.answer) if (item := find_item(call, one, of_finding=True))]
    if items:
        check_key(call)
    return [to_hex(item.raw) for item in items]


def find_words(call: Call, finding: int, digest: bytes) -> str | None:
    """Return a text from the member directory, or from an envelope for this node; checks no permission.

    Raises:
        RpcFailure: reader.no_log.
    """
    if note := find_description(call, digest, of_finding=True):
        return note.text
    with call.view() as view:
        if (node := _find_node(call, view)) is None:
            return None
    opened = (open_envelope(one, node[1]) for one in _read_envelopes(call, finding, digest, node[0]))
    return next((read_words(salted) for salted in opened if salted and sha256(salted) == digest), None)


def _find_node(call: Call, view: View) -> tuple[Address, SecretKey] | None:
    """Return the account and the view key of this node, if it serves the member directory."""
    state, key = call.service.directory.state, call.service.directory.find_view_key(view)
    return None if state is None or key is None else (Address(state.account), key)


def _read_envelopes(call: Call, finding: int, digest: bytes, to: Address) -> list[bytes]:
    try:
        return [
            file.read_bytes() for file in _find_folder(call, finding).glob(f"{digest.hex()}-{to.hex()}-*")
        ]
    except OSError as failure:
        raise RpcFailure("reader.no_log") from failure


async def put_envelope(call: Call, params: EnvelopeParams) -> bool:
    """Keep an envelope, in the place of the one from the same sender for the same words and recipient."""
    own, to = (parse_network_address(text, call.facts.hrp) for text in (params.address, params.to))
    digest, envelope = from_hex(params.digest, "digest"), from_hex(params.envelope, "envelope")
    size = len(envelope) - OVERHEAD_BYTES - SALT_BYTES
    if size > WORDS_BYTES_MAX:
        raise RpcFailure("rpc.too_large", asked=size, unit="bytes", limit=WORDS_BYTES_MAX)
    with call.view() as view:
        row = _find(call, view, own, params.finding)
        node = _find_node(call, view)
        is_recipient = to in _list_recipients(call, view, row) or (node is not None and to == node[0])
        if digest == NO_TEXT or digest not in (row.text, row.answer) or not is_recipient:
            raise RpcFailure("rpc.not_yours", method="audit_putEnvelope")
    folder = _find_folder(call, params.finding)
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        await asyncio.to_thread(write_whole, folder / f"{digest.hex()}-{to.hex()}-{own.hex()}", envelope)
    except OSError as failure:
        raise RpcFailure("reader.no_log") from failure
    return True


def _find_folder(call: Call, finding: int) -> Path:
    return call.service.home / FINDING_TEXTS / str(finding)


def _find(call: Call, view: View, own: Address, number: int) -> Finding:
    row = FINDINGS.get(view, FINDINGS.key(number))
    if row is None or not (is_party(row, own, _list_roles(view, own)) or sees_all(call, view, own)):
        raise RpcFailure("audit.no_finding", rule="audit.finding", limit="-", actual=number)
    return row


def is_party(row: Finding, own: Address, roles: tuple[str, ...]) -> bool:
    """Return whether an account has raised a finding, or holds the office that must answer it."""
    return row.raised_by == own or row.owner in roles


def _list_roles(view: View, own: Address) -> tuple[str, ...]:
    return () if has_unconfirmed_keys(view, own) else auth.list_roles(view, own)


def reads_words(call: Call, view: View, row: Finding, own: Address) -> bool:
    """Return whether an account reads the texts of a finding: a party, a supervisor or an engaged auditor."""
    roles = _list_roles(view, own)
    return is_party(row, own, roles) or SUPERVISORS in roles or bool(list_engagements(call, view, own))


def sees_all(call: Call, view: View, own: Address) -> bool:
    """Return whether an account sees all findings: a supervisor, a director or an engaged auditor."""
    is_officer = auth.holds_role(view, own, SUPERVISORS) or is_on_board(call.facts.registry, view, own)
    return (is_officer and not has_unconfirmed_keys(view, own)) or bool(list_engagements(call, view, own))


def _list_recipients(call: Call, view: View, row: Finding) -> list[Address]:
    """List who must know; for an account of several keys, their holders."""
    held = [auth.ROLES.parts(key) for key, _ in auth.ROLES.scan(view)]
    readers = {one.terms.reader for _, one in ENGAGEMENTS.scan(view) if one.holds_at(call.now())}
    found = {row.raised_by, *[reader for reader in readers if list_engagements(call, view, reader)]}
    for holder in [Address(holder) for holder, role in held if role in (row.owner, SUPERVISORS)]:
        policy = auth.find_policy(view, holder)
        signers = {
            one for one in map(address_of_key, list_keys(policy) if policy else ()) if auth.is_open(view, one)
        }
        found |= signers if len(signers) > 1 else {holder}
    return sorted(found)


def write_finding(call: Call, number: int, row: Finding) -> FindingForm:
    """Return a finding as JSON has it."""
    return FindingForm.of(
        row,
        finding=number,
        raised_by=call.name(row.raised_by),
        weight=choice_json(Weight, row.weight),
        state=choice_json(FindingState, row.state),
        is_overdue=row.is_overdue(call.now()),
        text=None if row.text == NO_TEXT else row.text,
        answer=None if row.answer == NO_TEXT else row.answer,
    )


_ERRORS: Final = ("audit.no_finding", "reader.no_log")
METHODS: tuple[Method[Any], ...] = (
    Method(
        "audit_listFindings",
        FindingsParams,
        Findings,
        "Findings that concern an account.",
        list_findings,
        access=OWN_ADDRESS,
    ),
    Method(
        "audit_getFinding",
        FindingParams,
        FindingFile,
        "A finding with its sealed words.",
        get_finding,
        (*_ERRORS, "staff.needs_passkey"),
        access=OWN_ADDRESS,
    ),
    Method(
        "audit_putEnvelope",
        EnvelopeParams,
        bool,
        "Keep the words of a finding or an answer, sealed for somebody who must know.",
        put_envelope,
        (*_ERRORS, "rpc.too_large"),
        Scope.SUBMIT,
        {
            "to": "address of the recipient",
            "digest": "of the words, as the finding has it",
            "envelope": "sealed",
        },
        access=Access(owner=owners.ADDRESS),
    ),
)
