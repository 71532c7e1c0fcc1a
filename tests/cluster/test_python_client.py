"""The manual's example pays at a newly founded co-op, through a proxy that loses an answer."""

import http.client
import json
import os
import re
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from node.client import Client, Failure
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.wallet.keyring import Keyring
from protocol.addresses import HRP_MAIN, format_address
from tests.cluster.real_cluster import coop, coopd, wait_until
from tests.cluster.test_found_alone import environ_of, running

pytestmark = pytest.mark.cluster

PAGE = Path(__file__).parents[2] / "docs" / "developers" / "python-client.md"
PASSPHRASE = "wind over water"
LIST_MODULES = "\nprint(*sys.modules)\n"


@contextmanager
def losing_proxy(port: int, sent: list[str]) -> Iterator[str]:
    """Forward requests to a local gateway, and drop the answer to each submitted transaction."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            with closing(http.client.HTTPConnection("127.0.0.1", port)) as gateway:
                gateway.request("POST", self.path, body, dict(self.headers))
                answer = gateway.getresponse().read()
            request = json.loads(body)
            if request["method"] == "tx_submitAndWait":
                sent.append(request["params"]["tx"])
                return
            self.send_response(200)
            self.end_headers()
            self.wfile.write(answer)

        def log_message(self, *_: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def is_serving(url: str) -> bool:
    try:
        with Client.connect(url) as client:
            return bool(client.call("node_getStatus")["ready"])
    except Failure:
        return False


def test_the_example_pays_once_although_the_answer_is_lost(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    environ = environ_of(tmp_path)
    for name, value in environ.items():
        monkeypatch.setenv(name, value)
    home, profile, port = tmp_path / "coopd", tmp_path / "member" / "coop", int(environ["COOPD_GATEWAY_PORT"])
    coopd("found", "--name", "Lakeside", "--currency", "KES", "--who", "wema", "--plain", "--yes", home=home)
    profile.mkdir(parents=True)
    Keyring(profile / "keys").save("ada", demo_key("ada"), PASSPHRASE)
    ada, bo = (format_address(demo_address(name), HRP_MAIN) for name in ("ada", "bo"))
    example = re.findall(r"```python\n(.*?)```", PAGE.read_text(), re.DOTALL)[0]
    assert set(re.findall(r"(?m)^from (\w+\.\w+)", example)) == {"node.client", "node.wallet"}
    url, sent = f"http://127.0.0.1:{port}", list[str]()

    with running(home), losing_proxy(port, sent) as proxy:
        wait_until(lambda: is_serving(url), "the gateway answers")
        for slip, address in enumerate((ada, bo)):
            coop("--as", "wema", "--yes", "cash", "in", address, "100", f"slip {slip}", home=home / "coop")
        own = {name: value for name, value in os.environ.items() if not name.startswith("COOP")}
        command = [sys.executable, "-c", example + LIST_MODULES, proxy, str(profile), bo]
        lost, done, again = (
            subprocess.run(command, env=own | {"PASSPHRASE": PASSPHRASE}, capture_output=True, text=True)
            for _ in range(3)
        )
        assert lost.stderr.startswith("Undecided: rpc.unreachable"), lost.stderr
        assert done.returncode == again.returncode == 0, done.stderr + again.stderr
        with Client.connect(url, profile=profile) as client:
            with pytest.raises(Failure) as refused:
                client.query("assets_balance", address=bo, asset=1)
            assert refused.value.label.endswith("rpc.not_yours")
            statement = client.account(demo_key("bo")).verify_statement(demo_address("bo"), 1)
            assert [posting.signed for posting in statement.postings] == [10_000, 2_500]
            assert client.list_pending() == [] and len(set(sent)) == 1

    paid, modules = again.stdout.splitlines()
    assert paid.startswith("Paid in block") and done.stdout.startswith(paid)
    assert not {"cyclopts", "lmdb", "libp2p", "node.cli"} & set(modules.split())
