"""Let secret ballots survive the loss of the node that took them, without showing them to another node.

A copy would tell its holder when each ballot came, and so often whose it is. Two other validators therefore
get one share each, and a share alone is random bytes under a name that only its origin can read.

Rules:
    1. The origin sends both shares before it acknowledges a ballot, and again until both are on disk.
    2. A holder asks the origin about its shares after each full hour and during the last call. The origin
       names those whose ballots the chain has counted, and the holder deletes them.
    3. A share that is left in the last minutes of a vote goes from its giver to the other holder, who joins
       the two and casts the ballot. A token counts once, so it does no harm if the origin casts it too.

*Source*: docs/board/proposals.md#make-ballots-secret.
"""

import hashlib
import hmac
import math
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from enum import IntEnum
from pathlib import Path
from typing import Final, NamedTuple

import trio
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from node.common.ballot_checks import BALLOT_BYTES, HandedBallot
from node.common.files import sync, write_whole
from node.common.log import get_logger
from node.daemon.mempool.ballot_box import HOUR_SECONDS, LAST_CALL_SECONDS, BallotBox
from node.daemon.net.transport import PEER_ID_BYTES, Channel, PeerId, Transport
from node.daemon.net.wire import FrameKind, frame
from node.store.store import Store
from protocol import codec
from protocol.codec import Reader, Value
from protocol.contracts.voting.records import get_proposal
from protocol.contracts.voting.secret_records import find_poll
from protocol.crypto import SecretKey
from protocol.errors import Code, Rejected
from protocol.vm.records import to_value
from protocol.vm.view import View

SHARES_VERSION: Final = 5
"""Of the messages between nodes, from which on they know these frames."""
KEEP_SECONDS: Final = 3.0
"""A voter waits so long for both holders."""
LOOK_SECONDS: Final = 10.0
ASK_SECONDS: Final = 120
"""A holder asks for so long after a full hour, while the origin casts."""
RESCUE_SECONDS: Final = LAST_CALL_SECONDS // 2
"""So long before the end of a vote, its origins have had their time."""
DOUBTS_MAX: Final = 2
"""In that time, a giver asks so often before it gives up a share."""
SHARES_OF_A_NODE_MAX: Final = 20_000
SHARES_A_FRAME_MAX: Final = 128
FRAMES_WAITING_MAX: Final = 64

_NONCE_BYTES: Final = 12
_NAME_BYTES: Final = _NONCE_BYTES + 32 + 16
_SHARE_BYTES: Final = 2 + BALLOT_BYTES
"""All are of one size, because that of a ballot tells how many candidates it ranks."""
_FRAME_BYTES_MAX: Final = SHARES_A_FRAME_MAX * (_SHARE_BYTES + 256)


class Kind(IntEnum):
    """What a frame says about its shares. Only `KEEP` and `GIVE` carry their data."""

    KEEP = 1
    KEPT = 2
    ASK = 3
    DROP = 4
    GIVE = 5


class Share(NamedTuple):
    """One of the two shares of a ballot.

    Args:
        name: the ballot's token, encrypted for the origin. Both shares have the same.
        joiner: who holds the other share and joins them; empty in that node's own share.
    """

    proposal: int
    name: bytes
    joiner: bytes = b""
    data: bytes = b""


class BallotShares:
    """Shares out the ballots of this node's box, and holds the shares of other nodes.

    Args:
        list_holders: the validators that are connected and know these frames.
        now: the time on the chain.
    """

    def __init__(
        self,
        folder: Path,
        store: Store,
        box: BallotBox,
        network: Transport,
        node_key: SecretKey,
        *,
        list_holders: Callable[[], Sequence[PeerId]],
        now: Callable[[], int],
    ) -> None:
        self._folder, self._store, self._box, self._network = folder, store, box, network
        self._list_holders, self._now, self._log = list_holders, now, get_logger("ballots")
        self._naming_key, self._masking_key = (
            hmac.digest(node_key.reveal(), purpose, "sha256") for purpose in (b"ballot name", b"ballot mask")
        )
        self._shared: set[tuple[int, bytes]] = set()
        """By vote and token, this node's ballots whose shares are on other disks."""
        self._waiting: dict[tuple[PeerId, bytes], trio.Event] = {}
        self._held: dict[bytes, tuple[PeerId, Share]] = {}
        """By their names, each with its origin."""
        self._counts, self._doubts = Counter[PeerId](), Counter[bytes]()
        self._hour, self._ask_until = -1, -math.inf
        self._inbox, self._frames = trio.open_memory_channel[tuple[PeerId, int, Sequence[Share]]](
            FRAMES_WAITING_MAX
        )
        for file in folder.glob("share-*"):
            try:
                fields = Reader(codec.decode(file.read_bytes(), _FRAME_BYTES_MAX), "share file", 2)
                self._hold(PeerId(fields.data(PEER_ID_BYTES)), _read_share(fields.any()))
            except (OSError, Rejected):
                self._log.warning("ballots.file_damaged")

    async def run(self) -> None:
        """Answer the other nodes, and look after the shares; for ever."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._serve)
            nursery.start_soon(self._share_the_rest)
            while True:
                if self._held:
                    self._look()
                await trio.sleep(LOOK_SECONDS)

    def on_frame(self, peer: PeerId, payload: bytes) -> None:
        """Take a frame. One that finds no room is dropped, and its sender repeats it.

        Raises:
            Rejected: it does not decode; the peer is at fault.
        """
        fields = Reader(codec.decode(payload, _FRAME_BYTES_MAX, 8 * SHARES_A_FRAME_MAX), "ballot shares", 2)
        kind, shares = fields.integer(min(Kind), max(Kind)), fields.records(SHARES_A_FRAME_MAX, _read_share)
        if kind in (Kind.KEEP, Kind.GIVE) and any(len(share.data) != _SHARE_BYTES for share in shares):
            raise Rejected(Code.MALFORMED, "ballot shares: one has the wrong size")
        if kind != Kind.KEPT:
            with suppress(trio.WouldBlock):
                self._inbox.send_nowait((peer, kind, shares))
            return
        for share in shares:
            if (kept := self._waiting.get((peer, share.name))) is not None:
                kept.set()

    async def _serve(self) -> None:
        async for peer, kind, shares in self._frames:
            answered = []
            for share in shares:
                if await self._take(peer, kind, share):
                    answered.append(Share(share.proposal, share.name))
                await trio.lowlevel.checkpoint()
            self._send(peer, Kind.KEPT if kind == Kind.KEEP else Kind.DROP, answered)

    async def _take(self, peer: PeerId, kind: int, share: Share) -> bool:
        """Do what a frame asks for one share; returns whether the answer names it."""
        match kind:
            case Kind.KEEP:
                return await self._keep(peer, share)
            case Kind.ASK:
                return self._is_cast(share)
            case Kind.GIVE:
                return self._join(share)
        if share.name in self._held:
            origin, own = self._held[share.name]
            if peer in (origin, own.joiner):
                self._forget(share.name)
        return False

    def _send(self, peer: PeerId, kind: Kind, shares: Sequence[Share]) -> None:
        for first in range(0, len(shares), SHARES_A_FRAME_MAX):
            part: Value = tuple([(*one,) for one in shares[first : first + SHARES_A_FRAME_MAX]])
            self._network.send(peer, Channel.BULK, frame(FrameKind.BALLOTS, codec.encode((int(kind), part))))

    # --- as the origin

    async def share(self, handed: HandedBallot) -> bool:
        """Send the shares of a ballot of the box; returns whether two other validators have them on disk."""
        holders, token = self._list_holders(), handed.ballot.token
        if (ballot := (handed.proposal, token)) in self._shared or len(holders) < 2:
            return ballot in self._shared
        # The mask depends on both holders, so that no node ever gets two shares that fit.
        giver, joiner = holders[:2]
        stream = hashlib.shake_256(self._masking_key + codec.encode((*ballot, giver, joiner)))
        secret, raw = stream.digest(_NONCE_BYTES + _SHARE_BYTES), codec.encode(to_value(handed))
        nonce, mask = secret[:_NONCE_BYTES], secret[_NONCE_BYTES:]
        name = nonce + AESGCM(self._naming_key).encrypt(nonce, token, None)
        padded = (len(raw).to_bytes(2) + raw).ljust(_SHARE_BYTES, b"\0")
        events = [self._waiting.setdefault((peer, name), trio.Event()) for peer in (giver, joiner)]
        self._send(giver, Kind.KEEP, [Share(handed.proposal, name, joiner, mask)])
        self._send(joiner, Kind.KEEP, [Share(handed.proposal, name, b"", _xor(padded, mask))])
        with trio.move_on_after(KEEP_SECONDS):
            for kept in events:
                await kept.wait()
            self._shared.add(ballot)
            # After a timeout the events stay, so that a late confirmation counts at the next try.
            for peer in (giver, joiner):
                self._waiting.pop((peer, name), None)
        return ballot in self._shared

    async def _share_the_rest(self) -> None:
        """Share what came while a holder was away, or before this process began."""
        while True:
            await trio.sleep(LOOK_SECONDS)
            held = self._box.list_held()
            self._shared.intersection_update((one.proposal, one.ballot.token) for one in held)
            if not held:
                self._waiting.clear()
            for handed in held:
                if not await self.share(handed):
                    break

    def _is_cast(self, share: Share) -> bool:
        try:
            token = AESGCM(self._naming_key).decrypt(
                share.name[:_NONCE_BYTES], share.name[_NONCE_BYTES:], None
            )
        except InvalidTag:
            return False
        return self._box.is_cast(share.proposal, token, self._now())

    # --- as a holder

    async def _keep(self, origin: PeerId, share: Share) -> bool:
        if share.name in self._held:
            return self._held[share.name] == (origin, share)
        if self._counts[origin] >= SHARES_OF_A_NODE_MAX or self._find_end(share.proposal) is None:
            return False
        try:
            await trio.to_thread.run_sync(self._save, origin, share)
        except OSError:
            return False
        self._hold(origin, share)
        return True

    def _look(self) -> None:
        """Ask the origins about the shares, give up those whose time has come, and delete the useless."""
        now, block_time = self._now(), self._store.head().time_ms // 1_000
        if now // HOUR_SECONDS != self._hour:
            self._hour, self._ask_until = now // HOUR_SECONDS, trio.current_time() + ASK_SECONDS
        ends = {number: self._find_end(number) for number in {one.proposal for _, one in self._held.values()}}
        frames = defaultdict[tuple[PeerId, Kind], list[Share]](list)
        for name, (origin, share) in list(self._held.items()):
            if (end := ends[share.proposal]) is None:
                continue
            if block_time >= end:
                self._forget(name)
                continue
            if trio.current_time() < self._ask_until or now >= end - LAST_CALL_SECONDS:
                frames[origin, Kind.ASK].append(Share(share.proposal, name))
            # By the blocks too, so that a wrong clock does not give a share away days early.
            if share.joiner and now >= end - RESCUE_SECONDS and block_time >= end - HOUR_SECONDS:
                self._doubts[name] += 1
                if self._doubts[name] > DOUBTS_MAX:
                    frames[PeerId(share.joiner), Kind.GIVE].append(share)
        for (peer, kind), shares in frames.items():
            self._send(peer, kind, shares)

    def _join(self, given: Share) -> bool:
        """Put the ballot of two shares into the box; returns whether the giver's is no longer needed."""
        if given.name not in self._held:
            return True
        padded = _xor(given.data, self._held[given.name][1].data)
        try:
            self._box.add(padded[2 : 2 + int.from_bytes(padded[:2])], self._now(), is_rescued=True)
        except Rejected:
            return False
        self._forget(given.name)
        return True

    def _find_end(self, number: int) -> int | None:
        """Return when a secret vote ends; None if this node does not know it."""
        with self._store.view() as state:
            view = View(state)
            return None if find_poll(view, number) is None else get_proposal(view, number).ends

    def _save(self, origin: PeerId, share: Share) -> None:
        if not self._folder.exists():
            self._folder.mkdir(0o700, exist_ok=True)
            sync(self._folder.parent)
        write_whole(self._file_of(share.name), codec.encode((origin, tuple(share))))

    def _hold(self, origin: PeerId, share: Share) -> None:
        self._held[share.name] = origin, share
        self._counts[origin] += 1

    def _forget(self, name: bytes) -> None:
        self._counts[self._held.pop(name)[0]] -= 1
        self._doubts.pop(name, None)
        with suppress(OSError):  # What stays is found at the next start, and dropped then.
            self._file_of(name).unlink()

    def _file_of(self, name: bytes) -> Path:
        return self._folder / f"share-{name.hex()}"


def _read_share(value: Value) -> Share:
    fields = Reader(value, "ballot share", 4)
    number, name = fields.uint(32), fields.data(_NAME_BYTES)
    return Share(number, name, fields.data_up_to(PEER_ID_BYTES), fields.data_up_to(_SHARE_BYTES))


def _xor(one: bytes, other: bytes) -> bytes:
    return (int.from_bytes(one) ^ int.from_bytes(other)).to_bytes(_SHARE_BYTES)
