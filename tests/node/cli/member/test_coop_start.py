"""`coop` loads only what the typed command needs. This holds the modules; times vary too much."""

import subprocess
import sys
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest

from tests.node.cli.member.member_shell import Village

HEAVY = {
    "protocol.builtins",
    "node.common.error_catalog",
    "node.cli.member.loan",
    "node.backoffice.terms",
    "markdown_it",
    "trio",
}
PROGRAM = """
import atexit, sys, time
time.time = lambda: {now}
atexit.register(lambda: print(*sys.modules, file=sys.stderr))
from node.cli.coop import main
main()
"""


def run(*words: str) -> tuple[str, set[str]]:
    """Run `coop`; return what it prints, and the modules that it has loaded at its end."""
    ran = subprocess.run(
        [sys.executable, "-c", PROGRAM.format(now=time.time()), *words], capture_output=True, text=True
    )
    assert ran.returncode == 0, ran.stderr
    return ran.stdout, set(ran.stderr.splitlines()[-1].split())


@pytest.fixture
def url(typed: Village) -> Iterator[str]:
    """Serve the gateway of the village to other processes."""

    class Relay(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            answer = typed.gateway.request("POST", self.path, content=body, headers=dict(self.headers))
            self.send_response(answer.status_code)
            self.end_headers()
            self.wfile.write(answer.content)

    with HTTPServer(("127.0.0.1", 0), Relay) as server:
        Thread(target=server.serve_forever, args=(0.01,)).start()
        yield f"http://localhost:{server.server_port}"
        server.shutdown()


def test_the_help_says_what_each_command_does_and_loads_none() -> None:
    page, loaded = run("--lang", "en", "--help")
    assert "Get a quote for a loan" in page
    assert not loaded & {*HEAVY, "protocol.contracts", "protocol.chain", "node.cli.member.member_session"}


def test_a_balance_and_a_payment_load_no_contract_that_they_do_not_use(url: str) -> None:
    unused = {f"protocol.contracts.{name}" for name in ("lending", "savings", "shares", "treasury", "sched")}
    for line in ("balance", "pay bo 1 --yes"):
        _, loaded = run("--rpc", url, "--as", "ada", *line.split())
        assert not loaded & {*HEAVY, *unused, "rich", "cryptography"}, line
