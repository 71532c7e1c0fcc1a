"""A node drops a transaction only when its own trial run faults, and limits what faults can cost it."""

from types import SimpleNamespace

import pytest
import trio

from node.daemon.mempool import ballot_box, fault_screen
from node.daemon.mempool.fairness import Fairness
from node.daemon.mempool.fault_screen import (
    BLOCKS_OF_A_FAULT_MAX,
    FAULT_GAS_MIN,
    PERIOD_FAULT_GAS_MAX,
    PERIOD_SECONDS,
    SUSPECT_SECONDS,
    SWEEP_SECONDS,
)
from node.daemon.net.wire import FAULTED_IDS_MAX, FaultedIds, decode_faulted, encode_faulted, split
from protocol import transition
from protocol.errors import Code, Rejected
from tests.node.daemon.mempool.test_intake import Stage
from tests.planted_faults import Planted

BAD = 777


@pytest.fixture
async def stage(tmp_path, monkeypatch, nursery):
    transfer = transition.transfer_plainly

    def buggy(*arguments):
        if arguments[-1][3] == BAD:
            raise Planted
        return transfer(*arguments)

    monkeypatch.setattr(transition, "transfer_plainly", buggy)
    stage = Stage(tmp_path)
    stage.told = []
    nursery.start_soon(stage.screen.run, stage.told.append)
    return stage


def bad(stage, payer="ada"):
    return stage.chain.pay(payer, "cy", BAD)


async def hear(stage, *transactions, height=0):
    stage.screen.hear(FaultedIds(height, tuple(signed.id for signed in transactions)))
    await trio.sleep(SWEEP_SECONDS / 4)


async def test_a_notice_drops_what_faults_here_and_nothing_else(stage, autojump_clock):
    faulting, honest = bad(stage), stage.chain.pay("bo", "cy", 1)
    assert await stage.submit(faulting, honest) == [Code.OK, Code.OK]
    await hear(stage, faulting, honest)
    assert stage.pool.ids() == [honest.id] and await stage.submit(faulting) == [Code.FAULT]
    assert (stage.told, stage.expected) == ([FaultedIds(0, (faulting.id,))], [0])


async def test_a_notice_waits_for_its_transaction_and_its_height(stage, autojump_clock):
    late, later, ahead = bad(stage), bad(stage, "bo"), bad(stage, "cy")
    await hear(stage, late, later)
    await stage.intake.accept([late.raw])
    assert stage.screen.has_faulted(late.id)
    await trio.sleep(SUSPECT_SECONDS)
    await stage.intake.accept([later.raw, ahead.raw])
    await hear(stage, ahead, height=1)
    assert stage.pool.ids() == [later.id, ahead.id]
    stage.chain.commit()
    await trio.sleep(SWEEP_SECONDS / 4)
    assert stage.pool.ids() == [later.id]


async def test_a_node_that_missed_the_notice_finds_the_fault_by_itself(stage, autojump_clock, monkeypatch):
    monkeypatch.setattr(fault_screen, "SWEPT_PAYERS_MAX", 2)
    honest, second, third = stage.pay(), bad(stage, "bo"), bad(stage, "cy")
    await stage.submit(honest, second, third)
    await trio.sleep(2.5 * SWEEP_SECONDS)
    assert stage.pool.ids() == [honest.id, third.id]
    await trio.sleep(2 * SWEEP_SECONDS)
    assert stage.pool.ids() == [honest.id]


async def test_nothing_is_tried_for_waiting_while_the_queue_moves(stage, autojump_clock):
    faulting, backlog = bad(stage, "bo"), [stage.pay() for _ in range(4)]
    await stage.submit(faulting, *backlog)
    await trio.sleep(SWEEP_SECONDS / 2)
    for signed in backlog:
        await trio.sleep(SWEEP_SECONDS)
        stage.pool.remove_committed([signed.id])
    await trio.sleep(SWEEP_SECONDS)
    assert stage.pool.ids() == [faulting.id]
    await trio.sleep(SWEEP_SECONDS)
    assert stage.screen.has_faulted(faulting.id)


async def test_a_sender_is_refused_for_a_while_once_its_faults_have_used_their_gas(stage, autojump_clock):
    first = bad(stage)
    await stage.submit(first)
    await hear(stage, first)
    allowed = PERIOD_FAULT_GAS_MAX // FAULT_GAS_MIN
    codes = await stage.submit(
        *[bad(stage) for _ in range(allowed - 2)], stage.pay(), bad(stage), stage.pay()
    )
    assert codes == [Code.FAULT] * (allowed - 2) + [Code.OK, Code.FAULT, Code.FULL]
    assert len(stage.told) == 1, "what was never forwarded concerns no peer"
    assert await stage.submit(stage.chain.pay("bo", "cy", 1)) == [Code.OK]
    await trio.sleep(PERIOD_SECONDS)
    assert await stage.submit(stage.pay()) == [Code.OK]


async def test_one_fault_causes_few_empty_blocks_however_often_peers_name_it(stage, autojump_clock):
    faulting = bad(stage)
    await stage.submit(faulting)
    for height in range(BLOCKS_OF_A_FAULT_MAX + 2):
        await hear(stage, faulting, height=height)
        await hear(stage, faulting, height=height + 1_000)
        stage.chain.commit()
    assert stage.expected == list(range(BLOCKS_OF_A_FAULT_MAX))


async def test_a_peer_that_offers_a_dropped_transaction_is_told_again(stage, autojump_clock):
    faulting = bad(stage)
    await stage.submit(faulting)
    await hear(stage, faulting)
    assert await stage.intake.accept([faulting.raw]) == [], "it is no offence"
    await trio.sleep(SWEEP_SECONDS / 4)
    assert stage.told == [FaultedIds(0, (faulting.id,))] * 2


async def test_what_is_remembered_is_bounded(stage, autojump_clock, monkeypatch):
    monkeypatch.setattr(fault_screen, "SUSPECTS_KEPT_MAX", 2)
    monkeypatch.setattr(fault_screen, "FAULTED_KEPT_MAX", 1)
    three = [bad(stage, payer) for payer in ("ada", "bo", "cy")]
    await hear(stage, *three)
    assert await stage.submit(*three) == [Code.OK, Code.FAULT, Code.FAULT]
    assert [stage.screen.has_faulted(signed.id) for signed in three] == [False, False, True]


async def test_the_starvation_rule_neither_attests_nor_demands_what_faults(
    stage, autojump_clock, monkeypatch
):
    chain, faulting, honest = stage.chain, bad(stage), stage.chain.pay("bo", "cy", 1)
    await stage.submit(faulting, honest)
    fairness = Fairness(
        chain.executor, stage.pool, SimpleNamespace(send=lambda *_: True), lambda _: bytes(64)
    )
    monkeypatch.setattr(fairness, "_suspicion", SimpleNamespace(on_block=lambda *_: [faulting, honest]))
    fairness.on_commit(chain.commit(), 0)
    assert fairness.attested_total == 1
    empty = chain.executor.prepared(chain.build().id)
    for signed, is_welcome in ((faulting, True), (honest, False)):
        for validator in (1, 2):
            fairness._attestations.hear(validator, [signed.id], -10)
        assert fairness.is_welcome(empty) == is_welcome


def test_a_notice_has_a_bounded_number_of_ids():
    full = FaultedIds(1 << 62, (bytes(32),) * FAULTED_IDS_MAX)
    assert decode_faulted(split(encode_faulted(full))[1]) == full
    with pytest.raises(Rejected):
        decode_faulted(split(encode_faulted(FaultedIds(1, (*full.ids, bytes(32)))))[1])


def test_a_fault_in_checking_a_secret_ballot_refuses_it(tmp_path, monkeypatch):
    def buggy(*_):
        raise Planted

    monkeypatch.setattr(ballot_box, "decode_ballot", lambda _: SimpleNamespace(proposal=7))
    monkeypatch.setattr(ballot_box, "check_handed", buggy)
    chain, reported = Stage(tmp_path).chain, []
    chain.executor.on_fault = lambda _, fault: reported.append(fault.place)
    box = ballot_box.BallotBox(tmp_path / "ballots", chain.store, chain.executor, chain.operators[0].node_key)
    with pytest.raises(Rejected) as refused:
        box.add(b"", 0)
    assert (refused.value.code, reported) == (Code.FAULT, ["ballot of proposal 7"])
