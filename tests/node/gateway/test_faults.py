"""The gateway and faults: senders hear of them, simulations survive them, and every receipt is served."""

import asyncio

from protocol import transition
from protocol.contracts.assets.payments import transfer
from protocol.errors import Code
from protocol.vm.context import fail
from tests.node.job_chain import allow_self, order
from tests.planted_faults import Planted, replacing
from tests.protocol.contracts.lending_world import Method, product


def assert_fault(error, outcome="unknown", retry="same"):
    data = error["data"]
    assert (data["slug"], data["outcome"], data["retry"]) == ("tx.fault", outcome, retry)


def test_a_sender_who_waits_hears_of_the_fault(gateway, monkeypatch):
    signed, service = gateway.chain.pay("ada", "bo", 1), gateway.service
    gateway.daemon.commits, wait_commit = False, service.wait_commit

    async def fault_while_waiting(tx_id, until):
        asyncio.get_running_loop().call_soon(service.on_faulted, (tx_id,))
        await wait_commit(tx_id, until)
        assert asyncio.get_running_loop().time() < until, "it was woken"

    monkeypatch.setattr(service, "wait_commit", fault_while_waiting)
    assert_fault(gateway.call("tx_submitAndWait", tx="0x" + signed.raw.hex()))
    assert_fault(gateway.call("tx_get", id="0x" + signed.id.hex()))
    gateway.daemon.commit(signed)  # A node that never met the fault has included it after all.
    assert gateway.call("tx_get", id="0x" + signed.id.hex())["status"] == "committed"


def test_a_simulation_that_faults_is_refused_and_reported(gateway, monkeypatch):
    def buggy(*_):
        raise Planted

    signed = gateway.chain.pay("ada", "bo", 1)
    with monkeypatch.context() as patch:
        patch.setattr(transition, "transfer_plainly", buggy)
        assert_fault(gateway.call("tx_simulate", tx="0x" + signed.raw.hex()), "not_applied", "never")
    assert len(list(gateway.chain.home.glob(f"faults/*-{signed.id.hex()}.txt"))) == 1
    assert gateway.call("tx_simulate", tx="0x" + signed.raw.hex())["ok"]


def test_a_refusal_with_booleans_is_served_like_any_other(gateway):
    call = product(method=int(Method.FLAT), is_daily=True)
    signed = gateway.chain.sign_as_board((*call[:2], 0, call[3]))
    receipt = gateway.call("tx_submitAndWait", tx="0x" + signed.raw.hex())
    assert receipt["reason"] == {"rule": "lending.is_daily", "limit": False, "actual": True}
    assert gateway.call("tx_get", id=receipt["id"])["receipt"]["reason"] == receipt["reason"]
    assert receipt["id"] in str(gateway.call("coop_getEvents", topic="txs", cursor="0.0")["items"])


def test_a_job_that_fails_with_a_boolean_and_a_list_is_stored_and_served(gateway):
    chain = gateway.chain
    chain.commit(allow_self(chain, "ada"))
    chain.commit(order(chain, "ada", "bo", 100, 2))
    with replacing(transfer, lambda *_: fail(Code.LIMIT, "plugin.odd", True, [1, b"a"])):
        block = chain.commit_later(2)
    (run,) = gateway.call("chain_getBlock", block=block.height, full=True)["jobs"]
    assert run["receipt"]["reason"] == {"rule": "plugin.odd", "limit": True, "actual": [1, "0x61"]}
    assert gateway.call("tx_explainFailure", receipt=run["receipt"]["raw"])["data"]["slug"] == "program.limit"
