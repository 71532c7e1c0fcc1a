"""Collecting charged-off claims (version 3), in the night after money has reached the debtor.

The ledger notes each such credit (`ledger/liens.py`), so a claim costs the daily run nothing on other days.

*Source*: docs/internals/ledger.md#liens.
"""

from functools import partial
from itertools import islice, takewhile
from typing import Final

from protocol.contracts import deferrals
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import CREDITED, Credited
from protocol.contracts.lending.collection import set_off_claim
from protocol.contracts.lending.debts import is_lien_granted
from protocol.contracts.lending.set_off import is_frozen
from protocol.contracts.loan_debts import DEBTS
from protocol.contracts.members.records import find_by_account
from protocol.contracts.open_book import OpeningError, check_arrived
from protocol.vm.context import Context
from protocol.vm.view import View

CLAIM_GAS: Final = 360_000
"""Most that the set-off of one claim may use, as much as the collection of a running loan."""


def list_credited(view: View, today: int, most: int) -> list[bytes]:
    """List the keys of so many credits of earlier days, the oldest first."""
    keys = (key for key, _ in CREDITED.scan(view))
    return list(islice(takewhile(lambda key: CREDITED.parts(key)[0] < today, keys), most))


def collect_claims(ctx: Context, key: bytes) -> None:
    """Set off one claim of a member whose account was credited: the oldest of those with the widest lien.

    *Rule*: the next run goes on if the account is frozen, the set-off fails, or it clears one of several
    claims.
    """
    view = ctx.view
    _, owner, asset = CREDITED.parts(key)
    CREDITED.delete(view, key)
    member = find_by_account(view, owner)
    if member is None:  # the debtor has paid and left since the credit
        return
    claims = [
        (DEBTS.parts(debt_key)[1], debt.product)
        for debt_key, debt in DEBTS.scan(view, member)
        if debt.is_charged_off and debt.asset == asset
    ]
    if not claims:
        return
    if not is_frozen(view, account_key(owner, Chart.FREE_BALANCE, asset)):
        number, product = min(claims, key=lambda claim: (not is_lien_granted(view, claim[0]), claim[0]))
        step = (CLAIM_GAS, partial(_set_off, ctx, member, number))
        failure = deferrals.LOAN.process(ctx, product, number, step, expected=(OpeningError.BOOK_OPEN,))
        is_cleared = DEBTS.get(view, DEBTS.key(member, number)) is None
        if failure is None and not (is_cleared and len(claims) > 1):
            return
    CREDITED.put(view, CREDITED.key(ctx.environment.day, owner, asset), Credited())


def _set_off(ctx: Context, member: int, number: int) -> None:
    check_arrived(ctx.view, member)
    set_off_claim(ctx, number)
