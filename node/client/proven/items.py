"""What the approval of a numbered item approves, read from proven records.

The gateway runs the same `read_` functions to learn which records it must prove. It proves no absence, so
they must not read optional records, such as the options of a product.
"""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from node.client.account import Account
from node.client.approvals import make_approval
from node.client.context import Context
from node.client.instructions import list_calls
from node.client.json_values import from_hex
from node.client.proven.records import fetch_records, refuse_answer
from node.client.rpc import NOT_YOURS
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from protocol import crypto
from protocol.codec import Value
from protocol.contracts.controls.records import NEEDS, REQUESTS, Need, Request
from protocol.contracts.lending import applications
from protocol.contracts.lending.product_records import get_stored
from protocol.contracts.lending.records import get_loan
from protocol.contracts.members.records import get_member
from protocol.contracts.treasury import bookings, spending
from protocol.contracts.treasury.records import get_fund, get_line
from protocol.types import Address
from protocol.vm.view import View


class Content(NamedTuple):
    """An item as its maker asked for it. A journal entry between general accounts has no payee."""

    maker: Address
    call: Value
    asset: int
    amount: int
    payee: Address | None


def read_payment(view: View, number: int) -> Content:
    """Return the content of a payment from a budget line."""
    row = spending.get_payment(view, number)
    call = spending.request.instruction(row.line, row.payee, row.amount, row.document)
    asset = get_fund(view, get_line(view, row.line).fund).asset
    return Content(row.requester, call, asset, row.amount, row.payee)


def read_journal_entry(view: View, number: int) -> Content:
    """Return the content of a journal entry."""
    row = bookings.get_booking(view, number)
    entry = row.entry
    # A scan needs no proof of absence. If a gateway withholds the date, the entry still shows its year.
    day = next((one.day for __, one in bookings.VOUCHER_DAYS.scan(view, number)), 0)
    return Content(
        row.requester, bookings.make_request(entry, day), entry.asset, entry.amount, entry.credit.holder
    )


def read_loan(view: View, number: int) -> Content:
    """Return the content of a loan application."""
    loan = get_loan(view, number)
    borrower = get_member(view, loan.member).account
    terms = (loan.product, loan.principal, loan.rows, loan.income, loan.purpose)
    call = applications.apply.instruction(borrower, *terms)
    return Content(borrower, call, get_stored(view, loan.product).terms.asset, loan.principal, borrower)


def read_request(view: View, number: int) -> tuple[Request | None, list[Need]]:
    """Return a request, and what its calls put at risk."""
    return REQUESTS.get(view, REQUESTS.key(number)), [need for __, need in NEEDS.scan(view, number)]


_SOURCES: Final[dict[str, tuple[str, str, Callable[[View, int], Content]]]] = {
    "payment": ("proof_getPayment", "payment", read_payment),
    "journal": ("proof_getJournalEntry", "booking", read_journal_entry),
    "loan": ("proof_getLoan", "loan", read_loan),
}


def fetch_content(context: Context, source: str, number: int) -> Content:
    """Return the proven content of a `payment`, a `journal` entry or a `loan`."""
    method, param, read = _SOURCES[source]
    return read(fetch_records(context, method, **{param: number}), number)


def check_name(item: dict[str, Any]) -> None:
    """Check that the number which a decision signs is the one in the name of the item."""
    source, number = item["source"], item["number"]
    if item["item"] != (str(number) if source == "request" else f"{source}-{number}"):
        raise refuse_answer(_("it gave another item than the one that you named."))


def check_item(context: Context, item: dict[str, Any]) -> None:
    """Check the calls, the maker and the amounts of an item of `approvals_list` against the ledger.

    A program of `multisig` needs no proof, since its approval signs the digest of all that it does.

    Raises:
        Failure: member.unverified.
    """
    check_name(item)
    if item["source"] == "program":
        return
    agrees = _agrees_with_content if item["source"] in _SOURCES else _agrees_with_request
    if not agrees(context, item):
        raise refuse_answer(_("the ledger has another content for item {item}.", item=item["item"]))


def make_checked_approval(account: Account, item: dict[str, Any]) -> Value:
    """Return the call that approves an item, once the item has been checked against the ledger."""
    call = make_approval(account, item)
    try:
        check_item(account.context, item)
    except Failure as failure:
        if slug_of(failure) == NOT_YOURS:
            account.simulate(call)  # Its refusal says why this account cannot approve.
        raise
    return call


def _agrees_with_content(context: Context, item: dict[str, Any]) -> bool:
    content, find = fetch_content(context, item["source"], item["number"]), context.profile.find_address
    stakes = [
        (one["asset"], int(one["amount"])) == (content.asset, content.amount)
        and all(find(first) == content.payee for first in one["parties"][:1])
        for one in item["stakes"]
    ]
    calls = list_calls(from_hex(item["program"]))
    return all(stakes) and (find(item["maker"]), calls) == (content.maker, (content.call,))


def _agrees_with_request(context: Context, item: dict[str, Any]) -> bool:
    number, find = item["number"], context.profile.find_address
    request, needs = read_request(fetch_records(context, "proof_getRequest", request=number), number)
    shown = [(one["asset"], int(one["amount"]), tuple(map(find, one["parties"]))) for one in item["stakes"]]
    return (
        request is not None
        and (request.maker, request.hash) == (find(item["maker"]), crypto.sha256(from_hex(item["program"])))
        and shown == [(need.asset, need.amount, need.parties) for need in needs]
    )
