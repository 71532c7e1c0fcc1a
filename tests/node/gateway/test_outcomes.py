"""Signed bytes get their receipt, a refusal that holds for good, or the outcome `unknown`."""

from dataclasses import replace

import pytest

from node.client.transactions import sign_transaction
from node.common.ipc.messages import Verdict
from node.devtools.localnet.demo_genesis import demo_key
from node.gateway import dispatch
from protocol.chain.transaction import UNORDERED, assemble, make_signature
from protocol.errors import Code


def sign(chain, **changes):
    """Return a payment of Ada's that expires a minute after the newest block."""
    terms = {"lane": UNORDERED, "valid_until": chain.executor.head.time_ms // 1_000 + 60} | changes
    tx = replace(chain.pay("ada", "bo", 7).tx, **terms)
    return sign_transaction(chain.genesis, tx, demo_key("ada"))


def send(gateway, signed, refusal=Code.OK):
    gateway.daemon.verdict = Verdict(refusal)
    return gateway.call("tx_submitAndWait", tx="0x" + signed.raw.hex(), timeoutMs=0)


def read(error):
    return error["data"]["slug"], error["data"]["outcome"], error["data"]["relayed"]


@pytest.mark.parametrize("refusal", [Code.EXPIRED, Code.FULL, Code.FAULT, None])
def test_a_payment_that_was_made_gets_its_receipt_whatever_the_daemon_says(gateway, refusal):
    signed = sign(gateway.chain)
    height = gateway.chain.commit(signed).height
    gateway.chain.commit_later(3_600)
    gateway.daemon.is_up = refusal is not None
    assert send(gateway, signed, refusal or Code.OK).get("height") == height
    assert gateway.call("tx_submit", tx="0x" + signed.raw.hex())["status"] == "committed"


def test_the_body_alone_does_not_open_the_receipt(gateway):
    signed = sign(gateway.chain)
    gateway.chain.commit(signed)
    gateway.chain.commit_later(3_600)
    copy = assemble(signed.tx, gateway.chain.genesis_hash, (make_signature(demo_key("cy"), signed.id),))
    for refusal in (Code.EXPIRED, Code.BAD_SIG):
        assert send(gateway, copy, refusal)["data"]["outcome"] == "unknown"


@pytest.mark.parametrize(
    "refusal", [Code.EXPIRED, Code.FULL, Code.POLICY_UNMET, Code.NONCE_USED, Code.NO_QUOTA, Code.MALFORMED]
)
def test_a_node_that_may_be_behind_does_not_deny_a_payment(gateway, refusal):
    error = send(gateway, sign(gateway.chain), refusal)
    assert read(error)[1:] == ("unknown", False) and error["data"]["retry"] == "same"
    assert error["data"]["fix"].startswith("If you have sent this transaction before")


def test_only_a_block_after_the_last_second_of_its_life_ends_a_transaction(gateway):
    chain, gateway.daemon.commits = gateway.chain, False
    signed = sign(chain, valid_until=chain.executor.head.time_ms // 1_000)
    ref = "0x" + signed.id.hex()
    assert read(send(gateway, signed)) == ("node.timeout", "unknown", True)
    assert read(send(gateway, signed, Code.EXPIRED)) == ("tx.expired", "unknown", True)
    assert gateway.call("tx_get", id=ref)["status"] == "pending"
    chain.commit_later(1)
    for refusal in (Code.EXPIRED, Code.FAULT, Code.EXISTS):
        assert read(send(gateway, signed, refusal))[:2] == ("tx.expired", "not_applied")
    assert gateway.call("tx_get", id=ref)["status"] == "expired"


def test_a_sequence_is_gone_once_another_transaction_has_it_in_a_block(gateway):
    first, rival = (sign(gateway.chain, lane=5, sequence=1, memo=memo) for memo in (b"a", b"b"))
    assert read(send(gateway, rival, Code.NONCE_USED))[:2] == ("tx.nonce_used", "unknown")
    gateway.chain.commit(first)
    assert read(send(gateway, rival, Code.NONCE_USED))[:2] == ("tx.nonce_used", "not_applied")


def test_bytes_that_no_node_would_take_are_refused_for_good(gateway):
    assert read(send(gateway, sign(gateway.chain), Code.BAD_SIG)) == (
        "tx.bad_signature",
        "not_applied",
        False,
    )
    assert read(gateway.call("tx_submitAndWait", tx="0x00"))[1:] == ("not_applied", False)


def test_a_call_that_is_refused_or_breaks_says_nothing_about_the_transaction(gateway, monkeypatch):
    signed = sign(gateway.chain)
    monkeypatch.setattr(dispatch, "BATCH_WORK_MS_MAX", -1)
    assert read(send(gateway, signed)) == ("rpc.budget", "unknown", False)
    assert "relayed" not in gateway.call("chain_getHeader")["data"]
