"""Every list adds up to its account on every day, and a closed year never changes."""

import tempfile
from contextlib import closing
from pathlib import Path

from node.backoffice.accounting.control_accounts import compare_on
from node.backoffice.accounting.member_lists import tabulate_balances
from node.backoffice.accounting.source import Options, open_source
from node.backoffice.accounting.year_results import tabulate_balance_sheet
from node.backoffice.loans.loan_book import read_loan_book
from node.common.journal.model import IN_ENGLISH, Days
from tests.histories.properties.office import YEAR_END, Payment
from tests.histories.properties.twins import LAST_DAY, Twin, draw_payments
from tests.histories.world import Finding
from tests.protocol.founded import c


def check_lists(random, terms):
    with tempfile.TemporaryDirectory() as folder:
        office = Twin(terms, Path(folder, "store"))
        with closing(office.coop.chain.store) as store:
            _check(office, store, random, Path(folder))


def _check(office, store, random, home):
    coop, (*payments, bounced) = office.coop, draw_payments(random, office.first_day)
    office.play(payments, bounced, random.choice((2, 7, 30)), random.choice((3, 12)))
    office.reconcile(LAST_DAY)
    _compare(store, random.randrange(office.first_day, YEAR_END), YEAR_END, YEAR_END + 3, coop.today)
    coop.checked(coop.directors[-1], c("treasury.close_year", 1, 2026))
    closed = _read_year(office, store, home)
    office.enter(Payment(YEAR_END - 9, "statement", random.choice(("LOAN", "SAVINGS")), 5_000_00))
    for payment in [one for one in payments if one.channel != "counter"][:2]:
        office.reverse(payment)
    office.go_to(coop.today + 2)
    office.reconcile(coop.today)
    if (now := _read_year(office, store, home)) != closed:
        raise Finding(
            "a closed year changes", [(old, new) for old, new in zip(closed, now, strict=True) if old != new]
        )
    _compare(store, coop.today)


def _compare(store, *days):
    for day in days:
        if wrong := [one for one in compare_on(store, day) if one.difference]:
            raise Finding("a list does not add up to its account", day - YEAR_END, wrong)


def _read_year(office, store, home):
    with open_source(store, IN_ENGLISH, lambda _: Days(None, YEAR_END), Options(home)) as source:
        return (
            {account: balance for account, balance in office.read_year().items() if balance},
            read_loan_book(source.books, 1, YEAR_END),
            list(tabulate_balances(source).rows),
            list(tabulate_balance_sheet(source).rows),
        )
