"""The accounting invariants that `coopd db check` verifies.

Reads every ledger account of a state once and compares sums.

Rules:
    1. For each asset the debits of all accounts equal their credits, posted and pending.
    2. The totals by class that the chain keeps are the sums over its accounts.
    3. No account breaks its own flag (owing where it must not).
"""

from collections import defaultdict
from collections.abc import Iterator

from node.client.rows import decode_row
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    NONNEG_CREDIT,
    NONNEG_DEBIT,
    TOTAL,
    Account,
    AccountName,
    Total,
)
from protocol.vm.tables import Key
from protocol.vm.view import StateReader


def find_money_faults(state: StateReader) -> Iterator[str]:
    """Yield one sentence for everything that does not add up."""
    by_asset: dict[int, Total] = defaultdict(Total)
    by_class: dict[Key, Total] = defaultdict(Total)
    for key, raw in state.scan(ACCOUNT.prefix):
        account, row = key[len(ACCOUNT.prefix) :], decode_row(ACCOUNT, raw)
        name = AccountName.from_key(account)
        by_asset[name.asset] = _add(by_asset[name.asset], row)
        by_class[name.asset, name.class_] = _add(by_class[name.asset, name.class_], row)
        if (row.flags & NONNEG_CREDIT and row.debits_posted + row.debits_pending > row.credits_posted) or (
            row.flags & NONNEG_DEBIT and row.credits_posted + row.credits_pending > row.debits_posted
        ):
            yield f"account {account.hex()}: owes although it must not"
    for asset, sums in sorted(by_asset.items()):
        if (sums.debits_pending, sums.debits_posted) != (sums.credits_pending, sums.credits_posted):
            yield f"asset {asset}: debits {sums.debits_posted} and credits {sums.credits_posted} differ"
    for key, raw in state.scan(TOTAL.prefix):
        if decode_row(TOTAL, raw) != by_class.pop(TOTAL.parts(key), Total()):
            yield "asset {}, class {}: the total is not the sum over its accounts".format(*TOTAL.parts(key))
    for parts, sums in sorted(by_class.items()):
        if sums != Total():
            yield "asset {}, class {}: has no total".format(*parts)


def _add(total: Total, account: Account) -> Total:
    return Total(
        debits_pending=total.debits_pending + account.debits_pending,
        debits_posted=total.debits_posted + account.debits_posted,
        credits_pending=total.credits_pending + account.credits_pending,
        credits_posted=total.credits_posted + account.credits_posted,
    )
