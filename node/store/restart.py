"""Manual restarts of the chain: require the operator's acceptance, and begin the epoch in the database."""

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.log import get_logger
from node.store.store import Store
from protocol.chain.restart import find_skip, is_restart
from protocol.chain.validators import EpochRecord
from protocol.types import Hash32


def check_accepted(record: EpochRecord, accepted: tuple[Hash32, ...]) -> None:
    """Check that the operator has accepted a restart that a backup or a snapshot contains.

    Raises:
        OperationError: restart.not_accepted.
    """
    if record.compute_hash() not in accepted:
        raise OperationError(
            "restart.not_accepted",
            _("The chain was restarted manually, and you have not accepted that restart."),
            _(
                "the restart follows block {height:,} and has the hash 0x{hash}.",
                height=record.first_height - 1,
                hash=record.compute_hash().hex(),
            ),
            _(
                "only if the board published this hash, add --accept-restart HASH to the backup command, or "
                "add the hash to the setting accepted_restarts"
            ),
        )


def list_restarts(store: Store) -> list[Hash32]:
    """List the hashes of the restarts in a database, without the subset restarts of earlier releases."""
    with store.sound() as chain:
        seals = [chain.seal(number) for number in range(1, chain.last_epoch + 1)]
    return [
        seal.record.compute_hash()
        for seal in seals
        if find_skip(seal.header.genesis_hash, seal.header.compute_id(), seal.record) is not None
    ]


def begin_epoch(store: Store, record: EpochRecord) -> None:
    """Begin an epoch that was proved to restart the chain, if its block is still the newest one here."""
    head = store.head()
    header = store.header(head.height)
    if store.epoch_at(head.height + 1) == record:
        return
    if header is None or header.epoch + 1 != record.number or not is_restart(header, record):
        get_logger("crossing").error("restart.late", height=head.height)
        return
    store.restart(record)
    get_logger("crossing").critical(
        "chain.restarted", height=head.height, hash=record.compute_hash().hex(), epoch=record.number
    )
