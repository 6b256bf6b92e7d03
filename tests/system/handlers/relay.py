"""A way to a server on loopback that can be made slow, or cut."""

import asyncio
from concurrent.futures import Future
from contextlib import closing, suppress
from threading import Thread


class Relay:
    def __init__(self, port: int) -> None:
        #: Seconds by which each answer is late.
        self.delay = 0.0
        #: Whether bytes vanish. The connections stay open.
        self.is_cut = False
        #: How many delays have followed each other. Answers that are under way together count once.
        self.round_trips = 0
        self._round_trip_ends_at = 0.0
        self._port = port
        self._closed = Future[None]()
        listening = Future[int]()
        self._thread = Thread(target=asyncio.run, args=(self._listen(listening),))
        self._thread.start()
        self.url = f"redis://127.0.0.1:{listening.result()}"

    def close(self) -> None:
        self._closed.set_result(None)
        self._thread.join()

    async def _listen(self, listening: Future[int]) -> None:
        with closing(await asyncio.start_server(self._connect, "127.0.0.1", 0)) as server:
            listening.set_result(server.sockets[0].getsockname()[1])
            await asyncio.wrap_future(self._closed)

    async def _connect(self, requests: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        answers, server = await asyncio.open_connection("127.0.0.1", self._port)
        with closing(client), closing(server), suppress(OSError, asyncio.CancelledError):
            await asyncio.gather(
                self._copy(requests, server, is_late=False), self._copy(answers, client, is_late=True)
            )

    async def _copy(self, source: asyncio.StreamReader, target: asyncio.StreamWriter, is_late: bool) -> None:
        while data := await source.read(1 << 16):
            if self.is_cut:
                continue
            loop = asyncio.get_running_loop()
            delay = self.delay if is_late else 0
            if delay and loop.time() >= self._round_trip_ends_at:
                self.round_trips += 1
                self._round_trip_ends_at = loop.time() + delay
            loop.call_later(delay, target.write, data)
