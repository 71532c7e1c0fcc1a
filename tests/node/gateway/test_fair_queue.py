"""Who works when, by a meter that the tasks move themselves."""

import asyncio
from collections import Counter

import pytest

from node.gateway import fair_queue
from node.gateway.fair_queue import LIGHT_SECONDS, Share, Turns


class Stage:
    def __init__(self) -> None:
        self.done: list[str] = []
        self.spent: Counter[str] = Counter()
        self.turns = Turns(self.spent.total)
        self.tasks: list[asyncio.Task[None]] = []

    async def work(self, caller: str, name: str, cost: float, steps: int) -> None:
        leaf = Share(self.turns.share_of(caller))
        for _ in range(steps):
            await self.turns.take(leaf)
            self.spent[name] += cost
            self.done.append(name)

    def flood(self, caller: str, count: int, cost: float = 0.01) -> None:
        self.tasks += [asyncio.create_task(self.work(caller, caller, cost, 10**9)) for _ in range(count)]

    async def run(self, steps: int) -> None:
        while len(self.done) < steps:
            await asyncio.sleep(0)


@pytest.fixture
def stage(monkeypatch: pytest.MonkeyPatch) -> Stage:
    monkeypatch.setattr(fair_queue, "TURN_SECONDS", 0)
    return Stage()


def test_more_connections_and_longer_steps_give_a_caller_no_more(stage: Stage) -> None:
    async def go() -> None:
        stage.flood("many", 50)
        stage.flood("long", 1, 0.1)
        stage.flood("modest", 1)
        await stage.run(600)

    asyncio.run(go())
    assert stage.spent["modest"] >= stage.spent.total() * 0.3
    assert min(stage.spent.values()) >= stage.spent.total() * 0.1


def test_light_work_passes_a_flood_from_its_own_address(stage: Stage) -> None:
    async def go() -> None:
        stage.flood("here", 100)
        await stage.run(300)
        stage.done.clear()
        await stage.work("here", "payment", LIGHT_SECONDS / 4, 3)
        assert stage.done.count("here") <= 2

    asyncio.run(go())


def test_heavy_work_ends_under_light_work_that_never_does(stage: Stage) -> None:
    async def pester() -> None:
        while len(stage.done) < 2_000:
            await stage.work("here", "light", LIGHT_SECONDS / 2, 1)

    async def go() -> None:
        stage.tasks += [asyncio.create_task(pester()) for _ in range(5)]
        await stage.work("here", "heavy", 0.01, 3)
        assert len(stage.done) < 200

    asyncio.run(go())


def test_who_leaves_the_queue_holds_nobody_up(stage: Stage) -> None:
    async def go() -> None:
        stage.flood("gone", 10)
        await stage.run(15)
        for task in stage.tasks:
            task.cancel()
        stage.done.clear()
        await stage.work("gone", "next", 1, 3)

    asyncio.run(go())
    assert stage.done == ["next"] * 3
