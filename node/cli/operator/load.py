"""`coopd bench`: measure the throughput and latency of a cluster."""

import math
from typing import Literal

from cyclopts import App

from node.cli.operator.target_node import localnet_home
from node.cli.session import session
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SENT
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.load.failover import run_failover
from node.devtools.localnet.load.run import run_load

load_app = App(name="bench", help="Benchmark a cluster under load.")


@load_app.command
def run(
    *,
    seconds: float = 10.0,
    tps: int = 0,
    outstanding: int = 4_000,
    batch: int = 100,
) -> None:
    """Send signed transfers to the local cluster, and show how many were committed, how fast and at what
    cost.

    Args:
        seconds: Number of seconds to send for.
        tps: Transfers to send per second; 0 sends as many as are accepted.
        outstanding: Maximum number of uncommitted transfers at any one time.
        batch: Number of transfers per JSON-RPC batch.
    """
    if not (0 < seconds < math.inf and tps >= 0 and 1 <= batch <= outstanding):
        raise Failure(
            NOTHING_SENT,
            _(
                "you requested {seconds} s at {tps} per second, in batches of {batch}, with {outstanding} "
                "outstanding.",
                seconds=seconds,
                tps=tps,
                batch=batch,
                outstanding=outstanding,
            ),
            _("choose more than 0 seconds, batches of 1 or more, and at least one batch outstanding"),
            "cli.usage",
            Exit.USAGE,
        )
    net = LocalNet.open(localnet_home())
    report = run_load(net, seconds, tps, outstanding, batch, _note)
    session.terminal.show(report, session.terminal.translate(report.to_text()))


@load_app.command
def failover(*, how: Literal["kill", "pause", "cut", "handover"] = "kill", rounds: int = 5) -> None:
    """Take down the leader repeatedly, and show how long commits are interrupted.

    Args:
        how: How to take down the leader: kill -9, pause it, partition it or ask it to hand over.
        rounds: Number of rounds.
    """
    report = run_failover(LocalNet.open(localnet_home()), how, rounds, _note)
    session.terminal.show(report, session.terminal.translate(report.to_text()))


def _note(progress: str) -> None:
    session.terminal.note(session.terminal.translate(progress))
