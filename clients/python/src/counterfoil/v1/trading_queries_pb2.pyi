from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import queries_pb2 as _queries_pb2
from counterfoil.v1 import quotes_pb2 as _quotes_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from counterfoil.v1 import venue_pb2 as _venue_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class Fill(_message.Message):
    __slots__ = ("trade_id", "market_id", "side", "price", "quantity", "notional", "fee", "order_id", "maker", "time", "report_id", "corrects_trade_id", "cancelled", "fee_adjustment", "is_kept_fee")
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    NOTIONAL_FIELD_NUMBER: _ClassVar[int]
    FEE_FIELD_NUMBER: _ClassVar[int]
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    MAKER_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    REPORT_ID_FIELD_NUMBER: _ClassVar[int]
    CORRECTS_TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    CANCELLED_FIELD_NUMBER: _ClassVar[int]
    FEE_ADJUSTMENT_FIELD_NUMBER: _ClassVar[int]
    IS_KEPT_FEE_FIELD_NUMBER: _ClassVar[int]
    trade_id: int
    market_id: int
    side: _types_pb2.Side
    price: int
    quantity: int
    notional: int
    fee: int
    order_id: int
    maker: bool
    time: int
    report_id: int
    corrects_trade_id: int
    cancelled: bool
    fee_adjustment: int
    is_kept_fee: bool
    def __init__(self, trade_id: _Optional[int] = ..., market_id: _Optional[int] = ..., side: _Optional[_Union[_types_pb2.Side, str]] = ..., price: _Optional[int] = ..., quantity: _Optional[int] = ..., notional: _Optional[int] = ..., fee: _Optional[int] = ..., order_id: _Optional[int] = ..., maker: bool = ..., time: _Optional[int] = ..., report_id: _Optional[int] = ..., corrects_trade_id: _Optional[int] = ..., cancelled: bool = ..., fee_adjustment: _Optional[int] = ..., is_kept_fee: bool = ...) -> None: ...

class ListFillsRequest(_message.Message):
    __slots__ = ("account_id", "market_id", "from_time", "until_time", "page", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    UNTIL_TIME_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    market_id: int
    from_time: int
    until_time: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., market_id: _Optional[int] = ..., from_time: _Optional[int] = ..., until_time: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListFillsResponse(_message.Message):
    __slots__ = ("fills", "next_page_token", "position")
    FILLS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    fills: _containers.RepeatedCompositeFieldContainer[Fill]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, fills: _Optional[_Iterable[_Union[Fill, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class MarketPosition(_message.Message):
    __slots__ = ("market_id", "quantity", "cost", "average_price", "realised", "unrealised", "fees", "mark_price", "asset_id", "cost_is_estimate")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    AVERAGE_PRICE_FIELD_NUMBER: _ClassVar[int]
    REALISED_FIELD_NUMBER: _ClassVar[int]
    UNREALISED_FIELD_NUMBER: _ClassVar[int]
    FEES_FIELD_NUMBER: _ClassVar[int]
    MARK_PRICE_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    COST_IS_ESTIMATE_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    quantity: int
    cost: int
    average_price: int
    realised: int
    unrealised: int
    fees: int
    mark_price: int
    asset_id: int
    cost_is_estimate: bool
    def __init__(self, market_id: _Optional[int] = ..., quantity: _Optional[int] = ..., cost: _Optional[int] = ..., average_price: _Optional[int] = ..., realised: _Optional[int] = ..., unrealised: _Optional[int] = ..., fees: _Optional[int] = ..., mark_price: _Optional[int] = ..., asset_id: _Optional[int] = ..., cost_is_estimate: bool = ...) -> None: ...

class ListPositionsRequest(_message.Message):
    __slots__ = ("account_id", "market_id", "at_time", "consistency", "by_asset")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    AT_TIME_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    BY_ASSET_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    market_id: int
    at_time: int
    consistency: _types_pb2.Consistency
    by_asset: bool
    def __init__(self, account_id: _Optional[int] = ..., market_id: _Optional[int] = ..., at_time: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., by_asset: bool = ...) -> None: ...

class ListPositionsResponse(_message.Message):
    __slots__ = ("positions", "position")
    POSITIONS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    positions: _containers.RepeatedCompositeFieldContainer[MarketPosition]
    position: _types_pb2.Position
    def __init__(self, positions: _Optional[_Iterable[_Union[MarketPosition, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetProfitRequest(_message.Message):
    __slots__ = ("account_id", "currency_asset_id", "from_time", "until_time", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    UNTIL_TIME_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    currency_asset_id: int
    from_time: int
    until_time: int
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., currency_asset_id: _Optional[int] = ..., from_time: _Optional[int] = ..., until_time: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetProfitResponse(_message.Message):
    __slots__ = ("assets", "total", "from_time", "position")
    ASSETS_FIELD_NUMBER: _ClassVar[int]
    TOTAL_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    assets: _containers.RepeatedCompositeFieldContainer[AssetProfit]
    total: Profit
    from_time: int
    position: _types_pb2.Position
    def __init__(self, assets: _Optional[_Iterable[_Union[AssetProfit, _Mapping]]] = ..., total: _Optional[_Union[Profit, _Mapping]] = ..., from_time: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class AssetProfit(_message.Message):
    __slots__ = ("asset_id", "opening_quantity", "closing_quantity", "profit")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    OPENING_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    CLOSING_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    PROFIT_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    opening_quantity: int
    closing_quantity: int
    profit: Profit
    def __init__(self, asset_id: _Optional[int] = ..., opening_quantity: _Optional[int] = ..., closing_quantity: _Optional[int] = ..., profit: _Optional[_Union[Profit, _Mapping]] = ...) -> None: ...

class Profit(_message.Message):
    __slots__ = ("currency_asset_id", "opening_value", "transferred", "traded", "closing_value", "fees", "net", "uses_first_price")
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    OPENING_VALUE_FIELD_NUMBER: _ClassVar[int]
    TRANSFERRED_FIELD_NUMBER: _ClassVar[int]
    TRADED_FIELD_NUMBER: _ClassVar[int]
    CLOSING_VALUE_FIELD_NUMBER: _ClassVar[int]
    FEES_FIELD_NUMBER: _ClassVar[int]
    NET_FIELD_NUMBER: _ClassVar[int]
    USES_FIRST_PRICE_FIELD_NUMBER: _ClassVar[int]
    currency_asset_id: int
    opening_value: int
    transferred: int
    traded: int
    closing_value: int
    fees: int
    net: int
    uses_first_price: bool
    def __init__(self, currency_asset_id: _Optional[int] = ..., opening_value: _Optional[int] = ..., transferred: _Optional[int] = ..., traded: _Optional[int] = ..., closing_value: _Optional[int] = ..., fees: _Optional[int] = ..., net: _Optional[int] = ..., uses_first_price: bool = ...) -> None: ...

class GetTradeRequest(_message.Message):
    __slots__ = ("trade_id", "consistency")
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    trade_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, trade_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetTradeResponse(_message.Message):
    __slots__ = ("trade", "cancelled_sequence", "correction_trade_id", "position")
    TRADE_FIELD_NUMBER: _ClassVar[int]
    CANCELLED_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    CORRECTION_TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    trade: _venue_pb2.SettledTrade
    cancelled_sequence: int
    correction_trade_id: int
    position: _types_pb2.Position
    def __init__(self, trade: _Optional[_Union[_venue_pb2.SettledTrade, _Mapping]] = ..., cancelled_sequence: _Optional[int] = ..., correction_trade_id: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetTradeReportRequest(_message.Message):
    __slots__ = ("report_id", "consistency")
    REPORT_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    report_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, report_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetTradeReportResponse(_message.Message):
    __slots__ = ("report", "position")
    REPORT_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    report: _venue_pb2.TradeReport
    position: _types_pb2.Position
    def __init__(self, report: _Optional[_Union[_venue_pb2.TradeReport, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListTradeReportsRequest(_message.Message):
    __slots__ = ("account_id", "page", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListTradeReportsResponse(_message.Message):
    __slots__ = ("reports", "next_page_token", "position")
    REPORTS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    reports: _containers.RepeatedCompositeFieldContainer[_venue_pb2.TradeReport]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, reports: _Optional[_Iterable[_Union[_venue_pb2.TradeReport, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListFeeTiersRequest(_message.Message):
    __slots__ = ("consistency",)
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    consistency: _types_pb2.Consistency
    def __init__(self, consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListFeeTiersResponse(_message.Message):
    __slots__ = ("tiers", "position")
    TIERS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    tiers: _containers.RepeatedCompositeFieldContainer[_venue_pb2.SetFeeTier]
    position: _types_pb2.Position
    def __init__(self, tiers: _Optional[_Iterable[_Union[_venue_pb2.SetFeeTier, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetFeeRatesRequest(_message.Message):
    __slots__ = ("account_id", "market_id", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    market_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., market_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetFeeRatesResponse(_message.Message):
    __slots__ = ("rates", "tier", "position", "unit_fees")
    RATES_FIELD_NUMBER: _ClassVar[int]
    TIER_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    UNIT_FEES_FIELD_NUMBER: _ClassVar[int]
    rates: _venue_pb2.FeeRates
    tier: str
    position: _types_pb2.Position
    unit_fees: _venue_pb2.UnitFees
    def __init__(self, rates: _Optional[_Union[_venue_pb2.FeeRates, _Mapping]] = ..., tier: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., unit_fees: _Optional[_Union[_venue_pb2.UnitFees, _Mapping]] = ...) -> None: ...

class GetCancelTimersRequest(_message.Message):
    __slots__ = ("account_id", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetCancelTimersResponse(_message.Message):
    __slots__ = ("cancel_all_at", "sessions", "position")
    CANCEL_ALL_AT_FIELD_NUMBER: _ClassVar[int]
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    cancel_all_at: int
    sessions: _containers.RepeatedCompositeFieldContainer[SessionTimer]
    position: _types_pb2.Position
    def __init__(self, cancel_all_at: _Optional[int] = ..., sessions: _Optional[_Iterable[_Union[SessionTimer, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class SessionTimer(_message.Message):
    __slots__ = ("session_id", "cancel_at", "lease_id", "held")
    SESSION_ID_FIELD_NUMBER: _ClassVar[int]
    CANCEL_AT_FIELD_NUMBER: _ClassVar[int]
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    HELD_FIELD_NUMBER: _ClassVar[int]
    session_id: int
    cancel_at: int
    lease_id: int
    held: bool
    def __init__(self, session_id: _Optional[int] = ..., cancel_at: _Optional[int] = ..., lease_id: _Optional[int] = ..., held: bool = ...) -> None: ...

class GetQuotesRequest(_message.Message):
    __slots__ = ("account_id", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetQuotesResponse(_message.Message):
    __slots__ = ("quotes", "protections", "blocked", "blocked_until", "position")
    QUOTES_FIELD_NUMBER: _ClassVar[int]
    PROTECTIONS_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_UNTIL_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    quotes: _containers.RepeatedCompositeFieldContainer[OpenQuote]
    protections: _containers.RepeatedCompositeFieldContainer[QuoteProtection]
    blocked: bool
    blocked_until: int
    position: _types_pb2.Position
    def __init__(self, quotes: _Optional[_Iterable[_Union[OpenQuote, _Mapping]]] = ..., protections: _Optional[_Iterable[_Union[QuoteProtection, _Mapping]]] = ..., blocked: bool = ..., blocked_until: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class OpenQuote(_message.Message):
    __slots__ = ("market_id", "side", "price", "open", "order_id")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    side: _types_pb2.Side
    price: int
    open: int
    order_id: int
    def __init__(self, market_id: _Optional[int] = ..., side: _Optional[_Union[_types_pb2.Side, str]] = ..., price: _Optional[int] = ..., open: _Optional[int] = ..., order_id: _Optional[int] = ...) -> None: ...

class QuoteProtection(_message.Message):
    __slots__ = ("limits", "traded", "net")
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    TRADED_FIELD_NUMBER: _ClassVar[int]
    NET_FIELD_NUMBER: _ClassVar[int]
    limits: _quotes_pb2.SetQuoteProtection
    traded: int
    net: int
    def __init__(self, limits: _Optional[_Union[_quotes_pb2.SetQuoteProtection, _Mapping]] = ..., traded: _Optional[int] = ..., net: _Optional[int] = ...) -> None: ...

class GetOrderStatesRequest(_message.Message):
    __slots__ = ("order_ids", "through_sequence", "key_prefix")
    ORDER_IDS_FIELD_NUMBER: _ClassVar[int]
    THROUGH_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    KEY_PREFIX_FIELD_NUMBER: _ClassVar[int]
    order_ids: _containers.RepeatedScalarFieldContainer[int]
    through_sequence: int
    key_prefix: str
    def __init__(self, order_ids: _Optional[_Iterable[int]] = ..., through_sequence: _Optional[int] = ..., key_prefix: _Optional[str] = ...) -> None: ...

class GetOrderStatesResponse(_message.Message):
    __slots__ = ("orders", "covered")
    ORDERS_FIELD_NUMBER: _ClassVar[int]
    COVERED_FIELD_NUMBER: _ClassVar[int]
    orders: _containers.RepeatedCompositeFieldContainer[OrderState]
    covered: int
    def __init__(self, orders: _Optional[_Iterable[_Union[OrderState, _Mapping]]] = ..., covered: _Optional[int] = ...) -> None: ...

class OrderState(_message.Message):
    __slots__ = ("order", "latest_key", "filled_value", "uncounted_quantity")
    ORDER_FIELD_NUMBER: _ClassVar[int]
    LATEST_KEY_FIELD_NUMBER: _ClassVar[int]
    FILLED_VALUE_FIELD_NUMBER: _ClassVar[int]
    UNCOUNTED_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    order: _queries_pb2.Order
    latest_key: str
    filled_value: str
    uncounted_quantity: int
    def __init__(self, order: _Optional[_Union[_queries_pb2.Order, _Mapping]] = ..., latest_key: _Optional[str] = ..., filled_value: _Optional[str] = ..., uncounted_quantity: _Optional[int] = ...) -> None: ...

class GetGatewaySessionRequest(_message.Message):
    __slots__ = ("name", "principal", "saved_at", "omit_data", "consistency")
    NAME_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    SAVED_AT_FIELD_NUMBER: _ClassVar[int]
    OMIT_DATA_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    name: str
    principal: str
    saved_at: int
    omit_data: bool
    consistency: _types_pb2.Consistency
    def __init__(self, name: _Optional[str] = ..., principal: _Optional[str] = ..., saved_at: _Optional[int] = ..., omit_data: bool = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetGatewaySessionResponse(_message.Message):
    __slots__ = ("owner", "contested_at", "saved_at", "saved_time", "data", "time", "position")
    OWNER_FIELD_NUMBER: _ClassVar[int]
    CONTESTED_AT_FIELD_NUMBER: _ClassVar[int]
    SAVED_AT_FIELD_NUMBER: _ClassVar[int]
    SAVED_TIME_FIELD_NUMBER: _ClassVar[int]
    DATA_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    owner: int
    contested_at: int
    saved_at: int
    saved_time: int
    data: bytes
    time: int
    position: _types_pb2.Position
    def __init__(self, owner: _Optional[int] = ..., contested_at: _Optional[int] = ..., saved_at: _Optional[int] = ..., saved_time: _Optional[int] = ..., data: _Optional[bytes] = ..., time: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...
