"""etcd with three nodes: single puts of new keys over gRPC, and the writes of payments in lists.

The client shares the cores with the servers, so it writes HTTP/2 frames itself and reads only their heads.
"""

import asyncio
import hashlib
import itertools
import signal
import struct
import tempfile
import time
from contextlib import ExitStack, suppress
from statistics import median

import httpx
import uvloop

from tests.bench.measure import (
    ACCOUNTS,
    LOW_RATE,
    VALUE_BYTES,
    Result,
    find_free_ports,
    read_cpu_seconds,
    serving,
)
from tests.cluster.real_cluster import wait_until
from tests.system_tools import find_tool

CLIENTS = 256
CONNECTIONS = 8
DATA, HEADERS, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 4, 6, 8
END_STREAM, END_HEADERS, ACK = 1, 4, 1
HEAD = struct.Struct(">BHBBI")
PAYEES = 50
"""Of one transaction, each with a balance and a journal row: etcd allows 128 operations."""
LIST_CLIENTS = 32
BALANCE, JOURNAL_ROW = bytes(50), bytes(60)
"""As large as the rows of coopd."""
KEYS = itertools.count()


def frame(kind, flags, stream, payload=b""):
    return HEAD.pack(0, len(payload), kind, flags, stream) + payload


def field(number, content):
    """Encode a field of a protocol buffer, of less than 16 KiB."""
    size = len(content)
    return bytes((number << 3 | 2, *((size,) if size < 0x80 else (size & 0x7F | 0x80, size >> 7)))) + content


def encode_put():
    return b"\x0a\x08" + next(KEYS).to_bytes(8) + VALUE


def encode_list():
    """Encode a transaction that overwrites the balances of payees, and adds a journal row for each."""
    numbers = itertools.islice(KEYS, PAYEES)
    return b"".join([PAYMENTS[number % ACCOUNTS] % number.to_bytes(6) for number in numbers])


def _make_payment(account):
    """Return the two puts of a payment, with `%s` for the sequence of its row."""
    key, mark = hashlib.sha256(b"%d" % account).digest()[:30], b"######"
    puts = ((b"a" + key, BALANCE), (b"j" + key + mark, JOURNAL_ROW))
    operations = b"".join(field(2, field(2, field(1, name) + field(2, value))) for name, value in puts)
    return operations.replace(b"%", b"%%").replace(mark, b"%s")


VALUE = field(2, bytes(VALUE_BYTES))
PAYMENTS = [_make_payment(account) for account in range(ACCOUNTS)]


class Requests:
    """The requests of one method. HPACK: the first enters the fields into the table, and later ones name
    their places.
    """

    def __init__(self, method, encode):
        fields = {
            b":method": b"POST",
            b":scheme": b"http",
            b":path": b"/etcdserverpb.KV/" + method,
            b":authority": b"localhost",
            b"content-type": b"application/grpc",
            b"te": b"trailers",
        }
        self._spelled = b"".join(b"\x40%c%s%c%s" % (len(k), k, len(v), v) for k, v in fields.items())
        self._indexed = bytes(0x80 | place for place in range(61 + len(fields), 61, -1))
        self._encode = encode

    def __call__(self, stream):
        message = self._encode()
        head = frame(HEADERS, END_HEADERS, stream, self._spelled if stream == 1 else self._indexed)
        return head + frame(DATA, END_STREAM, stream, len(message).to_bytes(5) + message)


PUTS, LISTS = Requests(b"Put", encode_put), Requests(b"Txn", encode_list)


async def keep_putting(port, requests, clients, seconds, pause=0):
    """Let clients put on one connection, each again when it is answered; return how long each took."""
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    writer.write(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0))
    writer.write(frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4)))
    streams, waiting, took, unread, end = itertools.count(1, 2), {}, [], b"", time.perf_counter() + seconds
    while time.perf_counter() < end:
        if pause and not waiting:
            await asyncio.sleep(pause)
        fresh = dict.fromkeys(itertools.islice(streams, clients - len(waiting)), time.perf_counter())
        waiting |= fresh
        writer.write(b"".join(map(requests, fresh)))
        unread += await reader.read(1 << 16)
        assert not reader.at_eof(), "etcd has closed the connection"
        while len(unread) >= HEAD.size + int.from_bytes(unread[:3]):
            _, size, kind, flags, stream = HEAD.unpack_from(unread)
            payload, unread = unread[HEAD.size : HEAD.size + size], unread[HEAD.size + size :]
            if kind == DATA:
                took.append(time.perf_counter() - waiting.pop(stream))
            elif kind == HEADERS and flags & END_STREAM:
                assert stream not in waiting, f"etcd has refused a put: {payload}"
            elif kind in (SETTINGS, PING) and not flags & ACK:
                writer.write(frame(kind, ACK, 0, payload if kind == PING else b""))
    writer.close()
    return took


def is_healthy(port):
    with suppress(httpx.TransportError):
        return httpx.get(f"http://127.0.0.1:{port}/health", trust_env=False).is_success


async def load(servers, ports, seconds):
    async def saturate(requests, clients, operations):
        before = sum(read_cpu_seconds(server.pid) for server in servers)
        runs = [
            keep_putting(ports[at % len(ports)], requests, clients // CONNECTIONS, seconds)
            for at in range(CONNECTIONS)
        ]
        count = operations * sum(map(len, await asyncio.gather(*runs)))
        spent = sum(read_cpu_seconds(server.pid) for server in servers) - before
        return Result(count / seconds, spent / count * 1e6)

    latency = median(await keep_putting(ports[0], PUTS, 1, seconds / 2, 1 / LOW_RATE))
    singly = await saturate(PUTS, CLIENTS, 1)
    return singly._replace(latency_ms=latency * 1e3), await saturate(LISTS, LIST_CLIENTS, PAYEES)


def measure(seconds):
    """Return the results of single puts, and of payments in lists."""
    ports = find_free_ports(6)
    urls = [f"http://127.0.0.1:{port}" for port in ports]
    members = ",".join(f"n{at}={urls[3 + at]}" for at in range(3))
    with tempfile.TemporaryDirectory() as folder, ExitStack() as running:
        servers = []
        for at in range(3):
            command = [find_tool("etcd", "etcd-server"), f"--name=n{at}", f"--initial-cluster={members}"]
            command += [f"--{name}-client-urls={urls[at]}" for name in ("listen", "advertise")]
            command += [f"--{name}-peer-urls={urls[3 + at]}" for name in ("listen", "initial-advertise")]
            servers.append(running.enter_context(serving(command, signal.SIGKILL, cwd=folder)))
        wait_until(lambda: all(map(is_healthy, ports[:3])), "etcd has a leader")
        return uvloop.run(load(servers, ports[:3], seconds))
