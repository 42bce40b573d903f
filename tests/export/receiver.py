"""A webhook receiver that verifies every request with the reference library of Standard Webhooks."""

import base64
import contextlib
import json
import os
import socket
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from standardwebhooks.webhooks import Webhook, WebhookVerificationError

from ports import free_port
from support import disconnect

# Responses that are not an HTTP status.
HANG, ENDLESS_BODY = -1, -2


@dataclass
class Request:
    path: str
    id: str
    timestamp: int
    payload: dict[str, Any]
    status: int


class Receiver:
    """Responds with the entries of `responses` in order, and then with 204. Each of two secrets must verify a request."""

    def __init__(self, directory: Path) -> None:
        self.secrets = [f"whsec_{base64.b64encode(os.urandom(size)).decode()}" for size in (24, 64)]
        self.secret_file, self.cursor_file = directory / "secrets", directory / "cursor.json"
        self.secret_file.write_text("".join(f"{secret}\n" for secret in self.secrets))
        self.port = free_port()
        self.tls: ssl.SSLContext | None = None
        self.responses: list[tuple[int, dict[str, str]]] = []
        self.requests: list[Request] = []
        self.on_request: Callable[[], object] = lambda: None
        self.failures: list[Exception] = []
        self.connections: list[socket.socket] = []

    def options(self) -> list[str | Path]:
        url = f"{'https' if self.tls else 'http'}://127.0.0.1:{self.port}/hook?token=confidential"
        return ["webhook", "--to", url, "--secret-file", self.secret_file, "--cursor-file", self.cursor_file]

    def cursor(self) -> int:
        return json.loads(self.cursor_file.read_text())["sequence"] if self.cursor_file.exists() else 0

    def start(self) -> None:
        self.server = Server(self)
        if self.tls:
            self.server.socket = self.tls.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def crash(self) -> None:
        """Closes the port and all connections, including those with a request in progress."""
        self.server.shutdown()
        self.server.server_close()
        disconnect(*self.connections)
        self.connections.clear()

    def events(self) -> list[dict[str, Any]]:
        """Returns the accepted payloads of the original timeline without duplicates, and checks that they arrived in order."""
        payloads: dict[int, dict[str, Any]] = {}
        for request in self.requests:
            if request.status in (204, ENDLESS_BODY):
                sequence = request.payload["data"]["sequence"]
                assert request.id == str(sequence)
                assert payloads.setdefault(sequence, request.payload) == request.payload
        assert list(payloads) == sorted(payloads)
        return list(payloads.values())


class Server(ThreadingHTTPServer):
    def __init__(self, receiver: Receiver) -> None:
        super().__init__(("127.0.0.1", receiver.port), Handler)
        self.receiver = receiver

    def process_request(self, request: Any, address: Any) -> None:
        self.receiver.connections.append(request)
        super().process_request(request, address)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Server

    def handle(self) -> None:
        with contextlib.suppress(OSError):
            super().handle()

    def log_message(self, *_: object) -> None:
        """Discards the access log."""

    def do_POST(self) -> None:
        receiver, length = self.server.receiver, int(self.headers.get("Content-Length", -1))
        body = self.rfile.read(max(length, 0))
        if len(body) != length:  # The exporter was killed.
            self.close_connection = True
            return
        try:
            payload, _ = (Webhook(secret).verify(body, dict(self.headers)) for secret in receiver.secrets)
        except WebhookVerificationError as error:
            receiver.failures.append(error)
            self.send_error(410)
            return
        status, headers = receiver.responses.pop(0) if receiver.responses else (204, {})
        timestamp = int(self.headers["webhook-timestamp"])
        receiver.on_request()
        receiver.requests.append(Request(self.path, self.headers["webhook-id"], timestamp, payload, status))
        if status == HANG:
            self.rfile.read()
            return
        self.send_response(200 if status == ENDLESS_BODY else status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(1 << 60 if status == ENDLESS_BODY else 0))
        self.end_headers()
        while status == ENDLESS_BODY:
            self.wfile.write(bytes(1 << 16))
