"""Resumable streams: if a node fails, the stream continues on another node after the last message received."""

from __future__ import annotations

import time
from collections.abc import AsyncGenerator, Callable, Sequence
from typing import Any

import grpc

from .core import Core
from .errors import NoAnswer, Refusal, RequestRefused
from .messages import EventFilter, Record, Trade
from .retry import Backoff
from .v1 import events_pb2, events_pb2_grpc, market_data_pb2, market_data_pb2_grpc, queries_pb2


async def responses(core: Core, start: Callable[[Any, Any], Any]) -> AsyncGenerator[Any, None]:
    """Yields every message of a stream, with failover.

    `start` receives a channel and metadata and opens the stream. It is called again after a failure and must resume correctly.
    """
    backoff = Backoff()
    failing_since: float | None = None
    while True:
        node = core.nodes.current()
        # Use a dedicated connection, because a slowly read stream would block other calls on the same connection.
        channel = node.open_channel()
        try:
            call = start(channel, core.ledger.metadata())
            await core.ledger.read_id(call)
            async for response in call:
                failing_since, backoff = None, Backoff()
                yield response
            refusal = Refusal(grpc.StatusCode.UNAVAILABLE, "the node ended the stream")
        except grpc.RpcError as error:
            refusal = Refusal.of_call(error)
        finally:
            await channel.close()
        if not refusal.is_retryable:
            raise RequestRefused(refusal)
        now = time.monotonic()
        failing_since = failing_since or now
        if now - failing_since > core.options.deadline:
            raise NoAnswer.within(core.options.deadline, f"{node.endpoint}: {refusal}")
        core.nodes.fail_over(node)
        await backoff.sleep()


def end_of(item: Record | Trade) -> int:
    """Returns the sequence of the last event of a record or trade."""
    return item.trade_id if isinstance(item, Trade) else item.events[-1].sequence


async def next_sequence(core: Core) -> int:
    """Returns the sequence that the next event will have."""
    page = queries_pb2.ListAssetsRequest(page=queries_pb2.Page(size=1))
    return int((await core.stubs.query.ListAssets(page)).position.sequence) + 1


async def records(
    core: Core, from_sequence: int, event_filter: EventFilter | None
) -> AsyncGenerator[tuple[Sequence[Record], int], None]:
    """Yields batches of records from `from_sequence`, each with the sequence from which to resume after the batch."""
    # Resolve "from now" once. Requesting it again after a failure would skip the events in between.
    resume = from_sequence or await next_sequence(core)
    chosen = core.codec.encode(event_filter, events_pb2.EventFilter.DESCRIPTOR) if event_filter else None
    begun: Any = None

    def start(channel: Any, metadata: Any) -> Any:
        request = events_pb2.WatchRequest(from_sequence=resume, filter=chosen)
        stub: Any = events_pb2_grpc.EventServiceStub(channel)
        return stub.Watch(request, metadata=metadata)

    async for response in responses(core, start):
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
        yield [await core.with_facts(lambda record=record: core.codec.decode(record)) for record in whole], after  # type: ignore[misc]


async def trades(core: Core, market_id: int, from_sequence: int) -> AsyncGenerator[tuple[Sequence[Trade], int], None]:
    """Yields batches of a market's trades from `from_sequence`, in the same form as `records`."""
    resume = from_sequence or await next_sequence(core)

    def start(channel: Any, metadata: Any) -> Any:
        request = market_data_pb2.StreamTradesRequest(market_id=market_id, from_sequence=resume)
        stub: Any = market_data_pb2_grpc.MarketDataServiceStub(channel)
        return stub.StreamTrades(request, metadata=metadata)

    async for response in responses(core, start):
        resume = response.through_sequence + 1
        yield [await core.with_facts(lambda trade=trade: core.codec.decode(trade)) for trade in response.trades], resume  # type: ignore[misc]
