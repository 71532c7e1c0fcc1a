"""The account that acts in this run of `coop`: the client's account, with prompts, notes and warnings.

What signs is imported where it is used, since commands that only read do without it.
"""

from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Any

from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.client.known_contracts import BUILTIN_NAMES, KnownContracts
from node.client.outbox import TxStatus
from node.client.rpc import RpcClient
from node.client.transactions import read_time
from node.common.i18n.message import _
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.types import Address

if TYPE_CHECKING:
    from node.client import Account, Prepared, Receipt
    from node.client.gas import GasTerms
    from protocol.chain.transaction import SignedTransaction
    from protocol.vm.contract import Contract, Method


@dataclass(frozen=True)
class Actor:
    """The account that acts, with the name of its key and the parser of its calls."""

    name: str
    address: Address
    client: RpcClient
    genesis: Genesis
    words: CallParser

    @property
    def account(self) -> str:
        """Return the address as it is written."""
        return session.home.format_address(self.address)

    @cached_property
    def signer(self) -> "Account":
        """Return the client's account, which prepares, signs and submits."""
        account = session.connect(self.client).account(session.open_signer(self.name), address=self.address)
        account.context = account.context._replace(rpc=self.client, formatter=self.words)
        return account

    def prepare(self, *calls: Value, gas_limit: int | None = None) -> "Prepared":
        """Prepare a transaction under the options of this run."""
        return self.signer.prepare(*calls, sponsor=session.find_sponsor(), gas_limit=gas_limit)

    def simulate(self, *calls: Value, gas_limit: int | None = None) -> dict[str, Any]:
        """Return the receipt that calls would have under the options of this run, or raise `Refused`."""
        return self.signer.simulate(*calls, sponsor=session.find_sponsor(), gas_limit=gas_limit)


class ModuleCallParser(CallParser):
    """Parse the calls of modules too, wherever a call is typed: `coop call`, a proposal, a draft."""

    def read_arguments(
        self, contract: "Contract", method: "Method", given: list[str | None], owner: Address | None
    ) -> tuple[Value, ...]:
        """Read all arguments of a method; None stands for the owner."""
        if contract.id not in BUILTIN_NAMES:
            from node.client.module_arguments import ArgumentReader  # It loads all contracts.
            from protocol.plugin.v2 import Module

            if isinstance(contract, Module):
                return ArgumentReader(contract, self, method).read_in_order(method.arguments, given, owner)
        return super().read_arguments(contract, method, given, owner)


def open_actor() -> Actor:
    """Return who acts in this run.

    Raises:
        Failure: no key, no chain, or the node does not answer.
    """
    name, address = session.me()
    client, genesis = session.client(), session.home.chain().genesis
    return Actor(name, address, client, genesis, open_words(client, genesis))


def open_words(client: RpcClient, genesis: Genesis) -> CallParser:
    """Return what reads and writes names, amounts and times of a chain."""
    return ModuleCallParser(
        client,
        session.home,
        read_time(client, genesis),
        genesis.utc_offset_seconds,
        language=session.terminal.language,
        contracts=KnownContracts(lambda: client, has_plugins=session.has_plugins),
        find_account=lambda: session.me().address,
    )


def warn_of_equal(actor: Actor, actors: tuple[Address, ...], calls: tuple[Value, ...]) -> None:
    """Warn of each identical transaction whose outcome the member has not seen."""
    from node.client.submit import list_duplicates

    for entry, status in list_duplicates(actor.signer.context, actor.address, actors, calls):
        why = tr("an identical transaction was sent before, and ")
        why += tr("is still pending.") if status is TxStatus.OPEN else tr("was completed.")
        warning = tr("Warning: {why} This is a second one. For the first: ", why=why)
        session.terminal.warn(f"{warning}coop tx resend {entry.ref}")


def confirm_and_sign(actor: Actor, prepared: "Prepared") -> None:
    """Show the fee, ask for confirmation, and sign. The transaction's lifetime begins after the answer."""
    announce_fee(prepared.terms, prepared.gas_limit, actor.words)
    session.terminal.confirm(_("Sign and send?"))
    prepared.sign()


def announce_fee(terms: "GasTerms", gas_limit: int, words: CallParser) -> None:
    """Show what the gas of a program costs, if it costs anything."""
    if fee := terms.compute_fee(gas_limit):
        text = tr(
            "fee       {fee}, for {gas:,} gas above the free quota",
            fee=words.format_amount(fee, terms.asset),
            gas=gas_limit - terms.free,
        )
        session.terminal.note(text)


def to_json(receipt: "Receipt") -> dict[str, Any]:
    """Return a verified receipt as JSON-RPC writes it, with `proven` and its file."""
    return {**receipt.json, "proven": True, "file": str(receipt.file)}


def countersign(actor: Actor, partial: "SignedTransaction") -> dict[str, Any]:
    """Ask for confirmation, sign a transaction that another account has signed, and submit it."""
    from node.client.instructions import list_calls

    warn_of_equal(actor, partial.tx.actors, list_calls(partial.tx.program))
    session.terminal.confirm(_("Sign and send?"))
    return to_json(actor.signer.countersign(partial))


def find_gas_terms(actor: Actor) -> "GasTerms":
    """Return what gas costs now, or what the sponsor of this run pays for."""
    return actor.signer.fetch_gas_terms(session.find_sponsor())


def simulate_calls(actor: Actor, calls: tuple[Value, ...], terms: "GasTerms") -> dict[str, Any]:
    """Return the receipt that a program would have, even if that receipt reports a failure."""
    from node.client.simulation import Draft, simulate

    return simulate(actor.signer.context, Draft(actor.address, (actor.address,), calls), terms)
