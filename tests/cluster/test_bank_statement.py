"""The demo's sample statement on a real node, which posts it once two officers have signed."""

import pytest

from node.client import Client
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_bank import CLERK, STATEMENT_FILE
from node.devtools.localnet.demo_coop import TREASURERS
from node.devtools.localnet.demo_genesis import demo_key
from tests.bench.bench_statements import is_serving, sign_twice
from tests.cluster.real_cluster import wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_the_node_posts_an_approved_statement_and_logs_no_payer(tmp_path):
    net = LocalNet.create(tmp_path / "net", 1, 19_400, 0, scenario="village", has_directory=True)
    sample = tmp_path / "net" / STATEMENT_FILE
    try:
        net.start()
        wait_until(lambda: is_serving(net), "the member directory")
        with Client.connect(net.state.nodes[0].url, genesis=net.genesis) as client:
            clerk, treasurer = (client.account(demo_key(name)) for name in (CLERK, TREASURERS[0]))
            sign_twice(clerk, treasurer, sample.read_bytes())
            wait_until(lambda: clerk.call("bank_getStatus")[0]["reconciliation"], "the reconciliation")
            items = clerk.call("bank_listOpenItems", asset=1)["items"]
    finally:
        net.stop()
    assert [[one["member"] for one in item["suggestions"]][:1] for item in items] == [[3], [11], []]
    assert "Riverbend Telephone" in items[-1]["text"]
    files = [path for path in (tmp_path / "net").rglob("*") if path.is_file() and path != sample]
    assert any("log" in path.name for path in files)
    for path in files:
        with path.open("rb") as file:
            assert b"Riverbend Telephone" not in file.read(64 << 20), path
