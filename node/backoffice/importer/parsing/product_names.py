"""Find which of the co-op's products or funds a name in the files means."""

import re
from collections.abc import Sequence
from typing import Final

from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.typed_table import Table
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import CellRef
from node.common.spreadsheets.headings import fold

_UNNAMED: Final = {"loan.product": "Loan", "savings.product": "Savings", "fund.name": "Fund"}
"""What is read without a co-op, where the files name no product either."""
_SHARE: Final = fold("share")
"""Alone it may mean share capital, so it is never taken for a product such as "Share Deposits"."""


def match_name(text: str, names: Sequence[str]) -> str | None:
    """Return the name that a text is; else the longest one in it, or the only one that has all its words."""
    folded = fold(text)
    if inside := [name for name in names if fold(name) and fold(name) in folded]:
        longest = max(inside, key=lambda name: len(fold(name)))
        return longest if all(fold(name) in fold(longest) for name in inside) else None
    words = set(re.findall(r"\w+", text.casefold()))
    around = [name for name in names if words and words <= set(re.findall(r"\w+", name.casefold()))]
    return around[0] if len(around) == 1 and folded != _SHARE else None


def choose_product(
    inquiry: Findings,
    place: CellRef,
    text: str,
    names: Sequence[str],
    *,
    is_alone: bool,
    extra: Sequence[Choice] = (),
) -> str | None:
    """Return the product that a text means; None while that is asked for.

    Args:
        names: of the co-op; without any, the text is the name.
        is_alone: the files name no other one, so that the co-op's only product must be it.
    """
    if not names:
        return text
    name = match_name(text, names) or (names[0] if is_alone and len(names) == 1 else None)
    if name is None:
        question = _(
            "which of the co-op's products or funds is this? (to add a product: coopd import product)"
        )
        finding = Finding("product.which", place, question, text, {"value": text})
        answer = inquiry.ask(finding, [*map(Choice, names), *extra], (fold(text), sorted(names)))
        return None if answer is None else str(answer)
    if fold(name) != fold(text):
        inquiry.note("product.taken", place, _("read as {name}", name=name), text)
    return name


def read_products(
    table: Table,
    field: str,
    amount: str,
    names: Sequence[str],
    wanted: Sequence[bool],
    extra: Sequence[Choice] = (),
) -> list[str | None]:
    """Return the product of each row: that of a column, else of the title or of the amounts' heading."""
    column, beside = table.find(field), table.find(amount) or table.columns[0]
    texts = table.texts(column)
    firsts = {text: at for at, text in reversed(list(enumerate(texts))) if wanted[at]}
    chosen = {}
    for text, at in sorted(firsts.items(), key=lambda one: one[1]):
        place = table.place(column, at) if column else table.place_heading(beside)
        named = (
            text
            or beside.name
            or name_in_title(table, names)
            or (beside.heading if names else _UNNAMED[field])
        )
        chosen[text] = choose_product(
            table.inquiry, place, named, names, is_alone=len(firsts) == 1, extra=extra
        )
    return [chosen.get(text) for text in texts]


def name_in_title(table: Table, names: Sequence[str]) -> str | None:
    """Return the product that the sheet's name, the title or the file's name tells."""
    sheet = table.sheet
    texts = (sheet.name, *table.layout.title, sheet.file.rpartition(".")[0])
    return next(filter(None, (match_name(text, names) for text in texts)), None)
