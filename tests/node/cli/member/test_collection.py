"""Automatic repayment, what a debtor is told, and the debts of a co-op that adopts the newest rules."""

import pytest

from node.backoffice.accounting.source import Options
from node.cli.operator.export import write_books
from tests.node.cli.member.founded_shell import found, open_town
from tests.protocol.contracts.lien_world import (
    LOAN,
    SAVINGS,
    TERMS,
    apply,
    balance,
    create,
    keep_only,
    pay,
    save,
    wait_until_late,
)
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found(tmp_path_factory.mktemp("collection") / "store", is_staffed=True, form=2)


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    for town in open_town(founded, tmp_path, monkeypatch):
        coop = town.coop
        coop.product, coop.on_demand = create(coop, "lending", TERMS), create(coop, "savings", SAVINGS)
        coop.friend = person("m0")
        yield town


def test_automatic_repayment_is_offered_with_the_loan_and_cancelled_with_its_standing_orders(town):
    coop, who = town.coop, person("m4")
    coop.do(who, c("lending.decide", apply(coop, who)))
    assert "version 4 of lending" in town.run("m4", "--yes loan accept 1 --autopay")[1]
    coop.adopt_newest()
    assert "add --autopay" in town.ok("m4", "loan accept 1 --dry-run")
    assert "until you cancel" in town.ok("m4", "--yes loan accept 1 --autopay")
    assert "automatic repayment is on" in town.ok("m4", "loan show")
    town.ok("m4", "--yes loan autopay 1 --max 100")
    assert "cannot be combined" in town.run("m4", "--yes loan autopay 1 --cancel --start")[1]
    town.ok("m4", "--yes loan autopay 1 --cancel")
    assert town.json("m4", "standing-order list") == []
    assert "do not repay loan 1 automatically" in town.run("m4", "--yes loan autopay 1 --cancel")[1]
    town.ok("m4", "--yes loan autopay 1 --start")
    assert town.json("m4", "loan show")[0]["hasAutopay"] is True


def test_the_upgrade_applies_held_money_keeps_guarantors_claims_and_lists_the_forgotten_ones(town, tmp_path):
    coop, (gone, running, late, first, second) = town.coop, map(person, ("m4", "m5", "m6", "m1", "m2"))
    free = create(
        coop, "lending", TERMS | {"rate_ppm": 0, "penalty_ppm": 0, "penalty_flat": 0, "name": "Free"}
    )
    for who, guarantor, rows in ((gone, first, 1), (running, second, 10)):
        leavers.borrow(coop, who, LOAN, free, rows, [(guarantor, save(coop, guarantor, LOAN), LOAN)])
        keep_only(coop, who)
    coop.wait(20 * DAY)
    leavers.borrow(coop, late, LOAN, free, 10)
    keep_only(coop, late, 1_000_00)
    wait_until_late(coop, 1, 30)
    (guarantee,) = coop.ask("security", "guarantees", 2)
    coop.do(coop.friend, pay(coop.friend, running, 100_00))
    before = balance(coop, second).posted
    coop.adopt_newest()
    coop.wait(DAY)
    assert (balance(coop, late).posted, balance(coop, second).posted) == (700_00, before + 100_00)
    assert "used 300.00 KES of your balances" in town.ok("m6", "me")
    owed = f"{guarantee.called // 100 - 100}.00"
    assert f"You owe the guarantors of loan 2 {owed} KES" in town.ok("m5", "me")
    text = write_books(coop.chain.store, "csv", "", "", "guarantor-claims", Options(tmp_path)).content
    rows = sorted(line.split(",")[2:] for line in text.splitlines()[1:])
    assert rows == [["1", "0.00", "3000.00"], ["2", owed, "0.00"]]
