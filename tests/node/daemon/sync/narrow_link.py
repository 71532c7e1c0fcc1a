"""A narrow link in virtual time, which all peers of one node share."""

from collections import Counter, defaultdict, deque

import trio

STEP_SECONDS = 0.25


class NarrowLink:
    """Carry each peer's frames in order, and count their bytes.

    Attributes:
        trickles: the bytes a second of peers that are slow on purpose.
        streamed: what `count_streamed_bytes` answers for each peer.
    """

    def __init__(self, bytes_a_second, deliver, streamed):
        self.sent, self.trickles, self.streamed = Counter(), {}, streamed
        self._rate, self._deliver, self._queues = bytes_a_second, deliver, defaultdict(deque)

    def send(self, peer, data, size=None):
        self.sent[peer] += size or len(data)
        self._queues[peer].append([size or len(data), data])

    async def step(self):
        await trio.sleep(STEP_SECONDS)
        busy = [peer for peer, queue in self._queues.items() if queue]
        for peer in busy:
            queue = self._queues[peer]
            budget = int(STEP_SECONDS * self.trickles.get(peer, self._rate / len(busy)))
            while queue and budget:
                part = min(budget, queue[0][0])
                budget, queue[0][0] = budget - part, queue[0][0] - part
                if queue[0][0]:
                    self.streamed[peer] += part
                else:
                    self._deliver(peer, queue.popleft()[1])
