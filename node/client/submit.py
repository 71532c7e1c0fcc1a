"""Submit a member's transaction: simulate, confirm, sign, send, and verify the receipt.

What is done is a program of calls (`arguments.py` reads them). Everything is tried on the node's state before
it is signed, so a refusal costs nothing; what is shown afterwards is what the proven receipt says.
"""

import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.client.gas import TRIAL_GAS_BOUGHT, TRIAL_GAS_MIN, GasTerms
from node.client.known_contracts import BUILTIN_NAMES, KnownContracts
from node.client.lookups import check_list_length
from node.client.outbox import Outbox, Record, TxStatus, Unanswered
from node.client.rpc import WRONG_KEY, RpcClient
from node.client.signers import is_signer, not_opened, not_signer
from node.client.transactions import build_transaction, read_clock, read_time, send, sign_transaction
from node.common.errors import OperationError
from node.common.failure import Exit, Failure, failure_of_error, slug_of
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.addresses import format_address
from protocol.chain.genesis import Genesis
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address

if TYPE_CHECKING:
    from node.client.verify.receipts import Proven
    from protocol.vm.contract import Contract, Method


@dataclass(frozen=True, slots=True)
class Account:
    """The account that acts, and the chain on which it does."""

    name: str
    address: Address
    client: RpcClient
    genesis: Genesis
    words: CallParser

    @property
    def account(self) -> str:
        """Return the address as it is written."""
        return session.home.format_address(self.address)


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


def open_actor() -> Account:
    """Return who acts in this run.

    Raises:
        Failure: no key, no chain, or the node does not answer.
    """
    name, address = session.me()
    client, genesis = session.client(), session.home.chain().genesis
    return Account(name, address, client, genesis, open_words(client, genesis))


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


def simulate(actor: Account, calls: tuple[Value, ...], terms: GasTerms, gas: int = 0) -> dict[str, Any]:
    """Return the receipt that a program would have.

    Raises:
        Failure: it would be refused.
    """
    trial = simulate_calls(actor, calls, terms, gas)
    if not trial["ok"]:
        raise _refuse(trial, actor.words)
    return trial


def simulate_calls(actor: Account, calls: tuple[Value, ...], terms: GasTerms, gas: int = 0) -> dict[str, Any]:
    """Return the receipt that a program would have, also one that says it failed."""

    def simulate(now: int, **at: int) -> Any:
        tx = terms.apply(
            build_transaction(actor.genesis, actor.address, calls, now=now), gas or terms.trial_gas
        )
        return actor.client.call("tx_simulate", tx="0x" + tx.encode().hex(), **at)

    try:
        trial: dict[str, Any] = simulate(actor.words.now)
    except Failure as failure:
        if slug_of(failure) not in ("tx.expired", "tx.expiry_too_far"):
            raise
        # A trial runs at the time of the newest block, which after a stop is far from ours.
        head = actor.client.call("chain_getHeader", block="latest")
        trial = simulate(head["time"] // 1_000, at=head["height"])
    return trial


def warn_of_equal(actor: Account, actors: tuple[Address, ...], calls: tuple[Value, ...]) -> None:
    """Warn before a program that equals one without an answer."""
    outbox, terminal = Outbox(session.home), session.terminal
    for one in outbox.load(actor.address):
        if one.record.is_told or not one.is_like(actors, calls, session.command):
            continue
        standing = one.fetch_status(actor.client)
        if standing in (TxStatus.EXPIRED, TxStatus.FAILED):
            outbox.remove(one.signed.id)
            continue
        is_open, cure = standing is TxStatus.OPEN, f"coop tx resend {one.ref}"
        why = tr("an identical transaction was sent before, and ")
        why += tr("is still pending.") if is_open else tr("was completed.")
        warning = tr("Warning: {why} This is a second one. For the first: ", why=why)
        terminal.warn(warning + cure)


def sign(actor: Account, calls: tuple[Value, ...], terms: GasTerms, gas: int) -> SignedTransaction:
    """Ask, and sign; the life of the transaction begins once the member has answered."""
    announce_fee(terms, gas, actor.words)
    session.terminal.confirm(_("Sign and send?"))
    secret = session.load_key(actor.name)
    built = build_transaction(
        actor.genesis, actor.address, calls, now=read_clock(actor.client, actor.genesis)
    )
    return sign_transaction(actor.genesis, terms.apply(built, gas), secret)


def deliver(actor: Account, signed: SignedTransaction) -> dict[str, Any]:
    """Send what is signed, and prove its receipt; returns and raises as `act` does."""
    receipt, _, file = send_once(actor, signed)
    return {**receipt, "proven": True, "file": str(file)}


def send_once(actor: Account, signed: SignedTransaction) -> "tuple[dict[str, Any], Proven, Path]":
    """Save what is signed, send it, and prove its receipt; returns that, what it proves, and its file."""
    record = Record(
        "0x" + signed.raw.hex(), actor.name, actor.account, session.command, actor.words.height(), time.time()
    )
    outbox, one = Outbox(session.home), Unanswered(signed, record)
    outbox.save(one)
    session.has_sent = True
    session.terminal.note(session.terminal.translate(_("sent      {ref}  waiting", ref=one.ref)))
    try:
        receipt = send(actor.client, signed)
    except Failure as failure:
        if failure.is_applied_unknown:
            raise leave_open(failure, one) from None
        outbox.remove(signed.id)
        raise
    return receipt, *settle(actor.words, one, receipt)


def settle(words: CallParser, one: Unanswered, receipt: dict[str, Any]) -> "tuple[Proven, Path]":
    """Prove and save the receipt that a node has given, and take its transaction out of the outbox.

    Raises:
        Failure: the program has failed; or there is no proof, and the transaction stays.
    """
    from node.client.verify.fetch import prove

    outbox = Outbox(session.home)
    if not receipt["ok"]:
        outbox.remove(one.signed.id)
        raise _refuse(receipt, words)
    try:
        proven = prove(words.client, one.signed.id, one.record.transaction, session.home.epochs())
    except (Failure, OperationError) as error:
        said = tr(
            "the node reports {ref} as committed at height {height:,}, but there is a problem with its "
            "receipt:",
            **receipt,
        )
        session.terminal.note(said)
        failure = error if isinstance(error, Failure) else failure_of_error(error)
        if slug_of(failure) == WRONG_KEY:  # It has replaced this key, which reads nothing any more.
            outbox.remove(one.signed.id)
        elif failure.label.startswith("member."):  # This folder has something to accept or to repair.
            outbox.mark_told(one)
        else:
            raise leave_open(failure, one) from None
        failure.is_applied_unknown = True
        raise failure from None
    outbox.remove(one.signed.id)
    return proven


def _refuse(receipt: dict[str, Any], words: CallParser) -> Failure:
    from node.client.describe.failures import failure_of  # It loads all contracts, for their errors.

    return failure_of(receipt, words)


def leave_open(failure: Failure, one: Unanswered) -> Failure:
    """Return a failure as one after which a transaction may still be done, with the one safe way on."""
    do = _("do not sign it again; to resend the same transaction, run: ")
    do += f"coop tx resend {one.ref}"
    return Failure(failure.what, failure.why, do, failure.label, Exit.UNKNOWN, is_applied_unknown=True)


def find_gas_terms(actor: Account, *, will_sign: bool = False) -> GasTerms:
    """Ask what gas costs now, and whether the sponsor who was named pays for it.

    Raises:
        Failure: he pays for nothing of this member; there is no account; the key that will sign is not its.
    """
    account = actor.client.call("auth_account", address=actor.account)["value"]
    if account is None:
        raise not_opened(actor.address)
    if will_sign and not is_signer(actor.name, actor.address, account["policy"]):
        raise not_signer(actor.name, actor.address)
    if session.sponsor is not None:
        payer = session.home.find_address(session.sponsor)
        return GasTerms(payer, min(_find_free_gas(actor, payer), _find_granted_gas(actor, payer)))
    free = int(account["freeGas"])
    fee = None if free >= TRIAL_GAS_BOUGHT else actor.client.call("auth_fee")["value"]
    return GasTerms(0, free) if fee is None else GasTerms(0, free, fee["price"], fee["asset"])


def _find_free_gas(actor: Account, address: Address) -> int:
    known = actor.client.call("auth_account", address=session.home.format_address(address))
    return 0 if known["value"] is None else int(known["value"]["freeGas"])


def _find_granted_gas(actor: Account, sponsor: Address) -> int:
    """Return what is left of a sponsor's grant since its newest use; a new period may have begun."""
    hrp = session.home.chain().hrp
    for number in query_all(actor.client, "grants_byGrantee", address=format_address(actor.address, hrp)):
        row = run_query(actor.client, "grants_grant", grant=number)
        if row["grantor"] == format_address(sponsor, hrp) and int(row["gas"]):
            return max(TRIAL_GAS_MIN, int(row["gas"]) - int(row["gasUsed"]))
    raise Failure(
        NOTHING_SIGNED,
        _("{who} does not sponsor gas for {name}.", who=session.home.name_of(sponsor), name=actor.name),
        _("ask them to run: coop sponsor give NAME; or leave out --sponsor"),
        "gas.no_sponsor",
    )


def announce_fee(terms: GasTerms, gas_limit: int, words: CallParser) -> None:
    """Say before it is signed what the gas of a program costs, when it costs anything."""
    fee = terms.compute_fee(gas_limit)
    if fee:
        said = tr(
            "fee       {fee}, for {gas:,} gas above the free quota",
            fee=words.format_amount(fee, terms.asset),
            gas=gas_limit - terms.free,
        )
        session.terminal.note(said)


def call_unredacted(client: RpcClient, method: str, **params: Any) -> Any:
    """Call a method; where totals of few members are hidden, once more as who acts: an officer sees them."""
    answer = client.call(method, **params)
    if "hidden" in answer:
        with suppress(Failure):  # Who has no key here sees what is public.
            client.sign_in()
            return client.call(method, **params)
    return answer


def run_query(client: RpcClient, method: str, **params: Any) -> Any:
    """Ask a query; returns its value, or fails when the thing does not exist.

    Raises:
        Failure: there is none, or the node refused.
    """
    value = client.call(method, **params)["value"]
    if value is None:
        shown = ", ".join(f"{name} {given}" for name, given in params.items())
        raise Failure(
            _("There is no item with that number or name."),
            _("{method}: {shown}.", method=method, shown=shown, values="、".join(map(str, params.values()))),
            _("check it"),
            "cli.nothing",
        )
    return value


def query_all(client: RpcClient, method: str, key: str = "", after: Any = None, **params: Any) -> list[Any]:
    """List what a query answers, page by page to its end, all from the height of the first page.

    Args:
        key: field of a row after which the next page begins; empty: the row itself says it.
        after: what the first page begins after.

    Raises:
        Failure: cli.list_too_long; or the node refused.
    """
    return query_all_at(client, method, key, after, **params)[1]


def query_all_at(
    client: RpcClient, method: str, key: str = "", after: Any = None, **params: Any
) -> tuple[int, list[Any]]:
    """As `query_all`, with the height at which all of it holds."""
    answer = client.call(method, after=after, **params)
    height, page = int(answer["height"]), answer["value"]
    rows: list[Any] = list(page)
    while len(page) >= QUERY_ITEMS_MAX:
        page = client.call(method, after=page[-1][key] if key else page[-1], at=height, **params)["value"]
        rows += page
        check_list_length(method, rows)
    return height, rows
