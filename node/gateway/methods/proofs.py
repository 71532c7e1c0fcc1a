"""RPC methods that prove the records behind an approval, so that an installed client need not trust them."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Annotated, Any, Final, TypeAlias

import msgspec

from node.client.json_values import parse_network_address
from node.client.proven import items
from node.client.proven.records import read_currencies
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import Access, Log, Owner
from node.gateway.methods.books import RecordProof, prove_record
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.permissions import owners
from node.gateway.permissions.common import APPLICATION_READERS, PUBLIC
from node.gateway.permissions.offices import BANKING, READ_ALL, TILLS
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.auth import has_role
from protocol.contracts.ledger.accounts import HOLDS
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.recovery import RECOVERIES
from protocol.contracts.treasury.records import PAYMENTS, get_line
from protocol.errors import CallFailed
from protocol.types import Address
from protocol.vm.view import StateReader, View

LongNumber: TypeAlias = Annotated[int, msgspec.Meta(ge=0, lt=1 << 48)]

_CASH_CODES: Final = (PostingCode.CASH_IN, PostingCode.CASH_OUT)


class RecordProofs(Form):
    """Records of the state, each with its proof. There are none for something that does not exist."""

    proofs: list[RecordProof]


class _RecordingState:
    """Notes the keys of the records that are found in a state."""

    def __init__(self, state: StateReader) -> None:
        self._state = state
        self.keys: dict[bytes, None] = {}

    def get(self, key: bytes) -> bytes | None:
        value = self._state.get(key)
        if value is not None:
            self.keys[key] = None
        return value

    def scan(self, prefix: bytes, start: bytes | None = None) -> Iterator[tuple[bytes, bytes]]:
        for key, value in self._state.scan(prefix, start):
            self.keys[key] = None
            yield key, value


async def prove_reads(call: Call, read: Callable[[View], object]) -> list[RecordProof]:
    """Prove the records that a function reads, so that a client can run it on them."""
    with call.state(call.height) as state:
        recording = _RecordingState(state)
        with suppress(CallFailed):
            read(View(recording))
    return [await prove_record(call, key) for key in recording.keys]


async def prove_currencies(call: Call, params: NoParams) -> RecordProofs:
    """Prove each currency, and that no other follows."""
    proofs = await prove_reads(call, read_currencies)
    return RecordProofs([*proofs, await prove_record(call, ASSETS.key(len(proofs) + 1), is_key_fixed=True)])


class RequestProofParams(Params):
    """A request of the approvals queue."""

    request: LongNumber


async def prove_request(call: Call, params: RequestProofParams) -> RecordProofs:
    """Prove a request and its needs."""
    return RecordProofs(await prove_reads(call, lambda view: items.read_request(view, params.request)))


class PaymentProofParams(Params):
    """A payment from a budget line."""

    payment: LongNumber


async def prove_payment(call: Call, params: PaymentProofParams) -> RecordProofs:
    """Prove a payment, its budget line and its fund."""
    return RecordProofs(await prove_reads(call, lambda view: items.read_payment(view, params.payment)))


def _owns_line(call: Call, own: Address, payment: int) -> bool:
    with call.view() as view:
        row = PAYMENTS.get(view, PAYMENTS.key(payment))
        role = "" if row is None else get_line(view, row.line).owner
        return bool(role) and has_role(view, own, role)


class JournalEntryProofParams(Params):
    """A manual journal entry."""

    booking: LongNumber


async def prove_journal_entry(call: Call, params: JournalEntryProofParams) -> RecordProofs:
    """Prove a journal entry."""
    return RecordProofs(await prove_reads(call, lambda view: items.read_journal_entry(view, params.booking)))


class LoanProofParams(Params):
    """A loan."""

    loan: Number


async def prove_loan(call: Call, params: LoanProofParams) -> RecordProofs:
    """Prove a loan, its borrower and its product."""
    return RecordProofs(await prove_reads(call, lambda view: items.read_loan(view, params.loan)))


class HoldProofParams(Params):
    """The hold of a cash deposit or withdrawal."""

    hold: LongNumber


async def prove_cash_hold(call: Call, params: HoldProofParams) -> RecordProofs:
    """Prove a hold, provided that it is one of cash that waits for a confirmation."""
    with call.view() as view:
        hold = HOLDS.get(view, key := HOLDS.key(params.hold))
    is_cash = hold is not None and hold.is_pending and hold.code in _CASH_CODES
    return RecordProofs([await prove_record(call, key)] if is_cash else [])


class RecoveryProofParams(Params):
    """An account that is being recovered."""

    account: AddressParam


async def prove_recovery(call: Call, params: RecoveryProofParams) -> RecordProofs:
    """Prove the pending recovery of an account."""
    key = RECOVERIES.key(parse_network_address(params.account, call.facts.hrp))
    return RecordProofs(await prove_reads(call, lambda view: view.get(key)))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "proof_getCurrencies",
        NoParams,
        RecordProofs,
        "Proofs of all currencies, and that there is no other.",
        prove_currencies,
        access=PUBLIC,
    ),
    Method(
        "proof_getRequest",
        RequestProofParams,
        RecordProofs,
        "Proofs of an open request and of what its calls put at risk.",
        prove_request,
        access=Access(owner=owners.REQUEST, if_books_public=True),
        param_texts={"request": "number of the request"},
    ),
    Method(
        "proof_getPayment",
        PaymentProofParams,
        RecordProofs,
        "Proofs of a payment, its budget line and its fund.",
        prove_payment,
        access=Access(
            owner=Owner("an officer whose role owns the budget line", "payment", _owns_line),
            offices=BANKING,
            log=Log.NEVER,
            if_books_public=True,
        ),
        param_texts={"payment": "number of the payment"},
    ),
    Method(
        "proof_getJournalEntry",
        JournalEntryProofParams,
        RecordProofs,
        "The proof of a manual journal entry.",
        prove_journal_entry,
        access=Access(offices=BANKING, log=Log.NEVER, if_books_public=True),
        param_texts={"booking": "number of the journal entry"},
    ),
    Method(
        "proof_getLoan",
        LoanProofParams,
        RecordProofs,
        "Proofs of a loan, its borrower's membership and its product.",
        prove_loan,
        access=APPLICATION_READERS,
    ),
    Method(
        "proof_getCashHold",
        HoldProofParams,
        RecordProofs,
        "The proof of a cash deposit or withdrawal that waits for its confirmation.",
        prove_cash_hold,
        access=Access(offices=TILLS, if_books_public=True),
        param_texts={"hold": "number of the hold"},
    ),
    Method(
        "proof_getRecovery",
        RecoveryProofParams,
        RecordProofs,
        "The proof of the pending recovery of an account.",
        prove_recovery,
        access=Access(owner=owners.account_in("account"), offices=READ_ALL, if_books_public=True),
        param_texts={"account": "address of the account"},
    ),
)
