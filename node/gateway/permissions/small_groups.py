"""Public totals that would tell of fewer than five savers or borrowers, and what is left of them.

Callers who read everything, holders of an office and readers get them whole. For all others the answer lacks
the rows, or its value is nil, and `hidden` says why. The books balance, so free balances are hidden with
savings. The sum of all loans cannot be hidden: it is all that the co-op owns, less its cash.

*Source*: docs/concepts/privacy.md.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Any, Final, TypeAlias

import msgspec

from node.backoffice.disclosure import FEWER, GROUP_MEMBERS_MIN, is_few, list_hidden
from node.common.rpc_errors import RpcFailure
from node.gateway.permissions.callers import find_signed_in, reads_everything
from node.gateway.permissions.engagements import list_engagements
from node.gateway.service import Call
from protocol.contracts.audit.readers import find_other_office
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.product_records import PRODUCTS
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.savings import records as savings
from protocol.vm.view import View

_OF_SAVERS: Final = {
    Chart.SAVINGS,
    Chart.TERM_DEPOSITS,
    Chart.INTEREST_PAYABLE,
    Chart.INTEREST_COST,
    Chart.FREE_BALANCE,
}

_Groups: TypeAlias = dict[int, set[int]]
"""Members by product; of many only as many as are enough."""
_Rule: TypeAlias = Callable[[View, Any, dict[str, Any]], dict[str, Any] | None]
"""From the params and the whole answer to the fields that change; None: nothing is hidden."""


def sees_small_groups(call: Call) -> bool:
    """Return whether a caller gets public totals whole."""
    if reads_everything(call):
        return True
    with suppress(RpcFailure):  # a public method answers whose sign-in is over, too
        if own := find_signed_in(call):
            with call.view() as view:
                office = find_other_office(call.facts.registry, view, own)
                return bool((office and not is_stopped(view, own)) or list_engagements(call, view, own))
    return False


def hide_small_groups(call: Call, rule: _Rule, params: Any, result: Any) -> Any:
    """Return an answer as the public sees it."""
    whole = msgspec.to_builtins(result)
    with call.state(whole["height"]) as state:
        changed = rule(View(state), params, whole)
    return result if changed is None else {**whole, **changed, "hidden": str(FEWER)}


def _take_enough(members: Iterable[int]) -> set[int]:
    """Take different members until they are not few."""
    found = set()
    for member in members:
        found.add(member)
        if len(found) == GROUP_MEMBERS_MIN:
            break
    return found


def _list_savers(view: View, asset: int) -> tuple[_Groups, _Groups]:
    """List the savers of the two classes of the ledger: savings, and term deposits."""

    def walk(number: int, product: savings.Product) -> Iterator[int]:
        for _, account in savings.ACCOUNTS.scan_index(view, savings.BY_PRODUCT, number):
            if savings.find_balance(view, account, product):
                yield savings.get_savings(view, account).member

    found: tuple[_Groups, _Groups] = {}, {}
    for key, row in savings.PRODUCTS.scan(view):
        (number,) = savings.PRODUCTS.parts(key)
        if row.asset == asset:
            found[row.kind == savings.ProductKind.FOR_A_TERM][number] = _take_enough(walk(number, row))
    return found


def _list_borrowers(view: View, asset: int) -> _Groups:
    def find(number: int) -> set[int]:
        running = lending.STATES.scan_index(view, lending.BY_DAY, number)
        found = _take_enough(lending.get_loan(view, loan).member for *_, loan in running)
        total = lending.TOTALS.get(view, lending.TOTALS.key(number))
        # A loan for which no day is planned is in no index: what is out is then taken for one member's.
        return found or ({0} if total and total.principal else set())

    numbers = [PRODUCTS.parts(key)[0] for key, row in PRODUCTS.scan(view) if row.terms.asset == asset]
    return {number: find(number) for number in numbers}


def _are_few(groups: Iterable[set[int]]) -> bool:
    return is_few(len(set[int]().union(*groups)))


def _list_hidden_classes(view: View, asset: int) -> set[int]:
    return _OF_SAVERS if any(_are_few(one.values()) for one in _list_savers(view, asset)) else set()


def _hide_product(groups: _Groups, product: int) -> dict[str, Any] | None:
    is_hidden = product in list_hidden({number: len(members) for number, members in groups.items()})
    return {"value": None} if is_hidden else None


def hide_in_savings(view: View, params: Any, whole: dict[str, Any]) -> dict[str, Any] | None:
    """Withhold the total of a savings product that has few savers."""
    product = savings.PRODUCTS.get(view, savings.PRODUCTS.key(int(params.product)))
    if product is None:
        return None
    alike = _list_savers(view, product.asset)[product.kind == savings.ProductKind.FOR_A_TERM]
    return _hide_product(alike, int(params.product))


def hide_in_liquidity(view: View, params: Any, whole: dict[str, Any]) -> dict[str, Any] | None:
    """What may leave follows from the sum of all savings; what waits is of those who wait."""
    asset = savings.get_product(view, int(params.product)).asset
    waiting = (savings.EXITS.parts(key)[1] for key, _ in savings.EXITS.scan(view, asset))
    who = _take_enough(savings.get_savings(view, account).member for account in waiting)
    savers = [members for groups in _list_savers(view, asset) for members in groups.values()]
    return {"value": None} if _are_few([who]) or _are_few(savers) else None


def hide_in_lending(view: View, params: Any, whole: dict[str, Any]) -> dict[str, Any] | None:
    """Withhold the total of a loan product that has few borrowers."""
    product = PRODUCTS.get(view, PRODUCTS.key(int(params.product)))
    if product is None:
        return None
    return _hide_product(_list_borrowers(view, product.terms.asset), int(params.product))


def hide_in_risk(view: View, params: Any, whole: dict[str, Any]) -> dict[str, Any] | None:
    """Each line holds the later ones, so one stays only if it differs by enough loans from the one before."""
    if _are_few(_list_borrowers(view, params.asset).values()):
        return {"atRisk": []}
    lines, before = [], whole["loans"]
    for line in whole["atRisk"]:
        if not is_few(line["loans"]) and not is_few(before - line["loans"]):
            lines.append(line)
            before = line["loans"]
    return None if lines == whole["atRisk"] else {"atRisk": lines}


def hide_in_classes(view: View, params: Any, whole: dict[str, Any]) -> dict[str, Any] | None:
    """Withhold the ledger classes that would tell of few savers."""
    hidden = _list_hidden_classes(view, int(params.asset))
    return {"value": [row for row in whole["value"] if row["class"] not in hidden]} if hidden else None


def hide_in_period(view: View, params: Any, whole: dict[str, Any]) -> dict[str, Any] | None:
    """Withhold a period's totals of a class that would tell of few savers."""
    return (
        {"value": None}
        if int(getattr(params, "class")) in _list_hidden_classes(view, int(params.asset))
        else None
    )


def hide_in_report(view: View, params: Any, whole: dict[str, Any]) -> dict[str, Any] | None:
    """Withhold the classes of the treasury's report that would tell of few savers."""
    hidden, report = _list_hidden_classes(view, int(params.asset)), whole["value"]
    classes = [row for row in report["classes"] if row["class"] not in hidden]
    return {"value": report | {"classes": classes}} if hidden else None
