"""Value dates that the ledger cannot honour, as RPC methods return them."""

from collections.abc import Sequence
from typing import Final

from node.client.describe.moved_dates import describe_moved
from node.client.json_values import choice_json
from node.common.amounts import format_amount
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import get_asset
from protocol.contracts.treasury.value_dates import MovedDate, Reason
from protocol.vm.view import View

MOVED_DATES_MAX: Final = 200
"""Dates in one answer. The exceptions report has them all."""


class MovedDateForm(Form):
    """An amount that counts from a later day than its value date; `text` says so in the caller's language."""

    amount: str
    value_day: int
    effective_day: int
    reason: str
    member: int
    loan: int
    text: str


class MovedDates(Form):
    """The first of `total` dates."""

    total: int
    items: list[MovedDateForm]


def say_moved(call: Call, view: View, moved: MovedDate) -> str:
    """Say both days and the reason in the caller's language."""
    amount = format_amount(moved.amount, get_asset(view, moved.asset).decimals)
    return describe_moved(moved, amount).render(call.language)


def write_moved(call: Call, view: View, moved: Sequence[MovedDate]) -> MovedDates:
    """Write some dates, up to the limit of an answer."""
    items = [
        MovedDateForm.of(one, reason=choice_json(Reason, one.reason), text=say_moved(call, view, one))
        for one in moved[:MOVED_DATES_MAX]
    ]
    return MovedDates(len(moved), items)
