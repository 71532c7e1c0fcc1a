"""`coopd prometheus`: what a Prometheus and a Grafana need to watch this node and to call its operator."""

import json
from importlib.resources import files
from typing import Final

from cyclopts import App

from node.cli.session import session, tr
from node.common.config import CONFIG_FILE, Config, load
from node.daemon.monitoring.dashboard import make_dashboard

prometheus_app = App(name="prometheus", help="Monitor this node with Prometheus and Grafana.")

USUAL_PORT: Final = 9_600

SCRAPE: Final = """\
# Made by `coopd prometheus scrape`: belongs into /etc/prometheus/prometheus.yml.
scrape_configs:
  - job_name: coopd
    static_configs:
      - targets: ["127.0.0.1:{port}"]
        labels: {{instance: {name}}}

# Made by `coopd prometheus rules`.
rule_files:
  - /etc/prometheus/coopd.rules.yml

# Prometheus only raises alerts. An Alertmanager must run at this address to send them to somebody.
alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]
"""


@prometheus_app.command
def scrape() -> None:
    """Print the Prometheus scrape configuration for this node's metrics."""
    config = load(session.home)
    text = make_scrape(config)
    session.terminal.show({"scrape": text}, text)
    if not config.metrics_port:
        session.terminal.note(
            tr(
                "This port is closed. Set metrics_port = {port} in {path},\nthen run: systemctl reload coopd",
                port=USUAL_PORT,
                path=config.home / CONFIG_FILE,
            )
        )


@prometheus_app.command
def rules() -> None:
    """Print the alert rules; each alert describes what happened and what to do."""
    text = read_rules()
    session.terminal.show({"rules": text}, text)


@prometheus_app.command
def dashboard() -> None:
    """Print a dashboard to import into Grafana (Dashboards, New, Import)."""
    made = make_dashboard()
    session.terminal.show(made, json.dumps(made, indent=2))


def make_scrape(config: Config) -> str:
    """Return the part of Prometheus' settings that names a node."""
    name = json.dumps(config.operator or "coopd", ensure_ascii=False)
    return SCRAPE.format(port=config.metrics_port or USUAL_PORT, name=name)


def read_rules() -> str:
    """Return the alert rules."""
    return files("node.daemon.monitoring").joinpath("alerts.yml").read_text(encoding="utf-8")
