"""`coopd jobs`: the co-op's scheduled jobs that have stalled."""

from node.cli.operator.target_node import find_place
from node.cli.session import session
from node.cli.stalled_jobs import show_stalled


def list_jobs() -> None:
    """List the co-op's scheduled jobs that have stalled, with the last error of each."""
    show_stalled(session.terminal, find_place().client())
