"""The contract security: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts.security import auctions, collateral, events, guarantees, queries, requests
from protocol.contracts.security.errors import PrivacyError, RequestError, SecurityError
from protocol.contracts.security.privacy import HIDDEN_PAYMENT, refuse_after_hidden_payment
from protocol.contracts.security.records import (
    BASES,
    CASES,
    COLLATERAL,
    GUARANTEE,
    ID,
    KINDS,
    LIMITS,
    Case,
    Guarantee,
)
from protocol.vm.contract import Change, Contract, Invariant
from protocol.vm.events import event_types


def _is_promise_kept(changes: list[Change[Guarantee]]) -> bool:
    """Return whether no guarantee holds, or has paid, more than was promised, and none grew."""
    for _, earlier, new in changes:
        if new is None:
            continue
        old = earlier or new
        if new.held < 0 or new.called < 0 or new.held + new.called > new.amount:
            return False
        is_same = (old.borrower, old.account, old.amount) == (new.borrower, new.account, new.amount)
        if old.state == new.state and not is_same:
            return False
    return True


def _is_case_sound(changes: list[Change[Case]]) -> bool:
    """Return whether no case needs more than when it was bound, or lets sales bring more than is owed."""
    cases = [row for _, _, row in changes if row is not None]
    return not any(
        case.required > case.required_first or case.proceeds < 0 or (case.owed and case.to_raise < 0)
        for case in cases
    )


CONTRACT: Final = Contract(
    ID,
    "security",
    layer=3,
    version=1,
    doc="What stands for a loan: guarantees of members, collateral, and its auctions.",
    tables=(CASES, GUARANTEE, COLLATERAL, KINDS, LIMITS),
    methods=(
        collateral.set_limits,
        collateral.set_kind,
        guarantees.offer_guarantee,
        guarantees.withdraw_guarantee,
        guarantees.decline_guarantee,
        guarantees.substitute,
        collateral.pledge,
        collateral.pledge_document,
        collateral.top_up,
        collateral.take_back,
        collateral.value,
        auctions.bid,
    ),
    queries=(
        queries.query_case,
        queries.query_cover,
        queries.query_guarantees,
        queries.query_given,
        queries.query_collateral,
        queries.query_limits,
    ),
    events=event_types(
        events.Stood,
        events.Holds,
        events.Called,
        events.Replaced,
        events.Pledged,
        events.Valued,
        events.Margin,
        events.ForSale,
        events.Sold,
    ),
    errors=SecurityError.types(),
    invariants=(
        Invariant("security.promise", GUARANTEE, _is_promise_kept, "Nobody pays more than he promised."),
        Invariant("security.case", CASES, _is_case_sound, "A loan needs and takes no more than it should."),
    ),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, BASES),
)

_OF_REQUESTS: Final = (requests.request_guarantee, requests.decline_request, requests.cancel_request)

VERSION_3: Final = replace(
    VERSION_2,
    version=3,
    tables=(*VERSION_2.tables, HIDDEN_PAYMENT, requests.REQUESTS, requests.ASKED),
    methods=tuple([refuse_after_hidden_payment(method) for method in (*VERSION_2.methods, *_OF_REQUESTS)]),
    events=(
        *VERSION_2.events,
        *event_types(requests.Requested, requests.RequestDeclined, requests.RequestCancelled),
    ),
    errors=(*VERSION_2.errors, *PrivacyError.types(), *RequestError.types()),
)
