"""The blocking client, for programs without an event loop.

It is a thin wrapper that runs the asyncio client on a background thread (see `background`).
"""

from __future__ import annotations

import threading
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Future
from typing import Any, Generic, TypeVar

from . import background, books, fork, streams
from .aio import AsyncClient
from .calls import Calls
from .commands import UNSET, Command
from .core import Core
from .facts import MissingFact
from .fields import Time
from .messages import Candle, CommandBody, CommandResult, EventFilter, Execution, MarketStatistics, Record, Trade
from .nodes import DEFAULT_ENDPOINTS
from .options import Options, Tls
from .session import Session as Pipeline
from .session import Submission
from .stubs import Stubs

T = TypeVar("T", Record, Trade, Execution)


class Client(Calls):
    """A blocking client for one cluster. It is thread-safe, so a program needs only one.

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
        self._client = AsyncClient(
            endpoints,
            tls=tls,
            options=options,
            token=token,
            cluster_id=cluster_id,
            api_level=api_level,
            provider_token=provider_token,
        )
        self._core = self._client._core
        self.stubs = Stubs(lambda method, request: background.run(self._core.call(method, request)))

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the connections."""
        if not fork.is_child():
            background.run(self._client.close())

    def execute(self, command: Command | CommandBody, *, key: str = UNSET) -> CommandResult:
        """Executes one command exactly once. With a `key`, repeating the call returns the original result.

        Raises `CommandRejected` if the ledger rejects the command, and `NoAnswer` if its outcome is unknown.
        """
        return background.run(self._client.execute(command, key=key))

    def preview(self, command: Command | CommandBody, *, key: str = UNSET) -> CommandResult:
        """Returns the result that a command on a transfer or a transaction would have now. A rejection is not raised."""
        return background.run(self._client.preview(command, key=key))

    def submit(self, commands: Iterable[Command | CommandBody]) -> list[CommandResult]:
        """Executes up to 8,190 commands in order, each exactly once. Rejections are returned as results, not raised."""
        # A generator must run on this thread, because it may call the client.
        return background.run(self._client.submit(list(commands)))

    def session(self) -> Session:
        """Opens a pipelined session, which is the fastest way to send many commands."""
        return Session(self._core)

    def watch(self, *, from_sequence: int = 0, event_filter: EventFilter | None = None, timeline: str = "") -> Stream[Record]:
        """Streams records from `from_sequence`, then live, with failover. By default, starts at the first iteration."""
        current = streams.StreamTimeline(timeline if from_sequence else "")
        start = streams.StreamStart(self._core, from_sequence)
        return Stream(streams.records(self._core, start, event_filter, current), from_sequence, current, start)

    def watch_trades(
        self, *, market_id: int, from_sequence: int = 0, cancellations: bool = True, timeline: str = ""
    ) -> Stream[Trade]:
        """Streams a market's trades from `from_sequence`, then live. By default, starts at the first iteration.

        A cancelled or corrected trade is yielded again with `cancelled` set, and without its amounts.
        """
        streams.check_cancellations(cancellations)
        current = streams.StreamTimeline(timeline if from_sequence else "")
        start = streams.StreamStart(self._core, from_sequence)
        return Stream(streams.trades(self._core, market_id, start, current), from_sequence, current, start)

    def watch_executions(self, *, account_id: int | str, from_sequence: int = 0, timeline: str = "") -> Stream[Execution]:
        """Streams the changes to an account's orders, and its fills. By default, starts at the first iteration."""
        current = streams.StreamTimeline(timeline if from_sequence else "")
        start = streams.StreamStart(self._core, from_sequence)
        return Stream(streams.executions(self._core, account_id, start, current), from_sequence, current, start)

    def watch_book(self, *, market_id: int, depth: int = 0) -> Iterator[books.Book]:
        """Yields the book aggregated by price level, initially and after every change.

        With a `depth`, the book has only that many levels per side, and each update's checksum is verified.
        """
        return background.iterate(self._client.watch_book(market_id=market_id, depth=depth))

    def watch_order_book(self, *, market_id: int) -> Iterator[books.OrderBook]:
        """Yields the book with its individual orders, initially and after every change."""
        return background.iterate(self._client.watch_order_book(market_id=market_id))

    def watch_statistics(self, *, market_id: int) -> Iterator[MarketStatistics]:
        """Yields a market's statistics for the day, initially and after changes, at most four times per second."""
        return background.iterate(streams.statistics(self._core, market_id))

    def watch_candles(
        self, *, market_id: int, interval_seconds: int = 60, from_time: Time = 0, cancellations: bool = True
    ) -> Iterator[Candle]:
        """Yields the candles from `from_time` (by default, now), then live. A candle replaces any with the same `time`.

        An interval whose trades were all cancelled yields a candle that has only its `time`.
        """
        streams.check_cancellations(cancellations)
        return background.iterate(streams.candles(self._core, market_id, interval_seconds, from_time))

    def _ask(self, _method: Any, _part: str, **request: object) -> Any:
        return background.run(self._core.query(_method, _part, request))

    def _report(self, _method: Any, _part: str, _page_size: int, **request: object) -> Any:
        return background.run(self._core.report(_method, _part, _page_size, request))

    def _list(self, _method: Any, _part: str, _page_size: int, _descending: bool, **request: object) -> Iterator[Any]:
        for page in background.iterate(self._core.pages(_method, _part, _page_size, _descending, request)):
            yield from page


class Session:
    """A pipelined session: requests are sent without waiting for earlier responses, and complete in order.

    After a node failure, the session retries its in-flight requests in order, and each command takes effect exactly once.
    Leaving the `with` block waits for all responses, unless the block raised an exception.
    """

    def __init__(self, core: Core) -> None:
        self._core = core
        self._permits = threading.Semaphore(core.options.in_flight)
        # Submissions waiting to be passed to the event loop. One wakeup drains the whole queue.
        self._queue: deque[Submission] = deque()
        self._is_wakeup_pending = False

        async def open_session() -> Pipeline:
            return Pipeline(core, self._permits.release)

        self._session = background.run(open_session())

    def __enter__(self) -> Session:
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        if not fork.is_child():
            background.run(self._close(at_once=kind is not None))

    async def _close(self, *, at_once: bool) -> None:
        self._drain_queue()
        await self._session.close(at_once=at_once)

    def send(self, command: Command | CommandBody, *, key: str = UNSET) -> Future[CommandResult]:
        """Sends a command and returns a future of its result, which may be a rejection. Waits only if the session is full."""
        return self._send([Command.of(command, key=key)], True)

    def send_batch(self, commands: Iterable[Command | CommandBody]) -> Future[Sequence[CommandResult]]:
        """Sends up to 8,190 commands as one request and returns a future of their results."""
        return self._send([Command.of(command) for command in commands], False)

    def _send(self, commands: list[Command], is_one: bool) -> Future[Any]:
        fork.check()
        try:
            encoded = [self._core.codec.encode_command(command) for command in commands]
        except MissingFact:
            encoded = background.run(self._core.encode(commands))
        self._permits.acquire()
        future: Future[Any] = Future()
        self._queue.append(Submission(commands, encoded, future, is_one))
        if not self._is_wakeup_pending:
            self._is_wakeup_pending = True
            background.loop().call_soon_threadsafe(self._drain_queue)
        return future

    def _drain_queue(self) -> None:
        # Clear the flag first, so that a submission queued from now on schedules another wakeup.
        self._is_wakeup_pending = False
        while self._queue:
            self._session.put(self._queue.popleft())


class Stream(Generic[T]):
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

    def subscribe(self) -> Stream[T]:
        """Starts the stream now instead of at its first iteration, and returns it. The stream misses no later event."""
        if self._start is not None:
            first = background.run(self._start.resolve())
            self.next_sequence = self.next_sequence or first
        return self

    def __iter__(self) -> Iterator[T]:
        items: Sequence[T]
        for items, after in background.iterate(self._batches):
            for item in items:
                self.next_sequence = streams.resume_after(item, self.next_sequence)
                yield item
            self.next_sequence = after
