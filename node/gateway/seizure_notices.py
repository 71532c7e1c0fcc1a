"""Notices of money that was taken from a member for a loan, read from the journal."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.reminders.account import Owner
from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.message import _
from node.common.journal.postings import Posting, asset_of, decode_posting
from node.gateway.labels import SEIZURES, find_seizing_loan
from node.gateway.service import Call
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.savings import records as savings
from protocol.money import SECONDS_PER_DAY

NOTICE_DAYS: Final = 14
"""For how long a notice is listed."""
RECENT_ROWS: Final = 20
"""How many of an account's newest entries are searched."""

_OWN_LOAN: Final = _("{sum} of your money was taken for loan {loan} on {day}")
_GUARANTEED_LOAN: Final = _("{sum} of your savings was taken on {day} for loan {loan}, which you guarantee")


def list_seizures(call: Call, at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    """List one notice for each loan and block in which a member's money was recently taken."""
    taken: dict[tuple[int, int], list[Posting]] = {}
    for account in _list_accounts(at, owner):
        for row in call.store.journal(account, None, RECENT_ROWS):
            posting = decode_posting(account, row.sequence, row.row)
            if posting.time < at.now - NOTICE_DAYS * SECONDS_PER_DAY:
                break
            if (
                posting.code in SEIZURES
                and not posting.is_credit
                and (loan := find_seizing_loan(call, posting))
            ):
                taken.setdefault((posting.height, loan), []).append(posting)
    for (height, loan), postings in sorted(taken.items()):
        first, amount = postings[0], sum(posting.amount for posting in postings)
        words = _GUARANTEED_LOAN if first.code == PostingCode.GUARANTEE_CALLED else _OWN_LOAN
        text = words(
            sum=at.format_amount(amount, asset_of(first.account)), loan=loan, day=at.format_day_of(first.time)
        )
        yield Reminder(
            "set-off", f"{loan}.{height}", "taken", text, facts={"loan": loan, "amount": str(amount)}
        )


def _list_accounts(at: StateAtTime, owner: Owner) -> Iterator[bytes]:
    if owner.member is None:
        return
    for key, __ in ACCOUNT.scan(at.view, owner.account, Chart.FREE_BALANCE):
        yield key.removeprefix(ACCOUNT.prefix)
    for __, number in savings.ACCOUNTS.scan_index(at.view, savings.BY_MEMBER, owner.member):
        product = savings.get_product(at.view, savings.get_savings(at.view, number).product)
        yield savings.ledger_key(number, product)
