"""A value date that the ledger cannot honour, in words."""

from typing import Final

from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from protocol.contracts.treasury.value_dates import MovedDate, Reason

_REASONS: Final[dict[int, Message]] = {
    Reason.TOO_OLD: _("a value date can lie at most 180 days back"),
    Reason.BEFORE_OPENING: _("the account, loan or membership began later"),
    Reason.LOAN_HISTORY: _("the loan cannot be recalculated from an earlier day"),
    Reason.INTEREST_LIMIT: _("the missed interest exceeds what is left of the payment limit"),
    Reason.YEAR_CLOSED: _("its year is closed, which affects only the co-op's books and the dividend"),
    Reason.LATER_CLAIM: _("it repays a reversed payment that was not yet owed at the end of its year"),
}


def describe_moved(moved: MovedDate, amount: str) -> Message:
    """Say both days and the reason, given the amount as it is written."""
    what: Message | str = amount
    if moved.loan:
        what = _("{amount} for loan {n}", amount=amount, n=moved.loan)
    elif moved.member:
        what = _("{amount} for member {n}", amount=amount, n=moved.member)
    dated, effective = format_day(moved.value_day), format_day(moved.effective_day)
    if moved.reason == Reason.REFUSED:
        return _(
            "{what} is dated {dated} but stays in the current account, because the savings, shares or loan "
            "could not take it on {effective}.",
            what=what,
            dated=dated,
            effective=effective,
        )
    return _(
        "{what} is dated {dated} but counts from {effective}, because {reason}.",
        what=what,
        dated=dated,
        effective=effective,
        reason=_REASONS[moved.reason],
    )
