"""Find the transactions and jobs of a period that may be exceptions, without reading the others."""

from collections.abc import Iterable, Iterator, Mapping, Set
from typing import Final, cast

from node.backoffice.controls.exceptions import REPORTED
from node.common.journal.postings import decode_posting
from node.gateway.service import Call
from node.store.rare_events import CALL_BIT, Kind, Place, list_kinds
from protocol.codec import Value
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import ID as LENDING
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.shares import transfers
from protocol.contracts.shares.methods import Pledged
from protocol.params import JOB_INDEX_FIRST
from protocol.types import Address
from protocol.vm.view import View

IN_CUSTODY: Final = (Chart.BANK, Chart.CASH)
"""A teller's till and a custodian's bank account are the co-op's."""

NAMING_OTHERS: Final = list_kinds(
    transfers.TransferRequested, transfers.Transferred, transfers.TransferDropped, Pledged
)
"""The events of loans, savings and shares that name somebody besides the subjects that the index knows."""


def walk_suspects(
    call: Call, heights: range, officers: Set[Address], duties: Mapping[Value, int]
) -> Iterator[Iterable[Place]]:
    """Yield the places a few at a time, in no order and perhaps repeatedly.

    Args:
        duties: the result of `index_duties`.
    """
    declared = {
        Kind(contract, method | CALL_BIT) for contract, method in cast(Iterable[tuple[int, int]], duties)
    }
    for kind in sorted(REPORTED | NAMING_OTHERS | declared):
        yield from ((place,) for place in call.store.index.walk((kind,), heights))
    with call.view() as view:
        share_accounts = list(_walk_classes(view, shares.ADDRESS_OF))
    for officer in sorted(officers):
        accounts, subjects = _list_holdings(call, officer, share_accounts)
        for account in accounts:
            rows = [decode_posting(account, 0, raw) for raw in call.store.journal_within(account, heights)]
            yield [Place(row.height, row.index) for row in rows]
        for contract, subject in subjects:
            places = call.store.index.find_about(contract, subject, heights)
            yield [place for place in places if place.position < JOB_INDEX_FIRST]


def _list_holdings(
    call: Call, officer: Address, share_accounts: list[AccountName]
) -> tuple[list[bytes], list[tuple[int, int]]]:
    """List an officer's ledger accounts, and the numbers by which the events of each contract name them."""
    index, subjects = call.store.index, list[tuple[int, int]]()
    with call.view() as view:
        own = [key.removeprefix(ACCOUNT.prefix) for key, _ in ACCOUNT.scan(view, officer)]
        accounts = [key for key in own if AccountName.from_key(key).class_ not in IN_CUSTODY]
        for member in index.list_memberships(officer):
            accounts += [account_key(one.owner, one.class_, one.asset, member) for one in share_accounts]
            subjects += [(contract, member) for contract in (LENDING, savings.ID, shares.ID)]
            subjects += [(LENDING, loan) for loan in index.list_loans(member)]
            for _, number in savings.ACCOUNTS.scan_index(view, savings.BY_MEMBER, member):
                product = savings.get_product(view, savings.get_savings(view, number).product)
                accounts.append(savings.ledger_key(number, product))
                subjects.append((savings.ID, number))
    return accounts, subjects


def _walk_classes(view: View, owner: Address) -> Iterator[AccountName]:
    """Walk one of an owner's ledger accounts for each class and asset, with one seek each."""
    start = None
    while found := next(ACCOUNT.scan(view, owner, start=start), None):
        name = AccountName.from_key(found[0].removeprefix(ACCOUNT.prefix))
        yield name
        start = ACCOUNT.prefix + account_key(owner, name.class_, name.asset + 1)
