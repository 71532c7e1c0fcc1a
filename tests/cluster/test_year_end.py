"""The end of a year on three real operators, by the commands: n2 has a wrong row, n3 began with a snapshot.

A board of two keys closes, one plan fails, and another is paid to members of every standing under kills.
"""

import json
import shlex
from contextlib import suppress
from pathlib import Path

import pytest

from node.backoffice.founding.programs import call
from node.backoffice.terms.governance import VOTE
from node.common.failure import Exit, Failure
from node.devtools.localnet import faults
from node.devtools.localnet.demo_coop import decide
from node.wallet.activation import letter_policy
from protocol.contracts.ledger.accounts import ACCOUNT, FROZEN_IN
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.multisig.methods import reveal
from protocol.contracts.policies import LeafTag, compute_address
from protocol.contracts.savings import records as savings
from protocol.contracts.shares.records import HOLDINGS
from protocol.contracts.surplus.records import PLANS, PlanState
from tests.cluster.real_cluster import leader_of, wait_ready, wait_until
from tests.cluster.year_cluster import LANGUAGES, NODES, Operators, hand_over
from tests.node.backoffice.surplus.sample_histories import write_address, write_money
from tests.node.backoffice.surplus.year_chain import (
    ASSET,
    CLERK,
    MONEY,
    SHOP,
    TILL,
    YearChain,
    address_of,
    change_purchase,
    key_of,
)

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

MEMBERS = range(1, 122)
BUYERS = PLAIN, SAVES, HAS_CLOSED, IS_FULL, HAS_LEFT, HAS_DIED, IS_FROZEN = MEMBERS[:7]
HAS_NO_KEY = MEMBERS[-1]
BOARD = (2, tuple((LeafTag.KEY, key_of(member).public_key, 1) for member in (PLAIN, SAVES)))
FEW, KEPT = 3, 4
"""Classes of shares."""
INCOME, DECEMBER_INTEREST, DEPRECIATION = 2 * 10**12, 31 * 100, 6_000
RESULT = INCOME - DECEMBER_INTEREST - DEPRECIATION
HOURS, HOUR_LINES = 10, 11
POOL = RESULT - HOURS * HOUR_LINES * len(MEMBERS)
"""With it a plan gives away all."""
REFUND = 'name = "返还"\npoints = "paid to {shop}"\npool = "{pool}"\ntax = "5 %"\nkept = "0.1 %"'
WORK = 'name = "work"\npoints = "noted hours"\nrate = "100 %"'


def write_plan(file: Path, pool: int) -> Path:
    refund = REFUND.format(shop=write_address(SHOP), pool=write_money(pool))
    file.write_text("\n[[line]]\n".join(["year = 2046", refund, *[WORK] * HOUR_LINES]), encoding="utf-8")
    return file


def found(path: Path) -> YearChain:
    board, by_letter = compute_address(BOARD), compute_address(letter_policy(key_of("letter").public_key))
    thaw = {"like": "ordinary", "name": "thaw", "number": 2, "quorum": "0 %", "decides": ["ledger.unfreeze"]}
    more = (
        call("shares.create_class", "few", ASSET, 100, False, 0, 1, 0, 10_000, 0, 0),
        call("assets.set_custodian", address_of(SHOP), ASSET, tolerance=0),
        call("auth.grant_role", address_of(CLERK), "registrar"),
        call("auth.open", board),
        call("auth.grant_role", board, "board"),
        decide(VOTE, thaw),
        call("ledger.freeze", (address_of(IS_FROZEN), Chart.FREE_BALANCE, ASSET, 0), FROZEN_IN),
        call("members.apply", kind=1, account=by_letter, kyc_commit=bytes(32), referrer=None),
        call("members.admit", HAS_NO_KEY),
    )
    chain = YearChain(path, "2046-01-01", len(MEMBERS) - 1, more=more)
    chain.run(chain.sign(CLERK, reveal.instruction(board, BOARD)))
    return chain


def live_year(chain: YearChain) -> int:
    """Go to February 2047, with much that a closing lacks; returns the height of a purchase."""
    chain.go_to("2046-11-01")
    for member in reversed(BUYERS):
        chain.transfer(member, SHOP, 1_000 * member)
    bought_at = chain.executor.head.height
    chain.own(IS_FULL, "shares.buy", FEW, 1)
    chain.book(1510, 2110, 60_000)
    chain.book(2190, 2110, 700)
    chain.go_to("2046-12-01")
    for member, product in ((PLAIN, 3), (SAVES, 1), (HAS_CLOSED, 1)):
        assert chain.own(member, "savings.open", product, 10**6) == member
    chain.leave(HAS_LEFT)
    chain.do(CLERK, "members.report_death", HAS_DIED, bytes(32))
    chain.go_to("2046-12-31", 86_000)
    chain.book(1610, 4090, INCOME)
    chain.own(PLAIN, "treasury.contribute", 1, 500)
    line = chain.do(CLERK, "treasury.allot", 1, "roof", 500, 2046, False, "", False)
    chain.do(CLERK, "treasury.request", line, address_of(SHOP), 500, bytes(32))
    chain.own(PLAIN, "audit.raise", 0, 1, "treasurer", 0, bytes(32))
    chain.go_to("2047-01-01", 60)
    chain.book(1610, 4090, 777)
    chain.note("hours", 2046, dict.fromkeys(MEMBERS, HOURS))
    chain.go_to("2047-02-10")
    chain.book(5020, 2110, 5, 2046, is_approved=False)
    return bought_at


def work_off_the_checklist(operators: Operators) -> None:
    said = operators.coopd("year", "n3")
    for line in (
        ("attested statement dated on or after the last day of the year: 1", "对账单证明的银行账户：1 个"),
        ("not been posted: no. 5 coop treasury journal list", "记账申请：5 号 coop treasury journal list"),
        ("not yet counted as its expenses: no. 1", "付款申请：1 号"),
        ("Open audit findings: no. 1", "尚未了结的审计发现：1 号"),
        ("Equipment of 600.00 was not depreciated", "固定资产 600.00 本年度未计提折旧"),
        ("7.00 is still in suspense", "还有 7.00 待查"),
        ("Next: coopd year close 2046", "下一步：coopd year close 2046"),
    ):
        assert operators.pick(*line) in said, said
    assert "coop treasury journal 5020 1510 AMOUNT --year 2046" in said
    operators.coop(CLERK, f"treasury journal 5020 1510 {write_money(DEPRECIATION)} --year 2046")
    operators.coop(TILL, "treasury journal approve 6")
    assert "depreciation" not in operators.coopd("year --json", "n1")


def close_with_two_keys(operators: Operators, folder: Path) -> None:
    def export() -> str:
        days, file = "--from-day 2046-01-01 --to-day 2046-12-31", folder / "results.csv"
        operators.coopd(f"export csv --report results {days} --out {file}", "n1")
        return file.read_text(encoding="utf-8")

    before = export()
    said = operators.as_board("year close 2046", PLAIN, Exit.MORE_SIGNATURES)
    assert operators.pick("1 more of the 2 keys", "还须 1 把") in said and "coop multisig approve 1" in said
    assert operators.ask("treasury_year", asset=ASSET, year=2046)["closedWith"] is None
    operators.coop(SAVES, "multisig approve 1")
    assert int(operators.ask("treasury_year", asset=ASSET, year=2046)["closedWith"]) == RESULT
    assert export() == before and write_money(RESULT).replace(",", "") in before


def plan_twice(operators: Operators, folder: Path) -> None:
    """Plan 1 gives away all, and becomes one unit too large; plan 2 gives what is there then."""
    whole, less = write_plan(folder / "whole.toml", POOL), write_plan(folder / "less.toml", POOL - 1)
    said = operators.as_board(f"year plan {whole}")
    crossed = (
        "the limit of 10.00 % on E8, which would go from 14.08 % to 0.00 %",
        "E8 将越过限值 10.00%：从 14.08% 变为 0.00%",
    )
    assert operators.pick(*crossed).replace(" ", "") in said.replace(" ", ""), said
    operators.wait_confirmed(1)
    named = operators.pick(
        "n2 has calculated a different allocation for distribution plan 1", "n2 算出的 1 号分配方案清单"
    )
    wait_until(lambda: named in operators.coopd("status", "n3"), "the warning")
    operators.coop(PLAIN, "surplus propose 1 --kept-days 365")
    assert "coop vote show 1" in operators.coopd("year", "n1")

    operators.coop(CLERK, "call treasury appropriate 1 0.01 false")
    too_large = operators.pick("allocates more than is left", "超过提取公积金后的可分配盈余")
    assert too_large in operators.coop(PLAIN, "year") and too_large in operators.coopd("year", "n1")
    assert too_large in operators.coop(PLAIN, "surplus propose 1 --kept-days 365", code=1)
    operators.as_board(f"year plan {less}", SAVES, Exit.MORE_SIGNATURES)
    operators.coop(PLAIN, "multisig approve 2")
    operators.wait_confirmed(2)
    operators.coop(PLAIN, "surplus propose 2 --kept-days 365")
    said = operators.coop(PLAIN, "year")
    for line in (
        ("The same allocation was computed by n1, n3;", "n1、n3 算出的清单相同"),
        ("n2 computed", "n2 算出的清单不同"),
    ):
        assert operators.pick(*line) in said, said


def find_part(operators: Operators, member: int, node: str) -> dict | None:
    with suppress(Failure):
        return operators.call("surplus_getPart", node, address=write_address(member))
    return None


def pay_under_kills(operators: Operators) -> None:
    """No node can keep a list when the vote runs; then n1 alone can, and waits for the others' parts."""

    def count_paid() -> int:
        return operators.read(PLANS, 2).parts_paid

    folders = [operators.config(node).lists_path for node in NODES]
    for folder in folders:
        folder.rename(folder.with_suffix(".lost"))
        folder.touch()
    operators.advance(48)
    assert (operators.read(PLANS, 2).state, count_paid()) == (PlanState.DECLARED, 0)
    folders[0].unlink()
    wait_until(count_paid, "the first part", 0.02)
    for node in operators.net.state.nodes:
        faults.kill(node)
    paid = count_paid()
    assert paid < operators.read(PLANS, 2).summary.parts
    operators.net.stop()
    operators.coopd("localnet up --detach")
    wait_until(lambda: count_paid() > paid, "another part", 0.02)
    faults.kill(leader := leader_of(operators.net))
    for folder in folders[1:]:
        folder.unlink()
    operators.coopd(f"localnet restart {leader.name} --no-gateway")
    wait_until(lambda: operators.read(PLANS, 2).state == PlanState.PAID, "the last part")
    for node in NODES:
        wait_ready(operators.net, node)
    operators.settle()


def list_free(operators: Operators) -> dict[int, tuple[int, int]]:
    """Return each member's free balance and claims."""
    listed = json.loads(operators.coopd("year dormant --years 0 --json", "n1"))
    return {one["member"]: (int(one["free"]), int(one["claims"])) for one in listed}


def check_payment(operators: Operators, parts: dict[int, dict], before: dict[int, tuple[int, int]]) -> int:
    """Each got what the preview said, where the member chose or else; returns what waits as a claim."""
    paid, kept = (
        {member: sum(int(row[name]) for row in part["rows"]) for member, part in parts.items()}
        for name in ("paid", "kept")
    )
    came = dict.fromkeys(MEMBERS, HOURS * HOUR_LINES) | paid | {SAVES: 0, IS_FROZEN: 0}
    came |= {member: paid[member] + kept[member] for member in (HAS_LEFT, HAS_DIED)}
    waits = {IS_FROZEN: paid[IS_FROZEN]}
    assert list_free(operators) == {m: (before.get(m, (0,))[0] + came[m], waits.get(m, 0)) for m in MEMBERS}
    held = {member: row.count for member in BUYERS if (row := operators.read(HOLDINGS, member, KEPT))}
    assert held == {member: kept[member] for member in BUYERS if member not in (HAS_LEFT, HAS_DIED)}
    saved = operators.read(ACCOUNT, savings.ADDRESS_OF, Chart.SAVINGS, ASSET, SAVES)
    assert saved.credit_balance == 10**6 + paid[SAVES]
    for member in (HAS_LEFT, HAS_DIED):
        slip, amount = operators.coop(member, "year"), write_money(came[member])
        assert operators.pick(f"is {amount} CNY.", f"实付 {amount} CNY。") in slip, slip
        assert parts[member]["keptAsMoney"] and operators.pick("as shares", "转为股金") not in slip
    assert "frozen" in operators.coop(HAS_DIED, f"pay {write_address(PLAIN)} 1", code=1)
    assert operators.classes()[2050] == paid[IS_FROZEN]
    return paid[IS_FROZEN]


def claim(operators: Operators, waits: int) -> None:
    said = operators.coop(IS_FROZEN, "year")
    assert (
        operators.pick(f"{write_money(waits)} is waiting for you", f"还有 {write_money(waits)} 等您领取")
        in said
    )
    assert "frozen" in operators.coop(IS_FROZEN, "surplus claim", code=1)
    account = json.dumps(
        {"owner": write_address(IS_FROZEN), "class": Chart.FREE_BALANCE, "asset": ASSET, "sub": 0}
    )
    operators.coop(PLAIN, shlex.join(["propose", "thaw", "Thaw", f"ledger.unfreeze '{account}' {FROZEN_IN}"]))
    operators.pass_votes(PLAIN, 3)
    operators.advance(48)
    operators.coop(IS_FROZEN, "surplus claim")
    assert list_free(operators)[IS_FROZEN] == (MONEY - 1_000 * IS_FROZEN + waits, 0)


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_year_is_closed_planned_and_paid(language: str, tmp_path: Path) -> None:
    bought_at = live_year(chain := found(tmp_path / "store"))
    with hand_over(
        chain, BUYERS, language, lambda net: change_purchase(net.config("n2"), bought_at)
    ) as operators:
        work_off_the_checklist(operators)
        close_with_two_keys(operators, tmp_path)
        plan_twice(operators, tmp_path)
        for member, place in ((SAVES, "savings 2"), (HAS_CLOSED, "savings 3"), (IS_FULL, f"shares {FEW}")):
            operators.coop(member, f"surplus payout-to {place}")
        operators.coop(HAS_CLOSED, "savings close 3")
        assert operators.pick("into your current account", "转入您的可用余额") in operators.coop(
            HAS_CLOSED, "year"
        )
        wait_until(lambda: find_part(operators, PLAIN, "n2"), "the list that n2 makes of its peers' rows")
        parts = {member: find_part(operators, member, "n2") for member in BUYERS}
        operators.pass_votes(PLAIN, 1, 2)
        free, before = list_free(operators), operators.classes()
        pay_under_kills(operators)
        assert operators.pick("(code 2405)", "（2405）") in operators.coop(PLAIN, "vote show 1")
        claim(operators, check_payment(operators, parts, free))
        after = operators.classes()
        assert (after[2050], after[3050]) == (0, 0)
        assert sum(after.get(n, 0) - before.get(n, 0) for n in (2010, 2020, 2090, 3010, 3020)) == RESULT - 1
        silent = operators.coopd("year dormant --years 1", "n1")
        assert silent.startswith(operators.pick("member dormant since", "社员号 最后办理日"))
        assert silent.endswith(f" {HAS_NO_KEY} 2046-01-01 1.10 CNY 0.00 CNY") and f" {PLAIN} 20" not in silent
