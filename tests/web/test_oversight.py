"""Internal control on the page: a teller files a deposit, and a member rejects their death."""

import pytest

from node.gateway.page_files import Site
from tests.node.cli.member.founded_shell import found, open_town
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of, set_keys
from tests.web.looking import look_at, need_axe
from tests.web.staff.counter_steps import enter_back_office, post, set_value
from tests.web.staff.inspection import inspect
from tests.web.staff.office import listen

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture
def town(tmp_path, monkeypatch):
    """A founded co-op whose gateway listens, in a thread of this process."""
    for opened in open_town(found(tmp_path / "founded", is_staffed=True), tmp_path, monkeypatch):
        opened.gateway.service.site = Site(staff_browser_keys=True)
        with listen(opened) as opened.page:
            yield opened


def let_in(town, device, name):
    device.open(f"{town.page}#link/{town.address(name)}")
    device.fill("Your name (stored only on this device)", name)
    device.click("Use this device")
    device.see("coop device add")
    keys = (person(name).key, bytes.fromhex(device.text(".ref").rpartition("0x")[2]))
    set_keys(town.coop, person(name), any_of(*keys))
    device.reload()
    device.see(f"Hello, {name}")
    return device


def test_a_member_rejects_and_refutes_a_report_of_their_death(town, laptop):
    need_axe()
    coop, report = town.coop, c("members.report_death", 10, DOC)
    number, _ = coop.file(coop.registrar, (), report)
    member = let_in(town, laptop(), "m4")
    member.click(f"Request {number} reports that you have died. Reject it, or your account will be frozen")
    member.see("of till cash", "Two who keep the books", "no spare key", "cannot see relatives")
    member.click("I am alive")
    member.sign(f"You reject request {number}")
    assert coop.ask("controls", "request", number) is None
    coop.checked(coop.registrar, report)
    member.reload()
    look_at(member, "oversight", ["en"])
    member.click("I am alive")
    member.sign("You refute the report of your death")
    assert coop.ask("members", "member", 10).until == 0


def test_p1_a_pending_deposit_says_so_stays_on_the_screen_and_is_filed_for_its_count(town, laptop):
    coop, member = town.coop, person("m4")
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, 40 * coop.share, b"first"))
    before, till = coop.free(member), let_in(town, laptop(), "till")
    enter_back_office(till).go("members/10")
    till.type(40 * coop.share // 100)
    set_value(till, "part-shares-1", str(coop.share // 100))
    inspect(till, "split-deposit", ["en"])
    till.click("Review deposit")
    post(till, f"their account ends in {town.address('m4')[-4:]}", button="Post deposit")
    assert f"Pending Receipt number {town.address('till')[-4:].upper()}-000014" in till.printed()
    till.go("till")
    till.see("Deposit of 20,000.00 KES Pending Member 10")
    till.click("Ask a treasurer to count")
    till.sign("filed for approval", "the approval of one of", "Member 7", button="File for approval")
    (filed,) = coop.ask("controls", "requests", None)
    assert coop.free(member) == before
    assert coop.approve(person("m1"), filed.request).code == 0 and coop.free(member) == before + 39


def test_a_withdrawal_is_pending_until_it_is_cancelled_and_the_till_is_counted(town, laptop):
    coop, name = town.coop, town.address("till")[-4:].upper()
    coop.do(coop.till, c("assets.draw", coop.till, coop.bank, 1, 900_00, b"float"))
    member = let_in(town, laptop(), "m4")
    member.click("Pay", "Withdraw cash", f"Counter {name}")
    member.fill("Amount", "100")
    member.click("Continue")
    member.sign("Withdraw 100.00 KES in cash", title="Pending", receipt="Ready to collect at the counter")
    member.click("Cancel request")
    member.sign("Cancel the withdrawal of 100.00 KES")
    assert coop.ask("assets", "balance", person("m4").address, 1).outgoing == 0
    till = let_in(town, laptop(), "till")
    enter_back_office(till).click("Close till")
    till.fill("Cash in the till", "880")
    till.click("Continue")
    till.sign("The teller owes the shortage of 20.00 KES", button="File for approval")
    (filed,) = coop.ask("controls", "requests", None)
    assert coop.approve(person("m1"), filed.request).code == 0
    assert coop.ask("assets", "cashier", coop.till.address, 1).float == 880_00


def test_a_member_reads_what_a_payment_was_for_and_asks_to_transfer_shares(town, laptop):
    coop, holder = town.coop, person("m4")
    coop.do(holder, c("shares.buy", holder, 1, 2))
    coop.do(
        person("m2"),
        c("treasury.approve", coop.do(person("m1"), c("treasury.request", 1, holder, 1_00, DOC))),
    )
    member = let_in(town, laptop(), "m4")
    member.see("Paid by the co-op: office", "Shares bought")
    member.go("shares")
    member.click("Transfer shares")
    member.fill("Member number of the receiver", 11)
    member.fill("Number of shares", 2)
    member.click("Continue")
    member.sign("Ask the board to transfer 2 shares to Member 11")
    member.see("Transfer to Member 11 awaits the board")
    member.click("Cancel request")
    member.sign("Cancel the transfer of shares")
    assert coop.ask("shares", "pending_transfers", None) == ()


def test_a_dormant_member_reactivates_the_account_and_a_teller_files_that_for_another(town, laptop):
    coop, member = town.coop, let_in(town, laptop(), "m4")
    coop.review()  # The registrar has used up the admissions of one officer.
    letter = town.json("reg", "--yes teller enrol Nia letter.html")
    town.ok("reg", f"--yes call members attest_kyc {letter['member']} 1 30000 0x{'11' * 32} 0x{'33' * 32}")
    town.ok("till", f"--yes cash in {letter['address']} 3000 R-1")
    town.ok("till", "--yes teller call 'shares.buy 1 5'", letter["code"].encode())
    coop.wait(367 * DAY)
    member.reload()
    member.see("Your account has been dormant since")
    member.click("Keep my account active")
    member.sign("Keep your account active")
    assert not coop.ask("members", "dormancy", person("m4").address).is_dormant
    town.ok("nia", f"activate --plain {letter['code']}")
    till = let_in(town, laptop(), "till")
    enter_back_office(till).click(f"Member {letter['member']}", "Reactivate", selector="a b, button")
    till.sign("filed for approval", "Reactivate the dormant account of", button="File for approval")
    (filed,) = coop.ask("controls", "requests", None)
    assert coop.approve(coop.registrar, filed.request).code == 0
    assert not town.json("reg", f"query members dormancy {letter['address']}")["value"]["isDormant"]
