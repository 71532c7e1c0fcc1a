"""The export formats of an account statement, by name."""

from collections.abc import Callable
from typing import Final

from node.client.exports import beancount, camt053, csv, ofx
from node.common.journal.model import AccountExport, Place

FORMS: Final[dict[str, Callable[[AccountExport, Place], str]]] = {
    "csv": csv.write_account,
    "camt053": camt053.write_account,
    "beancount": beancount.write_account,
    "ofx": ofx.write_account,
}
