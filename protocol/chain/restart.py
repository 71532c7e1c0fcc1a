"""The manual restart of a chain that has lost its quorum for good: the recovery of last resort.

No certificate can end an epoch of which a quorum is gone. The board ratifies a restart instead: from a
certified block on, the validators that the record names certify. In place of a decision the record has a mark
that names this block, and every later header carries the record's hash.

A restart proves nothing to a stranger, and anybody can write one. Each node is told its hash by its operator,
and each client by its owner (`light.py`). Whether the board signed is judged by the shell, which has the
state.

Releases up to 0.2 wrote a *subset restart*. It has a mark of its own, can only drop validators, and does not
touch the state.

*Source*: docs/internals/restarts.md.
"""

from dataclasses import dataclass

from protocol import codec, crypto, p256
from protocol.chain.block import HEADER_BYTES_MAX, Header, decode_header
from protocol.chain.certificate import CERTIFICATE_BYTES_MAX, Certificate, read_certificate
from protocol.chain.validators import (
    EPOCH_BYTES_MAX,
    EngineKind,
    EpochRecord,
    Validator,
    order_validators,
    read_epoch,
)
from protocol.codec import Reader, Value
from protocol.crypto import Domain
from protocol.errors import Code, Rejected
from protocol.params import POLICY_LEAVES_MAX
from protocol.types import Address, BlockId, EpochNumber, Hash32, Height, PublicKey, Signature

RESTART_BYTES_MAX = HEADER_BYTES_MAX + CERTIFICATE_BYTES_MAX + EPOCH_BYTES_MAX + 24 * 1024
SKIP_MAX = 250_000
"""The numbers that a restart may skip. A payment reference has room for forty such restarts."""
_SKIP_BYTES = 4


@dataclass(frozen=True, slots=True)
class Restart:
    """A restart with what ratifies it.

    Args:
        header: of the newest certified block.
        record: of the epoch that begins above it.
        council: account that ratifies it.
        policy: first policy of that account; a later one stands in the state, and counts instead.
        signatures: by keys of the council, each with its key.
    """

    header: Header
    certificate: Certificate
    record: EpochRecord
    council: Address
    policy: Value
    signatures: tuple[tuple[PublicKey, Signature], ...] = ()

    def encode(self) -> bytes:
        """Encode the restart."""
        return codec.encode(
            (
                self.header.encode(),
                self.certificate.to_value(),
                self.record.to_value(),
                self.council,
                self.policy,
                self.signatures,
            )
        )

    def compute_digest(self) -> Hash32:
        """Compute what the council signs; the hash of the record covers the block and its state."""
        return crypto.digest(Domain.RATIFICATION, self.header.genesis_hash, self.record.compute_hash())


def make_restart(
    header: Header, engine: EngineKind, validators: tuple[Validator, ...], skip: int
) -> EpochRecord:
    """Make the record of an epoch that begins above a header. Above a seal, it replaces the one named there.

    Args:
        skip: how far its first block advances the counters (`restart_block.py`).
    """
    assert 0 <= skip <= SKIP_MAX
    return EpochRecord(
        EpochNumber(header.epoch + 1),
        engine,
        Height(header.height + 1),
        order_validators(validators),
        header.epoch_hash,
        _compute_mark(header.genesis_hash, header.compute_id(), skip),
    )


def make_record(
    header: Header, record: EpochRecord, engine: EngineKind, operators: tuple[str, ...]
) -> EpochRecord:
    """Make the record of a subset restart, in which only these operators of the present epoch go on."""
    return EpochRecord(
        EpochNumber(record.number + 1),
        engine,
        Height(header.height + 1),
        tuple([validator for validator in record.validators if validator.operator in operators]),
        record.compute_hash(),
        _compute_subset_mark(header),
    )


def _compute_mark(genesis_hash: Hash32, block_id: BlockId, skip: int) -> Hash32:
    """The mark ends with the skip, so that the record keeps its format and every node can read it there."""
    ending = skip.to_bytes(_SKIP_BYTES, "big")
    return Hash32(crypto.digest(Domain.RESTART_MARK, genesis_hash, block_id, ending)[:-_SKIP_BYTES] + ending)


def _compute_subset_mark(header: Header) -> Hash32:
    content = codec.encode((header.height, header.compute_id(), header.state_root))
    return crypto.digest(Domain.RESTART, header.genesis_hash, content)


def find_skip(genesis_hash: Hash32, block_id: BlockId, record: EpochRecord) -> int | None:
    """Return the numbers that a restart above a block skips; None for a subset restart or any other epoch."""
    skip = int.from_bytes(record.decided_by[-_SKIP_BYTES:], "big")
    is_marked = skip <= SKIP_MAX and record.decided_by == _compute_mark(genesis_hash, block_id, skip)
    return skip if is_marked else None


def is_subset_restart(header: Header, record: EpochRecord) -> bool:
    """Return whether a record restarts the chain above a header in the form of the earlier releases."""
    return record.decided_by == _compute_subset_mark(header)


def is_restart(header: Header, record: EpochRecord) -> bool:
    """Return whether a record restarts the chain above a header."""
    skip = find_skip(header.genesis_hash, header.compute_id(), record)
    return skip is not None or is_subset_restart(header, record)


def check_restart(header: Header, previous: EpochRecord, record: EpochRecord) -> None:
    """Check that a record may restart the chain above a header that `previous` certifies.

    *Rules*: 1. it bears the mark of this header. 2. the header is of the previous epoch. 3. it follows the
    previous record, right above the header. 4. no operator or node has two votes. 5. a subset restart stands
    on no seal, and has no validator that the previous record has not.

    Raises:
        Rejected: `BAD_PROOF`.
    """
    if not is_restart(header, record):
        raise _refusal("the record names another block")
    if header.epoch != previous.number:
        raise _refusal("the block is of another epoch")
    follows = record.number, record.first_height, record.previous_hash
    if follows != (previous.number + 1, header.height + 1, previous.compute_hash()):
        raise _refusal(f"record {record.number} does not follow record {previous.number}")
    validators = record.validators
    if is_subset_restart(header, record):
        if header.is_seal or any(validator not in previous.validators for validator in validators):
            raise _refusal("a record of this form can neither stand on a seal nor name a new validator")
    elif (
        not len({v.operator for v in validators}) == len({v.node_key for v in validators}) == len(validators)
    ):
        raise _refusal("an operator or a node is named twice")


def check_signatures(restart: Restart) -> None:
    """Check that every signature holds and no key stands twice; whose keys they are is not known here.

    Raises:
        Rejected: `BAD_PROOF`.
    """
    digest, keys = restart.compute_digest(), [key for key, _ in restart.signatures]
    if len(set(keys)) != len(keys):
        raise _refusal("a key signed twice")
    for key, signature in restart.signatures:
        if not crypto.verify_request(key, digest, signature):
            raise _refusal(f"the signature of key {key.hex()[:16]} does not hold")


def decode_restart(data: bytes) -> Restart:
    """Decode a restart; nothing is verified.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    fields = Reader(codec.decode(data, RESTART_BYTES_MAX), "restart", 6)
    return Restart(
        decode_header(fields.data_up_to(HEADER_BYTES_MAX)),
        read_certificate(fields.any()),
        read_epoch(fields.any()),
        Address(fields.data(20)),
        fields.any(),
        fields.records(POLICY_LEAVES_MAX, _read_signature),
    )


def _read_signature(value: Value) -> tuple[PublicKey, Signature]:
    fields = Reader(value, "signature of a restart", 2)
    return PublicKey(fields.data(33)), Signature(fields.data_up_to(p256.PASSKEY_BYTES_MAX))


def _refusal(detail: str) -> Rejected:
    return Rejected(Code.BAD_PROOF, f"restart: {detail}")
