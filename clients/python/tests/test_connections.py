"""Distant and hung nodes: connecting, keepalive, and streams that resume elsewhere."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone

import pytest
from cluster import DevCluster
from proxy import Proxy

from counterfoil import AsyncClient, Client, Options
from counterfoil.messages import MassCancel, NewOrder, Side

MARKET = 1
# Far longer than any test runs.
NEVER = 600.0


@pytest.fixture(scope="module")
def cluster(binary: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[DevCluster]:
    """Starts a separate cluster, because these tests trade."""
    with DevCluster(binary, tmp_path_factory.mktemp("connections") / "data") as cluster:
        yield cluster


def trade(client: Client, price: int) -> int:
    """Trades one unit at `price`, and returns the price."""
    for account_id, side in ((1002, Side.SELL), (1001, Side.BUY)):
        client.execute(NewOrder(account_id=account_id, market_id=MARKET, side=side, quantity=1, limit_price=price))
    return price


def test_a_distant_node_has_time_to_connect(cluster: DevCluster) -> None:
    node = cluster.endpoints.split(",")[0]
    # The TCP, TLS and HTTP/2 handshakes at a round trip of 300 ms.
    with Proxy(node, setup=0.9) as first, Proxy(node, setup=0.9) as second, Client([first.endpoint, second.endpoint]) as client:
        assert client.get_status().node_id == 1


def test_an_unresponsive_address_is_skipped_before_its_connect_timeout(cluster: DevCluster) -> None:
    node = cluster.endpoints.split(",")[0]
    options = Options(connect_delay=0.1, connect_timeout=NEVER, attempt=NEVER, stall=NEVER, keepalive_interval=NEVER)
    with Proxy(node, setup=NEVER) as silent:
        with Client([silent.endpoint, node], options=options) as client:
            assert client.get_status().node_id == 1
        with Client([silent.endpoint, node], options=options) as client:
            assert next(iter(client.watch(from_sequence=1))).events
        with Client([silent.endpoint, node], options=options) as client, client.session() as session:
            assert not session.send(MassCancel(account_id=1001, market_id=MARKET)).result(30).rejection


def test_quiet_streams_leave_a_hung_node(cluster: DevCluster, client: Client) -> None:
    node = cluster.endpoints.split(",")[0]
    trade(client, 1)

    async def follow(proxy: Proxy) -> None:
        options = Options(keepalive_interval=0.2, keepalive_timeout=1)
        async with AsyncClient([proxy.endpoint, node], options=options) as reader:
            last = client.execute(MassCancel(account_id=1001, market_id=MARKET)).position
            assert last is not None
            records = aiter(reader.watch(from_sequence=last.sequence))
            statistics = reader.watch_statistics(market_id=MARKET)
            candles = reader.watch_candles(market_id=MARKET, interval_seconds=86_400)
            await anext(records)
            before, candle = await anext(statistics), await anext(candles)
            # Unless it is configured otherwise, gRPC stops pinging after two pings.
            await asyncio.sleep(1.5)
            proxy.is_hung = True
            waiting = asyncio.gather(anext(statistics), anext(candles))
            # The other node first repeats the values that were already delivered.
            await asyncio.sleep(2)
            price = await asyncio.to_thread(trade, client, 2)
            changed, updated = await asyncio.wait_for(waiting, 30)
            assert changed != before
            while changed.last_price != price:
                changed = await asyncio.wait_for(anext(statistics), 30)
            assert updated.close == price
            assert (updated.time, updated.trades) > (candle.time, candle.trades)
            assert (await asyncio.wait_for(anext(records), 30)).events[0].sequence > last.sequence

    with Proxy(node) as proxy:
        asyncio.run(follow(proxy))


def test_the_blocking_client_streams_statistics_and_candles(client: Client) -> None:
    price = trade(client, 3)
    assert any(statistics.last_price == price for statistics in client.watch_statistics(market_id=MARKET))
    since = datetime.now(timezone.utc) - timedelta(hours=1)
    first = next(client.watch_candles(market_id=MARKET, from_time=since))
    listed = next(client.list_candles(market_id=MARKET, from_time=since))
    assert (first.time, first.open) == (listed.time, listed.open)
