"""Collect the daemon's samples for /metrics; `node/common/metrics.py` describes them."""

from collections import Counter
from collections.abc import Iterator

from node.backoffice.jobs.stalled import STATES
from node.common.ipc.messages import MICRO, Sample
from node.daemon.monitoring.health import (
    KINDS,
    Warned,
    has_quorum,
    is_named_validator,
    is_signing,
    measure_backup_age,
)
from node.daemon.monitoring.parts import Parts
from node.daemon.net.transport import PeerId
from node.store.environment import free_disk_bytes
from node.store.snapshot_files import SnapshotFolder


def take_samples(parts: Parts, warnings: list[Warned]) -> tuple[Sample, ...]:
    """Measure a node now."""
    phases = parts.intake.phase_seconds | parts.driver.phase_seconds
    return (
        *_count(parts),
        *[_sample("phase_seconds_total", seconds, phase=phase) for phase, seconds in phases.items()],
        *_measure_condition(parts, warnings),
    )


def _count(parts: Parts) -> list[Sample]:
    """Return what the parts count by themselves."""
    links, pool = parts.links.counters, parts.mempool.figures()
    counts = {
        "blocks_total": parts.driver.blocks_committed,
        "transactions_total": parts.driver.txs_committed,
        "signatures_checked_total": parts.intake.signatures_checked,
        "outlines_total": parts.driver.peer_messages.assembler.outlines,
        "transactions_fetched_total": parts.driver.peer_messages.assembler.fetched_txs,
        "starving_attested_total": parts.driver.fairness.attested_total,
        "blocks_unwelcome_total": parts.driver.fairness.unwelcome_total,
        "mempool_evicted_total": pool.evicted_total,
        "mempool_expired_total": pool.expired_total,
        "mempool_refused_total": pool.refused_full_total,
        "double_sign_evidence_total": parts.driver.evidence.seen_total,
        "net_sent_bytes_total": links.sent_bytes,
        "net_received_bytes_total": links.received_bytes,
        "net_refused_frames_total": links.refused_frames,
        "net_dials_total": links.dials,
        "blocks_repaired_total": parts.sync.repaired,
        "jobs_late": parts.backlog.late,
        "jobs_run_total": parts.backlog.runs,
        "jobs_failed_total": parts.backlog.failed,
        "jobs_quarantined_total": parts.backlog.quarantined,
    }
    return [_sample(name, count) for name, count in counts.items()]


def _measure_condition(parts: Parts, warnings: list[Warned]) -> Iterator[Sample]:
    """Measure what operators are woken for. What does not apply to a node is left out, not 0."""
    found = Counter(warning.kind for warning in warnings)
    for kind in KINDS:
        yield _sample("warnings", found[kind], kind=kind)
    for state in STATES:
        yield _sample("jobs_stalled", parts.stalled.count(state), state=state)
    yield _sample("quorum", has_quorum(parts))
    if is_named_validator(parts):
        yield _sample("signing", is_signing(parts))
        yield _sample("leading", parts.driver.is_leading)
    if parts.signatures.blocks:
        yield _sample("certificate_signers", len(parts.signatures.blocks[-1].signers))
    for validator in parts.driver.machine.record.validators:
        height = parts.signatures.newest_of(PeerId(validator.node_key))
        yield _sample("last_signed_height", height, operator=validator.operator)
    yield _sample("disk_free_bytes", free_disk_bytes(parts.config.home))
    yield _sample("database_bytes", parts.store.environment.used_bytes())
    yield _sample("database_limit_bytes", parts.store.environment.map_bytes())
    yield _sample("state_keys", parts.executor.tree.size)
    yield _sample("state_tree_capacity_keys", parts.executor.tree.capacity)
    made_ms = SnapshotFolder(parts.config.snapshots_path).newest_made_ms()
    if made_ms is not None:
        yield _sample("snapshot_age_seconds", max(parts.clock.wall_ms() - made_ms, 0) / 1_000)

    backup_age = measure_backup_age(parts)
    if backup_age is not None:
        yield _sample("backup_age_seconds", backup_age)


def _sample(name: str, value: float, **labels: str) -> Sample:
    return Sample(name, round(value * MICRO), tuple(labels.items()))
