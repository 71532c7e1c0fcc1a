"""The annual report: what it says, that it verifies without a network, and that no change gets through."""

import re
import shutil
import socket
import time
from decimal import Decimal

import msgspec
import pytest
from msgspec.structs import replace

from node.backoffice.annual_report import proofs as files
from node.backoffice.annual_report.proofs import Proofs
from node.backoffice.annual_report.publish import write_annual_report
from node.backoffice.risk.budget import BUDGET_BYTES_MAX
from node.backoffice.risk.limits import Watcher
from node.cli.member.annual_report import verify_report
from node.cli.member.member_session import session as member
from node.cli.terminal import Terminal
from node.client.profile import Connection, Profile
from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.parsing import BadInput
from node.devtools.localnet import demo_coop, demo_genesis
from node.devtools.localnet.demo_genesis import demo_address
from protocol.chain.validators import EngineKind
from protocol.contracts.audit.records import NO_TEXT, Weight
from protocol.contracts.ledger import methods as ledger
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.treasury.years import list_results
from protocol.errors import Rejected
from protocol.vm.contract import compute_contract_address
from tests.node.backoffice.risk.village_report import BUDGET, TITLE, make_reported_village
from tests.node.backoffice.risk.village_years import PAPER, Village
from tests.node.gateway.conftest import open_gateway
from tests.node.salted_chain import switch_to_salts
from tests.node.small_chain import SmallChain
from tests.protocol.calls import audit, members, savings, treasury


@pytest.fixture(scope="module")
def village(tmp_path_factory):
    made = make_reported_village(tmp_path_factory.mktemp("village") / "store")
    made.config, opened = made.copy_home(tmp_path_factory.mktemp("node")), open_gateway(made)
    made.gateway = next(opened)
    yield made
    next(opened, None)


@pytest.fixture
def write(village, tmp_path, monkeypatch, capsys):
    """Write a report as a treasurer does, for a member who has the founding document and no network."""

    def run(language="en", year=2026, chain=village, budget=None, **options):
        home = Profile(tmp_path / "member")
        home.pin(Connection("http://127.0.0.1:1"), chain.genesis, replace=True)
        monkeypatch.setattr(member, "home", home)
        monkeypatch.setattr(member, "terminal", Terminal())
        write_annual_report(
            chain.config, year, tmp_path / "report.html", "", budget, language=language, **options
        )
        capsys.readouterr()
        return tmp_path / "report.html"

    monkeypatch.setattr(socket.socket, "connect", lambda *_: pytest.fail("the network was used"))
    return run


def read_rows(report):
    """Return the cells of each label, as a reader finds them."""
    rows = re.findall(r"<th>([^<]*)(?:<small>.*</small>)?</th>(<td.*)</tr>", report.read_text())
    return {label: re.findall(r">([^<]+)</td>", cells) for label, cells in rows}


def change_proofs(report, change):
    file = report.with_suffix(".proofs")
    file.write_bytes(msgspec.json.encode(change(msgspec.json.decode(file.read_bytes(), type=Proofs))))


def test_it_says_what_happened_and_its_rows_add_up(village, write):
    report = write()
    rows = read_rows(report)
    assert rows["Dividend on shares"] == ["1,000.00", "1,000.00"]  # 2 % of 50 x 1,000.00
    assert rows["Bonus on savings"] == ["999.99", "0.00"] and rows["of it tax, kept back"][0] == "50.00"
    assert rows["Running the co-op"] == ["355.00", "180.00"] and rows["Spent on seeds"] == [
        "100.00",
        "80.00",
        "0.00",
    ]
    assert rows["of it over 30 days late\xa0†"] == ["5,500.00", "2,500.00"]
    assert rows["Finding 1, minor"] == ["closed"] and rows["Finding 2, major"] == ["overdue"]
    assert rows["Members&#x27; objections, all years"] == rows["of them not answered in time"] == ["1"]
    assert rows["A roof for the &lt;b&gt;store&lt;/b&gt; &amp; &quot;shed&quot;"] == ["0", "10"]
    assert TITLE not in report.read_text() and "The surplus of 2026" not in rows
    for column, year in enumerate((2026, 2025)):
        of = {
            label: Decimal(cells[column].replace(",", ""))
            for label, cells in rows.items()
            if len(cells) == 2 and re.fullmatch(r"[-\d,.]+", cells[column])
        }
        assert of["We own in all"] == of["We owe in all"] + of["Ours, if all debts were paid"]
        assert of["All income"] - of["All costs"] == of["The surplus"]
        shared = of["Members got in all"] + of["Into the reserve and funds"] + of["Stays for later years"]
        brought = (
            of["The surplus"] + of["Members&#x27; part among the costs"] + of["From earlier years and funds"]
        )
        assert brought == of["To share out"] == shared
        with village.books() as books:
            assert of["Interest on loans"] * 100 == dict(list_results(books.view, 1, year, year))[4010]
    assert read_rows(write(year=2025))["We owe in all"] == [rows["We owe in all"][1], "—"]


@pytest.mark.parametrize("language", ["en", "zh"])
def test_it_verifies_without_a_network_also_as_an_editor_saved_it(write, capsys, language):
    report = write(language)
    report.write_bytes(report.read_text().replace("\n", "\r\n").encode("utf-8-sig"))
    verify_report(report)
    said = capsys.readouterr().out
    assert "The report for 2026 agrees with the books" in said and "marked †: G2, G3\n" in said


def test_each_number_with_one_digit_changed_is_named(village, write):
    report = write()
    page = report.read_text()
    proofs = msgspec.json.decode(report.with_suffix(".proofs").read_bytes(), type=Proofs)
    sheet, proven = files.render_report(
        proofs, village.genesis, village.store.header(village.executor.head.height)
    )
    visible = [
        found for found in re.finditer(r"\d(?=[^<>]*<)", page) if found.start() > page.index("</style>")
    ]
    assert len(visible) > 600
    for digit in visible:
        changed = f"{page[: digit.start()]}{(int(digit[0]) + 1) % 10}{page[digit.end() :]}"
        difference = files.find_difference(changed, sheet, proven)
        cell = re.search(r'id="(\w+)-\d">[^<]*$', page[digit.start() - 60 : digit.start()])
        assert difference[0] == (cell[1] if cell else page.count("\n", 0, digit.start()) + 1)
    report.write_text(page.replace(">5,500.00<", ">5,400.00<").replace(">355.00<", ">356.00<"))
    with pytest.raises(Failure) as refused:
        verify_report(report)
    assert refused.value.what == "Figure B6 does not agree with the books."
    assert refused.value.why == "Running the co-op · 2026: the page has 356.00, the books have 355.00."


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("</style>", '#B6-0 { font-size: 0 } #B6-0::after { content: "1.00" }</style>'),
        ("</html>", "<script>B6.textContent = 1</script></html>"),
        ('<td id="B6-0">', '<td>1</td><td id="B6-0" hidden>'),
        ("Running the co-op", "Gifts"),
        ("</html>\n", "</html>\n\x1b[2Jmore"),
    ],
    ids=["style", "script", "hidden", "label", "added"],
)
def test_what_would_show_another_number_is_refused(write, old, new):
    report = write()
    report.write_text(report.read_text().replace(old, new))
    with pytest.raises(Failure, match="not match the one generated from the books") as refused:
        verify_report(report)
    assert refused.value.why.isprintable()


def test_a_report_of_salted_books_verifies_and_can_deny_no_record(write, tmp_path):
    chain = make_reported_village(tmp_path / "salted")
    switch_to_salts(chain)
    chain.config = chain.copy_home(tmp_path / "node")
    report = write(chain=chain)
    verify_report(report)

    def deny_first(proofs):
        at, one = next((at, one) for at, one in enumerate(proofs.records) if one.value)
        assert len(one.siblings) == chain.genesis.tree_bits // 4 + 1, "the last level is the salt"
        denial = files.ProvenRecord(one.key, None, *chain.executor.tree.prove(one.key, None).to_value())
        return replace(proofs, records=[*proofs.records[:at], denial, *proofs.records[at + 1 :]])

    change_proofs(report, deny_first)
    with pytest.raises(Rejected, match="not match the ledger"):
        verify_report(report)
    chain.store.close()


def test_proofs_that_were_changed_or_are_of_other_books_are_refused(write, tmp_path):
    def change_value(proofs):
        at, one = next((at, one) for at, one in enumerate(proofs.records) if one.value)
        return replace(
            proofs, records=[*proofs.records[:at], replace(one, value=None), *proofs.records[at + 1 :]]
        )

    for change, words in (
        (change_value, "not match the ledger"),
        (lambda proofs: replace(proofs, records=proofs.records[1:]), "is missing"),
        (lambda proofs: replace(proofs, certificate=proofs.certificate[:-4] + "0000"), "certificate"),
    ):
        report = write()
        change_proofs(report, change)
        with pytest.raises(Rejected, match=words):
            verify_report(report)
    report, other = write(), Village(tmp_path / "other", "2025-01-07")
    other.store.close()
    member.home.pin(Connection("http://127.0.0.1:1"), other.genesis, replace=True)
    with pytest.raises(Rejected, match="another chain"):
        verify_report(report)


def test_a_report_in_a_language_without_a_catalogue_is_not_judged(write):
    report = write()
    change_proofs(report, lambda proofs: replace(proofs, language='en"><script>'))
    with pytest.raises(BadInput, match="no catalogue for its language"):
        verify_report(report)


def test_planned_income_stands_beside_what_came_and_is_proven(village, write, tmp_path):
    came, budget = read_rows(write())["Interest on loans"], tmp_path / "budget.toml"
    budget.write_bytes(BUDGET)
    report = write(budget=budget)
    rows = read_rows(report)
    assert rows["Interest on loans"] == ["9,000.00", *came] and rows["All income"][0] == "9,250.00"
    assert rows["Other income"] == ["250.00", "0.00", "0.00"] and "on 2026-03-03" in report.read_text()
    verify_report(report)
    humbler = BUDGET.replace(b"9,000", b"1,000")
    report.write_text(report.read_text().replace("9,000.00", "1,000.00").replace("9,250.00", "1,250.00"))
    change_proofs(
        report,
        lambda one: replace(one, basis=replace(one.basis, budget=replace(one.basis.budget, content=humbler))),
    )
    with pytest.raises(OperationError, match="not been recorded on the ledger"):
        verify_report(report)
    for size, words in (
        (BUDGET_BYTES_MAX, "had not been recorded on the ledger"),
        (BUDGET_BYTES_MAX + 1, "more than"),
    ):
        budget.write_bytes(BUDGET.ljust(size))
        with pytest.raises(OperationError, match=words):
            write(budget=budget)


def test_a_gateway_shows_the_planned_income_of_its_folder_if_that_is_on_record(village):
    file = village.gateway.service.home / "budget-2026.toml"
    for content in (BUDGET, BUDGET + b"#"):
        file.write_bytes(content)
        assert ("9,250.00" in str(village.gateway.call("report_get")["report"])) == (content == BUDGET)
    file.unlink()


def test_the_proofs_name_no_member(write):
    proofs = msgspec.json.decode(write().with_suffix(".proofs").read_bytes(), type=Proofs)
    everything = b"".join(one.key + (one.value or b"") for one in proofs.records)
    assert demo_address("audit") in everything and demo_address("ada") not in everything


def test_a_file_may_have_the_most_bytes_and_no_more(write, monkeypatch):
    report = write()
    monkeypatch.setattr(files, "FILE_BYTES_MAX", report.with_suffix(".proofs").stat().st_size)
    verify_report(report)
    monkeypatch.setattr(files, "FILE_BYTES_MAX", files.FILE_BYTES_MAX - 1)
    with pytest.raises(BadInput, match="more than"):
        verify_report(report)


def test_a_year_that_has_not_ended_a_wrong_currency_and_a_wrong_name_write_nothing(village, write, tmp_path):
    for year in (2024, 2027):
        with pytest.raises(OperationError, match="the years 2025 to 2026 have ended"):
            write(year=year)
    for name, currency in (("report.proofs", ""), ("report.html", "EUR")):
        with pytest.raises(BadInput, match=r"HTML file|no currency"):
            write_annual_report(village.config, 2026, tmp_path / name, currency, language="en")
    assert not list(tmp_path.glob("report.*"))


def test_a_draft_with_few_late_and_a_class_of_its_own(write, tmp_path, capsys):
    claim, odd = (AccountName(compute_contract_address("ledger"), one, 1) for one in (1610, 2345))
    opened = [ledger.open_.instruction(one, None) for one in (claim, odd)]
    young = Village(
        tmp_path / "young", "2025-10-06", *opened, ledger.leg.instruction(claim, odd, 700, 0, 1, b"")
    )
    young.do("ada", savings.open(demo_address("ada"), 1, 900_000))
    young.borrow("lin", 1_000, 12)
    young.go_to("2026-01-02", step_days=50)
    young.config = young.copy_home(tmp_path / "node")
    report = write(year=2025, chain=young, is_private=True)
    assert {path.stat().st_mode & 0o777 for path in report.parent.glob(f"{report.stem}.*")} == {0o600}
    verify_report(report)
    rows = read_rows(report)
    assert rows["of it over 30 days late\xa0†"] == ["fewer than 5", "—"] and rows["Other debts"][0] == "7.00"
    assert "Interest, and running the co-op" in rows and "Interest to savers and lenders" not in rows
    assert "A draft" in report.read_text() and "have not decided" in report.read_text()
    change_proofs(report, lambda proofs: replace(proofs, basis=replace(proofs.basis, classes=())))
    with pytest.raises(OperationError, match="do not balance"):
        verify_report(report)
    young.store.close()


@pytest.mark.parametrize(
    ("in_2025", "in_2026", "with_a_term", "is_refused"),
    [(5, 5, 0, False), (4, 5, 0, True), (5, 4, 0, True), (5, 5, 1, True)],
)
def test_proofs_that_tell_of_four_savers_are_not_written_unasked(
    write, tmp_path, in_2025, in_2026, with_a_term, is_refused
):
    def save(names, product=1):
        for who in names:
            small.do(who, savings.open(demo_address(who), product, 100_000))

    small, names = Village(tmp_path / "small", "2025-12-30"), demo_coop.NAMES
    save(names[:in_2025]), save(names[:1])  # The second account of one member is no fifth saver.
    save(names[:with_a_term], product=3)
    small.go_to("2026-01-02")
    save(names[in_2025:in_2026])
    if in_2026 < in_2025:
        small.do(names[4], savings.close(demo_address(names[4]), 5))
    small.config = small.copy_home(tmp_path / "node")
    small.store.close()
    if is_refused:
        with pytest.raises(OperationError, match="fewer than 5 members"):
            write(year=2025, chain=small)
        assert not list(tmp_path.glob("report.*"))
    verify_report(write(year=2025, chain=small, is_private=is_refused))


@pytest.mark.parametrize("version", [1, 2])
def test_members_are_those_of_the_last_day_and_an_answered_objection_is_not_overdue(
    write, tmp_path, monkeypatch, capsys, version
):
    if version == 1:
        versions = tuple(pin for pin in demo_genesis.NEWEST if pin[0] != members.id)
        monkeypatch.setattr(demo_genesis, "NEWEST", versions)
        monkeypatch.setattr(demo_coop, "_voting", lambda _: [])  # some types of votes name newer methods
    small = Village(tmp_path / "small", "2025-11-06")
    for who in ("lin", "mei"):
        small.do(who, getattr(audit, "raise")(demo_address(who), 0, Weight.MINOR, "treasurer", 0, NO_TEXT))
    small.do("eve", audit.answer(demo_address("eve"), 1, PAPER))
    small.do("zara", members.exit(demo_address("zara")))
    small.go_to("2026-01-01", step_days=60)  # December has no block.
    small.do("yusuf", members.exit(demo_address("yusuf")))
    small.config = small.copy_home(tmp_path / "node")
    small.store.close()
    report = write(year=2025, chain=small)
    verify_report(report)
    rows = read_rows(report)
    assert (rows["Members&#x27; objections, all years"], rows["of them not answered in time"]) == (
        ["2"],
        ["1"],
    )
    assert '"A4-0">49<' in report.read_text()
    assert ("†" in report.read_text()) == ("marked †: A4" in capsys.readouterr().out) == (version == 1)


def test_a_year_that_the_first_treasury_closed_has_its_result_alone(write, tmp_path, monkeypatch):
    versions = tuple(pin for pin in demo_genesis.NEWEST if pin[0] != treasury.id)
    monkeypatch.setattr(demo_genesis, "NEWEST", versions)
    monkeypatch.setattr(demo_coop, "_voting", lambda _: [])  # some types of votes name newer methods
    old = Village(tmp_path / "old", "2025-10-06")
    old.spend(2, 90)
    old.go_to("2026-01-02", step_days=50)
    old.do("dan", treasury.close_year(1, 2025))
    old.config = old.copy_home(tmp_path / "node")
    report = write(year=2025, chain=old)
    verify_report(report)
    assert (read_rows(report)["All income"][0], read_rows(report)["Left over: the surplus"][0]) == (
        "—",
        "910.00",
    )
    with old.books() as books:
        assert Watcher(1).look(books, books.last_day).reading.facts.operating_cost == 9_000
    old.store.close()


def test_a_report_of_a_later_epoch_brings_its_seals_along(write, tmp_path, capsys):
    seconds = 800 * 86_400
    bare = SmallChain(tmp_path / "bare", (int(time.time()) - seconds) * 1_000)
    bare.commit_later(seconds)
    bare.cross(EngineKind.RAFT, 0, 1)
    bare.commit()
    bare.store.close()
    bare.config = Config(tmp_path / "node")
    shutil.copytree(tmp_path / "bare", bare.config.store_path)
    verify_report(write(year=time.gmtime(time.time() - seconds // 2 - 10 * 86_400).tm_year, chain=bare))
    assert "2 of 2 operators signed it" in capsys.readouterr().out


def test_anybody_gets_from_a_gateway_what_is_printed(village, write):
    def ask(**params):
        body = {"jsonrpc": "2.0", "method": "report_get", "params": params, "id": 1}
        return village.gateway.post(body, client="192.0.2.7", headers={"accept-language": "zh"})["result"]

    answer, page = ask(), write("zh").read_text()
    assert answer["years"] == [2025, 2026] and answer["report"]["title"] == "2026 年度报告"
    rows = [row for section in answer["report"]["sections"] for row in section["rows"]]
    assert [cell for row in rows for cell in row["cells"]] == re.findall(r' id="\w+-\d">([^<]*)<', page)
    assert ask(year=2025)["report"]["year"] == 2025
    assert ask(year=2027)["report"] is ask(asset=9)["report"] is None
