"""The worked examples on three real operators, by the commands; the third began with a snapshot.

What only shows is typed in both languages at each point; what signs, in one of them.
"""

import json
import re
from collections import Counter
from pathlib import Path

import pytest

from node.backoffice.founding.programs import call
from protocol.contracts.ledger.accounts import ACCOUNT, FROZEN_IN
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.surplus.records import CLAIMS, PLANS, PlanState
from protocol.contracts.surplus.rows import KEPT_MAX
from tests.cluster.real_cluster import wait_until
from tests.cluster.year_cluster import LANGUAGES, NODES, Operators, hand_over
from tests.node.backoffice.surplus.sample_histories import (
    KEPT_CLASS,
    ROW_NAMES,
    found,
    live,
    write_money,
    write_plan,
)
from tests.node.backoffice.surplus.year_chain import ASSET, YearChain, address_of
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


def check_shown(operators: Operators, rows: list[list[int]], english: str, chinese: str) -> None:
    """Each member reads the amounts of the own rows, and a sentence with what is `paid`."""
    for member in {row[0] for row in rows}:
        own = [row[3:] for row in rows if row[0] == member]
        for one in operators.in_each_language():
            said = one.coop(member, "year", "n3")
            assert one.pick(english, chinese).format(paid=write_money(sum(row[-1] for row in own))) in said, (
                said
            )
            assert all(f" {write_money(n)}" in said for row in own for n in row if n), said


def vote_and_pay(operators: Operators, voter: int, rows: list[list[int]]) -> None:
    """Bring plan 1 from its previews to its slips."""
    operators.coop(voter, "surplus propose 1 --kept-days 365")
    operators.settle()
    check_shown(
        operators, rows, "If the members approve, {paid} CNY will be paid", "如果表决通过，{paid} CNY 将转入"
    )
    operators.pass_votes(voter, 1)
    operators.advance(48)
    wait_until(lambda: operators.read(PLANS, 1).state == PlanState.PAID, "the payment")
    operators.settle()
    check_shown(operators, rows, "is {paid} CNY.", "实付 {paid} CNY。")


def close(operators: Operators, year: int, result: int) -> None:
    amount = f"{write_money(result)} CNY"
    closed = operators.pick(f"with a net result of {amount}", f"已结账，盈余 {amount}")
    assert closed in operators.as_board(f"year close {year}")
    operators.settle()


def check_result(operators: Operators, result: int) -> None:
    for one in operators.in_each_language():
        assert f"{one.pick('Net result: ', '盈余：')}{write_money(result)} CNY" in one.coopd("year", "n3")


@pytest.mark.parametrize(
    ("case", "language"),
    [pytest.param(case, LANGUAGES[at % 2], id=case["case"]) for at, case in enumerate(load_later("list"))],
)
def test_an_example_goes_from_the_closing_to_the_slip(case: dict, language: str, tmp_path: Path) -> None:
    given, expect = case["given"], case["expect"]
    members, year = sorted({row[0] for row in expect["rows"]}), given["year"]["name"]
    (plan := tmp_path / "plan.toml").write_text(write_plan(given))
    with hand_over(live(tmp_path / "store", given, members[-1] + 1), members, language) as operators:
        check_result(operators, given["result"])
        close(operators, year, given["result"])
        left = write_money(expect["steps"]["left"])
        for one in operators.in_each_language():
            said = one.coopd(f"year preview {plan}", "n1")
            assert one.pick(f"; {left} is carried forward.", f"未分配 {left}。") in said
            for line in expect["lines"]:
                assert " ".join(write_money(line[name]) for name in ROW_NAMES[3:]) in said, said
        operators.as_board(f"year plan {plan}")
        operators.wait_confirmed(1)
        parts = [operators.json(member, "year", "n3") for member in members]
        assert [[int(row[name]) for name in ROW_NAMES] for one in parts for row in one["rows"]] == expect[
            "rows"
        ]
        assert parts[0]["alike"] == ["n1", "n2", "n3"]
        before = operators.classes()
        vote_and_pay(operators, members[0], count_as_money(expect["rows"], map(int, given.get("left", ()))))
        after = operators.classes()
    given_away = sum(after.get(one, 0) - before.get(one, 0) for one in (2010, 2090, 3010, 3020, 3030))
    assert (after[2050], after[3050]) == (0, expect["steps"]["left"])
    assert given_away + after[3050] == given["result"] + given["carried"]


def count_as_money(rows: list[list[int]], left) -> list[list[int]]:
    """Return rows as they are paid: nothing is kept of who has left."""
    gone = set(left)
    return [[*row[:-2], 0, row[-2] + row[-1]] if row[0] in gone else row for row in rows]


PAID_AND_KEPT = """year = 2046
line = [
  { name = "paid", points = "noted paid", rate = "100 %" },
  { name = "kept", points = "noted kept", rate = "100 %", kept = "100 %" },
]
"""
CLASS_OF = {"1": KEPT_CLASS, "9": KEPT_CLASS + 1}
"""The classes of the example, here."""


def live_choices(path: Path, given: dict) -> tuple[YearChain, dict[int, int]]:
    """Let members hold, leave and refuse as the example says; returns their savings accounts, too."""
    accounts, terms = {int(n): one for n, one in given["accounts"].items()}, given["shares"]["1"]
    more = [
        call("shares.create_class", "few", ASSET, terms["par"], False, 0, terms["maximum"], 0, 10_000, 0, 0)
    ]
    refusing = [
        (address_of(n), Chart.FREE_BALANCE, ASSET, 0) for n, one in accounts.items() if one["free"] != "open"
    ]
    more += [call("ledger.freeze", account, FROZEN_IN) for account in refusing]
    chain, saved = YearChain(path, "2046-01-01", len(accounts), more=more), {}
    for member, account in accounts.items():
        for count, instalment in account.get("shares", {}).values():
            chain.own(member, "shares.pay_instalment", CLASS_OF["1"], count * terms["par"] + instalment)
        if "savings" in account:
            saved[member] = chain.own(member, "savings.open", 1, 1)
        if account.get("standing") == "left":
            chain.leave(member)
    chain.go_to("2047-02-10")
    for name, at in (("paid", 1), ("kept", 2)):
        chain.note(name, 2046, {row[0]: row[at] for row in given["rows"]})
    chain.book_result(2046, sum(paid + kept for _, paid, kept in given["rows"]))
    return chain, saved


def read_balances(operators: Operators, node: str, members: list[int], saved: dict[int, int]) -> Counter:
    """Return the balances by member and class."""
    names = {(n, 2010): (address_of(n), 0) for n in members}
    names |= {(n, 2020): (savings.ADDRESS_OF, account) for n, account in saved.items()}
    names |= {(n, one): (shares.ADDRESS_OF, n) for n in members for one in (2040, 3010)}
    found = {
        at: operators.read(ACCOUNT, owner, at[1], ASSET, sub, node=node) for at, (owner, sub) in names.items()
    }
    return Counter({at: row.credit_balance for at, row in found.items() if row})


def test_each_is_paid_as_chosen_or_else(tmp_path: Path) -> None:
    (case,) = load_cases("pay")
    given, expect, members = case["given"], case["expect"], [row[0] for row in case["given"]["rows"]]
    (chain, saved), plan = live_choices(tmp_path / "store", given), tmp_path / "plan.toml"
    plan.write_text(PAID_AND_KEPT)
    with hand_over(chain, members, "zh") as operators:
        for member in members:
            account = given["accounts"][str(member)]
            if "choice" in account:
                where, number = account["choice"]
                operators.coop(
                    member, f"surplus payout-to {where} {saved.get(member) or CLASS_OF[str(number)]}"
                )
            if account.get("savings") == []:
                operators.coop(member, f"savings close {saved[member]}")
        operators.as_board("year close 2046")
        operators.as_board(f"year plan {plan}")
        operators.wait_confirmed(1)
        expected = read_balances(operators, "n1", members, saved)
        for member, debit, credit, amount in expect["entries"]:
            expected[member, int(debit)] -= amount * (debit != "2050")
            expected[member, int(credit)] += amount
        rows = [[n, 0, 0, 0, 0, *row] for n, paid, kept in given["rows"] for row in ((0, paid), (kept, 0))]
        left = [int(n) for n, one in given["accounts"].items() if "standing" in one]
        vote_and_pay(operators, members[0], count_as_money(rows, left))
        for node in NODES:
            assert read_balances(operators, node, members, saved) == expected
            claims = [operators.read(CLAIMS, address_of(n), ASSET, 1, node=node) for n in members]
            assert [[one.member, one.amount] for one in claims if one] == expect["waits"]
            for n in members:
                held = {
                    c: operators.read(shares.HOLDINGS, n, here, node=node) for c, here in CLASS_OF.items()
                }
                assert {c: [h.count, h.instalment] for c, h in held.items() if h} == expect["shares"][str(n)]
        for one in operators.in_each_language():
            for member, amount in expect["waits"]:
                waits = one.pick("{} is waiting for you", "还有 {} 等您领取").format(write_money(amount))
                assert waits in one.coop(member, "year")


def test_as_much_is_kept_as_one_may_hold_and_a_unit_more_is_refused(tmp_path: Path) -> None:
    chain, plan = YearChain(tmp_path / "store", "2046-01-01", 2), tmp_path / "plan.toml"
    chain.go_to("2047-02-10")
    chain.note("paid", 2046, {1: 1, 2: 1})
    chain.note("kept", 2046, {1: KEPT_MAX, 2: KEPT_MAX - 1})
    chain.close_year(2046, 3 * KEPT_MAX)
    with hand_over(chain, (1, 2), "en") as operators:
        plan.write_text(PAID_AND_KEPT.replace('"100 %" },', '"100 %", kept = "100 %" },', 1))
        for one in operators.in_each_language():
            said = one.as_board(f"year plan {plan}", code=1)
            assert all(word in said for word in ("surplus.cash", "10,000,000.00", "10,000,000.01")), said
        plan.write_text(PAID_AND_KEPT)
        operators.as_board(f"year plan {plan}")
        operators.wait_confirmed(1)
        vote_and_pay(operators, 1, [[1, 2, KEPT_MAX, KEPT_MAX, 0, KEPT_MAX, 1]])
        assert operators.read(shares.HOLDINGS, 1, KEPT_CLASS).count == KEPT_MAX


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


def check_verdict(operators: Operators, file: Path, expected: dict) -> None:
    error, *bounds = expected.get("refused", [None])
    for one in operators.in_each_language():
        said = one.coopd(f"year preview {file}", "n1", code=int(bool(error)))
        if error:
            unit = {"CAP": 10_000, "CASH": 100}.get(error)
            written = [f"{n / unit:g}{one.pick(' %', '%')}" if unit else write_money(n) for n in bounds]
            assert all(word in said for word in (f"surplus.{error.lower()}", *written)), said
            assert one.pick("No distribution plan was created.", "没有制定方案。") in said
        else:
            assert one.pick(" is carried forward.", "未分配") in said
    if not error:
        number = json.loads(operators.as_board(f"year plan {file} --json"))["plan"]
        operators.wait_confirmed(number)
        part = operators.json(1, f"year --plan {number}", "n3")
        assert (part["refusal"], part["alike"]) == (0, list(NODES))


def list_years(given: dict, expect: list[dict]) -> list[tuple[int, list]]:
    """List results of years, each with the plans for it; a year between two sets what is carried."""
    by_books, years, retained = {}, [], 0
    for plan, expected in zip(given["plans"], expect, strict=True):
        books = given | plan.get("instead", {})
        by_books.setdefault((books["carried"], books["result"]), []).append((plan, expected))
    for (carried, result), plans in by_books.items():
        years += [(carried - retained, []), (result, plans)]
        retained = carried + result
    return years


def test_rules_hold_to_the_unit_and_years_from_july_close_in_order(tmp_path: Path) -> None:
    ((refusing,), (closing,)) = load_later("refuse"), load_later("close")
    years = list_years(refusing["given"], refusing["expect"])
    first = closing["expect"][0]["year"] + YEARS_LATER - len(years)
    given = refusing["given"] | {"year": {"name": first, "first": f"{first - 1}-07-01"}}
    chain, file = found(tmp_path / "store", given, given["year"]["first"], 2), tmp_path / "plan.toml"
    for _, member, count in given["held"]["shares:1"]:
        chain.own(member, "shares.buy", 1, count)
    for year, (result, _) in enumerate(years, first):
        chain.go_to(f"{year}-01-10")
        chain.note("use", year, {int(member): n for member, n in given["noted"]["use"].items()})
        if result:
            chain.book(*((1610, 4090) if result > 0 else (5020, 2110)), abs(result))
    book_months(chain, closing["given"])
    with hand_over(chain, (1,), "zh") as operators:
        for one in operators.in_each_language():
            said = one.as_board(f"year close {first + 2}", code=1)
            assert (
                "year.not_next" in said and one.pick("years must be closed in order", "须按顺序结账") in said
            )
        for year, (result, plans) in enumerate(years, first):
            if result:
                close(operators, year, result)
            for plan, expected in plans:
                file.write_text(write_plan(given | {"plan": plan, "year": {"name": year}}))
                check_verdict(operators, file, expected)
        for one, expected in zip(operators.in_each_language(), closing["expect"], strict=True):
            check_result(operators, expected["result"])
            close(one, expected["year"] + YEARS_LATER, expected["result"])
