"""What a member owes besides instalments, what the lien holds for it, and what set-off has taken."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.dates import say_day
from node.common.i18n.message import _
from protocol.contracts.charging.owed import list_owed
from protocol.contracts.ledger.accounts import ACCOUNT, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import LIENS
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.debts import count_claim, count_recourse, list_recourse
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.set_off import LAST_SET_OFFS
from protocol.types import Address

SET_OFF_SHOWN_DAYS: Final = 7


def list_debts(at: StateAtTime, account: Address, member: int | None) -> Iterator[Reminder]:
    """List the debts of an account, and then what the lien holds of its balance."""
    if member is not None:
        yield from _list_charged_off(at, member)
        yield from _list_recourse(at, member)
        yield from _list_set_offs(at, member)
    yield from _list_reversed(at, account)
    yield from _list_charges(at, account)
    yield from _list_liens(at, account)


def _list_charged_off(at: StateAtTime, member: int) -> Iterator[Reminder]:
    for __, number in lending.LOANS.scan_index(at.view, lending.BY_MEMBER, member):
        loan = lending.get_loan(at.view, number)
        if loan.status == lending.LoanStatus.CHARGED_OFF:
            owed, asset = count_claim(at.view, number), get_product(at.view, loan.product).asset
            text = _(
                "Loan {loan} was charged off, and you still owe {sum}",
                loan=number,
                sum=at.format_amount(owed, asset),
            )
            command = _("coop loan repay-charged-off {loan} AMOUNT", loan=number)
            facts: dict[str, int | str] = {"loan": number, "amount": str(owed)}
            yield Reminder("charged_off", str(number), "owed", text, command, facts=facts)


def _list_recourse(at: StateAtTime, member: int) -> Iterator[Reminder]:
    for number, debt in list_recourse(at.view, member):
        owed = count_recourse(at.view, number)
        text = _(
            "You owe the guarantors of loan {loan} {sum}. Money that reaches your account repays them",
            loan=number,
            sum=at.format_amount(owed, debt.asset),
        )
        yield Reminder("recourse", str(number), "owed", text, facts={"loan": number, "amount": str(owed)})


def _list_set_offs(at: StateAtTime, member: int) -> Iterator[Reminder]:
    for key, taken in LAST_SET_OFFS.scan(at.view, member):
        if at.today < taken.day + SET_OFF_SHOWN_DAYS:
            asset = LAST_SET_OFFS.parts(key)[1]
            text = _(
                "On {day}, the co-op used {sum} of your balances to pay what you owed",
                day=say_day(taken.day),
                sum=at.format_amount(taken.amount, asset),
            )
            facts = {"amount": str(taken.amount)}
            yield Reminder("set_off", f"{asset}.{taken.day}", "taken", text, facts=facts)


def _list_reversed(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    for key, row in ACCOUNT.scan(at.view, account, Chart.OWED_BY_MEMBERS):
        if owed := row.debit_balance:
            asset = ACCOUNT.parts(key)[2]
            text = _(
                "You owe {sum} for a deposit that was reversed. Money that reaches your account repays it",
                sum=at.format_amount(owed, asset),
            )
            yield Reminder(
                "reversed", f"{asset}.{row.debits_posted}", "owed", text, facts={"amount": str(owed)}
            )


def _list_charges(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    totals: dict[int, int] = {}
    for owed in list_owed(at.view, account, at.today):
        totals[owed.asset] = totals.get(owed.asset, 0) + owed.total
    for asset, total in totals.items():
        if total:
            text = _(
                "You owe {sum} in charges, which will be taken from money that comes in",
                sum=at.format_amount(total, asset),
            )
            yield Reminder("charges", str(asset), "", text, facts={"amount": str(total)})


def _list_liens(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    for key, lien in LIENS.scan(at.view, account):
        asset = LIENS.parts(key)[1]
        current = account_key(account, Chart.FREE_BALANCE, asset)
        row = ACCOUNT.get(at.view, ACCOUNT.prefix + current)
        assert row is not None, "a lien opens its account"
        if held := min(row.available, lien.held):
            text = _(
                "{sum} of your balance is held for what you owe on loans, and can only be used to repay them",
                sum=at.format_amount(held, asset),
            )
            yield Reminder("lien", str(asset), "", text, facts={"amount": str(held)})
