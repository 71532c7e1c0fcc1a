"""The worked examples, lived on a chain: from real deposits, shares, loans and payments to the money."""

import json
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest

from node.founding.programs import call
from node.terms.context import Coop, Currency
from node.terms.surplus_files import read_plan
from node.toml_file import TomlFile
from protocol.addresses import HRP_TEST, format_address
from protocol.contracts.shares.records import HOLDINGS, Holding
from protocol.contracts.surplus import plans
from protocol.contracts.surplus.records import DECLARATIONS, Reserve, Rules
from protocol.vm.program import NO_ACTOR, acted_by
from tests.node.rpc.conftest import open_gateway
from tests.node.year.year_chain import ASSET, CLERK, SHOP, TILL, YearChain, address_of, confirm, pay, vote_for

SAMPLES = sorted(
    (Path(__file__).parents[2] / "protocol" / "contracts" / "year_samples").glob("0[1-7]-*.json")
)
COOP = Coop(
    "sacco", (Currency(ASSET, "CNY", 0),), 1, {f"fund {n}": n for n in (1, 2, 3)}, find_address=address_of
)
SAMPLED = {"day": "daily", "month end": "month end", "month low": "lowest of month"}
KEPT_CLASS = 3


def write_plan(given: dict) -> str:
    """Write the plan of an example as a board would."""
    text = f"year = {given['year']['name']}\n"
    for line in given["plan"]["lines"]:
        match line["points"]:
            case {"held": held, "sample": sample}:
                points = f"{held.replace(':', ' ')}, {SAMPLED[sample]}"
            case {"moved": moved}:
                points = "loan interest" if moved == "interest" else f"paid to {SHOP}"
            case {"noted": name}:
                points = f"noted {name}"
        keys = {
            key: line[key] for key in ("name", "pool", "tax_by", "cost", "stay", "outside") if key in line
        }
        for key, unit in (("rate_ppm", 10_000), ("tax_bp", 100), ("kept_bp", 100)):
            keys |= {key.partition("_")[0]: f"{line[key] / unit} %"} if key in line else {}
        text += "[[line]]\n" + "".join(
            f"{k} = {json.dumps(v)}\n" for k, v in {**keys, "points": points}.items()
        )
    return (
        text
        + "[funds]\n"
        + "".join(f"{fund} = {amount}\n" for fund, amount in given["plan"].get("funds", ()))
    )


def found(path: Path, given: dict, first_day: str, members: int) -> YearChain:
    rules, reserves = given["rules"], given["rules"]["reserves"]
    made = tuple(Reserve(one["fund"], one["bp"], one.get("until_bp", 0)) for one in reserves)
    more = [
        acted_by(
            NO_ACTOR, plans.set_rules.instruction(ASSET, Rules(made, rules["by_use_bp"], rules["money_bp"]))
        )
    ]
    for balance in [one["balance"] for one in reserves if "balance" in one]:
        cash, reserve = ((address_of(TILL), one, ASSET, 0) for one in (1020, 3020))
        more += [
            call("ledger.open", reserve, flags=None),
            call("ledger.leg", cash, reserve, balance, 0, 1, b""),
        ]
    return YearChain(path, first_day, members, rules["dividend_cap_ppm"].get("1", 0), more)


class Life:
    """Does what an example says of its members."""

    def __init__(self, chain: YearChain) -> None:
        self.chain, self.saved, self.loans, self.payments = chain, {}, {}, {}

    def change_shares(self, member: int, change: int) -> None:
        self.chain.own(member, "shares.buy", 1, change) if change > 0 else self.chain.sell_shares(
            member, -change
        )

    def change_savings(self, member: int, change: int) -> None:
        if member not in self.saved:
            self.saved[member] = self.chain.own(member, "savings.open", 1, change)
        else:
            self.chain.own(
                member,
                "savings.deposit" if change > 0 else "savings.withdraw",
                self.saved[member],
                abs(change),
            )

    def change_shop(self, member: int, change: int) -> None:
        self.chain.transfer(*((member, SHOP) if change > 0 else (SHOP, member)), abs(change))

    def borrow(self, member: int) -> None:
        """Take a loan whose interest is due, and more than all that the example pays."""
        self.loans[member] = self.chain.borrow(member, 30_000_000)

    def change_interest(self, member: int, change: int) -> None:
        if change > 0:
            self.chain.own(member, "lending.repay", self.loans[member], change)
            self.payments[member] = self.payments.get(member, 0) + 1
        else:
            self.chain.do(CLERK, "lending.reverse", self.loans[member], self.payments[member])

    def leave(self, member: int) -> None:
        if member in self.saved:
            self.chain.own(member, "savings.close", self.saved[member])
        self.chain.leave(member)


def list_changes(given: dict) -> list[tuple[str, str, int, int]]:
    kinds = {**given.get("held", {}), **given.get("moved", {})}
    return [
        (day, kind.partition(":")[0], member, n) for kind, rows in kinds.items() for day, member, n in rows
    ]


def list_events(given: dict, life: Life, first_year: int) -> Iterator[tuple[str, object]]:
    year, chain = given["year"]["name"], life.chain
    for day, kind, member, change in list_changes(given):
        yield day, partial(getattr(life, f"change_{kind}"), member, change)
    for member in {member for _, member, _ in given.get("moved", {}).get("interest", ())}:
        yield f"{year - 1}-11-15", partial(life.borrow, member)
    for member, day in given.get("left", {}).items():
        yield day, partial(life.leave, int(member))
    for name, points in given.get("noted", {}).items():
        yield f"{year + 1}-01-05", partial(chain.note, name, year, {int(m): p for m, p in points.items()})
    results = {year - 1: given["carried"], year: given["result"]}
    for closed in range(first_year, year + 1):
        yield f"{closed + 1}-02-10", partial(chain.close_year, closed, results.get(closed, 0))


def live(path: Path, given: dict, members: int) -> YearChain:
    first_year = min([given["year"]["name"] - 1, *[int(day[:4]) for day, *_ in list_changes(given)]])
    chain = found(path, given, f"{first_year}-01-01", members)
    for day, do in sorted(list_events(given, Life(chain), first_year), key=lambda event: event[0]):
        chain.go_to(day)
        do()
    return chain


def test_all_examples_are_there() -> None:
    assert len(SAMPLES) == 7


@pytest.mark.parametrize("path", SAMPLES, ids=lambda path: path.stem)
def test_each_preview_is_the_example_and_is_what_comes(path: Path, tmp_path: Path) -> None:
    case = json.loads(path.read_text())
    given, expect = case["given"], case["expect"]
    everybody = range(1, max(row[0] for row in expect["rows"]) + 2)
    chain = live(tmp_path / "store", given, everybody[-1])
    chain.lists = tmp_path / "lists"
    number = chain.plan(read_plan(TomlFile("plan.toml", write_plan(given)), COOP))
    file = confirm(chain, chain.lists, number)
    for gateway in open_gateway(chain):
        parts = {
            m: gateway.call("surplus_getPart", address=format_address(address_of(m), HRP_TEST))
            for m in everybody
        }
        names = ("member", "line", "points", "gross", "tax", "kept", "paid")
        rows = [[int(row[name]) for name in names] for part in parts.values() for row in part["rows"]]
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
