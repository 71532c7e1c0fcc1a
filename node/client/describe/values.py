"""Values of contracts as people read them: names for addresses, amounts, times, per cent, words."""

from typing import Any, Final

from node.client.describe.formatter import ValueFormatter
from node.client.describe.labels import say_choice
from node.client.json_values import AMOUNT_NAMES, camel
from node.client.plugin_enums import words_of
from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _, verbatim
from node.common.journal.memo_text import format_line, format_memo
from protocol.addresses import parse_address
from protocol.codec import Value
from protocol.vm.kinds import Data, Field, Integer, Kind, bare

DIGESTS: Final = frozenset({"hash", "public key", "tag"})
SPAN_SECONDS_MAX: Final = 10**9
"""Seconds above this are a time since 1970."""


def format_field(field: Field, values: dict[str, Any], words: ValueFormatter, asset_number: Value) -> str:
    """Write a field of a record with its name, and a number by what its schema says that it means.

    Args:
        values: the whole record: which contract a method is of stands beside it.
    """
    value = find_word(field, values, words) or format_value(
        field.kind, values[camel(field.name)], words, asset_number
    )
    return f"{field.name.replace('_', ' ')} {value}"


def find_word(field: Field, values: dict[str, Any], words: ValueFormatter) -> str | None:
    """Return the word for a number in a record, where the schemas have one."""
    value = values[camel(field.name)]
    if type(value) is not int or not isinstance(kind := bare(field.kind), Integer):
        return None
    if (field.name in ("first_day", "last_day") or kind.name == "day") and value:
        return words.tr(say_day(value))
    if field.name == "contract" and (contract := words.contracts.get(value)):
        return contract.name
    if field.name == "method" and (found := words.contracts.get_method(values.get("contract", 0), value)):
        return found[1].name
    word = words_of(kind, field.doc, words.contracts).get(value)
    return None if word is None else words.tr(say_choice(kind.name, word))


def format_value(kind: Kind, value: Any, words: ValueFormatter, asset_number: Value = None) -> str:
    """Write a value of JSON-RPC as people read it."""
    kind, tr = bare(kind), words.tr
    if value is None:
        return tr("-")
    if kind.name in AMOUNT_NAMES:
        return words.format_amount(int(value), asset_number)
    if isinstance(kind, Data) and kind.name == "address":
        return words.name_of(parse_address(str(value))[1])
    if kind.name == "asset":
        return asset.symbol if (asset := words.asset(value)).number == value else str(value)
    if kind.name == "seconds" and isinstance(value, int) and value > SPAN_SECONDS_MAX:
        return words.format_time(value)
    if kind.name == "payroll month":
        return f"{value // 100}-{value % 100:02}"
    if kind.name == "year":
        return str(value)
    if kind.name == "memo":
        return format_memo(bytes.fromhex(value[2:]), tr("(private memo)"))
    if isinstance(kind, Data):
        return tr(_shorten(value) if kind.name in DIGESTS else say_bytes(bytes.fromhex(value[2:])))
    if isinstance(value, bool):
        return tr("yes") if value else tr("no")
    if isinstance(value, int):
        return find_word(Field("value", kind), {"value": value}, words) or f"{value:,}"
    return format_line(str(value))


def say_bytes(raw: bytes) -> Message:
    """Write bytes as text when that is what they are, else as the beginning of their hex."""
    text = raw.decode(errors="surrogateescape")
    return verbatim(text) if text and text.isprintable() else _shorten("0x" + raw.hex())


def _shorten(digits: str) -> Message:
    return verbatim(digits) if len(digits) <= 20 else verbatim(digits[:10]) + _("...")


def say_title(text: str) -> Message:
    """Write a name or a title in quotation marks."""
    return _('"{text}"', text=format_line(text))
