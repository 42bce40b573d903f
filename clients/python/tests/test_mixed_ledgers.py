"""A client writes nothing while its endpoints serve different ledgers."""

from __future__ import annotations

import socket
from collections.abc import Callable

import pytest
from fake_node import FakeNode

from counterfoil import Client, Options, RequestRefused
from counterfoil.messages import Transfer

Start = Callable[[], FakeNode]
TRANSFER = Transfer(debit_account_id=1, credit_account_id=2, asset_id=1, amount=1)


def test_nothing_is_written_until_the_endpoints_agree(fake_node: Start) -> None:
    one, other = fake_node(), fake_node()
    one.health_ledger, other.health_ledger = "aaaa", "bbbb"
    with Client([one.endpoint, other.endpoint]) as client:
        with pytest.raises(RequestRefused) as refused:
            client.execute(TRANSFER)
        assert refused.value.reason == "MIXED_LEDGERS"
        assert f"{one.endpoint} serves ledger aaaa" in str(refused.value)
        assert f"{other.endpoint} serves ledger bbbb" in str(refused.value)
        with pytest.raises(RequestRefused, match="MIXED_LEDGERS"), client.session() as session:
            session.send(TRANSFER).result()
        assert one.api_levels == other.api_levels == []

        other.health_ledger = "aaaa"
        client.execute(TRANSFER)
        other.health_ledger = "bbbb"
        client.execute(TRANSFER)
    assert one.ledgers + other.ledgers == ["aaaa", "aaaa"], "the agreed id is pinned, and not compared again"


def test_a_distant_endpoint_is_compared_too(fake_node: Start) -> None:
    near, distant = fake_node(), fake_node()
    near.health_ledger, distant.health_ledger, distant.health_delay = "aaaa", "bbbb", 0.3
    with Client([near.endpoint, distant.endpoint]) as client, pytest.raises(RequestRefused, match="MIXED_LEDGERS"):
        client.execute(TRANSFER)


@pytest.mark.parametrize("deadline", [20, 0.98])
def test_a_silent_endpoint_does_not_use_up_the_deadline(fake_node: Start, deadline: float) -> None:
    node = fake_node()
    with socket.create_server(("127.0.0.1", 0)) as silent:
        endpoints = [node.endpoint, f"127.0.0.1:{silent.getsockname()[1]}"]
        with Client(endpoints, options=Options(deadline=deadline, attempt=60, connect_timeout=60)) as client:
            client.execute(TRANSFER)
    assert len(node.ledgers) == 1
