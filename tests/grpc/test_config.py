"""The service config agrees with the .proto files and the retry table, and gRPC applies it. No test starts a cluster."""

import json
import re

import grpc
import pytest
from place_order import connect

from support import ACCEPTED, ROOT, SERVICE_CONFIG

options = grpc.protos("counterfoil/v1/options.proto")
FILES = [grpc.protos(f"counterfoil/v1/{path.name}").DESCRIPTOR for path in (ROOT / "proto/counterfoil/v1").glob("*.proto")]
METHODS = [method for file in FILES for service in file.services_by_name.values() for method in service.methods]
ENTRIES = json.loads(SERVICE_CONFIG.read_text())["methodConfig"]
ENTRY_BY_NAME = {(name["service"], name.get("method")): entry for entry in ENTRIES for name in entry["name"]}


def entry_for(method):
    """Returns the entry that gRPC uses: the method's own, or else its service's."""
    service = method.containing_service.full_name
    return ENTRY_BY_NAME.get((service, method.name), ENTRY_BY_NAME.get((service, None), {}))


def has_idempotency_key(request):
    return any(
        field.GetOptions().Extensions[options.creates] == options.COMMAND
        or (field.message_type and field.message_type.full_name == "counterfoil.v1.Command")
        for field in request.fields
    )


def is_safe_to_retry(method):
    # gRPC can replay only the start of a request stream, so the client must reopen such a stream itself.
    if method.client_streaming:
        return False
    return method.GetOptions().Extensions[options.effect] == options.READS or has_idempotency_key(method.input_type)


def test_every_method_has_an_entry():
    assert [method.full_name for method in METHODS if not entry_for(method)] == []


def test_every_name_exists():
    names = {(method.containing_service.full_name, name) for method in METHODS for name in (method.name, None)}
    assert ENTRY_BY_NAME.keys() - names == set()


def test_exactly_the_safe_methods_are_retried():
    retried = {method.full_name for method in METHODS if entry_for(method).keys() & {"retryPolicy", "hedgingPolicy"}}
    assert retried == {method.full_name for method in METHODS if is_safe_to_retry(method)}


def test_retried_methods_wait_for_a_node_and_only_streams_have_no_deadline():
    for method in filter(is_safe_to_retry, METHODS):
        entry = entry_for(method)
        assert entry.get("waitForReady"), method.full_name
        assert ("timeout" in entry) != method.server_streaming, method.full_name


def test_the_retried_statuses_are_those_of_the_retry_table():
    table = (ROOT / "docs/guides/clients.md").read_text().split("| Status | Reason | Retry |")[1].split("\n\n")[0]
    statuses = set(re.findall(r"`(\w+)`", " ".join(re.findall(r"^\|(.*?)\|", table, re.MULTILINE))))
    for entry in ENTRIES:
        if "retryPolicy" in entry:
            # Only sessions fail with ABORTED.
            assert set(entry["retryPolicy"]["retryableStatusCodes"]) == statuses - {"ABORTED"}


def call(node, method, request=b""):
    with connect([node.endpoint]) as channel:
        return channel.unary_unary(f"/counterfoil.v1.{method}")(request)


def test_grpc_retries_a_request_of_the_largest_size(mock_node):
    mock_node.error = grpc.StatusCode.UNKNOWN
    assert call(mock_node, "CommandService/Submit", bytes(4 << 20)) == ACCEPTED
    assert len(mock_node.requests) == 2


def test_grpc_does_not_retry_a_membership_change(mock_node):
    with pytest.raises(grpc.RpcError, match="the first attempt fails"):
        call(mock_node, "ClusterService/AddMember")
    assert len(mock_node.requests) == 1
