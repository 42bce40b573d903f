"""Streams, sessions and calls leave a hung leader without waiting for a timeout, and stay on a node that responds."""

from __future__ import annotations

import asyncio
import os
import signal
import time
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from cluster import DevCluster
from fake_node import SERVING, FakeNode, respond

from counterfoil import AsyncClient, Client, Options
from counterfoil.messages import CancelSessionAfter, MassCancel, NewOrder, Side

MARKET = 1
NEVER = 3600.0
# With these options, only the health checks can move an operation to another node.
NO_TIMEOUTS = Options(
    deadline=NEVER, attempt=NEVER, stall=NEVER, session_deadline=NEVER, keepalive_interval=NEVER, keepalive_timeout=NEVER
)
TIMEOUT = 30


@pytest.fixture(scope="module")
def cluster(binary: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[DevCluster]:
    """Starts a separate cluster, because these tests trade and pause nodes."""
    with DevCluster(binary, tmp_path_factory.mktemp("failover") / "data") as cluster:
        yield cluster


def leader_first(cluster: DevCluster) -> list[int]:
    """Returns the node ids, starting with the leader's."""
    leader = cluster.wait_for("a leader", lambda: cluster.leader(cluster.leader()))
    return sorted(cluster.members, key=lambda node: node != leader)


@contextmanager
def paused(cluster: DevCluster, node: int) -> Iterator[None]:
    pid = cluster.pid(node)
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


def trade(cluster: DevCluster, node: int, price: int) -> None:
    """Trades one unit through `node`."""
    with Client(cluster.endpoint(node)) as client:
        for account_id, side in ((1002, Side.SELL), (1001, Side.BUY)):
            client.execute(NewOrder(account_id=account_id, market_id=MARKET, side=side, quantity=1, limit_price=price))


async def find(stream: AsyncIterator[Any], condition: Callable[[Any], bool]) -> None:
    while not condition(await asyncio.wait_for(anext(stream), TIMEOUT)):
        pass


def wait_until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.01)


def test_streams_leave_a_hung_leader(cluster: DevCluster) -> None:
    nodes = leader_first(cluster)

    async def follow() -> None:
        async with AsyncClient(map(cluster.endpoint, nodes), options=NO_TIMEOUTS) as client:
            trades = aiter(await client.watch_trades(market_id=MARKET).subscribe())
            books = client.watch_book(market_id=MARKET)
            trade(cluster, nodes[0], 1)
            await find(trades, lambda first: first.price == 1)
            await find(books, lambda book: book.last_price == 1)
            with paused(cluster, nodes[0]):
                cluster.leader(nodes[1], excluded=nodes[0])
                trade(cluster, nodes[1], 2)
                assert (await asyncio.wait_for(anext(trades), TIMEOUT)).price == 2
                await find(books, lambda book: book.last_price == 2)

    asyncio.run(follow())


def test_a_call_leaves_a_hung_leader(cluster: DevCluster) -> None:
    nodes = leader_first(cluster)

    async def execute() -> None:
        async with AsyncClient(map(cluster.endpoint, nodes), options=NO_TIMEOUTS) as client:
            await client.execute(MassCancel(account_id=1001))
            with paused(cluster, nodes[0]):
                await asyncio.wait_for(client.execute(MassCancel(account_id=1001)), TIMEOUT)

    asyncio.run(execute())


def test_an_idle_session_renews_its_timer_on_the_new_leader(cluster: DevCluster) -> None:
    nodes = leader_first(cluster)
    with Client(map(cluster.endpoint, nodes), options=NO_TIMEOUTS) as client, client.session() as session:
        timer = CancelSessionAfter(account_id=1001, session_id=7, seconds=3600, while_connected=True)
        position = session.send(timer).result(TIMEOUT).position
        assert position is not None
        with paused(cluster, nodes[0]):
            # Only the session's timer command can add an event.
            wait_until(lambda: cluster.status(nodes[1]).get("sequence", 0) > position.sequence)


def test_a_subscribed_stream_has_the_events_before_its_first_iteration(cluster: DevCluster, client: Client) -> None:
    records = client.watch().subscribe()
    trades = client.watch_trades(market_id=MARKET).subscribe()
    first_sequence = records.next_sequence
    trade(cluster, 1, 3)
    assert next(iter(records)).events[0].sequence == first_sequence
    assert next(iter(trades)).price == 3


def test_a_node_that_responds_keeps_its_session_after_an_election(fake_node: Callable[[], FakeNode]) -> None:
    own = fake_node()
    other = fake_node()
    streams = []

    def count_streams(requests: Iterator[Any]) -> Iterator[Any]:
        streams.append(requests)
        return map(respond, requests)

    own.session = count_streams
    other.session = count_streams
    with Client([own.endpoint, other.endpoint], options=NO_TIMEOUTS) as client, client.session() as session:
        session.send(MassCancel(account_id=1)).result(TIMEOUT)
        wait_until(lambda: own.health_watches and other.health_watches)
        checks = own.health_checks
        other.health_watches[0].put(SERVING)
        wait_until(lambda: own.health_checks > checks)
        session.send(MassCancel(account_id=1)).result(TIMEOUT)
        assert len(streams) == 1


def test_sessions_share_health_watches_that_end_with_the_last_session(fake_node: Callable[[], FakeNode]) -> None:
    own = fake_node()
    other = fake_node()
    with Client([own.endpoint, other.endpoint]) as client:
        with client.session() as first, client.session() as second:
            for session in (first, second):
                session.send(MassCancel(account_id=1)).result(TIMEOUT)
            wait_until(lambda: len(other.health_watches) == 1)
        wait_until(lambda: not own.health_watches and not other.health_watches)


def test_a_client_with_one_endpoint_sends_no_health_checks(fake_node: Callable[[], FakeNode]) -> None:
    node = fake_node()
    with Client(node.endpoint) as client, client.session() as session:
        for _ in range(10):
            session.send(MassCancel(account_id=1)).result(TIMEOUT)
    assert node.health_checks == 0
