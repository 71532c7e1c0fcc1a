"""Records of payroll check-off. Employers and mandates are in `mandates.py`, where `lending` reads them."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.allocation import PARTS_MAX, Parts
from protocol.contracts.bank.payroll_errors import PayrollError
from protocol.contracts.bank.records import ID, BatchId, Day, ItemId
from protocol.contracts.bank_links import KEY_BYTES
from protocol.contracts.lending.records import DAY_NEVER
from protocol.contracts.mandates import Employer, EmployerId, find_employer
from protocol.money import date_from_days
from protocol.vm.context import fail
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Hash, Positive, Uint32
from protocol.vm.view import View

SCHEDULE_ROWS_MAX: Final = 100_000
RANKED_ROWS_MAX: Final = 20_000
"""One run can rank the remainders of so many rows. Version 1 accepts no longer schedule."""
RUN_GAS: Final = 500_000
"""A job takes up no further row once it has used so much; the rest continues in the next block."""
ROW_GAS_MAX: Final = 400_000

Month: TypeAlias = Annotated[int, Integer("payroll month", 197_001, 999_912)]
"""Year and month, as in 202703."""


class DeductionList(Record):
    """The newest list of what an employer is asked to deduct in a month."""

    day: Annotated[Day, "on which it was made; it also names its rows"]
    pay_day: Annotated[Day, "on which the employer deducts"]
    rows: Uint32 = 0
    total: Amount = 0
    root: Annotated[Hash, "of its rows: each is hashed together with the root of those before it"] = bytes(32)
    after: Annotated[Uint32, "the last member who was looked at"] = 0
    is_complete: bool = False


class ListRow(Record):
    """What a deduction list asks of one member."""

    asked: Annotated[Parts, "loans, then savings, then shares"]
    left: Annotated[tuple[Amount, ...], AtMost(PARTS_MAX), "of each, what has not been paid"]
    pays_loans: Annotated[bool, "the mandate includes loans"]

    @property
    def total(self) -> int:
        """Return all that it asks."""
        return sum([part.amount for part in self.asked])


class Schedule(Record):
    """What an employer says it has deducted in a month. It is not booked."""

    batch: BatchId
    total: Positive
    entered: Annotated[Amount, "the sum of its rows that are on record"] = 0
    paid: Amount = 0
    is_closed: Annotated[bool, "no more money goes to it"] = False

    @property
    def owed(self) -> int:
        """Return what the employer still has to pay."""
        return 0 if self.is_closed else self.total - self.paid


class Deduction(Record):
    """A row of a schedule, as officers approve it."""

    member: Annotated[Uint32, "0: nobody has its staff number"]
    amount: Positive


class ScheduleRow(Record):
    """The rows of each schedule, and what has been paid of them."""

    member: Uint32
    amount: Positive
    paid: Amount = 0


class Waiting(Record):
    """Open items of an employer that the job has yet to look at: payments, and the reversals of payments."""


class Remittance(Record):
    """Entries of which some money has been paid out to a schedule."""

    employer: EmployerId
    is_reversed: bool = False


class Credit(Record):
    """The row of a schedule that each item has paid."""

    employer: EmployerId
    month: Month
    row: Uint32
    amount: Positive


class Split(Record):
    """A payment that is being divided by largest remainder over what the rows of a schedule lack.

    In a schedule of more than `RANKED_ROWS_MAX` rows, `remainder` is instead what the rows so far have left
    of a unit, in parts of `lacking`.
    """

    month: Month
    batch: BatchId
    amount: Positive
    lacking: Annotated[Positive, "of all rows, when it began"]
    remainder: Annotated[Amount, "rows with a larger one get one more unit"]
    last_row: Annotated[Uint32, "and so do the rows with this remainder, up to this one"]


class Progress(Record):
    """Employers whose job is scheduled, and how far it has come."""

    item: Annotated[ItemId, "the payment or reversal at hand; 0: none"] = 0
    split: Annotated[Split | None, "of a payment"] = None
    position: Annotated[ItemId, "the next row of a payment, or the last item that was taken back"] = 0
    pool: Annotated[ItemId, "of a reversal, the item that collects what has been taken back"] = 0


class Notice(Record):
    """How far the loans of each schedule have been told what it has deducted for them."""

    month: Month
    end_day: Annotated[Uint32, "on which the schedule was closed"] = DAY_NEVER
    position: Annotated[Uint32, "the next row"] = 0
    is_done: bool = False


_EMPLOYER: Final = uint_key("employer", 16)
_MONTH: Final = uint_key("month", 32)
_ITEM: Final = uint_key("item", 48)

LISTS: Final = Table(ID, 48, "deduction_list", (_EMPLOYER, _MONTH), DeductionList)
LIST_ROWS: Final = Table(
    ID, 49, "deduction_row", (_EMPLOYER, _MONTH, uint_key("day", 32), uint_key("member", 32)), ListRow
)
UNPAID: Final = Index(51, "unpaid_schedule", (_EMPLOYER,), lambda key, row: (key[0],) if row.owed else None)
SCHEDULES: Final = Table(ID, 50, "schedule", (_EMPLOYER, _MONTH), Schedule, (UNPAID,))
SCHEDULE_ROWS: Final = Table(
    ID, 52, "schedule_row", (uint_key("batch", 32), uint_key("row", 32)), ScheduleRow
)
WAITING: Final = Table(ID, 53, "payroll_waiting", (_EMPLOYER, uint_key("is_payment", 8), _ITEM), Waiting)
PROGRESS: Final = Table(ID, 54, "payroll_progress", (_EMPLOYER,), Progress)
CREDITS: Final = Table(ID, 65, "payroll_credit", (_ITEM,), Credit)
REVERSIBLE: Final = Index(
    67, "remittance_by_employer", (_EMPLOYER,), lambda _, row: None if row.is_reversed else (row.employer,)
)
REMITTANCES: Final = Table(
    ID, 66, "remittance", (uint_key("account", 16), data_key("key", KEY_BYTES)), Remittance, (REVERSIBLE,)
)
OPEN_NOTICES: Final = Index(
    156, "open_payroll_notice", (_EMPLOYER,), lambda key, row: None if row.is_done else (key[0],)
)
NOTICES: Final = Table(ID, 155, "payroll_notice", (_EMPLOYER, uint_key("batch", 32)), Notice, (OPEN_NOTICES,))


def get_employer(view: View, number: int, *, must_be_open: bool = False) -> Employer:
    """Return an employer, or fail with NO_EMPLOYER."""
    employer = find_employer(view, number)
    if employer is None or (must_be_open and not employer.is_open):
        fail(PayrollError.NO_EMPLOYER, "bank.employer", None, number)
    return employer


def get_list(view: View, employer: int, month: int) -> DeductionList:
    """Return a finished deduction list, or fail with NO_LIST."""
    found = LISTS.get(view, LISTS.key(employer, month))
    if found is None or not found.is_complete:
        fail(PayrollError.NO_LIST, "bank.deduction_list", None, month)
    return found


def get_schedule(view: View, employer: int, month: int) -> Schedule:
    """Return a schedule, or fail with NO_SCHEDULE."""
    key = SCHEDULES.key(employer, month)
    return SCHEDULES.need(view, key, PayrollError.NO_SCHEDULE, "bank.schedule", month)


def compute_month(day: int) -> int:
    """Return the month of a day."""
    year, month, _ = date_from_days(day)
    return 100 * year + month
