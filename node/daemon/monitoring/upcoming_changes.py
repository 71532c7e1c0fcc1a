"""Warn of decided changes for which this node lacks a contract version or a consensus key.

An upgrade whose code is missing stops a node when it begins (`executor.require_versions`), and in an epoch
that names a key of ours which is not on this machine we are silent. Both are decided some blocks before, so
the operator is told while there is time, and when a decided upgrade begins, lapses or is cancelled.

*Source*: docs/internals/consensus.md#m2, #m12.
"""

from collections.abc import Callable, Iterable

from node.common.errors import OperationError
from node.common.i18n.daemon_texts import KEYS_UNREADABLE, NEXT_KEY_ABSENT, VERSION_ABSENT
from node.common.log import get_logger
from node.daemon.consensus.consensus_keys import OwnKeys
from node.store.executor import Executor
from protocol.builtins import REGISTRY
from protocol.contracts.registry.epochs import query_pending
from protocol.contracts.registry.records import Upgrade
from protocol.contracts.registry.upgrades import query_upgrades, query_versions
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.contracts.versions import ContractVersion, ContractVersions
from protocol.params import UPGRADE_RETRIES_MAX
from protocol.types import PublicKey
from protocol.vm.contract import RETIRED


class UpcomingChanges:
    """Watch what is decided, for one node.

    Args:
        node_key: who we are among validators.
    """

    __slots__ = ("_executor", "_keys", "_log", "_node_key", "_pending", "has_controls", "warnings")

    def __init__(self, executor: Executor, keys: OwnKeys, node_key: Callable[[], PublicKey]) -> None:
        self._executor = executor
        self._keys = keys
        self._node_key = node_key
        self._pending: dict[int, Upgrade] = {}
        self._log = get_logger("foresight")
        self.warnings: tuple[str, ...] = ()
        self.has_controls = True  # until the first look

    def look(self) -> None:
        """See what is decided now; log what is new."""
        record = self._executor.record
        with self._executor.queries() as head:
            pending = {one.contract: one.upgrade for one in head.query(query_upgrades.question())}
            versions = head.query(query_versions.question())
            next_epoch = head.query(query_pending.question())
        self._log_ended(pending, versions)
        self._pending = pending
        self.has_controls = any(one.contract == CONTROLS_ID for one in versions)
        found = [_missing(contract, one) for contract, one in pending.items() if not _is_here(contract, one)]
        places: list[tuple[int, bytes, bytes]] = [
            (record.number, one.node_key, one.consensus_key) for one in record.validators
        ]
        if next_epoch is not None:
            places += [(record.number + 1, one.node_key, one.consensus_key) for one in next_epoch.validators]
        found += self._find_strange_keys(places)
        for warning in found:
            if warning not in self.warnings:
                self._log.warning("not_ready", why=warning)
        self.warnings = tuple(found)

    def _find_strange_keys(self, places: Iterable[tuple[int, bytes, bytes]]) -> list[str]:
        try:
            held = {key.public_key for key in self._keys.list()}
        except OperationError as failure:
            return [KEYS_UNREADABLE(why=failure.why)]
        return [
            NEXT_KEY_ABSENT(epoch=epoch, key=key.hex()[:16])
            for epoch, node_key, key in places
            if node_key == self._node_key() and key not in held
        ]

    def _log_ended(self, pending: dict[int, Upgrade], versions: ContractVersions) -> None:
        """Log which upgrades are decided no more, and what became of them."""
        for contract, was in self._pending.items():
            if contract in pending and pending[contract].version == was.version:
                continue
            is_lapsed = was.tries == UPGRADE_RETRIES_MAX
            event = "upgrade.lapsed" if is_lapsed else "upgrade.cancelled"
            if ContractVersion(contract, was.version) in versions:
                event = "upgrade.activated"
            self._log.warning(event, contract=contract, version=was.version, package=was.package)


def _is_here(contract: int, one: Upgrade) -> bool:
    return one.version == RETIRED or REGISTRY.has(contract, one.version, one.fingerprint)


def _missing(contract: int, one: Upgrade) -> str:
    version = f"{one.version} (package {one.package})" if one.package else one.version
    return VERSION_ABSENT(contract=contract, version=version, first_height=one.first_height)
