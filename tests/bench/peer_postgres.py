"""PostgreSQL with two synchronous standbys: single inserts by pgbench."""

import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from statistics import median

from tests.bench.measure import (
    LOW_RATE,
    SECONDS,
    VALUE_BYTES,
    Result,
    find_free_ports,
    read_cpu_seconds,
    serving,
)
from tests.cluster.real_cluster import wait_until

CLIENTS = 64
"""Each is a process of the server, which has 100 at most."""
INSERT = f"insert into rows (value) values ('{'x' * VALUE_BYTES}');"
SYNCHRONOUS = "select count(*) from pg_stat_replication where sync_state = 'sync'"


def measure():
    found = max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=shutil.which("initdb"))
    assert found, "PostgreSQL is not installed (Debian: apt-get install postgresql)"
    ports, user = find_free_ports(3), "nobody" if os.geteuid() == 0 else None  # it refuses root
    with tempfile.TemporaryDirectory() as folder, ExitStack() as running:
        if user:
            shutil.chown(folder, user)
        environ = {
            "PATH": str(Path(found).parent),
            "PGHOST": "127.0.0.1",
            "PGPORT": str(ports[0]),
            "PGDATABASE": "postgres",
        }
        place = {"cwd": folder, "user": user, "env": environ}

        def run(*command, typed=""):
            return subprocess.check_output(command, input=typed, text=True, stderr=subprocess.STDOUT, **place)

        def has_standbys(count):
            with suppress(subprocess.CalledProcessError):
                return int(run("psql", "-Atc", SYNCHRONOUS)) == count

        def start(at):
            command = [
                "postgres",
                f"-Dn{at}",
                f"-p{ports[at]}",
                "-h127.0.0.1",
                "-k.",
                "--synchronous_standby_names=2 (*)",
            ]
            server = running.enter_context(serving(command, signal.SIGQUIT, **place))
            wait_until(lambda: has_standbys(at), f"PostgreSQL has {at} standbys")
            return server

        def insert(*options):
            told = run("pgbench", "-n", "-Mprepared", "-f-", *options, typed=INSERT)
            return int(re.search(r"actually processed: (\d+)", told)[1])

        run("initdb", "--auth=trust", "n0")
        servers = [start(0)]
        for at in (1, 2):
            run("pg_basebackup", "--write-recovery-conf", "--checkpoint=fast", f"-Dn{at}")
            servers.append(start(at))
        run("psql", "-c", "create table rows (key bigserial primary key, value text)")
        insert(f"-R{LOW_RATE}", f"-T{SECONDS // 2}", "--log")
        (log,) = Path(folder).glob("pgbench_log.*")
        latency_us = median(int(line.split()[2]) for line in log.read_text().splitlines())
        before = sum(read_cpu_seconds(server.pid) for server in servers)
        count = insert(f"-c{CLIENTS}", f"-T{SECONDS}")
        time.sleep(1)  # a process that ends while they are counted is missed
        spent = sum(read_cpu_seconds(server.pid) for server in servers) - before
    return Result(count / SECONDS, spent / count * 1e6, latency_us / 1e3)
