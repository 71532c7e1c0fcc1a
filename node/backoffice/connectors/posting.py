"""Report to the ledger each confirmed entry that it lacks. Nothing on disk says what has been posted."""

from typing import Final

from node.backoffice.connectors.chain import Chain, describe_refusal
from node.backoffice.connectors.comparison import Comparison, Finding, compare
from node.backoffice.connectors.database import ConnectorBook
from node.backoffice.connectors.interface import Entry
from node.backoffice.connectors.work import ASKED_ENTRIES_MAX, ConnectorWork
from node.client.errors import Refused
from node.common.i18n.message import _
from node.common.log import get_logger
from protocol.contracts.bank.connectors import post_confirmed

RETRY_SECONDS: Final = 60
"""After so long, the ledger is asked again about what it has refused or held."""
REVIEW_SECONDS: Final = 3_600
"""So often it is asked about all kept entries, since a restore can take posted ones away."""
ENTRIES_A_ROUND: Final = 50
"""So that a backlog of entries holds up no pay-out or prompt."""


class EntryPoster:
    """Posts the entries of one linked account.

    Attributes:
        refused: the entries that the ledger lacks, and did not take when it was last asked.
    """

    def __init__(self, name: str, book: ConnectorBook, chain: Chain) -> None:
        self._name, self._book, self._chain = name, book, chain
        self._ask_at: dict[Entry, int] = {}
        self._reviewed = self._newest = 0
        self.refused: set[Entry] = set()

    def advance(self, work: ConnectorWork, now: int) -> bool:
        """Compare the entries that are due with the ledger, and post some; returns whether more are due."""
        if not 0 <= now - self._reviewed < REVIEW_SECONDS:
            self._reviewed, self._newest = now, 0
        for kept in self._book.list_entries(after=self._newest):
            self._ask_at[kept.entry], self._newest = now, kept.number
        due = [entry for entry, time in self._ask_at.items() if time <= now]
        absent, settled = list[Comparison](), list[Entry]()
        for one in compare(self._chain, self._name, work, due[:ASKED_ENTRIES_MAX]):
            self.refused.discard(one.entry)
            if one.finding is Finding.ABSENT or (one.finding is Finding.UNSETTLED and one.booked.open_item):
                absent.append(one)
            elif one.finding in (Finding.HELD, Finding.UNSETTLED):
                self._ask_at[one.entry] = now + RETRY_SECONDS
            else:
                del self._ask_at[one.entry]
                settled.append(one.entry)
        self._book.forget_old(settled, now)
        for one in absent[:ENTRIES_A_ROUND]:
            self._ask_at[one.entry] = now + RETRY_SECONDS
            why = self._post(work, one)
            self._book.note_refusal(one.entry, why)
            self.refused |= {one.entry} if why else set()
        return len(due) > ASKED_ENTRIES_MAX or len(absent) > ENTRIES_A_ROUND

    def _post(self, work: ConnectorWork, one: Comparison) -> str:
        """Report an entry; returns why that was refused."""
        if one.row is None:
            return str(_("The books' currency cannot express its amount."))
        try:
            self._chain.run(post_confirmed.instruction(work.account, one.row))
        except Refused as refusal:
            return describe_refusal(refusal)
        get_logger("bank").info("entry_reported", account=self._name, receipt=one.entry.receipt)
        return ""
