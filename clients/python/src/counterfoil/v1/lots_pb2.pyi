from counterfoil.v1 import options_pb2 as _options_pb2
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class SetLot(_message.Message):
    __slots__ = ("asset_id", "lot", "expires_day", "never_expires", "quarantine", "release")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_DAY_FIELD_NUMBER: _ClassVar[int]
    NEVER_EXPIRES_FIELD_NUMBER: _ClassVar[int]
    QUARANTINE_FIELD_NUMBER: _ClassVar[int]
    RELEASE_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    expires_day: int
    never_expires: bool
    quarantine: str
    release: str
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., expires_day: _Optional[int] = ..., never_expires: bool = ..., quarantine: _Optional[str] = ..., release: _Optional[str] = ...) -> None: ...

class LotTerms(_message.Message):
    __slots__ = ("asset_id", "lot", "expires_day", "expired", "quarantined")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_DAY_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_FIELD_NUMBER: _ClassVar[int]
    QUARANTINED_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    expires_day: int
    expired: bool
    quarantined: bool
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., expires_day: _Optional[int] = ..., expired: bool = ..., quarantined: bool = ...) -> None: ...

class LotSet(_message.Message):
    __slots__ = ("terms", "set")
    TERMS_FIELD_NUMBER: _ClassVar[int]
    SET_FIELD_NUMBER: _ClassVar[int]
    terms: LotTerms
    set: SetLot
    def __init__(self, terms: _Optional[_Union[LotTerms, _Mapping]] = ..., set: _Optional[_Union[SetLot, _Mapping]] = ...) -> None: ...

class LotExpired(_message.Message):
    __slots__ = ("terms",)
    TERMS_FIELD_NUMBER: _ClassVar[int]
    terms: LotTerms
    def __init__(self, terms: _Optional[_Union[LotTerms, _Mapping]] = ...) -> None: ...
