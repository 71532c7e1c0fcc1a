"""The indicators from real books: by hand, today and on past days; limits, their days, and what is hidden."""

import json
from fractions import Fraction

import pytest

from node.backoffice.risk import portfolio as loans
from node.backoffice.risk.day_balances import Books, NoJournal
from node.backoffice.risk.exposures import list_ageing
from node.backoffice.risk.limits import Alarm, Watcher
from node.backoffice.risk.portfolio import CurrentLoans, PastLoans
from node.cli.operator import indicators
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.parsing import BadInput
from node.devtools.localnet.demo_coop import YUAN
from node.devtools.localnet.demo_genesis import demo_address
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot, open_snapshot, restore_store
from node.store.store import Store
from protocol.contracts.ledger.books import list_balances
from tests.node.backoffice.importer.imported_coop import moved_chain
from tests.node.backoffice.risk.village_years import Village, day_of, live_two_years
from tests.node.gateway.conftest import open_gateway
from tests.protocol.calls import audit, lending, treasury


@pytest.fixture(scope="module")
def years(tmp_path_factory):
    """The village after two years, with the trial balance that the state had as each day of a block ended."""
    village = Village(tmp_path_factory.mktemp("years") / "store", "2025-01-06")
    village.seen, go_to = {}, village.go_to

    def note_and_go(*where, **how):
        with village.books() as books:
            village.seen[village.today] = dict(list_balances(books.view, 1))
        go_to(*where, **how)

    village.go_to = note_and_go
    live_two_years(village)
    village.go_to("2027-01-03")
    yield village
    village.store.close()


@pytest.fixture
def village(tmp_path):
    made = Village(tmp_path / "store", "2025-01-06")
    yield made
    made.store.close()


def look(village, day=None, watcher=None):
    with village.books() as books:
        return (watcher or Watcher(1)).look(books, books.last_day if day is None else day_of(day))


def by_hand(now, before, months, year, largest, insiders):
    """The formulas as a treasurer would type them into a spreadsheet."""

    def of(*classes, books=now):
        return sum(books.get(one, 0) for one in classes)

    assets, earlier = [of(*range(1000, 2000), books=books) for books in (now, before)]
    aside, deposits, risk = -of(1190), of(2010, 2020, 2030), Fraction(35, 100) * months
    own = of(3020, 3030, 3050) + of(*range(4000, 5000)) - of(*range(5000, 6000))
    ratios = {
        "P1": (min(aside, year), year),
        "P2": (aside - year, risk),
        "P6": (assets + aside - year - risk - of(*range(2000, 3000)) + deposits, deposits + of(3010)),
        "E1": (of(1110) - aside, assets),
        "E5": (deposits, assets),
        "E6": (of(2120), assets),
        "E7": (of(3010), assets),
        "E8": (own, assets),
        "E9": (own + aside - year - risk, assets),
        "A1": (months + year, of(1110)),
        "A2": (of(1020, 1510, 1610), assets),
        "R9": (of(5020) - of(5020, books=before), Fraction(assets + earlier, 2)),
        "L1": (of(1010, 1020) - of(2110), deposits),
        "S11": (assets - earlier, earlier),
        "TOP": (largest, own + of(3010)),
        "INSIDERS": (insiders, own + of(3010)),
    }
    return {name: round(Fraction(10_000 * a) / b) if b else None for name, (a, b) in ratios.items()}


@pytest.mark.parametrize(
    ("day", "year_before", "months", "year"),
    [("2027-01-03", "2026-01-03", 3_000, 2_500), ("2026-02-03", "2025-02-03", 2_500, 0)],
    ids=["today", "eleven months ago"],
)
def test_ratios_are_those_of_a_calculation_by_hand(years, day, year_before, months, year):
    now = years.seen[day_of(day)]
    each_payer, rest = divmod(now[1110] - (months + year) * YUAN, 6)
    assert not rest and each_payer > 600 * YUAN
    expected = by_hand(
        now, years.seen[day_of(year_before)], months * YUAN, year * YUAN, each_payer, each_payer
    )
    assert {name: ratio.bp for name, ratio in look(years, day).reading.ratios.items()} == expected


def test_a_loan_is_late_from_the_thirty_first_day_and_lost_from_the_366th(years):
    facts = [
        look(years, day).reading.facts for day in ("2025-04-02", "2025-04-03", "2026-03-03", "2026-03-04")
    ]
    late = 2_500 * YUAN
    assert [(one.late_months, one.late_year) for one in facts] == [(0, 0), (late, 0), (late, 0), (0, late)]


def test_an_alarm_has_its_first_day_and_the_search_an_end(years):
    watcher = Watcher(1)
    alarms = look(years, watcher=watcher).alarms
    # On that day the slow ones were 31 days late: 5,500 of 52,508.68, after 2,500 of 59,943.22.
    assert alarms["A1"] == Alarm("above", 500, day_of("2026-08-03"))
    assert "A1" not in look(years, "2026-08-02").alarms
    assert alarms["E8"] == Alarm("below", 1_000, day_of("2026-01-01"), is_older=True)
    assert look(years, "2026-03-01").alarms["E8"] == Alarm("below", 1_000, day_of("2025-01-06"))
    assert look(years, watcher=watcher).alarms == alarms


def test_past_loans_are_what_they_were_through_all_that_can_happen_to_one(village):
    late, twice, early = [village.borrow(who, 1_200, 12) for who in ("lin", "mei", "sol")]
    current, seen = CurrentLoans(1), {}

    def reschedule():
        village.do("mei", lending.ask_plan(demo_address("mei"), twice, 6))
        village.do("ivo", lending.reschedule(twice))

    for day, act in {
        "2025-02-06": lambda: village.pay_due({"sol": early}),
        "2025-03-10": lambda: village.do("lin", lending.repay(demo_address("lin"), late, 5_000)),
        "2025-03-19": village.commit,
        "2025-03-20": reschedule,
        "2025-03-21": lambda: village.do("sol", lending.repay(demo_address("sol"), early, 1_200 * YUAN)),
        "2025-05-24": village.commit,
        "2025-05-25": reschedule,
        "2025-06-07": lambda: village.pay_due({"lin": late}),
        "2025-08-01": lambda: village.borrow("sol", 700, 3),
        "2027-09-01": village.commit,
    }.items():
        village.go_to(day, step_days=100)
        act()
        with village.books() as books:
            portfolio = current.catch_up(books)
            assert portfolio.debts == CurrentLoans(1).catch_up(books).debts
            seen[day_of(day)] = (+portfolio.owed, sorted(portfolio.walk_late(village.today, 1)))
    assert [days for days, _ in seen[day_of("2025-05-24")][1]] == [34, 107]
    with village.books() as books:
        past = PastLoans(books, 1, current.catch_up(books))
        for day, then in reversed(seen.items()):
            at_once = PastLoans(books, 1, current.catch_up(books))
            for portfolio in (past.go_back(day), at_once.go_back(day)):
                assert (+portfolio.owed, sorted(portfolio.walk_late(day, 1))) == then


def test_another_look_reads_only_the_loans_that_changed(village, monkeypatch):
    numbers = {who: village.borrow(who, 1_200, 12) for who in ("lin", "mei", "sol")}
    watcher, read, read_debt = Watcher(1), [], loans.read_debt
    look(village, watcher=watcher)
    monkeypatch.setattr(
        loans, "read_debt", lambda view, loan, *more: read.append(loan) or read_debt(view, loan, *more)
    )
    village.do("mei", lending.repay(demo_address("mei"), numbers["mei"], 1_000))
    village.commit()
    look(village, watcher=watcher)
    assert read == [numbers["mei"]]


def test_one_unit_crosses_the_members_limit_and_only_a_vote_mutes_it(village, monkeypatch):
    """A fifth of the capital, 59,000.00, is 11,800.00; the loan's fee is what is set aside for it."""
    monkeypatch.setattr("node.backoffice.risk.limits.YOUNG_DAYS", 0)
    village.vote("audit", "A fifth for one", audit.set_limit("TOP", None, 2_000))
    village.borrow("lin", 11_800, 12)
    opened = open_gateway(village)
    gateway = next(opened)

    def crossed():
        return {one["name"]: one for one in gateway.call("watch_get")["alarms"]}.get("TOP")

    def scrape():
        gateway.call("watch_get")
        return gateway.request("GET", "/metrics").text

    assert crossed() is None and 'coopd_indicator_ratio{currency="CNY",indicator="TOP"} 0.2\n' in scrape()
    payment = village.do("dan", treasury.request(2, demo_address("zara"), 1, bytes(32)))
    village.do("eve", treasury.approve(payment))
    assert crossed()["since"] == "2025-01-24"
    assert crossed()["text"].endswith("20.00 %, too high since 2025-01-24; the limit is at most 20.00 %")
    assert 'coopd_limit_crossed_since_seconds{currency="CNY",indicator="TOP"} 1.737648e+09' in scrape()
    assert "message" in gateway.call("watch_get", day="9999-01-01")
    village.borrow("lin", 5_000, 12)
    village.go_to("2025-01-27")
    assert crossed()["since"] == "2025-01-24"
    village.vote("audit", "No limit for one", audit.set_limit("TOP", None, None))
    assert crossed() is None and 'since_seconds{currency="CNY",indicator="TOP"}' not in scrape()
    next(opened, None)


def test_what_tells_of_fewer_than_five_is_left_out_and_still_warns(village):
    for who in ("eve", "lin", "mei", "sol"):
        village.borrow(who, 1_000, 12)
    village.go_to("2025-02-06")
    village.borrow("tao", 1_000, 12)
    opened = open_gateway(village)
    gateway = next(opened)
    for day, hidden in (("2025-04-05", {"P1", "P2", "P6", "E9", "A1"}), ("2025-04-06", set())):
        village.go_to(day)
        answer, metrics = gateway.call("watch_get"), gateway.request("GET", "/metrics").text
        assert {one["name"] for one in answer["indicators"] if one["isOfFew"]} == hidden | {"INSIDERS"}
        assert all(one["bp"] is None for one in answer["indicators"] if one["isOfFew"])
        assert ('ratio{currency="CNY",indicator="A1"}' in metrics) == (not hidden)
        (text,) = [one["text"] for one in answer["alarms"] if one["name"] == "A1"]
        assert "since 2025-03-09" in text and ("100.00 %" in text) == (not hidden)
    next(opened, None)


def test_a_node_that_began_with_a_snapshot_says_what_it_lacks(years, tmp_path):
    snapshots, height = SnapshotFolder(tmp_path / "snapshots"), years.executor.head.height
    create_snapshot(years.store, snapshots, height)
    restore_store(open_snapshot(snapshots, height, years.genesis), snapshots, tmp_path / "young")
    store, whole = Store.open(tmp_path / "young"), look(years)
    with store.view() as state:
        books, watcher = Books(store, state), Watcher(1)
        watch = watcher.look(books, books.last_day)
        assert dict(watch.reading.ratios) == {
            k: v for k, v in whole.reading.ratios.items() if k not in ("R9", "S11")
        }
        assert watch.alarms["A1"] == Alarm("above", 500, books.last_day, is_older=True)
        assert len(list_ageing(PastLoans(books, 1, watcher.loans.catch_up(books)), books.last_day)) == 1
        with pytest.raises(NoJournal, match="started from a snapshot on 2027-01-03"):
            watcher.look(books, books.last_day - 1)
    store.close()


def test_loans_of_old_books_are_late_from_the_first_day_and_unknown_before(tmp_path):
    with moved_chain(tmp_path) as chain:
        opening_day = chain.executor.head.time_ms // 1_000
        chain.commit_later(2 * 86_400)
        with chain.store.view() as state:
            books, watcher = Books(chain.store, state), Watcher(1)
            day = books.day_of(opening_day)
            facts, today = watcher.look(books, day).reading.facts, watcher.loans.catch_up(books)
            assert (
                facts.late_months
                and sum(PastLoans(books, 1, today).go_back(day).owed.values()) == facts.balances[1110]
            )
            assert watcher.look(books, books.last_day).alarms["A1"].since == day
            with pytest.raises(NoJournal, match="the loans were imported from the previous system"):
                watcher.look(books, day - 1)


def test_the_command_shows_the_tables_and_members_own_numbers_only_in_private(
    years, tmp_path, monkeypatch, capsys
):
    def run(day="", *, is_private=False, **terminal):
        monkeypatch.setattr(session, "terminal", Terminal(**terminal))
        indicators.watch(day=day, private=is_private)
        return capsys.readouterr().out

    config = years.copy_home(tmp_path)
    monkeypatch.setattr(indicators, "load", lambda _: config)
    (today,) = json.loads(run(json=True, is_private=True))
    assert today["late"][0]["principal"][1:] == ["0", "0", "300000", "250000"] and len(today["late"]) == 13
    assert today["due"][0]["instalments"] == "27505"  # five rows of 55.01 today; the others are 31 days off
    (then,), (told,) = [json.loads(run("2026-02-03", json=True, is_private=one)) for one in (True, False)]
    assert [one["member"] for one in then["large"]] == ["5", "20", "26", "27", "28", "33"]
    assert {len(one["member"]) for one in told["large"]} == {6} and told["insiders"] is None
    assert then["insiders"][0] == {"members": 1, "owe": "1500000", "ratePpm": 180_000, "rows": 12}
    assert "too high since 2026-08-03" in run() and "自 2026-08-03 起偏高" in run(language="zh")
    for day in ("2025-01-05", "2199-01-01", "soon"):
        with pytest.raises(BadInput):
            run(day)
