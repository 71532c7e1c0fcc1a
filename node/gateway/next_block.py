"""The environment of the next block, for the test runs of stored programs."""

from node.backoffice.reminders.reminder import StateAtTime
from node.gateway.service import Call
from protocol.types import Height, Seconds
from protocol.vm.context import Environment


def make_block(call: Call, at: StateAtTime) -> Environment:
    """Return what a program without actors would know if it ran now."""
    height = Height(call.store.head().height + 1)
    return Environment(
        Seconds(at.now),
        at.today,
        height,
        0,
        bytes(32),
        (),
        utc_offset_seconds=at.utc_offset_seconds,
        epoch=call.store.epoch_at(height),
        genesis_hash=call.facts.genesis_hash,
    )
