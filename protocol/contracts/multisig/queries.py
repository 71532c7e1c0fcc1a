"""Queries of multisig."""

from typing import Annotated

from protocol.contracts.multisig.records import (
    BY_ACCOUNT,
    ID,
    PENDINGS,
    PROGRAMS,
    RULES,
    TIERS_MAX,
    Pending,
    PendingId,
    Rule,
    Settings,
    Tier,
    get_settings,
)
from protocol.contracts.stored import ProgramBytes, load_program
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import Page, Uint16


class PendingAnswer(Record):
    """A pending program with its number."""

    pending: PendingId
    record: Inline[Pending]


class RuleAnswer(Record):
    """A rule with its tier."""

    tier: Tier
    record: Inline[Rule]


@query(ID)
def query_pending(ctx: QueryContext, pending: PendingId) -> PendingAnswer | None:
    """Return a pending program."""
    row = PENDINGS.get(ctx.view, PENDINGS.key(pending))
    return None if row is None else PendingAnswer(pending, row)


@query(ID)
def query_program(ctx: QueryContext, pending: PendingId) -> ProgramBytes | None:
    """Return the bytes of a pending program."""
    return load_program(ctx.view, PROGRAMS, pending) or None


@query(ID)
def query_open(
    ctx: QueryContext, account: Address, after: Annotated[PendingId | None, "the last of the previous page"]
) -> Page[PendingId]:
    """List the pending programs of an account."""
    page = PENDINGS.page_keys(ctx.view, BY_ACCOUNT, account, after=() if after is None else (after,))
    return tuple([number for (number,) in page])


@query(ID)
def query_settings(ctx: QueryContext, account: Address) -> Settings:
    """Return an account's approval settings, which apply in addition to its policy."""
    return get_settings(ctx.view, account)


@query(ID)
def query_rules(
    ctx: QueryContext, account: Address, contract: Uint16, method: Uint16
) -> Annotated[tuple[RuleAnswer, ...], AtMost(TIERS_MAX)]:
    """List an account's approval tiers for a method."""
    page = RULES.page_rows(ctx.view, account, contract, method)
    return tuple([RuleAnswer(tier, rule) for (*_, tier), rule in page])
