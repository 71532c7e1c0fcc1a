"""What the calls of a working day cost a gateway, in CPU time and in their longest hold of its event loop.

Each call is made first after the gateway's start, then after a new block, and then again at the same height,
as by a colleague. The gateway runs in this process, and the client's share of a call is a few ms.
"""

import argparse
import asyncio
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from base64 import b64encode
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import httpx

from node.client.directory_calls import read_calls
from node.client.signers import sign_proof
from node.common.ipc.directory_messages import AskDirectory
from node.common.process.garbage_collection import calm_collector
from protocol.builtins import NEWEST, REGISTRY
from tests.bench.office_calls import list_questions
from tests.bench.office_coop import Sacco, Size
from tests.node.backoffice.surplus.year_chain import CLERK, TILL, address_of, key_of
from tests.node.gateway.conftest import open_gateway
from tests.node.gateway.filled_directory import LoneKeeper

ROUNDS, SLOW_MS = 2, 100
"""A call is repeated so often, and its least cost counts. A slow one is repeated once."""
NOT_ALLOWED = ("rpc.not_yours", "rpc.unauthorized", "rpc.forbidden")
COLUMNS = {"first": "first", "block": "after a block", "again": "again", "hold": "longest hold"}


class Office:
    """Calls a gateway as the people of a co-op, and measures each call."""

    def __init__(self, coop, gateway, http):
        self.coop, self.facts, self._http, self._proofs = coop, gateway.service.facts, http, {}
        self._service, self._longest, run = gateway.service, 0.0, asyncio.Handle._run
        parts = [getattr(one, "thread", one) for one in vars(gateway.service.report_worker).values()]
        self._threads = [one for one in parts if isinstance(one, ThreadPoolExecutor)]

        def run_timed(handle):
            began = time.thread_time()
            run(handle)
            self._longest = max(self._longest, time.thread_time() - began)

        asyncio.Handle._run = run_timed

    async def ask(self, who, method, params):
        """Return the answer, its CPU time and its longest hold in ms. A long report is waited for."""
        if who and who not in self._proofs:
            self._proofs[who] = sign_proof(key_of(who), self.facts.genesis_hash, "localhost", address_of(who))
        headers = {"authorization": f"Member {self._proofs[who]}" if who else "Bearer token"}
        await asyncio.sleep(0)
        self._longest, began = 0.0, time.process_time()
        while True:
            body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
            response = await self._http.post("/rpc", json=body, headers=headers)
            for thread in self._threads:  # What a call leaves running in the background is its cost too.
                await asyncio.wrap_future(thread.submit(int))
            spent, answer = time.process_time() - began, response.json()
            result = answer.get("result")
            if not isinstance(result, dict) or [key for key in result if result[key] is not None] != [
                "ticket"
            ]:
                return answer, spent * 1_000, self._longest * 1_000

    async def call(self, who, method, **params):
        answer, *_ = await self.ask(who, method, params)
        assert "result" in answer, answer
        return answer["result"]

    async def post_statement(self):
        """Have two officers import a bank statement, and post it."""
        coop, data, contracts = self.coop, self.coop.write_statement(), REGISTRY.at(NEWEST).contracts

        def read(calls):
            return read_calls(calls, self.facts.hrp, contracts)

        async def upload(who):
            for at in range(0, len(data), 500_000):
                part = b64encode(data[at : at + 500_000]).decode()
                digest = await self.call(who, "bank_putFile", size=len(data), offset=at, data=part)
            return [digest]

        batch = (await self.call(CLERK, "bank_previewStatement", account=1, files=await upload(CLERK)))[
            "preview"
        ]
        coop.run(coop.sign(CLERK, *read(batch["calls"])))
        request = coop.run(coop.sign_request(CLERK, *read(batch["request"])))
        checked = await self.call(TILL, "bank_checkStatement", request=request, files=await upload(TILL))
        coop.run(coop.sign(TILL, *read(checked["preview"]["calls"])))
        while part := await self.call(CLERK, "bank_getPart", account=1):
            coop.run(coop.sign(CLERK, *read([part["call"]]), gas=2_000_000))

    async def measure(self, question):
        """Return the costs of a call, or its error."""
        for who in question.callers:
            answer, first, hold = await self.ask(who, question.method, question.params)
            if (error := answer.get("error", {}).get("data", {}).get("slug")) not in NOT_ALLOWED:
                break
        if "error" in answer:
            return {"error": error}
        if answer["result"] is None or (
            isinstance(answer["result"], dict) and answer["result"].get("value", 0) is None
        ):
            return {"error": "nothing found"}
        block, again = [], []
        for _ in range(ROUNDS if first < SLOW_MS else 1):
            self._service.on_committed(self.coop.commit().height)
            block.append((await self.ask(who, question.method, question.params))[1:])
            again.append((await self.ask(who, question.method, question.params))[1])
        return {"first": first, "block": min(block)[0], "again": min(again), "hold": max(hold, min(block)[1])}


async def work(coop, gateway, pattern):
    transport = httpx.ASGITransport(gateway.app, client=("127.0.0.1", 1))
    async with httpx.AsyncClient(transport=transport, base_url="http://localhost", timeout=None) as http:
        office = Office(coop, gateway, http)
        if coop.is_new:
            await office.post_statement()
            coop.play_last_day()
            coop.mark_finished()
            return {}
        calm_collector()
        await office.call(None, "node_getInfo")
        questions = [one for one in list_questions(coop, office.facts.hrp) if re.search(pattern, one.label)]
        return {one.label: await office.measure(one) for one in questions}


def run(folder, size, pattern):
    """Make the co-op unless the folder keeps it, and return the costs of its calls at a new gateway."""
    coop = Sacco(folder, size)
    if coop.is_new:
        coop.play_history()
    with contextmanager(open_gateway)(coop, trusts_machine=False) as gateway:
        state = LoneKeeper(coop.store, folder, coop.operators[0].node_key)(AskDirectory())
        gateway.daemon.directory = lambda _: state
        gateway.service.directory.adopt(state)
        while gateway.service.directory.follow():
            pass
        costs = asyncio.run(work(coop, gateway, pattern))
    return run(folder, size, pattern) if coop.is_new else costs


def run_elsewhere(checkout, folder, size, pattern):
    """Run this benchmark on the code of another checkout, which makes a co-op of its own."""
    start = (
        f"import tests.bench; tests.bench.__path__.append({str(Path(__file__).parent)!r}); "
        "from tests.bench.bench_office import main; main()"
    )
    sizes = [f"--{name}={value}" for name, value in vars(size).items()]
    command = [
        sys.executable,
        "-B",
        "-c",
        start,
        *sizes,
        f"--folder={folder}",
        f"--only={pattern}",
        "--top=0",
    ]
    subprocess.run(command, cwd=checkout, env=os.environ | {"PYTHONPATH": str(checkout)}, check=True)
    return json.loads((folder / "costs.json").read_text())


def show(costs, other, top):
    measured = {label: one for label, one in costs.items() if "error" not in one}
    heads = [*COLUMNS.values(), *(("there", "ratio", "ratio again") if other else ())]
    print(f"{'ms of CPU':<38}" + "".join(f"{one:>14}" for one in heads))
    for label in sorted(measured, key=lambda label: -measured[label]["block"])[:top]:
        own, theirs = measured[label], other.get(label, {})
        line = f"{label:<38}" + "".join(f"{own[name]:>14,.1f}" for name in COLUMNS)
        if "block" in theirs:
            line += f"{theirs['block']:>14,.1f}"
            line += "".join(f"{own[name] / theirs[name]:>14.2f}" for name in ("block", "again"))
        print(line)
    held = max(measured, key=lambda label: measured[label]["hold"], default=None)
    print(f"{len(measured)} calls were measured" + (f", and {held} held the loop longest." if held else "."))
    if missing := [label for label in costs if label not in measured]:
        print(f"{len(missing)} found no subject in this co-op, and are not measured:", ", ".join(missing))


def main():
    parser = argparse.ArgumentParser("scripts/bench office", description=__doc__)
    add = parser.add_argument
    add("--members", type=int, default=1_000, help="at least 50")
    add("--tellers", type=int, default=50, help="each has a cash count waiting")
    add("--pending", type=int, help="loan applications that wait; default: one for 50 members")
    add("--months", type=int, default=3, help="of history, as in 120 for ten years")
    add("--entries", type=int, default=150, help="deposits at one till on the last day")
    add("--folder", type=Path, help="keeps the co-op for further runs, and all figures in costs.json")
    add("--against", type=Path, help="another checkout, or the costs.json of another run, to give ratios")
    add("--only", default="", help="a regular expression for the calls that are made")
    add("--top", type=int, default=40, help="how many of the dearest calls are shown")
    given = parser.parse_args()
    pending = given.members // 50 if given.pending is None else given.pending
    size, other = Size(given.members, given.tellers, pending, given.months, given.entries), {}
    with tempfile.TemporaryDirectory() as scratch:
        folder = (given.folder or Path(scratch)).resolve()
        folder.mkdir(parents=True, exist_ok=True)
        if given.against and given.against.is_dir():
            other = run_elsewhere(given.against.resolve(), folder / "against", size, given.only)
        elif given.against:
            other = json.loads(given.against.read_text())
        costs = run(folder, size, given.only)
        (folder / "costs.json").write_text(json.dumps(costs, indent=1))
    if given.top:
        show(costs, other, given.top)


if __name__ == "__main__":
    main()
