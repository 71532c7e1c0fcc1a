"""Two programs say hello first: they use what both speak, or say who has to upgrade."""

import logging

import pytest
import trio

from node.daemon.net.hello import (
    HELLO_BYTES_MAX,
    HELLO_PROTOCOL,
    OURS,
    PROGRAM_BYTES_MAX,
    UNSPOKEN,
    Hello,
    decode_hello,
    explain_refusal,
)
from node.daemon.net.links import Links
from node.daemon.net.transport import Channel, PeerUp
from protocol import codec
from protocol.errors import Rejected
from tests.node.daemon.net.test_links import (
    ANY_PORT,
    PEERS,
    SECRETS,
    entry,
    receive_frame,
    running,
    until,
    wait_for,
)

NEXT = Hello(OURS.newest, OURS.newest + 1, "9.0.0")
LATER = Hello(OURS.newest + 1, OURS.newest + 2, "10.0.0")


@pytest.mark.parametrize(
    ("one", "two", "agreed"),
    [
        ((1, 1), (1, 1), 1),
        ((1, 2), (2, 3), 2),
        ((1, 3), (2, 5), 3),
        ((1, 1), (2, 3), None),
        ((4, 5), (1, 3), None),
    ],
)
def test_the_newest_version_that_both_speak_is_used(
    one: tuple[int, int], two: tuple[int, int], agreed: int | None
) -> None:
    ours, theirs = Hello(*one, "a"), Hello(*two, "b")
    assert ours.agree(theirs) == theirs.agree(ours) == agreed


def test_a_hello_may_grow_at_its_end_and_in_no_other_way() -> None:
    assert decode_hello(OURS.encode()) == OURS
    assert decode_hello(codec.encode((1, 4, "9.1", (b"more",), 7))) == Hello(1, 4, "9.1")
    for told, commit in (((), ""), (("5fc1b821-dirty", 7), "5fc1b821-dirty"), (("\x1b[2J",), "")):
        assert decode_hello(codec.encode((1, 4, "9.1", *told))) == Hello(1, 4, "9.1", commit)
    assert decode_hello(Hello(1, 1, "p" * PROGRAM_BYTES_MAX).encode()).program == "p" * PROGRAM_BYTES_MAX
    room = HELLO_BYTES_MAX - len(codec.encode((1, 1, "", bytes(300)))) + 300
    assert decode_hello(codec.encode((1, 1, "", bytes(room)))) == UNSPOKEN
    for wrong in (
        b"",
        codec.encode((1, 4)),
        codec.encode((0, 4, "")),
        codec.encode((3, 2, "")),
        codec.encode((1, 1, "p" * (PROGRAM_BYTES_MAX + 1))),
        codec.encode((1, 1, "", bytes(room + 1))),
    ):
        with pytest.raises(Rejected):
            decode_hello(wrong)


def make(number: int, hello: Hello) -> Links:
    return Links(SECRETS[number], ANY_PORT, (), hello=hello)


@pytest.mark.parametrize(("dialler", "listener"), [(OURS, NEXT), (NEXT, OURS)])
async def test_a_release_talks_to_the_next_one(dialler: Hello, listener: Hello) -> None:
    one, two = make(0, dialler), make(1, listener)
    async with running(one) as first, running(two) as second:
        for links in (one, two):
            links.update_peer_set((entry(0, first), entry(1, second)))
        await wait_for(one, PeerUp(PEERS[1]))
        await wait_for(two, PeerUp(PEERS[0]))
        assert (one.hello_of(two.me), two.hello_of(one.me)) == (listener, dialler)
        assert (one.is_newer(two.me), two.is_newer(one.me)) == (listener == NEXT, dialler == NEXT)
        assert one.send(two.me, Channel.VOTE, b"hello") and (await receive_frame(two)).data == b"hello"


@pytest.mark.parametrize(("dialler", "listener"), [(OURS, LATER), (LATER, OURS)])
async def test_without_a_common_version_both_say_who_has_to_upgrade(
    dialler: Hello, listener: Hello, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.WARNING, "coopd.net")
    one, two = make(0, dialler), make(1, listener)
    async with running(one) as first, running(two) as second:
        for links in (one, two):
            links.update_peer_set((entry(0, first), entry(1, second)))
        await until(lambda: one.counters.dials >= 3)
        assert one.peers() == two.peers() == ()
        assert one.refused == {two.me: explain_refusal(dialler, listener)}
        assert two.refused == {one.me: explain_refusal(listener, dialler)}
        ours, theirs = one.refused[two.me], two.refused[one.me]
        for text in (ours, theirs):
            assert OURS.program in text and "10.0.0" in text
        assert ("upgrade this node" in ours, "upgrade that node" in theirs) == (dialler == OURS,) * 2
        # It is tried again for ever, and said once.
        assert len([record for record in caplog.records if "upgrade" in record.message]) == 2
        two.update_peer_set(())
        one.update_peer_set(())
        assert one.refused == {}


async def test_a_peer_of_a_release_without_hello_speaks_the_first_version(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Its program does not serve the protocol, and dials without it."""
    for old, new in ((0, 1), (1, 0)):
        nodes = {old: make(old, OURS), new: make(new, OURS)}
        del nodes[old].host.libp2p_host.multiselect.handlers[HELLO_PROTOCOL]

        async def say_nothing(connection: object) -> None:
            await trio.lowlevel.checkpoint()

        monkeypatch.setattr(nodes[old], "_exchange_hellos", say_nothing)
        async with running(nodes[0]) as first, running(nodes[1]) as second:
            for links in nodes.values():
                links.update_peer_set((entry(0, first), entry(1, second)))
            await wait_for(nodes[new], PeerUp(PEERS[old]))
            assert nodes[new].hello_of(PEERS[old]) == UNSPOKEN
            assert not nodes[new].is_newer(PEERS[old])
