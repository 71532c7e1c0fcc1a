"""The contract audit: its tables, methods, queries, events, errors and invariants."""

from typing import Final

from protocol.contracts.audit import methods, queries
from protocol.contracts.audit.errors import AuditError
from protocol.contracts.audit.records import (
    COUNTER,
    ENGAGEMENTS,
    FINDINGS,
    ID,
    LIMITS,
    OBJECTIONS,
    REPLIES,
    Engagement,
    Finding,
)
from protocol.vm.contract import Change, Contract, Invariant
from protocol.vm.events import event_types
from protocol.vm.records import replace


def _findings_stay(changes: list[Change[Finding]]) -> bool:
    return all(new is not None and (old is None or _may_become(old, new)) for _, old, new in changes)


def _may_become(old: Finding, new: Finding) -> bool:
    if old.is_settled:
        return new == old
    return new == replace(old, state=new.state, answer=new.answer, changed=new.changed)


def _engagements_stay(changes: list[Change[Engagement]]) -> bool:
    return all(
        new is not None and (old is None or (new.terms == old.terms and old.ended in (0, new.ended)))
        for _, old, new in changes
    )


CONTRACT: Final = Contract(
    ID,
    "audit",
    layer=5,
    version=1,
    doc="Who may read the books, what they found, and the limits that members have set.",
    tables=(ENGAGEMENTS, FINDINGS, REPLIES, LIMITS, COUNTER, OBJECTIONS),
    methods=(
        methods.engage,
        methods.end,
        methods.raise_,
        methods.answer,
        methods.settle,
        methods.reply,
        methods.set_limit,
    ),
    queries=(
        queries.query_engagement,
        queries.query_engagements,
        queries.query_finding,
        queries.query_findings,
        queries.query_unsettled,
        queries.query_replied,
        queries.query_limits,
    ),
    events=event_types(methods.Engaged, methods.Ended, methods.Raised, methods.Moved, methods.LimitSet),
    errors=AuditError.types(),
    invariants=(
        Invariant(
            "findings_stay",
            FINDINGS,
            _findings_stay,
            "No finding is deleted or reworded, and one that is settled never changes.",
        ),
        Invariant(
            "engagements_stay",
            ENGAGEMENTS,
            _engagements_stay,
            "No engagement is deleted or given other terms, and one that was ended stays so.",
        ),
    ),
)
