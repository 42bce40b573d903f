"""A TCP relay in front of a gateway. It can add TLS, and lose messages in flight, which loopback alone never does."""

import asyncio
import socket
import threading
from contextlib import closing, suppress


class Link:
    def __init__(self, gateway, tls=None):
        self.gateway, self.tls = gateway, tls
        listener = socket.create_server(("127.0.0.1", 0))
        self.port = listener.getsockname()[1]
        self.clients, self.muted = [], set()
        threading.Thread(target=asyncio.run, args=[self.serve(listener)], daemon=True).start()

    def mute(self):
        """Discards everything that the gateway sends on the current connections from now on."""
        self.muted = set(self.clients)

    def is_used(self):
        return any(not client.is_closing() for client in self.clients)

    async def serve(self, listener):
        await (await asyncio.start_server(self.connect, sock=listener)).serve_forever()

    async def connect(self, from_client, to_client):
        self.clients.append(to_client)
        with closing(to_client), suppress(OSError):
            from_gateway, to_gateway = await asyncio.open_connection("127.0.0.1", self.gateway.port, ssl=self.tls)
            responses = asyncio.create_task(self.relay(from_gateway, to_client))
            await self.relay(from_client, to_gateway)
            responses.cancel()

    async def relay(self, source, target):
        with closing(target), suppress(OSError):
            while data := await source.read(65_536):
                if target not in self.muted:
                    target.write(data)
                    await target.drain()
