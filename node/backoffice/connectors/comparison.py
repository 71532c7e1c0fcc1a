"""Compare what a provider has confirmed with what the ledger has made of it. Only the ledger knows that."""

from collections.abc import Sequence
from datetime import date
from enum import StrEnum
from typing import Final, NamedTuple

from node.backoffice.connectors.chain import Chain
from node.backoffice.connectors.interface import Entry
from node.backoffice.connectors.work import BookedEntry, ConnectorWork, EntryQuestion
from node.client.json_values import to_hex
from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.records import Row, Target, TargetKind
from protocol.contracts.bank.references import parse_reference
from protocol.params import AMOUNT_MAX

_EPOCH: Final = date(1970, 1, 1)


class Finding(StrEnum):
    """How the books stand to an entry. Where several things differ, the first of these is named."""

    ABSENT = "absent"
    HELD = "held"
    WITHDRAWN = "withdrawn"
    AMOUNT = "amount"
    UNSETTLED = "unsettled"
    """It is the debit of a pay-out that the books do not show as paid."""
    TARGET = "target"
    DAY = "day"
    AGREES = "agrees"


class Comparison(NamedTuple):
    """An entry beside the books. `row` would post it, and is None if the currency cannot express it."""

    entry: Entry
    row: Row | None
    booked: BookedEntry
    finding: Finding


def compare(chain: Chain, name: str, work: ConnectorWork, entries: Sequence[Entry]) -> list[Comparison]:
    """Ask the ledger where some entries of a linked account went.

    Raises:
        Failure: as `Chain.fetch_work` does.
    """
    keys = [key_by_receipt(one.receipt, int(one.amount.scaleb(work.decimals))) for one in entries]
    asked = [EntryQuestion(to_hex(key), one.reference) for key, one in zip(keys, entries, strict=True)]
    found = []
    for entry, key, booked in zip(entries, keys, chain.find_entries(name, asked), strict=True):
        row = _make_row(work, entry, key, booked)
        found.append(Comparison(entry, row, booked, _judge(work, row, booked)))
    return found


def _make_row(work: ConnectorWork, entry: Entry, key: bytes, booked: BookedEntry) -> Row | None:
    day, minor = (entry.day - _EPOCH).days, entry.amount.scaleb(work.decimals)
    if abs(minor) > AMOUNT_MAX or minor != int(minor):
        return None
    day = max(day, work.start_day + 1) if work.starts_empty else day
    return Row(key, day, int(minor), _find_target(work, entry, booked))


def _find_target(work: ConnectorWork, entry: Entry, booked: BookedEntry) -> Target:
    """Return what an entry's reference names. After a restore, another pay-out may have the same number."""
    reference = parse_reference(entry.reference)
    if reference is not None and entry.amount > 0 and reference.letter not in "PB":
        return reference.target
    if reference is not None and entry.payout_id and entry.payout_id == booked.payout_id:
        return reference.target
    return Target(TargetKind.SUSPENSE, entry.suggestion if entry.suggestion <= work.members else 0)


def _judge(work: ConnectorWork, row: Row | None, booked: BookedEntry) -> Finding:
    if row is not None and (not row.amount or row.day <= work.start_day):
        return Finding.AGREES  # The opening balance has it.
    if booked.state != "posted":
        return Finding(booked.state)
    if row is None or int(booked.amount) != row.amount:
        return Finding.AMOUNT
    if row.target.kind == TargetKind.PAYOUT and not booked.is_payout_paid:
        return Finding.UNSETTLED
    if row.target.kind != TargetKind.SUSPENSE and not booked.follows_reference:
        return Finding.TARGET
    return Finding.AGREES if booked.day == row.day else Finding.DAY
