"""What a member's screens read does not grow with what other members did in the same blocks."""

import pytest

from node.client.exports import remarks
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, demo_address
from node.store import history
from node.store.blocks import height_key
from node.store.tables import TX_IDS
from protocol.addresses import format_address
from protocol.contracts.assets import payments


def get_activity(gateway, name):
    address = format_address(demo_address(name), gateway.service.facts.hrp)
    return gateway.call("member_getActivity", address=address, asset=CURRENCY_NUMBER, limit=1)["items"][0]


def test_payees_of_one_transaction_share_one_decoding(gateway, monkeypatch):
    paid = tuple(payments.Payment(demo_address(name), 1) for name in ("bo", "cy") * 20)
    signed = gateway.chain.act("ada", payments.transfer_many.instruction(demo_address("ada"), 1, paid))
    gateway.chain.commit(signed)
    decoded, decode = [], remarks.decode_receipt
    monkeypatch.setattr(remarks, "decode_receipt", lambda raw: decoded.append(raw) or decode(raw))
    monkeypatch.setattr(history, "load_receipts", lambda *_: pytest.fail("the whole block was read"))
    assert [get_activity(gateway, name)["id"] for name in ("bo", "cy")] == [f"0x{signed.id.hex()}"] * 2
    assert len(decoded) == 1
    assert remarks.shorten_receipt(decoded[0]).events == ()


def test_a_damaged_id_is_not_shown(gateway):
    signed = gateway.chain.pay("ada", "bo", 1)
    key = height_key(gateway.chain.commit(signed).height)
    gateway.chain.store.environment.write(lambda txn: txn.put(TX_IDS, key, bytes(32)))
    assert get_activity(gateway, "bo")["id"] == f"0x{signed.id.hex()}"
