"""A payment in a list, as its payer, its payee, a supervisor and the accountant read it."""

import json
import re
import time

import pytest
from beancount import loader

from node.backoffice.accounting.source import Options
from node.cli.operator.export import write_books
from node.client import Client
from node.store.journal import find_journal_faults, walk_moves
from protocol.addresses import format_tx_id
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.founded import c
from tests.protocol.ledger_world import person


def pay(town: Town, ref: bytes = b"wages 3", **amounts: int) -> str:
    """Have m4 pay a list; returns the id of the transaction."""
    rows = tuple((person(name).address, amount) for name, amount in amounts.items())
    receipt = town.coop.send(person("m4"), c("assets.pay_list", person("m4"), 1, rows, ref, 0))
    assert receipt.is_ok
    return format_tx_id(receipt.tx_id)


def ask(town: Town, name: str, method: str, **params):
    with Client.connect("http://localhost:1", genesis=town.chain.genesis) as client:
        return client.account(key_of(name)).call(method, **params)


def test_a_payee_sees_the_own_payment_and_learns_nothing_of_the_others(town: Town) -> None:
    ref, own = pay(town, m5=7_001, m6=8_002), town.address("m5")
    secrets = (town.address("m6"), person("m6").address.hex(), "8002", "15003", "80.02", "150.03")
    answers = [
        ask(town, "m5", "tx_get", id=ref),
        ask(town, "m5", "tx_getReceipt", id=ref, prove=True),
        ask(town, "m5", "audit_explain", id=ref),
        ask(town, "m5", "tx_list", address=own, limit=1),
        ask(town, "m5", "member_getActivity", address=own, limit=1),
        town.ok("m5", f"explain {ref}"),
        town.ok("m5", f"verify receipt {ref}"),
    ]
    for text in map(json.dumps, answers):
        assert "7001" in text or "70.01" in text
        assert not [one for one in secrets if f'"{one}"' in text or (not one.isdigit() and one in text)]
    (item,) = answers[4]["items"]
    assert (item["kind"], item["with"], item["words"]) == ("payment", town.address("m4"), "wages 3")


@pytest.mark.parametrize("amounts", [{"m5": 7_001}, {"m5": 7_001, "m6": 8_002}])
def test_the_payer_has_one_line_and_finds_every_payee_in_the_transaction(town: Town, amounts) -> None:
    ref, own = pay(town, **amounts), town.address("m4")
    legs = ask(town, "m4", "audit_explain", id=ref)["legs"]
    assert [(leg["debit"], leg["credit"], int(leg["amount"])) for leg in legs] == [
        (f"{own}/2010/0", f"{own}/2170/0", sum(amounts.values())),
        *[(f"{own}/2170/0", f"{town.address(name)}/2010/0", amount) for name, amount in amounts.items()],
    ]
    assert ask(town, "m4", "member_getActivity", address=own, limit=1)["items"][0]["kind"] == "list"


def test_verified_statements_and_exports_name_the_other_party(town: Town) -> None:
    pay(town, m5=7_001, m6=8_002)
    assert re.search(r"-150.03 +list of payments .* wages 3", town.ok("m4", "statement --verify"))
    (row,) = town.json("m5", "statement --limit 1")
    assert (row["description"], row["party"][:10]) == ("payment", town.address("m4")[:10])
    assert "+70.01" in town.ok("m5", "statement --verify")
    for form in ("csv", "camt053", "ofx", "beancount"):
        payer, payee = (
            ask(town, name, "audit_export", address=town.address(name), format=form)["text"]
            for name in ("m4", "m5")
        )
        assert "the payees of a list" in payer and "wages 3" in payer
        assert town.address("m4")[:30] in payee and "wages 3" in payee and town.address("m6") not in payee


def test_the_general_journal_has_each_movement_once_and_agrees_with_the_state(town: Town) -> None:
    pay(town, m5=7_001, m6=8_002)
    height = town.coop.height
    with town.chain.store.journal_walk() as (peek, state):
        moves = list(walk_moves(peek, state, range(height, height + 1)))
        assert list(find_journal_faults(peek, state, is_whole=True)) == []
    classes = [(AccountName.from_key(one.debit).class_, one.amount) for one in moves]
    assert sorted(classes) == [(Chart.FREE_BALANCE, 15_003), (Chart.CLEARING, 7_001), (Chart.CLEARING, 8_002)]


def test_the_accountants_exports_balance_with_a_list_in_them(town: Town) -> None:
    pay(town, m5=7_001, m6=8_002)

    def export(form: str, report: str) -> str:
        return write_books(town.chain.store, form, "", "", report, Options()).content

    assert loader.load_string(export("beancount", "journal"))[1] == []
    rows = [line for line in export("csv", "ledger").splitlines() if line.startswith("2170,")]
    assert len(rows) == 5 and "closing balance" in rows[-1] and ",0.00," in rows[-1]
    assert "list of payments" in export("csv", "journal")


def test_the_exceptions_report_shows_a_list_that_pays_an_officer_and_names_no_other_payee(town: Town) -> None:
    pay(town, m5=1, m6=1)
    ref = pay(town, b"bonus", m5=1, m1=1)
    month = time.strftime("%Y-%m", time.gmtime(town.coop.time + town.coop.genesis.utc_offset_seconds))
    items = town.json("m0", f"controls exceptions {month}")["items"]
    (item,) = [one for one in items if one["event"]["event"] == "listPaid"]
    assert ref in item.values()
    assert item["members"] == sorted(town.coop.number[person(name)] for name in ("m1", "m4"))
