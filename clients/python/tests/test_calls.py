"""Retries, failover and errors of unary calls, tested with fake nodes."""

from __future__ import annotations

import itertools
import time
from collections.abc import Callable
from typing import Any

import grpc
import pytest
from fake_node import LEDGER, FakeNode, NodeError, accept
from ports import free_port

from counterfoil import Client, Command, CommandRejected, NoAnswer, Options, RequestRefused, ResultsUndecodable, Tls
from counterfoil.messages import CancelOrder, OrderReference, Rejection, Transfer
from counterfoil.v1 import commands_pb2, types_pb2

Start = Callable[[], FakeNode]
TRANSFER = Transfer(debit_account_id=1, credit_account_id=2, asset_id=1, amount=1)


def test_retries_keep_the_command_id(fake_node: Start) -> None:
    node = fake_node()
    seen: list[bytes] = []

    def lose_two(request: Any) -> list[Any]:
        seen.append(request.SerializeToString())
        if len(seen) < 3:
            raise NodeError(grpc.StatusCode.UNAVAILABLE, "SHUTTING_DOWN")
        return [accept(command) for command in request.commands]

    node.submit = lose_two
    with Client(node.endpoint) as client:
        command = Command(TRANSFER)
        assert client.execute(command).id == command.id
    assert len(seen) == 3
    assert len(set(seen)) == 1


def test_a_failure_of_the_archive_is_retried_on_the_same_node(fake_node: Start) -> None:
    first, second = fake_node(), fake_node()
    attempts: list[Any] = []

    def fail_once(request: Any) -> list[Any]:
        attempts.append(request)
        if len(attempts) == 1:
            raise NodeError(grpc.StatusCode.UNAVAILABLE, "ARCHIVE_UNAVAILABLE")
        return [accept(command) for command in request.commands]

    first.submit = fail_once
    with Client([first.endpoint, second.endpoint]) as client:
        client.execute(TRANSFER)
    assert len(attempts) == 2
    assert second.ledgers == []


def test_the_client_follows_a_leader_hint(fake_node: Start) -> None:
    follower, leader = fake_node(), fake_node()

    def refuse(_: Any) -> list[Any]:
        raise NodeError(grpc.StatusCode.UNAVAILABLE, "NOT_LEADER", leader=f"http://{leader.endpoint}")

    follower.submit = refuse
    with Client(follower.endpoint) as client:
        client.execute(TRANSFER)
        assert client._core.nodes.current().endpoint == leader.endpoint
    assert leader.ledgers == [""], "an error response does not carry the ledger id"


def test_requests_carry_the_ledger_id_once_it_is_known(fake_node: Start) -> None:
    node = fake_node()
    with Client(node.endpoint) as client:
        client.execute(TRANSFER)
        client.execute(TRANSFER)
    assert node.ledgers == ["", LEDGER]


def test_every_request_carries_a_pinned_cluster_id(fake_node: Start) -> None:
    node = fake_node()
    with Client(node.endpoint, cluster_id="7" * 32) as client:
        client.execute(TRANSFER)
        client.execute(TRANSFER)
    assert node.clusters == ["7" * 32] * 2
    with pytest.raises(ValueError, match="cluster_id"):
        Client(node.endpoint, cluster_id="production")


def test_a_node_of_another_cluster_is_skipped(fake_node: Start) -> None:
    foreign, right = fake_node(), fake_node()

    def refuse(_: Any) -> list[Any]:
        raise NodeError(grpc.StatusCode.FAILED_PRECONDITION, "WRONG_CLUSTER")

    foreign.submit = refuse
    with Client([foreign.endpoint, right.endpoint], cluster_id="7" * 32) as client:
        client.execute(TRANSFER)
    assert right.clusters == ["7" * 32]


def test_a_request_to_an_unresponsive_node_is_hedged(fake_node: Start) -> None:
    silent, other = fake_node(), fake_node()
    silent.submit = lambda _: [silent.is_over.wait()]
    with Client([silent.endpoint, other.endpoint], options=Options(attempt=0.2)) as client:
        began = time.monotonic()
        client.execute(TRANSFER)
        assert 0.2 <= time.monotonic() - began < 2


def test_an_invalid_request_is_not_retried(fake_node: Start) -> None:
    node = fake_node()
    count = itertools.count()

    def refuse(_: Any) -> list[Any]:
        next(count)
        raise NodeError(grpc.StatusCode.INVALID_ARGUMENT, "OUT_OF_RANGE", "is zero", field="commands[0].transfer.amount")

    node.submit = refuse
    with Client(node.endpoint) as client, pytest.raises(RequestRefused) as refused:
        client.execute(TRANSFER)
    assert (refused.value.reason, refused.value.field) == ("OUT_OF_RANGE", "commands[0].transfer.amount")
    assert str(refused.value) == "commands[0].transfer.amount: is zero [OUT_OF_RANGE]"
    assert refused.value.status is grpc.StatusCode.INVALID_ARGUMENT
    assert next(count) == 1


def test_execute_raises_rejections_and_submit_returns_them(fake_node: Start) -> None:
    node = fake_node()
    refused = commands_pb2.CommandResult(rejection=types_pb2.REJECTION_INSUFFICIENT_AVAILABLE)
    node.submit = lambda request: [refused for _ in request.commands]
    with Client(node.endpoint) as client:
        with pytest.raises(CommandRejected, match="INSUFFICIENT_AVAILABLE") as rejected:
            client.execute(TRANSFER)
        assert rejected.value.rejection is Rejection.INSUFFICIENT_AVAILABLE
        results = client.submit([TRANSFER, TRANSFER])
        assert [result.rejection for result in results] == [Rejection.INSUFFICIENT_AVAILABLE] * 2


def test_a_timeout_reports_the_last_error_and_the_commands(fake_node: Start) -> None:
    node = fake_node()

    def refuse(_: Any) -> list[Any]:
        raise NodeError(grpc.StatusCode.UNAVAILABLE, "NO_MAJORITY", "no majority can be reached")

    node.submit = refuse
    with Client(node.endpoint, options=Options(deadline=0.5)) as client, pytest.raises(NoAnswer) as missing:
        client.execute(command := Command(TRANSFER))
    assert list(missing.value.commands) == [command]
    assert "no majority can be reached [NO_MAJORITY]" in str(missing.value)


def test_a_failed_lookup_before_sending_reports_the_commands() -> None:
    command = Command(TRANSFER)
    with Client(f"127.0.0.1:{free_port()}", options=Options(deadline=0.2)) as client:
        with pytest.raises(NoAnswer) as missing:
            client.submit([command])
        assert list(missing.value.commands) == [command]
        with client.session() as session, pytest.raises(NoAnswer) as missing:
            session.send(command)
        assert list(missing.value.commands) == [command]


def test_a_failed_lookup_after_execution_is_not_a_refusal(fake_node: Start) -> None:
    node = fake_node()
    # Decoding this result requires GetOrder, which the fake node refuses.
    result = commands_pb2.CommandResult(order=commands_pb2.OrderResult(order_id=5, cancelled=1))
    node.submit = lambda _: [result]
    node.session = lambda requests: (
        commands_pb2.SessionResponse(request_number=request.request_number, results=[result]) for request in requests
    )
    command = Command(CancelOrder(account_id=1, order=OrderReference(order_id=5)))
    with Client(node.endpoint) as client, client.session() as session:
        for send in (client.execute, lambda command: session.send(command).result()):
            with pytest.raises(ResultsUndecodable) as error:
                send(command)
            assert (list(error.value.commands), error.value.results) == ([command], [result])


@pytest.mark.parametrize("bad", ["", "localhost", "a:0", "a:70000", "a:1/x", "a b:1", "127.0.0.1:7401,"])
def test_an_endpoint_has_a_host_and_a_port(bad: str) -> None:
    with pytest.raises(ValueError, match="endpoint"):
        Client(bad)


def test_a_missing_certificate_raises_immediately() -> None:
    with pytest.raises(FileNotFoundError, match=r"no-such\.pem"):
        Client(tls=Tls(ca="no-such.pem", certificate="no-such.pem", key="no-such.pem"))


def test_a_report_moves_on_from_a_hung_node(fake_node: Start) -> None:
    hung = fake_node()

    def hang() -> bytes:
        hung.is_over.wait()
        return b""

    hung.list_positions = hang
    with Client([hung.endpoint, fake_node().endpoint], options=Options(deadline=5, attempt=0.2)) as client:
        assert list(client.list_positions(account_id=1)) == []
