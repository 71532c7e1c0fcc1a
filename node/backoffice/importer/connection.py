"""The connection to the chain that receives an import."""

from collections.abc import Callable, Sequence
from contextlib import closing
from typing import Any

from node.client.rpc import ASK_ANOTHER, RpcClient
from node.client.transactions import read_clock
from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Failure, slug_of
from protocol.chain.genesis import Genesis
from protocol.types import Height
from protocol.vm.view import MemoryState


class Gateways:
    """A chain behind several gateways: when one fails, the next one gets this call and the later ones."""

    def __init__(self, genesis: Genesis, config: Config, clients: Sequence[RpcClient]) -> None:
        self.genesis = genesis
        self.config = config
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

        install_plugins(self.config.plugins)
        with closing(Store.open(self.config.store_path, readonly=True)) as store, store.view() as view:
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


def _error_of(failure: Failure) -> OperationError:
    return OperationError(slug_of(failure), failure.what, failure.why, failure.do)
