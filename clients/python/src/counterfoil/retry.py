"""Retries a call across the nodes until it succeeds, fails with a non-retryable error, or reaches its deadline."""

from __future__ import annotations

import asyncio
import random
import time
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar

import grpc

from .errors import NoAnswer, Refusal, RequestRefused
from .failover import FailoverDetector
from .nodes import Node, Nodes
from .options import Options

T = TypeVar("T")

# The initial and maximum backoff. The maximum is about the duration of an election.
_BACKOFF_INITIAL, _BACKOFF_MAX = 0.01, 0.16
# The pause after a failure of the archive, whose outages last much longer than an election.
_ARCHIVE_PAUSE = 1.0


class Backoff:
    """Exponential backoff with jitter, so that clients that failed together do not retry together."""

    def __init__(self) -> None:
        self._next = _BACKOFF_INITIAL

    async def sleep(self, refusal: Refusal | None = None) -> None:
        pause = _ARCHIVE_PAUSE if refusal is not None and refusal.is_archive_unavailable else self._next
        await asyncio.sleep(pause * random.uniform(0.5, 1.0))
        self._next = min(self._next * 2, _BACKOFF_MAX)


class LastError:
    """The error to report at the deadline. An error reason from a node takes precedence over a timeout."""

    def __init__(self) -> None:
        self.text = "no request was sent"
        self._is_reason = False

    def note(self, node: Node, refusal: Refusal) -> None:
        is_reason = bool(refusal.reason) and refusal.status is not grpc.StatusCode.DEADLINE_EXCEEDED
        if is_reason or not self._is_reason:
            self.text, self._is_reason = f"{node.endpoint}: {refusal}", is_reason


async def call_with_retries(
    nodes: Nodes, detector: FailoverDetector, options: Options, call: Callable[[Node, float], Awaitable[T]]
) -> T:
    """Returns the first successful response. `call` receives a node and a timeout.

    A node that does not respond within `attempt` may be down or merely slow. The request is therefore hedged: it is also sent
    to another node, and the first response wins. Earlier attempts keep running until the deadline. If `detector` finds that the
    node is hung, the request is sent to the leader at once.
    """
    deadline = options.deadline
    attempt = options.attempt
    started = time.monotonic()
    backoff, last = Backoff(), LastError()
    in_flight: dict[asyncio.Future[T], Node] = {}
    try:
        while True:
            left = started + deadline - time.monotonic()
            if left <= 0:
                raise NoAnswer.within(deadline, nodes.explain(last.text))
            node = await nodes.choose(left, in_flight)
            left = max(started + deadline - time.monotonic(), 0)
            if node is not None:
                in_flight[asyncio.ensure_future(call(node, left))] = node
            timeout = min(attempt, left)
            sent = time.monotonic()
            hung: asyncio.Future[Any] = asyncio.ensure_future(detector.monitor_call(node or nodes.current()))
            try:
                done, _ = await asyncio.wait([*in_flight, hung], timeout=timeout, return_when=asyncio.FIRST_COMPLETED)
            finally:
                hung.cancel()
            if not done:
                for node in in_flight.values():
                    message = f"no response within {timeout:.1f} seconds"
                    last.note(node, Refusal(grpc.StatusCode.DEADLINE_EXCEEDED, message))
                    nodes.fail_over(node)
                # A request that is slow on one node is probably slow on the next one too.
                attempt *= 2
                continue
            done.discard(hung)
            if not done:
                # The node is hung, and the leader is now the current node.
                continue
            response = done.pop()
            node = in_flight.pop(response)
            try:
                result: T = response.result()
                detector.latency = time.monotonic() - sent
                return result
            except grpc.RpcError as error:
                refusal = Refusal.of_call(error)
            if not refusal.is_retryable:
                raise RequestRefused(refusal)
            last.note(node, refusal)
            knows_leader = nodes.learn(node, refusal, in_flight.values())
            # Avoid a tight loop when two nodes report each other as the leader.
            if not knows_leader or time.monotonic() - started > 0.1:
                await backoff.sleep(refusal)
    finally:
        for response in in_flight:
            response.cancel()
            # Retrieve any exception, so that asyncio does not log it.
            response.add_done_callback(lambda future: future.cancelled() or future.exception())
