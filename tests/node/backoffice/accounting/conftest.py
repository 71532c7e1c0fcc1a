"""Two years of a small co-op in a real store, with amounts that can be followed by hand."""

import csv
import io
from hashlib import sha256

import pytest

from node.backoffice.accounting.source import Options
from node.backoffice.founding.programs import call
from node.cli.operator.export import write_books
from node.cli.session import session
from node.cli.terminal import Terminal
from protocol.contracts.surplus.records import Line, Measure, Source, Terms
from tests.node.backoffice.surplus import year_chain
from tests.node.backoffice.surplus.year_chain import ASSET, CLERK, SHOP, TILL, YearChain, address_of
from tests.protocol.contracts import savings_world

BUDGET = 'year = 2026\n[income]\n4090 = "1,200.00"\n'
TAXED = 4


class TwoYears(YearChain):
    """2025 earns 800.00 and 2026 1,000.00 of other income; a plan of 2026 is paid in March 2027."""

    def __init__(self, folder):
        self.folder = folder
        taxed = savings_world.product((365_000,), name="taxed", posting_months=1, withholding_bp=1_000)
        keeper = call("assets.set_custodian", address_of(SHOP), ASSET, tolerance=0)
        super().__init__(folder / "store", "2025-01-06", more=(taxed, keeper))
        self.go_to("2025-03-01")
        self.book(1610, 4090, 80_000)
        self.own(1, "shares.buy", 1, 50_000)
        self.go_to("2026-01-20")
        self.do(CLERK, "treasury.close_year", ASSET, 2025)
        self.own(CLERK, "docs.register", sha256(BUDGET.encode()).digest(), "budget", 0)
        self.do(CLERK, "treasury.appropriate", 1, 30_000, False)
        self.do(CLERK, "treasury.allot", 1, "=Roof", 20_000, 2026, False, "", False)
        self.book(1610, 4090, 100_000)
        self.book(1510, 2110, 60_000)
        self.go_to("2026-06-01")
        self.own(2, "savings.open", TAXED, 100_000)
        self.own(1, "assets.transfer", address_of(2), ASSET, 1_234, b"=1+1\x07 <&>")
        self.do(
            TILL,
            "treasury.approve",
            self.do(CLERK, "treasury.request", 1, address_of(SHOP), 15_000, bytes(32)),
        )
        self.go_to("2026-07-01")
        self.own(2, "savings.close", 1)
        self.go_to("2026-11-01")
        self.borrow(3, 12_000)
        for day in ("2026-12-01", "2026-12-02", "2026-12-31", "2027-01-01", "2027-01-15"):
            self.go_to(day)
        self.book(1610, 4090, 700)
        self.go_to("2027-02-10")

    def end_the_year(self):
        self.book(5020, 2110, 4_000, year=2026)
        self.do(CLERK, "treasury.close_year", ASSET, 2026)
        self.note("hours", 2026, {1: 3, 3: 1})
        line = Line("By hours", Measure(Source.NOTED, name="hours"), pool=40_000, tax_bp=500, cost=True)
        number = self.plan(Terms(ASSET, 2026, (line,)))
        file = year_chain.confirm(self, self.folder, number)
        self.go_to("2027-03-01")
        self.commit_later(year_chain.vote_for(self, number) - self.now + 1)
        year_chain.pay(self, file, number)

    def export(self, form, report, first="", last="", **options):
        return write_books(self.store, form, first, last, report, Options(self.folder, **options)).content

    def table(self, report, first="", last="", **options):
        return list(csv.DictReader(io.StringIO(self.export("csv", report, first, last, **options))))


@pytest.fixture(autouse=True)
def terminal(monkeypatch):
    monkeypatch.setattr(session, "terminal", Terminal())
    return session.terminal


@pytest.fixture(scope="package")
def chain(tmp_path_factory):
    made = TwoYears(tmp_path_factory.mktemp("books"))
    made.end_the_year()
    yield made
    made.store.close()


@pytest.fixture
def unclosed(tmp_path):
    made = TwoYears(tmp_path)
    yield made
    made.store.close()


@pytest.fixture
def budget(tmp_path):
    (tmp_path / "budget.toml").write_text(BUDGET)
    return tmp_path / "budget.toml"
