"""A reading as JSON: amounts in minor units, debits above zero, days in ISO form."""

from typing import Any

from node.moving.reading.result import Reading


def to_json(
    reading: Reading, language: str = "en", *, private: bool = False, rows: bool = True
) -> dict[str, Any]:
    """Return a reading as plain data.

    Args:
        private: without names and the content of cells.
        rows: with each member and each loan.
    """
    raise NotImplementedError
