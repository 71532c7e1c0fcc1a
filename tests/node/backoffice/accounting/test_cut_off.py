"""A SACCO imports its books as of 31 October, and posts each month's bank statement in the next month."""

import csv
import io
import xml.etree.ElementTree as ET
from collections import Counter
from datetime import date, datetime
from decimal import Decimal

import msgspec
import pytest
from beancount import loader

from node.backoffice.accounting.source import Options
from node.backoffice.annual_report.proofs import Proofs, render_report
from node.backoffice.annual_report.publish import write_annual_report
from node.backoffice.surplus.allocation import compute_list
from node.backoffice.surplus.balances import Year
from node.backoffice.surplus.import_notes import list_import_notes
from node.backoffice.surplus.verify import check_part
from node.cli.operator.export import write_books
from node.common.config import Config
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.open_book import Reserved, Span
from protocol.contracts.shares.take_over import take_over as take_over_shares
from protocol.contracts.surplus import plans
from protocol.contracts.surplus.records import Line, Measure, Sample, Source, Terms
from protocol.contracts.treasury.account_names import take_over_name
from protocol.contracts.treasury.take_over import take_over_account
from protocol.vm.program import acted_by
from protocol.vm.view import View
from tests.node.backoffice.accounting.test_forms import NAMESPACE
from tests.node.busy_books import confirm_plan
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.protocol.contracts.bank.banked import import_rows, link, reversal_of, row
from tests.protocol.contracts.opening_world import OldBook, deposit, member
from tests.protocol.founded import DAY, DOC, STAFF, c
from tests.protocol.ledger_world import person

OFFICES = {**STAFF, "treasurer": ["t1", "t2"]}


def day(text):
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


class Imported(StoredCoop):
    """Ada (1) has been a member since 2012 and Bo (2) since 10 July. Each brings 2,500.00 in shares."""

    def __init__(self, home, cut_over):
        self.config, self.cut_over = Config(home), day(cut_over)
        begins = datetime.fromisoformat(f"{cut_over}T06:00:00+03:00")
        super().__init__(
            self.config.store_path, members=3, board=3, offices=OFFICES, officers="anybody", begins=begins
        )
        self.bookkeeper, self.treasurers = person("t1"), [person("t2")]

    def join(self, one):
        if not self.number:
            self.run(seconds=2 * DAY)
            self._import()
        super().join(one)

    def _import(self):
        calls = (
            member(1, person("ada")),
            member(2, person("bo"), joined=day("2026-07-10")),
            *[take_over_shares.instruction(number, 1, 5, 0, day("2026-07-10")) for number in (1, 2)],
            deposit(1, 1, 10_000_00),
            take_over_name.instruction(5020, 118, "Salaries"),
            take_over_account.instruction(5020, 118, 96_000_00),
            take_over_account.instruction(4090, 0, -500_000_00),
            take_over_account.instruction(1410, 0, 419_000_00),
        )
        totals = {1410: 419_000_00, 2020: -10_000_00, 3010: -5_000_00, 4090: -500_000_00, 5020: 96_000_00}
        book = OldBook(calls, totals=totals, reserved=Reserved(Span(1, 2), Span(1, 1), Span()))
        assert self.by_founders(acted_by(0, book.begin(self.cut_over, self.time + DAY))) == 0
        self.do(self.till, acted_by(0, book.put(0)))
        self.do(self.till, c("opening.finish", 1))

    def resolve(self, *calls):
        return 0, self.by_founders(*calls)

    def go_to(self, text):
        self.wait((day(text) - self.today) * DAY)

    def line(self, when, shillings, kind, *numbers):
        return row(self, shillings * 100, Target(kind, *numbers), day(when))

    def export(self, form, report, first="", last="", **options):
        options = Options(self.config.home, find_name=lambda _: "", **options)
        return write_books(self.chain.store, form, first, last, report, options).content

    def table(self, *asked, **options):
        return list(csv.DictReader(io.StringIO(self.export("csv", *asked, **options))))

    def list_points(self, source, sample, is_dated=True):
        """Return the points of Ada and Bo in shillings."""
        terms = Terms(1, 2026, (Line("Dividend", Measure(source, 1, sample), rate_ppm=50_000),))
        rows = compute_list(self.chain.store, terms, Year(day("2026-01-01"), 3 * 3_600, is_dated)).rows
        return [one.points / 100 for one in rows if one.member <= 2]


def post_statements(coop):
    link(coop)
    coop.go_to("2026-12-07")
    cheque = coop.line("2026-11-10", 5_000, TargetKind.SHARES, 2)
    import_rows(coop, [cheque, coop.line("2026-11-20", 1_000, TargetKind.SHARES, 1)])
    coop.go_to("2027-01-05")
    december = [
        reversal_of(coop, cheque, day=day("2026-12-09")),
        coop.line("2026-12-15", 500, TargetKind.SHARES, 1),
        coop.line("2026-12-18", -18_000, TargetKind.GENERAL, 5020, 118),
        coop.line("2026-12-22", 20_000, TargetKind.SAVINGS, 1),
        coop.line("2026-12-28", 25_000, TargetKind.MEMBER, 2),
    ]
    import_rows(coop, december, last_day=day("2026-12-31"))
    coop.go_to("2027-01-11")


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    coop = Imported(tmp_path_factory.mktemp("node"), "2026-10-31")
    post_statements(coop)
    audit = c("treasury.book_dated", 1, (5020, 0, None), (2110, 0, None), 49_000_00, DOC, day("2026-12-31"))
    coop.do(person("t2"), c("treasury.approve_booking", coop.do(person("t1"), audit)))
    assert coop.by_founders(c("treasury.close_year", 1, 2026)) == 0
    coop.chain.store.close()
    return coop


@pytest.fixture
def coop(founded, tmp_path):
    made = founded.copy_to(tmp_path / "store")
    yield made
    made.chain.store.close()


def sum_by_class(pairs):
    sums = Counter()
    for class_, amount in pairs:
        sums[class_] += Decimal(amount)
    return {class_: amount for class_, amount in sums.items() if amount}


def read_ledger(coop, first, last, edge):
    rows = coop.table("ledger", first, last)
    return sum_by_class((one["class"], one["balance"]) for one in rows if one["description"] == edge)


def read_trial_balance(coop):
    return sum_by_class((one["class"], one["closing"]) for one in coop.table("trial-balance", year=2026))


def test_decembers_statement_is_in_the_trial_balance_the_ledger_and_the_member_balances(coop):
    trial = read_trial_balance(coop)
    assert (trial["5020"], trial["2110"]) == (96_000 + 18_000 + 49_000, -49_000)
    assert read_ledger(coop, "2026-01-01", "2026-12-31", "closing balance") == trial
    assert read_ledger(coop, "2027-01-01", "2027-01-07", "opening balance") == trial
    ada, bo, *_, total = coop.table("balances", year=2026)
    assert (ada["shares"], bo["shares"], bo["free_balance"]) == ("4000.00", "2500.00", "25000.00")
    assert Decimal(total["savings"]) == -trial["2020"] >= 30_000


def test_the_journal_adjusts_on_the_last_day_and_reverses_on_the_day_of_posting(coop):
    rows = [one for one in coop.table("journal") if "/2110/" in one["debit"] + one["credit"]]
    assert [(one["date"], "/2110/" in one["credit"], one["amount"]) for one in rows] == [
        ("2026-12-31", True, "49000.00"),
        ("2027-01-11", True, "49000.00"),
        ("2027-01-11", False, "49000.00"),
    ]


@pytest.mark.parametrize("days", [("", ""), ("2026-01-01", "2026-12-31"), ("2027-01-03", "2027-01-07")])
def test_beancount_and_saft_end_with_the_balances_of_the_ledger(coop, days):
    assert loader.load_string(coop.export("beancount", "ledger", *days))[1] == []
    root = ET.fromstring(coop.export("saf-t", "ledger", *days))

    def read(tag, path):
        return [
            (one.findtext("AccountID", "", NAMESPACE), sign + one.findtext(path.format(side), "0", NAMESPACE))
            for one in root.iterfind(f".//{tag}", NAMESPACE)
            for sign, side in (("", "Debit"), ("-", "Credit"))
        ]

    added = sum_by_class(read("Account", "Opening{}Balance") + read("Line", "{}Amount/Amount"))
    assert (
        added
        == sum_by_class(read("Account", "Closing{}Balance"))
        == read_ledger(coop, *days, "closing balance")
    )


def test_the_statements_have_headings_named_accounts_and_totals(coop):
    results = {one["name"]: one["amount"] for one in coop.table("results", year=2026, headings=True)}
    assert results["Income"] == results["Expenses"] == ""
    assert (results["of it: Salaries"], results["of it: not in a named account"]) == ("114000.00", "49000.00")
    sheet = {one["name"]: one["amount"] for one in coop.table("balance-sheet", year=2026, headings=True)}
    assert sheet["Total assets"] == sheet["Total liabilities and equity"]
    assert sheet["result of the year"] == results["Net surplus or loss"]
    assert "of it: Salaries" not in [one["name"] for one in coop.table("results", year=2027)]
    assert coop.export("xlsx", "results", "", "2026-11-30", headings=True)


def test_a_month_lists_what_was_posted_later_and_the_year_leaves_nothing_out(coop):
    november = {one["class"]: one["posted_later"] for one in coop.table("posted-later", "", "2026-11-30")}
    assert (november["1010"], november["3010"], november[""]) == ("6000.00", "-1000.00", "0.00")
    assert [one["name"] for one in coop.table("posted-later", year=2026)] == ["total"]


def test_the_annual_report_proves_its_figures_with_the_cut_off(coop, tmp_path):
    written = write_annual_report(
        coop.config, 2026, tmp_path / "report.html", "", language="en", is_private=True
    )
    proofs = msgspec.json.decode(written.proofs_file.read_bytes(), type=Proofs)
    sheet, _ = render_report(proofs, coop.genesis, coop.chain.store.header(written.height))
    shown = {one.label: one.cells[0] for section in sheet.sections for one in section.rows if one.cells}
    assert (shown["Bills"], shown["Members' shares"]) == ("49,000.00", "14,000.00")


def test_the_first_dividend_covers_the_whole_year_by_value_dates_without_the_bounced_cheque(coop):
    assert coop.list_points(Source.SHARES, Sample.MONTH_END) == [12 * 2_500 + 2 * 1_000 + 500, 6 * 2_500]
    daily = [365 * 2_500 + 42 * 1_000 + 17 * 500, 175 * 2_500]
    assert coop.list_points(Source.SHARES, Sample.DAILY) == daily
    assert coop.list_points(Source.SHARES, Sample.LOWEST_OF_MONTH) == [12 * 2_500 + 1_000, 5 * 2_500]
    by_posting_day = coop.list_points(Source.SAVINGS, Sample.DAILY, is_dated=False)[0]
    assert coop.list_points(Source.SAVINGS, Sample.DAILY) == [
        pytest.approx(by_posting_day + 305 * 10_000 + 10 * 20_000, abs=0.001)
    ]
    import_rows(coop, [coop.line("2026-12-30", 1_500, TargetKind.SHARES, 1)], last_day=coop.today)
    assert coop.list_points(Source.SHARES, Sample.DAILY) == daily, "the year is closed"


def test_a_plan_from_before_the_rule_keeps_the_days_of_posting(coop):
    assert coop.list_points(Source.SHARES, Sample.MONTH_END, is_dated=False) == [6_000, 10_000]


def test_the_preview_says_which_lines_cover_the_whole_year(coop):
    lines = (
        Line("Dividend", Measure(Source.SHARES, 1, Sample.DAILY)),
        Line("Refund", Measure(Source.LOAN_INTEREST)),
    )
    whole, partial = list_import_notes(
        View(coop.state), Terms(1, 2026, lines), Year(day("2026-01-01"), 0, True)
    )
    assert "from the start of the year" in whole.render("en") and "only part" in partial.render("en")


def test_a_member_verifies_a_dividend_that_goes_by_value_dates(founded, tmp_path, monkeypatch):
    line = Line("Dividend", Measure(Source.SHARES, 1, Sample.MONTH_END), rate_ppm=48_000)
    for town in open_town(founded, tmp_path, monkeypatch):
        assert town.coop.by_founders(acted_by(0, plans.plan.instruction(Terms(1, 2026, (line,))))) == 0
        town.gateway.service.lists = tmp_path / "lists"
        confirm_plan(town.coop, tmp_path / "lists", 1)
        client, ada = town.sign_in("ada"), person("ada").address
        part = client.call("surplus_getPart", address=town.address("ada"))
        checked = check_part(client, town.open_home("ada"), ada, part)
        assert ([one.gross for one in checked.rows], checked.unchecked) == ([130_00], ())


def test_books_of_the_years_last_day_that_are_imported_in_january_count_for_that_year(tmp_path):
    coop = Imported(tmp_path, "2026-12-31")
    assert coop.list_points(Source.SHARES, Sample.DAILY) == [365 * 2_500, 175 * 2_500]
    assert coop.list_points(Source.SAVINGS, Sample.MONTH_END) == [12 * 10_000]
    assert coop.table("balances", year=2026)[0]["savings"] == "10000.00"
    assert read_ledger(coop, "2026-01-01", "2026-12-31", "closing balance") == read_trial_balance(coop)
    coop.chain.store.close()


def test_what_was_posted_late_before_the_upgrade_is_adjusted_by_its_class(tmp_path):
    begins = datetime.fromisoformat("2026-12-20T06:00:00+03:00")
    coop = StoredCoop(
        tmp_path / "store", members=5, board=3, offices=OFFICES, officers="anybody", begins=begins, form=2
    )
    coop.elect("board", coop.directors)
    coop.wait(15 * DAY)
    bill = c("treasury.book", 1, (5020, 0, None), (2110, 0, None), 600_00, DOC, 2026)
    coop.do(person("t2"), c("treasury.approve_booking", coop.do(person("t1"), bill)))

    def list_expenses():
        text = write_books(coop.chain.store, "csv", "", "2026-12-31", "ledger").content
        return [
            one["debit"]
            for one in csv.DictReader(io.StringIO(text))
            if one["class"] == "5020" and one["debit"]
        ]

    assert list_expenses() == []
    coop.adopt_newest()
    assert list_expenses() == ["600.00"]
    coop.chain.store.close()
