"""The generated gRPC stubs, on a channel that adds leader discovery, retries and deadlines.

They expose the raw API: `counterfoil.v1` messages with amounts in smallest units. Use them for calls that the client has no
method for.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from google.protobuf import descriptor_pool
from google.protobuf.descriptor import Descriptor

from .v1 import access_queries_pb2_grpc as access
from .v1 import accounting_queries_pb2_grpc as accounting
from .v1 import backup_pb2_grpc as backup
from .v1 import cluster_pb2_grpc as cluster
from .v1 import commands_pb2_grpc as commands
from .v1 import events_pb2_grpc as events
from .v1 import market_data_pb2_grpc as market_data
from .v1 import production_queries_pb2_grpc as production
from .v1 import queries_pb2_grpc as queries
from .v1 import trading_queries_pb2_grpc as trading


class Method:
    """A unary method. Call it with a protobuf request."""

    def __init__(self, path: str, write: Callable[[Any], bytes], read: Callable[[bytes], Any], send: Any) -> None:
        self.path, self.write, self.read = path, write, read
        self._send = send

    @property
    def request(self) -> Descriptor:
        """The descriptor of the request message."""
        name = self.path.strip("/").replace("/", ".")
        descriptor: Descriptor = descriptor_pool.Default().FindMethodByName(name).input_type
        return descriptor

    def __call__(self, request: Any) -> Any:
        return self._send(self, request)


class RetryingChannel:
    """Replaces a gRPC channel for the generated stubs. Each call is delegated to `send(method, request)`."""

    def __init__(self, send: Callable[[Method, Any], Any]) -> None:
        self._send = send

    def unary_unary(self, path: str, request_serializer: Any, response_deserializer: Any, **_: Any) -> Method:
        return Method(path, request_serializer, response_deserializer, self._send)

    def _stream(self, path: str, **_: Any) -> Callable[..., Any]:
        def refuse(*_: Any, **__: Any) -> Any:
            raise NotImplementedError(
                f"{path} is a streaming call: use the client's methods, or a stub on a plain gRPC channel"
            )

        return refuse

    unary_stream = stream_unary = stream_stream = _stream


class Stubs:
    """One stub for each service."""

    def __init__(self, send: Callable[[Method, Any], Any]) -> None:
        channel = RetryingChannel(send)
        self.command: Any = commands.CommandServiceStub(channel)
        self.query: Any = queries.QueryServiceStub(channel)
        self.accounting: Any = accounting.AccountingServiceStub(channel)
        self.market_data: Any = market_data.MarketDataServiceStub(channel)
        self.trading: Any = trading.TradingServiceStub(channel)
        self.production: Any = production.ProductionServiceStub(channel)
        self.event: Any = events.EventServiceStub(channel)
        self.cluster: Any = cluster.ClusterServiceStub(channel)
        self.backup: Any = backup.BackupServiceStub(channel)
        self.access: Any = access.AccessServiceStub(channel)
