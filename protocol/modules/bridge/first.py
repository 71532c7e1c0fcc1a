"""The bridge, version 1: a member pays somebody in another co-op, or has the money back.

No vouchers: each co-op fills a purse for the other one, and what arrives is paid from there, so a neighbour
who lies gets that purse and nothing else. The money of the sender waits here until the other chain proves
that it has paid, or that its own clock has passed `until` and it has not. `coopd relay` carries the proofs.

Always: sent = done + back + on the way; a packet is paid there or back here, never both.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.bridge.words import WORDS, Error, Why
from protocol.plugin.v2 import (
    MEMBERS,
    OWN,
    PUBLIC,
    SECONDS_PER_DAY,
    TREASURER,
    TRUSTED,
    VOTE,
    Address,
    After,
    AssetId,
    BlockHeight,
    Choice,
    ContractId,
    Ctx,
    EntryProof,
    EventRecord,
    FundId,
    Hash,
    Inline,
    Integer,
    Lookup,
    Money,
    Number,
    Object,
    Owner,
    Page,
    Purse,
    QueryCtx,
    Record,
    Role,
    Signed,
    SignedHeader,
    Table,
    Text,
    Time,
    Title,
    Uint8,
    Uint16,
    Uint32,
    Uint63,
    data_key,
    event,
    fail,
    method,
    module,
    query,
    replace,
    require,
    uint_key,
)

ID: Final = ContractId(1_052)
WAIT_SECONDS_MIN: Final = 3_600
WAIT_SECONDS_MAX: Final = 7 * SECONDS_PER_DAY
SILENCE_SECONDS_MAX: Final = 30 * SECONDS_PER_DAY
FIRST_DAY_PARTS: Final = 10
PAGE: Final = 50
PAYMENTS_SHOWN: Final = 5

PeerId: TypeAlias = Annotated[int, Number("peer")]
PacketId: TypeAlias = Annotated[int, Integer("packet", 1, (1 << 32) - 1)]
Chain: TypeAlias = Annotated[Hash, "hash of its genesis"]
Epoch: TypeAlias = Annotated[Hash, "hash of the record of its validators"]
Symbol: TypeAlias = Annotated[str, Text("symbol", 12)]
Sum: TypeAlias = Annotated[int, Money(of="asset")]
AtPeer: TypeAlias = Annotated[int, Money(of="peer")]
Moved: TypeAlias = Annotated[int, Money(of="peer", low=1)]


class State(Choice):
    """Whether a peer is believed."""

    OPEN: Final = 1
    FROZEN: Final = 2


class Outcome(Choice):
    """What has become of a payment."""

    ON_THE_WAY: Final = 1
    DONE: Final = 2
    BACK: Final = 3


class Peer(Record):
    """Other co-ops, once for each currency."""

    title: Title
    chain: Chain
    epoch: Epoch
    asset: AssetId
    most: Annotated[Sum, "that members may send in a day"]
    opened: Time
    heard: Annotated[Time, "of its newest header"]
    state: Annotated[Uint8, State] = State.OPEN
    era: Annotated[Uint16, "votes that have trusted it anew: earlier headers are void"] = 0
    height: BlockHeight = 0
    held: Sum = 0
    purse: Annotated[Sum, "out of which its payments are paid here"] = 0
    on_the_way: Sum = 0
    owed: Annotated[Sum, "to it, for what it has paid"] = 0
    day: Annotated[Uint32, "of the last payment to it, from the opening on"] = 0
    sent_today: Sum = 0


class Header(Record):
    """Final headers of peers."""

    id: Hash
    state_root: Hash
    time: Time
    epoch: Epoch


class Packet(Record):
    """Payments on the way, as the other chain reads them. No version may change this table."""

    chain: Chain
    symbol: Symbol
    decimals: Uint8
    to: Address
    amount: Annotated[Uint63, "minor units"]
    until: Annotated[Time, "of the other chain, from which it pays no more"]


class Received(Record):
    """Packets that were paid here. Never deleted or changed, or a refund could follow a payment."""

    time: Time


class Payment(Record):
    """What members have sent."""

    peer: PeerId
    member: Address
    to: Address
    amount: Moved
    until: Time
    outcome: Annotated[Uint8, Outcome] = Outcome.ON_THE_WAY


class Settlement(Record):
    """Bank transfers to peers, by the digest of their document."""

    payee: Address
    amount: Moved
    first: Address
    is_done: bool = False


def _adds_up(peer: Peer) -> bool:
    return peer.held == peer.purse + peer.on_the_way + peer.owed


PEER: Final = uint_key("peer", 32)
PACKET: Final = uint_key("packet", 32)
NEWEST: Final = Lookup(2, "newest", newest=True)
BY_CHAIN: Final = Lookup(3, "by_chain", ("chain",))
TO_CHAIN: Final = Lookup(6, "to_chain", ("chain",))
BY_MEMBER: Final = Lookup(9, "by_member", ("member",), newest=True)
TO_PEER: Final = Lookup(11, "to_peer", ("member", "peer"), newest=True)
PEERS: Final = Table(
    ID, 1, "peer", (PEER,), Peer, lookups=(NEWEST, BY_CHAIN), purses=(Purse(),), always=_adds_up
)
HEADERS: Final = Table(ID, 4, "header", (PEER, uint_key("era", 16), uint_key("height", 64)), Header)
PACKETS: Final = Table(ID, 5, "packet", (PACKET,), Packet, lookups=(TO_CHAIN,))
RECEIVED: Final = Table(ID, 7, "received", (data_key("chain", 32), PACKET), Received)
PAYMENTS: Final = Table(ID, 8, "payment", (PACKET,), Payment, lookups=(BY_MEMBER, TO_PEER))
SETTLEMENTS: Final = Table(ID, 10, "settlement", (PEER, data_key("document", 32)), Settlement)


@event(ID, 1)
class Changed(EventRecord):
    """A peer is in another state."""

    peer: PeerId
    state: Annotated[Uint8, State]


@event(ID, 2)
class Sent(EventRecord):
    """A payment to a peer is on the way, done or back."""

    peer: PeerId
    packet: PacketId
    member: Address
    amount: Moved
    outcome: Annotated[Uint8, Outcome]


@event(ID, 3)
class Delivered(EventRecord):
    """A payment from a peer has arrived."""

    peer: PeerId
    packet: PacketId
    to: Address
    amount: Moved


@event(ID, 4)
class Confirmed(EventRecord):
    """An officer has confirmed a bank transfer, which waits for a second one."""

    peer: PeerId
    amount: Moved


@event(ID, 5)
class Settled(EventRecord):
    """A bank transfer is paid to who has made it."""

    peer: PeerId
    payee: Address
    amount: Moved


# --- what votes decide


@method(ID, 1, VOTE, gas=200)
def connect(ctx: Ctx, title: Title, chain: Chain, epoch: Epoch, asset: AssetId, most: Sum) -> PeerId:
    """Connect to a co-op for payments in one currency; it must do the same. Returns its number."""
    is_new = all(one.asset != asset for _, one in ctx.found(PEERS, BY_CHAIN, chain))
    require(is_new and chain != ctx.chain, Error.CONNECTED)
    peer = ctx.add(PEERS, Peer(title, chain, epoch, asset, most, opened=ctx.time, heard=ctx.time))
    ctx.open(asset, peer)
    ctx.emit(Changed(peer, State.OPEN))
    return peer


@method(ID, 2, VOTE, gas=200)
def fill(ctx: Ctx, peer: PeerId, fund: FundId, amount: Moved) -> AtPeer:
    """Top up a peer's settlement account from a fund; returns the account's balance."""
    known = ctx.need(PEERS, Error.NO_PEER, peer)
    require(ctx.fund_asset(fund) == known.asset, Error.OTHER_ASSET)
    ctx.from_fund(fund, known.asset, amount, peer, Why.PURSE)
    return ctx.change(PEERS, peer, held=known.held + amount, purse=known.purse + amount).purse


@method(ID, 3, VOTE, gas=200, pause=0)
def release(ctx: Ctx, peer: PeerId, fund: FundId, amount: Moved) -> AtPeer:
    """Move money from a peer's settlement account back to a fund; returns the remaining balance."""
    known = ctx.need(PEERS, Error.NO_PEER, peer)
    require(ctx.fund_asset(fund) == known.asset, Error.OTHER_ASSET)
    require(amount <= known.purse, Error.SHORT, known.purse, amount, asset=known.asset)
    ctx.to_fund(fund, known.asset, amount, peer, Why.PURSE)
    return ctx.change(PEERS, peer, held=known.held - amount, purse=known.purse - amount).purse


@method(ID, 4, VOTE, gas=200, pause=0)
def trust(ctx: Ctx, peer: PeerId, epoch: Epoch, most: AtPeer) -> Uint16:
    """Renew trust in a peer from a given epoch, with a daily limit; returns the number of renewals."""
    era = ctx.need(PEERS, Error.NO_PEER, peer).era + 1
    ctx.change(PEERS, peer, epoch=epoch, most=most, state=State.OPEN, era=era, height=0, heard=ctx.time)
    ctx.emit(Changed(peer, State.OPEN))
    return era


@method(ID, 5, VOTE, gas=200, pause=0)
def decide(ctx: Ctx, packet: PacketId, is_paid: bool) -> Annotated[Uint8, Outcome]:
    """Decide whether a frozen peer delivered an expired payment; if not, it is refunded."""
    payment = _on_the_way(ctx, packet)
    is_frozen = _find_state(ctx, ctx.need(PEERS, Error.NO_PEER, payment.peer)) == State.FROZEN
    require(is_frozen, Error.NOT_FROZEN)
    require(ctx.time >= payment.until, Error.EARLY, payment.until)
    return _close(ctx, packet, payment, is_paid)


# --- following the other chain


@method(ID, 6, Signed(), gas=200, pause=0)
def update(ctx: Ctx, peer: PeerId, height: BlockHeight, signed: Inline[SignedHeader]) -> bool:
    """Submit a peer's final header; returns False if it conflicts with another, freezing the peer."""
    known = _believed(ctx, peer)
    before = ctx.get(HEADERS, peer, known.era, height)
    final = ctx.certified(known.chain, known.epoch if before is None else before.epoch, signed)
    if final is None or final.height != height:
        fail(Error.HEADER)
    if before is not None:
        return before.id == final.id or _freeze(ctx, peer)
    if final.next_epoch != final.epoch and height < known.height:
        return _freeze(ctx, peer)  # Its validators have signed on after handing over.
    ctx.save(HEADERS, (peer, known.era, height), Header(final.id, final.state_root, final.time, final.epoch))
    heard = max(known.heard, min(final.time, ctx.time))
    ctx.change(PEERS, peer, epoch=final.next_epoch, height=max(known.height, height), heard=heard)
    return True


@method(ID, 7, Signed(), gas=200, pause=0)
def show_restart(ctx: Ctx, peer: PeerId, last: SignedHeader, later: SignedHeader) -> bool:
    """Submit proof that a peer's chain was restarted manually, freezing the peer; returns False."""
    known = _believed(ctx, peer)
    require(ctx.restarted(known.chain, known.epoch, last, later), Error.HEADER)
    return _freeze(ctx, peer)


def _freeze(ctx: Ctx, peer: int) -> bool:
    ctx.change(PEERS, peer, state=State.FROZEN)
    ctx.emit(Changed(peer, State.FROZEN))
    return False


def _find_state(ctx: QueryCtx, known: Peer) -> int:
    return State.FROZEN if ctx.time - known.heard > SILENCE_SECONDS_MAX else known.state


def _believed(ctx: Ctx, peer: int) -> Peer:
    known = ctx.need(PEERS, Error.NO_PEER, peer)
    require(_find_state(ctx, known) == State.OPEN, Error.FROZEN)
    return known


# --- a payment


@method(ID, 8, Owner("member"), gas=200)
def send(ctx: Ctx, member: Address, peer: PeerId, to: Address, amount: Moved, until: Time) -> PacketId:
    """Pay a person in another co-op, with a refund if it misses its deadline; returns the packet."""
    ctx.need_member(member)
    known, earliest, latest = _believed(ctx, peer), ctx.time + WAIT_SECONDS_MIN, ctx.time + WAIT_SECONDS_MAX
    require(earliest <= until <= latest, Error.UNTIL, earliest, latest)
    day, room = _find_room(ctx, known)
    require(amount <= room, Error.LIMIT, room, amount, asset=known.asset)
    ctx.collect(member, known.asset, amount, peer, Why.SENT)
    packet = ctx.add(PAYMENTS, Payment(peer, member, to, amount, until))
    symbol, decimals = ctx.currency(known.asset)
    ctx.save(PACKETS, packet, Packet(known.chain, symbol, decimals, to, amount, until))
    known = replace(known, day=day, sent_today=amount + (known.sent_today if day == known.day else 0))
    ctx.save(PEERS, peer, replace(known, held=known.held + amount, on_the_way=known.on_the_way + amount))
    ctx.emit(Sent(peer, packet, member, amount, Outcome.ON_THE_WAY))
    return packet


def _find_room(ctx: QueryCtx, known: Peer) -> tuple[int, int]:
    """Return the day since the opening, and what may still be sent in it."""
    day = (ctx.time - known.opened) // SECONDS_PER_DAY
    most = known.most if day else known.most // FIRST_DAY_PARTS
    return day, max(0, most - (known.sent_today if day == known.day else 0))


@method(ID, 9, Signed(), gas=200)
def deliver(
    ctx: Ctx, peer: PeerId, packet: PacketId, content: Packet, height: BlockHeight, proof: EntryProof
) -> AtPeer:
    """Deliver an incoming payment proven by a peer's header; returns the amount. Open to anyone."""
    known = _believed(ctx, peer)
    root = ctx.need(HEADERS, Error.NO_HEADER, peer, known.era, height).state_root
    require(content.chain == ctx.chain and ctx.proves(proof, root, PACKETS, (packet,), content), Error.PROOF)
    require((content.symbol, content.decimals) == ctx.currency(known.asset), Error.OTHER_ASSET)
    require(ctx.get(RECEIVED, known.chain, packet) is None, Error.TWICE)
    require(ctx.time < content.until, Error.LATE, content.until)
    amount = content.amount
    require(amount <= known.purse, Error.SHORT, known.purse, amount, asset=known.asset)
    ctx.save(RECEIVED, (known.chain, packet), Received(ctx.time))
    require(ctx.try_pay(content.to, known.asset, amount, peer, Why.ARRIVED), Error.NO_RECEIVER)
    ctx.change(PEERS, peer, held=known.held - amount, purse=known.purse - amount)
    ctx.emit(Delivered(peer, packet, content.to, amount))
    return amount


@method(ID, 10, Signed(), gas=200, pause=0)
def prove(
    ctx: Ctx,
    packet: PacketId,
    paid: Annotated[Time | None, "when the peer paid it; none: it has not"],
    height: BlockHeight,
    proof: EntryProof,
) -> Annotated[Uint8, Outcome]:
    """Close a payment as delivered or refunded, as proven by a peer's header. Open to anyone."""
    payment = _on_the_way(ctx, packet)
    header = ctx.need(HEADERS, Error.NO_HEADER, payment.peer, _believed(ctx, payment.peer).era, height)
    received = None if paid is None else Received(paid)
    require(ctx.proves(proof, header.state_root, RECEIVED, (ctx.chain, packet), received), Error.PROOF)
    require(paid is not None or header.time >= payment.until, Error.EARLY, payment.until)
    return _close(ctx, packet, payment, paid is not None)


def _on_the_way(ctx: Ctx, packet: int) -> Payment:
    payment = ctx.need(PAYMENTS, Error.OVER, packet)
    require(payment.outcome == Outcome.ON_THE_WAY, Error.OVER)
    return payment


def _close(ctx: Ctx, packet: int, payment: Payment, is_paid: bool) -> int:
    """Close a payment, and only then move its money."""
    outcome, back = (Outcome.DONE, 0) if is_paid else (Outcome.BACK, payment.amount)
    ctx.save(PAYMENTS, packet, replace(payment, outcome=outcome))
    ctx.delete(PACKETS, packet)
    known = ctx.need(PEERS, Error.NO_PEER, payment.peer)
    known = replace(known, held=known.held - back, on_the_way=known.on_the_way - payment.amount)
    ctx.save(PEERS, payment.peer, replace(known, owed=known.owed + payment.amount - back))
    ctx.pay(payment.member, known.asset, back, payment.peer, Why.BACK)
    ctx.emit(Sent(payment.peer, packet, payment.member, payment.amount, outcome))
    return outcome


@method(ID, 11, Role(TREASURER), gas=200, pause=0)
def settle(
    ctx: Ctx,
    peer: PeerId,
    payee: Annotated[Address, "the cashier who has sent the money"],
    amount: Moved,
    document: Annotated[Hash, "digest of the bank's slip"],
) -> bool:
    """Confirm a bank transfer owed to a peer; returns whether this second confirmation settled it."""
    known, before = ctx.need(PEERS, Error.NO_PEER, peer), ctx.get(SETTLEMENTS, peer, document)
    officer = ctx.actor
    if officer is None or (before is not None and before.is_done):
        fail(Error.SETTLED)
    require(amount <= known.owed, Error.NOT_OWED, known.owed, amount, asset=known.asset)
    if before is None or before.first == officer or (before.payee, before.amount) != (payee, amount):
        ctx.save(SETTLEMENTS, (peer, document), Settlement(payee, amount, officer))
        ctx.emit(Confirmed(peer, amount))
        return False
    ctx.save(SETTLEMENTS, (peer, document), replace(before, is_done=True))
    ctx.pay(payee, known.asset, amount, peer, Why.SETTLED)
    ctx.change(PEERS, peer, held=known.held - amount, owed=known.owed - amount)
    ctx.emit(Settled(peer, payee, amount))
    return True


# --- queries


class PeerAnswer(Record):
    """A peer with its number."""

    peer: PeerId
    record: Inline[Peer]
    room: Annotated[Sum, "that may still be sent today"]


class Link(Record):
    """How far this chain has followed another one."""

    peer: PeerId
    symbol: Symbol
    state: Annotated[Uint8, State]
    epoch: Epoch
    heard: Time


class PaymentAnswer(Record):
    """A payment with the number of its packet."""

    packet: PacketId
    record: Inline[Payment]


class PacketAnswer(Record):
    """A packet with its number."""

    packet: PacketId
    record: Inline[Packet]


def _answer(ctx: QueryCtx, peer: int, known: Peer) -> PeerAnswer:
    return PeerAnswer(peer, replace(known, state=_find_state(ctx, known)), _find_room(ctx, known)[1])


@query(ID, reads=MEMBERS)
def query_peer(ctx: QueryCtx, peer: PeerId) -> PeerAnswer | None:
    """Return a peer."""
    known = ctx.get(PEERS, peer)
    return None if known is None else _answer(ctx, peer, known)


@query(ID, reads=MEMBERS, pages=PAGE)
def query_peers(ctx: QueryCtx, after: After[PeerId]) -> Page[PeerAnswer]:
    """List the peers, newest first."""
    return tuple([_answer(ctx, peer, known) for (peer,), known in ctx.found(PEERS, NEWEST, after=after)])


@query(ID, reads=PUBLIC)
def query_links(ctx: QueryCtx, chain: Chain) -> Page[Link]:
    """List how far this chain has followed another one, for each currency."""
    return tuple(
        [
            Link(peer, ctx.currency(one.asset)[0], _find_state(ctx, one), one.epoch, one.heard)
            for (peer,), one in ctx.found(PEERS, BY_CHAIN, chain)
        ]
    )


@query(ID, reads=OWN("member"), pages=PAGE)
def query_payments(ctx: QueryCtx, member: Address, after: After[PacketId]) -> Page[PaymentAnswer]:
    """List the payments that a member has sent, newest first."""
    page = ctx.found(PAYMENTS, BY_MEMBER, member, after=after)
    return tuple([PaymentAnswer(packet, one) for (packet,), one in page])


@query(ID, reads=OWN("member"))
def query_latest(ctx: QueryCtx, peer: PeerId, member: Address) -> Page[PaymentAnswer]:
    """List a member's last five payments to a peer."""
    page = ctx.found(PAYMENTS, TO_PEER, member, peer, limit=PAYMENTS_SHOWN)
    return tuple([PaymentAnswer(packet, one) for (packet,), one in page])


@query(ID, reads=TRUSTED, pages=PAGE)
def query_packets(ctx: QueryCtx, chain: Chain, after: After[PacketId]) -> Page[PacketAnswer]:
    """List the packets in transit to a chain, oldest first."""
    page = ctx.found(PACKETS, TO_CHAIN, chain, after=after)
    return tuple([PacketAnswer(packet, one) for (packet,), one in page])


ACTIONS: Final = ((State.OPEN, (send, settle)), (State.FROZEN, (settle,)))
HIDDEN: Final = ("era", "height", "held", "day", "sent_today")

MODULE: Final = module(
    ID,
    "bridge",
    1,
    WORDS,
    tables=(PEERS, HEADERS, PACKETS, RECEIVED, PAYMENTS, SETTLEMENTS),
    methods=(connect, fill, release, trust, decide, update, show_restart, send, deliver, prove, settle),
    queries=(query_peer, query_peers, query_links, query_payments, query_latest, query_packets),
    events=(Changed, Sent, Delivered, Confirmed, Settled),
    errors=Error,
    movements=Why,
    objects=(Object("peer", query_peer, query_peers, query_latest, ACTIONS, next="", hidden=HIDDEN),),
)
