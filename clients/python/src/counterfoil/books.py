"""Local order books, maintained from a snapshot and incremental updates. A missed update or a wrong checksum triggers a
new snapshot.
"""

from __future__ import annotations

import warnings
import zlib
from collections.abc import AsyncGenerator, Sequence
from contextlib import aclosing
from decimal import Decimal
from heapq import nlargest, nsmallest
from types import SimpleNamespace
from typing import Any, TypeVar

from .amounts import ZERO
from .codec import Codec, Scope
from .core import Core
from .fields import integer
from .messages import BookLevel, BookOrder, Phase, Side
from .streams import responses
from .v1 import market_data_pb2

# The number of levels per side that a checksum covers.
_CHECKSUM_LEVELS = 10


class Book:
    """A market's book aggregated by price level, as of the event `sequence`."""

    _method, _request = "StreamBook", market_data_pb2.StreamBookRequest

    def __init__(self) -> None:
        self.sequence = 0
        self.last_price = ZERO
        self.phase = Phase.UNSPECIFIED
        self._bids: dict[Decimal, BookLevel] = {}
        self._asks: dict[Decimal, BookLevel] = {}
        # The time of the latest change, in nanoseconds. It is 0 after a snapshot.
        self.time = 0
        # The integer quantities of the bids and the asks, by integer price.
        self._units: tuple[dict[int, int], dict[int, int]] = ({}, {})

    @property
    def bids(self) -> Sequence[BookLevel]:
        """The bid levels, highest price first."""
        return [self._bids[price] for price in sorted(self._bids, reverse=True)]

    @property
    def asks(self) -> Sequence[BookLevel]:
        """The ask levels, lowest price first."""
        return [self._asks[price] for price in sorted(self._asks)]

    @property
    def best_bid(self) -> BookLevel | None:
        return self._bids[max(self._bids)] if self._bids else None

    @property
    def best_ask(self) -> BookLevel | None:
        return self._asks[min(self._asks)] if self._asks else None

    def _apply(self, update: Any, codec: Codec, scope: Scope) -> None:
        """Applies a snapshot or a change. Each level replaces the previous one; a zero quantity removes the level."""
        for side, units, levels in zip((self._bids, self._asks), self._units, (update.bids, update.asks), strict=True):
            for level in levels:
                now = codec.decode(level, scope)
                if now.quantity:
                    side[now.price], units[level.price] = now, level.quantity
                else:
                    side.pop(now.price, None)
                    units.pop(level.price, None)
        self.time = getattr(update, "time", 0)
        if update.last_price or getattr(update, "last_price_cleared", False):
            self.last_price = codec.decode(market_data_pb2.BookLevel(price=update.last_price), scope).price
        if update.phase:
            self.phase = Phase(update.phase)

    def _matches(self, update: Any) -> bool:
        """Returns whether the book has the checksum of the update that was just applied, if that has one."""
        if not update.HasField("checksum"):
            return True
        bids, asks = self._units
        best = (nlargest(_CHECKSUM_LEVELS, bids.items()), nsmallest(_CHECKSUM_LEVELS, asks.items()))
        text = "|".join(",".join(f"{price}:{quantity}" for price, quantity in side) for side in best)
        return bool(zlib.crc32(text.encode()) == update.checksum)


class OrderBook:
    """A market's book with its individual orders, as of the event `sequence`."""

    _method, _request = "StreamOrderBook", market_data_pb2.StreamOrderBookRequest

    def __init__(self) -> None:
        self.sequence = 0
        # Kept in queueing order across all prices, which gives the time priority within each price.
        self._orders: dict[int, BookOrder] = {}

    @property
    def bids(self) -> Sequence[BookOrder]:
        """The buy orders in price-time priority, highest price first."""
        return sorted(self._of(Side.BUY), key=lambda order: -order.price)

    @property
    def asks(self) -> Sequence[BookOrder]:
        """The sell orders in price-time priority, lowest price first."""
        return sorted(self._of(Side.SELL), key=lambda order: order.price)

    def _of(self, side: Side) -> list[BookOrder]:
        return [order for order in self._orders.values() if order.side == side]

    def _apply(self, update: Any, codec: Codec, scope: Scope) -> None:
        """Applies a snapshot, which lists orders, or a change, which lists order updates."""
        if isinstance(update, market_data_pb2.GetOrderBookResponse):
            for order in (*update.bids, *update.asks):
                self._orders[order.order_id] = codec.decode(order, scope)
            return
        for change in update.orders:
            order = codec.decode(change.order, scope)
            known = self._orders.get(order.order_id)
            if known is not None and (change.requeued or not order.open or known.price != order.price):
                del self._orders[order.order_id]
            if order.open:
                self._orders[order.order_id] = order


AnyBook = TypeVar("AnyBook", Book, OrderBook)


async def follow(core: Core, market_id: int, kind: type[AnyBook], depth: int = 0) -> AsyncGenerator[AnyBook, None]:
    """Yields the book after every change. The same object is updated in place until a new snapshot replaces it."""
    scope = Scope(SimpleNamespace(market_id=integer(market_id, "market_id")))
    # Cache the scales of both assets, so that decoding an update never needs a lookup.
    await core.with_facts(lambda: core.codec.decode(market_data_pb2.BookLevel(price=1, quantity=1), scope))
    request = kind._request(market_id=market_id, **({"depth": integer(depth, "depth")} if depth else {}))
    while True:
        book = kind()

        def next_request() -> Any:
            nonlocal book
            book = kind()
            return request

        async with aclosing(responses(core, getattr(core.stubs.market_data, kind._method), next_request)) as updates:
            async for response in updates:
                update = getattr(response, response.WhichOneof("update"))
                if response.HasField("change") and update.previous_sequence != book.sequence:
                    # An update was missed: resubscribe to get a new snapshot.
                    break
                book._apply(update, core.codec, scope)
                book.sequence = update.sequence if response.HasField("change") else update.position.sequence
                if update.continues:
                    continue
                if isinstance(book, Book) and not book._matches(update):
                    warnings.warn(f"wrong checksum in the book of market {market_id}; resubscribing", stacklevel=1)
                    break
                yield book
