"""budget.toml: the income that was planned for a year. Its digest is on record, so a later change shows.

year = 2026
[income]
4010 = "50,000.00"
"""

from pathlib import Path

from node.accounting.source import Source, refuse
from node.errors import OperationError
from node.messages.message import Bilingual
from node.messages.stock_phrases import CORRECT_THE_LINE
from node.toml_file import TomlFile, read_toml_file
from node.typed_input import BadInput, digest_file, read_amount
from protocol.contracts.documents import BY_COMMITMENT, DOCUMENTS
from protocol.contracts.treasury.years import get_calendar, is_income_or_cost


def load_planned_income(source: Source, year: int) -> dict[int, int]:
    """Read planned income by class from the file that was named; nothing without one.

    Raises:
        OperationError: export.budget, export.budget_record; those of the file.
    """
    path = source.options.budget
    if path is None:
        return {}
    file = read_toml_file(path)
    income = file.table.get("income")
    for key in file.table.keys() - {"year", "income"}:
        raise _wrong(
            file, Bilingual("only `year` and [income] belong here", "这里只能有 year 和 [income]"), key
        )
    if file.table.get("year") != year:
        raise _wrong(file, Bilingual("write year = {year}", "应写 year = {year}", year=year), "year")
    if not isinstance(income, dict):
        raise _wrong(file, Bilingual("[income] is missing", "缺少 [income] 一节"), "income")
    planned = dict(_read_line(source, file, key, value) for key, value in income.items())
    _check_record(source, path, year)
    return planned


def _read_line(source: Source, file: TomlFile, key: str, value: object) -> tuple[int, int]:
    asset = source.place.asset(source.asset)
    if not (
        key.isascii() and key.isdigit() and len(key) == 4 and key[0] == "4" and is_income_or_cost(int(key))
    ):
        raise _wrong(
            file, Bilingual("name a class of income, such as 4010", "应写收入科目，例如 4010"), "income", key
        )
    if not isinstance(value, str):
        raise _wrong(file, Bilingual("write the amount in quotes", "金额应写在引号里"), "income", key)
    try:
        return int(key), read_amount(value, asset.decimals, asset.symbol, may_be_zero=True)
    except BadInput as bad:
        raise _wrong(file, bad.why, "income", key) from bad


def _check_record(source: Source, path: Path, year: int) -> None:
    view = source.books.view
    end = source.books.find_midnight(get_calendar(view).compute_first_day(year + 1))
    for _, number in DOCUMENTS.scan_index(view, BY_COMMITMENT, digest_file(path)):
        document = DOCUMENTS.get(view, DOCUMENTS.key(number))
        if document is not None and document.registered < end:
            return
    raise refuse(
        "export.budget_record",
        Bilingual(
            "{name} is not a file that was put on record by the end of {year}.",
            "{name} 不是在 {year} 年度结束前登记过的文件。",
            name=path.name,
            year=year,
        ),
        Bilingual(
            "name the file as it was then; while the year runs: coop call docs register YOU @{name} budget 0",
            "请使用当时的文件；年度未结束的可以先登记：coop call docs register YOU @{name} budget 0",
            name=path.name,
        ),
    )


def _wrong(file: TomlFile, why: Bilingual, *path: str) -> OperationError:
    where = Bilingual("{where}: {why}", "{where}：{why}", where=file.locate(*path), why=why)
    return refuse("export.budget", where, CORRECT_THE_LINE)
