"""Fetch receipts and epochs with their proofs, verify them on this machine, and save what is verified."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

import msgspec

from node.client.context import Context
from node.client.profile import Profile
from node.client.receipt import Receipt
from node.client.rpc import RpcClient
from node.client.verify.epochs import EpochChain, Seal, parse_proof
from node.client.verify.fork import Fork
from node.client.verify.receipts import Bundle, Proven, load_bundle, make_bundle, verify_bundle
from node.common.failure import failure_of_rejection
from node.common.i18n.message import _
from protocol.errors import Code, Rejected
from protocol.types import TxId

EPOCHS_PAGE: Final = 30


@contextmanager
def verifying(context: Context) -> Iterator[None]:
    """Save the evidence of a fork, and raise a proof that does not hold as a `Failure`."""
    try:
        yield
    except Fork as fork:
        context.profile.save_evidence(fork.evidence)
        raise
    except Rejected as rejected:
        raise failure_of_rejection(rejected, context.language) from None


def fetch_receipt(
    context: Context, tx_id: TxId, raw: str, epochs: EpochChain, *, accept_raft: bool = False
) -> Receipt:
    """Fetch a receipt with its proof, verify it, and save it.

    Args:
        raw: The signed transaction as 0x-hex; empty for the run of a job.

    Raises:
        Failure: the proof does not hold.
    """
    answer = context.rpc.call("tx_getReceipt", id="0x" + tx_id.hex(), prove=True)
    bundle = make_bundle(answer, raw)
    with verifying(context):
        proven = verify(context.profile, bundle, epochs, accept_raft=accept_raft)
        if proven.receipt.tx_id != tx_id:
            raise Rejected(Code.BAD_PROOF, _("the receipt belongs to another transaction"))
    return Receipt(proven.receipt, proven, context.profile.save_receipt(tx_id, bundle), answer["receipt"])


def verify(profile: Profile, bundle: Bundle, epochs: EpochChain, *, accept_raft: bool = False) -> Proven:
    """Verify a receipt against what is known of the chain, and save what it adds to that."""
    if accept_raft:
        epochs.follow(bundle.seals)
        epochs.accept_raft()
    proven = verify_bundle(bundle, epochs)
    profile.save_epochs(epochs)
    return proven


def fetch_epochs(rpc: RpcClient, epochs: EpochChain, *, from_genesis: bool = False) -> None:
    """Follow the epochs that a node knows, starting with the last one that was verified before.

    Args:
        from_genesis: start with the first instead, since a restart may have replaced any of them.
    """
    number: int | None = 1 if from_genesis else max(1, len(epochs.records) - 1)
    while number is not None:
        page = rpc.call("chain_getEpochs", first=number, limit=EPOCHS_PAGE)
        seals = msgspec.convert(page["seals"], list[Seal])
        epochs.follow(seals, number)
        number = page["next"] if seals else None


def list_lost_receipts(profile: Profile, epochs: EpochChain) -> list[Path]:
    """List the saved receipts whose blocks an accepted restart gave up."""
    lost = []
    for file in profile.list_receipts():
        with suppress(OSError, Rejected):  # An unreadable receipt must not block the restart's acceptance.
            bundle = load_bundle(file)
            header = parse_proof(bundle.header, bundle.certificate).header
            if header.genesis_hash == epochs.genesis_hash and epochs.is_lost(header):
                lost.append(file)
    return lost
