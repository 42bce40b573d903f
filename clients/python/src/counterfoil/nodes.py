"""Connections to the nodes, and the choice of node for each request."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable

import grpc.aio

from .errors import Refusal
from .options import Options, Tls

# The client endpoints of `counterfoil dev`.
DEFAULT_ENDPOINTS = "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403"

# The maximum number of discovered endpoints, in addition to the configured ones.
_DISCOVERED_MAX = 16

_CHANNEL_OPTIONS: dict[str, object] = {
    # Large enough for a market's order book or the requirements of a large plan.
    "grpc.max_receive_message_length": 128 << 20,
    "grpc.max_send_message_length": 128 << 20,
    # The keepalive ping interval, and the timeout for its acknowledgement.
    "grpc.keepalive_time_ms": 5_000,
    "grpc.keepalive_timeout_ms": 2_000,
    # The connect timeout and the reconnect backoff. By default, gRPC backs off for up to minutes before it retries a
    # node.
    "grpc.min_reconnect_backoff_ms": 500,
    "grpc.initial_reconnect_backoff_ms": 100,
    "grpc.max_reconnect_backoff_ms": 500,
    # Connect to the nodes directly, ignoring any HTTP proxy.
    "grpc.enable_http_proxy": 0,
    # Do not share connections between channels, so that a slow reader cannot block another client.
    "grpc.use_local_subchannel_pool": 1,
}

_ENDPOINT = re.compile(r"(?:[A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\]):([0-9]{1,5})")


def endpoint_of(text: str) -> str:
    """Normalises an endpoint: `http://127.0.0.1:7401/` becomes `127.0.0.1:7401`."""
    endpoint = re.sub(r"^https?://", "", text.strip()).removesuffix("/")
    match = _ENDPOINT.fullmatch(endpoint)
    if match is None or not 0 < int(match[1]) < 1 << 16:
        raise ValueError(f"invalid endpoint {text!r}: expected HOST:PORT, such as 127.0.0.1:7401")
    return endpoint


class Node:
    """A node with a channel that is opened on first use."""

    def __init__(self, endpoint: str, open_channel: Callable[[str], grpc.aio.Channel]) -> None:
        self.endpoint = endpoint
        self._open = open_channel
        self._channel: grpc.aio.Channel | None = None

    @property
    def channel(self) -> grpc.aio.Channel:
        if self._channel is None:
            self._channel = self._open(self.endpoint)
        return self._channel

    def open_channel(self) -> grpc.aio.Channel:
        """Opens a dedicated connection, for a stream that may be read slowly."""
        return self._open(self.endpoint)

    async def close(self) -> None:
        if self._channel is not None:
            await self._channel.close()


class Nodes:
    """The known nodes. Requests go to the current node first, which is the leader if the leader is known."""

    def __init__(self, endpoints: str | Iterable[str], options: Options, tls: Tls | None) -> None:
        texts = endpoints.split(",") if isinstance(endpoints, str) else list(endpoints)
        self._credentials = tls.credentials() if tls else None
        name = {"grpc.ssl_target_name_override": tls.server_name} if tls and tls.server_name else {}
        self._options = tuple((_CHANNEL_OPTIONS | name | dict(options.channel)).items())
        self._nodes = [Node(endpoint, self._open) for endpoint in dict.fromkeys(map(endpoint_of, texts))]
        if not self._nodes:
            raise ValueError("a client needs at least one endpoint")
        self._given = len(self._nodes)
        self._current = 0

    def _open(self, endpoint: str) -> grpc.aio.Channel:
        if self._credentials is None:
            return grpc.aio.insecure_channel(endpoint, options=self._options)
        return grpc.aio.secure_channel(endpoint, self._credentials, options=self._options)

    def current(self) -> Node:
        """Returns the node that receives the next request."""
        return self._nodes[self._current]

    def next_untried(self, tried: Collection[Node]) -> Node | None:
        """Advances to the first node that is not in `tried` and returns it, or returns None if there is none."""
        for step in range(len(self._nodes)):
            index = (self._current + step) % len(self._nodes)
            if self._nodes[index] not in tried:
                self._current = index
                return self._nodes[index]
        return None

    def fail_over(self, failed: Node) -> None:
        """Switches to the next node, unless another call has already switched away from `failed`."""
        if self.current() is failed:
            self._current = (self._current + 1) % len(self._nodes)

    def follow(self, leader: str) -> Node | None:
        """Makes the node at the endpoint `leader` the current node. Returns None if the endpoint is invalid."""
        try:
            endpoint = endpoint_of(leader)
        except ValueError:
            return None
        known = [index for index, node in enumerate(self._nodes) if node.endpoint == endpoint]
        if not known:
            if len(self._nodes) >= self._given + _DISCOVERED_MAX:
                # In-flight calls keep their channels.
                del self._nodes[self._given :]
            self._nodes.append(Node(endpoint, self._open))
        self._current = known[0] if known else len(self._nodes) - 1
        return self.current()

    def learn(self, tried: Node, refusal: Refusal, unresponsive: Collection[Node] = ()) -> bool:
        """Chooses the next node after an error. Returns whether that node is expected to serve the request."""
        if refusal.reason == "SESSION_CLOSED":
            # The node is healthy; only the session has ended.
            return True
        if refusal.leader:
            before = self._current
            leader = self.follow(refusal.leader)
            # Followers may still report an unresponsive node as the leader. In that case, try the next node instead.
            if leader is not None and leader is not tried and leader not in unresponsive:
                return True
            self._current = min(before, len(self._nodes) - 1)
        self.fail_over(tried)
        return False

    async def close(self) -> None:
        for node in self._nodes:
            await node.close()
