"""Which limits the payment of a surplus would cross that hold today."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.history import Survey, load_limits
from node.backoffice.risk.indicators import compute_ratios
from node.backoffice.risk.portfolio import CurrentLoans
from node.store.store import Store
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.surplus.records import Sums


class Crossed(NamedTuple):
    """An indicator with its limit, its value today and after the payment; None: nothing to divide by."""

    name: str
    limit_bp: int
    now_bp: int | None
    then_bp: int | None


def list_crossed(store: Store, asset: int, sums: Sequence[Sums]) -> list[Crossed]:
    """List what a list with these sums would cross, if all that is paid stayed in free balances."""
    with store.view() as state:
        books = Books(store, state)
        reading = Survey(books, asset, CurrentLoans(asset).catch_up(books)).read(books.last_day)
        limits = load_limits(books.view)
    balances = dict(reading.facts.balances)
    for line in sums:
        moves = (
            (Chart.SURPLUS, -line.gross),
            (Chart.TAX_PAYABLE, line.tax),
            (Chart.SHARE_CAPITAL, line.kept),
            (Chart.FREE_BALANCE, line.paid),
        )
        for account_class, amount in moves:
            balances[account_class] = balances.get(account_class, 0) + amount
    then = compute_ratios(replace(reading.facts, balances=balances))
    return [
        Crossed(name, end[1], now.bp, then[name].bp)
        for name, now in reading.ratios.items()
        if name in limits
        and not limits[name].find_crossed(now)
        and (end := limits[name].find_crossed(then[name]))
    ]
