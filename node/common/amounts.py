"""Format amounts with integer arithmetic; `parsing.py` parses them."""


def format_amount(minor: int, decimals: int, currency: str = "") -> str:
    """Write minor units with grouping, decimals and currency: `-1,234.50 CNY`."""
    whole, part = divmod(abs(minor), 10**decimals)
    text = f"{whole:,}" + (f".{part:0{decimals}d}" if decimals else "")
    return f"{'-' if minor < 0 else ''}{text}{' ' if currency else ''}{currency}"
