"""RPC methods of the screen Approvals: an officer's worklist, one item with its test run, and the history."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Annotated, Any, Final, Literal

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
    is_overseer,
    read_application,
)
from node.backoffice.controls.rehearsal import preview_filing, rehearse
from node.backoffice.controls.trail import Record, Trail
from node.backoffice.controls.worklist import Task, is_board_program, is_resolution, list_approved, list_tasks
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
from node.gateway.methods.due import open_moment
from node.gateway.methods.members import FailureParams, explain_failure
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.moved_dates import MovedDates, write_moved
from node.gateway.next_block import make_block
from node.gateway.permissions.common import DOCUMENT_READERS
from node.gateway.permissions.office_reads import is_open_to, log_reading
from node.gateway.permissions.offices import MANAGER
from node.gateway.redaction import Parties
from node.gateway.schemas import Form, read_words
from node.gateway.service import Call
from node.gateway.trail_reading import read_trail
from protocol.chain.receipt import Receipt
from protocol.codec import Value
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.treasury_items import TreasuryItem
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.directory.entries import Named
from protocol.contracts.directory.records import COOP
from protocol.contracts.lending.overrides import REASONS
from protocol.contracts.members.records import MEMBER, find_by_account
from protocol.contracts.treasury.bookings import get_booking
from protocol.errors import Code
from protocol.params import TX_BYTES_MAX
from protocol.types import Address, Gas, TxId
from protocol.vm.execute import Outcome
from protocol.vm.kinds import HASH
from protocol.vm.view import View

PAGE_ITEMS: Final = 50
_BOOKING_CALLS: Final = ("treasury.book", "treasury.book_dated")


class WorklistParams(Params):
    """An officer."""

    officer: AddressParam


class WorklistPageParams(WorklistParams):
    """An officer, one of their three lists, and how many of its items to skip."""

    tab: Literal["mine", "others", "history"] = "mine"
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0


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
    """

    mine: int
    others: int
    total: int
    items: list[WorkItem]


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
    with open_moment(call) as at:
        return WorkCount(sum(task.is_mine for task in list_worklist(call, at, reader)))


async def list_page(call: Call, params: WorklistPageParams) -> WorkPage:
    """List what waits for an officer, what waits for others, or what was decided, newest first."""
    reader, trail = parse_network_address(params.officer, call.facts.hrp), await read_trail(call)
    page = slice(params.skip, params.skip + PAGE_ITEMS)
    with open_moment(call) as at:
        tasks = list_worklist(call, at, reader)
        mine, others = [one for one in tasks if one.is_mine], [one for one in tasks if not one.is_mine]
        if params.tab == "history":
            decided = _list_decided(at.view, trail, reader)
            total, items = len(decided), [_write_record(call, at, *one) for one in decided[page]]
        else:
            chosen = mine if params.tab == "mine" else others
            total, items = len(chosen), [_write_task(call, at.view, trail, one) for one in chosen[page]]
    return WorkPage(len(mine), len(others), total, items)


async def get_item(call: Call, params: WorkItemParams) -> WorkDetail:
    """Show an item with its test run, or say who has decided it."""
    reader, trail = parse_network_address(params.officer, call.facts.hrp), await read_trail(call)
    with open_moment(call) as at:
        view, tasks = at.view, {one.item.name: one for one in list_worklist(call, at, reader)}
        name, asked = params.item, trail.records.get(params.item)
        if asked is not None and asked.serves and at.signers.rules.one_queue:
            name = asked.serves
        if (task := tasks.get(name)) is None:
            detail, outcome = WorkDetail(_find_decided(call, at, trail, name, reader)), None
        else:
            outcome = rehearse(at, make_block(call, at), task.item, reader)
            carries = [_write_task(call, view, trail, one) for one in _list_carried(call, at, task.item)]
            detail = WorkDetail(_write_task(call, view, trail, task), outcome is not None, carries=carries)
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


def _list_carried(call: Call, at: StateAtTime, item: Item) -> list[Task]:
    """List the items whose approval a request holds. Its maker sees them, and so do its approvers."""
    names = list_approved(item.program) if item.source == REQUEST else []
    return [one for one in list_worklist(call, at, item.maker) if one.item.name in names] if names else []


def _list_filed(call: Call, view: View, trail: Trail, item: WorkItem) -> list[Named]:
    """List the notes and attachments that an item's calls name, or that were put on file together with it."""
    digests = list(trail.records[item.item].documents) if item.item in trail.records else []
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


def list_worklist(call: Call, at: StateAtTime, reader: Address) -> list[Task]:
    """List what waits, as an officer sees it."""
    return list_tasks(at, call.service.waiting.list_applications(at.view), reader, _sees_all(at.view, reader))


async def list_work_parties(call: Call, reader: Address) -> set[Address]:
    """List everybody who appears in an officer's worklist or its history."""
    trail, found = await read_trail(call), set[Address | None]()
    with open_moment(call) as at:
        parties, items = Parties(call, at.view), [task.item for task in list_worklist(call, at, reader)]
        items += [task.item for item in items for task in _list_carried(call, at, item)]
        for item in items:
            found.update(
                item.approvals, item.eligible, dict(item.standing.against), _walk_parties(parties, item)
            )
            found.update(*[parties.of_value(MEMBER, one) for one in list_admitted(call, item, reader)])
        for _, record in _list_decided(at.view, trail, reader):
            found.update(record.signed, record.against, _walk_parties(parties, _add_filing(at, record)))
            found.add(record.decision.by if record.decision else None)
    return set(filter(None, found))


def _walk_parties(parties: Parties, item: Item | Record) -> Iterator[Address | None]:
    yield item.maker
    yield from (party for stake in item.stakes for party in stake.parties)
    for made in filter(None, map(name_call, list_calls(item.program) if item.program else ())):
        for field in made.method.arguments:
            yield from parties.of_value(field.kind, unwrap(made.arguments[field.name]))


def _sees_all(view: View, reader: Address) -> bool:
    officers = Officers(view)
    return is_overseer(officers, reader) or reader in officers.list_holders(MANAGER)


def _is_private(view: View, record: Record) -> bool:
    return record.source == PROGRAM and not is_board_program(view, record.number)


def _list_decided(view: View, trail: Trail, reader: Address) -> list[tuple[str, Record]]:
    sees_all, has_one_queue = _sees_all(view, reader), ControlsRules.after(view).one_queue
    decided = [
        (record.decision.time, name, record)
        for name, record in trail.records.items()
        if record.serves is None or not has_one_queue
        if record.decision and (record.involves(reader) or (sees_all and not _is_private(view, record)))
    ]
    return [(name, record) for _, name, record in sorted(decided, key=lambda one: one[0])[::-1]]


def _find_decided(call: Call, at: StateAtTime, trail: Trail, name: str, reader: Address) -> WorkItem | None:
    """Tell any officer who has decided an item, since they may have been asked; but not what it was."""
    view, record = at.view, trail.records.get(name)
    if (
        record is None
        or record.decision is None
        or (_is_private(view, record) and not record.involves(reader))
    ):
        return None
    found = _write_record(call, at, name, record)
    is_shown = record.involves(reader) or _sees_all(view, reader)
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
    if record.purpose is None and (body := find_description(call, entry.commitment)):
        record.purpose = body.text or body.topic
    return record.purpose or None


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


def _write_record(call: Call, at: StateAtTime, name: str, record: Record) -> WorkItem:
    assert record.decision is not None, "only decided records are shown"
    view, (outcome, by, time) = at.view, record.decision
    record = _add_filing(at, record)
    return WorkItem(
        name,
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


def _write_task(call: Call, view: View, trail: Trail, task: Task) -> WorkItem:
    item = task.item
    record = trail.records.get(item.name) or Record(item.source, item.number)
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
        actions=list(task.actions),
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
        param_texts={"tab": "mine, others or history", "skip": "how many items to leave out"},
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
