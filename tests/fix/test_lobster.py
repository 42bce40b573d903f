"""A LOBSTER day gives the same book through FIX as through gRPC, and both market data feeds reproduce that book.

`counterfoil replay` sends the day through gRPC. The test reads those commands back from the event stream, and QuickFIX
sends them to a second market.
"""

import json
import random
import subprocess
import threading
import zipfile
from contextlib import closing, suppress

from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect

from engine import timestamp
from subscriber import Subscriber
from venue import Market, list_all

IN_FLIGHT = 500


def write_synthetic_day(path, generator):
    """Writes 600 entries, reductions, deletions and executions, each with the top of the resulting book."""
    queues, messages, books = {1: [], -1: []}, [], []
    for number in range(1, 601):
        side = generator.choice([1, -1])
        queue = queues[side]
        kind = generator.choice([1, 1, 1, 2, 3, 4]) if queue else 1
        if kind == 1:
            size = generator.randint(1, 300)
            queue.append(order := {"id": number, "size": size, "price": 1_000_000 - side * 100 * generator.randint(1, 9)})
        else:
            order = queue[0] if kind == 4 else generator.choice(queue)
            size = order["size"] if kind == 3 else generator.randint(1, order["size"])
            order["size"] -= size
        queue[:] = sorted((each for each in queue if each["size"]), key=lambda each: -side * each["price"])
        messages.append(f"{34_200 + number}.0,{kind},{order['id']},{size},{order['price']},{side}\n")
        books.append(",".join(level(queues[side], side, rank) for rank in range(10) for side in (-1, 1)) + "\n")
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr("TEST_message_10.csv", "".join(messages))
        archive.writestr("TEST_orderbook_10.csv", "".join(books))
    return path


def level(queue, side, rank):
    prices = list(dict.fromkeys(order["price"] for order in queue))
    price = prices[rank] if rank < len(prices) else -side * 9_999_999_999
    return f"{price},{sum(order['size'] for order in queue if order['price'] == price)}"


def stream(cluster, method, params):
    """Yields the messages of a stream of the WebSocket API."""
    url = cluster.url(1).replace("http", "ws") + "/v1/websocket"
    with connect(url, proxy=None, max_size=None, max_queue=None, ping_interval=None) as socket:
        socket.send(json.dumps({"id": 1, "method": method, "params": params}))
        assert "open" in json.loads(socket.recv())
        for message in map(json.loads, socket):
            assert "data" in message, message
            yield message["data"]


def follow_websocket_book(market):
    """Returns the book of a new market, which a thread updates from the WebSocket feed until the node stops."""
    messages = stream(market.cluster, "MarketDataService/StreamBook", {"marketId": market.id})
    book = {}

    def follow(sequence):
        with suppress(ConnectionClosed):
            for message in messages:
                assert message["change"]["previousSequence"] == sequence
                sequence = message["change"]["sequence"]
                for key, (quantity, orders) in market.levels(message["change"]).items():
                    book[key] = quantity, orders
                    if not quantity:
                        del book[key]

    threading.Thread(target=follow, args=[next(messages)["snapshot"]["position"]["sequence"]], daemon=True).start()
    return book


def first_events(cluster, symbol):
    """Yields the first event of each of a market's records, which describes the command."""
    end = int(cluster.call(1, "QueryService/GetMarket", {"symbol": symbol})["position"]["sequence"])
    with closing(stream(cluster, "EventService/Watch", {"fromSequence": 1, "filter": {"marketIds": [symbol]}})) as messages:
        for message in messages:
            yield from (record["events"][0] for record in message.get("records", []))
            if int(message.get("throughSequence", 0)) >= end:
                return


def fix_requests(events, market):
    """Yields the type, ClOrdID and other fields of the FIX request for each command."""
    terms, client_ids = {}, {}
    for event in events:
        client_id = event["sequence"]
        if order := event.get("orderAccepted", {}).get("order"):
            side = f"54=1|1={market.buyer}" if order["side"] == "SIDE_BUY" else f"54=2|1={market.seller}"
            time_in_force = 3 if order["timeInForce"].endswith("IMMEDIATE_OR_CANCEL") else 1
            pricing = f"40=2|44={market.price(order['limitPrice'])}|59={time_in_force}"
            terms[client_id], client_ids[client_id] = (side, pricing), client_id
            yield "D", client_id, f"{side}|{pricing}|38={order['quantity']}"
        elif order := event.get("orderReplaced"):
            side, pricing = terms[order["orderId"]]
            yield "G", client_id, f"41={client_ids[order['orderId']]}|{side}|{pricing}|38={order['quantity']}"
            client_ids[order["orderId"]] = client_id
        elif order := event.get("orderCancelled"):
            yield "F", client_id, f"41={client_ids[order['orderId']]}|{terms[order['orderId']][0]}"


def outcome(cluster, symbol):
    """Returns a market's resting orders in priority order, and its trades, without ids."""
    book = cluster.call(1, "MarketDataService/GetOrderBook", {"marketId": symbol, "limit": 10_000})
    trades = list_all(cluster, "QueryService/ListTrades", "trades", {"marketId": symbol})
    return (
        [(order["side"], order["price"], order["open"]) for order in book["bids"] + book["asks"]],
        [(trade["takerSide"], trade["price"], trade["quantity"], trade.get("makerOpen")) for trade in trades],
    )


def test_a_day_through_fix_equals_the_day_through_grpc(pytestconfig, cluster, start_gateway, start_engine, tmp_path):
    generator = random.Random(pytestconfig.getoption("seed"))
    day = pytestconfig.getoption("lobster") or write_synthetic_day(tmp_path / "day.zip", generator)
    options = ["--endpoint", f"127.0.0.1:{cluster.port}", "--format", "lobster", "--output", "json"]
    report = json.loads(subprocess.check_output([cluster.binary, "replay", *options, day]))
    market = Market(cluster, price_scale=4, quantity_scale=0)
    requests = list(fix_requests(first_events(cluster, report["market"]), market))
    assert len(requests) == report["commands"]
    assert {msg_type for msg_type, _, _ in requests} == {"D", "F", "G"}

    gateway = start_gateway({"TRADER": {"kind": "trading", "accounts": market.accounts}, "PRICES": {"kind": "market_data"}})
    engine = start_engine({"TRADER": [gateway], "PRICES": [gateway]})
    trader, prices = engine.sessions.values()
    full, top = Subscriber(prices, market), Subscriber(prices, market, depth=5, types="01")
    websocket_book = follow_websocket_book(market)
    for start in range(0, len(requests), IN_FLIGHT):
        for msg_type, client_id, fields in requests[start : start + IN_FLIGHT]:
            trader.send(msg_type, f"11={client_id}|55={market.symbol}|60={timestamp()}|{fields}")
        trader.wait_for(11, client_id)
        assert [each for each in trader.received if each[35] != "8" or each[150] == "8"] == []
        trader.received.clear()
        full.expect_ledger_book()
        top.expect_ledger_book()
        engine.wait_until(lambda: websocket_book == full.book, "the WebSocket book to equal the ledger's")

    full.expect_ledger_trades()
    orders, trades = outcome(cluster, market.symbol)
    assert trades
    assert (orders, trades) == outcome(cluster, report["market"])
    print(f"{len(requests)} requests, {len(trades)} trades, {len(orders)} resting orders at {len(full.book)} prices")
