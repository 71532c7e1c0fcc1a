"""The duties that some officers cannot perform, for a founding and for a dismissal."""

from collections.abc import Collection, Sequence
from typing import Final, TypeAlias

from node.common.i18n.duties import say_duty
from node.common.i18n.message import Message, _, join_messages
from protocol.contracts.acts import DutyKind, Step
from protocol.contracts.auth import REGISTRAR
from protocol.contracts.controls.duties import IMPREST_DUTIES, Duty, get_limits
from protocol.contracts.controls.roles import (
    CASHIER,
    CUSTODIAN,
    ELECTED,
    LOAN_OFFICER,
    MANAGER,
    SUPERVISORS,
    list_unsigning,
)
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.accounts import COMPLIANCE
from protocol.contracts.lending.product_records import PRODUCTS
from protocol.contracts.members.records import BOARD
from protocol.vm.view import View

Staff: TypeAlias = Sequence[Collection[str]]
"""The roles of each person. A founder counts as a director."""

_FIRST_ASSET: Final = 1
_MAKERS: Final[dict[int, str]] = {
    DutyKind.CASH_IN: CASHIER,
    DutyKind.CASH_BANKED: CUSTODIAN,
    DutyKind.ADMISSION: REGISTRAR,
    DutyKind.CONTACT_CHANGE: REGISTRAR,
    DutyKind.MEMBER_STATUS: REGISTRAR,
    DutyKind.LOAN_CORRECTION: LOAN_OFFICER,
    DutyKind.FREEZE: COMPLIANCE,
}
"""The duties that only one role can begin. Any of its signers begins another."""


def list_unstaffed(view: View, staff: Staff, *, is_alone: bool = False) -> list[Duty]:
    """List the duties that nobody can begin, or that too few can sign at their highest step below the board.

    The state supplies only limits and loan products. Without imprest limits, the list is empty.

    Args:
        is_alone: a single founder acts where nobody else could check.
    """
    rules = ControlsRules.after(view)
    if not rules.imprest_limits:
        return []
    voters = [roles for roles in staff if set(roles) - {MANAGER, *list_unsigning(rules)}]
    can_resolve = is_alone or (_count(staff, BOARD) > 0 and len(voters) > 1)
    return [
        duty
        for duty in IMPREST_DUTIES.values()
        if not _can_begin(view, staff, duty) or not (can_resolve or _has_signers(view, staff, duty))
    ]


def say_unstaffed(duties: Sequence[Duty]) -> Message:
    """Name some duties in a warning."""
    names = join_messages([say_duty(duty.name) for duty in duties], _("; "))
    return _("These duties cannot be staffed until more officers are appointed: {duties}.", duties=names)


def _count(staff: Staff, *roles: str) -> int:
    return sum(any(role in held for role in roles) for held in staff)


def _can_begin(view: View, staff: Staff, duty: Duty) -> bool:
    if duty.number == DutyKind.LOAN_APPROVAL:
        products = [row.terms for __, row in PRODUCTS.scan(view) if row.is_open]
        return all(_count(staff, one.committee) >= one.approvals for one in products)
    return duty.number not in _MAKERS or _count(staff, _MAKERS[duty.number]) > 0


def _has_signers(view: View, staff: Staff, duty: Duty) -> bool:
    """Return whether a duty can pass without a resolution."""
    if duty.number in (DutyKind.ROUTINE, DutyKind.LOAN_APPROVAL):
        return True
    limits = get_limits(view, duty, _FIRST_ASSET if duty.is_money else 0)
    step = max([one for one in (Step.ONE, Step.TWO, Step.THREE) if limits.at(one)], default=0)
    roles = (BOARD, _MAKERS.get(duty.number, BOARD), *duty.checkers)
    if step == Step.THREE and duty.needs_elected:
        return _count(staff, *ELECTED) > 0 and _count(staff, SUPERVISORS, *roles) >= step
    return 0 < step <= _count(staff, *roles)
