"""`claim_*`: relay a half-signed claim from a member's phone to the desk. The chain checks it again."""

from typing import Annotated, Any, Final

import msgspec

from node.client.json_values import from_hex, parse_network_address, to_hex
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access
from node.gateway.methods.param_types import AddressParam, Hex, Number, Params
from node.gateway.pending_items import Offer
from node.gateway.permissions import owners
from node.gateway.permissions.callers import find_viewer
from node.gateway.permissions.common import PUBLIC
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.gateway.sign_in import is_letter_of
from node.wallet.activation import (
    CLAIM_LANE,
    DESK,
    compute_check_number,
    letter_policy,
    read_claim,
)
from protocol.chain.transaction import decode_signed
from protocol.contracts import auth
from protocol.contracts.activity import is_dormant
from protocol.contracts.controls.barred_letters import find_letter_stop
from protocol.contracts.members.records import MemberStatus, find_by_account, find_member, get_member
from protocol.contracts.policies import compute_address, list_keys
from protocol.types import Address, PublicKey
from protocol.vm.view import View

OFFICERS_MAX: Final = 200
"""Holders of the office desk for whom one claim is signed."""
CLAIM_BYTES_MAX: Final = 4_096
"""Of each of its transactions."""


class LetterParams(Params):
    """The public key of a letter; of one that replaces a lost letter also the member's number."""

    key: Hex
    member: Number | None = None
    device: Hex | None = None


class ClaimParams(Params):
    """One claim, signed by the letter's key once for each officer."""

    txs: Annotated[list[Hex], msgspec.Meta(min_length=1, max_length=OFFICERS_MAX)]


class OfficerParams(Params):
    """The account of who stands at the desk."""

    officer: AddressParam


class Prepared(Form):
    """What a claim is made of: the next `sequence` of lane 0, and whether it `reveals` the first policy.

    A refused claim uses up its sequence too, so only `hasDevice` shows that one has succeeded.
    """

    address: str
    is_open: bool
    sequence: int
    reveals: bool
    officers: list[str]
    member: int | None
    has_device: bool


class Offered(Form):
    """The account, and the check number of its new key."""

    address: str
    check: str


class ClaimItem(Offered):
    """A claim that waits. While its account is not open, a registrar takes the application first.

    A dormant account must be reactivated before the claim can run.
    """

    member: int | None
    is_open: bool
    is_first: bool
    tx: str | None
    kyc_commit: str | None
    is_dormant: bool


class ClaimList(Form):
    """Claims, oldest first."""

    items: list[ClaimItem]


async def prepare(call: Call, params: LetterParams) -> Prepared:
    """Find the account of a letter, and who can complete its claim."""
    key = PublicKey(from_hex(params.key, "key"))
    device = None if params.device is None else from_hex(params.device, "device")
    with call.view() as view:
        account = compute_address(letter_policy(key))
        if params.member is not None:
            member = find_member(view, params.member)
            if member is None:
                raise RpcFailure("claim.dead")
            account = member.account
        _check_letter(view, account, key)
        officers = [call.name(one) for one in _list_officers(view) if one != account]
        if not officers:
            raise RpcFailure("claim.no_desk")
        if len(officers) > OFFICERS_MAX:
            raise RpcFailure("claim.too_many_desks", limit=OFFICERS_MAX)
        policy = auth.find_policy(view, account)
        return Prepared(
            call.name(account),
            auth.is_open(view, account),
            _next_sequence(view, account),
            policy is None,
            officers,
            find_by_account(view, account),
            policy is not None and device in list_keys(policy),
        )


async def offer(call: Call, params: ClaimParams) -> Offered:
    """Keep a claim until an officer has completed it, or it expires."""
    by_officer, contents = {}, set()
    for text in params.txs:
        raw = from_hex(text, "txs")
        if len(raw) > CLAIM_BYTES_MAX:
            raise RpcFailure(
                "rpc.bad_params",
                detail=_("{most} bytes at most - at `$.txs`", most=CLAIM_BYTES_MAX),
            )
        signed = decode_signed(raw, call.facts.genesis_hash)
        found = read_claim(signed)
        if found is None:
            raise RpcFailure("claim.malformed")
        claim, officer = found
        by_officer[officer] = raw
        contents.add((claim, signed.tx.sequence, signed.tx.valid_until))
    (claim, sequence, valid_until), *others = contents
    auth.check_expiry(call.now(), CLAIM_LANE, valid_until)
    with call.view() as view:
        _check_letter(view, claim.account, claim.letter_key)
        member = find_by_account(view, claim.account)
        if member is not None and get_member(view, member).status == MemberStatus.DECEASED:
            raise RpcFailure("claim.estate")
        if others or sequence != _next_sequence(view, claim.account):
            raise RpcFailure("claim.malformed")
        if by_officer.keys().isdisjoint(_list_officers(view)):
            raise RpcFailure("claim.no_desk")
        _drop_finished(call, view)
        call.service.waiting.add(
            Offer(claim, by_officer, sequence, valid_until, not auth.is_open(view, claim.account))
        )
    return Offered(call.name(claim.account), compute_check_number(claim.new_key))


async def list_claims(call: Call, params: OfficerParams) -> ClaimList:
    """List the claims that an officer can complete; to a registrar also those that lack their account."""
    if find_viewer(call) is not None:
        return ClaimList([])
    officer, items = parse_network_address(params.officer, call.facts.hrp), []
    with call.view() as view:
        _drop_finished(call, view)
        for account, one in call.service.waiting.offers.items():
            raw = one.by_officer.get(officer) if auth.holds_role(view, officer, DESK) else None
            is_open = auth.is_open(view, account)
            if raw or (not is_open and auth.holds_role(view, officer, auth.REGISTRAR)):
                check, member = compute_check_number(one.claim.new_key), find_by_account(view, account)
                items.append(
                    ClaimItem(
                        call.name(account),
                        check,
                        member,
                        is_open,
                        one.sequence == 1,
                        to_hex(raw) if raw else None,
                        None if member is None else to_hex(get_member(view, member).kyc_commit),
                        is_dormant(view, account, call.now()),
                    )
                )
    return ClaimList(items)


def _check_letter(view: View, account: Address, key: PublicKey) -> None:
    if not is_letter_of(view, account, key):
        raise RpcFailure("claim.dead")
    if find_letter_stop(view, account) is not None:
        raise RpcFailure("claim.stopped")


def _list_officers(view: View) -> list[Address]:
    held = [auth.ROLES.parts(key) for key, _ in auth.ROLES.scan(view)]
    return [Address(holder) for holder, role in held if role == DESK and isinstance(holder, bytes)]


def _next_sequence(view: View, account: Address) -> int:
    row = auth.ACCOUNT.get(view, auth.ACCOUNT.key(account))
    return 1 + (row.lanes[CLAIM_LANE] if row and row.lanes else 0)


def _drop_finished(call: Call, view: View) -> None:
    offers, now = call.service.waiting.offers, call.now()
    for account, one in list(offers.items()):
        if one.valid_until < now or one.sequence < _next_sequence(view, account):
            del offers[account]


_REFUSALS: Final = ("claim.dead", "claim.stopped", "claim.no_desk")

METHODS: tuple[Method[Any], ...] = (
    Method(
        "claim_prepare",
        LetterParams,
        Prepared,
        "The account of a letter, and who can complete its claim.",
        prepare,
        (*_REFUSALS, "claim.too_many_desks"),
        access=PUBLIC,
    ),
    Method(
        "claim_offer",
        ClaimParams,
        Offered,
        "Hand a half-signed claim to the desk.",
        offer,
        (*_REFUSALS, "claim.malformed", "claim.full", "claim.estate"),
        Scope.SUBMIT,
        access=PUBLIC,
    ),
    Method(
        "claim_list",
        OfficerParams,
        ClaimList,
        "Activations that wait for a teller.",
        list_claims,
        access=Access(
            owner=owners.OFFICER,
            shows_work=True,
            list_shown=lambda page: [one.member for one in page.items],
            if_books_public=True,
        ),
    ),
)
