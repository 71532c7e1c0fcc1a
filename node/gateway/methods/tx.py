"""Transactions: submit, wait, look up, prove, list, simulate.

Sending the same transaction again is always safe: its id does not depend on when it is sent, and the second
time it gets the first result. `outcomes.py` decides what a refusal says about it.
"""

import asyncio
from typing import Annotated, Any

import msgspec

from node.backoffice.controls.domain_change import check_domain_change
from node.backoffice.upgrade_conflicts import check_no_conflict
from node.client.json_values import from_hex, parse_network_address, to_hex
from node.common.i18n.message import _
from node.common.ipc.messages import Verdict
from node.common.journal.job_proof import HISTORY_KEY, decode_job_proof
from node.common.rpc_errors import RpcFailure, Standing, failure_of, failure_of_rejection
from node.gateway.daemon_client import DaemonUnreachable
from node.gateway.dispatch import Later, Method, Scope
from node.gateway.events import decode_cursor
from node.gateway.method_access import Access
from node.gateway.methods.epochs import seal_form
from node.gateway.methods.param_types import AddressParam, At, CursorParam, Hex, Limit, Params, TxIdParam
from node.gateway.outcomes import decide, has_expired_unexecuted, refuse_bytes
from node.gateway.permissions import owners
from node.gateway.permissions.callers import find_viewer
from node.gateway.permissions.common import OWN_ADDRESS, PUBLIC
from node.gateway.redaction import find_own_part
from node.gateway.schemas import Form, ReceiptForm, SealForm, TxForm, find_job, receipt_form, transaction_form
from node.gateway.service import TAKEN, Call, failure_of_silence
from node.gateway.state_proofs import check_form
from node.store.verified_reads import Found, VerifiedReader
from protocol import codec
from protocol.addresses import format_tx_id, parse_tx_id
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import (
    SignedTransaction,
    compute_tx_id,
    decode_signed,
    decode_transaction,
    peek_id,
)
from protocol.contracts.controls.sites import get_domain
from protocol.errors import Code, Rejected
from protocol.merkle.proof import prove_item
from protocol.params import JOB_INDEX_FIRST, TX_SIGNED_BYTES_MAX
from protocol.transition import BlockContext, rules_of, simulate
from protocol.types import BlockId, Height, TimeMs, TxId
from protocol.vm.faults import Faulted
from protocol.vm.view import View

WAIT_MS_MAX = 30_000
_ERRORS = (
    "tx.not_canonical",
    "tx.bad_signature",
    "tx.expired",
    "tx.mempool_full",
    "tx.fault",
    "tx.history_missing",
    "node.not_ready",
)
_UNKNOWN = ("tx.unknown", "chain.damaged")


class TxParams(Params):
    """A signed transaction."""

    tx: Hex


class TrialParams(Params):
    """A transaction, and after which height to try it."""

    tx: Hex
    at: At = None


class WaitParams(Params):
    """A signed transaction, and how long to wait."""

    tx: Hex
    timeout_ms: Annotated[int, msgspec.Meta(ge=0, le=WAIT_MS_MAX)] = 10_000


class IdParams(Params):
    """A transaction id, and how long to wait for its commit."""

    id: TxIdParam
    wait_ms: Annotated[int, msgspec.Meta(ge=0, le=WAIT_MS_MAX)] = 0


class ReceiptParams(Params):
    """A transaction id, and whether to prove the receipt."""

    id: TxIdParam
    prove: bool = False


class ListParams(Params):
    """Whose transactions, from where."""

    address: AddressParam
    limit: Limit = 30
    cursor: CursorParam = None


class BodyParams(Params):
    """The canonical bytes of an unsigned transaction."""

    tx: Hex


class Submitted(Form):
    """The node took it; `pending` until a block holds it."""

    id: str
    received_height: int
    status: str


class TxState(Form):
    """Where a transaction stands, or the run of a job: that has no transaction, but the number of its job."""

    id: str
    status: str
    height: int | None
    index: int | None
    transaction: TxForm | None
    receipt: ReceiptForm | None
    job: int | None = None
    time: int | None = None


class RunProofForm(Form):
    """What the state says of the jobs of a block: the value of `sched.history` with its way to the root.

    `runs` is the number of jobs that ran in the block.
    """

    runs: int
    key: str
    value: str
    page: str
    siblings: list[str]
    form: str


class ReceiptBundle(Form):
    """A receipt with everything that proves it to one who knows the genesis hash.

    `proof` is the way from the receipt to the receipts root in the header, leaf first; for the run of a job,
    to the root that `job` proves. `seals` lead from the validators of genesis to those who certified the
    header. A receipt that concerns others comes with `legs`, the caller's own, and without proof.
    """

    genesis_hash: str
    receipt: ReceiptForm
    header: str | None = None
    certificate: str | None = None
    proof: list[str] | None = None
    seals: list[SealForm] | None = None
    job: RunProofForm | None = None


class TxPage(Form):
    """Transactions, newest first; `cursor` leads to older ones."""

    items: list[TxState]
    cursor: str | None


class SignBytes(Form):
    """What a key signs."""

    id: str
    digest: str
    body: str


async def submit(call: Call, params: TxParams) -> Later:
    """Take a transaction; repeats return the same id."""
    raw, tx_id, verdict = await _pass_on(call, params.tx)

    async def finish() -> Submitted:
        receipt = await _hear(call, raw, tx_id, verdict)
        return Submitted(to_hex(tx_id), call.height, "pending" if receipt is None else _status_of(receipt))

    return Later(finish)


async def submit_and_wait(call: Call, params: WaitParams) -> Later:
    """Take a transaction and wait until it is committed."""
    raw, tx_id, verdict = await _pass_on(call, params.tx)
    until = _time_after(params.timeout_ms)

    async def finish() -> ReceiptForm:
        receipt = await _hear(call, raw, tx_id, verdict)
        if receipt is None:
            await _wait(call, tx_id, until)
            receipt = _load_receipt(call, tx_id)
        if receipt is None:
            late = RpcFailure("node.timeout", waited=params.timeout_ms, id=format_tx_id(tx_id))
            receipt = decide(call, raw, call.service.find_fault(tx_id) or late, is_relayed=True)
        return receipt_form(receipt, call.facts)

    return Later(finish)


async def get(call: Call, params: IdParams) -> TxState | Later:
    """Say where a transaction stands."""
    tx_id = parse_id(params.id)
    if not params.wait_ms:
        return find_committed(call, tx_id) or _find_waiting(call, tx_id)
    until = _time_after(params.wait_ms)

    async def finish() -> TxState:
        await _wait(call, tx_id, until)
        return _find_any(call, tx_id) or _find_waiting(call, tx_id)

    return Later(finish)


async def _pass_on(call: Call, text: str) -> tuple[bytes, TxId, asyncio.Future[Verdict]]:
    try:
        raw = from_hex(text, "tx")
        tx_id = peek_id(raw, call.facts.genesis_hash)
    except Rejected as rejected:
        raise refuse_bytes(rejected) from None
    call.work.visit.submitted, call.work.visit.is_spared = tx_id, True
    return raw, tx_id, await call.service.submit(tx_id, raw)


async def _hear(call: Call, raw: bytes, tx_id: TxId, coming: asyncio.Future[Verdict]) -> Receipt | None:
    """Wait for the daemon's verdict. Returns the receipt if there is one already, and None if it waits."""
    try:
        # Shielded: the transaction is remembered also when its sender leaves.
        verdict = coming.result() if coming.done() else await asyncio.shield(coming)
    except DaemonUnreachable as silence:
        refusal, is_relayed = failure_of_silence(silence), silence.sent
    except Rejected as rejected:
        refusal, is_relayed = failure_of(rejected), True
    else:
        if verdict.code in TAKEN:
            return _load_receipt(call, tx_id) if verdict.code == Code.EXISTS else None
        refusal, is_relayed = failure_of_rejection(verdict.code, verdict.detail), False
    await call.work.turn()
    return decide(call, raw, refusal, is_relayed=is_relayed)


def _load_receipt(call: Call, tx_id: TxId) -> Receipt | None:
    found = call.store.receipt(tx_id)
    return None if found is None else decode_receipt(found[2])


def _status_of(receipt: Receipt) -> str:
    return "committed" if receipt.is_ok else "failed"


def _time_after(wait_ms: int) -> float:
    return asyncio.get_running_loop().time() + wait_ms / 1_000


async def _wait(call: Call, tx_id: TxId, until: float) -> None:
    call.work.visit.is_spared = call.service.recall(tx_id) is not None
    await call.service.wait_commit(tx_id, until)
    await call.work.turn()


def _find_waiting(call: Call, tx_id: TxId) -> TxState:
    raw = call.service.recall(tx_id)
    if raw is None:
        raise RpcFailure("tx.unknown", id=format_tx_id(tx_id))
    signed = decode_signed(raw, call.facts.genesis_hash)
    status = "expired" if has_expired_unexecuted(call, signed) else "pending"
    if status == "pending" and (fault := call.service.find_fault(tx_id)):
        fault.standing = Standing(is_final=False, is_relayed=True)
        raise fault
    return TxState(to_hex(tx_id), status, None, None, transaction_form(signed, call.facts), None)


async def get_receipt(call: Call, params: ReceiptParams) -> ReceiptBundle:
    """Return a receipt; with `prove` also everything that proves it."""
    tx_id, viewer = parse_id(params.id), find_viewer(call)
    with call.sound() as chain:
        found = find_done(call, chain, tx_id)
        receipt = decode_receipt(found.receipt)
        own = find_own_part(call, viewer, receipt)
        form, genesis_hash = own or receipt_form(receipt, call.facts), to_hex(call.facts.genesis_hash)
        if own or not params.prove:
            return ReceiptBundle(genesis_hash, form)
        header, at = found.header, found.index
        raws = chain.runs(header) if found.is_job else chain.receipts(header)
        return ReceiptBundle(
            genesis_hash,
            form,
            to_hex(header.encode()),
            to_hex(chain.certificate(header)[0].encode()),
            [to_hex(step) for step in prove_item(raws, at - JOB_INDEX_FIRST if found.is_job else at).path],
            [seal_form(chain.seal(number)) for number in range(1, header.epoch + 1)],
            _run_proof(call, chain.run_proof(header), len(raws)) if found.is_job else None,
        )


def _run_proof(call: Call, data: bytes, runs: int) -> RunProofForm:
    proven = decode_job_proof(data)
    page, siblings = to_hex(proven.proof.page), [to_hex(level) for level in proven.proof.siblings]
    return RunProofForm(
        runs, to_hex(HISTORY_KEY), to_hex(proven.value), page, siblings, check_form(call, proven.proof)
    )


async def list_for(call: Call, params: ListParams) -> TxPage:
    """List the transactions and runs of jobs that touched an account, newest first."""
    address = parse_network_address(params.address, call.facts.hrp)
    before = (call.height + 1, 0)
    if params.cursor is not None:
        cursor_before = decode_cursor(params.cursor)
        before = min(before, (cursor_before.height, cursor_before.index))
    places = call.store.account_transactions(address, before, params.limit)
    items = await call.work.collect(filter(None, (find_committed(call, place.tx_id) for place in places)))
    cursor = f"{places[-1].height}.{places[-1].index}" if len(places) == params.limit else None
    return TxPage(items, cursor)


async def simulate_tx(call: Call, params: TrialParams) -> ReceiptForm:
    """Return the receipt that a transaction would have after a height; it may lack its signatures."""
    signed = _decode_any(from_hex(params.tx, "tx"), call)
    return simulate_after(call, call.state_height_of(params.at), signed)


def simulate_after(
    call: Call, height: Height, signed: SignedTransaction, *, is_partly_signed: bool = False
) -> ReceiptForm:
    """Return the receipt that a transaction would have in the block after a height."""
    rules = rules_of(call.facts.genesis)
    record, header = call.store.epoch_at(height + 1), call.store.header(height)
    context = BlockContext(
        Height(height + 1),
        TimeMs(call.time_ms_of(height) + 1_000),
        BlockId(call.facts.genesis_hash) if header is None else header.compute_id(),
        record,
        record.validators[0].consensus_key,
    )
    with call.state(height) as state:
        try:
            receipt = simulate(state, rules, context, signed, is_partly_signed=is_partly_signed)
        except Faulted as faulted:
            # Clients simulate first and then send nothing, so the daemon may never meet this fault.
            call.service.faults.write(context.height, faulted.fault)
            raise
        if receipt.is_ok:
            check_no_conflict(View(state), signed.tx.program, context.time_ms // 1_000)
            present = get_domain(View(state)) or call.service.site.domain
            check_domain_change(View(state), signed.tx.program, present)
    return receipt_form(receipt, call.facts)


async def get_sign_bytes(call: Call, params: BodyParams) -> SignBytes:
    """Return the digest that keys sign, for the canonical bytes of a transaction."""
    body = from_hex(params.tx, "tx")
    decode_transaction(body)
    tx_id = compute_tx_id(body, call.facts.genesis_hash)
    return SignBytes(format_tx_id(tx_id), to_hex(tx_id), to_hex(body))


def find_done(call: Call, chain: VerifiedReader, tx_id: TxId) -> Found:
    """Return a transaction or the run of a job that stands in a block at or below the height of the call.

    Raises:
        RpcFailure: tx.unknown.
    """
    found = chain.find(tx_id)
    if found is None or found.header.height > call.height:
        raise RpcFailure("tx.unknown", id=format_tx_id(tx_id))
    return found


def parse_id(text: str) -> TxId:
    """Read a transaction id in either form.

    Raises:
        Rejected: BAD_ADDRESS.
        RpcFailure: rpc.bad_params.
    """
    if text.startswith("tx1"):
        return parse_tx_id(text)
    if len(text) != 66 or not text.lower().startswith("0x"):
        raise RpcFailure(
            "rpc.bad_params",
            detail=_("an id must be tx1... or 0x followed by 64 digits - at `$.id`"),
        )
    try:
        return TxId(from_hex(text, "id"))
    except Rejected:
        raise RpcFailure(
            "rpc.bad_params",
            detail=_("an id must be hexadecimal after 0x - at `$.id`"),
        ) from None


def find_committed(call: Call, tx_id: TxId) -> TxState | None:
    """Return a committed transaction at or below the height of the call."""
    state = _find_any(call, tx_id)
    return state if state is not None and (state.height or 0) <= call.height else None


def _find_any(call: Call, tx_id: TxId) -> TxState | None:
    with call.sound() as chain:
        found = chain.find(tx_id)
        if found is None:
            return None
        raw = None if found.is_job else chain.transactions(found.header)[found.index]
    receipt = decode_receipt(found.receipt)
    own = find_own_part(call, find_viewer(call), receipt)
    signed = None if own or raw is None else decode_signed(raw, call.facts.genesis_hash)
    return TxState(
        to_hex(tx_id),
        _status_of(receipt),
        found.header.height,
        found.index,
        transaction_form(signed, call.facts) if signed else None,
        own or receipt_form(receipt, call.facts),
        find_job(receipt)[0] if found.is_job else None,
        found.header.time_ms,
    )


def _decode_any(raw: bytes, call: Call) -> SignedTransaction:
    """Decode a signed transaction, or the bare body of one."""
    value = codec.decode(raw, TX_SIGNED_BYTES_MAX)
    if isinstance(value, tuple) and len(value) == 3:
        return decode_signed(raw, call.facts.genesis_hash)
    tx = decode_transaction(raw)
    return SignedTransaction(compute_tx_id(raw, call.facts.genesis_hash), tx, (), (), raw)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "tx_submit", TxParams, Submitted, "Take a transaction.", submit, _ERRORS, Scope.SUBMIT, access=PUBLIC
    ),
    Method(
        "tx_submitAndWait",
        WaitParams,
        ReceiptForm,
        "Take a transaction and wait for its commit.",
        submit_and_wait,
        (*_ERRORS, "node.timeout"),
        Scope.SUBMIT,
        access=PUBLIC,
    ),
    Method(
        "tx_get",
        IdParams,
        TxState,
        "Where a transaction stands.",
        get,
        (*_UNKNOWN, "tx.fault"),
        access=Access(owner=owners.TRANSACTION, if_books_public=True),
    ),
    Method(
        "tx_getReceipt",
        ReceiptParams,
        ReceiptBundle,
        "A receipt, with proof.",
        get_receipt,
        _UNKNOWN,
        access=Access(owner=owners.TRANSACTION, if_books_public=True),
    ),
    Method(
        "tx_list",
        ListParams,
        TxPage,
        "Transactions and jobs of an account, newest first.",
        list_for,
        access=OWN_ADDRESS,
    ),
    Method(
        "tx_simulate",
        TrialParams,
        ReceiptForm,
        "The receipt a transaction would have.",
        simulate_tx,
        ("tx.voids_proposal", "tx.upgrade_approved", "tx.ends_passkeys"),
        access=Access(owner=owners.SOLE_ACTOR, if_books_public=True),
    ),
    Method("tx_getSignBytes", BodyParams, SignBytes, "What keys sign.", get_sign_bytes, access=PUBLIC),
)
