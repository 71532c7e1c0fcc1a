"""The members' page in browsers that forget, are old, or have a passkey that the chain would refuse."""

import pytest

from tests.cluster.real_cluster import wait_until
from tests.web.looking import look_at, need_axe
from tests.web.test_by_name import ON_A_PHONE, adopted, town

pytestmark = [pytest.mark.cluster, pytest.mark.slow]
__all__ = ["adopted", "town"]

PASSKEY, FORGETS = "Passkey (fingerprint, face or PIN)", "This browser may delete the key"
REORDER_CLIENT_DATA = """Object.defineProperty(AuthenticatorResponse.prototype, 'clientDataJSON', {
  get: () => new TextEncoder().encode('{"challenge":"","type":"webauthn.get"}').buffer })"""
SPOIL_SIGNATURE = """{
  const { get } = Object.getOwnPropertyDescriptor(AuthenticatorAssertionResponse.prototype, 'signature');
  Object.defineProperty(AuthenticatorAssertionResponse.prototype, 'signature', { get() {
    const signature = new Uint8Array(get.call(this));
    signature[10] ^= 1;
    return signature.buffer;
  } });
}"""


def changed(device, script):
    device.send("Page.addScriptToEvaluateOnNewDocument", source=script)
    return device


def link(town, device):
    return device.open(f"{town.page}#link/{town.address('m4')}")


def test_o3_a_browser_that_may_forget_says_so_before_it_makes_a_key_and_offers_the_letter(town, phone):
    need_axe()
    for is_kept in ("true", "false"):
        device = link(town, changed(phone(), f"navigator.storage.persist = async () => {is_kept}"))
        assert FORGETS not in device.text()
        device.click("Browser key")
        device.see("Anyone who can open this browser")
        assert (FORGETS in device.text()) == (is_kept == "false")
    look_at(device, "may forget", sights=ON_A_PHONE)
    warn = "(m, days) => m.forgetWarning(m.me.coop.time + days * 86400).textContent ?? ''"
    assert [device.call("ballots me", warn, days)[:35] for days in (6, 7)] == [
        "",
        "This browser may delete your ballot",
    ]
    device.go("welcome")
    device.click("Sign in")
    device.see("This device has no passkey", "I have an activation letter")


def test_o9_an_old_browser_is_told_so_and_a_passkey_is_tried_before_it_is_offered(town, phone):
    old = changed(phone(), "delete Array.prototype.at; delete Object.hasOwn")
    old.send("Page.navigate", url=town.page)
    wait_until(lambda: old.run("!!document.querySelector('[data-too-old]')"), "the script has given up")
    assert "This browser is too old" in old.text()

    device = link(town, changed(phone(), "delete AuthenticatorAttestationResponse.prototype.getPublicKey"))
    assert PASSKEY not in device.text() and "too old" not in device.text()

    for fault in (REORDER_CLIENT_DATA, SPOIL_SIGNATURE):
        device = link(town, changed(phone(), fault))
        device.click("Use this device")
        device.see("This passkey cannot be used.")
        assert device.call("me", "({ me }) => me.key") is None
    device.click("Back", "Use this device")
    device.see("Verification code")
    assert device.call("me keys", "(m) => m.schemeOf(m.me.key) === m.DEVICE")

    device = link(town, phone())
    device.click("Use this device")
    device.see("Verification code")
    assert device.call("me keys", "(m) => m.schemeOf(m.me.key) === m.PASSKEY")
