"""The names of the classes of accounts, in both languages."""

from typing import Final

from node.messages.message import Bilingual
from node.messages.translation import Say

CLASS_NAMES: Final = {
    1010: Bilingual("bank", "银行存款"),
    1020: Bilingual("cash", "库存现金"),
    1110: Bilingual("loans to members", "社员借款"),
    1120: Bilingual("interest receivable", "应收利息"),
    1130: Bilingual("penalties receivable", "应收罚息"),
    1190: Bilingual("provision for loans", "损失准备"),
    1410: Bilingual("investments", "对外投资"),
    1510: Bilingual("equipment and buildings", "固定资产"),
    1610: Bilingual("prepaid, other claims", "预付款、其他应收款"),
    2010: Bilingual("current accounts", "成员往来"),
    2020: Bilingual("savings", "存款"),
    2030: Bilingual("term deposits", "定期存款"),
    2040: Bilingual("instalments, advances and deposits held", "预收和代管款"),
    2050: Bilingual("surplus and shares payable", "应付盈余返还和退股款"),
    2060: Bilingual("interest payable on savings", "应付利息"),
    2080: Bilingual("unearned fees", "待摊手续费收入"),
    2090: Bilingual("tax payable", "应交税费"),
    2110: Bilingual("accounts payable", "应付款"),
    2120: Bilingual("borrowings", "对外借款"),
    2190: Bilingual("what is not clear yet", "待查款项"),
    3010: Bilingual("share capital", "股金"),
    3020: Bilingual("reserves", "盈余公积"),
    3030: Bilingual("funds", "专项资金"),
    3050: Bilingual("retained surplus", "未分配盈余"),
    3990: Bilingual("opening balance", "期初余额"),
    4010: Bilingual("interest on loans", "利息收入"),
    4020: Bilingual("fees", "手续费收入"),
    4030: Bilingual("penalties", "罚息收入"),
    4040: Bilingual("recoveries", "收回已核销贷款"),
    4090: Bilingual("other income", "其他收入"),
    4990: Bilingual("income of closed years", "已结转收入"),
    5010: Bilingual("interest on deposits", "利息支出"),
    5020: Bilingual("other expenses", "其他支出"),
    5030: Bilingual("cost of provisions", "计提的损失准备"),
    5990: Bilingual("cost of closed years", "已结转支出"),
    9010: Bilingual("guarantees received", "收到的担保"),
    9011: Bilingual("guarantees, contra", "担保对方科目"),
}


def name_class(account_class: int, say: Say) -> str:
    """Return the name of a class; one that a plugin or a vote has opened goes by its number."""
    name = CLASS_NAMES.get(account_class)
    return say(name, name.zh) if name else say("class {n}", "科目 {n}", n=account_class)
