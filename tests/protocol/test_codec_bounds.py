"""Decoding costs what a valid record of the kind could cost: counted in values and in memory."""

import tracemalloc
from dataclasses import replace
from functools import partial
from random import Random

import msgpack
import pytest

from node.daemon.net import wire
from protocol import codec
from protocol.chain.block import BLOCK_VALUES_MAX, decode_bare, decode_header
from protocol.chain.certificate import CERTIFICATE_VALUES_MAX, Certificate, VoteKind, decode_certificate
from protocol.chain.claim import Claim
from protocol.chain.evidence import Evidence, EvidenceKind, decode_evidence
from protocol.chain.transaction import decode_signed, decode_transaction
from protocol.consensus.election import Election
from protocol.consensus.messages import (
    BUNDLE_VOTES_EACH,
    BUNDLE_VOTES_MAX,
    MESSAGE_VALUES_MAX,
    Proposal,
    VoteBundle,
    decode_message,
    encode_message,
    list_signature_checks,
    statement_of,
)
from protocol.consensus.polka import Polka
from protocol.errors import Code, Rejected
from protocol.merkle.salts import AFTER_ALL_KEYS, PLAIN_PLUGINS_MAX, Salting
from protocol.params import BLOCK_EVIDENCE_MAX, BLOCK_TXS_MAX, DECODE_LIST_ITEMS_MAX, VALIDATORS_MAX
from protocol.sync import snapshot
from protocol.sync.messages import RANGE_BLOCKS_MAX, SYNC_VALUES_MAX, Blocks, decode_sync, encode_sync
from protocol.sync.snapshot_messages import (
    EPOCHS_A_PAGE_MAX,
    SNAPSHOT_VALUES_MAX,
    Epochs,
    decode_snapshot_message,
    encode_snapshot_message,
)
from tests.protocol.consensus.play import Play

HASH = bytes(32)
consensus = partial(decode_message, decode_block=decode_bare)


def measure_refusal(decode, data):
    """Return the most bytes that were held until data was refused."""
    tracemalloc.start()
    try:
        with pytest.raises(Rejected):
            decode(data)
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize(
    ("decode", "head"),
    [
        (consensus, (1, 1)),
        (decode_sync, (3, 4)),
        (decode_snapshot_message, (1, 4)),
        (decode_bare, ()),
        (snapshot.decode_manifest, ()),
        (lambda data: snapshot.check_chunk(data, b"", HASH, 12), ()),
        (wire.decode_batch, ()),
        (wire.decode_outline, ()),
        (wire.decode_txs, ()),
    ],
)
def test_tiny_values_in_masses_are_not_built(decode, head):
    data = codec.encode((*head, ((0,) * 60_000,) * 8))
    assert measure_refusal(decode, data) < 2 * len(data)


@pytest.mark.parametrize("arrays", [codec.SMALL_BYTES // 3, codec.SMALL_BYTES // 3 + 1, 1_000])
@pytest.mark.parametrize(
    "decode",
    [
        partial(decode_signed, genesis_hash=HASH),
        decode_transaction,
        decode_header,
        decode_certificate,
        decode_evidence,
    ],
)
def test_no_room_is_reserved_for_values_that_never_come(decode, arrays):
    for length in (0xFFFF, 3 * arrays):
        assert measure_refusal(decode, (b"\xdc" + length.to_bytes(2)) * arrays) < 1 << 20


@pytest.mark.parametrize(
    ("decode", "version", "short"), [(consensus, 1, 2), (decode_sync, 3, 1), (decode_snapshot_message, 1, 1)]
)
def test_version_and_kind_are_read_before_the_rest(decode, version, short):
    for head in ((version + 1, 1), (version, 99), (version, short)):
        assert measure_refusal(decode, codec.encode((*head, bytes(1 << 20)))) < 1 << 16


def test_the_fullest_record_of_each_kind_has_as_many_values_as_it_may():
    play = Play()
    block, vote, record = play.make_block(), play.vote(0, VoteKind.PREVOTE, 0, HASH), play.plan.records[0]
    signed = ((1 << VALIDATORS_MAX) - 1, (bytes(64),) * VALIDATORS_MAX)
    proof = Certificate(0, VoteKind.PREVOTE, 1, 0, HASH, *signed)
    election = Election(Claim(0, 1, 1, 0, 0, None, False), *signed)
    proposal = Proposal(0, 1, 1, 0, 0, block, election, polka=Polka(proof, None))
    deed = Evidence(EvidenceKind.DUPLICATE_PROPOSAL, 0, 1, bytes(33), statement_of(vote), statement_of(vote))
    header, _, *rest = codec.decode_own(
        replace(block, evidence=(deed,) * BLOCK_EVIDENCE_MAX, last_certificate=proof).encode()
    )
    seal = snapshot.Seal(
        block.header, proof, replace(record, validators=record.validators[:1] * VALIDATORS_MAX)
    )
    chunks = (snapshot.ChunkEntry(4, HASH, 1),) * snapshot.CHUNKS_MAX
    lightest = ((b"", b""),) * (snapshot.CHUNK_WEIGHT_MAX // snapshot.ROW_WEIGHT)
    salting = Salting(HASH, AFTER_ALL_KEYS, (0xFFFF,) * PLAIN_PLUGINS_MAX)
    for data, values_max in (
        (proof.encode(), CERTIFICATE_VALUES_MAX),
        (codec.encode((header, (b"tx",) * BLOCK_TXS_MAX, *rest)), BLOCK_VALUES_MAX),
        (encode_message(VoteBundle(0, 1, (vote,) * BUNDLE_VOTES_MAX, proposal)), MESSAGE_VALUES_MAX),
        (encode_sync(Blocks(((b"", b""),) * RANGE_BLOCKS_MAX)), SYNC_VALUES_MAX),
        (encode_snapshot_message(Epochs(1, (seal,) * EPOCHS_A_PAGE_MAX)), SNAPSHOT_VALUES_MAX),
        (
            snapshot.Manifest(HASH, 1, HASH, HASH, 0, 0, chunks, salting).encode(),
            snapshot.MANIFEST_VALUES_MAX,
        ),
        (codec.encode(lightest), snapshot.CHUNK_VALUES_MAX),
    ):
        assert codec.decode(data, len(data), values_max) == codec.decode_own(data)
        with pytest.raises(Rejected, match=f"more than {values_max - 1} values"):
            codec.decode(data, len(data), values_max - 1)


def test_a_bundle_has_the_votes_of_two_rounds_at_most():
    play = Play()
    votes = (play.vote(0, VoteKind.PREVOTE, 0, None),) * BUNDLE_VOTES_EACH * len(play.nodes)
    assert len(list_signature_checks(VoteBundle(0, 1, votes), play.plan.records[0], HASH)) == len(votes)
    with pytest.raises(Rejected, match="more votes"):
        list_signature_checks(VoteBundle(0, 1, (*votes, votes[0])), play.plan.records[0], HASH)


def test_a_fault_has_the_name_that_stored_receipts_quote(draws=5_000):
    """That is the name which `unpackb` gives it when nothing stands before it."""
    chance = Random(1)
    parts = [
        b"\x91" * 1_023,
        b"\xdc\x02\x00",
        bytes(510),
        b"\xdd\0\1\0\1",
        b"\xa1\xff",
        b"\xc7\0\1",
        b"\xc7\0\xff",
        b"\xde\0\0",
    ]
    parts += [bytes((head,)) for head in (0, 1, 0x80, 0x81, 0x90, 0x91, 0x92, 0x9F)]
    for _ in range(draws):
        data = b"".join(
            chance.choice(parts) if chance.random() < 0.8 else bytes((chance.randrange(0xC0, 0xE0),))
            for _ in range(chance.randrange(7))
        )
        try:
            msgpack.unpackb(
                data,
                use_list=False,
                object_pairs_hook=codec._refuse_map,
                ext_hook=codec._refuse_ext,
                max_array_len=DECODE_LIST_ITEMS_MAX,
                max_map_len=0,
                max_ext_len=0,
            )
        except Exception as fault:
            name = f"not canonical MessagePack: {type(fault).__name__}"
            with pytest.raises(Rejected) as refused:
                codec.decode(data, len(data))
            assert (refused.value.code, refused.value.detail) == (
                Code.MALFORMED,
                getattr(fault, "detail", name),
            ), data[-20:]
        else:
            codec._walk(data, codec.INT_MAX)


@pytest.mark.parametrize("error", [MemoryError, RecursionError, SystemError])
@pytest.mark.parametrize(
    "decode",
    [codec.decode_own, partial(codec.decode, size_bytes_max=9), partial(codec._walk, values_max=9)],
)
def test_a_failure_of_the_machine_is_no_verdict_on_the_data(monkeypatch, decode, error):
    def fail(*_, **__):
        raise error

    class Unpacker(msgpack.Unpacker):
        unpack = fail

    monkeypatch.setattr(msgpack, "unpackb", fail)
    if getattr(decode, "func", None) is codec._walk:
        monkeypatch.setattr(msgpack, "Unpacker", Unpacker)
    with pytest.raises(error):
        decode(codec.encode((1, 2)))
