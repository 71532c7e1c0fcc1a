"""The worked examples on three real operators, by the commands; the third began with a snapshot."""

import json
import re
from pathlib import Path

import pytest

from tests.cluster.real_cluster import wait_until
from tests.cluster.year_cluster import LANGUAGES, hand_over
from tests.node.year.lived_samples import ROW_NAMES, found, live, write_money, write_plan
from tests.node.year.year_chain import YearChain
from tests.protocol.contracts.surplus_samples import load_cases

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

YEARS_LATER = 40
"""The clocks of nodes move only ahead. Leap years stay what they are."""


def load_later(kind: str) -> list[dict]:
    def shift(found: re.Match) -> str:
        return str(int(found[0]) + YEARS_LATER)

    return json.loads(
        re.sub(r'(?<=")20\d\d(?=-\d\d)|(?<="name": )20\d\d', shift, json.dumps(load_cases(kind)))
    )


@pytest.mark.parametrize(
    ("case", "language"),
    [pytest.param(case, LANGUAGES[at % 2], id=case["case"]) for at, case in enumerate(load_later("list"))],
)
def test_an_example_goes_from_the_closing_to_the_slip(case: dict, language: str, tmp_path: Path) -> None:
    given, expect = case["given"], case["expect"]
    members, year = sorted({row[0] for row in expect["rows"]}), given["year"]["name"]
    (plan := tmp_path / "plan.toml").write_text(write_plan(given))
    with hand_over(live(tmp_path / "store", given, members[-1] + 1), members, language) as operators:
        assert f"{write_money(given['result'])} CNY" in operators.as_board(f"year close {year}")
        operators.settle()
        left = write_money(expect["steps"]["left"])
        assert operators.pick(f"; {left} stay.", f"未分配 {left}。") in operators.as_board(
            f"year plan {plan}"
        )
        operators.wait_confirmed(1)
        parts = [operators.json(member, "year", "n3") for member in members]
        assert [[int(row[name]) for name in ROW_NAMES] for one in parts for row in one["rows"]] == expect[
            "rows"
        ]
        assert parts[0]["alike"] == ["n1", "n2", "n3"]

        operators.coop(members[0], "year propose 1 --kept-days 365")
        operators.pass_votes(members[0], 1)
        before = operators.classes()
        operators.advance(48)
        wait_until(lambda: operators.json(members[0], "year")["state"] == "paid", "the payment")
        paid = write_money(sum(row[-1] for row in expect["rows"] if row[0] == members[0]))
        assert operators.pick(f"is {paid} CNY.", f"实付 {paid} CNY。") in operators.coop(members[0], "year")
        after = operators.classes()
    given_away = sum(after.get(one, 0) - before.get(one, 0) for one in (2010, 2090, 3010, 3020, 3030))
    assert (after[2050], after[3050]) == (0, expect["steps"]["left"])
    assert given_away + after[3050] == given["result"] + given["carried"]


def book_months(chain: YearChain, given: dict) -> None:
    late = {(month, one): (debit, credit, year) for month, one, debit, credit, year in given["late"]}
    for month in sorted(given["classes"]["4010"]):
        chain.go_to(f"{month}-10")
        for one, months in given["classes"].items():
            (debit, credit), (late_debit, late_credit, year) = (
                months[month],
                late.get((month, one), (0, 0, 0)),
            )
            for more, of_year in (
                (late_debit - late_credit, year + YEARS_LATER),
                (debit - late_debit, 0),
                (late_credit - credit, 0),
            ):
                if more:
                    chain.book(*((int(one), 2110) if more > 0 else (1610, int(one))), abs(more), of_year)


@pytest.mark.parametrize("language", LANGUAGES)
def test_rules_hold_to_the_unit_and_years_from_july_close_in_order(language: str, tmp_path: Path) -> None:
    ((refusing,), (closing,)) = load_later("refuse"), load_later("close")
    year = closing["expect"][0]["year"] + YEARS_LATER - 1
    given = refusing["given"] | {"year": {"name": year, "first": f"{year - 1}-07-01"}}
    chain = found(tmp_path / "store", given, given["year"]["first"], 2)
    for _, member, count in given["held"]["shares:1"]:
        chain.own(member, "shares.buy", 1, count)
    chain.note("use", year, {int(member): n for member, n in given["noted"]["use"].items()})
    chain.book(1610, 4090, given["result"])
    book_months(chain, closing["given"])
    with hand_over(chain, (), language) as operators:
        assert "year.not_next" in operators.as_board(f"year close {year + 1}", code=1)
        operators.as_board(f"year close {year}")
        for plan, expected in zip(given["plans"], refusing["expect"], strict=True):
            if "instead" in plan:  # It is of a year with another result.
                continue
            (file := tmp_path / "plan.toml").write_text(write_plan(given | {"plan": plan}))
            error, *bounds = expected.get("refused", [None])
            said = operators.coopd(f"year try {file}", "n1", code=int(bool(error)))
            if error:
                unit = {"CAP": 10_000, "CASH": 100}.get(error)
                written = [
                    f"{n / unit:g}{operators.pick(' %', '%')}" if unit else write_money(n) for n in bounds
                ]
                assert all(word in said for word in (f"surplus.{error.lower()}", *written)), said
                assert operators.pick("Nothing was planned.", "没有制定方案。") in said
        for expected in closing["expect"]:
            said = operators.as_board(f"year close {expected['year'] + YEARS_LATER}")
            result = write_money(expected["result"])
            assert operators.pick(f"with a result of {result} CNY", f"已结账，盈余 {result} CNY") in said
