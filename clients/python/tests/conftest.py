from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from cluster import DevCluster
from fake_node import FakeNode

import counterfoil


@pytest.fixture
def fake_node() -> Iterator[Callable[[], FakeNode]]:
    """Returns a function that starts a fake node with scripted responses."""
    nodes: list[FakeNode] = []

    def start() -> FakeNode:
        nodes.append(FakeNode())
        return nodes[-1]

    yield start
    for node in nodes:
        node.stop()


@pytest.fixture(scope="session")
def binary() -> str:
    """Returns the path of the counterfoil binary."""
    binary = os.environ.get("COUNTERFOIL_BINARY", "")
    if not Path(binary).is_file():
        message = f"COUNTERFOIL_BINARY is {binary!r}: set it to the counterfoil binary, such as target/debug/counterfoil"
        pytest.fail(message, pytrace=False)
    return binary


@pytest.fixture(scope="session")
def cluster(binary: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[DevCluster]:
    """Starts a three-node cluster with the demo data."""
    with DevCluster(binary, tmp_path_factory.mktemp("cluster") / "data") as cluster:
        yield cluster


@pytest.fixture
def client(cluster: DevCluster) -> Iterator[counterfoil.Client]:
    with counterfoil.Client(cluster.endpoints) as client:
        yield client
