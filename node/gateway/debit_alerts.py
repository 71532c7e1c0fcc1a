"""Alerts of the debits above an amount that a member has chosen, read from the journal.

Whatever a member holds leaves the co-op through the current account, so only that account is watched.
"""

from collections.abc import Iterable, Iterator
from itertools import groupby
from typing import Final

from node.backoffice.counter.journal import Books, place_of
from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.message import _
from node.common.journal.postings import Posting, asset_of, class_of
from node.store.store import Store
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from protocol.money import compute_day
from protocol.types import Address

ALERT_DAYS: Final = 7
"""For so long an alert is listed, so a notifier that was down still sends it."""
FIRST_ASSET: Final = 1
"""The currency of the chosen amount. In any other, every debit is reported."""
_OWN_SAVINGS: Final = (Chart.SAVINGS, Chart.TERM_DEPOSITS)


def list_debits(store: Store, at: StateAtTime, owner: Address, above: int, since: int) -> Iterator[Reminder]:
    """List the transactions since a time that have taken more than an amount, except into savings."""
    books = Books(store, at.view, at.utc_offset_seconds)
    first_day = max(at.today - ALERT_DAYS, compute_day(since, at.utc_offset_seconds))
    for key, __ in ACCOUNT.scan(at.view, owner, Chart.FREE_BALANCE):
        account = key.removeprefix(ACCOUNT.prefix)
        for _place, postings in groupby(books.walk_from_day(account, first_day), place_of):
            debits = [
                one for one in postings if not one.is_credit and class_of(one.contra) not in _OWN_SAVINGS
            ]
            amount = sum(one.amount for one in debits)
            if amount > (above if asset_of(account) == FIRST_ASSET else 0) and debits[0].time >= since:
                yield _make_alert(at, debits[0], amount)


def _make_alert(at: StateAtTime, posting: Posting, amount: int) -> Reminder:
    asset = asset_of(posting.account)
    text = _(
        "{sum} left your account on {time}. If you did not agree to that, tell a supervisor at once",
        sum=at.format_amount(amount, asset),
        time=at.format_time(posting.time),
    )
    subject = f"{asset}.{posting.sequence}"
    return Reminder("debit alert", subject, "posted", text, is_urgent=True, facts={"amount": str(amount)})


def list_moved(changed: Iterable[bytes]) -> Iterator[Address]:
    """List the owners of the current accounts among some changed state keys."""
    for key in changed:
        if key.startswith(ACCOUNT.prefix):
            owner, class_, *__ = ACCOUNT.parts(key)
            if class_ == Chart.FREE_BALANCE:
                yield owner
