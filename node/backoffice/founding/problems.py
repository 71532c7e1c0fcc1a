"""Collect all problems of a founding folder, each with file and line."""

from collections.abc import Sequence
from dataclasses import dataclass

from node.common.i18n.message import Message


@dataclass(frozen=True, slots=True)
class Fault:
    """One thing to be corrected.

    Args:
        slug: stable name, such as `found.amount`.
        place: file and line, as in `founding.toml, line 41`.
        why: the reason, with what was found.
    """

    slug: str
    place: str
    why: Message


class FoundingRefused(Exception):
    """Say why nothing was founded.

    Args:
        faults: one or more.
    """

    def __init__(self, faults: Sequence[Fault]) -> None:
        super().__init__("; ".join(f"{fault.place}: {fault.why}" for fault in faults))
        self.faults = tuple(faults)
