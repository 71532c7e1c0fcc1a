"""Nodes announce their heights when these change, and ask only the peers of an older release."""

import trio

from node.daemon.net.wire import QUIET_VERSION
from node.daemon.sync.block_sync import STATUS_SECONDS
from protocol.sync.messages import ChainStatus, GetBlocks, GetStatus
from protocol.types import Height
from tests.node.daemon.sync.test_block_sync import answer, lagging, serving


def status_of(node):
    return ChainStatus(node.executor.head.height, node.executor.head.block_id, Height(1))


async def test_each_height_is_announced_once_and_only_an_older_peer_is_asked(tmp_path, autojump_clock):
    full = serving(tmp_path, 2)
    async with lagging(tmp_path, full) as node:
        newer, older = node.up
        node.sync._version_of = lambda peer: QUIET_VERSION - (peer == older)
        first = status_of(node)
        for peer in node.up:
            node.hear(peer, first)
        node.sent.clear()
        await trio.sleep(30.5 * STATUS_SECONDS)
        assert [message for peer, message in node.sent if peer == newer] == [first]
        assert node.sent.count((older, GetStatus())) == 30

        node.hear(older, status_of(full))
        await trio.testing.wait_all_tasks_blocked()
        node.hear(older, await answer(full, node.asked(older)[0]))
        await trio.sleep(30 * STATUS_SECONDS)
        assert [message for peer, message in node.sent if peer == newer] == [first, status_of(full)]


async def test_a_single_announcement_of_the_next_block_is_enough(tmp_path, autojump_clock):
    full = serving(tmp_path, 1)
    async with lagging(tmp_path, full) as node:
        node.hear(node.up[0], status_of(full))
        await trio.sleep(1.5 * STATUS_SECONDS)
        assert node.asked(node.up[0]) == [GetBlocks(Height(1), 1)]
