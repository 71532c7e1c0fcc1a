"""Deferred items: a loan, account or request that a job could not process while the others went on.

Each record stays until its item has been processed or has ended, so that a node can name what is stuck. The
tables belong to `charges`, and from version 3 of each to `savings`, `shares`, `lending` and `members`. Their
daily jobs try every deferred item again. The tables are declared here so that one walk finds all of them.
"""

from collections.abc import Callable, Container, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Annotated, Final, NamedTuple, TypeAlias

from protocol.errors import CallFailed, Code
from protocol.types import ContractId
from protocol.vm.context import Context, fail
from protocol.vm.execute import find_broken_invariant
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint16, Uint32
from protocol.vm.view import View

Step: TypeAlias = tuple[int, Callable[[], None]]
"""The most gas that a piece of work may use, and the work."""


class Deferral(Record):
    """Items that a job could not process, and tries again every day."""

    since: Annotated[Uint32, "day of the first failure"]
    code: Annotated[Uint16, "why the latest attempt failed"]


@dataclass(frozen=True, slots=True)
class ItemKind:
    """What a job processes one by one. Its table is keyed by a group, such as a product, and the item."""

    name: str
    table: Table[Deferral]

    def is_deferred(self, view: View, group: int, item: int) -> bool:
        """Return whether an item is deferred. It counts no gas, so earlier versions may ask too."""
        return self.table.peek(view, self.table.key(group, item)) is not None

    def forget(self, view: View, group: int, item: int) -> None:
        """Delete the record of an item, if it has one."""
        if self.is_deferred(view, group, item):
            self.table.delete(view, self.table.key(group, item))

    def walk(self, view: View, group: int, after: int = 0) -> Iterator[int]:
        """Walk the deferred items of a group in order."""
        for key, _ in self.table.scan(view, group, start=self.table.key(group, after + 1)):
            yield self.table.parts(key)[1]

    def process(
        self, ctx: Context, group: int, item: int, *steps: Step, expected: Container[int] = ()
    ) -> CallFailed | None:
        """Run the steps of one item until one fails; returns that failure, and records it.

        Args:
            expected: the codes for which the item simply waits, and which are not recorded.
        """
        view, key = ctx.view, self.table.key(group, item)
        earlier = self.table.peek(view, key)
        self.forget(view, group, item)
        for gas_max, step in steps:
            failure = isolate(ctx, gas_max, step)
            if failure is not None:
                if failure.code not in expected:
                    since = ctx.environment.day if earlier is None else earlier.since
                    self.table.put(view, key, Deferral(since, int(failure.code)))
                return failure
        return None


def _declare(name: str, contract: int, number: int, group: str, item: str) -> ItemKind:
    keys = (uint_key(group, 32), uint_key(item, 48))
    return ItemKind(name, Table(ContractId(contract), number, f"deferred_{name}", keys, Deferral))


REDEMPTION: Final = _declare("redemption", 23, 11, "class", "request")
INTEREST: Final = _declare("interest", 30, 21, "product", "account")
WITHDRAWAL: Final = _declare("withdrawal", 30, 22, "asset", "account")
LOAN: Final = _declare("loan", 31, 19, "product", "loan")
CHARGE: Final = _declare("charge", 26, 9, "asset", "member")
DORMANCY: Final = _declare("dormancy", 17, 27, "group", "member")
KINDS: Final = (LOAN, INTEREST, WITHDRAWAL, REDEMPTION, CHARGE, DORMANCY)


class DeferredItem(NamedTuple):
    """A deferred item with its place: `number` is that of the loan, savings account, request or member."""

    kind: ItemKind
    group: int
    number: int
    record: Deferral


def list_deferred(view: View) -> Iterator[DeferredItem]:
    """List every deferred item of the chain, by kind and in order."""
    for kind in KINDS:
        for key, record in kind.table.scan(view):
            group, number = kind.table.parts(key)
            yield DeferredItem(kind, group, number, record)


def isolate(ctx: Context, gas_max: int, step: Callable[[], None]) -> CallFailed | None:
    """Attempt a step as `Context.attempt` does, but let a broken invariant fail only this step."""
    mark = ctx.view.mark()
    try:
        return ctx.attempt(gas_max, partial(_run_checked, ctx, step))
    except CallFailed as failure:
        if failure.code != Code.INVARIANT:
            raise
        ctx.view.rewind(mark)
        return failure


def _run_checked(ctx: Context, step: Callable[[], None]) -> None:
    """Run a step with the checks that otherwise follow the whole program, and would fail all of it."""
    mark = ctx.view.mark()
    step()
    broken = find_broken_invariant(ctx.view, ctx.registry, mark)
    if broken is not None:
        fail(Code.INVARIANT, broken.name)
    if ctx.view.overflows(mark):
        fail(Code.OVERFLOW, "vm.stored_number")
