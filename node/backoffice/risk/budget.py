"""budget.toml: the income that was planned for a year. Its digest is on record, so a later change shows.

year = 2026
[income]
4010 = "50,000.00"
"""

import re
from hashlib import sha256
from pathlib import Path
from typing import Annotated, Final

from msgspec import Meta, Struct

from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import CORRECT_THE_LINE
from node.common.parsing import BadInput, decode_text, parse_amount, read_file
from node.common.toml_file import TomlFile
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.documents import BY_COMMITMENT, DOCUMENTS
from protocol.contracts.treasury.years import get_calendar, is_income_or_cost
from protocol.money import compute_day
from protocol.vm.view import View

KEPT_FILE: Final = "budget-{year}.toml"
"""In the folder of a node: the plan for the first currency, where no file is named."""
BUDGET_BYTES_MAX: Final = 64 * 1024
_FIRST_ASSET: Final = 1
_NOT_USED: Final = _("The planned income cannot be used.")


class BudgetFile(Struct, frozen=True, forbid_unknown_fields=True):
    """A file, and the number of the first document with its digest; 0: there is none."""

    name: Annotated[str, Meta(max_length=255)]
    content: Annotated[bytes, Meta(max_length=BUDGET_BYTES_MAX)]
    document: Annotated[int, Meta(ge=0, lt=1 << 48)]


class PlannedIncome(Struct, frozen=True):
    """Income by class, and the day on which its file was put on record."""

    amounts: dict[int, int]
    day: int


def load_budget(view: View, home: Path, asset: int, year: int, named: Path | None) -> BudgetFile | None:
    """Load the file that was named, else that in the folder of the node; None when there is neither.

    Raises:
        BadInput: it cannot be read.
    """
    path = named or home / KEPT_FILE.format(year=year)
    if named is None and not (asset == _FIRST_ASSET and path.exists()):
        return None
    content = read_file(path, BUDGET_BYTES_MAX)
    numbers = [number for _, number in DOCUMENTS.scan_index(view, BY_COMMITMENT, sha256(content).digest())]
    return BudgetFile(path.name, content, next(iter(numbers), 0))


def read_planned_income(
    view: View, budget: BudgetFile, asset: int, year: int, utc_offset_seconds: int
) -> PlannedIncome:
    """Read a file that was on record by the end of its year. The state is read by single keys.

    Raises:
        OperationError: export.budget, export.budget_record; those of a TOML file.
    """
    file = TomlFile(budget.name, decode_text(budget.content, budget.name))
    income = file.table.get("income")
    for key in file.table.keys() - {"year", "income"}:
        raise _wrong(file, _("only `year` and [income] belong here"), key)
    if str(file.table.get("year")) != str(year):
        raise _wrong(file, _("write year = {year}", year=year), "year")
    if not isinstance(income, dict):
        raise _wrong(file, _("[income] is missing"), "income")
    amounts = dict(_read_line(view, asset, file, key, value) for key, value in income.items())
    document = DOCUMENTS.get(view, DOCUMENTS.key(budget.document))
    if document is not None and document.commitment == sha256(budget.content).digest():
        day = compute_day(document.registered, utc_offset_seconds)
        if day <= get_calendar(view).compute_last_day(year):
            return PlannedIncome(amounts, day)
    raise OperationError(
        "export.budget_record",
        _NOT_USED,
        _("{name} had not been recorded on the ledger by the end of {year}.", name=budget.name, year=year),
        _(
            "specify the file as it was then; if the year has not ended, record it: coop call docs register "
            "YOU @{name} budget 0",
            name=budget.name,
        ),
    )


def _read_line(view: View, asset: int, file: TomlFile, key: str, value: object) -> tuple[int, int]:
    currency = ASSETS.get(view, ASSETS.key(asset))
    assert currency is not None, "the caller has found it"
    if not (re.fullmatch("4[0-9]{3}", key) and is_income_or_cost(int(key))):
        raise _wrong(
            file,
            _("specify a general ledger account for income, such as 4010"),
            "income",
            key,
        )
    if not isinstance(value, str):
        raise _wrong(file, _("write the amount in quotes"), "income", key)
    try:
        return int(key), parse_amount(value, currency.decimals, currency.symbol, may_be_zero=True)
    except BadInput as bad:
        raise _wrong(file, bad.why, "income", key) from bad


def _wrong(file: TomlFile, why: Message, *path: str) -> OperationError:
    where = _("{where}: {why}", where=file.locate(*path), why=why)
    return OperationError("export.budget", _NOT_USED, where, CORRECT_THE_LINE)
