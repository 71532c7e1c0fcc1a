"""Measure what internal control costs: gas and CPU time of a transfer and of a cash deposit, with and without
it.

Times are the least of many runs of `execute_block`, taken in turns, without signature checks.
"""

import gc
import time
from dataclasses import replace

from protocol.transition import execute_block
from tests.protocol.founded import DAY, Founded, c
from tests.protocol.ledger_world import parent_for

COUNT, ROUNDS = 50, 300


def make_block(coop: Founded, job: str) -> tuple:
    """Return the arguments of `execute_block` for so many calls of one kind."""
    coop.wait(6 * DAY)
    payer, *payees = coop.members
    if job == "transfer":
        who, calls = payer, [c("assets.transfer", payer, payee, 1, 1, None) for payee in payees]
    else:
        who, calls = coop.till, [c("assets.cash_in", coop.till, one, 1, 1, one.address[:8]) for one in payees]
    transactions = tuple(coop.tx(call, actors=(who,), gas=20_000) for call in calls)
    context = replace(coop.next_context(), parent_id=parent_for(transactions))
    return coop.state, coop.rules, context, transactions, ()


def main() -> None:
    coops = {"without": Founded(members=COUNT + 1, form=1), "with": Founded(members=COUNT + 1)}
    gc.disable()
    for job in ("transfer", "cash deposit"):
        blocks = {name: make_block(coop, job) for name, coop in coops.items()}
        least, gas = dict.fromkeys(blocks, float("inf")), {}
        for _ in range(ROUNDS):
            for name, block in blocks.items():
                start = time.process_time_ns()
                receipts = execute_block(*block).receipts
                least[name] = min(least[name], (time.process_time_ns() - start) / COUNT / 1_000)
                assert not any(receipt.code for receipt in receipts)
                gas[name] = receipts[0].gas
        for name in blocks:
            print(f"{job:13} {name:8} controls: {least[name]:5.1f} us, {gas[name]} gas")
        print(
            f"{job:13} ratio: {least['with'] / least['without']:.2f} of CPU, "
            f"{gas['with'] / gas['without']:.2f} of gas"
        )


if __name__ == "__main__":
    main()
