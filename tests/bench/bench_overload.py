"""An ordinary member pays at a gateway while another program at the same address floods it.

Starts three nodes of its own. A payment is a new connection, four questions and `tx_submitAndWait`.
The goal: no payment fails, p99 below 2 s, the gateway below 200 MB.
"""

import argparse
import asyncio
import json
import multiprocessing
import re
import secrets
import time
from contextlib import closing, suppress
from functools import partial
from pathlib import Path

import uvloop
import websockets

from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import load_key
from node.devtools.localnet.load.http_client import Connection
from node.devtools.localnet.load.transfers import Transfers
from node.gateway.app import allow_open_files
from protocol.addresses import HRP_TEST, format_address
from protocol.contracts.policies import address_of_key
from protocol.crypto import public_key_of
from tests.bench.measure import local_cluster
from tests.cluster.real_cluster import own_port

PAYERS = 30
"""Each flood meets another one of them: free gas lasts for some 260 payments."""
PAYMENTS = 200
BUSY = format_address(address_of_key(public_key_of(load_key(0))), HRP_TEST)
HEAD = (
    b"POST /rpc HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
)


def call(method, **params):
    return json.dumps({"jsonrpc": "2.0", "method": method, "params": params, "id": 1}).encode()


def batches(calls):
    return [b"[" + b",".join(calls[at : at + 100]) + b"]" for at in range(0, len(calls), 100)]


def sign(net, members, count):
    return Transfers(net.genesis, int(time.time()), members, count, secrets.token_bytes(16), int).calls


def spoil(text):
    """Change a digit of the signature."""
    at = text.index(b'"]') - 10
    return text[:at] + (b"1" if text[at : at + 1] == b"0" else b"0") + text[at + 1 :]


async def post(port, bodies):
    with closing(Connection(port)) as connection:
        for body in bodies:
            await connection.post(body)


async def post_once(port, bodies):
    await post(port, bodies)
    await asyncio.Future()


async def hold(port, said, seconds=5):
    """Say something, read nothing, and leave."""
    _, writer = await asyncio.open_connection("127.0.0.1", port)
    try:
        writer.write(said)
        await asyncio.sleep(seconds)
    finally:
        writer.transport.abort()


async def replay(port):
    async with websockets.connect(f"ws://127.0.0.1:{port}/ws") as socket:
        for _ in range(32):
            await socket.send(call("coop_subscribe", topic="txs", **{"from": "1.0"}))
        async for _ in socket:
            pass


def list_floods(net):
    """Return for each flood what it is, and how to make its connections."""
    node = net.state.nodes[0]
    port = node.gateway_port
    (reads,) = batches([call("tx_list", address=BUSY, limit=200)] * 100)
    (genesis,) = batches([call("chain_getGenesis")] * 100)

    def posting(count, *bodies):
        return [partial(post, port, bodies)] * count

    def holding(count, said, seconds=5, port=port):
        return [partial(hold, port, said, seconds)] * count

    return {
        "none": ("no flood", list),
        "crowd": (
            "1,900 members, 4,800 payments",
            lambda: [partial(post_once, port, [body]) for body in batches(sign(net, 1_900, 4_800))],
        ),
        "reads": ("8 x batches of 100 tx_list", lambda: posting(8, reads)),
        "many": ("500 x the same", lambda: posting(500, reads)),
        "gone": ("8 x the same, hanging up", lambda: holding(8, HEAD % len(reads) + reads, 0.1)),
        "genesis": ("8 x batches of 100 chain_getGenesis", lambda: posting(8, genesis)),
        "unread": ("100 x the same, never read", lambda: holding(100, HEAD % len(genesis) + genesis)),
        "zeros": ("8 x 5 MB [0,0,...]", lambda: posting(8, b"[" + b"0," * 2_500_000 + b"0]")),
        "arrays": ("8 x 1 MB [[],[],...]", lambda: posting(8, b"[" + b"[]," * 333_000 + b"[]]")),
        "forged": (
            "8 x batches of 100 bad signatures",
            lambda: posting(8, *batches([spoil(one) for one in sign(net, 100, 2_700)])),
        ),
        "again": (
            "one member, 600 payments, repeated",
            lambda: posting(8, *batches(sign(net, 2, 1_200)[::2])),
        ),
        "silent": ("1,000 silent connections", lambda: holding(1_000, b"")),
        "endless": ("1,000 bodies that never end", lambda: holding(1_000, HEAD % 10**6 + b" " * 500_000)),
        "waits": ("1,100 waits", lambda: posting(1_100, call("tx_get", id="0x" + "07" * 32, waitMs=30_000))),
        "replays": ("8 x 32 subscriptions from 1.0", lambda: [partial(replay, port)] * 8),
        "peers": (
            "600 junk connections at the node",
            lambda: holding(600, b"junk" * 64, port=node.listen_port),
        ),
    }


def flood(connections):
    async def repeat(connect):
        while True:
            with suppress(OSError, websockets.WebSocketException):
                await connect()

    async def run():
        await asyncio.gather(*map(repeat, connections))

    uvloop.run(run())


def pay(url, text):
    (tx,) = json.loads(text)["params"]
    with closing(RpcClient(url, timeout=15)) as client:
        client.call("node_getInfo")
        client.call("node_getStatus")
        client.call("auth_account", address=BUSY)
        client.call("tx_simulate", tx=tx)
        assert client.call("tx_submitAndWait", tx=tx)["ok"]


def measure(node, connections, payments, seconds):
    """Return the times of payments in ms, what failed, and the gateway's peak of resident memory in MB."""
    process = Path(f"/proc/{node.gateway.pid}")
    (process / "clear_refs").write_text("5")  # the peak counts from now on
    flooder = multiprocessing.get_context("fork").Process(target=flood, args=(connections,))
    flooder.start()
    times, failures, end = [], [], time.perf_counter() + seconds
    try:
        while payments and time.perf_counter() < end:
            time.sleep(0.1)
            began = time.perf_counter()
            try:
                pay(node.url, payments.pop())
            except Failure as failure:
                failures.append(str(failure))
            times.append((time.perf_counter() - began) * 1_000)
        assert flooder.is_alive() or not connections, "the flood ended early"
    finally:
        flooder.kill()
        flooder.join()
    peak_kib = int(re.search(r"VmHWM:\s*(\d+)", (process / "status").read_text())[1])
    return sorted(times), failures, peak_kib * 1_024 / 1e6


def main():
    parser = argparse.ArgumentParser("scripts/bench overload", description=__doc__)
    parser.add_argument("floods", nargs="*", help="names of the first column; all when none is given")
    parser.add_argument("--seconds", type=float, default=12, help="of each flood")
    parser.add_argument("--members", type=int, default=20_000, help="in the founding document, from 1,900")
    asked = parser.parse_args()
    allow_open_files()
    with local_cluster("--port", str(own_port()), members=asked.members) as net:
        node, floods = net.state.nodes[0], list_floods(net)
        if set(asked.floods) - set(floods):
            parser.error(f"the floods are: {' '.join(floods)}")
        for body in batches(sign(net, 2, 400)):  # a past to read
            asyncio.run(post(node.gateway_port, [body.replace(b"tx_submit", b"tx_submitAndWait")]))
        print(f"{'flood':46}payments failed  p50 ms  p99 ms  peak MB")
        for payer, (name, (what, make)) in enumerate(floods.items(), 2):
            if name in (asked.floods or floods):
                payments = sign(net, PAYERS, PAYERS * PAYMENTS)[payer::PAYERS]
                del payments[PAYERS - 1 :: PAYERS]  # these go to himself
                times, failures, peak_mb = measure(node, make(), payments, asked.seconds)
                p50, p99 = (times[len(times) * part // 100] for part in (50, 99))
                figures = f"{len(times):8}{len(failures):7}{p50:8,.0f}{p99:8,.0f}{peak_mb:9.0f}"
                print(f"{name:9}{what:37}{figures}", *set(failures), flush=True)


if __name__ == "__main__":
    main()
