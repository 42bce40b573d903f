"""Detects that a node is hung and that another node has become the leader.

A hung node closes no connection, so its clients would wait for a keepalive, long after the cluster has replaced it. Shorter
timeouts would also drop a node that is only busy. Instead, while a stream, a session or an overdue call is open, the client
watches the `leader` health service of every node. When a node reports that it leads, the other nodes in use get one health
check each. A node that does not respond to that check is hung.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Coroutine, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

import grpc
from google.protobuf.wrappers_pb2 import Int32Value, StringValue

from . import fork
from .errors import Refusal
from .ledger import Ledger
from .nodes import Node, Nodes

T = TypeVar("T")

# The messages of `grpc.health.v1` have the same encoding as these wrappers, so the client needs no further package.
_LEADER_REQUEST = StringValue(value="leader").SerializeToString()
_SERVING = 1
# A response is overdue after this multiple of the usual latency, but not before the minimum.
_OVERDUE_FACTOR = 4
_OVERDUE_MIN = 0.1
# The round trip is the fastest of this many checks, because one check can include a handshake or a pause.
_ROUND_TRIP_SAMPLES = 3
# The pause before a failed watch is opened again.
_WATCH_PAUSE = 0.5


def overdue_after(latency: float) -> float:
    """Returns the time after which a response is overdue, given the usual latency."""
    return max(_OVERDUE_MIN, _OVERDUE_FACTOR * latency)


class NodeHung(Exception):
    """The node of an operation is hung. `refusal` is a retryable error that names the leader."""

    def __init__(self, refusal: Refusal) -> None:
        super().__init__(str(refusal))
        self.refusal = refusal


async def unless_hung(hung: asyncio.Future[Refusal], work: Awaitable[T]) -> T:
    """Returns the result of `work`. If `hung` completes first, cancels `work` and raises `NodeHung`."""
    task = asyncio.ensure_future(work)
    try:
        await asyncio.wait((task, hung), return_when=asyncio.FIRST_COMPLETED)
        if task.done():
            return task.result()
        raise NodeHung(hung.result())
    finally:
        task.cancel()


class FailoverDetector:
    """The health watches and checks that a client's operations share."""

    def __init__(self, nodes: Nodes, ledger: Ledger) -> None:
        self._nodes = nodes
        self._ledger = ledger
        # The node of each monitored operation, by the future that notifies the operation.
        self._operations: dict[asyncio.Future[Refusal], Node] = {}
        # The last node to report that it leads. A hung leader never withdraws its own report.
        self._leader: Node | None = None
        self._round_trips: dict[Node, float] = {}
        self._probes: dict[Node, asyncio.Task[None]] = {}
        self._tasks: set[asyncio.Task[None]] = set()
        # The latency of the last successful call.
        self.latency = 0.0
        # A single endpoint, such as a load balancer, leaves no other node to watch.
        self._is_enabled = len(nodes.configured()) > 1

    @contextmanager
    def monitor(self, node: Node) -> Iterator[asyncio.Future[Refusal]]:
        """Yields a future that completes if `node` is hung and another node leads. That leader is then the current node."""
        hung: asyncio.Future[Refusal] = asyncio.get_running_loop().create_future()
        if self._is_enabled and not self._operations:
            for watched in self._nodes.configured():
                self._spawn(self._watch(watched))
        self._operations[hung] = node
        self._start_probe(node)
        try:
            yield hung
        finally:
            del self._operations[hung]
            if not self._operations and not fork.is_child():
                self._stop()

    async def monitor_call(self, node: Node) -> None:
        """Returns if `node` is hung and another node leads. Monitoring starts only when a call sent now would be overdue."""
        await asyncio.sleep(overdue_after(self.latency))
        with self.monitor(node) as hung:
            await hung

    async def close(self) -> None:
        if fork.is_child():
            return
        self._is_enabled = False
        self._stop()
        if self._tasks:
            await asyncio.wait(self._tasks)

    def _spawn(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        task = asyncio.ensure_future(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        return task

    def _stop(self) -> None:
        self._leader = None
        self._probes.clear()
        for task in self._tasks:
            task.cancel()

    async def _watch(self, node: Node) -> None:
        """Follows a node's health reports, unless the node is too old to have the service."""
        while True:
            try:
                await self._read_reports(node)
            except grpc.RpcError as error:
                if not Refusal.of_call(error).is_retryable:
                    return
            self._record_report(node, is_leader=False)
            await asyncio.sleep(_WATCH_PAUSE)

    async def _read_reports(self, node: Node) -> None:
        self._round_trips[node] = min([await self._check(node) for _ in range(_ROUND_TRIP_SAMPLES)])
        watch = node.channel.unary_stream("/grpc.health.v1.Health/Watch", response_deserializer=Int32Value.FromString)
        call = watch(_LEADER_REQUEST, metadata=self._ledger.metadata())
        try:
            async for status in call:
                self._record_report(node, is_leader=status.value == _SERVING)
        finally:
            call.cancel()

    def _record_report(self, node: Node, *, is_leader: bool) -> None:
        if is_leader:
            self._leader = node
            for used in set(self._operations.values()):
                self._start_probe(used)
        elif self._leader is node:
            self._leader = None

    def _start_probe(self, node: Node) -> None:
        """Checks `node` if another node leads, unless a check is already in flight."""
        is_in_flight = node in self._probes and not self._probes[node].done()
        if self._leader is not None and self._leader is not node and not is_in_flight:
            round_trip = max(self._round_trips[self._leader], self._round_trips.get(node, 0))
            self._probes[node] = self._spawn(self._probe(node, overdue_after(round_trip)))

    async def _probe(self, node: Node, timeout: float) -> None:
        try:
            await self._check(node, timeout)
        except grpc.RpcError as error:
            # Any other error is a response.
            if Refusal.of_call(error).status is grpc.StatusCode.DEADLINE_EXCEEDED:
                self._report_hung(node, timeout)

    def _report_hung(self, node: Node, timeout: float) -> None:
        if self._leader is None or self._leader is node:
            return
        message = f"no response to a health check within {timeout:.1f} seconds"
        refusal = Refusal(grpc.StatusCode.UNAVAILABLE, message, leader=self._leader.endpoint)
        for hung, used in self._operations.items():
            if used is node and not hung.done():
                self._nodes.follow(refusal.leader)
                hung.set_result(refusal)

    async def _check(self, node: Node, timeout: float | None = None) -> float:
        """Sends a health check, and returns its latency."""
        started = time.monotonic()
        check = node.channel.unary_unary("/grpc.health.v1.Health/Check")
        await check(_LEADER_REQUEST, metadata=self._ledger.metadata(), timeout=timeout, wait_for_ready=True)
        return time.monotonic() - started
