"""Builds the Go example with Debian's packages and the guide's protoc command, and runs it."""

import os
import re
import subprocess

import pytest

from support import GUIDE, ROOT, SERVICE_CONFIG


@pytest.fixture(scope="module")
def place_order(tmp_path_factory):
    workspace = tmp_path_factory.mktemp("go")
    module, program = workspace / "src/example", workspace / "place_order"
    module.mkdir(parents=True)
    (generate,) = re.findall(r"^protoc .*--go_out.*", GUIDE.read_text(), re.MULTILINE)
    subprocess.run(["bash", "-c", generate.replace("OUT", str(module))], cwd=ROOT, check=True)
    environment = {**os.environ, "GO111MODULE": "off", "GOPATH": f"{workspace}:/usr/share/gocode", "GRPC_GO_RETRY": "on"}
    subprocess.run(["go", "build", "-o", program, ROOT / "docs/clients/place_order.go"], env=environment, check=True)
    return lambda *endpoints: subprocess.check_output([program, SERVICE_CONFIG, *endpoints], env=environment, text=True)


def test_the_example_retries_with_the_same_id(place_order, mock_node):
    assert place_order(mock_node.endpoint).startswith("accepted:")
    first, second = mock_node.requests
    assert first == second


def test_the_example_places_orders_before_and_after_a_leader_kill(place_order, cluster):
    leader = cluster.leader()
    endpoints = [cluster.endpoint(node) for node in sorted(cluster.members, key=lambda node: node != leader)]
    assert "ORDER_STATUS_NEW" in place_order(*endpoints)
    cluster.kill(leader)
    assert "ORDER_STATUS_NEW" in place_order(*endpoints)
    assert len(cluster.call(1, "QueryService/ListOrders", {"accountId": 1001})["orders"]) == 2
