"""Give members and general accounts their numbers on the chain: the old ones, where those can stay."""

import re
import unicodedata
from collections import Counter
from collections.abc import Sequence


def assign_numbers(old: Sequence[str], above: int, most: int) -> list[int]:
    """Return a number for each text: its digits, as 14 of M-0014, when no other text has the same.

    The others get, in their order, the numbers that follow the highest one that stays.

    Args:
        above: all numbers are higher.
        most: none is higher, as long as there is room for all.
    """
    digits = [parse_digits(text) for text in old]
    times, highest = Counter(digits), most - len(old)
    kept = [number if times[number] == 1 and above < number <= highest else 0 for number in digits]
    following = iter(range(max([above, *kept]) + 1, max(most, above + len(old)) + 1))
    return [number or next(following) for number in kept]


def is_kept(old: str, number: int) -> bool:
    """Return whether a number is the one that people know."""
    return parse_digits(old) == number


def parse_digits(text: str) -> int:
    """Return the number that the digits of a text make, as 14 of M-0014; 0 if they make none."""
    digits = re.sub("[^0-9]", "", unicodedata.normalize("NFKC", text)).lstrip("0")
    return int(digits) if 0 < len(digits) <= 10 else 0
