"""The table of all methods of a gateway: the explicit ones, and the queries of the chain's contracts."""

from functools import cache
from typing import Any, cast

import msgspec

from node.gateway.dispatch import Method, NoParams
from node.gateway.event_forms import TopicEvent
from node.gateway.events import EventFilter, Reading, parse_cursor, parse_topic
from node.gateway.methods import (
    approvals,
    audit,
    audit_findings,
    bank_members,
    books,
    chain,
    claims,
    connectors,
    control_reports,
    control_reviews,
    counter,
    credit_score,
    directory,
    directory_members,
    directory_register,
    directory_uploads,
    due,
    epochs,
    evidence,
    gov,
    guarantees,
    jobs,
    loan,
    loan_appraisal,
    members,
    modules,
    node,
    notice_contacts,
    notice_requests,
    officers,
    oversight,
    payouts,
    proofs,
    readers,
    register_backup,
    restart,
    savings_accounts,
    statements,
    surplus_part,
    teller,
    tills,
    tokens,
    tools,
    tx,
)
from node.gateway.methods.contracts import query_methods
from node.gateway.methods.param_types import CursorParam, Limit, Params
from node.gateway.methods.staff.screens import STAFF_METHODS
from node.gateway.methods.subscribe import SOCKET_METHODS
from node.gateway.openrpc import describe
from node.gateway.permissions.callers import check_topic
from node.gateway.permissions.common import BY_TOPIC, PUBLIC
from node.gateway.permissions.guard import guard
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.vm.contract import Registry


class EventsParams(Params):
    """A topic, a filter, and where to go on."""

    topic: str
    filter: EventFilter | None = None
    cursor: CursorParam = None
    limit: Limit = 30


class EventItem(Form):
    """One event with the cursor behind it."""

    cursor: str
    height: int
    event: TopicEvent


class EventPage(Form):
    """Events in order; ask again from `cursor`, at once unless this was the end."""

    items: list[EventItem]
    cursor: str
    is_end: bool


async def get_events(call: Call, params: EventsParams) -> EventPage:
    """Read the events behind a cursor: the polling twin of a subscription."""
    topic = parse_topic(params.topic, params.filter, call.facts)
    after = parse_cursor(params.cursor, call.height, call.store.base())
    page = Reading(call, topic, after, check_topic(call, topic), params.limit)
    # Each event is JSON text already, so that its size is counted while the page is read.
    items = [EventItem(str(at), at.height, cast(TopicEvent, event)) async for at, event in page]
    return EventPage(items, str(page.reached), page.is_end)


_TOPIC_METHODS: tuple[Method[Any], ...] = (
    *node.METHODS,
    *chain.METHODS,
    *epochs.METHODS,
    *restart.METHODS,
    *evidence.METHODS,
    *tx.METHODS,
    *books.METHODS,
    *statements.METHODS,
    *bank_members.METHODS,
    *credit_score.METHODS,
    *surplus_part.METHODS,
    *loan.METHODS,
    *loan_appraisal.METHODS,
    *guarantees.METHODS,
    *savings_accounts.METHODS,
    *gov.METHODS,
    *audit.METHODS,
    *audit_findings.METHODS,
    *readers.METHODS,
    *tools.METHODS,
    *members.METHODS,
    *directory.METHODS,
    *directory_members.METHODS,
    *payouts.METHODS,
    *proofs.METHODS,
    *directory_uploads.METHODS,
    *directory_register.METHODS,
    *notice_contacts.METHODS,
    *due.METHODS,
    *notice_requests.METHODS,
    *connectors.METHODS,
    *tokens.METHODS,
    *register_backup.METHODS,
    *claims.METHODS,
    *counter.METHODS,
    *modules.METHODS,
    *officers.METHODS,
    *teller.METHODS,
    *tills.METHODS,
    *approvals.METHODS,
    *control_reports.METHODS,
    *control_reviews.METHODS,
    *jobs.METHODS,
    *oversight.METHODS,
)


def build_methods(registry: Registry) -> tuple[Method[Any], ...]:
    """Return every method of a gateway of this chain, `rpc.discover` among them, each behind its guard."""
    methods: list[Method[Any]] = [
        *_TOPIC_METHODS,
        *STAFF_METHODS,
        Method(
            "coop_getEvents",
            EventsParams,
            EventPage,
            "Events of a topic behind a cursor.",
            get_events,
            ("chain.no_topic", "chain.cursor_too_old", "chain.cursor_ahead"),
            access=BY_TOPIC,
        ),
        *SOCKET_METHODS,
        *query_methods(registry),
    ]

    @cache
    def write_document() -> msgspec.Raw:
        return msgspec.Raw(msgspec.json.encode(describe(guarded, registry)))

    async def discover(call: Call, params: NoParams) -> Any:
        return write_document()

    methods.append(
        Method("rpc.discover", NoParams, dict[str, Any], "This document.", discover, access=PUBLIC)
    )
    guarded = tuple(map(guard, methods))
    return guarded
