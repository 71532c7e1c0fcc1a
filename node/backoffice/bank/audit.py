"""Compare any period of an account with a download, for somebody who checks the books and signs nothing."""

from typing import NamedTuple

from node.backoffice.bank.comparison import Discrepancy, compare
from node.backoffice.bank.downloads import Download
from node.backoffice.bank.matching import Matcher
from node.backoffice.bank.payer_notes import PayerNotes
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.periods import check_whole_day, describe_other_accounts
from node.backoffice.bank.pieces import Piece
from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.bank.records import get_linked
from protocol.vm.view import View


class PeriodComparison(NamedTuple):
    """How the books compare with the bank. Both balances are those at the end of the last day."""

    first_day: int
    last_day: int
    known: int
    unposted: list[Piece]
    discrepancies: list[Discrepancy]
    bank: int
    books: int
    warnings: list[Message]

    @property
    def agrees(self) -> bool:
        """Return whether both have the same entries and the same balance."""
        is_changed = any(one.kind != "unconfirmed" for one in self.discrepancies)
        return self.bank == self.books and not (self.unposted or is_changed)


def compare_period(
    view: View,
    account: int,
    download: Download,
    payers: Payers,
    notes: PayerNotes,
    today: int,
    since: int | None = None,
    until: int | None = None,
) -> PeriodComparison:
    """Compare the complete days of a download, or the period for which somebody says that they made it.

    Raises:
        RpcFailure: statement.refused.
    """
    linked, download = get_linked(view, account), download.cover_since(since)
    last_day = min(download.last_day, today - 1) if until is None else min(until, today)
    download = download._replace(last_day=max(download.last_day, last_day))
    first_day = max(download.first_day, since or 0, linked.terms.start_day + 1)
    check_whole_day(download._replace(first_day=first_day), linked.terms.start_day, last_day)
    # Days between two tables may only lack entries, and must not hide what the books have for them.
    download = download._replace(holes=[hole for hole in download.holes if hole.is_stated])
    found, days = (
        compare(Matcher(view, account, payers), download, notes, today),
        range(first_day, last_day + 1),
    )
    discrepancies = [
        one
        for one in found.discrepancies
        if one.posted.entry.day in days or (one.listed and one.listed.day in days)
    ]
    text = _("A statement may be missing: the files do not cover {first} to {last}.")
    warnings = [text(first=format_day(hole.first), last=format_day(hole.last)) for hole in download.holes]
    return PeriodComparison(
        first_day,
        last_day,
        sum(piece.day in days for __, piece in found.known),
        sorted([one.piece for one in found.new if one.piece.day in days], key=lambda piece: piece.day),
        sorted(discrepancies, key=lambda one: (one.kind == "unconfirmed", one.first_day)),
        download.compute_balance(last_day),
        compute_books_on(view, linked.terms.asset, linked.holder, last_day),
        [*warnings, *describe_other_accounts(download)],
    )
