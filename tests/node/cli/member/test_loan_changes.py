"""What a borrower types and reads: an early instalment, a prepayment, and a top-up."""

import pytest

from node.client import Client, Refused
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.contracts.controls.jobs import without_money
from tests.protocol.contracts.loan_coop import borrow, go_to, offer_product
from tests.protocol.ledger_world import person


@pytest.fixture
def lender(town: Town) -> Town:
    """m4 has borrowed 12,000.00 as loan 1 of product 3; its first instalment of 1,060.00 is due tomorrow."""
    coop = town.coop
    keys = {"due_day": 25, "rest_days": "next", "top_up_after": "0 %", "top_up_fee": "2 %", "fee_rate": "1 %"}
    coop.product, coop.borrower = offer_product(coop, **keys), person("m4")
    go_to(coop, "2026-06-10")
    borrow(coop, 12_000_00)
    go_to(coop, "2026-06-24")
    return town


def test_an_early_instalment_waits_and_a_prepayment_is_asked_for(lender: Town) -> None:
    assert "next instalment 1,060.00 KES" in lender.ok("m4", "due")
    lender.ok("m4", "-y loan repay 1 1060")
    assert "next instalment" not in lender.ok("m4", "due")
    assert "lending.prepay" in lender.ok("m4", "-y loan repay 1 3000 --prepay")
    (loan,) = lender.json("m4", "loan show")
    assert (loan["advance"], loan["principalOut"], loan["canPrepay"]) == ("106000", "900000", True)
    assert "2026-07-25" in lender.ok("m4", "loan schedule 1 --format csv")
    assert lender.ok("m4", "loan schedule 1 --format csv --bom").startswith("\ufeff")
    assert ":20260725" in lender.ok("m4", "loan schedule 1 --format ics")


def test_the_terms_of_a_top_up_show_the_cash_received(lender: Town) -> None:
    assert lender.json("m4", "loan show")[0]["topUpProducts"] == [3]
    split = "pays off the old loans with 12,056.00 KES; the fee includes 241.12 KES for the top-up"
    quote = lender.ok("m4", "loan quote 3 20000 12 --replaces 1")
    assert split in quote and "you receive 7,502.88 KES" in quote
    lender.ok("m4", "-y loan apply 3 20000 12 900000 roof --replaces 1")
    assert "replaces loan 1" in lender.ok("m4", "loan show")
    terms = lender.ok("m4", "-y loan accept 2")
    assert split in terms and "receive 7,502.88 KES after the payoff and the fees" in terms
    assert [one["loan"] for one in lender.json("m4", "loan show")] == [2]


def test_a_top_up_that_cannot_be_is_refused_with_the_reason(lender: Town) -> None:
    for line in ("loan quote 3 20000 12 --replaces 1", "-y loan apply 3 20000 12 900000 x --replaces 1"):
        code, text = lender.run("m5", line)
        assert code and "no such loan" in text and "12,0" not in text, text
    assert "1 to 4" in lender.run("m4", "loan quote 3 20000 12 --replaces 1 2 3 4 5").text
    with without_money(lender.coop, person("m4")):
        go_to(lender.coop, "2026-07-02")
    code, text = lender.run("m4", "-y loan apply 3 20000 12 900000 roof --replaces 1")
    assert code and "An overdue loan cannot be topped up" in text and "1 is overdue" in text, text
    assert lender.json("m4", "loan show")[0]["topUpProducts"] == []


def test_the_product_shows_its_new_terms_and_a_change_keeps_them(lender: Town) -> None:
    shown = lender.json("d0", "product show loan Plain")
    assert (shown["due_day"], shown["rest_days"], shown["top_up_fee"]) == (25, "next", "2 %")
    code, text = lender.run("d0", "-y approvals request --change 'loan Plain' --due-day last")
    assert code == 5 and "last instead of 25" in text and "rest_days" not in text, text
    assert "create_product_with_options" in lender.ok("m4", "-y propose --change 'loan Plain' --rate '9 %'")


def test_the_python_client_repays_prepays_and_applies_for_a_top_up(lender: Town) -> None:
    with Client.connect("http://localhost:1", genesis=lender.chain.genesis) as client:
        account = client.account(key_of("m4"))
        account.prepare_repayment(1, 1_060_00).submit()
        account.prepare_repayment(1, 2_000_00, prepay=True).submit()
        state = lender.coop.ask("lending", "state", 1)
        assert (state.advance, state.principal_out) == (1_060_00, 10_000_00)
        with pytest.raises(Refused, match="does not cover the payoff"):
            account.prepare_loan_application(3, 5_000_00, 12, 10**9, "roof", replaces=[1])
        account.prepare_loan_application(3, 15_000_00, 12, 10**9, "roof", replaces=[1]).submit()
    assert lender.json("m4", "loan show")[-1]["replaces"] == [1]
