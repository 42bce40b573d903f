from counterfoil.v1 import options_pb2 as _options_pb2
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Optional as _Optional

DESCRIPTOR: _descriptor.FileDescriptor

class AssetKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ASSET_KIND_UNSPECIFIED: _ClassVar[AssetKind]
    ASSET_KIND_CURRENCY: _ClassVar[AssetKind]
    ASSET_KIND_SECURITY: _ClassVar[AssetKind]
    ASSET_KIND_MATERIAL: _ClassVar[AssetKind]
    ASSET_KIND_PRODUCT: _ClassVar[AssetKind]

class AccountState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ACCOUNT_STATE_UNSPECIFIED: _ClassVar[AccountState]
    ACCOUNT_STATE_ACTIVE: _ClassVar[AccountState]
    ACCOUNT_STATE_FROZEN: _ClassVar[AccountState]
    ACCOUNT_STATE_CLOSED: _ClassVar[AccountState]

class Side(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    SIDE_UNSPECIFIED: _ClassVar[Side]
    SIDE_BUY: _ClassVar[Side]
    SIDE_SELL: _ClassVar[Side]

class TimeInForce(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TIME_IN_FORCE_UNSPECIFIED: _ClassVar[TimeInForce]
    TIME_IN_FORCE_GOOD_TILL_CANCEL: _ClassVar[TimeInForce]
    TIME_IN_FORCE_GOOD_TILL_DATE: _ClassVar[TimeInForce]
    TIME_IN_FORCE_IMMEDIATE_OR_CANCEL: _ClassVar[TimeInForce]
    TIME_IN_FORCE_FILL_OR_KILL: _ClassVar[TimeInForce]
    TIME_IN_FORCE_DAY: _ClassVar[TimeInForce]
    TIME_IN_FORCE_GOOD_FOR_AUCTION: _ClassVar[TimeInForce]
    TIME_IN_FORCE_AT_THE_OPEN: _ClassVar[TimeInForce]
    TIME_IN_FORCE_AT_THE_CLOSE: _ClassVar[TimeInForce]

class AuctionKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    AUCTION_KIND_UNSPECIFIED: _ClassVar[AuctionKind]
    AUCTION_KIND_OPENING: _ClassVar[AuctionKind]
    AUCTION_KIND_CLOSING: _ClassVar[AuctionKind]

class SelfTradePrevention(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    SELF_TRADE_PREVENTION_UNSPECIFIED: _ClassVar[SelfTradePrevention]
    SELF_TRADE_PREVENTION_CANCEL_NEWEST: _ClassVar[SelfTradePrevention]
    SELF_TRADE_PREVENTION_CANCEL_OLDEST: _ClassVar[SelfTradePrevention]
    SELF_TRADE_PREVENTION_CANCEL_BOTH: _ClassVar[SelfTradePrevention]
    SELF_TRADE_PREVENTION_DECREMENT: _ClassVar[SelfTradePrevention]

class Phase(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    PHASE_UNSPECIFIED: _ClassVar[Phase]
    PHASE_CONTINUOUS: _ClassVar[Phase]
    PHASE_HALTED: _ClassVar[Phase]
    PHASE_CLOSED: _ClassVar[Phase]
    PHASE_AUCTION: _ClassVar[Phase]

class OrderStatus(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ORDER_STATUS_UNSPECIFIED: _ClassVar[OrderStatus]
    ORDER_STATUS_NEW: _ClassVar[OrderStatus]
    ORDER_STATUS_PARTIALLY_FILLED: _ClassVar[OrderStatus]
    ORDER_STATUS_FILLED: _ClassVar[OrderStatus]
    ORDER_STATUS_CANCELLED: _ClassVar[OrderStatus]
    ORDER_STATUS_EXPIRED: _ClassVar[OrderStatus]
    ORDER_STATUS_REJECTED: _ClassVar[OrderStatus]

class CancelReason(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    CANCEL_REASON_UNSPECIFIED: _ClassVar[CancelReason]
    CANCEL_REASON_REQUESTED: _ClassVar[CancelReason]
    CANCEL_REASON_MASS_CANCEL: _ClassVar[CancelReason]
    CANCEL_REASON_NOT_FILLED: _ClassVar[CancelReason]
    CANCEL_REASON_SELF_TRADE: _ClassVar[CancelReason]
    CANCEL_REASON_EXPIRED: _ClassVar[CancelReason]
    CANCEL_REASON_ACCOUNT_FROZEN: _ClassVar[CancelReason]
    CANCEL_REASON_MATCH_LIMIT: _ClassVar[CancelReason]
    CANCEL_REASON_BUDGET_SPENT: _ClassVar[CancelReason]
    CANCEL_REASON_BUDGET_TOO_SMALL: _ClassVar[CancelReason]
    CANCEL_REASON_OUT_OF_RANGE: _ClassVar[CancelReason]
    CANCEL_REASON_NOT_CALLED_AGAIN: _ClassVar[CancelReason]
    CANCEL_REASON_PRICE_BAND: _ClassVar[CancelReason]
    CANCEL_REASON_MARKET_AMENDED: _ClassVar[CancelReason]
    CANCEL_REASON_MARKET_DELISTED: _ClassVar[CancelReason]
    CANCEL_REASON_POSITION_LIMIT: _ClassVar[CancelReason]
    CANCEL_REASON_GOODS_GONE: _ClassVar[CancelReason]
    CANCEL_REASON_PRINCIPAL_SUSPENDED: _ClassVar[CancelReason]

class Rejection(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    REJECTION_UNSPECIFIED: _ClassVar[Rejection]
    REJECTION_ID_REUSED: _ClassVar[Rejection]
    REJECTION_LINKED_CHAIN_FAILED: _ClassVar[Rejection]
    REJECTION_NOT_ALLOWED: _ClassVar[Rejection]
    REJECTION_UNKNOWN_PRINCIPAL: _ClassVar[Rejection]
    REJECTION_ROLE_NOT_GRANTED: _ClassVar[Rejection]
    REJECTION_ROLES_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_NOBODY_ADMINISTERS: _ClassVar[Rejection]
    REJECTION_UNKNOWN_TOKEN: _ClassVar[Rejection]
    REJECTION_UNKNOWN_ASSET: _ClassVar[Rejection]
    REJECTION_ASSET_EXISTS: _ClassVar[Rejection]
    REJECTION_UNKNOWN_ACCOUNT: _ClassVar[Rejection]
    REJECTION_ACCOUNT_EXISTS: _ClassVar[Rejection]
    REJECTION_ACCOUNT_FROZEN: _ClassVar[Rejection]
    REJECTION_ACCOUNT_CLOSED: _ClassVar[Rejection]
    REJECTION_ACCOUNT_NOT_EMPTY: _ClassVar[Rejection]
    REJECTION_ASSET_NOT_ALLOWED: _ClassVar[Rejection]
    REJECTION_ACCOUNT_IN_USE: _ClassVar[Rejection]
    REJECTION_SAME_ACCOUNT: _ClassVar[Rejection]
    REJECTION_INSUFFICIENT_AVAILABLE: _ClassVar[Rejection]
    REJECTION_OVERFLOW: _ClassVar[Rejection]
    REJECTION_UNKNOWN_TRANSFER: _ClassVar[Rejection]
    REJECTION_TRANSFER_NOT_PENDING: _ClassVar[Rejection]
    REJECTION_AMOUNT_EXCEEDS_PENDING: _ClassVar[Rejection]
    REJECTION_ALREADY_EXPIRED: _ClassVar[Rejection]
    REJECTION_REVERSAL_ABOVE_TRANSFER: _ClassVar[Rejection]
    REJECTION_UNKNOWN_MARKET: _ClassVar[Rejection]
    REJECTION_MARKET_EXISTS: _ClassVar[Rejection]
    REJECTION_SAME_ASSET: _ClassVar[Rejection]
    REJECTION_TICK_LOT_INEXACT: _ClassVar[Rejection]
    REJECTION_FEE_OUT_OF_RANGE: _ClassVar[Rejection]
    REJECTION_MARKET_HALTED: _ClassVar[Rejection]
    REJECTION_MARKET_CLOSED: _ClassVar[Rejection]
    REJECTION_PRICE_NOT_ON_TICK: _ClassVar[Rejection]
    REJECTION_QUANTITY_NOT_IN_LOTS: _ClassVar[Rejection]
    REJECTION_QUANTITY_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_NOTIONAL_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_POST_ONLY_WOULD_TRADE: _ClassVar[Rejection]
    REJECTION_NOT_FILLABLE: _ClassVar[Rejection]
    REJECTION_UNKNOWN_ORDER: _ClassVar[Rejection]
    REJECTION_ORDER_NOT_OPEN: _ClassVar[Rejection]
    REJECTION_OPEN_ORDERS_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_NOTIONAL_BELOW_UNIT: _ClassVar[Rejection]
    REJECTION_DISPLAY_TOO_SMALL: _ClassVar[Rejection]
    REJECTION_ORDER_NOT_FOR_PHASE: _ClassVar[Rejection]
    REJECTION_NO_CLOSING_TIME: _ClassVar[Rejection]
    REJECTION_ABOVE_TRADING_LIMIT: _ClassVar[Rejection]
    REJECTION_UNKNOWN_PLANT: _ClassVar[Rejection]
    REJECTION_NOT_AN_ISSUER: _ClassVar[Rejection]
    REJECTION_ISSUER_AS_LOCATION: _ClassVar[Rejection]
    REJECTION_LOCATION_IN_USE: _ClassVar[Rejection]
    REJECTION_NOT_A_LOCATION: _ClassVar[Rejection]
    REJECTION_UNKNOWN_ITEM: _ClassVar[Rejection]
    REJECTION_ITEM_FIXED: _ClassVar[Rejection]
    REJECTION_ASSET_IN_USE: _ClassVar[Rejection]
    REJECTION_NOT_LOT_TRACKED: _ClassVar[Rejection]
    REJECTION_LOT_TOO_SMALL: _ClassVar[Rejection]
    REJECTION_UNKNOWN_BOM: _ClassVar[Rejection]
    REJECTION_BOM_EXISTS: _ClassVar[Rejection]
    REJECTION_BOM_CYCLE: _ClassVar[Rejection]
    REJECTION_BOM_TOO_DEEP: _ClassVar[Rejection]
    REJECTION_BOM_TOO_LARGE: _ClassVar[Rejection]
    REJECTION_CURRENCY_DIFFERS: _ClassVar[Rejection]
    REJECTION_DATES_REVERSED: _ClassVar[Rejection]
    REJECTION_BOM_DATE_TAKEN: _ClassVar[Rejection]
    REJECTION_PLANT_NAME_TAKEN: _ClassVar[Rejection]
    REJECTION_UNKNOWN_WORK_ORDER: _ClassVar[Rejection]
    REJECTION_WORK_ORDER_NOT_OPEN: _ClassVar[Rejection]
    REJECTION_WORK_ORDER_ON_HOLD: _ClassVar[Rejection]
    REJECTION_WORK_ORDER_IN_OTHER_STATE: _ClassVar[Rejection]
    REJECTION_UNKNOWN_COMPONENT: _ClassVar[Rejection]
    REJECTION_COMPONENT_TWICE: _ClassVar[Rejection]
    REJECTION_OVER_ISSUE: _ClassVar[Rejection]
    REJECTION_RETURN_ABOVE_ISSUED: _ClassVar[Rejection]
    REJECTION_UNKNOWN_OPERATION: _ClassVar[Rejection]
    REJECTION_OPERATION_OUT_OF_ORDER: _ClassVar[Rejection]
    REJECTION_QUANTITY_ABOVE_ORDER: _ClassVar[Rejection]
    REJECTION_LOT_NOT_ISSUED: _ClassVar[Rejection]
    REJECTION_LOTS_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_UNKNOWN_PLAN: _ClassVar[Rejection]
    REJECTION_UNKNOWN_PLAN_LINE: _ClassVar[Rejection]
    REJECTION_PLAN_LINE_TWICE: _ClassVar[Rejection]
    REJECTION_PLAN_TOO_LARGE: _ClassVar[Rejection]
    REJECTION_PLAN_OUTDATED: _ClassVar[Rejection]
    REJECTION_NOT_A_WORKING_DAY: _ClassVar[Rejection]
    REJECTION_UNKNOWN_PURCHASE: _ClassVar[Rejection]
    REJECTION_ORDER_LINKED: _ClassVar[Rejection]
    REJECTION_NOT_THE_PURCHASE: _ClassVar[Rejection]
    REJECTION_PURCHASE_LINKED: _ClassVar[Rejection]
    REJECTION_LOT_BLOCKED: _ClassVar[Rejection]
    REJECTION_PURCHASE_ORDERED: _ClassVar[Rejection]
    REJECTION_PURCHASE_NOT_ORDERED: _ClassVar[Rejection]
    REJECTION_RETURN_ABOVE_RECEIVED: _ClassVar[Rejection]
    REJECTION_QUANTITY_BELOW_DONE: _ClassVar[Rejection]
    REJECTION_UNDONE_ABOVE_DONE: _ClassVar[Rejection]
    REJECTION_NOT_A_SUBSTITUTE: _ClassVar[Rejection]
    REJECTION_TRANSFER_CYCLE: _ClassVar[Rejection]
    REJECTION_ACCOUNT_NAME_TAKEN: _ClassVar[Rejection]
    REJECTION_ACCOUNT_ALREADY_NAMED: _ClassVar[Rejection]
    REJECTION_METADATA_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_UNKNOWN_TRANSACTION: _ClassVar[Rejection]
    REJECTION_TRANSACTION_NOT_PENDING: _ClassVar[Rejection]
    REJECTION_LEG_COUNT_DIFFERS: _ClassVar[Rejection]
    REJECTION_PERIOD_CLOSED: _ClassVar[Rejection]
    REJECTION_PERIOD_NOT_ENDED: _ClassVar[Rejection]
    REJECTION_MARKET_SUSPENDED: _ClassVar[Rejection]
    REJECTION_MARKET_DELISTED: _ClassVar[Rejection]
    REJECTION_UNKNOWN_FEE_TIER: _ClassVar[Rejection]
    REJECTION_FEE_TIERS_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_NO_STOP_PRICE: _ClassVar[Rejection]
    REJECTION_SESSION_TIMERS_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_UNKNOWN_REPORT: _ClassVar[Rejection]
    REJECTION_REPORT_NOT_UNCONFIRMED: _ClassVar[Rejection]
    REJECTION_REPORTS_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_UNKNOWN_TRADE: _ClassVar[Rejection]
    REJECTION_TRADE_CANCELLED: _ClassVar[Rejection]
    REJECTION_PROCEEDS_SPENT: _ClassVar[Rejection]
    REJECTION_FEE_TIER_IN_USE: _ClassVar[Rejection]
    REJECTION_LOT_EXPIRY_DIFFERS: _ClassVar[Rejection]
    REJECTION_RECEIPT_ABOVE_ORDER: _ClassVar[Rejection]
    REJECTION_NOT_BUILT_IN: _ClassVar[Rejection]
    REJECTION_SOURCE_BLOCKED: _ClassVar[Rejection]
    REJECTION_NOTHING_TO_REVALUE: _ClassVar[Rejection]
    REJECTION_UNKNOWN_DELIVERY: _ClassVar[Rejection]
    REJECTION_HISTORY_ARCHIVED: _ClassVar[Rejection]
    REJECTION_NO_CALENDAR: _ClassVar[Rejection]
    REJECTION_INVALID_CALENDAR: _ClassVar[Rejection]
    REJECTION_INVALID_EARLY_CLOSE: _ClassVar[Rejection]
    REJECTION_DATE_NOT_IN_CALENDAR: _ClassVar[Rejection]
    REJECTION_LOT_REQUIRED: _ClassVar[Rejection]
    REJECTION_LOT_NOT_FROM_ORDER: _ClassVar[Rejection]
    REJECTION_PARTS_UNKNOWN: _ClassVar[Rejection]
    REJECTION_NO_MARKET_PRICE: _ClassVar[Rejection]
    REJECTION_PRICE_DECIMALS_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_FINE_PRICES: _ClassVar[Rejection]
    REJECTION_LEASE_ENDED: _ClassVar[Rejection]
    REJECTION_PRICE_BEYOND_PROTECTION: _ClassVar[Rejection]
    REJECTION_FENCED: _ClassVar[Rejection]
    REJECTION_GATEWAY_SESSIONS_ABOVE_MAX: _ClassVar[Rejection]
    REJECTION_UNKNOWN_GATEWAY_SESSION: _ClassVar[Rejection]
    REJECTION_CAPTURE_OUT_OF_PROPORTION: _ClassVar[Rejection]
    REJECTION_REVERSAL_BEFORE_ORIGINAL: _ClassVar[Rejection]
    REJECTION_ACCOUNT_HAS_HOLDS: _ClassVar[Rejection]
ASSET_KIND_UNSPECIFIED: AssetKind
ASSET_KIND_CURRENCY: AssetKind
ASSET_KIND_SECURITY: AssetKind
ASSET_KIND_MATERIAL: AssetKind
ASSET_KIND_PRODUCT: AssetKind
ACCOUNT_STATE_UNSPECIFIED: AccountState
ACCOUNT_STATE_ACTIVE: AccountState
ACCOUNT_STATE_FROZEN: AccountState
ACCOUNT_STATE_CLOSED: AccountState
SIDE_UNSPECIFIED: Side
SIDE_BUY: Side
SIDE_SELL: Side
TIME_IN_FORCE_UNSPECIFIED: TimeInForce
TIME_IN_FORCE_GOOD_TILL_CANCEL: TimeInForce
TIME_IN_FORCE_GOOD_TILL_DATE: TimeInForce
TIME_IN_FORCE_IMMEDIATE_OR_CANCEL: TimeInForce
TIME_IN_FORCE_FILL_OR_KILL: TimeInForce
TIME_IN_FORCE_DAY: TimeInForce
TIME_IN_FORCE_GOOD_FOR_AUCTION: TimeInForce
TIME_IN_FORCE_AT_THE_OPEN: TimeInForce
TIME_IN_FORCE_AT_THE_CLOSE: TimeInForce
AUCTION_KIND_UNSPECIFIED: AuctionKind
AUCTION_KIND_OPENING: AuctionKind
AUCTION_KIND_CLOSING: AuctionKind
SELF_TRADE_PREVENTION_UNSPECIFIED: SelfTradePrevention
SELF_TRADE_PREVENTION_CANCEL_NEWEST: SelfTradePrevention
SELF_TRADE_PREVENTION_CANCEL_OLDEST: SelfTradePrevention
SELF_TRADE_PREVENTION_CANCEL_BOTH: SelfTradePrevention
SELF_TRADE_PREVENTION_DECREMENT: SelfTradePrevention
PHASE_UNSPECIFIED: Phase
PHASE_CONTINUOUS: Phase
PHASE_HALTED: Phase
PHASE_CLOSED: Phase
PHASE_AUCTION: Phase
ORDER_STATUS_UNSPECIFIED: OrderStatus
ORDER_STATUS_NEW: OrderStatus
ORDER_STATUS_PARTIALLY_FILLED: OrderStatus
ORDER_STATUS_FILLED: OrderStatus
ORDER_STATUS_CANCELLED: OrderStatus
ORDER_STATUS_EXPIRED: OrderStatus
ORDER_STATUS_REJECTED: OrderStatus
CANCEL_REASON_UNSPECIFIED: CancelReason
CANCEL_REASON_REQUESTED: CancelReason
CANCEL_REASON_MASS_CANCEL: CancelReason
CANCEL_REASON_NOT_FILLED: CancelReason
CANCEL_REASON_SELF_TRADE: CancelReason
CANCEL_REASON_EXPIRED: CancelReason
CANCEL_REASON_ACCOUNT_FROZEN: CancelReason
CANCEL_REASON_MATCH_LIMIT: CancelReason
CANCEL_REASON_BUDGET_SPENT: CancelReason
CANCEL_REASON_BUDGET_TOO_SMALL: CancelReason
CANCEL_REASON_OUT_OF_RANGE: CancelReason
CANCEL_REASON_NOT_CALLED_AGAIN: CancelReason
CANCEL_REASON_PRICE_BAND: CancelReason
CANCEL_REASON_MARKET_AMENDED: CancelReason
CANCEL_REASON_MARKET_DELISTED: CancelReason
CANCEL_REASON_POSITION_LIMIT: CancelReason
CANCEL_REASON_GOODS_GONE: CancelReason
CANCEL_REASON_PRINCIPAL_SUSPENDED: CancelReason
REJECTION_UNSPECIFIED: Rejection
REJECTION_ID_REUSED: Rejection
REJECTION_LINKED_CHAIN_FAILED: Rejection
REJECTION_NOT_ALLOWED: Rejection
REJECTION_UNKNOWN_PRINCIPAL: Rejection
REJECTION_ROLE_NOT_GRANTED: Rejection
REJECTION_ROLES_ABOVE_MAX: Rejection
REJECTION_NOBODY_ADMINISTERS: Rejection
REJECTION_UNKNOWN_TOKEN: Rejection
REJECTION_UNKNOWN_ASSET: Rejection
REJECTION_ASSET_EXISTS: Rejection
REJECTION_UNKNOWN_ACCOUNT: Rejection
REJECTION_ACCOUNT_EXISTS: Rejection
REJECTION_ACCOUNT_FROZEN: Rejection
REJECTION_ACCOUNT_CLOSED: Rejection
REJECTION_ACCOUNT_NOT_EMPTY: Rejection
REJECTION_ASSET_NOT_ALLOWED: Rejection
REJECTION_ACCOUNT_IN_USE: Rejection
REJECTION_SAME_ACCOUNT: Rejection
REJECTION_INSUFFICIENT_AVAILABLE: Rejection
REJECTION_OVERFLOW: Rejection
REJECTION_UNKNOWN_TRANSFER: Rejection
REJECTION_TRANSFER_NOT_PENDING: Rejection
REJECTION_AMOUNT_EXCEEDS_PENDING: Rejection
REJECTION_ALREADY_EXPIRED: Rejection
REJECTION_REVERSAL_ABOVE_TRANSFER: Rejection
REJECTION_UNKNOWN_MARKET: Rejection
REJECTION_MARKET_EXISTS: Rejection
REJECTION_SAME_ASSET: Rejection
REJECTION_TICK_LOT_INEXACT: Rejection
REJECTION_FEE_OUT_OF_RANGE: Rejection
REJECTION_MARKET_HALTED: Rejection
REJECTION_MARKET_CLOSED: Rejection
REJECTION_PRICE_NOT_ON_TICK: Rejection
REJECTION_QUANTITY_NOT_IN_LOTS: Rejection
REJECTION_QUANTITY_ABOVE_MAX: Rejection
REJECTION_NOTIONAL_ABOVE_MAX: Rejection
REJECTION_POST_ONLY_WOULD_TRADE: Rejection
REJECTION_NOT_FILLABLE: Rejection
REJECTION_UNKNOWN_ORDER: Rejection
REJECTION_ORDER_NOT_OPEN: Rejection
REJECTION_OPEN_ORDERS_ABOVE_MAX: Rejection
REJECTION_NOTIONAL_BELOW_UNIT: Rejection
REJECTION_DISPLAY_TOO_SMALL: Rejection
REJECTION_ORDER_NOT_FOR_PHASE: Rejection
REJECTION_NO_CLOSING_TIME: Rejection
REJECTION_ABOVE_TRADING_LIMIT: Rejection
REJECTION_UNKNOWN_PLANT: Rejection
REJECTION_NOT_AN_ISSUER: Rejection
REJECTION_ISSUER_AS_LOCATION: Rejection
REJECTION_LOCATION_IN_USE: Rejection
REJECTION_NOT_A_LOCATION: Rejection
REJECTION_UNKNOWN_ITEM: Rejection
REJECTION_ITEM_FIXED: Rejection
REJECTION_ASSET_IN_USE: Rejection
REJECTION_NOT_LOT_TRACKED: Rejection
REJECTION_LOT_TOO_SMALL: Rejection
REJECTION_UNKNOWN_BOM: Rejection
REJECTION_BOM_EXISTS: Rejection
REJECTION_BOM_CYCLE: Rejection
REJECTION_BOM_TOO_DEEP: Rejection
REJECTION_BOM_TOO_LARGE: Rejection
REJECTION_CURRENCY_DIFFERS: Rejection
REJECTION_DATES_REVERSED: Rejection
REJECTION_BOM_DATE_TAKEN: Rejection
REJECTION_PLANT_NAME_TAKEN: Rejection
REJECTION_UNKNOWN_WORK_ORDER: Rejection
REJECTION_WORK_ORDER_NOT_OPEN: Rejection
REJECTION_WORK_ORDER_ON_HOLD: Rejection
REJECTION_WORK_ORDER_IN_OTHER_STATE: Rejection
REJECTION_UNKNOWN_COMPONENT: Rejection
REJECTION_COMPONENT_TWICE: Rejection
REJECTION_OVER_ISSUE: Rejection
REJECTION_RETURN_ABOVE_ISSUED: Rejection
REJECTION_UNKNOWN_OPERATION: Rejection
REJECTION_OPERATION_OUT_OF_ORDER: Rejection
REJECTION_QUANTITY_ABOVE_ORDER: Rejection
REJECTION_LOT_NOT_ISSUED: Rejection
REJECTION_LOTS_ABOVE_MAX: Rejection
REJECTION_UNKNOWN_PLAN: Rejection
REJECTION_UNKNOWN_PLAN_LINE: Rejection
REJECTION_PLAN_LINE_TWICE: Rejection
REJECTION_PLAN_TOO_LARGE: Rejection
REJECTION_PLAN_OUTDATED: Rejection
REJECTION_NOT_A_WORKING_DAY: Rejection
REJECTION_UNKNOWN_PURCHASE: Rejection
REJECTION_ORDER_LINKED: Rejection
REJECTION_NOT_THE_PURCHASE: Rejection
REJECTION_PURCHASE_LINKED: Rejection
REJECTION_LOT_BLOCKED: Rejection
REJECTION_PURCHASE_ORDERED: Rejection
REJECTION_PURCHASE_NOT_ORDERED: Rejection
REJECTION_RETURN_ABOVE_RECEIVED: Rejection
REJECTION_QUANTITY_BELOW_DONE: Rejection
REJECTION_UNDONE_ABOVE_DONE: Rejection
REJECTION_NOT_A_SUBSTITUTE: Rejection
REJECTION_TRANSFER_CYCLE: Rejection
REJECTION_ACCOUNT_NAME_TAKEN: Rejection
REJECTION_ACCOUNT_ALREADY_NAMED: Rejection
REJECTION_METADATA_ABOVE_MAX: Rejection
REJECTION_UNKNOWN_TRANSACTION: Rejection
REJECTION_TRANSACTION_NOT_PENDING: Rejection
REJECTION_LEG_COUNT_DIFFERS: Rejection
REJECTION_PERIOD_CLOSED: Rejection
REJECTION_PERIOD_NOT_ENDED: Rejection
REJECTION_MARKET_SUSPENDED: Rejection
REJECTION_MARKET_DELISTED: Rejection
REJECTION_UNKNOWN_FEE_TIER: Rejection
REJECTION_FEE_TIERS_ABOVE_MAX: Rejection
REJECTION_NO_STOP_PRICE: Rejection
REJECTION_SESSION_TIMERS_ABOVE_MAX: Rejection
REJECTION_UNKNOWN_REPORT: Rejection
REJECTION_REPORT_NOT_UNCONFIRMED: Rejection
REJECTION_REPORTS_ABOVE_MAX: Rejection
REJECTION_UNKNOWN_TRADE: Rejection
REJECTION_TRADE_CANCELLED: Rejection
REJECTION_PROCEEDS_SPENT: Rejection
REJECTION_FEE_TIER_IN_USE: Rejection
REJECTION_LOT_EXPIRY_DIFFERS: Rejection
REJECTION_RECEIPT_ABOVE_ORDER: Rejection
REJECTION_NOT_BUILT_IN: Rejection
REJECTION_SOURCE_BLOCKED: Rejection
REJECTION_NOTHING_TO_REVALUE: Rejection
REJECTION_UNKNOWN_DELIVERY: Rejection
REJECTION_HISTORY_ARCHIVED: Rejection
REJECTION_NO_CALENDAR: Rejection
REJECTION_INVALID_CALENDAR: Rejection
REJECTION_INVALID_EARLY_CLOSE: Rejection
REJECTION_DATE_NOT_IN_CALENDAR: Rejection
REJECTION_LOT_REQUIRED: Rejection
REJECTION_LOT_NOT_FROM_ORDER: Rejection
REJECTION_PARTS_UNKNOWN: Rejection
REJECTION_NO_MARKET_PRICE: Rejection
REJECTION_PRICE_DECIMALS_ABOVE_MAX: Rejection
REJECTION_FINE_PRICES: Rejection
REJECTION_LEASE_ENDED: Rejection
REJECTION_PRICE_BEYOND_PROTECTION: Rejection
REJECTION_FENCED: Rejection
REJECTION_GATEWAY_SESSIONS_ABOVE_MAX: Rejection
REJECTION_UNKNOWN_GATEWAY_SESSION: Rejection
REJECTION_CAPTURE_OUT_OF_PROPORTION: Rejection
REJECTION_REVERSAL_BEFORE_ORIGINAL: Rejection
REJECTION_ACCOUNT_HAS_HOLDS: Rejection

class Position(_message.Message):
    __slots__ = ("term", "index", "sequence")
    TERM_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    term: int
    index: int
    sequence: int
    def __init__(self, term: _Optional[int] = ..., index: _Optional[int] = ..., sequence: _Optional[int] = ...) -> None: ...

class Balance(_message.Message):
    __slots__ = ("account_id", "asset_id", "posted", "reserved", "available", "credit_limit", "allowed", "blocked", "blocked_unknown")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    POSTED_FIELD_NUMBER: _ClassVar[int]
    RESERVED_FIELD_NUMBER: _ClassVar[int]
    AVAILABLE_FIELD_NUMBER: _ClassVar[int]
    CREDIT_LIMIT_FIELD_NUMBER: _ClassVar[int]
    ALLOWED_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_UNKNOWN_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    posted: int
    reserved: int
    available: int
    credit_limit: int
    allowed: bool
    blocked: int
    blocked_unknown: bool
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., posted: _Optional[int] = ..., reserved: _Optional[int] = ..., available: _Optional[int] = ..., credit_limit: _Optional[int] = ..., allowed: bool = ..., blocked: _Optional[int] = ..., blocked_unknown: bool = ...) -> None: ...

class Posting(_message.Message):
    __slots__ = ("account_id", "asset_id", "amount", "hold", "posted", "reserved", "number")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNT_FIELD_NUMBER: _ClassVar[int]
    HOLD_FIELD_NUMBER: _ClassVar[int]
    POSTED_FIELD_NUMBER: _ClassVar[int]
    RESERVED_FIELD_NUMBER: _ClassVar[int]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    amount: int
    hold: int
    posted: int
    reserved: int
    number: int
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., amount: _Optional[int] = ..., hold: _Optional[int] = ..., posted: _Optional[int] = ..., reserved: _Optional[int] = ..., number: _Optional[int] = ...) -> None: ...

class Consistency(_message.Message):
    __slots__ = ("linearizable", "at_least_sequence", "stale")
    LINEARIZABLE_FIELD_NUMBER: _ClassVar[int]
    AT_LEAST_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    STALE_FIELD_NUMBER: _ClassVar[int]
    linearizable: bool
    at_least_sequence: int
    stale: bool
    def __init__(self, linearizable: bool = ..., at_least_sequence: _Optional[int] = ..., stale: bool = ...) -> None: ...

class ExactPrice(_message.Message):
    __slots__ = ("amount", "millionths", "per_quantity")
    AMOUNT_FIELD_NUMBER: _ClassVar[int]
    MILLIONTHS_FIELD_NUMBER: _ClassVar[int]
    PER_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    amount: int
    millionths: int
    per_quantity: int
    def __init__(self, amount: _Optional[int] = ..., millionths: _Optional[int] = ..., per_quantity: _Optional[int] = ...) -> None: ...
