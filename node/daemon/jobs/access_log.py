"""Put the digest of each day of the readers' log on record, in the name of this node's account."""

from pathlib import Path
from typing import Final

import trio

from node.backoffice.audit.access_log import KIND, ReadLog
from node.common.clock import Clock
from node.common.journal.postings import format_day
from node.common.log import get_logger
from node.common.parsing import BadInput, digest_file
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.own_transactions import sign_as_node
from node.daemon.wakeup import Wakeup
from node.store.executor import Executor
from protocol.chain.transaction import SignedTransaction
from protocol.contracts import documents
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.money import compute_day
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Seconds

PAUSE_SECONDS: Final = 600
"""Between two looks; and after midnight, for the calls that were being answered then."""
DAYS_AT_ONCE: Final = 8
CALL_GAS: Final = 5_000
"""Above what one call takes with its signature."""


async def record_days(
    home: Path, executor: Executor, intake: Intake, clock: Clock, key: SecretKey, new_block: Wakeup
) -> None:
    """Look now and then, after a block, whether a day is over and not on record; for ever."""
    log, next_look = get_logger("readers"), 0
    while True:
        await new_block.expect().wait()
        now, block_time = executor.compute_now(clock.wall_ms()), executor.head.time_ms // 1_000
        if block_time < next_look:
            continue
        next_look = block_time + PAUSE_SECONDS
        try:
            signed = await trio.to_thread.run_sync(make_record, ReadLog(home), executor, key, now)
        except (OSError, BadInput) as failure:
            log.warning("readers.not_recorded", why=str(failure))
            continue
        if signed is not None:
            (outcome,) = await intake.submit([signed.raw])
            if outcome.refusal is not None:
                log.warning("readers.not_recorded", why=str(outcome.refusal))


def make_record(log: ReadLog, executor: Executor, key: SecretKey, now: int) -> SignedTransaction | None:
    """Sign the digests of days that are over and not on record; None when there is none.

    A digest is recorded only once, so the newest block says whether a day is over, and not the clock.
    """
    block_time = executor.head.time_ms // 1_000
    owner = address_of_key(key.public_key)
    today = format_day(compute_day(Seconds(block_time - PAUSE_SECONDS), executor.rules.utc_offset_seconds))
    waiting = {KIND.format(day=day): day for day in log.list_days() if day < today}
    after = 0
    with executor.queries() as head:
        while waiting:
            page = head.query(documents.query_by_owner.question(owner, after))
            for one in page:
                waiting.pop(one.record.kind, None)
            if len(page) < QUERY_ITEMS_MAX:
                break
            after = page[-1].document
    calls = [
        documents.register.instruction(owner, digest_file(log.find_file(day)), kind, keep_until=0)
        for kind, day in list(waiting.items())[:DAYS_AT_ONCE]
    ]
    return sign_as_node(executor.rules, key, tuple(calls), CALL_GAS * len(calls), now) if calls else None
