"""Descriptions of postings, made from their code and their two accounts.

A test checks that each posting code has a description.
"""

from typing import Final

from node.client.exports.adjustments import ADJUSTED, ADJUSTMENT_REVERSED, is_adjustment
from node.common.i18n.message import Message, _, declared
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
_CHARGE_CODES: Final = (PostingCode.CHARGE, PostingCode.CHARGE_TAX)
"""Their reference is the number of a charge."""
SAVINGS_CLASSES: Final = (Chart.SAVINGS, Chart.TERM_DEPOSITS)

CODES: Final = {
    PostingCode.GAS_FEE: _("transaction fee", "posting"),
    PostingCode.CASH_IN: _("cash paid in", "posting"),
    PostingCode.CASH_OUT: _("cash paid out", "posting"),
    PostingCode.PAYMENT: _("payment", "posting"),
    PostingCode.CASH_TO_BANK: _("cash taken to the bank", "posting"),
    PostingCode.CASH_FROM_BANK: _("cash drawn from the bank", "posting"),
    PostingCode.ESCROW_PAID: _("payment from escrow", "posting"),
    PostingCode.CASH_PENDING: _("cash received, awaiting a second count", "posting"),
    PostingCode.CASH_REFUNDED: _("pending cash refunded", "posting"),
    PostingCode.CLAIM_REPAID: _("reversed deposit repaid", "posting"),
    PostingCode.CASH_SHORT: _("cash shortage", "posting"),
    PostingCode.CASH_OVER: _("cash excess", "posting"),
    PostingCode.CASH_HANDED_OVER: _("cash moved between tills", "posting"),
    PostingCode.ENTRY_FEE: _("entry fee", "posting"),
    PostingCode.ENTRY_FEE_BACK: _("entry fee given back", "posting"),
    PostingCode.FUND_APPROPRIATED: _("surplus put into a fund", "posting"),
    PostingCode.FUND_GIFT: _("gift to a fund", "posting"),
    PostingCode.FUND_TRANSFER: _("moved between funds", "posting"),
    PostingCode.YEAR_CLOSED: _("closing of the year", "posting"),
    PostingCode.COOP_PAID: _("paid by the co-op", "posting"),
    PostingCode.FUND_USED: _("fund used for spending", "posting"),
    PostingCode.FUND_LOSS: _("loss borne by a fund", "posting"),
    PostingCode.FUND_LOSS_BACK: _("loss made good to a fund", "posting"),
    PostingCode.BOOKED: _("booked by the treasurer", "posting"),
    PostingCode.PROPOSAL_DEPOSIT: _("deposit for a proposal", "posting"),
    PostingCode.PROPOSAL_DEPOSIT_BACK: _("deposit for a proposal given back", "posting"),
    PostingCode.PROPOSAL_DEPOSIT_LOST: _("deposit for a proposal forfeited", "posting"),
    PostingCode.SHARES_BOUGHT: _("shares bought", "posting"),
    PostingCode.SHARES_INSTALMENT: _("instalment on shares", "posting"),
    PostingCode.SHARES_INSTALMENT_BACK: _("instalments on shares given back", "posting"),
    PostingCode.SHARES_REDEEMED: _("shares redeemed", "posting"),
    PostingCode.SHARES_LOSS: _("loss borne by shares", "posting"),
    PostingCode.SHARES_REFUNDED: _("shares refunded", "posting"),
    PostingCode.SHARES_CLAIMED: _("redeemed shares paid out", "posting"),
    PostingCode.SHARES_TRANSFERRED: _("shares transferred", "posting"),
    PostingCode.SURPLUS_DECLARED: _("surplus of the year declared", "posting"),
    PostingCode.SURPLUS_TAX: _("tax on the surplus", "posting"),
    PostingCode.SURPLUS_KEPT: _("surplus kept as shares", "posting"),
    PostingCode.SURPLUS_PAID: _("surplus paid", "posting"),
    PostingCode.SURPLUS_CLAIMED: _("surplus claimed", "posting"),
    PostingCode.SURPLUS_LAPSED: _("unclaimed surplus handed on", "posting"),
    PostingCode.CHARGE: _("charge {charge}", "posting"),
    PostingCode.CHARGE_TAX: _("tax on charge {charge}", "posting"),
    PostingCode.SAVINGS_ACCRUED: _("interest on savings accrued", "posting"),
    PostingCode.SAVINGS_ACCRUED_BACK: _("accrued interest on savings taken back", "posting"),
    PostingCode.SAVINGS_INTEREST: _("interest", "posting"),
    PostingCode.SAVINGS_TAX: _("tax on interest", "posting"),
    PostingCode.SAVINGS_IN: _("to savings account {savings}", "posting"),
    PostingCode.SAVINGS_OUT: _("from savings account {savings}", "posting"),
    PostingCode.SAVINGS_OUT_QUEUED: _("from savings account {savings}, after waiting", "posting"),
    PostingCode.LOAN_ACCRUED: _("interest on loans accrued", "posting"),
    PostingCode.LOAN_ACCRUED_BACK: _("accrued interest on loans taken back", "posting"),
    PostingCode.LOAN_MOVED: _("loan {loan}: principal paid", "posting"),
    PostingCode.LOAN_PENALTY: _("loan {loan}: penalty booked", "posting"),
    PostingCode.LOAN_ALLOWANCE: _("loan {loan}: loss allowance", "posting"),
    PostingCode.GENERAL_ALLOWANCE: _("general loss allowance", "posting"),
    PostingCode.LOAN_FEE_DEFERRED: _("loan {loan}: fee deferred", "posting"),
    PostingCode.LOAN_FEE_EARNED: _("loan {loan}: fee earned", "posting"),
    PostingCode.LOAN_FEE: _("loan {loan}: fee", "posting"),
    PostingCode.LOAN_FEE_REFUNDED: _("loan {loan} cancelled: fee refunded", "posting"),
    PostingCode.LOAN_SET_OFF: _("savings set off against a loan", "posting"),
    PostingCode.LOAN_RECOVERED: _("loan {loan} paid back after charge-off", "posting"),
    PostingCode.LOAN_SET_OFF_RETURNED: _("loan {loan}: set-off returned", "posting"),
    PostingCode.LOAN_CLAIM_RAISED: _("loan {loan}: payment reversed after write-off", "posting"),
    PostingCode.LOAN_PROCEEDS_REST: _("loan {loan}: rest of the proceeds", "posting"),
    PostingCode.GUARANTEE_GIVEN: _("guarantee given", "posting"),
    PostingCode.GUARANTEE_ENDED: _("guarantee ended", "posting"),
    PostingCode.GUARANTEE_CALLED: _("paid as guarantor", "posting"),
    PostingCode.COLLATERAL_PLEDGED: _("collateral pledged", "posting"),
    PostingCode.COLLATERAL_BACK: _("collateral given back", "posting"),
    PostingCode.COLLATERAL_SOLD: _("collateral sold", "posting"),
    PostingCode.COLLATERAL_REST: _("collateral sold: rest for its owner", "posting"),
    PostingCode.COLLATERAL_COLLECTED: _("proceeds of collateral collected", "posting"),
    PostingCode.GUARANTOR_REPAID: _("loan {loan}: guarantor paid back", "posting"),
    PostingCode.GUARANTOR_REPAYMENT_REVERSED: _("loan {loan}: repayment to guarantor reversed", "posting"),
    PostingCode.CASH_REVERSED: _("cash deposit reversed", "posting"),
    PostingCode.CLAIM_RESTORED: _("repayment of a reversed payment taken back", "posting"),
    PostingCode.SHARES_REVERSED: _("payment for shares reversed", "posting"),
    PostingCode.CHARGE_REFUNDED: _("payment of a charge reversed", "posting"),
    PostingCode.SAVINGS_INTEREST_BACK: _("interest taken back", "posting"),
    PostingCode.SAVINGS_REVERSED: _("deposit to savings account {savings} reversed", "posting"),
    PostingCode.CLAIM_WRITTEN_OFF: _("claim on a member written off", "posting"),
    PostingCode.WITHDRAWAL_REVERSED: _("cash withdrawal reversed", "posting"),
    PostingCode.TRANSFER_REVERSED: _("transfer reversed", "posting"),
    PostingCode.PAYOUT: _("pay-out to an outside account", "posting"),
    PostingCode.PAYOUT_RETURNED: _("pay-out returned by the bank", "posting"),
    PostingCode.NOMINEE_PAID: _("share of an estate paid to a nominee", "posting"),
    PostingCode.NOMINEE_HELD: _("share of an estate held for a nominee", "posting"),
    PostingCode.BANK_RECEIPT: _("received through the bank", "posting"),
    PostingCode.BANK_DEBIT: _("paid through the bank", "posting"),
    PostingCode.BANK_REVERSED: _("bank payment reversed", "posting"),
    PostingCode.BANK_OPENING: _("opening balance of a linked bank account", "posting"),
    PostingCode.BROUGHT_IN: _("balance of the old books", "posting"),
}
_ADJUSTMENTS: Final = {
    ADJUSTED: _("year-end adjustment", "posting"),
    ADJUSTMENT_REVERSED: _("year-end adjustment reversed", "posting"),
}
_LOAN_ADJUSTMENTS: Final = {
    ADJUSTED: _("loan {loan}: year-end adjustment", "posting"),
    ADJUSTMENT_REVERSED: _("loan {loan}: year-end adjustment reversed", "posting"),
}
_TAKEN_BACK: Final = {
    (PostingCode.LOAN_ACCRUED, Chart.INTEREST_RECEIVABLE): CODES[PostingCode.LOAN_ACCRUED_BACK],
    (PostingCode.LOAN_PENALTY, Chart.PENALTIES_RECEIVABLE): _("loan {loan}: penalty taken back", "posting"),
}
"""Codes that are posted the other way round, too, with the class that is credited then."""
_PAID_ON_LOAN: Final = {
    Chart.INTEREST_RECEIVABLE: _("loan {loan}: interest paid", "posting"),
    Chart.PENALTIES_RECEIVABLE: _("loan {loan}: penalty paid", "posting"),
    Chart.ESCROW: _("loan {loan} paid back in advance", "posting"),
    Chart.FREE_BALANCE: _("loan {loan}: overpayment given back", "posting"),
}
"""By the class that is credited."""
_PARTS_OF_BOOKS: Final = {
    (Chart.LOANS, Chart.INTEREST_RECEIVABLE, Chart.PENALTIES_RECEIVABLE, Chart.LOSS_ALLOWANCE): _(
        "loans", "party"
    ),
    SAVINGS_CLASSES: _("savings", "party"),
    (Chart.SHARE_CAPITAL,): _("shares", "party"),
    (Chart.FUNDS,): _("funds", "party"),
    (Chart.OPENING_BALANCE,): _("the old books", "party"),
}
_BUILTIN_KEEPERS: Final = tuple(map(compute_contract_address, ("lending", "security", "shares", "voting")))
"""Who else sets money aside is a plugin, which posts under its number: that may equal a code."""
_OF_PERSONS: Final = (Chart.FREE_BALANCE, Chart.CASH, Chart.BANK, Chart.CLEARING)


def find_movement(code: int, ref: bytes) -> tuple[Message, int] | None:
    """Return a module's words for a movement of its money, and the `{number}` in them; None for any other."""
    if code in CODES:
        return None
    from protocol.builtins import REGISTRY  # Most statements do without loading all contracts.
    from protocol.plugin.v2 import Module

    modules = [one for one in REGISTRY.newer if one.id == code and isinstance(one, Module)]
    for module in reversed(modules):
        if found := module.find_movement(ref):
            return declared(found[0].en, found[0].zh), found[1]
    return None


def describe(posting: Posting, place: ExportContext) -> str:
    """Say what a movement was; the same for both of its accounts."""
    if is_adjustment(posting):
        if posting.ref:
            return place.tr(_LOAN_ADJUSTMENTS[posting.code], loan=int.from_bytes(posting.ref, "big"))
        return place.tr(_ADJUSTMENTS[posting.code])
    if moved := find_movement(posting.code, posting.ref):
        return place.tr(moved[0], number=moved[1])
    savings = posting.account if class_of(posting.account) in SAVINGS_CLASSES else posting.contra
    return place.tr(
        _choose_description(posting),
        code=posting.code,
        loan=int.from_bytes(posting.ref, "big"),
        charge=int.from_bytes(posting.ref, "big"),
        savings=AccountName.from_key(savings).sub,
    )


def _choose_description(posting: Posting) -> Message:
    debit, credit = class_of(posting.debit), class_of(posting.credit)
    if not posting.height and credit == Chart.FREE_BALANCE and debit in (Chart.CASH, Chart.BANK):
        return _("balance at the founding", "posting")
    if posting.is_list_total and posting.code == PostingCode.PAYMENT:
        return _("list of payments", "posting")
    keeper = posting.debit if debit == Chart.ESCROW else posting.credit
    if Chart.ESCROW in (debit, credit) and owner_of(keeper) not in _BUILTIN_KEEPERS:
        if credit == Chart.FREE_BALANCE:
            return _("paid by contract {code}", "posting")
        return _("set aside in contract {code}", "posting")
    if (posting.code, credit) in _TAKEN_BACK:
        return _TAKEN_BACK[posting.code, credit]
    if posting.code != PostingCode.LOAN_MOVED:
        return CODES.get(posting.code, _("other entry, code {code}", "posting"))
    if posting.is_reversal:
        return _("loan {loan}: payment reversed", "posting")
    if debit == Chart.LOANS:
        return _("loan {loan} paid out", "posting")
    if debit == Chart.LOSS_ALLOWANCE:
        return _("loan {loan} charged off", "posting")
    return _PAID_ON_LOAN.get(credit, CODES[PostingCode.LOAN_MOVED])


def is_personal(account: bytes) -> bool:
    """Return whether an account is known by its owner: a member's balance, a till, a bank, a payer's list."""
    return class_of(account) in _OF_PERSONS


def name_party(account: bytes, place: ExportContext) -> str:
    """Say whose an account is: a person's, or which part of the co-op's books."""
    if is_personal(account):
        return place.owner(owner_of(account))
    parts = (words for classes, words in _PARTS_OF_BOOKS.items() if class_of(account) in classes)
    return place.tr(next(parts, _("the co-op", "party")))


def name_other_party(posting: Posting, place: ExportContext) -> str:
    """Say whose the other account of a posting is."""
    if posting.is_list_total and not posting.is_credit:
        return place.tr(_("the payees of a list", "party"))
    return name_party(posting.contra, place)


def describe_memo(posting: Posting, place: ExportContext) -> str:
    """Return the memo of a payment as text; empty when it has none. That of a list is its reference."""
    if class_of(posting.contra) == Chart.CLEARING and posting.code == PostingCode.PAYMENT:
        return format_memo(posting.ref, format_ref(posting.ref))
    return format_memo(posting.memo, place.tr("(private memo)"))


def describe_purpose(posting: Posting, place: ExportContext) -> str:
    """Return the one text for a form that has room for one: the memo, else what it was with its slip."""
    if is_adjustment(posting):
        return ": ".join(filter(None, (describe(posting, place), describe_memo(posting, place))))
    is_loan = posting.code in _LOAN_CODES and len(posting.ref) == _LOAN_REF_BYTES
    is_said = (
        is_loan
        or posting.code in _SURPLUS_CODES
        or posting.code in _CHARGE_CODES
        or find_movement(posting.code, posting.ref)
    )
    slip = f" ({format_ref(posting.ref)})" if posting.ref and not is_said else ""
    return describe_memo(posting, place).strip() or describe(posting, place) + slip
