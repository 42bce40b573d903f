"""A request with a field that the cluster would ignore is refused before it is sent."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import grpc
import pytest
from fake_node import FakeNode, NodeError, accept, respond

from counterfoil import Client, Command, RequestRefused, background, streams
from counterfoil import messages as m
from counterfoil.v1 import commands_pb2, queries_pb2

PLAIN = m.NewOrder(account_id=1, market_id=1)
TRAILING = replace(PLAIN, trail_rate=20_000)


@pytest.fixture
def node(fake_node: Callable[[], FakeNode]) -> FakeNode:
    """Returns a node of the first release, which reports no levels."""
    node = fake_node()
    node.level = 0
    node.level_known = 0
    return node


@pytest.fixture
def received(node: FakeNode) -> list[bytes]:
    """Returns the ids of the commands that reach the node."""
    ids: list[bytes] = []

    def submit(request: Any) -> list[Any]:
        ids.extend(command.id for command in request.commands)
        return [accept(command) for command in request.commands]

    def session(requests: Iterator[Any]) -> Iterator[Any]:
        for request in requests:
            submit(request)
            yield respond(request)

    node.submit = submit
    node.session = session
    return ids


def refused_field(call: Callable[[], object]) -> str:
    with pytest.raises(RequestRefused) as caught:
        call()
    assert (caught.value.status, caught.value.reason) == (grpc.StatusCode.FAILED_PRECONDITION, "LEVEL_TOO_LOW")
    return caught.value.field


@pytest.mark.parametrize(
    ("body", "field"),
    [
        (TRAILING, "new_order.trail_rate"),
        (replace(PLAIN, time_in_force=m.TimeInForce.DAY), "new_order.time_in_force"),
        (m.BuyPurchase(order=TRAILING), "buy_purchase.order.trail_rate"),
        (m.SetAccess(), "set_access"),
    ],
)
def test_a_newer_command_is_not_sent(node: FakeNode, received: list[bytes], body: m.CommandBody, field: str) -> None:
    with Client(node.endpoint) as client:
        assert refused_field(lambda: client.submit([PLAIN, body])) == f"commands[1].{field}"
        request = commands_pb2.ExecuteRequest(command=client._core.codec.encode_command(Command(body)))
        assert refused_field(lambda: client.stubs.command.Execute(request)) == f"command.{field}"
    assert received == []


def test_the_level_is_fetched_only_when_a_request_requires_more(node: FakeNode) -> None:
    with Client(node.endpoint) as client:
        client.execute(PLAIN)
        assert node.status_calls == 0
        node.level_known = 3
        assert refused_field(lambda: client.execute(TRAILING))
        # The cluster has been upgraded, but this node has not applied that entry yet.
        node.committed_level = 3
        client.execute(TRAILING)
        node.status_calls = 0
        client.execute(TRAILING)
        assert node.status_calls == 0


def test_a_session_fails_only_the_newer_commands(node: FakeNode, received: list[bytes]) -> None:
    commands = [Command(TRAILING if index % 20 == 19 else PLAIN) for index in range(60)]
    with Client(node.endpoint) as client:
        with client.session() as session:
            futures = [session.send(command) for command in commands]
        assert {refused_field(future.result) for future in futures[19::20]} == {"commands[0].new_order.trail_rate"}
        assert received == [command.id for command in commands if command.body is PLAIN]
        with client.session() as session:
            assert refused_field(session.send(TRAILING).result)
            node.level = 3
            assert session.send(TRAILING).result().id == received[-1]


def test_a_read_depends_on_the_node_that_receives_it(node: FakeNode, fake_node: Callable[[], FakeNode]) -> None:
    upgraded = fake_node()
    upgraded.level = 1
    with Client([upgraded.endpoint, node.endpoint]) as client:
        assert list(client.list_balances(account_id=1, at_time=1)) == []
        upgraded.stop()
        assert refused_field(lambda: list(client.list_balances(account_id=1, at_time=1))) == "at_time"
        assert list(client.list_balances(account_id=1)) == []


def test_a_stream_with_a_newer_field_is_not_opened(node: FakeNode) -> None:
    # No stream's request has gained a field, so another request stands in.
    request = queries_pb2.ListBalancesRequest(at_time=1)
    with Client(node.endpoint) as client:
        stream = streams.responses(client._core, client.stubs.event.Watch, lambda: request)
        assert refused_field(lambda: next(background.iterate(stream))) == "at_time"


def test_a_command_waits_until_a_new_cluster_has_its_level(node: FakeNode) -> None:
    def start(_: Any) -> list[Any]:
        node.level = 4
        node.submit = lambda request: [accept(command) for command in request.commands]
        raise NodeError(grpc.StatusCode.UNAVAILABLE, "NO_LEADER")

    node.level_known = 4
    node.submit = start
    command = Command(TRAILING)
    with Client(node.endpoint) as client:
        assert client.execute(command).id == command.id
