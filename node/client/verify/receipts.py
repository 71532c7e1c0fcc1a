"""The receipt file with its proof, which `coop pay` saves and `coop verify receipt` checks.

The check needs the genesis document whose hash the member pinned, and what the member has proved of the
chain's epochs before (`epochs.py`): no node, no network. What it proves: the validators of the chain
certified a block that holds this transaction with this result.
"""

from pathlib import Path
from typing import Any, Final

import msgspec

from node.client.verify.epochs import EpochChain, Seal, parse_hex, parse_proof
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.common.parsing import BadInput, decode_json, decode_text
from node.common.proof_forms import KNOWN_FORMS
from protocol import crypto
from protocol.chain.block import Header
from protocol.chain.certificate import Certificate
from protocol.chain.receipt import RECEIPT_BYTES_MAX, Receipt
from protocol.chain.transaction import SignedTransaction, decode_signed
from protocol.chain.validators import EpochRecord
from protocol.errors import Code, Rejected
from protocol.light import verify_header, verify_receipt
from protocol.merkle.proof import PAGE_BYTES_MAX, SIBLINGS_BYTES, ListProof, StateProof
from protocol.params import STATE_VALUE_BYTES_MAX, TX_SIGNED_BYTES_MAX

FORMAT: Final = "coop-receipt/1"
BUNDLE_BYTES_MAX: Final = 4 * 1024 * 1024


class Bundle(msgspec.Struct, frozen=True):
    """The file: everything as 0x-hex of canonical bytes."""

    format: str
    genesis_hash: str
    transaction: str
    receipt: str
    header: str
    certificate: str
    proof: list[str]
    seals: list[Seal]
    job: "RunProof | None" = None


class RunProof(msgspec.Struct, frozen=True, omit_defaults=True):
    """What proves the run of a job: a state proof of the record that names the runs of its block."""

    runs: int
    value: str
    page: str
    siblings: list[str]
    form: str | None = None


class Proven(msgspec.Struct, frozen=True):
    """What a bundle proves.

    Args:
        signed: None for the run of a job.
        signers: operators whose signatures stand in the certificate.
    """

    signed: SignedTransaction | None
    receipt: Receipt
    header: Header
    certificate: Certificate
    record: EpochRecord

    @property
    def signers(self) -> tuple[str, ...]:
        """List the operators who signed."""
        return tuple(self.record.validators[i].operator for i in self.certificate.signer_indexes())


def check_form_known(form: object) -> None:
    """Refuse a state proof that a later release made. One of an earlier release names no form.

    Raises:
        Failure: chain.proof_form.
    """
    if form is not None and form not in KNOWN_FORMS:
        from node.common.error_catalog import by_slug

        entry = by_slug("chain.proof_form")
        why = entry.why(form=ascii(str(form)[:20])[1:-1])
        raise Failure(entry.what, why, entry.fix, f"E{entry.number} {entry.slug}")


def make_bundle(answer: dict[str, Any], transaction: str) -> Bundle:
    """Make the file out of what `tx_getReceipt` with proof answers; nothing is checked here."""
    return Bundle(
        FORMAT,
        str(answer["genesisHash"]),
        transaction,
        str(answer["receipt"]["raw"]),
        str(answer["header"]),
        str(answer["certificate"]),
        [str(step) for step in answer["proof"]],
        msgspec.convert(answer["seals"], list[Seal]),
        msgspec.convert(answer.get("job"), RunProof | None),
    )


def load_bundle(path: Path) -> Bundle:
    """Read a file of this or another machine.

    Raises:
        OSError: it cannot be read.
        Rejected: as `decode_bundle`.
    """
    with path.open("rb") as file:
        return decode_bundle(file.read(BUNDLE_BYTES_MAX + 1))


def decode_bundle(data: bytes) -> Bundle:
    """Read the content of a file.

    Raises:
        Rejected: TOO_LARGE, MALFORMED.
    """
    if len(data) > BUNDLE_BYTES_MAX:
        raise Rejected(
            Code.TOO_LARGE,
            _("{count} bytes, limit {most}", count=len(data), most=BUNDLE_BYTES_MAX),
        )
    try:
        bundle = decode_json(decode_text(data, "receipt"), Bundle, "receipt")
    except BadInput as fault:
        raise Rejected(
            Code.MALFORMED,
            _("not a coop receipt file: {fault}", fault=as_message(fault)),
        ) from None
    if bundle.format != FORMAT:
        raise Rejected(
            Code.MALFORMED,
            _("format {format!r}, but coop reads {other}", format=bundle.format[:32], other=FORMAT),
        )
    return bundle


def verify_bundle(bundle: Bundle, epochs: EpochChain) -> Proven:
    """Check a receipt; proofs of epochs that it brings along are taken into `epochs`.

    *Rules*: 1. the bundle is of this chain. 2. every epoch since genesis was handed over by a final header,
    and none contradicts what is known (`EpochChain.check`). 3. header, certificate and receipt hold
    (`protocol/light.py`; `node/common/journal/job_proof.py` for the run of a job). 4. the receipt is that of
    the transaction, whose signatures hold.

    Raises:
        Rejected: BAD_PROOF, WRONG_CHAIN, or what a part refuses with.
        Failure: the chain is forked, or went back to Raft and the owner has not accepted that.
    """
    genesis_hash = parse_hex(bundle.genesis_hash, 32)
    if genesis_hash != epochs.genesis_hash:
        raise Rejected(
            Code.WRONG_CHAIN,
            _("the receipt is from a different chain from the one you are connected to"),
        )
    epochs.follow(bundle.seals)
    final = parse_proof(bundle.header, bundle.certificate)
    trust, header, certificate = epochs.check(final), final.header, final.certificate
    proof = ListProof.from_value(tuple(parse_hex(step, 32) for step in bundle.proof))
    raw = parse_hex(bundle.receipt, RECEIPT_BYTES_MAX)
    if bundle.job is not None:
        verify_header(trust, header, certificate)
        run = _verify_run(header, bundle.job, raw, proof)
        return Proven(None, run, header, certificate, trust.record)
    receipt = verify_receipt(trust, header, certificate, raw, proof)
    signed = decode_signed(parse_hex(bundle.transaction, TX_SIGNED_BYTES_MAX), trust.genesis_hash)
    if signed.id != receipt.tx_id:
        raise Rejected(Code.BAD_PROOF, _("the receipt belongs to another transaction"))
    if not all(crypto.verify_many(signed.signature_checks())):
        raise Rejected(Code.BAD_SIG, _("a signature on the transaction is not valid"))
    return Proven(signed, receipt, header, certificate, trust.record)


def _verify_run(header: Header, given: RunProof, receipt: bytes, path: ListProof) -> Receipt:
    from node.common.journal.job_proof import JobProof, verify_run

    check_form_known(given.form)
    page = parse_hex(given.page, PAGE_BYTES_MAX)
    siblings = tuple(parse_hex(level, SIBLINGS_BYTES) for level in given.siblings)
    proof = JobProof(parse_hex(given.value, STATE_VALUE_BYTES_MAX), StateProof.from_value((page, siblings)))
    return verify_run(header, proof, receipt, given.runs, path)
