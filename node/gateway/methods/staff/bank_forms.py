"""What the methods for statements and for open items share: amounts, targets and the directory."""

from typing import Annotated, TypeAlias

import msgspec

from node.backoffice.bank.comparison import Discrepancy
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.suggestions import Suggestion
from node.backoffice.bank.targets import describe_target, find_member_of, write_reference
from node.backoffice.directory.search import SearchIndex
from node.client.json_values import choice_json
from node.common.i18n.message import Translator, _
from node.common.journal.postings import format_day
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.bank.records import Item, Target, TargetKind, get_item, list_entry_items
from protocol.vm.view import View

ColumnNames: TypeAlias = Annotated[
    list[Annotated[str, msgspec.Meta(max_length=32)]], msgspec.Meta(max_length=100)
]
MinorUnits: TypeAlias = Annotated[
    str, msgspec.Meta(pattern="^-?[0-9]{1,18}$", description="minor units, with a sign if below 0")
]
Offset: TypeAlias = Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)]
DayNumber: TypeAlias = Annotated[int, msgspec.Meta(ge=1, le=100_000, description="days since 1970")]
AccountNumber: TypeAlias = Annotated[int, msgspec.Meta(ge=1, lt=1 << 16)]


class BankTarget(Form):
    """Where money goes. `text` says it in the caller's language."""

    kind: str
    number: int
    member: int | None
    reference: str | None
    text: str


class SuggestedTarget(Form):
    """A target for an assignment.

    `reason` is statement, reference, account, phone, name, number, transit or payout; original for a credit
    with the same bank reference or payer; and reversal for one that has only the same amount.
    """

    target: str
    member: int | None
    reason: str
    text: str


class DownloadedEntry(Form):
    """An entry as a download lists it."""

    day: int
    amount: str
    party: str
    text: str


class EntryDiscrepancy(Form):
    """A posted entry that a download lacks or lists differently, with one of its items and where that went.

    `kind` is missing, day, amount or payer. It is unconfirmed if a member was credited, and the download does
    not name them. It is reassigned if it is not booked to the member whose reference it quotes. Those two
    stop nothing.
    """

    kind: str
    item: int
    day: int
    amount: str
    target: BankTarget
    listed: DownloadedEntry | None


def write_discrepancy(call: Call, view: View, account: int, discrepancy: Discrepancy) -> EntryDiscrepancy:
    """Write a discrepancy of an account."""
    (key, entry), listed = discrepancy.posted, discrepancy.listed
    number, item = list_entry_items(view, account, key)[0]
    return EntryDiscrepancy.of(
        entry,
        kind=discrepancy.kind,
        item=number,
        target=write_target(call, view, account, item.target, item.amount),
        listed=None if listed is None else DownloadedEntry.of(listed),
    )


def write_target(call: Call, view: View, account: int, target: Target, amount: int) -> BankTarget:
    """Write the target of a signed amount."""
    return BankTarget(
        choice_json(TargetKind, target.kind),
        target.number,
        find_member_of(view, account, target) or None,
        write_reference(target),
        describe_target(view, account, target, amount, Translator(call.language)),
    )


def write_suggestion(call: Call, view: View, item: Item, suggestion: Suggestion) -> SuggestedTarget:
    """Write a suggested target as an assignment names it."""
    target = write_target(call, view, item.account, suggestion.target, item.left)
    if suggestion.item:
        text = _(
            "reversal of item {n} of {day}",
            n=suggestion.item,
            day=format_day(get_item(view, suggestion.item).day),
        )
        return SuggestedTarget(
            f"reverse:{suggestion.item}", target.member, suggestion.reason, text.render(call.language)
        )
    return SuggestedTarget(
        target.reference or f"transit:{target.number}", target.member, suggestion.reason, target.text
    )


def open_payers(call: Call, view: View, index: SearchIndex, *, is_bulk: bool = True) -> Payers:
    """Return who finds payers in the directory of this node."""
    return Payers(call.service.directory.open_files(view), index, is_bulk=is_bulk)
