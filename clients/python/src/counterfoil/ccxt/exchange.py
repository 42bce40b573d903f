"""The exchange class. It sends its requests through the blocking client, so it has that client's failover and retries."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from decimal import Decimal
from itertools import islice, takewhile
from typing import Any, TypeVar

import ccxt

from .. import messages as m
from ..client import Client
from ..commands import UNSET
from ..fields import OMITTED
from ..nodes import DEFAULT_ENDPOINTS
from ..options import Options
from .errors import translated
from .structures import MILLION, NANOSECONDS_PER_MS, TIMES_IN_FORCE, Structure, Structures

T = TypeVar("T")
Params = dict[str, Any] | None
Number = float | str | Decimal

_BOOK_DEPTH_DEFAULT = 100
# The default `limit` of a list of history, and the largest page of the API.
_PAGE_SIZE = 1_000
# Trades and orders are searched backwards for `since`, through at most this many.
_SEARCH_MAX = 100_000
_TIMEFRAMES = ("1m", "5m", "15m", "30m", "1h", "2h", "4h", "6h", "12h", "1d", "1w")
_SIDES = {"buy": m.Side.BUY, "sell": m.Side.SELL}
_METHODS = (
    "fetchCurrencies fetchMarkets fetchOrderBook fetchTicker fetchTickers fetchOHLCV fetchTrades fetchBalance createOrder "
    "createPostOnlyOrder createTriggerOrder createStopOrder createStopLimitOrder createStopMarketOrder editOrder cancelOrder "
    "cancelAllOrders fetchOrder fetchOrders fetchOpenOrders fetchClosedOrders fetchMyTrades"
)


def _known(params: Params, *names: str) -> dict[str, Any]:
    """Returns the parameters. An unknown one raises an error, because the caller may rely on its effect."""
    given = {name: value for name, value in (params or {}).items() if value is not None}
    if unknown := sorted(given.keys() - set(names)):
        raise ccxt.NotSupported(f"counterfoil does not support the parameters {', '.join(unknown)} in this method")
    return given


def _choice(choices: dict[str, T], value: str, name: str) -> T:
    if value not in choices:
        raise ccxt.BadRequest(f"counterfoil: {name} must be one of {', '.join(choices)}, not {value!r}")
    return choices[value]


def _reference(order_id: str, params: dict[str, Any]) -> m.OrderReference:
    if not order_id and "clientOrderId" in params:
        return m.OrderReference(client_order_key=params["clientOrderId"])
    if not str(order_id).isdecimal():
        raise ccxt.OrderNotFound(f"counterfoil: {order_id!r} is not an order id")
    return m.OrderReference(order_id=int(order_id))


def _page(items: Iterable[T], since: int | None, limit: int | None) -> Sequence[T]:
    """Returns `limit` items, oldest first. `items` starts at `since`, or else at the newest item and goes backwards."""
    page = list(islice(items, limit or _PAGE_SIZE))
    return page if since is not None else page[::-1]


def _search(newest_first: Iterable[T], time_of: Callable[[T], int], since: int | None) -> Iterable[T]:
    """Returns the input of `_page` for a list that the API cannot start at a time."""
    if since is None:
        return newest_first
    later = list(islice(takewhile(lambda item: time_of(item) >= since * NANOSECONDS_PER_MS, newest_first), _SEARCH_MAX + 1))
    if len(later) > _SEARCH_MAX:
        raise ccxt.BadRequest(f"counterfoil: more than {_SEARCH_MAX:,} items follow `since`; choose a later time")
    return reversed(later)


def _period(since: int | None) -> dict[str, Any]:
    """Returns the arguments with which a list that can start at a time yields the input of `_page`."""
    return {"descending": True} if since is None else {"from_time": int(since) * NANOSECONDS_PER_MS}


class Counterfoil(ccxt.Exchange):  # type: ignore[misc]
    """A Counterfoil cluster as a CCXT exchange. `uid` is the account that trades, by number or name."""

    _client: Client | None = None

    def describe(self) -> Structure:
        description = {
            "id": "counterfoil",
            "name": "Counterfoil",
            "has": dict.fromkeys(("spot", *_METHODS.split()), True),
            "timeframes": {name: self.parse_timeframe(name) for name in _TIMEFRAMES},
            "precisionMode": ccxt.TICK_SIZE,
            "requiredCredentials": {"apiKey": False, "secret": False, "uid": True},
            "timeout": 15_000,
            "options": {"endpoints": DEFAULT_ENDPOINTS, "tls": None, "marketProtection": 0.05},
        }
        return dict(self.deep_extend(super().describe(), description))

    def close(self, *arguments: Any, **options: Any) -> None:
        client, self._client = self._client, None
        if client is not None:
            client.close()
        super().close(*arguments, **options)

    def __del__(self) -> None:
        # CCXT closes here, but the garbage collector can run on the client's own thread, which `close` would wait for.
        pass

    def _ledger(self) -> Client:
        if self._client is None:
            endpoints, tls, options = self.options["endpoints"], self.options["tls"], Options(deadline=self.timeout / 1_000)
            self._client = Client(endpoints, tls=tls, options=options, token=self.token or None)
        return self._client

    def _structures(self) -> Structures:
        return Structures(self.parse_number)

    def _account(self) -> int | str:
        self.check_required_credentials()
        return int(self.uid) if str(self.uid).isdecimal() else str(self.uid)

    def _market_id(self, symbol: str | None) -> int:
        """Returns a market's id, or 0 for all markets."""
        self.load_markets()
        return 0 if symbol is None else int(self.market(symbol)["id"])

    def _market_of(self, market_id: int) -> Structure:
        self.load_markets()
        if str(market_id) not in self.markets_by_id:
            self.load_markets(reload=True)
        return dict(self.markets_by_id[str(market_id)][0])

    @translated()
    def fetch_currencies(self, params: Params = None) -> dict[str, Structure]:
        _known(params)
        currencies = map(self._structures().currency, self._ledger().list_assets())
        return {currency["code"]: self.safe_currency_structure(currency) for currency in currencies}

    @translated()
    def fetch_markets(self, params: Params = None) -> list[Structure]:
        _known(params)
        # The assets are read last, so that they include those of every market.
        markets = list(self._ledger().list_markets())
        codes = {asset.asset_id: asset.code for asset in self._ledger().list_assets()}
        return [self.safe_market_structure(self._structures().market(market, codes)) for market in markets]

    @translated()
    def fetch_order_book(self, symbol: str, limit: int | None = None, params: Params = None) -> Structure:
        _known(params)
        book = self._ledger().get_book(market_id=self._market_id(symbol), depth=limit or _BOOK_DEPTH_DEFAULT)
        return self._structures().book(book, self.symbol(symbol))

    def _ticker(self, statistics: m.MarketStatistics) -> Structure:
        market = self._market_of(statistics.market_id)
        return dict(self.safe_ticker(self._structures().ticker(statistics, market["symbol"]), market))

    @translated()
    def fetch_ticker(self, symbol: str, params: Params = None) -> Structure:
        _known(params)
        return self._ticker(self._ledger().get_statistics(market_id=self._market_id(symbol)))

    @translated()
    def fetch_tickers(self, symbols: list[str] | None = None, params: Params = None) -> dict[str, Structure]:
        _known(params)
        wanted = set(map(self._market_id, symbols or ()))
        tickers = (self._ticker(it) for it in self._ledger().list_tickers() if symbols is None or it.market_id in wanted)
        return {ticker["symbol"]: ticker for ticker in tickers}

    @translated()
    def fetch_ohlcv(
        self, symbol: str, timeframe: str = "1m", since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[list[Any]]:
        _known(params)
        seconds: int = _choice(self.timeframes, timeframe, "timeframe")
        candles = self._ledger().list_candles(market_id=self._market_id(symbol), interval_seconds=seconds, **_period(since))
        return [self._structures().candle(candle) for candle in _page(candles, since, limit)]

    @translated()
    def fetch_trades(
        self, symbol: str, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        _known(params)
        trades = self._ledger().list_trades(market_id=self._market_id(symbol), descending=True)
        standing = (trade for trade in _search(trades, lambda trade: trade.time, since) if not trade.cancelled)
        return [self._structures().trade(trade, self.market(symbol)) for trade in _page(standing, since, limit)]

    @translated()
    def fetch_balance(self, params: Params = None) -> Structure:
        _known(params)
        balances = list(self._ledger().list_balances(account_id=self._account()))
        by_code = {
            it.asset_code: {"free": f"{it.available:f}", "used": f"{it.reserved:f}", "total": f"{it.posted:f}"}
            for it in balances
        }
        return dict(self.safe_balance({**by_code, "info": balances}))

    def _quantity(self, symbol: str, amount: Number | None) -> Decimal:
        return OMITTED if amount is None else Decimal(self.amount_to_precision(symbol, amount))

    def _price(self, symbol: str, price: Number | None) -> Decimal:
        return OMITTED if price is None else Decimal(self.price_to_precision(symbol, price))

    def _pricing(self, symbol: str, kind: str, price: Number | None) -> dict[str, Any]:
        """Returns the field of `NewOrder` that limits its price."""
        field = _choice({"limit": "limit_price", "market": "worst_price"}, kind, "type")
        if price is not None:
            return {field: self._price(symbol, price)}
        if kind == "limit":
            raise ccxt.ArgumentsRequired("counterfoil requires a price for a limit order")
        return {"protection_rate": round(self.options["marketProtection"] * MILLION)}

    @translated()
    def create_order(
        self,
        symbol: str,
        type: str,  # noqa: A002 (CCXT's name)
        side: str,
        amount: Number,
        price: Number | None = None,
        params: Params = None,
    ) -> Structure:
        given = _known(params, "clientOrderId", "timeInForce", "postOnly", "triggerPrice", "stopPrice")
        time_in_force = given.get("timeInForce", "IOC" if type == "market" else "GTC")
        terms: dict[str, Any] = {
            "market_id": self._market_id(symbol),
            "side": _choice(_SIDES, side, "side"),
            "quantity": self._quantity(symbol, amount),
            "time_in_force": _choice(TIMES_IN_FORCE | {"PO": m.TimeInForce.GOOD_TILL_CANCEL}, time_in_force, "timeInForce"),
            "post_only": bool(given.get("postOnly")) or time_in_force == "PO",
            "stop_price": self._price(symbol, given.get("triggerPrice", given.get("stopPrice"))),
            **self._pricing(symbol, type, price),
        }
        result = self._ledger().execute(m.NewOrder(account_id=self._account(), **terms), key=given.get("clientOrderId", UNSET))
        # No query follows, because its failure would look like a failure of the order.
        assert result.order is not None
        state = {
            name: getattr(result.order, name) for name in ("order_id", "status", "filled", "filled_notional", "fees", "open")
        }
        order = m.Order(client_order_key=given.get("clientOrderId", ""), accepted_at=result.time, **terms, **state)
        return self._structures().order(order, self.market(symbol))

    def _order(self, reference: m.OrderReference, symbol: str | None) -> m.Order:
        order = self._ledger().get_order(account_id=self._account(), order=reference).order
        if order is None or self._market_id(symbol) not in (0, order.market_id):
            raise ccxt.OrderNotFound(f"counterfoil: the order is not in the market {symbol}")
        return order

    def _unified(self, order: m.Order) -> Structure:
        return self._structures().order(order, self._market_of(order.market_id))

    @translated(not_found=ccxt.OrderNotFound)
    def fetch_order(self, id: str, symbol: str | None = None, params: Params = None) -> Structure:  # noqa: A002
        return self._unified(self._order(_reference(id, _known(params, "clientOrderId")), symbol))

    @translated(not_found=ccxt.OrderNotFound)
    def edit_order(
        self,
        id: str,  # noqa: A002
        symbol: str,
        type: str,  # noqa: A002
        side: str,
        amount: Number | None = None,
        price: Number | None = None,
        params: Params = None,
    ) -> Structure:
        given = _known(params, "clientOrderId", "triggerPrice")
        reference = _reference(id, given)
        current = self._unified(self._order(reference, symbol))
        if (current["type"], current["side"]) != (type, side):
            raise ccxt.InvalidOrder("counterfoil cannot change the type or the side of an order")
        amend = m.AmendOrder(
            account_id=self._account(),
            order=reference,
            quantity=self._quantity(symbol, amount),
            limit_price=self._price(symbol, price),
            stop_price=self._price(symbol, given.get("triggerPrice")),
        )
        self._ledger().execute(amend)
        return self._unified(self._order(reference, None))

    @translated(not_found=ccxt.OrderNotFound)
    def cancel_order(self, id: str, symbol: str | None = None, params: Params = None) -> Structure:  # noqa: A002
        reference = _reference(id, _known(params, "clientOrderId"))
        self._ledger().execute(m.CancelOrder(account_id=self._account(), order=reference))
        return self._unified(self._order(reference, None))

    @translated()
    def cancel_all_orders(self, symbol: str | None = None, params: Params = None) -> list[Structure]:
        """Returns one structure with only `info`, because the ledger reports the number of orders but not their ids."""
        _known(params)
        result = self._ledger().execute(m.MassCancel(account_id=self._account(), market_id=self._market_id(symbol)))
        return [self.safe_order({"info": result})]

    @translated()
    def fetch_open_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        _known(params)
        orders = self._ledger().list_orders(account_id=self._account(), market_id=self._market_id(symbol))
        return list(self.filter_by_since_limit(list(map(self._unified, orders)), since, limit, "timestamp", since is None))

    def _history(self, symbol: str | None, since: int | None, limit: int | None, *statuses: m.OrderStatus) -> list[Structure]:
        account, market = self._account(), self._market_id(symbol)
        orders = self._ledger().list_orders(account_id=account, market_id=market, include_ended=True, descending=True)
        matching = (order for order in _search(orders, lambda order: order.accepted_at, since) if order.status in statuses)
        return list(map(self._unified, _page(matching, since, limit)))

    @translated()
    def fetch_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        _known(params)
        return self._history(symbol, since, limit, *m.OrderStatus)

    @translated()
    def fetch_closed_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        _known(params)
        return self._history(symbol, since, limit, m.OrderStatus.FILLED)

    @translated()
    def fetch_my_trades(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        _known(params)
        fills = self._ledger().list_fills(account_id=self._account(), market_id=self._market_id(symbol), **_period(since))
        standing = _page((fill for fill in fills if not fill.cancelled), since, limit)
        return [self._structures().fill(fill, self._market_of(fill.market_id)) for fill in standing]
