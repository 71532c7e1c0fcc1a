"""Public methods reveal nothing about four savers, and each of fifty payees sees only their own entry."""

import base64
import json
from pathlib import Path

from node.devtools.localnet.demo_coop import NAMES
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.gateway.methods.table import build_methods
from node.wallet.home import find_vault
from node.wallet.kyc_vault import KycRecord, Vault
from protocol.builtins import REGISTRY
from tests.protocol.calls import assets, lending, savings

FEWER = "fewer than 5"
KNOWN = {
    "asset": 1,
    "product": 1,
    "after": 0,
    "class": 2020,
    "month": 204001,
    "first": 204001,
    "last": 204001,
}


def save(village, who, amount, product=1):
    village.chain.do(who, savings.open(demo_address(who), product, amount))


def ask_all_public(village, who):
    """Call every public method that the known params can fill; returns all answers as text."""
    answers = []
    for method in build_methods(REGISTRY):
        if method.access.is_public and method.name != "rpc.discover":
            params = {name: KNOWN[name] for name in method.params.__struct_encode_fields__ if name in KNOWN}
            answers.append(village.ask(who, method.name, **params))
    return json.dumps(answers)


def test_public_methods_tell_nothing_of_four_savers(village):
    for who in ("ada", "ada", "bo", "cy", "lin"):
        save(village, who, 123_457)
    total, classes = f'"{5 * 123_457}"', village.trusted("treasury_report", asset=1)["value"]["classes"]
    free = next(json.dumps(row["balance"]) for row in classes if row["class"] == 2010)
    for who in (None, "ada"):
        told = ask_all_public(village, who)
        assert total not in told and f'"balance": {free}' not in told, "nor what the difference would tell"
    assert village.ask(None, "savings_total", product=1) == {"height": 6, "value": None, "hidden": FEWER}
    assert total in ask_all_public(village, "eve"), "a treasurer"
    assert total in json.dumps(village.trusted("savings_total", product=1))
    assert "The books balance." in village.ok("--as ada treasury report")
    save(village, "mei", 100_000)
    assert total.replace("6", "7", 1) in ask_all_public(village, None)
    save(village, "mei", 100_000, product=2)
    assert [village.ask(None, "savings_total", product=n).get("hidden") for n in (1, 2, 3)] == [
        FEWER,
        FEWER,
        None,
    ]


def test_nor_of_four_borrowers_or_of_one_who_is_late(village):
    chain, four = village.chain, ("ada", "bo", "cy", "lin")
    for who in four:
        chain.borrow(who, 600, 3)
    assert village.ask(None, "lending_total", product=3)["hidden"] == FEWER
    chain.borrow("mei", 600, 3)
    assert village.ask(None, "lending_total", product=3)["value"]["principal"] == "300000"
    chain.go_to("2040-02-10", 31)
    for loan, who in enumerate(four, 1):
        chain.do(who, lending.pay_due(demo_address(who), loan, 1 << 40))
    assert [line["days"] for line in village.ask(None, "loan_getRisk")["atRisk"]] == [30, 60, 90]
    assert FEWER in village.ok("--as ada loan risk")
    assert village.json("--as eve loan risk")["atRisk"][0]["loans"] == 1


def test_a_payment_to_fifty_shows_each_the_own_row(village):
    payees = [*NAMES[1:], "till"]
    ada = demo_address("ada")
    wages = [
        assets.transfer(ada, demo_address(who), 1, 7_001 + at, f"wage of {who}".encode())
        for at, who in enumerate(payees)
    ]
    village.chain.do("ada", *wages)
    whole = village.ask("ada", "tx_list", address=village.address("ada"), limit=1)["items"][0]
    paid = whole["id"]
    assert len(whole["receipt"]["events"]) == 50 and whole == village.trusted("tx_get", id=paid)
    for at, who in list(enumerate(payees))[::7]:
        address = village.address(who)
        state = village.ask(who, "tx_get", id=paid)
        assert (state["time"], state["receipt"]["code"], state["transaction"]) == (whole["time"], 0, None)
        assert [leg["amount"] for leg in state["receipt"]["legs"]] == [str(7_001 + at)]
        seen = json.dumps(
            [
                village.ask(who, "tx_get", id=paid, waitMs=1),
                village.ask(who, "tx_list", address=address, limit=1),
                village.ask(who, "tx_getReceipt", id=paid, prove=True),
                village.ask(who, "audit_explain", id=paid),
                village.ask(
                    who, "coop_getEvents", topic=f"account:{address}", cursor=f"{whole['height'] - 1}.9"
                ),
            ]
        )
        assert seen.count('"legs"') == 5
        assert [one for one in payees if village.address(one) in seen or demo_address(one).hex() in seen] == [
            who
        ]
    assert village.json(f"--as bo verify receipt {paid}")["legs"] == [{"asset": 1, "amount": "7001"}]
    assert village.json(f"--as bo memo read {paid}") == {"memos": ["wage of bo"]}
    assert "only your part" in village.ok(f"--as bo explain {paid}")
    assert "70.01" in village.ok("--as bo statement --verify")
    assert "committed" in village.ok(f"--as bo tx show {paid}")


def test_an_ordinary_payment_keeps_its_receipt(village):
    asked = {"id": village.json("--as ada -y pay bo 4 --memo seeds")["id"], "prove": True}
    assert village.ask("bo", "tx_getReceipt", **asked) == village.trusted("tx_getReceipt", **asked)
    assert "seeds" in village.ok("--as bo statement --verify")


def test_one_file_has_all_of_mine_and_nothing_of_others(village):
    chain = village.chain
    chain.borrow("bo", 700, 1), chain.borrow("ada", 600, 1), save(village, "ada", 30_000)
    chain.go_to("2040-02-02", 31)
    chain.do("ada", lending.pay_due(demo_address("ada"), 2, 1 << 40))
    village.engage()
    village.ask("audit", "savings_get", address=village.address("ada"))
    vault = Vault(find_vault(village.home.path, demo_address("ren")), demo_key("ren"))
    for member in (1, 2):
        vault.keep(KycRecord(member, "id.txt", bytes(32), b"papers of %d" % member))
    assert "papers.no_view_key" in village("--as ren kyc export-member ada told.bin").text
    village.ok("--as ada -y memo publish")
    village.ok("--as ren kyc export-member ada told.bin")
    assert "envelope.not_for_you" in village("--as bo export-data bo.json --registrar told.bin").text
    village.ok("--as ada export-data ada.json --registrar told.bin")
    data = json.loads(Path("ada.json").read_text())
    assert [(one["loan"], one["principalOut"]) for one in data["loans"]] == [(2, "0")]
    balances = [str(village.balance("ada")), data["savings"][0]["balance"]]
    assert [one["rows"][-1]["balance"] for one in data["statements"]] == balances
    assert [one["method"] for one in data["readBy"]] == ["savings_get"] and data["notifier"] is None
    assert [base64.b64decode(one["base64"]) for one in data["registrar"]["papers"]] == [b"papers of 1"]
    assert data["transactions"] and village.address("bo") not in json.dumps(data)
    assert village("--as ada export-data ada.json").code, "it replaces no file"
