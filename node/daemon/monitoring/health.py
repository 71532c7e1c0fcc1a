"""Warnings and readiness of this node: a ready validator signs, any other ready node follows.

`KINDS` is the list that /metrics counts and operators' alerts name. This file changes and logs nothing.
"""

from typing import Final, NamedTuple

from node.common.clock import SystemClock
from node.common.i18n.daemon_texts import (
    BACKUP_OLD,
    BLOCKS_DAMAGED,
    CATCHING_UP,
    CLOCK_MOVED,
    DATABASE_FILLING,
    DISK_FILLING,
    DISK_FULL,
    FETCHING_SNAPSHOT,
    HEAD_OLD,
    HEIGHT_UNKNOWN,
    HISTORY_DAMAGED,
    KEY_ABSENT,
    NO_BACKUP,
    NO_CONTROLS,
    NO_LEADER,
    NO_LINK,
    NO_PEER,
    NO_QUORUM,
    NO_SIGNING_RECORD,
    NOT_SIGNING,
    ONLY_KEY_UNRECORDED,
    STATE_TREE_FILLING,
    STRANDED,
    VALIDATOR_UNLINKED,
    VALIDATOR_UNSEEN,
)
from node.common.service_health import list_connector_warnings, list_notifier_warnings
from node.common.web_addresses import find_disagreement, read_recorded
from node.daemon.monitoring.clock_warnings import find_clock_warnings
from node.daemon.monitoring.parts import Parts
from node.daemon.net.links import LONG_UNLINKED_S
from node.daemon.net.transport import PeerId
from node.store.backup.last_backup import load_last_backup
from node.store.environment import DISK_FREE_BYTES_MIN, DISK_FREE_BYTES_WARNED, free_disk_bytes
from protocol.chain.validators import EngineKind
from protocol.params import HEARTBEAT_BLOCK_SECONDS
from protocol.vm.view import View

BACKUP_AGE_SECONDS_MAX: Final = 2 * 86_400
"""A backup is made each day; an older one means that its timer stands still."""

HEAD_AGE_SECONDS_MAX: Final = 3 * HEARTBEAT_BLOCK_SECONDS
"""Even an idle chain makes blocks, so a node with an older head is cut off, whatever its peers say."""

FILLED_PCT_WARNED: Final = 75
"""Of the database's limit and of the state tree's capacity. At a steady rate of growth, the rest lasts a
third as long as the chain has run.
"""

KINDS: Final = {
    "no_quorum": False,
    "not_signing": False,
    "below_signing_record": False,
    "behind": False,
    "disk_full": False,
    "clock_wrong": False,
    "clock_unconfirmed": False,
    "ledger_ahead": False,
    "clock_differs": True,
    "disk_filling": True,
    "database_filling": True,
    "state_tree_filling": True,
    "peer_incompatible": True,
    "validator_unreachable": True,
    "not_prepared": True,
    "readiness_missing": True,
    "restart_unknown": True,
    "jobs_late": True,
    "jobs_stalled": True,
    "proposal_failed": True,
    "surplus_list": True,
    "data_damaged": True,
    "backup_old": True,
    "notifications_failing": True,
    "connector_failing": True,
    "no_controls": True,
    "domain_differs": True,
    "clock_moved": True,
}
"""Every kind of warning, and whether a node that has it is ready all the same."""


class Warned(NamedTuple):
    """One warning: its kind, and a sentence for people."""

    kind: str
    text: str


def find_warnings(parts: Parts) -> list[Warned]:
    """Return all that is wrong with a node now, the gravest first."""
    found = [*_find_quorum(parts), *_find_silence(parts), *_find_lag(parts), *_find_disk(parts)]
    found += [Warned(kind, text) for kind, text in find_clock_warnings(parts)]
    found += _find_old_head(parts) if is_ready(found) else []
    found += _find_growth(parts)
    found += [Warned("peer_incompatible", text) for text in _find_incompatible(parts)]
    found += [Warned("validator_unreachable", text) for text in _find_unreachable(parts)]
    found += [Warned("restart_unknown", parts.restart.warning)] if parts.restart.warning else []
    found += [Warned("not_prepared", text) for text in parts.upcoming.warnings]
    found += [Warned("readiness_missing", text) for text in parts.readiness.warnings]
    found += [Warned("jobs_late", text) for text in parts.backlog.warnings]
    found += [Warned("jobs_stalled", text) for text in parts.stalled.warnings]
    found += [Warned("proposal_failed", text) for text in parts.stalled.proposal_warnings]
    found += [Warned("surplus_list", text) for text in parts.lists.warnings]
    if damaged := len(parts.store.damaged):
        found.append(Warned("data_damaged", BLOCKS_DAMAGED(damaged=damaged)))
    if faults := len(parts.scrubber.history_faults):
        text = HISTORY_DAMAGED(faults=faults)
        found.append(Warned("data_damaged", text))
    found += [Warned("data_damaged", text) for text in parts.directory.warnings]
    found += [Warned("backup_old", text) for text in _find_backup(parts)]
    home, now = parts.config.home, parts.clock.wall_ms() // 1_000
    found += [Warned("notifications_failing", text) for text in list_notifier_warnings(home, now)]
    found += [Warned("connector_failing", text) for text in list_connector_warnings(home, now)]
    found += [] if parts.upcoming.has_controls else [Warned("no_controls", NO_CONTROLS())]
    with parts.store.view() as state:
        disagreement = find_disagreement(parts.config, read_recorded(View(state)))
    found += [Warned("domain_differs", disagreement)] if disagreement else []
    if isinstance(parts.clock, SystemClock) and parts.clock.offset_ms:
        text = CLOCK_MOVED(offset_ms=parts.clock.offset_ms // 1000)
        found.append(Warned("clock_moved", text))
    return found


def is_ready(warnings: list[Warned]) -> bool:
    """Return whether a node with these warnings does its work."""
    return all(KINDS[warning.kind] for warning in warnings)


def is_named_validator(parts: Parts) -> bool:
    """Return whether the epoch that runs names this node, with whatever consensus key."""
    return any(PeerId(one.node_key) == parts.links.me for one in parts.driver.machine.record.validators)


def is_signing(parts: Parts) -> bool:
    """Return whether this node signs blocks now."""
    is_held = bool(parts.permission.why) or parts.driver.is_disk_low
    return parts.driver.machine.own_index is not None and not is_held


def count_validators_up(parts: Parts) -> int:
    """Return how many validators this node is connected to, itself included when it signs."""
    up = set(parts.network.peers())
    others = [PeerId(one.node_key) in up for one in parts.driver.machine.record.validators]
    return sum(others) + is_signing(parts)


def has_quorum(parts: Parts) -> bool:
    """Return whether enough validators are there for the next block, as far as this node can see.

    A Raft follower that hears its leader needs no other peer. An observer counts only the validators that it
    has lost, because it may never have had a link to some.
    """
    machine = parts.driver.machine
    if not is_named_validator(parts):
        remaining = [one for one in machine.record.validators if PeerId(one.node_key) not in parts.lost_peers]
        return len(remaining) >= machine.record.quorum
    if machine.is_validating and machine.leader is None:
        return False
    is_raft = machine.record.engine is EngineKind.RAFT
    is_led = is_raft and machine.is_validating and machine.leader != machine.own_index
    return is_led or count_validators_up(parts) >= machine.record.quorum


def _is_sole_validator(parts: Parts) -> bool:
    return is_named_validator(parts) and len(parts.driver.machine.record.validators) == 1


def is_caught_up(parts: Parts) -> bool:
    """Return whether this node knows that it has the newest block: a peer says so, or it alone makes them."""
    is_known = _is_sole_validator(parts) or not parts.sync.is_unaware
    is_at_end = parts.sync.claimed_height <= parts.executor.head.height
    return is_known and is_at_end and not parts.snapshots.is_fetching


def _is_held_alone(parts: Parts) -> bool:
    """Return whether the only validator may not sign, which alone explains that no block is made."""
    is_only = is_named_validator(parts) and len(parts.driver.machine.record.validators) == 1
    return is_only and bool(parts.permission.why)


def _find_quorum(parts: Parts) -> list[Warned]:
    machine = parts.driver.machine
    if not is_named_validator(parts) or has_quorum(parts) or _is_held_alone(parts):
        return []
    waits = [Warned("no_quorum", VALIDATOR_UNSEEN(name=name)) for name in _list_unseen(parts)]
    if machine.is_validating and machine.leader is None:
        return [Warned("no_quorum", NO_LEADER()), *waits]
    text = NO_QUORUM(
        parts=count_validators_up(parts), count=len(machine.record.validators), quorum=machine.record.quorum
    )
    return [Warned("no_quorum", text), *waits]


def _list_unseen(parts: Parts) -> list[str]:
    """Name the validators that a chain waits for before its first block."""
    if parts.executor.head.height:
        return []
    up = {*parts.network.peers(), parts.links.me}
    return [one.operator for one in parts.driver.machine.record.validators if PeerId(one.node_key) not in up]


def _find_silence(parts: Parts) -> list[Warned]:
    """Look why a node that the epoch names as a validator does not sign."""
    if not is_named_validator(parts):
        return []
    why = KEY_ABSENT() if parts.driver.machine.own_index is None else parts.permission.why
    if _is_held_alone(parts) and why == NO_SIGNING_RECORD():  # No block could give it a new key.
        why = ONLY_KEY_UNRECORDED(height=parts.executor.head.height)
    kind = "below_signing_record" if parts.permission.is_below_record else "not_signing"
    return [Warned(kind, NOT_SIGNING(why=why))] if why else []


def _find_lag(parts: Parts) -> list[Warned]:
    sync, height = parts.sync, parts.executor.head.height
    found = []
    if not parts.driver.machine.is_validating and sync.is_unaware and not _is_held_alone(parts):
        unknown = HEIGHT_UNKNOWN()
        alone = NO_PEER()
        found.append(unknown if parts.network.peers() else alone)
    if parts.snapshots.is_fetching:
        done, total = parts.snapshots.progress
        found.append(FETCHING_SNAPSHOT(done=done, total=total))
    if sync.is_stranded:
        found.append(STRANDED(height=height + 1))
    elif sync.is_behind:
        found.append(CATCHING_UP(height=height, target=sync.target))
    return [Warned("behind", text) for text in found]


def _find_old_head(parts: Parts) -> list[Warned]:
    age_seconds = (parts.agreed_clock.wall_ms() - parts.executor.head.time_ms) // 1_000
    if age_seconds <= HEAD_AGE_SECONDS_MAX or _is_sole_validator(parts):
        return []
    return [Warned("behind", HEAD_OLD(minutes=age_seconds // 60))]


def _find_incompatible(parts: Parts) -> list[str]:
    """Name the nodes whose program speaks no version of the messages that this one speaks."""
    names = {PeerId(peer.node_key): peer.operator for peer in parts.config.peers}
    names |= {PeerId(one.node_key): one.operator for one in parts.driver.machine.record.validators}
    return [
        NO_LINK(names=names.get(peer) or peer.hex(), why=why) for peer, why in parts.links.refused.items()
    ]


def _find_unreachable(parts: Parts) -> list[str]:
    """Name the validators to which this one has long had no link, for no reason that it knows."""
    if not is_named_validator(parts):
        return []
    return [
        VALIDATOR_UNLINKED(name=one.operator, minutes=int(seconds) // 60)
        for one in parts.driver.machine.record.validators
        if PeerId(one.node_key) not in parts.links.refused
        and (seconds := parts.links.measure_unlinked_s(PeerId(one.node_key))) >= LONG_UNLINKED_S
    ]


def measure_backup_age(parts: Parts) -> float | None:
    """Return for how many seconds there is a backup; None when this node never made one."""
    last = load_last_backup(parts.config)
    return None if last is None else max(parts.clock.wall_ms() - last.made_ms, 0) / 1_000


def _find_backup(parts: Parts) -> list[str]:
    """A chain of development needs none; where one is made, it is watched all the same."""
    age = measure_backup_age(parts)
    if age is None:
        is_dev = parts.executor.rules.is_dev
        return [] if is_dev else [NO_BACKUP()]
    if age <= BACKUP_AGE_SECONDS_MAX:
        return []
    return [BACKUP_OLD(age=int(age) // 86400)]


def _find_growth(parts: Parts) -> list[Warned]:
    found, database, tree = [], parts.store.environment, parts.executor.tree
    used, limit = database.used_bytes(), database.map_bytes()
    if 100 * used >= FILLED_PCT_WARNED * limit:
        text = DATABASE_FILLING(percent=100 * used // limit, limit=limit >> 30)
        found.append(Warned("database_filling", text))
    if 100 * tree.size >= FILLED_PCT_WARNED * tree.capacity:
        text = STATE_TREE_FILLING(keys=tree.size, capacity=tree.capacity)
        found.append(Warned("state_tree_filling", text))
    return found


def _find_disk(parts: Parts) -> list[Warned]:
    free = free_disk_bytes(parts.config.home)
    if parts.driver.is_disk_low or free < DISK_FREE_BYTES_MIN:
        text = DISK_FULL()
        return [Warned("disk_full", text)]
    if free < DISK_FREE_BYTES_WARNED:
        text = DISK_FILLING(free=free >> 20, least=DISK_FREE_BYTES_MIN >> 20)
        return [Warned("disk_filling", text)]
    return []
