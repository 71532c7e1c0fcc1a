"""Warnings and readiness of this node: a ready validator signs, any other ready node follows.

`KINDS` is the list that /metrics counts and operators' alerts name. This file changes and logs nothing.
"""

from typing import Final, NamedTuple

from node.backup.last_backup import load_last_backup
from node.clock import SystemClock
from node.monitoring.parts import Parts
from node.net.transport import PeerId
from node.store.environment import DISK_FREE_BYTES_MIN, DISK_FREE_BYTES_WARNED, free_disk_bytes
from protocol.chain.validators import EngineKind

BACKUP_AGE_SECONDS_MAX: Final = 2 * 86_400
"""A backup is made each day; an older one means that its timer stands still."""

KINDS: Final = {
    "no_quorum": False,
    "not_signing": False,
    "below_signing_record": False,
    "behind": False,
    "disk_full": False,
    "disk_filling": True,
    "peer_incompatible": True,
    "not_prepared": True,
    "restart_unknown": True,
    "jobs_late": True,
    "data_damaged": True,
    "backup_old": True,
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
    found += [Warned("peer_incompatible", text) for text in _find_incompatible(parts)]
    found += [Warned("restart_unknown", parts.restart.warning)] if parts.restart.warning else []
    found += [Warned("not_prepared", text) for text in parts.upcoming.warnings]
    found += [Warned("jobs_late", text) for text in parts.backlog.warnings]
    if damaged := len(parts.store.damaged):
        found.append(
            Warned("data_damaged", f"{damaged} stored blocks are damaged and fetched again: check the disk")
        )
    if faults := len(parts.scrubber.history_faults):
        text = f"{faults} rows of stored history are damaged: check the disk, then run `coopd rejoin`"
        found.append(Warned("data_damaged", text))
    found += [Warned("backup_old", text) for text in _find_backup(parts)]
    if isinstance(parts.clock, SystemClock) and parts.clock.offset_ms:
        text = f"the clock was moved: {parts.clock.offset_ms // 1_000:,} s ahead"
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
    """Return whether enough validators are there for the next block, as far as this one can see.

    A Raft follower that hears its leader needs no other peer.
    """
    machine = parts.driver.machine
    if machine.is_validating and machine.leader is None:
        return False
    is_raft = machine.record.engine is EngineKind.RAFT
    is_led = is_raft and machine.is_validating and machine.leader != machine.own_index
    return is_led or count_validators_up(parts) >= machine.record.quorum


def _find_quorum(parts: Parts) -> list[Warned]:
    machine = parts.driver.machine
    if not is_named_validator(parts) or has_quorum(parts):
        return []
    waits = [Warned("no_quorum", f"waits for {name} (not seen yet)") for name in _list_unseen(parts)]
    if machine.is_validating and machine.leader is None:
        return [Warned("no_quorum", "no leader is known: the chain cannot go on"), *waits]
    text = (
        f"{count_validators_up(parts)} of {len(machine.record.validators)} validators are there, "
        f"{machine.record.quorum} are needed: the chain cannot go on"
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
    if parts.driver.machine.own_index is None:
        why = "its consensus key is not on this machine"
    else:
        why = parts.permission.why
    kind = "below_signing_record" if parts.permission.is_below_record else "not_signing"
    return [Warned(kind, f"this validator does not sign: {why}")] if why else []


def _find_lag(parts: Parts) -> list[Warned]:
    sync, height = parts.sync, parts.executor.head.height
    found = []
    if not parts.driver.machine.is_validating and sync.is_unaware:
        unknown = "no peer has said yet how far the chain is"
        alone = "no peer is connected: the others need this node's key (coopd keys show) in their [[peers]]"
        found.append(unknown if parts.network.peers() else alone)
    if parts.snapshots.is_fetching:
        found.append("fetching a snapshot: {:,} of {:,} chunks".format(*parts.snapshots.progress))
    if sync.is_stranded:
        found.append(f"no peer has block {height + 1:,}, which is next here: run `coopd rejoin`")
    if sync.is_behind:
        found.append(f"catching up: {height} of {sync.target}")
    return [Warned("behind", text) for text in found]


def _find_incompatible(parts: Parts) -> list[str]:
    """Name the nodes whose program speaks no version of the messages that this one speaks."""
    names = {PeerId(peer.node_key): peer.operator for peer in parts.config.peers}
    names |= {PeerId(one.node_key): one.operator for one in parts.driver.machine.record.validators}
    return [f"no link to {names.get(peer) or peer.hex()}: {why}" for peer, why in parts.links.refused.items()]


def measure_backup_age(parts: Parts) -> float | None:
    """Return for how many seconds there is a backup; None when this node never made one."""
    last = load_last_backup(parts.config)
    return None if last is None else max(parts.clock.wall_ms() - last.made_ms, 0) / 1_000


def _find_backup(parts: Parts) -> list[str]:
    """A chain of development needs none; where one is made, it is watched all the same."""
    age = measure_backup_age(parts)
    if age is None:
        is_dev = parts.executor.rules.is_dev
        return [] if is_dev else ["this node has made no backup of the books: coopd backup run FOLDER"]
    if age <= BACKUP_AGE_SECONDS_MAX:
        return []
    return [f"the last backup is {int(age) // 86_400:,} days old: coopd backup run FOLDER"]


def _find_disk(parts: Parts) -> list[Warned]:
    free = free_disk_bytes(parts.config.home)
    if parts.driver.is_disk_low or free < DISK_FREE_BYTES_MIN:
        text = "the disk is almost full: nothing is written, and this node does not vote"
        return [Warned("disk_full", text)]
    if free < DISK_FREE_BYTES_WARNED:
        text = (
            f"{free >> 20:,} MiB of disk are free: "
            f"below {DISK_FREE_BYTES_MIN >> 20} MiB this node writes nothing and does not vote"
        )
        return [Warned("disk_filling", text)]
    return []
