"""What a posting was, for a person who reads it on a screen.

A label is the posting's description (`node/client/exports/descriptions.py`, the one table of posting codes)
with what only a node can look up: the name of a charge, the budget line of a payment, and the loan for which
savings were taken.
"""

from typing import Final

from node.client.exports.descriptions import describe
from node.common.i18n.message import Message, _
from node.common.journal.memo_text import format_line
from node.common.journal.model import ExportContext
from node.common.journal.postings import Posting, class_of
from node.gateway.service import Call
from node.store.journal import read_receipt
from protocol.chain.receipt import decode_receipt
from protocol.contracts.charging.records import get_charge
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.events import Enforced
from protocol.contracts.savings.methods import Moved
from protocol.contracts.treasury.records import LINES

_REVERSED: Final = {
    Chart.LOANS: _("repayment of loan {loan} reversed: principal"),
    Chart.INTEREST_RECEIVABLE: _("repayment of loan {loan} reversed: interest"),
    Chart.PENALTIES_RECEIVABLE: _("repayment of loan {loan} reversed: penalty"),
    Chart.ESCROW: _("repayment of loan {loan} reversed: paid in advance"),
}
"""By the class that is debited."""
SEIZURES: Final = {
    PostingCode.LOAN_SET_OFF: _("taken for loan {loan}"),
    PostingCode.GUARANTEE_CALLED: _("paid as guarantor of loan {loan}"),
}
"""The codes under which a member's money is taken for a loan."""
_CHARGES: Final = {
    PostingCode.CHARGE: _("charge: {name}"),
    PostingCode.CHARGE_TAX: _("tax on {name}"),
}


def label_posting(call: Call, posting: Posting, place: ExportContext) -> str:
    """Return the label of a posting, in the caller's language."""
    detailed = _find_details(call, posting)
    return describe(posting, place) if detailed is None else place.tr(detailed)


def _find_details(call: Call, posting: Posting) -> Message | None:
    if posting.is_reversal and class_of(posting.debit) in _REVERSED:
        return _REVERSED[class_of(posting.debit)](loan=int.from_bytes(posting.ref, "big"))
    if posting.code in SEIZURES and (loan := find_seizing_loan(call, posting)):
        return SEIZURES[posting.code](loan=loan)
    if posting.code in _CHARGES:
        with call.view() as view:
            charge = get_charge(view, int.from_bytes(posting.ref, "big"))
        return _CHARGES[posting.code](name=format_line(charge.terms.name))
    if posting.code == PostingCode.COOP_PAID and class_of(posting.debit) == Chart.EXPENSES:
        with call.view() as view:
            line = LINES.get(view, LINES.key(AccountName.from_key(posting.debit).sub))
        if line is not None:
            return _("paid by the co-op: {purpose}", purpose=format_line(line.name))
    return None


def find_seizing_loan(call: Call, posting: Posting) -> int | None:
    """Return the loan for which money was taken: that of the first enforcement after the withdrawal."""
    if posting.ref:
        return int.from_bytes(posting.ref, "big")
    with call.store.peek() as peek:
        events = decode_receipt(read_receipt(peek, posting.height, posting.index)).events
    withdrawal = (AccountName.from_key(posting.debit).sub, posting.amount)
    for position, event in enumerate(events):
        if any((moved.account, moved.paid_out) == withdrawal for moved in Moved.find_all((event,))):
            return next((enforced.loan for enforced in Enforced.find_all(events[position:])), None)
    return None
