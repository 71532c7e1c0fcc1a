"""The gateway's CPU time for a member's home screen and statement, in signature checks.

./scripts/bench reads

Each is measured three times: as usual, after the member was paid in six large transactions, and behind ten
million newer journal rows of 100,000 other accounts. Those rows are written to the index, not executed.

The goals: 150 for the home screen, 200 after large payments, and at most twice the usual cost for a statement
behind the newer rows.
"""

import asyncio
import json
import tempfile
import time
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import httpx

from node.client.transactions import build_transaction, sign_transaction
from node.common.process.garbage_collection import calm_collector
from node.store.history import JOURNAL_INDEX
from node.store.runs import append_run
from protocol import crypto
from protocol.addresses import format_address
from protocol.contracts.assets import payments
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from tests.bench.large_coop import LargeCoop
from tests.bench.measure import time_signature
from tests.node.backoffice.surplus.year_chain import ASSET, SHOP, address_of, key_of
from tests.node.gateway.conftest import open_gateway

MEMBERS, OWN_PAYMENTS, LARGE_PAYMENTS, ROUNDS = 1_000, 40, 6, 60
OTHER_ACCOUNTS, OTHER_ROWS, ROWS_A_BLOCK = 100_000, 10_000_000, 25_000


def list_screens(address):
    """Return the calls of each screen, as the members' page sends them in one request."""
    own = {"address": address, "asset": ASSET}
    return {
        "balance": {"assets_balance": own},
        "statement": {"member_getStatement": own},
        "home screen": {
            "assets_balance": own,
            "member_getActivity": {**own, "limit": 6},
            "recovery_recovery": {"account": address},
            "member_getDue": {"address": address},
            "shares_classes": {},
            "members_rules": {},
            "members_byAccount": {"account": address},
            "savings_get": {"address": address},
            "shares_holdings": {"member": 1},
            "loan_list": {"address": address},
        },
    }


async def time_screen(gateway, calls):
    """Return the least CPU seconds of one request, which include those of the client in this process."""
    body = [
        {"jsonrpc": "2.0", "id": name, "method": name, "params": params} for name, params in calls.items()
    ]
    transport, times = httpx.ASGITransport(gateway.app, client=("127.0.0.1", 1)), []
    async with httpx.AsyncClient(transport=transport, base_url="http://localhost") as http:
        request = http.build_request("POST", "/rpc", json=body)
        for _ in range(ROUNDS):
            began = time.process_time()
            response = await http.send(request)
            times.append(time.process_time() - began)
    assert all("result" in answer for answer in json.loads(response.content)), response.content
    return min(times)


def show(gateway, when):
    screens = list_screens(format_address(address_of(1), gateway.service.facts.hrp))
    seconds = {name: asyncio.run(time_screen(gateway, calls)) for name, calls in screens.items()}
    check = min(time_signature() for _ in range(5))
    print(f"{when:<28}" + "".join(f"  {name} {spent / check:4.0f}" for name, spent in seconds.items()))


def pay_everybody(coop):
    paid = tuple(payments.Payment(address_of(member), 100) for member in coop.members)
    call = payments.transfer_many.instruction(address_of(SHOP), ASSET, paid)
    tx = build_transaction(coop.genesis, address_of(SHOP), (call,), 2_000_000, coop.now)
    coop.run(sign_transaction(coop.genesis, tx, key_of(SHOP)))


def index_other_rows(coop):
    owners = (crypto.sha256(b"%d" % number)[:20] for number in range(OTHER_ACCOUNTS))
    accounts = [account_key(owner, Chart.FREE_BALANCE, ASSET) for owner in owners]
    for first in range(0, OTHER_ROWS, ROWS_A_BLOCK):
        height = coop.commit().height
        entries = [
            accounts[row % OTHER_ACCOUNTS] + row.to_bytes(16) for row in range(first, first + ROWS_A_BLOCK)
        ]
        coop.store.environment.write(partial(append_run, index=JOURNAL_INDEX, height=height, entries=entries))


def main():
    with tempfile.TemporaryDirectory() as folder:
        coop = LargeCoop(Path(folder, "store"), MEMBERS)
        for payee in range(2, 2 + OWN_PAYMENTS):
            coop.transfer(1, payee, 5)
        calm_collector()
        with contextmanager(open_gateway)(coop) as gateway:
            show(gateway, "usually")
            for _ in range(LARGE_PAYMENTS):
                pay_everybody(coop)
            show(gateway, "after large payments")
            index_other_rows(coop)
            show(gateway, "behind 10 million rows")


if __name__ == "__main__":
    main()
