"""The gateway's side of a connector's questions: what the ledger has made of an entry or a pay-out."""

from itertools import takewhile

from node.backoffice.connectors.payout_ids import compute_payout_id
from node.backoffice.connectors.work import BookedEntry, EntryQuestion
from node.client.json_values import from_hex
from protocol.contracts.bank.connector_records import HELD_ENTRIES, SENT_PAYOUTS
from protocol.contracts.bank.corrections import is_standing
from protocol.contracts.bank.keys import walk_successors
from protocol.contracts.bank.payout_entries import list_named
from protocol.contracts.bank.payout_records import Payout, PayoutState
from protocol.contracts.bank.records import ENTRIES, TargetKind, list_entry_items
from protocol.contracts.bank.references import parse_reference
from protocol.vm.view import View


def identify_payout(view: View, chain: bytes, number: int, payout: Payout) -> str:
    """Return the ID under which a pay-out has been sent, or would be."""
    sent = SENT_PAYOUTS.get(view, SENT_PAYOUTS.key(number))
    return compute_payout_id(chain, number, payout, b"" if sent is None else sent.claim)


def find_booked(view: View, chain: bytes, account: int, asked: EntryQuestion) -> BookedEntry:
    """Follow an entry through officers' corrections to where it stands now."""
    key, reference, found = from_hex(asked.key), parse_reference(asked.reference), BookedEntry("absent")
    target = None if reference is None else reference.target
    for number, payout in list_named(view, target) if target and target.kind == TargetKind.PAYOUT else ():
        if payout.state != PayoutState.CANCELLED:  # Only after a restore can such a one have a debit.
            found.payout_id = identify_payout(view, chain, number, payout)
        found.is_payout_paid = payout.state in (PayoutState.PAID, PayoutState.RETURNED)
    keys = list(takewhile(lambda one: ENTRIES.get(view, ENTRIES.key(account, one)), walk_successors(key)))
    entry = ENTRIES.get(view, ENTRIES.key(account, keys[-1])) if keys else None
    if entry is None:
        found.state = "absent" if HELD_ENTRIES.get(view, HELD_ENTRIES.key(account, key)) is None else "held"
    elif not is_standing(view, account, keys[-1]):
        found.state = "withdrawn"
    else:
        items = list_entry_items(view, account, keys[-1])
        found.state, found.day, found.amount = "posted", entry.day, str(entry.amount)
        is_payroll = entry.match == target and entry.match.kind == TargetKind.EMPLOYER
        found.follows_reference = is_payroll or any(item.target == target for _, item in items)
        found.open_item = next((number for number, item in items if item.is_open), 0)
    return found
