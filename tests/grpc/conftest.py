"""Fixtures: a cluster with the demo data, and a mock node that fails."""

from pathlib import Path

import pytest

from cluster import DevCluster
from support import MockNode


def pytest_addoption(parser):
    parser.addoption("--binary", type=Path, help="the counterfoil executable, for the tests that start a cluster")


@pytest.fixture
def cluster(pytestconfig, tmp_path):
    with DevCluster(pytestconfig.getoption("binary"), tmp_path / "cluster") as cluster:
        yield cluster


@pytest.fixture
def mock_node():
    with MockNode() as node:
        yield node
