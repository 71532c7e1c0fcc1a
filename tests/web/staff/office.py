"""The co-op of `staffed_office.py` behind a gateway that listens, and the laptops of its people."""

import asyncio
import json
import socket
import threading
from contextlib import contextmanager
from unittest.mock import patch

import uvicorn

from node.gateway.app import configure_server
from tests.cluster.real_cluster import wait_until
from tests.node.staffed_office import PEOPLE, who
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of, set_keys
from tests.web.browser import Device

LAPTOP = (1366, 768)
CATCH_PRINTS = """globalThis.printouts = [];
globalThis.print = () => void printouts.push(document.querySelector('#paper > *')?.cloneNode(true))"""
KEY_CODES = {"Tab": 9, "Enter": 13, "Escape": 27, "ArrowUp": 38, "ArrowDown": 40, "/": 191}
STORED = "JSON.stringify([{ ...localStorage }, { ...sessionStorage }, document.cookie])"


class Laptop(Device):
    """A computer with a passkey, whose printer keeps what is printed."""

    def __init__(self, browser):
        super().__init__(browser)
        self.send("Page.addScriptToEvaluateOnNewDocument", source=CATCH_PRINTS)
        self.resize(*LAPTOP)

    def choose_browser_key(self, passphrase):
        self.click("Browser key")
        self.fill("New passphrase", passphrase)
        self.fill("Repeat the passphrase", passphrase)

    def sign_in(self, passphrase=None, button="Sign in"):
        self.click(button)
        if passphrase:
            self.fill("Passphrase", passphrase)
            self.click("Unlock")
        assert self.run("!!document.querySelector('nav.menu')"), self.text()

    def reload(self):
        """Load the page again, which signs out, and sign in. A sign-in lasts 12 hours of the clock."""
        super().reload()
        self.sign_in()

    def keys(self, *names):
        """Press keys, each once the page is at rest."""
        for name in names:
            self.wait("true")
            text = {"Enter": "\r", "/": "/"}.get(name, "")
            self.send(
                "Input.dispatchKeyEvent",
                type="keyDown",
                key=name,
                windowsVirtualKeyCode=KEY_CODES[name],
                text=text,
            )
            self.send("Input.dispatchKeyEvent", type="keyUp", key=name, windowsVirtualKeyCode=KEY_CODES[name])

    def find_member(self, text, number):
        """Open a member's file by the search."""
        self.keys("/")
        self.type(text)
        self.keys("Enter")
        self.wait(f"document.documentElement.dataset.ready === {json.dumps(f'members/{number}')}")

    def menu(self):
        return self.run("[...document.querySelectorAll('.menu .links a')].map((one) => one.hash.slice(1))")

    def stored(self):
        """Return all that the browser has stored as text."""
        return self.run(STORED)


class Office:
    """`coop` is a `Founded` and `town` a `Town`: they act for people who use no browser in a test."""

    def __init__(self, town, page, make_laptop):
        self.town, self.coop, self.page, self.make_laptop = town, town.coop, page, make_laptop
        self._laptops = {}

    @staticmethod
    def who(handle):
        """Return a person of `staffed_office.py`, or in any other town the holder of the key of that name."""
        return who(handle) if handle in PEOPLE else person(handle)

    def address(self, handle):
        return self.town.address(PEOPLE[handle].key_name if handle in PEOPLE else handle)

    def number(self, handle):
        return self.coop.number[self.who(handle)]

    def laptop(self, handle, route=None):
        """Return a person's own laptop, signed in to the back office; it is linked when it is first used."""
        if handle not in self._laptops:
            self._laptops[handle] = device = self.make_laptop()
            device.open(f"{self.page}staff#link/{self.address(handle)}")
            device.click("Create the key")
            self.add_key(handle, device)
            device.sign_in()
        if route is not None:
            self._laptops[handle].go(route)
        return self._laptops[handle]

    def add_key(self, handle, device):
        """Approve the key that a device has made, as `coop device add` does."""
        device.see("Verification code")
        key = device.run("document.querySelector('.ref').textContent").rpartition("0x")[2]
        owner = self.who(handle)
        set_keys(self.coop, owner, any_of(owner, bytes.fromhex(key)))

    def member_page(self, handle, device):
        """Sign a member in to the members' page on a device of the fixture `phone`."""
        device.open(f"{self.page}#link/{self.address(handle)}")
        device.fill("Your name (stored only on this device)", "Me")
        device.click("Use this device")
        self.add_key(handle, device)
        device.click("Sign in")
        device.wait("document.documentElement.dataset.ready?.startsWith('home')")
        return device


@contextmanager
def open_office(town, browser):
    """Yield the `Office` of any town. None of its laptops may have logged an error."""
    laptops = []

    def make_laptop():
        laptops.append(Laptop(browser))
        return laptops[-1]

    is_packed = patch("node.gateway.pages.takes", lambda request, coding: False)  # packing takes seconds
    with is_packed, listen(town) as page:
        yield Office(town, page, make_laptop)
        complaints = [one for laptop in laptops for one in laptop.complaints()]
        for laptop in laptops:
            laptop.close()
    assert complaints == []


@contextmanager
def listen(town):
    """Let a town's gateway listen, in a thread of this process; yields its URL."""
    service, loop = town.gateway.service, asyncio.new_event_loop()
    announce = service.on_committed
    # Blocks are also made in the test's thread, and the gateway's events belong to its own.
    town.coop.on_block = service.on_committed = lambda height: loop.call_soon_threadsafe(announce, height)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
        server = uvicorn.Server(configure_server(town.gateway.app, "127.0.0.1", port))

        def serve():
            with asyncio.Runner(loop_factory=lambda: loop) as runner:
                runner.run(server.serve([listener]))

        thread = threading.Thread(target=serve)
        thread.start()
        try:
            wait_until(lambda: server.started, "the gateway listens")
            town.gateway.loop = loop
            yield f"http://localhost:{port}/"
        finally:
            town.gateway.loop = None
            server.should_exit = True
            thread.join()
