"""A long statement on one node of the demo village, while a member keeps paying.

./scripts/bench statements [ENTRIES]

The goal: 10,000 entries are posted in under 60 seconds. The bookkeeper and the treasurer sign one
transaction each, and the node posts the parts. Of 20 entries, one buys shares and one matches nothing.
A supervisor then compares the last day, the last two and all four with their own download.
"""

import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from statistics import median

from node.client import Client, Failure, bank
from node.client.approvals import fetch_item, make_request_approval
from node.common.journal.model import format_amount
from node.common.journal.postings import format_day
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_bank import CLERK
from node.devtools.localnet.demo_coop import CURRENCY, NAMES, SUPERVISOR, TREASURERS
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.devtools.localnet.processes import cpu_seconds
from protocol.contracts.assets.payments import transfer
from protocol.contracts.bank.references import format_reference
from tests.cluster.real_cluster import wait_until

PAUSE_SECONDS = 0.5


def write_statement(entries, start_day):
    lines, balance = ["Date,Description,Amount,Balance"], 0
    for at in range(entries):
        reference = format_reference("C" if at % 20 == 0 else "M", 1 + at % len(NAMES))
        amount, text = 100 + at % 997, "no reference" if at % 20 == 1 else reference
        balance += amount
        day = format_day(start_day + 1 + 4 * at // entries)
        lines.append(f"{day},Payer {at} {text},{format_amount(amount, 2)},{format_amount(balance, 2)}")
    return "\n".join(lines).encode()


def sign_twice(clerk, treasurer, data):
    """File a statement and approve it; returns the seconds that each took."""
    began = time.perf_counter()
    batch = bank.fetch_batch(clerk, "bank_previewStatement", account=1, files=[bank.upload_file(clerk, data)])
    receipt = clerk.prepare(*bank.read_prepared(clerk, batch["calls"], batch["request"])).submit()
    filed, request = time.perf_counter(), int(receipt.json["results"][-1])
    files = [bank.upload_file(treasurer, data)]
    assert bank.fetch_batch(treasurer, "bank_checkStatement", request=request, files=files)["calls"]
    treasurer.prepare(make_request_approval(fetch_item(treasurer, str(request)))).submit()
    return filed - began, time.perf_counter() - filed


def compare_days(supervisor, gateway, data):
    """Return the gateway's CPU time for comparing the last days of a statement, as a line of the report."""
    head, *rows = data.splitlines()
    said = []
    for days in (1, 2, 4):
        own = rows[len(rows) * (4 - days) // 4 :]
        files = [bank.upload_file(supervisor, b"\n".join([head, *own]))]
        before = cpu_seconds(gateway)
        found = bank.fetch_comparison(supervisor, account=1, files=files)
        assert found["agrees"] and found["known"] == len(own)
        said.append(f"{len(own):,} entries {cpu_seconds(gateway) - before:.2f} s")
    return f"Comparison, CPU of the gateway: {', '.join(said)}"


def measure(net, entries):
    """Import and post a statement; returns the lines of the report."""
    node = net.state.nodes[0]
    with Client.connect(node.url, genesis=net.genesis) as client:
        clerk, treasurer, ada = (client.account(demo_key(name)) for name in (CLERK, TREASURERS[0], "ada"))
        data = write_statement(entries, clerk.call("bank_listAccounts")[0]["startDay"])
        before = [cpu_seconds(one) for one in (node.daemon, node.gateway)]
        filing, approving = sign_twice(clerk, treasurer, data)
        if pending := clerk.call("bank_listAccounts")[0]["pending"]:  # It exceeds the review limit.
            third = client.account(demo_key(SUPERVISOR))
            third.prepare(make_request_approval(fetch_item(third, str(pending["request"])))).submit()
        began, payments = time.perf_counter(), []
        while (account := clerk.call("bank_listAccounts")[0])["posting"]:
            paid = time.perf_counter()
            ada.prepare(transfer.instruction(ada.address, demo_address("bo"), CURRENCY, 1, b"")).submit()
            payments.append(time.perf_counter() - paid)
            time.sleep(PAUSE_SECONDS)
        posting = time.perf_counter() - began
        daemon, gateway = (
            cpu_seconds(one) - at for one, at in zip((node.daemon, node.gateway), before, strict=True)
        )
        compared = compare_days(client.account(demo_key(SUPERVISOR)), node.gateway, data)
    assert int(account["books"]) == sum(100 + at % 997 for at in range(entries))
    return [
        f"{entries:,} entries: import {filing:.1f} s, approval {approving:.1f} s, posting {posting:.1f} s",
        f"CPU: node {daemon:.1f} s, gateway {gateway:.1f} s",
        f"{len(payments)} payments: median {median(payments or [0]):.2f} s, "
        f"slowest {max(payments, default=0):.2f} s",
        compared,
    ]


def main(entries=10_000):
    with tempfile.TemporaryDirectory() as folder:
        net = LocalNet.create(Path(folder, "localnet"), 1, 19_400, 0, scenario="village", has_directory=True)
        try:
            net.start()
            wait_until(lambda: is_serving(net), "the member directory")
            print("\n".join(measure(net, entries)))
        finally:
            net.stop()


def is_serving(net):
    with suppress(Failure), Client.connect(net.state.nodes[0].url, genesis=net.genesis) as client:
        return client.call("directory_getStatus")["isServing"] and client.call("node_getStatus")["height"]
    return False


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
