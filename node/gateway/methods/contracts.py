"""Queries of the contracts, one method each, derived from their schemas: `assets_asset` ...

A new query appears in JSON-RPC once `permissions/queries.py` says who may ask it.
"""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import Annotated, Any, TypeVar

import msgspec

from node.client.json_values import camel, kind_json, kind_schema, kind_value
from node.gateway.dispatch import Method
from node.gateway.methods.param_types import At, Read
from node.gateway.permissions.queries import get_query_access
from node.gateway.service import Call
from node.store.query_journals import StoredJournal
from protocol.codec import Value
from protocol.contracts.registry.upgrades import get_versions
from protocol.errors import CallFailed, Rejected, VersionsMissing
from protocol.plugin.v2 import Module, Number
from protocol.transition import answer_query, list_missing_versions
from protocol.types import Height, Seconds
from protocol.vm.contract import Contract, Query, Registry
from protocol.vm.declare import Question
from protocol.vm.kinds import Field, Maybe
from protocol.vm.view import StateReader, View

R = TypeVar("R")


def query_methods(registry: Registry) -> tuple[Method[Any], ...]:
    """Return one method for each query of the newest version of each contract."""
    return tuple(_method(one, query) for one in registry.list_newest() for query in one.queries)


def _method(contract: Contract, query: Query) -> Method[Any]:
    name = f"{contract.name}_{camel(query.name)}"
    params = msgspec.defstruct(
        f"{contract.name.title()}{camel(query.name)[:1].upper()}{camel(query.name)[1:]}Params",
        [
            *(
                (field.name, _type_of(contract, field), None)
                if isinstance(field.kind, Maybe)
                else (field.name, _type_of(contract, field))
                for field in query.arguments
            ),
            ("at", At, None),
        ],
        kw_only=True,
        forbid_unknown_fields=True,
        rename="camel",
        frozen=True,
    )
    texts = {camel(field.name): field.doc for field in query.arguments}
    if isinstance(contract, Module):
        texts = {camel(f.name): f.doc or _explain_param(f) for f in query.arguments}
    return Method(
        name,
        params,
        Read,
        query.doc,
        _runner(contract, query),
        param_texts=texts,
        describe_value=partial(kind_schema, query.result, in_words=isinstance(contract, Module)),
        access=get_query_access(contract, query),
    )


def _explain_param(field: Field) -> str:
    """Describe an argument of a module's query by its kind, where its author has said nothing."""
    kind = field.kind.kind if isinstance(field.kind, Maybe) else field.kind
    if field.name == "after":
        return "The first field of the last item of the page that came last; null: from the start."
    return f"Number of the {kind.name}." if isinstance(kind, Number) else f"Of the kind `{kind.name}`."


def _type_of(contract: Contract, field: Field) -> Any:
    """Return a type that is described as the kind of a field; `kind_value` checks it."""
    schema = kind_schema(field.kind, in_words=isinstance(contract, Module))
    return Annotated[Any, msgspec.Meta(extra_json_schema=schema)]


def _runner(contract: Contract, query: Query) -> Callable[[Call, Any], Awaitable[Read]]:
    async def run(call: Call, params: Any) -> Read:
        hrp = call.facts.hrp
        arguments = tuple(
            kind_value(field.kind, getattr(params, field.name), hrp, camel(field.name))
            for field in query.arguments
        )
        height = call.state_height_of(params.at)
        time = Seconds(call.time_ms_of(height) // 1_000)
        with call.state(height) as state:
            value = _run_query(call, state, time, contract, query, arguments)
            running = call.facts.registry.at(get_versions(View(state)))
            assert running is not None, "an answer came from it"
            result = running.find_query(contract.name, query.name).result
        return Read(height, kind_json(result, value, hrp, in_words=isinstance(contract, Module)))

    return run


def read_query(call: Call, state: StateReader, question: Question[R]) -> R:
    """Answer a query of a builtin for another method, as of now."""
    contract = call.facts.registry.by_id[question.contract]
    query = call.facts.registry.find_query(contract.name, question.name)
    return question.read(_run_query(call, state, call.now(), contract, query, question.arguments))


def read_query_at(call: Call, state: StateReader, height: Height, question: Question[R]) -> R:
    """Answer a query of a builtin that needs no journal, as of the time of a block."""
    contract = call.facts.registry.by_id[question.contract].name
    time, offset = Seconds(call.time_ms_of(height) // 1_000), call.facts.genesis.utc_offset_seconds
    return question.read(answer_query(state, time, contract, question.name, question.arguments, None, offset))


def _run_query(
    call: Call,
    state: StateReader,
    time: Seconds,
    contract: Contract,
    query: Query,
    arguments: tuple[Value, ...],
) -> Value:
    missing = list_missing_versions(state)
    if missing:
        raise VersionsMissing(missing)
    try:
        journal = StoredJournal(call.store)
        offset = call.facts.genesis.utc_offset_seconds
        return answer_query(state, time, contract.name, query.name, arguments, journal, offset)
    except CallFailed as failed:
        raise Rejected(failed.code, failed.reason.rule) from failed
