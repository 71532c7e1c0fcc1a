"""Duties, which are the kinds of officers' work, with their default limits.

`IMPREST_DUTIES` are today's, whose limits of money follow the five amounts. `DUTIES` are those of version 1,
whose sums are kept for each payee and signer and begin again with time. A bylaw sets other limits with
`controls.set_limits`.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Final

from protocol.contracts.acts import ANY, DutyKind, Limits, Step
from protocol.contracts.auth import REGISTRAR
from protocol.contracts.controls.amounts import (
    get_amounts,
    get_tiers,
    list_payment_bylaws,
    list_tills,
    multiply,
)
from protocol.contracts.controls.records import LIMITS
from protocol.contracts.controls.roles import CASHIER, LOAN_OFFICER, SECOND_OFFICERS, SUPERVISORS
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.lending.product_records import PRODUCTS, get_product
from protocol.contracts.members.records import BOARD, HEIGHT_LAST
from protocol.contracts.members.status import count_eligible
from protocol.contracts.treasury.records import TREASURER
from protocol.vm.view import View

BOARD_WAIT_DAYS: Final = 2
MERGED: Final[dict[int, int]] = {DutyKind.JOURNAL_ENTRY: DutyKind.PAYMENT, DutyKind.WAIVER: DutyKind.PAYMENT}
"""Kinds of work that join the sum of another duty under imprest limits."""
_OF_THE_BOARD: Final = (DutyKind.RESOLUTION, DutyKind.STREAM, DutyKind.APPOINTMENT, DutyKind.FREEZE)

SIGNER_MULTIPLE: Final = 5
"""An officer may sign so many times the limit of one beneficiary, so inventing payees does not help."""
JOINT_MULTIPLE: Final = 25
"""The same for payments that two officers sign. A month's ordinary bills need it, and the budget bounds them.
"""


@dataclass(frozen=True, slots=True)
class Duty:
    """A kind of work whose calls add up.

    Args:
        defaults: the limits for an asset while no bylaw has set others.
        checkers: the roles whose holders may countersign; directors always may.
        period_days: the length of a period, from its first use; 0: it lasts until somebody countersigns
            at a step without a limit.
        signer_multiple: each signer's own sum is limited to so many times the limits; 0: it is not counted.
        joint_multiple: replaces that multiple at the steps of two and three officers, if it is not 0.
        is_money: amounts are minor units of an asset; otherwise each call counts as 1.
        is_adjustable: a bylaw may set other limits.
        waits_alone: its waiting period applies to one officer alone, and a second one ends it.
        waits_from: the lowest step at which any other duty has its waiting period.
        is_imprest: it has one sum for the whole co-op, which only a review restarts.
        needs_elected: one of three officers must be a director or a supervisor.
    """

    number: int
    defaults: Callable[[View, int], Limits]
    checkers: tuple[str, ...] = ()
    period_days: int = 30
    signer_multiple: int = 0
    joint_multiple: int = 0
    is_money: bool = False
    is_adjustable: bool = True
    waits_alone: bool = False
    waits_from: int = Step.THREE
    is_imprest: bool = False
    needs_elected: bool = False

    def get_multiple(self, step: int) -> int:
        """Return how many times the limit of a step each signer may pass."""
        return self.joint_multiple if self.joint_multiple and step > Step.ONE else self.signer_multiple

    def list_roles(self, named: tuple[str, ...]) -> tuple[str, ...]:
        """List the roles that may countersign an act, given those that the act itself names.

        A second signature for which no staff are named is a director's, as for an estate or a share transfer.
        """
        if self.number == DutyKind.REVIEW and all(role == BOARD for role in named):
            return tuple(dict.fromkeys(named))
        return tuple(dict.fromkeys((*self.checkers, *named)))

    @property
    def name(self) -> str:
        """Return the name by which refusals refer to it."""
        return DutyKind.words()[self.number].replace(" ", "_")


def get_duties(rules: ControlsRules) -> dict[int, Duty]:
    """Return the duties of a version by their numbers."""
    return IMPREST_DUTIES if rules.imprest_limits else DUTIES


def get_duty(rules: ControlsRules, number: int) -> Duty:
    """Return the duty as which a version judges a kind of work."""
    return IMPREST_DUTIES[MERGED.get(number, number)] if rules.imprest_limits else DUTIES[number]


def get_limits(view: View, duty: Duty, asset: int, defaults: Limits | None = None) -> Limits:
    """Return the limits in force: those of a bylaw, or else the defaults."""
    key = LIMITS.prefix + bytes((duty.number,)) + asset.to_bytes(4, "big")
    decided = LIMITS.get(view, key) if duty.is_adjustable else None
    return decided or defaults or duty.defaults(view, asset)


def _fixed(one: int, two: int, three: int, board: int, wait_days: int = 0) -> Callable[[View, int], Limits]:
    limits = Limits(one, two, three, board, wait_days)
    return lambda _view, _asset: limits


def _cash_in_limits(view: View, asset: int) -> Limits:
    """Return those of the teller with the highest limit; a call has those of its own teller."""
    return Limits(max([row.four_eyes_limit for row in list_tills(view, asset)], default=0), ANY, 0, 0)


def _payment_limits(view: View, asset: int) -> Limits:
    """Return limits without an end, since the budget line is one."""
    tiers = get_tiers(view, asset)
    return Limits(tiers.first, tiers.second, ANY, ANY, wait_days=3)


def _journal_limits(view: View, asset: int) -> Limits:
    """Return limits with an end, since no budget bounds a journal entry."""
    tiers = get_tiers(view, asset)
    three, board = multiply(tiers.second, 10), multiply(tiers.second, 100)
    return Limits(tiers.first, tiers.second, three, board, wait_days=3)


def _payout_limits(view: View, asset: int) -> Limits:
    """Return limits by which two officers approve 1,000 share prices a day for one account."""
    return Limits(0, multiply(get_tiers(view, asset).second, 100), ANY, ANY)


def _waiver_limits(view: View, asset: int) -> Limits:
    """Return limits by which one officer waives in a period what a product allows for one decision."""
    products = [get_product(view, PRODUCTS.parts(key)[0]) for key, _ in PRODUCTS.scan(view)]
    one = max([max(row.waive_max, row.forgive_max) for row in products if row.asset == asset], default=0)
    return Limits(one, max(one, get_tiers(view, asset).second), 0, ANY)


def _count_part_of_members(view: View, percent: int, least: int) -> int:
    return max(least, count_eligible(view, HEIGHT_LAST) * percent // 100)


def _admission_limits(view: View, _asset: int) -> Limits:
    return Limits(_count_part_of_members(view, 5, least=10), ANY, 0, 0)


def _status_limits(view: View, _asset: int) -> Limits:
    two, board = _count_part_of_members(view, 2, least=2), _count_part_of_members(view, 10, least=3)
    return Limits(0, two, 0, board, wait_days=7)


def _imprest_payment_limits(view: View, asset: int) -> Limits:
    """Return limits that follow the five amounts.

    Only a bylaw can leave out the step of three officers, bound the board, or change its wait.
    """
    amounts, bylaws = get_amounts(view, asset), list_payment_bylaws(view, asset)
    three = amounts.review if all(limits.three for limits in bylaws) else 0
    board = min([limits.board for limits in bylaws], default=ANY)
    wait_days = max([limits.wait_days for limits in bylaws], default=BOARD_WAIT_DAYS)
    return Limits(amounts.petty, amounts.payment, three, board, wait_days)


def _until_review_limit(least: int) -> Callable[[View, int], Limits]:
    def find_limits(view: View, asset: int) -> Limits:
        limit = get_amounts(view, asset).review
        return Limits(limit if least == Step.ONE else 0, limit, ANY, ANY)

    return find_limits


def _freeze_limits(view: View, _asset: int) -> Limits:
    return Limits(_count_part_of_members(view, 2, least=2), 0, 0, ANY)


def _of_amounts(number: int, limits: Callable[[View, int], Limits]) -> Duty:
    return Duty(number, limits, period_days=0, is_money=True, is_adjustable=False, is_imprest=True)


def _add_second_officers(duty: Duty) -> Duty:
    """Let the manager and treasurers countersign, except where the board or a committee decides.

    Nor do they help to stop the elected officers who oversee them.
    """
    if duty.number in (*_OF_THE_BOARD, DutyKind.LOAN_APPROVAL, DutyKind.ELECTED_STOP):
        return duty
    checkers = tuple(dict.fromkeys((*duty.checkers, *SECOND_OFFICERS)))
    return replace(duty, checkers=checkers, waits_from=Step.BOARD, needs_elected=True)


_DUTIES: Final = (
    Duty(DutyKind.ROUTINE, _fixed(ANY, 0, 0, 0), is_adjustable=False),
    Duty(DutyKind.REVIEW, _fixed(0, ANY, 0, 0), is_adjustable=False),
    Duty(DutyKind.RESOLUTION, _fixed(0, 0, 0, ANY), is_adjustable=False),
    Duty(DutyKind.CASH_IN, _cash_in_limits, (CASHIER, TREASURER), period_days=1, is_money=True),
    Duty(
        DutyKind.PAYMENT,
        _payment_limits,
        (TREASURER,),
        signer_multiple=SIGNER_MULTIPLE,
        joint_multiple=JOINT_MULTIPLE,
        is_money=True,
    ),
    Duty(
        DutyKind.JOURNAL_ENTRY, _journal_limits, (TREASURER,), signer_multiple=SIGNER_MULTIPLE, is_money=True
    ),
    Duty(DutyKind.STREAM, _fixed(0, 0, 0, ANY, wait_days=3)),
    Duty(DutyKind.WAIVER, _waiver_limits, (LOAN_OFFICER,), signer_multiple=SIGNER_MULTIPLE, is_money=True),
    Duty(DutyKind.LOAN_CORRECTION, _fixed(0, ANY, 0, ANY), (LOAN_OFFICER,)),
    Duty(DutyKind.LOAN_APPROVAL, _fixed(ANY, ANY, ANY, ANY), is_adjustable=False),
    Duty(DutyKind.ADMISSION, _admission_limits, (REGISTRAR, SUPERVISORS), period_days=0),
    Duty(DutyKind.MEMBER_STATUS, _status_limits, (SUPERVISORS,)),
    Duty(DutyKind.APPOINTMENT, _fixed(0, 0, 0, ANY, wait_days=2)),
    Duty(DutyKind.STAFF_STOP, _fixed(1, 3, 0, ANY), (SUPERVISORS,), signer_multiple=1),
    Duty(DutyKind.ELECTED_STOP, _fixed(0, 1, 0, ANY), (SUPERVISORS,), signer_multiple=1),
    Duty(
        DutyKind.CONTACT_CHANGE,
        _fixed(ANY, ANY, 0, 0, wait_days=2),
        (REGISTRAR, CASHIER, SUPERVISORS),
        waits_alone=True,
    ),
    Duty(DutyKind.PAY_OUT, _payout_limits, (TREASURER,), period_days=1, is_money=True),
)
DUTIES: Final = {duty.number: duty for duty in _DUTIES}

_CHANGED: Final = (
    Duty(DutyKind.RECORD, _fixed(0, ANY, 0, 0), is_money=True, is_adjustable=False),
    _of_amounts(DutyKind.PAYMENT, _imprest_payment_limits),
    _of_amounts(DutyKind.BANK_CREDIT, _until_review_limit(Step.TWO)),
    _of_amounts(DutyKind.PAY_OUT, _until_review_limit(Step.TWO)),
    _of_amounts(DutyKind.CASH_BANKED, _until_review_limit(Step.ONE)),
    _of_amounts(DutyKind.LOAN_OVERRIDE, _until_review_limit(Step.ONE)),
    replace(DUTIES[DutyKind.ADMISSION], is_imprest=True),
    replace(DUTIES[DutyKind.STREAM], defaults=_fixed(0, 0, 0, ANY, BOARD_WAIT_DAYS)),
    Duty(
        DutyKind.CONTACT_CHANGE, _fixed(0, ANY, 0, 0), (REGISTRAR, CASHIER, SUPERVISORS), is_adjustable=False
    ),
    Duty(DutyKind.FREEZE, _freeze_limits),
    Duty(DutyKind.MONTHLY_REVIEW, _fixed(0, 0, ANY, ANY), is_adjustable=False),
    Duty(DutyKind.KEY_CHANGE, _fixed(0, 0, ANY, ANY), is_adjustable=False),
)
IMPREST_DUTIES: Final = {
    duty.number: _add_second_officers(duty) for duty in (*_DUTIES, *_CHANGED) if duty.number not in MERGED
}
