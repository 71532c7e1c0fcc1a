"""Stories of the bridge. The co-op of a story pays into a second one in memory, the valley."""

from dataclasses import dataclass, replace
from typing import Final

from node.devtools.testkit.kit import CNY, Coop, Scenario, expect, make_key, story
from protocol import codec, crypto
from protocol.chain.block import Header
from protocol.chain.certificate import Vote, VoteKind, certify
from protocol.chain.restart import make_record
from protocol.chain.validators import NO_HASH, EngineKind, EpochRecord
from protocol.codec import Value
from protocol.contracts.treasury.records import TREASURER
from protocol.merkle.tree import StateTree
from protocol.modules.bridge import first as bridge
from protocol.modules.bridge.first import PACKETS, PAYMENTS, PEERS, RECEIVED, Outcome, Packet
from protocol.modules.bridge.words import Error
from protocol.plugin.v2 import SignedHeader
from protocol.types import Address, BlockId, Height, TimeMs, View

PEER: Final = 1
HOUR: Final = 3_600
SLIP: Final = bytes(32)


def check(coop: Coop) -> None:
    """Check that what is on the way is what was sent and is neither done nor back."""
    waiting = {key: one for key, one in coop.records(PAYMENTS).items() if one.outcome == Outcome.ON_THE_WAY}
    expect(sorted(coop.records(PACKETS)), sorted(waiting))
    for (number,), peer in coop.records(PEERS).items():
        expect(peer.on_the_way, sum(one.amount for one in waiting.values() if one.peer == number))


@dataclass(frozen=True, slots=True)
class Shown:
    """A block of a co-op as a relay would fetch it: its header, and the state under it."""

    header: Header
    signed: SignedHeader
    tree: StateTree
    packets: dict[int, Packet]
    paid: dict[int, int]

    def update(self) -> Value:
        """Return the call that shows the header."""
        return bridge.update.instruction(PEER, self.header.height, self.signed)

    def prove(self, key: bytes) -> bytes:
        """Return the proof of what a key holds."""
        return codec.encode(self.tree.prove(key).to_value())


def sign(header: Header, record: EpochRecord) -> SignedHeader:
    """Let the only validator of a co-op in memory certify a header under a record."""
    vote = Vote(record.number, VoteKind.ACK, header.height, header.view, header.compute_id(), None, 0)
    signature = crypto.sign(make_key("officer"), vote.compute_digest(header.genesis_hash))
    certificate = certify((replace(vote, signature=signature),))
    return SignedHeader(header.encode(), certificate.encode(), codec.encode(record.to_value()))


def show(coop: Coop, record: EpochRecord | None = None) -> Shown:
    """Make a block, and certify the state after it."""
    coop.block()
    record, tree = record or coop.genesis.epoch, StateTree.build(4, coop.state.scan(b""))
    header = Header(
        genesis_hash=coop.rules.genesis_hash,
        height=Height(coop.height),
        time_ms=TimeMs(coop.time * 1_000),
        epoch=record.number,
        view=View(1),
        proposer=record.validators[0].consensus_key,
        parent_id=BlockId(NO_HASH),
        last_certificate_height=Height(0),
        last_certificate_hash=NO_HASH,
        tx_root=NO_HASH,
        tx_count=0,
        evidence_root=NO_HASH,
        state_root=tree.root,
        receipts_root=NO_HASH,
        epoch_hash=record.compute_hash(),
        next_epoch_hash=record.compute_hash(),
    )
    packets = {number: one for (number,), one in coop.records(PACKETS).items()}
    paid = {number: one.time for (_, number), one in coop.records(RECEIVED).items()}
    return Shown(header, sign(header, record), tree, packets, paid)


def connect(coop: Coop, purse: int = 40_000, most: int = 500_000) -> Coop:
    """Found the valley, let both vote to connect, and fill its purse; returns it."""
    valley = Coop(bridge.MODULE, name="valley-1")
    valley.wait(until=coop.time)
    for here, there in ((coop, valley), (valley, coop)):
        epoch = there.genesis.epoch.compute_hash()
        here.vote(bridge.connect, there.genesis.name, there.rules.genesis_hash, epoch, CNY, most)
    if purse:
        valley.vote(bridge.fill, PEER, valley.fund(purse), purse)
    return valley


def send(coop: Coop, to: Address, amount: int, seconds: int = HOUR) -> int:
    """Let Ana send money."""
    ana = coop.member("ana")
    return coop.call(ana, bridge.send, ana, PEER, to, amount, coop.time + seconds)


def deliver(coop: Coop, packet: int, sender: Shown) -> None:
    """Bring a packet to the co-op that pays it out."""
    content, proof = sender.packets[packet], sender.prove(PACKETS.table.key(packet))
    call = bridge.deliver.instruction(PEER, packet, content, sender.header.height, proof)
    coop.run(coop.officer, sender.update(), call)


def prove(coop: Coop, packet: int, payer: Shown) -> int:
    """Bring what has become of a packet to the co-op that sent it; returns the outcome."""
    proof = payer.prove(RECEIVED.table.key(coop.rules.genesis_hash, packet))
    call = bridge.prove.instruction(packet, payer.paid.get(packet), payer.header.height, proof)
    return bridge.prove.read(coop.run(coop.officer, payer.update(), call).results[1])


@story
def arrives(coop: Coop) -> None:
    """Ana sends 300.00 to her sister in the valley. Two treasurers confirm the bank transfer that follows."""
    valley = connect(coop)
    sister = valley.member("sister")
    packet = send(coop, sister, 30_000)
    deliver(valley, packet, show(coop))
    expect(prove(coop, packet, show(valley)), Outcome.DONE)
    expect((coop.gained(coop.member("ana")), valley.gained(sister)), (-30_000, 30_000))
    second, cashier = coop.members("second", "cashier")
    coop.appoint(second, TREASURER)
    with coop.refuses(Error.NOT_OWED):
        coop.call(second, bridge.settle, PEER, cashier, 30_001, SLIP)
    done = [
        coop.call(who, bridge.settle, PEER, cashier, 30_000, SLIP) for who in (second, second, coop.officer)
    ]
    expect((done, coop.gained(cashier)), ([False, False, True], 30_000))
    with coop.refuses(Error.SETTLED):
        coop.call(second, bridge.settle, PEER, cashier, 30_000, SLIP)


@story
def comes_back(coop: Coop) -> None:
    """Ana sends money to somebody who has no account in the valley. After an hour there she has it back."""
    valley = connect(coop)
    packet = send(coop, coop.member("bo"), 30_000)
    with valley.refuses(Error.NO_RECEIVER):
        deliver(valley, packet, show(coop))
    coop.wait(days=1)
    with coop.refuses(Error.EARLY):
        prove(coop, packet, show(valley))
    valley.wait(seconds=HOUR)
    expect((prove(coop, packet, show(valley)), coop.gained(coop.member("ana"))), (Outcome.BACK, 0))
    with coop.refuses(Error.OVER):
        prove(coop, packet, show(valley))


@story
def from_the_valley(coop: Coop) -> None:
    """Payments from the valley are paid once, in time, and as far as the purse goes."""
    valley, fund = connect(coop), coop.fund(10_000)
    bo = coop.member("bo")
    first, second, lost = (
        send(valley, bo, 6_000),
        send(valley, bo, 6_000),
        send(valley, Address(bytes(20)), 1),
    )
    shown = show(valley)
    coop.vote(bridge.fill, PEER, fund, 10_000)
    with coop.refuses(Error.NO_HEADER):
        coop.call(bo, bridge.deliver, PEER, first, shown.packets[first], shown.header.height, b"")
    with coop.refuses(Error.PROOF):
        deliver(coop, first, replace(shown, packets={first: shown.packets[lost]}))
    deliver(coop, first, shown)
    for error, packet in ((Error.TWICE, first), (Error.SHORT, second), (Error.NO_RECEIVER, lost)):
        with coop.refuses(error):
            deliver(coop, packet, shown)
    coop.wait(seconds=HOUR)
    with coop.refuses(Error.LATE):
        deliver(coop, second, shown)
    expect((coop.vote(bridge.release, PEER, fund, 4_000), coop.gained(bo)), (0, 6_000))


@story
def limits(coop: Coop) -> None:
    """On the first day a tenth of the limit can be sent, and a payment has an hour to a week to arrive."""
    bo = coop.member("bo")
    with coop.refuses(Error.NO_PEER):
        send(coop, bo, 1)
    chain = connect(coop).rules.genesis_hash
    with coop.refuses(Error.CONNECTED):
        coop.vote(bridge.connect, "again", chain, chain, CNY, 1)
    with coop.refuses(Error.OTHER_ASSET):
        coop.vote(bridge.fill, PEER, coop.fund(asset=coop.currency("EUR")), 1)
    with coop.refuses(Error.UNTIL):
        send(coop, bo, 1, HOUR - 1)
    send(coop, bo, 50_000)
    with coop.refuses(Error.LIMIT):
        send(coop, bo, 1)
    coop.wait(days=1)
    send(coop, bo, 500_000)


@story
def restarted(coop: Coop) -> None:
    """The valley's chain is restarted, and frozen until a vote decides Ana's payment and trusts it anew."""
    valley = connect(coop)
    packet, last = send(coop, valley.member("sister"), 30_000), show(valley)
    record = make_record(last.header, valley.genesis.epoch, EngineKind.RAFT, ("kit",))
    later = show(valley, record)
    with coop.refuses(Error.HEADER):
        prove(coop, packet, later)
    with coop.refuses(Error.NOT_FROZEN):
        coop.vote(bridge.decide, packet, False)
    coop.call(coop.officer, bridge.show_restart, PEER, last.signed, later.signed)
    with coop.refuses(Error.FROZEN):
        send(coop, valley.member("sister"), 1)
    coop.wait(seconds=HOUR)
    expect((coop.vote(bridge.decide, packet, False), coop.gained(coop.member("ana"))), (Outcome.BACK, 0))
    coop.vote(bridge.trust, PEER, record.compute_hash(), 500_000)
    coop.run(coop.officer, later.update())


STORIES: Final[tuple[Scenario, ...]] = (arrives, comes_back, from_the_valley, limits, restarted)
