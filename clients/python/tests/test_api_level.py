"""The declaration of an API level, its check against the cluster's feature level, and the nodes' warnings."""

from __future__ import annotations

import warnings
from collections.abc import Callable
from typing import Any

import grpc
import pytest
from cluster import DevCluster
from fake_node import FakeNode

from counterfoil import Client, RequestRefused
from counterfoil import messages as m
from counterfoil.v1 import cluster_pb2

ORDER = m.NewOrder(account_id=1, market_id=1)
STATUS = cluster_pb2.GetStatusRequest()


@pytest.fixture
def node(fake_node: Callable[[], FakeNode], monkeypatch: pytest.MonkeyPatch) -> FakeNode:
    """Returns a node of version 0.3.0, which ignores the declaration."""
    monkeypatch.delenv("COUNTERFOIL_API_LEVEL", raising=False)
    return fake_node()


def execute_in_session(client: Client) -> None:
    with client.session() as session:
        session.send(ORDER).result()


@pytest.mark.parametrize(
    ("option", "variable", "sent"), [(None, None, None), (None, "", None), (None, "3", "3"), (4, "3", "4"), (4, "junk", "4")]
)
def test_the_option_precedes_the_environment(
    node: FakeNode, monkeypatch: pytest.MonkeyPatch, option: int | None, variable: str | None, sent: str | None
) -> None:
    if variable is not None:
        monkeypatch.setenv("COUNTERFOIL_API_LEVEL", variable)
    with Client(node.endpoint, api_level=option) as client:
        client.execute(ORDER)
        client.execute(ORDER)
        assert node.status_calls == (0 if sent is None else 1)
        execute_in_session(client)
    assert node.api_levels == [sent] * 3


@pytest.mark.parametrize("level", [0, 2, 6, True, 4.0, "4"])
def test_an_invalid_option_is_refused(level: Any) -> None:
    with pytest.raises(ValueError, match="invalid api_level"):
        Client(api_level=level)


@pytest.mark.parametrize("text", ["0", "2", "6", "4.0", " 4", "newest"])
def test_an_invalid_variable_is_refused(text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COUNTERFOIL_API_LEVEL", text)
    with pytest.raises(ValueError, match="invalid COUNTERFOIL_API_LEVEL"):
        Client()


@pytest.mark.parametrize(
    "request_of",
    [
        lambda client: client.execute(ORDER),
        lambda client: list(client.list_balances(account_id=1)),
        lambda client: next(iter(client.watch(from_sequence=1))),
        execute_in_session,
    ],
)
def test_a_level_above_the_clusters_is_refused(node: FakeNode, request_of: Callable[[Client], object]) -> None:
    with Client(node.endpoint, api_level=5) as client:
        with pytest.raises(RequestRefused, match="API level 5 is declared, but the cluster is at feature level 4") as caught:
            request_of(client)
        assert (caught.value.status, caught.value.reason) == (grpc.StatusCode.FAILED_PRECONDITION, "LEVEL_TOO_LOW")
        assert node.api_levels == []
        assert client.stubs.cluster.GetStatus(STATUS).feature_level == 4


def test_an_upgrade_is_noticed_on_a_node_that_lags(node: FakeNode) -> None:
    node.level_known = 5
    with Client(node.endpoint, api_level=5) as client:
        with pytest.raises(RequestRefused, match="API level 5"):
            client.execute(ORDER)
        node.committed_level = 5
        client.execute(ORDER)
    # The first two requests are the empty batches that wait for a leader.
    assert node.api_levels == [None, None, "5"]


def test_each_warning_is_issued_once(node: FakeNode) -> None:
    with Client(node.endpoint) as client, warnings.catch_warnings(record=True) as issued:
        warnings.simplefilter("always", UserWarning)
        for texts in ([], ["first"], ["first", "second"], ["second"]):
            node.warnings = texts
            client.execute(ORDER)
        node.warnings = ["first", "third"]
        execute_in_session(client)
    assert [str(warning.message) for warning in issued if warning.category is UserWarning] == ["first", "second", "third"]


@pytest.mark.parametrize(("level", "state"), [(3, "FROZEN"), (None, "DEBITS_FROZEN"), (5, "DEBITS_FROZEN")])
def test_a_node_applies_the_declared_level(cluster: DevCluster, level: int | None, state: str) -> None:
    name = f"levels:declared-{level}"
    cluster.ctl("account", "open", name, "--type", "liability")
    cluster.ctl("account", "freeze", name, "--side", "debit")
    with Client(cluster.endpoints, api_level=level) as client:
        account = client.get_account(account_id=name).account
    assert account is not None
    assert account.state is m.AccountState[state]
