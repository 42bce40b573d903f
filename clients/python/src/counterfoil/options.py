"""Connection and timeout settings. All durations are in seconds."""

from __future__ import annotations

from dataclasses import dataclass, field
from os import PathLike
from pathlib import Path

import grpc


@dataclass(frozen=True)
class Tls:
    """The PEM files for TLS."""

    # The CA certificate that signed the nodes' certificates. The client refuses the nodes that a revocation list in it names.
    ca: str | PathLike[str]
    # The client's certificate and private key. A client with a token needs neither.
    certificate: str | PathLike[str] | None = None
    key: str | PathLike[str] | None = None
    # The name to verify in the nodes' certificates, if it differs from the host in the endpoint.
    server_name: str = ""

    def credentials(self) -> grpc.ChannelCredentials:
        """Returns the credentials for a plain gRPC channel, which ignores revocation lists."""
        if (self.certificate is None) != (self.key is None):
            raise ValueError("Tls requires both a certificate and its key, or neither")
        own = [Path(path).read_bytes() for path in (self.key, self.certificate) if path is not None]
        return grpc.ssl_channel_credentials(Path(self.ca).read_bytes(), *own)


@dataclass(frozen=True)
class Options:
    """Timeouts and limits. The defaults tolerate a round trip of 300 ms."""

    # The total time allowed for one call, including retries on other nodes.
    deadline: float = 15.0
    # The time to wait for a node before also sending the request to another one. It doubles with each further node.
    attempt: float = 3.0
    # The maximum number of in-flight requests in a session. Sending waits when the limit is reached.
    in_flight: int = 4096
    # The time that a session waits for a response before it switches to another node.
    stall: float = 2.0
    # The time without a response from any node after which a session fails.
    session_deadline: float = 30.0
    # Additional gRPC channel options, such as ("grpc.enable_http_proxy", 1).
    channel: tuple[tuple[str, object], ...] = field(default=())
    # The time to wait for a connection before also connecting to the next node. The first connection is used.
    connect_delay: float = 0.5
    # The time allowed for one connection, including the TCP, TLS and HTTP/2 handshakes.
    connect_timeout: float = 5.0
    # The interval between keepalive pings on a connection with an open call or stream.
    keepalive_interval: float = 5.0
    # The time to wait for the response to a ping. After it, calls and streams continue on another node.
    keepalive_timeout: float = 2.0
