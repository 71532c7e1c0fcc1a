"""Descriptions of postings in both languages, made from their code and their two accounts.

Codes and classes stand here as numbers, as they do in the books of every version; a test holds that each code
of a contract has its words.
"""

from typing import Final

from node.exports.memo_text import show_memo
from node.exports.model import Place, show_ref
from node.exports.postings import Posting, class_of, owner_of
from protocol.contracts.ledger.accounts import CASHIER_FLOAT, CUSTODY, MEMBER_FREE, AccountName
from protocol.vm.contract import compute_contract_address

PAYMENT: Final = 1606
_LOAN_MOVED: Final = 3106
_LOAN_REF_BYTES: Final = 5
_LOAN_CODES: Final = range(3100, 3400)
"""Of lending and security, whose reference is the number of a loan."""
_SURPLUS_CODES: Final = range(2400, 2500)
_PRINCIPAL, _INTEREST_DUE, _PENALTY_DUE, _ALLOWANCE, _SET_ASIDE = 1110, 1120, 1130, 1190, 2040
SAVINGS_CLASSES: Final = (2020, 2030)

CODES: Final = {
    201: ("transaction fee", "手续费"),
    1602: ("cash paid in", "现金存入"),
    1604: ("cash paid out", "现金取出"),
    PAYMENT: ("payment", "转账"),
    1608: ("cash taken to the bank", "现金送存银行"),
    1610: ("cash drawn from the bank", "从银行提取现金"),
    1612: ("payment from escrow", "代管款付款"),
    1702: ("entry fee", "入社费"),
    1704: ("entry fee given back", "退还入社费"),
    2002: ("surplus put into a fund", "盈余转入专项资金"),
    2004: ("gift to a fund", "捐入专项资金"),
    2006: ("moved between funds", "专项资金之间划转"),
    2008: ("closing of the year", "年终结转"),
    2010: ("paid by the co-op", "本社付款"),
    2012: ("fund used for spending", "动用专项资金"),
    2014: ("loss borne by a fund", "专项资金弥补损失"),
    2016: ("loss made good to a fund", "收回损失，归还专项资金"),
    2018: ("booked by the treasurer", "手工记账"),
    2202: ("deposit for a proposal", "提案押金"),
    2204: ("deposit for a proposal given back", "退还提案押金"),
    2206: ("deposit for a proposal forfeited", "提案押金不退"),
    2302: ("shares bought", "缴纳股金"),
    2304: ("instalment on shares", "分期缴纳股金"),
    2306: ("instalments on shares given back", "退还分期缴纳的股金"),
    2308: ("shares redeemed", "退股"),
    2310: ("loss borne by shares", "股金分担亏损"),
    2312: ("shares refunded", "退还股金"),
    2314: ("redeemed shares paid out", "领取退股款"),
    2402: ("surplus of the year declared", "年度盈余分配"),
    2404: ("tax on the surplus", "盈余返还代扣税"),
    2406: ("surplus kept as shares", "盈余返还转为股金"),
    2408: ("surplus paid", "盈余返还"),
    2410: ("surplus claimed", "领取盈余返还"),
    2412: ("unclaimed surplus handed on", "转出逾期未领的盈余返还"),
    3002: ("interest on savings accrued", "计提存款利息"),
    3004: ("accrued interest on savings taken back", "冲回存款利息"),
    3006: ("interest", "利息"),
    3008: ("tax on interest", "利息税"),
    3010: ("to savings account {savings}", "存入 {savings} 号存款账户"),
    3012: ("from savings account {savings}", "从 {savings} 号存款账户取出"),
    3014: ("from savings account {savings}, after waiting", "排队后从 {savings} 号存款账户取出"),
    3102: ("interest on loans accrued", "计提贷款利息"),
    3104: ("accrued interest on loans taken back", "冲回贷款利息"),
    _LOAN_MOVED: ("loan {loan} paid back", "归还 {loan} 号贷款"),
    3108: ("loan {loan}: penalty booked", "{loan} 号贷款：计提罚息"),
    3110: ("loan {loan}: loss allowance", "{loan} 号贷款：损失准备"),
    3112: ("general loss allowance", "一般贷款损失准备"),
    3114: ("loan {loan}: fee deferred", "{loan} 号贷款：手续费待摊"),
    3116: ("loan {loan}: fee earned", "{loan} 号贷款：手续费转收入"),
    3122: ("loan {loan}: fee", "{loan} 号贷款：手续费"),
    3130: ("savings set off against a loan", "用存款抵还贷款"),
    3132: ("loan {loan} paid back after charge-off", "归还已核销的 {loan} 号贷款"),
    3134: ("loan {loan}: rest of the proceeds", "{loan} 号贷款：退还处置余款"),
    3310: ("guarantee given", "提供担保"),
    3312: ("guarantee ended", "担保解除"),
    3314: ("paid as guarantor", "担保人代还"),
    3316: ("collateral pledged", "交存担保物"),
    3318: ("collateral given back", "退还担保物"),
    3320: ("collateral sold", "担保物成交款"),
    3322: ("collateral sold: rest for its owner", "担保物成交余款"),
    3324: ("proceeds of collateral collected", "收取担保物处置款"),
    3326: ("loan {loan}: guarantor paid back", "{loan} 号贷款：归还担保人"),
    4902: ("balance of the old books", "旧账转入的余额"),
}
_TAKEN_BACK: Final = {
    (3102, _INTEREST_DUE): CODES[3104],
    (3108, _PENALTY_DUE): ("loan {loan}: penalty taken back", "{loan} 号贷款：冲回罚息"),
}
"""Codes that are posted the other way round, too, with the class that is credited then."""
_PAID_ON_LOAN: Final = {
    _INTEREST_DUE: ("loan {loan}: interest paid", "{loan} 号贷款：付利息"),
    _PENALTY_DUE: ("loan {loan}: penalty paid", "{loan} 号贷款：付罚息"),
    _SET_ASIDE: ("loan {loan} paid back in advance", "提前归还 {loan} 号贷款"),
    MEMBER_FREE: ("loan {loan}: overpayment given back", "{loan} 号贷款：退还多付的钱"),
}
"""By the class that is credited."""
_PARTS_OF_BOOKS: Final = {
    (_PRINCIPAL, _INTEREST_DUE, _PENALTY_DUE, _ALLOWANCE): ("loans", "贷款"),
    SAVINGS_CLASSES: ("savings", "存款"),
    (3010,): ("shares", "股金"),
    (3030,): ("funds", "专项资金"),
    (3990,): ("the old books", "旧账"),
}
_BUILTIN_KEEPERS: Final = tuple(map(compute_contract_address, ("lending", "security", "shares", "voting")))
"""Who else sets money aside is a plugin, which posts under its number: that may equal a code."""
_OF_PERSONS: Final = (MEMBER_FREE, CASHIER_FLOAT, CUSTODY)


def find_movement(code: int, ref: bytes) -> tuple[tuple[str, str], int] | None:
    """Return a module's words for a movement of its money, and the `{number}` in them; None for any other."""
    if code in CODES:
        return None
    from protocol.builtins import REGISTRY  # Most statements do without loading all contracts.
    from protocol.plugin.v2 import Module

    modules = [one for one in REGISTRY.newer if one.id == code and isinstance(one, Module)]
    for module in reversed(modules):
        if found := module.find_movement(ref):
            return (found[0].en, found[0].zh), found[1]
    return None


def describe(posting: Posting, place: Place) -> str:
    """Say what a movement was; the same for both of its accounts."""
    if moved := find_movement(posting.code, posting.ref):
        return place.say(*moved[0], number=moved[1])
    savings = posting.account if class_of(posting.account) in SAVINGS_CLASSES else posting.contra
    return place.say(
        *_choose_words(posting),
        code=posting.code,
        loan=int.from_bytes(posting.ref, "big"),
        savings=AccountName.from_key(savings).sub,
    )


def _choose_words(posting: Posting) -> tuple[str, str]:
    debit, credit = class_of(posting.debit), class_of(posting.credit)
    if not posting.height and credit == MEMBER_FREE and debit in (CASHIER_FLOAT, CUSTODY):
        return "balance at the founding", "创立时的余额"
    keeper = posting.debit if debit == _SET_ASIDE else posting.credit
    if _SET_ASIDE in (debit, credit) and owner_of(keeper) not in _BUILTIN_KEEPERS:
        if credit == MEMBER_FREE:
            return "paid by contract {code}", "按 {code} 号规则收款"
        return "set aside in contract {code}", "按 {code} 号规则交存"
    if (posting.code, credit) in _TAKEN_BACK:
        return _TAKEN_BACK[posting.code, credit]
    if posting.code != _LOAN_MOVED:
        return CODES.get(posting.code, ("other entry, code {code}", "其他业务（{code}）"))
    if posting.is_reversal:
        return "loan {loan}: payment reversed", "{loan} 号贷款：撤销还款"
    if debit == _PRINCIPAL:
        return "loan {loan} paid out", "发放 {loan} 号贷款"
    if debit == _ALLOWANCE:
        return "loan {loan} charged off", "核销 {loan} 号贷款"
    return _PAID_ON_LOAN.get(credit, CODES[_LOAN_MOVED])


def is_personal(account: bytes) -> bool:
    """Return whether an account is known by its owner: a member's balance, a cashier's cash, a bank."""
    return class_of(account) in _OF_PERSONS


def name_party(account: bytes, place: Place) -> str:
    """Say whose an account is: a person's, or which part of the co-op's books."""
    if is_personal(account):
        return place.owner(owner_of(account))
    parts = (words for classes, words in _PARTS_OF_BOOKS.items() if class_of(account) in classes)
    return place.say(*next(parts, ("the co-op", "本社")))


def tell_memo(posting: Posting, place: Place) -> str:
    """Return the memo of a payment as text; empty when it has none."""
    return show_memo(posting.memo, place.say("(private memo)", "（私密附言）"))


def tell_purpose(posting: Posting, place: Place) -> str:
    """Return the one text for a form that has room for one: the memo, else what it was with its slip."""
    is_loan = posting.code in _LOAN_CODES and len(posting.ref) == _LOAN_REF_BYTES
    is_said = is_loan or posting.code in _SURPLUS_CODES or find_movement(posting.code, posting.ref)
    slip = f" ({show_ref(posting.ref)})" if posting.ref and not is_said else ""
    return tell_memo(posting, place).strip() or describe(posting, place) + slip
