"""RPC methods of the screen Approvals: an officer's worklist, one item with its test run, and the history."""

from bisect import bisect_left
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Annotated, Any, Final, Literal, TypeVar

import msgspec

from node.backoffice.account_names import name_general
from node.backoffice.controls.moved_dates import preview_program
from node.backoffice.controls.queue import (
    JOURNAL,
    LOAN,
    PAYMENT,
    PROGRAM,
    REQUEST,
    SOURCE_NUMBERS,
    Item,
    encode_spending,
    read_application,
)
from node.backoffice.controls.rehearsal import preview_filing, rehearse
from node.backoffice.controls.trail import Record
from node.backoffice.controls.trail_search import TrailSearch
from node.backoffice.controls.worklist import (
    Task,
    Worklist,
    is_board_program,
    is_resolution,
    list_actions,
    list_approved,
)
from node.backoffice.directory.reading import find_document
from node.backoffice.reminders.reminder import StateAtTime
from node.client.exports.class_names import name_class
from node.client.instructions import list_calls, name_call, unwrap
from node.client.json_values import from_hex, parse_network_address, to_hex
from node.common.i18n.message import Translator
from node.gateway.directory_access import find_description
from node.gateway.dispatch import Method
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.methods.approvals import (
    ApprovalObjection,
    ApprovalStake,
    list_admitted,
    write_stake,
    write_standing,
)
from node.gateway.methods.due import open_findings, open_moment, read_findings
from node.gateway.methods.members import FailureParams, explain_failure
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.moved_dates import MovedDates, write_moved
from node.gateway.next_block import make_block
from node.gateway.pending_items import Findings
from node.gateway.permissions.common import DOCUMENT_READERS
from node.gateway.permissions.office_reads import is_open_to, log_reading
from node.gateway.redaction import Parties
from node.gateway.schemas import Form, read_words
from node.gateway.service import Call
from node.gateway.trail_reading import open_trail
from protocol.chain.receipt import Receipt
from protocol.codec import Value
from protocol.contracts.controls.treasury_items import TreasuryItem
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.directory.entries import Named
from protocol.contracts.directory.records import COOP
from protocol.contracts.lending.overrides import REASONS
from protocol.contracts.members.records import MEMBER, find_by_account
from protocol.contracts.treasury.bookings import get_booking
from protocol.errors import Code
from protocol.params import TX_BYTES_MAX
from protocol.types import Address, Gas, Height, TxId
from protocol.vm.execute import Outcome
from protocol.vm.kinds import HASH
from protocol.vm.view import View

PAGE_ITEMS: Final = 50
PURPOSES_KEPT: Final = 1_000
_BOOKING_CALLS: Final = ("treasury.book", "treasury.book_dated")
_Row = TypeVar("_Row")


class WorklistParams(Params):
    """An officer."""

    officer: AddressParam


class WorklistPageParams(WorklistParams):
    """An officer, one of their three lists, how many of its items to skip, and where the history ends."""

    tab: Literal["mine", "others", "history"] = "mine"
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0
    before: Annotated[int, msgspec.Meta(ge=0, lt=1 << 40)] | None = None


class WorkItemParams(WorklistParams):
    """An officer, and the name of an item."""

    item: Annotated[str, msgspec.Meta(max_length=40)]


class FilingParams(WorklistParams):
    """An officer, and a program with one call that asks for a payment, a journal entry or an approval."""

    program: Annotated[str, msgspec.Meta(max_length=2 * TX_BYTES_MAX + 2)]


class FilingNeeds(Form):
    """What an item would need if it were filed now; the fields are those of `approvals_list`."""

    missing: int
    eligible: list[str]
    wait_days: int
    needs_elected: bool
    is_for_members: bool


class FilingPreview(Form):
    """`needs` is null if the call would fail, or would leave nothing waiting."""

    needs: FilingNeeds | None


class WorkCount(Form):
    """How many items wait for an officer."""

    count: int


class WorkDecision(Form):
    """How an item ended: `done`, `rejected` or `expired`. `by` is null if the chain ended it."""

    outcome: str
    by: str | None
    time: int


class WorkSignature(Form):
    """Who has signed, and when; `time` is 0 if this node no longer has that transaction."""

    address: str
    time: int


class WorkItem(Form):
    """Something that waits for signatures, or has a `decision`.

    `program` holds its calls, and is empty if the reader may not see them. `missing` counts the further
    signatures that it needs from those who are `eligible`. `actions` are what the reader may do: approve,
    reject, decline, withdraw, retry or escalate. `carriedBy` is the request in which its last approval waits,
    or 0. A payment or journal entry has the `purpose` of its voucher, and names for the classes of its
    accounts; `sideNames` are those of its debit and credit. The fields from `request` on are those of
    `approvals_list`.
    """

    item: str
    source: str
    number: int
    maker: str | None
    program: str
    filed: int
    is_resolution: bool
    signed: list[WorkSignature]
    memo: str | None
    purpose: str | None
    account_names: dict[int, str]
    decision: WorkDecision | None = None
    side_names: list[str] = msgspec.field(default_factory=list)
    eligible: list[str] = msgspec.field(default_factory=list)
    missing: int = 0
    stakes: list[ApprovalStake] = msgspec.field(default_factory=list)
    wait_days: int = 0
    ready_at: int = 0
    expires: int = 0
    actions: list[str] = msgspec.field(default_factory=list)
    carried_by: int = 0
    request: int = 0
    against: list[ApprovalObjection] = msgspec.field(default_factory=list)
    needs_elected: bool = False
    is_for_members: bool = False
    needs_retry: bool = False


class WorkPage(Form):
    """A page of a list that has `total` items, and the numbers of items that wait for the reader and for
    others.

    With `before`, the history is counted only as far as the first item after the page. `isComplete` is false
    for the history of a node that began from a snapshot, and so lacks the earlier decisions.
    """

    mine: int
    others: int
    total: int
    items: list[WorkItem]
    is_complete: bool = True


class WorkDocument(Form):
    """A note, which has a text, or an attachment, which has a name."""

    commitment: str
    text: str
    name: str


class WorkDetail(Form):
    """An item with its test run; `found` is null if the reader knows no such item.

    `failure` is the error with which it would end if it had all its signatures now. `carries` are the items
    that it approves, and `admitted` the members whom a registrar has verified since the last
    countersignature.
    """

    found: WorkItem | None
    is_tested: bool = False
    failure: dict[str, Any] | None = None
    carries: list[WorkItem] = msgspec.field(default_factory=list)
    admitted: list[int] = msgspec.field(default_factory=list)
    documents: list[WorkDocument] = msgspec.field(default_factory=list)


async def count_approvals(call: Call, params: WorklistParams) -> WorkCount:
    """Count the items that wait for an officer."""
    reader = parse_network_address(params.officer, call.facts.hrp)
    findings = await read_findings(call)
    with call.view() as view:
        return WorkCount(len(findings.worklist.divide(view, reader)[0]))


async def list_page(call: Call, params: WorklistPageParams) -> WorkPage:
    """List what waits for an officer, what waits for others, or what was decided, newest first."""
    reader, findings = parse_network_address(params.officer, call.facts.hrp), await read_findings(call)
    with call.view() as view:
        mine, others = findings.worklist.divide(view, reader)
    if params.tab == "history":
        total, records = await _read_history(call, findings, reader, params)
        newest = await read_findings(call)  # A long count may outlast the states that are kept.
        items = await _write_in_turns(call, newest, records, partial(_write_record, call))
        return WorkPage(len(mine), len(others), total, items, not call.store.base())
    chosen = mine if params.tab == "mine" else others
    page = chosen[params.skip : params.skip + PAGE_ITEMS]
    items = await _write_in_turns(call, findings, page, partial(_write_task, call, findings, reader))
    return WorkPage(len(mine), len(others), len(chosen), items)


async def _write_in_turns(
    call: Call, findings: Findings, rows: Sequence[_Row], write: Callable[[StateAtTime, _Row], WorkItem]
) -> list[WorkItem]:
    items: list[WorkItem] = []
    for row in rows:
        with open_findings(call, findings) as at:
            items.append(write(at, row))
        await call.work.turn()
    return items


async def _read_history(
    call: Call, findings: Findings, reader: Address, params: WorklistPageParams
) -> tuple[int, list[Record]]:
    """Count the decisions that an officer may see, and return a page of them."""
    total, page = 0, []
    for record in _walk_decided(call, findings, reader, params.before):
        total += record is not None
        if record and params.skip < total <= params.skip + PAGE_ITEMS:
            page.append(record)
        elif total > params.skip + PAGE_ITEMS and params.before is not None:
            break
        await call.work.turn()
    return total, sorted(page, key=lambda one: -one.decision.time if one.decision else 0)


def _walk_decided(
    call: Call, findings: Findings, reader: Address, before: int | None = None
) -> Iterator[Record | None]:
    """Walk an officer's history back from a time, and yield None wherever else the caller may pause."""
    worklist = findings.worklist
    heights, sees_all = range(call.store.base() + 1, worklist.height + 1), reader in worklist.overseers
    if before is not None:
        heights = heights[: bisect_left(heights, before, key=lambda at: call.time_ms_of(Height(at)) // 1_000)]
    with open_findings(call, findings) as at:
        has_one_queue = ControlsRules.after(at.view).one_queue
    for record in open_trail(call, worklist.height).walk_decided(heights.stop, None if sees_all else reader):
        is_shown = False
        if record and record.decision and (record.serves is None or not has_one_queue):
            with call.store.view() as state:
                is_shown = record.involves(reader) or (sees_all and not _is_private(View(state), record))
            is_shown &= before is None or record.decision.time < before
        yield record if is_shown else None


async def get_item(call: Call, params: WorkItemParams) -> WorkDetail:
    """Show an item with its test run, or say who has decided it."""
    reader, findings = parse_network_address(params.officer, call.facts.hrp), await read_findings(call)
    worklist, trail = findings.worklist, open_trail(call, findings.worklist.height)
    with open_findings(call, findings) as at:
        view, tasks = at.view, {one.item.name: one for one in worklist.select(reader)}
        name, record = params.item, trail.find(params.item)
        if record is not None and record.serves and at.signers.rules.one_queue:
            name, record = record.serves, trail.find(record.serves)
        if (task := tasks.get(name)) is None:
            detail, outcome = WorkDetail(_find_decided(call, at, worklist, record, reader)), None
        else:
            outcome, maker = rehearse(at, make_block(call, at), task.item, reader), task.item.maker
            carries = [
                _write_task(call, findings, maker, at, one) for one in _list_carried(worklist, task.item)
            ]
            found = _write_task(call, findings, reader, at, task)
            detail = WorkDetail(found, outcome is not None, carries=carries)
        shown = [one for one in (detail.found, *detail.carries) if one is not None and one.program != "0x"]
        filed = [entry for one in shown for entry in _list_filed(call, view, trail, one)]
        detail.documents = _read_documents(call, filed)
        members = [find_by_account(view, entry.account) for entry in filed]
    if task is not None:
        detail.admitted = list_admitted(call, task.item, reader)
        detail.failure = await _explain(call, task.item, outcome)
    if any(members):
        await log_reading(call, "staff_getApproval", filter(None, members), is_repeated=True)
    return detail


async def preview_item(call: Call, params: FilingParams) -> FilingPreview:
    """Say what an item would need, before its maker signs."""
    maker = parse_network_address(params.officer, call.facts.hrp)
    with open_moment(call) as at:
        found = preview_filing(at, make_block(call, at), maker, from_hex(params.program, "program"))
    return FilingPreview(
        None if found is None else FilingNeeds.of(found, eligible=list(map(call.name, found.eligible)))
    )


async def preview_value_dates(call: Call, params: FilingParams) -> MovedDates:
    """List the dates that a program would move if its requests ran today."""
    officer = parse_network_address(params.officer, call.facts.hrp)
    with open_moment(call) as at:
        moved = preview_program(at, make_block(call, at), officer, from_hex(params.program, "program"))
        return write_moved(call, at.view, moved)


def _list_carried(worklist: Worklist, item: Item) -> list[Task]:
    """List the items whose approval a request holds. Its maker sees them, and so do its approvers."""
    names = list_approved(item.program) if item.source == REQUEST else []
    return [one for one in worklist.select(item.maker) if one.item.name in names] if names else []


def _list_filed(call: Call, view: View, trail: TrailSearch, item: WorkItem) -> list[Named]:
    """List the notes and attachments that an item's calls name, or that were put on file together with it."""
    digests = list(record.documents) if (record := trail.find(item.item)) else []
    digests += _walk_digests(list_calls(from_hex(item.program)))
    if item.source == LOAN:
        digests += [row.reason for _, row in REASONS.scan(view, item.number)]
    maker = None if item.maker is None else parse_network_address(item.maker, call.facts.hrp)
    entries = [find_document(view, digest) for digest in dict.fromkeys(digests)]
    return [entry for entry in entries if entry and _may_read(call, entry, maker)]


def _may_read(call: Call, entry: Named, maker: Address | None) -> bool:
    """A maker shows their own notes to the approvers. Naming another one opens it to no further office."""
    proof = call.caller.proof
    return proof is None or entry.author == maker or is_open_to(call, proof.address, DOCUMENT_READERS)


def _walk_digests(value: Value) -> Iterator[bytes]:
    if isinstance(value, bytes) and HASH.holds(value):
        yield value
    elif isinstance(value, tuple):
        yield from (digest for part in value for digest in _walk_digests(part))


def _read_documents(call: Call, filed: list[Named]) -> list[WorkDocument]:
    return [
        WorkDocument(to_hex(entry.commitment), body.text, body.file_name)
        for entry in dict.fromkeys(filed)
        if (body := find_description(call, entry.commitment))
    ]


async def _explain(call: Call, item: Item, outcome: Outcome | None) -> dict[str, Any] | None:
    if outcome is None or outcome.code == Code.OK:
        return None
    failed, asset = outcome.failed_instruction, next((one.asset for one in item.stakes if one.asset), 1)
    receipt = Receipt(TxId(bytes(32)), call.height, 0, outcome.code, Gas(0), (), (), failed, outcome.reason)
    return await explain_failure(call, FailureParams(to_hex(receipt.encode()), asset))


async def drop_work_parties(call: Call, reader: Address, accounts: set[Address]) -> set[Address]:
    """Return those of some accounts that appear neither in an officer's worklist nor in its history."""
    findings, left = await read_findings(call), set(accounts)
    with open_findings(call, findings) as at:
        parties, items = Parties(call, at.view), [task.item for task in findings.worklist.select(reader)]
        items += [task.item for item in items for task in _list_carried(findings.worklist, item)]
        for item in items:
            left.difference_update(
                item.approvals, item.eligible, dict(item.standing.against), _walk_parties(parties, item)
            )
            left.difference_update(*[parties.of_value(MEMBER, n) for n in list_admitted(call, item, reader)])
    for record in _walk_decided(call, findings, reader):
        if not left:
            break
        if record and record.decision:
            with open_moment(call) as at:
                named = _walk_parties(Parties(call, at.view), _add_filing(at, record))
                left.difference_update(record.signed, record.against, named, [record.decision.by])
        await call.work.turn()
    return left


def _walk_parties(parties: Parties, item: Item | Record) -> Iterator[Address | None]:
    yield item.maker
    yield from (party for stake in item.stakes for party in stake.parties)
    for made in filter(None, map(name_call, list_calls(item.program) if item.program else ())):
        for field in made.method.arguments:
            yield from parties.of_value(field.kind, unwrap(made.arguments[field.name]))


def _is_private(view: View, record: Record) -> bool:
    return record.source == PROGRAM and not is_board_program(view, record.number)


def _find_decided(
    call: Call, at: StateAtTime, worklist: Worklist, record: Record | None, reader: Address
) -> WorkItem | None:
    """Tell any officer who has decided an item, since they may have been asked; but not what it was."""
    view = at.view
    if (
        record is None
        or record.decision is None
        or (_is_private(view, record) and not record.involves(reader))
    ):
        return None
    found = _write_record(call, at, record)
    is_shown = record.involves(reader) or reader in worklist.overseers
    return (
        found
        if is_shown
        else msgspec.structs.replace(
            found,
            program="0x",
            memo=None,
            purpose=None,
            account_names={},
            side_names=[],
            stakes=[],
            against=[],
        )
    )


def _find_purpose(call: Call, view: View, record: Record, program: bytes) -> str | None:
    """Return the description of a voucher. It is read only once, since a voucher may have megabytes."""
    if record.source not in (PAYMENT, JOURNAL) or not program:
        return None
    entry = find_document(view, next(_walk_digests(list_calls(program)), b""))
    if entry is None or entry.account != COOP or call.service.directory.open_files(view) is None:
        return None
    if not _may_read(call, entry, record.maker):
        return None
    purposes = call.service.purposes
    if entry.commitment not in purposes and (body := find_description(call, entry.commitment)):
        purposes[entry.commitment] = body.text or body.topic
        if len(purposes) > PURPOSES_KEPT:
            purposes.popitem(last=False)
    return purposes.get(entry.commitment) or None


def _name_accounts(call: Call, program: bytes) -> dict[int, str]:
    names = {}
    for found in map(name_call, list_calls(program) if program else ()):
        for side in ("debit", "credit") if found is not None and found.name in _BOOKING_CALLS else ():
            match found and unwrap(found.arguments[side]):
                case (int(number), *_):
                    names[number] = name_class(number, Translator(call.language))
    return names


def _name_sides(call: Call, view: View, record: Record) -> list[str]:
    if record.source != JOURNAL:
        return []
    entry, tr = get_booking(view, record.number).entry, Translator(call.language)
    return [
        name_general(view, entry.asset, side.class_, side.sub, tr) for side in (entry.debit, entry.credit)
    ]


def _add_filing(at: StateAtTime, record: Record) -> Record:
    """Add from the state what the trail has not seen, since a borrower or a claimant is no officer."""
    if record.source == LOAN:
        item = read_application(at, record.number)
        return replace(record, maker=item.maker, filed=item.filed, program=item.program, stakes=item.stakes)
    if record.source in (PAYMENT, JOURNAL) and not record.program:
        row = TreasuryItem(SOURCE_NUMBERS[record.source], record.number).read(at.view)
        return replace(record, maker=row.requester, program=encode_spending(at.view, record.number, row))
    return record


def _write_record(call: Call, at: StateAtTime, record: Record) -> WorkItem:
    assert record.decision is not None, "only decided records are shown"
    view, (outcome, by, time) = at.view, record.decision
    record = _add_filing(at, record)
    return WorkItem(
        record.name,
        record.source,
        record.number,
        None if record.maker is None else call.name(record.maker),
        to_hex(record.program),
        record.filed,
        record.is_resolution or (record.source == PROGRAM and is_board_program(view, record.number)),
        [WorkSignature(call.name(signer), signed_at) for signer, signed_at in record.signed.items()],
        read_words(record.memo) or None,
        _find_purpose(call, view, record, record.program),
        _name_accounts(call, record.program),
        WorkDecision(outcome, None if by is None else call.name(by), time),
        side_names=_name_sides(call, view, record),
        stakes=[write_stake(call, stake) for stake in record.stakes],
        against=[ApprovalObjection(call.name(one), reason) for one, reason in record.against.items()],
    )


def _write_task(call: Call, findings: Findings, reader: Address, at: StateAtTime, task: Task) -> WorkItem:
    view, item = at.view, task.item
    if (record := findings.records.get(item.name)) is None:
        record = open_trail(call, findings.worklist.height).find(item.name) or Record(
            item.source, item.number
        )
        findings.records[item.name] = record
    return WorkItem.of(
        item,
        item=item.name,
        maker=call.name(item.maker),
        filed=record.filed or item.filed,
        is_resolution=is_resolution(view, item),
        signed=[WorkSignature(call.name(one), record.signed.get(one, 0)) for one in task.signed],
        memo=read_words(record.memo) or None,
        purpose=_find_purpose(call, view, record, item.program),
        account_names=_name_accounts(call, item.program),
        side_names=_name_sides(call, view, record),
        decision=None,
        eligible=list(map(call.name, item.eligible)),
        stakes=[write_stake(call, stake) for stake in item.stakes],
        actions=list(list_actions(at, task, reader)),
        carried_by=task.carried_by,
        **write_standing(call, item.standing),
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_countApprovals",
        WorklistParams,
        WorkCount,
        "How many items wait for an officer.",
        count_approvals,
        access=Access(offices=(ANY_OFFICE,), names_officer=True, log=Log.NEVER),
    ),
    Method(
        "staff_listApprovals",
        WorklistPageParams,
        WorkPage,
        "What waits for an officer or for others, or what was decided.",
        list_page,
        access=Access(offices=(ANY_OFFICE,), names_officer=True, log=Log.NEVER),
        param_texts={
            "tab": "mine, others or history",
            "skip": "how many items to leave out",
            "before": "the history ends before this time in seconds; without it, all is read and counted",
        },
    ),
    Method(
        "staff_getApproval",
        WorkItemParams,
        WorkDetail,
        "An item of an officer's worklist with its test run, or who has decided it.",
        get_item,
        access=Access(offices=(ANY_OFFICE,), names_officer=True, log=Log.NEVER),
        param_texts={"item": "name of the item, such as 12 or payment-3"},
    ),
    Method(
        "staff_previewApproval",
        FilingParams,
        FilingPreview,
        "Whose approval a payment, a journal entry or a request would need.",
        preview_item,
        access=Access(offices=(ANY_OFFICE,), names_officer=True, log=Log.NEVER),
        param_texts={"program": "one call of treasury.request, treasury.book or controls.request"},
    ),
    Method(
        "staff_previewValueDates",
        FilingParams,
        MovedDates,
        "The value dates that some calls could not honour, if they had all their approvals today.",
        preview_value_dates,
        access=Access(offices=(ANY_OFFICE,), names_officer=True, log=Log.NEVER),
        param_texts={"program": "the calls that the officer is about to sign"},
    ),
)
