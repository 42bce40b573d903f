"""The asyncio client."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Iterable, Sequence
from typing import Any, Generic, TypeVar

from . import books, fork, streams
from .api_level import declared
from .calls import AsyncCalls
from .commands import UNSET, Command
from .core import Core
from .errors import CommandRejected
from .fields import Time
from .ledger import Ledger
from .messages import Candle, CommandBody, CommandResult, EventFilter, Execution, MarketStatistics, Record, Trade
from .nodes import DEFAULT_ENDPOINTS, Nodes
from .options import Options, Tls
from .session import Session, Submission

T = TypeVar("T", Record, Trade, Execution)


class AsyncClient(AsyncCalls):
    """An asyncio client for one cluster. Many tasks can share it cheaply, so a program needs only one.

    The client connects on first use. List every node in `endpoints`: the client does not fetch the cluster's members, so it
    cannot rely on other nodes for failover. `token` requires `tls`. With `cluster_id`, nodes of any other cluster refuse
    every request. `api_level` is the lowest feature level that the program needs; it defaults to COUNTERFOIL_API_LEVEL, or 5.
    `provider_token` is a token of the cluster's identity provider, or a function that returns the current one without blocking.
    """

    def __init__(
        self,
        endpoints: str | Iterable[str] = DEFAULT_ENDPOINTS,
        *,
        tls: Tls | None = None,
        options: Options | None = None,
        token: str | None = None,
        cluster_id: str | None = None,
        api_level: int | None = None,
        provider_token: str | Callable[[], str] | None = None,
    ) -> None:
        fork.check()
        if token is not None and tls is None:
            raise ValueError("a token requires TLS, because it would be sent in clear text: pass tls=Tls(ca=...)")
        if provider_token is not None and (token is not None or tls is None or tls.certificate is not None):
            # A node without single sign-on ignores such a token, and would use the certificate's roles instead.
            raise ValueError("provider_token requires tls=Tls(ca=...), without a client certificate or another token")
        options = options or Options()
        ledger = Ledger(token, cluster_id, declared(api_level), provider_token)
        self._core = Core(Nodes(endpoints, options, tls), options, ledger)
        self.stubs = self._core.stubs

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes the connections."""
        await self._core.close()

    async def execute(self, command: Command | CommandBody, *, key: str = UNSET) -> CommandResult:
        """Executes one command exactly once. With a `key`, repeating the call returns the original result.

        Raises `CommandRejected` if the ledger rejects the command, and `NoAnswer` if its outcome is unknown.
        """
        (result,) = await self.submit([Command.of(command, key=key)])
        if result.rejection:
            raise CommandRejected(result)
        return result

    async def preview(self, command: Command | CommandBody, *, key: str = UNSET) -> CommandResult:
        """Returns the result that a command on a transfer or a transaction would have now. A rejection is not raised."""
        return await self._core.preview(Command.of(command, key=key))

    async def submit(self, commands: Iterable[Command | CommandBody]) -> list[CommandResult]:
        """Executes up to 8,190 commands in order, each exactly once. Rejections are returned as results, not raised."""
        return await self._core.submit([Command.of(command) for command in commands])

    def session(self) -> AsyncSession:
        """Opens a pipelined session, which is the fastest way to send many commands."""
        return AsyncSession(self._core)

    def watch(
        self, *, from_sequence: int = 0, event_filter: EventFilter | None = None, timeline: str = ""
    ) -> AsyncStream[Record]:
        """Streams records from `from_sequence`, then live, with failover. By default, starts at the first iteration."""
        current = streams.StreamTimeline(timeline if from_sequence else "")
        start = streams.StreamStart(self._core, from_sequence)
        return AsyncStream(streams.records(self._core, start, event_filter, current), from_sequence, current, start)

    def watch_trades(
        self, *, market_id: int, from_sequence: int = 0, cancellations: bool = True, timeline: str = ""
    ) -> AsyncStream[Trade]:
        """Streams a market's trades from `from_sequence`, then live. By default, starts at the first iteration.

        A cancelled or corrected trade is yielded again with `cancelled` set, and without its amounts.
        """
        streams.check_cancellations(cancellations)
        current = streams.StreamTimeline(timeline if from_sequence else "")
        start = streams.StreamStart(self._core, from_sequence)
        return AsyncStream(streams.trades(self._core, market_id, start, current), from_sequence, current, start)

    def watch_executions(self, *, account_id: int | str, from_sequence: int = 0, timeline: str = "") -> AsyncStream[Execution]:
        """Streams the changes to an account's orders, and its fills. By default, starts at the first iteration."""
        current = streams.StreamTimeline(timeline if from_sequence else "")
        start = streams.StreamStart(self._core, from_sequence)
        return AsyncStream(streams.executions(self._core, account_id, start, current), from_sequence, current, start)

    def watch_book(self, *, market_id: int, depth: int = 0) -> AsyncIterator[books.Book]:
        """Yields the book aggregated by price level, initially and after every change.

        With a `depth`, the book has only that many levels per side, and each update's checksum is verified.
        """
        return books.follow(self._core, market_id, books.Book, depth)

    def watch_order_book(self, *, market_id: int) -> AsyncIterator[books.OrderBook]:
        """Yields the book with its individual orders, initially and after every change."""
        return books.follow(self._core, market_id, books.OrderBook)

    def watch_statistics(self, *, market_id: int) -> AsyncIterator[MarketStatistics]:
        """Yields a market's statistics for the day, initially and after changes, at most four times per second."""
        return streams.statistics(self._core, market_id)

    def watch_candles(
        self, *, market_id: int, interval_seconds: int = 60, from_time: Time = 0, cancellations: bool = True
    ) -> AsyncIterator[Candle]:
        """Yields the candles from `from_time` (by default, now), then live. A candle replaces any with the same `time`.

        An interval whose trades were all cancelled yields a candle that has only its `time`.
        """
        streams.check_cancellations(cancellations)
        return streams.candles(self._core, market_id, interval_seconds, from_time)

    async def _ask(self, _method: Any, _part: str, **request: object) -> Any:
        return await self._core.query(_method, _part, request)

    async def _report(self, _method: Any, _part: str, _page_size: int, **request: object) -> Any:
        return await self._core.report(_method, _part, _page_size, request)

    async def _list(
        self, _method: Any, _part: str, _page_size: int, _descending: bool, **request: object
    ) -> AsyncIterator[Any]:
        async for page in self._core.pages(_method, _part, _page_size, _descending, request):
            for item in page:
                yield item


class AsyncSession:
    """A pipelined session: requests are sent without waiting for earlier responses, and complete in order.

    After a node failure, the session retries its in-flight requests in order, and each command takes effect exactly once.
    Leaving the `async with` block waits for all responses, unless the block raised an exception.
    """

    def __init__(self, core: Core) -> None:
        self._core = core
        self._permits = asyncio.Semaphore(core.options.in_flight)
        self._session = Session(core, self._permits.release)

    async def __aenter__(self) -> AsyncSession:
        return self

    async def __aexit__(self, kind: object, *_: object) -> None:
        if not fork.is_child():
            await self._session.close(at_once=kind is not None)

    async def send(self, command: Command | CommandBody, *, key: str = UNSET) -> asyncio.Future[CommandResult]:
        """Sends a command and returns a future of its result, which may be a rejection. Waits only if the session is full."""
        return await self._send([Command.of(command, key=key)], True)

    async def send_batch(self, commands: Iterable[Command | CommandBody]) -> asyncio.Future[Sequence[CommandResult]]:
        """Sends up to 8,190 commands as one request and returns a future of their results."""
        return await self._send([Command.of(command) for command in commands], False)

    async def _send(self, commands: list[Command], is_one: bool) -> asyncio.Future[Any]:
        fork.check()
        encoded = await self._core.encode(commands)
        await self._permits.acquire()
        future: asyncio.Future[Any] = asyncio.get_running_loop().create_future()
        self._session.put(Submission(commands, encoded, future, is_one))
        return future


class AsyncStream(Generic[T]):
    """A live stream of records, trades or executions. To resume later, open a new one with `next_sequence` and `timeline`."""

    def __init__(
        self,
        batches: Any,
        from_sequence: int,
        timeline: streams.StreamTimeline | None = None,
        start: streams.StreamStart | None = None,
    ) -> None:
        self._batches = batches
        self._start = start
        self._timeline = timeline or streams.StreamTimeline()
        self.next_sequence = from_sequence

    @property
    def timeline(self) -> str:
        """The text to save with `next_sequence`, so that a node can refuse a position that a restore has discarded."""
        return self._timeline.text

    async def subscribe(self) -> AsyncStream[T]:
        """Starts the stream now instead of at its first iteration, and returns it. The stream misses no later event."""
        if self._start is not None:
            first = await self._start.resolve()
            self.next_sequence = self.next_sequence or first
        return self

    async def __aiter__(self) -> AsyncIterator[T]:
        items: Sequence[T]
        async for items, after in self._batches:
            for item in items:
                self.next_sequence = streams.resume_after(item, self.next_sequence)
                yield item
            self.next_sequence = after
