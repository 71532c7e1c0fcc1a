"""The tax that was collected from each member: on interest, on the surplus and on charges, less refunds."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from node.backoffice.accounting.member_lists import NOBODY, make_saver_finder, tabulate_sums
from node.backoffice.accounting.source import Source
from node.client.exports.report_table import Table, make_columns
from node.common.i18n.message import _
from node.common.journal.postings import Posting, owner_of
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.savings import records as savings
from protocol.contracts.surplus import records as surplus
from protocol.contracts.treasury.general import general_key
from protocol.contracts.treasury.taxes import TaxKind
from protocol.contracts.treasury.value_dates import DATED_ROWS
from protocol.contracts.treasury.years import get_calendar

_COLUMNS: Final = make_columns(
    interest=_("interest", "column of a member list"),
    tax_on_interest=_("tax on interest", "column of a member list"),
    tax_on_surplus=_("tax on surplus", "column of a member list"),
    tax=_("tax", "column of the tax list"),
    tax_on_charges=_("tax on charges", "column of a member list"),
    total_tax=_("total tax", "column of a member list"),
)
_TAX_CODES: Final = (PostingCode.SAVINGS_TAX, PostingCode.SURPLUS_TAX, PostingCode.CHARGE_TAX)


@dataclass(slots=True)
class Taxes:
    """The taxed interest of a member, and each kind of tax."""

    interest: int = 0
    on_interest: int = 0
    on_surplus: int = 0
    on_charges: int = 0

    @property
    def total(self) -> int:
        """Return all tax."""
        return self.on_interest + self.on_surplus + self.on_charges


def tabulate_tax(source: Source) -> Table:
    """Return the tax of each member in the days. The column `tax` is what was withheld from income."""
    sums = {}
    for member, one in sum_taxes(source).items():
        withheld = one.on_interest + one.on_surplus
        cells = (one.interest, one.on_interest, one.on_surplus, withheld, one.on_charges, one.total)
        sums[member] = Counter(dict(enumerate(cells)))
    return tabulate_sums(source, source.place.tr("Tax kept back"), _COLUMNS, sums)


def sum_taxes(source: Source) -> dict[int, Taxes]:
    """Add up the tax of the days by member."""
    found, saver_of = defaultdict[int, Taxes](Taxes), make_saver_finder(source)

    def find_member(account: bytes) -> int:
        owner = owner_of(account)
        return saver_of(account) if owner == savings.ADDRESS_OF else source.member_of.get(owner, NOBODY)

    for member, gross, tax in _walk_interest(source, find_member):
        found[member].interest += gross
        found[member].on_interest += tax
    accounts = [general_key(Chart.TAX_PAYABLE, source.asset, sub) for sub in (0, *TaxKind.words())]
    for account in (*accounts, _refunds_key(source)):
        for posting in _walk_period(source, account):
            amount = posting.amount if posting.is_credit else -posting.amount
            if posting.code == PostingCode.SURPLUS_TAX and owner_of(posting.contra) == surplus.ADDRESS_OF:
                found[surplus.read_member(posting.ref)].on_surplus += amount
            elif posting.code == PostingCode.CHARGE_TAX:
                found[find_member(posting.contra)].on_charges += amount
            elif posting.code == PostingCode.SAVINGS_TAX and not posting.is_credit:
                found[find_member(posting.contra)].on_interest += amount
    return found


def sum_other_entries(source: Source) -> int:
    """Add up what has moved account 2090 in the days apart from the list, such as tax that was paid over."""
    books, asset, first, last = source.books, source.asset, source.first_day, source.last_day
    other = (
        books.sum_late(asset, first - 1)[Chart.TAX_PAYABLE] - books.sum_late(asset, last)[Chart.TAX_PAYABLE]
    )
    for name in source.walk_accounts(Chart.TAX_PAYABLE):
        other += sum(one.signed for one in source.walk_days(name.key, first, last)) - _sum_tax(
            source, name.key
        )
    return other + _sum_tax(source, _refunds_key(source))


def _sum_tax(source: Source, account: bytes) -> int:
    return sum(one.signed for one in _walk_period(source, account) if one.code in _TAX_CODES)


def _refunds_key(source: Source) -> bytes:
    """Return the account from which tax is refunded once it has been paid over."""
    return general_key(Chart.OTHER_CLAIMS, source.asset)


def _walk_interest(source: Source, find_member: Callable[[bytes], int]) -> Iterator[tuple[int, int, int]]:
    """Yield member, interest and tax of each crediting with tax: the leg after the tax names the account."""
    for key, product in savings.PRODUCTS.scan(source.books.view):
        owed = account_key(
            savings.ADDRESS_OF, Chart.INTEREST_PAYABLE, source.asset, *savings.PRODUCTS.parts(key)
        )
        for after, one in pairwise([None, *_walk_period(source, owed)]) if product.withholding_bp else ():
            if one is not None and one.code == PostingCode.SAVINGS_INTEREST_BACK:
                yield find_member(one.contra), -one.amount, 0
            elif one is not None and one.code == PostingCode.SAVINGS_TAX:
                if after is not None and (after.code, after.height) == (
                    PostingCode.SAVINGS_INTEREST,
                    one.height,
                ):
                    yield find_member(after.contra), after.amount + one.amount, one.amount
                else:
                    yield NOBODY, one.amount, one.amount


def _walk_period(source: Source, account: bytes) -> Iterator[Posting]:
    """Walk the postings that count for the days, newest first. A late one counts on its year's last day."""
    books, first, last = source.books, source.first_day, source.last_day
    calendar = get_calendar(books.view)
    for posting in source.walk_days(account, first, books.last_day):
        day, dated = (
            books.day_of(posting.time),
            DATED_ROWS.get(books.view, DATED_ROWS.key(account, posting.sequence)),
        )
        if dated is not None and not dated.is_year_closed:
            day = min(day, calendar.compute_last_day(calendar.compute_year(dated.value_day)))
        if first <= day <= last:
            yield posting
