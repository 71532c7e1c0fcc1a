"""Approvals that override a rule of the product (version 3), and the reasons given for them.

A member of the committee records the hash of a reason for the exceptions that an application has today. Until
one has, nobody on the committee can approve it. A vote of the members needs none, since its proposal carries
the hash of a document.

*Source*: docs/internals/ledger.md#lending.
"""

from collections.abc import Iterable
from typing import Annotated, Final, TypeAlias

from protocol.contracts.lending.criteria import Criterion, Effect
from protocol.contracts.lending.errors import DecisionError
from protocol.contracts.lending.records import ID, LoanId
from protocol.types import Address
from protocol.vm.context import QueryContext, fail
from protocol.vm.declare import query
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Text
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.tables import Table
from protocol.vm.values import Hash, Page, Uint32
from protocol.vm.view import View

Rules: TypeAlias = Annotated[tuple[Annotated[str, Text("rule", 64)], ...], AtMost(16)]


class GivenReason(Record):
    """The reasons that members of the committee have given for their decisions."""

    reason: Annotated[Hash, "of its text"]
    day: Uint32
    rules: Annotated[Rules, "that the application did not meet on that day"]


class Overridden(Record):
    """The rules that were overridden when an application was approved."""

    rules: Rules


class ReasonAnswer(Record):
    """A reason with its author."""

    by: Address
    record: Inline[GivenReason]


REASONS: Final = Table(ID, 55, "reason", (uint_key("loan", 32), data_key("by", 20)), GivenReason)
OVERRIDDEN: Final = Table(ID, 56, "overridden", (uint_key("loan", 32),), Overridden)


@query(ID)
def query_reasons(ctx: QueryContext, loan: LoanId) -> Page[ReasonAnswer]:
    """List the reasons that the committee has given for its decision on an application."""
    return tuple([ReasonAnswer(by, row) for (_, by), row in REASONS.page_rows(ctx.view, loan)])


def list_exceptions(criteria: Iterable[Criterion]) -> tuple[str, ...]:
    """List the rules that an approval would override."""
    return tuple([one.rule for one in criteria if one.effect is Effect.EXCEPTION and not one.is_met])


def list_unexplained(view: View, number: int, exceptions: tuple[str, ...]) -> list[str]:
    """List the exceptions of an application for which nobody has given a reason."""
    if not exceptions:
        return []
    explained = [rule for _, row in REASONS.scan(view, number) for rule in row.rules]
    return [rule for rule in exceptions if rule not in explained]


def check_explained(view: View, number: int, exceptions: tuple[str, ...]) -> None:
    """Check that every exception has a reason: NO_REASON."""
    for rule in list_unexplained(view, number, exceptions):
        fail(DecisionError.NO_REASON, "lending.reason", None, rule)


def get_overridden(view: View, number: int) -> tuple[str, ...]:
    """Return the rules that the approval of an application overrode."""
    row = OVERRIDDEN.peek(view, OVERRIDDEN.key(number))
    return () if row is None else row.rules


def put_overridden(view: View, number: int, rules: tuple[str, ...]) -> None:
    """Record the rules that an approval overrides. It counts gas only if they have changed."""
    if rules != get_overridden(view, number):
        OVERRIDDEN.put(view, OVERRIDDEN.key(number), Overridden(rules))
