"""How long the dashboard takes to open: [MEMBERS], as in 100000.

Every member saves, and every third has had a loan for a month. The gateway is asked as the screen asks it,
and the times are elapsed time. After a start, the indicators need one walk of the loans.

The goal for an opening is 2 s.
"""

import asyncio
import sys
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path

import httpx

from node.common.process.garbage_collection import calm_collector
from protocol.addresses import format_address
from protocol.contracts.lending.queries import query_offer
from protocol.money import compute_day
from tests.bench.large_coop import LargeCoop
from tests.node.backoffice.surplus.year_chain import CLERK, LIMIT, address_of
from tests.node.gateway.conftest import open_gateway
from tests.protocol.calls import make_call

BORROWERS_EVERY, ROUNDS = 3, 10


def lend(coop):
    borrowers = coop.members[::BORROWERS_EVERY]

    def each(name, arguments):
        return coop.run_all([coop.sign(n, make_call(name, address_of(n), *arguments(n))) for n in borrowers])

    loans = dict(
        zip(borrowers, each("lending.apply", lambda _: (1, 120_000, 12, LIMIT, "seed")), strict=True)
    )
    coop.run_all([coop.sign(n, make_call("lending.decide", loans[n])) for n in borrowers])
    today = compute_day(coop.now, coop.genesis.utc_offset_seconds)
    with coop.executor.queries() as head:
        offers = {n: head.query(query_offer.question(loans[n], today)) for n in borrowers}
    each("lending.accept", lambda n: (loans[n], offers[n].terms_hash, offers[n].annual_ppm))
    return len(loans)


async def measure(gateway, coop):
    calls = {
        "staff_getDashboard": {},
        "approvals_list": {"address": format_address(address_of(CLERK), gateway.service.facts.hrp)},
        "staff_getSystem": {},
    }
    body = [
        {"jsonrpc": "2.0", "id": name, "method": name, "params": params} for name, params in calls.items()
    ]
    transport = httpx.ASGITransport(gateway.app, client=("127.0.0.1", 1))
    async with httpx.AsyncClient(transport=transport, base_url="http://localhost", timeout=None) as http:

        async def open_screen():
            """Return the seconds, and whether the indicators were there."""
            began = time.perf_counter()
            answers = (await http.post("/rpc", json=body)).json()
            assert all("result" in one for one in answers), answers
            return time.perf_counter() - began, bool(answers[0]["result"]["indicators"])

        began, times = time.perf_counter(), [await open_screen()]
        while not times[-1][1]:
            times.append(await open_screen())
        show("first opening after a start", times[0][0])
        show("slowest opening until the indicators are there", max(times)[0])
        show("until the indicators are there", time.perf_counter() - began)
        times = []
        for _ in range(ROUNDS):
            coop.transfer(1, 2, 5)
            times.append(await open_screen())
        show(f"slowest of {ROUNDS} openings, each after a block", max(times)[0])
        coop.go_to("2040-02-03")
        coop.finish_jobs()
        show("first opening on the next day", (await open_screen())[0])


def show(label, seconds):
    print(f"{label:<50}{seconds * 1_000:>8,.0f} ms")


def main(members):
    with tempfile.TemporaryDirectory() as folder:
        coop = LargeCoop(Path(folder, "store"), members)
        loans = lend(coop)
        for day in ("01-02", "02-01", "02-02"):
            coop.go_to(f"2040-{day}")
            coop.finish_jobs()
        print(f"{members:,} members, {loans:,} loans")
        calm_collector()
        with contextmanager(open_gateway)(coop) as gateway:
            asyncio.run(measure(gateway, coop))


if __name__ == "__main__":
    main(int(sys.argv[1]) if len(sys.argv) > 1 else 2_000)
