"""A secret ballot survives the loss of its node, and no other node reads it before that."""

from pathlib import Path
from types import SimpleNamespace

import pytest
import trio
from trio.testing import MockClock

from node.daemon.mempool import ballot_shares
from node.daemon.mempool.ballot_box import HOUR_SECONDS, BallotBox
from node.daemon.mempool.ballot_shares import LOOK_SECONDS, RESCUE_SECONDS, BallotShares, Kind
from protocol import codec
from protocol.errors import Rejected
from tests.node.cli.member.test_secret_voting import RECALL, seconds_left, serve_as_clerks, village  # noqa: F401
from tests.node.daemon.jobs.test_directory_keeper import run_here

DAY = 24 * HOUR_SECONDS
ORIGIN, GIVER, JOINER = range(3)


class Nodes:
    """The boxes and shares of three validators over one store, and Ada's ballot."""

    def __init__(self, village):  # noqa: F811
        village.ok(RECALL), serve_as_clerks(village)
        village.advance(3 * DAY)
        village.ok("--as ada -y vote secret 1 yes"), serve_as_clerks(village)
        village.ok("--as ada vote secret 1")
        (file,) = Path("ballots").iterdir()
        self.raw, self.token = file.read_bytes(), bytes.fromhex(file.name.partition("-")[2])
        self.village, self.chain = village, village.chain
        self.ids = [one.node_key.public_key for one in self.chain.operators[:3]]
        self.boxes, self.shares, self.scopes, self.frames, self.ahead = {}, {}, {}, [], 0

    def now(self):
        return self.chain.executor.head.time_ms // 1_000 + self.ahead

    def start(self, place, folder=None):
        def send(peer, _, data):
            self.frames.append((self.ids.index(peer), data))
            if (other := self.shares.get(self.ids.index(peer))) is not None:
                other.on_frame(self.ids[place], data[1:])

        async def run(scope, shares):
            with scope:
                await shares.run()

        chain, key, folder = self.chain, self.chain.operators[place].node_key, Path(folder or f"n{place}")
        self.boxes[place] = box = BallotBox(folder, chain.store, chain.executor, key)
        self.shares[place] = BallotShares(
            *(folder, chain.store, box, SimpleNamespace(send=send), key),
            list_holders=lambda: [self.ids[one] for one in sorted(self.shares) if one != place],
            now=self.now,
        )
        self.scopes[place] = trio.CancelScope()
        self.nursery.start_soon(run, self.scopes[place], self.shares[place])

    def stop(self, place):
        self.scopes[place].cancel()
        del self.shares[place], self.boxes[place]

    async def hand_in(self):
        return await self.shares[ORIGIN].share(self.boxes[ORIGIN].add(self.raw, self.now()))

    async def go_to(self, seconds_before_end):
        """Let the boxes cast what they would at that time, for a minute's looks."""
        self.chain.commit_later(self.ends - seconds_before_end - self.now())
        for _ in range(6):
            for box in self.boxes.values():
                while signed := box.make_transaction(self.now()):
                    self.chain.commit(signed)
            await trio.sleep(LOOK_SECONDS)

    def list_readers(self):
        """List the other nodes that were sent the ballot in the open, or a second share of it."""
        return sorted({to for to, data in self.frames if self.token in data or data[2] == Kind.GIVE})

    def play(self, story):
        """Returns how many ballots the chain has counted in the end."""

        async def main():
            async with trio.open_nursery() as self.nursery:
                for place in range(3):
                    self.start(place)
                await story()
                self.nursery.cancel_scope.cancel()

        self.ends = self.now() + seconds_left(self.village)
        trio.run(main, clock=MockClock(autojump_threshold=0))
        return self.village.gateway.call("voting_poll", proposal=1)["value"]["ballots"]


@pytest.fixture
def nodes(village, monkeypatch):  # noqa: F811
    made = Nodes(village)
    monkeypatch.setattr(ballot_shares.trio.to_thread, "run_sync", run_here)
    return made


def list_shares():
    return list(Path().glob("n?/share-*"))


def test_a_confirmation_counts_however_late_it_comes(nodes):
    async def story():
        origin = nodes.shares[ORIGIN]
        hear, late = origin.on_frame, []
        origin.on_frame = lambda *frame: late.append(frame)
        assert not await nodes.hand_in()
        for frame in late[:2]:
            hear(*frame)
        [handed] = nodes.boxes[ORIGIN].list_held()
        assert await origin.share(handed)

    nodes.play(story)


def test_a_ballot_is_cast_although_its_node_has_lost_its_disk_and_the_holders_have_restarted(nodes):
    async def story():
        assert await nodes.hand_in()
        for place in range(3):
            nodes.stop(place)
            nodes.start(place, "empty" if place == ORIGIN else None)
        nodes.ahead = 30 * DAY  # A wrong clock neither deletes a share nor gives it away.
        await trio.sleep(60)
        nodes.ahead = 0
        await nodes.go_to(RESCUE_SECONDS + 1)
        assert nodes.list_readers() == [] and len(list_shares()) == 2
        await nodes.go_to(30)
        assert nodes.list_readers() == [JOINER] and list_shares() == []

    assert nodes.play(story) == 1


def test_no_other_node_reads_a_ballot_that_its_own_node_casts(nodes):
    async def story():
        assert await nodes.hand_in()
        assert not any(nodes.token in file.read_bytes() for file in list_shares())
        await nodes.go_to(DAY // 2)
        assert list_shares() == []
        nodes.stop(ORIGIN)
        await nodes.go_to(30)
        assert nodes.list_readers() == []

    assert nodes.play(story) == 1


def test_a_ballot_that_came_while_a_holder_was_away_is_shared_later(nodes):
    async def story():
        nodes.stop(GIVER)
        assert not await nodes.hand_in()
        nodes.start(GIVER)
        await trio.sleep(2 * LOOK_SECONDS)
        nodes.stop(ORIGIN)
        await nodes.go_to(RESCUE_SECONDS)

    assert nodes.play(story) == 1


def test_shares_are_limited_checked_and_deleted_after_the_vote(nodes, monkeypatch):
    async def story():
        monkeypatch.setattr(ballot_shares, "SHARES_OF_A_NODE_MAX", 0)
        assert not await nodes.hand_in()
        monkeypatch.setattr(ballot_shares, "SHARES_OF_A_NODE_MAX", 1)
        assert await nodes.hand_in()
        ((_, (share,)),) = {codec.decode(data[1:], 9_999) for to, data in nodes.frames if to == JOINER}
        for nonsense in ((len(Kind) + 1, ()), (int(Kind.KEEP), ((*share[:3], b"short"),))):
            with pytest.raises(Rejected):
                nodes.shares[JOINER].on_frame(nodes.ids[GIVER], codec.encode(nonsense))
        for kind in (Kind.DROP, Kind.GIVE):  # Only its origin ends a share, and only the right one fits it.
            nodes.shares[JOINER].on_frame(nodes.ids[GIVER], codec.encode((int(kind), (share,))))
        await trio.sleep(1)
        assert len(list_shares()) == 2
        await nodes.go_to(0)
        assert list_shares() == []

    assert nodes.play(story) == 0


def test_a_ballot_of_a_vote_that_a_restart_gave_up_holds_up_no_other(nodes):
    """The new vote has the number of the lost one, but its clerks have not signed the old ballot."""
    old_token = bytes(len(nodes.token))
    Path("n0").mkdir()
    Path(f"n0/1-{old_token.hex()}").write_bytes(nodes.raw.replace(nodes.token, old_token))

    async def story():
        nodes.boxes[ORIGIN].add(nodes.raw, nodes.now())
        nodes.stop(ORIGIN), nodes.start(ORIGIN)
        assert nodes.boxes[ORIGIN].make_transaction(nodes.now()) is None
        await nodes.go_to(DAY // 2)

    assert nodes.play(story) == 1


def test_a_giver_asks_the_origin_before_it_gives_up_a_share(nodes):
    async def story():
        assert await nodes.hand_in()
        nodes.stop(ORIGIN)
        nodes.chain.commit_later(nodes.ends - RESCUE_SECONDS - nodes.now())
        await trio.sleep(ballot_shares.DOUBTS_MAX * LOOK_SECONDS + 1)
        assert nodes.list_readers() == []
        await trio.sleep(LOOK_SECONDS)
        assert nodes.list_readers() == [JOINER]

    nodes.play(story)


def test_a_node_is_refused_frames_that_are_too_large_or_too_many(nodes):
    async def story():
        assert await nodes.hand_in()
        (share,) = next(codec.decode(data[1:], 9_999)[1] for to, data in nodes.frames if to == GIVER)

        def send(count):
            nodes.shares[GIVER].on_frame(nodes.ids[ORIGIN], codec.encode((int(Kind.KEEP), (share,) * count)))

        send(ballot_shares.SHARES_A_FRAME_MAX)
        with pytest.raises(Rejected):
            send(ballot_shares.SHARES_A_FRAME_MAX + 1)
        with pytest.raises(Rejected, match="TOO_LARGE"):
            nodes.shares[GIVER].on_frame(nodes.ids[ORIGIN], bytes(ballot_shares._FRAME_BYTES_MAX + 1))
        await trio.sleep(1)
        nodes.frames.clear()
        for _ in range(2 * ballot_shares.FRAMES_WAITING_MAX):
            send(1)
        await trio.sleep(1)
        assert len(nodes.frames) == 1 + ballot_shares.FRAMES_WAITING_MAX  # One was being read.

    nodes.play(story)


def test_a_wrong_clock_deletes_no_ballot(nodes):
    box = nodes.village.daemon.ballots
    box.make_transaction(nodes.now() + 30 * DAY)
    assert len(box.list_held()) == 1
