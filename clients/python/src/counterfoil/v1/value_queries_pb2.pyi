from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import queries_pb2 as _queries_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from counterfoil.v1 import stock_cause_pb2 as _stock_cause_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union
from counterfoil.v1.stock_cause_pb2 import StockCause as StockCause
from counterfoil.v1.stock_cause_pb2 import ValueAccount as ValueAccount

DESCRIPTOR: _descriptor.FileDescriptor
STOCK_CAUSE_UNSPECIFIED: _stock_cause_pb2.StockCause
STOCK_CAUSE_SUPPLIED: _stock_cause_pb2.StockCause
STOCK_CAUSE_MADE: _stock_cause_pb2.StockCause
STOCK_CAUSE_CONSUMED: _stock_cause_pb2.StockCause
STOCK_CAUSE_ISSUED: _stock_cause_pb2.StockCause
STOCK_CAUSE_TRADED: _stock_cause_pb2.StockCause
STOCK_CAUSE_TRANSFERRED: _stock_cause_pb2.StockCause
STOCK_CAUSE_MOVED: _stock_cause_pb2.StockCause
STOCK_CAUSE_SCRAPPED: _stock_cause_pb2.StockCause
STOCK_CAUSE_COUNTED: _stock_cause_pb2.StockCause
STOCK_CAUSE_ADJUSTED: _stock_cause_pb2.StockCause
STOCK_CAUSE_DISASSEMBLED: _stock_cause_pb2.StockCause
STOCK_CAUSE_WORK: _stock_cause_pb2.StockCause
STOCK_CAUSE_REVALUED: _stock_cause_pb2.StockCause
STOCK_CAUSE_OPENED: _stock_cause_pb2.StockCause
STOCK_CAUSE_CORRECTED: _stock_cause_pb2.StockCause
VALUE_ACCOUNT_UNSPECIFIED: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_INVENTORY: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_WORK_IN_PROGRESS: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_OTHER_PLANTS: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_GOODS_RECEIVED: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_OPENING: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_COST_OF_GOODS_SOLD: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_WORK_ABSORBED: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_SCRAP: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_COUNT_VARIANCE: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_PRICE_VARIANCE: _stock_cause_pb2.ValueAccount
VALUE_ACCOUNT_REVALUATION: _stock_cause_pb2.ValueAccount

class ListStockValueRequest(_message.Message):
    __slots__ = ("plant_id", "from_time", "until_time", "page", "consistency", "moving_average", "by_day")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    UNTIL_TIME_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    MOVING_AVERAGE_FIELD_NUMBER: _ClassVar[int]
    BY_DAY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    from_time: int
    until_time: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    moving_average: bool
    by_day: bool
    def __init__(self, plant_id: _Optional[int] = ..., from_time: _Optional[int] = ..., until_time: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., moving_average: bool = ..., by_day: bool = ...) -> None: ...

class ListStockValueResponse(_message.Message):
    __slots__ = ("values", "next_page_token", "position", "recomputed")
    VALUES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    RECOMPUTED_FIELD_NUMBER: _ClassVar[int]
    values: _containers.RepeatedCompositeFieldContainer[StockValue]
    next_page_token: str
    position: _types_pb2.Position
    recomputed: bool
    def __init__(self, values: _Optional[_Iterable[_Union[StockValue, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., recomputed: bool = ...) -> None: ...

class StockValue(_message.Message):
    __slots__ = ("item_id", "standard_cost", "currency_asset_id", "opening_quantity", "opening_value", "changes", "closing_quantity", "closing_value", "days", "work_in_progress", "provisional")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    STANDARD_COST_FIELD_NUMBER: _ClassVar[int]
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    OPENING_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    OPENING_VALUE_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    CLOSING_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    CLOSING_VALUE_FIELD_NUMBER: _ClassVar[int]
    DAYS_FIELD_NUMBER: _ClassVar[int]
    WORK_IN_PROGRESS_FIELD_NUMBER: _ClassVar[int]
    PROVISIONAL_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    standard_cost: int
    currency_asset_id: int
    opening_quantity: int
    opening_value: int
    changes: _containers.RepeatedCompositeFieldContainer[StockChange]
    closing_quantity: int
    closing_value: int
    days: _containers.RepeatedCompositeFieldContainer[DayValue]
    work_in_progress: WorkInProgressValue
    provisional: bool
    def __init__(self, item_id: _Optional[int] = ..., standard_cost: _Optional[int] = ..., currency_asset_id: _Optional[int] = ..., opening_quantity: _Optional[int] = ..., opening_value: _Optional[int] = ..., changes: _Optional[_Iterable[_Union[StockChange, _Mapping]]] = ..., closing_quantity: _Optional[int] = ..., closing_value: _Optional[int] = ..., days: _Optional[_Iterable[_Union[DayValue, _Mapping]]] = ..., work_in_progress: _Optional[_Union[WorkInProgressValue, _Mapping]] = ..., provisional: bool = ...) -> None: ...

class WorkInProgressValue(_message.Message):
    __slots__ = ("opening_value", "changes", "closing_value", "days")
    OPENING_VALUE_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    CLOSING_VALUE_FIELD_NUMBER: _ClassVar[int]
    DAYS_FIELD_NUMBER: _ClassVar[int]
    opening_value: int
    changes: _containers.RepeatedCompositeFieldContainer[StockChange]
    closing_value: int
    days: _containers.RepeatedCompositeFieldContainer[DayValue]
    def __init__(self, opening_value: _Optional[int] = ..., changes: _Optional[_Iterable[_Union[StockChange, _Mapping]]] = ..., closing_value: _Optional[int] = ..., days: _Optional[_Iterable[_Union[DayValue, _Mapping]]] = ...) -> None: ...

class WorkOrderValue(_message.Message):
    __slots__ = ("currency_asset_id", "components", "changes", "in_progress_value")
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    COMPONENTS_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    IN_PROGRESS_VALUE_FIELD_NUMBER: _ClassVar[int]
    currency_asset_id: int
    components: _containers.RepeatedCompositeFieldContainer[ComponentCost]
    changes: _containers.RepeatedCompositeFieldContainer[StockChange]
    in_progress_value: int
    def __init__(self, currency_asset_id: _Optional[int] = ..., components: _Optional[_Iterable[_Union[ComponentCost, _Mapping]]] = ..., changes: _Optional[_Iterable[_Union[StockChange, _Mapping]]] = ..., in_progress_value: _Optional[int] = ...) -> None: ...

class ComponentCost(_message.Message):
    __slots__ = ("component_id", "value")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    value: int
    def __init__(self, component_id: _Optional[int] = ..., value: _Optional[int] = ...) -> None: ...

class DayValue(_message.Message):
    __slots__ = ("on_day", "quantity", "value")
    ON_DAY_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    on_day: int
    quantity: int
    value: int
    def __init__(self, on_day: _Optional[int] = ..., quantity: _Optional[int] = ..., value: _Optional[int] = ...) -> None: ...

class StockChange(_message.Message):
    __slots__ = ("cause", "quantity", "value")
    CAUSE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    cause: _stock_cause_pb2.StockCause
    quantity: int
    value: int
    def __init__(self, cause: _Optional[_Union[_stock_cause_pb2.StockCause, str]] = ..., quantity: _Optional[int] = ..., value: _Optional[int] = ...) -> None: ...
