"""The co-op's own work that has stalled: quarantined jobs, parked items of hooks, and deferred items of jobs.

Members' standing orders are left out. They mostly stop for lack of money, and their owners are told.
"""

from collections.abc import Iterator
from itertools import islice
from typing import Final, NamedTuple

from node.backoffice.jobs.names import name_deferred, name_job, name_parked
from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _
from protocol.contracts.deferrals import list_deferred
from protocol.contracts.job_recovery import list_quarantined
from protocol.contracts.parked import Hook, Item, key_of, list_parked
from protocol.errors import Code
from protocol.vm.contract import RETIRED, Registry
from protocol.vm.view import View

QUARANTINED: Final = "quarantined"
PARKED: Final = "parked"
DEFERRED: Final = "deferred"
STATES: Final = (QUARANTINED, PARKED, DEFERRED)

ITEMS_MAX: Final = 1_000
"""Items of one state that are listed; a bug may defer every account of a product."""
NAMED_MAX: Final = 5
"""Items that get a warning or a reminder of their own; one more counts the rest."""

_PARKED: Final = _("{name} is parked after a fault")


class Stalled(NamedTuple):
    """One piece of work that is not being done.

    Args:
        state: one of `STATES`.
        subject: tells it from the others, and changes when a job is quarantined again.
        job: the number by which the board can retry it; 0: it is no job, and is retried automatically.
        code: why it last failed; 0: only the receipt of the job's last run says so.
        public_text: replaces the text where everybody can read it, if the text names a member.
        has_more: it is the last that is listed of its state, and there are more.
    """

    state: str
    subject: str
    text: Message
    job: int = 0
    code: int = 0
    public_text: Message | None = None
    has_more: bool = False


def list_stalled(view: View, registry: Registry) -> list[Stalled]:
    """List all stalled work, the gravest first."""
    return [*list_stalled_jobs(view, registry), *list_stalled_items(view, registry)]


def list_stalled_jobs(view: View, registry: Registry) -> list[Stalled]:
    """List the quarantined jobs of the contracts that run. Cost: two rows for each job of a contract."""
    return _list_first(_walk_jobs(view, registry))


def list_stalled_items(view: View, registry: Registry) -> list[Stalled]:
    """List the parked and the deferred items. Cost: a few seeks if there are none."""
    return [*_list_first(_walk_parked(view, registry)), *_list_first(_walk_deferred(view))]


def _list_first(walk: Iterator[Stalled]) -> list[Stalled]:
    items = list(islice(walk, ITEMS_MAX))
    if next(walk, None) is not None:
        text = _(
            "{item}. Only the first {most:,} of this kind are listed", item=items[-1].text, most=ITEMS_MAX
        )
        items[-1] = items[-1]._replace(text=text, has_more=True)
    return items


def say_rest(items: list[Stalled]) -> Message | None:
    """Count the items beyond the first `NAMED_MAX`; None if there are none."""
    count = len(items) - NAMED_MAX
    if count > 0 and any(one.has_more for one in items):
        return _("Further stalled jobs and items (more than {count:,})", count=count)
    return _("Further stalled jobs and items ({count:,})", count=count) if count > 0 else None


def _walk_jobs(view: View, registry: Registry) -> Iterator[Stalled]:
    for contract in registry.contracts:
        for number, row in () if contract.version == RETIRED else list_quarantined(view, contract.address):
            name = name_job(view, registry, number)
            text = _("Job {n}, {name}, is quarantined", n=number, name=name)
            yield Stalled(QUARANTINED, f"{number}.{row.runs}", text, number)


def _walk_parked(view: View, registry: Registry) -> Iterator[Stalled]:
    for item, parking in list_parked(view):
        text, subject = _PARKED(name=name_parked(registry, item)), f"{key_of(item).hex()}.{parking.since}"
        is_private = item.hook == Hook.MEMBER_TERM
        public = _PARKED(name=name_parked(registry, Item(item.hook))) if is_private else None
        yield Stalled(PARKED, subject, text, code=Code.FAULT, public_text=public)


def _walk_deferred(view: View) -> Iterator[Stalled]:
    for item in list_deferred(view):
        text = _(
            "{name} has been deferred by the daily run since {day}",
            name=name_deferred(item),
            day=say_day(item.record.since),
        )
        subject = f"{item.kind.name}.{item.group}.{item.number}.{item.record.since}"
        yield Stalled(DEFERRED, subject, text, code=item.record.code)
