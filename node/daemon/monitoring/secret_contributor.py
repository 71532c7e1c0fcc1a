"""Contribute this validator's random bytes to the secret that salts the state tree.

The genesis file is public, so the secret can only be made once the chain runs. No operator has to be there:
the node contributes as soon as the contract `privacy` runs, and never keeps or logs what it contributed.
"""

import secrets
from typing import Final

import trio

from node.common.clock import Clock
from node.common.log import get_logger
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.own_transactions import sign_as_node
from node.daemon.monitoring.after_block import LOOK_SECONDS
from node.store.executor import Executor
from protocol.chain.transaction import SignedTransaction
from protocol.contracts import privacy
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry.upgrades import query_versions
from protocol.crypto import SecretKey
from protocol.merkle.salts import SALT_BYTES

CALL_GAS: Final = 15_000
"""More than the call takes with its signature."""


async def contribute_to_secret(executor: Executor, intake: Intake, clock: Clock, node_key: SecretKey) -> None:
    """Send a contribution whenever one is wanted, until the chain has its secret."""
    log, seen, expires = get_logger("privacy"), -1, 0
    while not executor.tree.salting.secret:
        now = executor.compute_now(clock.wall_ms())
        if executor.head.height != seen and now > expires:
            height = executor.head.height
            signed = await trio.to_thread.run_sync(make_contribution, executor, node_key, now)
            if signed is None:
                seen = height
            else:
                expires = signed.tx.valid_until
                (outcome,) = await intake.submit([signed.raw])
                if outcome.refusal is None:
                    log.info("secret.contributed")
                else:
                    log.warning("secret.not_contributed", why=str(outcome.refusal))
        await trio.sleep(LOOK_SECONDS)


def make_contribution(executor: Executor, node_key: SecretKey, now: int) -> SignedTransaction | None:
    """Sign fresh random bytes as this validator; None when the chain wants none from it."""
    if all(one.node_key != node_key.public_key for one in executor.record.validators):
        return None
    with executor.queries() as head:
        if all(one.contract != privacy.ID for one in head.query(query_versions.question())):
            return None
        status = head.query(privacy.query_status.question())
    address = address_of_key(node_key.public_key)
    if status.has_secret or address in status.contributors:
        return None
    call = privacy.contribute.instruction(address, secrets.token_bytes(SALT_BYTES))
    return sign_as_node(executor.rules, node_key, (call,), CALL_GAS, now)
