"""The contract controls: its tables, methods, queries, events and errors."""

from dataclasses import replace
from functools import partial
from typing import Final

from protocol.contracts.controls import (
    amount_changes,
    bylaws,
    declining,
    events,
    freezes,
    imprest,
    imprest_queries,
    key_queries,
    key_records,
    keys,
    persons,
    queries,
    records,
    requests,
    reversal_holds,
    stops,
)
from protocol.contracts.controls.errors import ApprovalError, ControlsError
from protocol.contracts.controls.guard import guard
from protocol.contracts.controls.signed_contacts import SIGNED_CONTACTS
from protocol.contracts.restrictions import CONFIRMED_KEYS, MARKS, STOPS, KeysRestored
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    records.ID,
    "controls",
    layer=4,
    version=1,
    doc=(
        "Internal control: the board acts by resolution, officers' limits apply to sums over a period, "
        "nobody "
        "approves a call in which they have an interest, and one queue collects the approvals."
    ),
    tables=(
        STOPS,
        MARKS,
        records.METERS,
        records.LIMITS,
        records.BOARD_STATE,
        records.REQUESTS,
        records.NEEDS,
        records.PROGRAMS,
        records.COUNTER,
        records.VOUCHERS,
        records.CASH_CEILINGS,
        records.ACCEPTED_PAIRS,
    ),
    methods=(
        requests.request,
        requests.approve,
        requests.withdraw,
        requests.reject,
        requests.execute,
        stops.stop,
        stops.lift,
        stops.mark,
        bylaws.set_limits,
        bylaws.reset_limits,
        bylaws.set_cash_ceiling,
        bylaws.accept_pair,
        bylaws.set_sole,
    ),
    queries=(
        queries.query_request,
        queries.query_requests,
        queries.query_requests_about,
        queries.query_program,
        queries.query_needs,
        queries.query_board,
        queries.query_officers,
        queries.query_stop,
        queries.query_stops,
        queries.query_mark,
        queries.query_duties,
        queries.query_cash_ceiling,
        queries.query_accepted_pairs,
        queries.query_voucher,
    ),
    events=event_types(
        events.Waived,
        events.Countersigned,
        events.Requested,
        events.Approved,
        events.Pending,
        events.Executed,
        events.Rejected,
        events.Expired,
        events.Stopped,
        events.StopEnded,
        events.Marked,
    ),
    errors=ControlsError.types(),
    guard=partial(guard, 1),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(
        *CONTRACT.tables,
        records.AMOUNTS,
        records.SUMS,
        records.COUNTED_ACTS,
        records.ACT_COUNTER,
        records.LAST_REVIEW,
        records.ITEM_REQUESTS,
        records.VOTES_AGAINST,
        records.MEMBERSHIPS,
        SIGNED_CONTACTS,
        CONFIRMED_KEYS,
        key_records.KEY_CHANGES,
        key_records.NAMED_KEYS,
        reversal_holds.REVERSAL_HOLDS,
        freezes.VOTED_FREEZES,
    ),
    methods=(
        *CONTRACT.methods,
        amount_changes.set_amounts,
        imprest.review,
        declining.decline,
        persons.link_membership,
        keys.change_keys,
        keys.confirm_keys,
    ),
    queries=(
        *CONTRACT.queries,
        imprest_queries.query_amounts,
        imprest_queries.query_sums,
        imprest_queries.query_last_review,
        queries.query_votes_against,
        queries.query_membership,
        key_queries.query_keys,
        key_queries.query_all_keys,
    ),
    events=(
        *CONTRACT.events,
        events.AmountsSet.TYPE,
        events.Reviewed.TYPE,
        events.Declined.TYPE,
        events.MembershipLinked.TYPE,
        KeysRestored.TYPE,
        key_records.KeysConfirmed.TYPE,
        key_records.KeysUnconfirmed.TYPE,
    ),
    errors=(
        *CONTRACT.errors,
        *ApprovalError.types(),
        *key_records.OfficerKeyError.types(),
        *reversal_holds.ReversalError.types(),
    ),
    guard=partial(guard, 2),
)
