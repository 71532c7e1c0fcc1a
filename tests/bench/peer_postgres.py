"""PostgreSQL with two synchronous standbys: double-entry transfers by pgbench, singly and in lists."""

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
    ACCOUNTS,
    LOW_RATE,
    Result,
    find_free_ports,
    read_cpu_seconds,
    serving,
)
from tests.cluster.real_cluster import wait_until

CLIENTS = 64
"""Each is a process of the server, which has 100 at most."""
PAYEES = 1_000
LIST_CLIENTS = ACCOUNTS // PAYEES
"""Each pays accounts of its own, so none waits for another's locks."""
SCHEMA = f"""
create table accounts (id int primary key, balance bigint not null check (balance >= 0),
    sequence bigint not null) with (fillfactor = 50);
create table journal (account int, sequence bigint, at timestamptz, contra int, amount bigint, balance bigint,
    primary key (account, sequence));
insert into accounts select id, 1e12, 0 from generate_series(-{LIST_CLIENTS}, {ACCOUNTS}) id;
create function post(own int, other int, change bigint) returns void language plpgsql as $$ begin
    with moved as (update accounts set balance = balance + change, sequence = sequence + 1 where id = own
        returning *)
    insert into journal select id, sequence, now(), other, change, balance from moved;
end $$;
analyze;
"""
TRANSFER = f"""\\set low random(0, {ACCOUNTS - 2})
\\set high random(:low + 1, {ACCOUNTS - 1})
select post(:low, :high, -5), post(:high, :low, 5);
"""
"""One transaction and one round trip. Accounts are locked in ascending order, so there is no deadlock."""
LIST = f"""\\set payer -1 - :client_id
\\set first :client_id * {PAYEES}
with moved as (update accounts set balance = balance + 5, sequence = sequence + 1
        where id >= :first and id < :first + {PAYEES} returning *),
    noted as (insert into journal select id, sequence, now(), :payer, 5, balance from moved)
select post(:payer, 0, -5 * {PAYEES});
"""
SYNCHRONOUS = "select count(*) from pg_stat_replication where sync_state = 'sync'"


def measure(seconds):
    """Return the results of single transfers, and of payments in lists."""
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

        run("initdb", "--auth=trust", "n0")
        servers = [start(0)]
        for at in (1, 2):
            run("pg_basebackup", "--write-recovery-conf", "--checkpoint=fast", f"-Dn{at}")
            servers.append(start(at))
        run("psql", "-vON_ERROR_STOP=1", typed=SCHEMA)
        return load(run, Path(folder), servers, seconds)


def load(run, folder, servers, seconds):
    def repeat(script, *options):
        told = run("pgbench", "-n", "-Mprepared", "-f-", *options, typed=script)
        return int(re.search(r"actually processed: (\d+)", told)[1])

    def saturate(script, clients, payments):
        before = sum(read_cpu_seconds(server.pid) for server in servers)
        count = payments * repeat(script, f"-c{clients}", f"-T{seconds}")
        time.sleep(1)  # a process that ends while they are counted is missed
        spent = sum(read_cpu_seconds(server.pid) for server in servers) - before
        return Result(count / seconds, spent / count * 1e6)

    repeat(TRANSFER, f"-R{LOW_RATE}", f"-T{max(seconds // 2, 2)}", "--log")
    (log,) = folder.glob("pgbench_log.*")
    latency_us = median(int(line.split()[2]) for line in log.read_text().splitlines())
    singly = saturate(TRANSFER, CLIENTS, 1)
    return singly._replace(latency_ms=latency_us / 1e3), saturate(LIST, LIST_CLIENTS, PAYEES)
