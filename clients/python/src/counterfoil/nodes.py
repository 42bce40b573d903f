"""Connections to the nodes, and the choice of node for each request."""

from __future__ import annotations

import asyncio
import contextlib
import re
import time
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

import grpc.aio

from . import fork
from .errors import Refusal
from .options import Options, Tls
from .tunnel import Tunnel

# The client endpoints of `counterfoil dev`.
DEFAULT_ENDPOINTS = "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403"

# The maximum number of discovered endpoints, in addition to the configured ones.
_DISCOVERED_MAX = 16

_CHANNEL_OPTIONS: dict[str, object] = {
    # Large enough for a market's order book or the requirements of a large plan.
    "grpc.max_receive_message_length": 128 << 20,
    # The node decides which requests are too large.
    "grpc.max_send_message_length": -1,
    # By default, gRPC stops pinging a quiet stream after two pings.
    "grpc.http2.max_pings_without_data": 0,
    # By default, gRPC backs off for up to minutes before it retries a node.
    "grpc.initial_reconnect_backoff_ms": 100,
    "grpc.max_reconnect_backoff_ms": 500,
    # Connect to the nodes directly, ignoring any HTTP proxy.
    "grpc.enable_http_proxy": 0,
    # Do not share connections between channels, so that a slow reader cannot block another client.
    "grpc.use_local_subchannel_pool": 1,
}

_CONNECTING = (grpc.ChannelConnectivity.IDLE, grpc.ChannelConnectivity.CONNECTING)

_ENDPOINT = re.compile(r"(?:[A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\]):([0-9]{1,5})")


def endpoint_of(text: str) -> str:
    """Normalises an endpoint: `http://127.0.0.1:7401/` becomes `127.0.0.1:7401`."""
    endpoint = re.sub(r"^https?://", "", text.strip()).removesuffix("/")
    match = _ENDPOINT.fullmatch(endpoint)
    if match is None or not 0 < int(match[1]) < 1 << 16:
        raise ValueError(f"invalid endpoint {text!r}: expected HOST:PORT, such as 127.0.0.1:7401")
    return endpoint


def _channel_options(options: Options, tls: Tls | None) -> tuple[tuple[str, object], ...]:
    chosen = _CHANNEL_OPTIONS | {
        # Despite its name, this option is the connect timeout.
        "grpc.min_reconnect_backoff_ms": round(options.connect_timeout * 1000),
        "grpc.keepalive_time_ms": round(options.keepalive_interval * 1000),
        "grpc.keepalive_timeout_ms": round(options.keepalive_timeout * 1000),
    }
    if tls and tls.server_name:
        chosen["grpc.ssl_target_name_override"] = tls.server_name
    chosen.update(options.channel)
    # gRPC waits this long for the response to a ping, one minute by default, whatever the keepalive timeout is.
    chosen.setdefault("grpc.http2.ping_timeout_ms", chosen["grpc.keepalive_timeout_ms"])
    return tuple(chosen.items())


async def _connect(channel: grpc.aio.Channel) -> None:
    """Waits until a channel has connected or failed to."""
    # gRPC raises UsageError once the channel is closed.
    with contextlib.suppress(grpc.aio.UsageError):
        while (state := channel.get_state(try_to_connect=True)) in _CONNECTING:
            await channel.wait_for_state_change(state)


class Node:
    """A node with a channel that is opened on first use."""

    def __init__(self, endpoint: str, open_channel: Callable[[str], grpc.aio.Channel]) -> None:
        self.endpoint = endpoint
        self._open = open_channel
        self._channel: grpc.aio.Channel | None = None

    @property
    def channel(self) -> grpc.aio.Channel:
        fork.check()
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
        self._options, self._connect_delay = _channel_options(options, tls), options.connect_delay
        self._tunnel = Tunnel.if_required(tls, dict(self._options)) if tls else None
        self._nodes = [Node(endpoint, self._open) for endpoint in dict.fromkeys(map(endpoint_of, texts))]
        if not self._nodes:
            raise ValueError("a client needs at least one endpoint")
        self._given = len(self._nodes)
        self._current = 0
        # The waits for connections. They are never cancelled, because gRPC would still report to this event loop, possibly
        # after it has closed. Each ends with its connection attempt or its channel.
        self._waits: set[asyncio.Future[None]] = set()

    def _open(self, endpoint: str) -> grpc.aio.Channel:
        fork.claim()
        if self._tunnel is not None:
            return self._tunnel.open_channel(endpoint)
        if self._credentials is None:
            return grpc.aio.insecure_channel(endpoint, options=self._options)
        return grpc.aio.secure_channel(endpoint, self._credentials, options=self._options)

    def explain(self, last_error: str) -> str:
        """Returns a call's last error, with any connection errors that gRPC cannot see, such as a revoked certificate."""
        return last_error if self._tunnel is None else self._tunnel.explain(last_error)

    def configured(self) -> list[Node]:
        """Returns the nodes whose endpoints the client was given."""
        return self._nodes[: self._given]

    def current(self) -> Node:
        """Returns the node that receives the next request."""
        return self._nodes[self._current]

    async def choose(
        self,
        timeout: float,
        busy: Mapping[asyncio.Future[Any], Node] | None = None,
        channel_of: Callable[[Node], grpc.aio.Channel] = lambda node: node.channel,
    ) -> Node | None:
        """Returns the node for the next attempt, and makes it the current node.

        That is the current node if it is connected. Otherwise connections to it and the following nodes are started
        `connect_delay` apart (RFC 8305), so that an unreachable node costs little and a distant one has enough time. The first
        connection to succeed or fail decides. `busy` holds the attempts in flight. Their nodes are skipped, and the result is
        None if no other node exists or one of them completes first.
        """
        busy = busy or {}
        ordered = self._nodes[self._current :] + self._nodes[: self._current]
        candidates = [node for node in ordered if node not in busy.values()]
        if not candidates:
            return None
        chosen, until = candidates[0], time.monotonic() + timeout
        if len(candidates) > 1 and channel_of(chosen).get_state() in _CONNECTING:
            connecting: dict[asyncio.Future[Any], Node] = {}
            for node in candidates:
                wait = asyncio.ensure_future(_connect(channel_of(node)))
                self._waits.add(wait)
                wait.add_done_callback(self._waits.discard)
                connecting[wait] = node
                delay = min(self._connect_delay, until - time.monotonic())
                done, _ = await asyncio.wait([*connecting, *busy], timeout=delay, return_when=asyncio.FIRST_COMPLETED)
                if not done.isdisjoint(busy):
                    return None
                if done:
                    chosen = connecting[done.pop()]
                    break
        # `follow` may have removed a discovered node in the meantime.
        self._current = self._nodes.index(chosen) if chosen in self._nodes else self._current
        return chosen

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
        if refusal.is_archive_unavailable:
            # All nodes share the archive, so leaving this one would only take other calls away from the leader.
            return False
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
        if fork.is_child():
            # The connections belong to the parent.
            return
        for node in self._nodes:
            await node.close()
        if self._waits:
            await asyncio.wait(self._waits, timeout=self._connect_delay)
