"""A payment that is made once under its reference, however often and from wherever it is repeated.

It is a payment list of one row, and the contract refuses a second list under the same reference. That alone
prevents a second payment. The outbox only saves gas, and the statement only leads to the first receipt.
"""

from collections.abc import Callable
from typing import Any, Final, NamedTuple, TypeAlias

from node.client.context import Context
from node.client.errors import OutcomeUnknown, Refused
from node.client.instructions import list_calls
from node.client.json_values import from_hex
from node.client.named_calls import bad_argument, convert_argument
from node.client.outbox import Unanswered
from node.client.reader import Reader, fetch_success
from node.client.receipt import Receipt
from node.client.rpc import NOT_YOURS, WRONG_KEY
from node.client.submit import resend
from node.client.transactions import read_time
from node.common.failure import Exit, Failure, mark_unknown
from node.common.i18n.message import _
from protocol.addresses import format_tx_id
from protocol.chain.transaction import SignedTransaction, decode_signed
from protocol.codec import Value
from protocol.contracts.assets.pay_list import pay_list
from protocol.contracts.assets.payments import Payment
from protocol.contracts.ledger.accounts import REF_BYTES_MAX, Side
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.errors import Rejected
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.kinds import ADDRESS, ASSET, POSITIVE

LIST_PAID: Final = "assets.list_paid"
_CHECKED_AFTER_REFERENCE: Final = ("ledger.", "assets.payee")
"""How the rules begin whose refusal shows that the reference is unused."""
_LIST_TOTAL: Final = (PostingCode.PAYMENT, Chart.CLEARING, Side.DEBIT)
"""The code, the other account and the side of the payer's entry. A pay-out differs only in its code."""

Submit: TypeAlias = Callable[[Value], Receipt]
"""Prepares a call as the payer, signs it and submits it."""


class Order(NamedTuple):
    """A payment whose values have been checked."""

    payer: Address
    payee: Address
    asset: int
    amount: int
    reference: str

    @property
    def call(self) -> tuple[Value, ...]:
        """Return the call that makes it, unless its reference has been used."""
        payments = (Payment(self.payee, self.amount),)
        return pay_list.instruction(self.payer, self.asset, payments, self.reference.encode(), 0)

    def is_made_by(self, signed: SignedTransaction) -> bool:
        """Return whether a transaction makes exactly this payment."""
        return self.call[3] in self._list_arguments(signed)

    def shares_reference(self, signed: SignedTransaction) -> bool:
        """Return whether a transaction pays anything under this reference."""
        return bool(self._list_arguments(signed))

    def _list_arguments(self, signed: SignedTransaction) -> list[Value]:
        found: list[Value] = []
        for call in list_calls(signed.tx.program):
            match call:
                case (pay_list.contract, pay_list.id, __, (self.payer, self.asset, *rest) as arguments):
                    ref = rest[1] if len(rest) > 1 else None
                    if isinstance(ref, bytes) and ref.rstrip(b"\0") == self.reference.encode():
                        found.append(arguments)
        return found


def make_order(
    context: Context, payer: Address, payee: Address | str, asset: int, amount: int, reference: str
) -> Order:
    """Check the values of a payment.

    Raises:
        Failure: call.bad_argument.
    """
    if not _is_reference(reference):
        why = _(
            "{value} is not printable text of 1 to {most} bytes without a space at either end",
            value=ascii(reference)[:80],
            most=REF_BYTES_MAX,
        )
        raise bad_argument("reference", why)
    convert_argument(context, ASSET, asset, "asset")
    convert_argument(context, POSITIVE, amount, "amount")
    address = convert_argument(context, ADDRESS, payee, "payee")
    assert isinstance(address, bytes), "it is an address"
    return Order(payer, Address(address), asset, amount, reference)


def _is_reference(text: object) -> bool:
    """A space at either end is refused, because nobody sees that it makes another reference."""
    is_printable = isinstance(text, str) and text.isprintable() and text == text.strip()
    return is_printable and 0 < len(str(text).encode()) <= REF_BYTES_MAX


class Payments:
    """The payments of one account. It remembers what it has read of the statement, for repeated jobs."""

    def __init__(self, reader: Reader) -> None:
        self._reader, self._context = reader, reader.context
        self._places: dict[tuple[int, bytes], tuple[int, int]] = {}
        self._read: set[tuple[int, int]] = set()

    def pay(self, order: Order, submit: Submit) -> Receipt:
        """Make a payment or find it made, as `Account.pay` describes."""
        outbox = self._context.outbox
        earlier = [entry for entry in outbox.load(order.payer) if order.is_made_by(entry.signed)]
        receipt = self._pay(order, earlier, submit)
        for entry in outbox.load(order.payer):  # No other attempt can succeed now.
            if order.is_made_by(entry.signed):
                outbox.remove(entry.signed.id)
        return receipt

    def _pay(self, order: Order, earlier: list[Unanswered], submit: Submit) -> Receipt:
        unknown: OutcomeUnknown | None = None
        for entry in earlier:
            try:
                return resend(self._context, entry)
            except Refused:
                continue
            except OutcomeUnknown as failure:
                # A new attempt is always safe, but wastes gas while the earlier one can still run.
                if entry.signed.tx.valid_until >= read_time(self._context.rpc, self._context.genesis):
                    raise
                unknown = failure
        try:
            return submit(order.call)
        except Refused as refusal:
            if (receipt := self._find_after(refusal, order)) is not None:
                return receipt
            raise unknown or self._doubt_gateway() or refusal from None

    def _doubt_gateway(self) -> Failure | None:
        """Return a failure if the gateway may not have seen an earlier payment, and go on to the next."""
        rpc = self._context.rpc
        if rpc.call("node_getStatus")["ready"]:
            return None
        why = _("{url} is behind or cut off, so its refusal decides nothing.", url=rpc.url_in_use)
        rpc.switch_gateway()
        return Failure(
            _("The node shows an old state of the chain."),
            why,
            _("try again later, or connect to another gateway too"),
            "member.stale",
            Exit.UNKNOWN,
            is_applied_unknown=True,
        )

    def _find_after(self, refusal: Refused, order: Order) -> Receipt | None:
        """Return the receipt of the first payment, if a refused attempt was a repeat.

        A refusal such as a lack of gas or a pause can also meet a payment that has been made. It stands only
        if the whole statement shows none.
        """
        if (refusal.rule or "").startswith(_CHECKED_AFTER_REFERENCE):
            return None
        try:
            place = self._find_place(order)
            if place is None and refusal.slug != LIST_PAID and self._has_read_all(order):
                return None
        except Failure as failure:
            if refusal.slug != LIST_PAID and failure.slug in (NOT_YOURS, WRONG_KEY):
                return None  # The statement is closed to this key, and the refusal says why.
            mark_unknown(failure)
            raise
        found = None if place is None else self._fetch(order, *place)
        if found is None:
            self._places.clear()
            self._read.clear()
            self._context.rpc.switch_gateway()
            raise _receipt_missing(order) if refusal.slug == LIST_PAID else _leave_undecided(refusal)
        signed, receipt = found
        if not order.is_made_by(signed):
            raise _reference_used(order, signed)
        return receipt

    def _has_read_all(self, order: Order) -> bool:
        """Return whether the search has reached the first entry. A node lacks those before its snapshot."""
        if (order.asset, 1) in self._read:
            return True
        page = self._reader.call("member_getStatement", address=order.payer, asset=order.asset, limit=1)
        return not page["rowsTotal"]

    def _find_place(self, order: Order) -> tuple[int, int] | None:
        """Return the height and the index of the transaction that has used a reference, newest first."""
        asset, key, before = order.asset, (order.asset, order.reference.encode()), None
        while key not in self._places:
            rows: list[dict[str, Any]] = self._reader.query(
                "assets_statement", address=order.payer, asset=asset, before=before, limit=QUERY_ITEMS_MAX
            )
            if not rows or (before is not None and rows[-1]["sequence"] >= before):
                return None
            for row in rows:
                self._read.add((asset, row["sequence"]))
                if (row["code"], row["contraClass"], row["side"]) == _LIST_TOTAL:
                    place = int(row["height"]), int(row["index"])
                    self._places.setdefault((asset, from_hex(row["ref"]).rstrip(b"\0")), place)
            before = rows[-1]["sequence"]
            while (asset, before - 1) in self._read:
                before -= 1
        return self._places[key]

    def _fetch(self, order: Order, height: int, index: int) -> tuple[SignedTransaction, Receipt] | None:
        """Return the transaction at a place with its verified receipt, if it has paid under the reference."""
        try:
            page = self._reader.call("tx_list", address=order.payer, cursor=f"{height}.{index + 1}", limit=1)
            for transaction in filter(None, (item["transaction"] for item in page["items"])):
                signed = decode_signed(from_hex(transaction["raw"]), self._context.genesis.compute_hash())
                if order.shares_reference(signed):
                    return signed, fetch_success(self._reader, signed.id)
        except (Refused, Rejected):
            pass  # The gateway has shown a failed attempt, or no transaction at all.
        except Failure as failure:
            mark_unknown(failure)
            raise
        return None


def _reference_used(order: Order, signed: SignedTransaction) -> Refused:
    why = _(
        "{ref} has used the reference {reference} for another payee, amount or list.",
        ref=format_tx_id(signed.id),
        reference=repr(order.reference),
    )
    do = _("check that payment; a new payment needs a new reference")
    return Refused(Failure(_("This payment was not made."), why, do, "payment.reference_used"))


def _leave_undecided(refusal: Refused) -> Failure:
    """Return a refusal as a failure that does not deny an earlier payment."""
    return Failure(
        refusal.what, refusal.why, refusal.do, refusal.label, Exit.UNKNOWN, is_applied_unknown=True
    )


def _receipt_missing(order: Order) -> Failure:
    return Failure(
        _("The reference has been used, but its receipt was not found."),
        _(
            "this gateway does not show which transaction has paid under {reference}.",
            reference=repr(order.reference),
        ),
        _("repeat the call at a gateway that has the account's whole history; do not change the reference"),
        "payment.receipt_missing",
        Exit.UNKNOWN,
        is_applied_unknown=True,
    )
