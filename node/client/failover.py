"""The gateways that a member's program knows: it asks the first that is ready, and the next when that fails.

A transaction is signed once: whoever is asked next gets the same one, and the chain takes it once.
"""

from collections.abc import Callable, Iterable, Sequence
from contextlib import closing, suppress
from functools import partial
from typing import Final, NamedTuple

from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from protocol.chain.genesis import Genesis, decode_genesis

LOOK_SECONDS: Final = 10.0
"""How long a gateway may take to say how it is."""


class Look(NamedTuple):
    """What a gateway says of its node."""

    genesis_hash: str
    operator: str
    version: str
    height: int
    is_ready: bool


def look_at(client: RpcClient) -> Look:
    """Ask a gateway which chain its node follows, and how it is.

    Raises:
        Failure: it does not answer.
    """
    client.timeout = LOOK_SECONDS
    info, status = client.call("node_getInfo"), client.call("node_getStatus")
    return Look(
        str(info["genesisHash"]),
        str(status["operator"]),
        str(status["version"]),
        int(status["height"]),
        bool(status["ready"]),
    )


class Gateways:
    """The gateways of one client.

    Args:
        urls: in the order in which they are asked.
        open_client: makes a client of one of them.
        genesis_hash: of the chain that this program is pinned to, as 0x-hex.
    """

    def __init__(
        self, urls: Sequence[str], open_client: Callable[[str], RpcClient], genesis_hash: str
    ) -> None:
        self._urls = tuple(urls)
        self._left = list(urls)
        self._open_client = open_client
        self._genesis_hash = genesis_hash
        # Who knows one gateway has no choice, and need not ask first how it is.
        self._is_chosen = len(urls) == 1

    def client(self) -> RpcClient:
        """Return a client of the first that is ready; when none is, of the first that answers.

        Raises:
            Failure: none answers, or none serves the chain of this program.
        """
        if not self._is_chosen:
            self._choose()
        url = self._left[0]
        client = self._open_client(url)
        client.find_spare = partial(self._find_spare, url)
        return client

    def _find_spare(self, failed: str) -> RpcClient | None:
        """Leave a gateway until the others have failed too; return another one, if one answers."""
        if failed in self._left:
            self._left.remove(failed)
            self._is_chosen = False
        if self._left:
            with suppress(Failure):
                return self.client()
        self._left, self._is_chosen = list(self._urls), len(self._urls) == 1
        return None

    def _choose(self) -> None:
        """Bring the gateway to be asked to the front, and leave those that are of no use."""
        usable: list[str] = []
        failure: Failure | None = None
        for place, url in enumerate(self._left):
            try:
                with closing(self._open_client(url)) as client:
                    look = look_at(client)
                check_chain(url, look.genesis_hash, self._genesis_hash)
            except Failure as refusal:
                failure = refusal
                continue
            if look.is_ready:
                usable = [url, *usable, *self._left[place + 1 :]]
                break
            usable.append(url)
        if not usable:
            assert failure is not None, "there is at least one"
            raise failure
        self._left, self._is_chosen = usable, True


def fetch_genesis(clients: Iterable[RpcClient]) -> Genesis:
    """Return the genesis file of the first gateway that answers.

    Raises:
        Failure: none answers.
    """
    failure: Failure | None = None
    for client in clients:
        try:
            with closing(client):
                answer = client.call("chain_getGenesis")
        except Failure as silence:
            if silence.exit_code is not Exit.UNREACHABLE:
                raise
            failure = failure or silence
        else:
            return decode_genesis(bytes.fromhex(str(answer["raw"])[2:]))
    assert failure is not None, "there is at least one gateway"
    raise failure


def check_chain(url: str, served: str, pinned: str) -> None:
    """Refuse a gateway whose chain is not the one of this program, by their genesis hashes.

    Raises:
        Failure: `member.other_chain`.
    """
    if served != pinned:
        raise Failure(
            _("Not connected: this node serves a different chain from yours."),
            _("{url} has a different genesis; it may be the wrong node.", url=url),
            _("check the address; to change the chain on purpose: coop connect URL --replace"),
            "member.other_chain",
        )
