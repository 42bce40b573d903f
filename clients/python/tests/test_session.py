"""Ordering, retries and exactly-once delivery in sessions, tested mostly with fake nodes."""

from __future__ import annotations

import asyncio
import itertools
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from queue import Queue
from typing import Any

import grpc
import pytest
from cluster import DevCluster
from fake_node import FakeNode, respond, session_error

from counterfoil import AsyncClient, Client, Command, NoAnswer, Options, RequestRefused
from counterfoil.messages import CancelAllAfter, CancelSessionAfter, Leg, Rejection, Transaction, Transfer

Start = Callable[[], FakeNode]


def transfers(count: int) -> list[Command]:
    return [Command(Transfer(debit_account_id=1, credit_account_id=2, asset_id=1, amount=1)) for _ in range(count)]


def test_results_match_their_commands(fake_node: Start) -> None:
    with Client(fake_node().endpoint) as client, client.session() as session:
        commands = transfers(100)
        results = [session.send(command) for command in commands]
        batch = session.send_batch(more := transfers(3))
        assert [result.result(5).id for result in results] == [command.id for command in commands]
        assert [result.id for result in batch.result(5)] == [command.id for command in more]


def test_in_flight_requests_are_retried_in_order(fake_node: Start) -> None:
    node = fake_node()
    streams: list[list[bytes]] = []

    def close_early(requests: Iterator[Any]) -> Iterator[Any]:
        """On each of the first three streams, executes one request and fails the next with a retryable error."""
        streams.append([])
        for index, request in enumerate(requests):
            if index == 1 and len(streams) < 4:
                yield session_error(request, grpc.StatusCode.ABORTED, "SESSION_CLOSED")
                return
            streams[-1] += [command.id for command in request.commands]
            yield respond(request)

    node.session = close_early
    with Client(node.endpoint) as client, client.session() as session:
        commands = transfers(100)
        results = []
        for command in commands:
            results.append(session.send(command))
            time.sleep(0.001)
        assert [result.result(5).id for result in results] == [command.id for command in commands]
    assert len(streams) == 4
    assert list(itertools.chain.from_iterable(streams)) == [command.id for command in commands]


def test_cancel_on_disconnect_is_renewed_on_the_next_stream(fake_node: Start) -> None:
    node = fake_node()
    streams: list[list[Any]] = []
    is_renewed = threading.Event()

    def close_the_first(requests: Iterator[Any]) -> Iterator[Any]:
        streams.append([])
        for request in requests:
            streams[-1] += request.commands
            yield respond(request)
            if len(streams) == 1:
                return
            is_renewed.set()

    node.session = close_the_first
    calls = [CancelAllAfter(account_id=account_id, seconds=9, while_connected=True) for account_id in (1, 2)]
    with Client(node.endpoint) as client, client.session() as session:
        session.send_batch([*calls, CancelAllAfter(account_id=2)]).result(5)
        assert is_renewed.wait(30), "the timer is renewed even if there is nothing else to send"
        (command,) = transfers(1)
        assert session.send(command).result(5).id == command.id
    again, _ = streams[1]
    assert again.cancel_all_after == streams[0][0].cancel_all_after
    assert again.id != streams[0][0].id, "a duplicate command would not restart the timer"


def test_each_session_timer_is_renewed_separately(fake_node: Start) -> None:
    node = fake_node()
    renewals: Queue[Any] = Queue()

    def record(requests: Iterator[Any]) -> Iterator[Any]:
        for request in requests:
            renewals.put(request)
            yield respond(request)

    def close_after_one(requests: Iterator[Any]) -> Iterator[Any]:
        node.session = record
        yield respond(next(requests))

    node.session = close_after_one
    calls = [CancelSessionAfter(account_id=1, session_id=number, seconds=9, while_connected=True) for number in (0, 7, 8)]
    with Client(node.endpoint) as client, client.session() as session:
        session.send_batch([*calls, CancelSessionAfter(account_id=1, session_id=8), CancelAllAfter(account_id=1, seconds=60)])
        renewed = [command.cancel_session_after for command in renewals.get(timeout=30).commands]
    assert [(call.session_id, call.seconds, call.while_connected) for call in renewed] == [(0, 9, True), (7, 9, True)]


def test_a_session_ends_if_its_lease_cannot_be_resumed(fake_node: Start) -> None:
    node = fake_node()
    renewals = []

    def reject(requests: Iterator[Any]) -> Iterator[Any]:
        renewals.append(next(requests))
        response = respond(renewals[0])
        response.results[0].rejection = Rejection.LEASE_ENDED.value
        yield response

    def close_after_one(requests: Iterator[Any]) -> Iterator[Any]:
        node.session = reject
        yield respond(next(requests))

    node.session = close_after_one
    with Client(node.endpoint) as client, client.session() as session:
        session.send(CancelSessionAfter(account_id=1, seconds=9, while_connected=True, lease_id=7)).result(5)
        with pytest.raises(RequestRefused, match="LEASE_ENDED"):
            session.send(transfers(1)[0]).result(30)
    assert renewals[0].commands[0].cancel_session_after.renew_only


def test_an_invalid_request_does_not_fail_others(fake_node: Start) -> None:
    node = fake_node()

    def refuse_second(requests: Iterator[Any]) -> Iterator[Any]:
        for request in requests:
            if request.request_number == 2:
                yield session_error(request, grpc.StatusCode.INVALID_ARGUMENT, "OUT_OF_RANGE")
            else:
                yield respond(request)

    node.session = refuse_second
    with Client(node.endpoint) as client, client.session() as session:
        first, second, third = [session.send(command) for command in transfers(3)]
        assert first.result(5)
        assert third.result(5)
        with pytest.raises(RequestRefused, match="OUT_OF_RANGE"):
            second.result(5)


def test_an_invalid_command_does_not_fail_those_coalesced_with_it(fake_node: Start) -> None:
    node = fake_node()
    commands = transfers(200)
    wrong = commands[150].id
    executed: list[bytes] = []
    sizes = []

    def refuse_one(requests: Iterator[Any]) -> Iterator[Any]:
        for request in requests:
            sizes.append(len(request.commands))
            if any(command.id == wrong for command in request.commands):
                yield session_error(request, grpc.StatusCode.INVALID_ARGUMENT, "OUT_OF_RANGE")
            else:
                executed.extend(command.id for command in request.commands)
                yield respond(request)

    node.session = refuse_one
    with Client(node.endpoint) as client, client.session() as session:
        results = [session.send(command) for command in commands]
        with pytest.raises(RequestRefused, match="OUT_OF_RANGE"):
            results.pop(150).result(5)
        assert all(result.result(5) for result in results)
    assert max(sizes) > 8, "the commands were coalesced"
    assert executed == [command.id for command in commands if command.id != wrong]


def test_an_unterminated_chain_is_not_coalesced(fake_node: Start) -> None:
    node = fake_node()
    open_ends: list[bool] = []

    def record(requests: Iterator[Any]) -> Iterator[Any]:
        for request in requests:
            open_ends.append(request.commands[-1].linked)
            yield respond(request)

    node.session = record
    with Client(node.endpoint) as client, client.session() as session:
        for command in transfers(50):
            session.send(Command(command.body, linked=True))
    assert open_ends == [True] * 50


def test_a_stalled_session_fails_over(fake_node: Start) -> None:
    silent, other = fake_node(), fake_node()

    def wait(_: Iterator[Any]) -> Iterator[Any]:
        silent.is_over.wait()
        yield from ()

    silent.session = wait
    with Client([silent.endpoint, other.endpoint], options=Options(stall=0.3)) as client, client.session() as session:
        (command,) = transfers(1)
        assert session.send(command).result(5).id == command.id


def test_a_session_connects_to_the_leader(fake_node: Start) -> None:
    follower, leader = fake_node(), fake_node()
    follower.leader = leader.leader = leader.endpoint
    follower.session = lambda _: iter(())
    with Client(follower.endpoint) as client, client.session() as session:
        assert session.send(*transfers(1)).result(5)


def test_a_session_timeout_returns_the_commands(fake_node: Start) -> None:
    node = fake_node()
    node.stop()
    options = Options(session_deadline=0.5, stall=0.2)
    with Client(node.endpoint, options=options) as client:
        client._core.facts.learn("scale", 1, 2)
        with client.session() as session:
            commands = transfers(2)
            results = [session.send(command) for command in commands]
            for command, result in zip(commands, results, strict=True):
                with pytest.raises(NoAnswer) as missing:
                    result.result(5)
                assert list(missing.value.commands) == [command]
            with pytest.raises(NoAnswer):
                session.send(commands[0]).result(5)


def test_sending_waits_while_the_session_is_full(fake_node: Start) -> None:
    node = fake_node()

    def respond_late(requests: Iterator[Any]) -> Iterator[Any]:
        for request in requests:
            if request.request_number == 1:
                node.is_over.wait(0.3)
            yield respond(request)

    async def send() -> None:
        node.session = respond_late
        async with AsyncClient(node.endpoint, options=Options(in_flight=2)) as client, client.session() as session:
            first, _, third = [await session.send(command) for command in transfers(3)]
            assert first.done()
            await third

    asyncio.run(send())


def test_an_exception_closes_the_session_without_waiting(fake_node: Start) -> None:
    node = fake_node()

    def wait(_: Iterator[Any]) -> Iterator[Any]:
        node.is_over.wait()
        yield from ()

    node.session = wait
    with Client(node.endpoint) as client:
        with suppress(KeyError), client.session() as session:
            result = session.send(*transfers(1))
            raise KeyError
        with pytest.raises(NoAnswer, match="closed"):
            result.result(0)


def test_only_an_oversized_command_fails_in_a_large_backlog(cluster: DevCluster) -> None:
    legs = [Leg(debit_account_id=990_001, credit_account_id=990_002, asset_id=1, amount=1)]
    commands = [Transaction(legs=legs, metadata={f"k{key}": "x" * 500 for key in range(60)})] * 200
    commands[180] = Transaction(legs=legs, memo="x" * (5 << 20))
    commands[20] = Transaction(legs=[Leg()] * 100_000)

    async def send_all() -> list[Any]:
        async with AsyncClient(cluster.endpoints) as client, client.session() as session:
            futures = [await session.send(command) for command in commands]
            return list(await asyncio.gather(*futures, return_exceptions=True))

    results = asyncio.run(send_all())
    assert [index for index, result in enumerate(results) if isinstance(result, Exception)] == [20, 180]
    assert results[180].refusal.reason == "MESSAGE_TOO_LARGE"
