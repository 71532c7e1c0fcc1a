"""The pay-outs that wait for officers: requests, batches in the approvals queue, and what the bank has."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache, partial
from typing import Any

from node.backoffice.controls.queue import Item, read_request
from node.backoffice.directory.reading import Files
from node.backoffice.payouts.bulk import read_whole_batch
from node.backoffice.payouts.schemes import find_payout_obstacle, is_sepa
from node.client.destinations import Destination
from node.common.journal.model import Asset
from protocol import codec
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.payout_batches import approve_payout_batch, fail_payout, has_held_debit
from protocol.contracts.bank.payout_debits import BatchDebits, find_open_debit
from protocol.contracts.bank.payout_records import (
    AWAITING_BANK,
    PAYOUT_BATCHES,
    Payout,
    PayoutBatch,
    PayoutBatchState,
    PayoutState,
    find_whole_batch,
    get_bulk,
    get_payout,
    get_payout_batch,
    list_part_numbers,
    list_under_way,
)
from protocol.contracts.bank.payouts import is_payable
from protocol.contracts.bank.records import ACCOUNTS, RECONCILIATIONS, AccountKind, AccountTerms
from protocol.contracts.controls.records import REQUESTS
from protocol.money import compute_day
from protocol.vm.declare import DeclaredMethod
from protocol.vm.view import View


@dataclass(frozen=True, slots=True)
class Line:
    """A pay-out as an officer sees it.

    Attributes:
        destination: None unless the directory has the details whose digest the member signed.
        is_ready: it has not been sent, and nothing stands in the way of sending it.
        is_sepa: it is a SEPA credit transfer if the co-op pays from an IBAN of SEPA. These are batched apart.
        can_fail: two officers can declare now that it has failed.
        failure: the request that declares so, while it waits for approval.
        debit: an unexplained debit that has its amount, or that of its batch.
        has_debit: there is one, or a connector's debit of its amount waits for a treasurer.
    """

    number: int
    payout: Payout
    destination: Destination | None
    is_ready: bool
    is_sepa: bool
    can_fail: bool
    failure: Item | None
    debit: int | None
    has_debit: bool


@dataclass(frozen=True, slots=True)
class OpenBatch:
    """A batch that waits for its approval (`request`), for its file, or for the bank.

    Attributes:
        parts: the total of each part of a bulk batch, by its number.
        is_busy: the chain is still approving or sending those parts.
    """

    number: int
    batch: PayoutBatch
    request: Item | None
    lines: list[Line]
    parts: dict[int, int]
    is_busy: bool


@dataclass(frozen=True, slots=True)
class AccountWork:
    """What waits for one linked account.

    Attributes:
        requests: those that it could pay and that are in no batch, oldest first.
        singles: pay-outs that a connector has sent outside any batch.
    """

    account: int
    terms: AccountTerms
    requests: list[Line]
    batches: list[OpenBatch]
    singles: list[Line]


def find_destination(files: Files | None, payout: Payout) -> Destination | None:
    """Return the details of a pay-out's destination, but only if they hash to what the member has signed."""
    for one in [] if files is None else files.list_destinations(payout.owner):
        if is_signed_for(one, payout):
            return one
    return None


def is_signed_for(details: Destination, payout: Payout) -> bool:
    """Return whether details are those that the member has signed for a pay-out."""
    return (details.compute_digest(payout.owner), details.kind) == (
        payout.destination,
        name_kind(payout.kind),
    )


def read_asset(view: View, number: int) -> Asset:
    """Return the symbol and the decimals of a currency."""
    row = get_asset(view, number)
    return Asset(row.symbol, row.decimals)


def name_kind(kind: int) -> str:
    """Return the name of an `AccountKind`, which is also that of the destinations to which it pays."""
    return AccountKind.words()[kind]


def list_work(view: View, files: Files | None, now: int, utc_offset_seconds: int) -> list[AccountWork]:
    """List what waits for each linked account. It costs in proportion to the pay-outs under way."""
    under_way, failures = list_under_way(view), dict(_list_requests(view, fail_payout, now))
    filed = dict(_list_requests(view, approve_payout_batch, now))
    batches, debits = _read_open_batches(view, filed, under_way), cache(partial(BatchDebits.read, view))
    batched = {number for batch in batches.values() for number in batch.payouts}
    loose = [(number, row) for number, row in under_way if number not in batched]
    accounts = list(ACCOUNTS.scan(view))
    assets = {linked.terms.asset: read_asset(view, linked.terms.asset) for _, linked in accounts}

    def read_line(number: int, row: Payout, terms: AccountTerms) -> Line:
        destination, newest = (
            find_destination(files, row),
            RECONCILIATIONS.get(view, RECONCILIATIONS.key(row.account)),
        )
        is_overdue = newest is not None and newest.day > compute_day(row.sent, utc_offset_seconds)
        debit = find_open_debit(view, row, debits(row.batch)) if row.state in AWAITING_BANK else None
        has_debit = row.state in AWAITING_BANK and (debit is not None or has_held_debit(view, row))
        is_lost = row.state in AWAITING_BANK and is_overdue and not has_debit
        can_fail = row.state == PayoutState.APPROVED or is_lost
        asset = assets[terms.asset]
        is_reachable = destination is not None and not find_payout_obstacle(destination, asset, row.amount)
        is_ready = is_reachable and is_payable(view, row, terms, now)
        by_sepa = destination is not None and is_sepa(asset.symbol, destination.number)
        failure = failures.get(number)
        return Line(number, row, destination, is_ready, by_sepa, can_fail, failure, debit, has_debit)

    def read_batch(number: int, batch: PayoutBatch, terms: AccountTerms) -> OpenBatch:
        lines = [read_line(one, get_payout(view, one), terms) for one in batch.payouts]
        parts = {part: get_payout_batch(view, part).total for part in list_part_numbers(view, number)}
        is_busy = bool(parts) and get_bulk(view, number).is_busy
        return OpenBatch(number, batch, filed.get(number), lines, parts, is_busy)

    found = []
    for key, linked in accounts:
        (account,), terms = ACCOUNTS.parts(key), linked.terms
        requests = [
            read_line(number, row, terms)
            for number, row in loose
            if row.state == PayoutState.REQUESTED and (row.kind, row.asset) == (terms.kind, terms.asset)
            if not terms.is_closed
        ]
        own = [read_batch(n, batch, terms) for n, batch in batches.items() if batch.account == account]
        singles = [read_line(number, row, terms) for number, row in loose if row.account == account]
        found.append(AccountWork(account, terms, requests, own, singles))
    return found


def _read_open_batches(
    view: View, filed: Iterable[int], under_way: list[tuple[int, Payout]]
) -> dict[int, PayoutBatch]:
    """Read the batches that are filed for approval or have pay-outs under way, in the order of numbers."""
    made = {number: PAYOUT_BATCHES.get(view, PAYOUT_BATCHES.key(number)) for number in filed}
    numbers = {n for n, row in made.items() if row is not None and row.state == PayoutBatchState.MADE}
    numbers |= {find_whole_batch(view, n) for n in {row.batch for _, row in under_way} if n}
    return {number: read_whole_batch(view, number) for number in sorted(numbers)}


def _list_requests(view: View, method: DeclaredMethod[Any, Any], now: int) -> Iterator[tuple[int, Item]]:
    """List the open requests that are one call of a method, each with the first argument of that call."""
    for key, row in REQUESTS.scan(view):
        item = read_request(view, REQUESTS.parts(key)[0], row)
        match codec.decode_own(item.program):
            case (_, ((method.contract, method.id, _, (int(number), *_)),)) if now < row.expires:
                yield number, item
