"""An account's events carry its entries, whatever the method and the credential, and filters do as told."""

import msgspec
import pytest

from node.client import Client
from node.devtools.localnet.demo_genesis import demo_key
from node.gateway.event_forms import AccountRow, TopicEvent
from protocol.contracts.bank.references import format_reference
from tests.node.cli.member.bank_town import bank_coop, name_of, town  # noqa: F401
from tests.node.cli.member.founded_shell import key_of
from tests.node.cli.member.test_bank import april, post, write_table  # noqa: F401
from tests.node.client.test_client import BO, CY, URL
from tests.node.client.test_payments import connect, refusal_of

# ruff: noqa: F811

ROW_FIELDS = [name for name in AccountRow.__struct_encode_fields__ if name != "asset"]


def read(reader, topic, cursor="0.0", **more):
    """Read events one at a time, so that each is a place to resume, and check them against their schema."""
    events = []
    while items := (page := reader.call("coop_getEvents", topic=topic, cursor=cursor, limit=1, **more))[
        "items"
    ]:
        cursor, event = page["cursor"], items[0]["event"]
        assert msgspec.to_builtins(msgspec.convert(event, TopicEvent)) == event
        events.append(event)
    return events


def list_statement(account):
    rows = account.call("member_getStatement", address=account.address, limit=200)["rows"]
    return [{"asset": 1} | {name: row[name] for name in ROW_FIELDS} for row in rows if row["height"]]


@pytest.fixture
def paid(typed):
    """Ada pays Bo in four ways, and Bo has a transaction that posts nothing. Returns Bo and an operator."""
    ada, bo, rows = connect(), connect("bo"), [{"to": BO, "amount": 20}, {"to": CY, "amount": 1}]
    ada.prepare(ada.build_call("assets.transfer", to=BO, asset=1, amount=10, memo="七月")).submit()
    ada.prepare(ada.build_call("assets.transfer_many", asset=1, payments=rows)).submit()
    ada.prepare(
        ada.build_call("assets.pay_list", asset=1, payments=rows * 2, ref="L", paid_before=0)
    ).submit()
    ada.pay(BO, 40, reference="INV-1")
    bo.prepare(bo.build_call("docs.set_view_key", key=demo_key("bo").public_key)).submit()
    return bo, Client.connect(URL, token="token")


def test_every_method_and_credential_gives_the_rows_of_the_statement(typed, paid, monkeypatch):
    monkeypatch.setattr("node.gateway.account_rows._ROWS_A_READ", 2)
    account, wanted = f"account:{typed.address('bo')}", list_statement(paid[0])
    for reader in paid:
        events = read(reader, account)
        assert [[(row["amount"], row["memo"]) for row in event["rows"]] for event in events] == [
            [("10", "七月")],
            [("20", "")],
            [("20", "L"), ("20", "L")],
            [("40", "INV-1")],
            [],
        ]
        assert [row for event in events for row in event["rows"]] == wanted
        assert len({frozenset(event) - {"legs"} for event in events}) == 1
        assert read(reader, "txs", filter={"address": typed.address("bo")}) == events
    assert typed.address("cy") not in str(read(paid[0], account))


def test_a_contract_filter_selects_the_same_events_for_every_credential(typed, paid):
    account = f"account:{typed.address('bo')}"
    for reader in paid:
        events = read(reader, account)
        for contract, wanted in (
            ("assets", events[:4]),
            ("16", events[:4]),
            ("docs", events[4:]),
            ("shares", []),
        ):
            assert read(reader, account, filter={"contract": contract}) == wanted
    assert len(read(paid[1], "txs", filter={"contract": "51"})) == 1


def test_a_filter_that_can_match_nothing_is_an_error(typed):
    operator, account = Client.connect(URL, token="token"), f"account:{typed.address('bo')}"
    for topic, wanted, named in (
        ("txs", {"contract": "asset"}, "asset is not one of assets, "),
        (account, {"contract": "Assets"}, "Assets"),
        (account, {"address": typed.address("cy")}, "another account"),
        ("txs", {"method": "transfer"}, "method"),
    ):
        refusal = refusal_of(lambda: read(operator, topic, filter=wanted))  # noqa: B023
        assert refusal.slug == "rpc.bad_params" and named in str(refusal.why)
    stream = typed.gateway.request("GET", "/events?topic=blocks&contract=asset")
    assert stream.status_code == 400 and "rpc.bad_params" in stream.text


def test_money_from_a_bank_statement_is_an_event_that_shows_nobody_else(april):
    member, topic = Client.connect(URL).account(key_of(name_of(11))), f"account:{april.address(name_of(11))}"
    cursor, before = member.call("coop_getEvents", topic=topic)["cursor"], len(list_statement(member))
    paying = [(2, amount, format_reference("M", number)) for amount, number in (("30.00", 11), ("7.00", 13))]
    post(april, write_table("noon.csv", *paying))
    (event,) = read(member, topic, cursor)
    assert event["rows"] == list_statement(member)[before:]
    assert (event["type"], event["ok"], event["code"], event["events"]) == ("posting", True, 0, [])
    (work,) = [
        one for one in read(Client.connect(URL, token="token"), "txs", cursor) if one["id"] == event["id"]
    ]
    assert work["index"] == event["index"]
    assert [row["amount"] for row in event["rows"] if row["side"] == "credit"] == ["3000"]
    assert april.address(name_of(13)) not in str(event)
    assert read(Client.connect(URL, token="token"), topic, cursor) == [event]
