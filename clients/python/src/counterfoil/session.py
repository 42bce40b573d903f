"""A pipelined session: requests are sent without waiting, and each receives one response, in order.

If the stream breaks or stalls, or its node hangs or loses leadership, the session opens a new stream and retries all in-flight
requests in order. Commands keep their ids, so those already executed return their original results, and the rest are executed
now. A timer command with `while_connected` is tied to one stream, so the session renews it on each new stream.
"""

from __future__ import annotations

import asyncio
import contextlib
import secrets
import time
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Protocol, TypeAlias

import grpc

from . import fork
from .commands import Command
from .core import Core
from .errors import NoAnswer, ProtocolBroken, Refusal, RequestRefused
from .facts import MissingFact
from .ids import new_id
from .messages import Rejection
from .nodes import Node
from .retry import Backoff
from .v1 import cluster_pb2, commands_pb2, commands_pb2_grpc

# Coalescing starts at this many queued submissions. A coalesced request holds at most this many commands.
_COALESCE_MIN, _COALESCE_MAX = 8, 1024

# The maximum size of the commands in a coalesced request. Every node accepts messages of twice this size.
_COALESCE_BYTES_MAX = 512 << 10

# An account id, with the session id of a `CancelSessionAfter` command or None for `CancelAllAfter`.
TimerKey: TypeAlias = tuple[int, int | None]


class Future(Protocol):
    """The interface common to `asyncio.Future` and `concurrent.futures.Future`."""

    def done(self) -> bool: ...
    def cancelled(self) -> bool: ...
    def exception(self) -> BaseException | None: ...
    def set_result(self, result: Any, /) -> None: ...
    def set_exception(self, exception: Any, /) -> None: ...


class Submission:
    """The commands of one `send` or `send_batch` call, and the future for their results."""

    __slots__ = ("commands", "encoded", "future", "is_alone", "is_one")

    def __init__(self, commands: Sequence[Command], encoded: Sequence[Any], future: Future, is_one: bool) -> None:
        self.commands, self.encoded = commands, encoded
        self.future = future
        # Whether the future receives a single result instead of a list.
        self.is_one = is_one
        # Whether to exclude this submission from coalescing. An unterminated chain would extend into the next
        # submission.
        self.is_alone = not encoded or encoded[-1].linked

    def size(self) -> int:
        return sum(command.ByteSize() for command in self.encoded)


class Request:
    """A request on the stream, made of one or more submissions. Requests that the session itself creates have none."""

    __slots__ = ("message", "parts")

    def __init__(self, number: int, parts: list[Submission]) -> None:
        self.parts = parts
        commands = parts[0].encoded if len(parts) == 1 else [command for part in parts for command in part.encoded]
        self.message = commands_pb2.SessionRequest(request_number=number, commands=commands)

    @property
    def is_coalesced(self) -> bool:
        return len(self.parts) > 1

    def cancel_timers(self) -> Iterator[tuple[TimerKey, Any, int]]:
        """Yields the key, the body and the index of each command that sets a cancel timer."""
        for index, command in enumerate(self.message.commands):
            kind = command.WhichOneof("body")
            if kind in ("cancel_all_after", "cancel_session_after"):
                call = getattr(command, kind)
                yield (call.account_id, getattr(call, "session_id", None)), call, index


def _check_renewed(results: Sequence[Any]) -> None:
    """Ends the session if the renewal of a timer was rejected, because its orders would not be protected."""
    for result in results:
        if result.rejection:
            message = f"failed to register a timer again: {Rejection(result.rejection).name}"
            raise RequestRefused(Refusal(grpc.StatusCode.ABORTED, message, "SESSION_CLOSED"))


class Session:
    """The session's state machine. Use it only on the event loop's thread.

    A gRPC message costs far more than a command, so a backlog of submissions is coalesced into one request. If one submission
    is invalid, that request fails and the others must be retried in order. Nothing is therefore sent after a coalesced request
    until its response arrives. With a small backlog, each submission is a separate request, and requests are pipelined.
    """

    def __init__(self, core: Core, release_permit: Callable[[], None]) -> None:
        fork.claim()
        self._core = core
        # Called whenever a submission completes.
        self._release_permit = release_permit
        self._waiting: deque[Submission] = deque()
        self._in_flight: deque[Request] = deque()
        self._count = 0
        # Whether a new stream resends one request at a time, and the last request that it sent in that way.
        self._is_isolating = False
        self._isolated: Request | None = None
        # Makes each new stream resume this session's leases, and no others.
        self._client_id = ("counterfoil-client-id", secrets.token_hex(16))
        # The active timer commands with `while_connected`. They are renewed on each new stream.
        self._cancel_timers: dict[TimerKey, Any] = {}
        # Set when there may be more to send, and when no work is outstanding, respectively.
        self._more, self._idle = asyncio.Event(), asyncio.Event()
        self._idle.set()
        # The last time that the session received a response or was idle: overall, and on the current stream.
        self._progress = self._stream_progress = time.monotonic()
        # The number of streams opened since the last response.
        self._reopened = 0
        self.failure: Exception | None = None
        self._late: set[asyncio.Task[None]] = set()
        self._driver = asyncio.ensure_future(self._run())

    def put(self, submission: Submission) -> None:
        """Queues a submission after all earlier ones."""
        if self.failure is not None:
            self._settle(submission, self._failure_of(submission))
            return
        if self._idle.is_set():
            self._progress = time.monotonic()
            self._idle.clear()
        self._waiting.append(submission)
        self._more.set()

    async def close(self, *, at_once: bool = False) -> None:
        """Closes the session after all responses have arrived, or immediately if `at_once` is set."""
        if not at_once:
            await self._idle.wait()
            while self._late:
                await asyncio.wait(self._late)
        self._driver.cancel()
        with contextlib.suppress(asyncio.CancelledError):
            await self._driver
        for submission in self._fail(NoAnswer("the session was closed")):
            if not submission.future.cancelled():
                # The caller is already handling another error. Retrieve this one, so that asyncio does not log it.
                submission.future.exception()

    def _fail(self, error: Exception) -> list[Submission]:
        """Fails the session and all outstanding submissions, and returns those submissions."""
        self.failure = self.failure or error
        left = [part for request in self._in_flight for part in request.parts] + list(self._waiting)
        self._in_flight.clear()
        self._waiting.clear()
        for submission in left:
            self._settle(submission, self._failure_of(submission))
        self._idle.set()
        return left

    def _failure_of(self, submission: Submission) -> Exception:
        """Returns the session's error. It includes the submission's commands, so that the caller can retry."""
        if isinstance(self.failure, NoAnswer):
            return NoAnswer(str(self.failure), submission.commands)
        if isinstance(self.failure, RequestRefused):
            return RequestRefused(self.failure.refusal, submission.commands)
        assert self.failure is not None
        return self.failure

    def _settle(self, submission: Submission, response: Any) -> None:
        self._release_permit()
        # The caller may have cancelled the future.
        if not submission.future.done():
            if isinstance(response, Exception):
                submission.future.set_exception(response)
            else:
                submission.future.set_result(response[0] if submission.is_one else response)

    async def _run(self) -> None:
        backoff = Backoff()
        try:
            while True:
                self._renew_cancel_timers()
                if self._idle.is_set():
                    # Wait for work. Otherwise an idle session would reconnect in a loop while no node is reachable.
                    self._more.clear()
                    await self._more.wait()
                node = await self._node()
                refusal = await self._stream(node)
                knows_leader = self._core.nodes.learn(node, refusal)
                if self._idle.is_set():
                    self._progress = time.monotonic()
                waited = time.monotonic() - self._progress
                if not refusal.is_retryable and not self._fail_oversized(refusal):
                    self._fail(RequestRefused(refusal))
                    return
                if waited > self._core.options.session_deadline:
                    self._fail(NoAnswer.within(waited, self._core.nodes.explain(f"{node.endpoint}: {refusal}")))
                    return
                self._reopened += 1
                if self._reopened == 1:
                    backoff = Backoff()
                if not knows_leader or self._reopened > 2:
                    await backoff.sleep(refusal)
        except Exception as error:
            # Fail the outstanding futures on any error, so that no caller hangs.
            self._fail(error)

    def _fail_oversized(self, refusal: Refusal) -> bool:
        """Returns whether the stream ended at an oversized message, which fails only its own submission.

        The error names no request, so the next stream sends the submissions one at a time.
        """
        parts = [part for request in self._in_flight for part in request.parts]
        if refusal.reason != "MESSAGE_TOO_LARGE" or not parts:
            return False
        if self._isolated is self._in_flight[0] and self._isolated.parts:
            self._deliver(self._in_flight.popleft(), [], refusal)
            self._is_isolating = False
            return True
        self._in_flight = deque(Request(number, [part]) for number, part in enumerate(parts, self._count + 1))
        self._count += len(parts)
        self._is_isolating = True
        return True

    def _renew_cancel_timers(self) -> None:
        """Renews the previous stream's cancel-on-disconnect timers before any other request on the new stream."""
        if not self._cancel_timers:
            return
        self._in_flight = deque(request for request in self._in_flight if request.parts)
        # Skip timers with a newer command in flight: it may have been executed and must not be undone.
        named = {key for request in self._in_flight for key, _, _ in request.cancel_timers()}
        cancel_timers = [(key, call) for key, call in self._cancel_timers.items() if key not in named]
        for first in range(0, len(cancel_timers), _COALESCE_MAX):
            request = Request(0, [])
            for (_, session_id), call in cancel_timers[first : first + _COALESCE_MAX]:
                kind = "cancel_all_after" if session_id is None else "cancel_session_after"
                command = request.message.commands.add(id=new_id(), **{kind: call})
                if session_id is not None and call.lease_id:
                    command.cancel_session_after.renew_only = True
            self._in_flight.appendleft(request)
            self._idle.clear()

    async def _node(self) -> Node:
        """Returns the leader, if the current node reports one. The leader needs no forwarding and detects failover first."""
        nodes, options = self._core.nodes, self._core.options
        node = await nodes.choose(options.session_deadline) or nodes.current()
        # The leader's advertised address may be unreachable from this client, so try it only a few times.
        if self._reopened < 3:
            try:
                method = self._core.stubs.cluster.GetStatus
                status = await self._core.call_node(node, method, cluster_pb2.GetStatusRequest(), options.connect_delay)
                nodes.follow(status.leader_endpoint)
            except grpc.RpcError:
                nodes.fail_over(node)
            return await nodes.choose(options.session_deadline) or nodes.current()
        return node

    async def _stream(self, node: Node) -> Refusal:
        """Runs one stream until it ends, and returns the error that ended it."""
        try:
            await self._core.ledger_check.check(self._core.stubs.command.Session)
        except RequestRefused as error:
            return error.refusal
        stub: Any = commands_pb2_grpc.CommandServiceStub(node.channel)
        call = stub.Session(metadata=(*self._core.ledger.metadata(), self._client_id))
        self._stream_progress = time.monotonic()
        reading, watching = asyncio.ensure_future(self._read(call)), asyncio.ensure_future(self._detect_stall())
        writing = asyncio.ensure_future(self._write(call))
        try:
            # gRPC reports stream errors to the reader, so there is no need to wait for the writer.
            with self._core.detector.monitor(node) as hung:
                await asyncio.wait((reading, watching, hung), return_when=asyncio.FIRST_COMPLETED)
            return next(end for end in (reading, watching, hung) if end.done()).result()
        finally:
            for task in (reading, watching, writing):
                task.cancel()
            call.cancel()
            await asyncio.gather(reading, watching, writing, return_exceptions=True)

    async def _write(self, call: Any) -> None:
        for request in list(self._in_flight):
            self._isolated = request if self._is_isolating else None
            await call.write(request.message)
            while self._is_isolating and self._in_flight and self._in_flight[0] is request:
                self._more.clear()
                await self._more.wait()
        self._is_isolating = False
        while True:
            while self._waiting and not (self._in_flight and self._in_flight[-1].is_coalesced):
                self._count += 1
                request = Request(self._count, self._next_parts())
                self._in_flight.append(request)
                await call.write(request.message)
            self._more.clear()
            await self._more.wait()

    def _next_parts(self) -> list[Submission]:
        """Dequeues the submissions for the next request: several if the backlog is large and they can be coalesced."""
        parts = [self._waiting.popleft()]
        if len(self._waiting) < _COALESCE_MIN or parts[0].is_alone:
            return parts
        count = len(parts[0].encoded)
        size = parts[0].size()
        while self._waiting and not self._waiting[0].is_alone:
            count += len(self._waiting[0].encoded)
            size += self._waiting[0].size()
            if count > _COALESCE_MAX or size > _COALESCE_BYTES_MAX:
                break
            parts.append(self._waiting.popleft())
        return parts

    async def _detect_stall(self) -> Refusal:
        stall = self._core.options.stall
        while True:
            await asyncio.sleep(stall / 4)
            if self._idle.is_set():
                self._stream_progress = time.monotonic()
            elif time.monotonic() - self._stream_progress > stall:
                return Refusal(grpc.StatusCode.UNAVAILABLE, f"no response within {stall:g} seconds")

    async def _read(self, call: Any) -> Refusal:
        try:
            await self._core.ledger.read_metadata(call)
            async for response in call:
                self._stream_progress = self._progress = time.monotonic()
                refusal = Refusal.of_session(response.error) if response.HasField("error") else None
                if refusal is not None and refusal.is_retryable:
                    # To preserve order, retry this request and all later ones on a new stream.
                    return refusal
                self._handle_response(response, refusal)
        except grpc.RpcError as error:
            return Refusal.of_call(error)
        return Refusal(grpc.StatusCode.UNAVAILABLE, "the node closed the session")

    def _handle_response(self, response: Any, refusal: Refusal | None) -> None:
        """Matches a response to the oldest in-flight request and schedules the delivery of its results."""
        request = self._in_flight[0] if self._in_flight else None
        if request is None or request.message.request_number != response.request_number:
            raise ProtocolBroken(f"received an out-of-order response to request {response.request_number}")
        if refusal is None and len(response.results) != len(request.message.commands):
            raise ProtocolBroken(f"received {len(response.results)} results for {len(request.message.commands)} commands")
        self._in_flight.popleft()
        self._reopened = 0
        if refusal is None and not request.parts:
            _check_renewed(response.results)
        elif refusal is None:
            for key, call, index in request.cancel_timers():
                self._cancel_timers.pop(key, None)
                if call.while_connected and call.seconds and not response.results[index].rejection:
                    self._cancel_timers[key] = call
        elif not request.parts:
            raise RequestRefused(refusal)
        if refusal is not None and request.is_coalesced:
            # One submission is invalid and nothing was executed. Retry each separately, so that only the invalid one
            # fails.
            for part in reversed(request.parts):
                part.is_alone = True
                self._waiting.appendleft(part)
        if request.is_coalesced or self._is_isolating:
            self._more.set()
        # Defer decoding, so that queued requests are sent first and the node has work in the meantime.
        asyncio.get_running_loop().call_soon(self._deliver, request, response.results, refusal)

    def _deliver(self, request: Request, results: Sequence[Any], refusal: Refusal | None) -> None:
        if refusal is None:
            self._deliver_results(request, results)
        elif not request.is_coalesced:
            self._settle(request.parts[0], RequestRefused(refusal, request.parts[0].commands))
        if not self._in_flight and not self._waiting:
            self._idle.set()

    def _deliver_results(self, request: Request, results: Sequence[Any]) -> None:
        decode, index = self._core.codec.decode_result, 0
        for part in request.parts:
            own = results[index : index + len(part.encoded)]
            index += len(part.encoded)
            try:
                self._settle(part, [decode(*pair) for pair in zip(part.encoded, own, strict=True)])
            except (MissingFact, ValueError):
                # The result refers to an order that another client placed. Look it up, or report the failure, without
                # delaying other results.
                task = asyncio.ensure_future(self._deliver_late(part, own))
                self._late.add(task)
                task.add_done_callback(self._late.discard)
            except Exception as error:
                self._settle(part, error)

    async def _deliver_late(self, submission: Submission, results: Any) -> None:
        try:
            self._settle(submission, await self._core.results(submission.commands, submission.encoded, results))
        except Exception as error:
            self._settle(submission, error)
