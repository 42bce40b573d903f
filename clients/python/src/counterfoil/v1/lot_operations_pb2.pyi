from counterfoil.v1 import commands_pb2 as _commands_pb2
from counterfoil.v1 import lot_queries_pb2 as _lot_queries_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import production_pb2 as _production_pb2
from counterfoil.v1 import supply_pb2 as _supply_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class DisassembleProductsRequest(_message.Message):
    __slots__ = ("id", "location_id", "product", "recovered", "options", "release_reason")
    ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_FIELD_NUMBER: _ClassVar[int]
    RECOVERED_FIELD_NUMBER: _ClassVar[int]
    OPTIONS_FIELD_NUMBER: _ClassVar[int]
    RELEASE_REASON_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    location_id: int
    product: _production_pb2.Material
    recovered: _containers.RepeatedCompositeFieldContainer[_production_pb2.Material]
    options: _supply_pb2.DisassemblyOptions
    release_reason: str
    def __init__(self, id: _Optional[bytes] = ..., location_id: _Optional[int] = ..., product: _Optional[_Union[_production_pb2.Material, _Mapping]] = ..., recovered: _Optional[_Iterable[_Union[_production_pb2.Material, _Mapping]]] = ..., options: _Optional[_Union[_supply_pb2.DisassemblyOptions, _Mapping]] = ..., release_reason: _Optional[str] = ...) -> None: ...

class DisassembleProductsResponse(_message.Message):
    __slots__ = ("result", "merged_item_ids", "search_truncated")
    RESULT_FIELD_NUMBER: _ClassVar[int]
    MERGED_ITEM_IDS_FIELD_NUMBER: _ClassVar[int]
    SEARCH_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    merged_item_ids: _containers.RepeatedScalarFieldContainer[int]
    search_truncated: bool
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ..., merged_item_ids: _Optional[_Iterable[int]] = ..., search_truncated: bool = ...) -> None: ...

class WithdrawGoodsRequest(_message.Message):
    __slots__ = ("id", "undo_completion", "return_purchase")
    ID_FIELD_NUMBER: _ClassVar[int]
    UNDO_COMPLETION_FIELD_NUMBER: _ClassVar[int]
    RETURN_PURCHASE_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    undo_completion: _supply_pb2.UndoCompletion
    return_purchase: _supply_pb2.ReturnPurchase
    def __init__(self, id: _Optional[bytes] = ..., undo_completion: _Optional[_Union[_supply_pb2.UndoCompletion, _Mapping]] = ..., return_purchase: _Optional[_Union[_supply_pb2.ReturnPurchase, _Mapping]] = ...) -> None: ...

class WithdrawGoodsResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...

class QuarantineRecallRequest(_message.Message):
    __slots__ = ("asset_id", "lot", "reason", "id")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    reason: str
    id: bytes
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., reason: _Optional[str] = ..., id: _Optional[bytes] = ...) -> None: ...

class QuarantineRecallResponse(_message.Message):
    __slots__ = ("recall", "more", "rejection", "duplicate")
    RECALL_FIELD_NUMBER: _ClassVar[int]
    MORE_FIELD_NUMBER: _ClassVar[int]
    REJECTION_FIELD_NUMBER: _ClassVar[int]
    DUPLICATE_FIELD_NUMBER: _ClassVar[int]
    recall: _lot_queries_pb2.GetRecallResponse
    more: bool
    rejection: _types_pb2.Rejection
    duplicate: bool
    def __init__(self, recall: _Optional[_Union[_lot_queries_pb2.GetRecallResponse, _Mapping]] = ..., more: bool = ..., rejection: _Optional[_Union[_types_pb2.Rejection, str]] = ..., duplicate: bool = ...) -> None: ...

class AmendWorkOrderRequest(_message.Message):
    __slots__ = ("id", "work_order_id", "quantity", "start_day", "due_day")
    ID_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    START_DAY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    work_order_id: int
    quantity: int
    start_day: int
    due_day: int
    def __init__(self, id: _Optional[bytes] = ..., work_order_id: _Optional[int] = ..., quantity: _Optional[int] = ..., start_day: _Optional[int] = ..., due_day: _Optional[int] = ...) -> None: ...

class AmendWorkOrderResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...
