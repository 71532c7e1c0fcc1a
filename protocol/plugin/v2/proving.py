"""What a module can know of another chain: that a header is final there, and what its state holds.

A module keeps two digests of the other chain, of its genesis and of the record of its epoch. Whoever brings a
header brings that record too, since one with a hundred validators fits into no table.
"""

from typing import Annotated, Final, TypeAlias

from protocol import codec
from protocol.chain.block import HEADER_BYTES_MAX, Header, decode_header
from protocol.chain.certificate import CERTIFICATE_BYTES_MAX, decode_certificate
from protocol.chain.restart import check_restart, is_subset_restart
from protocol.chain.validators import EpochRecord, read_epoch
from protocol.errors import Rejected
from protocol.light import Trust, verify_header
from protocol.merkle.proof import StateProof, verify_state
from protocol.params import ARGUMENT_BYTES_MAX
from protocol.types import Hash32
from protocol.vm import gas
from protocol.vm.kinds import SECONDS, Data
from protocol.vm.records import Record
from protocol.vm.view import View

PROOF_GAS: Final = 400
PROOF_BYTES_PER_GAS: Final = 4

EntryProof: TypeAlias = Annotated[
    bytes, Data("proof", 0, ARGUMENT_BYTES_MAX), "page and siblings, as one canonical array"
]


class SignedHeader(Record):
    """A header of another chain, its certificate and the record of its epoch, each encoded."""

    header: Annotated[bytes, Data("header", 0, HEADER_BYTES_MAX)]
    certificate: Annotated[bytes, Data("certificate", 0, CERTIFICATE_BYTES_MAX)]
    validators: Annotated[bytes, Data("epoch record", 0, ARGUMENT_BYTES_MAX)]


class FinalHeader(Record):
    """What a header that a quorum has signed says. Epochs are digests of records, and differ at a seal."""

    height: int
    time: int
    id: bytes
    state_root: bytes
    epoch: bytes
    next_epoch: bytes


def check_header(view: View, chain: bytes, epoch: bytes, signed: SignedHeader) -> FinalHeader | None:
    """Return a header of a chain that a quorum of an epoch has signed, or None."""
    try:
        header, _ = _verify(view, chain, signed)
    except Rejected:
        return None
    if header.epoch_hash != epoch:
        return None
    time = min(header.time_ms // 1_000, SECONDS.high)
    return FinalHeader(
        header.height, time, header.compute_id(), header.state_root, header.epoch_hash, header.next_epoch_hash
    )


def check_restarted(view: View, chain: bytes, epoch: bytes, last: SignedHeader, later: SignedHeader) -> bool:
    """Return whether some validators of an epoch have gone on alone above one of its headers.

    Only a subset restart is proof of that. Anybody could sign blocks under a record that names new keys.
    """
    try:
        (header, previous), (_, record) = _verify(view, chain, last), _verify(view, chain, later)
        check_restart(header, previous, record)
    except Rejected:
        return False
    return header.epoch_hash == epoch and is_subset_restart(header, record)


def check_entry(view: View, root: bytes, key: bytes, value: bytes | None, proof: bytes) -> bool:
    """Return whether the state under a root holds exactly a value at a key; None: nothing."""
    view.charge(PROOF_GAS + len(proof) // PROOF_BYTES_PER_GAS)
    try:
        return verify_state(root, key, value, StateProof.from_value(codec.decode(proof, ARGUMENT_BYTES_MAX)))
    except Rejected:
        return False


def _verify(view: View, chain: bytes, signed: SignedHeader) -> tuple[Header, EpochRecord]:
    view.charge(PROOF_GAS + (len(signed.certificate) + len(signed.validators)) // PROOF_BYTES_PER_GAS)
    header, certificate = decode_header(signed.header), decode_certificate(signed.certificate)
    record = read_epoch(codec.decode(signed.validators, ARGUMENT_BYTES_MAX))
    view.charge(gas.SIGNATURE * len(certificate.signatures))
    verify_header(Trust(Hash32(chain), record), header, certificate)
    return header, record
