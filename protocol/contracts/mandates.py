"""Employers, and the mandates by which members have their pay deducted.

The tables belong to `bank`. They are declared here because a loan can fall due on its borrower's pay day.
"""

from typing import Annotated, Final, TypeAlias

from protocol.types import ContractId
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer, Text
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Positive
from protocol.vm.view import View

BANK_ID: Final = ContractId(37)

EMPLOYERS_MAX: Final = 200
EMPLOYER_NUMBER_MAX: Final = 0xFFFF
MANDATE_SAVINGS_MAX: Final = 4

EmployerId: TypeAlias = Annotated[int, Integer("employer", 1, EMPLOYER_NUMBER_MAX)]
PayDay: TypeAlias = Annotated[int, Integer("day of the month", 1, 31), "1 to 28; 31: the last"]
EmployerName: TypeAlias = Annotated[str, Text("name", 64)]


class EmployerTerms(Record):
    """What the board decides about an employer."""

    name: EmployerName
    asset: AssetId
    pay_day: PayDay


class Employer(Record):
    """Employers who deduct members' payments from their pay."""

    terms: Inline[EmployerTerms]
    is_open: Annotated[bool, "for new mandates and deduction lists"]


class SavingsDeduction(Record):
    """A monthly deposit into a savings account."""

    account: Annotated[int, Integer("savings account number", 1, 0xFFFF_FFFF)]
    amount: Positive


class Mandate(Record):
    """What each member has authorised their employer to deduct every month."""

    employer: EmployerId
    loans: Annotated[bool, "the instalments and arrears of the member's loans"]
    savings: Annotated[tuple[SavingsDeduction, ...], AtMost(MANDATE_SAVINGS_MAX)]
    share_class: Annotated[int, Integer("class of shares", 0, 0xFFFF)]
    shares: Annotated[Amount, "paid towards shares"]
    maximum: Annotated[Amount, "of all deductions of a month; 0: no limit"]


BY_EMPLOYER: Final = Index(47, "by_employer", (uint_key("employer", 16),), lambda _, row: (row.employer,))
EMPLOYERS: Final = Table(BANK_ID, 45, "employer", (uint_key("employer", 16),), Employer)
MANDATES: Final = Table(BANK_ID, 46, "mandate", (uint_key("member", 32),), Mandate, (BY_EMPLOYER,))


def find_employer(view: View, number: int) -> Employer | None:
    """Return the employer of any number, or None if there is none."""
    if EMPLOYERS_MAX < number <= EMPLOYER_NUMBER_MAX:  # Only a restart leads here. It has never cost gas.
        return EMPLOYERS.peek(view, EMPLOYERS.key(number))
    return EMPLOYERS.get(view, EMPLOYERS.key(number)) if 1 <= number <= EMPLOYERS_MAX else None


def find_pay_day(view: View, member: int) -> int | None:
    """Return the day of the month on which a member is paid, or None if the member has no mandate."""
    mandate = MANDATES.get(view, MANDATES.key(member))
    employer = None if mandate is None else find_employer(view, mandate.employer)
    return None if employer is None else employer.terms.pay_day
