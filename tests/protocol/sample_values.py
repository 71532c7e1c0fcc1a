"""A valid value of any kind, for tests that walk all methods."""

from protocol.codec import Value
from protocol.vm.kinds import Data, Fields, Flag, Integer, Kind, Many, Maybe, Text


def example(kind: Kind, step: int = 0) -> Value:
    """Return a value of a kind; another one for step 1."""
    match kind:
        case Maybe():
            return example(kind.kind, step)
        case Many():
            return (example(kind.kind, step),) * max(1, kind.low)
        case Fields():
            return tuple(example(field.kind, step) for field in kind.fields)
        case Integer():
            return max(kind.low, min(1, kind.high - 1)) + step
        case Data():
            return bytes([0xF1 + step]) * max(4, kind.low)
        case Text():
            return "甲乙"[step]
        case Flag():
            return bool(step)
    return (1, ((0, bytes([2 + step]) * 33, 1),))
