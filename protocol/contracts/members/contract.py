"""The contract members: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts import activity, deferrals
from protocol.contracts.members import (
    certificates,
    dormancy,
    headcounts,
    methods,
    queries,
    roles,
    status,
    take_over,
    watching,
)
from protocol.contracts.members.departures import DEPARTURES
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.estates import FROZEN_PERIODS
from protocol.contracts.members.records import (
    COUNTER,
    ELIGIBLE,
    HEARINGS,
    ID,
    MEMBERS,
    OFFICES,
    ROLES,
    RULES,
    STANDINGS,
    TAGS,
    TIES,
)
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "members",
    layer=1,
    version=1,
    doc="Memberships, their status and its history, attestations and roles.",
    tables=(MEMBERS, STANDINGS, ELIGIBLE, TAGS, TIES, RULES, COUNTER, HEARINGS, ROLES, OFFICES),
    methods=(
        methods.set_rules,
        methods.apply,
        methods.attest_kyc,
        methods.update_kyc,
        methods.pay_fee,
        methods.admit,
        methods.decline,
        methods.suspend,
        methods.confirm_suspension,
        methods.lift_suspension,
        methods.announce_expulsion,
        methods.expel,
        methods.exit_,
        methods.leave,
        methods.report_death,
        methods.refute_death,
        methods.open_estate,
        roles.define_role,
        roles.grant_role,
        roles.cancel_role,
        roles.revoke_role,
        methods.settle,
        roles.delay_role,
    ),
    queries=(
        queries.query_member,
        queries.query_by_account,
        queries.query_members,
        queries.query_standing_at,
        queries.query_eligible_at,
        queries.query_obligations,
        queries.query_rules,
        queries.query_hearing,
        queries.query_role_delay,
        queries.query_role,
        queries.query_offices,
    ),
    events=event_types(
        methods.Applied,
        methods.Attested,
        status.Changed,
        roles.RoleDefined,
        roles.RoleGranted,
        roles.RoleTurned,
        methods.FeePaid,
        methods.DocumentEvent,
        methods.HearingEvent,
        methods.EstateEvent,
    ),
    errors=MembersError.types(),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, certificates.CERTIFICATES, headcounts.HEADCOUNTS),
    methods=(*CONTRACT.methods, take_over.take_over, take_over.take_office, certificates.certify),
    queries=(*CONTRACT.queries, certificates.query_certificate),
    events=(*CONTRACT.events, certificates.Certified.TYPE),
)

VERSION_3: Final = replace(
    VERSION_2,
    version=3,
    tables=(
        *VERSION_2.tables,
        DEPARTURES,
        FROZEN_PERIODS,
        activity.ACTIVITY,
        watching.DORMANCY_RULE,
        dormancy.PROGRESS,
        deferrals.DORMANCY.table,
    ),
    methods=(
        *VERSION_2.methods,
        dormancy.set_dormancy,
        dormancy.reactivate,
        dormancy.review_dormancy,
        take_over.take_over_dormant,
        dormancy.stay_active,
    ),
    queries=(*VERSION_2.queries, dormancy.query_dormancy, dormancy.query_dormancy_rule),
    events=(
        *VERSION_2.events,
        *event_types(dormancy.DormancyNotice, dormancy.Reactivated, roles.TermExtended),
    ),
    errors=(*VERSION_2.errors, *dormancy.DormancyError.types()),
)
