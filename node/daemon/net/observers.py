"""Broadcast transaction batches: directly to validators, by gossip to observers.

Validators never depend on gossip, and without observers it is not even started. What comes in by gossip is
checked as if a stranger had sent it.
"""

from collections.abc import Callable, Sequence

import trio

from node.daemon.net.gossip import GossipNet
from node.daemon.net.host import Host
from node.daemon.net.transport import Channel, PeerId, Transport


class BatchBroadcast:
    """Send batches both ways and take in what gossip brings.

    Gossip runs only while somebody observes: `observe` says so, at the start and when an epoch changes.

    Args:
        chain_name: part of the topic, so that chains do not mix.
        host: lends gossip its connections.
        check: refuses at a glance what is no batch.
        take: gets each batch that came by gossip, and who signed it.
    """

    def __init__(
        self,
        chain_name: str,
        network: Transport,
        host: Host,
        check: Callable[[bytes], bool],
        take: Callable[[PeerId, bytes], None],
    ) -> None:
        self._topic = f"coopd/{chain_name}/tx/1"
        self._network = network
        self._gossip = GossipNet(host, (self._topic,), lambda _, data: check(data))
        self._take = take
        self._is_observed = False
        self._changed = trio.Event()
        self.received_batches = 0

    @property
    def is_observed(self) -> bool:
        """Return whether gossip runs, or is about to."""
        return self._is_observed

    def observe(self, is_observed: bool) -> None:
        """Say whether a node of the roster observes, so that gossip is needed."""
        if is_observed != self._is_observed:
            self._is_observed = is_observed
            self._changed.set()

    def broadcast(self, channel: Channel, data: bytes) -> int:
        """Queue a batch for every validator and publish it; return how many validators took it."""
        if self._is_observed:
            self._gossip.publish(self._topic, data)
        return self._network.broadcast(channel, data)

    def repeat(self, batches: Sequence[bytes]) -> None:
        """Send batches again, but not over a link that may still hold their first copies."""
        peers = self._network.peers()
        drained = [peer for peer in peers if not self._network.is_backed_up(peer)]
        for data in batches:
            if len(drained) == len(peers):
                self.broadcast(Channel.BULK, data)
            else:
                for peer in drained:
                    self._network.send(peer, Channel.BULK, data)

    async def run(self) -> None:
        """Take in what others publish, while somebody observes; for ever. The links must be running."""
        while True:
            async with trio.open_nursery() as nursery:
                if self._is_observed:
                    nursery.start_soon(self._gossip.run)
                    nursery.start_soon(self._receive)
                self._changed = trio.Event()
                await self._changed.wait()
                nursery.cancel_scope.cancel()

    async def _receive(self) -> None:
        while True:
            batch = await self._gossip.receive()
            self.received_batches += 1
            self._take(batch.origin, batch.data)
