"""The co-op's lien on the current account of a member who is in arrears or owes a claim.

Whatever a member holds leaves the co-op through the current account, so one check there covers every way out.
Only an account with the flag `UNDER_LIEN` reads its lien, and reading or following one counts no gas. Other
accounts therefore cost what they always did, and a payer cannot tell from the gas that the payee is in debt.

The tables belong to `lending` (version 3), which keeps the amounts up to date. They are declared here because
the ledger enforces them. A payment that must get through, such as one to the co-op itself, is posted with
`past_lien=True`. What is owed for reversed payments needs no record: it is the member's balance in class
1630.

*Source*: docs/internals/ledger.md#liens.
"""

from typing import Annotated, Final

from protocol.contracts.ledger.accounts import ACCOUNT, UNDER_LIEN, Account, account_key, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Code
from protocol.params import AMOUNT_MAX
from protocol.types import Address, ContractId
from protocol.vm.context import fail
from protocol.vm.errors import ContractError, Retry
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount
from protocol.vm.view import View

LENDING_ID: Final = ContractId(31)
_HOLDINGS: Final = (Chart.SAVINGS, Chart.TERM_DEPOSITS, Chart.SHARE_CAPITAL, Chart.DUE_TO_MEMBERS)
"""The classes from which savings, share redemptions and surplus are paid into a current account."""


class LienError(ContractError):
    """Why money cannot leave a current account (lending, version 3)."""

    # fmt: off
    UNDER_LIEN = (3150, Retry.CHANGE,
        ("This money is held for a loan that is overdue or was charged off, for its guarantors, or for a "
         "reversed deposit.",
         "{limit} is held for what you owe, and only {actual} is available.",
         "Repay what you owe, which you can do with the money that is held. See coop due, or the home "
         "screen."),
        ("这笔钱已留作偿还逾期或已核销的贷款、担保人的代偿款，或冲正后的欠款。",
         "因欠款须留存 {limit}，现在只能动用 {actual}。",
         "请先还清欠款，留存的钱可以用来还款。欠款见 coop due 或首页。"))
    # fmt: on


class Lien(Record):
    """What members owe in arrears and charged-off claims. A member who owes neither has no record."""

    owed: Annotated[Amount, "on all loans, when each was last updated"] = 0
    granted: Annotated[Amount, "of it, on loans whose lien covers the whole current account"] = 0
    proceeds: Annotated[
        Amount, "of savings, shares and surplus, paid into the current account and held for the other loans"
    ] = 0
    has_claims: Annotated[bool, "a credit is set off in the next night"] = False

    @property
    def held(self) -> int:
        """Return how much must stay in the current account, as far as it is there."""
        return self.granted + self.proceeds


class Credited(Record):
    """Current accounts of debtors that are set off in the night after a day, usually that of a credit."""


class ClaimAllowance(Record):
    """The loss allowance for each claim in class 1630 that is collected with the member's other debts."""

    amount: Amount = 0


LIENS: Final = Table(LENDING_ID, 50, "lien", (data_key("owner", 20), uint_key("asset", 32)), Lien)
CREDITED: Final = Table(
    LENDING_ID, 51, "credited", (uint_key("day", 32), data_key("owner", 20), uint_key("asset", 32)), Credited
)
CLAIM_ALLOWANCES: Final = Table(
    LENDING_ID, 96, "claim_allowance", (data_key("owner", 20), uint_key("asset", 32)), ClaimAllowance
)


def get_lien(view: View, account: bytes) -> Lien:
    """Return the lien on a current account, which is empty if there is none."""
    return LIENS.peek(view, _key(account)) or Lien()


def count_owed(view: View, owner: Address, asset: int) -> int:
    """Return a member's arrears and charged-off claims, as `lending` last recorded them, and reversals."""
    account = account_key(owner, Chart.FREE_BALANCE, asset)
    return min(get_lien(view, account).owed + _count_reversed(view, account), AMOUNT_MAX)


def _count_reversed(view: View, account: bytes) -> int:
    claim = account_key(account[:20], Chart.OWED_BY_MEMBERS, int.from_bytes(account[22:26], "big"))
    row = ACCOUNT.peek(view, ACCOUNT.prefix + claim)
    return 0 if row is None else row.debit_balance


def _count_held(view: View, account: bytes) -> int:
    return min(get_lien(view, account).held + _count_reversed(view, account), AMOUNT_MAX)


def compute_spendable(view: View, account: bytes, row: Account) -> int:
    """Compute what can leave an account: its balance, less pending debits and what a lien holds."""
    if not row.flags & UNDER_LIEN:
        return row.available
    return max(row.available - _count_held(view, account), 0)


def count_held_of_proceeds(view: View, account: bytes, amount: int) -> int:
    """Count how much a lien would hold of savings that are paid into a current account."""
    row = ACCOUNT.peek(view, ACCOUNT.prefix + account)
    if row is None or not row.flags & UNDER_LIEN:
        return 0
    lien = get_lien(view, account)
    held = min(lien.held + amount, lien.owed) + _count_reversed(view, account)
    return min(max(held - row.available, 0), amount)


def check_lien(view: View, account: bytes, row: Account, amount: int, released: int = 0) -> None:
    """Check that a debit leaves what a lien holds: UNDER_LIEN.

    Args:
        released: by how much the debit itself reduces the lien.
    """
    held = _count_held(view, account)
    spendable = max(row.available - max(held - released, 0), 0)
    if spendable < amount <= row.available:
        fail(LienError.UNDER_LIEN, "lending.lien", held, spendable)


def check_lien_discreetly(view: View, account: bytes, amount: int) -> None:
    """Refuse a debit under a grant as a plain lack of funds, so that the grantee learns of no debt: FUNDS."""
    row = ACCOUNT.peek(view, ACCOUNT.prefix + account)
    if row is not None and row.flags & UNDER_LIEN:
        spendable = compute_spendable(view, account, row)
        if amount > spendable:
            fail(Code.FUNDS, "ledger.nonneg_credit", spendable, amount)


def note_credit(view: View, day: int, source: bytes, account: bytes, amount: int) -> None:
    """Follow money into an account that is under a lien.

    Rules: 1. savings, share redemptions and surplus stay under the lien, also for loans whose terms leave the
        rest of the current account to the borrower. 2. the next daily run sets the money off.
    """
    lien = get_lien(view, account)
    if int.from_bytes(source[20:22], "big") in _HOLDINGS:
        proceeds = min(lien.proceeds + amount, lien.owed - lien.granted)
        if proceeds != lien.proceeds:
            view.put(_key(account), LIENS.write(replace(lien, proceeds=proceeds)))
    allowance = CLAIM_ALLOWANCES.peek(view, CLAIM_ALLOWANCES.prefix + account[:20] + account[22:26])
    if lien.has_claims or allowance is not None:
        plan_set_off(view, account, day + 1)


def plan_set_off(view: View, account: bytes, day: int) -> None:
    """Have the debts of a current account's owner collected as a day begins. It counts no gas."""
    key = CREDITED.key(day - 1, account[:20], int.from_bytes(account[22:26], "big"))
    view.put(key, CREDITED.write(Credited()))


def put_lien(view: View, account: bytes, lien: Lien) -> None:
    """Place, change or lift the lien on a current account."""
    if lien.owed:
        LIENS.put(view, _key(account), lien)
    else:
        LIENS.delete(view, _key(account))
    update_lien_flag(view, account)


def update_lien_flag(view: View, account: bytes) -> None:
    """Flag a current account as long as its owner owes anything that a lien covers."""
    open_account(view, account)
    row = ACCOUNT.peek(view, ACCOUNT.prefix + account)
    assert row is not None, "it was opened above"
    is_in_debt = get_lien(view, account).owed or _count_reversed(view, account)
    flags = row.flags | UNDER_LIEN if is_in_debt else row.flags & ~UNDER_LIEN
    if flags != row.flags:
        ACCOUNT.put(view, ACCOUNT.prefix + account, replace(row, flags=flags))


def _key(account: bytes) -> bytes:
    return LIENS.prefix + account[:20] + account[22:26]
