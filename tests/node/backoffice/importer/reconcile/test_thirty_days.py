"""A month of both systems on a moved clock: planted differences are found on their days, and no others."""

import csv
from collections import Counter
from datetime import date, timedelta
from fractions import Fraction
from pathlib import Path

import pytest

from node.backoffice.importer.parsing.reader import read_books
from tests.node.backoffice.importer.founder_machine import Office
from tests.node.backoffice.importer.generated_records import CUT_OVER, GIVEN
from tests.node.backoffice.importer.imported_coop import local_chain
from tests.node.backoffice.importer.test_activation import print_codes

SAVINGS, DUE = "Regular Savings", (date(2026, 12, 15), date(2027, 1, 15))


def dec(day):
    return date(2026, 11, 30) + timedelta(day)


def money(minor):
    return f"{minor // 100}.{minor % 100:02}"


def write_tables(folder, tables):
    folder.mkdir(parents=True, exist_ok=True)
    for name, rows in tables.items():
        with (folder / f"{name}.csv").open("w", newline="") as file:
            csv.writer(file).writerows(rows)


class OldSystem:
    """Keeps its books by its own arithmetic: 4 % on each day's savings, 0.05 % a day on what is late."""

    def __init__(self):
        self.shares = {f"M-{number:04}": 5 for number in (1, 2, 3)}
        self.savings = Counter(dict.fromkeys(self.shares, 1_000_000))
        self.earned, self.penalties, self.cash, self.miscounted = Counter(), Counter(), 5_000_000, 0
        self.rows = {loan: [[DUE[0], 100_000, 2_000], [DUE[1], 100_000, 1_000]] for loan in ("LN/1", "LN/2")}

    def begin(self, day):
        for member, balance in self.savings.items() if day > dec(1) else ():  # November is credited
            self.earned[member] += Fraction(balance * 4, 100 * 365)
        if day.day == 1:
            self.credit()
        for loan, ((due, principal, _), *_) in self.rows.items():
            self.penalties[loan] += principal * 5 // 10_000 if (day - due).days > 4 else 0

    def credit(self):
        for member, earned in self.earned.items():
            self.savings[member] += round(earned)
            self.earned[member] -= round(earned)

    def take(self, member, amount):
        self.savings[member] += amount
        self.cash += amount

    def collect(self, loan):
        _, principal, interest = self.rows[loan].pop(0)
        paid = principal + interest + self.penalties.pop(loan)
        self.cash += paid
        return paid

    def export(self, folder, day):
        owed = {
            loan: (
                sum(row[1] for row in rows),
                sum(row[2] for row in rows if row[0] <= day),
                self.penalties[loan],
            )
            for loan, rows in self.rows.items()
        }
        principal, interest, penalties = map(sum, zip(*owed.values(), strict=True))
        accounts = {
            "Cash in hand": self.cash,
            "Loans to members": principal,
            "Interest receivable": interest,
            "Penalties receivable": penalties,
            "Members savings": -self.savings.total() - self.miscounted,
            "Share capital": -sum(self.shares.values()) * GIVEN.share_par,
        }
        accounts["Retained earnings"] = -sum(accounts.values())
        tables = {
            "members": [
                ["Member No", "Name", "Date joined", "No of shares", SAVINGS],
                *[
                    [one, f"Zawadi {one[-1]}", "2012-05-17", count, money(self.savings[one])]
                    for one, count in self.shares.items()
                ],
            ],
            "loans": [
                [
                    "Loan No",
                    "Member No",
                    "Loan type",
                    "Amount granted",
                    "Date granted",
                    "Principal balance",
                    "Interest due",
                    "Penalties",
                ],
                *[
                    [one, f"M-000{one[-1]}", "Normal Loan", "3000.00", "2026-10-15", *map(money, owed[one])]
                    for one in owed
                ],
            ],
            "schedule": [
                ["Loan No", "Due date", "Principal", "Interest"],
                *[
                    [one, due, *map(money, amounts)]
                    for one, rows in self.rows.items()
                    for due, *amounts in rows
                ],
            ],
            "trial balance": [
                [f"Trial balance as at {day}"],
                ["Account name", "Debit", "Credit"],
                *[[name, money(max(amount, 0)), money(max(-amount, 0))] for name, amount in accounts.items()],
            ],
        }
        write_tables(folder, tables)


class Both:
    """The counter of a co-op that enters each movement twice."""

    def __init__(self, office, old):
        self.office, self.old, self.codes, self.slips = office, old, print_codes(office), 0

    def take_cash(self, member, amount, options=""):
        """Enter cash that a member has brought on the chain."""
        self.slips += 1
        address = self.office.home.format_address(self.office.chain.book.members[member - 1].address)
        self.office.ok(f"--as wema -y cash in {address} {money(amount)} R-{self.slips} {options}")

    def enter(self, member, amount, call):
        self.take_cash(member, amount)
        self.office.ok(f"--as wema -y teller call '{call}'", self.codes[member].encode())

    def deposit(self, member, amount):
        self.enter(member, amount, f"savings.deposit {member} {money(amount)}")

    def repay(self, member, amount):
        self.take_cash(member, amount, f"--loan {member}={money(amount)}")

    def compare(self, day, options=""):
        return self.office.books(f"compare books --export exports/{day} {options}")


@pytest.fixture
def both(tmp_path, monkeypatch):
    old = OldSystem()
    old.export(tmp_path / "books", CUT_OVER)
    with local_chain(tmp_path, GIVEN) as chain, monkeypatch.context() as patch:
        office, reading = Office(chain, tmp_path, patch), read_books(tmp_path / "books", GIVEN)
        assert reading.books, (reading.problems, reading.questions)
        chain.move_in(tmp_path / "books", reading.books)
        yield Both(office, old)


def list_found(report):
    return {(one["number"], one["item"], one["amount"], one["since"]) for one in report["differences"]}


def work(both, day):
    old = both.old
    match day:
        case 2 | 25:
            old.take("M-0001", 70_000)
            both.deposit(1, 70_000)
        case 4:  # forgotten on the chain for two days, at the price of their interest
            old.take("M-0003", 100_000)
        case 6:
            both.deposit(3, 100_000)
        case 8:  # entered for the wrong member: no total shows it
            old.shares["M-0001"] += 1
            old.cash += 50_000
            both.take_cash(2, 50_000, "--shares 500")  # Unnamed cash would pay the coming instalment.
        case 9:
            old.shares.update({"M-0001": 5, "M-0002": 6})
        case 11 | 12:  # a newcomer in the old system alone, who is struck out again
            old.shares = dict(list(old.shares.items())[:3]) | ({"M-0004": 0} if day == 11 else {})
        case 13 | 14:
            old.miscounted = 900 * (day == 13)
        case 15:
            both.repay(1, old.collect("LN/1"))
        case 17 | 18:
            old.rows["LN/2"][0][2] += 1 if day == 17 else -1
        case 21 | 22:
            old.penalties["LN/2"] += 300 if day == 21 else -300
            if day == 22:
                both.repay(2, old.collect("LN/2"))


def test_each_planted_difference_is_found_on_its_day_and_none_is_invented(both):
    forgotten = {("M-0003", "savings", 100_000, "2026-12-04"), ("", "cash", 100_000, "2026-12-04")}
    planted = {
        4: forgotten,
        5: forgotten,
        8: {("M-0001", "shares", 50_000, "2026-12-08"), ("M-0002", "shares", -50_000, "2026-12-08")},
        11: {("M-0004", "shares", 0, "2026-12-11")},
        17: {("LN/2", "interest", 1, "2026-12-17")},
        21: {("LN/2", "penalties", 300, "2026-12-21")},
        32: {("M-0003", "savings", 22, "2027-01-01")},
    }
    for number in range(1, 33):
        both.old.begin(dec(number))
        work(both, number)
        both.old.export(Path("exports", str(dec(number))), dec(number))
        both.office.chain.pass_days(1)
        if number != 7:
            report = both.compare(dec(number))
            assert list_found(report) == planted.get(number, set()), number
            assert (bool(report["faults"]), report["ready"]) == (number == 13, False), (number, report)
    assert report["missing"] == {"days": 0, "cleanDays": 10, "monthEnd": None, "crediting": None}
    assert (report["dayNumber"], report["skipped"]) == (31, ["2026-12-07"])

    head = both.office.chain.store.head()
    assert (
        both.compare(dec(32), "--accept M-0003")
        == both.compare(dec(32), "--accept M-0001 --by a --reason b")
        == "cli.usage"
    )
    report = both.compare(dec(32), "--accept m-0003 --by omari --reason '=two days late'")
    assert report["ready"] and report["repeated"] and both.compare(dec(32))["ready"]
    for language, verdict in (("en", "The previous system can be retired"), ("zh", "可以停用旧系统")):
        ran = both.office.coopd(f"--lang {language} import reconcile books --export exports/{dec(32)}")
        assert ran.code == 0 and verdict in ran.text and "omari" in ran.text and "0.22" in ran.text

    both.old.savings["M-0003"] -= 22
    both.old.export(Path("exports/early"), dec(31))  # as a system that credits on the last day of the month
    early = both.compare("early")
    assert early["clean"] and early["creditedEarly"] == [SAVINGS]

    late = both.compare(dec(7))
    assert (late["dayNumber"], late["skipped"], late["clean"]) == (7, [], True)
    rows = list(csv.DictReader(Path(late["file"]).read_text("utf-8-sig").splitlines()))
    assert [number for number, row in enumerate(rows, 1) if row["result"] != "clean"] == [
        4,
        5,
        8,
        11,
        13,
        17,
        21,
    ]
    assert both.office.chain.store.head() == head


def test_days_that_the_chain_does_not_have_and_an_empty_export_are_refused(both):
    for day, refusal in ((CUT_OVER, "compare.not_loaded"), (dec(2), "compare.day")):
        both.old.export(Path("exports", str(day)), day)
        assert both.compare(day) == refusal
    assert both.compare(dec(2), "--day 2026-12-01")["faults"]
    Path("exports/none").mkdir()
    assert both.compare("none", "--day 2026-12-01") == "compare.empty"


def test_a_new_member_with_two_numbers_is_paired_once(both):
    both.office.ok("--as wema -y cash in wema 2500 R-0")
    both.office.ok("--as wema -y apply")
    both.office.ok("--as wema -y join")
    both.old.shares["M-0009"], both.old.cash = 5, both.old.cash + 250_000
    both.old.begin(dec(1))
    both.old.export(Path("exports/1"), dec(1))
    shown = both.office.coopd("import reconcile books --export exports/1")
    assert (
        shown.code == 1
        and "only in the export" in shown.text
        and "#4" in shown.text
        and "--same" in shown.text
    )
    assert both.compare(1, "--same M-0009=3") == "cli.usage"
    assert list_found(both.compare(1, "--same M-0009=4")) == list_found(both.compare(1)) == set()


def test_small_differences_are_accepted_together_and_one_of_two_days_is_not_guessed(both):
    both.old.savings -= Counter({"M-0001": 111, "M-0002": 110, "M-0003": 110})
    both.old.export(Path("exports/1"), dec(1))
    report = both.compare(1, "--accept-up-to 1.10 --by omari --reason 'rounds down'")
    assert [(one["amount"], bool(one["accepted"])) for one in report["differences"]] == [
        (-111, False),
        (-110, True),
        (-110, True),
    ]
    both.old.export(Path("exports/2"), dec(2))
    Path("exports/2/trial balance.csv").rename("exports/1/tomorrow.csv")
    assert both.compare(1) == "cli.usage"
