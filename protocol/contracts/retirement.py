"""The check that a plugin's contract can be retired: no money and no job is left under its address.

Money comes first: it is paid out or moved by the contract's own methods, which are gone afterwards. A job
that waits would fail; one in quarantine has. What records the contract keeps does not matter: they stay, and
can be read. Who decides a retirement, and when it happens, is the registry's.

*Source*: docs/internals/ledger.md#versions.
"""

from collections.abc import Iterator

from protocol.contracts.ledger.accounts import ACCOUNT, Account, get_account
from protocol.contracts.sched import BY_OWNER, JOBS
from protocol.errors import Reason
from protocol.params import RETIREMENT_ACCOUNTS_MAX
from protocol.vm.contract import Contract
from protocol.vm.view import View


def find_holding(view: View, contract: Contract) -> Reason | None:
    """Return what stands in the way of taking a contract out, or None.

    Rules: 1. no account of it has a balance. 2. nothing is pending on one. 3. no job of it waits. 4. at most
        10,000 accounts are looked at; a module that ships lists the filled ones, so it may have any number.
    """
    for count, row in enumerate(_walk_accounts(view, contract), 1):
        if count > RETIREMENT_ACCOUNTS_MAX:
            return Reason("registry.retired_accounts", RETIREMENT_ACCOUNTS_MAX, count)
        if row.debits_pending or row.credits_pending:
            return Reason("registry.retired_pending", 0, row.debits_pending + row.credits_pending)
        if row.credit_balance:
            return Reason("registry.retired_balance", 0, row.credit_balance)
    for _, job in JOBS.scan_index(view, BY_OWNER, contract.address):
        found = JOBS.get(view, JOBS.key(job))
        if found is not None and found.is_waiting:
            return Reason("registry.retired_job", None, job)
    return None


def _walk_accounts(view: View, contract: Contract) -> Iterator[Account]:
    filled = contract.list_filled(view)
    if filled is None:
        return (row for _, row in ACCOUNT.scan(view, contract.address))
    return (row for account in filled if (row := get_account(view, account)) is not None)
