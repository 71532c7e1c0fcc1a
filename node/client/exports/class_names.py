"""The names of the classes of accounts."""

from typing import Final

from node.client.exports.adjustments import CUT_OFF_CLASS
from node.common.i18n.message import Translator, _
from protocol.contracts.ledger.chart import Chart

CLASS_NAMES: Final = {
    Chart.BANK: _("bank"),
    Chart.CASH: _("cash"),
    Chart.IN_TRANSIT: _("money in transit"),
    Chart.LOANS: _("loans to members"),
    Chart.INTEREST_RECEIVABLE: _("interest receivable"),
    Chart.PENALTIES_RECEIVABLE: _("penalties receivable"),
    Chart.LOSS_ALLOWANCE: _("provision for loans"),
    Chart.INVESTMENTS: _("investments"),
    Chart.EQUIPMENT: _("equipment and buildings"),
    Chart.OTHER_CLAIMS: _("prepaid, other claims"),
    Chart.UNEXPLAINED_DEBITS: _("unexplained debits"),
    Chart.OWED_BY_MEMBERS: _("owed by members"),
    Chart.FREE_BALANCE: _("current accounts", "class names"),
    Chart.SAVINGS: _("savings"),
    Chart.TERM_DEPOSITS: _("term deposits"),
    Chart.ESCROW: _("instalments, advances and deposits held"),
    Chart.DUE_TO_MEMBERS: _("surplus and shares payable"),
    Chart.INTEREST_PAYABLE: _("interest payable on savings"),
    Chart.UNEARNED_FEES: _("unearned fees"),
    Chart.TAX_PAYABLE: _("tax payable"),
    Chart.PAYABLES: _("accounts payable"),
    Chart.BORROWINGS: _("borrowings"),
    Chart.CLEARING: _("clearing of payment lists"),
    Chart.UNIDENTIFIED_RECEIPTS: _("unidentified receipts"),
    Chart.SUSPENSE: _("what is not clear yet"),
    Chart.SHARE_CAPITAL: _("share capital"),
    Chart.RESERVES: _("reserves", "class names"),
    Chart.FUNDS: _("funds"),
    Chart.SURPLUS: _("retained surplus"),
    Chart.OPENING_BALANCE: _("opening balance"),
    Chart.INTEREST_INCOME: _("interest on loans"),
    Chart.FEE_INCOME: _("fees"),
    Chart.PENALTY_INCOME: _("penalties", "class names"),
    Chart.RECOVERIES: _("recoveries"),
    Chart.OTHER_INCOME: _("other income"),
    Chart.INCOME_CLOSED: _("income of closed years"),
    Chart.INTEREST_COST: _("interest on deposits"),
    Chart.EXPENSES: _("other expenses"),
    Chart.PROVISIONS: _("cost of provisions"),
    Chart.COST_CLOSED: _("cost of closed years"),
    Chart.GUARANTEES: _("guarantees received"),
    Chart.GUARANTEES_CONTRA: _("guarantees, contra"),
}


def name_class(account_class: int, tr: Translator) -> str:
    """Return the name of a class; one that a plugin or a vote has opened goes by its number."""
    name = _("year-end cut-off") if account_class == CUT_OFF_CLASS else CLASS_NAMES.get(account_class)
    return tr(name) if name else tr("class {n}", n=account_class)
