"""Programs that use only CCXT's unified API trade against `counterfoil dev`."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import ccxt
import pytest
from cluster import DevCluster

from counterfoil import Client
from counterfoil import messages as m
from counterfoil.ccxt import Counterfoil
from counterfoil.nodes import DEFAULT_ENDPOINTS

PAGE = Path(__file__).resolve().parents[3] / "docs" / "guides" / "ccxt.md"
SYMBOL = "AAPL/USD"
Connect = Callable[..., Any]


@pytest.fixture
def cluster(binary: str, tmp_path: Path) -> Iterator[DevCluster]:
    """Starts a cluster for each test, because the tests depend on the book and the last price."""
    with DevCluster(binary, tmp_path / "data", size=1) as cluster:
        yield cluster


@pytest.fixture
def connect(cluster: DevCluster) -> Iterator[Connect]:
    with ExitStack() as stack:
        options = {"endpoints": cluster.endpoints}
        yield lambda **config: stack.enter_context(closing(Counterfoil({"options": options, **config})))


def fields(structure: dict[str, Any], names: str) -> list[Any]:
    return [structure[name] for name in names.split()]


def test_two_accounts_trade_and_reconcile(connect: Connect) -> None:
    ann, bob = connect(uid="1001"), connect(uid=1002)
    market = ann.load_markets()[SYMBOL]
    assert fields(market, "base quote spot active") == ["AAPL", "USD", True, True]
    assert (market["precision"]["price"], market["precision"]["amount"], ann.currencies["USD"]["precision"]) == (0.01, 1, 0.01)
    before = ann.fetch_balance()

    # The price is 187.10000000000002.
    bid = ann.create_limit_buy_order(SYMBOL, 10, 187.00000000000003 + 0.1, {"clientOrderId": "bid-1", "postOnly": True})
    assert fields(bid, "status price amount remaining clientOrderId postOnly") == ["open", 187.1, 10, 10, "bid-1", True]
    assert ann.create_limit_buy_order(SYMBOL, 10, 187.1, {"clientOrderId": "bid-1", "postOnly": True})["id"] == bid["id"]
    assert bid | {"info": None} == ann.fetch_order(bid["id"]) | {"info": None}
    bob.create_limit_sell_order(SYMBOL, 3, 188)
    assert fields(bob.fetch_order_book(SYMBOL), "bids asks") == [[[187.1, 10]], [[188, 3]]]
    assert ann.fetch_balance()["USD"]["used"] >= 1871

    sales = [bob.create_market_sell_order(SYMBOL, amount) for amount in (1, 3)]
    assert fields(sales[1], "status type filled cost average") == ["closed", "market", 3, 561.3, 187.1]
    edited = ann.edit_order(bid["id"], SYMBOL, "limit", "buy", 12, 187.2)
    assert fields(edited, "id price amount filled remaining") == [bid["id"], 187.2, 12, 4, 8]
    assert [order["id"] for order in ann.fetch_open_orders()] == [bid["id"]]
    ticker = ann.fetch_ticker(SYMBOL)
    assert fields(ticker, "last bid bidVolume ask baseVolume quoteVolume") == [187.1, 187.2, 8, 188, 4, 748.4]
    assert ann.fetch_tickers([SYMBOL]) == {SYMBOL: ticker}
    assert sum(candle[5] for candle in ann.fetch_ohlcv(SYMBOL, "1h")) == 4
    assert {tuple(candle[1:5]) for candle in ann.fetch_ohlcv(SYMBOL, "1m", since=0)} == {(187.1,) * 4}
    assert ann.fetch_order(bid["id"], SYMBOL, {"clientOrderId": "other"})["id"] == bid["id"]
    assert fields(ann.cancel_order("", SYMBOL, {"clientOrderId": "bid-1"}), "status filled") == ["canceled", 4]
    bob.cancel_all_orders(SYMBOL)
    assert fields(bob.fetch_order_book(SYMBOL), "bids asks") == [[], []]

    fills = ann.fetch_my_trades(SYMBOL)
    assert [fields(it, "order side takerOrMaker amount") for it in fills] == [[bid["id"], "buy", "maker", it] for it in (1, 3)]
    assert [fields(it, "id side") for it in ann.fetch_trades(SYMBOL)] == [[it["id"], "sell"] for it in fills]
    for fetch in (ann.fetch_trades, ann.fetch_my_trades):
        assert [fetch(SYMBOL, since, 1)[0]["amount"] for since in (None, 0, fills[0]["timestamp"])] == [3, 1, 1]
        assert fetch(SYMBOL, fills[1]["timestamp"] + 1) == []
    assert [order["status"] for order in bob.fetch_orders(SYMBOL)] == ["canceled", "closed", "closed"]
    assert [order["id"] for order in bob.fetch_closed_orders()] == [sale["id"] for sale in sales]
    after = ann.fetch_balance()
    assert (after["total"]["AAPL"] - before["total"]["AAPL"], after["USD"]["used"]) == (4, 0)
    paid = sum(it["cost"] + it["fee"]["cost"] for it in fills)
    assert round(before["total"]["USD"] - after["total"]["USD"], 2) == round(paid, 2)


def test_a_cancelled_trade_is_omitted(connect: Connect, client: Client) -> None:
    ann, bob = connect(uid="1001"), connect(uid="1002")
    ann.create_limit_buy_order(SYMBOL, 3, 100)
    stop = bob.create_stop_market_order(SYMBOL, "sell", 2, 100.5)
    assert fields(stop, "status triggerPrice") == ["open", 100.5]
    bob.create_limit_sell_order(SYMBOL, 1, 100, {"timeInForce": "FOK"})
    client.execute(m.CancelTrade(trade_id=int(ann.fetch_my_trades()[0]["id"])))
    assert [it["amount"] for it in ann.fetch_my_trades() + ann.fetch_trades(SYMBOL)] == [2, 2]


def test_a_market_with_price_decimals(connect: Connect, client: Client) -> None:
    terms = m.CreateMarket(symbol="FINE", base_asset_id="AAPL", quote_asset_id="USD", fee_account_id=2, price_decimals=2)
    client.execute(terms)
    ann, bob = connect(uid=1001), connect(uid=1002)
    assert ann.load_markets()["FINE"]["precision"]["price"] == 0.0001
    ann.create_limit_buy_order("FINE", 200, 0.4321)
    assert fields(bob.create_market_sell_order("FINE", 100), "cost average") == [43.21, 0.4321]
    assert bob.fetch_order_book("FINE")["bids"] == [[0.4321, 100]]
    prices = [bob.fetch_ticker("FINE")["last"], bob.fetch_ohlcv("FINE")[0][4], bob.fetch_trades("FINE")[0]["price"]]
    assert [*prices, bob.fetch_my_trades("FINE")[0]["price"]] == [0.4321] * 4


def test_failures_are_ccxt_exceptions(connect: Connect) -> None:
    ann, bob = connect(uid="1001"), connect(uid="1002")
    bid = ann.create_limit_buy_order(SYMBOL, 1, 100, {"clientOrderId": "taken"})
    cases: list[tuple[type[Exception], Callable[[], Any]]] = [
        (ccxt.BadSymbol, lambda: ann.fetch_ticker("NO/SUCH")),
        (ccxt.AuthenticationError, lambda: connect().fetch_balance()),
        (ccxt.BadRequest, lambda: connect(uid="no:such").fetch_balance()),
        (ccxt.InsufficientFunds, lambda: ann.create_limit_sell_order(SYMBOL, 99_999, 1)),
        (ccxt.DuplicateOrderId, lambda: ann.create_limit_buy_order(SYMBOL, 2, 100, {"clientOrderId": "taken"})),
        (ccxt.OrderImmediatelyFillable, lambda: bob.create_limit_sell_order(SYMBOL, 1, 100, {"timeInForce": "PO"})),
        (ccxt.OrderNotFillable, lambda: bob.create_limit_sell_order(SYMBOL, 2, 100, {"timeInForce": "FOK"})),
        (ccxt.InvalidOrder, lambda: ann.create_limit_buy_order(SYMBOL, 0.5, 100)),
        (ccxt.InvalidOrder, lambda: ann.edit_order(bid["id"], SYMBOL, "limit", "sell", 2)),
        (ccxt.ArgumentsRequired, lambda: ann.create_order(SYMBOL, "limit", "buy", 1)),
        (ccxt.NotSupported, lambda: ann.create_limit_buy_order(SYMBOL, 1, 100, {"reduceOnly": True})),
        (ccxt.BadRequest, lambda: ann.create_order(SYMBOL, "limit", "long", 1, 100)),
        (ccxt.BadRequest, lambda: ann.create_limit_buy_order(SYMBOL, -1, 100)),
        (ccxt.BadRequest, lambda: ann.fetch_ohlcv(SYMBOL, "7m")),
        (ccxt.OrderNotFound, lambda: bob.cancel_order(bid["id"])),
        (ccxt.OrderNotFound, lambda: bob.fetch_order(bid["id"])),
        (ccxt.OrderNotFound, lambda: ann.fetch_order("first")),
    ]
    for expected, call in cases:
        with pytest.raises(ccxt.BaseError) as caught:
            call()
        assert caught.type is expected, caught.value
    assert [order["id"] for order in ann.fetch_orders() + bob.fetch_orders()] == [bid["id"]]


def test_the_guides_example_runs(cluster: DevCluster, capsys: pytest.CaptureFixture[str]) -> None:
    (example,) = re.findall(r"^```python\n(.*?)^```", PAGE.read_text(), re.MULTILINE | re.DOTALL)
    exec(example.replace(DEFAULT_ENDPOINTS, cluster.endpoints), {})
    assert capsys.readouterr().out == "[[187.2, 10.0]]\ncanceled\n"
