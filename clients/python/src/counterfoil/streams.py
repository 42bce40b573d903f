"""Resumable streams: if a node fails, the stream continues on another node after the last message received."""

from __future__ import annotations

import time
from collections.abc import AsyncGenerator, Callable, Iterable, Sequence
from contextlib import aclosing
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any

import grpc.aio

from . import fork
from .codec import Scope
from .core import Core
from .errors import NoAnswer, Refusal, RequestRefused
from .failover import NodeHung, unless_hung
from .fields import Time, integer
from .messages import Candle, EventFilter, Execution, MarketStatistics, Record, Trade
from .nodes import Node
from .retry import Backoff
from .stubs import Method
from .v1 import events_pb2, market_data_pb2, queries_pb2

# A stream that stayed open for this many seconds was healthy, even if it was quiet.
_HEALTHY_AFTER = 1.0
# A candle stream checks this many of its latest candles for changes after a failover. They must fit in one response.
_CANDLES_RECHECKED = 1000
_TIMELINE_METADATA = "counterfoil-timeline"


@dataclass
class StreamTimeline:
    """The timeline of a stream's position, which only nodes interpret. It is empty while it is unknown."""

    text: str = ""

    def __post_init__(self) -> None:
        if not (isinstance(self.text, str) and self.text.isascii() and self.text.isprintable()):
            raise ValueError(f"invalid timeline {self.text!r}: pass the `timeline` of an earlier stream")

    def metadata(self) -> tuple[tuple[str, str], ...]:
        """Returns the request metadata with which a node checks the position."""
        return ((_TIMELINE_METADATA, self.text),) if self.text else ()

    def receive(self, metadata: Iterable[tuple[str, str]]) -> None:
        """Adopts the timeline of a stream that a node has accepted, if the stream has one."""
        self.text = next((value for key, value in metadata if key == _TIMELINE_METADATA), self.text)


async def _connect(core: Core) -> tuple[Node, Any]:
    """Returns a node and a dedicated channel to it. A slowly read stream would block other calls on a shared channel."""
    channels: dict[Node, Any] = {}

    def channel_of(node: Node) -> Any:
        if node not in channels:
            channels[node] = node.open_channel()
        return channels[node]

    try:
        node = await core.nodes.choose(core.options.deadline, channel_of=channel_of) or core.nodes.current()
        channel_of(node)
        return node, channels.pop(node)
    finally:
        for channel in channels.values():
            await channel.close()


async def responses(
    core: Core, method: Method, next_request: Callable[[], Any], timeline: StreamTimeline | None = None
) -> AsyncGenerator[Any, None]:
    """Yields every message of a stream, with failover.

    `next_request` returns the request that opens the stream. It is called again after a failure and must resume correctly.
    """
    timeline = timeline or StreamTimeline()
    backoff = Backoff()
    failing_since: float | None = None
    while True:
        node, channel = await _connect(core)
        opened: float | None = None
        try:
            request = next_request()
            with core.detector.monitor(node) as hung:
                call = method.start(channel, request, core.ledger.metadata() + timeline.metadata())
                timeline.receive(await unless_hung(hung, call.initial_metadata()) or ())
                opened = time.monotonic()
                await core.ledger.read_metadata(call)
                while (response := await unless_hung(hung, call.read())) is not grpc.aio.EOF:
                    failing_since, backoff = None, Backoff()
                    timeline.text = getattr(response, "timeline", "") or timeline.text
                    yield response
                    fork.check()
            refusal = Refusal(grpc.StatusCode.UNAVAILABLE, "the node ended the stream")
        except NodeHung as error:
            refusal = error.refusal
        except grpc.RpcError as error:
            refusal = Refusal.of_call(error)
        finally:
            if not fork.is_child():
                await channel.close()
        if not refusal.is_retryable:
            raise RequestRefused(refusal)
        now = time.monotonic()
        if opened is not None and now - opened > _HEALTHY_AFTER and not refusal.is_archive_unavailable:
            failing_since, backoff = None, Backoff()
        failing_since = failing_since or now
        is_overdue = now - failing_since > core.options.deadline
        # All nodes share the archive. Only a lasting failure suggests that the problem is this node's own.
        if is_overdue or not refusal.is_archive_unavailable:
            core.nodes.fail_over(node)
        if is_overdue:
            raise NoAnswer.within(core.options.deadline, core.nodes.explain(f"{node.endpoint}: {refusal}"))
        await backoff.sleep(refusal)


def resume_after(item: Record | Trade | Execution, current: int) -> int:
    """Returns the sequence from which to resume after an item. A cancellation has no sequence, so `current` remains."""
    if isinstance(item, Trade):
        return current if item.cancelled else item.trade_id + 1
    if isinstance(item, Execution):
        return item.sequence + 1
    return item.events[-1].sequence + 1


class StreamStart:
    """The first sequence of a stream. "From now" is resolved only once, or a stream that reconnects would skip events."""

    def __init__(self, core: Core, from_sequence: int) -> None:
        self._core = core
        self._sequence = 0 if from_sequence is None else from_sequence

    async def resolve(self) -> int:
        if not integer(self._sequence, "from_sequence"):
            page = queries_pb2.ListAssetsRequest(page=queries_pb2.Page(size=1))
            response = await self._core.stubs.query.ListAssets(page)
            # A concurrent call may have resolved the start in the meantime.
            self._sequence = self._sequence or response.position.sequence + 1
        return integer(self._sequence, "from_sequence")


async def records(
    core: Core, start: StreamStart, event_filter: EventFilter | None, timeline: StreamTimeline
) -> AsyncGenerator[tuple[Sequence[Record], int], None]:
    """Yields batches of records from `start`, each with the sequence from which to resume after the batch."""
    resume = await start.resolve()
    chosen = None if event_filter is None else await core.encode_request(event_filter, events_pb2.EventFilter.DESCRIPTOR)
    begun: Any = None

    def next_request() -> Any:
        return events_pb2.WatchRequest(from_sequence=resume, filter=chosen)

    async for response in responses(core, core.stubs.event.Watch, next_request, timeline):
        resume = response.through_sequence + 1
        whole = list(response.records)
        if begun is not None and whole and whole[0].position == begun.position:
            begun.events.extend(whole[0].events)
            begun.continues = whole[0].continues
            whole[0] = begun
            begun = None
        if whole and whole[-1].continues:
            begun = whole.pop()
        # A partly received record has not been yielded yet, so a new stream must resume at its first event.
        after = begun.events[0].sequence if begun is not None else resume
        yield [await core.decode(record) for record in whole], after


def check_cancellations(cancellations: bool) -> None:
    """Refuses to skip cancellations, because the caller would then keep trades that the ledger has undone."""
    if cancellations is False:
        raise ValueError("streams always deliver cancellations: remove cancellations=False, and handle them in the loop")


async def trades(
    core: Core, market_id: int, start: StreamStart, timeline: StreamTimeline
) -> AsyncGenerator[tuple[Sequence[Trade], int], None]:
    """Yields batches of a market's trades from `start`, in the same form as `records`."""
    market_id = integer(market_id, "market_id")
    resume = await start.resolve()

    def next_request() -> Any:
        return market_data_pb2.StreamTradesRequest(market_id=market_id, from_sequence=resume)

    async for response in responses(core, core.stubs.market_data.StreamTrades, next_request, timeline):
        resume = response.through_sequence + 1
        batch = [await core.decode(trade) for trade in response.trades]
        if response.cancelled_trade_ids:
            batch += [Trade(trade_id=each, market_id=market_id, cancelled=True) for each in response.cancelled_trade_ids]
            # A cancellation must precede all later trades, or a stream that resumes after one of them could miss it.
            batch.sort(key=lambda trade: (trade.trade_id, trade.cancelled))
        yield batch, resume


async def executions(
    core: Core, account_id: int | str, start: StreamStart, timeline: StreamTimeline
) -> AsyncGenerator[tuple[Sequence[Execution], int], None]:
    """Yields batches of an account's executions from `start`, in the same form as `records`."""
    given = SimpleNamespace(account_id=account_id, from_sequence=await start.resolve())
    request = await core.encode_request(given, market_data_pb2.StreamExecutionsRequest.DESCRIPTOR)

    async for response in responses(core, core.stubs.market_data.StreamExecutions, lambda: request, timeline):
        request.from_sequence = response.through_sequence + 1
        yield [await core.decode(execution) for execution in response.executions], request.from_sequence


async def statistics(core: Core, market_id: int) -> AsyncGenerator[MarketStatistics, None]:
    """Yields a market's statistics, initially and after each change."""
    request = market_data_pb2.StreamStatisticsRequest(market_id=integer(market_id, "market_id"))
    last, through = None, 0

    async with aclosing(responses(core, core.stubs.market_data.StreamStatistics, lambda: request)) as updates:
        async for response in updates:
            # A new stream repeats the current values, or older ones if its node lags.
            if response.through_sequence >= through and response.statistics != last:
                last, through = response.statistics, response.through_sequence
                yield await core.decode(last, Scope(request))


async def candles(core: Core, market_id: int, interval_seconds: int, from_time: Time) -> AsyncGenerator[Candle, None]:
    """Yields a market's candles from `from_time`, then each candle that changes."""
    given = SimpleNamespace(market_id=market_id, interval_seconds=interval_seconds, from_time=from_time)
    request = core.codec.encode(given, market_data_pb2.StreamCandlesRequest.DESCRIPTOR)
    # By start time: the latest candles that were yielded, and those received since. A removed candle has only its time.
    yielded: dict[int, Any] = {}
    received: dict[int, Any] = {}
    through = 0

    def next_request() -> Any:
        nonlocal received
        # Trades may have been cancelled since the last stream. A candle that the new stream omits was removed.
        received = {at: market_data_pb2.Candle(time=at) for at in yielded}
        request.from_time = min(yielded, default=request.from_time)
        return request

    async with aclosing(responses(core, core.stubs.market_data.StreamCandles, next_request)) as updates:
        async for response in updates:
            received |= {at: market_data_pb2.Candle(time=at) for at in response.removed_times}
            received |= {candle.time: candle for candle in response.candles}
            if response.through_sequence < through:
                # The node lags the previous one.
                continue
            through = response.through_sequence
            for at, candle in sorted(received.items()):
                if candle != yielded.get(at):
                    yield await core.decode(candle, Scope(request))
            yielded = dict(sorted((yielded | received).items())[-_CANDLES_RECHECKED:])
            received = {}
