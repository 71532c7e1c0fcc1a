"""The one place that decides what has become of a signed transaction.

A gateway cannot know whether the same bytes were sent before, and its node may be behind or cut off. So the
reason for which the daemon refuses a copy decides nothing, and no clock does. Only committed blocks do.

Rules:
    1. A transaction that is in a block has its receipt.
    2. One that no node could admit, whatever its state, is refused for good.
    3. So is one that can follow no block after the head, if this node has every block that could hold it.
    4. Every other outcome is unknown.

*Source*: docs/developers/json-rpc.md#submit-a-transaction-safely.
"""

from typing import Final

from node.client.json_values import to_hex
from node.common.rpc_errors import RpcFailure, Standing, failure_of
from node.gateway.service import Call
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import UNORDERED, SignedTransaction, decode_signed
from protocol.contracts import auth
from protocol.errors import Code, Rejected
from protocol.params import EXPIRY_SECONDS_MAX, EXPIRY_UNORDERED_SECONDS_MAX
from protocol.types import Seconds
from protocol.vm.view import View

_OF_THE_BYTES: Final = ("tx.bad_signature", "tx.wrong_chain")


def decide(call: Call, raw: bytes, refusal: RpcFailure, *, is_relayed: bool) -> Receipt:
    """Return the receipt of a transaction that was refused here, or that did not commit in time.

    Args:
        is_relayed: this copy may have reached the mempool.

    Raises:
        RpcFailure: with the standing of the transaction.
    """
    try:
        signed = decode_signed(raw, call.facts.genesis_hash)
    except Rejected as rejected:
        raise refuse_bytes(rejected) from None
    is_final = False
    try:
        # The end first: what is not found afterwards was in no block up to it.
        end = _find_end(call, signed)
        with call.sound() as chain:
            found = chain.find(signed.id)
            committed = found and not found.is_job and chain.transactions(found.header)[found.index]
        if found and committed:
            if _shares_signature(signed, decode_signed(committed, call.facts.genesis_hash)):
                return decode_receipt(found.receipt)
        elif end is not None and _has_its_blocks(call, signed):
            refusal, is_final = failure_of(end), True
        elif refusal.entry.slug in _OF_THE_BYTES:
            is_final = True
        elif end is not None:
            refusal = RpcFailure("tx.history_missing", height=call.store.base())
    except RpcFailure as damage:
        refusal = damage
    refusal.params.setdefault("id", to_hex(signed.id))
    refusal.standing = Standing(is_final, is_relayed or call.service.recall(signed.id) is not None)
    raise refusal


def refuse_bytes(rejected: Rejected) -> RpcFailure:
    """Return the refusal of bytes that are no signed transaction."""
    refusal = failure_of(rejected)
    refusal.standing = Standing(is_final=True, is_relayed=False)
    return refusal


def has_expired_unexecuted(call: Call, signed: SignedTransaction) -> bool:
    """Return whether the blocks show that a transaction has expired without being executed."""
    end = _find_end(call, signed)
    if end is None or end.code != Code.EXPIRED:
        return False
    with call.sound() as chain:
        return chain.find(signed.id) is None and _has_its_blocks(call, signed)


def _find_end(call: Call, signed: SignedTransaction) -> Rejected | None:
    """Return why no further block can hold a transaction: its expiry has passed, or its sequence is used."""
    tx = signed.tx
    try:
        auth.check_expiry(Seconds(call.store.head().time_ms // 1_000), tx.lane, tx.valid_until)
        with call.store.view() as state:
            view = View(state)
            if (row := auth.ACCOUNT.peek(view, auth.ACCOUNT.key(tx.nonce_holder))) is not None:
                auth.check_nonce(view, row, tx.lane, tx.sequence, tx.valid_until, signed.id)
    except Rejected as rejected:
        if rejected.code in (Code.EXPIRED, Code.NONCE_USED):
            return rejected
    return None


def _has_its_blocks(call: Call, signed: SignedTransaction) -> bool:
    """Return whether a transaction's expiry was too far ahead for every block that this node lacks."""
    base, tx = call.store.base(), signed.tx
    life = EXPIRY_UNORDERED_SECONDS_MAX if tx.lane == UNORDERED else EXPIRY_SECONDS_MAX
    return not base or call.time_ms_of(base) // 1_000 + life < tx.valid_until


def _shares_signature(copy: SignedTransaction, committed: SignedTransaction) -> bool:
    """Return whether the caller holds the signed transaction. A mere body can be guessed."""
    return any(one in committed.signatures for one in copy.signatures)
