"""The reconciliation with which a statement batch ends. It counts as the custodian's attestation."""

from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.assets.custody import Attestation, record_attestation
from protocol.contracts.bank.events import Reconciled
from protocol.contracts.bank.payout_records import sum_under_way
from protocol.contracts.bank.payroll_records import SCHEDULES, WAITING
from protocol.contracts.bank.records import (
    ITEMS,
    OPEN_ITEMS,
    PAST_RECONCILIATIONS,
    RECONCILIATIONS,
    Batch,
    Reconciliation,
    Statement,
    TargetKind,
    Waiting,
    get_linked,
)
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.bank_links import waiting_key
from protocol.contracts.ledger.accounts import compute_balance, get_account
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.teller.claims import find_oldest_claim
from protocol.money import compute_midnight
from protocol.params import AMOUNT_MAX
from protocol.vm.context import Context
from protocol.vm.view import View


def reconcile(ctx: Context, number: int, batch: Batch, statement: Statement) -> None:
    """Record how the books compare with a statement that has been posted.

    A statement that ends before the newest reconciled day is kept in the history only.
    """
    view, environment, account, day = ctx.view, ctx.environment, batch.subject, statement.last_day
    linked = get_linked(view, account)
    asset = linked.terms.asset
    books = clamp(compute_books_on(view, asset, linked.holder, day))
    claims = clamp(find_balance(list_balances(view, asset), Chart.OWED_BY_MEMBERS))
    row = Reconciliation(
        number,
        day,
        bank=statement.closing,
        books=books,
        difference=clamp(statement.closing - books),
        in_transit=summarise_open_items(view, asset, Chart.IN_TRANSIT),
        unexplained=summarise_open_items(view, asset, Chart.UNEXPLAINED_DEBITS),
        owed_by_members=Waiting(claims, find_oldest_claim(view, asset) if claims else 0),
        unidentified=_summarise_unidentified(ctx, asset),
        signers=batch.signers,
        recorded=int(environment.time),
        payouts=sum_under_way(view, asset, linked.terms.kind),
    )
    PAST_RECONCILIATIONS.put(view, PAST_RECONCILIATIONS.key(account, number), row)
    ctx.emit(Reconciled(account, number, day, asset, row.difference))
    newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    if newest is None or newest.day <= day:
        RECONCILIATIONS.put(view, RECONCILIATIONS.key(account), row)
        as_of = min(row.recorded, compute_midnight(day + 1, environment.utc_offset_seconds) - 1)
        # An attestation has no negative amounts, so an overdraft is shown as nothing, with its difference.
        attested = max(0, row.bank)
        attestation = Attestation(
            attested, batch.listing.root, as_of, max(0, clamp(attested - row.difference))
        )
        record_attestation(ctx, linked.holder, asset, attestation)


def _summarise_unidentified(ctx: Context, asset: int) -> Waiting:
    """Leave out the payments of employers that the next blocks will distribute to their schedules.

    Reading them counts no gas, since a part has little left and the figure must not depend on their number.
    """
    view, waiting = ctx.view, summarise_open_items(ctx.view, asset, Chart.UNIDENTIFIED_RECEIPTS)
    if not get_rules(ctx).identified_payroll:
        return waiting
    amount, covered, owed = waiting.amount, dict[int, bool](), dict[int, int]()
    for key, _ in view.scan(WAITING.prefix):
        employer, _, number = WAITING.parts(key)
        if employer not in owed:
            owed[employer] = sum([SCHEDULES.read(row).owed for _, row in view.scan(SCHEDULES.key(employer))])
        item = ITEMS.peek(view, ITEMS.key(number)) if owed[employer] else None
        wanted = (asset, TargetKind.EMPLOYER, employer)
        if item is None or (item.asset, item.target.kind, item.target.number) != wanted:
            continue
        share = min(max(item.left, 0), owed[employer])
        amount, owed[employer] = amount - share, owed[employer] - share
        covered[number] = share == item.left
    items = ITEMS.scan_index(view, OPEN_ITEMS, asset, Chart.UNIDENTIFIED_RECEIPTS)
    return Waiting(amount, next((day for _, _, day, number in items if not covered.get(number)), 0))


def summarise_open_items(view: View, asset: int, account_class: int) -> Waiting:
    """Return the sum of the open items of class 1030, 1620 or 2180, and the day of the oldest."""
    key = waiting_key(account_class, asset)
    row = get_account(view, key)
    oldest = next(ITEMS.scan_index(view, OPEN_ITEMS, asset, account_class), None)
    amount = 0 if row is None else compute_balance(key, row.debits_posted, row.credits_posted)
    return Waiting(amount, 0 if oldest is None else oldest[2])


def clamp(balance: int) -> int:
    """Return the nearest number that a record can hold."""
    return max(-AMOUNT_MAX, min(balance, AMOUNT_MAX))
