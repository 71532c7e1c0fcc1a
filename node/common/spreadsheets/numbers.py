"""Numbers as people write them, read without rounding."""

import re
from decimal import Decimal
from typing import Final, NamedTuple

from node.common.parsing import normalise
from node.common.spreadsheets.sheets import Cell, read_cell, unwrap

_CURRENCY: Final = (
    r"(?:US|[ACR])?\$|[¥€£₹₦₵₱]|[A-Z]{3}|(?i:[KTU]?shs?|rs|kes|rmb|f ?cfa|frw|birr)\.?|元|人民币|GH[¢₵]"
)
_NUMBER: Final = re.compile(
    rf"(?P<open>\()? ?(?P<sign>[-+])? ?(?P<before>{_CURRENCY}|[KNR])? ?(?P<inner>[-(])? ?"
    rf"(?P<digits>[.,]?[0-9](?:[0-9.,' ]*[0-9])?)(?:/[=-]|[.,]-|\.)? ?(?P<scale>万)? ?(?P<shut>\))? ?"
    rf"(?P<after>{_CURRENCY}|股)? ?(?P<end>[-)]|(?i:[cd]r)\.?)?"
)
_PLAIN: Final = re.compile(r"(-?)([0-9]{1,20}\.[0-9]{1,2})")
_GROUPED: Final = re.compile(r"[0-9]*|[1-9][0-9]{0,2}(?:([.,' ])[0-9]{2,3}(?:\1[0-9]{2,3})*(?<=[0-9]{3}))")
_NOTHING: Final = re.compile(rf"(?:{_CURRENCY})? ?(?:[-—]+|(?i:nil))")
_DAMAGED: Final = re.compile(
    r"#[A-Z/0]+[!?]?|#+|Err:\d+|=.*|-?[0-9](?:[.,][0-9]+)?[Ee]\+?[0-9]{2,3}|NAN|-?INF"
)
_SIGNS: Final = {
    "¥": "CNY|JPY", "元": "CNY|TWD|HKD", "人民币": "CNY", "RMB": "CNY", "€": "EUR", "£": "..P", "₹": "INR",
    "₦": "NGN", "$": "..D|..P|MXN|ARS|UYU|NIO|BRL", "KSH": "KES", "USH": "UGX", "TSH": "TZS", "CFA": "X[AO]F",
}  # fmt: skip
"""The currencies that a sign can stand for."""
_DIGITS: Final = 40
"""Signs of the longest number that is looked at."""


class Written(NamedTuple):
    """A number before it is known which mark stands for the decimals.

    Args:
        digits: with all marks.
        mark: the decimal mark that this number proves, if any.
        scale: powers of ten that a word such as 万 adds.
        has_side: its sign is from Dr or Cr; a credit is below zero.
    """

    digits: str
    is_negative: bool = False
    mark: str = ""
    scale: int = 0
    currency: str = ""
    has_side: bool = False

    @property
    def is_open(self) -> bool:
        """Return whether its one mark may be for thousands or for decimals."""
        return not self.mark and ("." in self.digits or "," in self.digits)


def split_number(text: str) -> Written | None:
    """Take a number apart; None if it is none."""
    if text.isascii() and text.isdigit() and len(text) <= _DIGITS:
        return Written(text)
    if simple := _PLAIN.fullmatch(text):
        return Written(simple[2], bool(simple[1]), ".")
    plain = unwrap(normalise(text))
    if len(plain) > _DIGITS:
        return None
    found = _NUMBER.fullmatch(plain)
    if found is None:
        return Written("0") if _NOTHING.fullmatch(plain) else None
    signs = (
        "".join(found[part] or "" for part in ("open", "sign", "inner", "shut", "end")).lower().rstrip(".")
    )
    if signs not in ("", "+", "dr", "-", "()", "cr"):
        return None
    digits = found["digits"]
    marks = [sign for sign in digits if sign in ".,"]
    if not marks:
        mark = ""
    elif marks.count(marks[-1]) > 1:
        mark = "," if marks[-1] == "." else "."
    else:
        mark = "" if re.fullmatch(r"[1-9][0-9]{0,2}[.,][0-9]{3}", digits) else marks[-1]
    whole, _, part = digits.partition(mark) if mark else (digits, "", "")
    if not _GROUPED.fullmatch(whole) or (part and not part.isdigit()):
        return None
    currency = found["before"] or found["after"] or ""
    return Written(
        digits, signs in ("-", "()", "cr"), mark, 4 if found["scale"] else 0, currency, signs in ("dr", "cr")
    )


def split_cell(cell: Cell) -> Written | None:
    """Take the number in a cell apart; None if it has none. A workbook's number has 15 digits."""
    if isinstance(cell, int | float):
        return Written(f"{Decimal(f'{abs(cell):.15g}'):f}", cell < 0, ".")
    return split_number(read_cell(cell)) if isinstance(cell, str) else None


def compute_units(number: Written, mark: str, decimals: int) -> int | None:
    """Return a number in units of so many decimals; None if it has more. Without a mark it has none."""
    whole, _, part = number.digits.partition(mark) if mark else (number.digits, "", "")
    part, decimals = part.rstrip("0"), decimals + number.scale
    if len(part) > decimals:
        return None
    units = int((whole if whole.isdigit() else re.sub(r"\D", "", whole) or "0") + part.ljust(decimals, "0"))
    return -units if number.is_negative else units


def fits_currency(sign: str, asset: str) -> bool:
    """Return whether a code or sign beside a number can stand for a currency."""
    if not sign:
        return True
    sign = sign.upper().rstrip(".").replace("SHS", "SH")
    if sign in _SIGNS:
        return re.fullmatch(_SIGNS[sign], asset) is not None or sign == asset
    return sign == asset or sign == "FRW" or not re.fullmatch("[A-Z]{3}", sign)


def is_number(cell: Cell) -> bool:
    """Return whether a cell is a number, or a dash for nothing."""
    return isinstance(cell, int | float) or split_cell(cell) is not None


def is_damaged(cell: Cell) -> bool:
    """Return whether a cell is an error, a formula without its value, or a number whose digits were lost."""
    return isinstance(cell, str) and _DAMAGED.fullmatch(unwrap(cell.strip())) is not None
