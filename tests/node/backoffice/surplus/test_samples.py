"""The worked examples, lived on a chain: from real deposits, shares, loans and payments to the money."""

from itertools import count, islice
from pathlib import Path

import pytest

from protocol.addresses import HRP_TEST, format_address
from protocol.contracts.shares.records import HOLDINGS, Holding
from protocol.contracts.surplus.records import DECLARATIONS
from tests.node.backoffice.surplus.sample_histories import KEPT_CLASS, ROW_NAMES, live, read_terms, write_plan
from tests.node.backoffice.surplus.year_chain import ASSET, CLERK, address_of, confirm, pay, vote_for
from tests.node.gateway.conftest import open_gateway
from tests.protocol.contracts.surplus_by_fractions import MEMBERS, compute_expected, draw_given
from tests.protocol.contracts.surplus_samples import load_cases

DRAWN = 20


def test_all_examples_are_there() -> None:
    assert len(load_cases("list")) == 7


@pytest.mark.parametrize("case", load_cases("list"), ids=lambda case: case["case"])
def test_each_preview_is_the_example_and_is_what_comes(case: dict, tmp_path: Path) -> None:
    check_lived(case["given"], case["expect"], max(row[0] for row in case["expect"]["rows"]) + 1, tmp_path)


@pytest.mark.slow
def test_drawn_years_that_begin_in_any_month_come_out_as_by_fractions(tmp_path: Path) -> None:
    drawn = ((given, *compute_expected(given, given["plan"])) for given in map(draw_given, count()))
    allowed = ((given, expect) for given, expect, refusal in drawn if refusal is None and expect["rows"])
    for at, (given, expect) in enumerate(islice(allowed, DRAWN)):
        (tmp_path / str(at)).mkdir()
        check_lived(given, expect, MEMBERS[-1], tmp_path / str(at))


def check_lived(given: dict, expect: dict, members: int, tmp_path: Path) -> None:
    everybody, chain = range(1, members + 1), live(tmp_path / "store", given, members)
    assert chain.do(CLERK, "treasury.close_year", ASSET, given["year"]["name"]) == given["result"]
    chain.lists = tmp_path / "lists"
    number = chain.plan(read_terms(write_plan(given)))
    file = confirm(chain, chain.lists, number)
    for gateway in open_gateway(chain):
        parts = {
            m: gateway.call("surplus_getPart", address=format_address(address_of(m), HRP_TEST))
            for m in everybody
        }
        rows = [[int(row[name]) for name in ROW_NAMES] for part in parts.values() for row in part["rows"]]
        assert rows == expect["rows"]
        assert [int(line["allPoints"]) for line in parts[1]["lines"]] == [
            one["points"] for one in expect["lines"]
        ]
        steps = {name: value for name, value in expect["steps"].items() if name != "reserves"}
        assert {name: int(parts[1]["steps"][name]) for name in steps} == steps

        ready = vote_for(chain, number)
        free, before = {m: chain.free(m) for m in everybody}, chain.balances()
        chain.commit_later(ready - chain.now)
        pay(chain, file, number)
        for member, part in parts.items():
            paid, kept = (sum(int(row[name]) for row in part["rows"]) for name in ("paid", "kept"))
            is_gone = str(member) in given.get("left", {})
            shares = (chain.read(HOLDINGS, member, KEPT_CLASS) or Holding()).count
            assert (chain.free(member) - free[member], shares) == (
                (paid + kept, 0) if is_gone else (paid, kept)
            )
        moved = {one: balance - before.get(one, 0) for one, balance in chain.balances().items()}
        given_away = sum(moved.get(one, 0) for one in (2010, 2090, 3010, 3020, 3030))
        left = chain.read(DECLARATIONS, given["year"]["name"], ASSET).steps.left
        assert (given_away + left, chain.balances()[2050]) == (given["result"] + given["carried"], 0)
        assert chain.balances()[3050] == left == steps["left"]
