from counterfoil.v1 import events_pb2 as _events_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import queries_pb2 as _queries_pb2
from counterfoil.v1 import trading_queries_pb2 as _trading_queries_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class ExecutionKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    EXECUTION_KIND_UNSPECIFIED: _ClassVar[ExecutionKind]
    EXECUTION_KIND_ACCEPTED: _ClassVar[ExecutionKind]
    EXECUTION_KIND_FILL: _ClassVar[ExecutionKind]
    EXECUTION_KIND_REPLACED: _ClassVar[ExecutionKind]
    EXECUTION_KIND_TRIGGERED: _ClassVar[ExecutionKind]
    EXECUTION_KIND_REDUCED: _ClassVar[ExecutionKind]
    EXECUTION_KIND_ENDED: _ClassVar[ExecutionKind]
    EXECUTION_KIND_TRADE_SETTLED: _ClassVar[ExecutionKind]
    EXECUTION_KIND_TRADE_CANCELLED: _ClassVar[ExecutionKind]
EXECUTION_KIND_UNSPECIFIED: ExecutionKind
EXECUTION_KIND_ACCEPTED: ExecutionKind
EXECUTION_KIND_FILL: ExecutionKind
EXECUTION_KIND_REPLACED: ExecutionKind
EXECUTION_KIND_TRIGGERED: ExecutionKind
EXECUTION_KIND_REDUCED: ExecutionKind
EXECUTION_KIND_ENDED: ExecutionKind
EXECUTION_KIND_TRADE_SETTLED: ExecutionKind
EXECUTION_KIND_TRADE_CANCELLED: ExecutionKind

class BookLevel(_message.Message):
    __slots__ = ("price", "quantity", "order_count")
    PRICE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    ORDER_COUNT_FIELD_NUMBER: _ClassVar[int]
    price: int
    quantity: int
    order_count: int
    def __init__(self, price: _Optional[int] = ..., quantity: _Optional[int] = ..., order_count: _Optional[int] = ...) -> None: ...

class BookOrder(_message.Message):
    __slots__ = ("order_id", "account_id", "side", "price", "open", "account_hidden")
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    order_id: int
    account_id: int
    side: _types_pb2.Side
    price: int
    open: int
    account_hidden: bool
    def __init__(self, order_id: _Optional[int] = ..., account_id: _Optional[int] = ..., side: _Optional[_Union[_types_pb2.Side, str]] = ..., price: _Optional[int] = ..., open: _Optional[int] = ..., account_hidden: bool = ...) -> None: ...

class GetBookRequest(_message.Message):
    __slots__ = ("market_id", "depth", "consistency")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    DEPTH_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    depth: int
    consistency: _types_pb2.Consistency
    def __init__(self, market_id: _Optional[int] = ..., depth: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetBookResponse(_message.Message):
    __slots__ = ("bids", "asks", "last_price", "phase", "position", "continues", "checksum")
    BIDS_FIELD_NUMBER: _ClassVar[int]
    ASKS_FIELD_NUMBER: _ClassVar[int]
    LAST_PRICE_FIELD_NUMBER: _ClassVar[int]
    PHASE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    CONTINUES_FIELD_NUMBER: _ClassVar[int]
    CHECKSUM_FIELD_NUMBER: _ClassVar[int]
    bids: _containers.RepeatedCompositeFieldContainer[BookLevel]
    asks: _containers.RepeatedCompositeFieldContainer[BookLevel]
    last_price: int
    phase: _types_pb2.Phase
    position: _types_pb2.Position
    continues: bool
    checksum: int
    def __init__(self, bids: _Optional[_Iterable[_Union[BookLevel, _Mapping]]] = ..., asks: _Optional[_Iterable[_Union[BookLevel, _Mapping]]] = ..., last_price: _Optional[int] = ..., phase: _Optional[_Union[_types_pb2.Phase, str]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., continues: bool = ..., checksum: _Optional[int] = ...) -> None: ...

class GetOrderBookRequest(_message.Message):
    __slots__ = ("market_id", "limit", "consistency")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    limit: int
    consistency: _types_pb2.Consistency
    def __init__(self, market_id: _Optional[int] = ..., limit: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetOrderBookResponse(_message.Message):
    __slots__ = ("bids", "asks", "position", "continues")
    BIDS_FIELD_NUMBER: _ClassVar[int]
    ASKS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    CONTINUES_FIELD_NUMBER: _ClassVar[int]
    bids: _containers.RepeatedCompositeFieldContainer[BookOrder]
    asks: _containers.RepeatedCompositeFieldContainer[BookOrder]
    position: _types_pb2.Position
    continues: bool
    def __init__(self, bids: _Optional[_Iterable[_Union[BookOrder, _Mapping]]] = ..., asks: _Optional[_Iterable[_Union[BookOrder, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., continues: bool = ...) -> None: ...

class StreamBookRequest(_message.Message):
    __slots__ = ("market_id", "depth")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    DEPTH_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    depth: int
    def __init__(self, market_id: _Optional[int] = ..., depth: _Optional[int] = ...) -> None: ...

class StreamBookResponse(_message.Message):
    __slots__ = ("snapshot", "change")
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    snapshot: GetBookResponse
    change: BookChange
    def __init__(self, snapshot: _Optional[_Union[GetBookResponse, _Mapping]] = ..., change: _Optional[_Union[BookChange, _Mapping]] = ...) -> None: ...

class BookChange(_message.Message):
    __slots__ = ("sequence", "previous_sequence", "bids", "asks", "last_price", "phase", "continues", "last_price_cleared", "time", "checksum")
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    BIDS_FIELD_NUMBER: _ClassVar[int]
    ASKS_FIELD_NUMBER: _ClassVar[int]
    LAST_PRICE_FIELD_NUMBER: _ClassVar[int]
    PHASE_FIELD_NUMBER: _ClassVar[int]
    CONTINUES_FIELD_NUMBER: _ClassVar[int]
    LAST_PRICE_CLEARED_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    CHECKSUM_FIELD_NUMBER: _ClassVar[int]
    sequence: int
    previous_sequence: int
    bids: _containers.RepeatedCompositeFieldContainer[BookLevel]
    asks: _containers.RepeatedCompositeFieldContainer[BookLevel]
    last_price: int
    phase: _types_pb2.Phase
    continues: bool
    last_price_cleared: bool
    time: int
    checksum: int
    def __init__(self, sequence: _Optional[int] = ..., previous_sequence: _Optional[int] = ..., bids: _Optional[_Iterable[_Union[BookLevel, _Mapping]]] = ..., asks: _Optional[_Iterable[_Union[BookLevel, _Mapping]]] = ..., last_price: _Optional[int] = ..., phase: _Optional[_Union[_types_pb2.Phase, str]] = ..., continues: bool = ..., last_price_cleared: bool = ..., time: _Optional[int] = ..., checksum: _Optional[int] = ...) -> None: ...

class StreamOrderBookRequest(_message.Message):
    __slots__ = ("market_id",)
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    def __init__(self, market_id: _Optional[int] = ...) -> None: ...

class StreamOrderBookResponse(_message.Message):
    __slots__ = ("snapshot", "change")
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    snapshot: GetOrderBookResponse
    change: OrderBookChange
    def __init__(self, snapshot: _Optional[_Union[GetOrderBookResponse, _Mapping]] = ..., change: _Optional[_Union[OrderBookChange, _Mapping]] = ...) -> None: ...

class OrderBookChange(_message.Message):
    __slots__ = ("sequence", "previous_sequence", "orders", "continues", "time")
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    ORDERS_FIELD_NUMBER: _ClassVar[int]
    CONTINUES_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    sequence: int
    previous_sequence: int
    orders: _containers.RepeatedCompositeFieldContainer[OrderChange]
    continues: bool
    time: int
    def __init__(self, sequence: _Optional[int] = ..., previous_sequence: _Optional[int] = ..., orders: _Optional[_Iterable[_Union[OrderChange, _Mapping]]] = ..., continues: bool = ..., time: _Optional[int] = ...) -> None: ...

class OrderChange(_message.Message):
    __slots__ = ("order", "requeued")
    ORDER_FIELD_NUMBER: _ClassVar[int]
    REQUEUED_FIELD_NUMBER: _ClassVar[int]
    order: BookOrder
    requeued: bool
    def __init__(self, order: _Optional[_Union[BookOrder, _Mapping]] = ..., requeued: bool = ...) -> None: ...

class StreamTradesRequest(_message.Message):
    __slots__ = ("market_id", "from_sequence")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    from_sequence: int
    def __init__(self, market_id: _Optional[int] = ..., from_sequence: _Optional[int] = ...) -> None: ...

class StreamTradesResponse(_message.Message):
    __slots__ = ("trades", "through_sequence", "cancelled_trade_ids", "timeline")
    TRADES_FIELD_NUMBER: _ClassVar[int]
    THROUGH_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    CANCELLED_TRADE_IDS_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    trades: _containers.RepeatedCompositeFieldContainer[_events_pb2.Trade]
    through_sequence: int
    cancelled_trade_ids: _containers.RepeatedScalarFieldContainer[int]
    timeline: str
    def __init__(self, trades: _Optional[_Iterable[_Union[_events_pb2.Trade, _Mapping]]] = ..., through_sequence: _Optional[int] = ..., cancelled_trade_ids: _Optional[_Iterable[int]] = ..., timeline: _Optional[str] = ...) -> None: ...

class StreamExecutionsRequest(_message.Message):
    __slots__ = ("account_id", "from_sequence")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    from_sequence: int
    def __init__(self, account_id: _Optional[int] = ..., from_sequence: _Optional[int] = ...) -> None: ...

class StreamExecutionsResponse(_message.Message):
    __slots__ = ("executions", "through_sequence", "timeline")
    EXECUTIONS_FIELD_NUMBER: _ClassVar[int]
    THROUGH_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    executions: _containers.RepeatedCompositeFieldContainer[Execution]
    through_sequence: int
    timeline: str
    def __init__(self, executions: _Optional[_Iterable[_Union[Execution, _Mapping]]] = ..., through_sequence: _Optional[int] = ..., timeline: _Optional[str] = ...) -> None: ...

class Execution(_message.Message):
    __slots__ = ("sequence", "time", "kind", "market_id", "order_id", "client_order_id", "client_order_key", "side", "open", "price", "fill", "end_reason", "details_unavailable")
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ORDER_KEY_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    FILL_FIELD_NUMBER: _ClassVar[int]
    END_REASON_FIELD_NUMBER: _ClassVar[int]
    DETAILS_UNAVAILABLE_FIELD_NUMBER: _ClassVar[int]
    sequence: int
    time: int
    kind: ExecutionKind
    market_id: int
    order_id: int
    client_order_id: bytes
    client_order_key: str
    side: _types_pb2.Side
    open: int
    price: int
    fill: _trading_queries_pb2.Fill
    end_reason: _types_pb2.CancelReason
    details_unavailable: bool
    def __init__(self, sequence: _Optional[int] = ..., time: _Optional[int] = ..., kind: _Optional[_Union[ExecutionKind, str]] = ..., market_id: _Optional[int] = ..., order_id: _Optional[int] = ..., client_order_id: _Optional[bytes] = ..., client_order_key: _Optional[str] = ..., side: _Optional[_Union[_types_pb2.Side, str]] = ..., open: _Optional[int] = ..., price: _Optional[int] = ..., fill: _Optional[_Union[_trading_queries_pb2.Fill, _Mapping]] = ..., end_reason: _Optional[_Union[_types_pb2.CancelReason, str]] = ..., details_unavailable: bool = ...) -> None: ...

class MarketStatistics(_message.Message):
    __slots__ = ("market_id", "phase", "last_price", "best_bid", "best_ask", "day", "previous_close", "auction", "last_24_hours", "day_starts_at", "details_unavailable")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    PHASE_FIELD_NUMBER: _ClassVar[int]
    LAST_PRICE_FIELD_NUMBER: _ClassVar[int]
    BEST_BID_FIELD_NUMBER: _ClassVar[int]
    BEST_ASK_FIELD_NUMBER: _ClassVar[int]
    DAY_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_CLOSE_FIELD_NUMBER: _ClassVar[int]
    AUCTION_FIELD_NUMBER: _ClassVar[int]
    LAST_24_HOURS_FIELD_NUMBER: _ClassVar[int]
    DAY_STARTS_AT_FIELD_NUMBER: _ClassVar[int]
    DETAILS_UNAVAILABLE_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    phase: _types_pb2.Phase
    last_price: int
    best_bid: BookLevel
    best_ask: BookLevel
    day: Candle
    previous_close: int
    auction: IndicativeAuction
    last_24_hours: Candle
    day_starts_at: int
    details_unavailable: bool
    def __init__(self, market_id: _Optional[int] = ..., phase: _Optional[_Union[_types_pb2.Phase, str]] = ..., last_price: _Optional[int] = ..., best_bid: _Optional[_Union[BookLevel, _Mapping]] = ..., best_ask: _Optional[_Union[BookLevel, _Mapping]] = ..., day: _Optional[_Union[Candle, _Mapping]] = ..., previous_close: _Optional[int] = ..., auction: _Optional[_Union[IndicativeAuction, _Mapping]] = ..., last_24_hours: _Optional[_Union[Candle, _Mapping]] = ..., day_starts_at: _Optional[int] = ..., details_unavailable: bool = ...) -> None: ...

class IndicativeAuction(_message.Message):
    __slots__ = ("price", "quantity", "surplus")
    PRICE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    SURPLUS_FIELD_NUMBER: _ClassVar[int]
    price: int
    quantity: int
    surplus: int
    def __init__(self, price: _Optional[int] = ..., quantity: _Optional[int] = ..., surplus: _Optional[int] = ...) -> None: ...

class GetStatisticsRequest(_message.Message):
    __slots__ = ("market_id", "consistency")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, market_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetStatisticsResponse(_message.Message):
    __slots__ = ("statistics", "position")
    STATISTICS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    statistics: MarketStatistics
    position: _types_pb2.Position
    def __init__(self, statistics: _Optional[_Union[MarketStatistics, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class StreamStatisticsRequest(_message.Message):
    __slots__ = ("market_id",)
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    def __init__(self, market_id: _Optional[int] = ...) -> None: ...

class StreamStatisticsResponse(_message.Message):
    __slots__ = ("statistics", "through_sequence")
    STATISTICS_FIELD_NUMBER: _ClassVar[int]
    THROUGH_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    statistics: MarketStatistics
    through_sequence: int
    def __init__(self, statistics: _Optional[_Union[MarketStatistics, _Mapping]] = ..., through_sequence: _Optional[int] = ...) -> None: ...

class Candle(_message.Message):
    __slots__ = ("time", "open", "high", "low", "close", "quantity", "notional", "trades", "last_trade_id", "average_price")
    TIME_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    HIGH_FIELD_NUMBER: _ClassVar[int]
    LOW_FIELD_NUMBER: _ClassVar[int]
    CLOSE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    NOTIONAL_FIELD_NUMBER: _ClassVar[int]
    TRADES_FIELD_NUMBER: _ClassVar[int]
    LAST_TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    AVERAGE_PRICE_FIELD_NUMBER: _ClassVar[int]
    time: int
    open: int
    high: int
    low: int
    close: int
    quantity: int
    notional: int
    trades: int
    last_trade_id: int
    average_price: int
    def __init__(self, time: _Optional[int] = ..., open: _Optional[int] = ..., high: _Optional[int] = ..., low: _Optional[int] = ..., close: _Optional[int] = ..., quantity: _Optional[int] = ..., notional: _Optional[int] = ..., trades: _Optional[int] = ..., last_trade_id: _Optional[int] = ..., average_price: _Optional[int] = ...) -> None: ...

class ListCandlesRequest(_message.Message):
    __slots__ = ("market_id", "interval_seconds", "from_time", "until_time", "page", "consistency", "utc_days")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    INTERVAL_SECONDS_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    UNTIL_TIME_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    UTC_DAYS_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    interval_seconds: int
    from_time: int
    until_time: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    utc_days: bool
    def __init__(self, market_id: _Optional[int] = ..., interval_seconds: _Optional[int] = ..., from_time: _Optional[int] = ..., until_time: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., utc_days: bool = ...) -> None: ...

class ListCandlesResponse(_message.Message):
    __slots__ = ("candles", "next_page_token", "position")
    CANDLES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    candles: _containers.RepeatedCompositeFieldContainer[Candle]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, candles: _Optional[_Iterable[_Union[Candle, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class StreamCandlesRequest(_message.Message):
    __slots__ = ("market_id", "interval_seconds", "from_time", "utc_days")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    INTERVAL_SECONDS_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    UTC_DAYS_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    interval_seconds: int
    from_time: int
    utc_days: bool
    def __init__(self, market_id: _Optional[int] = ..., interval_seconds: _Optional[int] = ..., from_time: _Optional[int] = ..., utc_days: bool = ...) -> None: ...

class StreamCandlesResponse(_message.Message):
    __slots__ = ("candles", "through_sequence", "removed_times")
    CANDLES_FIELD_NUMBER: _ClassVar[int]
    THROUGH_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    REMOVED_TIMES_FIELD_NUMBER: _ClassVar[int]
    candles: _containers.RepeatedCompositeFieldContainer[Candle]
    through_sequence: int
    removed_times: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, candles: _Optional[_Iterable[_Union[Candle, _Mapping]]] = ..., through_sequence: _Optional[int] = ..., removed_times: _Optional[_Iterable[int]] = ...) -> None: ...

class ListTickersRequest(_message.Message):
    __slots__ = ("page", "consistency")
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListTickersResponse(_message.Message):
    __slots__ = ("tickers", "next_page_token", "position")
    TICKERS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    tickers: _containers.RepeatedCompositeFieldContainer[MarketStatistics]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, tickers: _Optional[_Iterable[_Union[MarketStatistics, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...
