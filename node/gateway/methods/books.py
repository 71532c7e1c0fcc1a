"""RPC methods for account statements, with one state proof for all rows, and for exports.

A statement is the rows of one account as they are hashed (D22); whoever has the account's proven record
checks them without trusting this node (`node/common/journal/postings.py`).
"""

import datetime
from bisect import bisect_left
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import Annotated, Any, Final

import msgspec

from node.client.exports.descriptions import describe, describe_memo
from node.client.exports.formats import FORMS
from node.client.exports.remarks import add_remarks, add_value_days, shorten_receipt
from node.client.json_values import parse_network_address, to_hex
from node.common.i18n.message import Translator, _
from node.common.journal.model import AccountExport, Asset, Days, ExportContext, format_ref
from node.common.journal.postings import AccountRecord, Posting, decode_posting, format_day, read_record
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.labels import label_posting
from node.gateway.method_access import Access
from node.gateway.methods.chain import find_header
from node.gateway.methods.epochs import seal_form
from node.gateway.methods.param_types import AddressParam, At, Limit, Params
from node.gateway.permissions import engagements, owners
from node.gateway.permissions.callers import find_viewer
from node.gateway.permissions.offices import STAFF
from node.gateway.redaction import find_own_part
from node.gateway.schemas import Form, SealForm
from node.gateway.service import Call
from node.gateway.state_proofs import check_form, fetch_proof, would_expose_others
from node.store.journal import find_first_whole_day, read_receipt
from protocol.chain.receipt import decode_receipt
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.ledger.accounts import ACCOUNT, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.merkle.proof import StateProof
from protocol.vm.view import View

EXPORT_ROWS_MAX: Final = 2_000
"""Rows that one answer holds; `coopd export` has no limit."""
ROWS_A_TURN: Final = 100
"""Rows that are read with their receipts before other callers get their turn."""
SEQUENCE_MAX: Final = (1 << 48) - 1

_U16 = Annotated[int, msgspec.Meta(ge=0, le=(1 << 16) - 1)]
_U32 = Annotated[int, msgspec.Meta(ge=0, le=(1 << 32) - 1)]
Day = Annotated[str, msgspec.Meta(pattern="^[0-9]{4}-[0-9]{2}-[0-9]{2}$", description="such as 2026-07-31")]


class AccountParams(Params, kw_only=True):
    """An account of the ledger and a stretch of days of the co-op's calendar, both ends included."""

    address: AddressParam
    account_class: _U16 = Chart.FREE_BALANCE
    asset: _U32 = 1
    sub: _U32 = 0
    from_day: Day | None = None
    to_day: Day | None = None


class StatementParams(AccountParams, kw_only=True):
    """Which rows: from a sequence on, at most so many; and whether to prove the account's record."""

    first: Annotated[int, msgspec.Meta(ge=1, le=SEQUENCE_MAX)] = 1
    limit: Limit = 30
    prove: bool = False
    at: At = None


class ExportParams(AccountParams, kw_only=True):
    """A form: csv, camt053, beancount or ofx."""

    format: str
    at: At = None


class RowForm(Form):
    """A posting with the balance after it; `raw` is the row as the account's hash covers it.

    `memo` is `memoRaw` as text. They and `isReversal` are read from a receipt, which alone proves them;
    `receipt` is its id, nil for a row without either. `label` is the description with details that this node
    has looked up. A row that counts from before its `date` has a `valueDay`, which is the node's word.
    """

    sequence: int
    date: str
    time: int
    height: int
    index: int
    contra: str
    side: str
    amount: str
    balance: str
    code: int
    reference: str
    raw: str
    description: str
    memo: str
    memo_raw: str
    is_reversal: bool
    receipt: str | None
    label: str = ""
    value_day: int | None = None


class RecordProof(Form):
    """The account's record at the newest height, with everything that proves it to one who knows genesis."""

    height: int
    key: str
    value: str | None
    page: str
    siblings: list[str]
    header: str | None
    certificate: str | None
    seals: list[SealForm]
    form: str


class StatementForm(Form):
    """Rows in order; `next` is the sequence to go on with, nil at the end.

    `firstRow` to `lastRow` are the sequences that this node has of the days. `proof` is of the account's
    record, `assetProof` of the record with `currency` and `decimals`.
    """

    height: int
    account: str
    currency: str
    decimals: int
    rows_total: int
    opening: str
    closing: str
    rows: list[RowForm]
    next: int | None
    first_row: int
    last_row: int
    proof: RecordProof | None = None
    asset_proof: RecordProof | None = None


class ExportForm(Form):
    """A document."""

    height: int
    format: str
    rows: int
    text: str


async def get_statement(call: Call, params: StatementParams) -> StatementForm:
    """Return postings of an account with their running balance."""
    account, record, place = _open_account(call, params)
    days = _read_days(params)
    low, high, oldest = _find_stretch(call, account, record.sequence, days, place)
    first = max(low, params.first)
    rows = _load(call, account, first, min(high, first + params.limit - 1))
    following = rows[-1][0].sequence + 1 if rows else high + 1
    opening = _balance_before(call, account, record, first)
    asset = place.asset(params.asset)
    return StatementForm(
        place.height,
        place.account(account),
        asset.symbol,
        asset.decimals,
        record.sequence,
        str(opening),
        str(rows[-1][0].balance if rows else opening),
        [
            _row_form(posting, raw, place, label_posting(call, posting, place))
            for posting, (_, raw) in zip(_filter_provable(call, _add_remarks(call, rows)), rows, strict=True)
        ],
        following if following <= high else None,
        max(low, oldest),
        high,
        await prove_record(call, ACCOUNT.prefix + account) if params.prove else None,
        await prove_record(call, ASSETS.key(params.asset)) if params.prove else None,
    )


async def export(call: Call, params: ExportParams) -> ExportForm:
    """Write the postings of an account in a form that other programs read."""
    write = FORMS.get(params.format)
    if write is None:
        raise RpcFailure(
            "rpc.bad_params",
            detail=_("one of {names} - at `$.format`", names=", ".join(FORMS)),
        )
    account, record, place = _open_account(call, params)
    days = _read_days(params)
    if days.first is not None and days.last is not None and days.first > days.last:
        raise RpcFailure(
            "rpc.bad_params",
            detail=_("a day on or after `fromDay` - at `$.toDay`"),
        )
    low, high, __ = _find_stretch(call, account, record.sequence, days, place)
    if high - low >= EXPORT_ROWS_MAX:
        raise RpcFailure("rpc.too_large", asked=high - low + 1, unit="rows", limit=EXPORT_ROWS_MAX)
    opening = _balance_before(call, account, record, low)
    postings = await load_postings(call, account, low, high)
    text = write(AccountExport(account, opening, postings, days), place)
    return ExportForm(place.height, params.format, len(postings), text)


async def load_period(call: Call, params: StatementParams) -> tuple[AccountExport, ExportContext]:
    """Load all postings of an account in some days, with its opening balance."""
    account, record, place = _open_account(call, params)
    days = _read_days(params)
    low, high, __ = _find_stretch(call, account, record.sequence, days, place)
    opening = _balance_before(call, account, record, low)
    return AccountExport(account, opening, await load_postings(call, account, low, high), days), place


async def load_postings(call: Call, account: bytes, first: int, last: int) -> list[Posting]:
    """Load the postings from one sequence to another with their memos, in turns."""
    postings = []
    for begin in range(first, last + 1, ROWS_A_TURN):
        postings += _add_remarks(call, _load(call, account, begin, min(last, begin + ROWS_A_TURN - 1)))
        await call.work.turn()
    return postings


def _open_account(
    call: Call, params: StatementParams | ExportParams
) -> tuple[bytes, AccountRecord, ExportContext]:
    """Return the key and the record of an account, and where it is looked at from."""
    owner = parse_network_address(params.address, call.facts.hrp)
    account = account_key(owner, params.account_class, params.asset, params.sub)
    genesis, height = call.facts.genesis, call.state_height_of(params.at)
    with call.state(height) as state:
        record = read_record(account, state.get(ACCOUNT.prefix + account))
        row = ASSETS.get(View(state), ASSETS.key(params.asset))
    assets = {} if row is None else {params.asset: Asset(row.symbol, row.decimals)}
    time = call.time_ms_of(height) // 1_000
    place = ExportContext(
        genesis.name,
        call.facts.hrp,
        genesis.utc_offset_seconds,
        assets,
        height,
        time,
        call.facts.genesis_hash,
        Translator(call.language),
    )
    return account, record, place


def _find_stretch(
    call: Call, account: bytes, count: int, days: Days, place: ExportContext
) -> tuple[int, int, int]:
    """Return the first and the last sequence that can lie in some days, and the oldest that this node has."""

    def time_of(sequence: int) -> int:
        rows = _load(call, account, sequence, sequence)
        return rows[0][0].time if rows else -1  # below a snapshot: before everything that is kept

    def count_before(time: int) -> int:
        return bisect_left(range(1, count + 1), max(time, 0), key=time_of)

    whole_from = find_first_whole_day(call.store)
    low, oldest = 1, 1 + count_before(0) if whole_from else 1
    if days.first is not None and format_day(days.first) >= whole_from:
        low += count_before(place.begin_of(days.first))
    return low, count if days.last is None else count_before(place.begin_of(days.last + 1)), oldest


def _read_days(params: AccountParams) -> Days:
    return Days.between(*[parse_day(text) if text else None for text in (params.from_day, params.to_day)])


def parse_day(text: str) -> datetime.date:
    """Read a day of a param.

    Raises:
        RpcFailure: rpc.bad_params.
    """
    with suppress(ValueError):
        if (date := datetime.date.fromisoformat(text)).year >= 1970:
            return date
    raise RpcFailure(
        "rpc.bad_params",
        detail=_("{text} is not a valid date", text=text),
    )


def _add_remarks(call: Call, rows: list[tuple[Posting, bytes]]) -> list[Posting]:
    """Return postings with memos and value dates; a page may begin amid the payments of one transaction."""
    if not rows:
        return []
    first, postings = rows[0][0], [posting for posting, _ in rows]
    step = 1
    while (postings[0].height, postings[0].index) == (first.height, first.index) and (
        earlier := _load(call, first.account, max(1, postings[0].sequence - step), postings[0].sequence - 1)
    ):
        postings[:0] = [posting for posting, _ in earlier]
        step *= 2
    postings = [posting for posting in postings if posting.height >= first.height]
    with call.store.peek() as peek:
        postings = list(add_remarks(postings, lambda *place: shorten_receipt(read_receipt(peek, *place))))
    with call.view() as view:
        return add_value_days(postings[-len(rows) :], view)


def _filter_provable(call: Call, postings: list[Posting]) -> Iterator[Posting]:
    """Name no receipt that the caller would not get whole."""
    viewer = find_viewer(call) if any(posting.receipt_id for posting in postings) else None

    @cache
    def is_whole(receipt_id: bytes) -> bool:
        found = call.store.receipt(receipt_id)
        return found is None or find_own_part(call, viewer, decode_receipt(found[2])) is None

    for one in postings:
        yield (
            replace(one, receipt_id=b"")
            if viewer and one.receipt_id and not is_whole(one.receipt_id)
            else one
        )


def _load(call: Call, account: bytes, first: int, last: int) -> list[tuple[Posting, bytes]]:
    if last < first:
        return []
    found = call.store.journal(account, last + 1, last - first + 1)
    return [
        (decode_posting(account, row.sequence, row.row), row.row)
        for row in reversed(found)
        if row.sequence >= first
    ]


def _balance_before(call: Call, account: bytes, record: AccountRecord, sequence: int) -> int:
    """Return the balance before a row, told from that row: the one before may lie below a snapshot.

    Raises:
        RpcFailure: chain.pruned: the row itself does.
    """
    if sequence > record.sequence:
        return record.balance
    rows = _load(call, account, sequence, sequence)
    if not rows:
        day = find_first_whole_day(call.store)
        raise RpcFailure("chain.pruned", asked=0, oldest=call.store.base() + 1, completeFrom=day)
    return rows[0][0].balance - rows[0][0].signed


def _row_form(posting: Posting, raw: bytes, place: ExportContext, label: str) -> RowForm:
    return RowForm(
        posting.sequence,
        place.day(posting.time),
        posting.time,
        posting.height,
        posting.index,
        place.account(posting.contra),
        "credit" if posting.is_credit else "debit",
        str(posting.amount),
        str(posting.balance),
        posting.code,
        format_ref(posting.ref),
        to_hex(raw),
        describe(posting, place),
        describe_memo(posting, place),
        to_hex(posting.memo),
        posting.is_reversal,
        to_hex(posting.receipt_id) if posting.receipt_id else None,
        label,
        posting.value_day,
    )


async def prove_record(call: Call, key: bytes, *, is_key_fixed: bool = False) -> RecordProof:
    """Prove a record of the state at the newest height, or that there is none.

    Args:
        is_key_fixed: the caller cannot vary the key. Otherwise, a record that does not exist comes without
            page and siblings where those would expose other records.
    """
    proved = await fetch_proof(call, key)
    is_withheld = proved.value is None and not is_key_fixed and would_expose_others(call)
    proof = StateProof(b"", ()) if is_withheld else proved.proof
    if not proved.height:
        raise RpcFailure("chain.height_unavailable", asked=1, height=0)
    header = find_header(call, proved.height)
    with call.sound() as chain:
        certificate = chain.certificate(header)[0]
        seals = [seal_form(chain.seal(number)) for number in range(1, header.epoch + 1)]
    return RecordProof(
        proved.height,
        to_hex(key),
        None if proved.value is None else to_hex(proved.value),
        to_hex(proof.page),
        [to_hex(level) for level in proof.siblings],
        to_hex(header.encode()),
        to_hex(certificate.encode()),
        seals,
        check_form(call, proof),
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "member_getStatement",
        StatementParams,
        StatementForm,
        "Postings of an account with their running balance; one proof proves all of them.",
        get_statement,
        ("chain.height_unavailable", "chain.pruned"),
        access=Access(
            owner=owners.ADDRESS, offices=STAFF, auditor=engagements.STATEMENT, if_books_public=True
        ),
    ),
    Method(
        "audit_export",
        ExportParams,
        ExportForm,
        "Postings of an account as CSV, camt.053, beancount or OFX.",
        export,
        ("rpc.too_large", "chain.pruned"),
        access=Access(owner=owners.ADDRESS, offices=STAFF, auditor=engagements.EXPORT, if_books_public=True),
    ),
)
