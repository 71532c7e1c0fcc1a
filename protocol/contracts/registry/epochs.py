"""The change of epoch: who is ready, what is decided, when it seals.

*Rules*: 1. one change at a time. 2. every validator of the next epoch has said that it is ready, not long ago
and with software that knows the engine; none is suspended for what evidence in a block shows (`conduct.py`).
3. BFT needs four. 4. the seal is the first block that has reached both a height and a time; both are fixed by
the decision, the height at least the epoch's delay away, and the time, back from BFT to Raft, the time in
which everybody can object. 5. until the seal it can be cancelled, by no less than what decided it: what
members voted for, by members.

The return from BFT to Raft has its own methods, so that it can need more than adding a validator does: a vote
that decides or cancels it needs the majority of a bylaw, in every co-op (`voting/policies.py`).
"""

from typing import Annotated, TypeAlias

from protocol import codec, crypto
from protocol.chain.validators import EngineKind, EpochRecord, Validator, order_validators
from protocol.contracts.parameters import EPOCH_DELAY, RAFT_RETURN, READY_BLOCKS, get_value
from protocol.contracts.registry import conduct
from protocol.contracts.registry.authority import check_may_cancel, council_method, is_by_members
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import (
    ENGINE,
    ID,
    NEXT,
    PENDING,
    READY,
    Engines,
    EngineSet,
    EpochCancelled,
    EpochChange,
    EpochDecided,
    NextValidator,
    Operator,
    PendingChange,
    Ready,
    ReadyEvent,
    Software,
)
from protocol.contracts.restrictions import find_account_of_key
from protocol.crypto import Domain
from protocol.params import (
    BFT_VALIDATORS_MIN,
    EPOCH_AHEAD_BLOCKS_MAX,
    EPOCH_AHEAD_SECONDS_MAX,
    VALIDATORS_MAX,
)
from protocol.types import Address, EpochNumber, Hash32, Height, PublicKey, Seconds
from protocol.vm import gas
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method, query
from protocol.vm.kinds import Data
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import After, BlockHeight, Page, Time
from protocol.vm.view import View

ConsensusKeys: TypeAlias = Annotated[
    tuple[PublicKey, ...], AtMost(VALIDATORS_MAX, low=1), "of validators that are ready"
]
ChosenHeight: TypeAlias = Annotated[BlockHeight, "last block of the epoch that runs; 0: as soon as may be"]
ChosenTime: TypeAlias = Annotated[Time, "earliest time of that block; 0: as soon as may be"]


@method(ID, 1, Owner("node"), gas=gas.SIGNATURE, zh="声明运营方{operator}已就绪")
def ready(
    ctx: Context,
    node: Annotated[Address, "of the node key"],
    node_key: PublicKey,
    consensus_key: PublicKey,
    proof: Annotated[
        bytes, Data("signature", 64, 64), "signature by the consensus key that it is that of the node"
    ],
    operator: Operator,
    software: Software,
    engines: EngineSet,
    synced_height: Annotated[BlockHeight, "to which it has the chain"],
) -> bool:
    """Declare a node ready to join a future epoch, with a consensus key that it holds."""
    check_own_key(ctx.view, node, node_key)
    if not crypto.verify(consensus_key, compute_ready_digest(node_key, consensus_key), proof):
        fail(RegistryError.OTHER_KEY, "registry.proof", None, consensus_key)
    if synced_height >= ctx.environment.height:
        fail(RegistryError.NOT_READY, "registry.synced_height", ctx.environment.height - 1, synced_height)
    row = Ready(operator, node_key, software, engines, synced_height)
    READY.put(ctx.view, READY.key(consensus_key), row)
    ctx.emit(ReadyEvent(consensus_key, operator))
    return True


def compute_ready_digest(node_key: PublicKey, consensus_key: PublicKey) -> Hash32:
    """Compute what a consensus key signs to say that it is that of a node."""
    return crypto.digest(Domain.READY, codec.encode((node_key, consensus_key)))


def check_own_key(view: View, node: Address, node_key: PublicKey) -> None:
    """Check that an address is the one derived from a node key, and still speaks for it.

    Raises:
        CallFailed: OTHER_KEY.
    """
    if find_account_of_key(view, node_key) != node:
        fail(RegistryError.OTHER_KEY, "registry.node_key", None, node_key)


@council_method(2, gas=400, zh="让下一届运营方按{engine}方式记账")
def propose(
    ctx: Context,
    engine: Annotated[int, ENGINE, Engines, "not from BFT to Raft"],
    consensus_keys: ConsensusKeys,
    seal_height: ChosenHeight,
    not_before: ChosenTime,
) -> BlockHeight:
    """Schedule the next epoch; returns the seal height, or the earliest one if a time is also set."""
    if engine == EngineKind.RAFT and _runs_bft(ctx):
        fail(RegistryError.WAY_BACK, "registry.way_back", int(EngineKind.BFT), engine)
    return _decide(ctx, engine, consensus_keys, seal_height, not_before, 0)


@council_method(10, gas=400, zh="改回 Raft 方式记账，须相信运营方都不作假")
def return_to_raft(
    ctx: Context, consensus_keys: ConsensusKeys, seal_height: ChosenHeight, not_before: ChosenTime
) -> BlockHeight:
    """Schedule a return from BFT to Raft, which has a time delay; returns the earliest seal height."""
    if not _runs_bft(ctx):
        fail(RegistryError.WAY_BACK, "registry.runs_bft", int(EngineKind.BFT), int(EngineKind.RAFT))
    earliest = ctx.environment.time + get_value(ctx.view, RAFT_RETURN)
    return _decide(ctx, EngineKind.RAFT, consensus_keys, seal_height, not_before, earliest)


def _runs_bft(ctx: Context) -> bool:
    record = ctx.environment.epoch
    assert record is not None, "every block belongs to an epoch"
    return record.engine is EngineKind.BFT


def _decide(
    ctx: Context,
    engine: int,
    consensus_keys: tuple[PublicKey, ...],
    seal_height: int,
    not_before: int,
    earliest: int,
) -> int:
    view = ctx.view
    pending = PENDING.get(view, PENDING.key())
    if pending is not None:
        fail(RegistryError.CHANGE_PENDING, "registry.one_change_at_a_time", None, pending.change.seal_height)
    if engine == EngineKind.BFT and len(consensus_keys) < BFT_VALIDATORS_MIN:
        fail(RegistryError.TOO_FEW, "registry.bft_validators", BFT_VALIDATORS_MIN, len(consensus_keys))
    validators = tuple([_get_ready(view, ctx.environment.height, engine, key) for key in consensus_keys])
    for name, distinct in (
        ("operator", {one.operator for one in validators}),
        ("consensus_key", {one.consensus_key for one in validators}),
        ("node_key", {one.node_key for one in validators}),
    ):
        if len(distinct) < len(validators):
            fail(RegistryError.TWICE, f"registry.{name}_once")
    for one in validators:
        conduct.check_not_suspended(view, one.operator, one.consensus_key, one.node_key)
    seal_height, not_before = _choose_seal(ctx, seal_height, not_before, earliest)
    decided_by = Hash32(ctx.environment.program_id)
    change = EpochChange(int(engine), seal_height, not_before, decided_by)
    PENDING.put(view, PENDING.key(), PendingChange(change, is_by_members(ctx)))
    for one in validators:
        NEXT.put(view, NEXT.key(one.consensus_key), NextValidator(one.operator, one.node_key))
    ctx.emit(EpochDecided(engine, validators=len(validators), seal_height=seal_height, not_before=not_before))
    return seal_height


def _get_ready(view: View, height: Height, engine: int, key: PublicKey) -> Validator:
    row, age_max = READY.get(view, READY.key(key)), get_value(view, READY_BLOCKS)
    if row is None or height - row.synced_height > age_max:
        fail(RegistryError.NOT_READY, "registry.ready", age_max, key)
    if not row.engines & engine:
        fail(RegistryError.ENGINE_UNSUPPORTED, "registry.engine", row.engines, key)
    return Validator(row.operator, key, row.node_key)


def _choose_seal(ctx: Context, seal_height: int, not_before: int, earliest: int) -> tuple[int, int]:
    """Return height and time of the seal; 0 asks for the soonest of each."""
    environment, view = ctx.environment, ctx.view
    first = environment.height + get_value(view, EPOCH_DELAY)
    last = environment.height + EPOCH_AHEAD_BLOCKS_MAX
    chosen = seal_height or first
    if not first <= chosen <= last:
        fail(RegistryError.SEAL_TERMS, "registry.seal_height", first if chosen < first else last, chosen)
    latest = environment.time + EPOCH_AHEAD_SECONDS_MAX
    time = not_before or earliest
    if not earliest <= time <= latest:
        fail(RegistryError.SEAL_TERMS, "registry.seal_time", earliest if time < earliest else latest, time)
    return chosen, time


@council_method(3, gas=20, zh="取消已经决定的换届")
def cancel(ctx: Context) -> bool:
    """Cancel a scheduled change before the epoch is sealed."""
    return _cancel(ctx, is_return=False)


@council_method(11, gas=20, zh="取消改回 Raft 的决定")
def cancel_return(ctx: Context) -> bool:
    """Cancel a return to Raft before the epoch is sealed."""
    return _cancel(ctx, is_return=True)


def _cancel(ctx: Context, *, is_return: bool) -> bool:
    pending = PENDING.get(ctx.view, PENDING.key())
    if pending is None:
        fail(RegistryError.NO_CHANGE, "registry.pending", None, None)
    if is_return is not (pending.change.engine == EngineKind.RAFT and _runs_bft(ctx)):
        fail(RegistryError.WAY_BACK, "registry.cancel", None, pending.change.engine)
    check_may_cancel(ctx, decided_by_members=pending.by_members)
    clear_change(ctx.view)
    ctx.emit(EpochCancelled(pending.change.seal_height))
    return True


def clear_change(view: View) -> None:
    """Forget the scheduled change of epoch, if there is one."""
    PENDING.delete(view, PENDING.key())
    for key, _ in list(NEXT.scan(view)):
        NEXT.delete(view, key)


def _list_next(view: View) -> tuple[Validator, ...]:
    found = []
    for key, row in NEXT.scan(view):
        (consensus_key,) = NEXT.parts(key)
        found.append(Validator(row.operator, consensus_key, row.node_key))
    return tuple(found)


# --- kernel: the seal


def find_seal_time(view: View) -> Seconds | None:
    """Return the time from which on blocks of an epoch that ends must not wait for members; None: it does not
    end."""
    pending = PENDING.peek(view, PENDING.key())
    return None if pending is None else Seconds(pending.change.not_before)


def take_seal(view: View, height: Height, time: Seconds, record: EpochRecord) -> EpochRecord | None:
    """Return the next epoch's record when a block is the last one of its epoch, and clear the change.

    *Rule*: it is asked before the block's transactions run, so at its seal a change is final.
    """
    pending = PENDING.peek(view, PENDING.key())
    if pending is None or height < pending.change.seal_height or time < pending.change.not_before:
        return None
    validators = _list_next(view)
    clear_change(view)
    return EpochRecord(
        EpochNumber(record.number + 1),
        EngineKind(pending.change.engine),
        Height(height + 1),
        order_validators(validators),
        record.compute_hash(),
        pending.change.decided_by,
    )


# --- queries


class ValidatorAnswer(Record):
    """A validator of the next epoch."""

    operator: Operator
    consensus_key: PublicKey
    node_key: PublicKey


class ChangeAnswer(Record):
    """The decided change with its validators."""

    change: Inline[EpochChange]
    validators: Annotated[tuple[ValidatorAnswer, ...], AtMost(VALIDATORS_MAX, low=1)]


class ReadyAnswer(Record):
    """A ready validator with its key."""

    consensus_key: PublicKey
    record: Inline[Ready]


@query(ID)
def query_pending(ctx: QueryContext) -> ChangeAnswer | None:
    """Return the scheduled epoch change."""
    pending = PENDING.get(ctx.view, PENDING.key())
    if pending is None:
        return None
    validators = [ValidatorAnswer(v.operator, v.consensus_key, v.node_key) for v in _list_next(ctx.view)]
    return ChangeAnswer(pending.change, tuple(validators))


@query(ID)
def query_ready(ctx: QueryContext, after: After[PublicKey]) -> Page[ReadyAnswer]:
    """List the nodes that are ready to join a future epoch."""
    rows = READY.page_rows(ctx.view, after=() if after is None else (after,))
    return tuple([ReadyAnswer(key, row) for (key,), row in rows])
