"""A member's destinations and pay-outs, for the member and for a teller who serves them."""

from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated, Any, Final, TypeAlias

import msgspec

from node.backoffice.payouts.destination_edits import draft_destinations
from node.backoffice.payouts.schemes import get_amount_limits
from node.backoffice.payouts.work import name_kind, read_asset
from node.client.destinations import Destination
from node.client.json_values import from_hex, to_hex
from node.common.parsing import BadInput
from node.common.rpc_errors import RpcFailure
from node.gateway.directory_access import UNAVAILABLE, open_files
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access
from node.gateway.methods.directory import read_account
from node.gateway.methods.directory_uploads import DirectoryUpload, store_draft
from node.gateway.methods.param_types import AddressParam, Hex, Params
from node.gateway.permissions import owners
from node.gateway.permissions.offices import BANKING, DESK
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.bank.payout_records import (
    BY_OWNER,
    DESTINATION_WAIT_SECONDS,
    DESTINATIONS,
    PAYOUTS,
    Payout,
    PayoutState,
    get_payout,
    list_under_way,
)
from protocol.contracts.bank.records import list_channels
from protocol.contracts.bank.references import format_reference
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.records import EntryKind
from protocol.vm.view import View

RECENT_PAYOUTS: Final = 20
"""A member's list has so many of the newest pay-outs, and all that are under way."""

Typed: TypeAlias = Annotated[str, msgspec.Meta(max_length=200)]


@contextmanager
def refusing() -> Iterator[None]:
    """Turn what cannot be used into the error payout.refused."""
    try:
        yield
    except BadInput as problem:
        raise RpcFailure("payout.refused", detail=problem.why.without_stop(), advice=problem.do) from None


class PayoutDetails(Form):
    """The details of a destination. With the owner's address they hash to the digest that is signed."""

    kind: str
    number: str
    holder: str
    bank: str
    salt: str


def write_details(destination: Destination | None) -> PayoutDetails | None:
    """Return a destination as answers show it."""
    return None if destination is None else PayoutDetails(*msgspec.structs.astuple(destination))


class PayoutDestination(Form):
    """A destination that a member has signed. `details` is nil if this node's directory lacks them."""

    digest: str
    kind: str
    usable_from: int
    details: PayoutDetails | None


class PayoutSummary(Form):
    """A pay-out. Its `state` is requested, approved, sent, unknown, paid, failed, returned or cancelled."""

    payout: int
    reference: str
    asset: int
    amount: str
    charges: str
    state: str
    requested: int
    changed: int
    details: PayoutDetails | None


def write_payout(number: int, row: Payout, destination: Destination | None) -> PayoutSummary:
    """Return a pay-out as answers show it."""
    return PayoutSummary(
        number,
        format_reference("P", number),
        row.asset,
        str(row.amount),
        str(row.charges),
        PayoutState.words()[row.state],
        row.requested,
        row.changed,
        write_details(destination),
    )


class PayoutChannel(Form):
    """A kind of destination to which the co-op pays in a currency, with the limits of one pay-out, if any."""

    kind: str
    asset: int
    minimum: str | None
    maximum: str | None


def _write_channel(view: View, kind: int, asset: int) -> PayoutChannel:
    limits = get_amount_limits(name_kind(kind), read_asset(view, asset))
    least, most = (None, None) if limits is None else map(str, limits)
    return PayoutChannel(name_kind(kind), asset, least, most)


class MemberPayouts(Form):
    """Where the co-op can pay, a member's destinations, and their pay-outs, newest first."""

    channels: list[PayoutChannel]
    destinations: list[PayoutDestination]
    payouts: list[PayoutSummary]


class PayoutOwnerParams(Params):
    """Whose destinations and pay-outs."""

    address: AddressParam


async def list_payouts(call: Call, params: PayoutOwnerParams) -> MemberPayouts:
    """Return the destinations and the recent pay-outs of a member."""
    owner = read_account(call, params.address)
    await call.service.directory.refresh()
    with call.view() as view:
        files = call.service.directory.open_files(view)
        listed = [] if files is None else files.list_destinations(owner)
        details: dict[bytes, Destination] = {one.compute_digest(owner): one for one in listed}
        channels = [_write_channel(view, kind, asset) for kind, asset in list_channels(view)]
        signed = [(DESTINATIONS.parts(key)[1], row) for key, row in DESTINATIONS.scan(view, owner)]
        recent = deque(PAYOUTS.scan_index(view, BY_OWNER, owner), RECENT_PAYOUTS)
        rows = dict(list_under_way(view, owner)) | {number: get_payout(view, number) for _, number in recent}
    return MemberPayouts(
        channels,
        [
            PayoutDestination(
                to_hex(digest),
                name_kind(row.kind),
                row.added + DESTINATION_WAIT_SECONDS,
                write_details(details.get(digest)),
            )
            for digest, row in sorted(signed, key=lambda one: one[1].added)
        ],
        [write_payout(n, rows[n], details.get(rows[n].destination)) for n in sorted(rows, reverse=True)],
    )


class TypedDestination(Params):
    """The details of an outside account, as they were typed."""

    kind: Typed
    number: Typed
    holder: Typed
    bank: Typed = ""


class PayoutPutParams(PayoutOwnerParams):
    """A change of a member's destinations."""

    add: TypedDestination | None = None
    remove: Hex | None = None


class DestinationUpload(Form):
    """The directory's new entry with the call to sign, and the added destination in its checked form.

    The signer computes its digest from `added`, and signs `bank.add_destination` in the same transaction.
    """

    upload: DirectoryUpload
    added: PayoutDetails | None


async def put_destination(call: Call, params: PayoutPutParams) -> DestinationUpload:
    """Check a destination, and store the list that the member is about to sign."""
    owner, typed = read_account(call, params.address), params.add
    removed = None if params.remove is None else from_hex(params.remove, "remove")
    await call.service.directory.refresh()
    with refusing(), open_files(call) as files:
        if find_entry(files.view, owner, EntryKind.RECORD) is None:
            raise RpcFailure("directory.no_file", rule="directory.record")
        entry = find_entry(files.view, owner, EntryKind.DESTINATIONS)
        if entry is not None and files.read_item(entry) is None and any(DESTINATIONS.scan(files.view, owner)):
            raise RpcFailure("directory.loading")  # a new list would erase what another node may still have
        added = (
            None if typed is None else Destination.make(typed.kind, typed.number, typed.holder, typed.bank)
        )
        draft = draft_destinations(files, owner, added, removed)
    for item in draft.items:
        call.service.directory.own_uploads.count(owner, to_hex(item.compute_commitment()), call.now())
    return DestinationUpload(await store_draft(call, draft), write_details(added))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "payout_list",
        PayoutOwnerParams,
        MemberPayouts,
        "A member's destinations and recent pay-outs, and the kinds of destination to which the co-op pays.",
        list_payouts,
        access=Access(owner=owners.ADDRESS, offices=(DESK, *BANKING)),
    ),
    Method(
        "payout_putDestination",
        PayoutPutParams,
        DestinationUpload,
        "Check a destination to add, or drop one, and store the new list; returns the call to sign.",
        put_destination,
        (
            *UNAVAILABLE,
            "payout.refused",
            "directory.no_file",
            "directory.no_space",
            "directory.too_many_uploads",
        ),
        Scope.SUBMIT,
        {"add": "kind, number, holder and bank of a new destination", "remove": "digest of a destination"},
        access=Access(owner=owners.ADDRESS, offices=(DESK,)),
    ),
)
