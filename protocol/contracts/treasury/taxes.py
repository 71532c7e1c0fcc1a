"""The sub-accounts of 2090, one for each kind of tax that the ledger collects from members.

*Source*: docs/internals/ledger.md#treasury.
"""

from typing import Final

from protocol.contracts.treasury.general import GeneralClass, general_key, open_general
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.vm.context import Context
from protocol.vm.kinds import Choice


class TaxKind(Choice):
    """A kind of tax, by its sub-account. The numbers are high, since imported accounts keep their codes."""

    INTEREST: Final = 900_001
    DIVIDENDS: Final = 900_002
    CHARGES: Final = 900_003


def open_tax_account(ctx: Context, kind: int, asset: int) -> bytes:
    """Open and return the account to which a kind of tax is credited."""
    account = general_key(GeneralClass.TAX, asset, kind if TreasuryRules.of(ctx).tax_accounts else 0)
    open_general(ctx.view, account)
    return account
