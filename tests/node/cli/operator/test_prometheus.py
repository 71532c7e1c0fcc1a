"""What `coopd prometheus` prints, held against promtool: each alert fires for its own reason alone."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from node.backoffice.jobs.stalled import STATES
from node.cli.operator.prometheus import make_scrape, read_rules
from node.common.config import Config
from node.daemon.monitoring.dashboard import GRID_WIDTH, make_dashboard
from node.daemon.monitoring.health import KINDS
from tests.system_tools import find_tool

MINUTES = 90
"""How long each history is; no alert waits longer."""

HEALTHY = {
    'up{job="coopd"}': "1",
    "coopd_height": "0+1xN",
    "coopd_blocks_total": "0+1xN",
    "coopd_engine_info{protocol='raft'}": "1",
    "coopd_leading": "1",
    "coopd_quorum": "1",
    "coopd_signing": "1",
    "coopd_peers": "2",
    "coopd_peers_known": "2",
    "coopd_mempool_transactions": "7",
    "coopd_double_sign_evidence_total": "0",
    "coopd_disk_free_bytes": "40000000000",
    "coopd_backup_age_seconds": "0+60xN",
    "coopd_last_signed_height{operator='salt'}": "0+1xN",
    "coopd_last_signed_height{operator='hill'}": "0+1xN",
    "coopd_limit_crossed_since_seconds{currency='CNY',indicator='L1'}": "_xN",
    **{f"coopd_jobs_stalled{{state='{state}'}}": "0" for state in STATES},
    **{f"coopd_warnings{{kind='{kind}'}}": "0" for kind in KINDS},
}
"""A node that leads, with all it serves; a number alone stays as it is."""

STOPPED = dict.fromkeys([name for name in HEALTHY if name.startswith("coopd_")], "_xN")

REASONS: dict[str, dict[str, str]] = {
    "CoopdUnreachable": {**STOPPED, 'up{job="coopd"}': "0"},
    "CoopdNodeStopped": STOPPED,
    "CoopdNoQuorum": {"coopd_quorum": "0"},
    "CoopdPaymentsWait": {"coopd_height": "100", "coopd_blocks_total": "100"},
    "CoopdNotSigning": {"coopd_signing": "0", "coopd_warnings{kind='not_signing'}": "1"},
    "CoopdBelowSigningRecord": {"coopd_signing": "0", "coopd_warnings{kind='below_signing_record'}": "1"},
    "CoopdBehind": {"coopd_warnings{kind='behind'}": "1"},
    "CoopdOperatorSilent": {"coopd_last_signed_height{operator='hill'}": "3"},
    "CoopdPeerLost": {"coopd_peers": "1"},
    "CoopdDoubleSigning": {"coopd_double_sign_evidence_total": "0x60 1xN"},
    "CoopdClockWrong": {"coopd_warnings{kind='clock_unconfirmed'}": "1"},
    "CoopdLedgerAhead": {"coopd_warnings{kind='ledger_ahead'}": "1"},
    "CoopdClocksDiffer": {"coopd_warnings{kind='clock_differs'}": "1"},
    "CoopdDiskFull": {"coopd_signing": "0", "coopd_warnings{kind='disk_full'}": "1"},
    "CoopdDiskFilling": {"coopd_disk_free_bytes": "40000000000-5000000xN"},
    "CoopdDatabaseFilling": {"coopd_warnings{kind='database_filling'}": "1"},
    "CoopdStateTreeFilling": {"coopd_warnings{kind='state_tree_filling'}": "1"},
    "CoopdDataDamaged": {"coopd_warnings{kind='data_damaged'}": "2"},
    "CoopdPeerIncompatible": {"coopd_warnings{kind='peer_incompatible'}": "1"},
    "CoopdValidatorUnreachable": {"coopd_warnings{kind='validator_unreachable'}": "1"},
    "CoopdReadinessMissing": {"coopd_warnings{kind='readiness_missing'}": "1"},
    "CoopdNotPrepared": {"coopd_warnings{kind='not_prepared'}": "1"},
    "CoopdRestartUnknown": {"coopd_warnings{kind='restart_unknown'}": "1"},
    "CoopdJobsLate": {"coopd_warnings{kind='jobs_late'}": "1"},
    "CoopdJobsStalled": {
        "coopd_jobs_stalled{state='parked'}": "1",
        "coopd_warnings{kind='jobs_stalled'}": "1",
    },
    "CoopdProposalFailed": {"coopd_warnings{kind='proposal_failed'}": "1"},
    "CoopdSurplusList": {"coopd_warnings{kind='surplus_list'}": "1"},
    "CoopdBackupOld": {"coopd_warnings{kind='backup_old'}": "1"},
    "CoopdNotificationsFailing": {"coopd_warnings{kind='notifications_failing'}": "1"},
    "CoopdConnectorFailing": {"coopd_warnings{kind='connector_failing'}": "1"},
    "CoopdNoInternalControl": {"coopd_warnings{kind='no_controls'}": "1"},
    "CoopdDomainDiffers": {"coopd_warnings{kind='domain_differs'}": "1"},
    "CoopdLimitCrossed": {"coopd_limit_crossed_since_seconds{currency='CNY',indicator='L1'}": "1790000000"},
}


@pytest.fixture
def promtool() -> str:
    return find_tool("promtool", "prometheus")


def check(*command: str, cwd: Path) -> None:
    done = subprocess.run(command, capture_output=True, text=True, check=False, cwd=cwd)
    assert done.returncode == 0, done.stdout + done.stderr


def history(changes: dict[str, str], firing: str | None) -> dict[str, object]:
    """Return a test of promtool: these series, and the only alert that fires at their end."""
    assert changes.keys() <= HEALTHY.keys()
    series = [
        {"series": name, "values": (values if "x" in values else f"{values}xN").replace("N", str(MINUTES))}
        for name, values in {**HEALTHY, **changes}.items()
    ]
    names = [] if firing is None else [{"labels": f'{{alertname="{firing}"}}', "value": 1}]
    query = 'count by (alertname) (ALERTS{alertstate="firing"})'
    return {
        "interval": "1m",
        "name": str(firing),
        "input_series": series,
        "promql_expr_test": [{"expr": query, "eval_time": f"{MINUTES}m", "exp_samples": names}],
    }


def test_each_alert_fires_for_its_own_reason_alone(promtool: str, tmp_path: Path) -> None:
    (tmp_path / "rules.yml").write_text(read_rules())
    check(promtool, "check", "rules", "rules.yml", cwd=tmp_path)
    watched = set(re.findall(r'kind="(\w+)"', read_rules()))
    assert KINDS.keys() - watched == {"no_quorum", "clock_moved"}
    # The first has a number of its own, the second happens on chains of development alone.
    assert list(REASONS) == re.findall(r"alert: (\w+)", read_rules())
    tests = [history({}, None), *(history(changes, name) for name, changes in REASONS.items())]
    never = {**REASONS["CoopdBackupOld"], "coopd_backup_age_seconds": "_xN"}
    tests += [history(never, "CoopdBackupOld"), history({"coopd_backup_age_seconds": "_xN"}, None)]
    document = {"rule_files": ["rules.yml"], "evaluation_interval": "1m", "tests": tests}
    (tmp_path / "tests.json").write_text(json.dumps(document))  # JSON is YAML.
    check(promtool, "test", "rules", "tests.json", cwd=tmp_path)


def test_prometheus_takes_the_scrape_settings_whatever_the_operator_is_called(
    promtool: str, tmp_path: Path
) -> None:
    for operator in ("", "salt", 'Salt: "100 %" #1', "盐村"):
        text = make_scrape(Config(tmp_path, operator=operator))
        assert "\nalerting:\n  alertmanagers:" in text
        (tmp_path / "prometheus.yml").write_text(text.replace("/etc/prometheus/", ""))
        (tmp_path / "coopd.rules.yml").write_text(read_rules())
        check(promtool, "check", "config", "prometheus.yml", cwd=tmp_path)


def test_prometheus_reads_every_query_of_the_dashboard_and_no_panels_overlap(
    promtool: str, tmp_path: Path
) -> None:
    panels = make_dashboard()["panels"]
    queries = [target["expr"] for panel in panels for target in panel["targets"]]
    records = [{"record": f"query_{number}", "expr": query} for number, query in enumerate(queries)]
    (tmp_path / "rules.json").write_text(json.dumps({"groups": [{"name": "all", "rules": records}]}))
    check(promtool, "check", "rules", "rules.json", cwd=tmp_path)
    places = [(panel["gridPos"]["x"], panel["gridPos"]["y"]) for panel in panels]
    assert len(set(places)) == len(places)
    assert all(panel["gridPos"]["x"] + panel["gridPos"]["w"] <= GRID_WIDTH for panel in panels)
