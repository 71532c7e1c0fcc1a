"""Values of contracts as people read them: names for addresses, amounts, times, per cent, words."""

from typing import Any, Final

from node.cli.member.member_session import is_chinese, session, tr
from node.client.arguments import CallParser, words_of
from node.client.json_values import AMOUNT_NAMES, camel
from node.client.known_contracts import get_contract, get_method, name_contract
from node.common.i18n.dates import say_day
from node.common.i18n.percent import PPM, write_percent
from node.common.i18n.sentences import load_table
from node.common.i18n.vocabulary import reword
from node.common.journal.memo_text import format_line, format_memo
from protocol.addresses import parse_address
from protocol.codec import Value
from protocol.types import Address
from protocol.vm.kinds import Data, Field, Integer, Kind, bare

DIGESTS: Final = frozenset({"hash", "public key", "tag"})
SPAN_SECONDS_MAX: Final = 10**9
"""Seconds above this are a time since 1970."""


def format_field(field: Field, values: dict[str, Any], words: CallParser, asset_number: Value) -> str:
    """Write a field of a record with its name, and a number by what its schema says that it means.

    Args:
        values: the whole record: which contract a method is of stands beside it.
    """
    value = find_word(field, values) or format_value(
        field.kind, values[camel(field.name)], words, asset_number
    )
    return f"{field.name.replace('_', ' ')} {value}"


def find_word(field: Field, values: dict[str, Any]) -> str | None:
    """Return the word for a number in a record, where the schemas have one."""
    value = values[camel(field.name)]
    if type(value) is not int or not isinstance(kind := bare(field.kind), Integer):
        return None
    if field.name == "contract" and (contract := get_contract(value)):
        return contract.name
    if field.name == "method" and (found := get_method(values.get("contract", 0), value)):
        _, method = found
        return method.name
    word = words_of(kind, field.doc).get(value)
    if not is_chinese():
        return word
    table = load_table("contracts")["words"]
    keys = (f"{field.name} {value}", f"{kind.name}: {word}", word)
    return next((reword(table[key]) for key in keys if key in table), word)


def format_value(kind: Kind, value: Any, words: CallParser, asset_number: Value = None) -> str:
    """Write a value of JSON-RPC as people read it."""
    kind = bare(kind)
    if value is None:
        return tr("-")
    if kind.name in AMOUNT_NAMES:
        return words.format_amount(int(value), asset_number)
    if isinstance(kind, Data) and kind.name == "address":
        return name_of(parse_address(str(value))[1])
    if kind.name == "asset":
        return asset.symbol if (asset := words.asset(value)).number == value else str(value)
    if kind.name == "seconds" and isinstance(value, int) and value > SPAN_SECONDS_MAX:
        return words.format_time(value)
    if kind.name == "memo":
        return format_memo(bytes.fromhex(value[2:]), tr("(private memo)"))
    if isinstance(kind, Data):
        return _shorten(value) if kind.name in DIGESTS else format_bytes(bytes.fromhex(value[2:]))
    if isinstance(value, bool):
        return tr("yes") if value else tr("no")
    if isinstance(value, int):
        return find_word(Field("value", kind), {"value": value}) or f"{value:,}"
    return format_line(str(value))


def name_of(address: Address) -> str:
    """Return what to call an address: a contact, a contract, or the short form."""
    contract = name_contract(address)
    if contract is None:
        return session.home.name_of(address)
    return tr("the contract {name}", name=contract)


def format_bytes(raw: bytes) -> str:
    """Write bytes as text when that is what they are, else as the beginning of their hex."""
    text = raw.decode(errors="surrogateescape")
    return text if text and text.isprintable() else _shorten("0x" + raw.hex())


def _shorten(digits: str) -> str:
    return digits if len(digits) <= 20 else digits[:10] + tr("...")


def quote(text: str) -> str:
    """Write a name or a title in quotation marks."""
    return tr('"{text}"', text=format_line(text))


def format_percent(ppm: int) -> str:
    """Write parts of a million in per cent, with two decimals and all that are needed beyond."""
    return session.terminal.translate(write_percent(ppm, PPM))


def format_day(day: int) -> str:
    """Write a day since 1970 as it stands in a sentence."""
    return session.terminal.translate(say_day(day))


def format_choice(name: str, word: str) -> str:
    """Write the word for a named number of a kind."""
    table = load_table("contracts")["words"] if is_chinese() else {}
    return reword(table.get(f"{name}: {word}") or table.get(word, word))


def format_role(role: str) -> str:
    """Write an office; one that the co-op has made up keeps its name."""
    return load_table("contracts")["roles"].get(role, quote(role)) if is_chinese() else format_line(role)
