"""Signatures of browsers hold as they were made, in no other form, and only where version 2 of auth runs."""

import json
import time
from hashlib import sha256
from pathlib import Path

import pytest

from node.devtools.localnet import demo_genesis
from node.devtools.localnet.demo_genesis import demo_address
from protocol import crypto
from protocol.chain.receipt import decode_receipt
from protocol.chain.transaction import Transaction, TxSignature, assemble, decode_signed
from protocol.contracts.policies import address_of_key
from protocol.errors import Code, Rejected
from protocol.p256 import ORDER, PASSKEY_BYTES_MAX, PASSKEY_BYTES_MIN
from protocol.transition import BlockContext, apply_genesis, execute_block, rules_of
from tests.node.small_chain import SmallChain, make_operators
from tests.protocol.browser_keys import DEVICE, PASSKEY
from tests.protocol.calls import make_call
from tests.protocol.test_crypto import wycheproof

DIGEST = sha256(b"sample").digest()
RECORDED = json.loads((Path(__file__).parents[1] / "vectors/browsers/chromium.json").read_text())


@pytest.mark.parametrize("case", RECORDED, ids=lambda case: case["key"][:8])
def test_what_chromium_signed_holds_and_no_byte_of_it_can_change(case):
    parts = [bytes.fromhex(case[name][2:]) for name in ("key", "digest", "signature")]
    assert crypto.verify_many([parts]) == [True]
    assert not crypto.verify(*parts), "no validator signs so"
    for which, part in enumerate(parts):
        flipped = [part[:at] + bytes([part[at] ^ 1]) + part[at + 1 :] for at in range(len(part))]
        for changed in (*flipped, b"", part[:-1], part + b"\0"):
            assert not crypto.verify_any(*parts[:which], changed, *parts[which + 1 :])


def test_the_example_of_rfc_6979_holds_in_its_lower_half_alone():
    key = bytes.fromhex("1360FED4BA255A9D31C961EB74C6356D68C049B8923B61FA6CE669622E60F29FB6")
    r = bytes.fromhex("EFD48B2AACB6A8FD1140DD9CD45E81D69D2C877B56AAF991C34D0EA84EAF3716")
    s = 0xF7CB1C942D657C41D436C7A1B6E29F65F3E900DBB9AFF4064DC4AB2F843ACDA8
    halves = [crypto.verify_any(key, DIGEST, r + one.to_bytes(32, "big")) for one in (ORDER - s, s, 0, ORDER)]
    assert halves == [True, False, False, False]


def test_no_key_is_taken_for_one_of_another_kind():
    keys = [bytes([first << 4 | DEVICE.public_key[0] & 15]) + DEVICE.public_key[1:] for first in range(16)]
    for signer in (DEVICE, PASSKEY):
        assert [key for key in keys if crypto.verify_any(key, DIGEST, signer.sign(DIGEST))] == [
            signer.public_key
        ]
    assert len(set(map(address_of_key, keys))) == len(keys)


def test_a_passkey_needs_its_person_and_an_assertion():
    holding = [
        flags
        for flags in range(256)
        if crypto.verify_any(PASSKEY.public_key, DIGEST, PASSKEY.sign(DIGEST, flags=flags))
    ]
    assert holding == [flags for flags in range(0x40) if flags & 0x01 and flags & 0x04]
    assert not crypto.verify_any(PASSKEY.public_key, DIGEST, PASSKEY.sign(DIGEST, kind="webauthn.create"))


def is_well_formed(key, scheme, signature):
    tx = Transaction("any", (bytes(20),), 0, 0, 1, 1, 1, 0, ())
    try:
        return bool(
            decode_signed(assemble(tx, DIGEST, (TxSignature(0, key, scheme, signature),)).raw, DIGEST)
        )
    except Rejected as rejected:
        assert rejected.code == Code.MALFORMED
        return False


@pytest.mark.parametrize(
    ("size", "holds"),
    [
        (PASSKEY_BYTES_MIN - 1, False),
        (PASSKEY_BYTES_MIN, True),
        (PASSKEY_BYTES_MAX, True),
        (PASSKEY_BYTES_MAX + 1, False),
    ],
)
def test_the_size_of_a_passkeys_field(size, holds):
    signature = PASSKEY.sign(DIGEST, rest=b"x" * (size - 101))
    assert crypto.verify_any(PASSKEY.public_key, DIGEST, signature) == holds
    assert is_well_formed(PASSKEY.public_key, 2, signature) == holds


def test_the_scheme_is_the_one_that_the_key_names():
    assert [is_well_formed(DEVICE.public_key, scheme, bytes(64)) for scheme in (0, 1, 2, True)] == [
        False,
        True,
        False,
        False,
    ]


def run(chain, signed):
    return decode_receipt(chain.store.receipts(chain.commit(signed).height)[0])


def rotate(chain, who, key):
    return run(chain, chain.act(who, make_call("auth.rotate", demo_address(who), key)))


@pytest.mark.parametrize("key", [DEVICE, PASSKEY])
def test_a_new_chain_takes_them_at_their_price(tmp_path, key):
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000))
    usual = chain.pay("ada", "bo", 1)
    gas = run(chain, usual).gas - len(usual.raw) // 16
    assert rotate(chain, "ada", bytes([0x32]) + bytes(32)).reason.rule == "auth.key_scheme"
    assert rotate(chain, "ada", key.public_key).is_ok
    signed = key.sign_transaction(chain.genesis, chain.pay("ada", "bo", 1).tx)
    receipt = run(chain, signed)
    assert receipt.is_ok and receipt.gas - len(signed.raw) // 16 == gas + 1_500
    chain.store.close()


def test_under_version_1_a_block_with_a_passkey_is_invalid(tmp_path, monkeypatch):
    monkeypatch.setattr(demo_genesis, "NEWEST", ())
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000))
    assert rotate(chain, "bo", bytes([0x32]) + bytes(32)).is_ok, "history with such a key replays"
    assert rotate(chain, "ada", PASSKEY.public_key).is_ok
    signed = PASSKEY.sign_transaction(chain.genesis, chain.pay("ada", "bo", 1).tx)
    head, record = chain.executor.head, chain.executor.record
    context = BlockContext(
        head.height + 1, head.time_ms + 1, DIGEST, record, record.validators[0].consensus_key
    )
    with chain.store.view() as state, pytest.raises(Rejected) as refused:
        execute_block(state, rules_of(chain.genesis), context, (signed,), ())
    assert (refused.value.code, refused.value.retry) == (Code.NOT_YET, True)
    chain.store.close()


def test_no_chain_is_founded_on_a_version_that_is_not_here(tmp_path, monkeypatch):
    monkeypatch.setattr(demo_genesis, "NEWEST", ((2, 99),))
    with pytest.raises(Rejected, match="founding program 0"):
        apply_genesis(demo_genesis.make_genesis(make_operators(1), 1_700_000_000_000))


def test_wycheproof_with_high_s_refused():
    cases = wycheproof("ecdsa_secp256r1_sha256_p1363_test.json")
    verdicts = crypto.verify_many([(bytes([key[0] | 0x10]) + key[1:], *signed) for key, *signed, _ in cases])
    assert verdicts == [valid and int.from_bytes(pair[32:]) <= ORDER // 2 for _, _, pair, valid in cases]
    assert min(verdicts.count(True), verdicts.count(False)) > 90
