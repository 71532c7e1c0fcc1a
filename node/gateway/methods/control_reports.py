"""RPC methods for the reports of internal control: the powers of each office, and a month's exceptions."""

from bisect import bisect_left
from collections.abc import Iterator
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.controls import exceptions, loss_texts, power_texts
from node.backoffice.controls.losses import add_up
from node.backoffice.controls.powers import read_powers
from node.client.json_values import to_hex
from node.common.amounts import format_amount
from node.common.i18n.message import Translator
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, Log
from node.gateway.methods.param_types import Number, Params
from node.gateway.permissions.common import MEMBERS_AND_OFFICERS
from node.gateway.permissions.offices import SUPERVISORS
from node.gateway.redaction import Parties, list_legs
from node.gateway.schemas import EventForm, Form, event_form
from node.gateway.service import Call
from protocol import codec
from protocol.addresses import format_tx_id
from protocol.chain.receipt import Event, Receipt, decode_receipt
from protocol.chain.transaction import decode_signed
from protocol.contracts.acts import ANY
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.controls.officers import Officers
from protocol.contracts.members.records import find_by_account
from protocol.contracts.treasury import bookings
from protocol.contracts.treasury.records import YEAR_MAX
from protocol.money import compute_midnight, days_from_date
from protocol.params import JOB_INDEX_FIRST
from protocol.types import Address, Height
from protocol.vm.view import View

EXCEPTIONS_MAX: Final = 2_000
"""Items in one answer."""


class PowersParams(Params):
    """The currency of the amounts."""

    asset: Number = 1


class MonthParams(Params):
    """A month of the co-op's calendar, and how many items to skip."""

    year: Annotated[int, msgspec.Meta(ge=1970, le=YEAR_MAX)]
    month: Annotated[int, msgspec.Meta(ge=1, le=12)]
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0


class OfficePowers(Form):
    """A row of the table, in the caller's language; `methods` are those that one holder can call alone."""

    role: str
    holders: int
    office: str
    alone: str
    loss: str
    methods: list[str]


class WaivedForm(Form):
    """A control that is not in force, and how to restore it."""

    kind: str
    control: str
    remedy: str


class LossForm(Form):
    """What a group can take. `amount` adds up the parts of `loss` that have a figure; null: no limit."""

    group: str
    who: str
    loss: str
    amount: str | None


class LossTable(Form):
    """The largest losses, in the caller's language."""

    title: str
    rows: list[LossForm]
    note: str


class PowersForm(Form):
    """What each office can do alone. `note` says what the chain cannot see, or that it lacks `controls`."""

    is_running: bool
    title: str
    heads: list[str]
    offices: list[OfficePowers]
    waived: list[WaivedForm]
    note: str
    losses: LossTable


class ExceptionItem(Form):
    """An event for the supervisors, with the numbers of the `members` whom it names.

    `signers` is empty for a job. `program` has the call of a journal entry.
    """

    heading: str
    time: int
    ref: str
    signers: list[str]
    members: list[int]
    event: EventForm
    program: str | None


class ExceptionPage(Form):
    """Exceptions, oldest first; ask again with `next` as `skip`.

    `isComplete` is false if this node began from a snapshot and lacks the first blocks of the month.
    """

    items: list[ExceptionItem]
    next: int | None
    is_complete: bool


async def get_powers(call: Call, params: PowersParams) -> PowersForm:
    """Return the table of what each office can do alone, the largest losses, and the waived controls."""
    tr = Translator(call.language)
    with call.view() as view:
        powers, asset = read_powers(view, params.asset), ASSETS.get(view, ASSETS.key(params.asset))
    decimals, symbol = (0, "") if asset is None else (asset.decimals, asset.symbol)
    note = power_texts.NOT_RUNNING if powers is None else power_texts.UNSEEN
    form = PowersForm(
        powers is not None,
        tr(power_texts.TITLE),
        [tr(head) for head in power_texts.HEADS],
        [],
        [],
        tr(note),
        LossTable(tr(loss_texts.TITLE), [], tr(loss_texts.NOTE)),
    )
    for office in powers.offices if powers else ():
        name, alone, loss = power_texts.describe_office(office, lambda n: format_amount(n, decimals, symbol))
        methods = [power.method for power in office.powers]
        form.offices.append(OfficePowers(office.role, office.holders, tr(name), tr(alone), tr(loss), methods))
    for row in (powers.losses or ()) if powers else ():
        who, loss = loss_texts.describe_loss(row, lambda n: format_amount(n, decimals, symbol))
        total = add_up(row.stakes)
        form.losses.rows.append(LossForm(row.group, tr(who), tr(loss), None if total == ANY else str(total)))
    for waiver in powers.waivers if powers else ():
        control, remedy = power_texts.describe_waiver(waiver)
        form.waived.append(WaivedForm(waiver.kind, tr(control), tr(remedy)))
    return form


async def list_exceptions(call: Call, params: MonthParams) -> ExceptionPage:
    """List a month's exceptions.

    Cost: the receipts of all blocks since the month began, since later ones show who has left office since.
    """
    offset, base = call.facts.genesis.utc_offset_seconds, call.store.base()
    begins, ends = (
        compute_midnight(days_from_date(params.year + month // 12, month % 12 + 1, 1), offset)
        for month in (params.month - 1, params.month)
    )
    heights = range(base + 1, call.height + 1)
    first = bisect_left(heights, begins * 1_000, key=lambda height: call.time_ms_of(Height(height)))
    with call.view() as view:
        present = Officers(view)
        officers = {*present.roles, *present.founders}
    blocks: list[list[ExceptionItem]] = []
    for height in reversed(heights[first:]):
        receipts = list(map(decode_receipt, (*call.store.run_receipts(height), *call.store.receipts(height))))
        events = [event for receipt in receipts for event in receipt.events]
        officers.update(*map(exceptions.list_former_officers, events))
        if events and (time := call.time_ms_of(Height(height)) // 1_000) < ends:
            with call.view() as view:
                blocks.append([one for r in receipts for one in _list_items(call, view, r, time, officers)])
        await call.work.turn()
    items, end = [one for block in reversed(blocks) for one in block], params.skip + EXCEPTIONS_MAX
    return ExceptionPage(items[params.skip : end], end if len(items) > end else None, not base or first > 0)


def _list_items(
    call: Call, view: View, receipt: Receipt, time: int, officers: set[Address]
) -> Iterator[ExceptionItem]:
    """List the exceptions of a receipt. What jobs post to officers, such as interest, is left out."""
    is_job, parties = receipt.index >= JOB_INDEX_FIRST, Parties(call, view)

    def list_named(event: Event) -> set[Address]:
        named = parties.of_event(event)
        if exceptions.is_list(event):  # The report names the officers among the payees, and no others.
            legs = list_legs(call.store, receipt.height, receipt.index)
            named.update(*[officers & parties.of_leg(leg) for leg in legs])
        return named

    for event in receipt.events:
        heading = exceptions.classify(event)
        if heading is None and not is_job and officers & exceptions.list_customers(event, list_named):
            heading = exceptions.OWN_ACCOUNTS
        if heading is not None:
            found = None if is_job else call.store.transaction(receipt.tx_id)
            actors = () if found is None else decode_signed(found[2], call.facts.genesis_hash).tx.actors
            ref, signers = format_tx_id(receipt.tx_id), list(map(call.name, actors))
            members = sorted(filter(None, [find_by_account(view, one) for one in list_named(event)]))
            form, entry = event_form(event, call.facts), _find_entry(view, event)
            yield ExceptionItem(heading, time, ref, signers, members, form, entry)


def _find_entry(view: View, event: Event) -> str | None:
    for posted in bookings.BookingTurned.find_all([event]):
        if row := bookings.BOOKINGS.get(view, bookings.BOOKINGS.key(posted.booking)):
            return to_hex(codec.encode(((), (bookings.book.instruction(row.entry),))))
    return None


METHODS: tuple[Method[Any], ...] = (
    Method(
        "controls_getPowers",
        PowersParams,
        PowersForm,
        "What each office can do alone, the largest losses, and the waived controls.",
        get_powers,
        access=MEMBERS_AND_OFFICERS,
    ),
    Method(
        "controls_listExceptions",
        MonthParams,
        ExceptionPage,
        "The exceptions of a month, for supervisors.",
        list_exceptions,
        access=Access(offices=(SUPERVISORS,), log=Log.NEVER, if_books_public=True),
        param_texts={"year": "calendar year", "month": "1 to 12", "skip": "how many items to leave out"},
    ),
)
