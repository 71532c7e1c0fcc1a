"""One debit, many credits: a list of payments from one account to many current accounts.

The payer is debited once, into a clearing account (2170) of the same owner, and each payee is credited from
there. The clearing account keeps no journal and is zero afterwards. So the payer's statement has one row for
the list, and a payee's row names the payer and says nothing of the other payees.

*Source*: docs/internals/ledger.md#payment-lists.
"""

from collections.abc import Callable, Sequence
from hashlib import sha256
from typing import Any, Final

from protocol.codec import encode
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    CLOSED,
    FROZEN_IN,
    NO_HISTORY,
    NONNEG_CREDIT,
    NONNEG_DEBIT,
    UNDER_LIEN,
    Account,
    Side,
    account_key,
    open_account,
)
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.legs import LEG_GAS, add_totals, post
from protocol.contracts.ledger.liens import check_lien_discreetly, note_credit
from protocol.crypto import Domain
from protocol.errors import Code
from protocol.money import check_amount
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm import gas
from protocol.vm.context import Context, fail
from protocol.vm.records import replace
from protocol.vm.tables import SCHEMA
from protocol.vm.view import JournalRow, View

CREDIT_GAS: Final = ACCOUNT.read_gas + ACCOUNT.write_gas + gas.JOURNAL_ROW
"""One account and one journal row."""

_CLEARING_FLAGS: Final = NONNEG_CREDIT | NO_HISTORY
_UNUSUAL: Final = CLOSED | FROZEN_IN | NONNEG_DEBIT | NO_HISTORY
"""A payee with one of these flags is credited by an ordinary leg, which alone says why a credit fails. A lien
is not among them, so the gas does not tell the payer who is in debt."""
_JOURNAL: Final = Domain.JOURNAL.prefix


def post_list(
    ctx: Context,
    debit: bytes,
    payments: Sequence[tuple[Address, int]],
    code: int,
    ref: bytes,
    open_payee: Callable[[Address], object],
) -> int:
    """Debit an account once and credit the current accounts of many payees; returns the total.

    Rules: those of `legs.leg`, for the total on the payer's side and for each payment on the payee's. A grant
        or token is charged with each payment, so one that names counterparties covers no other payee.

    Args:
        payments: each payee with an amount. A payee may appear more than once.
        open_payee: opens the current account of a payee who has none in this asset, or fails the call.

    Raises:
        CallFailed: what `legs.leg` raises.
    """
    view, payer, asset = ctx.view, debit[:20], int.from_bytes(debit[22:26], "big")
    if not ctx.may_debit(payer):
        fail(Code.POLICY_UNMET, "ledger.authority", None, payer)
    total, clearing = (
        check_amount(sum([one[1] for one in payments])),
        account_key(payer, Chart.CLEARING, asset),
    )
    if ctx.grant:
        check_lien_discreetly(view, debit, total)
    open_account(view, clearing, _CLEARING_FLAGS)
    post(view, ctx.environment, debit, clearing, total, code, ref)
    if ctx.grant or ctx.takes:
        for payee, amount in payments:
            ctx.spend(payer, asset, amount, payee)
    view.charge(LEG_GAS + CREDIT_GAS * len(payments))
    moved = _credit_payees(ctx, debit, clearing, payments, code, ref, open_payee)
    row = _get_clearing(view, clearing)
    view.put(ACCOUNT.prefix + clearing, ACCOUNT.write(replace(row, debits_posted=row.debits_posted + moved)))
    add_totals(view, clearing, account_key(payer, Chart.FREE_BALANCE, asset), 0, moved)
    return total


def _get_clearing(view: View, clearing: bytes) -> Account:
    row = ACCOUNT.peek(view, ACCOUNT.prefix + clearing)
    assert row is not None, "`post_list` has opened it"
    return row


def _credit_payees(
    ctx: Context,
    debit: bytes,
    clearing: bytes,
    payments: Sequence[tuple[Address, int]],
    code: int,
    ref: bytes,
    open_payee: Callable[[Address], object],
) -> int:
    """Credit the payees in order; returns the sum whose debit and class totals the caller has yet to post.

    For speed it takes the raw rows of `Account` apart, as `legs.post` writes them.
    """
    view, environment, prefix, side, moved = ctx.view, ctx.environment, ACCOUNT.prefix, Side.CREDIT, 0
    time, height, index = environment.time, environment.height, environment.index
    tail = account_key(b"", Chart.FREE_BALANCE, int.from_bytes(debit[22:26], "big"))
    get: Any = view.get
    put, note, touched = view.put, view.journal.append, view.touched
    is_plain = _get_clearing(view, clearing).flags == _CLEARING_FLAGS  # A vote can change them.
    for payee, amount in payments:
        account = payee + tail
        if account == debit:
            fail(Code.SAME_ACCOUNT, "ledger.same_account", None, debit)
        key = prefix + account
        if (row := get(key)) is None:
            open_payee(payee)
            row = get(key)
        _, flags, debits_pending, debits, credits_pending, credits, sequence, rolled = row
        credits += amount
        if flags & _UNUSUAL or credits_pending + credits > AMOUNT_MAX or not is_plain:
            post(view, environment, clearing, account, amount, code, ref)
            continue
        raw = encode((time, height, index, clearing, side, amount, code, ref, credits - debits))
        sequence, rolled = sequence + 1, sha256(_JOURNAL + rolled + raw).digest()
        put(key, (SCHEMA, flags, debits_pending, debits, credits_pending, credits, sequence, rolled))
        note(JournalRow(account, sequence, raw))
        touched[payee] = None
        moved += amount
        if flags & UNDER_LIEN:
            note_credit(view, environment.day, debit, account, amount)
    return moved
