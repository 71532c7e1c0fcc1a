"""Begin the epoch of a manual restart of the chain in the database."""

from node.common.log import get_logger
from node.store.store import Store
from protocol.chain.restart import is_restart
from protocol.chain.validators import EpochRecord


def begin_epoch(store: Store, record: EpochRecord) -> None:
    """Begin an epoch that was proved to restart the chain, if its block is still the newest one here."""
    head = store.head()
    header = store.header(head.height)
    if header is None or head.epoch + 1 != record.number or not is_restart(header, record):
        get_logger("crossing").error("restart.late", height=head.height)
        return
    store.restart(record)
    get_logger("crossing").critical(
        "chain.restarted", height=head.height, hash=record.compute_hash().hex(), epoch=record.number
    )
