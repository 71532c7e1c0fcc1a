"""Modules at the gateway: the schema of one for the members' page, and what is said of it in words."""

from dataclasses import replace
from types import SimpleNamespace
from typing import Any

from node.client.describe.description import describe_module
from node.client.describe.module_formatter import ModuleFormatter
from node.client.describe.module_proposals import explain_adoption
from node.client.describe.schema import find_module
from node.client.json_values import kind_json
from node.common.amounts import format_amount
from node.common.i18n.dates import say_time
from node.common.i18n.message import Message, _, computed
from node.common.i18n.translation import translate
from node.gateway.dispatch import Method
from node.gateway.methods.contracts import read_query
from node.gateway.methods.param_types import Params
from node.gateway.permissions.common import PUBLIC
from node.gateway.permissions.guard import find_ground
from node.gateway.permissions.queries import get_module_access
from node.gateway.schemas import untag
from node.gateway.service import Call
from protocol.codec import Value
from protocol.contracts.assets.queries import query_asset
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.treasury.records import FUNDS
from protocol.contracts.voting.queries import query_policy
from protocol.errors import CallFailed, Rejected
from protocol.plugin.v2 import Module
from protocol.transition import answer_query
from protocol.types import Address
from protocol.vm.contract import RETIRED, Query
from protocol.vm.contract import Method as ContractMethod
from protocol.vm.kinds import Fields


class ModuleParams(Params):
    """The name of a module."""

    name: str


class GatewayBooks:
    """What a gateway knows of the co-op when it speaks of a module; a title only for who may read it."""

    def __init__(self, call: Call) -> None:
        self._call = call

    def query(self, module: Module, query: Query, *arguments: Value) -> Value:
        """Answer a query; None for a caller who may not ask it."""
        call = self._call
        named = zip(query.arguments, arguments, strict=True)
        params = {field.name: kind_json(field.kind, value, call.facts.hrp) for field, value in named}
        if find_ground(call, get_module_access(query), SimpleNamespace(**params)) is None:
            return None
        with call.state(call.height) as state:
            try:
                return answer_query(state, call.now(), module.name, query.name, arguments, None)
            except (Rejected, CallFailed):
                return None

    def format_money(self, minor: int, asset: int | None) -> str:
        """Write an amount; one of an unknown currency in minor units."""
        symbol, decimals = self._find_currency(asset or 0)
        if not symbol:
            return _("{n:,} minor units", n=minor).render(self._call.language)
        return format_amount(minor, decimals, symbol)

    def format_asset(self, asset: int) -> str:
        """Write the symbol of a currency."""
        return self._find_currency(asset)[0] or str(asset)

    def format_time(self, seconds: int) -> str:
        """Write a time by the co-op's calendar."""
        return translate(say_time(seconds, self._call.facts.genesis.utc_offset_seconds), self._call.language)

    def name_person(self, address: Address) -> str:
        """Return the address: a gateway knows no names."""
        return self._call.name(address)

    def name_fund(self, fund: int) -> str:
        """Return the name of a fund."""
        with self._call.view() as view:
            found = FUNDS.get(view, FUNDS.key(fund))
        return "" if found is None else found.name

    def _find_currency(self, asset: int) -> tuple[str, int]:
        with self._call.state(self._call.height) as state:
            found = read_query(self._call, state, query_asset.question(asset))
        return ("", 0) if found is None else (found.record.symbol, found.record.decimals)


def explain_module_call(call: Call, made: Value) -> tuple[Message, ...]:
    """Say the call of a proposal that decides about a module, or calls one; nothing for any other."""

    def name_type(number: int) -> str:
        with call.state(call.height) as state:
            policy = read_query(call, state, query_policy.question(number))
        return str(number) if policy is None else policy.name

    match made:
        case (int(contract), int(number), _, tuple(arguments)):
            module = next((one for one in list_running(call) if one.id == contract), find_module(contract))
            values = tuple(map(untag, arguments))
            for method in () if module is None else module.methods:
                if module is not None and method.id == number and Fields(method.arguments).holds(values):
                    return (_describe_call(call, module, method, values),)
    return explain_adoption(made, name_type)


def _describe_call(call: Call, module: Module, method: ContractMethod, values: tuple[Value, ...]) -> Message:
    def describe_in(language: str) -> str:
        books = GatewayBooks(replace(call, language=language))
        return ModuleFormatter(module, language, books).call(method, values)

    return computed(describe_in)


def list_running(call: Call) -> list[Module]:
    """List the modules that are on, each in its version."""
    with call.view() as view:
        found = [call.facts.registry.find(*pair) for pair in get_versions(view) if pair[1] != RETIRED]
    return [one for one in found if isinstance(one, Module)]


async def describe(call: Call, params: ModuleParams) -> dict[str, Any] | None:
    """Return all that a page needs to show a module and to sign its calls; null: it is not on."""
    running = list_running(call)
    found = [module for module in running if module.name == params.name]
    return describe_module(found[0], call.language, running) if found else None


METHODS: tuple[Method[Any], ...] = (
    Method(
        "module_describe",
        ModuleParams,
        dict[str, Any] | None,
        "Objects, calls and words of a module that is on, in the caller's language.",
        describe,
        access=PUBLIC,
    ),
)
