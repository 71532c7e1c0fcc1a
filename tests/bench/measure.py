"""What the benchmarks of whole clusters share: a result, ports, a local cluster, CPU time of processes."""

import os
import socket
import subprocess
import tempfile
import threading
import time
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from node.devtools.localnet.cluster import LocalNet
from protocol import crypto
from tests.cluster.real_cluster import coopd

SECONDS = 8
VALUE_BYTES = 250
LOW_RATE = 5
"""Operations a second while latency is measured: each finds its cluster idle."""
LOAD_MEMBERS = 200
ACCOUNTS = 2_000
"""Among which payments are made where systems are compared."""
SAMPLE_CHECKS, SAMPLE_SECONDS = 100, 0.25


class Result(NamedTuple):
    """Operations a second and CPU of all servers for one, at full load; median latency at a low one, or 0."""

    rate: float
    cpu_us: float
    latency_ms: float = 0.0


def time_signature(count=40):
    """Return the CPU seconds of one signature check. The signatures differ, as those in a block do."""
    secret = crypto.SecretKey(b"k" * 32)
    digests = [crypto.sha256(bytes(size)) for size in range(count)]
    checks = [(secret.public_key, digest, crypto.sign(secret, digest)) for digest in digests]
    began = time.thread_time()
    assert all(crypto.verify_many(checks))
    return (time.thread_time() - began) / count


@contextmanager
def sampling_signatures():
    """Fill a list with the CPU seconds of a check while a load runs: a shared host's speed keeps changing."""
    samples, done = [], threading.Event()

    def sample():
        while not samples or not done.wait(SAMPLE_SECONDS):
            samples.append(time_signature(SAMPLE_CHECKS))

    sampler = threading.Thread(target=sample)
    sampler.start()
    try:
        yield samples
    finally:
        done.set()
        sampler.join()


def find_free_ports(count):
    with ExitStack() as held:
        return [
            held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)
        ]


def read_cpu_seconds(pid):
    """Return the CPU time of a process and of its children, those that ended too."""
    ticks = 0
    for file in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            fields = file.read_text().rpartition(") ")[2].split()
            if str(pid) in (file.parent.name, fields[1]):
                ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


@contextmanager
def serving(command, stop, **options):
    """Run a server, and end it by a signal."""
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, **options) as server:
        try:
            yield server
        finally:
            server.send_signal(stop)


@contextmanager
def local_cluster(*options, members=LOAD_MEMBERS):
    with tempfile.TemporaryDirectory() as folder:
        home = Path(folder, "ln")
        coopd("localnet", "up", "--detach", "--load-members", str(members), *options, home=home)
        try:
            yield LocalNet.open(home)
        finally:
            LocalNet.open(home).stop()
