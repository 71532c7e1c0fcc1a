"""The relay of the module `bridge`: it carries headers and proofs between the gateways of two co-ops.

It decides nothing and keeps nothing: each round reads both chains and does what is missing, and each chain
checks what it is brought. It relays what its own co-op has sent, so no refund waits for the neighbour's
relay, and of the other gateway it needs only what is public.
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any, Final, Literal, NamedTuple, TypeVar

import msgspec

from node.client.client import trust_gateway
from node.client.json_values import from_hex, to_hex
from node.client.rpc import ASK_ANOTHER, RpcClient
from node.client.signers import sign_proof
from node.common.amounts import format_amount
from node.common.failure import Failure, slug_of
from node.common.i18n.message import Message, _
from protocol import codec
from protocol.addresses import choose_hrp, format_address
from protocol.chain.block import Header, decode_header
from protocol.chain.genesis import Genesis, decode_genesis
from protocol.chain.restart import is_restart, is_subset_restart
from protocol.chain.validators import EPOCH_BYTES_MAX, EpochRecord, read_epoch
from protocol.codec import Value
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.modules.bridge import first as bridge
from protocol.modules.bridge.first import PACKETS, RECEIVED
from protocol.money import SECONDS_PER_DAY
from protocol.params import STATE_VALUE_BYTES_MAX
from protocol.plugin.v2 import Record, SignedHeader, Table
from protocol.vm.gas import SIGNATURE

T = TypeVar("T")
R = TypeVar("R", bound=Record)

QUIET_SECONDS: Final = SECONDS_PER_DAY
"""Without payments a header is still shown so often: 30 days of silence freeze a peer."""
GAS: Final = 40_000
GAS_A_BYTE: Final = 40
"""Of a certificate, whose signatures are most of the work."""
SEAL_PAGES: Final = 10
"""That are fetched in one round: a gateway that never ends the list holds up nothing."""
NOT_CONNECTED: Final = "relay.not_connected"


class _Raw(msgspec.Struct):
    raw: str


class _Seal(msgspec.Struct):
    header: str
    certificate: str
    record: str


class _Seals(msgspec.Struct):
    seals: list[_Seal]
    next: int | None


class _Proof(msgspec.Struct):
    value: str | None
    page: str
    siblings: list[str]
    header: _Raw
    certificate: _Raw


class _Link(msgspec.Struct):
    peer: int
    symbol: str
    state: str
    epoch: str
    heard: int


class _Links(msgspec.Struct):
    value: list[_Link]


@dataclass(frozen=True, slots=True)
class Certified:
    """A header of one chain, in the form in which the other one takes it."""

    header: Header
    signed: SignedHeader

    @property
    def time(self) -> int:
        """Return its time, seconds."""
        return self.header.time_ms // 1_000


class Progress(NamedTuple):
    """A step that the relay has completed for a payment."""

    packet: int
    step: Literal["delivered", "back", "done"]
    text: Message


class _OtherGateway(RpcClient):
    """The gateway of the other co-op, which nobody here can start."""

    when_silent = _("check the address or contact the other co-op; the relay will retry, and nothing is lost")


class Side:
    """One of the two chains, through a gateway whose answers are believed in form only."""

    def __init__(self, client: RpcClient, genesis: Genesis, key: SecretKey) -> None:
        self.client, self.genesis, self._key = client, genesis, key
        self.chain, self.actor = genesis.compute_hash(), address_of_key(key.public_key)
        self.account = format_address(self.actor, choose_hrp(genesis.is_dev))
        self.records: list[EpochRecord] = [genesis.epoch]
        self.seals: list[Certified] = []

    def read_epochs(self) -> None:
        """Fetch the seals that are new, or all if a restart has replaced the newest one that is known."""
        if self.seals:
            known = to_hex(codec.encode(self.records[-1].to_value()))
            page = _call(self.client, _Seals, "chain_getEpochs", first=len(self.seals), limit=1)
            if [seal.record for seal in page.seals] != [known]:
                self.records, self.seals = [self.genesis.epoch], []
        for __ in range(SEAL_PAGES):
            page = _call(self.client, _Seals, "chain_getEpochs", first=len(self.records))
            for seal in page.seals:
                record = read_epoch(codec.decode(from_hex(seal.record), EPOCH_BYTES_MAX))
                self.seals.append(self._to_final(seal.header, seal.certificate))
                self.records.append(record)
            if page.next is None:
                return

    def list_links(self, other: "Side") -> list[_Link]:
        """List how far this chain has followed the other one, for each currency; none without the module."""
        try:
            return _call(self.client, _Links, "bridge_links", chain=to_hex(other.chain)).value
        except Failure as failure:
            if slug_of(failure) != "tx.unknown_method":
                raise
            return []

    def fetch(self, table: Table[R], *key: int | bytes) -> tuple[R | None, bytes, Certified]:
        """Return a record or that there is none, its proof, and the newest header, under which it stands."""
        found = _call(self.client, _Proof, "proof_get", key=to_hex(table.table.key(*key)))
        proof = codec.encode((from_hex(found.page), tuple(map(from_hex, found.siblings))))
        record = None
        if found.value is not None:
            row = codec.decode(from_hex(found.value), STATE_VALUE_BYTES_MAX)
            if not isinstance(row, tuple) or not table.shape.kind.holds(row[1:]):
                raise _unusable(self.client, table.table.name)
            record = table.make(row[1:])
        return record, proof, self._to_final(found.header.raw, found.certificate.raw)

    def _to_final(self, header: str, certificate: str) -> Certified:
        decoded = decode_header(from_hex(header))
        if decoded.epoch >= len(self.records):
            raise _unusable(self.client, _("epoch {number}", number=decoded.epoch))
        record = codec.encode(self.records[decoded.epoch].to_value())
        return Certified(decoded, SignedHeader(from_hex(header), from_hex(certificate), record))

    def run(self, final: Certified, *calls: Value) -> None:
        """Try calls that bring a header, and only then send them: a refusal costs no gas.

        Raises:
            Failure: they are refused, or the gateway does not answer.
        """
        gas = GAS + GAS_A_BYTE * len(final.signed.certificate)
        # A new client has an empty outbox: each round finds out from the chains what is still missing.
        account = trust_gateway(self.client, self.genesis).account(self._key, address=self.actor)
        try:
            used = int(account.simulate(*calls, gas_limit=gas)["gas"]) + SIGNATURE  # It is not signed yet.
            # What is bought is the limit, so it stays close to what is used.
            account.prepare(*calls, gas_limit=min(gas, used + used // 4)).submit()
        except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError) as error:
            # The client takes the form of an answer for granted, and this may be a stranger's gateway.
            raise _unusable(self.client, repr(error)[:200]) from None
        except Failure as failure:
            if slug_of(failure) == "tx.no_quota":
                failure.do = _(
                    "wait for the free quota to refill, or pay money into {account}, which the relay uses to "
                    "buy gas on that chain",
                    account=self.account,
                )
            raise

    def sign_in(self, host: str) -> str:
        """Return the proof by which a gateway lets the relay try its own transactions."""
        return sign_proof(self._key, self.chain, host, self.actor)


class Relay:
    """Relays from the co-op of this node to one other.

    Args:
        on_warning: receives what is held up and why, once for each reason.
    """

    def __init__(
        self,
        own: RpcClient,
        genesis: Genesis,
        url: str,
        key: SecretKey,
        *,
        on_progress: Callable[[Progress], None],
        on_warning: Callable[[str, Failure], None],
    ) -> None:
        self._here, self._url, self._key = Side(own, genesis, key), url, key
        self._on_progress, self._on_warning = on_progress, on_warning
        self._there: Side | None = None
        self._warned: dict[str, str] = {}

    def run_round(self) -> None:
        """Do all that can be done now.

        Raises:
            Failure: a gateway does not answer, or the two are not connected.
        """
        client = _OtherGateway(self._url, None, self._here.client.language)
        try:
            if self._there is None:
                genesis = decode_genesis(from_hex(_call(client, _Raw, "chain_getGenesis").raw))
                self._there = Side(client, genesis, self._key)
            client.close()
            # A client signs in once, and such a proof does not last: each round has its own.
            client = _OtherGateway(self._url, None, self._here.client.language, sign_in=self._there.sign_in)
            self._there.client = client
            self._relay(self._here, self._there)
            self._warned.pop(self._url, None)
        except Rejected as rejected:
            raise _unusable(client, rejected.detail[:200]) from None
        finally:
            client.close()

    def warn(self, about: str, failure: Failure) -> None:
        """Say why something waits, once for each reason."""
        if self._warned.get(about) != failure.label:
            self._warned[about] = failure.label
            self._on_warning(about, failure)

    def _relay(self, here: Side, there: Side) -> None:
        here.read_epochs()
        there.read_epochs()
        ours = here.list_links(there)
        if not ours:
            raise _not_connected(here, there)
        # A neighbour who has taken the module out still proves that it has not paid.
        theirs = self._try(there.genesis.name, partial(there.list_links, here)) or []
        for side, other, links in ((here, there, ours), (there, here, theirs)):
            for link in links:
                self._try(f"{side.genesis.name} {link.symbol}", partial(_follow, side, other, link))
        own, their = ({link.symbol: link.peer for link in links} for links in (ours, theirs))
        after = None
        while page := here.client.call("bridge_packets", chain=to_hex(there.chain), after=after)["value"]:
            for one in page:
                after, symbol = one["packet"], one["symbol"]
                self._try(f"#{after}", partial(self._carry, there, after, own.get(symbol), their.get(symbol)))

    def _try(self, about: str, step: Callable[[], T]) -> T | None:
        """Take a step; what a chain refuses holds up nothing else."""
        try:
            done = step()
        except Failure as failure:
            if slug_of(failure) in ASK_ANOTHER:
                raise
            self.warn(about, failure)
            return None
        self._warned.pop(about, None)
        return done

    def _carry(self, there: Side, number: int, own: int | None, their: int | None) -> None:
        """Deliver a packet while there is time; close it once the other chain proves what became of it."""
        here = self._here
        paid, outcome_proof, outcome = there.fetch(RECEIVED, here.chain, number)
        packet, proof, final = here.fetch(PACKETS, number)
        if packet is None or own is None:  # It was closed, or its currency connected, within this round.
            return
        if paid is None and outcome.time < packet.until:
            if their is None:
                raise _not_connected(there, here)
            call = bridge.deliver.instruction(their, number, packet, final.header.height, proof)
            try:
                there.run(final, _update(their, final), call)
            except Failure as failure:
                if slug_of(failure) == "bridge.short":  # The receipt has minor units and no currency.
                    failure.what = _(
                        "The bridge module's account at the other co-op holds less than {amount}.",
                        amount=format_amount(packet.amount, packet.decimals, packet.symbol),
                    )
                raise
            self._on_progress(Progress(number, "delivered", _("payment {n}: delivered", n=number)))
            paid, outcome_proof, outcome = there.fetch(RECEIVED, here.chain, number)
        paid_at = None if paid is None else paid.time
        call = bridge.prove.instruction(number, paid_at, outcome.header.height, outcome_proof)
        here.run(outcome, _update(own, outcome), call)
        if paid is None:
            self._on_progress(Progress(number, "back", _("payment {n}: refunded", n=number)))
        else:
            self._on_progress(Progress(number, "done", _("payment {n}: completed", n=number)))


def _follow(side: Side, other: Side, link: _Link) -> None:
    """Show one chain the ends of the other's epochs that it lacks, and a header when it has long had none."""
    known = [to_hex(record.compute_hash()) for record in other.records]
    if link.state != "open" or link.epoch not in known:
        raise _not_trusted(side, other, link)
    first = known.index(link.epoch)
    _, _, newest = other.fetch(RECEIVED, side.chain, 0)  # No packet has this number.
    for at in range(first, len(other.seals)):
        seal = other.seals[at]
        if is_restart(seal.header, other.records[at + 1]):
            if is_subset_restart(seal.header, other.records[at + 1]):  # No other can be proved to a chain.
                later = [*other.seals, newest][at + 1]
                side.run(seal, bridge.show_restart.instruction(link.peer, seal.signed, later.signed))
            raise _not_trusted(side, other, link)
        side.run(seal, _update(link.peer, seal))
    if newest.time - link.heard >= QUIET_SECONDS:
        side.run(newest, _update(link.peer, newest))


def _update(peer: int, final: Certified) -> Value:
    return bridge.update.instruction(peer, final.header.height, final.signed)


def _call(client: RpcClient, form: type[T], method: str, **params: Any) -> T:
    answer = client.call(method, **params)
    try:
        return msgspec.convert(answer, form, strict=False)
    except msgspec.ValidationError as wrong:
        raise _unusable(client, str(wrong)[:200]) from None


def _unusable(client: RpcClient, what: str) -> Failure:
    return Failure(
        _("The node's response cannot be used."),
        _("{url}: {what}.", url=client.url, what=what),
        _("check that the address is that of a coopd gateway"),
        "rpc.unusable",
    )


def _not_trusted(side: Side, other: Side, link: _Link) -> Failure:
    return Failure(
        _("{name} does not currently trust {other}.", name=side.genesis.name, other=other.genesis.name),
        _(
            "it has not been heard from for 30 days, has contradicted itself or was restarted, or a vote "
            "specified the wrong epoch."
        ),
        _(
            "ask its officers to confirm this hash, then propose: coop bridge trust {peer} {epoch} MOST",
            peer=str(link.peer),
            epoch=to_hex(other.records[-1].compute_hash()),
        ),
        "relay.not_trusted",
    )


def _not_connected(side: Side, other: Side) -> Failure:
    return Failure(
        _("{name} is not connected to {other}.", name=side.genesis.name, other=other.genesis.name),
        _(
            "a vote must specify its chain and epoch. Its officers need this co-op's hashes, {chain} and "
            "{epoch}, and must open an account for this relay, {account}.",
            chain=to_hex(side.chain),
            epoch=to_hex(side.records[-1].compute_hash()),
            account=other.account,
        ),
        _(
            "compare these with the hashes that they give you, then run: coop bridge connect TITLE {chain} "
            "{epoch} MOST",
            chain=to_hex(other.chain),
            epoch=to_hex(other.records[-1].compute_hash()),
        ),
        NOT_CONNECTED,
    )
