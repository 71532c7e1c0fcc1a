"""The legs of a transaction, whom it concerns, and what somebody sees of it who did not sign or pay it.

He sees it whole as long as it concerns nobody but him, its signers, and those whose money he gets or who get
his: an ordinary payment keeps its receipt. Otherwise he sees id, time, code, own legs and own events.

*Source*: docs/concepts/privacy.md.
"""

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from itertools import takewhile
from typing import Final, NamedTuple

from msgspec.structs import asdict

from node.common.journal.model import ExportContext, format_ref
from node.common.journal.postings import Posting, asset_of, decode_posting
from node.gateway.schemas import Form, ReceiptForm, event_form, find_job, receipt_form
from node.gateway.service import Call
from node.store.store import Store
from protocol.chain.receipt import Event, Receipt
from protocol.chain.transaction import decode_signed
from protocol.codec import Value
from protocol.contracts.ledger.accounts import ACCOUNT_BYTES, AccountName
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.members.records import MEMBER, find_member
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.params import JOB_INDEX_FIRST
from protocol.types import Address
from protocol.vm import kinds
from protocol.vm.view import View

_UNNAMED: Final = bytes(ACCOUNT_BYTES)


class LegForm(Form):
    """Money that moved, with the balances it left; an account that keeps no journal has none."""

    debit: str
    credit: str
    asset: int
    amount: str
    code: int
    reference: str
    debit_balance: str | None
    credit_balance: str | None


class OwnReceipt(ReceiptForm):
    """A receipt that is not shown whole: no results and no bytes. The own statement proves its legs."""

    legs: list[LegForm]


class Leg(NamedTuple):
    """The two journal rows of a movement; None for an account that keeps no journal."""

    debited: Posting | None
    credited: Posting | None

    @property
    def accounts(self) -> tuple[bytes, bytes]:
        """Return the debited and the credited account: each row names the other's."""
        if self.debited and self.credited:
            return self.credited.contra, self.debited.contra
        return self.row.debit, self.row.credit

    @property
    def row(self) -> Posting:
        """Return one of the rows."""
        row = self.debited or self.credited
        assert row is not None
        return row

    def write(self, place: ExportContext, *, with_balances: bool) -> LegForm:
        """Write it."""
        row = self.row
        debit, credit = map(place.account, self.accounts)
        left = [str(one.balance) if one and with_balances else None for one in self]
        return LegForm(
            debit, credit, asset_of(row.contra), str(row.amount), row.code, format_ref(row.ref), *left
        )


def list_legs(store: Store, height: int, index: int) -> list[Leg]:
    """List the movements of one transaction or job out of the journal rows of its block, in order.

    A movement has a row in the journal of each of its accounts, the debited one first. A row names only the
    other account. So where that keeps no journal, as in a list of payments, the index tells whose row it is.
    """
    raws = store.journal_rows(height)

    def read(raw: bytes) -> Posting:
        return decode_posting(_UNNAMED, 0, raw)

    def rank(at: int) -> tuple[bool, int]:
        return at < JOB_INDEX_FIRST, at  # jobs run first

    first = bisect_left(raws, rank(index), key=lambda raw: rank(read(raw).index))
    rows = list(takewhile(lambda row: row.index == index, map(read, raws[first:])))
    find_accounts, legs, at = cache(store.journal_accounts), list[Leg](), 0
    while at < len(rows):
        row = rows[at]
        if at + 1 < len(rows) and _are_pair(row, rows[at + 1]):
            legs.append(Leg(row, rows[at + 1]))
            at += 2
        else:
            row = replace(row, account=find_accounts(height)[first + at])
            legs.append(Leg(None, row) if row.is_credit else Leg(row, None))
            at += 1
    return legs


def _are_pair(one: Posting, other: Posting) -> bool:
    return (
        (one.is_credit, other.is_credit) == (False, True)
        and one.contra != other.contra
        and (one.amount, one.code, one.ref) == (other.amount, other.code, other.ref)
        and asset_of(one.contra) == asset_of(other.contra)
    )


class Parties:
    """Tell the people behind accounts, legs and events, by their addresses; contracts are nobody."""

    def __init__(self, call: Call, view: View) -> None:
        self._view, registry = view, call.facts.registry
        self._contracts = (*registry.contracts, *registry.newer)
        self._nobody = {contract.address for contract in self._contracts}

    def of_account(self, account: bytes) -> set[Address]:
        """Return whose an account of the ledger is."""
        name = AccountName.from_key(account)
        if name.owner == savings.ADDRESS_OF and name.class_ in (Chart.SAVINGS, Chart.TERM_DEPOSITS):
            return self.of_value(savings.ACCOUNT, name.sub)
        if name.owner == shares.ADDRESS_OF and name.class_ != Chart.SURPLUS:
            return self.of_value(MEMBER, name.sub)
        return {name.owner} - self._nobody

    def of_leg(self, leg: Leg) -> set[Address]:
        """Return whose money moved."""
        found = self.of_posting(leg.row)
        return found.union(*[self.of_account(account) for account in leg.accounts])

    def of_posting(self, row: Posting) -> set[Address]:
        """Return whom a journal row names: by the other account, or by a loan."""
        is_of_loan = row.code // 100 == lending.ID and row.ref
        borrower = self.of_value(lending.LOAN, int.from_bytes(row.ref, "big")) if is_of_loan else set()
        return borrower | self.of_account(row.contra)

    def of_event(self, event: Event) -> set[Address]:
        """Return whom an event names, in any version of its contract."""
        types = [
            one
            for contract in self._contracts
            if contract.id == event.contract
            for one in contract.events
            if one.id == event.event
        ]
        return set[Address]().union(*[self.of_value(kinds.Fields(one.fields), event.fields) for one in types])

    def of_value(self, kind: kinds.Kind, value: Value) -> set[Address]:
        """Return whom a value names: as an address, a member, a loan or a savings account."""
        return set(self._walk(kind, value)) - self._nobody if kind.holds(value) else set()

    def _walk(self, kind: kinds.Kind, value: Value) -> Iterator[Address]:
        match kind, value:
            case kinds.Maybe(), _:
                yield from self._walk(kind.kind, value)
            case kinds.Many(), tuple():
                for item in value:
                    yield from self._walk(kind.kind, item)
            case kinds.Fields(), tuple():
                for field, item in zip(kind.fields, value, strict=True):
                    yield from self._walk(field.kind, item)
            case kinds.Data(name=kinds.ADDRESS.name), bytes():
                yield Address(value)
            case kinds.Integer(name=MEMBER.name), int():
                if member := find_member(self._view, value):
                    yield member.account
            case kinds.Integer(name=lending.LOAN.name), int() if lending.LOAN.holds(value):
                if loan := lending.LOANS.get(self._view, lending.LOANS.key(value)):
                    yield from self._walk(MEMBER, loan.member)
            case kinds.Integer(name=savings.ACCOUNT.name), int():
                if account := savings.ACCOUNTS.get(self._view, savings.ACCOUNTS.key(value)):
                    yield from self._walk(MEMBER, account.member)


def find_own_part(call: Call, viewer: Address | None, receipt: Receipt) -> OwnReceipt | None:
    """Return what somebody sees of a receipt; None when he sees all of it.

    Args:
        viewer: None for who reads everything.
    """
    if viewer is None:
        return None
    signers = _list_signers(call, receipt)
    if viewer in signers:
        return None
    legs = list_legs(call.store, receipt.height, receipt.index)
    with call.view() as view:
        parties = Parties(call, view)
        moved = [(leg, parties.of_leg(leg)) for leg in legs]
        said = [(event, parties.of_event(event)) for event in receipt.events]
    known = signers.union({viewer}, *[named for _, named in moved if viewer in named])
    if all(named <= known for _, named in (*moved, *said)):
        return None
    place = ExportContext(call.facts.genesis.name, call.facts.hrp, 0, {}, receipt.height, 0)
    return OwnReceipt(
        **asdict(receipt_form(replace(receipt, events=(), results=()), call.facts))
        | {
            "raw": "0x",
            "events": [
                event_form(one, call.facts) for one, named in said if viewer in named and named <= known
            ],
        },
        legs=[leg.write(place, with_balances=False) for leg, named in moved if viewer in named],
    )


def _list_signers(call: Call, receipt: Receipt) -> set[Address]:
    """List who signed a transaction or paid its gas; of the run of a job, its owner."""
    found = call.store.transaction(receipt.tx_id)
    if found is None:
        _, owner = find_job(receipt)
        return set() if owner is None else {owner}
    tx = decode_signed(found[2], call.facts.genesis_hash).tx
    return {*tx.actors} if isinstance(tx.payer, int) else {*tx.actors, tx.payer}
