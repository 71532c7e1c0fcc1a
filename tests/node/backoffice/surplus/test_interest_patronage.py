"""Whose patronage the interest on a loan is, and in which year."""

from node.backoffice.surplus.balances import Year
from node.backoffice.surplus.measures import Measures, Row
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.lending.year_end import RETURNED_INTEREST
from protocol.contracts.surplus.records import Measure, Source
from tests.protocol.contracts.bank.banked import banked, import_rows, row
from tests.protocol.contracts.loan_coop import day_of, go_to, offer_product
from tests.protocol.contracts.loan_history.usual_loan import bounce, lend, stored, transfer
from tests.protocol.contracts.settlement.leavers import borrow, save, set_balance
from tests.protocol.founded import c

INTEREST = Measure(Source.LOAN_INTEREST)


class Journal:
    def __init__(self, coop):
        self._rows = coop.journal

    def walk(self, prefix):
        for account, rows in self._rows.items():
            if account.startswith(prefix):
                yield account, [Row.decode(one.raw, one.sequence) for one in rows]


def count(coop, who, year, is_dated=True):
    measures = Measures(Journal(coop), coop.state, Year(day_of(f"{year}-01-01"), 3 * 3_600, is_dated), 1)
    return measures.count([INTEREST])[INTEREST][coop.number[who]]


def test_decembers_instalment_counts_for_its_year_when_it_is_posted_in_january():
    coop = banked()
    product, ada = offer_product(coop), coop.members[20]
    go_to(coop, "2026-11-15")
    loan = borrow(coop, ada, 120_000_00, product, 12)
    set_balance(coop, ada, 0)
    go_to(coop, "2027-01-05")
    import_rows(coop, [row(coop, 11_200_00, Target(TargetKind.LOAN, loan), day_of("2026-12-15"))])
    assert (count(coop, ada, 2026), count(coop, ada, 2027)) == (1_200_00, 0)
    assert count(coop, ada, 2026, is_dated=False) == 0


def test_interest_that_a_guarantor_paid_is_nobodys_patronage():
    coop = banked()
    product, (ada, bo) = offer_product(coop), coop.members[20:22]
    go_to(coop, "2026-06-15")
    borrow(coop, ada, 30_000_00, product, 3, [(bo, save(coop, bo, 40_000_00, 1), 40_000_00)])
    set_balance(coop, ada, 0)
    go_to(coop, "2026-10-19")
    assert count(coop, ada, 2026, is_dated=False) == 300_00 + 200_00 + 100_00
    assert count(coop, ada, 2026) == count(coop, bo, 2026) == 0


def count_years(coop):
    return count(coop, coop.ada, 2026), count(coop, coop.ada, 2027)


def test_decembers_interest_counts_for_its_year_if_januarys_was_posted_first():
    coop = lend("2026-10-15")
    transfer(coop, 11_200_00, "2026-11-15")
    transfer(coop, 11_000_00, "2027-01-15")
    transfer(coop, 11_100_00, "2026-12-15", posted="2027-01-20")
    assert count_years(coop) == (1_200_00 + 1_100_00, 1_000_00)


def test_januarys_interest_counts_for_its_year_however_late_its_advance_is_posted():
    coop = lend("2026-12-03")
    transfer(coop, 11_200_00, "2026-12-30", posted="2027-01-05")
    assert count_years(coop) == (0, 1_200_00)


def test_a_payment_that_bounces_in_january_leaves_the_year_in_which_it_counted():
    coop = lend("2026-10-15")
    transfer(coop, 11_200_00, "2026-11-15")
    bounce(coop, transfer(coop, 11_100_00, "2026-12-15"), "2027-01-05")
    assert count_years(coop) == (1_200_00, 0)


def test_interest_that_goes_back_to_a_guarantor_in_january_was_never_the_borrowers():
    in_time, late = lend("2026-08-15"), lend("2026-08-15")
    transfer(in_time, 46_000_00, "2026-12-16")
    go_to(in_time, "2027-01-05")
    transfer(late, 46_000_00, "2026-12-16", posted="2027-01-05")
    assert stored(late, RETURNED_INTEREST), "the guarantor had paid in December"
    assert count_years(late) == count_years(in_time) == (1_200_00 + 1_100_00 + 1_000_00 + 900_00, 0)


def test_a_payment_that_is_posted_after_the_closing_counts_for_the_next_year():
    coop = lend("2026-11-15")
    go_to(coop, "2027-01-04")
    import_rows(coop, [], last_day=coop.today - 1)
    coop.checked(coop.directors[-1], c("treasury.close_year", 1, 2026))
    transfer(coop, 11_200_00, "2026-12-15", posted="2027-01-05")
    assert count_years(coop) == (0, 1_200_00)
