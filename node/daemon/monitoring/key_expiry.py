"""Destroy expired consensus keys: a week of chain time after the seal of their last epoch.

Until then an operator who left, or has a newer key, can still answer for the old epoch; afterwards an
intruder cannot sign a second history with it.

*Rules*: 1. a key that stands in no epoch so far waits for one and is kept. 2. so is one of the epoch that
runs, or of the one that is decided, and one that said after its last epoch that it is ready, while its word
counts. 3. a node whose last key goes gets a fresh one first, so that it can be ready again.

*Source*: docs/internals/consensus.md#m10, #m12.
"""

from node.common.errors import OperationError
from node.common.log import get_logger
from node.daemon.consensus.consensus_keys import OwnKey, OwnKeys
from node.store.executor import Executor
from node.store.store import Store
from protocol.contracts.parameters import READY_BLOCKS
from protocol.contracts.registry.epochs import query_pending, query_ready
from protocol.contracts.registry.values import query_parameters
from protocol.params import KEY_GRACE_SECONDS
from protocol.types import EpochNumber, Height, PublicKey, TimeMs


class KeyExpiry:
    """Watch the keys of one node."""

    __slots__ = ("_executor", "_keys", "_last_epochs", "_log", "_scanned", "_store")

    def __init__(self, keys: OwnKeys, store: Store, executor: Executor) -> None:
        self._keys = keys
        self._store = store
        self._executor = executor
        self._last_epochs: dict[PublicKey, EpochNumber] = {}
        self._scanned = -1
        self._log = get_logger("retirement")

    def look(self) -> None:
        """Destroy the keys whose time is over; what does not go now is tried again at the next look."""
        try:
            self._destroy_due()
        except OperationError as failure:
            self._log.error("key.not_destroyed", slug=failure.slug, why=failure.why, do=failure.do)

    def _destroy_due(self) -> None:
        now_ms, keys = self._executor.head.time_ms, self._keys.list()
        due = []
        for key in keys:
            seal = self.find_seal(key)
            if seal is not None and now_ms >= seal[1] + KEY_GRACE_SECONDS * 1_000:
                due += [key] if not self._is_wanted(key.public_key, seal[0]) else []
        if due and len(due) == len(keys):
            self._keys.create()
        for key in due:
            self._keys.destroy(key)
            self._log.warning("key.destroyed", key=key.public_key.hex(), name=key.name)

    def find_seal(self, key: OwnKey) -> tuple[Height, TimeMs] | None:
        """Return height and time of the seal of a key's last epoch; None: it runs, or there was none yet."""
        self._scan()
        number = self._last_epochs.get(key.public_key)
        following = None if number is None else self._store.epoch(number + 1)
        if following is None:
            return None
        header = self._store.header(following.first_height - 1)
        assert header is not None, "every seal is kept"
        return header.height, header.time_ms

    def _scan(self) -> None:
        """Note for each consensus key the last epoch that it stands in, of those that are new."""
        while (record := self._store.epoch(self._scanned + 1)) is not None:
            self._scanned = record.number
            for validator in record.validators:
                self._last_epochs[validator.consensus_key] = record.number

    def _is_wanted(self, public_key: PublicKey, seal: Height) -> bool:
        """Return whether a key may be of an epoch to come."""
        with self._executor.queries() as head:
            pending = head.query(query_pending.question())
            ready = head.query(query_ready.question(after=None))
            parameters = head.query(query_parameters.question())
        if pending is not None and any(one.consensus_key == public_key for one in pending.validators):
            return True
        counts = next(one.value for one in parameters if one.name == READY_BLOCKS.name)
        said = next((one.record.synced_height for one in ready if one.consensus_key == public_key), 0)
        return said >= seal and said + counts >= self._executor.head.height
