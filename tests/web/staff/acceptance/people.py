"""The co-op of the walk, as its people use it: each has a device of their own."""

import re

from protocol.addresses import parse_address
from tests.cluster.manual.lakeside import get_address
from tests.cluster.manual.stage import Stage, get_ports
from tests.cluster.real_cluster import wait_until
from tests.web.staff.acceptance import founding
from tests.web.staff.acceptance.crowd import Crowd
from tests.web.staff.acceptance.founding import FOUNDERS
from tests.web.staff.counter_steps import activate, ask
from tests.web.staff.inspection import inspect, inspect_words
from tests.web.staff.office import Laptop

DAY = 86_400
AT_SOUTH = ("teller2", "manager")
CROWD = 399
"""With one unknown person they fill a schedule of 400 rows. They are also the quorum of a vote."""
SCREEN = """location.pathname === '/staff' && [
  location.hash.slice(1),
  document.querySelector('dialog[open] h2')?.innerText ?? '',
  document.querySelector('dialog[open] .main')?.innerText ?? '',
]"""


class Computer(Laptop):
    """Inspects each screen and sheet of the back office when the walk first comes to it.

    The words are checked whenever somebody reads them.
    """

    def __init__(self, browser, page, inspected):
        super().__init__(browser)
        self.page, self.place, self.keys_pressed, self._inspected = page, None, 0, inspected

    def go(self, route):
        super().go(route)
        self.look()

    def see(self, *texts):
        super().see(*texts)
        self.look()

    def keys(self, *names):
        self.keys_pressed += len(names)
        super().keys(*names)

    def look(self):
        if not (screen := self.run(SCREEN)):
            return
        name = "-".join(re.findall("[a-z]+", " ".join(screen).lower())) or "start"
        name += "-one" if re.search(r"\d", screen[0]) else ""
        if name in self._inspected:
            inspect_words(self, name)
        else:
            self._inspected.append(name)
            inspect(self, f"walk-{len(self._inspected):03}-{name}", ("en",) if screen[1] else ("zh", "en"))

    def enter(self, place):
        """Sign in to the back office (`staff`) or the members' page (``), unless that is open."""
        if self.place != place:
            self.put_away()
            self.open(self.page + place).click("Sign in")
            self.wait(
                "document.querySelector('nav a') && document.documentElement.dataset.ready !== 'sign-in'"
            )
            self.place = place
        return self

    def put_away(self):
        """Close the page, which would otherwise load its screen again after every block."""
        self.send("Page.navigate", url="about:blank")
        self.place = None


class People:
    """Has the interface of `Office` for the steps that other tests share, but no access to the ledger.

    A founder is known by their handle, and any other member by their number.
    """

    def __init__(self, stage: Stage, browser):
        self.stage, self.folder, self._browser = stage, stage.get_home("desktop"), browser
        self.devices, self.inspected = {}, []

    def set_up(self, members):
        """Do all that takes commands."""
        founding.found_coop(self.stage)
        self.names = founding.load_books(self.stage, members)
        self.letters = founding.read_letters(self.stage)
        self.recovery_key = founding.create_recovery_key(self.stage)
        self.crowd = Crowd(self.stage, dict(list(self.letters.items())[-CROWD:]))
        self.crowd.activate()
        for handle in FOUNDERS:
            self._link(handle)

    def _link(self, handle):
        device = self._make_device(handle)
        device.open(f"{device.page}staff#link/{get_address(handle)}")
        device.click("Create the key")
        device.see("Verification code")
        key = device.run("document.querySelector('.ref').textContent").rpartition(" ")[2]
        filed = founding.type_as(self.stage, handle, f"device add {key}")
        for director in [one for one in founding.DIRECTORS if one != handle][:2]:
            founding.type_as(self.stage, director, re.search(r"approvals approve \d+", filed)[0])
        device.put_away()

    def _make_device(self, who):
        page = f"http://localhost:{get_ports('south' if who in AT_SOUTH else 'north')[1]}/"
        self.devices[who] = Computer(self._browser, page, self.inspected)
        return self.devices[who]

    address = staticmethod(get_address)

    def find_address(self, member):
        """Return the bytes of a member's address, as the registrar's page knows them."""
        return parse_address(ask(self.laptop("registrar"), "directory_getRecord", member=member)["account"])[
            1
        ]

    def laptop(self, who, route=None):
        """Return somebody's device, signed in to the back office."""
        device = self.devices[who].enter("staff")
        if route is not None:
            device.go(route)
        return device

    def phone(self, member, route="home"):
        """Return a member's device on the members' page. A teller activates it when it is first used."""
        if member not in self.devices:
            check = self.scan_letter(member)
            activate(
                self.laptop("teller"),
                member,
                check,
                self.letters[member].partition("/")[0],
                self.laptop("treasurer"),
            )
            self.laptop("teller").sign(f"Activate phone {check}")
            self.laptop("teller").printed()  # The member signs a slip.
        device = self.devices[member].enter("")
        device.go(route)
        return device

    def scan_letter(self, member):
        """Open a letter's link on a new phone; returns the verification code that it shows."""
        device = self._make_device(member)
        device.open(f"{device.page}#claim/{self.letters[member]}")
        device.fill("Your name (stored only on this device)", "Me")
        device.click("Use this device")
        device.see("Show this at the counter")
        return device.text(".big")

    def approve(self, who, title, *shown):
        """Find an item in somebody's approvals queue, read it and sign it."""
        device = self.laptop(who, "approvals")
        item = f"[...document.querySelectorAll('.items a')].find((one) => one.innerText.includes({title!r}))"
        device.go(device.wait(f"{item}?.hash.slice(1)"))
        device.see(*shown)
        device.click("Approve and sign")
        device.sign()
        return device

    def put_away(self):
        for device in self.devices.values():
            if device.place is not None:
                device.put_away()

    def pass_days(self, days):
        """Stop the nodes that run, move the clock, and start them again."""
        self.put_away()
        self.stage.go_to(self.stage.now + days * DAY)
        self.wait_for_names()

    def wait_for_names(self):
        """Wait until the directory nodes that run have loaded their search index."""
        for node in set(founding.DIRECTORY_NODES) & set(self.stage.nodes):
            wait_until(
                lambda node=node: (self.stage.ask(node, "directory_getStatus") or {}).get("isServing"),
                node,
                0.5,
            )

    def close(self):
        """Close the devices, and return the errors that they have logged."""
        complaints = [one for device in self.devices.values() for one in device.complaints()]
        for device in self.devices.values():
            device.close()
        return complaints
