"""The RPC method that lists the co-op's stalled work, for operators and the board."""

from typing import Any

from node.backoffice.jobs.stalled import Stalled, list_stalled
from node.common.error_catalog import by_code
from node.common.i18n.translation import translate
from node.gateway.dispatch import Method, NoParams
from node.gateway.methods.due import open_moment
from node.gateway.permissions.common import OVERSIGHT
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.chain.receipt import decode_receipt
from protocol.contracts import sched
from protocol.vm.records import replace
from protocol.vm.view import View


class StalledForm(Form):
    """Work that is not being done; `state` is quarantined, parked or deferred.

    `job` is the number of a job that can be retried. `error` says why it last failed, and is null if this
    node lacks the block of that run.
    """

    state: str
    text: str
    job: int | None
    error: str | None


async def get_stalled(call: Call, params: NoParams) -> list[StalledForm]:
    """List the stalled work."""
    with open_moment(call) as at:
        found = [
            (one, one.code or _find_last_code(call, at.view, one))
            for one in list_stalled(at.view, at.registry)
        ]
    return [
        StalledForm(
            one.state,
            translate(one.text, call.language),
            one.job or None,
            by_code(code).slug if code else None,
        )
        for one, code in found
    ]


def _find_last_code(call: Call, view: View, stalled: Stalled) -> int:
    row = sched.get_job(view, stalled.job)
    assert row is not None, "it was listed from this view"
    run = call.store.receipt(sched.compute_run_id(stalled.job, replace(row, runs=row.runs - 1)))
    return 0 if run is None else decode_receipt(run[2]).code


METHODS: tuple[Method[Any], ...] = (
    Method(
        "sched_listStalled",
        NoParams,
        list[StalledForm],
        "The contracts' quarantined jobs, and the items that blocks have parked or daily runs have deferred.",
        get_stalled,
        access=OVERSIGHT,
    ),
)
