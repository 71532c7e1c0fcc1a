"""A real Ethereum network on loopback with a small token, and a second endpoint that a test can falsify."""

import json
import re
import subprocess
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

from node.backoffice.connectors.erc20.transfers import Watched
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import leave_out

PACKAGES = Path(__file__).parents[4] / "web/node_modules/@foundry-rs"
NETWORK = 31_337
CONTRACT = "0x" + "70" * 20
COOP = "0x" + "c0" * 20
_OPCODES = {
    "ADD": 0x01,
    "SUB": 0x03,
    "LT": 0x10,
    "EQ": 0x14,
    "SHR": 0x1C,
    "CALLER": 0x33,
    "CALLDATALOAD": 0x35,
    "MSTORE": 0x52,
    "SLOAD": 0x54,
    "SSTORE": 0x55,
    "JUMPI": 0x57,
    "DUP1": 0x80,
    "LOG3": 0xA3,
    "RETURN": 0xF3,
    "REVERT": 0xFD,
}
_TOKEN = """
    0 CALLDATALOAD 224 SHR
    DUP1 0xa9059cbb EQ @transfer JUMPI
    DUP1 0x70a08231 EQ @balance JUMPI
    0x313ce567 EQ @decimals JUMPI
    fail: 0 0 REVERT
    decimals: {decimals} 0 MSTORE 32 0 RETURN
    balance: 4 CALLDATALOAD SLOAD 0 MSTORE 32 0 RETURN
    transfer: 36 CALLDATALOAD CALLER SLOAD LT @fail JUMPI
    36 CALLDATALOAD CALLER SLOAD SUB CALLER SSTORE
    36 CALLDATALOAD 4 CALLDATALOAD SLOAD ADD 4 CALLDATALOAD SSTORE
    36 CALLDATALOAD 0 MSTORE
    4 CALLDATALOAD CALLER 0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef 32 0 LOG3
    1 0 MSTORE 32 0 RETURN
"""
"""transfer, balanceOf and decimals. A balance is stored in the slot that its address names."""


def assemble(source: str) -> bytes:
    """Assemble opcodes, numbers and labels. Every number is pushed as 32 bytes."""
    labels: dict[str, int] = {}
    for _ in range(2):
        code = b""
        for word in source.split():
            if word.endswith(":"):
                labels[word[:-1]] = len(code)
                code += b"\x5b"
            elif word in _OPCODES:
                code += bytes([_OPCODES[word]])
            else:
                value = labels.get(word[1:], 0) if word.startswith("@") else int(word, 0)
                code += b"\x7f" + value.to_bytes(32)
    return code


def post(port: int, request: dict[str, Any]) -> dict[str, Any]:
    with closing(HTTPConnection("127.0.0.1", port, timeout=PATIENCE_SECONDS)) as connection:
        connection.request("POST", "/", json.dumps(request), {"Content-Type": "application/json"})
        return json.load(connection.getresponse())


class Relay(HTTPServer):
    """Passes requests on to anvil, keeps them, and gives each answer to `falsify`."""

    target: int
    requests: list[dict[str, Any]]
    falsify: Callable[[dict[str, Any], dict[str, Any]], Any]


class _Handler(BaseHTTPRequestHandler):
    server: Relay

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append(request)
        answer = post(self.server.target, request)
        self.server.falsify(request, answer)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def log_message(self, *_: Any) -> None:
        pass


class Network:
    """A block is final four to six blocks later. The wallets are anvil's own, and it signs for them."""

    def __init__(self, port: int, relay: Relay, decimals: int) -> None:
        self.port, self.relay = port, relay
        self.urls = [f"http://127.0.0.1:{one}/" for one in (port, relay.server_port)]
        self.watched = Watched(NETWORK, bytes.fromhex(CONTRACT[2:]), decimals, bytes.fromhex(COOP[2:]), 1)
        self.wallets = self.call("eth_accounts")
        self.call("anvil_setCode", CONTRACT, "0x" + assemble(_TOKEN.format(decimals=decimals)).hex())
        self.call("anvil_setBalance", COOP, hex(10**18))
        self.call("anvil_impersonateAccount", COOP)
        for wallet in self.wallets:
            self.set_balance(wallet, 10**30)
        self.finalise()

    def call(self, method: str, *params: Any) -> Any:
        answer = post(self.port, {"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
        assert "error" not in answer, answer
        return answer["result"]

    def set_balance(self, address: str, units: int) -> None:
        self.call("anvil_setStorageAt", CONTRACT, f"0x{address[2:]:0>64}", f"0x{units:064x}")

    def transfer(self, sender: str, units: int, to: str = COOP) -> str:
        """Send tokens in a block of their own, and return the receipt."""
        data = f"0xa9059cbb{to[2:]:0>64}{units:064x}"
        sent = self.call(
            "eth_sendTransaction", {"from": sender, "to": CONTRACT, "data": data, "gas": "0x30000"}
        )
        self.call("anvil_mine", 1)
        assert self.call("eth_getTransactionReceipt", sent)["status"] == "0x1"
        return f"{sent}:0"

    def sign(self, wallet: str, message: str) -> str:
        return self.call("personal_sign", "0x" + message.encode().hex(), wallet)

    def finalise(self) -> None:
        self.call("anvil_mine", 6, 0)


@contextmanager
def open_network(decimals: int = 6, now: int = 1_800_000_000) -> Iterator[Network]:
    programs = sorted(PACKAGES.glob("anvil-*/bin/anvil"))
    if not programs:
        leave_out("anvil is not installed: npm ci --prefix tests/web")
    options = f"--host 127.0.0.1 --port 0 --slots-in-an-epoch 2 --no-mining --accounts 3 --timestamp {now}"
    with (
        subprocess.Popen([programs[0], *options.split()], stdout=subprocess.PIPE, text=True) as anvil,
        Relay(("127.0.0.1", 0), _Handler) as relay,
    ):
        serving = threading.Thread(target=relay.serve_forever, args=(0.01,))
        serving.start()
        draining = threading.Thread(target=anvil.stdout.read)
        try:
            ports = (re.search(r"Listening on 127\.0\.0\.1:(\d+)", line) for line in anvil.stdout)
            relay.target = int(next(filter(None, ports))[1])
            relay.requests, relay.falsify = [], lambda request, answer: None
            draining.start()
            yield Network(relay.target, relay, decimals)
        finally:
            anvil.kill()
            relay.shutdown()
            serving.join()
            if draining.ident:
                draining.join()
