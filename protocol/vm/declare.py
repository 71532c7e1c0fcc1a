'''Methods and queries of builtin contracts: a function's name, annotations and docstring are its schema.

    @method(ID, 17, Signed(), GOV, gas=40, zh="收回{line}往年没用完的钱")
    def lapse(ctx: Context, line: LineId) -> Amount:
        """Give back what a line of a past year has left; returns it."""

`lapse(ctx, 3)` calls the function, `lapse.instruction(line=3)` is that call in a program, and `Contract`
lists `lapse` among its methods. Names of arguments are in the fingerprint. Annotations are those of
`records.py`. `zh` is what a member reads in Chinese ahead of signing, after 将: a gap is an argument, and
those that it leaves out follow by name. Like the docstring, it is not in the fingerprint.
'''

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar

from protocol.codec import Value
from protocol.params import PAUSE_SECONDS_MAX
from protocol.types import Address, ContractId
from protocol.vm.context import Context, QueryContext, run_method
from protocol.vm.contract import Capability, Method, Query
from protocol.vm.program import literal
from protocol.vm.records import shape_of, shape_of_fields, summary_of

P = ParamSpec("P")
R = TypeVar("R")


class _Signature:
    """Convert between the plain values of the VM and the arguments and result of a function."""

    def __init__(self, function: Callable[..., Any]) -> None:
        _context, *arguments, (_, result) = function.__annotations__.items()
        self.function = function
        self.names = [name for name, _ in arguments]
        self.arguments = shape_of_fields(arguments)
        self.result = shape_of(result)
        self.run = function if self.arguments.is_plain and self.result.is_plain else self._run

    def _run(self, context: object, *values: Value) -> Any:
        return self.result.write(self.function(context, *self.arguments.read(values)))

    def write(self, given: tuple[Any, ...], named: dict[str, Any]) -> tuple[Value, ...]:
        """Return the plain values of a call's arguments."""
        rest = self.names[len(given) :]
        if len(given) > len(self.names) or sorted(named) != sorted(rest):
            raise TypeError(f"{self.function.__name__} takes {', '.join(self.names)}")
        return tuple(self.arguments.write((*given, *[named[name] for name in rest])))


@dataclass(frozen=True, kw_only=True)
class DeclaredMethod(Method, Generic[P, R]):
    """A method that is still its function."""

    contract: ContractId
    signature: _Signature
    zh: str

    def __call__(self, ctx: Context, /, *given: P.args, **named: P.kwargs) -> R:
        """Call the function: no capability is checked, and no gas counted for the call."""
        result: R = self.signature.function(ctx, *given, **named)
        return result

    def call_as(self, ctx: Context, account: Address, *arguments: Value) -> Value:
        """Run it as the account that is its first argument, so that its pauses and all its rules apply.

        It is for a contract that acts for a member, and that contract answers for the authority.
        """
        contract, running = ctx.registry.methods[self.contract, self.id]
        inner = Context(ctx.view, ctx.registry, ctx.environment, contract, account, ctx.depth + 1)
        return run_method(inner, running, (account, *arguments))

    def instruction(self, /, *given: P.args, **named: P.kwargs) -> tuple[Value, ...]:
        """Return the instruction by which a program's first actor calls it; see `program.acted_by`."""
        return (self.contract, self.id, 0, tuple(map(literal, self.signature.write(given, named))))

    def read(self, result: Value) -> R:
        """Return its result in a receipt by name."""
        named: R = self.signature.result.read(result)
        return named


@dataclass(frozen=True, slots=True)
class Question(Generic[R]):
    """A query with its arguments, for whatever has a state to ask; `read` names the plain answer."""

    contract: ContractId
    name: str
    arguments: tuple[Value, ...]
    read: Callable[[Value], R]


@dataclass(frozen=True, kw_only=True)
class DeclaredQuery(Query, Generic[P, R]):
    """A query that is still its function."""

    contract: ContractId
    signature: _Signature

    def __call__(self, ctx: QueryContext, /, *given: P.args, **named: P.kwargs) -> R:
        """Call the function."""
        answer: R = self.signature.function(ctx, *given, **named)
        return answer

    def question(self, /, *given: P.args, **named: P.kwargs) -> Question[R]:
        """Return the query with these arguments."""
        return Question(
            self.contract, self.name, self.signature.write(given, named), self.signature.result.read
        )


def method(
    contract: ContractId,
    number: int,
    *capabilities: Capability,
    gas: int,
    pause_seconds_max: int = PAUSE_SECONDS_MAX,
    control: object = None,
    voted_like: "DeclaredMethod[Any, Any] | None" = None,
    zh: str = "",
) -> Callable[[Callable[Concatenate[Context, P], R]], DeclaredMethod[P, R]]:
    """Declare a method; the arguments are those of `Method`. `open_` is `open`."""

    def declare(function: Callable[Concatenate[Context, P], R]) -> DeclaredMethod[P, R]:
        signature = _Signature(function)
        return DeclaredMethod(
            id=number,
            name=function.__name__.rstrip("_"),
            arguments=signature.arguments.fields,
            result=signature.result.kind,
            capabilities=capabilities,
            base_gas=gas,
            run=signature.run,
            doc=summary_of(function),
            pause_seconds_max=pause_seconds_max,
            control=control,
            voted_like=None if voted_like is None else (voted_like.contract, voted_like.id),
            contract=contract,
            signature=signature,
            zh=zh,
        )

    return declare


def query(contract: ContractId) -> Callable[[Callable[Concatenate[QueryContext, P], R]], DeclaredQuery[P, R]]:
    """Declare a query: `query_fund` is `fund`."""

    def declare(function: Callable[Concatenate[QueryContext, P], R]) -> DeclaredQuery[P, R]:
        signature = _Signature(function)
        return DeclaredQuery(
            name=function.__name__.removeprefix("query_"),
            arguments=signature.arguments.fields,
            result=signature.result.kind,
            run=signature.run,
            doc=summary_of(function),
            contract=contract,
            signature=signature,
        )

    return declare
