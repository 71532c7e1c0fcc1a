"""A chain of real money behind nginx and Caddy, and visitors who come to them from another address.

The node and both proxies run in one network namespace, visitors in a second one, as threads that entered it.
The proxies' configurations are what `coopd proxy` prints, with a frame of temporary paths around them.
"""

import ctypes
import datetime
import os
import ssl
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final, TypeVar

import httpx
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from node.client.signers import sign_proof
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol.chain.genesis import Genesis
from tests.netns.namespaces import Namespaces
from tests.system_tools import find_tool

NAME: Final = "books.example.coop"
HERE, ELSEWHERE = 0, 1
"""Namespaces of the node with its proxies, and of the visitors."""
PORTS: Final = {"nginx": 443, "caddy": 8_443, "plain": 8_080}
"""Ports of the proxies; the plain one is nginx with nothing but proxy_pass."""
METRICS_PORT: Final = 9_600
TOKEN: Final = "the-token-of-the-operator"
READY_SECONDS: Final = 120
_CLONE_NEWNET: Final = 0x40000000
T = TypeVar("T")

NGINX_FRAME: Final = """
user root;
worker_processes 1;
pid {home}/nginx.pid;
error_log {home}/nginx.log;
events {{}}
http {{
    access_log {home}/access.log;
    client_body_temp_path {home}/body;
    proxy_temp_path {home}/proxy;
    include {home}/coopd.conf;
    server {{
        listen {port};
        location / {{ proxy_pass http://127.0.0.1:{gateway_port}; }}
    }}
}}
"""
CADDY_FRAME: Final = """
{{
    admin off
    http_port 8081
    https_port {port}
}}
"""


def enter(namespace: Path, work: Callable[[], T]) -> T:
    """Do something in a thread whose sockets belong to another network namespace."""

    def inside() -> T:
        libc = ctypes.CDLL(None, use_errno=True)
        with namespace.open() as there:
            if libc.setns(there.fileno(), _CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), "setns")
        return work()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(inside).result()


@dataclass(frozen=True, slots=True)
class Proxied:
    """What runs, and how to get there.

    Args:
        home: folder of the node.
        pid: of the node.
    """

    net: Namespaces
    home: Path
    genesis: Genesis
    trust: ssl.SSLContext
    pid: int

    def visit(self, work: Callable[[], T]) -> T:
        """Do something as somebody at another address."""
        return enter(self.net.path(ELSEWHERE), work)

    def url(self, door: str, scheme: str = "http") -> str:
        """Return the address of a proxy as visitors reach it."""
        secure = "" if door == "plain" else "s"
        return f"{scheme}{secure}://{self.net.host(HERE)}:{PORTS[door]}"

    def request(self, door: str, method: str, path: str, **options: Any) -> httpx.Response:
        """Ask a proxy as a visitor."""
        headers = {"host": NAME, **options.pop("headers", {})}
        named = {"sni_hostname": NAME}

        def ask() -> httpx.Response:
            with httpx.Client(verify=self.trust, timeout=60) as client:
                return client.request(
                    method, self.url(door) + path, headers=headers, extensions=named, **options
                )

        return self.visit(ask)

    def call(self, door: str, method: str, proof: str = "", **params: Any) -> Any:
        """Call a method; returns its result, or the slug of the refusal."""
        headers = {"authorization": f"Member {proof}"} if proof else {}
        body = {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}
        answer = self.request(door, "POST", "/rpc", json=body, headers=headers).json()
        return answer["result"] if "result" in answer else answer["error"]["data"]["slug"]

    def proof(self, name: str) -> str:
        """Return the proof that a member shows here."""
        expires = int(time.time()) + 2 * 3_600
        return sign_proof(demo_key(name), self.genesis.compute_hash(), NAME, demo_address(name), expires)


@contextmanager
def open_proxied(home: Path, quiet_seconds: int, cut_seconds: int) -> Iterator[Proxied]:
    """Start a node with its gateway, nginx and Caddy.

    Args:
        quiet_seconds: after which the gateway speaks on a quiet stream.
        cut_seconds: after which nginx cuts a silent one.
    """
    nginx, caddy = find_tool("nginx", "nginx-light"), find_tool("caddy", "caddy")
    settings: dict[str, object] = {
        "gateway_with_node": True,
        "gateway_names": (NAME,),
        "gateway_open": True,
        "metrics_port": METRICS_PORT,
    }
    local = LocalNet.create(home / "net", nodes=1, settings=settings)
    node, genesis = local.state.nodes[0], replace(local.genesis, is_dev=False)
    (Path(node.home) / "genesis.bin").write_bytes(genesis.encode())
    (Path(node.home) / "gateway.token").write_text(TOKEN)
    (Path(node.home) / "gateway.token").chmod(0o600)
    certificate = make_certificate(home)
    (home / "nginx.conf").write_text(
        NGINX_FRAME.format(home=home, port=PORTS["plain"], gateway_port=node.gateway_port)
    )
    printed = _print_proxy("nginx", node.home, certificate)
    assert "_timeout 120s;" in printed
    (home / "coopd.conf").write_text(printed.replace("_timeout 120s;", f"_timeout {cut_seconds}s;"))
    printed = _print_proxy("caddy", node.home, certificate)
    assert "lb_try_duration 20s" in printed
    patient = printed.replace("lb_try_duration 20s", f"lb_try_duration {READY_SECONDS}s")
    (home / "Caddyfile").write_text(CADDY_FRAME.format(port=PORTS["caddy"]) + patient)
    start = (
        f"import node.gateway.subscriptions as s; s.QUIET_SECONDS = {quiet_seconds};"
        "from node.cli.main import main; main()"
    )
    with Namespaces(2) as net, ExitStack() as stack:
        pids = {}
        for name, command in (
            ("node", [sys.executable, "-c", start, "run", "--home", node.home]),
            ("nginx", [nginx, "-p", str(home), "-c", str(home / "nginx.conf"), "-g", "daemon off;"]),
            ("caddy", [caddy, "run", "--adapter", "caddyfile", "--config", str(home / "Caddyfile")]),
        ):
            pids[name] = stack.enter_context(_running(net.inside(HERE, command), home, name))
        trust = ssl.create_default_context(cafile=str(certificate))
        proxied = Proxied(net, Path(node.home), genesis, trust, pids["node"])
        for door in PORTS:
            _wait_for(proxied, door)
        yield proxied
    errors = [line for line in (home / "node.out").read_text().splitlines() if '"level": "error"' in line]
    assert errors == [], "what was tried made the node or its gateway fail"


def _print_proxy(server: str, home: str, certificate: Path) -> str:
    files = ("--certificate", str(certificate), "--certificate-key", str(certificate.with_suffix(".key")))
    command = [sys.executable, "-m", "node", "proxy", server, "--name", NAME, *files, "--home", home]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def make_certificate(home: Path) -> Path:
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, NAME)])
    now = datetime.datetime.now(datetime.UTC)
    made = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(now - datetime.timedelta(days=1))
        .not_valid_after(now + datetime.timedelta(days=2))
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(NAME)]), critical=False)
        .sign(key, hashes.SHA256())
    )
    file = home / "certificate.pem"
    file.write_bytes(made.public_bytes(serialization.Encoding.PEM))
    plain = serialization.NoEncryption()
    form = serialization.PrivateFormat.PKCS8
    file.with_suffix(".key").write_bytes(key.private_bytes(serialization.Encoding.PEM, form, plain))
    return file


@contextmanager
def _running(command: list[str], home: Path, name: str) -> Iterator[int]:
    with (home / f"{name}.out").open("wb") as out:
        process = subprocess.Popen(
            command, stdout=out, stderr=out, env={**os.environ, "HOME": str(home), "XDG_DATA_HOME": str(home)}
        )
    try:
        yield process.pid
    finally:
        process.terminate()
        try:
            process.wait(30)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def _wait_for(proxied: Proxied, door: str) -> None:
    deadline = time.monotonic() + READY_SECONDS
    while True:
        try:
            if proxied.request(door, "GET", "/readyz").status_code == 200:
                return
        except httpx.HTTPError:
            pass
        assert time.monotonic() < deadline, f"{door} does not answer"
        time.sleep(0.2)
