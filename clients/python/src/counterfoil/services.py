"""The API's services. Written by `generate` from proto/; do not edit."""

from typing import Any

from .v1 import (
    access_queries_pb2_grpc,
    accounting_queries_pb2_grpc,
    backup_pb2_grpc,
    cluster_pb2_grpc,
    commands_pb2_grpc,
    events_pb2_grpc,
    market_data_pb2_grpc,
    operations_pb2_grpc,
    production_queries_pb2_grpc,
    queries_pb2_grpc,
    trading_queries_pb2_grpc,
)


class Services:
    """One stub for each service."""

    def __init__(self, channel: Any) -> None:
        self.access: Any = access_queries_pb2_grpc.AccessServiceStub(channel)
        self.accounting: Any = accounting_queries_pb2_grpc.AccountingServiceStub(channel)
        self.backup: Any = backup_pb2_grpc.BackupServiceStub(channel)
        self.cluster: Any = cluster_pb2_grpc.ClusterServiceStub(channel)
        self.command: Any = commands_pb2_grpc.CommandServiceStub(channel)
        self.event: Any = events_pb2_grpc.EventServiceStub(channel)
        self.market_data: Any = market_data_pb2_grpc.MarketDataServiceStub(channel)
        self.operation: Any = operations_pb2_grpc.OperationServiceStub(channel)
        self.production: Any = production_queries_pb2_grpc.ProductionServiceStub(channel)
        self.query: Any = queries_pb2_grpc.QueryServiceStub(channel)
        self.trading: Any = trading_queries_pb2_grpc.TradingServiceStub(channel)
