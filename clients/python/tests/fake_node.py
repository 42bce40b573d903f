"""A fake node with scripted responses."""

from __future__ import annotations

import queue
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
from google.protobuf.wrappers_pb2 import Int32Value
from ports import free_port

from counterfoil.error_details_pb2 import BadRequest, ErrorInfo, Status
from counterfoil.v1 import cluster_pb2, cluster_pb2_grpc, commands_pb2, commands_pb2_grpc, queries_pb2, queries_pb2_grpc

LEDGER = "0123456789abcdef"
# The statuses of `grpc.health.v1`.
SERVING = 1
NOT_SERVING = 2


class NodeError(Exception):
    """A gRPC error with the same details that a real node attaches."""

    def __init__(self, status: grpc.StatusCode, reason: str, message: str = "no", *, field: str = "", leader: str = "") -> None:
        super().__init__(reason)
        self.status, self.message = status, message
        details = Status(code=status.value[0], message=message)
        info = ErrorInfo(reason=reason, domain="counterfoil", metadata={"leader": leader} if leader else {})
        details.details.add(type_url="type.googleapis.com/google.rpc.ErrorInfo", value=info.SerializeToString())
        if field:
            bad = BadRequest(field_violations=[BadRequest.FieldViolation(field=field, description=message)])
            details.details.add(type_url="type.googleapis.com/google.rpc.BadRequest", value=bad.SerializeToString())
        self.metadata = (("grpc-status-details-bin", details.SerializeToString()),)

    def send(self, context: grpc.ServicerContext) -> None:
        context.set_trailing_metadata(self.metadata)
        context.abort(self.status, self.message)


def accept(command: commands_pb2.Command) -> commands_pb2.CommandResult:
    return commands_pb2.CommandResult(id=command.id)


class FakeNode(
    commands_pb2_grpc.CommandServiceServicer, queries_pb2_grpc.QueryServiceServicer, cluster_pb2_grpc.ClusterServiceServicer
):
    """Delegates to the `submit` and `session` handlers that a test sets. Every asset is USD with two decimal places."""

    def __init__(self) -> None:
        self.submit: Callable[[Any], list[Any]] = lambda request: [accept(command) for command in request.commands]
        self.session: Callable[[Iterator[Any]], Iterator[Any]] = self.respond_to_all
        self.list_positions: Callable[[], bytes] = bytes
        self.leader = ""
        self.ledgers: list[str] = []
        self.clusters: list[str] = []
        # The declarations of each batch and session.
        self.api_levels: list[str | None] = []
        self.fine_prices: list[str | None] = []
        # The statuses for the open `Health/Watch` calls to send, one queue per call. None ends a call.
        self.health_watches: list[queue.SimpleQueue[int | None]] = []
        self.health_checks = 0
        # The ledger id in the response to a health check, if any.
        self.health_ledger = ""
        self.health_delay = 0.0
        self.port = free_port()
        self.endpoint = f"127.0.0.1:{self.port}"
        # Set on shutdown, to release handlers that block to simulate an unresponsive node.
        self.is_over = threading.Event()
        self._server = grpc.server(ThreadPoolExecutor(16), options=[("grpc.so_reuseport", 0)])
        commands_pb2_grpc.add_CommandServiceServicer_to_server(self, self._server)
        queries_pb2_grpc.add_QueryServiceServicer_to_server(self, self._server)
        cluster_pb2_grpc.add_ClusterServiceServicer_to_server(self, self._server)
        positions = {"ListPositions": grpc.unary_unary_rpc_method_handler(lambda *_: self.list_positions())}
        self._server.add_generic_rpc_handlers(
            [grpc.method_handlers_generic_handler("counterfoil.v1.TradingService", positions)]
        )
        health = {
            "Check": grpc.unary_unary_rpc_method_handler(self._check_health),
            "Watch": grpc.unary_stream_rpc_method_handler(self._watch_health),
        }
        self._server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("grpc.health.v1.Health", health)])
        assert self._server.add_insecure_port(self.endpoint), f"port {self.port} is in use: set COUNTERFOIL_TEST_PORTS"
        self._server.start()

    def stop(self) -> None:
        self.is_over.set()
        self._server.stop(None).wait()

    def _check_health(self, request: bytes, context: grpc.ServicerContext) -> bytes:
        self.health_checks += 1
        self.is_over.wait(self.health_delay)
        if self.health_ledger:
            context.send_initial_metadata((("counterfoil-ledger-id", self.health_ledger),))
        return Int32Value(value=NOT_SERVING).SerializeToString()

    def _watch_health(self, request: bytes, context: grpc.ServicerContext) -> Iterator[bytes]:
        statuses: queue.SimpleQueue[int | None] = queue.SimpleQueue()
        if not context.add_callback(lambda: statuses.put(None)):
            return
        self.health_watches.append(statuses)
        try:
            for status in iter(statuses.get, None):
                yield Int32Value(value=status).SerializeToString()
        finally:
            self.health_watches.remove(statuses)

    def _greet(self, context: grpc.ServicerContext) -> None:
        named = dict(context.invocation_metadata()).get("counterfoil-ledger-id", "")
        self.ledgers.append(named)
        self.clusters.append(dict(context.invocation_metadata()).get("counterfoil-cluster-id", ""))
        self._begin_response(context, () if named else (("counterfoil-ledger-id", LEDGER),))

    def _begin_response(self, context: grpc.ServicerContext, metadata: tuple[tuple[str, str], ...]) -> None:
        declarations = dict(context.invocation_metadata())
        self.api_levels.append(declarations.get("counterfoil-api-level"))
        self.fine_prices.append(declarations.get("counterfoil-fine-prices"))
        context.send_initial_metadata(metadata)

    def Submit(self, request: Any, context: grpc.ServicerContext) -> Any:  # noqa: N802
        try:
            results = self.submit(request)
        except NodeError as refusal:
            refusal.send(context)
        self._greet(context)
        return commands_pb2.SubmitResponse(results=results)

    def Session(self, requests: Iterator[Any], context: grpc.ServicerContext) -> Iterator[Any]:  # noqa: N802
        self._begin_response(context, ())
        yield from self.session(requests)

    @staticmethod
    def respond_to_all(requests: Iterator[Any]) -> Iterator[Any]:
        for request in requests:
            yield respond(request)

    def GetStatus(self, request: Any, context: grpc.ServicerContext) -> Any:  # noqa: N802
        return cluster_pb2.GetStatusResponse(leader_endpoint=self.leader)

    def ListAssets(self, request: Any, context: grpc.ServicerContext) -> Any:  # noqa: N802
        return queries_pb2.ListAssetsResponse()

    def GetAsset(self, request: Any, context: grpc.ServicerContext) -> Any:  # noqa: N802
        return queries_pb2.GetAssetResponse(asset=queries_pb2.Asset(asset_id=request.asset_id, code="USD", scale=2))


def respond(request: Any) -> Any:
    """Returns a session response that accepts every command."""
    results = [accept(command) for command in request.commands]
    return commands_pb2.SessionResponse(request_number=request.request_number, results=results)


def session_error(request: Any, status: grpc.StatusCode, reason: str) -> Any:
    error = commands_pb2.SessionError(status=status.value[0], reason=reason, message="no")
    return commands_pb2.SessionResponse(request_number=request.request_number, error=error)
