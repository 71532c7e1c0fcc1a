"""The tab Pay-outs of the screen Bank, and `coop bank payout`: what waits, and the file for the bank."""

from typing import Any, cast

from node.backoffice.controls.queue import Item
from node.backoffice.payouts.orders import Payer
from node.backoffice.payouts.pain001 import Version
from node.backoffice.payouts.work import AccountWork, Line, OpenBatch, list_work, name_kind
from node.backoffice.payouts.writing import FileChoice, Format, Ledger, write_batch
from node.gateway.directory_access import UNAVAILABLE, open_files
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import Access, Log
from node.gateway.methods.param_types import Number, Params
from node.gateway.methods.payouts import PayoutSummary, Typed, refusing, write_payout
from node.gateway.permissions.offices import BANKING, BOARD, BOOKKEEPER, MANAGER, TREASURER
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol import codec
from protocol.contracts.bank.payout_records import (
    BATCH_PAYOUTS_MAX,
    BULK_PAYOUTS_MAX,
    BULK_SPAN_MAX,
    PAYOUT_COUNTER,
    PayoutBatchState,
)
from protocol.contracts.bank.references import format_reference
from protocol.contracts.bank.rules import BankRules
from protocol.vm.contract import Versions


class PinnedVersion(Form):
    """The version of a contract under which a request was filed, which is part of the request's hash."""

    contract: int
    version: int


class PayoutApproval(Form):
    """A request in the approvals queue, with who can still approve it and how many of them must."""

    request: int
    maker: str
    eligible: list[str]
    missing: int
    versions: list[PinnedVersion]


class PayoutLine(PayoutSummary):
    """A pay-out under way. `isReady`: it can be sent. `canFail`: two officers can declare it failed.

    `isSepa`: it is in euros to an IBAN of SEPA, and should share a batch only with others that are.
    `debit` is an open item that has its amount, or that of its batch. `hasDebit`: there is one, or a
    connector's debit of its amount waits for a treasurer.
    """

    owner: str
    is_ready: bool
    is_sepa: bool
    can_fail: bool
    failure: PayoutApproval | None
    debit: int | None
    has_debit: bool


class PayoutBatchPart(Form):
    """A part of a bulk batch, to which officers can assign its share of the bank's debit."""

    reference: str
    total: str


class PayoutOpenBatch(Form):
    """A batch whose `state` is made, approved or sent. `approval` is there while it waits for one.

    Only a bulk batch has `parts`. `isBusy`: the chain is still approving or sending them.
    """

    batch: int
    reference: str
    state: str
    total: str
    sent: int | None
    approval: PayoutApproval | None
    payouts: list[PayoutLine]
    parts: list[PayoutBatchPart]
    is_busy: bool


class PayoutAccount(Form):
    """What waits for a linked account. `singles` were sent by a connector, outside any batch."""

    account: int
    name: str
    kind: str
    asset: int
    has_columns: bool
    requests: list[PayoutLine]
    batches: list[PayoutOpenBatch]
    singles: list[PayoutLine]


class PayoutWork(Form):
    """The linked accounts, the number that the next batch gets, and the most pay-outs that it can have.

    A bulk batch can have `bulkMaximum`, among `bulkSpan` consecutive numbers; 0 if the rules have none.
    """

    accounts: list[PayoutAccount]
    next_batch: int
    batch_maximum: int
    bulk_maximum: int
    bulk_span: int


def _write_approval(call: Call, item: Item | None) -> PayoutApproval | None:
    if item is None:
        return None
    eligible = [call.name(one) for one in item.eligible]
    pins, __ = cast("tuple[Versions, object]", codec.decode_own(item.program))
    versions = [PinnedVersion(*pin) for pin in pins]
    return PayoutApproval(item.number, call.name(item.maker), eligible, item.missing or 0, versions)


def _write_lines(call: Call, lines: list[Line]) -> list[PayoutLine]:
    return [
        PayoutLine.of(
            write_payout(line.number, line.payout, line.destination),
            owner=call.name(line.payout.owner),
            is_ready=line.is_ready,
            is_sepa=line.is_sepa,
            can_fail=line.can_fail,
            failure=_write_approval(call, line.failure),
            debit=line.debit,
            has_debit=line.has_debit,
        )
        for line in lines
    ]


def _write_batch(call: Call, one: OpenBatch) -> PayoutOpenBatch:
    return PayoutOpenBatch(
        one.number,
        format_reference("B", one.number),
        PayoutBatchState.words()[one.batch.state],
        str(one.batch.total),
        one.batch.sent or None,
        _write_approval(call, one.request),
        _write_lines(call, one.lines),
        [PayoutBatchPart(format_reference("B", part), str(total)) for part, total in one.parts.items()],
        one.is_busy,
    )


def _write_account(call: Call, work: AccountWork) -> PayoutAccount:
    return PayoutAccount(
        work.account,
        work.terms.name,
        name_kind(work.terms.kind),
        work.terms.asset,
        bool(work.terms.payout_columns),
        _write_lines(call, work.requests),
        [_write_batch(call, one) for one in work.batches],
        _write_lines(call, work.singles),
    )


async def get_work(call: Call, params: NoParams) -> PayoutWork:
    """List the requests, the open batches and what awaits the bank."""
    await call.service.directory.refresh()
    with call.view() as view:
        files = call.service.directory.open_files(view)
        work = list_work(view, files, call.now(), call.facts.genesis.utc_offset_seconds)
        newest = PAYOUT_COUNTER.get_count(view, "batches")
        bulk_maximum = BULK_PAYOUTS_MAX if BankRules.after(view).bulk_payouts else 0
    accounts = [_write_account(call, one) for one in work]
    return PayoutWork(accounts, newest + 1, BATCH_PAYOUTS_MAX, bulk_maximum, BULK_SPAN_MAX)


class PayoutFileParams(Params):
    """A batch, and how its file is written."""

    batch: Number
    format: Format | None = None
    version: Version = "09"
    own_number: Typed = ""
    own_bank: Typed = ""
    own_town: Typed = ""
    own_country: Typed = ""


class PayoutFile(Form):
    """The file of a batch, as text to be saved in UTF-8. `content` is nil until the batch has been sent."""

    name: str
    content: str | None
    count: int
    total: str


async def write_file(call: Call, params: PayoutFileParams) -> PayoutFile:
    """Write the file of a batch, or check that it can be written."""
    genesis = call.facts.genesis
    own = (params.own_number, params.own_bank, params.own_town, params.own_country)
    payer = Payer(call.service.site.name or genesis.name, *own)
    choice = FileChoice(payer, params.format, params.version)
    await call.service.directory.refresh()
    with refusing(), open_files(call) as files:
        ledger = Ledger.of(files, call.now(), genesis.utc_offset_seconds)
        name, content, count, total = write_batch(ledger, params.batch, choice)
    return PayoutFile(name, None if content is None else content.decode(), count, str(total))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "payout_getWork",
        NoParams,
        PayoutWork,
        "For each linked account: the requests for pay-outs, the open batches, and what awaits the bank.",
        get_work,
        access=Access(offices=BANKING),
    ),
    Method(
        "payout_writeFile",
        PayoutFileParams,
        PayoutFile,
        "The bank's file of a batch that is recorded as sent. For an approved batch it only checks that the "
        "file can be written.",
        write_file,
        (*UNAVAILABLE, "payout.refused"),
        access=Access(offices=(BOOKKEEPER, TREASURER, MANAGER, BOARD), log=Log.ALWAYS),
        param_texts={
            "batch": "number of the pay-out batch",
            "format": "pain.001 or csv; by default pain.001 for a bank account that lists no CSV columns",
            "version": "of pain.001: 09 or 03",
            "ownNumber": "the co-op's own account number, which pain.001 needs",
            "ownBank": "BIC or national code of the co-op's bank",
            "ownTown": "the co-op's town, which a SEPA transfer needs outside the EEA",
            "ownCountry": "the country of that town, by its two letters",
        },
    ),
)
