"""Tell a workbook from a text file, and open it with the reader of its format."""

from typing import Final

from node.common.spreadsheets.sheets import Budget, Sheet

_OLD_OFFICE: Final = b"\xd0\xcf\x11\xe0"
_ZIP: Final = b"PK\x03\x04"


def is_workbook(data: bytes) -> bool:
    """Return whether a file begins as an xlsx or xls workbook does."""
    return data.startswith((_ZIP, _OLD_OFFICE))


def open_workbook(
    name: str, data: bytes, head: int | None = None, budget: Budget | None = None
) -> list[Sheet]:
    """Return the sheets of an xlsx or xls workbook; the content tells which it is, and not the name.

    Args:
        budget: what other files have used that are read together with it.

    Raises:
        Unreadable: it is damaged, encrypted or too large.
    """
    if data.startswith(_OLD_OFFICE):
        from node.common.spreadsheets.old_workbooks import read_old_workbook

        return read_old_workbook(name, data, head, budget or Budget())
    from node.common.spreadsheets.workbooks import read_workbook

    return read_workbook(name, data, head, budget or Budget())
