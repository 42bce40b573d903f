"""Connection and timeout settings. All durations are in seconds."""

from __future__ import annotations

from dataclasses import dataclass, field
from os import PathLike
from pathlib import Path

import grpc


@dataclass(frozen=True)
class Tls:
    """The PEM files for mutual TLS."""

    # The CA certificate that signed the nodes' certificates.
    ca: str | PathLike[str]
    # The client's certificate and private key.
    certificate: str | PathLike[str]
    key: str | PathLike[str]
    # The name to verify in the nodes' certificates, if it differs from the host in the endpoint.
    server_name: str = ""

    def credentials(self) -> grpc.ChannelCredentials:
        ca, key, certificate = (Path(path).read_bytes() for path in (self.ca, self.key, self.certificate))
        return grpc.ssl_channel_credentials(ca, key, certificate)


@dataclass(frozen=True)
class Options:
    """Timeouts and limits. The defaults suit a cluster on the local network."""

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
    # Additional gRPC channel options, such as ("grpc.keepalive_time_ms", 10_000).
    channel: tuple[tuple[str, object], ...] = field(default=())
