"""A shortcut changes no byte: random payments on random books, in blocks that run with it and without it."""

from collections.abc import Iterator
from dataclasses import replace
from random import Random
from typing import Any

import pytest

from protocol import transition
from protocol.builtins import REGISTRY
from protocol.chain.transaction import SignedTransaction
from protocol.codec import decode_own, encode
from protocol.contracts.assets import records
from protocol.contracts.assets.records import AssetStatus
from protocol.contracts.ledger.accounts import ACCOUNT, TOTAL, Account, Total, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.months import BOOK, OpenMonth
from protocol.contracts.registry.records import PAUSES, Pause
from protocol.params import AMOUNT_MAX
from protocol.transition import BlockContext, Execution, execute_block
from protocol.vm.records import replace as replace_fields
from tests.protocol.calls import assets
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, STRANGER, World, parent_for

PEOPLE = (ALICE, BOB, CAROL)
BLOCKS = 1_500
FLAGS = (*(1,) * 60, 0, 2, 1 | 4, 1 | 8, 1 | 16, 1 | 32, 1 | 64)
COUNTERS = (*(0,) * 6, 300, 5_000, AMOUNT_MAX - 400, AMOUNT_MAX)


def _scatter(world: World, random: Random) -> None:
    """Put books in place that no program would leave, some of which break a rule or an invariant."""
    writes: dict[bytes, bytes | None] = {}
    for one in PEOPLE:
        counters = random.choices(COUNTERS, k=4)
        if random.random() < 0.92:
            counters = [0, 100, 0, 100 + random.choice((0, 50, 900, 1 << 40))]
        row = Account(random.choice(FLAGS), *counters, random.randrange(9), random.randbytes(32))
        key = ACCOUNT.prefix + account_key(one.address, Chart.FREE_BALANCE, COOP)
        writes[key] = encode(ACCOUNT.write(row)) if random.random() < 0.98 else None
    total = random.choice((None, *((0, 9, 0, 9),) * 40, (0, AMOUNT_MAX, 0, 5), (0, 5, 0, AMOUNT_MAX - 9)))
    writes[TOTAL.key(COOP, Chart.FREE_BALANCE)] = (
        None if total is None else encode(TOTAL.write(Total(*total)))
    )
    month = random.choice((None, *(OpenMonth(202_601, 20_484),) * 40, OpenMonth(202_512, 20_453)))
    writes[BOOK.key(COOP)] = None if month is None else encode(BOOK.write(month))
    until = random.choice((*(0,) * 40, world.time + 9))
    writes[PAUSES.key(*assets.transfer.key)] = encode(PAUSES.write(Pause(until))) if until else None
    asset = records.ASSETS.read(decode_own(world.state.get(records.ASSETS.key(COOP))))
    status = AssetStatus.PAUSED if random.random() < 0.03 else AssetStatus.ACTIVE
    writes[records.ASSETS.key(COOP)] = encode(records.ASSETS.write(replace_fields(asset, status=status)))
    world.write(writes)


def _draw(world: World, random: Random) -> SignedTransaction:
    payer, other, payee = random.sample(PEOPLE, 3)
    payee = random.choice((*(payee,) * 18, payer, STRANGER))
    owner = payer if random.random() < 0.95 else other
    amount = random.choice((*(1, 7, 20) * 4, 60, 950, 1 << 41, AMOUNT_MAX))
    memo = random.choice((None, None, b"rent"))
    call = assets.transfer(owner, payee, COOP, amount, memo, actor=random.choice((*(0,) * 9, 255)))
    calls = (call,) * random.choice((1, 1, 1, 1, 1, 2))
    gas = random.choice((*(100_000,) * 5, random.randrange(1_020, 2_100)))
    return world.tx(*calls, actors=(payer,), gas=gas)


def list_blocks(seed: int) -> Iterator[tuple[World, BlockContext, tuple[SignedTransaction, ...]]]:
    """Draw blocks of payments, each on books of its own."""
    random, world = Random(seed), World()
    for _ in range(BLOCKS):
        _scatter(world, random)
        made = [_draw(world, random) for _ in range(random.randint(1, 6))]
        made.sort(key=lambda tx: (tx.tx.nonce_holder, tx.tx.sequence))
        block = tuple(made)
        yield world, replace(world.next_context(), parent_id=parent_for(block)), block


def test_a_shortcut_changes_no_byte(monkeypatch: pytest.MonkeyPatch) -> None:
    taken: list[bool] = []
    take = transition._Block._take_shortcut

    def note(*arguments: Any) -> bool:
        taken.append(take(*arguments))
        return taken[-1]

    codes: set[int] = set()
    for world, context, block in list_blocks(1):
        found: list[Execution] = []
        for way in (note, lambda *_: False):
            monkeypatch.setattr(transition._Block, "_take_shortcut", way)
            found.append(execute_block(world.state, world.rules, context, block, ()))
        assert found[0] == found[1]
        codes.update(receipt.code for receipt in found[0].receipts)
    assert min(taken.count(True), taken.count(False)) > 300, "both ways are gone"
    assert len(codes) > 8, "payments fail for every reason"


def test_the_shortcut_of_payments_knows_all_invariants() -> None:
    judged = {prefix: [i.name for i in found] for prefix, found in REGISTRY.invariants.items()}
    assert judged[ACCOUNT.prefix] == ["ledger.flags", "ledger.balance", "ledger.journal"]
    assert TOTAL.prefix not in judged
