"""The connection to one co-op."""

from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Self

from node.client.account import Account
from node.client.context import Context
from node.client.failover import Gateways, check_chain, fetch_genesis
from node.client.json_values import to_hex
from node.client.known_contracts import KnownContracts
from node.client.outbox import Outbox
from node.client.profile import Connection, Profile
from node.client.reader import Reader, fetch_success
from node.client.receipt import Receipt
from node.client.rpc import NOT_YOURS, RpcClient
from node.client.signers import Signer, as_signer, sign_proof
from node.client.submit import resend
from node.client.transient import TransientOutbox, TransientProfile
from node.common.failure import Failure, slug_of
from node.common.i18n.catalogue import ENGLISH
from node.wallet.home import find_account
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.contracts.policies import compute_address
from protocol.crypto import SecretKey
from protocol.types import Address, PublicKey, TxId

SignIn = Callable[[str], str]


class Client(Reader):
    """A connection to one co-op, pinned to its chain. `Client.connect` returns one.

    Its own queries are anonymous, or made with the gateway token. Use a client in one thread at a time.
    """

    def __init__(self, context: Context, open_rpc: Callable[[SignIn], RpcClient] | None = None) -> None:
        """Take `open_rpc` to give each account a connection of its own; without it, all share one."""
        super().__init__(context)
        self._open_rpc = open_rpc
        self._accounts: dict[Address, Account] = {}

    @classmethod
    def connect(
        cls,
        urls: str | Sequence[str],
        *,
        profile: Path | str | None = None,
        token: str | None = None,
        genesis: Genesis | None = None,
        language: str = ENGLISH,
        verify: bool = True,
    ) -> Self:
        """Connect to a co-op's gateways and pin its chain. When one gateway fails, the next one is used.

        Args:
            urls: One gateway, or several in order of preference.
            profile: The directory for the pinned chain, the outbox and the receipts, as `coop --home` takes
                it. It is created if necessary. Without it, the outbox lasts only as long as the client.
            token: The token of the first gateway. It is sent to no other.
            genesis: The chain to pin. Default: that of the first gateway that answers.
            language: The language of errors and descriptions.
            verify: Verify the receipt of each submitted transaction. Turn it off only for your own node.

        Raises:
            Failure: no gateway answers, or the profile has pinned a different chain.
        """
        urls = [urls] if isinstance(urls, str) else list(urls)
        if not urls:
            raise ValueError("at least one gateway is required")

        def open_gateway(url: str, sign_in: SignIn | None = None) -> RpcClient:
            own_token = token if url == urls[0] else None
            return RpcClient(url, own_token, language, sign_in=None if own_token else sign_in)

        genesis = genesis or fetch_genesis(map(open_gateway, urls))
        genesis_hash = to_hex(genesis.compute_hash())

        def open_rpc(sign_in: SignIn | None) -> RpcClient:
            return Gateways(urls, partial(open_gateway, sign_in=sign_in), genesis_hash).client()

        home = TransientProfile(genesis) if profile is None else Profile(Path(profile))
        if home.is_connected():
            check_chain(urls[0], genesis_hash, to_hex(home.chain().genesis.compute_hash()))
        else:
            home.pin(Connection(urls[0], None, tuple(urls[1:])), genesis)
        return cls(_open_context(open_rpc(None), home, language, verifies=verify), open_rpc)

    @property
    def genesis(self) -> Genesis:
        """Return the genesis file of the pinned chain."""
        return self.context.genesis

    def account(
        self,
        signer: Signer | SecretKey,
        /,
        *cosigners: Signer | SecretKey,
        address: Address | None = None,
        policy: Value = None,
    ) -> Account:
        """Return the account for which keys sign.

        Args:
            cosigners: Further keys, for an account that needs several signatures.
            address: The account, if its keys have changed since it was opened. Default: the account of the
                policy, or the one that the profile records for the key, or the one derived from the key.
            policy: The key policy of an account with several keys, which its first transaction reveals.
        """
        signers, context = [as_signer(key) for key in (signer, *cosigners)], self.context
        if address is None and policy is not None:
            address = compute_address(policy)
        address = address or find_account(context.profile.path, PublicKey(signers[0].public_key))
        if self._open_rpc is not None:
            sign_in = partial(sign_proof, signers[0], self.genesis.compute_hash(), address=address)
            context = context._replace(rpc=self._open_rpc(sign_in))
            if address in self._accounts:
                self._accounts[address].context.rpc.close()
        self._accounts[address] = Account(context, address, signers, policy)
        return self._accounts[address]

    def list_pending(self) -> list[TxId]:
        """List the transactions in the outbox, newest first. Resend each of them after a restart."""
        return [entry.signed.id for entry in self.context.outbox.load()]

    def resend(self, tx_id: TxId, /) -> Receipt:
        """Send a transaction of the outbox again, byte for byte, and return its receipt.

        It is never executed twice. If the gateway shows records only to their member, call `account` for the
        sender first, or its receipt cannot be verified. For a transaction that has left the outbox, this only
        returns the receipt.

        Raises:
            Refused: it has failed, or has expired without being executed.
            OutcomeUnknown: there is still no answer.
        """
        entry = self.context.outbox.find(tx_id)
        if entry is None:
            return self._find_receipt(tx_id)
        sender = self._accounts.get(self.context.profile.find_address(entry.record.account), self)
        return resend(sender.context, entry)

    def close(self) -> None:
        """Close the connections of the client and its accounts."""
        for reader in (self, *self._accounts.values()):
            reader.context.rpc.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _find_receipt(self, tx_id: TxId) -> Receipt:
        """Return the receipt of a successful transaction, asking as each account that may see it."""
        *readers, last = [self, *self._accounts.values()]
        for reader in readers:
            try:
                return fetch_success(reader, tx_id)
            except Failure as failure:
                if slug_of(failure) != NOT_YOURS:
                    raise
        return fetch_success(last, tx_id)


def trust_gateway(rpc: RpcClient, genesis: Genesis, language: str | None = None) -> Client:
    """Return a client over an open connection to the operator's own node, whose receipts are not verified."""
    return Client(_open_context(rpc, TransientProfile(genesis), language or rpc.language, verifies=False))


def _open_context(rpc: RpcClient, profile: Profile, language: str, *, verifies: bool) -> Context:
    outbox = Outbox(profile) if profile.is_persistent else TransientOutbox(profile)
    return Context(rpc, profile, outbox, KnownContracts(lambda: rpc), language, verifies)
