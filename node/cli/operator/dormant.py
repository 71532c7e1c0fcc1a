"""`coopd year dormant`: list the dormant accounts."""

from contextlib import closing

from node.backoffice.accounting.dormant import report_dormant
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.common.amounts import format_amount
from node.common.i18n.columns import line_up
from node.common.journal.postings import format_day
from node.common.parsing import read_number
from node.store.store import Store


def silent(*, years: str = "2") -> None:
    """List dormant accounts, which hold money but have signed nothing for years, including former members'.

    Args:
        years: Minimum number of years without activity.
    """
    number = read_number(years, 0, 50, "--years")
    with closing(Store.open(find_place().configs[0].store_path, readonly=True)) as store:
        found, assets = report_dormant(store, number)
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
