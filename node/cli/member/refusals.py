"""The error message for a failed receipt: rule, limit and actual value as people read them."""

from typing import Any

from node.cli.member.arguments import Words
from node.cli.member.member_session import known_contracts, say, session
from node.cli.member.value_words import SPAN_SECONDS_MAX, name_of, show_bytes
from node.cli.terminal import Failure, failure_of_entry
from node.rpc.failure import failure_of_receipt, room_left, say_bound
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.types import Address


def failure_of(receipt: dict[str, Any], words: Words) -> Failure:
    """Return the three lines for a receipt of a program that failed: rule, limit, actual value."""
    decoded: Receipt = decode_receipt(bytes.fromhex(str(receipt["raw"])[2:]))
    failure = failure_of_receipt(decoded, known_contracts())
    params, reason = dict(failure.params), decoded.reason
    if reason is not None:
        shown = {"limit": show_bound(reason.rule, room_left(reason.limit), words)}
        shown["actual"] = shown["asked"] = show_bound(reason.rule, reason.actual, words)
        params.update(shown)
    return failure_of_entry(failure.entry, session.terminal.language, params)


def show_bound(rule: str, value: int | str | bytes | None, words: Words) -> str:
    """Write the limit of a rule, or what was found instead, as people read it."""
    if isinstance(value, bytes) and len(value) == len(Address(bytes(20))):
        return name_of(Address(value))
    if isinstance(value, bytes):
        return show_bytes(value)
    if said := say_bound(rule, value, words.show_amount):
        return said.replace(" %", say(" %", "%"))
    if isinstance(value, int) and value > SPAN_SECONDS_MAX:
        return words.show_time(value)
    return "-" if value is None else f"{value:,}" if isinstance(value, int) else str(value)
