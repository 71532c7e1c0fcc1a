"""The check that a plugin's contract can be retired: no money and no job is left under its address.

Money comes first: it is paid out or moved by the contract's own methods, which are gone afterwards. A job
that waits would fail; one in quarantine has. What records the contract keeps does not matter: they stay, and
can be read. Who decides a retirement, and when it happens, is the registry's.

*Source*: docs/internals/ledger.md#versions.
"""

from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.sched import BY_OWNER, JOBS
from protocol.errors import Reason
from protocol.params import RETIREMENT_ACCOUNTS_MAX
from protocol.types import Address
from protocol.vm.view import View


def find_holding(view: View, owner: Address) -> Reason | None:
    """Return what stands in the way of taking a contract out, or None.

    Rules: 1. no account of it has a balance. 2. nothing is pending on one. 3. no job of it waits. 4. it
        has at most 10,000 accounts.
    """
    for count, (_, row) in enumerate(ACCOUNT.scan(view, owner), 1):
        if count > RETIREMENT_ACCOUNTS_MAX:
            return Reason("registry.retired_accounts", RETIREMENT_ACCOUNTS_MAX, count)
        if row.debits_pending or row.credits_pending:
            return Reason("registry.retired_pending", 0, row.debits_pending + row.credits_pending)
        if row.credit_balance:
            return Reason("registry.retired_balance", 0, row.credit_balance)
    for _, job in JOBS.scan_index(view, BY_OWNER, owner):
        found = JOBS.get(view, JOBS.key(job))
        if found is not None and found.is_waiting:
            return Reason("registry.retired_job", None, job)
    return None
