"""The declaration of an API level."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import grpc
import pytest
from cluster import Cluster
from fake_node import FakeNode

from counterfoil import Client, RequestRefused
from counterfoil import messages as m

ORDER = m.NewOrder(account_id=1, market_id=1)
VARIABLE = "COUNTERFOIL_API_LEVEL"


def execute_in_session(client: Client) -> None:
    with client.session() as session:
        session.send(ORDER).result()


@pytest.mark.parametrize(("option", "variable", "sent"), [(None, "", "5"), (None, "6", "6"), (5, "6", "5"), (6, "junk", "6")])
def test_the_client_always_declares_a_level_and_fine_prices(
    fake_node: Callable[[], FakeNode], monkeypatch: pytest.MonkeyPatch, option: int | None, variable: str, sent: str
) -> None:
    monkeypatch.setenv(VARIABLE, variable)
    node = fake_node()
    with Client(node.endpoint, api_level=option) as client:
        client.execute(ORDER)
        execute_in_session(client)
    assert (node.api_levels, node.fine_prices) == ([sent] * 2, ["1"] * 2)


@pytest.mark.parametrize("level", [3, 4])
def test_an_old_level_is_refused_with_the_upgrade_step(level: int, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ValueError, match=r"invalid api_level .*Before you upgrade to 0\.5\.0"):
        Client(api_level=level)
    monkeypatch.setenv(VARIABLE, str(level))
    with pytest.raises(ValueError, match=rf"invalid {VARIABLE} .*Before you upgrade to 0\.5\.0"):
        Client()


@pytest.mark.parametrize("level", [0, 7, True, 5.0, "5"])
def test_an_invalid_option_is_refused(level: Any) -> None:
    with pytest.raises(ValueError, match="invalid api_level"):
        Client(api_level=level)


@pytest.mark.parametrize("text", ["0", "7", "5.0", " 5", "newest"])
def test_an_invalid_variable_is_refused(text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(VARIABLE, text)
    with pytest.raises(ValueError, match=f"invalid {VARIABLE}"):
        Client()


def test_a_held_cluster_refuses_a_program_that_needs_a_higher_level(binary: str, tmp_path: Path) -> None:
    requests: list[Callable[[Client], object]] = [
        lambda client: client.execute(ORDER),
        lambda client: list(client.list_assets()),
        lambda client: next(iter(client.watch(from_sequence=1))),
        execute_in_session,
    ]
    with Cluster(binary, tmp_path, size=1, settings=["cluster.hold_level=5"]) as cluster:
        # The launcher has formed the cluster without the settings.
        cluster.kill()
        shutil.rmtree(tmp_path / "node-1")
        cluster.start()
        with Client(cluster.endpoints) as client:
            client.execute(m.CreateAccount(account_id=1))
        with Client(cluster.endpoints, api_level=6) as client:
            assert client.get_status().feature_level == 5
            for request in requests:
                with pytest.raises(RequestRefused) as caught:
                    request(client)
                assert (caught.value.status, caught.value.reason) == (grpc.StatusCode.FAILED_PRECONDITION, "LEVEL_TOO_LOW")
