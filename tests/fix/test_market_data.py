"""Each market data request, with its rejections and limits."""

from decimal import Decimal

import pytest

from cluster import NODES
from subscriber import Subscriber, market_data_request
from venue import BID, OFFER, Market, list_all


@pytest.fixture
def session(start_gateway, start_engine):
    return start_engine({"PRICES": [start_gateway({"PRICES": {"kind": "market_data"}})]}).sessions["PRICES"]


def test_status_follows_every_phase(session, market):
    session.send("g", f"335=session|336={market.symbol}|263=1")
    session.send("e", f"324=security|55={market.symbol}|263=1")
    session.wait_for(325, "N", 2)
    market.set_phase("HALTED", "AUCTION", "CLOSED")
    assert [each[340] for each in session.wait_for(335, "session", 4)] == ["2", "1", "4", "3"]
    assert [each[326] for each in session.wait_for(324, "security", 4)] == ["17", "2", "21", "18"]

    session.send("g", "335=unknown|336=NONE|263=0")
    session.send("e", "324=unknown|55=NONE|263=0")
    assert [(each[340], each[567]) for each in session.wait_for(335, "unknown")] == [("6", "1")]
    assert [(each[372], each[379], each[380]) for each in session.wait_for(35, "j")] == [("e", "unknown", "2")]


def test_subscriptions_follow_the_book_and_trades_across_a_failover(session, market, cluster):
    market.place("BUY", 15, 998, 999, 999, 1000)
    full, top = Subscriber(session, market), Subscriber(session, market, depth=2, types="01")
    tape, snapshots = Subscriber(session, market, types="2"), Subscriber(session, market, depth=1, options="263=1|265=0")
    assert top.book == {(BID, Decimal("10.00")): (Decimal("1.5"), 1), (BID, Decimal("9.99")): (Decimal("3.0"), 2)}
    market.place("SELL", 20, 1003, 1002, 1001, 999)

    cluster.kill(leader := cluster.leader())
    market.place("BUY", 30, 1002, node=leader % NODES + 1)
    cluster.start(leader)
    first, second, *_ = market.trades()
    cluster.submit(1, {"cancelTrade": {"tradeId": first}}, {"correctTrade": {"tradeId": second, "price": 997}})
    market.place("SELL", 1, 999)

    for subscriber in (full, top, snapshots):
        subscriber.expect_ledger_book()
    for subscriber in (full, tape):
        subscriber.expect_ledger_trades()
    assert (full.snapshots, top.trades, tape.book, snapshots.last_price) == (1, {}, {}, Decimal("9.99"))


def test_snapshots_and_ended_subscriptions_get_no_updates(session, market, cluster):
    other = Market(cluster)
    session.send("V", market_data_request("once", market.symbol, other.symbol, options="263=0"))
    assert {(each[55], each[268]) for each in session.wait_for(262, "once", 2)} == {(market.symbol, "0"), (other.symbol, "0")}
    ended = Subscriber(session, market)
    session.send("V", market_data_request(ended.id, market.symbol, options="263=2"))
    active = Subscriber(session, market)
    for price in (1000, 1001):
        market.place("BUY", 1, price)
        active.expect_ledger_book()
    assert {each[262] for each in session.having(35, "X")} == {active.id}


def test_a_deep_book_spans_messages(session, market):
    prices = range(1000, 2100)
    market.place("SELL", 1, *prices)
    subscriber = Subscriber(session, market)
    expected = {(OFFER, market.price(price)): (market.quantity(1), 1) for price in prices}
    subscriber.wait_until(lambda: subscriber.book == expected, "all levels")
    assert [(each[35], each[268]) for each in session.received] == [("W", "1000"), ("X", "100")]
    market.place("BUY", len(prices), prices[-1])
    subscriber.expect_ledger_book()
    subscriber.expect_ledger_trades()
    assert max(int(each[268]) for each in session.received) == 1000


def test_invalid_requests_are_rejected_with_a_reason(session, market):
    symbol, active = market.symbol, Subscriber(session, market)
    cases = [
        ("0", market_data_request("a", symbol, "UNKNOWN")),
        ("0", market_data_request("b", "not a symbol, and too long to be one")),
        ("1", market_data_request(active.id, symbol)),
        ("2", market_data_request("c", *range(257))),
        ("5", market_data_request("d", symbol, depth=1001)),
        ("5", market_data_request("e", symbol, depth=-1)),
        ("7", market_data_request("f", symbol, options="263=1|266=N")),
        ("8", market_data_request("g", symbol, types="04")),
        (None, market_data_request("h", symbol, options="263=2")),
    ]
    for count, (reason, request) in enumerate(cases, 1):
        session.send("V", request)
        assert session.wait_for(35, "Y", count)[-1].get(281) == reason, request
    market.place("BUY", 1, 1000)
    active.expect_ledger_book()
    assert len(session.having(35, "W")) == 1


def test_many_markets_are_listed_in_fragments_and_exceed_the_subscription_limit(session, market, cluster):
    session.send("x", f"320=one|559=0|55={market.symbol}")
    [one] = session.wait_for(320, "one")
    assert [one[tag] for tag in (146, 55, 15, 893)] == ["1", market.symbol, market.currency, "Y"]
    assert [Decimal(one[tag]) for tag in (969, 561, 1140)] == [Decimal("0.01"), Decimal("0.1"), 10**8]
    for result, fields in (("1", "559=2"), ("2", "559=0|55=NONE")):
        session.send("x", f"320={result}|{fields}")
        assert session.wait_for(320, result)[0][560] == result

    cluster.submit(1, *({"createMarket": market.definition | {"marketId": n, "symbol": f"M{n}"}} for n in range(1000, 1256)))
    symbols = [each["symbol"] for each in list_all(cluster, "QueryService/ListMarkets", "markets", {})]
    session.send("x", "320=all|559=4")
    fragments = session.wait_for(320, "all", 3)
    assert [(each[893], int(each[393])) for each in fragments] == [(last, len(symbols)) for last in "NNY"]
    assert [entry[55] for each in fragments for entry in each.group(55)] == symbols

    session.send("g", "335=snapshot|263=0")
    assert [each[336] for each in session.wait_for(335, "snapshot", len(symbols))] == symbols
    session.send("g", "335=subscription|263=1")
    assert "256 markets" in session.wait_for(335, "subscription")[0][58]
