"""`coopd year dormant`: members who have signed nothing for years, and whose money lies unfetched."""

from contextlib import closing
from typing import NamedTuple

from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.common.amounts import format_amount
from node.common.i18n.columns import line_up
from node.common.journal.postings import format_day
from node.common.parsing import read_number
from node.store.store import Store
from protocol.contracts import auth
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.surplus.records import CLAIMS
from protocol.money import add_months, compute_day
from protocol.vm.view import View


class Silent(NamedTuple):
    """What lies for a member in one currency.

    Args:
        since: day of the account's last transaction, or of the admission.
    """

    member: int
    since: int
    asset: int
    free: int
    claims: int


def silent(*, years: str = "2") -> None:
    """List dormant accounts, which hold money but have signed nothing for years, including former members'.

    Args:
        years: Minimum number of years without activity.
    """
    months = 12 * read_number(years, 0, 50, "--years")
    with (
        closing(Store.open(find_place().configs[0].store_path, readonly=True)) as store,
        store.view() as state,
    ):
        view, offset = View(state), store.genesis().utc_offset_seconds
        found = list_silent(
            view, add_months(compute_day(state.head.time_ms // 1_000, offset), -months), offset
        )
        assets = {ASSETS.parts(key)[0]: (row.decimals, row.symbol) for key, row in ASSETS.scan(view)}
    heading = tr("member|dormant since|available balance|unclaimed surplus").split("|")
    cells = [
        [
            str(one.member),
            format_day(one.since),
            *[format_amount(n, *assets[one.asset]) for n in (one.free, one.claims)],
        ]
        for one in found
    ]
    session.terminal.show(
        [
            {
                **one._asdict(),
                "since": format_day(one.since),
                "free": str(one.free),
                "claims": str(one.claims),
            }
            for one in found
        ],
        line_up([heading, *cells], right=(0, 2, 3)) if found else tr("no dormant accounts"),
    )


def list_silent(view: View, last_day: int, utc_offset_seconds: int) -> list[Silent]:
    """List who has money and was last heard of on a day or earlier, by member."""
    newest = {
        row.account: (int(MEMBERS.parts(key)[0]), row) for key, row in MEMBERS.scan(view) if row.joined_day
    }
    found = []
    for address, (number, member) in newest.items():
        account = auth.ACCOUNT.get(view, auth.ACCOUNT.key(address)) or auth.Account()
        since = max(compute_day(account.debt_time, utc_offset_seconds), member.joined_day)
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
                found.append(Silent(number, since, asset, free.get(asset, 0), waits))
    return sorted(found)
