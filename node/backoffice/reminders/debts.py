"""What a member owes besides instalments: charged-off loans, reversed payments and charges; and the lien."""

from collections.abc import Iterator

from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.message import _
from protocol.contracts.charging.owed import list_owed
from protocol.contracts.ledger.accounts import ACCOUNT, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import LIENS
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.debts import count_claim
from protocol.contracts.lending.product_records import get_product
from protocol.types import Address


def list_debts(at: StateAtTime, account: Address, member: int | None) -> Iterator[Reminder]:
    """List the debts of an account, and then what the lien holds of its balance."""
    if member is not None:
        yield from _list_charged_off(at, member)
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
