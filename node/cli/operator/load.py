"""`coopd load`: measure the throughput and latency of a cluster."""

import math
from typing import Literal

from cyclopts import App

from node.cli.session import session
from node.common.failure import Exit, Failure
from node.common.i18n.message import Bilingual
from node.common.i18n.shared_messages import NOTHING_SENT

load_app = App(name="load", help="Measure a cluster under load.")


@load_app.command
def run(
    *,
    seconds: float = 10.0,
    tps: int = 0,
    outstanding: int = 4_000,
    batch: int = 100,
) -> None:
    """Send signed transfers to the local cluster and show what was committed, how fast, at what cost.

    Args:
        seconds: How long to send.
        tps: Transfers a second to offer; 0 offers as many as are taken.
        outstanding: Most transfers that wait for their commit at once.
        batch: Transfers in one JSON-RPC batch.
    """
    from node.cli.operator.localnet import localnet_home
    from node.devtools.localnet.cluster import LocalNet
    from node.devtools.localnet.load.run import run_load

    if not (0 < seconds < math.inf and tps >= 0 and 1 <= batch <= outstanding):
        raise Failure(
            NOTHING_SENT,
            Bilingual(
                "it was asked for {seconds} s, {tps} a second, batches of {batch}, {outstanding} "
                "outstanding.",
                "要求的是 {seconds} 秒，每秒 {tps} 笔，每批 {batch} 笔，最多 {outstanding} 笔等待入账。",
                seconds=seconds,
                tps=tps,
                batch=batch,
                outstanding=outstanding,
            ),
            Bilingual(
                "choose more than 0 seconds, batches of 1 or more, and at least one batch outstanding",
                "请选大于 0 的秒数，每批至少 1 笔，等待入账的笔数不少于一批",
            ),
            "cli.usage",
            Exit.USAGE,
        )
    net = LocalNet.open(localnet_home())
    report = run_load(net, seconds, tps, outstanding, batch, _note)
    session.terminal.show(report, session.terminal.translate(report.to_text()))


@load_app.command
def failover(*, how: Literal["kill", "pause", "cut", "handover"] = "kill", rounds: int = 5) -> None:
    """Take the leader away again and again, and show how long nothing is committed.

    Args:
        how: kill -9, pause, cut off, or ask it to hand over.
        rounds: How often.
    """
    from node.cli.operator.localnet import localnet_home
    from node.devtools.localnet.cluster import LocalNet
    from node.devtools.localnet.load.failover import run_failover

    report = run_failover(LocalNet.open(localnet_home()), how, rounds, _note)
    session.terminal.show(report, session.terminal.translate(report.to_text()))


def _note(progress: str) -> None:
    session.terminal.note(session.terminal.translate(progress))
