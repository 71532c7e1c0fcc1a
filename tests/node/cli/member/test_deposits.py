"""A teller splits, confirms, refunds and reverses deposits, and everybody sees only their part of it."""

from datetime import UTC, datetime

import pytest

from node.client import Client, Refused
from node.common.failure import Exit
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.contracts.controls.jobs import accept, apply_for_loan, without_money
from tests.protocol.contracts.teller.counter import book_of, current, newest, open_savings, owed, saved
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

MEMBER = person("m4")
"""Member 10."""


def borrow(town: Town) -> int:
    coop = town.coop
    coop.checked(coop.directors[-1], *[c("members.grant_role", person(n), "credit", 0) for n in ("m5", "m6")])
    loan = apply_for_loan(coop, MEMBER)
    for name in ("m5", "m6"):
        coop.do(person(name), c("lending.approve", loan))
    assert accept(coop, MEMBER, loan).code == 0
    return loan


def refused(town: Town, name: str, line: str) -> str:
    height, (code, text) = town.coop.height, town.run(name, f"-y {line}")
    assert code in (Exit.REFUSED, Exit.USAGE) and town.coop.height == height, text
    return text


def test_p4_the_teller_chooses_loan_savings_and_shares_and_sees_whom_it_credits(town: Town) -> None:
    coop = town.coop
    account, loan = open_savings(coop, MEMBER, 3_000_00), borrow(town)
    with without_money(coop, MEMBER):
        coop.wait(40 * DAY)
    due, held = book_of(coop, loan).count_due(), saved(coop, account)
    shown = town.ok("till", "cash accounts 10")
    assert f"--loan {loan}   Emergency Loan   due now: {due / 100:,.2f} KES" in shown
    assert f"--savings {account}" in shown and "3,00" not in shown
    shown = town.ok("till", f"-y cash in 10 2000 --loan {due / 100} --savings {account}=300 --shares 500")
    assert f"for member 10 (account ending in {town.address('m4')[-4:]}, joined on 2026-01-" in shown
    assert f"300.00 KES to savings account {account}\n  500.00 KES to shares of class 1" in shown
    assert f"receipt {newest(coop)}" in shown and "Done in block" in shown
    assert book_of(coop, loan).count_due() == 0 and saved(coop, account) >= held + 300_00
    assert f"{due / 100:,.2f} KES to loan {loan}" in town.ok("till", "cash receipts")
    assert "归还 1 号贷款" in town.ok("till", "--lang zh -y cash in 10 20 --loan 5")
    assert "the numbers are: -" in refused(town, "till", f"cash in 11 100 --loan {loan}=100")
    assert "come to 101.00 KES" in refused(town, "till", "cash in 10 100 --shares 100 --current 1")
    assert "members.unknown_member" in refused(town, "till", "cash in 99 100")
    for wrong in ("0", "100 --shares 0"):
        assert "cli.bad_amount" in refused(town, "till", f"cash in 10 {wrong}")
    assert "at most 16 bytes" in refused(town, "till", "cash in 10 100 a-slip-number-too-long")
    assert "not a member's" in refused(town, "till", f"cash in {town.address('nobody')} 100")
    town.ok("till", f"-y cash in {town.address('nobody')} 100 R-1")
    assert "has also used slip r-1" in town.ok("till2", "-y cash in 10 100 r-1")


def test_p1_a_pending_deposit_says_so_and_stays_visible_until_it_ends(town: Town) -> None:
    coop, before = town.coop, town.coop.free(MEMBER)
    shown = town.ok("till", "-y cash in 10 30000 R10 --shares 500")
    assert "Pending since block" in shown and "Done" not in shown
    coop.wait(20 * DAY)
    (item,) = town.json("till", "cash pending")
    for name in ("till", "till2"):
        assert "30,000.00 KES   for member 10" in town.ok(name, "cash pending")
        assert f"coop cash confirm {item['hold']}" in town.ok(name, "due")
    assert "has been pending since" in town.ok("m1", "due") and "is pending until" in town.ok("m4", "due")
    assert "30,000" not in town.ok("m5", "due")
    assert "teller.allocated" in town.ok("till2", f"-y cash confirm {item['hold']}")
    assert coop.free(MEMBER) == before + 59 and town.json("till", "cash pending") == []
    town.ok("till", f"-y --cosigner {town.open_home('m1').path} cash in 10 500")
    assert coop.free(MEMBER) == before + 60
    (hold,) = town.json("till", "-y cash in 10 31000")["results"]
    town.ok("till2", f"-y approvals approve {town.file('till', f'cash refund {hold}')}")
    assert "has handed the cash back" in town.ok("m4", "due") and coop.free(MEMBER) == before + 60


def test_m6_a_typing_error_is_reversed_once_and_the_member_is_told(town: Town) -> None:
    coop = town.coop
    coop.do(MEMBER, c("assets.transfer", MEMBER, person("m5"), 1, current(coop, MEMBER), b""))
    town.ok("till", "-y cash in 10 5000 R-9")
    town.ok("m4", f"-y pay {town.address('m5')} 700")
    request = town.file("till", "cash reverse r-9 --reason '5,000 typed for 500'")
    assert "5,000 typed for 500" in town.ok("m1", f"-y approvals approve {request}")
    due = town.ok("m4", "due")
    assert "was reversed (5,000 typed for 500)" in due and "You owe 700.00 KES" in due
    assert "already been reversed" in refused(town, "till", f"cash reverse {newest(coop)} --reason again")
    assert "no deposit with" in refused(town, "till", "cash reverse R-8 --reason unknown")
    town.ok("till", f"-y cash in 10 500 {newest(coop)}")
    assert "--by receipt" in refused(town, "till", f"cash reverse {newest(coop) - 1} --reason either")
    assert town.ok("m1", "cash claims").strip() == "member 10   200.00 KES"
    teller = town.address("till")
    assert "reason: 5,000 typed for 500" in town.ok("m0", f"cash receipts --teller {teller}")
    for name in ("m5", "till2"):
        for line in ("cash claims", f"cash receipts --teller {teller}"):
            assert "rpc.not_yours" in refused(town, name, line)
    assert "rpc.not_yours" in refused(town, "m5", "cash accounts 10")
    request = town.file("d0", "cash write-off 10 200")
    for name in ("d1", "d2"):
        town.ok(name, f"-y approvals approve {request}")
    assert owed(coop, MEMBER) == 0 and town.json("m1", "cash claims") == []
    month = f"{datetime.fromtimestamp(coop.time, UTC):%Y-%m}"
    coop.wait(31 * DAY)
    items = town.json("m0", f"controls exceptions {month}")["items"]
    assert [one["event"]["event"] for one in items if one["heading"] == "reversals"] == [
        "reversed",
        "writtenOff",
    ]


def test_a_program_splits_a_deposit_and_files_its_reversal(town: Town) -> None:
    coop, before = town.coop, town.coop.free(MEMBER)
    account = open_savings(coop, MEMBER, 500_00)
    teller = Client.connect("http://localhost:1", genesis=coop.genesis).account(key_of("till"))
    with pytest.raises(Refused, match="no such loan"):
        teller.prepare_deposit(MEMBER.address, 900_00, loans={1: 100_00})
    teller.prepare_deposit(MEMBER.address, 900_00, savings={account: 400_00}, current=100_00).submit()
    assert (saved(coop, account), coop.free(MEMBER)) == (900_00, before)
    (request,) = teller.prepare_reversal(teller.address, newest(coop), "wrong member").submit().results
    assert coop.approve(person("m1"), request).results == (0,)
    assert (saved(coop, account), coop.free(MEMBER)) == (500_00, before - 1)
