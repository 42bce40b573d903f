"""Converts the client's messages into CCXT's unified structures. Each has the original message in `info`."""

from __future__ import annotations

from collections.abc import Callable
from decimal import Decimal
from typing import Any

import ccxt

from .. import messages as m

Structure = dict[str, Any]

NANOSECONDS_PER_MS = 1_000_000
MILLION = 1_000_000

TIMES_IN_FORCE = {
    "GTC": m.TimeInForce.GOOD_TILL_CANCEL,
    "IOC": m.TimeInForce.IMMEDIATE_OR_CANCEL,
    "FOK": m.TimeInForce.FILL_OR_KILL,
    "DAY": m.TimeInForce.DAY,
}
_TIME_IN_FORCE_NAMES = {value: name for name, value in TIMES_IN_FORCE.items()} | {m.TimeInForce.GOOD_TILL_DATE: "GTD"}
_STATUSES = {
    m.OrderStatus.NEW: "open",
    m.OrderStatus.PARTIALLY_FILLED: "open",
    m.OrderStatus.FILLED: "closed",
    m.OrderStatus.CANCELLED: "canceled",
    m.OrderStatus.EXPIRED: "expired",
    m.OrderStatus.REJECTED: "rejected",
}


def _time(nanoseconds: int) -> Structure:
    milliseconds = nanoseconds // NANOSECONDS_PER_MS or None
    return {"timestamp": milliseconds, "datetime": ccxt.Exchange.iso8601(milliseconds)}


class Structures:
    """Builds the structures. `number` converts decimal text to the exchange's type of number, which is `float` by default."""

    def __init__(self, number: Callable[[str], Any]) -> None:
        self._parse = number

    def _number(self, value: Decimal | int | str | None) -> Any:
        return None if value is None else self._parse(f"{Decimal(value):f}")

    def _price(self, value: Decimal | int | str | None) -> Any:
        """The API reports a missing price as 0."""
        return self._number(value or None)

    def currency(self, asset: m.Asset) -> Structure:
        precision = self._number(Decimal(1).scaleb(-asset.scale))
        return {"id": str(asset.asset_id), "code": asset.code, "active": True, "precision": precision, "info": asset}

    def market(self, market: m.Market, codes: dict[int, str]) -> Structure:
        return {
            "id": str(market.market_id),
            "symbol": market.symbol,
            "base": codes[market.base_asset_id],
            "quote": codes[market.quote_asset_id],
            "baseId": str(market.base_asset_id),
            "quoteId": str(market.quote_asset_id),
            "type": "spot",
            "spot": True,
            "margin": False,
            "active": not (market.suspended or market.delisted),
            "maker": self._number(Decimal(market.maker_fee) / MILLION),
            "taker": self._number(Decimal(market.taker_fee) / MILLION),
            "feeSide": "quote",
            "precision": {"amount": self._number(market.lot), "price": self._number(market.tick)},
            "limits": {
                "amount": {"min": self._number(market.lot), "max": self._number(market.quantity_max)},
                "price": {"min": self._number(market.tick), "max": None},
                "cost": {
                    "min": self._number(market.notional_min) if market.notional_min else None,
                    "max": self._number(market.notional_max),
                },
                "leverage": {"min": None, "max": None},
            },
            "info": market,
        }

    def book(self, book: m.GetBookResponse, symbol: str) -> Structure:
        bids, asks = ([[self._number(it.price), self._number(it.quantity)] for it in side] for side in (book.bids, book.asks))
        return {"symbol": symbol, "bids": bids, "asks": asks, "nonce": book.position and book.position.sequence, **_time(0)}

    def ticker(self, statistics: m.MarketStatistics, symbol: str) -> Structure:
        """Returns the input of CCXT's `safe_ticker`, which derives the remaining fields."""
        bid, ask = statistics.best_bid or m.BookLevel(), statistics.best_ask or m.BookLevel()
        day = statistics.last_24_hours or m.Candle()
        prices = {
            "last": statistics.last_price,
            "previousClose": statistics.previous_close,
            "open": day.open,
            "high": day.high,
            "low": day.low,
            "vwap": day.average_price,
            "bid": bid.price,
            "bidVolume": bid.quantity,
            "ask": ask.price,
            "askVolume": ask.quantity,
        }
        volumes = {"baseVolume": day.quantity, "quoteVolume": day.notional}
        return {
            "symbol": symbol,
            **{name: self._price(value) for name, value in prices.items()},
            **{name: None if statistics.details_unavailable else self._number(value) for name, value in volumes.items()},
            **_time(0),
            "info": statistics,
        }

    def candle(self, candle: m.Candle) -> list[Any]:
        values = (candle.open, candle.high, candle.low, candle.close, candle.quantity)
        return [candle.time // NANOSECONDS_PER_MS, *map(self._number, values)]

    def _trade(self, trade: m.Trade | m.Fill, side: m.Side, market: Structure) -> Structure:
        return {
            "id": str(trade.trade_id),
            **_time(trade.time),
            "symbol": market["symbol"],
            "order": None,
            "type": None,
            "side": side.name.lower(),
            "takerOrMaker": None,
            "price": self._number(trade.price),
            "amount": self._number(trade.quantity),
            "cost": self._number(trade.notional),
            "fee": None,
            "fees": [],
            "info": trade,
        }

    def trade(self, trade: m.Trade, market: Structure) -> Structure:
        return self._trade(trade, trade.taker_side, market)

    def fill(self, fill: m.Fill, market: Structure) -> Structure:
        fee = {"cost": self._number(fill.fee), "currency": market["quote"]}
        own = {"order": str(fill.order_id), "takerOrMaker": "maker" if fill.maker else "taker"} if fill.order_id else {}
        return self._trade(fill, fill.side, market) | own | {"fee": fee, "fees": [fee]}

    def order(self, order: m.Order, market: Structure) -> Structure:
        fee = {"cost": self._number(order.fees), "currency": market["quote"]}
        average = Decimal(order.filled_notional) / Decimal(order.filled) if order.filled else None
        return {
            "id": str(order.order_id),
            "clientOrderId": order.client_order_key or None,
            **_time(order.accepted_at),
            "lastTradeTimestamp": None,
            "symbol": market["symbol"],
            "type": "limit" if order.limit_price else "market",
            "side": order.side.name.lower(),
            "timeInForce": _TIME_IN_FORCE_NAMES.get(order.time_in_force),
            "postOnly": order.post_only,
            "price": self._price(order.limit_price),
            "triggerPrice": self._price(order.stop_price),
            "average": self._number(average),
            "amount": self._number(order.quantity),
            "filled": self._number(order.filled),
            "remaining": self._number(Decimal(order.quantity) - Decimal(order.filled)),
            "cost": self._number(order.filled_notional),
            "status": _STATUSES[order.status],
            "fee": fee,
            "fees": [fee],
            "trades": [],
            "info": order,
        }
