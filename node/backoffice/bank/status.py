"""The newest reconciliation of each linked account, and whether another one is overdue."""

from typing import NamedTuple

from protocol.contracts.bank.records import (
    ACCOUNTS,
    RECONCILIATION_DAYS_MAX,
    RECONCILIATIONS,
    AccountTerms,
    Reconciliation,
)
from protocol.vm.view import View


class AccountStatus(NamedTuple):
    """A linked account with its newest reconciliation."""

    account: int
    terms: AccountTerms
    reconciliation: Reconciliation | None

    @property
    def day(self) -> int:
        """Return the last day that was reconciled, or else the start day."""
        return self.terms.start_day if self.reconciliation is None else self.reconciliation.day

    def lacks_statement(self, day: int) -> bool:
        """Return whether it still has to be reconciled up to a day. A closed and empty one never has to."""
        newest = self.reconciliation
        is_empty = newest is not None and newest.bank == newest.books == 0
        return self.day < day and not (self.terms.is_closed and is_empty)

    def is_overdue(self, today: int) -> bool:
        """Return whether members should be warned."""
        return self.lacks_statement(today - RECONCILIATION_DAYS_MAX)


def list_statuses(view: View, asset: int | None = None) -> list[AccountStatus]:
    """List the linked accounts, or those of one currency."""
    rows = [(ACCOUNTS.parts(key)[0], linked.terms) for key, linked in ACCOUNTS.scan(view)]
    return [
        AccountStatus(number, terms, RECONCILIATIONS.get(view, RECONCILIATIONS.key(number)))
        for number, terms in rows
        if asset in (None, terms.asset)
    ]
