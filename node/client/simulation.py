"""What a gateway is asked before anything is signed: the terms of gas, and what a program would do."""

from dataclasses import replace
from typing import Any, NamedTuple

from node.client.account_keys import not_opened
from node.client.context import Context
from node.client.errors import Refused, refusals
from node.client.gas import TRIAL_GAS_BOUGHT, TRIAL_GAS_MIN, GasTerms
from node.client.json_values import from_hex, to_hex
from node.client.queries import query_all, run_query
from node.client.transactions import build_transaction, read_time
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.chain.genesis import Genesis
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import Transaction
from protocol.codec import Value
from protocol.types import Address


class Draft(NamedTuple):
    """A transaction that still lacks its gas, its nonce and its expiry.

    Args:
        sender: The actor who pays for the gas, unless a sponsor does.
        actors: All actors, in ascending order.
    """

    sender: Address
    actors: tuple[Address, ...]
    calls: tuple[Value, ...]

    def build(self, genesis: Genesis, terms: GasTerms, gas_limit: int, now: int) -> Transaction:
        """Return the transaction with a new nonce, valid for a short time from `now`."""
        tx = terms.apply(build_transaction(genesis, self.sender, self.calls, now=now), gas_limit)
        payer = self.actors.index(self.sender) if isinstance(tx.payer, int) else tx.payer
        return replace(tx, actors=self.actors, payer=payer)


class AccountState(NamedTuple):
    """The key policy and the free gas of an account at a height; the policy is None until it is revealed."""

    height: int
    policy: Any
    free_gas: int


def fetch_account(context: Context, address: Address) -> AccountState:
    """Return the state of an account.

    Raises:
        Refused: the account has not been opened.
    """
    answer = context.rpc.call("auth_account", address=context.profile.format_address(address))
    if (account := answer["value"]) is None:
        raise not_opened(context.profile, address)
    return AccountState(int(answer["height"]), account["policy"], int(account["freeGas"]))


def fetch_own_terms(context: Context, free_gas: int) -> GasTerms:
    """Return what gas costs an account that pays for itself."""
    fee = None if free_gas >= TRIAL_GAS_BOUGHT else context.rpc.call("auth_fee")["value"]
    return GasTerms(0, free_gas) if fee is None else GasTerms(0, free_gas, fee["price"], fee["asset"])


def fetch_sponsored_terms(context: Context, address: Address, name: str, sponsor: Address) -> GasTerms:
    """Return the gas that is left of a sponsor's grant since its last use; a new period may have begun.

    Raises:
        Refused: the sponsor has granted no gas to this account.
    """
    rpc, profile = context.rpc, context.profile
    grantor = profile.format_address(sponsor)
    account = rpc.call("auth_account", address=grantor)["value"]
    free = 0 if account is None else int(account["freeGas"])
    for number in query_all(rpc, "grants_byGrantee", address=profile.format_address(address)):
        row = run_query(rpc, "grants_grant", grant=number)
        if row["grantor"] == grantor and int(row["gas"]):
            return GasTerms(sponsor, min(free, max(TRIAL_GAS_MIN, int(row["gas"]) - int(row["gasUsed"]))))
    failure = Failure(
        NOTHING_SIGNED,
        _("{who} does not sponsor gas for {name}.", who=profile.name_of(sponsor), name=name),
        _("ask them to run: coop sponsor give NAME; or leave out --sponsor"),
        "gas.no_sponsor",
    )
    raise Refused(failure)


def simulate(context: Context, draft: Draft, terms: GasTerms, gas_limit: int | None = None) -> dict[str, Any]:
    """Return the receipt that a transaction would have, even if that receipt reports a failure.

    Raises:
        Refused: the gateway would not accept the transaction.
    """
    rpc, genesis = context.rpc, context.genesis

    def run(now: int, **at: int) -> dict[str, Any]:
        tx = draft.build(genesis, terms, gas_limit or terms.trial_gas, now)
        with refusals():
            return dict(rpc.call("tx_simulate", tx=to_hex(tx.encode()), **at))

    try:
        return run(context.formatter.now if context.formatter else read_time(rpc, genesis))
    except Refused as refusal:
        if slug_of(refusal) not in ("tx.expired", "tx.expiry_too_far"):
            raise
    # A simulation runs at the time of the latest block, which is far from ours after an outage.
    head = rpc.call("chain_getHeader", block="latest")
    return run(head["time"] // 1_000, at=head["height"])


def check_simulation(context: Context, receipt: dict[str, Any], reader: Address) -> dict[str, Any]:
    """Return the receipt of a simulation that has succeeded, or raise as `check_success` does."""
    if not receipt["ok"]:
        check_success(context, decode_receipt(from_hex(receipt["raw"])), reader)
    return receipt


def check_success(context: Context, receipt: Receipt, reader: Address) -> None:
    """Check that the program of a receipt has succeeded.

    Raises:
        Refused: with the rule, the limit and the actual value.
    """
    if not receipt.is_ok:
        from node.client.describe.failures import failure_of  # It loads all contracts, for their errors.

        formatter = context.open_formatter(context.language, reader)
        raise Refused(failure_of({"raw": to_hex(receipt.encode())}, formatter, reader), receipt.reason)
