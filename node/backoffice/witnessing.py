"""Witnesses of counter transactions: who is needed, and how one who signs elsewhere gets the transaction."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, Final, NamedTuple

from node.client.account import Account
from node.client.json_values import from_hex, to_hex
from node.client.simulation import check_simulation
from node.client.transactions import read_clock
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.wallet.activation import compute_check_number
from protocol.chain.transaction import SignedTransaction, Transaction, decode_signed
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.assets.cash import cash_out, cash_out_with_charges, confirm_cash
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.teller.debits import issue_receipt
from protocol.params import LANE_UNORDERED
from protocol.types import Address, Seconds
from protocol.vm.program import TAG_RESULT

WITNESS_SECONDS: Final = 480
"""How long a transaction waits for its witnesses."""


class Waiting(NamedTuple):
    """A member's transaction that waits for a witness."""

    signed: SignedTransaction
    account: Address
    member: int | None

    @property
    def code(self) -> str:
        """Return the six digits that the teller's screen shows too."""
        return compute_check_number(self.signed.id)


def has_counter_rules(officer: Account) -> bool:
    """Return whether this co-op limits what one teller does with a letter."""
    versions = {row["contract"]: row["version"] for row in officer.query("registry_versions")}
    return ControlsRules.among(versions).counter_transactions


def check_signers(teller: Account, partial: SignedTransaction) -> None:
    """Simulate a transaction that a letter has signed, so that nobody signs one that must fail.

    Raises:
        Refused: it lacks a witness or a scrutineer, or would fail for another reason.
    """
    if has_counter_rules(teller):
        simulation = teller.call("counter_simulate", officer=teller.address, tx=to_hex(partial.raw))
        check_simulation(teller.context, simulation["receipt"], teller.address)


def add_witnesses(teller: Account, tx: Transaction, witnesses: Sequence[Address]) -> Transaction:
    """Return a transaction of plain calls with witnesses among its actors. The letter must sign it anew.

    The teller pays its gas, which tells the ledger whose desk it is. An activation keeps the member's nonce.
    """
    if not witnesses:
        return tx
    actors = tuple(sorted({*tx.actors, *witnesses}))
    program: Any = tx.program
    pins, steps = program
    calls = [
        (contract, method, actors.index(tx.actors[at]), values) for contract, method, at, values in steps
    ]
    payer = teller.address if tx.lane == LANE_UNORDERED else tx.nonce_holder
    until = Seconds(read_clock(teller.context.rpc, teller.context.genesis) + WITNESS_SECONDS)
    return replace(
        tx, actors=actors, payer=actors.index(payer), valid_until=until, program=(pins, tuple(calls))
    )


def list_missing(partial: SignedTransaction) -> list[Address]:
    """List the actors who have not signed a transaction."""
    signed = {signature.actor for signature in partial.signatures}
    return [actor for index, actor in enumerate(partial.tx.actors) if index not in signed]


def sign_and_share(officer: Account, partial: SignedTransaction) -> None:
    """Sign a transaction and leave it at the gateway. The last of its other signers submits it."""
    officer.call("counter_share", officer=officer.address, tx=to_hex(officer.cosign(partial).raw))


def list_waiting(witness: Account) -> list[Waiting]:
    """List what waits for a witness. Anything that would use the witness's own authority is left out."""
    context, waiting = witness.context, []
    for item in witness.call("counter_listWaiting", officer=witness.address)["items"]:
        signed = decode_signed(from_hex(item["tx"]), context.genesis.compute_hash())
        account = context.profile.find_address(item["address"])
        if witness.address in list_missing(signed) and is_members_business(
            signed.tx, account, witness.address
        ):
            waiting.append(Waiting(signed, account, item["member"]))
    return waiting


def find_waiting(witness: Account, code: str) -> Waiting:
    """Return the one waiting transaction with the code that the teller shows.

    Raises:
        Failure: desk.no_claim.
    """
    matching = [waiting for waiting in list_waiting(witness) if waiting.code == code]
    if len(matching) != 1:
        raise Failure(
            NOTHING_SIGNED,
            _("no transaction with the code {code} is waiting for you at this gateway.", code=code[:20]),
            _("check the code, or ask the teller to begin again; see: coop teller witness"),
            "desk.no_claim",
        )
    return matching[0]


def is_members_business(tx: Transaction, member: Address, witness: Address | None = None) -> bool:
    """Return whether a transaction has only a member's calls, and those by which a teller completes them.

    Args:
        witness: who must neither make a call nor pay the gas.
    """
    if member not in tx.actors or witness in (member, tx.nonce_holder):
        return False
    match tx.program:
        case (_, tuple(steps)):
            return all(_serves_member(tx, steps, at, member, witness) for at in range(len(steps)))
    return False


def _serves_member(
    tx: Transaction, steps: tuple[Value, ...], at: int, member: Address, witness: Address | None
) -> bool:
    match steps[at]:
        case (contract, method, int(actor), arguments) if (
            0 <= actor < len(tx.actors) and tx.actors[actor] != witness
        ):
            if tx.actors[actor] == member or (contract, method) == (auth.ID, auth.open_.id):
                return True
            if (contract, method) == (issue_receipt.contract, issue_receipt.id):
                return type(arguments) is tuple and arguments[1:2] == (member,)
            is_confirmation = (contract, method) == (confirm_cash.contract, confirm_cash.id)
            return is_confirmation and arguments == ((TAG_RESULT, at - 1),) and _requests_cash(steps[at - 1])
    return False


def _requests_cash(step: Value) -> bool:
    return type(step) is tuple and step[:2] in [
        (one.contract, one.id) for one in (cash_out, cash_out_with_charges)
    ]
