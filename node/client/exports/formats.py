"""The export formats of an account statement, by name."""

from collections.abc import Callable
from typing import Final

from node.client.exports import beancount, camt053, csv, ofx
from node.common.journal.model import AccountExport, ExportContext

FORMS: Final[dict[str, Callable[[AccountExport, ExportContext], str]]] = {
    "csv": csv.format_account,
    "camt053": camt053.format_account,
    "beancount": beancount.format_account,
    "ofx": ofx.format_account,
}
