"""Months of the payroll, which the chain writes as 202703 and people as 2027-03."""

import re
from typing import Final

from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.parsing import normalise

_MONTH: Final = re.compile(r"(2[0-9]{3})[-/.年]?(0?[1-9]|1[0-2])月?")


def parse_month(text: str) -> int:
    """Read a year and a month.

    Raises:
        Failure: cli.usage.
    """
    if (found := _MONTH.fullmatch(normalise(text))) is None:
        why, do = _("{text!r} is not a month.", text=text[:40]), _("write year and month, as in 2027-03")
        raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    return 100 * int(found[1]) + int(found[2])


def format_month(month: int) -> str:
    """Write a year and a month."""
    return f"{month // 100}-{month % 100:02}"
