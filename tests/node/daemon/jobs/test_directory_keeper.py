"""When a node touches its vault, and with whom it speaks about the directory."""

from contextlib import contextmanager
from functools import partial
from types import SimpleNamespace

import pytest
import trio
import trio.testing

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.drafts import draft_new_record
from node.backoffice.directory.items import ITEM_BYTES_MAX, Item, make_item
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.common.ipc.directory_messages import (
    COPY_SECONDS_MAX,
    DIRECTORY_ITEMS_MAX,
    DIRECTORY_NODES_MAX,
    AskDirectory,
    DirectoryNode,
    DirectoryState,
    read_directory_state,
)
from node.daemon.jobs.directory_keeper import DIRECTORY_VERSION, RETRY_SECONDS_MAX, DirectoryKeeper
from node.daemon.jobs.directory_peers import DIRECTORY_FRAME_BYTES_MAX, QUESTIONS_WAITING_MAX, Kind
from node.daemon.net.hello import OURS
from protocol import codec
from protocol.contracts import auth
from protocol.contracts.directory.records import DIRECTORY, EntryKind
from protocol.contracts.members.records import ROLE_HOLDERS_MAX
from protocol.contracts.policies import address_of_key
from protocol.errors import Rejected
from protocol.vm.view import MemoryState, View
from tests.node.backoffice.directory.shelf import NOW, account_of, name_items
from tests.node.cli.member.founded_shell import key_of

ME, FELLOW, OTHER = (key_of(name) for name in ("me", "fellow", "other"))
ADA = account_of(1)
ITEMS = draft_new_record(ADA, Details("Ada"), Contacts()).items


def make_frame(kind, listed):
    return codec.encode((int(kind), 1, 0, tuple(listed)))


GET = make_frame(Kind.GET, [(ADA, item.compute_commitment()) for item in ITEMS])


class Node:
    """A keeper over a state that the test writes, with two peers that are silent unless one is `other`."""

    def __init__(self, home, key=ME):
        self.state, self.height, self.time_ms = MemoryState(), 0, NOW * 1_000
        self.is_caught_up, self.sent, self.version = True, [], OURS.newest
        self.vault = DirectoryVault(home, derive_vault_key(key))
        self.key, self.other, self.streamed, self.restarts = key, None, 0, []
        network = SimpleNamespace(
            me=key.public_key,
            peers=lambda: tuple(one.public_key for one in (ME, FELLOW, OTHER) if one is not key),
            send=self.send,
            count_streamed_bytes=lambda _: self.streamed,
        )
        self.keeper = DirectoryKeeper(
            home,
            self,
            network,
            key,
            version_of=lambda _: self.version,
            is_caught_up=lambda: self.is_caught_up,
            now=lambda: NOW,
            list_restarts=lambda: self.restarts,
        )

    def send(self, peer, _, data):
        self.sent.append((peer, codec.decode(data[1:], 1 << 22)))
        if self.other is not None and peer == self.other.key.public_key:
            self.other.keeper.peers.on_frame(self.key.public_key, data[1:])
        return True

    def head(self):
        return SimpleNamespace(height=self.height, time_ms=self.time_ms, epoch=len(self.restarts))

    @contextmanager
    def view(self):
        yield self.state

    def commit(self, holders, items=ITEMS):
        view = View(self.state)
        for key in (ME, FELLOW):
            place = auth.ROLES.key(address_of_key(key.public_key), DIRECTORY)
            view.put(place, auth.ROLES.write(auth.HeldRole(0)) if key in holders else None)
        name_items(view, ADA, items)
        self.state.apply(view.collect_writes())
        self.height += 1

    def list_sent(self, kind):
        return [(peer, message) for peer, message in self.sent if message[0] == kind]


def run(home, story):
    async def main():
        node = Node(home)
        node.vault.store(ITEMS)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(node.keeper.run)
            await story(node)
            nursery.cancel_scope.cancel()

    with pytest.MonkeyPatch.context() as patch:
        # Work in threads takes no time on the test's clock.
        patch.setattr(trio.to_thread, "run_sync", run_here)
        trio.run(main, clock=trio.testing.MockClock(autojump_threshold=0))


async def run_here(function, *arguments):
    await trio.lowlevel.checkpoint()
    return function(*arguments)


def test_a_node_that_replays_old_blocks_neither_wipes_nor_serves(tmp_path):
    async def story(node):
        node.vault.save_time_ms(node.time_ms)
        for is_caught_up, behind_ms in ((False, 0), (True, 1)):
            node.is_caught_up, node.time_ms = is_caught_up, NOW * 1_000 - behind_ms
            await trio.sleep(5)
            assert len(node.vault.list_filed(ADA)) == 2
        node.commit([ME])
        assert not (await node.keeper.answer(AskDirectory(), {})).key
        node.time_ms += 1
        await trio.sleep(5)
        assert (await node.keeper.answer(AskDirectory(), {})).key == derive_vault_key(ME).reveal()

    run(tmp_path, story)


def test_an_unchanged_count_is_announced_often_only_until_the_fellow_has_spoken(tmp_path):
    async def story(node):
        node.commit([ME, FELLOW])
        await trio.sleep(95)
        assert len(node.list_sent(Kind.MISSING)) == 10
        node.keeper.peers.on_frame(FELLOW.public_key, codec.encode((int(Kind.MISSING), 0, 0, ())))
        await trio.sleep(600)
        assert len(node.list_sent(Kind.MISSING)) == 12

    run(tmp_path, story)


def test_a_restart_gives_up_the_wrong_dates_of_a_vault_once(tmp_path):
    async def is_served(node):
        await trio.sleep(5)
        return bool((await node.keeper.answer(AskDirectory(), {})).key)

    async def go_back(node):
        future, upload = NOW + 365 * 86_400, make_item(ADA, EntryKind.NOTE, {})
        node.vault.save_time_ms(future * 1_000)
        node.vault.add_uploads([upload], future)
        node.commit([ME])
        assert not await is_served(node), "the later blocks may still come from another node"
        node.restarts.append(bytes(32))
        assert await is_served(node) and len(node.vault.list_filed(ADA)) == 2
        assert list(node.vault.list_uploads().values()) == [NOW]

    async def replay(node):
        node.restarts, node.time_ms = [bytes(32)], node.time_ms - 1
        await trio.sleep(5)
        assert len(node.vault.list_filed(ADA)) == 2, "a restart that the vault has followed changes nothing"

    run(tmp_path, go_back)
    run(tmp_path, replay)


def test_only_a_holder_of_the_office_is_answered_and_only_until_it_ends(tmp_path):
    async def story(node):
        node.commit([ME, FELLOW])
        await trio.sleep(5)
        for peer in (OTHER, FELLOW):
            node.keeper.peers.on_frame(peer.public_key, GET)
        await trio.sleep(1)
        answer = (Kind.ITEMS, 1, 2, tuple(item.raw for item in ITEMS))
        assert node.list_sent(Kind.ITEMS) == [(FELLOW.public_key, answer)]
        assert OTHER.public_key not in dict(node.sent)
        node.keeper.peers.on_frame(FELLOW.public_key, GET)
        node.commit([ME])
        node.sent.clear()
        await trio.sleep(30)
        assert node.sent == []

    run(tmp_path, story)


def test_a_silent_fellow_stops_neither_an_upload_nor_an_erasure(tmp_path):
    async def story(node):
        lost = draft_new_record(ADA, Details("Ada Obi"), Contacts()).items
        node.commit([ME, FELLOW], [ITEMS[0], lost[1]])
        await trio.sleep(70)
        assert node.list_sent(Kind.GET) and "lacks 1 items" in node.keeper.warnings[0]
        node.vault.add_uploads(lost[:1], NOW)
        assert (await node.keeper.answer(AskDirectory((lost[0].compute_commitment(),)), {})).copied == 0
        node.commit([ME, FELLOW], ())
        await trio.sleep(70)
        assert (node.vault.list_accounts(), node.keeper.warnings) == ([], [])

    run(tmp_path, story)


def test_an_upload_is_wiped_by_the_time_of_the_blocks_and_not_of_the_clock(tmp_path):
    async def story(node):
        node.keeper._now = lambda: NOW + 365 * 86_400
        node.vault.add_uploads(draft_new_record(ADA, Details("Ada Obi"), Contacts()).items[:1], NOW)
        node.commit([ME])
        await trio.sleep(5)
        assert len(node.vault.list_uploads()) == 1
        node.time_ms += 2 * 86_400_000
        node.commit([ME])
        await trio.sleep(5)
        assert not node.vault.list_uploads()

    run(tmp_path, story)


def test_a_disk_that_refuses_is_a_warning_and_the_node_goes_on(tmp_path):
    async def story(node):
        (node.vault.folder / "time").mkdir()
        node.commit([ME])
        await trio.sleep(5)
        assert node.keeper.warnings == ["The folder of the member directory cannot be written."]
        (node.vault.folder / "time").rmdir()
        await trio.sleep(5)
        assert (node.keeper.warnings, node.keeper.is_serving) == ([], True)

    run(tmp_path, story)


def test_a_fellow_is_refused_what_is_too_large_or_too_much(tmp_path):
    async def story(node):
        node.commit([ME, FELLOW])
        await trio.sleep(5)
        take, largest = (
            partial(node.keeper.peers.on_frame, FELLOW.public_key),
            ITEMS[0].raw.ljust(ITEM_BYTES_MAX),
        )
        wanted = [(ADA, bytes(32))] * DIRECTORY_ITEMS_MAX
        for nonsense in (
            bytes(DIRECTORY_FRAME_BYTES_MAX + 1),
            make_frame(len(Kind) + 1, ()),
            make_frame(Kind.PUT, [b"short"]),
            make_frame(Kind.PUT, [largest + b" "]),
            make_frame(Kind.GET, [*wanted, wanted[0]]),
        ):
            with pytest.raises(Rejected):
                take(nonsense)
        take(make_frame(Kind.PUT, [largest]))
        take(make_frame(Kind.GET, wanted))
        for _ in range(2 * QUESTIONS_WAITING_MAX):
            take(GET)
        await trio.sleep(1)
        assert (len(node.list_sent(Kind.KEPT)), len(node.list_sent(Kind.ITEMS))) == (1, QUESTIONS_WAITING_MAX)

    run(tmp_path, story)


def test_what_nobody_has_is_asked_for_ever_less_often_until_a_fellow_has_news(tmp_path):
    async def story(node):
        node.commit([ME, FELLOW], draft_new_record(ADA, Details("Lost"), Contacts()).items)
        await trio.sleep(6 * RETRY_SECONDS_MAX)
        node.sent.clear()
        await trio.sleep(3 * RETRY_SECONDS_MAX)
        assert 2 <= len(node.list_sent(Kind.GET)) <= 3
        node.sent.clear()
        node.keeper.peers.on_frame(FELLOW.public_key, make_frame(Kind.MISSING, ()))
        await trio.sleep(RETRY_SECONDS_MAX)
        assert len(node.list_sent(Kind.GET)) > 3

    run(tmp_path, story)


def test_a_fellow_that_begins_to_serve_after_it_was_asked_is_asked_again_at_once(tmp_path):
    async def story(node):
        node.commit([ME, FELLOW], draft_new_record(ADA, Details("Wiped"), Contacts()).items)
        await trio.sleep(5)
        assert len(node.list_sent(Kind.GET)) == 1
        for _ in range(2):  # Its later announcements interrupt nothing.
            node.keeper.peers.on_frame(FELLOW.public_key, make_frame(Kind.MISSING, ()))
            await trio.sleep(2)
            assert len(node.list_sent(Kind.GET)) == 2

    run(tmp_path, story)


async def dismiss(node):
    node.commit([ME])
    await trio.sleep(5)
    node.commit([])
    await trio.sleep(5)


def test_a_dismissed_node_serves_nobody_and_keeps_its_vault_for_30_days_of_blocks(tmp_path):
    async def story(node):
        await dismiss(node)
        assert not (await node.keeper.answer(AskDirectory(), {})).key
        node.keeper.peers.on_frame(OTHER.public_key, GET)
        node.time_ms += 30 * 86_400_000 - 1
        node.commit([], ITEMS[:1])
        await trio.sleep(30)
        assert node.sent == [] and node.vault.list_filed(ADA) == {ITEMS[0].compute_commitment()}

    async def after_a_restart(node):
        node.time_ms += 30 * 86_400_000
        node.commit([], ITEMS[:1])
        await trio.sleep(5)
        assert not node.vault.folder.exists()

    run(tmp_path, story)
    run(tmp_path, after_a_restart)


def test_a_node_that_is_appointed_again_has_30_new_days(tmp_path):
    async def story(node):
        await dismiss(node)
        node.time_ms += 30 * 86_400_000
        await dismiss(node)
        assert len(node.vault.list_filed(ADA)) == 2

    run(tmp_path, story)


@pytest.mark.parametrize("is_behind", [False, True])
def test_a_successor_gets_everything_before_the_dismissed_node_wipes_it(tmp_path, is_behind):
    """The nominees are a member's own entry, which the count of missing items leaves out."""
    items = [*ITEMS, make_item(ADA, EntryKind.NOMINEES, {})]

    async def story(old):
        new = Node(tmp_path / "new", FELLOW)
        new.vault.store(ITEMS)
        old.vault.store(items)
        old.other, new.other = new, old
        new.commit([FELLOW])
        old.commit([FELLOW])
        old.commit([FELLOW], items)
        if not is_behind:
            new.commit([FELLOW], items)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(new.keeper.run)
            await trio.sleep(60)
            if is_behind:
                assert len(old.vault.list_filed(ADA)) == 3
                new.commit([FELLOW], items)
                await trio.sleep(60)
            nursery.cancel_scope.cancel()
        assert len(new.vault.list_filed(ADA)) == 3 and not old.vault.folder.exists()

    (tmp_path / "new").mkdir()
    run(tmp_path, story)


def test_a_node_that_hands_over_is_asked_and_given_nothing(tmp_path):
    async def story(node):
        node.commit([ME])
        await trio.sleep(5)
        node.keeper.peers.on_frame(FELLOW.public_key, make_frame(Kind.OFFER, ()))
        node.keeper.peers.on_frame(FELLOW.public_key, GET)
        node.keeper.peers.on_frame(FELLOW.public_key, make_frame(Kind.PUT, [ITEMS[0].raw]))
        node.vault.add_uploads(ITEMS[:1], NOW)
        await node.keeper.answer(AskDirectory((ITEMS[0].compute_commitment(),)), {})
        await trio.sleep(30)
        assert {message[0] for _, message in node.sent} == {Kind.DONE}

    run(tmp_path, story)


def test_a_successor_of_an_earlier_release_is_offered_nothing(tmp_path):
    async def story(node):
        node.version = DIRECTORY_VERSION
        node.commit([FELLOW])
        await trio.sleep(30)
        assert node.sent == [] and len(node.vault.list_filed(ADA)) == 2

    run(tmp_path, story)


def test_an_upload_waits_for_its_second_copy_as_long_as_a_slow_link_takes(tmp_path):
    async def confirm(node):
        await stream(node, 900_000)
        ((_, (_, number, *_)),) = node.list_sent(Kind.PUT)
        node.keeper.peers.on_frame(FELLOW.public_key, codec.encode((int(Kind.KEPT), number, 0, ())))

    async def story(node):
        node.commit([ME, FELLOW])
        await trio.sleep(5)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(confirm, node)
            assert await node.keeper.peers.copy([Item(ITEMS[0].raw.ljust(900_000))]) == 1
        began = trio.current_time()
        assert await node.keeper.peers.copy(ITEMS) == 0
        assert trio.current_time() - began < 5, "nobody waits long for a silent fellow"
        began = trio.current_time()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(stream, node, 16 << 20)
            assert await node.keeper.peers.copy([Item(ITEMS[0].raw.ljust(1 << 20))] * 3) == 0
            assert trio.current_time() - began == pytest.approx(COPY_SECONDS_MAX)

    run(tmp_path, story)


async def stream(node, size, bytes_a_second=40_000):
    for _ in range(size // bytes_a_second):
        await trio.sleep(1)
        node.streamed += bytes_a_second


@pytest.mark.parametrize("is_streaming", [True, False])
def test_fetched_items_count_however_long_they_take(tmp_path, is_streaming):
    async def story(node):
        items = draft_new_record(ADA, Details("Eda"), Contacts()).items
        node.commit([ME, FELLOW], items)
        await trio.sleep(5)
        ((_, (_, number, *_)),) = node.list_sent(Kind.GET)
        await stream(node, 4 << 20 if is_streaming else 0)
        await trio.sleep(0 if is_streaming else 100)
        assert (len(node.list_sent(Kind.GET)) == 1) is is_streaming
        answer = (int(Kind.ITEMS), number, len(items), tuple(item.raw for item in items))
        node.keeper.peers.on_frame(FELLOW.public_key, codec.encode(answer))
        await trio.sleep(60)
        assert all(node.vault.find(ADA, item.compute_commitment()) for item in items)

    run(tmp_path, story)


def test_the_state_has_room_for_all_holders_of_the_role():
    def read(count):
        nodes = (DirectoryNode(ADA, "n1", True, 0),) * count
        return read_directory_state(DirectoryState(ADA, nodes=nodes).to_value())

    assert len(read(DIRECTORY_NODES_MAX).nodes) >= ROLE_HOLDERS_MAX
    with pytest.raises(Rejected):
        read(DIRECTORY_NODES_MAX + 1)
