"""TLS connections that refuse a revoked node. Only a client whose CA file revokes a certificate uses them.

grpcio has no option for revocation lists, and does not expose a server's certificate. gRPC therefore connects without TLS to a
loopback port of this process, and names the node in an HTTP CONNECT request. The tunnel makes the TLS connection, checks its
certificates, and only then relays data. The check and the requests share one connection, so the peer cannot change in between.

The tunnel runs on the background loop, so that a program that blocks its own loop still responds to keepalive pings.
"""

from __future__ import annotations

import asyncio
import contextlib
import functools
import re
import secrets
import socket
import ssl
import sys
import threading
import weakref
from collections.abc import Callable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc.aio

from . import background
from .options import Tls
from .revocation import CertificateId, certificate_id, revoked_certificates

_HOST = "127.0.0.1"
# Any local user can reach the port. Only a request with a tunnel's secret can use that tunnel's client certificate.
_SECRET_HEADER = "counterfoil-tunnel"
_SECRET_BYTES = 32
_CONNECT = re.compile(rf"CONNECT (\S+) .*\n{_SECRET_HEADER}: (\w+)\r", re.DOTALL)
_CONNECT_REQUEST_TIMEOUT = 5.0
# The delay between connections to the addresses of one host (RFC 8305).
_ADDRESS_DELAY = 0.25
_READ_BYTES_MAX = 256 << 10

_tunnels: weakref.WeakValueDictionary[str, Tunnel] = weakref.WeakValueDictionary()
# The loop holds only weak references to tasks.
_tasks: set[asyncio.Task[None]] = set()


class Tunnel:
    """The TLS settings of one client, and the errors of its connections."""

    def __init__(self, tls: Tls, ca: bytes, revoked: frozenset[CertificateId], options: Mapping[str, Any]) -> None:
        if options["grpc.enable_http_proxy"]:
            raise ValueError(
                f"cannot check the revocation list in {tls.ca} through an HTTP proxy: "
                "remove grpc.enable_http_proxy, or rotate the node CA so that the file needs no list"
            )
        self._context = _context(tls, ca)
        self._revoked = revoked
        self._options = options
        self._server_name: str = options.get("grpc.ssl_target_name_override", "")
        self._connect_timeout: float = options["grpc.min_reconnect_backoff_ms"] / 1000
        # The error of each endpoint whose latest connection failed.
        self._errors: dict[str, str] = {}
        self._secret = secrets.token_hex(_SECRET_BYTES)
        _tunnels[self._secret] = self

    @classmethod
    def if_required(cls, tls: Tls, options: Mapping[str, Any]) -> Tunnel | None:
        """Returns a tunnel if the CA file revokes a certificate. `options` are the channel options."""
        ca = Path(tls.ca).read_bytes()
        revoked = revoked_certificates(tls.ca, ca)
        return cls(tls, ca, revoked, options) if revoked else None

    def open_channel(self, endpoint: str) -> grpc.aio.Channel:
        # The target is the tunnel itself. With `grpc.http_proxy` it would be the node, and the environment variable
        # `no_proxy` would make gRPC connect to the node without TLS.
        options = {
            "grpc.default_authority": self._server_name or endpoint,
            **self._options,
            "grpc.http_connect_server": endpoint,
            "grpc.http_connect_headers": f"{_SECRET_HEADER}:{self._secret}",
        }
        return grpc.aio.insecure_channel(f"ipv4:{_HOST}:{_port()}", options=tuple(options.items()))

    def explain(self, last_error: str) -> str:
        """Adds the connection errors to a call's last error. They replace gRPC's report that the tunnel failed."""
        errors = self._errors.copy()
        texts = [f"{endpoint}: {error}" for endpoint, error in errors.items()]
        last_endpoint, _, cause = last_error.partition(": ")
        is_replaced = last_endpoint in errors and f"{_HOST}:{_port()}" in cause
        return "; ".join(texts if is_replaced else [last_error, *texts])

    async def relay(self, endpoint: str, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Connects to a node, and relays one of gRPC's connections until either side closes."""
        # gRPC would log a failed CONNECT request. It still waits for the node's HTTP/2 settings before it uses the connection.
        writer.write(b"HTTP/1.0 200 OK\r\n\r\n")
        try:
            node_reader, node_writer = await asyncio.wait_for(self._connect(endpoint), self._connect_timeout)
        except (OSError, ValueError, asyncio.TimeoutError) as error:
            self._errors[endpoint] = str(error) or "the connection timed out or was closed"
            return
        self._errors.pop(endpoint, None)
        copies = [asyncio.create_task(_copy(reader, node_writer)), asyncio.create_task(_copy(node_reader, writer))]
        await asyncio.wait(copies, return_when=asyncio.FIRST_COMPLETED)
        for copy in copies:
            copy.cancel()
        _disconnect(node_writer)

    async def _connect(self, endpoint: str) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        host, _, port = endpoint.rpartition(":")
        host = host.strip("[]")
        reader, writer = await asyncio.open_connection(
            host, int(port), ssl=self._context, server_hostname=self._server_name or host, happy_eyeballs_delay=_ADDRESS_DELAY
        )
        try:
            if not self._revoked.isdisjoint(map(certificate_id, _presented_chain(writer.get_extra_info("ssl_object")))):
                raise ConnectionError("the node's certificate is revoked")
        except Exception:
            _disconnect(writer)
            raise
        return reader, writer


def _context(tls: Tls, ca: bytes) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # Like gRPC, trust an intermediate CA without its root.
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    context.set_alpn_protocols(["h2"])
    try:
        context.load_verify_locations(cadata=ca.decode("ascii", "ignore"))
        if tls.certificate is not None:
            # Without a password, OpenSSL would prompt for that of an encrypted key.
            context.load_cert_chain(tls.certificate, tls.key, password="")
    except ssl.SSLError as error:
        raise ValueError(f"failed to load the files of {tls}: {error}") from error
    return context


def _presented_chain(connection: Any) -> list[bytes]:
    """Returns the certificates that the peer presented, in DER."""
    if sys.version_info >= (3, 13):
        return list(connection.get_unverified_chain())
    # Python 3.10 to 3.12 have the method only on the inner object.
    return [ssl.PEM_cert_to_DER_cert(each.public_bytes()) for each in connection._sslobj.get_unverified_chain()]


def _disconnect(node_writer: asyncio.StreamWriter) -> None:
    """Sends TLS's closure alert, without waiting for that of a node that may be hung."""
    transport = node_writer.transport
    if not transport.is_closing():
        transport.close()
        transport.abort()


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.suppress(OSError):
        while data := await reader.read(_READ_BYTES_MAX):
            writer.write(data)
            await writer.drain()


async def _serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.suppress(OSError, EOFError, asyncio.LimitOverrunError, asyncio.TimeoutError):
        writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        request = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), _CONNECT_REQUEST_TIMEOUT)
        match = _CONNECT.match(request.decode("latin-1"))
        if match and (tunnel := _tunnels.get(match[2])):
            await tunnel.relay(match[1], reader, writer)
        # Closing alone would not end a connection that a forked child has inherited.
        writer.write_eof()
    writer.close()


def _accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    task = asyncio.create_task(_serve(reader, writer))
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)


class _DaemonExecutor(ThreadPoolExecutor):
    """Runs the loop's DNS lookups. The default executor stops when the main thread ends, although other threads continue."""

    def submit(self, work: Callable[..., Any], /, *arguments: Any, **keywords: Any) -> Future[Any]:
        future: Future[Any] = Future()
        future.set_running_or_notify_cancel()

        def run() -> None:
            try:
                future.set_result(work(*arguments, **keywords))
            except Exception as error:
                future.set_exception(error)

        threading.Thread(target=run, name="counterfoil-dns", daemon=True).start()
        return future


@functools.cache
def _port() -> int:
    """Returns the port of all tunnels. It stays open until the process exits, so that no other process can take it over."""
    background.loop().set_default_executor(_DaemonExecutor())
    listener = socket.create_server((_HOST, 0))
    asyncio.run_coroutine_threadsafe(asyncio.start_server(_accept, sock=listener), background.loop())
    return int(listener.getsockname()[1])
