"""Duties, which are the kinds of officers' work, with their default limits.

The defaults derive from the payment tiers and from the limits of tellers and loan products, so a co-op that
adopts this contract needs no settings. A bylaw replaces them with `controls.set_limits`.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from protocol.contracts.acts import ANY, DutyKind, Limits, Step
from protocol.contracts.assets.records import CASHIERS
from protocol.contracts.auth import REGISTRAR
from protocol.contracts.controls.records import LIMITS
from protocol.contracts.controls.roles import CASHIER, LOAN_OFFICER, SUPERVISORS
from protocol.contracts.lending.product_records import PRODUCTS, get_product
from protocol.contracts.members.records import HEIGHT_LAST
from protocol.contracts.members.status import count_eligible
from protocol.contracts.tills import Cashier
from protocol.contracts.treasury.records import TIERS, TREASURER, Tiers
from protocol.vm.view import View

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
        waits_alone: its waiting period applies to one officer alone, and a second one ends it. Other duties
            wait at the steps of three officers and of the board.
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

    def get_multiple(self, step: int) -> int:
        """Return how many times the limit of a step each signer may pass."""
        return self.joint_multiple if self.joint_multiple and step > Step.ONE else self.signer_multiple

    @property
    def name(self) -> str:
        """Return the name by which refusals refer to it."""
        return DutyKind.words()[self.number].replace(" ", "_")


def get_limits(view: View, duty: Duty, asset: int, defaults: Limits | None = None) -> Limits:
    """Return the limits in force: those of a bylaw, or else the defaults."""
    key = LIMITS.prefix + bytes((duty.number,)) + asset.to_bytes(4, "big")
    decided = LIMITS.get(view, key) if duty.is_adjustable else None
    return decided or defaults or duty.defaults(view, asset)


def get_tiers(view: View, asset: int) -> Tiers:
    """Return the payment tiers of an asset, from which most limits derive."""
    return TIERS.get(view, TIERS.key(asset)) or Tiers()


def list_tills(view: View, asset: int) -> list[Cashier]:
    """List the limits of all who are tellers of an asset."""
    return [row for key, row in CASHIERS.scan(view) if CASHIERS.parts(key)[1] == asset and row.float_limit]


def multiply(amount: int, factor: int) -> int:
    """Return a multiple of an amount that is still an amount."""
    return min(amount * factor, ANY)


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
