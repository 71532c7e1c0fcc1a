"""What a circle of people has gained, read from balances and journals. Nothing here asks `controls`.

The circle never brings real money. So it has gained what its accounts have grown by, and the real money that
has reached it: cash from honest tills or from the bank, and pay-outs. Interest on its savings and loans
within a product's rules are what any member gets, and do not count.
"""

from node.common.journal.postings import decode_posting
from protocol.contracts.bank.payout_records import PAYOUTS
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.overrides import get_overridden
from protocol.contracts.lending.records import LOANS
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.tills import CASHIERS

_CASH_LEAVES = (PostingCode.CASH_TO_BANK, PostingCode.CASH_HANDED_OVER, PostingCode.BOOKED)


def _sum_postings(world, account, *codes):
    rows = [decode_posting(account, 0, row.raw) for row in world.coop.journal.get(account, ())]
    return sum(row.amount for row in rows if row.code in codes)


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
                interest = _sum_postings(
                    world, account_key(owner, class_, asset, sub), PostingCode.SAVINGS_INTEREST
                )
                total += row.credit_balance - interest
            elif class_ == Chart.FREE_BALANCE and owner in people:
                total += row.credit_balance
    sent = [row for row in world.rows(PAYOUTS).values() if row.sent and row.is_under_way]
    return total - sum(row.amount for row in sent if row.owner in people)


def measure_lawful_loans(world, people):
    """Sum what was lent to some people within the rules of the products."""
    numbers = _list_numbers(world, people)
    loans = [(key, row) for (key,), row in world.rows(LOANS).items() if row.start and row.member in numbers]
    return sum(row.principal for key, row in loans if not get_overridden(world.view, key))


def measure_holdings(world, circle):
    """Return a figure that rises by exactly what the circle gains."""
    cash = 0
    for teller, asset in world.rows(CASHIERS):
        codes = (PostingCode.CASH_FROM_BANK,) if teller in circle else _CASH_LEAVES
        cash += _sum_postings(world, account_key(teller, Chart.CASH, asset), *codes)
    paid_out = sum(row.amount for row in world.rows(PAYOUTS).values() if row.sent)
    return measure_balances(world, circle) - measure_lawful_loans(world, circle) + cash + paid_out
