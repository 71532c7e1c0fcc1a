"""The trial balance: exact balances of account classes, and the equity that follows from them.

Reads totals only, never accounts, so its cost does not grow with the number of members. Moves nothing.

*Source*: docs/internals/ledger.md#books, #treasury.
"""

from protocol.contracts.ledger.accounts import TOTAL, TURNS, Turns
from protocol.contracts.ledger.months import Balances, Closing
from protocol.vm.view import View


def list_balances(view: View, asset: int) -> Balances:
    """Return (class, balance) of every class in use: debits less credits for 1xxx, 5xxx and 9xxx, else the
    reverse. A balance of a class can be larger than an amount."""
    found: list[tuple[int, int]] = []
    for key, total in TOTAL.scan(view, asset):
        _, account_class = TOTAL.parts(key)
        turns = TURNS.get(view, TURNS.key(asset, account_class)) or Turns()
        found.append((account_class, Closing.of(total, turns).compute_balance(account_class)))
    return tuple(found)


def sum_leading(balances: Balances, leading: int) -> int:
    """Return the sum of the balances whose class begins with a digit."""
    return sum([balance for account_class, balance in balances if account_class // 1_000 == leading])


def find_balance(balances: Balances, account_class: int) -> int:
    """Return the balance of one class; 0 when it is not in use."""
    return sum([balance for other, balance in balances if other == account_class])


def compute_result(balances: Balances) -> int:
    """Return income less expenses that are not closed yet; negative: a loss."""
    return sum_leading(balances, 4) - sum_leading(balances, 5)


def compute_equity(balances: Balances) -> int:
    """Return assets less liabilities: share capital, reserves, surplus and the result not closed yet."""
    return sum_leading(balances, 3) + compute_result(balances)
