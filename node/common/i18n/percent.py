"""Rates and ratios as people read them."""

from typing import Final

from node.common.i18n.message import Message, _

BP: Final = 100
"""Basis points of one percent."""
PPM: Final = 10_000
"""Parts per million of one percent."""


def write_percent(value: int, unit: int = BP, *, decimals: int = 2) -> Message:
    """Write a rate, never rounded, as in "9.50 %".

    Args:
        unit: so many of the value are one percent.
        decimals: at least so many are written.
    """
    whole, part = divmod(abs(value), unit)
    digits = str(unit + part)[1:].rstrip("0").ljust(decimals, "0")
    number = f"{'-' if value < 0 else ''}{whole:,}.{digits}".removesuffix(".")
    return _("{number} %", number=number)
