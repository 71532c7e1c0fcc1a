"""Three whole nodes compute, confirm and pay a list: from a snapshot, with a wrong row, under kills."""

import shutil
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest
import trio

from node.backoffice.surplus.allocation import compute_list
from node.backoffice.surplus.allocation_file import ListFile, ListMissing
from node.backoffice.surplus.plan_states import find_said, list_plans
from node.common.clock import SystemClock
from node.common.config import CONSENSUS_KEY, Config, Peer
from node.daemon.consensus.signer import Signer
from node.daemon.jobs import surplus_allocation, surplus_payout
from node.store.journal import walk_postings
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot, open_snapshot, restore_store
from node.wallet.keyring import Keyring
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.surplus.records import (
    PLANS,
    Line,
    Measure,
    PlanState,
    Sample,
    Source,
    Terms,
)
from protocol.contracts.surplus.rows import Payout
from protocol.vm.view import View
from tests.bench.virtual_payout import pay_on_virtual_clock
from tests.cluster.real_cluster import own_port
from tests.node.backoffice.surplus.year_chain import (
    ASSET,
    SHOP,
    YearChain,
    address_of,
    change_purchase,
    confirm,
    vote_for,
    year_from,
)
from tests.node.daemon import test_app
from tests.node.daemon.test_app import Cluster

MEMBERS = range(1, 31)
MEASURES = (
    Measure(Source.SAVINGS, 0, Sample.DAILY),
    Measure(Source.SHARES, 1, Sample.MONTH_END),
    Measure(Source.PAID_TO, account=address_of(SHOP)),
)
TERMS = Terms(
    ASSET, 2040, tuple(Line(f"line {n}", MEASURES[n % 3], pool=1_000 + n, stay=n == 2) for n in range(12))
)
PLAN = 1


@dataclass
class Planned:
    """A chain whose plan no node has seen yet; `bought_at` is the height of member 1's purchase."""

    chain: YearChain
    payout: Payout
    bought_at: int


@pytest.fixture
def planned(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Planned:
    for module in (surplus_allocation, surplus_payout):
        monkeypatch.setattr(module, "PAUSE_SECONDS", 0.05)
    monkeypatch.setattr(surplus_allocation, "RETRY_SECONDS", 0.05)
    monkeypatch.setattr(surplus_allocation, "RETRY_SECONDS_MAX", 0.5)
    chain = YearChain(tmp_path / "store", "2040-01-01", MEMBERS[-1])
    for member in reversed(MEMBERS):
        if member < MEMBERS[-1]:
            chain.own(member, "savings.open", 1, 10_000 + member)
            chain.own(member, "shares.buy", 1, 5_000 + member)
        chain.transfer(member, SHOP, 700 + member)
    bought_at = chain.executor.head.height
    chain.go_to("2040-12-30")
    chain.leave(MEMBERS[-1])
    chain.go_to("2041-01-03")
    chain.close_year(2040, 100_000)
    assert chain.plan(TERMS) == PLAN
    return Planned(chain, compute_list(chain.store, TERMS, year_from("2040-01-01")), bought_at)


@asynccontextmanager
async def run_nodes(
    chain: YearChain,
    monkeypatch: pytest.MonkeyPatch,
    now: int = 0,
    from_snapshot: tuple[int, ...] = (),
    prepare=None,
) -> AsyncIterator[Cluster]:
    """Hand the chain to its three operators, whose clocks go on from a time."""
    folder, height = chain.path.parent, chain.executor.head.height
    snapshots = SnapshotFolder(folder / "snapshots")
    create_snapshot(chain.store, snapshots)
    offset_ms = ((now or chain.now) + 1) * 1_000 - SystemClock().wall_ms()
    chain.store.close()
    monkeypatch.setattr(test_app, "SystemClock", lambda: SystemClock(offset_ms))
    port = own_port() + 1
    peers = [
        Peer(one.name, one.node_key.public_key, "127.0.0.1", port + at)
        for at, one in enumerate(chain.operators)
    ]
    configs = []
    for at, one in enumerate(chain.operators):
        config = Config(
            folder / one.name, operator=one.name, listen_port=port + at, peers=(*peers[:at], *peers[at + 1 :])
        )
        config.home.mkdir()
        config.genesis_path.write_bytes(chain.genesis.encode())
        Keyring(config.keys_path).save(CONSENSUS_KEY, one.consensus_key, None)
        Signer.create(config.guard_path, one.consensus_key.public_key, height)
        if at in from_snapshot:
            restore_store(open_snapshot(snapshots, height, chain.genesis), snapshots, config.store_path)
        else:
            shutil.copytree(chain.path, config.store_path)
        configs.append(config)
    if prepare is not None:
        prepare(configs)
    async with trio.open_nursery() as nursery:
        net = Cluster(
            chain.genesis, configs, [(one.node_key, one.consensus_key) for one in chain.operators], nursery
        )
        for at in range(len(configs)):
            await net.start(at)
        try:
            yield net
        finally:
            nursery.cancel_scope.cancel()


def read_plan(net: Cluster, at: int = 0):
    """Return the plan as a node has it, and who has said what."""
    node = net.nodes[at]
    with node.store.view() as state:
        plan = PLANS.get(View(state), PLANS.key(PLAN))
        return plan, find_said(View(state), PLAN, plan, node.executor.record.validators)


def load_summary(net: Cluster, at: int):
    try:
        return ListFile(net.configs[at].lists_path, PLAN, read_plan(net, at)[0]).load_summary()
    except ListMissing:
        return None


@pytest.mark.slow
async def test_three_nodes_say_one_root_though_one_began_with_a_snapshot(
    planned: Planned, monkeypatch
) -> None:
    async with run_nodes(planned.chain, monkeypatch, from_snapshot=(2,)) as net:
        assert net.nodes[2].store.base() and not net.nodes[2].store.journal_rows(planned.bought_at)
        await net.until(lambda: sum(map(len, read_plan(net)[1])) == 3)
        plan, said = read_plan(net)
        assert (plan.summary, said.alike) == (planned.payout.summary, ["n1", "n2", "n3"])
        assert [sums.rows for sums in plan.summary.sums[2::3]] == [29, 30, 30, 30], "one had left"


async def test_a_node_with_another_row_is_named_and_mends_its_list(planned: Planned, monkeypatch) -> None:
    def prepare(configs: list[Config]) -> None:
        change_purchase(configs[1], planned.bought_at)

    async with run_nodes(planned.chain, monkeypatch, from_snapshot=(2,), prepare=prepare) as net:
        await net.until(lambda: sum(map(len, read_plan(net)[1])) == 3)
        plan, said = read_plan(net)
        assert (plan.state, plan.summary) == (PlanState.CONFIRMED, planned.payout.summary)
        assert said == (["n1", "n3"], ["n2"])
        named = "n2 has calculated a different allocation for distribution plan 1"
        for node in net.nodes.values():
            await net.until(lambda node=node: any(named in text for text in node.handlers.status().warnings))
        await net.until(lambda: load_summary(net, 1) == plan.summary)


@pytest.mark.slow
async def test_no_plan_is_looked_at_between_blocks(planned: Planned, monkeypatch) -> None:
    looks: Counter[tuple[int, int]] = Counter()

    def count_look(view: View, module: int):
        looks[module, view._reader.height] += 1
        return list_plans(view)

    async with run_nodes(planned.chain, monkeypatch) as net:
        await net.until(lambda: all(len(read_plan(net, at)[1].alike) == 3 for at in net.nodes))
        for at, module in enumerate((surplus_allocation, surplus_payout)):
            monkeypatch.setattr(module, "list_plans", partial(count_look, module=at))
        await trio.sleep(40 * surplus_allocation.PAUSE_SECONDS)
    assert max(looks.values(), default=0) <= 5 * len(net.configs), "a node that polls looks forty times"


def test_parts_are_sent_as_fast_as_blocks_take_them(planned: Planned, monkeypatch, tmp_path) -> None:
    chain = planned.chain
    monkeypatch.setattr(surplus_payout, "PAUSE_SECONDS", 10.0)
    monkeypatch.setattr(surplus_payout, "PARTS_UNDER_WAY", 3)
    confirm(chain, tmp_path / "lists", PLAN)
    chain.commit_later(vote_for(chain, PLAN) - chain.now)
    paid = pay_on_virtual_clock(chain, tmp_path / "lists", PLAN)
    assert sum(map(len, paid.blocks)) == 9, "eight parts, each once, and the third confirmation"
    assert all(receipt.is_ok for block in paid.blocks for receipt in block) and paid.seconds < 1


def test_a_part_that_needs_more_than_the_usual_gas_is_sent_again_with_more(
    planned, monkeypatch, tmp_path
) -> None:
    chain = planned.chain
    monkeypatch.setattr(surplus_payout, "PART_GAS", 10_000)
    confirm(chain, tmp_path / "lists", PLAN)
    chain.commit_later(vote_for(chain, PLAN) - chain.now)
    paid = pay_on_virtual_clock(chain, tmp_path / "lists", PLAN)
    assert not all(receipt.is_ok for block in paid.blocks for receipt in block)
    assert surplus_payout.RESEND_SECONDS < paid.seconds < 2 * surplus_payout.RESEND_SECONDS


@pytest.mark.slow
async def test_nodes_that_are_killed_while_paying_pay_each_row_once(
    planned: Planned, monkeypatch, tmp_path
) -> None:
    chain, parts = planned.chain, planned.payout.summary.parts
    monkeypatch.setattr(surplus_payout, "PARTS_UNDER_WAY", 1)
    monkeypatch.setattr(surplus_payout, "HELP_SECONDS", 0.3)
    monkeypatch.setattr(surplus_payout, "RESEND_SECONDS", 2.0)
    confirm(chain, tmp_path / "lists", PLAN)
    async with run_nodes(chain, monkeypatch, vote_for(chain, PLAN)) as net:
        await net.kill(2)  # Its share of the parts is left to the others.
        for paid in (1, 3):
            await net.until(lambda paid=paid: read_plan(net)[0].parts_paid >= paid)
            for at in (0, 1):
                await net.kill(at)
            for path in net.configs[1].lists_path.glob("*.list"):
                path.write_bytes(path.read_bytes()[:5_000])
            for at in (0, 1):
                await net.start(at)
        await net.until(lambda: read_plan(net)[0].state == PlanState.PAID)
        assert read_plan(net)[0].parts_paid == parts == 8
        with net.nodes[0].store.peek() as peek:
            postings = [
                one
                for one, _ in walk_postings(peek)
                if one.code == PostingCode.SURPLUS_PAID and one.is_credit
            ]
    came = Counter((one.account[:20], one.amount) for one in postings)
    assert came == Counter((address_of(row.member), row.paid) for row in planned.payout.rows)
