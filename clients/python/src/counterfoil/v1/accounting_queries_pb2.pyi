from counterfoil.v1 import accounting_pb2 as _accounting_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import queries_pb2 as _queries_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class TransactionState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TRANSACTION_STATE_UNSPECIFIED: _ClassVar[TransactionState]
    TRANSACTION_STATE_POSTED: _ClassVar[TransactionState]
    TRANSACTION_STATE_PENDING: _ClassVar[TransactionState]
    TRANSACTION_STATE_VOIDED: _ClassVar[TransactionState]
    TRANSACTION_STATE_EXPIRED: _ClassVar[TransactionState]
    TRANSACTION_STATE_REJECTED: _ClassVar[TransactionState]

class DateBasis(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    DATE_BASIS_UNSPECIFIED: _ClassVar[DateBasis]
    DATE_BASIS_EFFECTIVE: _ClassVar[DateBasis]
    DATE_BASIS_RECORDED: _ClassVar[DateBasis]

class EntryKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ENTRY_KIND_UNSPECIFIED: _ClassVar[EntryKind]
    ENTRY_KIND_TRANSACTION: _ClassVar[EntryKind]
    ENTRY_KIND_CAPTURE: _ClassVar[EntryKind]
    ENTRY_KIND_REVERSAL: _ClassVar[EntryKind]
    ENTRY_KIND_TRANSFER: _ClassVar[EntryKind]
    ENTRY_KIND_TRADE: _ClassVar[EntryKind]
    ENTRY_KIND_FEE: _ClassVar[EntryKind]
    ENTRY_KIND_STOCK: _ClassVar[EntryKind]
    ENTRY_KIND_PRODUCTION: _ClassVar[EntryKind]
    ENTRY_KIND_REPORTED_TRADE: _ClassVar[EntryKind]
    ENTRY_KIND_TRADE_CANCELLATION: _ClassVar[EntryKind]
    ENTRY_KIND_TRADE_CORRECTION: _ClassVar[EntryKind]

class Grouping(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    GROUPING_UNSPECIFIED: _ClassVar[Grouping]
    GROUPING_ACCOUNT: _ClassVar[Grouping]
    GROUPING_PREFIX: _ClassVar[Grouping]
    GROUPING_TYPE: _ClassVar[Grouping]
TRANSACTION_STATE_UNSPECIFIED: TransactionState
TRANSACTION_STATE_POSTED: TransactionState
TRANSACTION_STATE_PENDING: TransactionState
TRANSACTION_STATE_VOIDED: TransactionState
TRANSACTION_STATE_EXPIRED: TransactionState
TRANSACTION_STATE_REJECTED: TransactionState
DATE_BASIS_UNSPECIFIED: DateBasis
DATE_BASIS_EFFECTIVE: DateBasis
DATE_BASIS_RECORDED: DateBasis
ENTRY_KIND_UNSPECIFIED: EntryKind
ENTRY_KIND_TRANSACTION: EntryKind
ENTRY_KIND_CAPTURE: EntryKind
ENTRY_KIND_REVERSAL: EntryKind
ENTRY_KIND_TRANSFER: EntryKind
ENTRY_KIND_TRADE: EntryKind
ENTRY_KIND_FEE: EntryKind
ENTRY_KIND_STOCK: EntryKind
ENTRY_KIND_PRODUCTION: EntryKind
ENTRY_KIND_REPORTED_TRADE: EntryKind
ENTRY_KIND_TRADE_CANCELLATION: EntryKind
ENTRY_KIND_TRADE_CORRECTION: EntryKind
GROUPING_UNSPECIFIED: Grouping
GROUPING_ACCOUNT: Grouping
GROUPING_PREFIX: Grouping
GROUPING_TYPE: Grouping

class AccountLabel(_message.Message):
    __slots__ = ("account_id", "name")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    name: str
    def __init__(self, account_id: _Optional[int] = ..., name: _Optional[str] = ...) -> None: ...

class GetAccountNamesRequest(_message.Message):
    __slots__ = ("names", "account_ids", "consistency")
    NAMES_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_IDS_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    names: _containers.RepeatedScalarFieldContainer[str]
    account_ids: _containers.RepeatedScalarFieldContainer[int]
    consistency: _types_pb2.Consistency
    def __init__(self, names: _Optional[_Iterable[str]] = ..., account_ids: _Optional[_Iterable[int]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetAccountNamesResponse(_message.Message):
    __slots__ = ("accounts", "position")
    ACCOUNTS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    accounts: _containers.RepeatedCompositeFieldContainer[AccountLabel]
    position: _types_pb2.Position
    def __init__(self, accounts: _Optional[_Iterable[_Union[AccountLabel, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListNamedAccountsRequest(_message.Message):
    __slots__ = ("name_prefix", "type", "metadata_value", "metadata_key", "page", "consistency")
    NAME_PREFIX_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    METADATA_VALUE_FIELD_NUMBER: _ClassVar[int]
    METADATA_KEY_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    name_prefix: str
    type: _accounting_pb2.AccountType
    metadata_value: str
    metadata_key: str
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, name_prefix: _Optional[str] = ..., type: _Optional[_Union[_accounting_pb2.AccountType, str]] = ..., metadata_value: _Optional[str] = ..., metadata_key: _Optional[str] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class AccountBalances(_message.Message):
    __slots__ = ("account", "balances", "balances_truncated")
    ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    BALANCES_FIELD_NUMBER: _ClassVar[int]
    BALANCES_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    account: _queries_pb2.Account
    balances: _containers.RepeatedCompositeFieldContainer[_types_pb2.Balance]
    balances_truncated: bool
    def __init__(self, account: _Optional[_Union[_queries_pb2.Account, _Mapping]] = ..., balances: _Optional[_Iterable[_Union[_types_pb2.Balance, _Mapping]]] = ..., balances_truncated: bool = ...) -> None: ...

class ListNamedAccountsResponse(_message.Message):
    __slots__ = ("accounts", "next_page_token", "position")
    ACCOUNTS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    accounts: _containers.RepeatedCompositeFieldContainer[AccountBalances]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, accounts: _Optional[_Iterable[_Union[AccountBalances, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class LegState(_message.Message):
    __slots__ = ("leg", "debit_account_id", "debit_account", "credit_account_id", "credit_account", "asset_id", "posted", "held", "reversed")
    LEG_FIELD_NUMBER: _ClassVar[int]
    DEBIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    DEBIT_ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    CREDIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CREDIT_ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    POSTED_FIELD_NUMBER: _ClassVar[int]
    HELD_FIELD_NUMBER: _ClassVar[int]
    REVERSED_FIELD_NUMBER: _ClassVar[int]
    leg: int
    debit_account_id: int
    debit_account: str
    credit_account_id: int
    credit_account: str
    asset_id: int
    posted: int
    held: int
    reversed: int
    def __init__(self, leg: _Optional[int] = ..., debit_account_id: _Optional[int] = ..., debit_account: _Optional[str] = ..., credit_account_id: _Optional[int] = ..., credit_account: _Optional[str] = ..., asset_id: _Optional[int] = ..., posted: _Optional[int] = ..., held: _Optional[int] = ..., reversed: _Optional[int] = ...) -> None: ...

class TransactionChange(_message.Message):
    __slots__ = ("change", "reversal", "command_id", "key", "sequence", "time", "effective_date", "memo", "reference", "metadata", "amounts", "reversal_undone")
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    REVERSAL_FIELD_NUMBER: _ClassVar[int]
    COMMAND_ID_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_DATE_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    AMOUNTS_FIELD_NUMBER: _ClassVar[int]
    REVERSAL_UNDONE_FIELD_NUMBER: _ClassVar[int]
    change: _accounting_pb2.LegChange
    reversal: bool
    command_id: bytes
    key: str
    sequence: int
    time: int
    effective_date: str
    memo: str
    reference: str
    metadata: _containers.RepeatedCompositeFieldContainer[_accounting_pb2.MetadataEntry]
    amounts: _containers.RepeatedScalarFieldContainer[int]
    reversal_undone: bool
    def __init__(self, change: _Optional[_Union[_accounting_pb2.LegChange, str]] = ..., reversal: bool = ..., command_id: _Optional[bytes] = ..., key: _Optional[str] = ..., sequence: _Optional[int] = ..., time: _Optional[int] = ..., effective_date: _Optional[str] = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., metadata: _Optional[_Iterable[_Union[_accounting_pb2.MetadataEntry, _Mapping]]] = ..., amounts: _Optional[_Iterable[int]] = ..., reversal_undone: bool = ...) -> None: ...

class TransactionDetails(_message.Message):
    __slots__ = ("transaction_id", "key", "state", "rejection", "legs", "legs_hidden", "memo", "reference", "metadata", "effective_date", "sequence", "time", "expires_at", "original_id", "original_key", "forced")
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    REJECTION_FIELD_NUMBER: _ClassVar[int]
    LEGS_FIELD_NUMBER: _ClassVar[int]
    LEGS_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_DATE_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    ORIGINAL_ID_FIELD_NUMBER: _ClassVar[int]
    ORIGINAL_KEY_FIELD_NUMBER: _ClassVar[int]
    FORCED_FIELD_NUMBER: _ClassVar[int]
    transaction_id: bytes
    key: str
    state: TransactionState
    rejection: _types_pb2.Rejection
    legs: _containers.RepeatedCompositeFieldContainer[LegState]
    legs_hidden: bool
    memo: str
    reference: str
    metadata: _containers.RepeatedCompositeFieldContainer[_accounting_pb2.MetadataEntry]
    effective_date: str
    sequence: int
    time: int
    expires_at: int
    original_id: bytes
    original_key: str
    forced: bool
    def __init__(self, transaction_id: _Optional[bytes] = ..., key: _Optional[str] = ..., state: _Optional[_Union[TransactionState, str]] = ..., rejection: _Optional[_Union[_types_pb2.Rejection, str]] = ..., legs: _Optional[_Iterable[_Union[LegState, _Mapping]]] = ..., legs_hidden: bool = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., metadata: _Optional[_Iterable[_Union[_accounting_pb2.MetadataEntry, _Mapping]]] = ..., effective_date: _Optional[str] = ..., sequence: _Optional[int] = ..., time: _Optional[int] = ..., expires_at: _Optional[int] = ..., original_id: _Optional[bytes] = ..., original_key: _Optional[str] = ..., forced: bool = ...) -> None: ...

class GetTransactionRequest(_message.Message):
    __slots__ = ("transaction_id", "consistency", "page")
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    transaction_id: bytes
    consistency: _types_pb2.Consistency
    page: _queries_pb2.Page
    def __init__(self, transaction_id: _Optional[bytes] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ...) -> None: ...

class GetTransactionResponse(_message.Message):
    __slots__ = ("transaction", "changes", "next_page_token", "position")
    TRANSACTION_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    transaction: TransactionDetails
    changes: _containers.RepeatedCompositeFieldContainer[TransactionChange]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, transaction: _Optional[_Union[TransactionDetails, _Mapping]] = ..., changes: _Optional[_Iterable[_Union[TransactionChange, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListTransactionsRequest(_message.Message):
    __slots__ = ("reference", "metadata_value", "metadata_key", "name_prefix", "page", "consistency", "from_date", "through_date")
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    METADATA_VALUE_FIELD_NUMBER: _ClassVar[int]
    METADATA_KEY_FIELD_NUMBER: _ClassVar[int]
    NAME_PREFIX_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    FROM_DATE_FIELD_NUMBER: _ClassVar[int]
    THROUGH_DATE_FIELD_NUMBER: _ClassVar[int]
    reference: str
    metadata_value: str
    metadata_key: str
    name_prefix: str
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    from_date: str
    through_date: str
    def __init__(self, reference: _Optional[str] = ..., metadata_value: _Optional[str] = ..., metadata_key: _Optional[str] = ..., name_prefix: _Optional[str] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., from_date: _Optional[str] = ..., through_date: _Optional[str] = ...) -> None: ...

class ListTransactionsResponse(_message.Message):
    __slots__ = ("transactions", "next_page_token", "position")
    TRANSACTIONS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    transactions: _containers.RepeatedCompositeFieldContainer[TransactionDetails]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, transactions: _Optional[_Iterable[_Union[TransactionDetails, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListHoldsRequest(_message.Message):
    __slots__ = ("account_id", "side", "page", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    SIDE_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    side: _accounting_pb2.EntrySide
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., side: _Optional[_Union[_accounting_pb2.EntrySide, str]] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class HeldLeg(_message.Message):
    __slots__ = ("transaction_id", "transfer_id", "key", "leg", "memo", "reference", "sequence", "time", "expires_at", "details_unavailable")
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    LEG_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    DETAILS_UNAVAILABLE_FIELD_NUMBER: _ClassVar[int]
    transaction_id: bytes
    transfer_id: bytes
    key: str
    leg: LegState
    memo: str
    reference: str
    sequence: int
    time: int
    expires_at: int
    details_unavailable: bool
    def __init__(self, transaction_id: _Optional[bytes] = ..., transfer_id: _Optional[bytes] = ..., key: _Optional[str] = ..., leg: _Optional[_Union[LegState, _Mapping]] = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., sequence: _Optional[int] = ..., time: _Optional[int] = ..., expires_at: _Optional[int] = ..., details_unavailable: bool = ...) -> None: ...

class ListHoldsResponse(_message.Message):
    __slots__ = ("holds", "next_page_token", "position")
    HOLDS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    holds: _containers.RepeatedCompositeFieldContainer[HeldLeg]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, holds: _Optional[_Iterable[_Union[HeldLeg, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetStatementRequest(_message.Message):
    __slots__ = ("account_id", "asset_id", "from_date", "through_date", "basis", "page", "consistency")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_DATE_FIELD_NUMBER: _ClassVar[int]
    THROUGH_DATE_FIELD_NUMBER: _ClassVar[int]
    BASIS_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    from_date: str
    through_date: str
    basis: DateBasis
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., from_date: _Optional[str] = ..., through_date: _Optional[str] = ..., basis: _Optional[_Union[DateBasis, str]] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class StatementLine(_message.Message):
    __slots__ = ("sequence", "time", "effective_date", "kind", "asset_id", "amount", "balance", "memo", "reference", "counterparties", "transaction_id", "transfer_id", "key", "order_id", "trade_id")
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_DATE_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNT_FIELD_NUMBER: _ClassVar[int]
    BALANCE_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    COUNTERPARTIES_FIELD_NUMBER: _ClassVar[int]
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    sequence: int
    time: int
    effective_date: str
    kind: EntryKind
    asset_id: int
    amount: int
    balance: int
    memo: str
    reference: str
    counterparties: _containers.RepeatedCompositeFieldContainer[AccountLabel]
    transaction_id: bytes
    transfer_id: bytes
    key: str
    order_id: int
    trade_id: int
    def __init__(self, sequence: _Optional[int] = ..., time: _Optional[int] = ..., effective_date: _Optional[str] = ..., kind: _Optional[_Union[EntryKind, str]] = ..., asset_id: _Optional[int] = ..., amount: _Optional[int] = ..., balance: _Optional[int] = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., counterparties: _Optional[_Iterable[_Union[AccountLabel, _Mapping]]] = ..., transaction_id: _Optional[bytes] = ..., transfer_id: _Optional[bytes] = ..., key: _Optional[str] = ..., order_id: _Optional[int] = ..., trade_id: _Optional[int] = ...) -> None: ...

class StatementBalance(_message.Message):
    __slots__ = ("asset_id", "opening", "closing")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    OPENING_FIELD_NUMBER: _ClassVar[int]
    CLOSING_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    opening: int
    closing: int
    def __init__(self, asset_id: _Optional[int] = ..., opening: _Optional[int] = ..., closing: _Optional[int] = ...) -> None: ...

class GetStatementResponse(_message.Message):
    __slots__ = ("account", "balances", "lines", "next_page_token", "position")
    ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    BALANCES_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    account: _queries_pb2.Account
    balances: _containers.RepeatedCompositeFieldContainer[StatementBalance]
    lines: _containers.RepeatedCompositeFieldContainer[StatementLine]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, account: _Optional[_Union[_queries_pb2.Account, _Mapping]] = ..., balances: _Optional[_Iterable[_Union[StatementBalance, _Mapping]]] = ..., lines: _Optional[_Iterable[_Union[StatementLine, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetTrialBalanceRequest(_message.Message):
    __slots__ = ("through_date", "basis", "grouping", "name_prefix", "depth", "asset_id", "at_sequence", "include_zero", "page", "consistency", "from_date", "income_statement", "include_stock_value", "infer_closing_entries", "include_closing_entries")
    THROUGH_DATE_FIELD_NUMBER: _ClassVar[int]
    BASIS_FIELD_NUMBER: _ClassVar[int]
    GROUPING_FIELD_NUMBER: _ClassVar[int]
    NAME_PREFIX_FIELD_NUMBER: _ClassVar[int]
    DEPTH_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    AT_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_ZERO_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    FROM_DATE_FIELD_NUMBER: _ClassVar[int]
    INCOME_STATEMENT_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_STOCK_VALUE_FIELD_NUMBER: _ClassVar[int]
    INFER_CLOSING_ENTRIES_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_CLOSING_ENTRIES_FIELD_NUMBER: _ClassVar[int]
    through_date: str
    basis: DateBasis
    grouping: Grouping
    name_prefix: str
    depth: int
    asset_id: int
    at_sequence: int
    include_zero: bool
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    from_date: str
    income_statement: bool
    include_stock_value: bool
    infer_closing_entries: bool
    include_closing_entries: bool
    def __init__(self, through_date: _Optional[str] = ..., basis: _Optional[_Union[DateBasis, str]] = ..., grouping: _Optional[_Union[Grouping, str]] = ..., name_prefix: _Optional[str] = ..., depth: _Optional[int] = ..., asset_id: _Optional[int] = ..., at_sequence: _Optional[int] = ..., include_zero: bool = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., from_date: _Optional[str] = ..., income_statement: bool = ..., include_stock_value: bool = ..., infer_closing_entries: bool = ..., include_closing_entries: bool = ...) -> None: ...

class TrialBalanceRow(_message.Message):
    __slots__ = ("account_id", "name", "type", "asset_id", "debit", "credit")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    DEBIT_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    name: str
    type: _accounting_pb2.AccountType
    asset_id: int
    debit: int
    credit: int
    def __init__(self, account_id: _Optional[int] = ..., name: _Optional[str] = ..., type: _Optional[_Union[_accounting_pb2.AccountType, str]] = ..., asset_id: _Optional[int] = ..., debit: _Optional[int] = ..., credit: _Optional[int] = ...) -> None: ...

class TrialBalanceTotal(_message.Message):
    __slots__ = ("asset_id", "debit", "credit")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    DEBIT_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    debit: int
    credit: int
    def __init__(self, asset_id: _Optional[int] = ..., debit: _Optional[int] = ..., credit: _Optional[int] = ...) -> None: ...

class GetTrialBalanceResponse(_message.Message):
    __slots__ = ("rows", "totals", "closed_through_date", "next_page_token", "position", "inferred_closing_entries")
    ROWS_FIELD_NUMBER: _ClassVar[int]
    TOTALS_FIELD_NUMBER: _ClassVar[int]
    CLOSED_THROUGH_DATE_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    INFERRED_CLOSING_ENTRIES_FIELD_NUMBER: _ClassVar[int]
    rows: _containers.RepeatedCompositeFieldContainer[TrialBalanceRow]
    totals: _containers.RepeatedCompositeFieldContainer[TrialBalanceTotal]
    closed_through_date: str
    next_page_token: str
    position: _types_pb2.Position
    inferred_closing_entries: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, rows: _Optional[_Iterable[_Union[TrialBalanceRow, _Mapping]]] = ..., totals: _Optional[_Iterable[_Union[TrialBalanceTotal, _Mapping]]] = ..., closed_through_date: _Optional[str] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., inferred_closing_entries: _Optional[_Iterable[int]] = ...) -> None: ...
