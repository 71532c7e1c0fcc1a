"""Dormant accounts: members who hold money, but have signed nothing for years."""

from typing import NamedTuple

from node.store.store import Store
from protocol.contracts import auth
from protocol.contracts.activity import find_activity
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.surplus.records import CLAIMS
from protocol.money import add_months, compute_day
from protocol.types import Address
from protocol.vm.view import View


class DormantAccount(NamedTuple):
    """What a member holds in one currency.

    Args:
        since: day of the account's last transaction, or of the admission.
    """

    member: int
    since: int
    asset: int
    free: int
    claims: int


class DormantReport(NamedTuple):
    """The dormant accounts, and the decimals and symbol of each currency."""

    accounts: list[DormantAccount]
    assets: dict[int, tuple[int, str]]


def report_dormant(store: Store, years: int) -> DormantReport:
    """Find the accounts that have been inactive for at least so many years."""
    with store.view() as state:
        view, offset = View(state), store.genesis().utc_offset_seconds
        last_day = add_months(compute_day(state.head.time_ms // 1_000, offset), -12 * years)
        assets = {ASSETS.parts(key)[0]: (row.decimals, row.symbol) for key, row in ASSETS.scan(view)}
        return DormantReport(list_dormant(view, last_day, offset), assets)


def find_last_activity(view: View, address: Address) -> int:
    """Return the time of an account's last activity that the state knows; 0: none.

    Without a dormancy rule that is the last use of its free gas, which misses deposits and sponsored calls.
    """
    if (row := find_activity(view, address)) is not None:
        return row.active_at
    return (auth.ACCOUNT.get(view, auth.ACCOUNT.key(address)) or auth.Account()).debt_time


def list_dormant(view: View, last_day: int, utc_offset_seconds: int) -> list[DormantAccount]:
    """List the members who hold money and were last active on or before a day."""
    newest = {
        row.account: (int(MEMBERS.parts(key)[0]), row) for key, row in MEMBERS.scan(view) if row.joined_day
    }
    found = []
    for address, (number, member) in newest.items():
        since = max(compute_day(find_last_activity(view, address), utc_offset_seconds), member.joined_day)
        if since > last_day:
            continue
        free = {
            ACCOUNT.parts(key)[2]: row.credit_balance
            for key, row in ACCOUNT.scan(view, address, Chart.FREE_BALANCE)
        }
        claims = [(CLAIMS.parts(key)[1], row.amount) for key, row in CLAIMS.scan(view, address)]
        for asset in sorted({*free, *dict(claims)}):
            waits = sum(amount for of, amount in claims if of == asset)
            if free.get(asset) or waits:
                found.append(DormantAccount(number, since, asset, free.get(asset, 0), waits))
    return sorted(found)
