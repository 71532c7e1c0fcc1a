"""Follow the statement of an account: every entry once, in order, and only after it has been verified.

The rolling hash of the entries so far is kept, and each new stretch must lead from it to the account's record
in a certified block. So it does not matter which gateway gives which stretch.
"""

import time
from collections import deque
from collections.abc import Iterator
from itertools import groupby
from operator import attrgetter
from typing import Final

from node.client.context import Context
from node.client.proofs import verifying
from node.client.rpc import ASK_ANOTHER, NOT_YOURS
from node.client.statement_row import StatementRow
from node.client.verify.statements import ProvenStatement, fetch_remarks, fetch_statement, open_pages
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.journal.postings import NO_RECORD, Posting

POLL_SECONDS: Final = 0.5
QUIET_POLLS: Final = 20
"""After so many polls without an entry the next gateway is asked, since no proof shows that there is none."""
_BEHIND: Final = "member.stale"
_PASSING: Final = ASK_ANOTHER | {_BEHIND, "chain.height_unavailable"}
"""Failures that waiting can mend."""
_OF_THIS_GATEWAY: Final = ("chain.pruned", "cli.older_node")
"""Failures that only another gateway can mend."""
_NO_RECEIPT: Final = ("tx.unknown", NOT_YOURS)


class Follower:
    """Reads the entries of one ledger account after a sequence number."""

    def __init__(self, context: Context, account: bytes, after: int) -> None:
        self._context, self._account, self._after = context, account, after
        self._statement: ProvenStatement | None = None
        self._source = ""
        self._unread: deque[list[Posting]] = deque()

    def follow(self, *, wait: bool) -> Iterator[StatementRow]:
        """Yield the entries, as `Account.follow` describes."""
        rpc, failures, quiet_polls = self._context.rpc, dict[str, Failure](), 0
        while True:
            url = rpc.url_in_use
            try:
                postings = self._read_next()
            except Failure as failure:
                is_mendable = failure.slug in _PASSING or failure.slug in _OF_THIS_GATEWAY
                if not is_mendable and rpc.url_in_use == url:
                    raise
                if url in failures:  # Every gateway has had its turn.
                    if not (wait and any(one.slug in _PASSING for one in (failure, *failures.values()))):
                        raise
                    failures.clear()
                    time.sleep(POLL_SECONDS)
                failures[url] = failure
                if rpc.url_in_use == url:
                    rpc.switch_gateway()
                continue
            failures.clear()
            if postings is not None:
                quiet_polls = 0
                yield from (StatementRow._of(one) for one in postings if one.sequence > self._after)
            elif wait:
                quiet_polls += 1
                if quiet_polls % QUIET_POLLS == 0:
                    rpc.switch_gateway()
                time.sleep(POLL_SECONDS)
            else:
                return

    def _read_next(self) -> list[Posting] | None:
        """Return the entries of the next transaction, or None at the end. A failure loses nothing."""
        if not self._unread:
            self._fetch_new()
        if not self._unread or self._statement is None:
            return None
        postings, statement, rpc = self._unread[0], self._statement, self._context.rpc
        if (postings[0].height, postings[0].index) in statement.receipt_ids:
            try:
                with verifying(self._context):
                    postings = fetch_remarks(rpc, statement, postings, self._context.profile.epochs())
            except Failure as failure:
                if failure.slug in _NO_RECEIPT and rpc.url_in_use != self._source:
                    raise _behind(rpc.url_in_use, postings[0].sequence - 1) from None
                raise
        self._unread.popleft()
        return postings

    def _fetch_new(self) -> None:
        """Verify the entries that have been added.

        Raises:
            Failure: member.stale, if this gateway has none and may lack some.
        """
        rpc, profile = self._context.rpc, self._context.profile
        known = NO_RECORD if self._statement is None else self._statement.record
        last, hrp = max(known.sequence, self._after), profile.chain().hrp
        total = int(open_pages(rpc, self._account, hrp)(first=last + 1, limit=1)["rowsTotal"])
        if total < last or (total == last and not rpc.call("node_getStatus")["ready"]):
            raise _behind(rpc.url_in_use, total)
        if total == last:
            return
        with verifying(self._context):
            epochs = profile.epochs()
            statement = fetch_statement(rpc, self._account, hrp, epochs, known=known)
        profile.save_epochs(epochs)
        self._statement, self._source = statement, rpc.url_in_use
        if statement.record.sequence <= last:
            raise _behind(rpc.url_in_use, statement.record.sequence)
        # Memos are matched to the entries of a whole transaction, even if `after` lies within it.
        groups = (list(group) for __, group in groupby(statement.postings, attrgetter("height", "index")))
        self._unread.extend(group for group in groups if group[-1].sequence > self._after)


def _behind(url: str, total: int) -> Failure:
    return Failure(
        _("The node shows an old state of the chain."),
        _(
            "{url} is behind or cut off, so it may lack the account's entries from number {first:,} on.",
            url=url,
            first=total + 1,
        ),
        _("try again later, or connect to another gateway too"),
        _BEHIND,
        Exit.UNREACHABLE,
    )
