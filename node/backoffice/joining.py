"""What a new node needs of a running co-op: the genesis file, and the validators with their addresses.

Neither a gateway nor a founding folder is trusted. The genesis file must have the fingerprint that the
operator heard, and only keys that it leads to become peers, since a peer may fetch the whole ledger. A false
address does no harm beyond a failed connection.
"""

import time
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path
from typing import Annotated, NamedTuple
from urllib.parse import urlsplit

import msgspec

from node.backoffice.founding.cards import OPERATOR, Card, is_host
from node.backoffice.founding.genesis import Founding, make_founding
from node.client.failover import fetch_genesis
from node.client.json_values import to_hex
from node.client.proofs import fetch_epochs
from node.client.rpc import RpcClient
from node.client.verify.epochs import EpochChain
from node.common.config import Peer
from node.common.failure import Failure, slug_of
from node.common.fingerprint import compute_founding_number, is_same_number
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_WRITTEN
from protocol.chain.genesis import Genesis


class Network(NamedTuple):
    """A co-op as a new node finds it.

    Args:
        peers: the validators whose address is known.
        page_name: the name of the co-op, as members see it.
        founding: what the genesis file was built from, if it came from a founding folder.
    """

    genesis: Genesis
    peers: tuple[Peer, ...]
    page_name: str
    founding: Founding | None = None


class _Endpoint(msgspec.Struct, rename="camel"):
    node_key: str
    host: str
    port: Annotated[int, msgspec.Meta(ge=1, le=65_535)]


class _Setup(msgspec.Struct):
    name: str


def read_network(folder: Path, number: str) -> Network:
    """Rebuild the genesis file of a founding folder, and list the founding validators.

    Raises:
        FoundingRefused: the folder is incomplete or was changed.
        Failure: join.fingerprint.
    """
    founding = make_founding(folder, time.time_ns() // 1_000_000)
    _check_fingerprint(founding.genesis, number, str(folder))
    cards = [founding.people.cards[OPERATOR, name] for name in founding.plan.operators.validators]
    return Network(founding.genesis, tuple(map(to_peer, cards)), founding.plan.name, founding)


def fetch_network(url: str, number: str, restarts: Sequence[str], language: str) -> Network:
    """Fetch the genesis file from a gateway, verify every epoch since, and list today's validators.

    Args:
        restarts: the hashes of the restarts that the operator accepts.

    Raises:
        Failure: join.fingerprint, join.restart, join.no_peers, or the gateway fails.
        Rejected: its proofs are false.
    """
    with closing(RpcClient(url, language=language)) as client:
        genesis = fetch_genesis([client])
        _check_fingerprint(genesis, number, url)
        epochs = EpochChain(genesis)
        for one in restarts:
            epochs.accept_restart("0x" + one.removeprefix("0x"))
        try:
            fetch_epochs(client, epochs)
            endpoints = msgspec.convert(client.call("net_getEndpoints"), list[_Endpoint])
            setup = msgspec.convert(client.call("page_getSetup"), _Setup)
        except msgspec.ValidationError:
            raise _no_peers(url) from None
        except Failure as failure:
            if slug_of(failure) == "member.restart":
                do = _("ask the board for the hash of the restart, and add: --accept-restart HASH")
                raise Failure(failure.what, failure.why, do, "join.restart") from None
            raise _no_peers(url) if slug_of(failure) == "rpc.no_method" else failure from None
    validators = {to_hex(one.node_key): one for one in epochs.records[-1].validators}
    peers = []
    for endpoint in endpoints:
        host = endpoint.host or urlsplit(url).hostname or ""
        if is_host(host) and (validator := validators.pop(endpoint.node_key, None)):
            peers.append(Peer(validator.operator, validator.node_key, host, endpoint.port))
    if not peers:
        raise _no_peers(url)
    return Network(genesis, tuple(peers), setup.name)


def to_peer(card: Card) -> Peer:
    """Return the entry of the settings for an operator's card."""
    return Peer(card.name, card.key, card.host, card.port)


def _check_fingerprint(genesis: Genesis, number: str, source: str) -> None:
    if not is_same_number(number, compute_founding_number(genesis.compute_hash())):
        raise Failure(
            NOTHING_WRITTEN,
            _("the co-op at {source} does not have the genesis fingerprint that you entered.", source=source),
            _("check the source, and ask an operator to read out the 40 digits from: coopd peers"),
            "join.fingerprint",
        )


def _no_peers(url: str) -> Failure:
    return Failure(
        NOTHING_WRITTEN,
        _("{url} gave no address of a validator; it may run an older release.", url=url),
        _("use another operator's gateway, or a copy of the founding directory"),
        "join.no_peers",
    )
