"""The OpenRPC project's own tools accept a real node's document, and make a client of it that pays."""

import json
import shutil
import subprocess
from pathlib import Path

import httpx
import pytest

from node.client.json_values import to_hex
from node.client.transactions import sign_transaction
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, demo_address, demo_key
from protocol.chain.genesis import decode_genesis
from tests.cluster.real_cluster import coopd, own_port
from tests.cluster.test_javascript_example import BO, run_example
from tests.node.transfers import build_transfer
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import find_tool

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

SOURCE = Path(__file__).with_name("generated_client")


def run(folder, *command):
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=PATIENCE_SECONDS)
    assert done.returncode == 0, done.stdout[:4_000] + done.stderr[-4_000:]
    return done.stdout.strip()


@pytest.fixture
def tools(tmp_path):
    folder = shutil.copytree(SOURCE, tmp_path / "tools", ignore=shutil.ignore_patterns("node_modules"))
    if (SOURCE / "node_modules").is_dir():
        (folder / "node_modules").symlink_to(SOURCE / "node_modules")
    else:
        run(folder, find_tool("npm", "npm"), "ci", "--ignore-scripts", "--no-audit", "--no-fund")
    return folder


@pytest.fixture
def url(tmp_path):
    home = tmp_path / "ln"
    coopd("localnet", "up", "--detach", "--nodes", "1", "--port", str(own_port()), home=home)
    try:
        yield LocalNet.open(home).state.nodes[0].url
    finally:
        LocalNet.open(home).stop()


def test_a_generated_client_compiles_and_pays(tools, url):
    def call(method):
        body = {"jsonrpc": "2.0", "id": 1, "method": method}
        return httpx.post(f"{url}/rpc", json=body, timeout=PATIENCE_SECONDS).json()["result"]

    node = find_tool("node", "nodejs")
    (tools / "discovered.json").write_text(json.dumps(call("rpc.discover")))
    (tools / "openrpc.json").write_bytes(httpx.get(f"{url}/openrpc.json", timeout=PATIENCE_SECONDS).content)
    for document in ("discovered.json", "openrpc.json"):
        count = len(json.loads((tools / document).read_bytes())["methods"])
        assert run(tools, node, "validate.cjs", document) == str(count)

    options = [
        "-t",
        "client",
        "-l",
        "typescript",
        "-n",
        "coopd-client",
        "-d",
        "openrpc.json",
        "-o",
        "generated",
    ]
    run(tools, node, "node_modules/.bin/open-rpc-generator", "generate", *options)
    client = tools / "generated" / "client" / "typescript"
    shutil.copy(tools / "pay.ts", client / "src")
    run(client, node, tools / "node_modules/.bin/tsc", "--strict")

    genesis = decode_genesis(bytes.fromhex(call("chain_getGenesis")["raw"][2:]))
    tx = build_transfer(genesis, demo_address("ada"), demo_address("bo"), CURRENCY_NUMBER, 2_500)
    given = json.dumps([httpx.URL(url).port, to_hex(sign_transaction(genesis, tx, demo_key("ada")).raw), BO])
    script = f"import('./build/pay.js').then(({{ pay }}) => pay(...{given})).then(console.log)"
    assert run(client, node, "--eval", script) == "true 2500"

    by_hand = run_example(url, genesis.compute_hash())
    assert by_hand.stdout.startswith("Paid in block "), by_hand.stderr
