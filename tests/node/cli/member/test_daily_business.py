"""The commands of a teller's day, and the board's decision after an outage."""

from pathlib import Path

from node.common.failure import Exit
from node.gateway.methods.officers import DEPOSIT_GAS
from tests.node.cli.member.founded_shell import Town
from tests.protocol.contracts.controls.jobs import lend
from tests.protocol.contracts.test_estates import BOOK, open_estate
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person


def test_the_till_shows_what_is_left_and_a_refusal_says_how_much_more_fits(town: Town) -> None:
    for member, amount in ((10, "24578.77"), (11, "25000"), (12, "25000")):
        receipt = town.json("till", f"-y cash in {member} {amount} R-{member}")
    assert 0.7 * DEPOSIT_GAS < receipt["gas"] <= DEPOSIT_GAS
    shown = town.ok("till", "cash till")
    assert "holds 74,578.77 KES, and has room for 175,421.23 KES more (limit 250,000.00 KES)" in shown
    assert "You can take 425,421.23 KES more today (limit 500,000.00 KES)" in shown
    assert "gas" not in shown and town.json("till", "cash till")["headroom"]["deposits"] > 6_000
    code, text = town.run("till", "-y cash in 9 175422 R-9")
    assert code == Exit.REFUSED and "has room for 175,421.23 KES more" in text
    code, text = town.run("till", "-y cash in 9 425422 R-9")
    assert code == Exit.REFUSED and "can take 425,421.23 KES more today" in text and "coop cash till" in text
    town.coop.wait(DAY)
    assert town.json("till", "cash till")["headroom"]["today"] == "50000000"
    code, text = town.run("m4", "cash till")
    assert code == Exit.REFUSED and "not a teller for KES" in text


def test_cash_is_banked_drawn_and_attested_and_an_auditor_confirms(town: Town) -> None:
    coop, till, bank = town.coop, town.address("till"), town.address("bank")
    coop.elect("auditor", [person("m4")])
    town.ok("till", f"-y cash draw {bank} 3000 B-1")
    town.ok("bank", f"-y cash bank {till} 1000 B-2")
    assert town.json("till", "cash till")["float"] == "200000"
    assert town.run("till", f"-y cash bank {till} 1000 B-3").code == Exit.REFUSED
    Path("statement.pdf").write_text("150,000.00")  # of a day before that cash moved
    assert "books 150,000.00" in town.ok("bank", "-y cash attest 150000 @statement.pdf 2026-02-01T12:00")
    assert "is confirmed yes" in town.ok("m4", f"-y cash confirm-attestation {bank} @statement.pdf")


def test_the_board_is_reminded_of_an_outage_and_waives_it_with_one_command(town: Town) -> None:
    coop, member = town.coop, person("m4")
    assert "No penalties or collection are waiting" in town.ok("m4", "loan outage")
    code, text = town.run("d0", "-y loan waive-outage")
    assert code == Exit.USAGE and "no penalties are held back" in text
    coop.committee = [person("m5"), person("m6")]
    coop.checked(coop.directors[-1], *[c("members.grant_role", one, "credit", 0) for one in coop.committee])
    lend(coop, member, shares=1)
    coop.run(seconds=25 * DAY)
    assert "are held back" in town.ok("m4", "loan outage")
    assert "coop loan waive-outage" in town.ok("d0", "due") and "outage" not in town.ok("m4", "due")
    number = town.file("d0", "loan waive-outage")
    town.ok("d1", f"-y approvals approve {number}")
    assert f"Request {number} has run." in town.ok("d2", f"-y approvals approve {number}")
    assert "are waived" in town.ok("m4", "loan outage") and "outage" not in town.ok("d0", "due")


def test_an_executor_closes_the_savings_of_an_estate(town: Town) -> None:
    coop, member = town.coop, person("m4")
    account, before = coop.do(member, c("savings.open", member, BOOK, coop.share)), coop.free(member)
    open_estate(coop, member, person("m5"))
    town.ok("m5", f"-y multisig propose {town.address('m4')} 'savings.close {account}'")
    assert coop.free(member) > before + 1
