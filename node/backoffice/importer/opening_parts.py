"""Cut the take-over calls of a book into parts that one transaction can carry and run."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from protocol import codec
from protocol.codec import Value
from protocol.params import PROGRAM_STORED_BYTES_MAX, PROGRAM_STORED_INSTRUCTIONS_MAX, TX_GAS_MAX
from protocol.vm.program import NO_ACTOR, acted_by

PART_GAS_MAX: Final = TX_GAS_MAX * 3 // 4
"""Of the estimates of a part's calls; the rest is for the envelope, and for what estimates miss."""
_FRAME_BYTES: Final = 5
"""The pins of a program, and the heads of its two lists."""


class TakeOver(NamedTuple):
    """An instruction, and a generous estimate of its gas."""

    instruction: tuple[Value, ...]
    gas: int


def cut_parts(calls: Iterable[TakeOver]) -> tuple[bytes, ...]:
    """Return the calls in their order as encoded programs, each within the limits of a part."""
    parts: list[bytes] = []
    part: list[Value] = []
    size, gas = _FRAME_BYTES, 0
    for call in calls:
        instruction = acted_by(NO_ACTOR, call.instruction)
        length = len(codec.encode(instruction))
        is_full = len(part) == PROGRAM_STORED_INSTRUCTIONS_MAX or size + length > PROGRAM_STORED_BYTES_MAX
        if part and (is_full or gas + call.gas > PART_GAS_MAX):
            parts.append(codec.encode(((), tuple(part))))
            part, size, gas = [], _FRAME_BYTES, 0
        part.append(instruction)
        size, gas = size + length, gas + call.gas
    return (*parts, codec.encode(((), tuple(part)))) if part else ()
