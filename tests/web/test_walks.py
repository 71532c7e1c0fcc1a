"""What members and officers do on the page, clicked in a real browser against three real nodes."""

import hashlib
import hmac

import pytest

from node.devtools.localnet.demo_coop import COOP, NAMES
from node.devtools.localnet.demo_genesis import demo_address
from tests.web.staff.counter_steps import activate, enter_back_office, post, take_cash
from tests.web.village import at, program

pytestmark = pytest.mark.cluster

NAME, WORDS = "Your name (stored only on this device)", "Purpose (others may see it)"
REASON = "Reason required to reject, or to approve an exception"
LIST_RULES = "[...document.querySelectorAll('.appraisal .%s')].map((one) => one.firstChild.data)"


def enter(device, button, amount, near=""):
    device.click(button, near=near)
    device.fill("Amount", amount)
    device.click("Continue")


def pay(device, who, amount, words=""):
    device.go("pay")
    device.fill("Payee", at(who))
    device.fill("Amount", amount)
    device.fill(WORDS, words)
    device.click("Continue")


def show_at_the_counter(device):
    device.fill(NAME, "Nia")
    device.click("Use this device")
    device.see("Show this at the counter")
    return device.text(".big")


def staff_laptop(village, laptop, who):
    return enter_back_office(village.let_in(laptop(), who))


def open_activation(till):
    """Open the file of the member whose phone waits; returns the member number."""
    till.go("members")
    return int(till.wait("document.querySelector('.items a')?.hash.split('/')[1]"))


def confirm(till, check, device):
    activate(till, open_activation(till), check)
    till.sign(f"Activate phone {check} for", receipt=f"Activated phone {check} for")
    device.click("Sign in")
    device.see("Hello, Nia")


def ask_for_a_loan(device, amount, purpose, kind="small loan"):
    device.click("Accounts", "Loans", kind, "Apply")
    for label, text in (("Loan amount", amount), ("Annual income", "60,000"), (WORDS, purpose)):
        device.fill(label, text)
    device.click("Continue")


def save_and_borrow(village, nia, letter):
    nia.click("Accounts")
    enter(nia, "Open account", "3000", near="savings book")
    nia.sign("Open savings account “savings book” with 3,000.00 CNY")
    ask_for_a_loan(nia, "600", "a goat")
    nia.see("It requires 6 months of membership; you have 0.")
    nia.click("Close")
    village.advance("190d")
    ask_for_a_loan(nia, "600", "a goat")
    nia.sign("Apply for 600.00 CNY for a goat")
    nia.click("View loan offer")
    nia.sign("Accept the terms", "Annual percentage rate (APR)")
    nia.see("Outstanding principal 600.00", "12 instalments left")
    nia.click("Pay now", "Continue")
    nia.sign("Repay 53.31 CNY on loan")
    nia.click("Pay off in full")
    nia.sign("Repay 546.69 CNY on loan")
    assert village.ask("loan_list", address=letter["address"])["items"] == []


def test_a_newcomer_gets_in_pays_borrows_votes_and_proves_it(village, phone, laptop, tmp_path):
    till, ren = (staff_laptop(village, laptop, who) for who in ("till", "ren"))
    bo = village.let_in(laptop(), "bo")
    letter = village.coop("ren", "teller", "enrol", "Nia", tmp_path / "letter.html")
    nia = phone().open(letter["link"])
    confirm(till, show_at_the_counter(nia), nia)
    assert letter["code"] not in nia.run("location.href + JSON.stringify(localStorage)")

    nia.see("Show your ID documents at the counter")
    ren.click(f"Member {letter['member']}", "Verify identity")
    ren.fill("National ID number (does not leave this device)", "ab-１２３ 4")
    pepper = village.coop("ren", "kyc", "secret")["pepper"]
    ren.fill("ID hashing secret (first time only)", pepper)
    ren.click("Continue")
    ren.sign("Confirm the identity of Member")
    tag = hmac.digest(bytes.fromhex(pepper[2:]), b"AB1234", "sha256")
    assert village.ask("members_member", member=letter["member"])["tag"] == "0x" + tag.hex()
    deposit = f"Deposit 4,000.00 CNY in cash for Member {letter['member']}, slip R-1."
    assert "Deposited 4,000.00 CNY" in take_cash(till, letter["member"], "4000", deposit, slip="R-1")
    nia.see("4,000.00")
    nia.click("Pay and join")
    nia.sign("Pay the entry fee", "Buy 5 shares", receipt="Paid the entry fee. Bought 5 shares")
    nia.see("3,480.00", "Coming up")

    pay(nia, "bo", "25,50", "<b>种子</b>")
    nia.sign("Pay 25.50 CNY to Member 2.", "Balance after payment 3,454.50", button="Confirm payment")
    bo.see("<b>种子</b>", "+25.50")
    nia.click("Home", "<b>种子</b>")
    nia.see(
        "Nia paid Member 2 25.50 CNY.", "The record is in this block, unaltered", "Your device verified this"
    )
    assert village.coop("bo", "verify", "receipt", nia.download("Download proof", "receipt.json"))

    save_and_borrow(village, nia, letter)

    number = village.propose(
        "ada", "budget", "More courses", "treasury.transfer", 1, 2, 50_000, memo="For the young"
    )
    village.advance("25h")
    nia.click("Home", "More courses")
    nia.see("Transfer 500.00 CNY from “running” to “education”.", "For the young")
    for choice in ("No", "Yes"):
        nia.click(choice)
        nia.sign(f"Vote “{choice}” on “More courses”.")
        assert (
            village.ask("gov_getVote", proposal=number, address=letter["address"])["choice"] == choice.lower()
        )
    nia.click("View proof")
    nia.see("Yes 1 No 0", "Your device verified this")


def test_who_joined_without_a_letter_and_lost_the_phone_gets_back_in(village, phone, laptop):
    till, ren = (staff_laptop(village, laptop, who) for who in ("till", "ren"))
    lost = phone().open(village.page)
    lost.click("Apply for membership")
    lost.see("Write it down")
    code, check = lost.text(".code"), show_at_the_counter(lost)
    lost.reload()
    ren.click(f"New applicant, verification code {check}", "Register application")
    post(ren, "Register a membership application")
    confirm(till, check, lost)

    new = phone().open(village.page)
    new.fill("Activation code", code[:-1])
    new.click("Activate my account")
    new.see("This code has a typing error")
    new.fill("Activation code", code.lower().replace("-", " "))
    new.click("Activate my account")
    check = show_at_the_counter(new)
    activate(till, open_activation(till), (int(check) + 1) % 1_000_000)
    till.see("The verification code does not match")
    till.click("Close")
    till.see("replaces all the member’s earlier devices")
    confirm(till, check, new)
    lost.click("Sign in")
    lost.see("This device is not authorised for the account")


def test_a_phone_adds_another_and_a_passkey_finds_its_account(village, phone):
    first, second = village.let_in(phone(), "lin"), phone()
    first.click("Settings", "Add another phone")
    second.open(first.run("document.querySelector('.qr').ariaLabel"))
    second.click("Browser key", "Use this device")
    check = second.text(".big")
    first.fill("Key of the new phone", second.text(".ref"))
    first.click("Continue")
    first.sign(f"Browser key {check}", "able to spend all your money")
    second.see("Available balance")
    second.reload()
    second.see("Available balance")
    exported = "async (m) => crypto.subtle.exportKey('jwk', await m.vault('get', m.me.key)).catch(String)"
    assert "not extractable" in second.call("keys me", exported)
    first.click("Remove", near=check)
    first.sign()
    second.see("Already registered")

    first.click("Sign out and remove this device", "Sign out")
    first.see("I have an activation letter")
    assert at("lin") not in first.run("JSON.stringify(localStorage)")
    first.click("Sign in")
    first.see("Available balance")
    pay(first, "bo", "1")
    first.sign(button="Confirm payment")


def test_cash_takes_two_cashiers_above_the_limit_and_goes_out_again(village, phone, laptop):
    till, desk = (staff_laptop(village, laptop, who) for who in ("till", "desk"))
    mei = village.let_in(phone(), "mei")
    till.go("till")
    till.see("Room in the till", "Left to take in today", "Limit", "Deposits that your free quota covers")
    till.go("members/9999")
    till.see("There is no member 9999.")
    receipt = take_cash(till, 13, "5,000.01", "once a second officer has counted the cash", slip="R-2")
    assert "Cash deposit Pending" in receipt
    assert village.balance("mei") == 200_000
    desk.click("Till", "Confirm the count")
    post(desk, "the deposit of 5,000.01 CNY")
    mei.see("7,000.01")
    mei.click("Pay", "Withdraw cash", f"Counter {at('till')[-4:].upper()}")
    mei.fill("Amount", "0.01")
    mei.click("Continue")
    mei.sign("Withdraw 0.01 CNY in cash", title="Pending")
    mei.see("Ready to collect at the counter")
    till.click("Till", "Pay out")
    post(till, "Pay 0.01 CNY in cash to Member 13")
    assert village.balance("mei") == 700_000


def test_a_code_fills_the_form_and_wrong_payments_stop_before_the_slip(village, phone):
    oya, pia = village.let_in(phone(), "oya"), village.let_in(phone(), "pia")
    pia.click("Receive")
    pia.fill("Amount", "1,200")
    pia.click("Copy link")
    oya.open(pia.run("navigator.clipboard.readText()"))
    oya.fill("Payee’s name (stored only on this device)", "Pia")
    village.pay("cy", "oya", 100)
    oya.see("2,001.00")
    oya.press("Enter", 13, "\r")
    oya.sign("Pay 1,200.00 CNY to Pia.", button="Confirm payment")
    pia.see("+1,200.00")
    for who, amount, said in (
        ("pia", "1.234", "Enter an amount above zero"),
        ("pia", "801.01", "801.00 CNY is available, but 801.01 CNY is needed."),
        ("liv", "1", "has no account here"),
    ):
        pay(oya, who, amount)
        oya.see(said)
        oya.press("Escape", 27)
    alike = at("cy")[:12] + "q" * 28 + at("cy")[-4:]
    oya.call("me", "({ name }, address) => name(address, 'Cy')", alike)
    pay(oya, "cy", "1")
    oya.see("Stop: this is not Cy.")
    oya.click("Back", "Pia", "Continue")
    oya.send("WebAuthn.setUserVerified", isUserVerified=False, **oya.finger)
    oya.click("Confirm payment")
    oya.see("Nothing was signed")
    assert village.balance("oya") == 80_100


def test_savings_shares_and_statements(village, phone):
    qiu = village.let_in(phone(), "qiu")
    qiu.click("Save")
    for product in ("savings book", "thirty days", "one year"):
        enter(qiu, "Open account", "600", near=product)
        qiu.sign(product)
    for button, amount, left in (("Deposit", "50", "650.00"), ("Withdraw", "400", "250.00")):
        enter(qiu, button, amount)
        qiu.sign(f"{amount}.00 CNY")
        qiu.see(f"Savings balance {left}")
    assert "650.00" in qiu.download("Download CSV", "statement.csv").read_text(encoding="utf-8-sig")
    qiu.click("thirty days")
    enter(qiu, "Give notice", "100")
    qiu.sign("Give notice to withdraw 100.00 CNY")
    qiu.see("Available from")
    qiu.click("one year")
    qiu.see("Maturity date")
    qiu.click("Withdraw")
    qiu.sign("of the interest")
    village.advance("31d")
    qiu.click("Shares", "Redeem shares")
    qiu.fill("Number of shares", "2")
    qiu.click("Continue")
    qiu.sign("Request redemption of 2 shares", "200.00")
    qiu.click("Cancel request")
    qiu.sign()
    qiu.click("Buy shares")
    qiu.fill("Number of shares", "1")
    qiu.click("Continue")
    qiu.sign("Buy 1 share:")
    qiu.see("You hold 11 shares 1,100.00")
    for _ in range(12):
        village.pay("cy", "qiu", 1)
    qiu.click("Transactions", "Older transactions")
    qiu.see("+3,180.00")


def test_guarantors_the_committee_and_treasurers(village, phone, laptop):
    village.advance("190d")
    rosa, sol, ivo = (
        village.let_in(phone(), "rosa"),
        village.let_in(phone(), "sol"),
        staff_laptop(village, laptop, "ivo"),
    )
    village.do("sol", "savings.open", ..., 1, 200_000)
    ask_for_a_loan(rosa, "9000", "a tractor")
    rosa.sign()
    (tractor,) = village.ask("loan_list", address=at("rosa"))["items"]
    ivo.go(f"loans/{tractor['loan']}")
    ivo.see("a tractor")
    ivo.fill(REASON, "The income is too low.")
    ivo.click("Reject")
    ivo.sign("9,000.00 CNY")
    plough = village.do("rosa", "lending.apply", ..., 1, 900_000, 12, 48_000_000, "a plough")
    ivo.go(f"loans/{plough}")
    failed, passed = (ivo.run(LIST_RULES % mark) for mark in ("failed", "passed"))
    assert "Total debt to savings" in failed and "Days in arrears" in passed
    ivo.fill(REASON, "She has always paid.")
    ivo.click(ivo.text(".loan-choices button:last-child"))
    ivo.sign("Record your reason")
    (given,) = village.ask("lending_reasons", loan=int(plough))
    assert given["reason"] == "0x" + hashlib.sha256(b"She has always paid.").hexdigest()
    village.do("rosa", "lending.withdraw", ..., int(plough))
    ask_for_a_loan(rosa, "1000", "a cart", "loan with guarantors")
    rosa.sign("loan with guarantors")
    (loan,) = village.ask("loan_list", address=at("rosa"))["items"]
    number = village.ask("members_byAccount", account=at("sol"))["member"]
    village.do("rosa", "security.request_guarantee", ..., loan["loan"], number, 50_000)
    sol.click("Accounts", "Loans", "Accept", "Continue")
    sol.sign("You lose this money")
    ivo.go(f"loans/{loan['loan']}")
    ivo.see("a cart", "Security (met) 500.00")
    ivo.click("Approve")
    ivo.sign()
    ivo.see("Approved by you (1 of 2).")
    rosa.click("Request a decision")
    rosa.see("needs the loan committee’s approval")
    rosa.click("Back")
    village.do("jun", "lending.approve", loan["loan"])
    rosa.see("View loan offer")
    rosa.click("Withdraw application")
    rosa.sign("Withdraw the application")

    eve, before = staff_laptop(village, laptop, "eve"), village.balance("tao")
    paid, declined = (
        village.do("fay", "treasury.request", 1, demo_address("tao"), amount, bytes(32))
        for amount in (1_100, 2_200)
    )
    rosa.click("Our co-op")
    rosa.see("Payments awaiting approval", "22.00")
    for payment, button, amount in ((paid, "Approve and sign", "11.00"), (declined, "Decline", "22.00")):
        eve.go(f"approvals/payment-{payment}")
        eve.click(button)
        eve.sign(amount)
    assert village.balance("tao") == before + 1_100


def test_a_recovery_is_confirmed_in_the_back_office_and_stopped_by_its_owner(
    village, phone, laptop, tmp_path
):
    uma, eve = village.let_in(phone(), "uma"), staff_laptop(village, laptop, "eve")
    village.coop("dan", "teller", "reissue", 21, "Uma", tmp_path / "letter.html")
    eve.go("approvals")
    eve.click("Approve and sign")
    eve.sign("Replace the activation letter or key of Member 21")
    assert village.ask("recovery_recovery", account=at("uma"))["confirmed"]
    uma.click("Settings", "Home", "I did not request this")
    uma.sign()
    assert village.ask("recovery_recovery", account=at("uma")) is None


def test_petitions_elections_priorities_and_sealed_ballots(village, phone):
    vera, types, paper = village.let_in(phone(), "vera"), COOP.votes, bytes([1] * 32)
    village.propose("hana", "petition", "A ramp")
    election = village.do(
        "cy", "voting.call_election", ..., types["election"], "A seat", paper, "board", 1, 86_400, 1
    )
    village.do(
        "eve",
        "voting.call_priorities",
        ...,
        types["priorities"],
        "What first",
        paper,
        ("a well", "a road"),
        100,
    )
    hearing = village.ask("page_getSetup")["time"] + 60 * 3_600
    recall = program("members.revoke_role", demo_address("gus"), "board")
    sealed = village.do(
        "bo", "voting.call_hearing", ..., types["recall"], "Recall Gus", paper, recall, hearing
    )
    village.do("kai", "voting.stand", ..., election)
    vera.go(f"decide/{election}")
    vera.click("Stand for election")
    vera.sign("Stand for election in “A seat”")
    vera.click("A ramp", "Sign the petition")
    vera.sign("Sign the petition for a vote on “A ramp”")
    vera.see("1 of 3 members")

    village.advance("169h")
    vera.click("A seat", "Member 22", "Member 11", "Continue")
    vera.sign("Member 22 › Member 11")
    vera.see("You have voted")
    vera.click("What first", "Allocate my credits")
    vera.see("You have 100 credits")
    vera.fill("a road", "81")
    vera.click("Continue")
    vera.sign("a road 81")
    vera.see("a road 9.0")
    vera.click("Recall Gus", "No")
    vera.sign("Cast a sealed “No”")
    vera.click("Yes", "Close")
    copy = vera.download("Download the reveal code", f"ballot-{sealed}.txt").read_text()
    assert village.ask("gov_getTally", proposal=sealed)["no"] == 0

    village.advance("75h")
    vera.click("Reveal my ballot")
    vera.see("Reveal your “No”")
    other = village.let_in(phone(), "vera")
    other.go(f"decide/{sealed}")
    other.click("Reveal my ballot")
    other.fill("Reveal code", copy)
    other.click("Continue")
    other.sign("Reveal your “No”")
    assert village.ask("gov_getTally", proposal=sealed)["no"] == 1


def test_a_member_objects_to_what_has_passed(village, phone):
    terms = ("shares.set_terms", 1, 5, 300, 30, 1_000, 10_000, 50_000)
    number = village.propose("ada", "shareholders", "More shares", *terms)
    village.advance("73h")
    for who in NAMES[:12]:
        village.do(who, "voting.vote", ..., number, 1)
    village.advance("8d")
    wen = village.let_in(phone(), "wen")
    wen.go(f"decide/{number}")
    wen.see("Passed, not yet in effect", "5 to 300 shares")
    wen.click("Object")
    wen.sign("Object to “More shares”")
    assert village.ask("gov_get", proposal=number)["objections"] == 1


def test_camera_keyboard_and_printer(village, phone):
    xia = village.let_in(phone(), "xia")
    # Chromium on Linux has a camera for tests, and no reader of codes.
    link = f"{village.page}#pay/{at('bo')}/3.50/CNY"
    xia.run(
        f"BarcodeDetector = class {{ detect = async (v) => v.videoWidth ? [{{ rawValue: {link!r} }}] : [] }}"
    )
    xia.click("Pay", "Scan a QR code", "Continue")
    xia.see("Pay 3.50 CNY to Member 2.")
    xia.press("Enter", 13, "\r")
    xia.see("Review and confirm")
    for key in (("Tab", 9), ("Tab", 9), ("Enter", 13, "\r")):
        xia.press(*key)
    xia.run("addEventListener('beforeprint', () => globalThis.wasPrinted = true)")
    xia.click("Print")
    xia.wait("globalThis.wasPrinted")
    xia.go("loan")
    xia.see("266.55")
    xia.run("document.querySelector('[type=range]').focus()")
    xia.press("ArrowRight", 39)
    xia.see("3,100.00 CNY", "275.46")
