"""The opening balances as text and JSON: what they hold, and where they differ from the source data."""

from typing import Any, Final, NamedTuple

from node.backoffice.importer.opening_balances import Note, OpeningBook
from node.client.json_values import to_hex
from node.common.amounts import format_amount
from node.common.i18n.message import Message, _, join_messages
from node.common.journal.memo_text import format_line

SUBJECTS_SHOWN_MAX: Final = 8
_NOTES: Final = {
    Note.RENUMBERED: _("Members who get a new number because theirs is not available: {who}"),
    Note.EARLY: _("Members who joined before 1970 and are recorded as joining in that year: {who}"),
    Note.DORMANT: _("Dormant members, who are imported as active: {who}"),
    Note.STILL_DORMANT: _(
        "Dormant members, who stay dormant and count as inactive since the cut-over: {who}"
    ),
    Note.CLOSED_WITH_BALANCE: _(
        "Closed members who still have a balance or a debt, and are imported as leaving: {who}"
    ),
    Note.NUMBER_TWICE: _(
        "Members who have the same national ID number as an earlier member, and get no ID hash: {who}"
    ),
    Note.OWED: _("Overdrawn savings, which are recorded as one total in general ledger account 1610: {who}"),
    Note.OWN_RATE: _(
        "Savings that will earn their product's rate from now on instead of their individual rate: {who}"
    ),
    Note.GUARANTEE_SHORT: _(
        "Guarantees that are only partly covered by the guarantor's largest savings account: {who}"
    ),
    Note.COLLECTED: _(
        "Loans so far overdue that, one day after the import, the chain will take the borrower's savings and "
        "the security, or charge the loans off, unless the product's enforced_after and written_off_after "
        "are raised first: {who}"
    ),
    Note.NO_OFFICE: _(
        "Roles that are not assigned because the holder of the key card is not an active member: {who}"
    ),
    Note.CASH_HOLDER: _("All cash in hand is assigned to one teller: {who}"),
    Note.BANK_HOLDER: _("All money at the bank is assigned to one custodian: {who}"),
}
_HOLDINGS: Final = {
    "shares": _("  shares   {count:>9,}  {sum:>24}"),
    "savings": _("  savings  {count:>9,}  {sum:>24}"),
    "loans": _("  loans    {count:>9,}  {sum:>24}"),
}


class Holding(NamedTuple):
    """How many shares, accounts or loans there are, and their sum."""

    number: int
    amount: int


def summarize(book: OpeningBook) -> dict[str, Any]:
    """Return a book without its rows, for programs; debits are above zero."""
    return {
        "root": to_hex(book.compute_root()),
        "cutOver": book.cut_over.isoformat(),
        "currency": book.symbol,
        "members": len(book.members),
        "deposits": sum([len(member.deposits) for member in book.members]),
        "loans": len(book.loans),
        "parts": len(book.parts),
        "totals": {str(ledger_class): total for ledger_class, total in book.totals},
        "accounts": [
            {"code": one.code, "class": one.ledger_class, "sub": one.sub, "balance": one.balance}
            for one in book.accounts
        ],
        "notes": {note.value: who for note, who in book.notes.items()},
    }


def count_holdings(book: OpeningBook) -> dict[str, Holding]:
    """Return the shares, the savings and the running loans of a book."""
    deposits = [deposit.balance for member in book.members for deposit in member.deposits]
    loans = [loan.principal for loan in book.loans if not loan.is_charged_off]
    shares = sum([member.shares for member in book.members])
    return {
        "shares": Holding(shares, shares * book.share_par),
        "savings": Holding(len(deposits), sum(deposits)),
        "loans": Holding(len(loans), sum(loans)),
    }


def describe_book(book: OpeningBook) -> list[Message]:
    """Return the lines that a treasurer and the board compare with the old books."""
    holdings = [
        _HOLDINGS[name](count=one.number, sum=format_amount(one.amount, book.decimals, book.symbol))
        for name, one in count_holdings(book).items()
    ]
    root = _("  root     {root}", root=to_hex(book.compute_root()))
    return [name_book(book), *holdings, root, *describe_notes(book)]


def name_book(book: OpeningBook) -> Message:
    """Say of which day a book is, and of how many members."""
    return _("Opening balances as of {day}, members: {count:,}", day=book.cut_over, count=len(book.members))


def describe_notes(book: OpeningBook) -> list[Message]:
    """Say where a book departs from the old books."""
    return [_NOTES[note](who=_list_some(who)) for note, who in book.notes.items()]


def _list_some(subjects: list[str]) -> Message:
    more = len(subjects) - SUBJECTS_SHOWN_MAX
    rest = [_("{more:,} more (--json)", more=more)] if more > 0 else []
    return join_messages([*map(format_line, subjects[:SUBJECTS_SHOWN_MAX]), *rest])
