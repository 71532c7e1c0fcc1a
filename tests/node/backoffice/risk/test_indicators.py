"""The indicators as pure functions: a worked example, rounding, and limits at the last unit."""

import json
from pathlib import Path

import pytest

from node.backoffice.risk.indicators import (
    DEFAULT_LIMITS,
    Facts,
    Limit,
    Ratio,
    compute_capital,
    compute_ratios,
    list_large,
)


def read_balances(given):
    return {int(one): -amount if one == "1190" else amount for one, amount in given.items()}


def test_the_worked_example():
    case = json.loads((Path(__file__).parent / "11-oversight.json").read_text())
    given, expect = case["given"], case["expect"]
    balances, owed = {**read_balances(given["balances"]), 4010: given["result"]}, dict(given["owed"])
    facts = Facts(
        balances,
        read_balances(given["year_before"]),
        given["operating_cost"],
        given["late"]["31 to 365 days"],
        given["late"]["above 365 days"],
        max(owed.values()),
        sum(owed[member] for member in given["insiders"]),
    )
    ratios = compute_ratios(facts)
    assert {name: ratio.bp for name, ratio in ratios.items()} == expect["hundredths"]
    crossed = {name: Limit(*ends).find_crossed(ratios[name]) for name, ends in given["limits"].items()}
    assert [[name, *end, ratios[name].bp] for name, end in crossed.items() if end] == expect["alarms"]
    large = list_large(owed, compute_capital(balances), given["large_bp"])
    assert sorted(map(list, large)) == expect["large"]


@pytest.mark.parametrize(
    ("part", "whole", "bp"),
    [
        (1, 20_000, 0),
        (3, 20_000, 2),
        (5, 20_000, 2),
        (-3, 20_000, -2),
        (2, 3, 6_667),
        (1, 0, None),
        (1, -5, None),
    ],
)
def test_a_ratio_is_rounded_half_even(part, whole, bp):
    assert Ratio(part, whole).bp == bp


def test_one_unit_crosses_a_limit_that_rounding_would_keep():
    limit, whole = Limit(7_000, 8_000), 10**12
    assert (
        limit.find_crossed(Ratio(7 * 10**11, whole)) is limit.find_crossed(Ratio(8 * 10**11, whole)) is None
    )
    assert limit.find_crossed(Ratio(7 * 10**11 - 1, whole)) == ("below", 7_000)
    assert limit.find_crossed(Ratio(8 * 10**11 + 1, whole)) == ("above", 8_000)


def test_empty_books_have_no_ratio_and_cross_no_limit():
    ratios = compute_ratios(Facts({}, {}, 0, 0, 0, 0, 0))
    assert {ratio.bp for ratio in ratios.values()} == {None}
    assert not any(limit.find_crossed(ratios[name]) for name, limit in DEFAULT_LIMITS.items())
