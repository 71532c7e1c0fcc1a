"""What the gateway puts on the socket, and what it keeps back, while the daemon says nothing."""

import asyncio
from collections.abc import Awaitable, Callable
from pathlib import Path

from node.common.ipc.framing import FrameReader
from node.common.ipc.messages import AskStatus, Request, Submit, decode_request
from node.gateway.daemon_client import QUESTIONS_MAX, SINGLES_MAX, DaemonClient


def listen(path: Path, use: Callable[[DaemonClient], Awaitable[object]]) -> list[Request]:
    """Return the requests up to the one that submits `last`."""

    async def go() -> list[Request]:
        accepted: asyncio.Future[tuple[asyncio.StreamReader, object]] = asyncio.Future()
        server = await asyncio.start_unix_server(lambda *streams: accepted.set_result(streams), path)
        client = DaemonClient(path, lambda height: None)
        running = asyncio.create_task(client.run())
        reader, _ = await accepted
        while not client.is_connected:
            await asyncio.sleep(0)
        await use(client)
        frames, heard = FrameReader(), list[Request]()
        while not any(isinstance(one, Submit) and b"last" in one.transactions for one in heard):
            heard += [decode_request(data)[1] for data in frames.feed(await reader.read(65_536))]
        server.close()
        assert not running.done()
        return heard

    return asyncio.run(go())


def test_only_so_many_questions_stand_before_a_payment(tmp_path: Path) -> None:
    asking = []

    async def use(client: DaemonClient) -> None:
        asking.extend(asyncio.create_task(client.query(AskStatus())) for _ in range(QUESTIONS_MAX + 1))
        client.submit(b"last")

    assert listen(tmp_path / "s", use) == [AskStatus()] * QUESTIONS_MAX + [Submit((b"last",))]


def test_single_payments_travel_together_and_apart_from_a_batch(tmp_path: Path) -> None:
    async def use(client: DaemonClient) -> None:
        for _ in range(SINGLES_MAX + 3):
            client.submit(b"single")
            await asyncio.sleep(0)
        for raw in (b"a", b"b", b"last"):
            client.submit(raw)

    assert [len(one.transactions) for one in listen(tmp_path / "s", use)] == [SINGLES_MAX, 1, 2, 3]
