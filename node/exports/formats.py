"""The export formats of an account statement, by name."""

from collections.abc import Callable
from typing import Final

from node.exports import beancount_form, camt053, csv_form, ofx
from node.exports.model import AccountExport, Place

FORMS: Final[dict[str, Callable[[AccountExport, Place], str]]] = {
    "csv": csv_form.write_account,
    "camt053": camt053.write_account,
    "beancount": beancount_form.write_account,
    "ofx": ofx.write_account,
}
