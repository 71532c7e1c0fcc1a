"""What a client knows of the co-op when it speaks of a module, and the queries that it asks."""

from node.client.describe.formatter import ValueFormatter
from node.client.describe.module_formatter import ModuleFormatter, ModuleTexts
from node.client.describe.schema import AFTER, Scope, name_rows
from node.client.json_values import camel, kind_json, kind_value
from node.client.lookups import check_list_length, find_title
from node.common.failure import Failure
from protocol.codec import Value
from protocol.plugin.v2 import Module
from protocol.types import Address
from protocol.vm.contract import Query
from protocol.vm.kinds import Many


class NodeBooks:
    """Believes the node, so a title is always shown beside its number."""

    def __init__(self, words: ValueFormatter) -> None:
        self.words = words
        self._answers: dict[tuple[int, str, tuple[Value, ...]], Value] = {}

    def query(self, module: Module, query: Query, *arguments: Value) -> Value:
        """Answer a query once; None when it is refused, since what was done must be told all the same."""
        key = module.id, query.name, arguments
        if key not in self._answers:
            try:
                self._answers[key] = query_module(self.words, module, query, *arguments)
            except Failure:
                self._answers[key] = None
        return self._answers[key]

    def format_money(self, minor: int, asset: int | None) -> str:
        """Write an amount; one of an unknown currency is not taken for the usual one."""
        if asset is None and self.words.has_currencies():
            return self.words.tr("{n:,} minor units", n=minor)
        return self.words.format_amount(minor, asset)

    def format_asset(self, asset: int) -> str:
        """Write the symbol of a currency."""
        found = self.words.asset(asset)
        return found.symbol if found.number == asset else str(asset)

    def format_time(self, seconds: int) -> str:
        """Write a time by the co-op's calendar."""
        return self.words.format_time(seconds)

    def name_person(self, address: Address) -> str:
        """Return a contact's name, or the short form of the address."""
        return self.words.name_of(address)

    def name_fund(self, fund: int) -> str:
        """Return the name of a fund."""
        return find_title(self.words.client, "fund", fund)


def find_wording(contract: str, words: ValueFormatter) -> ModuleTexts | None:
    """Return the words of a contract that is a module, in the member's language."""
    found = words.contracts.get(contract)
    return ModuleTexts(found, words.language) if isinstance(found, Module) else None


def open_speaker(module: Module, words: ValueFormatter) -> ModuleFormatter:
    """Return what speaks of a module in the member's language."""
    return ModuleFormatter(module, words.language, NodeBooks(words))


def query_module(words: ValueFormatter, module: Module, query: Query, *arguments: Value) -> Value:
    """Return the plain answer of a query.

    Raises:
        Failure: the node refused.
    """
    hrp = words.home.chain().hrp
    named = zip(query.arguments, arguments, strict=True)
    params = {camel(field.name): kind_json(field.kind, value, hrp) for field, value in named}
    answer = words.client.call(f"{module.name}_{camel(query.name)}", **params)["value"]
    return kind_value(query.result, answer, hrp, query.name)


def list_rows(words: ValueFormatter, module: Module, query: Query, *arguments: Value) -> list[Scope]:
    """Return what a query answers as records: none, one, or all of its pages; `after` is not given.

    Raises:
        Failure: cli.list_too_long; or the node refused.
    """
    if [field.name for field in query.arguments[-1:]] != [AFTER] or not isinstance(query.result, Many):
        return name_rows(query, query_module(words, module, query, *arguments))
    page = name_rows(query, query_module(words, module, query, *arguments, None))
    rows = list(page)
    while len(page) == query.result.high:
        last, *_ = page[-1].values()
        page = name_rows(query, query_module(words, module, query, *arguments, last.value))
        rows += page
        check_list_length(f"{module.name}_{camel(query.name)}", rows)
    return rows


def list_objects(words: ValueFormatter, module: Module, listed: Query) -> list[Scope]:
    """List the objects of a kind, the newest first: all, or the member's own where only these are shown."""
    return list_rows(words, module, listed, *[words.find_account() for _ in listed.arguments[:-1]])
