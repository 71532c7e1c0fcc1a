"""Changing the list of destinations that the directory keeps for a member."""

from node.backoffice.directory.drafts import Draft, DraftCall, draft_own_entry
from node.backoffice.directory.reading import Files
from node.backoffice.payouts.schemes import find_obstacle
from node.backoffice.payouts.work import name_kind
from node.client.account_numbers import refuse_number
from node.client.destinations import Destination, write_destinations
from node.common.i18n.message import _
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.payout_records import AWAITING_BANK, DESTINATIONS, list_under_way
from protocol.contracts.bank.records import list_channels
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.methods import set_own_entry
from protocol.contracts.directory.records import EntryKind
from protocol.types import Address
from protocol.vm.view import View


def draft_destinations(
    files: Files, owner: Address, added: Destination | None, removed: bytes | None
) -> Draft:
    """Draft the entry after a destination is added or removed.

    A removed destination keeps its details while a pay-out to it awaits the bank, so that the file of its
    batch can be written again. They go with the next change.

    Raises:
        BadInput: the member has that destination already, or no account of the co-op can pay to it.
    """
    view = files.view
    signed = {DESTINATIONS.parts(key)[1] for key, __ in DESTINATIONS.scan(view, owner)} - {removed}
    in_use = {row.destination for __, row in list_under_way(view, owner) if row.state in AWAITING_BANK}
    listed = {one.compute_digest(owner): one for one in files.list_destinations(owner)}
    kept = [one for digest, one in listed.items() if digest in signed or digest in in_use]
    if added is not None:
        if any(digest in signed and one.is_same_account(added) for digest, one in listed.items()):
            raise refuse_number(_("this account is already one of the destinations."))
        _check_reachable(view, added)
        kept.append(added)
    entry = find_entry(view, owner, EntryKind.DESTINATIONS)
    previous = None if entry is None else entry.commitment
    if not kept:
        return Draft(calls=[DraftCall(set_own_entry, (owner, EntryKind.DESTINATIONS, previous, None))])
    return draft_own_entry(owner, EntryKind.DESTINATIONS, previous, write_destinations(kept).encode())


def _check_reachable(view: View, destination: Destination) -> None:
    """Refuse a destination if the co-op pays to its kind, but can pay to it in no currency."""
    assets = [asset for kind, asset in list_channels(view) if name_kind(kind) == destination.kind]
    found = [find_obstacle(destination, get_asset(view, asset).symbol) for asset in assets]
    obstacles = [one for one in found if one is not None]
    if obstacles and len(obstacles) == len(assets):
        raise refuse_number(obstacles[0])
