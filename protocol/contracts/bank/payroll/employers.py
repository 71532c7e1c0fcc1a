"""Employers, whom the board decides on, and the mandates that members sign."""

from typing import Final

from protocol.contracts.allocation import Part, Target, is_target
from protocol.contracts.assets.receipts import count_skipped
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.payroll_errors import PayrollError
from protocol.contracts.bank.payroll_records import get_employer
from protocol.contracts.bank.records import ID
from protocol.contracts.lending.product_options import DUE_DAY_MAX, LAST_DAY
from protocol.contracts.lending.products import create_product
from protocol.contracts.mandates import (
    EMPLOYER_NUMBER_MAX,
    EMPLOYERS,
    EMPLOYERS_MAX,
    MANDATES,
    Employer,
    EmployerId,
    EmployerName,
    EmployerTerms,
    Mandate,
    PayDay,
    find_employer,
)
from protocol.contracts.members.records import MemberId, get_by_account
from protocol.contracts.registry.records import DECIDERS
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method, query
from protocol.vm.records import Inline, Record, replace
from protocol.vm.values import Page
from protocol.vm.view import View

SKIP_PER_EMPLOYER: Final = 25
"""An employer's number has only 16 bits, so a restart skips one for so many numbers of other records."""


@method(ID, 45, *DECIDERS, gas=200, voted_like=create_product, zh="与{name}开办工资代扣，发薪日为{pay_day}")
def add_employer(ctx: Context, terms: Inline[EmployerTerms]) -> EmployerId:
    """Add an employer for payroll check-off; returns its number."""
    count = sum([1 for _ in EMPLOYERS.scan(ctx.view)]) + 1
    if count > EMPLOYERS_MAX:
        fail(PayrollError.EMPLOYER_TERMS, "bank.employers", EMPLOYERS_MAX, count)
    number = count + min(count_skipped(ctx.view) // SKIP_PER_EMPLOYER, EMPLOYER_NUMBER_MAX - EMPLOYERS_MAX)
    get_asset(ctx.view, terms.asset)
    _put_employer(ctx.view, number, terms)
    return number


@method(ID, 46, *DECIDERS, gas=200, voted_like=create_product, zh="把{employer}改为{name}，发薪日为{pay_day}")
def change_employer(ctx: Context, employer: EmployerId, name: EmployerName, pay_day: PayDay) -> bool:
    """Change the name or pay day of an employer, and resume its check-off if that has ended."""
    terms = get_employer(ctx.view, employer).terms
    _put_employer(ctx.view, employer, replace(terms, name=name, pay_day=pay_day))
    return True


@method(ID, 47, *DECIDERS, gas=60, voted_like=create_product, zh="停止{employer}的工资代扣")
def end_employer(ctx: Context, employer: EmployerId) -> bool:
    """End the check-off with an employer. What it has deducted can still be remitted and paid."""
    row = get_employer(ctx.view, employer, must_be_open=True)
    EMPLOYERS.put(ctx.view, EMPLOYERS.key(employer), replace(row, is_open=False))
    return True


def _put_employer(view: View, number: int, terms: EmployerTerms) -> None:
    key = EMPLOYERS.key(number)
    taken = [row.terms.name for other, row in EMPLOYERS.scan(view) if other != key]
    if not terms.name.strip() or terms.name in taken:
        fail(PayrollError.EMPLOYER_TERMS, "bank.employer_name", None, terms.name)
    if DUE_DAY_MAX < terms.pay_day < LAST_DAY:
        fail(PayrollError.EMPLOYER_TERMS, "bank.pay_day", DUE_DAY_MAX, terms.pay_day)
    EMPLOYERS.put(view, key, Employer(terms, is_open=True))


@method(ID, 48, Owner("from"), gas=100, zh="授权{employer}每月从工资中代扣")
def join_payroll(ctx: Context, from_: Address, mandate: Inline[Mandate]) -> bool:
    """Authorise an employer to deduct from one's pay every month. It replaces an earlier mandate."""
    view, asset = ctx.view, get_employer(ctx.view, mandate.employer, must_be_open=True).terms.asset
    member, _ = get_by_account(view, from_)
    parts = list_fixed_parts(mandate)
    named = [(part.target, part.number) for part in parts]
    if not (parts or mandate.loans) or len(dict.fromkeys(named)) < len(named):
        fail(PayrollError.MANDATE, "bank.mandate")
    for part in parts:
        if not is_target(view, member, asset, part):
            fail(PayrollError.MANDATE, "bank.mandate_target", Target.words()[part.target], part.number)
    MANDATES.put(view, MANDATES.key(member), mandate)
    return True


@method(ID, 49, Owner("from"), gas=60, pause_seconds_max=0, zh="撤销工资代扣授权")
def leave_payroll(ctx: Context, from_: Address) -> bool:
    """End one's payroll mandate. Deduction lists that have been made stay as they are."""
    member, _ = get_by_account(ctx.view, from_)
    MANDATES.need(ctx.view, MANDATES.key(member), PayrollError.NO_MANDATE, "bank.mandate", member)
    MANDATES.delete(ctx.view, MANDATES.key(member))
    return True


def list_fixed_parts(mandate: Mandate) -> list[Part]:
    """List what a mandate deducts for savings and shares."""
    parts = [Part(Target.SAVINGS, one.account, one.amount) for one in mandate.savings]
    return [*parts, Part(Target.SHARES, mandate.share_class, mandate.shares)] if mandate.shares else parts


class EmployerAnswer(Record):
    """An employer with its number."""

    employer: EmployerId
    record: Inline[Employer]


@query(ID)
def query_employers(ctx: QueryContext) -> Page[EmployerAnswer]:
    """List the employers."""
    return tuple([EmployerAnswer(number, row) for (number,), row in EMPLOYERS.page_rows(ctx.view)])


@query(ID)
def query_employer(ctx: QueryContext, employer: EmployerId) -> Employer | None:
    """Return an employer."""
    return find_employer(ctx.view, employer)


@query(ID)
def query_mandate(ctx: QueryContext, member: MemberId) -> Mandate | None:
    """Return a member's payroll mandate."""
    return MANDATES.get(ctx.view, MANDATES.key(member))
