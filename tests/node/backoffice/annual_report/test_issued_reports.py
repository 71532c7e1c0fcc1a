"""Reports that co-ops have issued must still verify, so their rendering may never change.

`coop verify report` renders a report again and compares it with the issued page. The pages in `issued/` were
rendered from the figures below, by release 84b5006b or, for the parts that were added later, by
the first version that had them. If a test here fails, restore the text, in the source or in the catalogue. Do
not write the pages again: new wording needs a new report format.
"""

import ast
import tarfile
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import msgspec
import pytest

from node.backoffice.annual_report import render, sections
from node.backoffice.annual_report.figures import CHART, Basis, Figures, Sharing, Stated, Year
from node.backoffice.controls.powers import Powers
from node.backoffice.risk.budget import PlannedIncome
from node.cli.member.annual_report import verify_report
from node.cli.member.member_session import session
from node.cli.terminal import Terminal
from node.client.profile import Connection, Profile
from node.common.i18n import message
from node.devtools.translations.extract import find_marked_calls
from protocol.chain.genesis import decode_genesis
from protocol.contracts.audit.records import NO_TEXT, Finding, FindingState, Objection, Weight
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.surplus.records import Line, Measure, Sample, Source, Sums
from protocol.contracts.voting.records import ProposalKind, ProposalState

ISSUED = Path(__file__).with_name("issued")
NOW, DAY = 1_800_000_000, 86_400
GENESIS_HASH = bytes(range(32))
GENESIS = SimpleNamespace(name="village", utc_offset_seconds=28_800, compute_hash=lambda: GENESIS_HASH)


def make_sharing():
    shares = Measure(Source.SHARES, 1, Sample.MONTH_END)
    lines = (Line("Dividend", shares, rate_ppm=22_500), Line("Bonus", shares, pool=100_000, cost=True))
    sums = (Sums(1, 50_000, 2_500, 1_000, 9), Sums(1, 99_999, 0, 0, 3))
    plan = SimpleNamespace(terms=SimpleNamespace(lines=lines), summary=SimpleNamespace(sums=sums))
    return Sharing(plan, SimpleNamespace(result=400_000, carried=30_000, left=7_000))


def make_decision(state, kind=ProposalKind.PROGRAM):
    proposal = SimpleNamespace(title='A <b>roof</b> & "{shed}"', kind=kind, state=state, ends=NOW - 90 * DAY)
    return proposal, SimpleNamespace(yes=1_200, no=34)


def make_busy_figures():
    """Return a closed year with a row of every kind."""
    classes = (*CHART, 1990, 2990, 4990, 5990)
    closing = {one: one * (1_001 if one < 2_000 else -303) for one in classes}
    results = {one: one * 101 for one in classes if one >= 4_000}
    budget, stated = {"office": (15_000, 9_500)}, Stated(7, 120_000)
    year = Year(2026, closing, results, 400_000, True, make_sharing(), budget, 1_250, True, stated)
    before = replace(year, number=2025, budget={"seeds": (900, 800)}, stated=Stated(3, None, True))
    states = ("PASSED", "EXECUTED", "REJECTED", "NO_QUORUM", "VETOED", "LAPSED", "COUNTING")
    decisions = [make_decision(getattr(ProposalState, state)) for state in states]
    decisions.append(make_decision(ProposalState.EXECUTED, ProposalKind.ELECTION))
    findings = {
        number: Finding(1, bytes(20), NOW - 40 * DAY, weight, owner, NOW + days * DAY, NO_TEXT, state)
        for number, weight, owner, days, state in (
            (1, Weight.REMARK, "board", 5, FindingState.OPEN),
            (2, Weight.MINOR, "treasurer", -5, FindingState.OPEN),
            (3, Weight.MAJOR, "registrar", -5, FindingState.ANSWERED),
            (4, Weight.MINOR, "credit", -5, FindingState.CLOSED),
            (5, Weight.MINOR, "cashier", -5, FindingState.ACCEPTED),
        )
    }
    return Figures(
        Basis(1, 2026, (), (year.stated, before.stated), has_few_savers=False),
        GENESIS,
        NOW,
        currency="CNY",
        decimals=2,
        first_day=20_454,
        last_day=20_818,
        years=(year, before),
        decisions=decisions,
        findings=findings,
        objections=[Objection(0), Objection(NOW - DAY)],
        planned_income=PlannedIncome({Chart.INTEREST_INCOME: 900_000}, 20_500),
    )


def make_quiet_figures():
    """Return a first year with a loss and few savers, which is not closed and in which little happened."""
    closing = {Chart.BANK: 9_000, Chart.FREE_BALANCE: -10_000, Chart.EXPENSES: 1_000}
    year = Year(2026, closing, {Chart.EXPENSES: 1_000}, -1_000, False, None, {}, 4, False, Stated())
    return replace(
        make_busy_figures(),
        basis=Basis(1, 2026, (), (Stated(), Stated()), has_few_savers=True),
        currency="UGX",
        decimals=0,
        years=(year, None),
        decisions=[],
        findings={},
        objections=[],
        planned_income=None,
    )


def make_controlled_figures():
    """Return a year of a co-op that runs internal control, with every office and every kind of waiver."""
    powers = msgspec.json.decode((ISSUED / "powers.json").read_bytes(), type=Powers)
    figures = make_quiet_figures()
    return replace(figures, basis=msgspec.structs.replace(figures.basis, controls=powers))


def make_losses_figures():
    """Return a year whose report has the table of losses, with every group and every kind of stake."""
    powers = msgspec.json.decode((ISSUED / "losses.json").read_bytes(), type=Powers)
    figures = make_quiet_figures()
    return replace(figures, basis=msgspec.structs.replace(figures.basis, controls=powers))


def make_imported_figures():
    """Return a year whose first months were kept by the previous system."""
    return replace(make_quiet_figures(), cut_over=20_619)


def make_suspense_figures():
    """Return a year that ends with rescheduled loans, reversed payments and money in suspense."""
    figures = make_quiet_figures()
    more = {1110: 5_000, 1620: 700, 1630: 300, 2180: -4_000, 2190: -2_000}
    year = replace(
        figures.years[0], closing=figures.years[0].closing | more, stated=Stated(rescheduled=1_500)
    )
    return replace(
        figures, basis=msgspec.structs.replace(figures.basis, names_suspense=True), years=(year, None)
    )


FIGURES = {
    "busy": make_busy_figures,
    "quiet": make_quiet_figures,
    "controlled": make_controlled_figures,
    "losses": make_losses_figures,
    "imported": make_imported_figures,
    "suspense": make_suspense_figures,
}


def render_page(name, language):
    sheet = render.make_sheet(FIGURES[name](), 12_345, language)
    return render.render_html(sheet, "Hill & Valley", GENESIS_HASH, language)


@pytest.mark.parametrize("name", FIGURES)
@pytest.mark.parametrize(
    ("language", "vocabulary"), [("en", "licensed"), ("zh", "licensed"), ("zh", "mutual")]
)
def test_a_report_is_rendered_as_it_was_issued(name, language, vocabulary, monkeypatch):
    monkeypatch.setattr("node.common.i18n.vocabulary._chosen", vocabulary)
    issued = (ISSUED / f"{name}-{language}-{vocabulary}.html").read_text()
    assert render_page(name, language).split("\n") == issued.split("\n")


@pytest.mark.parametrize("name", ["2026-en", "2025-zh"])
def test_a_report_that_a_release_wrote_verifies_with_its_own_proofs(name, tmp_path, monkeypatch, capsys):
    """Release 84b5006b wrote these for the demo village. Its proofs hold only the records that it read."""
    with tarfile.open(ISSUED / "village.tar.xz") as archive:
        for file in archive:
            (tmp_path / file.name).write_bytes(archive.extractfile(file).read())
    home = Profile(tmp_path / "member")
    genesis = decode_genesis((tmp_path / "genesis.bin").read_bytes())
    home.pin(Connection("http://127.0.0.1:1"), genesis, replace=True)
    monkeypatch.setattr(session, "home", home)
    monkeypatch.setattr(session, "terminal", Terminal(language="en"))
    verify_report(tmp_path / f"{name}.html")
    assert f"The report for {name[:4]} agrees with the books" in capsys.readouterr().out


def test_the_issued_pages_use_every_text_of_the_report(monkeypatch):
    used = set()
    monkeypatch.setattr(message, "look_up", lambda _, text, context: used.add(text) or text)
    for name in FIGURES:
        render_page(name, "zh")
    trees = [ast.parse(Path(module.__file__).read_bytes()) for module in (render, sections)]
    assert {call.args[0].value for tree in trees for call in find_marked_calls(tree)} - used == set()
