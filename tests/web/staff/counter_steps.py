"""What staff do at the counter again and again, for the tests of Members and Till."""

import struct
import zlib

from tests.node.staffed_office import who
from tests.web.staff.office import CATCH_PRINTS

ACTIVE = "document.activeElement.id"
CODE = "Activation code on the member’s letter"


def enter_back_office(device):
    """Follow the link from the members' page, with the browser key that the device has there."""
    device.click("Back office", "Sign in")
    device.run(CATCH_PRINTS)
    return device


def post(device, *said, button="Confirm"):
    """Read the confirmation and sign it, for a step that ends with a printout or another page."""
    device.see("Review and confirm", *said)
    device.click(button)
    while "Awaiting confirmation" in device.text():
        device.click("Check status")
    device.wait("!document.querySelector('dialog[open]')")


def take_cash(teller, member, amount, *said, slip=None):
    """Post a deposit without a split; returns the text of its receipt."""
    teller.go(f"members/{member}")
    teller.fill(teller.text(".field:has(#field-cash) span"), amount)
    if slip:
        teller.fill("Paper slip number (optional)", slip)
    teller.click("Review deposit")
    post(teller, *said, button="Post deposit")
    return teller.printed()


def witness(teller, officer, *said):
    """Choose a witness, who signs on their own laptop; the teller's confirmation is then open."""
    teller.see("Who is the witness?")
    choice = f"dialog button[value={officer.call('me', '(m) => m.me.address')}]"
    if teller.run(f"document.querySelector('{choice}').ariaPressed") == "false":
        teller.click(teller.text(choice), selector=choice)
    teller.click("Continue")
    teller.see("The witness signs")
    officer.go("counter")
    officer.see("Sign as witness", *said)
    officer.click("Sign as witness")
    teller.see("Review and confirm")


def activate(teller, member, check, code=None, officer=None):
    """Enter the verification code of a waiting phone; the confirmation is then open.

    Where a witness is needed, give the member's activation code and that officer's laptop.
    """
    teller.go(f"members/{member}")
    teller.click("Activate phone")
    teller.fill("Verification code on the member’s phone", check)
    teller.click("Continue")
    if officer:
        teller.fill(CODE, code)
        teller.click("Continue")
        witness(teller, officer)


def set_value(device, name, value):
    """Set a field into which nothing can be typed as text: a date, a list, or a part of a deposit."""
    field = f"document.getElementById('field-{name}')"
    is_offered = f"[...{field}.options].some((one) => one.value === String({value!r}))"
    device.wait(f"{field} !== null && (!{field}.options || {is_offered})")
    notify = f"['input', 'change'].forEach((name) => {field}.dispatchEvent(new Event(name)))"
    device.run(f"{field}.value = {value!r}; {notify}")


def ask(device, method, **params):
    """Call the gateway as the person at a device."""
    return device.call("rpc", "(m, method, params) => m.call(method, params)", method, params)


def approve_request(office, handle):
    """Approve the only open request."""
    (filed,) = office.coop.ask("controls", "requests", None)
    assert office.coop.approve(who(handle), filed.request).code == 0
    assert office.coop.ask("controls", "requests", None) == ()


def write_picture(path, width, height, colour_at):
    """Write a PNG file."""
    rows = b"".join(b"\0" + b"".join(bytes(colour_at(x, y)) for x in range(width)) for y in range(height))
    parts = (
        (b"IHDR", struct.pack(">2I5B", width, height, 8, 2, 0, 0, 0)),
        (b"IDAT", zlib.compress(rows)),
        (b"IEND", b""),
    )
    chunks = [
        struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))
        for kind, data in parts
    ]
    path.write_bytes(b"\x89PNG\r\n\x1a\n" + b"".join(chunks))
    return path


def write_portrait(path):
    """Write the outline of a head and shoulders."""

    def colour_at(x, y):
        is_person = (x - 60) ** 2 + (y - 58) ** 2 < 900 or (x - 60) ** 2 + (y - 150) ** 2 < 3_200
        return (125, 82, 56) if is_person else (214, 226, 232)

    return write_picture(path, 120, 150, colour_at)
