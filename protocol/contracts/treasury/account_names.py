"""The income and expense accounts that a co-op names, such as Salaries within 5020 (version 4).

A named account is a numbered sub-account of the general ledger, so journal entries and bank assignments post
to it as to any other.

*Source*: docs/internals/ledger.md#treasury.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.assets.records import get_asset
from protocol.contracts.ledger.accounts import get_account
from protocol.contracts.open_book import check_no_open_book, get_open_book, take_over_method
from protocol.contracts.treasury.errors import BookkeepingError
from protocol.contracts.treasury.funds import create_fund
from protocol.contracts.treasury.general import GENERAL_CLASSES, general_key
from protocol.contracts.treasury.records import BY_BOARD, ID, Name
from protocol.contracts.treasury.years import is_income_or_cost
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.declare import method, query
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import After, AssetId, Page, Uint16, Uint32
from protocol.vm.view import View

NAMED_CLASSES: Final = tuple([one for one in GENERAL_CLASSES if is_income_or_cost(one)])
"""Claims and debts get no names, because those would be the names of people."""

NamedClass: TypeAlias = Annotated[Uint16, "of income or expenses, such as 4090 or 5020"]


class NamedAccount(Record):
    """The name of a sub-account of income or expenses."""

    name: Name


ACCOUNT_NAMES: Final = Table(
    ID, 135, "account_name", (uint_key("asset", 32), uint_key("class", 16), uint_key("sub", 32)), NamedAccount
)


@method(ID, 135, *BY_BOARD, gas=40, voted_like=create_fund, zh="把科目{class}的明细科目{sub}命名为{name}")
def name_account(
    ctx: Context,
    asset: AssetId,
    class_: NamedClass,
    sub: Annotated[Uint32, "0: add an account under the lowest free number"],
    name: Name,
) -> Uint32:
    """Add an income or expense account, or rename one; returns the number of its sub-account."""
    view = ctx.view
    get_asset(view, asset)
    check_no_open_book(view)  # The import has already chosen the numbers of its accounts.
    _check_name(class_, name)
    taken = [
        ACCOUNT_NAMES.parts(key)[2]
        for key, row in ACCOUNT_NAMES.scan(view, asset, class_)
        if row.name == name
    ]
    if taken and sub not in taken:
        fail(BookkeepingError.NAME_TAKEN, "treasury.name_taken", None, taken[0])
    sub = sub or _find_free_sub(view, asset, class_)
    ACCOUNT_NAMES.put(view, ACCOUNT_NAMES.key(asset, class_, sub), NamedAccount(name))
    return sub


@take_over_method(ID, 136, gas=20, zh="从旧账转入科目{class}的明细科目{sub}，名称为{name}")
def take_over_name(ctx: Context, class_: NamedClass, sub: Uint32, name: Name) -> bool:
    """Import the name of an income or expense account; returns false if the account keeps its name."""
    _check_name(class_, name)
    key = ACCOUNT_NAMES.key(get_open_book(ctx.view).asset, class_, sub)
    if not sub or ACCOUNT_NAMES.get(ctx.view, key) is not None:
        return False
    ACCOUNT_NAMES.put(ctx.view, key, NamedAccount(name))
    return True


def _check_name(account_class: int, name: str) -> None:
    if account_class not in NAMED_CLASSES or not name.strip(" "):
        fail(BookkeepingError.ACCOUNT_NAME, "treasury.account_name", None, account_class)


def _find_free_sub(view: View, asset: int, account_class: int) -> int:
    sub = 1
    while (
        ACCOUNT_NAMES.get(view, ACCOUNT_NAMES.key(asset, account_class, sub)) is not None
        or get_account(view, general_key(account_class, asset, sub)) is not None
    ):
        sub += 1
    return sub


def list_names(view: View, asset: int) -> dict[tuple[int, int], str]:
    """Return the names of a currency's accounts by class and sub-account."""
    rows = [(ACCOUNT_NAMES.parts(key), row) for key, row in ACCOUNT_NAMES.scan(view, asset)]
    return {(account_class, sub): row.name for (_, account_class, sub), row in rows}


class NamedAccountAnswer(Record):
    """A named account with the number of its sub-account."""

    sub: Uint32
    name: Name


@query(ID)
def query_account_names(
    ctx: QueryContext, asset: AssetId, class_: NamedClass, after: After[Uint32]
) -> Page[NamedAccountAnswer]:
    """List the named accounts within a general ledger account."""
    page = ACCOUNT_NAMES.page_rows(ctx.view, asset, class_, after=() if after is None else (after,))
    return tuple([NamedAccountAnswer(sub, row.name) for (_, _, sub), row in page])
