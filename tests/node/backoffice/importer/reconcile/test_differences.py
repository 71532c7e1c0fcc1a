"""Two sets of balances: who is who, and what differs."""

from collections import Counter
from datetime import date

from node.backoffice.importer.reconcile.balances import Balances, Item, LoanBalances, collect_old
from node.backoffice.importer.reconcile.differences import Numbers, Total, list_differences, sum_totals
from node.backoffice.importer.source_data import (
    ImportOptions,
    OldAccount,
    OldDeposit,
    OldLoan,
    OldMember,
    OldRow,
    OldStanding,
)

DAY, LATER = date(2040, 3, 1), date(2040, 3, 2)


def owns(**amounts):
    return Counter({(Item(item), ""): amount for item, amount in amounts.items()})


def loan(member, granted, start=DAY):
    return LoanBalances(member, start, granted, owns(principal=granted))


def differ(old=None, chain=None, old_loans=None, chain_loans=None, members=None, loans=None):
    found = list_differences(
        Balances(old or {}, old_loans or {}, Counter()),
        Balances(chain or {}, chain_loans or {}, owns(cash=5)),
        Numbers(members or {}, loans or {}),
    )
    return [(one.number, one.item, one.old, one.chain) for one in found]


def test_an_export_gives_what_is_due_on_its_day_and_leaves_out_what_is_closed():
    deposits = (OldDeposit("Book", 5, interest=9), OldDeposit("Book", 6))
    members = [
        OldMember("1", "A", DAY, shares=2, share_instalment=30, deposits=deposits),
        OldMember("2", "B", DAY, OldStanding.CLOSED),
    ]
    rows = (OldRow(DAY, 100, 10, 40, 3), OldRow(LATER, 100, 8))
    loans = [
        OldLoan("L1", "1", "Normal", 500, DAY, None, rows, penalties=2),
        OldLoan("L2", "1", "Normal", 500, DAY, None, rows, is_charged_off=True),
        OldLoan("L3", "1", "Normal", 500, DAY, None, ()),
    ]
    accounts = [OldAccount("1", "Till", 1020, 4), OldAccount("2", "Safe", 1020, 5)]
    found = collect_old(ImportOptions(DAY, "KES", 2, 100), members, loans, accounts)
    assert found.members == {"1": owns(shares=230) + Counter({(Item.SAVINGS, "Book"): 11})}
    assert {number: one.amounts for number, one in found.loans.items()} == {
        "L1": owns(principal=160, interest=7, penalties=2),
        "L2": owns(charged_off=167),
    }
    assert found.cash == owns(cash=9)


def test_differences_that_cancel_in_the_totals_are_found():
    old = Balances({"A": owns(shares=5), "B": owns(shares=7)}, {}, owns(cash=3, bank=0))
    chain = Balances({1: owns(shares=7), 2: owns(shares=5)}, {}, owns(cash=2, bank=0))
    found = list_differences(old, chain, Numbers({"A": 1, "B": 2}, {}))
    assert [(one.number, one.amount) for one in found] == [("A", -2), ("B", 2), ("", 1)]
    assert sum_totals(old, chain) == {Item.SHARES: Total(12, 12), Item.CASH: Total(3, 2)}


def test_a_new_member_is_paired_by_digits_only_when_that_is_plain():
    assert differ({"M-0051": owns(shares=5)}, {51: owns(shares=5)}) == []
    assert differ({"M-0051": owns()}, {52: owns()}) == [
        ("M-0051", "shares", 0, None),
        ("#52", "shares", None, 0),
    ]
    assert len(differ({"A51": owns(shares=5), "B51": owns(shares=5)}, {51: owns(shares=5)})) == 3
    taken = differ({"X": owns(shares=5), "51": owns(shares=5)}, {51: owns(shares=5)}, members={"X": 51})
    assert taken == [("51", "shares", 5, None)]


def test_a_known_member_or_loan_may_be_left_out_only_when_nothing_is_left():
    assert differ({"A": owns()}, {2: owns(free=0)}, members={"A": 1, "B": 2}, loans={"L": 1}) == []
    assert differ({}, {2: owns(free=4)}, members={"B": 2}) == [("B", "free", None, 4)]
    assert differ(old_loans={"L": loan("A", 9)}, loans={"L": 1}) == [("L", "principal", 9, 0)]


def test_new_loans_are_paired_by_their_terms_then_as_the_only_ones_of_a_member():
    old = {"X": loan("A", 100), "Y": loan("A", 200), "Z": loan("B", 300)}
    chain = {7: loan(1, 200), 8: loan(1, 101, LATER), 9: loan(3, 300)}
    assert differ(old_loans=old, chain_loans=chain, members={"A": 1, "B": 2}) == [
        ("X", "principal", 100, 101),
        ("Z", "principal", 300, None),
        ("#9", "principal", None, 300),
    ]


def test_the_work_grows_as_the_members_do():
    def count_comparisons(size):
        compared = 0

        class Number(int):
            __hash__ = int.__hash__

            def __eq__(self, other):
                nonlocal compared
                compared += 1
                return int(self) == other

        old, chain = {f"M{n}": owns(shares=n) for n in range(size)}, {Number(n): owns() for n in range(size)}
        old_loans = {f"L{n}": loan(f"M{n}", 5) for n in range(size)}
        chain_loans = {Number(n): loan(Number(n), 6) for n in range(size)}
        assert len(differ(old, chain, old_loans, chain_loans)) == 2 * size - 1
        return compared

    assert 0 < count_comparisons(2_000) <= 11 * count_comparisons(200)
