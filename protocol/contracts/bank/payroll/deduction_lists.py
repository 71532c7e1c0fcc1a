"""Deduction lists. The chain computes them from mandates and loans, so no officer can change a row."""

from functools import partial
from typing import Final

from protocol import codec, crypto
from protocol.contracts import sched
from protocol.contracts.acts import Control, DutyKind
from protocol.contracts.allocation import PARTS_MAX, Part, Target, is_target
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.payroll.employers import list_fixed_parts
from protocol.contracts.bank.payroll.unpaid import report_schedules
from protocol.contracts.bank.payroll_errors import PayrollError
from protocol.contracts.bank.payroll_records import (
    LIST_ROWS,
    LISTS,
    RUN_GAS,
    SCHEDULES,
    DeductionList,
    ListRow,
    Month,
    compute_month,
    get_employer,
)
from protocol.contracts.bank.records import ID
from protocol.contracts.bank.rules import counts_from_pay_day
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.outside_payments import list_running_loans
from protocol.contracts.lending.posting import load_book
from protocol.contracts.mandates import BY_EMPLOYER, MANDATES, EmployerId, EmployerTerms
from protocol.contracts.members.records import MemberStatus, get_member
from protocol.contracts.savings.methods import MAY_DEPOSIT
from protocol.money import Rounding, add_months, days_from_date, days_in_month
from protocol.params import AMOUNT_MAX
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import System
from protocol.vm.declare import method, query
from protocol.vm.records import replace, to_value

LIST_MONTHS: Final = (-2, -1, 0, 1)
"""The months, counted from the present one, for which a list can be made."""
_ROW_LIMIT: Final = AMOUNT_MAX >> 20
"""Bounds a row far above any pay, so that the total of a list remains an amount."""
_LISTED: Final = (MemberStatus.PROBATION, MemberStatus.ACTIVE, MemberStatus.SUSPENDED, MemberStatus.EXITING)


@method(ID, 50, *PREPARERS, gas=200, control=Control(DutyKind.ROUTINE), zh="生成{employer}{month}的代扣清单")
def make_deduction_list(ctx: Context, employer: EmployerId, month: Month) -> bool:
    """Have the chain list what an employer is to deduct in a month. It replaces an earlier day's list."""
    view, today, key = ctx.view, ctx.environment.day, LISTS.key(employer, month)
    check_preparer(ctx)
    terms = get_employer(view, employer, must_be_open=True).terms
    if month not in [compute_month(add_months(today, later)) for later in LIST_MONTHS]:
        fail(PayrollError.MONTH, "bank.month", compute_month(today), month)
    earlier, schedule = LISTS.get(view, key), SCHEDULES.get(view, SCHEDULES.key(employer, month))
    if schedule is not None or (earlier is not None and earlier.day == today):
        fail(PayrollError.LIST_MADE, "bank.list_made", None, month)
    LISTS.put(view, key, DeductionList(today, _compute_pay_day(terms, month)))
    sched.schedule_continuation(ctx, ((), (continue_deduction_list.instruction(employer, month),)))
    return True


def _compute_pay_day(terms: EmployerTerms, month: int) -> int:
    year, of_year = divmod(month, 100)
    return days_from_date(year, of_year, min(terms.pay_day, days_in_month(year, of_year)))


@method(ID, 51, System("sched:bank"), gas=200, zh="继续生成{employer}{month}的代扣清单")
def continue_deduction_list(ctx: Context, employer: EmployerId, month: Month) -> bool:
    """Compute the next rows of a deduction list; run by the chain. Returns whether it is complete."""
    view, key, gas_end = ctx.view, LISTS.key(employer, month), ctx.view.gas_used + RUN_GAS
    made, terms, is_complete = LISTS.get(view, key), get_employer(view, employer).terms, True
    if made is None or made.is_complete:
        return True
    is_reported, last_day = report_schedules(ctx, employer, gas_end), made.pay_day
    if counts_from_pay_day(ctx):
        last_day = _compute_pay_day(terms, compute_month(add_months(made.pay_day, 1))) - 1
    for _, member in MANDATES.scan_index(view, BY_EMPLOYER, employer, after=(made.after,)):
        if view.gas_used >= gas_end or not is_reported:
            sched.schedule_continuation(ctx, ((), (continue_deduction_list.instruction(employer, month),)))
            is_complete = False
            break
        made = replace(made, after=member)
        if (row := _compute_row(ctx, member, terms.asset, last_day)).asked:
            LIST_ROWS.put(view, LIST_ROWS.key(employer, month, made.day, member), row)
            root = crypto.sha256(made.root + codec.encode((member, tuple(map(to_value, row.asked)))))
            made = replace(made, rows=made.rows + 1, total=made.total + row.total, root=root)
    LISTS.put(view, key, replace(made, is_complete=is_complete))
    return is_complete


def _compute_row(ctx: Context, member: int, asset: int, last_day: int) -> ListRow:
    """Ask for loans, then savings, then shares, as far as the mandate's maximum goes."""
    view, status = ctx.view, get_member(ctx.view, member).status
    mandate = MANDATES.get(view, MANDATES.key(member))
    assert mandate is not None, "the index names it"
    fixed = list_fixed_parts(mandate) if status in MAY_DEPOSIT else []
    running = list_running_loans(view, member, asset) if mandate.loans and status in _LISTED else []
    wanted = [(Target.LOAN, loan, _count_owed(ctx, loan, last_day)) for loan in running]
    usable = filter(partial(is_target, view, member, asset), fixed)
    wanted += [(part.target, part.number, part.amount) for part in usable]
    room, asked = min(mandate.maximum or _ROW_LIMIT, _ROW_LIMIT), list[Part]()
    for target, number, amount in wanted:
        if (amount := min(amount, room)) > 0 and len(asked) < PARTS_MAX:
            asked.append(Part(target, number, amount))
            room -= amount
    return ListRow(tuple(asked), tuple([part.amount for part in asked]), mandate.loans)


def _count_owed(ctx: Context, number: int, last_day: int) -> int:
    """Return what a loan owes today and through a later day, less what was paid in advance or deducted."""
    loan = loans.get_loan(ctx.view, number)
    book, _ = load_book(ctx.enter(loans.ID), number, loan)
    deducted = sum([one.amount for one in book.deductions if one.end_day > ctx.environment.day])
    deducted += sum(book.list_delay_interest(Rounding.FLOOR).values())
    owed = book.count_due() - book.state.advance - deducted
    for row in map(book.row, range(book.state.due_n, loan.rows)):
        if row.due_day > last_day:
            break
        owed += row.owed
    return owed


@query(ID)
def query_deduction_list(ctx: QueryContext, employer: EmployerId, month: Month) -> DeductionList | None:
    """Return the sums and the root of a deduction list."""
    return LISTS.get(ctx.view, LISTS.key(employer, month))
