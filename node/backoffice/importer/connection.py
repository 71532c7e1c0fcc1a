"""The chain and the keys with which the commands of `coopd import` work."""

from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

from cyclopts import Parameter

from node.cli.session import session
from node.client.rpc import ASK_ANOTHER, RpcClient
from node.client.transactions import read_clock
from node.common.errors import OperationError
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import _
from protocol.types import Height
from protocol.vm.view import MemoryState

if TYPE_CHECKING:
    from node.backoffice.importer.ports import Registrar
    from node.cli.operator.target_node import TargetNode
    from protocol.crypto import SecretKey
    from protocol.types import Address


@Parameter(name="*")
@dataclass(frozen=True)
class RegistrarOptions:
    """Options of every command that needs the registrar's key.

    Args:
        wallet: Directory of your keys, as used by `coop`. Default: the founder's, or else COOP_HOME.
        key: Name of the registrar's key, if there are several keys.
    """

    wallet: Path | None = None
    key: Annotated[str | None, Parameter(name="--as")] = None


class Gateways:
    """A chain behind several gateways: when one fails, the next one gets this call and the later ones."""

    def __init__(self, place: "TargetNode", clients: Sequence[RpcClient]) -> None:
        self.genesis = place.genesis
        self._config = place.configs[0]
        self._clients = list(clients)

    def call(self, method: str, **params: Any) -> Any:
        """Call an RPC method.

        Raises:
            OperationError: a gateway refuses, or none answers.
        """
        return self._query(lambda client: client.call(method, **params))

    def read_clock(self) -> int:
        """Return the time from which a transaction's life counts, Unix seconds."""
        return int(self._query(lambda client: read_clock(client, self.genesis)))

    def copy_state(self) -> tuple[Height, MemoryState]:
        """Return the newest height of this machine's node, and a copy of the state after it."""
        from node.common.plugins.loading import install_plugins
        from node.store.store import Store

        install_plugins(self._config.plugins)
        with closing(Store.open(self._config.store_path, readonly=True)) as store, store.view() as view:
            return Height(view.height), MemoryState(dict(view.items()))

    def find_client(self) -> RpcClient:
        """Return a gateway that answers."""
        self.call("node_getStatus")
        return self._clients[0]

    def _query(self, ask: Callable[[RpcClient], Any]) -> Any:
        failures: list[Failure] = []
        while len(failures) < len(self._clients):
            try:
                return ask(self._clients[0])
            except Failure as failure:
                if slug_of(failure) not in ASK_ANOTHER:
                    raise _error_of(failure) from None
                failures.append(failure)
                self._clients.append(self._clients.pop(0))
        raise _error_of(failures[0])


def open_chain(place: "TargetNode", urls: Sequence[str] = ()) -> Gateways:
    """Return the chain of a node, behind its own gateway and those of other operators.

    These answer public methods alone, which is all that sending the parts takes.
    """
    from node.cli.operator.target_node import client_of

    others = [RpcClient(url, None, session.terminal.language) for url in urls]
    return Gateways(place, [*map(client_of, place.configs), *others])


def open_registrar(place: "TargetNode", options: RegistrarOptions) -> "Registrar":
    """Open the key of who brings the books, and the vault that `coop kyc` has for it.

    Raises:
        Failure: there is no key, or one must be named.
    """
    from node.backoffice.importer.ports import Registrar
    from node.wallet.home import find_vault
    from node.wallet.kyc_vault import Vault

    wallet, address, secret = open_wallet_key(place, options.wallet, options.key)
    return Registrar(address, secret, Vault(find_vault(wallet, address), secret))


def open_wallet_key(
    place: "TargetNode", folder: Path | None, key: str | None
) -> "tuple[Path, Address, SecretKey]":
    """Open a key of a folder of `coop`; returns the folder, the key's account, and the key.

    Raises:
        Failure: there is no key, or one must be named.
    """
    wallet = folder or place.wallet
    return wallet, *open_named_key(wallet, key)


def open_named_key(wallet: Path, key: str | None) -> "tuple[Address, SecretKey]":
    """Open the key that is named, the only one, or the one that `coop` prefers; with its account.

    Raises:
        Failure: there is no key, or one must be named.
    """
    from node.client.board import open_key
    from node.common.parsing import find_name, read_text_file
    from node.wallet.home import DEFAULT_KEY_FILE, find_account
    from node.wallet.keyring import Keyring

    ring, chosen = Keyring(wallet / "keys"), wallet / DEFAULT_KEY_FILE
    names = ring.names()
    wanted = key or (read_text_file(chosen) if chosen.exists() else "")
    name = names[0] if len(names) == 1 and not key else find_name(wanted, names)
    if name is None:
        raise Failure(
            _("Your key was not found."),
            _("{path} contains these keys: {names}.", path=wallet / "keys", names=", ".join(names) or "-"),
            _("specify the wallet and the key: --wallet DIR --as NAME"),
            "books.no_key",
            Exit.USAGE,
        )
    secret = open_key(ring, name)
    return find_account(wallet, secret.public_key), secret


def _error_of(failure: Failure) -> OperationError:
    return OperationError(slug_of(failure), failure.what, failure.why, failure.do)
