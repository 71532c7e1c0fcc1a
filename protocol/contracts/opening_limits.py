"""What the decision to begin an import allows its parts to do (version 2 of `opening`).

Voters see the totals and the offices, but not the parts, so these are upper bounds that hold after every
part. A book that was begun under version 1 has no record here, and keeps the rules of that version.
"""

from typing import Annotated, Any, Final, TypeAlias

from protocol import codec
from protocol.contracts.assets.take_over import take_over_balance
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import RoleName, TermSeconds, find_by_account
from protocol.contracts.members.take_over import take_office
from protocol.contracts.open_book import ADDRESS_OF, ID, get_open_book, opening_key
from protocol.contracts.treasury.take_over import take_over_line
from protocol.types import Address
from protocol.vm import gas
from protocol.vm.context import fail
from protocol.vm.errors import ContractError, Retry
from protocol.vm.keys import uint_key
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.values import Balance, Uint16
from protocol.vm.view import View

OFFICES_MAX: Final = 32
"""Offices that one book may give."""


class LimitError(ContractError):
    """Why a part may not run (version 2)."""

    # fmt: off
    NOT_DECIDED = (4910, Retry.NEVER,
        ("This part contains an amount, an account or an office that the decision to import did not show.",
         "Stop the import, build the opening balances again, and have them approved."),
        ("这一部分含有导入决定中没有列出的金额、账户或职务。", "请中止导入，重新生成期初账并提请批准。"))
    # fmt: on


class ClassTotal(Record):
    """A line of the old trial balance."""

    class_: Uint16
    balance: Annotated[Balance, "debits less credits"]


class NamedOffice(Record):
    """An office that an import may give."""

    holder: Address
    role: RoleName
    term_seconds: Annotated[TermSeconds, "0: no end"]


Offices: TypeAlias = Annotated[tuple[NamedOffice, ...], AtMost(OFFICES_MAX)]


class Limits(Record):
    """Books whose parts are held to what their decision showed."""

    offices: Offices


LIMITS: Final = Table(ID, 4, "limits", (uint_key("book", 16),), Limits)


def check_part(view: View, program: bytes, totals: tuple[ClassTotal, ...]) -> None:
    """Check that a part of the open book, which has just run, stayed within the decision: NOT_DECIDED."""
    limits = LIMITS.get(view, LIMITS.key(get_open_book(view).book))
    if limits is None:
        return
    _check_running_totals(view, totals)
    view.charge(len(program) * gas.STORED_BYTE)
    decoded: Any = codec.decode_own(program)
    for instruction in decoded[1]:
        _check_call(view, instruction, limits.offices)


def _check_running_totals(view: View, totals: tuple[ClassTotal, ...]) -> None:
    """Compare the debits and the credits of each class separately, so that neither can hide the other."""
    book = get_open_book(view)
    debits = {total.class_: total.balance for total in totals if total.balance > 0}
    credits = {total.class_: -total.balance for total in totals if total.balance < 0}
    first = ACCOUNT.prefix + opening_key(book.book, book.asset, 0)
    for key, contra in ACCOUNT.scan(view, ADDRESS_OF, Chart.OPENING_BALANCE, book.asset, start=first):
        class_ = AccountName.from_key(key[len(ACCOUNT.prefix) :]).sub - (book.book << 16)
        if contra.credits_posted > debits.get(class_, 0):
            fail(LimitError.NOT_DECIDED, "opening.debits_of_class", debits.get(class_, 0), class_)
        if contra.debits_posted > credits.get(class_, 0):
            fail(LimitError.NOT_DECIDED, "opening.credits_of_class", credits.get(class_, 0), class_)


def _check_call(view: View, instruction: Any, offices: tuple[NamedOffice, ...]) -> None:
    """Check whom a call benefits. An argument that refers to another call's result matches nobody."""
    match instruction:
        case (take_over_balance.contract, take_over_balance.id, _, (account, _)):
            member = find_by_account(view, Address(account)) if type(account) is bytes else None
            if member is None or member not in get_open_book(view).reserved.members:
                fail(LimitError.NOT_DECIDED, "opening.account_of_book")
        case (take_office.contract, take_office.id, _, arguments):
            if arguments not in [(one.holder, one.role, one.term_seconds) for one in offices]:
                fail(LimitError.NOT_DECIDED, "opening.named_office")
        case (take_over_line.contract, take_over_line.id, _, (*_, owner)) if owner != "":
            fail(LimitError.NOT_DECIDED, "opening.line_owner")
