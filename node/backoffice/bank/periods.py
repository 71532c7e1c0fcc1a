"""The whole days that a batch reconciles, and the check that its files have all of them."""

from collections import Counter
from typing import Final

from node.backoffice.bank.comparison import Comparison
from node.backoffice.bank.downloads import Download
from node.backoffice.bank.pieces import refuse_statement
from node.backoffice.bank.posted import walk_day
from node.backoffice.bank.runs import Hole
from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from node.common.spreadsheets.cell_refs import printable
from protocol.contracts.assets.bank_accounts import list_days_after
from protocol.contracts.bank.reconciled_days import list_reconciled_days
from protocol.contracts.bank.records import RECONCILIATIONS, get_linked
from protocol.vm.view import View

_SWEPT_DAYS: Final = 31
"""How far back the books are asked whether an account is swept, if a download has no entries to show it."""


def find_reconciled_day(view: View, account: int) -> int:
    """Return the last day of an account that needs no further statement."""
    terms, newest = get_linked(view, account).terms, RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    of_closed = terms.start_day if newest is None else newest.day
    return dict(list_reconciled_days(view, terms.asset)).get(account, of_closed)


def ends_within_day(download: Download, comparison: Comparison) -> bool:
    """Return whether a download may have been made during its last day, since it lacks later postings."""
    lacking = [one.posted.entry for one in comparison.discrepancies if one.kind == "missing"]
    return sum(entry.amount for entry in lacking if entry.day == download.last_day) != 0


def check_whole_day(download: Download, start_day: int, last_day: int) -> None:
    """Check that a period has a day.

    Raises:
        RpcFailure: statement.refused.
    """
    if download.last_day <= start_day:
        text = _("The statement has no whole day after the start day, {day}")
        raise refuse_statement("days", text(day=format_day(start_day)))
    if last_day < (first := max(download.first_day, start_day + 1)):
        text = _(
            "The statement has no day that is known to be complete. Download it again tomorrow, or give "
            "{day} as the last day (--until)"
        )
        raise refuse_statement("days", text(day=format_day(first)))


def check_coverage(view: View, account: int, download: Download, last_day: int) -> list[Message]:
    """Check the days since the last reconciliation that the files do not cover; returns warnings.

    The balances vouch that such a day had no entries, unless the account is swept or the books have some.

    Raises:
        RpcFailure: statement.refused.
    """
    begin, warnings = find_reconciled_day(view, account) + 1, []
    for hole in (Hole(begin, download.first_day - 1, download.stated_start > begin), *download.holes):
        days = range(max(hole.first, begin), min(hole.last, last_day) + 1)
        if not days:
            continue
        named = {"first": format_day(days[0]), "last": format_day(days[-1])}
        is_swept = _is_swept(download) if download.entries else _was_swept(view, account, begin)
        if is_swept or any(next(walk_day(view, account, day), None) for day in days):
            text = _(
                "A statement is missing: the files do not cover {first} to {last}, and the balances cannot "
                "show what happened then. Download from an earlier day. If you did download those days, "
                "give {first} as the first day (--since)"
            )
            raise refuse_statement("missing", text(**named))
        if hole.is_stated:
            text = _("A statement may be missing: the files do not cover {first} to {last}.")
            warnings.append(text(**named))
    return warnings


def _is_swept(download: Download) -> bool:
    moved = Counter[int]()
    for entry in download.entries:
        moved[entry.day] += entry.amount
    return 0 in moved.values()


def _was_swept(view: View, account: int, day: int) -> bool:
    linked = get_linked(view, account)
    recent = list_days_after(view, linked.terms.asset, linked.holder, day - _SWEPT_DAYS)
    return any(not row.net for __, row in recent)


def describe_other_accounts(download: Download) -> list[Message]:
    """Name the accounts whose statements were left out."""
    text = _("The statements of the account {number} are left out.")
    return [text(number=printable(number)) for number in download.other_accounts]
