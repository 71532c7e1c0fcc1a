"""Describe a transaction before it is signed."""

from typing import Any

from node.client.describe.calls import describe_call, describe_sums
from node.client.describe.formatter import ValueFormatter
from node.common.i18n.sentences import fill_gaps
from protocol.codec import Value
from protocol.types import Address


def describe_program(
    calls: tuple[Value, ...], events: list[dict[str, Any]], formatter: ValueFormatter, signer: Address
) -> str:
    """Write one line for each call, and then the amounts that the events of a simulation predict."""
    tr = formatter.tr
    # A language may put a word in front of a call that is still to be made.
    sentence = tr("{call}", "a call that is about to be signed", call="{call}")
    lines = [fill_gaps(sentence, {"call": describe_call(call, formatter, signer)}) for call in calls]
    return "\n".join([*lines, *describe_sums(events, formatter)])
