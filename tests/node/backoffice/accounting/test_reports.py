"""Each report says what a calculation by hand says, and its sums are those of the ledger."""

from decimal import Decimal
from itertools import groupby
from operator import itemgetter
from types import SimpleNamespace

import pytest

from node.backoffice.disclosure import compute_year_numbers, load_year_secret
from node.backoffice.risk.day_balances import Books, Sums
from node.cli.operator.export import open_names
from node.common.errors import OperationError
from node.wallet.kyc_vault import Vault
from node.wallet.member_register import Entry
from protocol.addresses import HRP_TEST, format_address
from tests.node.backoffice.surplus.year_chain import address_of, key_of

YEAR = ("2026-01-01", "2026-12-31")


def by_name(rows, *columns):
    return {row["name"]: tuple(row[column] for column in columns) for row in rows}


def refusal_of(chain, *asked, **options):
    with pytest.raises(OperationError) as raised:
        chain.export(*asked, **options)
    return raised.value


def name_all(member):
    return "Ada"


@pytest.mark.parametrize("days", [("", ""), ("2025-02-01", "2025-06-01"), ("", "2027-01-14")])
def test_a_trial_balance_balances_and_is_the_sum_of_the_ledger(chain, days):
    *rows, total = chain.table("trial-balance", *days)
    assert total["debits"] == total["credits"] and total["opening"] == total["closing"] == "0.00"
    found = {}
    for class_, of_class in groupby(chain.table("general ledger", *days), itemgetter("class")):
        lines = list(of_class)
        ends = [
            [one["balance"] for one in lines if one["description"] == f"{end} balance"]
            for end in ("opening", "closing")
        ]
        sides = [[one[side] or 0 for one in lines] for side in ("debit", "credit")]
        found[class_] = [sum(map(Decimal, column)) for column in (ends[0], *sides, ends[1])]
    expected = {
        row["class"]: [Decimal(row[n]) for n in ("opening", "debits", "credits", "closing")] for row in rows
    }
    assert {class_: sums for class_, sums in found.items() if any(sums)} == expected


@pytest.mark.parametrize("days", [YEAR, ("2026-06-01", "2026-06-01"), ("2027-01-01", ""), ("2030-01-01", "")])
def test_a_trial_balance_of_a_later_period_balances_and_ends_with_the_statements(chain, days):
    *rows, total = chain.table("trial-balance", *days)
    assert total["debits"] == total["credits"] and total["opening"] == total["closing"] == "0.00"
    statements = [*chain.table("results", "", days[1]), *chain.table("balance-sheet", "", days[1])]
    assert {row["class"]: Decimal(row["closing"]) for row in rows if Decimal(row["closing"])} == {
        row["class"]: Decimal(row["amount"]) * (1 if row["class"][0] in "15" else -1)
        for row in statements
        if row["class"] and Decimal(row["amount"])
    }


def test_a_trial_balance_has_the_figures_of_its_days(chain):
    rows = by_name(chain.table("trial-balance", *YEAR), "opening", "debits", "credits", "closing")
    assert rows["other income"] == ("0.00", "0.00", "1000.00", "-1000.00")
    assert rows["funds"] == ("0.00", "150.00", "300.00", "-150.00")
    assert chain.table("trial-balance", "", "2020-01-01")[0]["name"] == "total"


def test_a_journal_that_lost_a_row_is_named_by_its_class(chain, monkeypatch):
    honest = Books.sum_days
    monkeypatch.setattr(Books, "sum_days", lambda *asked: honest(*asked) | {1510: Sums()})
    refused = refusal_of(chain, "csv", "trial-balance", *YEAR)
    assert refused.slug == "export.differs" and "general ledger account 1510" in refused.why


def test_results_stand_beside_last_year_and_the_budget(chain, budget):
    rows = chain.table("results", *YEAR, budget=budget)
    found = by_name(rows, "amount", "last_year", "difference", "per_cent", "budget", "budget_per_cent")
    assert found["other income"] == ("1000.00", "800.00", "200.00", "25.00", "1200.00", "-16.67")
    assert found["other expenses"] == ("190.00", "0.00", "190.00", "", "200.00", "-5.00")
    assert found["of it: =Roof"] == ("150.00", "", "", "", "200.00", "-25.00")
    assert found["interest on deposits"][0] == "430.00"
    with chain.store.view() as state:
        closed = Books(chain.store, state).list_balances(1, 30_000)
    assert Decimal(found["result"][0]) * 100 == closed[3050] - 80_000 + 30_000 - 15_000


def test_what_was_booked_late_is_in_no_part_of_the_next_year(chain):
    for last in ("2027-01-20", "2027-02-20", ""):
        found = by_name(chain.table("results", "", last), "amount")
        assert found["other income"] == ("7.00",)
        assert {found.get(name, ("0.00",)) for name in ("other expenses", "interest on deposits")} == {
            ("0.00",)
        }
    assert refusal_of(chain, "csv", "results", "2026-12-31", "2027-01-01").slug == "export.period"


def test_a_closing_changes_no_figure_of_its_year(unclosed):
    unclosed.book(5020, 2110, 1, year=2026)
    before = [unclosed.table(report, *YEAR) for report in ("results", "balance-sheet", "trial-balance")]
    unclosed.do("clerk", "treasury.close_year", 1, 2026)
    assert [
        unclosed.table(report, *YEAR) for report in ("results", "balance-sheet", "trial-balance")
    ] == before


@pytest.mark.parametrize("day", ["2025-12-31", "2026-06-15", "2026-12-31", "2027-02-01", ""])
def test_a_balance_sheet_balances_and_has_the_result(chain, day):
    rows = by_name(chain.table("balance-sheet", "", day), "amount", "last_year")
    for at in (0, 1):
        assert Decimal(rows["assets"][at]) == Decimal(rows["liabilities"][at]) + Decimal(rows["equity"][at])
    assert (
        rows["result of the year"]
        == by_name(chain.table("results", "", day), "amount", "last_year")["result"]
    )
    if day == "2026-12-31":
        assert (rows["retained surplus"], rows["accounts payable"]) == (
            ("650.00", "0.00"),
            ("640.00", "0.00"),
        )


@pytest.mark.parametrize(
    ("text", "slug", "said"),
    [
        ('year = 2026\n[income]\n4090 = "1,300.00"\n', "export.budget_record", "by the end of 2026"),
        ("year = 2025\n[income]\n", "export.budget", "line 1: write year = 2026"),
        (
            'year = 2026\n[income]\n5020 = "1"\n',
            "export.budget",
            "line 3: specify a general ledger account for income",
        ),
        ("year = 2026\n[income]\n4010 = true\n", "export.budget", "in quotes"),
        ('year = 2026\n[income]\n4010 = "1.234"\n', "export.budget", "line 3"),
        ("year = 2026\n[cost]\n", "export.budget", "line 2"),
        ("year = 2026\n", "export.budget", "[income] is missing"),
    ],
)
def test_a_budget_is_the_one_on_record(chain, budget, text, slug, said):
    budget.write_text(text)
    refused = refusal_of(chain, "csv", "results", *YEAR, budget=budget)
    assert refused.slug == slug and said in refused.why


def test_balances_of_members_are_those_of_the_day_and_sum_to_the_classes(chain):
    for day in ("2026-06-15", "2026-11-15", ""):
        total = chain.table("balances", "", day)[-1]
        classes = {
            row["class"]: abs(Decimal(row["closing"])) for row in chain.table("trial-balance", "", day)
        }
        for column, class_ in (
            ("free_balance", "2010"),
            ("savings", "2020"),
            ("shares", "3010"),
            ("loans", "1110"),
        ):
            assert Decimal(total[column]) == classes.get(class_, 0)
    named = chain.table("balances", "", "2026-06-15", find_name=name_all)
    assert [(row["member"], row["name"], row["savings"], row["shares"]) for row in named[:2]] == [
        ("1", "Ada", "0.00", "500.00"),
        ("2", "Ada", "1000.00", "0.00"),
    ]


def test_without_names_members_have_the_numbers_of_the_year_in_their_order(chain):
    listed = {
        year: [row["member"] for row in chain.table("balances", "", f"{year}-02-01")] for year in (2026, 2027)
    }
    numbers = compute_year_numbers(load_year_secret(chain.folder, 2026), range(1, 5))
    assert listed[2026] == [*sorted(numbers.values()), "", ""] != listed[2027]
    (late,) = chain.table("late-loans", "", "2026-12-11")
    assert list(late.values()) == [numbers[3], "", "", "Household loan", "2026-12-01", "10", "120.00"]
    assert chain.table("late-loans", "", "2026-12-01") == []
    assert chain.table("late-loans", find_name=name_all)[0]["loan"] == "1"


def test_tax_is_listed_by_member_also_of_an_account_that_is_closed(chain):
    assert [list(row.values()) for row in chain.table("tax", find_name=name_all)] == [
        ["1", "Ada", "0.00", "0.00", "15.00", "15.00", "0.00", "15.00"],
        ["2", "Ada", "30.00", "3.00", "0.00", "3.00", "0.00", "3.00"],
        ["3", "Ada", "0.00", "0.00", "5.00", "5.00", "0.00", "5.00"],
        ["", "total", "30.00", "3.00", "20.00", "23.00", "0.00", "23.00"],
    ]
    assert chain.table("tax", *YEAR)[-1]["tax"] == "3.00"


def test_the_list_of_a_plan_is_what_was_paid(chain):
    assert [list(row.values()) for row in chain.table("plan", find_name=name_all)] == [
        ["1", "Ada", "By hours", "3", "300.00", "15.00", "0.00", "285.00"],
        ["3", "Ada", "By hours", "1", "100.00", "5.00", "0.00", "95.00"],
    ]
    assert refusal_of(chain, "csv", "plan", plan=2).do.endswith("--plan: 1")


def test_a_statement_is_that_of_one_account(chain):
    address = format_address(address_of(2), HRP_TEST)
    rows = chain.table("statement", "2026-06-01", "2026-07-01", account=address)
    assert [row["signed_amount"] for row in rows] == ["-1000.00", "12.34", "1027.00"]
    assert chain.table("statement", account=rows[0]["contra"])[0]["signed_amount"] == "1000.00"
    for wrong in ("", "ada", f"{address}/2020", f"{address}/2010/{1 << 32}"):
        assert refusal_of(chain, "ofx", "statement", account=wrong).slug == "export.account"


@pytest.mark.parametrize(
    ("form", "report", "options", "said"),
    [
        ("csv", "profit", {}, "no report 'profit'"),
        ("ofx", "results", {}, "no format 'ofx'"),
        ("csv", "tax", {"plan": 1}, "--plan applies only to --report plan"),
        ("csv", "tax", {"currency": "EUR"}, "no currency 'EUR'"),
    ],
)
def test_what_a_report_does_not_have_is_refused(chain, form, report, options, said):
    assert said in refusal_of(chain, form, report, **options).why


def test_names_come_from_a_register_on_this_machine(tmp_path):
    vault = Vault(tmp_path, key_of("registrar"))
    with pytest.raises(OperationError) as raised:
        open_names(vault, {})
    assert raised.value.slug == "export.no_register"
    commitment = vault.keep(Entry("王小明", "passport 7").make_record(1))
    members = [SimpleNamespace(account=one[:20], kyc_commit=one) for one in (commitment, bytes(32))]
    assert list(map(open_names(vault, {}), members)) == ["王小明", ""]
    assert list(map(open_names(vault, {bytes(20): "Ada"}), members)) == ["王小明", "Ada"]
