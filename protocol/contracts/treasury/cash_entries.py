"""Journal entries against a bank account, a till or a teller's shortage (version 3).

Each of these accounts belongs to a person, whom the entry names as its holder. The total that `assets` has
issued is the money at banks and in tills, so it follows every entry against one of them.

*Source*: docs/internals/ledger.md#treasury.
"""

from typing import Final

from protocol.contracts.assets.bank_accounts import is_linked, note_posting, post_in_transit
from protocol.contracts.assets.cash import add_issued, check_float, compute_float
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import get_cashier, get_moving
from protocol.contracts.ledger.accounts import AccountName, account_key, get_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.treasury.errors import CashEntryError
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.view import View

MONEY_CLASSES: Final = (Chart.BANK, Chart.CASH)
HELD_CLASSES: Final = (*MONEY_CLASSES, Chart.OTHER_CLAIMS)


def find_held_account(view: View, holder: Address, account_class: int, asset: int) -> bytes:
    """Return a custodian's bank account, a teller's till, or the account of a teller's shortages.

    Raises:
        CallFailed: NOT_HELD.
    """
    account = account_key(holder, account_class, asset)
    if get_account(view, account) is None:
        fail(CashEntryError.NOT_HELD, "treasury.held_account", account_class, holder)
    return account


def check_sides(debit: AccountName, credit: AccountName, *, is_debit_held: bool) -> None:
    """Check that an entry is no deposit, withdrawal, hand-over or count, which have their own methods.

    Raises:
        CallFailed: OWN_COMMAND.
    """
    classes = (debit.class_, credit.class_)
    moves_money = any(one in MONEY_CLASSES for one in classes)
    is_counter_work = Chart.CASH in classes and all(one in MONEY_CLASSES for one in classes)
    creates_shortage = is_debit_held and debit.class_ == Chart.OTHER_CLAIMS
    if (moves_money and Chart.FREE_BALANCE in classes) or is_counter_work or creates_shortage:
        fail(CashEntryError.OWN_COMMAND, "treasury.cash_entry", *classes)


def check_money(view: View, debit: AccountName, credit: AccountName, amount: int) -> None:
    """Check that the credited bank account or till has the amount, and that the debited one may take it.

    Raises:
        CallFailed: TOO_LITTLE, FLOAT_LIMIT, SUPPLY_CAP, ASSET_PAUSED.
    """
    asset = get_moving(view, debit.asset)
    if credit.class_ in MONEY_CLASSES:
        account = get_account(view, credit.key)
        available = 0 if account is None else account.owed
        # The books of a linked account are only as recent as its last statement.
        if amount > available and not is_linked(view, credit.key):
            fail(CashEntryError.TOO_LITTLE, "treasury.money", available, amount)
    elif asset.issued + amount > asset.cap:
        fail(AssetsError.SUPPLY_CAP, "assets.cap", asset.cap - asset.issued, amount)
    if debit.class_ == Chart.CASH:
        limit = get_cashier(view, debit.owner, debit.asset).float_limit
        check_float(compute_float(view, debit.key), limit, amount)


def post_entry(ctx: Context, debit: bytes, credit: bytes, amount: int, ref: bytes, day: int) -> None:
    """Post a journal entry, and keep the issued total equal to the money at banks and in tills.

    A side that is a linked bank account goes to class 1030, until the bank reports it.

    Args:
        day: of the voucher; 0: it has none.
    """
    view, names = ctx.view, (AccountName.from_key(debit), AccountName.from_key(credit))
    note_posting(ctx, debit, credit, amount, is_journal_entry=True)
    if is_linked(view, debit) or is_linked(view, credit):
        post_in_transit(ctx, debit, credit, amount, PostingCode.BOOKED, ref, day)
        return
    post(view, ctx.environment, debit, credit, amount, PostingCode.BOOKED, ref)
    more = amount * ((names[0].class_ in MONEY_CLASSES) - (names[1].class_ in MONEY_CLASSES))
    if more:
        add_issued(view, names[0].asset, get_moving(view, names[0].asset), more)
