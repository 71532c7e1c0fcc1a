"""The names of the classes of accounts, in both languages."""

from typing import Final

from node.common.i18n.message import Bilingual
from node.common.i18n.translation import Say
from protocol.contracts.ledger.chart import Chart

CLASS_NAMES: Final = {
    Chart.BANK: Bilingual("bank", "银行存款"),
    Chart.CASH: Bilingual("cash", "库存现金"),
    Chart.LOANS: Bilingual("loans to members", "社员借款"),
    Chart.INTEREST_RECEIVABLE: Bilingual("interest receivable", "应收利息"),
    Chart.PENALTIES_RECEIVABLE: Bilingual("penalties receivable", "应收罚息"),
    Chart.LOSS_ALLOWANCE: Bilingual("provision for loans", "损失准备"),
    Chart.INVESTMENTS: Bilingual("investments", "对外投资"),
    Chart.EQUIPMENT: Bilingual("equipment and buildings", "固定资产"),
    Chart.OTHER_CLAIMS: Bilingual("prepaid, other claims", "预付款、其他应收款"),
    Chart.FREE_BALANCE: Bilingual("current accounts", "成员往来"),
    Chart.SAVINGS: Bilingual("savings", "存款"),
    Chart.TERM_DEPOSITS: Bilingual("term deposits", "定期存款"),
    Chart.ESCROW: Bilingual("instalments, advances and deposits held", "预收和代管款"),
    Chart.DUE_TO_MEMBERS: Bilingual("surplus and shares payable", "应付盈余返还和退股款"),
    Chart.INTEREST_PAYABLE: Bilingual("interest payable on savings", "应付利息"),
    Chart.UNEARNED_FEES: Bilingual("unearned fees", "待摊手续费收入"),
    Chart.TAX_PAYABLE: Bilingual("tax payable", "应交税费"),
    Chart.PAYABLES: Bilingual("accounts payable", "应付款"),
    Chart.BORROWINGS: Bilingual("borrowings", "对外借款"),
    Chart.SUSPENSE: Bilingual("what is not clear yet", "待查款项"),
    Chart.SHARE_CAPITAL: Bilingual("share capital", "股金"),
    Chart.RESERVES: Bilingual("reserves", "盈余公积"),
    Chart.FUNDS: Bilingual("funds", "专项资金"),
    Chart.SURPLUS: Bilingual("retained surplus", "未分配盈余"),
    Chart.OPENING_BALANCE: Bilingual("opening balance", "期初余额"),
    Chart.INTEREST_INCOME: Bilingual("interest on loans", "利息收入"),
    Chart.FEE_INCOME: Bilingual("fees", "手续费收入"),
    Chart.PENALTY_INCOME: Bilingual("penalties", "罚息收入"),
    Chart.RECOVERIES: Bilingual("recoveries", "收回已核销贷款"),
    Chart.OTHER_INCOME: Bilingual("other income", "其他收入"),
    Chart.INCOME_CLOSED: Bilingual("income of closed years", "已结转收入"),
    Chart.INTEREST_COST: Bilingual("interest on deposits", "利息支出"),
    Chart.EXPENSES: Bilingual("other expenses", "其他支出"),
    Chart.PROVISIONS: Bilingual("cost of provisions", "计提的损失准备"),
    Chart.COST_CLOSED: Bilingual("cost of closed years", "已结转支出"),
    Chart.GUARANTEES: Bilingual("guarantees received", "收到的担保"),
    Chart.GUARANTEES_CONTRA: Bilingual("guarantees, contra", "担保对方科目"),
}


def name_class(account_class: int, say: Say) -> str:
    """Return the name of a class; one that a plugin or a vote has opened goes by its number."""
    name = CLASS_NAMES.get(account_class)
    return say(name, name.zh) if name else say("class {n}", "科目 {n}", n=account_class)
