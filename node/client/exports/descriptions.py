"""Descriptions of postings in both languages, made from their code and their two accounts.

A test holds that each posting code has its words.
"""

from typing import Final

from node.common.journal.memo_text import format_memo
from node.common.journal.model import ExportContext, format_ref
from node.common.journal.postings import Posting, class_of, owner_of
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.vm.contract import compute_contract_address

_LOAN_REF_BYTES: Final = 5
_LOAN_CODES: Final = range(3100, 3400)
"""Of lending and security, whose reference is the number of a loan."""
_SURPLUS_CODES: Final = range(2400, 2500)
SAVINGS_CLASSES: Final = (Chart.SAVINGS, Chart.TERM_DEPOSITS)

CODES: Final = {
    PostingCode.GAS_FEE: ("transaction fee", "手续费"),
    PostingCode.CASH_IN: ("cash paid in", "现金存入"),
    PostingCode.CASH_OUT: ("cash paid out", "现金取出"),
    PostingCode.PAYMENT: ("payment", "转账"),
    PostingCode.CASH_TO_BANK: ("cash taken to the bank", "现金送存银行"),
    PostingCode.CASH_FROM_BANK: ("cash drawn from the bank", "从银行提取现金"),
    PostingCode.ESCROW_PAID: ("payment from escrow", "代管款付款"),
    PostingCode.ENTRY_FEE: ("entry fee", "入社费"),
    PostingCode.ENTRY_FEE_BACK: ("entry fee given back", "退还入社费"),
    PostingCode.FUND_APPROPRIATED: ("surplus put into a fund", "盈余转入专项资金"),
    PostingCode.FUND_GIFT: ("gift to a fund", "捐入专项资金"),
    PostingCode.FUND_TRANSFER: ("moved between funds", "专项资金之间划转"),
    PostingCode.YEAR_CLOSED: ("closing of the year", "年终结转"),
    PostingCode.COOP_PAID: ("paid by the co-op", "本社付款"),
    PostingCode.FUND_USED: ("fund used for spending", "动用专项资金"),
    PostingCode.FUND_LOSS: ("loss borne by a fund", "专项资金弥补损失"),
    PostingCode.FUND_LOSS_BACK: ("loss made good to a fund", "收回损失，归还专项资金"),
    PostingCode.BOOKED: ("booked by the treasurer", "手工记账"),
    PostingCode.PROPOSAL_DEPOSIT: ("deposit for a proposal", "提案押金"),
    PostingCode.PROPOSAL_DEPOSIT_BACK: ("deposit for a proposal given back", "退还提案押金"),
    PostingCode.PROPOSAL_DEPOSIT_LOST: ("deposit for a proposal forfeited", "提案押金不退"),
    PostingCode.SHARES_BOUGHT: ("shares bought", "缴纳股金"),
    PostingCode.SHARES_INSTALMENT: ("instalment on shares", "分期缴纳股金"),
    PostingCode.SHARES_INSTALMENT_BACK: ("instalments on shares given back", "退还分期缴纳的股金"),
    PostingCode.SHARES_REDEEMED: ("shares redeemed", "退股"),
    PostingCode.SHARES_LOSS: ("loss borne by shares", "股金分担亏损"),
    PostingCode.SHARES_REFUNDED: ("shares refunded", "退还股金"),
    PostingCode.SHARES_CLAIMED: ("redeemed shares paid out", "领取退股款"),
    PostingCode.SURPLUS_DECLARED: ("surplus of the year declared", "年度盈余分配"),
    PostingCode.SURPLUS_TAX: ("tax on the surplus", "盈余返还代扣税"),
    PostingCode.SURPLUS_KEPT: ("surplus kept as shares", "盈余返还转为股金"),
    PostingCode.SURPLUS_PAID: ("surplus paid", "盈余返还"),
    PostingCode.SURPLUS_CLAIMED: ("surplus claimed", "领取盈余返还"),
    PostingCode.SURPLUS_LAPSED: ("unclaimed surplus handed on", "转出逾期未领的盈余返还"),
    PostingCode.SAVINGS_ACCRUED: ("interest on savings accrued", "计提存款利息"),
    PostingCode.SAVINGS_ACCRUED_BACK: ("accrued interest on savings taken back", "冲回存款利息"),
    PostingCode.SAVINGS_INTEREST: ("interest", "利息"),
    PostingCode.SAVINGS_TAX: ("tax on interest", "利息税"),
    PostingCode.SAVINGS_IN: ("to savings account {savings}", "存入 {savings} 号存款账户"),
    PostingCode.SAVINGS_OUT: ("from savings account {savings}", "从 {savings} 号存款账户取出"),
    PostingCode.SAVINGS_OUT_QUEUED: (
        "from savings account {savings}, after waiting",
        "排队后从 {savings} 号存款账户取出",
    ),
    PostingCode.LOAN_ACCRUED: ("interest on loans accrued", "计提贷款利息"),
    PostingCode.LOAN_ACCRUED_BACK: ("accrued interest on loans taken back", "冲回贷款利息"),
    PostingCode.LOAN_MOVED: ("loan {loan} paid back", "归还 {loan} 号贷款"),
    PostingCode.LOAN_PENALTY: ("loan {loan}: penalty booked", "{loan} 号贷款：计提罚息"),
    PostingCode.LOAN_ALLOWANCE: ("loan {loan}: loss allowance", "{loan} 号贷款：损失准备"),
    PostingCode.GENERAL_ALLOWANCE: ("general loss allowance", "一般贷款损失准备"),
    PostingCode.LOAN_FEE_DEFERRED: ("loan {loan}: fee deferred", "{loan} 号贷款：手续费待摊"),
    PostingCode.LOAN_FEE_EARNED: ("loan {loan}: fee earned", "{loan} 号贷款：手续费转收入"),
    PostingCode.LOAN_FEE: ("loan {loan}: fee", "{loan} 号贷款：手续费"),
    PostingCode.LOAN_SET_OFF: ("savings set off against a loan", "用存款抵还贷款"),
    PostingCode.LOAN_RECOVERED: ("loan {loan} paid back after charge-off", "归还已核销的 {loan} 号贷款"),
    PostingCode.LOAN_PROCEEDS_REST: ("loan {loan}: rest of the proceeds", "{loan} 号贷款：退还处置余款"),
    PostingCode.GUARANTEE_GIVEN: ("guarantee given", "提供担保"),
    PostingCode.GUARANTEE_ENDED: ("guarantee ended", "担保解除"),
    PostingCode.GUARANTEE_CALLED: ("paid as guarantor", "担保人代还"),
    PostingCode.COLLATERAL_PLEDGED: ("collateral pledged", "交存担保物"),
    PostingCode.COLLATERAL_BACK: ("collateral given back", "退还担保物"),
    PostingCode.COLLATERAL_SOLD: ("collateral sold", "担保物成交款"),
    PostingCode.COLLATERAL_REST: ("collateral sold: rest for its owner", "担保物成交余款"),
    PostingCode.COLLATERAL_COLLECTED: ("proceeds of collateral collected", "收取担保物处置款"),
    PostingCode.GUARANTOR_REPAID: ("loan {loan}: guarantor paid back", "{loan} 号贷款：归还担保人"),
    PostingCode.BROUGHT_IN: ("balance of the old books", "旧账转入的余额"),
}
_TAKEN_BACK: Final = {
    (PostingCode.LOAN_ACCRUED, Chart.INTEREST_RECEIVABLE): CODES[PostingCode.LOAN_ACCRUED_BACK],
    (PostingCode.LOAN_PENALTY, Chart.PENALTIES_RECEIVABLE): (
        "loan {loan}: penalty taken back",
        "{loan} 号贷款：冲回罚息",
    ),
}
"""Codes that are posted the other way round, too, with the class that is credited then."""
_PAID_ON_LOAN: Final = {
    Chart.INTEREST_RECEIVABLE: ("loan {loan}: interest paid", "{loan} 号贷款：付利息"),
    Chart.PENALTIES_RECEIVABLE: ("loan {loan}: penalty paid", "{loan} 号贷款：付罚息"),
    Chart.ESCROW: ("loan {loan} paid back in advance", "提前归还 {loan} 号贷款"),
    Chart.FREE_BALANCE: ("loan {loan}: overpayment given back", "{loan} 号贷款：退还多付的钱"),
}
"""By the class that is credited."""
_PARTS_OF_BOOKS: Final = {
    (Chart.LOANS, Chart.INTEREST_RECEIVABLE, Chart.PENALTIES_RECEIVABLE, Chart.LOSS_ALLOWANCE): (
        "loans",
        "贷款",
    ),
    SAVINGS_CLASSES: ("savings", "存款"),
    (Chart.SHARE_CAPITAL,): ("shares", "股金"),
    (Chart.FUNDS,): ("funds", "专项资金"),
    (Chart.OPENING_BALANCE,): ("the old books", "旧账"),
}
_BUILTIN_KEEPERS: Final = tuple(map(compute_contract_address, ("lending", "security", "shares", "voting")))
"""Who else sets money aside is a plugin, which posts under its number: that may equal a code."""
_OF_PERSONS: Final = (Chart.FREE_BALANCE, Chart.CASH, Chart.BANK)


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


def describe(posting: Posting, place: ExportContext) -> str:
    """Say what a movement was; the same for both of its accounts."""
    if moved := find_movement(posting.code, posting.ref):
        return place.tr(*moved[0], number=moved[1])
    savings = posting.account if class_of(posting.account) in SAVINGS_CLASSES else posting.contra
    return place.tr(
        *_choose_words(posting),
        code=posting.code,
        loan=int.from_bytes(posting.ref, "big"),
        savings=AccountName.from_key(savings).sub,
    )


def _choose_words(posting: Posting) -> tuple[str, str]:
    debit, credit = class_of(posting.debit), class_of(posting.credit)
    if not posting.height and credit == Chart.FREE_BALANCE and debit in (Chart.CASH, Chart.BANK):
        return "balance at the founding", "创立时的余额"
    keeper = posting.debit if debit == Chart.ESCROW else posting.credit
    if Chart.ESCROW in (debit, credit) and owner_of(keeper) not in _BUILTIN_KEEPERS:
        if credit == Chart.FREE_BALANCE:
            return "paid by contract {code}", "按 {code} 号规则收款"
        return "set aside in contract {code}", "按 {code} 号规则交存"
    if (posting.code, credit) in _TAKEN_BACK:
        return _TAKEN_BACK[posting.code, credit]
    if posting.code != PostingCode.LOAN_MOVED:
        return CODES.get(posting.code, ("other entry, code {code}", "其他业务（{code}）"))
    if posting.is_reversal:
        return "loan {loan}: payment reversed", "{loan} 号贷款：撤销还款"
    if debit == Chart.LOANS:
        return "loan {loan} paid out", "发放 {loan} 号贷款"
    if debit == Chart.LOSS_ALLOWANCE:
        return "loan {loan} charged off", "核销 {loan} 号贷款"
    return _PAID_ON_LOAN.get(credit, CODES[PostingCode.LOAN_MOVED])


def is_personal(account: bytes) -> bool:
    """Return whether an account is known by its owner: a member's balance, a cashier's cash, a bank."""
    return class_of(account) in _OF_PERSONS


def name_party(account: bytes, place: ExportContext) -> str:
    """Say whose an account is: a person's, or which part of the co-op's books."""
    if is_personal(account):
        return place.owner(owner_of(account))
    parts = (words for classes, words in _PARTS_OF_BOOKS.items() if class_of(account) in classes)
    return place.tr(*next(parts, ("the co-op", "本社")))


def describe_memo(posting: Posting, place: ExportContext) -> str:
    """Return the memo of a payment as text; empty when it has none."""
    return format_memo(posting.memo, place.tr("(private memo)"))


def describe_purpose(posting: Posting, place: ExportContext) -> str:
    """Return the one text for a form that has room for one: the memo, else what it was with its slip."""
    is_loan = posting.code in _LOAN_CODES and len(posting.ref) == _LOAN_REF_BYTES
    is_said = is_loan or posting.code in _SURPLUS_CODES or find_movement(posting.code, posting.ref)
    slip = f" ({format_ref(posting.ref)})" if posting.ref and not is_said else ""
    return describe_memo(posting, place).strip() or describe(posting, place) + slip
