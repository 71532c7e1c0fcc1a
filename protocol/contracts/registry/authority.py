"""Authority over the registry: a vote of members, or the council until members take a method over.

The council is the founding board. A vote calls the same methods as the council, and the council cannot cancel
what a vote decided. Members may take methods over, one at a time and irrevocably. The return to Raft is taken
over automatically as soon as members may vote on it (`voting/policies.py`).

*Source*: docs/internals/ledger.md#versions; docs/internals/consensus.md#m1.
"""

from collections.abc import Callable
from functools import wraps
from typing import Annotated, Concatenate, ParamSpec, TypeVar

from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import COUNCIL, DECIDERS, ID, TAKEN_OVER, TakenOver, TakenOverEvent
from protocol.errors import Code
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, Role
from protocol.vm.declare import DeclaredMethod, method, query
from protocol.vm.values import Page, Uint16

P = ParamSpec("P")
R = TypeVar("R")


def is_by_members(ctx: Context) -> bool:
    """Return whether a vote decides now; at the founding, the founders do in its place."""
    return ctx.environment.system == GOV.name


@method(ID, 12, GOV, gas=20, zh="把{method}号事项永久交给社员表决，理事会不再决定")
def take_over(ctx: Context, method: Annotated[Uint16, "of this contract, that the council may call"]) -> bool:
    """Permanently transfer a decision from the board to the members; returns whether this is new."""
    _, found = ctx.registry.methods.get((ID, method), (None, None))
    if found is None or Role(COUNCIL) not in found.capabilities:
        fail(Code.UNKNOWN_METHOD, "registry.council_method", None, method)
    key = TAKEN_OVER.key(method)
    if TAKEN_OVER.get(ctx.view, key) is not None:
        return False
    TAKEN_OVER.put(ctx.view, key, TakenOver())
    ctx.emit(TakenOverEvent(method))
    return True


@query(ID)
def query_taken_over(ctx: QueryContext) -> Page[Uint16]:
    """List this contract's methods that only the members decide; the board may also decide the rest."""
    return tuple([number for (number,), _ in TAKEN_OVER.page_rows(ctx.view)])


def council_method(
    number: int, *, gas: int, zh: str
) -> Callable[[Callable[Concatenate[Context, P], R]], DeclaredMethod[P, R]]:
    """Declare a method for a vote of members, and for the council until members have taken it over."""

    def declare(function: Callable[Concatenate[Context, P], R]) -> DeclaredMethod[P, R]:
        @wraps(function)
        def decide(ctx: Context, /, *given: P.args, **named: P.kwargs) -> R:
            if not is_by_members(ctx) and TAKEN_OVER.get(ctx.view, TAKEN_OVER.key(number)) is not None:
                fail(RegistryError.FOR_MEMBERS, "registry.taken_over", None, number)
            return function(ctx, *given, **named)

        return method(ID, number, *DECIDERS, gas=gas, zh=zh)(decide)

    return declare


def check_may_cancel(ctx: Context, *, decided_by_members: bool) -> None:
    """Check that what cancels a decision is as strong as what made it.

    Raises:
        CallFailed: FOR_MEMBERS.
    """
    if decided_by_members and not is_by_members(ctx):
        fail(RegistryError.FOR_MEMBERS, "registry.decided_by_members")
