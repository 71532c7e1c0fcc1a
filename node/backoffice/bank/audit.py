"""Compare any period of an account with a download, for somebody who checks the books and signs nothing."""

from collections import Counter
from itertools import takewhile
from typing import NamedTuple

from node.backoffice.bank.comparison import Discrepancy, compare, find_partial_day
from node.backoffice.bank.downloads import Download
from node.backoffice.bank.matching import Matcher
from node.backoffice.bank.payer_notes import PayerNotes
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.periods import check_whole_day, describe_other_accounts
from node.backoffice.bank.pieces import Piece
from node.backoffice.bank.targets import SUSPENSE, find_holder
from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.bank.records import COUNTER, ITEMS, TargetKind, get_linked, list_entry_items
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
        is_changed = any(not one.is_query for one in self.discrepancies)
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
    posted_since: int | None = None,
) -> PeriodComparison:
    """Compare the complete days of a download, or the period for which somebody says that they made it.

    Args:
        posted_since: the first day of a review, whose download should cover all that was posted from then on.

    Raises:
        RpcFailure: statement.refused.
    """
    linked, download = get_linked(view, account), download.cover_since(since)
    last_day = min(download.last_day, today - 1) if until is None else min(until, today)
    download = download._replace(last_day=max(download.last_day, last_day))
    first_day = max(download.first_day, since or 0, linked.terms.start_day + 1)
    check_whole_day(download._replace(first_day=first_day), linked.terms.start_day, last_day)
    matcher, days = Matcher(view, account, payers), range(first_day, last_day + 1)
    # Unlike an import, this excuses no day: false entries would be put where the files say nothing.
    found = compare(matcher, download._replace(holes=()), notes, today)
    discrepancies = [
        one
        for one in found.discrepancies
        if one.posted.entry.day in days or (one.listed and one.listed.day in days)
    ]
    reported = {one.posted.key for one in discrepancies}
    discrepancies += [
        Discrepancy("reassigned", posted, piece)
        for posted, piece in found.known
        if piece.day in days and posted.key not in reported and _is_reassigned(matcher, posted.key, piece)
    ]
    return PeriodComparison(
        first_day,
        last_day,
        sum(piece.day in days for __, piece in found.known),
        sorted([one.piece for one in found.new if one.piece.day in days], key=lambda piece: piece.day),
        sorted(discrepancies, key=lambda one: (one.is_query, one.first_day)),
        download.compute_balance(last_day),
        compute_books_on(view, linked.terms.asset, linked.holder, last_day),
        [
            *([] if posted_since is None else _warn_of_back_dating(view, account, first_day, posted_since)),
            *_list_warnings(matcher, download),
            *describe_other_accounts(download),
        ],
    )


def _warn_of_back_dating(view: View, account: int, first_day: int, posted_since: int) -> list[Message]:
    """Warn of new entries on days before the download, where a false credit and an equal debit can hide."""
    newest = (item for __, item in ITEMS.scan_down(view, COUNTER.get_count(view, "items")) if item.key)
    recent = takewhile(lambda item: item.posted >= posted_since, newest)
    days = [item.day for item in recent if item.account == account and item.day < first_day]
    text = _(
        "Entries that were posted during this review's period go back to {day}, and {count:,} of them were "
        "not compared. Download from that day."
    )
    return [text(day=format_day(min(days)), count=len(days))] if days else []


def _list_warnings(matcher: Matcher, download: Download) -> list[Message]:
    text = _("A statement may be missing: the files do not cover {first} to {last}.")
    holes = [hole for hole in download.holes if hole.is_stated]
    warnings = [text(first=format_day(hole.first), last=format_day(hole.last)) for hole in holes]
    if (day := find_partial_day(matcher, download)) is not None:
        text = _(
            "The files begin on {day} with another balance than the books. Download from an earlier day, "
            "since they begin within that day or an earlier entry differs."
        )
        warnings.append(text(day=format_day(day)))
    return warnings


def _is_reassigned(matcher: Matcher, key: bytes, piece: Piece) -> bool:
    """Return whether money that quotes a member's reference is neither with that member nor still open."""
    view, lacking, waiting = matcher.view, Counter[int](), 0
    for part in piece.parts if matcher.is_split(piece) else (piece,):
        holders = {find_holder(view, matcher.terms.asset, one.target) for one in part.references} - {None}
        is_fee = part.amount < 0 and matcher.identify(part) != SUSPENSE
        if len(holders) == 1 and (member := holders.pop()) and not is_fee:
            lacking[member] += abs(part.amount)
    for __, item in list_entry_items(view, matcher.account, key) if lacking else ():
        if item.member:
            lacking[item.member] -= abs(item.amount)
        elif item.target.kind in (TargetKind.SUSPENSE, TargetKind.REVERSAL):
            waiting += abs(item.amount)
    return (+lacking).total() > waiting
