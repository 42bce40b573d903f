"""A TCP proxy that adds latency, or stops relaying without closing its connections."""

from __future__ import annotations

import asyncio
import contextlib
import threading

from ports import free_port


class Proxy:
    """Relays connections to `target`. The response to a new connection arrives after `setup` seconds."""

    def __init__(self, target: str, setup: float = 0) -> None:
        self._target, self._setup = target.removeprefix("http://").split(":"), setup
        self._port = free_port()
        self.endpoint = f"127.0.0.1:{self._port}"
        # While this is set, the proxy accepts connections, discards all data and closes nothing.
        self.is_hung = False
        self._listening, self._over = threading.Event(), asyncio.Event()
        self._thread = threading.Thread(target=lambda: asyncio.run(self._serve()), daemon=True)

    def __enter__(self) -> Proxy:
        self._thread.start()
        assert self._listening.wait(30), f"port {self._port} is in use: set COUNTERFOIL_TEST_PORTS"
        return self

    def __exit__(self, *_: object) -> None:
        self._loop.call_soon_threadsafe(self._over.set)
        self._thread.join()

    async def _serve(self) -> None:
        self._loop = asyncio.get_running_loop()
        server = await asyncio.start_server(self._relay, "127.0.0.1", self._port)
        self._listening.set()
        await self._over.wait()
        server.close()

    async def _relay(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError, asyncio.CancelledError), contextlib.closing(writer):
            await asyncio.sleep(self._setup)
            far_reader, far_writer = await asyncio.open_connection(self._target[0], int(self._target[1]))
            await asyncio.gather(self._copy(reader, far_writer), self._copy(far_reader, writer))

    async def _copy(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer):
            with contextlib.suppress(OSError):
                while data := await reader.read(1 << 16):
                    if not self.is_hung:
                        writer.write(data)
            # The node closes a connection whose pings get no response. A hung node would not, so the client must not see it.
            if self.is_hung:
                await self._over.wait()
