"""`counter_*`: simulate a counter transaction, relay it to its witnesses, and show letters and slips."""

from typing import Any, Final

from node.backoffice.witnessing import is_members_business
from node.client.json_values import from_hex, parse_network_address, to_hex
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access, Log
from node.gateway.methods.claims import OfficerParams
from node.gateway.methods.param_types import AddressParam, Hex, Number, Params
from node.gateway.methods.tx import simulate_after
from node.gateway.permissions.offices import STAFF, TILLS
from node.gateway.schemas import Form, ReceiptForm
from node.gateway.service import Call
from node.gateway.sign_in import is_letter_of
from protocol import crypto
from protocol.builtins import LATEST
from protocol.chain.transaction import SignedTransaction, assemble, decode_signed
from protocol.contracts.controls.barred_letters import WITNESSES, find_letter_stop, list_letters
from protocol.contracts.controls.counter import list_witnesses
from protocol.contracts.controls.counter_sums import scan_unchecked_slips
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.letters import DESK
from protocol.contracts.members.records import find_by_account
from protocol.contracts.recovery import RECOVERIES
from protocol.types import Address
from protocol.vm.view import View

WAITING_MAX: Final = 100
"""Transactions that wait for witnesses. The oldest gives way to a new one."""


class CounterTransactionParams(OfficerParams):
    """A transaction that a member's letter has signed, and that names the officer as an actor."""

    tx: Hex


class LetterStateParams(Params):
    """The account of a member."""

    address: AddressParam


class SlipsParams(Params):
    """Whose slips, and in which currency."""

    cashier: AddressParam
    asset: Number = 1


class Witness(Form):
    """An officer who could witness. An elected one can be the only scrutineer, unless a candidate."""

    address: str
    is_elected: bool


class CounterSimulation(Form):
    """The receipt that a transaction would have with all its signatures, and who could be its witnesses."""

    receipt: ReceiptForm
    witnesses: list[Witness]


class SharedTransaction(Form):
    """A counter transaction with the signatures that it has so far, and the member whom it serves."""

    address: str
    member: int | None
    tx: str


class SharedTransactions(Form):
    """Counter transactions that wait for an officer's signature, oldest first."""

    items: list[SharedTransaction]


class LetterState(Form):
    """Whether a letter can be stopped, since when it is, and when a pending recovery replaces it."""

    can_stop: bool
    stopped_at: int | None
    replaced_at: int | None


class CounterSlip(Form):
    """A debit that one teller has made with a member's letter."""

    time: int
    address: str
    member: int | None
    method: str
    amount: str


class CounterSlips(Form):
    """The slips since a teller's last count, oldest first."""

    items: list[CounterSlip]


async def simulate(call: Call, params: CounterTransactionParams) -> CounterSimulation:
    """Simulate a transaction. The letter's signature is the member's consent to what the receipt shows."""
    with call.view() as view:
        signed, member, teller = _read_signed(call, view, params)
        officers = Officers(view)
        others = [officer for officer in list_witnesses(view, officers) if officer not in (member, teller)]
    witnesses = [Witness(call.name(officer), officers.is_elected(officer)) for officer in others]
    return CounterSimulation(simulate_after(call, call.height, signed, is_partly_signed=True), witnesses)


async def share(call: Call, params: CounterTransactionParams) -> SharedTransaction:
    """Keep a member's newest transaction for its witnesses, and return it with all signatures so far."""
    with call.view() as view:
        signed, member, _ = _read_signed(call, view, params)
        number = find_by_account(view, member)
    waiting = call.service.waiting.for_witnesses
    earlier = waiting.get(member)
    if earlier is not None and earlier.id == signed.id:
        signatures = {one.actor: one for one in (*earlier.signatures, *signed.signatures)}
        reveals = dict((*earlier.reveals, *signed.reveals))
        signed = assemble(
            signed.tx, call.facts.genesis_hash, tuple(signatures.values()), tuple(reveals.items())
        )
    waiting[member] = signed
    if len(waiting) > WAITING_MAX:
        del waiting[next(iter(waiting))]
    return SharedTransaction(call.name(member), number, to_hex(signed.raw))


async def list_waiting(call: Call, params: OfficerParams) -> SharedTransactions:
    """List the transactions that name an officer who has not signed them yet."""
    officer, items = parse_network_address(params.officer, call.facts.hrp), []
    waiting = call.service.waiting.for_witnesses
    for member, signed in list(waiting.items()):
        actors = signed.tx.actors
        if signed.tx.valid_until < call.now() or call.store.receipt(signed.id) is not None:
            del waiting[member]
        elif officer in actors and all(actors[one.actor] != officer for one in signed.signatures):
            with call.view() as view:
                items.append(
                    SharedTransaction(call.name(member), find_by_account(view, member), to_hex(signed.raw))
                )
    return SharedTransactions(items)


async def get_letter(call: Call, params: LetterStateParams) -> LetterState:
    """Say whether a member's letter is stopped or is being replaced."""
    account = parse_network_address(params.address, call.facts.hrp)
    with call.view() as view:
        stop, recovery = find_letter_stop(view, account), RECOVERIES.get(view, RECOVERIES.key(account))
        can_stop = ControlsRules.after(view).counter_transactions and bool(list_letters(view, account))
    return LetterState(
        can_stop and stop is None, stop.since if stop else None, recovery.ready_at if recovery else None
    )


async def list_slips(call: Call, params: SlipsParams) -> CounterSlips:
    """List the slips that the second officer of a teller's next count checks."""
    teller, items = parse_network_address(params.cashier, call.facts.hrp), []
    with call.view() as view:
        for time, slip in scan_unchecked_slips(view, teller, params.asset):
            contract, method = LATEST.methods[slip.contract, slip.method]
            name, member = f"{contract.name}.{method.name}", find_by_account(view, slip.account)
            items.append(CounterSlip(time, call.name(slip.account), member, name, str(slip.amount)))
    return CounterSlips(items)


def _read_signed(
    call: Call, view: View, params: CounterTransactionParams
) -> tuple[SignedTransaction, Address, Address]:
    """Return a partly signed transaction with its member and the calling officer.

    Raises:
        RpcFailure: counter.malformed.
    """
    signed = decode_signed(from_hex(params.tx, "tx"), call.facts.genesis_hash)
    officer, actors = parse_network_address(params.officer, call.facts.hrp), signed.tx.actors
    members = [
        actors[one.actor]
        for one in signed.signatures
        if is_letter_of(view, actors[one.actor], one.public_key)
    ]
    if (
        len(members) != 1
        or officer not in actors
        or not is_members_business(signed.tx, members[0])
        or not all(
            crypto.verify_request(one.public_key, signed.id, one.signature) for one in signed.signatures
        )
    ):
        raise RpcFailure("counter.malformed")
    return signed, members[0], officer


_AS_WITNESS: Final = Access(offices=WITNESSES, names_officer=True, log=Log.NEVER)

METHODS: tuple[Method[Any], ...] = (
    Method(
        "counter_simulate",
        CounterTransactionParams,
        CounterSimulation,
        "The receipt that a counter transaction would have, and who could witness it.",
        simulate,
        ("counter.malformed",),
        access=Access(offices=(DESK,), names_officer=True, log=Log.NEVER, if_books_public=True),
    ),
    Method(
        "counter_share",
        CounterTransactionParams,
        SharedTransaction,
        "Hand a counter transaction to its witnesses, or add a signature to it.",
        share,
        ("counter.malformed",),
        Scope.SUBMIT,
        access=_AS_WITNESS,
    ),
    Method(
        "counter_listWaiting",
        OfficerParams,
        SharedTransactions,
        "Counter transactions that wait for an officer's signature.",
        list_waiting,
        access=_AS_WITNESS,
    ),
    Method(
        "counter_getLetter",
        LetterStateParams,
        LetterState,
        "Whether a member's activation letter is stopped or is being replaced.",
        get_letter,
        access=Access(offices=STAFF, log=Log.NEVER, if_books_public=True),
    ),
    Method(
        "counter_listSlips",
        SlipsParams,
        CounterSlips,
        "The debits without a witness since a teller's last count.",
        list_slips,
        access=Access(
            offices=TILLS,
            list_shown=lambda slips: [slip.member for slip in slips.items],
            if_books_public=True,
        ),
    ),
)
