from counterfoil.v1 import options_pb2 as _options_pb2
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class GatewayAction(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    GATEWAY_ACTION_UNSPECIFIED: _ClassVar[GatewayAction]
    GATEWAY_ACTION_CLAIM: _ClassVar[GatewayAction]
    GATEWAY_ACTION_SAVE: _ClassVar[GatewayAction]
    GATEWAY_ACTION_RELEASE: _ClassVar[GatewayAction]
    GATEWAY_ACTION_FORGET: _ClassVar[GatewayAction]
GATEWAY_ACTION_UNSPECIFIED: GatewayAction
GATEWAY_ACTION_CLAIM: GatewayAction
GATEWAY_ACTION_SAVE: GatewayAction
GATEWAY_ACTION_RELEASE: GatewayAction
GATEWAY_ACTION_FORGET: GatewayAction

class UpdateGatewaySession(_message.Message):
    __slots__ = ("name", "action", "owner", "replaces", "data", "principal")
    NAME_FIELD_NUMBER: _ClassVar[int]
    ACTION_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    REPLACES_FIELD_NUMBER: _ClassVar[int]
    DATA_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    name: str
    action: GatewayAction
    owner: int
    replaces: int
    data: bytes
    principal: str
    def __init__(self, name: _Optional[str] = ..., action: _Optional[_Union[GatewayAction, str]] = ..., owner: _Optional[int] = ..., replaces: _Optional[int] = ..., data: _Optional[bytes] = ..., principal: _Optional[str] = ...) -> None: ...

class GatewaySessionUpdated(_message.Message):
    __slots__ = ("update", "principal_id", "owner")
    UPDATE_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_ID_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    update: UpdateGatewaySession
    principal_id: int
    owner: int
    def __init__(self, update: _Optional[_Union[UpdateGatewaySession, _Mapping]] = ..., principal_id: _Optional[int] = ..., owner: _Optional[int] = ...) -> None: ...
