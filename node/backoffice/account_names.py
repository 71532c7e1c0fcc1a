"""The names of the general ledger's sub-accounts, as forms and reports show them."""

from typing import Final

from node.client.exports.class_names import name_class
from node.common.i18n.message import Translator, _
from node.common.journal.memo_text import format_line
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.account_names import list_names
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.taxes import TaxKind
from protocol.vm.view import View

_TAXES: Final = {
    TaxKind.INTEREST: _("tax withheld on interest"),
    TaxKind.DIVIDENDS: _("tax withheld on dividends"),
    TaxKind.CHARGES: _("tax collected on charges"),
}


def list_sub_accounts(view: View, asset: int, tr: Translator) -> dict[tuple[int, int], str]:
    """Return by class and number the accounts of each kind of tax, and those that the co-op has named."""
    taxes = _TAXES if TreasuryRules.after(view).tax_accounts else {}
    names = {(int(Chart.TAX_PAYABLE), int(kind)): tr(name) for kind, name in taxes.items()}
    return names | {account: format_line(name) for account, name in list_names(view, asset).items()}


def name_general(view: View, asset: int, account_class: int, sub: int, tr: Translator) -> str:
    """Return the name of a general account: its own, or else that of its class."""
    own = list_sub_accounts(view, asset, tr).get((account_class, sub)) if sub else None
    return own or name_class(account_class, tr)
