"""Pauses of one method: set, ended before their time, asked for by the kernel before each call."""

from functools import lru_cache
from itertools import islice
from typing import Annotated, Final

from protocol.contracts.registry.authority import council_method
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import ID, PAUSES, Pause, Paused, Resumed
from protocol.errors import Code
from protocol.params import PAUSE_REST_SECONDS, PAUSE_SECONDS_MAX, QUERY_ITEMS_MAX
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.declare import query
from protocol.vm.kinds import Integer
from protocol.vm.records import Record
from protocol.vm.values import After, Page, Time, Uint16
from protocol.vm.view import View

PAUSE_KEYS_MAX: Final = 4_096
"""Keys of methods kept in memory: methods are few."""


@council_method(4, gas=20, zh="暂停{contract}.{method}，为期{seconds}")
def pause(
    ctx: Context,
    contract: Uint16,
    method: Uint16,
    seconds: Annotated[int, Integer("seconds", 1, PAUSE_SECONDS_MAX)],
) -> Time:
    """Pause a method, temporarily rejecting all calls to it; returns when the pause ends."""
    view, time = ctx.view, int(ctx.environment.time)
    found = ctx.registry.methods.get((contract, method))
    if found is None:
        fail(Code.UNKNOWN_METHOD, "registry.method", None, method)
    owner, paused = found
    limit = paused.pause_seconds_max if owner.layer > 0 else 0
    if seconds > limit:
        fail(RegistryError.PAUSE_TERMS, "registry.pause_seconds", limit, seconds)
    key = PAUSES.key(contract, method)
    last = PAUSES.get(view, key)
    if last is not None and time < last.until + PAUSE_REST_SECONDS:
        fail(RegistryError.PAUSE_TERMS, "registry.pause_rest", last.until + PAUSE_REST_SECONDS, time)
    PAUSES.put(view, key, Pause(until=time + seconds))
    ctx.emit(Paused(contract, method, until=time + seconds))
    return time + seconds


@council_method(5, gas=20, zh="提前恢复{contract}.{method}")
def resume(ctx: Context, contract: Uint16, method: Uint16) -> bool:
    """End a pause early."""
    view, time = ctx.view, int(ctx.environment.time)
    key = PAUSES.key(contract, method)
    row = PAUSES.get(view, key)
    if row is None or row.until <= time:
        fail(RegistryError.NOT_PAUSED, "registry.paused", None, method)
    PAUSES.put(view, key, Pause(until=time))
    ctx.emit(Resumed(contract, method))
    return True


def paused_until(view: View, contract: int, method: int) -> int:
    """Return the time at which the pause of a method ends; 0 when it has never been paused."""
    row = view.get(_pause_key(contract, method))
    return 0 if row is None else PAUSES.read(row).until


@lru_cache(PAUSE_KEYS_MAX)
def _pause_key(contract: int, method: int) -> bytes:
    return PAUSES.key(contract, method)


class MethodKey(Record):
    """A method of a contract."""

    contract: Uint16
    method: Uint16


class PauseAnswer(MethodKey):
    """A paused method."""

    until: Time


@query(ID)
def query_paused(ctx: QueryContext, after: After[MethodKey]) -> Page[PauseAnswer]:
    """List the methods that are paused."""
    start = None if after is None else PAUSES.key(after.contract, after.method) + b"\x00"
    rows = (
        (PAUSES.parts(key), row) for key, row in PAUSES.scan(ctx.view, start=start) if row.until > ctx.time
    )
    paused = (PauseAnswer(contract, method, row.until) for (contract, method), row in rows)
    return tuple(islice(paused, QUERY_ITEMS_MAX))
