"""Announce on the chain that this validator has a decided version of a builtin or a module.

That can be said only once the version is decided, weeks after it was proposed, and a decision lapses within
days without it. So no operator has to be there: installing the release is enough. A plugin is other people's
code, and stays with `coopd contract installed`.
"""

from typing import Final

import trio

from node.common.clock import Clock
from node.common.log import get_logger
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.own_transactions import sign_as_node
from node.daemon.monitoring.after_block import LOOK_SECONDS
from node.store.executor import Executor
from protocol.builtins import REGISTRY
from protocol.chain.transaction import SignedTransaction
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry.upgrades import installed, query_upgrades
from protocol.crypto import SecretKey

CALL_GAS: Final = 15_000
"""Above what one call takes with its signature, also the one that puts a module in force."""


async def announce_versions(executor: Executor, intake: Intake, clock: Clock, node_key: SecretKey) -> None:
    """Look after blocks whether something is to be said, and say it; for ever."""
    log, seen, expires = get_logger("announcer"), -1, 0
    while True:
        await trio.sleep(LOOK_SECONDS)
        now = executor.compute_now(clock.wall_ms())
        if executor.head.height == seen or now <= expires:
            continue
        seen = executor.head.height
        signed = await trio.to_thread.run_sync(make_announcement, executor, node_key, now)
        if signed is None:
            continue
        expires = signed.tx.valid_until
        (outcome,) = await intake.submit([signed.raw])
        if outcome.refusal is None:
            log.info("upgrade.announced")
        else:
            log.warning("upgrade.not_announced", why=str(outcome.refusal))


def make_announcement(executor: Executor, node_key: SecretKey, now: int) -> SignedTransaction | None:
    """Sign what this validator has and the chain does not know of; None when there is nothing."""
    public, rules = node_key.public_key, executor.rules
    me = next((one for one in executor.record.validators if one.node_key == public), None)
    if me is None:
        return None
    with executor.queries() as head:
        upgrades = head.query(query_upgrades.question())
    address = address_of_key(public)
    calls = [
        installed.instruction(address, public, one.contract, one.upgrade.version, one.upgrade.fingerprint)
        for one in upgrades
        if _is_own(one.contract, one.upgrade.version)
        and me.consensus_key not in one.installed
        and REGISTRY.has(one.contract, one.upgrade.version, one.upgrade.fingerprint)
    ]
    if not calls:
        return None
    return sign_as_node(rules, node_key, tuple(calls), CALL_GAS * len(calls), now)


def _is_own(contract: int, version: int) -> bool:
    found = REGISTRY.find(contract, version)
    return found is not None and not found.code_hash
