"""Send a signed transaction at most once: save it in the outbox, send it, and verify its receipt.

When the outcome is unknown the transaction stays in the outbox, and only the same bytes are sent again.
"""

import time
from collections.abc import Iterator
from typing import Any

from node.client.context import Context
from node.client.errors import OutcomeUnknown, Refused, label_of_refusal, refusals
from node.client.json_values import from_hex, to_hex
from node.client.outbox import Record, TxStatus, Unanswered
from node.client.profile import Profile
from node.client.receipt import Receipt
from node.client.rpc import WRONG_KEY, RpcClient
from node.client.simulation import check_success
from node.client.transactions import send
from node.common.errors import OperationError
from node.common.failure import Failure, failure_of_error, slug_of
from node.common.i18n.message import _
from protocol.chain.receipt import decode_receipt
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.types import Address


def list_duplicates(
    context: Context, sender: Address, actors: tuple[Address, ...], calls: tuple[Value, ...]
) -> Iterator[tuple[Unanswered, TxStatus]]:
    """List the identical transactions in the outbox that are pending or committed, and remove the others."""
    for entry in context.outbox.load(sender):
        if entry.record.is_told or not entry.is_like(actors, calls, context.command):
            continue
        status = entry.fetch_status(context.rpc)
        if status in (TxStatus.EXPIRED, TxStatus.FAILED):
            context.outbox.remove(entry.signed.id)
        else:
            yield entry, status


def send_once(context: Context, signed: SignedTransaction, sender: Address, key: str, height: int) -> Receipt:
    """Save a transaction in the outbox, send it, and verify its receipt.

    Args:
        key: The name of the sender's key in the profile; empty if it has none.
        height: A height that the chain had reached before the transaction was signed.

    Raises:
        Refused: the gateway has refused it, or it has failed.
        OutcomeUnknown: it may have taken effect.
    """
    if (entry := context.outbox.find(signed.id)) is not None:
        return resend(context, entry)
    account = context.profile.format_address(sender)
    entry = Unanswered(signed, Record(to_hex(signed.raw), key, account, context.command, height, time.time()))
    context.outbox.save(entry)
    context.observer.on_sending(entry.ref)
    try:
        answer = _send_first(context.rpc, signed)
    except Failure as failure:
        if failure.is_applied_unknown:
            raise unknown_outcome(context.profile, failure, entry) from None
        context.outbox.remove(signed.id)
        raise
    return _settle(context, entry, answer)


def _send_first(rpc: RpcClient, signed: SignedTransaction) -> dict[str, Any]:
    with refusals():
        try:
            return send(rpc, signed)
        except Failure as failure:
            raise failure.if_first or failure from None


def resend(context: Context, entry: Unanswered) -> Receipt:
    """Send a transaction of the outbox again, and finish it if the gateway knows its outcome.

    Raises:
        Refused: it has failed, or was never executed and never will be.
        OutcomeUnknown: it may have taken effect.
    """
    try:
        answer = entry.send_again(context.rpc)
    except Failure as failure:
        if not failure.is_final:
            raise unknown_outcome(context.profile, failure, entry) from None
        context.outbox.remove(entry.signed.id)
        expired = Failure(
            _("The transaction was not processed, and never will be."),
            _("{ref} expired before it was included in a block.", ref=entry.ref),
            _("run the command again if you still want it"),
            label_of_refusal("tx.expired"),
        )
        raise Refused(expired if slug_of(failure) == "tx.expired" else failure) from None
    return _settle(context, entry, answer)


def unknown_outcome(profile: Profile, failure: Failure, entry: Unanswered) -> OutcomeUnknown:
    """Return the error for a transaction that may still take effect, with the only safe remedy."""
    if not profile.is_persistent:
        return OutcomeUnknown(failure, entry.signed.id, failure.do)
    do = _("do not sign it again; to resend the same transaction, run: ") + f"coop tx resend {entry.ref}"
    return OutcomeUnknown(failure, entry.signed.id, do)


def _settle(context: Context, entry: Unanswered, answer: dict[str, Any]) -> Receipt:
    """Verify and save the receipt that a gateway has returned, and take its transaction out of the outbox."""
    if answer["ok"] and context.verifies:
        receipt = _verify(context, entry, answer)
    else:
        receipt = Receipt(decode_receipt(from_hex(answer["raw"])), json=answer)
    context.outbox.remove(entry.signed.id)
    check_success(context, receipt.stored, entry.signed.tx.nonce_holder)
    return receipt


def _verify(context: Context, entry: Unanswered, answer: dict[str, Any]) -> Receipt:
    from node.client.proofs import fetch_receipt

    try:
        receipt = fetch_receipt(context, entry.signed.id, entry.record.transaction, context.profile.epochs())
    except (Failure, OperationError) as error:
        context.observer.on_unverified(entry.ref, answer["height"])
        failure = error if isinstance(error, Failure) else failure_of_error(error)
        if slug_of(failure) == WRONG_KEY:  # The transaction has replaced this key, which reads nothing now.
            context.outbox.remove(entry.signed.id)
        elif failure.label.startswith("member."):  # The profile has something to accept or to repair.
            context.outbox.mark_told(entry)
        else:
            raise unknown_outcome(context.profile, failure, entry) from None
        failure.is_applied_unknown = True
        raise failure from None
    receipt.json = answer
    return receipt
