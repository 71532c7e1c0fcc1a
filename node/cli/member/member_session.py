"""The state of one run of `coop`: global options, gateways, opened keys."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from node.cli.member.language import learn_vocabulary
from node.cli.terminal import Terminal, default_language
from node.client.failover import Gateways
from node.client.known_contracts import KnownContracts
from node.client.local_token import find_own_token
from node.client.lookups import try_asking
from node.client.profile import Connection, Profile
from node.client.rpc import RpcClient
from node.client.signers import KeyringSigner, sign_proof
from node.common.failure import Failure
from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.message import Translator
from protocol.crypto import SecretKey
from protocol.types import Address, PublicKey

if TYPE_CHECKING:
    from node.client import Client
    from protocol.vm.contract import Registry


class Identity(NamedTuple):
    """The name of the key that acts, and the account for which it does."""

    name: str
    address: Address


class Session:
    """What the flags of this run say.

    Attributes:
        command: digest of the words that were typed.
        has_sent: a transaction has left this machine.
    """

    def __init__(self) -> None:
        self.terminal = Terminal(language=default_language())
        self.home = Profile(None)
        self.rpc: str | None = None
        self.acts_as: str | None = None
        self.account: str | None = None
        self.command = ""
        self.has_sent = False
        self.sponsor: str | None = None
        self.cosigner: str | None = None
        self.has_plugins = False
        self._contracts: KnownContracts | None = None
        self._clients: dict[tuple[object, ...], Client] = {}
        self._proofs: dict[str, str] = {}
        self._readers: list[str] = []
        self._secrets: dict[PublicKey, SecretKey] = {}
        self._gateways: dict[Connection, Gateways] = {}

    def connect(self, rpc: RpcClient | None = None) -> "Client":
        """Return the client of this run, through which every transaction is signed, sent and verified.

        Args:
            rpc: a connection that is open already, which saves opening another.
        """
        from node.cli.member.progress import Progress
        from node.client.client import Client
        from node.client.context import Context
        from node.client.outbox import Outbox

        options = (self.home, self.rpc, self.terminal.language, self.command)
        if options not in self._clients:
            progress = Progress(
                lambda text: self.terminal.note(self.terminal.translate(text)), self._mark_sent
            )
            context = Context(
                rpc or self.client(),
                self.home,
                Outbox(self.home),
                self._open_contracts(),
                self.terminal.language,
                command=self.command,
                observer=progress,
            )
            self._clients[options] = Client(context)
        return self._clients[options]

    def _mark_sent(self) -> None:
        self.has_sent = True

    def client(self) -> RpcClient:
        """Return a connection to the node; of several known ones to the first that is ready."""
        connection = Connection(self.rpc) if self.rpc else self.home.connection()
        if connection not in self._gateways:
            genesis_hash = "0x" + self.home.chain().genesis.compute_hash().hex() if connection.others else ""
            urls = (connection.url, *connection.others)
            self._gateways[connection] = Gateways(urls, partial(self.open_client, connection), genesis_hash)
            if self.terminal.language != ENGLISH:
                setup = try_asking(self._gateways[connection].client(), "page_getSetup")
                learn_vocabulary(self.home.path, setup.get("chineseWords"))
        return self._gateways[connection].client()

    def query_each_node(self, method: str, **params: Any) -> list[tuple[RpcClient, Any]]:
        """Call every known gateway, for what each keeps by itself; one that fails is named in a warning.

        Raises:
            Failure: all fail.
        """
        connection = Connection(self.rpc) if self.rpc else self.home.connection()
        answers, failures = [], []
        for url in (connection.url, *connection.others):
            client = self.open_client(connection, url)
            try:
                answers.append((client, client.call(method, **params)))
            except Failure as failure:
                failures.append((url, failure))
        if not answers:
            raise failures[0][1]
        for url, refusal in failures:
            self.terminal.warn(f"{url}: {self.terminal.translate(refusal.what)}")
        return answers

    def open_client(self, connection: Connection, url: str) -> RpcClient:
        """Return a client of one gateway; a token is shown to the node alone that it is of."""
        token = connection.token if url == connection.url else None
        token = token or find_own_token(url, self.home.path / "genesis.bin")
        client = RpcClient(url, token, self.terminal.language, sign_in=None if token else self._sign_in)
        client.sign_in_again = self._sign_in_again
        return client

    def open_client_as(self, sign_in: Callable[[str], str]) -> RpcClient:
        """Return a client of the gateway in use, for another account than the one that acts."""
        return RpcClient(self.client().url, None, self.terminal.language, sign_in=sign_in)

    def _sign_in(self, host: str) -> str:
        """Return a proof for a gateway that the key which acts is here now; one for all of this run."""
        if host not in self._proofs:
            self._proofs[host] = self._make_proof(host, *self.me())
        return self._proofs[host]

    def _sign_in_again(self, host: str) -> str | None:
        """Return a proof by another key of the same account: a rotation's receipt is for the new one."""
        first, address = self.me()
        for name in self.home.list_keys_of(address):
            if name != first and name not in self._readers:
                self._readers.append(name)
                self._proofs[host] = self._make_proof(host, name, address)
                return self._proofs[host]
        return None

    def _make_proof(self, host: str, name: str, address: Address) -> str:
        return sign_proof(self.load_key(name), self.home.chain().genesis.compute_hash(), host, address)

    def me(self) -> Identity:
        """Return who acts.

        Raises:
            Failure: there is none, or one must be named.
        """
        name = self.home.pick_key(self.acts_as)
        if self.account is None:
            return Identity(name, self.home.account_of(name))
        return Identity(name, self.home.find_address(self.account))

    def switch_key(self, name: str) -> None:
        """Act with another key from now on, and sign in with it when a gateway next asks."""
        self.acts_as = name
        self._proofs, self._readers, self._gateways, self._clients = {}, [], {}, {}

    @contextmanager
    def aside(self, key: str, account: str) -> Iterator[None]:
        """Do what a member has ordered earlier, silently and whatever the flags of this run say."""
        before = dict(vars(self))
        self.switch_key(key)
        self.account, self.sponsor, self.command = account, None, ""
        self.terminal = Terminal(quiet=True, yes=True, language=self.terminal.language)
        try:
            yield
        finally:
            vars(self).update(before)

    def load_plugins(self, names: tuple[str, ...]) -> None:
        """Load contracts of the co-op's own, each `name==version`, to call them by name.

        Raises:
            OperationError: plugin.*.
        """
        from node.common.plugins.loading import install_plugins

        install_plugins(names)
        self.has_plugins = True

    def contracts(self) -> "Registry":
        """Return the builtins in their newest versions; with plugins, all as the chain runs them.

        A module is there in the version that is on, else in its newest one.

        Raises:
            Failure: the node does not answer; asked only with plugins, or two versions of a module.
        """
        return self._open_contracts().load_registry()

    def fetch_versions(self) -> dict[int, int]:
        """Ask which version of each contract the chain runs, except for the first versions of builtins."""
        return self._open_contracts().fetch_versions()

    def _open_contracts(self) -> KnownContracts:
        if self._contracts is None:
            self._contracts = KnownContracts(lambda: self.client(), has_plugins=self.has_plugins)
        return self._contracts

    def load_key(self, name: str) -> SecretKey:
        """Open a key of this folder; its passphrase is asked for and stretched once a run."""
        entry = self.home.keyring.entry(name)
        if entry.public_key not in self._secrets:
            asked = tr("passphrase of {name}: ", name=name)
            passphrase = self.terminal.secret(asked) if entry.encrypted else None
            self._secrets[entry.public_key] = self.home.keyring.load(name, passphrase)
        return self._secrets[entry.public_key]

    def open_signer(self, name: str) -> KeyringSigner:
        """Return a key of this directory as a signer; its passphrase is asked for when it first signs."""
        return KeyringSigner(self.home.keyring, name, self.load_key)

    def find_sponsor(self) -> Address | None:
        """Return the account that `--sponsor` names."""
        return None if self.sponsor is None else self.home.find_address(self.sponsor)

    def load_other_keys(self) -> Iterator[SecretKey]:
        """Open one by one the account's other keys of this folder: what an earlier one sealed, it opens."""
        acting, address = self.me()
        return (self.load_key(name) for name in self.home.list_keys_of(address) if name != acting)


session = Session()


def tr(text: str, context: str = "", /, **values: object) -> str:
    """Return a text in the language of the terminal, with its placeholders filled."""
    return Translator(session.terminal.language)(text, context, **values)
