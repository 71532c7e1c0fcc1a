"""From targets as an officer types them to the calls that assign an item, or correct where it went."""

import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from node.backoffice.account_names import list_sub_accounts
from node.backoffice.bank.matching import list_open_items
from node.backoffice.bank.targets import MEMBER_KINDS, SUSPENSE, find_holder
from node.common.i18n.message import Message, _
from node.common.journal.model import IN_ENGLISH
from node.common.parsing import fold_name, normalise
from node.common.rpc_errors import RpcFailure
from protocol.codec import Value
from protocol.contracts.bank.assignments import assign, reopen
from protocol.contracts.bank.records import ITEMS, Item, Target, TargetKind
from protocol.contracts.bank.references import KINDS, parse_reference
from protocol.contracts.bank.targets import BOOKABLE_CLASSES
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.records import LINES
from protocol.vm.view import View

TARGETS_MAX: Final = 16
_SHORT_REFERENCE: Final = re.compile(r"([A-Z])[ -]?([0-9]{1,7})")
_NUMBERED: Final = re.compile(r"(transit|reverse):([0-9]{1,12})")
_SUSPENSE_CLASSES: Final = (str(Chart.UNEXPLAINED_DEBITS), str(Chart.UNIDENTIFIED_RECEIPTS))


class Assignment(NamedTuple):
    """The targets of an item with their positive amounts, what stays in suspense, and the calls."""

    item: Item
    parts: list[tuple[Target, int]]
    left: int
    calls: list[Value]


def _refuse(detail: Message) -> RpcFailure:
    return RpcFailure("assignment.refused", detail=detail)


def plan_assignment(view: View, number: int, typed: Sequence[tuple[str, int | None]]) -> Assignment:
    """Plan an assignment. A target without an amount gets what the others leave.

    An item that has reached a target is first taken back from it.

    Raises:
        RpcFailure: assignment.refused.
    """
    if (item := ITEMS.get(view, ITEMS.key(number))) is None:
        raise _refuse(_("There is no item {n}", n=number))
    amounts = [amount for __, amount in typed if amount is not None]
    rest, open_ended = abs(item.left) - sum(amounts), len(typed) - len(amounts)
    if open_ended > 1:
        raise _refuse(_("Every target but one needs an amount"))
    if rest < open_ended or min(amounts, default=1) <= 0:
        raise _refuse(
            _("Each amount must be above zero, and together they cannot exceed what is left of the item")
        )
    named = [(read_target(view, item, text, amount or rest), amount or rest) for text, amount in typed]
    parts = [(target, amount) for target, amount in named if target != SUSPENSE]
    calls: list[Value] = [] if item.is_open else [reopen.instruction(number)]
    calls += [assign.instruction(number, target, amount) for target, amount in parts]
    if not calls:
        raise _refuse(_("Item {n} is still open. Name where its money belongs", n=number))
    return Assignment(item, parts, abs(item.left) - sum(amount for __, amount in parts), calls)


def read_target(view: View, item: Item, typed: str, amount: int) -> Target:
    """Read the target for a positive amount of an item, or refuse with assignment.refused."""
    text = normalise(typed).strip()
    if text.lower().startswith("line:"):
        return _find_line(view, text[len("line:") :].strip())
    if numbered := _NUMBERED.fullmatch(text.lower()):
        other = ITEMS.get(view, ITEMS.key(int(numbered[2])))
        if other is None:
            raise _refuse(_("There is no item {n}", n=int(numbered[2])))
        if numbered[1] == "transit":
            return Target(TargetKind.TRANSIT, int(numbered[2]))
        return Target(TargetKind.REVERSAL, other.target.number, other.target.kind, other.key)
    if text in _SUSPENSE_CLASSES:
        return SUSPENSE
    if text == str(Chart.IN_TRANSIT):
        opposite = -amount if item.amount > 0 else amount
        waiting = list_open_items(view, item.asset, Chart.IN_TRANSIT)
        return Target(TargetKind.TRANSIT, next((n for n, one in waiting if one.left == opposite), 0))
    if text in map(str, BOOKABLE_CLASSES):
        return Target(TargetKind.GENERAL, int(text))
    short, reference = _SHORT_REFERENCE.fullmatch(text.upper()), parse_reference(text)
    target = SUSPENSE if reference is None else reference.target
    if short is not None and short[1] in KINDS:
        target = Target(KINDS[short[1]], int(short[2]))
    if target == SUSPENSE and (named := _find_named(view, item.asset, text)):
        return named
    if target == SUSPENSE:
        detail = _(
            "{text} is not a payment reference with correct check digits, a short one such as M13, a general "
            "ledger account that can be posted to, line:NAME, transit:ITEM or reverse:ITEM",
            text=text,
        )
        raise _refuse(detail)
    if target.kind in MEMBER_KINDS and find_holder(view, item.asset, target) is None:
        raise _refuse(_("{text} does not exist, or its member has left", text=text))
    return target


def _find_named(view: View, asset: int, text: str) -> Target | None:
    """Return a named account by its number, such as 5020.3, or by a name that no other account has."""
    found = [
        Target(TargetKind.GENERAL, class_, sub)
        for (class_, sub), name in list_sub_accounts(view, asset, IN_ENGLISH).items()
        if text == f"{class_}.{sub}" or fold_name(text) == fold_name(name)
    ]
    return found[0] if len(found) == 1 else None


def _find_line(view: View, name: str) -> Target:
    """Return a budget line by its number, or the newest of a name."""
    lines = [(LINES.parts(key)[0], row.name) for key, row in LINES.scan(view)]
    found = [number for number, own in lines if name == str(number) or fold_name(name) == fold_name(own)]
    if not found:
        raise _refuse(_("There is no budget line {name}", name=name))
    return Target(TargetKind.BUDGET_LINE, found[-1])
