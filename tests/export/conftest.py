"""Fixtures: one cluster and one PostgreSQL server for all tests, and exporters and a receiver for each test."""

import os
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from cluster import Cluster
from postgres import PASSWORD, Postgres, program_directory
from receiver import Receiver
from sample import backup_settings
from support import Exporter
from workload import prepare


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--binary", type=Path, required=True, help="the counterfoil executable")
    parser.addoption("--rounds", type=int, default=3, help="how often the crash test kills each process")
    parser.addoption("--seed", type=int, default=1, help="the seed of the crash test's load and order of kills")
    parser.addoption("--weed", type=Path, help="SeaweedFS's executable, which enables the slow test_seaweedfs.py")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    return True if collection_path.name == "test_seaweedfs.py" and not config.getoption("weed") else None


@pytest.fixture(scope="session")
def certificates(pytestconfig: pytest.Config, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a directory with node.pem, which node-ca.pem issued for 127.0.0.1, and the unrelated client-ca.pem."""
    directory = tmp_path_factory.mktemp("certificates")
    for words in (["node", "node", "--host", "127.0.0.1"], ["client", "exporter"]):
        subprocess.run([pytestconfig.getoption("binary"), "certs", *words, "--dir", directory], check=True, capture_output=True)
    return directory


@pytest.fixture(scope="session")
def cluster(pytestconfig: pytest.Config, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    directory = tmp_path_factory.mktemp("cluster")
    with Cluster(pytestconfig.getoption("binary"), directory, settings=backup_settings(directory)) as cluster:
        cluster.leader()
        prepare(cluster)
        yield cluster


@pytest.fixture(scope="session")
def postgres(certificates: Path) -> Iterator[Postgres]:
    if not (programs := program_directory()):
        pytest.fail("this test requires PostgreSQL, which is not installed")
    server = Postgres(programs)
    try:
        # The tests crash the server but not the operating system, which therefore keeps unsynced writes.
        server.settings["fsync"] = "off"
        server.enable_tls(certificates / "node.pem", certificates / "node-key.pem")
        server.create()
        yield server
    finally:
        server.remove()


@pytest.fixture
def schema() -> str:
    """Returns the name of a schema that does not exist."""
    return f"export_{os.urandom(4).hex()}"


@pytest.fixture
def receiver(tmp_path: Path) -> Iterator[Receiver]:
    receiver = Receiver(tmp_path)
    receiver.start()
    yield receiver
    receiver.crash()
    assert not receiver.failures


@pytest.fixture
def export(cluster: Cluster, tmp_path: Path) -> Iterator[Callable[..., Exporter]]:
    """Returns a function that creates an exporter from the arguments of `counterfoil export`."""
    exporters: list[Exporter] = []

    def create(*arguments: str | Path, password: str | None = PASSWORD) -> Exporter:
        environment = {"COUNTERFOIL_ENDPOINT": cluster.endpoints} | ({"PGPASSWORD": password} if password else {})
        exporters.append(Exporter([cluster.binary, "export", *arguments], tmp_path / f"{len(exporters)}.log", environment))
        return exporters[-1]

    yield create
    for exporter in exporters:
        exporter.kill()
    assert not any(secret in exporter.log() for exporter in exporters for secret in ("horse", "confidential", "whsec_"))
