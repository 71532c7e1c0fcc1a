"""Drawn programs of the bridge on two chains with clocks of their own; a proof cannot be replayed on one.

Relays are late and bring old headers, accounts are frozen, purses run dry. Whatever is refused is fine, but a
payment is paid there or back here, never both and in the end never neither.
"""

import random
from collections import Counter

from node.devtools.testkit.kit import Coop, Refused
from node.devtools.testkit.scenarios.bridge import HOUR, PEER, connect, deliver, prove, send, show
from protocol.contracts.treasury.records import TREASURER
from protocol.errors import Code
from protocol.modules.bridge import first as bridge
from protocol.modules.bridge.first import PACKETS, PAYMENTS, RECEIVED, SETTLEMENTS, Outcome
from protocol.modules.bridge.words import Error
from tests.protocol.modules.examples import check_all

METHODS = (bridge.send, bridge.deliver, bridge.prove, bridge.settle, bridge.fill)
WEIGHTS = (6, 8, 5, 2, 2)
WAIT = 6 * HOUR


class TwoCoops:
    """`tried` and `done` count calls as those of a `History` do."""

    def __init__(self, seed: int) -> None:
        self.draw, self.tried, self.done = random.Random(seed), Counter(), Counter()
        here = Coop(bridge.MODULE)
        self.coops = (here, connect(here, purse=0, most=10**7))
        self.shown = {coop: [show(coop)] for coop in self.coops}
        self.funds = {coop: coop.fund(10**9) for coop in self.coops}
        for coop in self.coops:
            coop.appoint(coop.members("ana", "bo")[1], TREASURER)

    def run(self, calls: int) -> None:
        for _ in range(calls):
            here, there = self.draw.sample(self.coops, 2)
            (method,) = self.draw.choices(METHODS, WEIGHTS)
            here.wait(seconds=self.draw.choice((0, 1, HOUR // 2)))
            is_frozen = not self.draw.randrange(8)
            here.freeze(here.member("ana"), on=is_frozen)
            self.tried[bridge.ID, method.id] += 1
            try:
                self._call(method, here, there)
                self.done[bridge.ID, method.id] += 1
            except Refused as refused:
                assert refused.code != Code.INVARIANT, refused
        for here, there in (self.coops, self.coops[::-1]):
            self._close_all(here, there)

    def _call(self, method, here, there):
        draw = self.draw
        if method is bridge.send:
            send(here, there.address_of(draw.choice(("ana", "bo", "nobody"))), draw.randint(1, 900), WAIT)
        elif method is bridge.fill:
            here.vote(bridge.fill, PEER, self.funds[here], draw.randint(1, 2_000))
        elif method is bridge.settle:
            officer = draw.choice((here.officer, here.member("bo")))
            slip = sum(one.is_done for one in here.records(SETTLEMENTS).values()).to_bytes(32)
            here.call(officer, bridge.settle, PEER, here.member("ana"), 50, slip)
        elif method is bridge.deliver:
            shown = self._fetch(there)
            if not shown.packets:
                raise Refused(Error.OVER, None)
            deliver(here, draw.choice([*shown.packets][-2:]), shown)
        else:
            prove(here, draw.choice([*here.records(PACKETS)] or [(1,)])[0], self._fetch(there))

    def _fetch(self, coop):
        """Return the newest block of a co-op, or at times any earlier one."""
        if self.draw.randrange(4):
            self.shown[coop].append(show(coop))
            return self.shown[coop][-1]
        return self.draw.choice(self.shown[coop])

    def _close_all(self, here, there):
        here.freeze(here.member("ana"), on=False)
        there.wait(until=max(here.time, there.time) + WAIT)
        last = show(there)
        for (packet,) in here.records(PACKETS):
            prove(here, packet, last)
        paid = {packet for _, packet in there.records(RECEIVED)}
        for (packet,), payment in here.records(PAYMENTS).items():
            assert payment.outcome == (Outcome.DONE if packet in paid else Outcome.BACK), packet
        check_all(here, bridge.MODULE)
