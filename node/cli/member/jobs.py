"""`coop jobs`: the board lists the co-op's stalled jobs, and retries them."""

from cyclopts import App

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import open_actor
from node.cli.member.member_session import session
from node.cli.stalled_jobs import show_stalled
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.contracts.sched_rules import SchedRules

jobs_app = App(name="jobs", help="List the co-op's scheduled jobs that have stalled, and retry them.")


@jobs_app.default
def list_jobs() -> None:
    """List the co-op's scheduled jobs that have stalled; for directors, supervisors and auditors."""
    show_stalled(session.terminal, open_actor().client)


@jobs_app.command
def retry(job: int, /, *, dry_run: bool = False) -> None:
    """Retry a quarantined job, by a resolution of the board.

    Args:
        job: Number of the job, or of a member's standing order.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    _check_version(actor.client)
    call = actor.words.parse_call("sched.retry_any", [str(job)], actor.address)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


def _check_version(client: RpcClient) -> None:
    versions = {one["contract"]: one["version"] for one in client.call("registry_versions")["value"]}
    if not SchedRules.among(versions).board_retries:
        raise Failure(
            NOTHING_SIGNED,
            _("under the co-op's present rules, the board cannot retry jobs."),
            _("adopt the new rules, which also retries the co-op's own jobs: coop upgrades propose"),
            "cli.usage",
            Exit.REFUSED,
        )
