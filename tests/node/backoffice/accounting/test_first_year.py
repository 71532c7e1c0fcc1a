"""A founded co-op's first year end: the trial balance ties to the statements, and the report names its
period.
"""

import csv
import io
import shutil
from datetime import datetime
from decimal import Decimal

import msgspec
import pytest
from msgspec.structs import replace

from node.backoffice.accounting.checklist import list_missing
from node.backoffice.accounting.source import Options
from node.backoffice.annual_report.proofs import Proofs, render_report
from node.backoffice.annual_report.publish import write_annual_report
from node.backoffice.founding.programs import call
from node.backoffice.risk.day_balances import Books
from node.cli.operator.export import write_books
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import Config
from node.common.errors import OperationError
from protocol import codec
from protocol.contracts.opening import BOOKS
from protocol.merkle.proof import list_root
from tests.node.cli.member.founded_shell import StoredCoop
from tests.protocol.contracts.controls.jobs import lend
from tests.protocol.founded import DAY, DOC, STAFF, c
from tests.protocol.ledger_world import person

OFFICES = {**STAFF, "treasurer": ["t1", "t2"], "credit": ["c1", "c2"]}
OLD_INTEREST, LATE_CHARGE = 131_275_00, 600_00


class FirstYear(StoredCoop):
    """It is founded on 20 December 2026, imports that year's income, lends, and posts a bank charge late."""

    def __init__(self, home):
        self.config = Config(home)
        begins = datetime.fromisoformat("2026-12-20T06:00:00+03:00")
        super().__init__(
            self.config.store_path, members=6, offices=OFFICES, officers="anybody", begins=begins
        )
        self.committee = [person("c1"), person("c2")]
        lend(self, person("m0"))
        self.wait(20 * DAY)
        statement = self.ask("assets", "custodians", 1)[0].books - LATE_CHARGE
        self.do(self.bank, c("assets.attest", self.bank, 1, statement, DOC, self.time - 9 * DAY))
        self.missing_at_first = self.list_missing()
        entry = (1, (5020, 0, None), (1010, 0, self.bank.address), LATE_CHARGE, DOC, 2026)
        self.do(
            person("t2"), c("treasury.approve_booking", self.do(person("t1"), c("treasury.book", *entry)))
        )
        self.open_year = self.table("trial-balance", year=2026)
        with pytest.raises(OperationError, match="2026 is not closed"):
            self.table("trial-balance", year=2026, post_closing=True)
        assert self.by_founders(c("treasury.close_year", 1, 2026)) == 0

    def join(self, one):
        """The founders import the old books before anybody is a member."""
        if not self.number:
            self._import_income()
        super().join(one)

    def _import_income(self):
        totals = ((1510, OLD_INTEREST), (4010, -OLD_INTEREST))
        part = codec.encode(((), tuple(call("treasury.take_over_account", one, 0, n) for one, n in totals)))
        begin = c(
            "opening.begin", list_root([part]), 1, 1, self.today - 1, totals, ((0, 0),) * 3, self.time + DAY
        )
        assert self.by_founders(begin) == 0
        self.do(self.till, c("opening.put", 1, 0, part, ()))
        self.do(self.till, c("opening.finish", 1))

    def list_missing(self):
        with self.chain.store.view() as state:
            return [one.kind for one in list_missing(Books(self.chain.store, state), 1, 2026)]

    def table(self, report, first="", last="", **options):
        text = write_books(self.chain.store, "csv", first, last, report, Options(**options)).content
        return {row["class"] or row["name"]: row for row in csv.DictReader(io.StringIO(text))}


@pytest.fixture(scope="module")
def coop(tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(session, "terminal", Terminal())
        made = FirstYear(tmp_path_factory.mktemp("node"))
    yield made
    made.chain.store.close()


def list_closing(table):
    return {class_: Decimal(row["closing"]) for class_, row in table.items() if Decimal(row["closing"])}


def test_the_trial_balance_of_a_year_ties_to_its_statements_before_and_after_it_is_closed(coop):
    trial = coop.table("trial-balance", year=2026)
    assert trial == coop.open_year == coop.table("trial-balance", "2026-01-01", "2026-12-31")
    assert trial["total"]["debits"] == trial["total"]["credits"] and trial["total"]["closing"] == "0.00"
    statements = coop.table("results", year=2026) | coop.table("balance-sheet", year=2026)
    assert list_closing(trial) == {
        class_: Decimal(row["amount"]) * (1 if class_[0] in "15" else -1)
        for class_, row in statements.items()
        if class_.isdigit() and Decimal(row["amount"])
    }
    assert list_closing(coop.table("trial-balance", "", "2026-12-31")) == list_closing(trial)
    assert (
        "5020" not in coop.table("trial-balance", "", "2026-12-30") and trial["5020"]["closing"] == "600.00"
    )


def test_the_post_closing_trial_balance_is_the_opening_of_the_next_year(coop):
    closed = list_closing(coop.table("trial-balance", year=2026, post_closing=True))
    assert not [class_ for class_ in closed if class_[0] in "45"]
    assert closed["3050"] == -Decimal(coop.table("results", year=2026)["result"]["amount"])
    following = coop.table("trial-balance", year=2027)
    assert following == coop.table("trial-balance", "2027-01-01")
    assert {
        one: Decimal(row["opening"]) for one, row in following.items() if Decimal(row["opening"])
    } == closed
    assert following["3050"]["closing"] == following["3050"]["opening"] and "4990" not in following
    assert following["4010"]["closing"] == "-" + coop.table("results", year=2027)["4010"]["amount"]


def test_a_late_bank_charge_reconciles_the_last_statement_of_its_year(coop):
    assert "differs" in coop.missing_at_first and "differs" not in coop.list_missing()


def test_within_a_year_income_opens_with_the_year_to_date(coop):
    to_date = coop.table("results", "", "2027-01-04")["4010"]["amount"]
    assert coop.table("trial-balance", "2027-01-05")["4010"]["opening"] == f"-{to_date}" != "-0.00"


@pytest.mark.parametrize(
    ("report", "first", "options", "why"),
    [
        ("trial-balance", "", {"year": 2025}, "no business year 2025"),
        ("trial-balance", "", {"year": 2028}, "no business year 2028"),
        ("trial-balance", "2026-12-21", {"year": 2026}, "already sets the first and the last day"),
        ("trial-balance", "", {"post_closing": True}, "needs a business year"),
        ("results", "", {"year": 2026, "post_closing": True}, "--post-closing applies only to"),
    ],
)
def test_a_period_that_is_unclear_is_refused(coop, report, first, options, why):
    with pytest.raises(OperationError, match=why):
        coop.table(report, first, **options)


def test_the_first_report_covers_the_imported_months_and_an_earlier_one_still_verifies(coop, tmp_path):
    config = Config(tmp_path)
    shutil.copytree(coop.config.store_path, config.store_path)
    written = write_annual_report(config, 2026, tmp_path / "report.html", "", language="en")
    assert written.sheet.period.startswith("From 2026-01-01 to 2026-12-31.")
    assert written.sheet.period.endswith(
        "Income and expenses up to 2026-12-19 come from the previous system."
    )
    proofs, header = (
        msgspec.json.decode(written.proofs_file.read_bytes(), type=Proofs),
        coop.chain.store.header(written.height),
    )
    assert render_report(proofs, coop.genesis, header)[0] == written.sheet
    earlier = replace(
        proofs,
        basis=replace(proofs.basis, opening_book=msgspec.UNSET),
        records=[one for one in proofs.records if one.key != BOOKS.key(1)],
    )
    assert render_report(earlier, coop.genesis, header)[0].period == (
        "From 2026-12-20 to 2026-12-31. What we own and owe is as of the last day. Amounts are in KES."
    )
