from counterfoil.v1 import accounting_pb2 as _accounting_pb2
from counterfoil.v1 import commands_pb2 as _commands_pb2
from counterfoil.v1 import events_pb2 as _events_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from counterfoil.v1 import venue_pb2 as _venue_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class TransferState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TRANSFER_STATE_UNSPECIFIED: _ClassVar[TransferState]
    TRANSFER_STATE_POSTED: _ClassVar[TransferState]
    TRANSFER_STATE_PENDING: _ClassVar[TransferState]
    TRANSFER_STATE_REJECTED: _ClassVar[TransferState]
    TRANSFER_STATE_VOIDED: _ClassVar[TransferState]
    TRANSFER_STATE_EXPIRED: _ClassVar[TransferState]

class CommandScope(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    COMMAND_SCOPE_UNSPECIFIED: _ClassVar[CommandScope]
    COMMAND_SCOPE_ADMIN: _ClassVar[CommandScope]
    COMMAND_SCOPE_TRANSFER: _ClassVar[CommandScope]
    COMMAND_SCOPE_TRADING: _ClassVar[CommandScope]
    COMMAND_SCOPE_PRODUCTION: _ClassVar[CommandScope]
TRANSFER_STATE_UNSPECIFIED: TransferState
TRANSFER_STATE_POSTED: TransferState
TRANSFER_STATE_PENDING: TransferState
TRANSFER_STATE_REJECTED: TransferState
TRANSFER_STATE_VOIDED: TransferState
TRANSFER_STATE_EXPIRED: TransferState
COMMAND_SCOPE_UNSPECIFIED: CommandScope
COMMAND_SCOPE_ADMIN: CommandScope
COMMAND_SCOPE_TRANSFER: CommandScope
COMMAND_SCOPE_TRADING: CommandScope
COMMAND_SCOPE_PRODUCTION: CommandScope

class Page(_message.Message):
    __slots__ = ("size", "token", "descending")
    SIZE_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    DESCENDING_FIELD_NUMBER: _ClassVar[int]
    size: int
    token: str
    descending: bool
    def __init__(self, size: _Optional[int] = ..., token: _Optional[str] = ..., descending: bool = ...) -> None: ...

class Asset(_message.Message):
    __slots__ = ("asset_id", "code", "scale", "kind")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    CODE_FIELD_NUMBER: _ClassVar[int]
    SCALE_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    code: str
    scale: int
    kind: _types_pb2.AssetKind
    def __init__(self, asset_id: _Optional[int] = ..., code: _Optional[str] = ..., scale: _Optional[int] = ..., kind: _Optional[_Union[_types_pb2.AssetKind, str]] = ...) -> None: ...

class Market(_message.Message):
    __slots__ = ("market_id", "symbol", "base_asset_id", "quote_asset_id", "tick", "lot", "maker_fee", "taker_fee", "fee_account_id", "quantity_max", "notional_max", "phase", "last_price", "bands", "auction_price", "reopens_at", "schedule", "suspended", "delisted", "auction_rules", "calendar", "band_low", "band_high", "schedule_ends_at", "reference_price", "auction_kind", "trading_date", "price_decimals", "unit_fees", "phase_set_by", "notional_min")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SYMBOL_FIELD_NUMBER: _ClassVar[int]
    BASE_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUOTE_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    TICK_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    MAKER_FEE_FIELD_NUMBER: _ClassVar[int]
    TAKER_FEE_FIELD_NUMBER: _ClassVar[int]
    FEE_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_MAX_FIELD_NUMBER: _ClassVar[int]
    NOTIONAL_MAX_FIELD_NUMBER: _ClassVar[int]
    PHASE_FIELD_NUMBER: _ClassVar[int]
    LAST_PRICE_FIELD_NUMBER: _ClassVar[int]
    BANDS_FIELD_NUMBER: _ClassVar[int]
    AUCTION_PRICE_FIELD_NUMBER: _ClassVar[int]
    REOPENS_AT_FIELD_NUMBER: _ClassVar[int]
    SCHEDULE_FIELD_NUMBER: _ClassVar[int]
    SUSPENDED_FIELD_NUMBER: _ClassVar[int]
    DELISTED_FIELD_NUMBER: _ClassVar[int]
    AUCTION_RULES_FIELD_NUMBER: _ClassVar[int]
    CALENDAR_FIELD_NUMBER: _ClassVar[int]
    BAND_LOW_FIELD_NUMBER: _ClassVar[int]
    BAND_HIGH_FIELD_NUMBER: _ClassVar[int]
    SCHEDULE_ENDS_AT_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_PRICE_FIELD_NUMBER: _ClassVar[int]
    AUCTION_KIND_FIELD_NUMBER: _ClassVar[int]
    TRADING_DATE_FIELD_NUMBER: _ClassVar[int]
    PRICE_DECIMALS_FIELD_NUMBER: _ClassVar[int]
    UNIT_FEES_FIELD_NUMBER: _ClassVar[int]
    PHASE_SET_BY_FIELD_NUMBER: _ClassVar[int]
    NOTIONAL_MIN_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    symbol: str
    base_asset_id: int
    quote_asset_id: int
    tick: int
    lot: int
    maker_fee: int
    taker_fee: int
    fee_account_id: int
    quantity_max: int
    notional_max: int
    phase: _types_pb2.Phase
    last_price: int
    bands: _commands_pb2.PriceBands
    auction_price: int
    reopens_at: int
    schedule: _containers.RepeatedCompositeFieldContainer[_commands_pb2.PhaseChange]
    suspended: bool
    delisted: bool
    auction_rules: _venue_pb2.AuctionRules
    calendar: _venue_pb2.TradingCalendar
    band_low: int
    band_high: int
    schedule_ends_at: int
    reference_price: int
    auction_kind: _types_pb2.AuctionKind
    trading_date: str
    price_decimals: int
    unit_fees: _venue_pb2.UnitFees
    phase_set_by: _venue_pb2.PhaseSetter
    notional_min: int
    def __init__(self, market_id: _Optional[int] = ..., symbol: _Optional[str] = ..., base_asset_id: _Optional[int] = ..., quote_asset_id: _Optional[int] = ..., tick: _Optional[int] = ..., lot: _Optional[int] = ..., maker_fee: _Optional[int] = ..., taker_fee: _Optional[int] = ..., fee_account_id: _Optional[int] = ..., quantity_max: _Optional[int] = ..., notional_max: _Optional[int] = ..., phase: _Optional[_Union[_types_pb2.Phase, str]] = ..., last_price: _Optional[int] = ..., bands: _Optional[_Union[_commands_pb2.PriceBands, _Mapping]] = ..., auction_price: _Optional[int] = ..., reopens_at: _Optional[int] = ..., schedule: _Optional[_Iterable[_Union[_commands_pb2.PhaseChange, _Mapping]]] = ..., suspended: bool = ..., delisted: bool = ..., auction_rules: _Optional[_Union[_venue_pb2.AuctionRules, _Mapping]] = ..., calendar: _Optional[_Union[_venue_pb2.TradingCalendar, _Mapping]] = ..., band_low: _Optional[int] = ..., band_high: _Optional[int] = ..., schedule_ends_at: _Optional[int] = ..., reference_price: _Optional[int] = ..., auction_kind: _Optional[_Union[_types_pb2.AuctionKind, str]] = ..., trading_date: _Optional[str] = ..., price_decimals: _Optional[int] = ..., unit_fees: _Optional[_Union[_venue_pb2.UnitFees, _Mapping]] = ..., phase_set_by: _Optional[_Union[_venue_pb2.PhaseSetter, str]] = ..., notional_min: _Optional[int] = ...) -> None: ...

class Account(_message.Message):
    __slots__ = ("account_id", "state", "issuer", "restricted", "user_data", "name", "type", "normal_side", "metadata", "self_trade_group")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    ISSUER_FIELD_NUMBER: _ClassVar[int]
    RESTRICTED_FIELD_NUMBER: _ClassVar[int]
    USER_DATA_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    NORMAL_SIDE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    SELF_TRADE_GROUP_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    state: _types_pb2.AccountState
    issuer: bool
    restricted: bool
    user_data: bytes
    name: str
    type: _accounting_pb2.AccountType
    normal_side: _accounting_pb2.EntrySide
    metadata: _containers.RepeatedCompositeFieldContainer[_accounting_pb2.MetadataEntry]
    self_trade_group: str
    def __init__(self, account_id: _Optional[int] = ..., state: _Optional[_Union[_types_pb2.AccountState, str]] = ..., issuer: bool = ..., restricted: bool = ..., user_data: _Optional[bytes] = ..., name: _Optional[str] = ..., type: _Optional[_Union[_accounting_pb2.AccountType, str]] = ..., normal_side: _Optional[_Union[_accounting_pb2.EntrySide, str]] = ..., metadata: _Optional[_Iterable[_Union[_accounting_pb2.MetadataEntry, _Mapping]]] = ..., self_trade_group: _Optional[str] = ...) -> None: ...

class Order(_message.Message):
    __slots__ = ("order_id", "client_order_id", "account_id", "market_id", "side", "status", "quantity", "filled", "open", "limit_price", "worst_price", "quote_budget", "time_in_force", "expires_at", "post_only", "self_trade_prevention", "filled_notional", "fees", "reserved", "accepted_at", "end_reason", "principal_id", "stop_price", "waiting", "display_quantity", "trail", "stop_limit_price", "stop_worst_price", "client_order_key", "trail_rate", "activation_price", "session_id", "details_unavailable", "protection_rate", "lease_id", "short_sale", "quote", "keep_on_disconnect")
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    FILLED_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    LIMIT_PRICE_FIELD_NUMBER: _ClassVar[int]
    WORST_PRICE_FIELD_NUMBER: _ClassVar[int]
    QUOTE_BUDGET_FIELD_NUMBER: _ClassVar[int]
    TIME_IN_FORCE_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    POST_ONLY_FIELD_NUMBER: _ClassVar[int]
    SELF_TRADE_PREVENTION_FIELD_NUMBER: _ClassVar[int]
    FILLED_NOTIONAL_FIELD_NUMBER: _ClassVar[int]
    FEES_FIELD_NUMBER: _ClassVar[int]
    RESERVED_FIELD_NUMBER: _ClassVar[int]
    ACCEPTED_AT_FIELD_NUMBER: _ClassVar[int]
    END_REASON_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_ID_FIELD_NUMBER: _ClassVar[int]
    STOP_PRICE_FIELD_NUMBER: _ClassVar[int]
    WAITING_FIELD_NUMBER: _ClassVar[int]
    DISPLAY_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    TRAIL_FIELD_NUMBER: _ClassVar[int]
    STOP_LIMIT_PRICE_FIELD_NUMBER: _ClassVar[int]
    STOP_WORST_PRICE_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ORDER_KEY_FIELD_NUMBER: _ClassVar[int]
    TRAIL_RATE_FIELD_NUMBER: _ClassVar[int]
    ACTIVATION_PRICE_FIELD_NUMBER: _ClassVar[int]
    SESSION_ID_FIELD_NUMBER: _ClassVar[int]
    DETAILS_UNAVAILABLE_FIELD_NUMBER: _ClassVar[int]
    PROTECTION_RATE_FIELD_NUMBER: _ClassVar[int]
    LEASE_ID_FIELD_NUMBER: _ClassVar[int]
    SHORT_SALE_FIELD_NUMBER: _ClassVar[int]
    QUOTE_FIELD_NUMBER: _ClassVar[int]
    KEEP_ON_DISCONNECT_FIELD_NUMBER: _ClassVar[int]
    order_id: int
    client_order_id: bytes
    account_id: int
    market_id: int
    side: _types_pb2.Side
    status: _types_pb2.OrderStatus
    quantity: int
    filled: int
    open: int
    limit_price: int
    worst_price: int
    quote_budget: int
    time_in_force: _types_pb2.TimeInForce
    expires_at: int
    post_only: bool
    self_trade_prevention: _types_pb2.SelfTradePrevention
    filled_notional: int
    fees: int
    reserved: int
    accepted_at: int
    end_reason: _types_pb2.CancelReason
    principal_id: int
    stop_price: int
    waiting: bool
    display_quantity: int
    trail: int
    stop_limit_price: int
    stop_worst_price: int
    client_order_key: str
    trail_rate: int
    activation_price: int
    session_id: int
    details_unavailable: bool
    protection_rate: int
    lease_id: int
    short_sale: bool
    quote: bool
    keep_on_disconnect: bool
    def __init__(self, order_id: _Optional[int] = ..., client_order_id: _Optional[bytes] = ..., account_id: _Optional[int] = ..., market_id: _Optional[int] = ..., side: _Optional[_Union[_types_pb2.Side, str]] = ..., status: _Optional[_Union[_types_pb2.OrderStatus, str]] = ..., quantity: _Optional[int] = ..., filled: _Optional[int] = ..., open: _Optional[int] = ..., limit_price: _Optional[int] = ..., worst_price: _Optional[int] = ..., quote_budget: _Optional[int] = ..., time_in_force: _Optional[_Union[_types_pb2.TimeInForce, str]] = ..., expires_at: _Optional[int] = ..., post_only: bool = ..., self_trade_prevention: _Optional[_Union[_types_pb2.SelfTradePrevention, str]] = ..., filled_notional: _Optional[int] = ..., fees: _Optional[int] = ..., reserved: _Optional[int] = ..., accepted_at: _Optional[int] = ..., end_reason: _Optional[_Union[_types_pb2.CancelReason, str]] = ..., principal_id: _Optional[int] = ..., stop_price: _Optional[int] = ..., waiting: bool = ..., display_quantity: _Optional[int] = ..., trail: _Optional[int] = ..., stop_limit_price: _Optional[int] = ..., stop_worst_price: _Optional[int] = ..., client_order_key: _Optional[str] = ..., trail_rate: _Optional[int] = ..., activation_price: _Optional[int] = ..., session_id: _Optional[int] = ..., details_unavailable: bool = ..., protection_rate: _Optional[int] = ..., lease_id: _Optional[int] = ..., short_sale: bool = ..., quote: bool = ..., keep_on_disconnect: bool = ...) -> None: ...

class PendingTransfer(_message.Message):
    __slots__ = ("transfer_id", "transfer", "sequence")
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    transfer_id: bytes
    transfer: _commands_pb2.Transfer
    sequence: int
    def __init__(self, transfer_id: _Optional[bytes] = ..., transfer: _Optional[_Union[_commands_pb2.Transfer, _Mapping]] = ..., sequence: _Optional[int] = ...) -> None: ...

class Hold(_message.Message):
    __slots__ = ("asset_id", "amount", "order_id", "transfer_id", "work_order_id", "transaction_id", "report_id")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNT_FIELD_NUMBER: _ClassVar[int]
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    REPORT_ID_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    amount: int
    order_id: int
    transfer_id: bytes
    work_order_id: int
    transaction_id: bytes
    report_id: int
    def __init__(self, asset_id: _Optional[int] = ..., amount: _Optional[int] = ..., order_id: _Optional[int] = ..., transfer_id: _Optional[bytes] = ..., work_order_id: _Optional[int] = ..., transaction_id: _Optional[bytes] = ..., report_id: _Optional[int] = ...) -> None: ...

class GetAssetRequest(_message.Message):
    __slots__ = ("asset_id", "code", "consistency")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    CODE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    code: str
    consistency: _types_pb2.Consistency
    def __init__(self, asset_id: _Optional[int] = ..., code: _Optional[str] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetAssetResponse(_message.Message):
    __slots__ = ("asset", "position")
    ASSET_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    asset: Asset
    position: _types_pb2.Position
    def __init__(self, asset: _Optional[_Union[Asset, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListAssetsRequest(_message.Message):
    __slots__ = ("page", "consistency")
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    page: Page
    consistency: _types_pb2.Consistency
    def __init__(self, page: _Optional[_Union[Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListAssetsResponse(_message.Message):
    __slots__ = ("assets", "next_page_token", "position")
    ASSETS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    assets: _containers.RepeatedCompositeFieldContainer[Asset]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, assets: _Optional[_Iterable[_Union[Asset, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetMarketRequest(_message.Message):
    __slots__ = ("market_id", "symbol", "consistency")
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SYMBOL_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    market_id: int
    symbol: str
    consistency: _types_pb2.Consistency
    def __init__(self, market_id: _Optional[int] = ..., symbol: _Optional[str] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetMarketResponse(_message.Message):
    __slots__ = ("market", "position")
    MARKET_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    market: Market
    position: _types_pb2.Position
    def __init__(self, market: _Optional[_Union[Market, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListMarketsRequest(_message.Message):
    __slots__ = ("page", "consistency")
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    page: Page
    consistency: _types_pb2.Consistency
    def __init__(self, page: _Optional[_Union[Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListMarketsResponse(_message.Message):
    __slots__ = ("markets", "next_page_token", "position")
    MARKETS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    markets: _containers.RepeatedCompositeFieldContainer[Market]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, markets: _Optional[_Iterable[_Union[Market, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetAccountRequest(_message.Message):
    __slots__ = ("account_id", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetAccountResponse(_message.Message):
    __slots__ = ("account", "balances", "holds", "holds_truncated", "position", "trading_limits", "expected")
    ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    BALANCES_FIELD_NUMBER: _ClassVar[int]
    HOLDS_FIELD_NUMBER: _ClassVar[int]
    HOLDS_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    TRADING_LIMITS_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_FIELD_NUMBER: _ClassVar[int]
    account: Account
    balances: _containers.RepeatedCompositeFieldContainer[_types_pb2.Balance]
    holds: _containers.RepeatedCompositeFieldContainer[Hold]
    holds_truncated: bool
    position: _types_pb2.Position
    trading_limits: _containers.RepeatedCompositeFieldContainer[_commands_pb2.SetTradingLimits]
    expected: _containers.RepeatedCompositeFieldContainer[_types_pb2.NormalBalance]
    def __init__(self, account: _Optional[_Union[Account, _Mapping]] = ..., balances: _Optional[_Iterable[_Union[_types_pb2.Balance, _Mapping]]] = ..., holds: _Optional[_Iterable[_Union[Hold, _Mapping]]] = ..., holds_truncated: bool = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., trading_limits: _Optional[_Iterable[_Union[_commands_pb2.SetTradingLimits, _Mapping]]] = ..., expected: _Optional[_Iterable[_Union[_types_pb2.NormalBalance, _Mapping]]] = ...) -> None: ...

class ListAccountsRequest(_message.Message):
    __slots__ = ("page", "consistency")
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    page: Page
    consistency: _types_pb2.Consistency
    def __init__(self, page: _Optional[_Union[Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListAccountsResponse(_message.Message):
    __slots__ = ("accounts", "next_page_token", "position")
    ACCOUNTS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    accounts: _containers.RepeatedCompositeFieldContainer[Account]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, accounts: _Optional[_Iterable[_Union[Account, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListBalancesRequest(_message.Message):
    __slots__ = ("account_id", "at_sequence", "consistency", "page", "at_time")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    AT_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    AT_TIME_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    at_sequence: int
    consistency: _types_pb2.Consistency
    page: Page
    at_time: int
    def __init__(self, account_id: _Optional[int] = ..., at_sequence: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., page: _Optional[_Union[Page, _Mapping]] = ..., at_time: _Optional[int] = ...) -> None: ...

class ListBalancesResponse(_message.Message):
    __slots__ = ("balances", "position", "next_page_token")
    BALANCES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    balances: _containers.RepeatedCompositeFieldContainer[_types_pb2.Balance]
    position: _types_pb2.Position
    next_page_token: str
    def __init__(self, balances: _Optional[_Iterable[_Union[_types_pb2.Balance, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., next_page_token: _Optional[str] = ...) -> None: ...

class GetOrderRequest(_message.Message):
    __slots__ = ("account_id", "order", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ORDER_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    order: _commands_pb2.OrderReference
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., order: _Optional[_Union[_commands_pb2.OrderReference, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetOrderResponse(_message.Message):
    __slots__ = ("order", "fills", "position")
    ORDER_FIELD_NUMBER: _ClassVar[int]
    FILLS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    order: Order
    fills: _containers.RepeatedCompositeFieldContainer[_events_pb2.Trade]
    position: _types_pb2.Position
    def __init__(self, order: _Optional[_Union[Order, _Mapping]] = ..., fills: _Optional[_Iterable[_Union[_events_pb2.Trade, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListOrdersRequest(_message.Message):
    __slots__ = ("account_id", "market_id", "side", "include_ended", "page", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_ENDED_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    market_id: int
    side: _types_pb2.Side
    include_ended: bool
    page: Page
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., market_id: _Optional[int] = ..., side: _Optional[_Union[_types_pb2.Side, str]] = ..., include_ended: bool = ..., page: _Optional[_Union[Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListOrdersResponse(_message.Message):
    __slots__ = ("orders", "next_page_token", "position")
    ORDERS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    orders: _containers.RepeatedCompositeFieldContainer[Order]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, orders: _Optional[_Iterable[_Union[Order, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListTradesRequest(_message.Message):
    __slots__ = ("account_id", "market_id", "page", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    MARKET_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    market_id: int
    page: Page
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., market_id: _Optional[int] = ..., page: _Optional[_Union[Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListTradesResponse(_message.Message):
    __slots__ = ("trades", "next_page_token", "position")
    TRADES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    trades: _containers.RepeatedCompositeFieldContainer[_events_pb2.Trade]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, trades: _Optional[_Iterable[_Union[_events_pb2.Trade, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListPostingsRequest(_message.Message):
    __slots__ = ("account_id", "asset_id", "page", "consistency", "from_time", "until_time")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    UNTIL_TIME_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    page: Page
    consistency: _types_pb2.Consistency
    from_time: int
    until_time: int
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., page: _Optional[_Union[Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., from_time: _Optional[int] = ..., until_time: _Optional[int] = ...) -> None: ...

class PostingEntry(_message.Message):
    __slots__ = ("sequence", "time", "posting", "command_id", "principal_id", "counterparty_ids", "transfer_id", "command_id_hidden", "principal_hidden", "counterparties_hidden", "transaction_id", "command_key")
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    POSTING_FIELD_NUMBER: _ClassVar[int]
    COMMAND_ID_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_ID_FIELD_NUMBER: _ClassVar[int]
    COUNTERPARTY_IDS_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    COMMAND_ID_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    COUNTERPARTIES_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    COMMAND_KEY_FIELD_NUMBER: _ClassVar[int]
    sequence: int
    time: int
    posting: _types_pb2.Posting
    command_id: bytes
    principal_id: int
    counterparty_ids: _containers.RepeatedScalarFieldContainer[int]
    transfer_id: bytes
    command_id_hidden: bool
    principal_hidden: bool
    counterparties_hidden: bool
    transaction_id: bytes
    command_key: str
    def __init__(self, sequence: _Optional[int] = ..., time: _Optional[int] = ..., posting: _Optional[_Union[_types_pb2.Posting, _Mapping]] = ..., command_id: _Optional[bytes] = ..., principal_id: _Optional[int] = ..., counterparty_ids: _Optional[_Iterable[int]] = ..., transfer_id: _Optional[bytes] = ..., command_id_hidden: bool = ..., principal_hidden: bool = ..., counterparties_hidden: bool = ..., transaction_id: _Optional[bytes] = ..., command_key: _Optional[str] = ...) -> None: ...

class ListPostingsResponse(_message.Message):
    __slots__ = ("postings", "next_page_token", "position")
    POSTINGS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    postings: _containers.RepeatedCompositeFieldContainer[PostingEntry]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, postings: _Optional[_Iterable[_Union[PostingEntry, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetTransferRequest(_message.Message):
    __slots__ = ("transfer_id", "consistency")
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    transfer_id: bytes
    consistency: _types_pb2.Consistency
    def __init__(self, transfer_id: _Optional[bytes] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListTransfersRequest(_message.Message):
    __slots__ = ("account_id", "asset_id", "page", "consistency", "from_time", "until_time", "code", "user_data")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    UNTIL_TIME_FIELD_NUMBER: _ClassVar[int]
    CODE_FIELD_NUMBER: _ClassVar[int]
    USER_DATA_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    page: Page
    consistency: _types_pb2.Consistency
    from_time: int
    until_time: int
    code: int
    user_data: bytes
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., page: _Optional[_Union[Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., from_time: _Optional[int] = ..., until_time: _Optional[int] = ..., code: _Optional[int] = ..., user_data: _Optional[bytes] = ...) -> None: ...

class ListTransfersResponse(_message.Message):
    __slots__ = ("transfers", "next_page_token", "position")
    TRANSFERS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    transfers: _containers.RepeatedCompositeFieldContainer[GetTransferResponse]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, transfers: _Optional[_Iterable[_Union[GetTransferResponse, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetTransferResponse(_message.Message):
    __slots__ = ("transfer_id", "transfer", "state", "rejection", "sequence", "time", "position", "posted_amount", "ended_sequence", "ended_at", "original_id", "reversed_amount", "transfer_key")
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    REJECTION_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    POSTED_AMOUNT_FIELD_NUMBER: _ClassVar[int]
    ENDED_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    ENDED_AT_FIELD_NUMBER: _ClassVar[int]
    ORIGINAL_ID_FIELD_NUMBER: _ClassVar[int]
    REVERSED_AMOUNT_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_KEY_FIELD_NUMBER: _ClassVar[int]
    transfer_id: bytes
    transfer: _commands_pb2.Transfer
    state: TransferState
    rejection: _types_pb2.Rejection
    sequence: int
    time: int
    position: _types_pb2.Position
    posted_amount: int
    ended_sequence: int
    ended_at: int
    original_id: bytes
    reversed_amount: int
    transfer_key: str
    def __init__(self, transfer_id: _Optional[bytes] = ..., transfer: _Optional[_Union[_commands_pb2.Transfer, _Mapping]] = ..., state: _Optional[_Union[TransferState, str]] = ..., rejection: _Optional[_Union[_types_pb2.Rejection, str]] = ..., sequence: _Optional[int] = ..., time: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., posted_amount: _Optional[int] = ..., ended_sequence: _Optional[int] = ..., ended_at: _Optional[int] = ..., original_id: _Optional[bytes] = ..., reversed_amount: _Optional[int] = ..., transfer_key: _Optional[str] = ...) -> None: ...

class GetCommandResultRequest(_message.Message):
    __slots__ = ("scope", "account_id", "id", "consistency")
    SCOPE_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    scope: CommandScope
    account_id: int
    id: bytes
    consistency: _types_pb2.Consistency
    def __init__(self, scope: _Optional[_Union[CommandScope, str]] = ..., account_id: _Optional[int] = ..., id: _Optional[bytes] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetCommandResultResponse(_message.Message):
    __slots__ = ("result", "position", "principal_id", "transfer_id", "transaction_id")
    RESULT_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    position: _types_pb2.Position
    principal_id: int
    transfer_id: bytes
    transaction_id: bytes
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., principal_id: _Optional[int] = ..., transfer_id: _Optional[bytes] = ..., transaction_id: _Optional[bytes] = ...) -> None: ...
