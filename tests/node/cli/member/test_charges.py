"""Charges from people's own homes: deciding them by name, seeing them before signing, owing and waiving."""

import pytest

from node.client.client import Client
from node.client.errors import Refused
from protocol.contracts.charging.records import Occasion, Price
from tests.node.cli.member.founded_shell import Town, found, key_of, open_town
from tests.protocol.contracts.charges.charging import (
    PAY_OUT_PRICE,
    balance,
    change,
    decide,
    owed,
    set_balance,
    wait_until_due,
)
from tests.protocol.contracts.controls.jobs import apply_for_loan, deposit, give_reason
from tests.protocol.founded import c
from tests.protocol.ledger_world import person

FILE = """
[[charges]]
name = "Counter Fee"
on = "cash-out"
rate = "1 %"
minimum = "30.00"
tax = "15 %"
to = 4020

[[charges]]
name = "Low Balance"
on = "month"
bands = { "0" = "50.00", "1,000.00" = "0" }
to = "education"
products = ["Savings Book"]
"""


def connect(town: Town) -> Client:
    return Client.connect("http://localhost:1", genesis=town.chain.genesis)


def resolve(town: Town, line: str) -> None:
    request = town.file("d0", line)
    for director in ("d1", "d2"):
        town.ok(director, f"--yes approvals approve {request}")


def test_charges_are_decided_changed_and_ended_by_name(town: Town) -> None:
    assert town.ok("m4", "charges") == "The co-op has no charges.\n"
    (town.folder / "charges.toml").write_text(FILE)
    town.ok("m4", "--yes propose --file charges.toml")
    ballot = town.ok("m5", "vote show 3")
    for words in ("New charge: Counter Fee", "cash-out", "30.00", "15 %", "from 0.00: 50.00", "education"):
        assert words in ballot
    resolve(town, "approvals request --file charges.toml")
    listed = town.ok("m4", "charges")
    assert (
        "Counter Fee, on a cash withdrawal: 1.00 % of the amount, at least 30.00 KES, plus 15.00 % tax."
        in listed
    )
    assert (
        "every month, for Savings Book: by the balance, 50.00 KES from 0.00 KES, 0.00 KES from 1,000.00 KES."
        in listed
    )
    assert "Counter Fee，取现时收取：金额的 1.00%" in town.ok("m4", "--lang zh charges")
    assert "Low Balance: a new charge or price applies from" in town.ok("m4", "due")
    assert "40.00 instead of 30.00" in town.ok("m4", "propose --change 'Counter Fee' --minimum 40 --dry-run")
    resolve(town, "approvals request --change 'Counter Fee' --minimum 40")
    assert town.json("m4", "product show charge 1")["minimum"] == "40.00"
    resolve(town, "charges end 'low balance'")
    assert [one["name"] for one in town.json("m4", "charges")] == ["Counter Fee"]


@pytest.mark.parametrize(
    ("options", "said"),
    [
        ("--new charge --name Fee --on week --amount 5", "one of: month, year, cash-out"),
        ("--new charge --name Fee --on month --amount 5 --to roof", "one of: income, payables, education"),
        ("--new charge --amount 5", "it is missing"),
        ("--new charge --like account --rate 1%", "do not fit together"),
    ],
)
def test_bad_terms_are_refused_with_the_reason(town: Town, options: str, said: str) -> None:
    code, text = town.run("d0", f"--yes approvals request {options}")
    assert code and said in text


def test_a_withdrawal_shows_its_charges_before_signing(town: Town) -> None:
    coop, member = town.coop, person("m4")
    decide(coop, Occasion.CASH_OUT, PAY_OUT_PRICE, name="Counter Fee")
    coop.do(coop.till, deposit(coop, member, 20))
    before, line = balance(coop, member), f"cash out {town.address('till')} 4250 W1"
    shown = town.ok("m4", f"{line} --dry-run")
    assert "Counter Fee: 42.50 KES, plus 6.38 KES tax" in shown and "debits 4,298.88 KES" in shown
    (hold,) = town.json("m4", f"--yes {line}")["results"]
    town.ok("till", f"--yes cash confirm {hold}")
    assert balance(coop, member) == before - 4_298_88
    assert "tax on Counter Fee" in town.ok("m4", "statement")
    with connect(town) as client:
        activity = client.account(key_of("m4")).call("member_getActivity", address=member.address, limit=2)[
            "items"
        ]
    assert [(one["kind"], one["label"]) for one in activity] == [
        ("fee", "tax on Counter Fee"),
        ("fee", "charge: Counter Fee"),
    ]


def test_the_client_signs_for_the_charges_that_it_showed(town: Town) -> None:
    coop = town.coop
    charge = decide(coop, Occasion.CASH_OUT, PAY_OUT_PRICE)
    coop.do(coop.till, deposit(coop, person("m4"), 20))
    with connect(town) as client:
        account = client.account(key_of("m4"))
        assert ([one["charge"] for one in account.list_charges()], account.list_owed_charges()) == (
            [charge],
            [],
        )
        prepared = account.prepare_withdrawal(coop.till.address, 1, 4_250_00, b"W1")
        assert "charges 48.88 KES" in prepared.describe()
        change(coop, charge, Price(amount=99_00))
        with pytest.raises(Refused) as refused:
            prepared.submit()
    assert refused.value.slug == "charges.not_accepted"


def test_a_loan_shows_its_charges_before_signing(town: Town) -> None:
    coop, committee = town.coop, [person("m5"), person("m6")]
    coop.checked(coop.directors[-1], *[c("members.grant_role", one, "credit", 0) for one in committee])
    loan = apply_for_loan(coop, person("m4"))
    give_reason(coop, committee[0], loan)
    for approver in committee:
        coop.do(approver, c("lending.approve", loan))
    decide(coop, Occasion.DISBURSEMENT, Price(amount=50_00), name="Insurance")
    assert town.json("m4", "loan quote 1 2500 12")["fee"] == "7500"
    shown = town.ok("m4", f"loan accept {loan} --dry-run")
    assert "receive 2,425.00 KES" in shown and "the fee includes Insurance: 50.00 KES" in shown


def test_what_is_owed_is_shown_to_the_member_and_a_loan_officer_who_can_waive_it(town: Town) -> None:
    coop, member, address = town.coop, person("m4"), town.address("m4")
    coop.checked(coop.directors[-1], c("members.grant_role", person("m5"), "loan_officer", 0))
    set_balance(coop, member, 20_00)
    wait_until_due(coop, decide(coop, name="Account Fee"))
    assert "You owe 30.00 KES in charges" in town.ok("m4", "me")
    assert town.ok("m4", "charges owed") == town.ok("m5", f"charges owed {address}")
    code, text = town.run("m6", f"charges owed {address}")
    assert code and "rpc.not_yours" in text
    code, text = town.run("m5", f"--yes charges waive {address} Other 10")
    assert code and "available: Account Fee" in text
    town.ok("m5", f"--yes charges waive {address} 'Account Fee' 10")
    assert owed(coop, member) == 20_00


def test_an_older_chain_has_no_charges_and_says_how_to_get_them(tmp_path, monkeypatch) -> None:
    for town in open_town(found(tmp_path / "older", is_staffed=False, form=1), tmp_path, monkeypatch):
        assert town.json("m4", "charges") == town.json("m4", "charges owed") == []
        code, text = town.run("m4", "--yes propose --new charge --like account")
        assert code and "adopt the contract upgrades first" in text
