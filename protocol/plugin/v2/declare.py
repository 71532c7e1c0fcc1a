'''Methods, queries and the contract of a module: a function's name, annotations and docstring are its schema.

    @method(ID, 3, Owner("member"), gas=100, pause=0)
    def withdraw(ctx: Ctx, member: Address, campaign: CampaignId) -> InCampaign:
        """Take a pledge back; returns the amount."""

Whatever a module's code raises fails one program with the rule `plugin.bug`, never a node.
'''

from collections.abc import Callable, Iterator
from dataclasses import dataclass, fields, replace
from functools import partial
from typing import Annotated, Any, Concatenate, Final, ParamSpec, TypeAlias, TypeVar, cast

from protocol.codec import Value
from protocol.contracts.acts import Control, DutyKind
from protocol.contracts.ledger.accounts import ACCOUNT, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.treasury.general import GeneralClass
from protocol.errors import Code, Reason
from protocol.params import PAUSE_SECONDS_MAX, PLUGIN_LAYER_MIN, QUERY_ITEMS_MAX, STATE_KEY_BYTES_MAX
from protocol.plugin import schema
from protocol.plugin.v2.reading import QueryCtx
from protocol.plugin.v2.tables import NUMBER_MAX, Kept, Lookup, Setting, Table
from protocol.plugin.v2.words import INTERFACE_WORDS, Movement, Words, decode_reference
from protocol.plugin.v2.writing import Ctx
from protocol.types import ContractId
from protocol.vm import declare as core
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, RETIRED, Capability, Contract, Parameter, System
from protocol.vm.errors import ContractError
from protocol.vm.events import EventRecord, event_types
from protocol.vm.kinds import Data, Many, Text
from protocol.vm.records import Record
from protocol.vm.values import Page, Uint63
from protocol.vm.view import View

P = ParamSpec("P")
R = TypeVar("R")

ONE_OFFICER: Final = Control(DutyKind.ROUTINE)
TWO_OFFICERS: Final = Control(DutyKind.REVIEW)
RESOLUTION: Final = Control(DutyKind.RESOLUTION)
"""Who must sign a call under internal control; see `method`."""

VOTE: Final = GOV
"""Who may call: a proposal that has passed, of the type that was named when the module was decided."""
CHAIN: Final = System("sched")
"""Who may call: a job of the module itself. `Signed()` admits its jobs too."""

BEGIN: Final = NUMBER_MAX + 1
SET_PARAMETER: Final = NUMBER_MAX + 2

Cursor: TypeAlias = Annotated[bytes, Data("cursor", 0, 2 * STATE_KEY_BYTES_MAX), "empty: from the start"]
_Name: TypeAlias = Annotated[str, Text("name", 64)]


@dataclass(frozen=True, slots=True)
class Readers:
    """Who may ask a query at a gateway, beside trusted callers: `public`, `members`, `own` or `trusted`."""

    who: str
    argument: str = ""


PUBLIC: Final = Readers("public")
MEMBERS: Final = Readers("members")
TRUSTED: Final = Readers("trusted")


def OWN(argument: str) -> Readers:
    """Let only the one ask whose address an argument is."""
    return Readers("own", argument)


@dataclass(frozen=True, kw_only=True)
class ModuleMethod(core.DeclaredMethod[P, R]):
    """A method of a module. Within the module it is still its function."""

    def __call__(self, ctx: Ctx, /, *given: P.args, **named: P.kwargs) -> R:  # type: ignore[override]
        """Call the function: no capability is checked."""
        return super().__call__(cast(Context, ctx), *given, **named)


@dataclass(frozen=True, kw_only=True)
class ModuleQuery(core.DeclaredQuery[P, R]):
    """A query of a module; `pages` is the most that it lists at once, 0 when it answers no list."""

    reads: Readers
    pages: int

    def __call__(self, ctx: QueryCtx, /, *given: P.args, **named: P.kwargs) -> R:  # type: ignore[override]
        """Call the function."""
        return super().__call__(cast(QueryContext, ctx), *given, **named)

    def answer(self, given: QueryContext, module: "Module", arguments: tuple[Value, ...]) -> Value:
        """Return the plain answer to plain arguments."""
        answer: Value = self.signature.run(QueryCtx(given, module, self.pages or QUERY_ITEMS_MAX), *arguments)
        return answer


_Methods: TypeAlias = tuple[ModuleMethod[..., Any], ...]
_Queries: TypeAlias = tuple[ModuleQuery[..., Any], ...]


def method(
    contract: ContractId,
    number: int,
    *capabilities: Capability,
    gas: int,
    pause: int = PAUSE_SECONDS_MAX,
    control: Control | None = None,
) -> Callable[[Callable[Concatenate[Ctx, P], R]], ModuleMethod[P, R]]:
    """Declare a method; `open_` is `open`.

    Args:
        number: of 1 to 249; the same in every version, since jobs and grants name it.
        capabilities: who may call it: `Owner("argument")`, `Role(BOARD)`, `Signed()`, `VOTE`, `CHAIN`.
        gas: work of its own code; tables, money and events count by themselves. 1 gas is 50 ns.
        pause: seconds for which it can be paused; 0 for every way by which money gets out.
        control: who must sign while the co-op runs internal control: `ONE_OFFICER`, `TWO_OFFICERS` or
            `RESOLUTION`. The accounts and members that the arguments name are parties, whose signatures do
            not count. By default, `Role(BOARD)` needs a resolution and any other role acts alone.
    """

    def declare(function: Callable[Concatenate[Ctx, P], R]) -> ModuleMethod[P, R]:
        plain = core.method(
            contract, number, *capabilities, gas=gas, pause_seconds_max=pause, control=control
        )
        return ModuleMethod(**_given(plain(cast(Any, function))))

    return declare


def query(
    contract: ContractId, *, reads: Readers = TRUSTED, pages: int = 0
) -> Callable[[Callable[Concatenate[QueryCtx, P], R]], ModuleQuery[P, R]]:
    """Declare a query; `query_campaign` is `campaign`.

    Args:
        reads: `PUBLIC`, `MEMBERS`, `OWN("argument")` or `TRUSTED`.
        pages: for one that answers a `Page`: its size, at which `ctx.list` and `ctx.found` stop. Its last
            argument, `after`, is then the first field of the last item of the page before.
    """

    def declare(function: Callable[Concatenate[QueryCtx, P], R]) -> ModuleQuery[P, R]:
        plain = core.query(contract)(cast(Any, function))
        if reads.argument and reads.argument not in [field.name for field in plain.arguments]:
            raise ValueError(f"{plain.name}: it has no argument {reads.argument}")
        if pages and isinstance(plain.result, Many):
            plain = replace(plain, result=replace(plain.result, high=pages))
        return ModuleQuery(**_given(plain), reads=reads, pages=pages)

    return declare


def _given(declared: Any) -> dict[str, Any]:
    return {field.name: getattr(declared, field.name) for field in fields(declared) if field.init}


@dataclass(frozen=True, slots=True)
class Object:
    """A kind of thing that members deal with: all that its page and its commands need.

    Args:
        name: that of its `Number`.
        one: (number) -> the object or None. Its first field is the number.
        listed: (after), or (member, after) when it reads `OWN` -> a page of the same, the newest first.
        mine: (number, member) -> what a member has in it, or None.
        actions: for each state, the methods that may make sense in it.
        title: the field by which people know it. `state`, `asset` and `next`, the time at which the chain
            acts on it again or 0, are fields too; empty: it has none.
        hidden: fields that only programs need; the page leaves them out.
    """

    name: str
    one: ModuleQuery[..., Any]
    listed: ModuleQuery[..., Any]
    mine: ModuleQuery[..., Any] | None = None
    actions: tuple[tuple[int, tuple[ModuleMethod[..., Any], ...]], ...] = ()
    title: str = "title"
    state: str = "state"
    asset: str = "asset"
    next: str = "next"
    hidden: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Module(Contract):
    """A contract made by `module`. The code of each of its errors is a `ContractError`, with its messages."""

    words: Words
    objects: tuple[Object, ...]
    movements: tuple[Movement, ...]
    needs: tuple[str, ...]
    records: tuple[Table[Any], ...]
    kept: Kept
    unsettled: tuple[tuple[Table[Any], Lookup], ...]
    vote_type: str

    def list_filled(self, view: View) -> Iterator[bytes] | None:
        """List its accounts that may hold something; not of a plugin, which may have begun on v1."""
        return None if self.code_hash else self._walk_filled(view)

    def _walk_filled(self, view: View) -> Iterator[bytes]:
        for key, _ in self.kept.filled.table.scan(view):
            yield account_key(self.address, Chart.ESCROW, *self.kept.filled.table.parts(key))
        for key, _ in ACCOUNT.scan(view, self.address, GeneralClass.BORROWINGS):
            yield key.removeprefix(ACCOUNT.prefix)

    def find_unsettled(self, view: View) -> Reason | None:
        """Return a record that keeps the module from being taken out, or None."""
        for records, lookup in self.unsettled:
            for _ in records.table.scan_index(view, records.lookups[lookup.name]):
                return Reason("registry.retired_record", None, records.table.name)
        return None

    def find_movement(self, ref: bytes) -> tuple[Movement, int] | None:
        """Return why money moved, and its purse, by the `ref` of a row of the journal."""
        number, purse = decode_reference(ref) or (0, 0)
        return next(((movement, purse) for movement in self.movements if movement == number), None)


def module(
    number: ContractId,
    name: str,
    version: int,
    words: Words,
    *,
    tables: tuple[Table[Any], ...] = (),
    methods: tuple[ModuleMethod[..., Any], ...] = (),
    queries: tuple[ModuleQuery[..., Any], ...] = (),
    events: tuple[type[EventRecord], ...] = (),
    errors: type[ContractError] | None = None,
    movements: type[Movement] | None = None,
    objects: tuple[Object, ...] = (),
    parameters: tuple[Parameter, ...] = (),
    begin: Callable[[Ctx, bytes], bytes | None] | None = None,
    unsettled: tuple[tuple[Table[Any], Lookup], ...] = (),
    needs: tuple[str, ...] = (),
    vote_type: str = "budget",
    layer: int = PLUGIN_LAYER_MIN,
) -> Module:
    """Make one version of a module.

    Args:
        number: 1,040 to 1,059 belong to the product; a plugin has another one from 1,000 on.
        parameters: with them it gets the method `set_parameter`, for votes, and the query `parameters`.
        begin: run by jobs as this version comes into force, first with an empty cursor, then with what it
            returned, until that is None. Other calls may come between two parts.
        unsettled: lookups of claims that have neither money in a purse nor a job, such as debts. While one of
            them finds a record, the module cannot be taken out.
        needs: names of the modules that it calls or asks.
        vote_type: the usual type of proposals that call it; only one that may spend can take from a fund.
        layer: 4 to 9; it may call and ask those of lower layers.

    Raises:
        ValueError: a number, a name or a part is not one that a module may have.
    """
    kept = Kept.of(number)
    _check_own(number, name, methods, queries)
    if begin is not None:
        methods = (*methods, _declare_begin(number, begin))
    if parameters:
        setter, getter = _declare_parameters(number, kept, parameters)
        methods, queries = (*methods, setter), (*queries, getter)
    guarded = schema.make_contract(
        _same,
        _same,
        number,
        name,
        version,
        doc=words.purpose[0],
        records=(*tables, kept.counts, kept.settings, kept.allowances, kept.filled),
        methods=tuple([_plain_method(one) for one in methods]),
        queries=tuple([_plain_query(one, lambda: made) for one in queries]),
        events=(*event_types(*events), kept.charged, kept.mandated),
        errors=() if errors is None else errors.types(),
        invariants=(),
        layer=layer,
    )
    made: Module = Module(
        **_keep_declarations(guarded, methods, queries) | {"parameters": parameters},
        words=_complete(words),
        objects=objects,
        movements=() if movements is None else tuple(movements),
        needs=needs,
        records=tables,
        kept=kept,
        unsettled=unsettled,
        vote_type=vote_type,
    )
    return made


def _check_own(number: int, name: str, methods: _Methods, queries: _Queries) -> None:
    if any(one.contract != number for one in methods) or any(one.contract != number for one in queries):
        raise ValueError(f"{name}: a method or a query belongs to another contract")
    if any(one.id > NUMBER_MAX for one in methods):
        raise ValueError(f"{name}: the number of a method is above {NUMBER_MAX}")


def _keep_declarations(guarded: Contract, methods: _Methods, queries: _Queries) -> dict[str, Any]:
    """Return the parts of a contract with its methods and queries as declared, each running its guard."""
    own_job = System(f"sched:{guarded.name}")
    kept_methods = [
        replace(
            one, run=safe.run, capabilities=tuple([own_job if c == CHAIN else c for c in one.capabilities])
        )
        for one, safe in zip(methods, guarded.methods, strict=True)
    ]
    kept_queries = [replace(one, run=safe.run) for one, safe in zip(queries, guarded.queries, strict=True)]
    return _given(guarded) | {"methods": tuple(kept_methods), "queries": tuple(kept_queries)}


def _same(given: object) -> object:
    return given


def _plain_method(one: ModuleMethod[..., Any]) -> schema.Method:
    run = partial(_run, one)
    return schema.Method(
        one.id, one.name, one.arguments, one.result, one.capabilities, one.base_gas, run, one.doc
    )


def _run(one: ModuleMethod[..., Any], given: Context, *arguments: Value) -> Value:
    if (one.contract, RETIRED) in get_versions(given.view):  # taken out earlier in this very block
        fail(Code.UNKNOWN_METHOD, "module.off", None, one.contract)
    ctx = Ctx(given, cast(Module, given.contract), one.id)
    result: Value = one.signature.run(ctx, *arguments)
    ctx._check_purses()
    ctx._note_filled()
    return result


def _plain_query(one: ModuleQuery[..., Any], get_module: Callable[[], Module]) -> schema.Query:
    def run(given: QueryContext, *arguments: Value) -> Value:
        return one.answer(given, get_module(), arguments)

    return schema.Query(one.name, one.arguments, one.result, run, one.doc)


def _complete(words: Words) -> Words:
    return replace(
        words,
        calls={**INTERFACE_WORDS.calls, **words.calls},
        events={**INTERFACE_WORDS.events, **words.events},
        queries={**INTERFACE_WORDS.queries, **words.queries},
        names={**INTERFACE_WORDS.names, **words.names},
    )


def _declare_begin(number: ContractId, part: Callable[[Ctx, bytes], bytes | None]) -> ModuleMethod[..., Any]:
    @method(number, BEGIN, CHAIN, gas=100, pause=0)
    def begin(ctx: Ctx, after: Cursor) -> bool:
        """Bring a part of the records up to this version; returns whether it was the last one."""
        cursor = part(ctx, after)
        if cursor is not None:
            ctx.at(ctx.time, begin, cursor)
        return cursor is None

    return begin


class ParameterAnswer(Record):
    """A parameter with its value and its bounds."""

    name: _Name
    unit: _Name
    value: Uint63
    low: Uint63
    high: Uint63


def _declare_parameters(
    number: ContractId, kept: Kept, parameters: tuple[Parameter, ...]
) -> tuple[ModuleMethod[..., Any], ModuleQuery[..., Any]]:
    @method(number, SET_PARAMETER, VOTE, gas=40)
    def set_parameter(ctx: Ctx, name: _Name, value: Uint63) -> bool:
        """Give a parameter another value inside its bounds; what is open keeps its terms."""
        found = next((one for one in parameters if one.name == name), None)
        if found is None:
            fail(RegistryError.NO_PARAMETER, "registry.parameter", None, name)
        if not found.low <= value <= found.high:
            fail(
                RegistryError.OUT_OF_BOUNDS, f"registry.{name}", min(max(value, found.low), found.high), value
            )
        ctx.save(kept.settings, found.id, Setting(value))
        return True

    @query(number, reads=PUBLIC)
    def query_parameters(ctx: QueryCtx) -> Page[ParameterAnswer]:
        """List the parameters with their values and bounds."""
        return tuple([ParameterAnswer(p.name, p.unit, ctx.parameter(p), p.low, p.high) for p in parameters])

    return set_parameter, query_parameters
