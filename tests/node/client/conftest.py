"""A second gateway of the village, whose node gets no further blocks."""

import copy
import dataclasses
import json
import shutil

import pytest

from node.client.rpc import RpcClient
from node.common.ipc.messages import Status
from node.store.executor import Executor
from node.store.store import Store
from tests.node.gateway.conftest import open_gateway


class TwoGateways:
    """`CURRENT` is the village's gateway and `BEHIND` the other. A test may put either in `down`."""

    CURRENT, BEHIND = "http://localhost:1", "http://localhost:2"

    def __init__(self, village, behind, monkeypatch):
        self.down, self.is_ready, self.before = set(), True, lambda url, method: None
        query = behind.daemon.query

        async def answer(request):
            found = await query(request)
            return dataclasses.replace(found, ready=self.is_ready) if isinstance(found, Status) else found

        def carry(rpc, verb, path, body, **_):
            self.before(rpc.url, json.loads(body)["method"])
            if rpc.url in self.down:
                return 502, b"<html>"
            if rpc.url == self.CURRENT:
                return village._carry(rpc, verb, path, body)
            response = behind.request(verb, path, content=body, headers=rpc._headers)
            return response.status_code, response.content

        behind.daemon.query, behind.daemon.commits = answer, False
        monkeypatch.setattr(RpcClient, "_request", carry)


@pytest.fixture
def two(typed, tmp_path, monkeypatch):
    chain = copy.copy(typed.chain)
    chain.store = Store.open(shutil.copytree(tmp_path / "store", tmp_path / "behind"))
    chain.executor = Executor(chain.store)
    for behind in open_gateway(chain, trusts_machine=False):
        yield TwoGateways(typed, behind, monkeypatch)
