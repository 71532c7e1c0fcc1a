"""RPC methods for open items: the list with suggestions, and the preview of an assignment."""

from collections import defaultdict
from collections.abc import Iterator
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.bank.assignments import TARGETS_MAX, plan_assignment
from node.backoffice.bank.matching import list_open_items
from node.backoffice.bank.payer_notes import PayerNotes
from node.backoffice.bank.progress import map_pending_assignments
from node.backoffice.bank.suggestions import AwaitedDebits, suggest
from node.backoffice.controls.moved_dates import list_recent
from node.backoffice.directory.reading import find_member_number
from node.backoffice.payroll.open_items import explain_open_item
from node.gateway.calls_to_sign import CallToSign, write_call
from node.gateway.directory_access import load_index
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, Log
from node.gateway.methods.officers import AssetParams
from node.gateway.methods.param_types import Params
from node.gateway.methods.staff.bank_forms import (
    BankTarget,
    MinorUnits,
    Offset,
    SuggestedTarget,
    open_payers,
    write_suggestion,
    write_target,
)
from node.gateway.moved_dates import MovedDates, write_moved
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import BANKING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.member_claims import DEBTORS, count_claim
from protocol.money import compute_day
from protocol.vm.view import View

ITEMS_MAX: Final = 200
"""Open items of one answer."""
_CLASSES: Final = (Chart.IN_TRANSIT, Chart.UNEXPLAINED_DEBITS, Chart.UNIDENTIFIED_RECEIPTS)


class OpenItemsParams(AssetParams):
    """A currency, and a page or a single item."""

    offset: Offset = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=ITEMS_MAX)] | None = None
    item: Annotated[int, msgspec.Meta(ge=1, lt=1 << 48)] | None = None


class AssignedTo(Params):
    """A target as an officer types it, and its positive amount; without one it gets the rest."""

    to: Annotated[str, msgspec.Meta(max_length=100)]
    amount: MinorUnits | None = None


class AssignmentParams(Params):
    """An item and its targets."""

    item: Annotated[int, msgspec.Meta(ge=1, lt=1 << 48)]
    targets: Annotated[list[AssignedTo], msgspec.Meta(min_length=1, max_length=TARGETS_MAX)]


class OpenItem(Form):
    """Money that waits in class 1030, 1620 or 2180. `request` is an assignment that waits for approval.

    An item that the co-op has moved and no bank has reported yet, such as banked cash, has the sign opposite
    to that of the entry that will clear it.
    """

    item: int
    account: int
    account_class: int = msgspec.field(name="class")
    day: int
    age: int
    amount: str
    is_reported: bool
    party: str
    party_account: str
    text: str
    suggestions: list[SuggestedTarget]
    request: int | None


class OpenClaim(Form):
    """What a member owes in class 1630, and since which day."""

    member: int
    amount: str
    day: int
    age: int


class OpenItems(Form):
    """A page of the open items, oldest first, the claims on members, and the dates moved in 35 days."""

    total: int
    items: list[OpenItem]
    claims: list[OpenClaim]
    moved_dates: MovedDates


class AssignedPart(Form):
    """A positive amount and its target."""

    amount: str
    target: BankTarget


class AssignmentPreview(Form):
    """An assignment. `left` stays open, and a correction takes the money back from `before`."""

    item: int
    asset: int
    day: int
    amount: str
    before: BankTarget | None
    parts: list[AssignedPart]
    left: str
    request: list[CallToSign]


async def get_open_items(call: Call, params: OpenItemsParams) -> OpenItems:
    """List open items with what the statement said of them."""
    index, today = await load_index(call), compute_day(call.now(), call.facts.genesis.utc_offset_seconds)
    with call.view() as view:
        waiting = [one for found in _CLASSES for one in list_open_items(view, params.asset, found)]
        in_transit, requests = defaultdict[int, list[int]](list), map_pending_assignments(view)
        for number, item in waiting:
            in_transit[item.left] += [number] if item.open_class == Chart.IN_TRANSIT else []
        wanted = [one for one in waiting if params.item in (None, one[0])]
        page = sorted(wanted, key=lambda one: (one[1].day, one[0]))[params.offset :]
        notes, debits = PayerNotes(call.service.directory.open_files(view)), AwaitedDebits(view)
        noted = [(number, item, notes.find(item)) for number, item in page[: params.limit or ITEMS_MAX]]
        moved = write_moved(call, view, list_recent(view, params.asset, today))
        claims = [*_walk_claims(view, params.asset, today)]
    listed = []
    for number, item, said in noted:
        await call.work.turn()
        with call.view() as view:
            payers = open_payers(call, view, index, is_bulk=False)
            suggested = suggest(view, item, said, payers, in_transit[-item.left], debits)
            party, party_account, text = (
                "; ".join(dict.fromkeys(filter(None, [getattr(note, field) for note in said])))
                for field in ("party", "party_account", "text")
            )
            if of_employer := explain_open_item(view, number, item):
                party, text = of_employer[0], of_employer[1].render(call.language)
            listed.append(
                OpenItem(
                    *(number, item.account, int(item.open_class), item.day, max(0, today - item.day)),
                    *(str(item.left), bool(item.key), party, party_account, text),
                    [write_suggestion(call, view, item, one) for one in suggested],
                    requests.get(number),
                )
            )
    members = [one.member for item in listed for one in item.suggestions if one.member]
    await log_reading(
        call, "bank_listOpenItems", [*members, *[one.member for one in claims]], is_repeated=True
    )
    return OpenItems(len(waiting), listed, claims, moved)


def _walk_claims(view: View, asset: int, today: int) -> Iterator[OpenClaim]:
    for key, debtor in list(DEBTORS.scan(view, asset)):
        account = DEBTORS.parts(key)[1]
        if owed := count_claim(view, account, asset):
            member = find_member_number(view, account) or 0
            yield OpenClaim(member, str(owed), debtor.since, max(0, today - debtor.since))


async def preview_assignment(call: Call, params: AssignmentParams) -> AssignmentPreview:
    """Return the calls that assign an item."""
    typed = [(one.to, None if one.amount is None else int(one.amount)) for one in params.targets]
    with call.view() as view:
        plan = plan_assignment(view, params.item, typed)
        item = plan.item
        return AssignmentPreview(
            params.item,
            item.asset,
            item.day,
            str(item.left),
            None if item.is_open else write_target(call, view, item.account, item.target, item.amount),
            [
                AssignedPart(str(amount), write_target(call, view, item.account, target, item.amount))
                for target, amount in plan.parts
            ],
            str(plan.left),
            [write_call(call, one) for one in plan.calls],
        )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "bank_listOpenItems",
        OpenItemsParams,
        OpenItems,
        "What waits in classes 1030, 1620, 1630 and 2180, with payers and suggestions.",
        get_open_items,
        ("directory.loading",),
        access=Access(offices=BANKING, log=Log.NEVER),
        param_texts={
            "offset": "of the first item",
            "limit": f"how many items to list; {ITEMS_MAX} when left out",
            "item": "list only the item of this number, if it is open",
        },
    ),
    Method(
        "bank_previewAssignment",
        AssignmentParams,
        AssignmentPreview,
        "The calls that assign or split an open item, or correct where an item went.",
        preview_assignment,
        ("assignment.refused",),
        access=Access(offices=BANKING),
        param_texts={
            "item": "number of the item",
            "targets": "each with `to`, as for coop bank assign, and an `amount` in minor units",
        },
    ),
)
