from counterfoil.v1 import access_pb2 as _access_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class AccountType(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ACCOUNT_TYPE_UNSPECIFIED: _ClassVar[AccountType]
    ACCOUNT_TYPE_ASSET: _ClassVar[AccountType]
    ACCOUNT_TYPE_LIABILITY: _ClassVar[AccountType]
    ACCOUNT_TYPE_EQUITY: _ClassVar[AccountType]
    ACCOUNT_TYPE_REVENUE: _ClassVar[AccountType]
    ACCOUNT_TYPE_EXPENSE: _ClassVar[AccountType]

class EntrySide(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ENTRY_SIDE_UNSPECIFIED: _ClassVar[EntrySide]
    ENTRY_SIDE_DEBIT: _ClassVar[EntrySide]
    ENTRY_SIDE_CREDIT: _ClassVar[EntrySide]

class LegChange(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    LEG_CHANGE_UNSPECIFIED: _ClassVar[LegChange]
    LEG_CHANGE_POSTED: _ClassVar[LegChange]
    LEG_CHANGE_HELD: _ClassVar[LegChange]
    LEG_CHANGE_INCREASED: _ClassVar[LegChange]
    LEG_CHANGE_CAPTURED: _ClassVar[LegChange]
    LEG_CHANGE_SETTLED: _ClassVar[LegChange]
    LEG_CHANGE_VOIDED: _ClassVar[LegChange]
    LEG_CHANGE_EXPIRED: _ClassVar[LegChange]
ACCOUNT_TYPE_UNSPECIFIED: AccountType
ACCOUNT_TYPE_ASSET: AccountType
ACCOUNT_TYPE_LIABILITY: AccountType
ACCOUNT_TYPE_EQUITY: AccountType
ACCOUNT_TYPE_REVENUE: AccountType
ACCOUNT_TYPE_EXPENSE: AccountType
ENTRY_SIDE_UNSPECIFIED: EntrySide
ENTRY_SIDE_DEBIT: EntrySide
ENTRY_SIDE_CREDIT: EntrySide
LEG_CHANGE_UNSPECIFIED: LegChange
LEG_CHANGE_POSTED: LegChange
LEG_CHANGE_HELD: LegChange
LEG_CHANGE_INCREASED: LegChange
LEG_CHANGE_CAPTURED: LegChange
LEG_CHANGE_SETTLED: LegChange
LEG_CHANGE_VOIDED: LegChange
LEG_CHANGE_EXPIRED: LegChange

class MetadataEntry(_message.Message):
    __slots__ = ("key", "value")
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    key: str
    value: str
    def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...

class OpenAccount(_message.Message):
    __slots__ = ("name", "type", "metadata", "account_id", "issuer", "restricted", "user_data")
    NAME_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ISSUER_FIELD_NUMBER: _ClassVar[int]
    RESTRICTED_FIELD_NUMBER: _ClassVar[int]
    USER_DATA_FIELD_NUMBER: _ClassVar[int]
    name: str
    type: AccountType
    metadata: _containers.RepeatedCompositeFieldContainer[MetadataEntry]
    account_id: int
    issuer: bool
    restricted: bool
    user_data: bytes
    def __init__(self, name: _Optional[str] = ..., type: _Optional[_Union[AccountType, str]] = ..., metadata: _Optional[_Iterable[_Union[MetadataEntry, _Mapping]]] = ..., account_id: _Optional[int] = ..., issuer: bool = ..., restricted: bool = ..., user_data: _Optional[bytes] = ...) -> None: ...

class DescribeAccount(_message.Message):
    __slots__ = ("account_id", "name", "type", "metadata")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    name: str
    type: AccountType
    metadata: _containers.RepeatedCompositeFieldContainer[MetadataEntry]
    def __init__(self, account_id: _Optional[int] = ..., name: _Optional[str] = ..., type: _Optional[_Union[AccountType, str]] = ..., metadata: _Optional[_Iterable[_Union[MetadataEntry, _Mapping]]] = ...) -> None: ...

class Leg(_message.Message):
    __slots__ = ("debit_account", "credit_account", "asset_id", "amount", "up_to", "debit_account_id", "credit_account_id", "takes_rest", "from_proceeds")
    DEBIT_ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    CREDIT_ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNT_FIELD_NUMBER: _ClassVar[int]
    UP_TO_FIELD_NUMBER: _ClassVar[int]
    DEBIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CREDIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    TAKES_REST_FIELD_NUMBER: _ClassVar[int]
    FROM_PROCEEDS_FIELD_NUMBER: _ClassVar[int]
    debit_account: str
    credit_account: str
    asset_id: int
    amount: int
    up_to: bool
    debit_account_id: int
    credit_account_id: int
    takes_rest: bool
    from_proceeds: bool
    def __init__(self, debit_account: _Optional[str] = ..., credit_account: _Optional[str] = ..., asset_id: _Optional[int] = ..., amount: _Optional[int] = ..., up_to: bool = ..., debit_account_id: _Optional[int] = ..., credit_account_id: _Optional[int] = ..., takes_rest: bool = ..., from_proceeds: bool = ...) -> None: ...

class BalanceCondition(_message.Message):
    __slots__ = ("account_id", "asset_id", "version", "available_min", "available_max", "posted_min", "posted_max")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    AVAILABLE_MIN_FIELD_NUMBER: _ClassVar[int]
    AVAILABLE_MAX_FIELD_NUMBER: _ClassVar[int]
    POSTED_MIN_FIELD_NUMBER: _ClassVar[int]
    POSTED_MAX_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    version: int
    available_min: int
    available_max: int
    posted_min: int
    posted_max: int
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., version: _Optional[int] = ..., available_min: _Optional[int] = ..., available_max: _Optional[int] = ..., posted_min: _Optional[int] = ..., posted_max: _Optional[int] = ...) -> None: ...

class Transaction(_message.Message):
    __slots__ = ("legs", "memo", "reference", "metadata", "effective_date", "pending", "expires_after_seconds", "conditions", "force", "allow_deficit")
    LEGS_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_DATE_FIELD_NUMBER: _ClassVar[int]
    PENDING_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AFTER_SECONDS_FIELD_NUMBER: _ClassVar[int]
    CONDITIONS_FIELD_NUMBER: _ClassVar[int]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    ALLOW_DEFICIT_FIELD_NUMBER: _ClassVar[int]
    legs: _containers.RepeatedCompositeFieldContainer[Leg]
    memo: str
    reference: str
    metadata: _containers.RepeatedCompositeFieldContainer[MetadataEntry]
    effective_date: str
    pending: bool
    expires_after_seconds: int
    conditions: _containers.RepeatedCompositeFieldContainer[BalanceCondition]
    force: bool
    allow_deficit: bool
    def __init__(self, legs: _Optional[_Iterable[_Union[Leg, _Mapping]]] = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., metadata: _Optional[_Iterable[_Union[MetadataEntry, _Mapping]]] = ..., effective_date: _Optional[str] = ..., pending: bool = ..., expires_after_seconds: _Optional[int] = ..., conditions: _Optional[_Iterable[_Union[BalanceCondition, _Mapping]]] = ..., force: bool = ..., allow_deficit: bool = ...) -> None: ...

class PostTransaction(_message.Message):
    __slots__ = ("transaction_id", "amounts", "keep_pending", "memo", "reference", "metadata", "effective_date")
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNTS_FIELD_NUMBER: _ClassVar[int]
    KEEP_PENDING_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_DATE_FIELD_NUMBER: _ClassVar[int]
    transaction_id: bytes
    amounts: _containers.RepeatedScalarFieldContainer[int]
    keep_pending: bool
    memo: str
    reference: str
    metadata: _containers.RepeatedCompositeFieldContainer[MetadataEntry]
    effective_date: str
    def __init__(self, transaction_id: _Optional[bytes] = ..., amounts: _Optional[_Iterable[int]] = ..., keep_pending: bool = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., metadata: _Optional[_Iterable[_Union[MetadataEntry, _Mapping]]] = ..., effective_date: _Optional[str] = ...) -> None: ...

class VoidTransaction(_message.Message):
    __slots__ = ("transaction_id", "memo")
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    transaction_id: bytes
    memo: str
    def __init__(self, transaction_id: _Optional[bytes] = ..., memo: _Optional[str] = ...) -> None: ...

class IncreaseTransaction(_message.Message):
    __slots__ = ("transaction_id", "amounts", "expires_after_seconds", "memo")
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNTS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AFTER_SECONDS_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    transaction_id: bytes
    amounts: _containers.RepeatedScalarFieldContainer[int]
    expires_after_seconds: int
    memo: str
    def __init__(self, transaction_id: _Optional[bytes] = ..., amounts: _Optional[_Iterable[int]] = ..., expires_after_seconds: _Optional[int] = ..., memo: _Optional[str] = ...) -> None: ...

class ReverseTransaction(_message.Message):
    __slots__ = ("original_id", "amounts", "memo", "reference", "metadata", "effective_date", "force")
    ORIGINAL_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNTS_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_DATE_FIELD_NUMBER: _ClassVar[int]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    original_id: bytes
    amounts: _containers.RepeatedScalarFieldContainer[int]
    memo: str
    reference: str
    metadata: _containers.RepeatedCompositeFieldContainer[MetadataEntry]
    effective_date: str
    force: bool
    def __init__(self, original_id: _Optional[bytes] = ..., amounts: _Optional[_Iterable[int]] = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., metadata: _Optional[_Iterable[_Union[MetadataEntry, _Mapping]]] = ..., effective_date: _Optional[str] = ..., force: bool = ...) -> None: ...

class ClosePeriod(_message.Message):
    __slots__ = ("through_date", "reopen")
    THROUGH_DATE_FIELD_NUMBER: _ClassVar[int]
    REOPEN_FIELD_NUMBER: _ClassVar[int]
    through_date: str
    reopen: bool
    def __init__(self, through_date: _Optional[str] = ..., reopen: bool = ...) -> None: ...

class MarkClosingEntry(_message.Message):
    __slots__ = ("entry_id", "ordinary")
    ENTRY_ID_FIELD_NUMBER: _ClassVar[int]
    ORDINARY_FIELD_NUMBER: _ClassVar[int]
    entry_id: bytes
    ordinary: bool
    def __init__(self, entry_id: _Optional[bytes] = ..., ordinary: bool = ...) -> None: ...

class SetPrefixRole(_message.Message):
    __slots__ = ("principal", "role", "name_prefix", "granted")
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    NAME_PREFIX_FIELD_NUMBER: _ClassVar[int]
    GRANTED_FIELD_NUMBER: _ClassVar[int]
    principal: str
    role: _access_pb2.Role
    name_prefix: str
    granted: bool
    def __init__(self, principal: _Optional[str] = ..., role: _Optional[_Union[_access_pb2.Role, str]] = ..., name_prefix: _Optional[str] = ..., granted: bool = ...) -> None: ...

class AccountDescribed(_message.Message):
    __slots__ = ("account_id", "name", "type", "metadata")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    name: str
    type: AccountType
    metadata: _containers.RepeatedCompositeFieldContainer[MetadataEntry]
    def __init__(self, account_id: _Optional[int] = ..., name: _Optional[str] = ..., type: _Optional[_Union[AccountType, str]] = ..., metadata: _Optional[_Iterable[_Union[MetadataEntry, _Mapping]]] = ...) -> None: ...

class LegChanged(_message.Message):
    __slots__ = ("transaction_id", "leg", "change", "debit_account_id", "credit_account_id", "asset_id", "amount", "posted", "held", "expires_at", "forced", "in_deficit", "from_proceeds")
    TRANSACTION_ID_FIELD_NUMBER: _ClassVar[int]
    LEG_FIELD_NUMBER: _ClassVar[int]
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    DEBIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CREDIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNT_FIELD_NUMBER: _ClassVar[int]
    POSTED_FIELD_NUMBER: _ClassVar[int]
    HELD_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    FORCED_FIELD_NUMBER: _ClassVar[int]
    IN_DEFICIT_FIELD_NUMBER: _ClassVar[int]
    FROM_PROCEEDS_FIELD_NUMBER: _ClassVar[int]
    transaction_id: bytes
    leg: int
    change: LegChange
    debit_account_id: int
    credit_account_id: int
    asset_id: int
    amount: int
    posted: int
    held: int
    expires_at: int
    forced: bool
    in_deficit: bool
    from_proceeds: bool
    def __init__(self, transaction_id: _Optional[bytes] = ..., leg: _Optional[int] = ..., change: _Optional[_Union[LegChange, str]] = ..., debit_account_id: _Optional[int] = ..., credit_account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., amount: _Optional[int] = ..., posted: _Optional[int] = ..., held: _Optional[int] = ..., expires_at: _Optional[int] = ..., forced: bool = ..., in_deficit: bool = ..., from_proceeds: bool = ...) -> None: ...

class LegReversed(_message.Message):
    __slots__ = ("original_id", "leg", "debit_account_id", "credit_account_id", "asset_id", "reversed")
    ORIGINAL_ID_FIELD_NUMBER: _ClassVar[int]
    LEG_FIELD_NUMBER: _ClassVar[int]
    DEBIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CREDIT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    REVERSED_FIELD_NUMBER: _ClassVar[int]
    original_id: bytes
    leg: int
    debit_account_id: int
    credit_account_id: int
    asset_id: int
    reversed: int
    def __init__(self, original_id: _Optional[bytes] = ..., leg: _Optional[int] = ..., debit_account_id: _Optional[int] = ..., credit_account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., reversed: _Optional[int] = ...) -> None: ...

class Annotations(_message.Message):
    __slots__ = ("key", "memo", "reference", "metadata", "effective_date")
    KEY_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    REFERENCE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    EFFECTIVE_DATE_FIELD_NUMBER: _ClassVar[int]
    key: str
    memo: str
    reference: str
    metadata: _containers.RepeatedCompositeFieldContainer[MetadataEntry]
    effective_date: str
    def __init__(self, key: _Optional[str] = ..., memo: _Optional[str] = ..., reference: _Optional[str] = ..., metadata: _Optional[_Iterable[_Union[MetadataEntry, _Mapping]]] = ..., effective_date: _Optional[str] = ...) -> None: ...

class ClosingEntryMarked(_message.Message):
    __slots__ = ("entry_id", "entry_sequence", "ordinary")
    ENTRY_ID_FIELD_NUMBER: _ClassVar[int]
    ENTRY_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    ORDINARY_FIELD_NUMBER: _ClassVar[int]
    entry_id: bytes
    entry_sequence: int
    ordinary: bool
    def __init__(self, entry_id: _Optional[bytes] = ..., entry_sequence: _Optional[int] = ..., ordinary: bool = ...) -> None: ...

class PeriodClosed(_message.Message):
    __slots__ = ("through_date",)
    THROUGH_DATE_FIELD_NUMBER: _ClassVar[int]
    through_date: str
    def __init__(self, through_date: _Optional[str] = ...) -> None: ...
