"""A TCP relay in front of a gateway. Loopback alone never loses the messages in flight when a gateway crashes."""

import socket
import threading
from contextlib import suppress

from support import disconnect


class Link:
    def __init__(self, gateway):
        self.gateway = gateway
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.clients, self.muted = [], set()
        threading.Thread(target=self.accept, daemon=True).start()

    def mute(self):
        """Discards everything that the gateway sends on the current connections from now on."""
        self.muted = set(self.clients)

    def accept(self):
        while True:
            client, _ = self.listener.accept()
            try:
                server = socket.create_connection(("127.0.0.1", self.gateway.port))
            except OSError:
                client.close()
                continue
            self.clients.append(client)
            for pair in ((client, server), (server, client)):
                threading.Thread(target=self.relay, args=pair, daemon=True).start()

    def relay(self, source, target):
        with source:
            with suppress(OSError):
                while data := source.recv(65_536):
                    if target not in self.muted:
                        target.sendall(data)
            disconnect(source, target)
