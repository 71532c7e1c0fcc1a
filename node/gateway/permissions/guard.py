"""Evaluate the `Access` of a method before each call.

`node/gateway/access.py` says who may reach the gateway at all, and `sign_in.py` how a caller signs in.

*Source*: docs/internals/ledger.md#privacy.
"""

from dataclasses import replace
from enum import Enum, auto
from typing import Any

from node.common.rpc_errors import RpcFailure
from node.gateway.access import Trust
from node.gateway.dispatch import Method
from node.gateway.events import parse_topic
from node.gateway.method_access import Access
from node.gateway.permissions.callers import check_topic, find_signed_in, reads_everything
from node.gateway.permissions.engagements import read_engaged
from node.gateway.permissions.office_reads import ERRORS as OFFICE_ERRORS
from node.gateway.permissions.office_reads import is_on_duty, is_open_to, log_token_call, read_by_office
from node.gateway.permissions.owners import ADDRESS
from node.gateway.permissions.small_groups import hide_small_groups, sees_small_groups
from node.gateway.service import Call


class Ground(Enum):
    """Why a caller may call a method."""

    OPEN = auto()
    """The records are public, shared with the caller or the caller's own, or the caller has the token."""
    OFFICE = auto()
    ENGAGEMENT = auto()
    """Only if the caller has an engagement that covers the call, which `read_engaged` checks."""


def find_ground(call: Call, access: Access, params: Any) -> Ground | None:
    """Return why a caller may make a call, or None if they may not.

    Raises:
        RpcFailure: signin.expired, signin.wrong_key; rpc.not_yours for a topic; what a wrong param gives.
        Rejected: a param is not what it must be.
    """
    if call.caller.trust is Trust.TRUSTED or access.is_public:
        return Ground.OPEN
    if access.public_case and access.public_case.matches(params):
        return Ground.OPEN
    if access.by_topic:
        check_topic(call, parse_topic(params.topic, params.filter, call.facts))
        return Ground.OPEN
    if access.if_books_public and reads_everything(call):
        return Ground.OPEN
    own = find_signed_in(call)
    if own is None or (access.names_officer and not ADDRESS.owns(call, own, params.officer)):
        return None
    if access.owner and access.owner.owns(call, own, getattr(params, access.owner.param)):
        return Ground.OFFICE if access.shows_work and is_on_duty(call, own) else Ground.OPEN
    if access.audience:
        with call.view() as view:
            if access.audience.includes(view, own):
                return Ground.OPEN
    if is_open_to(call, own, access):
        return Ground.OFFICE
    return Ground.ENGAGEMENT if access.auditor else None


def guard(method: Method[Call]) -> Method[Call]:
    """Return the method as callers may use it."""
    access = method.access

    async def guarded(call: Call, params: Any) -> Any:
        ground = find_ground(call, access, params)
        is_by_letter = call.caller.proof is not None and call.caller.proof.teller is not None
        if ground is None or (is_by_letter and ground is not Ground.OPEN):
            raise RpcFailure("rpc.not_yours", method=method.name)
        if ground is not Ground.OPEN:
            assert call.caller.proof is not None, "officers and auditors have signed in"
            read = read_by_office if ground is Ground.OFFICE else read_engaged
            return await read(call, call.caller.proof.address, method, params)
        await log_token_call(call, method, params)
        result = await method.run(call, params)
        if access.small_groups and not sees_small_groups(call):
            return hide_small_groups(call, access.small_groups, params, result)
        return result

    errors = ["rpc.not_yours", *(["reader.outside", "reader.no_log"] if access.auditor else [])]
    errors += OFFICE_ERRORS if access.offices or access.shows_work else ()
    return replace(method, run=guarded, errors=tuple(dict.fromkeys((*method.errors, *errors))))
