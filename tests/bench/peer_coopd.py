"""coopd under the loads that are compared: signed transfers, lists, a burst of lists, savings deposits.

The clusters are villages with internal control and private proofs, as a new co-op has them.
"""

import secrets
from contextlib import closing
from statistics import mean
from typing import NamedTuple

from node.client.rpc import RpcClient
from node.devtools.localnet.demo_coop import NAMES
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, demo_key, load_key
from node.devtools.localnet.load.run import run_load, send_load
from node.devtools.localnet.load.transfers import Transfers
from node.devtools.localnet.time_travel import compute_now_ms
from protocol.contracts.assets.pay_list import pay_list
from protocol.contracts.assets.payments import Payment, transfer_many
from protocol.contracts.savings import methods as savings
from protocol.params import ARGUMENT_LIST_ITEMS_MAX
from tests.bench.measure import LOW_RATE, Result, sampling_signatures

OUTSTANDING = 4_000
BATCH = 100
PAYEES = ARGUMENT_LIST_ITEMS_MAX
LISTS_A_SECOND_MAX = 60
"""What is signed beforehand."""
LISTS_OUTSTANDING = 40
BURST = 48
WARM_UP_SECONDS = 5
"""A new chain first salts its rows."""
DEPOSITS_EACH = 100


class Burst(NamedTuple):
    """The gas of the largest block, and how often the leader or the round changed."""

    gas: int
    changes: int


def sign(net, members, count, make_call, gas_limit, find_key=load_key):
    now, seed = compute_now_ms(net) // 1_000, secrets.token_bytes(16)
    return Transfers(net.genesis, now, members, count, seed, int, make_call, gas_limit, find_key)


def send(net, signed, seconds, outstanding, batch):
    """Send transactions, of which none may be refused or lost, and the first and the last must succeed."""
    report = send_load(net, signed, seconds, 0, outstanding, batch)
    assert not report.lost and not report.refused, report.to_text()
    for receipt in fetch_receipts(net, (signed.ids[0], signed.ids[report.sent - 1])):
        assert receipt["ok"], receipt
    return report


def fetch_receipts(net, ids):
    with closing(RpcClient(net.state.nodes[0].url)) as rpc:
        return [rpc.call("tx_getReceipt", id=one)["receipt"] for one in ids]


def load_transfers(net, seconds):
    report = run_load(net, seconds, 0, OUTSTANDING, BATCH, lambda _: None)
    assert not report.lost and not report.refused, report.to_text()
    return report


def draw_reference():
    """Each list needs a reference that its payer has not used."""
    return secrets.token_bytes(5)


def load_lists(net, seconds):
    members = net.state.load_members

    def spread(at, payer, addresses):  # Lists that follow each other pay different halves of the members.
        first = at * PAYEES % members
        payees = [one for one in (addresses * 2)[first : first + PAYEES + 1] if one != payer][:PAYEES]
        return pay_list.instruction(
            payer, CURRENCY_NUMBER, tuple(Payment(one, 5) for one in payees), draw_reference(), 0
        )

    signed = sign(net, members, LISTS_A_SECOND_MAX * seconds, spread, 250_000)
    return send(net, signed, seconds, LISTS_OUTSTANDING, 1)


def measure(net, seconds):
    """Return the results of single transfers, and of payments in lists."""
    run_load(net, WARM_UP_SECONDS, LOW_RATE, 1, 1, lambda _: None)
    latency_ms = run_load(net, seconds / 2, LOW_RATE, 1, 1, lambda _: None).p50_ms
    singly, listed = load_transfers(net, seconds), load_lists(net, seconds)
    cpu_us = [sum(node.daemon_us + node.gateway_us for node in one.nodes) for one in (singly, listed)]
    return Result(singly.tps, cpu_us[0], latency_ms), Result(listed.tps * PAYEES, cpu_us[1] / PAYEES)


def measure_burst(net):
    """Send the largest lists all at once, every other one by `transfer_many`, which uses the most gas."""
    members = net.state.load_members

    def make_call(at, payer, addresses):
        payments = tuple(Payment(one, 1) for one in addresses[BURST : BURST + PAYEES])
        if at % 2:
            return transfer_many.instruction(payer, CURRENCY_NUMBER, payments)
        return pay_list.instruction(payer, CURRENCY_NUMBER, payments, draw_reference(), 0)

    def find_key(number):  # The payers of the other loads have used some of their free gas.
        return load_key(members - 1 - number)

    signed, before = sign(net, members, BURST, make_call, 850_000, find_key), net.state.nodes[0].status()
    is_raft = send(net, signed, 60, BURST, BURST // 12).protocol == "raft"
    gas = {}
    for receipt in fetch_receipts(net, signed.ids):
        gas[receipt["height"]] = gas.get(receipt["height"], 0) + receipt["gas"]
    if is_raft:
        return Burst(max(gas.values()), max(node.status().view for node in net.state.nodes) - before.view)
    with closing(RpcClient(net.state.nodes[0].url)) as rpc:
        heights = range(before.height + 1, max(gas) + 1)
        return Burst(
            max(gas.values()), sum(rpc.call("chain_getCertificate", height=one)["view"] for one in heights)
        )


def load_deposits(net, seconds):
    def find_key(number):
        return demo_key(NAMES[number])

    opening = sign(
        net,
        len(NAMES),
        len(NAMES),
        lambda _, who, __: savings.open_.instruction(who, 1, 1_000),
        50_000,
        find_key,
    )
    send(net, opening, seconds, BATCH, len(NAMES))
    accounts = [int(receipt["results"][0]) for receipt in fetch_receipts(net, opening.ids)]

    def make_call(at, who, _):
        return savings.deposit.instruction(who, accounts[at % len(NAMES)], 100)

    signed = sign(net, len(NAMES), DEPOSITS_EACH * len(NAMES), make_call, 12_000, find_key)
    return send(net, signed, seconds, OUTSTANDING, BATCH)


def measure_checks(net, seconds):
    """Return the CPU time of a single node's daemon for each kind of work, in signature checks."""
    loads = {
        "a payment in a list": (load_lists, PAYEES),
        "a signed transfer": (load_transfers, 1),
        "a savings deposit": (load_deposits, 1),
    }
    run_load(net, WARM_UP_SECONDS, LOW_RATE, 1, 1, lambda _: None)
    checks = {}
    for name, (load, units) in loads.items():
        with sampling_signatures() as samples:
            report = load(net, seconds)
        checks[name] = report.nodes[0].daemon_us / units / (mean(samples) * 1e6)
    return checks
