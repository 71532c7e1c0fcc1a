"""Give the general accounts of old books their sub-accounts, and keep the names of income and expenses."""

import re
from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

from node.backoffice.importer.numbering import assign_numbers
from node.backoffice.importer.source_data import OldAccount, SourceData
from node.wallet.kyc_vault import shape_name
from protocol.contracts.ledger.chart import Chart
from protocol.params import UINT32_MAX

NAME_BYTES_MAX: Final = 64
"""Of an account and of a budget line."""


class PlacedAccount(NamedTuple):
    """An old account, its sub-account, and the name that the import gives that; empty if it gives none."""

    old: OldAccount
    sub: int
    name: str


def place_accounts(
    books: SourceData, ledger_class: int, named: Mapping[str, int] | None
) -> Iterator[PlacedAccount]:
    """Place the accounts of a class under their old codes, or in the co-op's accounts of the same names.

    Args:
        named: the number of each account that the chain has named; None if the class has no names.
    """
    keeps_names, known = named is not None, named or {}
    accounts = [
        one for one in books.accounts if one.ledger_class == ledger_class and (one.balance or keeps_names)
    ]
    subs = assign_numbers([one.code for one in accounts], max(known.values(), default=0), UINT32_MAX)
    for account, sub in zip(accounts, subs, strict=True):
        is_kept = keeps_names and not _names_a_member(account.name, books)
        name = shape_name(account.name, NAME_BYTES_MAX).strip() if is_kept else ""
        if name in known:
            yield PlacedAccount(account, known[name], "")
        else:
            yield PlacedAccount(account, 0 if ledger_class == Chart.SURPLUS else sub, name)


def _names_a_member(text: str, books: SourceData) -> bool:
    """Return whether a text contains a member's full name, which must never reach the chain."""
    folded = text.casefold()
    names = (member.name.casefold() for member in books.members if member.name)
    return any(
        name in folded and re.search(f"(?<![a-z]){re.escape(name)}(?![a-z])", folded) for name in names
    )
