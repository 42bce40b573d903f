from counterfoil.v1 import lots_pb2 as _lots_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import queries_pb2 as _queries_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class LotPlace(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    LOT_PLACE_UNSPECIFIED: _ClassVar[LotPlace]
    LOT_PLACE_STOCK: _ClassVar[LotPlace]
    LOT_PLACE_PRODUCTION: _ClassVar[LotPlace]
    LOT_PLACE_SCRAP: _ClassVar[LotPlace]
    LOT_PLACE_ADJUSTMENT: _ClassVar[LotPlace]
    LOT_PLACE_RECEIVER: _ClassVar[LotPlace]
LOT_PLACE_UNSPECIFIED: LotPlace
LOT_PLACE_STOCK: LotPlace
LOT_PLACE_PRODUCTION: LotPlace
LOT_PLACE_SCRAP: LotPlace
LOT_PLACE_ADJUSTMENT: LotPlace
LOT_PLACE_RECEIVER: LotPlace

class ListExpiringLotsRequest(_message.Message):
    __slots__ = ("plant_id", "by_day", "page", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    BY_DAY_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    by_day: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., by_day: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListExpiringLotsResponse(_message.Message):
    __slots__ = ("lots", "next_page_token", "position")
    LOTS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    lots: _containers.RepeatedCompositeFieldContainer[StockedLot]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, lots: _Optional[_Iterable[_Union[StockedLot, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class StockedLot(_message.Message):
    __slots__ = ("location_id", "quantity", "terms")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    TERMS_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    quantity: int
    terms: _lots_pb2.LotTerms
    def __init__(self, location_id: _Optional[int] = ..., quantity: _Optional[int] = ..., terms: _Optional[_Union[_lots_pb2.LotTerms, _Mapping]] = ...) -> None: ...

class GetRecallRequest(_message.Message):
    __slots__ = ("asset_id", "lot", "consistency")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    consistency: _types_pb2.Consistency
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetRecallResponse(_message.Message):
    __slots__ = ("lots", "truncated", "position", "issued_lots", "untracked")
    LOTS_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    ISSUED_LOTS_FIELD_NUMBER: _ClassVar[int]
    UNTRACKED_FIELD_NUMBER: _ClassVar[int]
    lots: _containers.RepeatedCompositeFieldContainer[RecalledLot]
    truncated: bool
    position: _types_pb2.Position
    issued_lots: _containers.RepeatedCompositeFieldContainer[IssuedLot]
    untracked: _containers.RepeatedCompositeFieldContainer[UntrackedGoods]
    def __init__(self, lots: _Optional[_Iterable[_Union[RecalledLot, _Mapping]]] = ..., truncated: bool = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., issued_lots: _Optional[_Iterable[_Union[IssuedLot, _Mapping]]] = ..., untracked: _Optional[_Iterable[_Union[UntrackedGoods, _Mapping]]] = ...) -> None: ...

class IssuedLot(_message.Message):
    __slots__ = ("work_order_id", "product_id", "asset_id", "lot", "quantity")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    product_id: int
    asset_id: int
    lot: str
    quantity: int
    def __init__(self, work_order_id: _Optional[int] = ..., product_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., quantity: _Optional[int] = ...) -> None: ...

class UntrackedGoods(_message.Message):
    __slots__ = ("asset_id", "work_order_id", "quantity")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    work_order_id: int
    quantity: int
    def __init__(self, asset_id: _Optional[int] = ..., work_order_id: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...

class RecalledLot(_message.Message):
    __slots__ = ("terms", "depth", "by_work_order_id", "whereabouts")
    TERMS_FIELD_NUMBER: _ClassVar[int]
    DEPTH_FIELD_NUMBER: _ClassVar[int]
    BY_WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    WHEREABOUTS_FIELD_NUMBER: _ClassVar[int]
    terms: _lots_pb2.LotTerms
    depth: int
    by_work_order_id: int
    whereabouts: _containers.RepeatedCompositeFieldContainer[LotWhereabouts]
    def __init__(self, terms: _Optional[_Union[_lots_pb2.LotTerms, _Mapping]] = ..., depth: _Optional[int] = ..., by_work_order_id: _Optional[int] = ..., whereabouts: _Optional[_Iterable[_Union[LotWhereabouts, _Mapping]]] = ...) -> None: ...

class LotWhereabouts(_message.Message):
    __slots__ = ("account_id", "place", "plant_id", "quantity", "last_time")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    PLACE_FIELD_NUMBER: _ClassVar[int]
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    LAST_TIME_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    place: LotPlace
    plant_id: int
    quantity: int
    last_time: int
    def __init__(self, account_id: _Optional[int] = ..., place: _Optional[_Union[LotPlace, str]] = ..., plant_id: _Optional[int] = ..., quantity: _Optional[int] = ..., last_time: _Optional[int] = ...) -> None: ...

class GetCompositionRequest(_message.Message):
    __slots__ = ("plant_id", "product_id", "lot", "work_order_id", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    product_id: int
    lot: str
    work_order_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., product_id: _Optional[int] = ..., lot: _Optional[str] = ..., work_order_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetCompositionResponse(_message.Message):
    __slots__ = ("compositions", "truncated", "position")
    COMPOSITIONS_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    compositions: _containers.RepeatedCompositeFieldContainer[Composition]
    truncated: bool
    position: _types_pb2.Position
    def __init__(self, compositions: _Optional[_Iterable[_Union[Composition, _Mapping]]] = ..., truncated: bool = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class Composition(_message.Message):
    __slots__ = ("work_order_id", "units", "parts", "version")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    UNITS_FIELD_NUMBER: _ClassVar[int]
    PARTS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    units: int
    parts: _containers.RepeatedCompositeFieldContainer[BuiltInPart]
    version: int
    def __init__(self, work_order_id: _Optional[int] = ..., units: _Optional[int] = ..., parts: _Optional[_Iterable[_Union[BuiltInPart, _Mapping]]] = ..., version: _Optional[int] = ...) -> None: ...

class BuiltInPart(_message.Message):
    __slots__ = ("item_id", "lot", "quantity", "terms")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    TERMS_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    lot: str
    quantity: int
    terms: _lots_pb2.LotTerms
    def __init__(self, item_id: _Optional[int] = ..., lot: _Optional[str] = ..., quantity: _Optional[int] = ..., terms: _Optional[_Union[_lots_pb2.LotTerms, _Mapping]] = ...) -> None: ...

class ListRecallRequest(_message.Message):
    __slots__ = ("asset_id", "lot", "page", "consistency")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListRecallResponse(_message.Message):
    __slots__ = ("entries", "next_page_token", "position")
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    entries: _containers.RepeatedCompositeFieldContainer[RecallEntry]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, entries: _Optional[_Iterable[_Union[RecallEntry, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class RecallEntry(_message.Message):
    __slots__ = ("lot", "issued_lots", "untracked")
    LOT_FIELD_NUMBER: _ClassVar[int]
    ISSUED_LOTS_FIELD_NUMBER: _ClassVar[int]
    UNTRACKED_FIELD_NUMBER: _ClassVar[int]
    lot: RecalledLot
    issued_lots: _containers.RepeatedCompositeFieldContainer[IssuedLot]
    untracked: UntrackedGoods
    def __init__(self, lot: _Optional[_Union[RecalledLot, _Mapping]] = ..., issued_lots: _Optional[_Iterable[_Union[IssuedLot, _Mapping]]] = ..., untracked: _Optional[_Union[UntrackedGoods, _Mapping]] = ...) -> None: ...
