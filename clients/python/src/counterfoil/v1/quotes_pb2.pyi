from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class MassQuote(_message.Message):
    __slots__ = ("account_id", "quotes", "post_only", "self_trade_prevention", "cancel_others", "reset_protection", "session_id", "lease_id", "deadline")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    QUOTES_FIELD_NUMBER: _ClassVar[int]
    POST_ONLY_FIELD_NUMBER: _ClassVar[int]
    SELF_TRADE_PREVENTION_FIELD_NUMBER: _ClassVar[int]
    CANCEL_OTHERS_FIELD_NUMBER: _ClassVar[int]
    RESET_PROTECTION_FIELD_NUMBER: _ClassVar[int]
    SESSION_ID_FIELD_NUMBER: _ClassVar[int]
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    DEADLINE_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    quotes: _containers.RepeatedCompositeFieldContainer[Quote]
    post_only: bool
    self_trade_prevention: _types_pb2.SelfTradePrevention
    cancel_others: bool
    reset_protection: bool
    session_id: int
    lease_id: int
    deadline: int
    def __init__(self, account_id: _Optional[int] = ..., quotes: _Optional[_Iterable[_Union[Quote, _Mapping]]] = ..., post_only: bool = ..., self_trade_prevention: _Optional[_Union[_types_pb2.SelfTradePrevention, str]] = ..., cancel_others: bool = ..., reset_protection: bool = ..., session_id: _Optional[int] = ..., lease_id: _Optional[int] = ..., deadline: _Optional[int] = ...) -> None: ...

class Quote(_message.Message):
    __slots__ = ("market_id", "bid_price", "bid_quantity", "ask_price", "ask_quantity")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    BID_PRICE_FIELD_NUMBER: _ClassVar[int]
    BID_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    ASK_PRICE_FIELD_NUMBER: _ClassVar[int]
    ASK_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    bid_price: int
    bid_quantity: int
    ask_price: int
    ask_quantity: int
    def __init__(self, market_id: _Optional[int] = ..., bid_price: _Optional[int] = ..., bid_quantity: _Optional[int] = ..., ask_price: _Optional[int] = ..., ask_quantity: _Optional[int] = ...) -> None: ...

class QuoteResult(_message.Message):
    __slots__ = ("market_id", "side", "order_id", "open", "rejection")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    REJECTION_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    side: _types_pb2.Side
    order_id: int
    open: int
    rejection: _types_pb2.Rejection
    def __init__(self, market_id: _Optional[int] = ..., side: _Optional[_Union[_types_pb2.Side, str]] = ..., order_id: _Optional[int] = ..., open: _Optional[int] = ..., rejection: _Optional[_Union[_types_pb2.Rejection, str]] = ...) -> None: ...

class QuotesSet(_message.Message):
    __slots__ = ("request", "results", "cancelled_others")
    REQUEST_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    CANCELLED_OTHERS_FIELD_NUMBER: _ClassVar[int]
    request: MassQuote
    results: _containers.RepeatedCompositeFieldContainer[QuoteResult]
    cancelled_others: int
    def __init__(self, request: _Optional[_Union[MassQuote, _Mapping]] = ..., results: _Optional[_Iterable[_Union[QuoteResult, _Mapping]]] = ..., cancelled_others: _Optional[int] = ...) -> None: ...

class SetQuoteProtection(_message.Message):
    __slots__ = ("account_id", "asset_id", "window_ms", "traded_max", "net_max", "block_ms", "clear")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    WINDOW_MS_FIELD_NUMBER: _ClassVar[int]
    TRADED_MAX_FIELD_NUMBER: _ClassVar[int]
    NET_MAX_FIELD_NUMBER: _ClassVar[int]
    BLOCK_MS_FIELD_NUMBER: _ClassVar[int]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    window_ms: int
    traded_max: int
    net_max: int
    block_ms: int
    clear: _types_pb2.ClearedSettings
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., window_ms: _Optional[int] = ..., traded_max: _Optional[int] = ..., net_max: _Optional[int] = ..., block_ms: _Optional[int] = ..., clear: _Optional[_Union[_types_pb2.ClearedSettings, _Mapping]] = ...) -> None: ...

class QuoteProtectionTriggered(_message.Message):
    __slots__ = ("account_id", "asset_id", "traded", "net", "blocked_until")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    TRADED_FIELD_NUMBER: _ClassVar[int]
    NET_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_UNTIL_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    traded: int
    net: int
    blocked_until: int
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., traded: _Optional[int] = ..., net: _Optional[int] = ..., blocked_until: _Optional[int] = ...) -> None: ...
