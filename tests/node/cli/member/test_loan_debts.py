"""What a debtor and the credit committee read: the lien, every debt, the appraisal and the reasons."""

import hashlib

import pytest

from node.client import Client, Refused
from protocol.contracts.charging.owed import sum_owed
from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.lending.records import LoanStatus
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.contracts.controls.jobs import without_money
from tests.protocol.contracts.lien_world import TERMS, apply, borrow, create, keep_only, wait_until_late
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person


def fall_behind(town: Town, days: int) -> None:
    """Let m4 be late with loan 1 and hold 100.00; m5 and m6 are the committee."""
    coop = town.coop
    coop.checked(coop.directors[-1], *[c("members.grant_role", person(n), "credit", 0) for n in ("m5", "m6")])
    coop.product = create(coop, "lending", TERMS | {"enforce_days": 60})
    coop.lin, coop.friend = person("m4"), person("m3")
    loan = borrow(coop, coop.lin)
    keep_only(coop, coop.lin, 10_000)
    with without_money(coop, coop.lin):
        wait_until_late(coop, loan, days)


def test_a_debtor_sees_the_lien_and_every_debt(town: Town) -> None:
    fall_behind(town, 30)
    text = town.ok("m4", "me")
    assert "100.00 KES   available 0.00 KES" in text and "100.00 KES of your balance is held" in text
    code, text = town.run("m4", f"-y pay {town.address('m3')} 1")
    assert code and "KES is held for what you owe, and only 0.00 KES is available" in text, text
    assert "Repay what you owe" in text

    number = town.file("m5", "loan write-off 1 --reason 'She has left the country.'")
    for director in ("d0", "d1", "d2"):
        town.ok(director, f"-y approvals approve {number}")
    owed = town.coop.ask("lending", "claim", 1).owed
    for command in ("me", "due"):
        assert f"Loan 1 was charged off, and you still owe {owed / 100:,.2f} KES" in town.ok("m4", command)
    assert "1 号贷款已核销" in town.ok("m4", "--lang zh due")


def test_the_committee_sees_every_rule_and_gives_a_reason_to_override_one(town: Town) -> None:
    fall_behind(town, 10)
    loan = apply(town.coop, person("m4"), 50_000)
    text = town.ok("m5", f"loan appraise {loan}")
    assert "EXCEPTION  Days in arrears on another loan: 10" in text, text
    assert "met        Debt with this loan: 3,500.00 KES, automatic up to 6,000.00 KES" in text
    assert (
        "Household loan; income 300,000.00 KES, savings 0.00 KES, score" in text and "10 days overdue" in text
    )
    assert town.run("m3", f"loan appraise {loan}").code, "another member may not read it"

    code, text = town.run("m5", f"-y loan approve {loan}")
    assert code and "--reason" in text
    assert "the reason is empty" in town.run("m5", f"-y loan approve {loan} --reason ' '").text
    town.ok("m5", f"-y loan approve {loan} --reason 'Her wages came late.'")
    found = town.json("m6", f"loan appraise {loan}")
    (given,) = found["reasons"]
    assert given["reason"] == "0x" + hashlib.sha256(b"Her wages came late.").hexdigest()
    assert given["rules"] == ["lending.days_in_arrears"] and not found["needsReason"]
    town.ok("m6", f"-y loan approve {loan}")
    assert town.coop.ask("lending", "loan", loan).status == LoanStatus.APPROVED
    assert "If you fall behind" in town.ok("m4", f"-y loan accept {loan}")


def test_a_program_decides_with_a_reason_and_asks_for_a_write_off(town: Town) -> None:
    fall_behind(town, 30)
    loan = apply(town.coop, person("m4"), 50_000)
    with Client.connect("http://localhost:1", genesis=town.chain.genesis) as client:
        account = client.account(key_of("m5"))
        (waiting,) = account.call("desk_getWork", officer=account.address)["loans"]
        assert waiting["appraisal"]["needsReason"] and waiting["appraisal"]["loans"][0]["daysLate"] == 30
        with pytest.raises(Refused, match="needs a reason"):
            account.prepare_loan_decision(loan, approve=True)
        account.prepare_loan_decision(loan, approve=False, reason="She is a month behind.").submit()
        (request,) = account.prepare_write_off(1, "She has left the country.").submit().results
    assert town.coop.ask("lending", "loan", loan).status == LoanStatus.REJECTED
    assert len(town.coop.ask("lending", "reasons", loan)) == 1
    assert "lending.write_off" in town.ok("d0", f"approvals show {request}")


def test_unpaid_charges_are_listed_as_debts(town: Town) -> None:
    coop, member = town.coop, person("m4")
    coop.friend = person("m3")
    decide(coop, Occasion.MONTH, Price(amount=5_000))
    keep_only(coop, member)
    coop.wait(62 * DAY)
    (owed,) = [one for one in town.json("m4", "due") if one["kind"] == "charges"]
    assert int(owed["facts"]["amount"]) == sum_owed(View(coop.state), member.address, 1, coop.today) > 0
    assert "KES in charges" in town.ok("m4", "me")
