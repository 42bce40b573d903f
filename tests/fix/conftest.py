"""Fixtures: one cluster for all tests, and gateways and a QuickFIX engine for each test."""

import uuid
from contextlib import ExitStack
from pathlib import Path

import pytest

from cluster import NODES, Cluster
from engine import Engine
from gateway import Gateway
from ports import free_port
from venue import ISSUER, Market


def pytest_addoption(parser):
    parser.addoption("--binary", type=Path, required=True, help="the counterfoil executable")
    parser.addoption("--initiator", type=Path, required=True, help="the executable built from initiator.cpp")
    parser.addoption("--standard", type=Path, required=True, help="the standard dictionary, FIX44.xml")
    parser.addoption("--seconds", type=int, default=0, help="the minimum duration of the crash test")
    parser.addoption("--seed", type=int, default=1, help="the seed of the random orders")
    parser.addoption("--lobster", type=Path, help="a LOBSTER zip archive to replay instead of a short synthetic day")


@pytest.fixture(scope="session")
def cluster(pytestconfig, tmp_path_factory):
    with Cluster(pytestconfig.getoption("binary"), tmp_path_factory.mktemp("cluster")) as cluster:
        cluster.leader()
        cluster.submit(1, {"createAccount": {"accountId": ISSUER, "issuer": True}})
        yield cluster


@pytest.fixture
def market(cluster):
    return Market(cluster)


@pytest.fixture
def processes():
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def start_gateway(cluster, tmp_path, processes):
    known = set()

    def start(sessions, store="store"):
        # The cluster still holds the sessions of earlier tests. It rejects the command for any other session.
        for name in sessions.keys() - known:
            forget = {"key": str(uuid.uuid4()), "updateGatewaySession": {"name": f"fix:{name}", "action": "FORGET"}}
            cluster.call(1, "CommandService/Submit", {"commands": [forget]})
        known.update(sessions)
        # With the leader first, killing the leader also breaks the gateway's streams.
        leader = cluster.leader()
        endpoints = [f"127.0.0.1:{cluster.port + (leader - 1 + offset) % NODES}" for offset in range(NODES)]
        return processes.enter_context(Gateway(cluster.binary, tmp_path, free_port(), endpoints, sessions, store=store))

    return start


@pytest.fixture
def start_engine(pytestconfig, tmp_path, processes):
    def start(gateways, **options):
        ports = {name: [gateway.port for gateway in choices] for name, choices in gateways.items()}
        engine = processes.enter_context(Engine(pytestconfig.getoption("initiator"), tmp_path, ports, **options))
        engine.wait_for_logons()
        return engine

    return start
