"""The manual's JavaScript example signs in, pays once, and believes only a receipt that is proven."""

import asyncio
import os
import subprocess
import time
from dataclasses import replace
from pathlib import Path

import pytest

from node.client.json_values import to_hex
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.gateway.daemon_client import DaemonUnreachable
from node.gateway.methods import tx
from protocol.addresses import HRP_TEST, format_address
from protocol.chain.validators import EngineKind
from tests.node.gateway.conftest import open_gateway
from tests.node.gateway.test_live import live
from tests.node.small_chain import SmallChain
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import find_tool

EXAMPLE = Path(__file__).parents[2] / "docs" / "developers" / "pay.mjs"
BO = format_address(demo_address("bo"), HRP_TEST)


@pytest.fixture
def real_gateway(tmp_path):
    """A gateway that asks for credentials, on this machine's clock, which Node reads too."""
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000)
    chain.commit()
    yield from open_gateway(chain, trusts_machine=False)


def run_example(url, genesis_hash, payee=BO):
    """Pay 12.34 as Ada."""
    return subprocess.run(
        [find_tool("node", "nodejs"), EXAMPLE, url, to_hex(genesis_hash), payee, "1234", "CNY"],
        env=os.environ | {"COOP_SECRET_KEY": to_hex(demo_key("ada").reveal())},
        capture_output=True,
        text=True,
        timeout=PATIENCE_SECONDS,
    )


def pay(gateway, **changes):
    done = []

    async def use(host, port):
        given = {"genesis_hash": gateway.chain.genesis_hash} | changes
        done.append(await asyncio.to_thread(run_example, f"http://{host}", **given))

    live(gateway, use)
    return done[0]


def read_balance(gateway):
    body = {"jsonrpc": "2.0", "id": 1, "method": "assets_balance", "params": [BO, 1]}
    return int(gateway.post(body, headers={"authorization": "Bearer token"})["result"]["value"]["posted"])


def test_it_pays_once_after_a_change_of_validators_although_an_attempt_breaks_off(real_gateway, monkeypatch):
    real_gateway.chain.cross(EngineKind.RAFT, 0, 1)
    before, daemon = read_balance(real_gateway), real_gateway.daemon

    async def break_off(raw):
        monkeypatch.undo()
        daemon.submitted.append(raw)
        raise DaemonUnreachable("down", sent=True)

    monkeypatch.setattr(daemon, "submit", break_off)
    done = pay(real_gateway)
    assert done.stdout.startswith(f"Paid in block {real_gateway.chain.executor.head.height}, "), done.stderr
    assert len(daemon.submitted) == 2 and len(set(daemon.submitted)) == 1
    assert read_balance(real_gateway) == before + 1_234


def test_it_sends_nothing_to_a_mistyped_address_or_another_chain(real_gateway):
    mistyped = BO[:10] + ("q" if BO[10] != "q" else "p") + BO[11:]
    assert f"{mistyped} is not an address" in pay(real_gateway, payee=mistyped).stderr
    assert ": epochs\n" in pay(real_gateway, genesis_hash=bytes(32)).stderr
    assert real_gateway.daemon.submitted == []


def test_it_refuses_a_forged_receipt(real_gateway, monkeypatch):
    honest = tx.receipt_form
    monkeypatch.setattr(tx, "receipt_form", lambda one, facts: honest(replace(one, gas=one.gas + 1), facts))
    done = pay(real_gateway)
    assert done.stdout == "" and ": entry\n" in done.stderr
