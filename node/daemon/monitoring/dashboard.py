"""A Grafana dashboard of a co-op's nodes: one line a graph, made into the JSON that Grafana imports."""

from typing import Any, Final, NamedTuple

GRID_WIDTH: Final = 24
HEIGHT: Final = 7


class Panel(NamedTuple):
    """One graph: what it shows, its unit as Grafana calls it, and queries with the name of their lines."""

    title: str
    unit: str
    queries: tuple[tuple[str, str], ...]
    width: int = 8
    kind: str = "timeseries"


def _number(title: str, query: str, unit: str = "none") -> Panel:
    return Panel(title, unit, ((query, "{{instance}}"),), 4, "stat")


PANELS: Final = (
    _number("Last block", "coopd_height"),
    _number("Quorum seen (1: yes)", "coopd_quorum"),
    _number("Signs (1: yes)", "coopd_signing"),
    _number("Nodes missing", "coopd_peers_known - coopd_peers"),
    _number("Warnings", "sum by (instance) (coopd_warnings)"),
    _number("Free disk", "coopd_disk_free_bytes", "bytes"),
    Panel("Transactions a second", "ops", (("rate(coopd_transactions_total[5m])", "{{instance}}"),)),
    Panel("Blocks a minute", "none", (("60 * rate(coopd_blocks_total[5m])", "{{instance}}"),)),
    Panel("Transactions that wait", "none", (("coopd_mempool_transactions", "{{instance}}"),)),
    Panel(
        "Blocks since an operator signed",
        "none",
        (
            (
                "min by (operator) (coopd_height - on (instance) group_right coopd_last_signed_height)",
                "{{operator}}",
            ),
        ),
    ),
    Panel("Signatures under the last block", "none", (("coopd_certificate_signers", "{{instance}}"),)),
    Panel("Warnings by kind", "none", (("sum by (kind) (coopd_warnings) > 0", "{{kind}}"),)),
    Panel("Calls a second", "ops", (("sum by (method) (rate(coopd_rpc_requests_total[5m]))", "{{method}}"),)),
    Panel(
        "Time to answer",
        "s",
        (
            ("histogram_quantile(0.5, sum by (le) (rate(coopd_rpc_seconds_bucket[5m])))", "half"),
            ("histogram_quantile(0.99, sum by (le) (rate(coopd_rpc_seconds_bucket[5m])))", "99 of 100"),
        ),
    ),
    Panel(
        "Time in each phase of a block",
        "percentunit",
        (("rate(coopd_phase_seconds_total[5m])", "{{phase}}"),),
    ),
    Panel(
        "Age of backup and snapshot",
        "s",
        (
            ("coopd_backup_age_seconds", "backup {{instance}}"),
            ("coopd_snapshot_age_seconds", "snapshot {{instance}}"),
        ),
    ),
    Panel(
        "Jobs that are late or stalled",
        "none",
        (("coopd_jobs_late", "late {{instance}}"), ("coopd_jobs_stalled", "{{state}} {{instance}}")),
    ),
    Panel(
        "Network",
        "Bps",
        (
            ("rate(coopd_net_sent_bytes_total[5m])", "sent {{instance}}"),
            ("rate(coopd_net_received_bytes_total[5m])", "received {{instance}}"),
        ),
    ),
)


def make_dashboard() -> dict[str, Any]:
    """Return the dashboard as Grafana imports it; it asks for the data source."""
    panels, x, y = [], 0, 0
    for number, panel in enumerate(PANELS, 1):
        if x + panel.width > GRID_WIDTH:
            x, y = 0, y + HEIGHT
        panels.append(_make_panel(number, panel, x, y))
        x += panel.width
    return {
        "title": "coopd",
        "uid": "coopd",
        "schemaVersion": 37,
        "refresh": "30s",
        "time": {"from": "now-6h", "to": "now"},
        "templating": {"list": [{"name": "source", "type": "datasource", "query": "prometheus"}]},
        "panels": panels,
    }


def _make_panel(number: int, panel: Panel, x: int, y: int) -> dict[str, Any]:
    source = {"type": "prometheus", "uid": "${source}"}
    return {
        "id": number,
        "title": panel.title,
        "type": panel.kind,
        "datasource": source,
        "gridPos": {"x": x, "y": y, "w": panel.width, "h": HEIGHT},
        "fieldConfig": {"defaults": {"unit": panel.unit}, "overrides": []},
        "targets": [
            {"refId": chr(ord("A") + index), "datasource": source, "expr": query, "legendFormat": legend}
            for index, (query, legend) in enumerate(panel.queries)
        ],
    }
