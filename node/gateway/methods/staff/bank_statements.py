"""RPC methods that import a statement: upload, preview, the approver's check, and the posting of parts."""

import asyncio
from base64 import b64decode
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from typing import Annotated, Any, Final, Literal

import msgspec

from node.backoffice.bank.approval import check_copy
from node.backoffice.bank.assigned_lines import (
    ASSIGNED,
    assign_lines,
    list_notes,
    list_waiting_members,
    read_filed,
    read_typed,
)
from node.backoffice.bank.batches import Draft, Line, build_batch
from node.backoffice.bank.corrections import plan_corrections
from node.backoffice.bank.downloads import Download, Expected, read_files
from node.backoffice.bank.list_files import ListFiles
from node.backoffice.bank.payer_notes import PayerNotes, draft_notes, name_files
from node.backoffice.bank.progress import (
    PendingStatement,
    find_unfinished,
    list_pending_statements,
    make_next_post,
)
from node.backoffice.controls.moved_dates import preview_rows
from node.backoffice.directory.reading import list_directory_nodes
from node.backoffice.directory.search import SearchIndex
from node.client.json_values import choice_json, from_hex, to_hex
from node.client.statements.model import Options
from node.client.statements.reading import DOWNLOAD_FILES_MAX
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.calls_to_sign import CallToSign, write_call
from node.gateway.directory_access import UNAVAILABLE, has_directory, load_index, open_files
from node.gateway.dispatch import Method, NoParams, Scope
from node.gateway.method_access import Access, Log
from node.gateway.methods.directory import Digest
from node.gateway.methods.directory_uploads import PART_BYTES_MAX, store_draft
from node.gateway.methods.due import make_moment
from node.gateway.methods.param_types import HeightParam, Params
from node.gateway.methods.staff.bank_forms import (
    AccountNumber,
    ColumnNames,
    DayNumber,
    EntryDiscrepancy,
    MinorUnits,
    Offset,
    open_payers,
    write_discrepancy,
)
from node.gateway.methods.staff.bank_lines import LineWriter, StatementLine
from node.gateway.methods.staff.long_reports import REPORT_WAIT_SECONDS, TICKET_TEXT
from node.gateway.moved_dates import MovedDates, write_moved
from node.gateway.next_block import make_block
from node.gateway.permissions import engagements
from node.gateway.permissions.offices import BANKING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.codec import Value
from protocol.contracts.assets.custody import compute_books
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.reading_options import get_reading_options
from protocol.contracts.bank.records import ACCOUNTS, RECONCILIATIONS, AccountKind, LinkedAccount
from protocol.contracts.bank.statements import import_statement
from protocol.contracts.controls.requests import approve, list_needs, summarise_needs
from protocol.contracts.treasury.value_dates import MovedDate
from protocol.types import Address
from protocol.vm.records import replace
from protocol.vm.view import View

LINES_MAX: Final = 500
"""Lines of one answer, and lines that one statement assigns."""


class StatementFileParams(Params):
    """A part of a file."""

    size: Annotated[int, msgspec.Meta(ge=0, lt=1 << 53)]
    data: Annotated[str, msgspec.Meta(max_length=-(-PART_BYTES_MAX // 3) * 4)]
    offset: Offset = 0


class FilesParams(Params, kw_only=True):
    """Uploaded files with the options for reading them."""

    files: Annotated[list[Digest], msgspec.Meta(min_length=1, max_length=DOWNLOAD_FILES_MAX)]
    currency: Annotated[str, msgspec.Meta(max_length=16)] | None = None
    dates: Literal["dmy", "mdy"] | None = None
    columns: ColumnNames | None = None
    closing: MinorUnits | None = None


class _FilesParams(FilesParams, kw_only=True):
    difference: MinorUnits | None = None
    ticket: HeightParam | None = None
    offset: Offset = 0


class LineAssignment(Params):
    """The key of an unmatched entry, and its target as an officer types it."""

    entry: Annotated[str, msgspec.Meta(pattern="^0x[0-9a-f]{32}$")]
    to: Annotated[str, msgspec.Meta(max_length=100)]


class StatementPreviewParams(_FilesParams, kw_only=True):
    """An account, and uploaded files with the options for reading them."""

    account: AccountNumber
    assignments: Annotated[list[LineAssignment], msgspec.Meta(max_length=LINES_MAX)] | None = None
    since: DayNumber | None = None
    until: DayNumber | None = None


class StatementCheckParams(_FilesParams, kw_only=True):
    """A request, and the approver's own files with the options for reading them."""

    request: HeightParam
    since: DayNumber | None = None


class BankAccountParams(Params):
    """A linked account."""

    account: AccountNumber


class StatementGap(Form):
    """By how much the closing balance exceeds the books, and the first day on which they may differ."""

    day: int
    difference: str


class MisdirectedEntry(Form):
    """An entry that a connector has credited to another member than the statement's reference names."""

    item: int
    member: int


class StatementBatch(Form):
    """The batch of some files. `books` includes its entries, and unmatched and assigned lines come first.

    Sign `calls`, and in the same transaction file those of `request`. Both are empty if there is nothing to
    import, or a gap that was not accepted. `waitingMembers` are signers whose own lines will wait for others.
    `movedDates` are the value dates that could not be honoured if the batch were posted today.

    They are also empty while `toCorrect` posted entries disagree with the files. `discrepancies` lists the
    first 500, and `corrections` are the calls to file, which move or withdraw the first 16.
    """

    account: int
    asset: int
    first_day: int | None
    last_day: int
    closing: str
    books: str
    credits: str
    debits: str
    root: str
    new: int
    known: int
    left_out: int
    unmatched: int
    is_needed: bool
    gap: StatementGap | None
    misdirected: list[MisdirectedEntry]
    waiting_members: list[int]
    moved_dates: MovedDates
    line_count: int
    lines: list[StatementLine]
    calls: list[CallToSign]
    request: list[CallToSign]
    warnings: list[str]
    to_correct: int
    discrepancy_count: int
    discrepancies: list[EntryDiscrepancy]
    corrections: list[CallToSign]


class StatementPreview(Form):
    """A batch, or null while it is being built."""

    ticket: int
    preview: StatementBatch | None


class PendingImport(Form):
    """A statement that waits for approval. `missing` counts the signatures that it lacks."""

    request: int
    maker: str
    approvals: list[str]
    missing: int
    filed: int
    rows: int
    credits: str
    debits: str
    last_day: int
    closing: str
    difference: str


class PostingProgress(Form):
    """An approved batch with rows left to post, and whether this node has its list."""

    batch: int
    done: int
    rows: int
    has_list: bool


class LinkedAccountState(Form):
    """A linked account, with the statement that is under way, and its stored `dates` and `columns`."""

    account: int
    name: str
    kind: str
    asset: int
    start_day: int
    books: str
    reconciled_day: int | None
    pending: PendingImport | None
    posting: PostingProgress | None
    dates: str
    columns: str


class NextPart(Form):
    """The call that posts the next part. Give it the largest gas limit."""

    call: CallToSign
    done: int
    rows: int


def _find_officer(call: Call) -> Address | None:
    return None if call.caller.proof is None else call.caller.proof.address


def _open_lists(call: Call) -> ListFiles:
    return ListFiles(call.service.lists or call.service.home / "lists")


def _get_account(view: View, account: int) -> LinkedAccount:
    if (linked := ACCOUNTS.get(view, ACCOUNTS.key(account))) is None:
        raise RpcFailure("bank.no_account", rule="bank.account", limit="-", actual=account)
    return linked


async def put_file(call: Call, params: StatementFileParams) -> str | None:
    """Take a part of a statement file."""
    try:
        part = b64decode(params.data, validate=True)
    except ValueError:
        raise RpcFailure("rpc.bad_params", detail=_("`data` must be base64")) from None
    digest = call.service.statements.add_part(_find_officer(call), params.size, params.offset, part)
    return None if digest is None else to_hex(digest)


@dataclass(slots=True)
class _Built:
    """A batch as it is kept for its further pages, with the calls once they have been made."""

    draft: Draft
    lines: list[tuple[int, Line]]
    index: SearchIndex
    waiting_members: list[int]
    moved: list[MovedDate]
    corrections: list[Value]
    calls: tuple[list[CallToSign], list[CallToSign]] | None = None


def open_download(
    call: Call, params: FilesParams, account: int, since: int | None, *, uses_stored: bool = True
) -> tuple[Hashable, Callable[[], Download]]:
    """Return a name for some uploaded files as they are to be read, and the function that reads them."""
    with call.view() as view:
        terms = _get_account(view, account).terms
        asset, needs_directory = get_asset(view, terms.asset), bool(list_directory_nodes(view))
        stored = get_reading_options(view, account)
    if needs_directory:
        with open_files(call):  # Without it, known payers would be matched differently here.
            pass
    officer, options = (
        _find_officer(call),
        Options(params.currency, params.dates, tuple(params.columns or ())),
    )
    if uses_stored:
        options = options.complete(stored.dates, stored.columns)
    digests = tuple(dict.fromkeys(map(from_hex, params.files)))
    files = [call.service.statements.get(officer, digest) for digest in digests]
    closing = None if params.closing is None else int(params.closing)
    expected = Expected(terms.name, terms.kind, terms.numbers, asset.symbol, asset.decimals)
    name = (officer, account, digests, options, closing, since)
    return name, lambda: read_files(files, options, expected, closing).cover_since(since)


async def _build(
    call: Call,
    params: StatementPreviewParams | StatementCheckParams,
    account: int,
    until: int | None,
    typed: dict[bytes, str],
    pending: PendingStatement | None = None,
) -> tuple[int, _Built | None]:
    """Build a batch with the targets that its maker types, or with those of a statement that waits."""
    index, officer = await load_index(call), _find_officer(call)
    files_name, read_download = open_download(call, params, account, params.since)
    with call.view() as view:
        block = make_block(call, make_moment(call, view))
    signers = [] if pending is None else [pending.request.maker, *pending.request.approvals]

    def build() -> _Built:
        download = read_download()
        with call.store.view() as state:
            view = View(state)
            at, files = make_moment(call, view), call.service.directory.open_files(view)
            payers = open_payers(call, view, index)
            draft = build_batch(view, account, download, payers, at.today, until, PayerNotes(files))
            if pending is None:
                targets = read_typed(view, draft, typed)
            else:
                targets = read_filed(pending.statement, files, _open_lists(call))
            draft = assign_lines(view, draft, targets)
            waiting = list_waiting_members(view, draft, signers if officer is None else [*signers, officer])
            moved = preview_rows(at, block, account, (row for part in draft.parts for row in part.rows))
            corrections = plan_corrections(view, account, draft.to_correct)
        lines = sorted(
            enumerate(draft.lines), key=lambda one: (not one[1].is_unmatched, one[1].match.rule != ASSIGNED)
        )
        return _Built(draft, lines, index, waiting, moved, corrections)

    ticket = call.height if params.ticket is None else min(params.ticket, call.height)
    choices = tuple(typed.items()) if pending is None else pending.number
    name = ("statement", files_name, until, choices, ticket)
    return ticket, await call.service.report_worker.make_report(name, build, REPORT_WAIT_SECONDS)


async def _keep_list(call: Call, draft: Draft) -> None:
    try:
        await asyncio.to_thread(_open_lists(call).save, draft.statement.listing, draft.parts)
    except OSError as failure:
        raise RpcFailure("statement.no_space") from failure


async def preview_statement(call: Call, params: StatementPreviewParams) -> StatementPreview:
    """Build the batch of some files, and keep its list and what it says of unmatched entries."""
    with call.view() as view:
        waiting = [one for one in list_pending_statements(view) if one.account == params.account]
    typed = {from_hex(one.entry): one.to for one in params.assignments or ()}
    ticket, built = await _build(call, params, params.account, params.until, typed)
    if built is None:
        return StatementPreview(ticket, None)
    draft = built.draft
    if not draft.is_needed or draft.to_correct or draft.statement.difference != int(params.difference or 0):
        return StatementPreview(ticket, await _write_page(call, built, params.offset, [], []))
    if waiting:
        raise RpcFailure("statement.pending", request=waiting[0].number)
    if built.calls is None:
        await _keep_list(call, draft)
        notes = draft_notes(list_notes(draft) if has_directory(call) else [])
        calls = (await store_draft(call, notes)).calls if notes.items else []
        files = (
            *name_files(list(dict.fromkeys(map(from_hex, params.files)))),
            *[one.compute_commitment() for one in notes.items],
        )
        request = import_statement.instruction(draft.account, replace(draft.statement, files=files))
        built.calls = (calls, [write_call(call, request)])
    return StatementPreview(ticket, await _write_page(call, built, params.offset, *built.calls))


async def check_statement(call: Call, params: StatementCheckParams) -> StatementPreview:
    """Build the batch of a request again from the approver's files, and return the approval if they agree."""
    with call.view() as view:
        found = [one for one in list_pending_statements(view) if one.number == params.request]
    if not found:
        raise RpcFailure("statement.no_request", request=params.request)
    (pending,) = found
    ticket, built = await _build(call, params, pending.account, pending.statement.last_day, {}, pending)
    if built is None:
        return StatementPreview(ticket, None)
    with call.view() as view:
        asset = get_asset(view, _get_account(view, pending.account).terms.asset)
    if built.draft.to_correct:
        return StatementPreview(ticket, await _write_page(call, built, params.offset, [], []))
    check_copy(pending.statement, built.draft.statement, asset.decimals)
    calls = []
    if pending.statement.difference == int(params.difference or 0):
        if not params.offset:
            await _keep_list(call, built.draft)
        calls = [write_call(call, approve.instruction(pending.number, pending.request.hash))]
    return StatementPreview(ticket, await _write_page(call, built, params.offset, calls, []))


async def _write_page(
    call: Call, built: _Built, offset: int, calls: list[CallToSign], request: list[CallToSign]
) -> StatementBatch:
    """Write a batch in a thread, since each unmatched line is searched for in the member directory."""
    return await asyncio.to_thread(_write_batch, call, built, offset, calls, request)


def _write_batch(
    call: Call, built: _Built, offset: int, calls: list[CallToSign], request: list[CallToSign]
) -> StatementBatch:
    draft, statement = built.draft, built.draft.statement
    with call.view() as view:
        writer = LineWriter(call, view, draft, open_payers(call, view, built.index))
        lines = [writer.write(place, line) for place, line in built.lines[offset : offset + LINES_MAX]]
        asset = _get_account(view, draft.account).terms.asset
        moved = write_moved(call, view, built.moved)
        changed = [
            write_discrepancy(call, view, draft.account, one) for one in draft.discrepancies[:LINES_MAX]
        ]
    return StatementBatch.of(
        statement,
        account=draft.account,
        asset=asset,
        first_day=min((line.piece.day for line in draft.lines), default=None),
        books=statement.closing - statement.difference,
        root=statement.listing.root,
        new=sum(not line.is_part for line in draft.lines),
        known=draft.known,
        left_out=draft.left_out,
        unmatched=sum(line.is_unmatched for line in draft.lines),
        is_needed=draft.is_needed,
        gap=None if draft.gap is None else StatementGap.of(draft.gap),
        misdirected=[MisdirectedEntry.of(one) for one in draft.misdirected],
        waiting_members=built.waiting_members,
        moved_dates=moved,
        line_count=len(draft.lines),
        lines=lines,
        calls=calls,
        request=request,
        warnings=[one.render(call.language) for one in draft.warnings],
        to_correct=len(draft.to_correct),
        discrepancy_count=len(draft.discrepancies),
        discrepancies=changed,
        corrections=[write_call(call, one) for one in built.corrections],
    )


async def list_accounts(call: Call, params: NoParams) -> list[LinkedAccountState]:
    """List the linked accounts."""
    found = []
    with call.view() as view:
        waiting = {one.account: one for one in reversed(list_pending_statements(view))}
        for key, linked in list(ACCOUNTS.scan(view)):
            (number,) = ACCOUNTS.parts(key)
            newest, batch = (
                RECONCILIATIONS.get(view, RECONCILIATIONS.key(number)),
                find_unfinished(view, linked),
            )
            posting, stored = None, get_reading_options(view, number)
            if batch is not None:
                has_list = make_next_post(_open_lists(call), linked.batch, batch) is not None
                posting = PostingProgress(linked.batch, batch.done, batch.listing.rows, has_list)
            state = LinkedAccountState.of(
                linked.terms,
                account=number,
                kind=choice_json(AccountKind, linked.terms.kind),
                books=compute_books(view, linked.holder, linked.terms.asset),
                reconciled_day=None if newest is None else newest.day,
                pending=_write_pending(call, view, waiting[number]) if number in waiting else None,
                posting=posting,
                dates=stored.dates,
                columns=stored.columns,
            )
            found.append(state)
    return found


def _write_pending(call: Call, view: View, pending: PendingStatement) -> PendingImport:
    return PendingImport.of(
        pending.statement,
        request=pending.number,
        maker=call.name(pending.request.maker),
        approvals=list(map(call.name, pending.request.approvals)),
        missing=summarise_needs(list_needs(view, pending.number))[0],
        filed=pending.request.filed,
        rows=pending.statement.listing.rows,
    )


async def get_part(call: Call, params: BankAccountParams) -> NextPart | None:
    """Return the next part of an account's approved statement."""
    with call.view() as view:
        linked = _get_account(view, params.account)
        batch = find_unfinished(view, linked)
    if batch is None:
        return None
    if (post := make_next_post(_open_lists(call), linked.batch, batch)) is None:
        raise RpcFailure("statement.no_list", done=batch.done, rows=batch.listing.rows)
    return NextPart(write_call(call, post), batch.done, batch.listing.rows)


FILE_ERRORS: Final = (
    *UNAVAILABLE,
    *("bank.no_account", "report.busy", "statement.refused", "statement.no_upload", "statement.no_space"),
)
FILE_TEXTS: Final = {
    **TICKET_TEXT,
    "account": "number of the linked account",
    "request": "number of the request in the approvals queue",
    "files": "digests that bank_putFile has returned, of statements or zip archives",
    "currency": "of files that do not state it; by default the account's",
    "dates": "the order of day and month, where the file leaves it open; by default the account's",
    "columns": "what each column of a table holds, as for coop bank read; by default the account's",
    "closing": "the bank's balance after the last entry, for files without a balance",
    "since": "the first day that was downloaded, where the files do not show it",
    "until": "the last day to take; by default yesterday, or the last day of the files",
    "difference": "the accepted difference: the closing balance less the books",
    "offset": "of the first line",
    "assignments": "each with a line's `entry`, and `to` as for coop bank assign, or reverse-entry:ENTRY",
}
METHODS: tuple[Method[Any], ...] = (
    Method(
        "bank_putFile",
        StatementFileParams,
        str | None,
        "Keep a part of a statement file in memory for half an hour; the last part returns its digest.",
        put_file,
        ("rpc.too_large",),
        Scope.SUBMIT,
        {
            "size": "of the whole file, in bytes",
            "offset": "of the part, in bytes",
            "data": "the part, in base64",
        },
        access=Access(offices=BANKING, log=Log.NEVER, auditor=engagements.BANK_FILE),
    ),
    Method(
        "bank_previewStatement",
        StatementPreviewParams,
        StatementPreview,
        "The new entries of uploaded files with their matches, and the calls that file them for approval.",
        preview_statement,
        (
            *FILE_ERRORS,
            "statement.pending",
            "assignment.refused",
            "directory.no_space",
            "directory.upload_quota",
        ),
        Scope.SUBMIT,
        FILE_TEXTS,
        access=Access(offices=BANKING),
    ),
    Method(
        "bank_checkStatement",
        StatementCheckParams,
        StatementPreview,
        "Build a waiting batch again from the approver's own files, and return the call that approves it.",
        check_statement,
        (*FILE_ERRORS, "statement.no_request", "statement.differs"),
        Scope.SUBMIT,
        FILE_TEXTS,
        access=Access(offices=BANKING),
    ),
    Method(
        "bank_listAccounts",
        NoParams,
        list[LinkedAccountState],
        "The linked accounts, each with the statement that waits for approval or is being posted.",
        list_accounts,
        access=Access(offices=BANKING, log=Log.NEVER),
    ),
    Method(
        "bank_getPart",
        BankAccountParams,
        NextPart | None,
        "The call that posts the next part of an approved statement; null when it is finished.",
        get_part,
        ("bank.no_account", "statement.no_list"),
        access=Access(offices=BANKING, log=Log.NEVER),
        param_texts=FILE_TEXTS,
    ),
)
