"""How an officer's method tells `controls` what a call puts at risk.

These declarations stand below all contracts, so that any method can carry its own row of the control table,
as `@method(..., control=Control(...))`. The rules that judge them are in `controls/`.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Annotated, Final, TypeAlias

from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.contract import Registry
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import Record
from protocol.vm.values import Amount

ANY: Final = AMOUNT_MAX
"""As a limit: there is none."""
WAIT_DAYS_MAX: Final = 90

WaitDays: TypeAlias = Annotated[int, Integer("days", 0, WAIT_DAYS_MAX)]


class Step(Choice):
    """Who signs: one, two or three officers, or the board by a resolution."""

    ONE: Final = 1
    TWO: Final = 2
    THREE: Final = 3
    BOARD: Final = 4


class DutyKind(Choice):
    """The kinds of officers' work; `controls/duties.py` has the rules of each."""

    ROUTINE: Final = 1
    REVIEW: Final = 2
    RESOLUTION: Final = 3
    CASH_IN: Final = 4
    PAYMENT: Final = 5
    JOURNAL_ENTRY: Final = 6
    STREAM: Final = 7
    WAIVER: Final = 8
    LOAN_CORRECTION: Final = 9
    LOAN_APPROVAL: Final = 10
    ADMISSION: Final = 11
    MEMBER_STATUS: Final = 12
    APPOINTMENT: Final = 13
    STAFF_STOP: Final = 14
    ELECTED_STOP: Final = 15
    CONTACT_CHANGE: Final = 16
    PAY_OUT: Final = 17
    RECORD: Final = 18
    BANK_CREDIT: Final = 19
    CASH_BANKED: Final = 20
    LOAN_OVERRIDE: Final = 21
    FREEZE: Final = 22
    MONTHLY_REVIEW: Final = 23
    KEY_CHANGE: Final = 24


class Limits(Record):
    """The most that each step may pass in a period of a duty. A step whose limit is 0 passes nothing."""

    one: Amount
    two: Amount
    three: Amount
    board: Amount
    wait_days: Annotated[WaitDays, "in the queue, at the steps at which its duty waits"] = 0

    def at(self, step: int) -> int:
        """Return the limit of a step."""
        return (self.one, self.two, self.three, self.board)[step - 1]


@dataclass(frozen=True, slots=True)
class Reclaim:
    """What the reversal of a credit takes back from an account's owner.

    Args:
        credit: the state key of what is reversed, such as a receipt.
        amount: from the savings and the current account together.
        savings: the number of each savings account that got a part of it, with that part.
        code: the `PostingCode` of the reversal.
    """

    credit: bytes
    owner: Address
    asset: int
    amount: int
    savings: tuple[tuple[int, int], ...]
    code: int


@dataclass(slots=True)
class Act:
    """What one call puts at risk. It is never changed once it is made.

    Args:
        duty: a `DutyKind`.
        parties: who has an interest in it; the first is the one whom it concerns.
        counted_for: whose sum the amount joins; None: nobody's. An imprest has one sum, and ignores this.
        least_step: no lower step passes this call, whatever its limits.
        checkers: roles that may countersign, besides those of the duty.
        signed: approvals that the method's own contract collected earlier.
        defaults: the limits of this call, where they are more exact than those of the duty.
        has_waited: the method's own contract imposes a waiting period, so the queue adds none.
        may_object: the first party may reject a request for this call.
        voucher: the hash of the document against which it pays.
        countersigner: the only person who can be its second officer; not even the board replaces them.
        instead: what runs in place of the method when signatures are missing, so that the call neither fails
            nor waits in the queue. It returns the result of the call.
        makers: who counts as its maker in place of the caller, whatever their roles.
        reclaim: what is held while a request for this call waits.
        takes_two_operators: whether the two-operator rule applies to it; None: its duty decides.
    """

    duty: int
    parties: tuple[Address, ...] = ()
    amount: int = 1
    asset: int = 0
    counted_for: bytes | None = None
    least_step: int = Step.ONE
    checkers: tuple[str, ...] = ()
    signed: tuple[Address, ...] = ()
    defaults: Limits | None = None
    has_waited: bool = False
    may_object: bool = False
    voucher: bytes | None = None
    countersigner: Address | None = None
    instead: Callable[[], int] | None = None
    makers: tuple[Address, ...] | None = None
    reclaim: Reclaim | None = None
    takes_two_operators: bool | None = None


@dataclass(frozen=True, slots=True)
class Control:
    """A row of the control table.

    Args:
        duty: the `DutyKind` that the generated table of powers shows.
        describe: given the context and the arguments, returns the `Act` of a call, or None if the caller acts
            in a private capacity. Without it, the accounts and members that the arguments name are the
            parties.
        roles: who may make the call, where the method checks that itself and no capability says so.
    """

    duty: int
    describe: Callable[..., Act | None] | None = None
    roles: tuple[str, ...] = ()


def is_gated(registry: Registry) -> bool:
    """Return whether `controls` runs, and so asks for the second signatures that the rows declare."""
    return any(contract.guard is not None for contract in registry.contracts)


@dataclass(frozen=True, slots=True)
class InterestLimit:
    """The service of `controls` that `count_back_interest` uses."""

    count: Callable[[Context, Address, int, int], bool]


def count_back_interest(ctx: Context, member: Address, asset: int, amount: int) -> bool:
    """Add interest from an earlier value date to the sum of payments, if it fits; returns whether it does."""
    services = [contract.service for contract in ctx.registry.contracts]
    return all(one.count(ctx, member, asset, amount) for one in services if isinstance(one, InterestLimit))
