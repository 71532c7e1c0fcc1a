"""Officers' keys in the back office: a false page, a new laptop, and a group whose only laptop has died."""

import re
from contextlib import contextmanager

import pytest

from node.gateway.page_files import Site
from node.wallet.officer_codes import compute_policy_code, derive_spare_key, generate_spare_code
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.protocol.contracts.controls.office import read_shillings
from tests.protocol.officer_keys import any_of, set_keys
from tests.web.staff.counter_steps import take_cash
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

SIGN_KEYS = """(m, keys) =>
  m.act([['auth.set_policy', { policy: [1, keys.map((key) => [0, m.unhex(key), 1])] }]])"""
APPROVE = """(m, request, hash) =>
  m.act([['controls.approve', { request, hash: m.unhex(hash) }]])
    .then(() => null, (refused) => refused.slug)"""
REFUSAL = "(m, method, params) => m.call(method, params).then(() => null, (refused) => refused.slug)"


def keys_of(office, one):
    return office.coop.ask("controls", "keys", one.address)


def file_request(laptop):
    """Sign the change that is being shown; returns its verification code."""
    code = laptop.text("dialog .big")
    laptop.sign(f"verification code {code}", button=laptop.text("dialog button.main"))
    return code


def approve(laptop, code):
    laptop.go("approvals")
    laptop.go(laptop.wait("document.querySelector('.items a')?.hash.slice(1)"))
    laptop.see(f"verification code {code}")
    laptop.click("Approve and sign")
    laptop.sign()


def test_a_key_that_a_false_page_adds_opens_nothing_and_everybody_is_warned(office_without_names):
    office, owner = office_without_names, office_without_names.who("director")
    director, colleague, supervisor = map(office.laptop, ("director", "director2", "supervisor"))
    thief = office.make_laptop().open(f"{office.page}staff#link/{office.address('director')}")
    thief.click("Create the key")
    keys = [one.call("me", "(m) => m.me.key") for one in (director, thief)]
    director.call("act codec", SIGN_KEYS, keys)
    director.click("Confirm")
    director.see("your keys are not confirmed")
    inspect(director, "keys-unconfirmed")
    supervisor.see("nobody has confirmed their keys: Member 1")
    thief.sign_in()
    assert thief.menu() == []
    assert thief.call("rpc", REFUSAL, "members_member", {"member": 6}) == "rpc.not_yours"
    colleague.click("My keys")
    colleague.click("Confirm these keys")
    assert file_request(colleague) == director.text(".big")
    [request] = office.coop.ask("controls", "requests", None)
    assert thief.call("act codec", APPROVE, request.request, request.hash.hex()) == "controls.unconfirmed"
    director.click("Go back to the confirmed keys")
    director.sign()
    assert keys_of(office, owner).is_confirmed
    assert director.call("rpc", REFUSAL, "members_member", {"member": 6}) is None


def test_a_new_laptop_is_linked_by_member_number_and_six_digits(office_without_names):
    office, owner = office_without_names, office_without_names.who("treasurer")
    phone, new = office.member_page("treasurer", office.make_laptop()), office.make_laptop()
    new.open(f"{office.page}staff").click("Link this computer")
    new.fill("Your member number or account address", office.number("treasurer"))
    new.click("Create the key")
    phone.go("settings")
    phone.click("Add another device")
    phone.fill("Verification code on the new device", new.text(".big"))
    phone.click("Continue")
    code = file_request(phone)
    new.click("Sign in")
    new.see("It has not been approved yet")
    new.click("Back")
    [request] = office.coop.ask("controls", "requests", None)
    for handle in ("manager", "director"):
        office.coop.approve(office.who(handle), request.request)
    new.sign_in()
    assert "accounting" in new.menu() and code == compute_policy_code(keys_of(office, owner).confirmed.policy)


@contextmanager
def open_small_coop(browser, folder, monkeypatch, *, founders):
    """Yield the office of a co-op whose founders do all the work, and their spare codes by member number."""
    roles = {"cashier": 0, "desk": 0, "custodian": 1, "registrar": 2}
    offices = {role: [f"d{at % founders}"] for role, at in roles.items()}
    coop = StoredCoop(folder / "backup", kind="village", members=4, board=founders, offices=offices)
    codes = {coop.number[one]: generate_spare_code() for one in coop.directors}
    for one, code in zip(coop.directors, codes.values(), strict=True):
        set_keys(coop, one, any_of(one, derive_spare_key(code).public_key))
    coop.chain.store.close()
    for town in open_town(coop, folder, monkeypatch):
        town.gateway.service.site = Site(name="Group", staff_browser_keys=True)
        with open_office(town, browser) as office:
            yield office, codes


def use_spare(laptop, member, code):
    laptop.click("Use my spare code")
    laptop.fill("Your member number, if you have one", member)
    laptop.fill("Spare code", code)
    laptop.sign_in()


def make_new_keys(laptop, member):
    """Make a browser key and a spare code, up to the confirmation; returns the spare code."""
    laptop.click("New key on this computer")
    laptop.choose_browser_key(f"passphrase of {member}")
    laptop.click("Continue")
    spare = laptop.text("dialog .answer")
    laptop.click("I have written it down")
    laptop.fill("Spare code", spare)
    laptop.click("Continue")
    return spare


def use_new_key(laptop, member):
    laptop.see("Sign in to the back office")
    buttons = laptop.run("[...document.querySelectorAll('button')].map((one) => one.innerText)")
    own = next((text for text in buttons if text.startswith(f"Member {member},")), "Sign in")
    laptop.sign_in(f"passphrase of {member}", own)


def take_the_tellers_own_deposit(office, laptop):
    """The teller saves like every member of the group, so another officer counts her cash."""
    before = read_shillings(office.coop, office.coop.till)
    laptop.click("Lock")
    use_new_key(laptop, 1)
    assert "Pending" in take_cash(laptop, 1, "200", "once a second officer has counted the cash")
    assert read_shillings(office.coop, office.coop.till) == before
    laptop.click("Lock")
    use_new_key(laptop, 3)
    laptop.go("approvals")
    laptop.click("Confirm the count")
    laptop.sign("Count the cash deposit of Member 1")
    assert read_shillings(office.coop, office.coop.till) == before + 200


def test_three_officers_work_on_a_new_laptop_after_nine_signatures(browser, tmp_path, monkeypatch):
    with open_small_coop(browser, tmp_path, monkeypatch, founders=3) as (office, codes):
        laptop, height = office.make_laptop().open(f"{office.page}staff"), office.coop.height
        for member in codes:
            use_spare(laptop, member, codes[member])
            codes[member] = make_new_keys(laptop, member)
            code = file_request(laptop)
            laptop.click("Lock")
            for other in sorted(codes.keys() - {member}):
                if other < member:
                    use_new_key(laptop, other)
                else:
                    use_spare(laptop, other, codes[other])
                approve(laptop, code)
                laptop.click("Lock")
        assert office.coop.height - height == 9
        for one, spare in zip(office.coop.directors, codes.values(), strict=True):
            _, (_, (_, key, _)) = keys_of(office, one).confirmed.policy
            assert key == derive_spare_key(spare).public_key
        assert (
            re.findall("|".join(["passphrase", *[one[:9] for one in codes.values()]]), laptop.stored()) == []
        )
        inspect(laptop, "sign-in-shared")
        laptop.click("Sign in")
        laptop.fill("Passphrase", "passphrase of 3")  # The second officer signed in last.
        laptop.click("Unlock")
        laptop.see("This passphrase does not open the key")
        laptop.keys("Escape")
        laptop.call("session", "(m) => void m.leave()")
        laptop.wait("location.pathname === '/'")
        use_new_key(laptop.open(f"{office.page}staff"), 3)
        assert "members" in laptop.menu()
        take_the_tellers_own_deposit(office, laptop)


def test_a_single_founder_needs_nobody_else_and_decides_for_the_board(browser, tmp_path, monkeypatch):
    with open_small_coop(browser, tmp_path, monkeypatch, founders=1) as (office, codes):
        laptop = office.make_laptop().open(f"{office.page}staff")
        use_spare(laptop, "", codes[1])
        inspect(laptop, "keys")
        make_new_keys(laptop, 1)
        laptop.click("Confirm")
        use_new_key(laptop, 1)
        laptop.go("governance/budgets")
        laptop.click("New fund")
        laptop.fill("Name", "Hall")
        laptop.fill("Purpose", "a new roof")
        laptop.click("Review")
        laptop.sign("Create the fund “Hall”", button=laptop.text("dialog button.main"))
        laptop.see("Hall a new roof")
