from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class PhaseSetter(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    PHASE_SETTER_UNSPECIFIED: _ClassVar[PhaseSetter]
    PHASE_SETTER_SCHEDULE: _ClassVar[PhaseSetter]
    PHASE_SETTER_OPERATOR: _ClassVar[PhaseSetter]
    PHASE_SETTER_PRICE_BAND: _ClassVar[PhaseSetter]

class ReportState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    REPORT_STATE_UNSPECIFIED: _ClassVar[ReportState]
    REPORT_STATE_UNCONFIRMED: _ClassVar[ReportState]
    REPORT_STATE_CONFIRMED: _ClassVar[ReportState]
    REPORT_STATE_SETTLED: _ClassVar[ReportState]
    REPORT_STATE_WITHDRAWN: _ClassVar[ReportState]
    REPORT_STATE_EXPIRED: _ClassVar[ReportState]
    REPORT_STATE_FAILED: _ClassVar[ReportState]
PHASE_SETTER_UNSPECIFIED: PhaseSetter
PHASE_SETTER_SCHEDULE: PhaseSetter
PHASE_SETTER_OPERATOR: PhaseSetter
PHASE_SETTER_PRICE_BAND: PhaseSetter
REPORT_STATE_UNSPECIFIED: ReportState
REPORT_STATE_UNCONFIRMED: ReportState
REPORT_STATE_CONFIRMED: ReportState
REPORT_STATE_SETTLED: ReportState
REPORT_STATE_WITHDRAWN: ReportState
REPORT_STATE_EXPIRED: ReportState
REPORT_STATE_FAILED: ReportState

class FeeRates(_message.Message):
    __slots__ = ("maker_fee", "taker_fee")
    MAKER_FEE_FIELD_NUMBER: _ClassVar[int]
    TAKER_FEE_FIELD_NUMBER: _ClassVar[int]
    maker_fee: int
    taker_fee: int
    def __init__(self, maker_fee: _Optional[int] = ..., taker_fee: _Optional[int] = ...) -> None: ...

class UnitFees(_message.Message):
    __slots__ = ("maker_per_unit", "taker_per_unit", "minimum", "maximum")
    MAKER_PER_UNIT_FIELD_NUMBER: _ClassVar[int]
    TAKER_PER_UNIT_FIELD_NUMBER: _ClassVar[int]
    MINIMUM_FIELD_NUMBER: _ClassVar[int]
    MAXIMUM_FIELD_NUMBER: _ClassVar[int]
    maker_per_unit: int
    taker_per_unit: int
    minimum: int
    maximum: int
    def __init__(self, maker_per_unit: _Optional[int] = ..., taker_per_unit: _Optional[int] = ..., minimum: _Optional[int] = ..., maximum: _Optional[int] = ...) -> None: ...

class AmendMarket(_message.Message):
    __slots__ = ("market_id", "tick", "lot", "quantity_max", "notional_max", "maker_fee", "taker_fee", "unit_fees", "notional_min")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    TICK_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_MAX_FIELD_NUMBER: _ClassVar[int]
    NOTIONAL_MAX_FIELD_NUMBER: _ClassVar[int]
    MAKER_FEE_FIELD_NUMBER: _ClassVar[int]
    TAKER_FEE_FIELD_NUMBER: _ClassVar[int]
    UNIT_FEES_FIELD_NUMBER: _ClassVar[int]
    NOTIONAL_MIN_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    tick: int
    lot: int
    quantity_max: int
    notional_max: int
    maker_fee: int
    taker_fee: int
    unit_fees: UnitFees
    notional_min: int
    def __init__(self, market_id: _Optional[int] = ..., tick: _Optional[int] = ..., lot: _Optional[int] = ..., quantity_max: _Optional[int] = ..., notional_max: _Optional[int] = ..., maker_fee: _Optional[int] = ..., taker_fee: _Optional[int] = ..., unit_fees: _Optional[_Union[UnitFees, _Mapping]] = ..., notional_min: _Optional[int] = ...) -> None: ...

class DelistMarket(_message.Message):
    __slots__ = ("market_id",)
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    def __init__(self, market_id: _Optional[int] = ...) -> None: ...

class SetFeeTier(_message.Message):
    __slots__ = ("tier", "market_id", "rates", "unit_fees", "clear")
    TIER_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    RATES_FIELD_NUMBER: _ClassVar[int]
    UNIT_FEES_FIELD_NUMBER: _ClassVar[int]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    tier: str
    market_id: int
    rates: FeeRates
    unit_fees: UnitFees
    clear: _types_pb2.ClearedSettings
    def __init__(self, tier: _Optional[str] = ..., market_id: _Optional[int] = ..., rates: _Optional[_Union[FeeRates, _Mapping]] = ..., unit_fees: _Optional[_Union[UnitFees, _Mapping]] = ..., clear: _Optional[_Union[_types_pb2.ClearedSettings, _Mapping]] = ...) -> None: ...

class AssignFeeTier(_message.Message):
    __slots__ = ("account_id", "tier")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    TIER_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    tier: str
    def __init__(self, account_id: _Optional[int] = ..., tier: _Optional[str] = ...) -> None: ...

class AssignSelfTradeGroup(_message.Message):
    __slots__ = ("account_id", "group")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    group: str
    def __init__(self, account_id: _Optional[int] = ..., group: _Optional[str] = ...) -> None: ...

class SuspendMarket(_message.Message):
    __slots__ = ("market_id", "suspended")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SUSPENDED_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    suspended: bool
    def __init__(self, market_id: _Optional[int] = ..., suspended: bool = ...) -> None: ...

class SetReferencePrice(_message.Message):
    __slots__ = ("market_id", "price", "corrects_first_price")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    CORRECTS_FIRST_PRICE_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    price: int
    corrects_first_price: bool
    def __init__(self, market_id: _Optional[int] = ..., price: _Optional[int] = ..., corrects_first_price: bool = ...) -> None: ...

class SetAuctionRules(_message.Message):
    __slots__ = ("market_id", "rules", "seed", "clear")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    RULES_FIELD_NUMBER: _ClassVar[int]
    SEED_FIELD_NUMBER: _ClassVar[int]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    rules: AuctionRules
    seed: int
    clear: _types_pb2.ClearedSettings
    def __init__(self, market_id: _Optional[int] = ..., rules: _Optional[_Union[AuctionRules, _Mapping]] = ..., seed: _Optional[int] = ..., clear: _Optional[_Union[_types_pb2.ClearedSettings, _Mapping]] = ...) -> None: ...

class AuctionRules(_message.Message):
    __slots__ = ("extension_seconds", "extensions_max", "random_end_seconds", "nearest_limit")
    EXTENSION_SECONDS_FIELD_NUMBER: _ClassVar[int]
    EXTENSIONS_MAX_FIELD_NUMBER: _ClassVar[int]
    RANDOM_END_SECONDS_FIELD_NUMBER: _ClassVar[int]
    NEAREST_LIMIT_FIELD_NUMBER: _ClassVar[int]
    extension_seconds: int
    extensions_max: int
    random_end_seconds: int
    nearest_limit: bool
    def __init__(self, extension_seconds: _Optional[int] = ..., extensions_max: _Optional[int] = ..., random_end_seconds: _Optional[int] = ..., nearest_limit: bool = ...) -> None: ...

class TradingCalendar(_message.Message):
    __slots__ = ("zone", "weekdays", "periods", "opening_auction_minutes", "closing_auction_minutes", "holidays", "early_closes", "last_date", "one_off_sessions")
    ZONE_FIELD_NUMBER: _ClassVar[int]
    WEEKDAYS_FIELD_NUMBER: _ClassVar[int]
    PERIODS_FIELD_NUMBER: _ClassVar[int]
    OPENING_AUCTION_MINUTES_FIELD_NUMBER: _ClassVar[int]
    CLOSING_AUCTION_MINUTES_FIELD_NUMBER: _ClassVar[int]
    HOLIDAYS_FIELD_NUMBER: _ClassVar[int]
    EARLY_CLOSES_FIELD_NUMBER: _ClassVar[int]
    LAST_DATE_FIELD_NUMBER: _ClassVar[int]
    ONE_OFF_SESSIONS_FIELD_NUMBER: _ClassVar[int]
    zone: str
    weekdays: _containers.RepeatedScalarFieldContainer[int]
    periods: _containers.RepeatedCompositeFieldContainer[TradingPeriod]
    opening_auction_minutes: int
    closing_auction_minutes: int
    holidays: _containers.RepeatedScalarFieldContainer[str]
    early_closes: _containers.RepeatedCompositeFieldContainer[EarlyClose]
    last_date: str
    one_off_sessions: _containers.RepeatedCompositeFieldContainer[OneOffSession]
    def __init__(self, zone: _Optional[str] = ..., weekdays: _Optional[_Iterable[int]] = ..., periods: _Optional[_Iterable[_Union[TradingPeriod, _Mapping]]] = ..., opening_auction_minutes: _Optional[int] = ..., closing_auction_minutes: _Optional[int] = ..., holidays: _Optional[_Iterable[str]] = ..., early_closes: _Optional[_Iterable[_Union[EarlyClose, _Mapping]]] = ..., last_date: _Optional[str] = ..., one_off_sessions: _Optional[_Iterable[_Union[OneOffSession, _Mapping]]] = ...) -> None: ...

class EditTradingCalendar(_message.Message):
    __slots__ = ("market_id", "add_holidays", "remove_holidays", "early_closes", "remove_early_closes", "last_date", "remove_last_date", "zone", "one_off_sessions", "remove_one_off_sessions")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    ADD_HOLIDAYS_FIELD_NUMBER: _ClassVar[int]
    REMOVE_HOLIDAYS_FIELD_NUMBER: _ClassVar[int]
    EARLY_CLOSES_FIELD_NUMBER: _ClassVar[int]
    REMOVE_EARLY_CLOSES_FIELD_NUMBER: _ClassVar[int]
    LAST_DATE_FIELD_NUMBER: _ClassVar[int]
    REMOVE_LAST_DATE_FIELD_NUMBER: _ClassVar[int]
    ZONE_FIELD_NUMBER: _ClassVar[int]
    ONE_OFF_SESSIONS_FIELD_NUMBER: _ClassVar[int]
    REMOVE_ONE_OFF_SESSIONS_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    add_holidays: _containers.RepeatedScalarFieldContainer[str]
    remove_holidays: _containers.RepeatedScalarFieldContainer[str]
    early_closes: _containers.RepeatedCompositeFieldContainer[EarlyClose]
    remove_early_closes: _containers.RepeatedScalarFieldContainer[str]
    last_date: str
    remove_last_date: bool
    zone: str
    one_off_sessions: _containers.RepeatedCompositeFieldContainer[OneOffSession]
    remove_one_off_sessions: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, market_id: _Optional[int] = ..., add_holidays: _Optional[_Iterable[str]] = ..., remove_holidays: _Optional[_Iterable[str]] = ..., early_closes: _Optional[_Iterable[_Union[EarlyClose, _Mapping]]] = ..., remove_early_closes: _Optional[_Iterable[str]] = ..., last_date: _Optional[str] = ..., remove_last_date: bool = ..., zone: _Optional[str] = ..., one_off_sessions: _Optional[_Iterable[_Union[OneOffSession, _Mapping]]] = ..., remove_one_off_sessions: _Optional[_Iterable[str]] = ...) -> None: ...

class OneOffSession(_message.Message):
    __slots__ = ("date", "periods")
    DATE_FIELD_NUMBER: _ClassVar[int]
    PERIODS_FIELD_NUMBER: _ClassVar[int]
    date: str
    periods: _containers.RepeatedCompositeFieldContainer[TradingPeriod]
    def __init__(self, date: _Optional[str] = ..., periods: _Optional[_Iterable[_Union[TradingPeriod, _Mapping]]] = ...) -> None: ...

class TradingPeriod(_message.Message):
    __slots__ = ("open_minute", "close_minute")
    OPEN_MINUTE_FIELD_NUMBER: _ClassVar[int]
    CLOSE_MINUTE_FIELD_NUMBER: _ClassVar[int]
    open_minute: int
    close_minute: int
    def __init__(self, open_minute: _Optional[int] = ..., close_minute: _Optional[int] = ...) -> None: ...

class EarlyClose(_message.Message):
    __slots__ = ("date", "close_minute")
    DATE_FIELD_NUMBER: _ClassVar[int]
    CLOSE_MINUTE_FIELD_NUMBER: _ClassVar[int]
    date: str
    close_minute: int
    def __init__(self, date: _Optional[str] = ..., close_minute: _Optional[int] = ...) -> None: ...

class CancelSessionAfter(_message.Message):
    __slots__ = ("account_id", "session_id", "seconds", "while_connected", "lease_id", "renew_only")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    SESSION_ID_FIELD_NUMBER: _ClassVar[int]
    SECONDS_FIELD_NUMBER: _ClassVar[int]
    WHILE_CONNECTED_FIELD_NUMBER: _ClassVar[int]
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    RENEW_ONLY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    session_id: int
    seconds: int
    while_connected: bool
    lease_id: int
    renew_only: bool
    def __init__(self, account_id: _Optional[int] = ..., session_id: _Optional[int] = ..., seconds: _Optional[int] = ..., while_connected: bool = ..., lease_id: _Optional[int] = ..., renew_only: bool = ...) -> None: ...

class ReportTrade(_message.Message):
    __slots__ = ("market_id", "buyer_account_id", "seller_account_id", "price", "quantity", "reporter", "settles_at", "fees")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    BUYER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    SELLER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    REPORTER_FIELD_NUMBER: _ClassVar[int]
    SETTLES_AT_FIELD_NUMBER: _ClassVar[int]
    FEES_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    buyer_account_id: int
    seller_account_id: int
    price: int
    quantity: int
    reporter: _types_pb2.Side
    settles_at: int
    fees: TradeFees
    def __init__(self, market_id: _Optional[int] = ..., buyer_account_id: _Optional[int] = ..., seller_account_id: _Optional[int] = ..., price: _Optional[int] = ..., quantity: _Optional[int] = ..., reporter: _Optional[_Union[_types_pb2.Side, str]] = ..., settles_at: _Optional[int] = ..., fees: _Optional[_Union[TradeFees, _Mapping]] = ...) -> None: ...

class TradeFees(_message.Message):
    __slots__ = ("buyer_fee", "seller_fee")
    BUYER_FEE_FIELD_NUMBER: _ClassVar[int]
    SELLER_FEE_FIELD_NUMBER: _ClassVar[int]
    buyer_fee: int
    seller_fee: int
    def __init__(self, buyer_fee: _Optional[int] = ..., seller_fee: _Optional[int] = ...) -> None: ...

class ConfirmTrade(_message.Message):
    __slots__ = ("account_id", "report_id")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    REPORT_ID_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    report_id: int
    def __init__(self, account_id: _Optional[int] = ..., report_id: _Optional[int] = ...) -> None: ...

class WithdrawTrade(_message.Message):
    __slots__ = ("account_id", "report_id")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    REPORT_ID_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    report_id: int
    def __init__(self, account_id: _Optional[int] = ..., report_id: _Optional[int] = ...) -> None: ...

class CancelTrade(_message.Message):
    __slots__ = ("trade_id", "allow_overdraft")
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    ALLOW_OVERDRAFT_FIELD_NUMBER: _ClassVar[int]
    trade_id: int
    allow_overdraft: bool
    def __init__(self, trade_id: _Optional[int] = ..., allow_overdraft: bool = ...) -> None: ...

class CorrectTrade(_message.Message):
    __slots__ = ("trade_id", "price", "quantity", "allow_overdraft")
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    ALLOW_OVERDRAFT_FIELD_NUMBER: _ClassVar[int]
    trade_id: int
    price: int
    quantity: int
    allow_overdraft: bool
    def __init__(self, trade_id: _Optional[int] = ..., price: _Optional[int] = ..., quantity: _Optional[int] = ..., allow_overdraft: bool = ...) -> None: ...

class AuctionExtended(_message.Message):
    __slots__ = ("market_id", "until_time", "price", "next_phase")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    UNTIL_TIME_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    NEXT_PHASE_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    until_time: int
    price: int
    next_phase: _types_pb2.Phase
    def __init__(self, market_id: _Optional[int] = ..., until_time: _Optional[int] = ..., price: _Optional[int] = ..., next_phase: _Optional[_Union[_types_pb2.Phase, str]] = ...) -> None: ...

class StopAmended(_message.Message):
    __slots__ = ("order_id", "account_id", "market_id", "stop_price")
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    STOP_PRICE_FIELD_NUMBER: _ClassVar[int]
    order_id: int
    account_id: int
    market_id: int
    stop_price: int
    def __init__(self, order_id: _Optional[int] = ..., account_id: _Optional[int] = ..., market_id: _Optional[int] = ..., stop_price: _Optional[int] = ...) -> None: ...

class TradeTerms(_message.Message):
    __slots__ = ("market_id", "buyer_account_id", "seller_account_id", "price", "quantity", "notional", "fees", "buyer_hidden", "seller_hidden", "buyer_fee_hidden", "seller_fee_hidden")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    BUYER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    SELLER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    NOTIONAL_FIELD_NUMBER: _ClassVar[int]
    FEES_FIELD_NUMBER: _ClassVar[int]
    BUYER_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    SELLER_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    BUYER_FEE_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    SELLER_FEE_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    buyer_account_id: int
    seller_account_id: int
    price: int
    quantity: int
    notional: int
    fees: TradeFees
    buyer_hidden: bool
    seller_hidden: bool
    buyer_fee_hidden: bool
    seller_fee_hidden: bool
    def __init__(self, market_id: _Optional[int] = ..., buyer_account_id: _Optional[int] = ..., seller_account_id: _Optional[int] = ..., price: _Optional[int] = ..., quantity: _Optional[int] = ..., notional: _Optional[int] = ..., fees: _Optional[_Union[TradeFees, _Mapping]] = ..., buyer_hidden: bool = ..., seller_hidden: bool = ..., buyer_fee_hidden: bool = ..., seller_fee_hidden: bool = ...) -> None: ...

class TradeReport(_message.Message):
    __slots__ = ("report_id", "state", "terms", "reporter", "reported_at", "settles_at", "trade_id")
    REPORT_ID_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    TERMS_FIELD_NUMBER: _ClassVar[int]
    REPORTER_FIELD_NUMBER: _ClassVar[int]
    REPORTED_AT_FIELD_NUMBER: _ClassVar[int]
    SETTLES_AT_FIELD_NUMBER: _ClassVar[int]
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    report_id: int
    state: ReportState
    terms: TradeTerms
    reporter: _types_pb2.Side
    reported_at: int
    settles_at: int
    trade_id: int
    def __init__(self, report_id: _Optional[int] = ..., state: _Optional[_Union[ReportState, str]] = ..., terms: _Optional[_Union[TradeTerms, _Mapping]] = ..., reporter: _Optional[_Union[_types_pb2.Side, str]] = ..., reported_at: _Optional[int] = ..., settles_at: _Optional[int] = ..., trade_id: _Optional[int] = ...) -> None: ...

class SettledTrade(_message.Message):
    __slots__ = ("trade_id", "terms", "original_trade_id", "time", "corrects_trade_id", "report_id", "buy_order_id", "sell_order_id", "taker_side")
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    TERMS_FIELD_NUMBER: _ClassVar[int]
    ORIGINAL_TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    CORRECTS_TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    REPORT_ID_FIELD_NUMBER: _ClassVar[int]
    BUY_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    SELL_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    TAKER_SIDE_FIELD_NUMBER: _ClassVar[int]
    trade_id: int
    terms: TradeTerms
    original_trade_id: int
    time: int
    corrects_trade_id: int
    report_id: int
    buy_order_id: int
    sell_order_id: int
    taker_side: _types_pb2.Side
    def __init__(self, trade_id: _Optional[int] = ..., terms: _Optional[_Union[TradeTerms, _Mapping]] = ..., original_trade_id: _Optional[int] = ..., time: _Optional[int] = ..., corrects_trade_id: _Optional[int] = ..., report_id: _Optional[int] = ..., buy_order_id: _Optional[int] = ..., sell_order_id: _Optional[int] = ..., taker_side: _Optional[_Union[_types_pb2.Side, str]] = ...) -> None: ...

class TradeCancelled(_message.Message):
    __slots__ = ("trade", "last_price")
    TRADE_FIELD_NUMBER: _ClassVar[int]
    LAST_PRICE_FIELD_NUMBER: _ClassVar[int]
    trade: SettledTrade
    last_price: int
    def __init__(self, trade: _Optional[_Union[SettledTrade, _Mapping]] = ..., last_price: _Optional[int] = ...) -> None: ...
