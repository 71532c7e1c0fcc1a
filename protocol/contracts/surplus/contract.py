"""The contract surplus: its tables, methods, queries, events, errors and invariants."""

from dataclasses import replace
from typing import Final

from protocol.contracts.surplus import notes, paying, plans, queries, records
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.records import PAID_PARTS, PLANS, PaidPart, Plan
from protocol.vm.contract import Change, Contract, Invariant
from protocol.vm.events import event_types


def _are_parts_new(changes: list[Change[PaidPart]]) -> bool:
    return all(before is None for _, before, _ in changes)


def _do_plans_stand(changes: list[Change[Plan]]) -> bool:
    return all(
        after is not None
        and after.terms == before.terms
        and before.summary in (None, after.summary)
        and before.state <= after.state
        for _, before, after in changes
        if before is not None
    )


CONTRACT: Final = Contract(
    records.ID,
    "surplus",
    layer=4,
    version=1,
    doc="The surplus of a closed year: plans, their lists, and payment to members by what each contributed.",
    tables=(
        records.RULES,
        records.MEASURES,
        records.NOTES,
        records.REVISIONS,
        PLANS,
        records.CONFIRMATIONS,
        records.DECLARATIONS,
        PAID_PARTS,
        records.DESTINATIONS,
        records.CLAIMS,
        records.FREE_GAS,
        records.COUNTER,
    ),
    methods=(
        plans.set_rules,
        notes.note,
        plans.plan,
        plans.confirm,
        plans.declare,
        paying.pay,
        paying.choose,
        paying.claim,
        paying.lapse,
        paying.end_free_gas,
    ),
    queries=(
        queries.query_rules,
        queries.query_measures,
        queries.query_noted,
        queries.query_points,
        queries.query_plan,
        queries.query_plans,
        queries.query_confirmations,
        queries.query_declaration,
        queries.query_paid_parts,
        queries.query_destination,
        queries.query_claims,
    ),
    events=event_types(notes.Noted, records.PlanTurned, plans.Confirmed, paying.Paid, paying.Claimed),
    errors=SurplusError.types(),
    invariants=(
        Invariant("paid_once", PAID_PARTS, _are_parts_new, "A part is paid once."),
        Invariant("plan_stands", PLANS, _do_plans_stand, "Terms and a confirmed list never change."),
    ),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
)

VERSION_3: Final = replace(VERSION_2, version=3, tables=(*VERSION_2.tables, records.DATED_PLANS))
