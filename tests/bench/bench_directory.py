"""What the member directory costs a node: CPU time of a search and of reading a record, and memory.

./scripts/bench directory [MEMBERS]

Members and entries are written into the first state, not executed. The vault, the index and the gateway are
the real ones. It needs 20 KB of disk and five inodes for each member. With fewer than 100,000 members, it
also measures the index alone at that size, which is the only part of a call that grows with it.

The goals for 100,000 members are 50 ms for a call and 150 MB.
"""

import asyncio
import gc
import multiprocessing
import random
import re
import sys
import tempfile
import time
import timeit
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import httpx

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.drafts import draft_new_record
from node.backoffice.directory.search import SearchIndex
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.client.signers import sign_proof
from node.common.ipc.directory_messages import AskDirectory
from node.gateway.access import LOCAL_NAMES, AccessPolicy
from node.gateway.directory_service import DirectoryService
from node.gateway.methods.table import build_methods
from node.gateway.metrics_page import Exposition
from node.gateway.page_files import Site
from node.gateway.server import Web
from node.gateway.service import BlockNotifier, Service, facts_of
from node.store.store import Store
from protocol.builtins import REGISTRY
from protocol.contracts import auth
from protocol.contracts.directory.entries import put_file
from protocol.contracts.directory.records import COUNTER, DIRECTORY, ENTRIES, Entry
from protocol.contracts.directory_files import File
from protocol.contracts.members.records import Member, MemberKind, MemberStatus, put_member
from protocol.transition import apply_genesis
from protocol.vm.view import MemoryState, View
from tests.node.backoffice.directory.shelf import account_of
from tests.node.cli.member.founded_shell import key_of
from tests.node.gateway.filled_directory import NODE, NODE_KEY, LoneKeeper
from tests.protocol.founded import Founded
from tests.protocol.ledger_world import person

MEMBERS, ROUNDS, BATCH = 100_000, 10, 10_000
SYLLABLES = ("wa", "mbi", "ro", "tu", "ma", "ni", "ka", "ge", "lo", "che", "ru", "nje", "ri", "o", "za", "di")


def invent(number):
    draw = random.Random(number)
    name = " ".join("".join(draw.choices(SYLLABLES, k=3)).title() for _ in range(3))
    details = Details(
        name,
        "national",
        f"{20_000_000 + number}",
        "1984-03-14",
        f"P.O. Box {number}, Kisumu",
        old_number=f"M-{number:06}",
    )
    return details, Contacts((f"07{number:08}",), f"member{number}@example.org")


def build(home, members):
    genesis = Founded(members=5).genesis
    state, vault = (
        MemoryState(apply_genesis(genesis).writes),
        DirectoryVault(home, derive_vault_key(NODE_KEY)),
    )
    view = View(state)
    auth.ROLES.put(view, auth.ROLES.key(NODE, DIRECTORY), auth.HeldRole(0))
    state.apply(view.collect_writes())
    rows = state.items()
    for first in range(1, members + 1, BATCH):
        view, items = View(MemoryState({key: rows[key] for key in (COUNTER.prefix,) if key in rows})), []
        for number in range(first, min(first + BATCH, members + 1)):
            account = account_of(number)
            put_member(view, number, Member(MemberKind.PERSON, account, MemberStatus.ACTIVE, 1, 1, bytes(32)))
            items += draft_new_record(account, *invent(number)).items
            for item in items[-2:]:
                ENTRIES.put(view, ENTRIES.key(account, item.kind, item.compute_commitment()), Entry(NODE, 1))
            put_file(view, account, File(0, 1))
        vault.store(items)
        rows |= view.collect_writes()
    Store.create(home / "store", genesis, rows, bytes(32), [])


def count_private_mb():
    gc.collect()
    return int(re.search(r"RssAnon:\s+(\d+)", Path("/proc/self/status").read_text())[1]) / 1_024


def timed(what, work):
    began = time.process_time()
    result = work()
    print(f"{what:<44}{time.process_time() - began:8.3f} s of CPU", flush=True)
    return result


async def time_calls(web, genesis_hash, calls):
    proof = sign_proof(key_of("till"), genesis_hash, "localhost", person("till").address)
    transport = httpx.ASGITransport(web.app(), client=("127.0.0.1", 1))
    async with httpx.AsyncClient(transport=transport, base_url="http://localhost") as http:
        for what, (method, params) in calls.items():
            body, times = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}, []
            for _ in range(ROUNDS):
                began = time.process_time()
                answer = await http.post("/rpc", json=body, headers={"authorization": f"Member {proof}"})
                times.append(time.process_time() - began)
            result = answer.json()["result"]
            found = (
                f"{result['total']:,} found" if "total" in result else result.get("record", result)["state"]
            )
            print(f"{what:<44}{sorted(times)[ROUNDS // 2] * 1_000:8.1f} ms of CPU, {found}")


def measure(home, members):
    store = Store.open(home / "store", readonly=True)
    keeper, state = LoneKeeper(store, home), None

    async def query(request):
        return state

    facts, daemon = facts_of(store.genesis(), REGISTRY), SimpleNamespace(query=query)
    service = Service(store, facts, daemon, BlockNotifier(), Site(), home=home, listen_port=0)
    policy = AccessPolicy(LOCAL_NAMES, frozenset(), "token", True, False)
    web = Web(
        service, build_methods(REGISTRY), policy, Exposition(), lambda name, bug: print(name, repr(bug))
    )
    before = count_private_mb()
    state = timed("the daemon's pass over all files", lambda: keeper(AskDirectory()))
    service.directory.adopt(state)
    timed("the gateway's rebuilding of the index", lambda: list(iter(service.directory.follow, False)))
    timed("saving the index", lambda: asyncio.run(service.directory.save_index()))
    service.directory = DirectoryService(store, daemon, home)
    timed("loading the saved index", lambda: service.directory.adopt(state))
    assert len(service.directory.index.names) == members
    name = invent(members)[0].name.split()
    calls = {
        "search by two letters": ("directory_search", {"text": "wa"}),
        "search by parts of two names": ("directory_search", {"text": f"{name[2]} {name[0][:3]}"}),
        "search by phone": ("directory_search", {"text": f"+254 7{members:08}"}),
        "search by member number": ("directory_search", {"text": f"M-{members:06}"}),
        "reading a record": ("directory_getRecord", {"member": members}),
        "opening a member's file": ("staff_getMember", {"member": members}),
    }
    asyncio.run(time_calls(web, facts.genesis_hash, calls))
    print(f"{'memory added to daemon and gateway':<44}{count_private_mb() - before:8.1f} MB")


def measure_index_alone():
    before, index = count_private_mb(), SearchIndex()
    for number in range(MEMBERS):
        index.add(account_of(number), *invent(number))
    print(f"The index alone, at {MEMBERS:,} members, has {count_private_mb() - before:.0f} MB")
    for text in ("wa", "wambi tum", "+254 700000010", "M-000006"):
        times = timeit.repeat(partial(index.search, text), timer=time.process_time, repeat=ROUNDS, number=1)
        print(
            f"{text:<44}{sorted(times)[ROUNDS // 2] * 1_000:8.1f} ms of CPU, {index.search(text)[1]:,} found"
        )


def main():
    members = int(sys.argv[1]) if sys.argv[1:] else MEMBERS
    print(f"{members:,} members", flush=True)
    with tempfile.TemporaryDirectory() as folder:
        # In a process of its own, so that the memory which it frees is not reused by what is measured.
        builder = multiprocessing.get_context("fork").Process(target=build, args=(Path(folder), members))
        builder.start()
        builder.join()
        assert builder.exitcode == 0
        measure(Path(folder), members)
    if members < MEMBERS:
        measure_index_alone()


if __name__ == "__main__":
    main()
