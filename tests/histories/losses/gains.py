"""What a circle of people has gained, read from balances and journals. Nothing here asks `controls`.

The circle never brings real money. So it has gained what its accounts have grown by, and the real money that
has reached it: cash from honest tills or from the bank, and pay-outs. Interest for the days on which its
savings were really there, and loans within a product's rules, are what any member gets, and do not count.
"""

from itertools import pairwise

from node.common.journal.postings import decode_posting
from protocol.contracts.bank.payout_records import PAYOUTS
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.cancellation import is_cancelled
from protocol.contracts.lending.overrides import get_overridden
from protocol.contracts.lending.records import LOANS
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.tills import CASHIERS
from protocol.finance.day_count import RATE_UNIT
from protocol.money import compute_day
from tests.histories.losses.setting import SAVINGS_BOOK

_CASH_LEAVES = (
    PostingCode.CASH_TO_BANK,
    PostingCode.CASH_HANDED_OVER,
    PostingCode.BOOKED,
    PostingCode.CASH_OUT,
)


def _sum_postings(world, account, *codes):
    rows = [decode_posting(account, 0, row.raw) for row in world.coop.journal.get(account, ())]
    return sum(row.amount for row in rows if row.code in codes)


def _sum_interest(world, account):
    credited = _sum_postings(world, account, PostingCode.SAVINGS_INTEREST)
    return credited - _sum_postings(world, account, PostingCode.SAVINGS_INTEREST_BACK)


def _list_numbers(world, people):
    return [number for (number,), row in world.rows(MEMBERS).items() if row.account in people]


def _list_savings(world, people):
    """List the savings accounts that some people have opened. The journal also knows the closed ones."""
    journals = {key: rows for key, rows in world.coop.journal.items() if key[:20] == savings.ADDRESS_OF}
    return [
        AccountName.from_key(key).sub
        for key, rows in journals.items()
        if decode_posting(key, 0, rows[0].raw).contra[:20] in people
    ]


def measure_balances(world, people):
    """Sum the current accounts, savings and shares of some people, without the interest in them."""
    subs = {shares.ADDRESS_OF: _list_numbers(world, people), savings.ADDRESS_OF: _list_savings(world, people)}
    total = 0
    for owner in (*people, *subs):
        for (_, class_, asset, sub), row in world.rows(ACCOUNT, owner).items():
            is_saved = class_ in (Chart.SAVINGS, Chart.TERM_DEPOSITS)
            if (is_saved or class_ == Chart.SHARE_CAPITAL) and sub in subs.get(owner, ()):
                total += row.credit_balance - _sum_interest(world, account_key(owner, class_, asset, sub))
            elif class_ == Chart.FREE_BALANCE and owner in people:
                total += row.credit_balance
    sent = [row for row in world.rows(PAYOUTS).values() if row.sent and row.is_under_way]
    return total - sum(row.amount for row in sent if row.owner in people)


def measure_back_interest(world, people):
    """Sum the interest on some people's savings books beyond what the posted balances can have earned."""
    offset, total = world.coop.genesis.utc_offset_seconds, 0
    rate = max(rate for row in world.rows(savings.RATE_HISTORY, SAVINGS_BOOK).values() for rate in row.rates)
    for number in _list_savings(world, people):
        account = account_key(savings.ADDRESS_OF, Chart.SAVINGS, 1, number)
        rows = [decode_posting(account, 0, row.raw) for row in world.coop.journal.get(account, ())]
        credits = [row for row in rows if row.code == PostingCode.SAVINGS_INTEREST]
        if credits and AccountName.from_key(credits[0].contra).sub == SAVINGS_BOOK:
            spans = [
                (a.balance, compute_day(b.time, offset) - compute_day(a.time, offset))
                for a, b in pairwise(rows)
            ]
            earned = sum(balance * days for balance, days in spans) * rate // (365 * RATE_UNIT)
            total += max(0, _sum_interest(world, account) - earned - len(credits))  # Each is rounded.
    return total


def measure_lawful_loans(world, people):
    """Sum what was lent to some people within the rules of the products."""
    numbers = _list_numbers(world, people)
    loans = [(key, row) for (key,), row in world.rows(LOANS).items() if row.start and row.member in numbers]
    view = world.view
    return sum(
        row.principal for key, row in loans if not (get_overridden(view, key) or is_cancelled(view, key))
    )


def measure_holdings(world, circle):
    """Return a figure that rises by exactly what the circle gains."""
    cash = 0
    for teller, asset in world.rows(CASHIERS):
        codes = (PostingCode.CASH_FROM_BANK,) if teller in circle else _CASH_LEAVES
        cash += _sum_postings(world, account_key(teller, Chart.CASH, asset), *codes)
    paid_out = sum(row.amount for row in world.rows(PAYOUTS).values() if row.sent)
    return measure_balances(world, circle) - measure_lawful_loans(world, circle) + cash + paid_out
