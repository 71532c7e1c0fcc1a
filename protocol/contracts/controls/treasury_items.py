"""The payments and journal entries of `treasury` as items of the approvals queue.

An item has at most one request, whose program is the item's approval and nothing else. The item keeps its own
list of approvals, which includes those from before the adoption and outlives a request that expires.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from dataclasses import replace as replace_fields
from typing import Final

from protocol import codec
from protocol.contracts.acts import Act, DutyKind, Step
from protocol.contracts.bank_links import find_link
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import list_accounts
from protocol.contracts.controls.records import (
    BY_ITEM,
    BY_SUBJECT,
    ITEM_REQUESTS,
    NEEDS,
    PROGRAMS,
    REQUESTS,
    Request,
    Source,
)
from protocol.contracts.controls.shortages import find_excess
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.stored import load_program
from protocol.contracts.treasury import bookings, spending
from protocol.contracts.treasury.bookings import BOOKINGS, Booking, Entry
from protocol.contracts.treasury.records import APPROVALS_MAX, ID, PAYMENTS, Payment, get_fund, get_line
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.declare import DeclaredMethod
from protocol.vm.program import acted_by
from protocol.vm.records import replace
from protocol.vm.view import View

_APPROVALS: Final[dict[int, DeclaredMethod[[int], int]]] = {
    Source.PAYMENT: spending.approve,
    Source.JOURNAL_ENTRY: bookings.approve_booking,
}
_MONEY: Final = (Chart.BANK, Chart.CASH, Chart.FREE_BALANCE)
_FIRST_RESULT_CLASS: Final = 4000
"""Classes from here on are income or expenses."""


@dataclass(frozen=True, slots=True)
class TreasuryItem:
    """A payment or a journal entry."""

    source: int
    number: int

    def read(self, view: View) -> Payment | Booking:
        """Return its record, or fail as `treasury` does for an unknown number."""
        if self.source == Source.PAYMENT:
            return spending.get_payment(view, self.number)
        return bookings.get_booking(view, self.number)

    def encode_approval(self, ctx: Context) -> bytes:
        """Return the program of its request."""
        call = acted_by(0, _APPROVALS[self.source].instruction(self.number))
        return codec.encode((((ID, ctx.registry.by_id[ID].version),), (call,)))

    def find_request(self, view: View) -> tuple[int, Request] | None:
        """Return its request with the number. One from before the adoption is found through the payee."""
        row = self.read(view)
        payee = row.payee if isinstance(row, Payment) else row.entry.credit.holder
        numbers = [key[-1] for key in ITEM_REQUESTS.scan_index(view, BY_ITEM, self.source, self.number)]
        if not numbers and payee is not None:
            about = [number for _, number, _ in NEEDS.scan_index(view, BY_SUBJECT, payee)]
            numbers = [
                number for number in about if ITEM_REQUESTS.get(view, ITEM_REQUESTS.key(number)) is None
            ]
        for number in numbers:
            request = REQUESTS.get(view, REQUESTS.key(number))
            if request is not None and find_item(view, number, request) == self:
                return number, request
        return None

    def note_approvals(
        self, view: View, signers: Sequence[Address], withdrawn: Address | None = None
    ) -> None:
        """Bring its own list of approvals up to date. The list has room for the first three."""
        row = self.read(view)
        given = [one for one in (*row.approvals, *signers) if one not in (row.requester, withdrawn)]
        approvals = tuple(dict.fromkeys(given))[:APPROVALS_MAX]
        if isinstance(row, Payment):
            PAYMENTS.put(view, PAYMENTS.key(self.number), replace(row, approvals=approvals))
        else:
            BOOKINGS.put(view, BOOKINGS.key(self.number), replace(row, approvals=approvals))

    def reject(self, ctx: Context) -> None:
        """Reject it, if it is still open."""
        row = self.read(ctx.view)
        if row.is_open and isinstance(row, Payment):
            spending.end_payment(ctx, self.number, row)
        elif row.is_open and isinstance(row, Booking):
            bookings.end_booking(ctx, self.number, row)


def read_approval(program: bytes) -> TreasuryItem | None:
    """Return the item that a program approves, if it does nothing else."""
    match codec.decode_leniently(program):
        case (_, ((contract, called, 0, (int(number),)),)) if contract == ID:
            sources = [source for source, approve in _APPROVALS.items() if approve.id == called]
            return TreasuryItem(sources[0], number) if sources else None
    return None


def find_item(view: View, number: int, request: Request) -> TreasuryItem | None:
    """Return the item whose request this is, if any."""
    return read_approval(load_program(view, PROGRAMS, number)) if request.account == request.maker else None


def describe_item(view: View, officers: Officers, row: Payment | Booking) -> Act:
    """Return what an item puts at risk. An officer's request is its first signature, never the only one."""
    if isinstance(row, Payment):
        line, document = get_line(view, row.line), row.document
        asset = get_fund(view, line.fund).asset
        owners = (line.owner,) if line.owner and row.amount <= get_amounts(view, asset).petty else ()
        act = Act(DutyKind.PAYMENT, (row.payee,), row.amount, asset, checkers=owners)
    else:
        act, document = _describe_entry(view, row.entry), row.entry.document
    parties = list_accounts(view, act.parties)
    may_sign = officers.may_prepare(row.requester) or row.requester in officers.list_holders(*act.checkers)
    makers = (row.requester,) if may_sign and row.requester not in parties else ()
    return replace_fields(
        act,
        parties=parties,
        least_step=Step.TWO if makers else Step.ONE,
        makers=makers,
        signed=(*makers, *row.approvals),
        voucher=document if any(document) else None,
    )


def _describe_entry(view: View, entry: Entry) -> Act:
    holder = entry.credit.holder
    if holder is not None and entry.credit.class_ == Chart.BANK and find_link(view, holder, entry.asset):
        holder = None  # The bank pays under its own mandate, and its statement will show whether it did.
    parties = () if holder is None else (holder,)
    duty = DutyKind.PAYMENT if parties or _is_set_off(entry) else DutyKind.RECORD
    return Act(
        DutyKind.RESOLUTION if _is_write_off(view, entry) else duty, parties, entry.amount, entry.asset
    )


def _is_set_off(entry: Entry) -> bool:
    """Return whether an entry releases a debtor for no money, as against a bill that two could invent."""
    keeps_value = entry.debit.class_ in (*_MONEY, Chart.INVESTMENTS, Chart.OTHER_CLAIMS)
    return entry.credit.class_ == Chart.OTHER_CLAIMS and not keeps_value


def _is_write_off(view: View, entry: Entry) -> bool:
    """Return whether an entry gives up an investment, a teller's shortage or another claim."""
    debit, credit = entry.debit.class_, entry.credit.class_
    if credit == Chart.INVESTMENTS:
        return debit not in (*_MONEY, Chart.INVESTMENTS)
    if credit == Chart.OTHER_CLAIMS and entry.credit.holder is not None:
        return debit not in _MONEY and entry.amount > find_excess(view, entry)
    return credit == Chart.OTHER_CLAIMS and debit >= _FIRST_RESULT_CLASS
