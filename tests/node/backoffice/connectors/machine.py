"""The machine on which `coopd bank` runs for a `Town`. It has its own key, and no token of the node."""

import json
from contextlib import ExitStack

from node.backoffice.connectors.chain import Chain
from node.backoffice.connectors.service import open_runners
from node.backoffice.connectors.settings import load_bank_settings, open_key
from node.client.client import Client
from node.common.files import write_whole
from node.common.service_health import list_connector_warnings
from protocol.contracts.policies import address_of_key
from tests.bench.measure import find_free_ports
from tests.node.backoffice.connectors.daraja import INITIATOR, SECRETS, SHORT_CODE
from tests.node.backoffice.notifier.conftest import type_coopd
from tests.protocol.founded import c

GATEWAY = "http://localhost:1"


class Machine:
    """Use it in a `with` statement. `accounts` is the text of the tables of bank.toml."""

    def __init__(self, town, home, accounts):
        self.town, self.home, self.stack, self.runners = town, home, ExitStack(), {}
        home.mkdir(exist_ok=True)
        (home / "bank.toml").write_text(f'gateway = "{GATEWAY}"\n{accounts}')

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    @property
    def address(self):
        return address_of_key(open_key(self.home).public_key)

    def appoint(self, account):
        """Have the board resolve that this key is the connector of a linked account; two days pass."""
        coop = self.town.coop
        coop.checked(coop.directors[-1], c("bank.appoint_connector", account, self.address))

    def stop(self):
        self.stack.close()
        self.runners = {}

    def start(self):
        """Start anew, with nothing but what is on disk."""
        self.stop()
        key, client = open_key(self.home), self.stack.enter_context(Client.connect(GATEWAY))
        settings = load_bank_settings(self.home)
        self.runners = self.stack.enter_context(open_runners(settings, Chain(client, key), key))

    def round(self, seconds=0):
        """Let time pass, and do all that is due."""
        self.town.coop.wait(seconds)
        if not self.runners:
            self.start()
        for runner in self.runners.values():
            while runner.run_round():
                pass

    def lose_state(self):
        """Stop, and lose all that a backup leaves out."""
        self.stop()
        for path in (self.home / "connector-state").iterdir():
            path.unlink()

    def list_alerts(self):
        """Let the command do a round, and return what the node in the same data directory then warns of."""
        self.stop()
        self.coopd("bank run --once")
        return list_connector_warnings(self.home, self.town.coop.time)

    def coopd(self, line):
        return type_coopd(self.home, *line.split())

    def status(self):
        return json.loads(self.coopd("--json bank status").text)["accounts"][0]


def make_mpesa_machine(town, home, daraja):
    """Return a machine whose account `paybill` is at a mock of Daraja."""
    return Machine(town, home, write_mpesa_account(home, daraja))


def write_mpesa_account(home, daraja):
    """Write the secrets of the account `paybill`, and return its table for bank.toml."""
    (port,), lines = find_free_ports(1), ["[accounts.paybill]"]
    home.mkdir(exist_ok=True)
    values = {"kind": "mpesa", "base_url": daraja.url, "short_code": SHORT_CODE, "initiator": INITIATOR}
    values |= {"callback_url": f"http://127.0.0.1:{port}/hooks", "listen": f"127.0.0.1:{port}"}
    values |= {"nominated_number": "254722000000", **{f"{name}_file": name for name in SECRETS}}
    for name, secret in SECRETS.items():
        write_whole(home / name, secret.encode())
    return "\n".join(lines + [f'{key} = "{value}"' for key, value in values.items()])
