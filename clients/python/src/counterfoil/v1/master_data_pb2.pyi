from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class DescribeItem(_message.Message):
    __slots__ = ("asset_id", "name", "description", "units", "substitutes", "suppliers", "fine_cost")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    DESCRIPTION_FIELD_NUMBER: _ClassVar[int]
    UNITS_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTES_FIELD_NUMBER: _ClassVar[int]
    SUPPLIERS_FIELD_NUMBER: _ClassVar[int]
    FINE_COST_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    name: str
    description: str
    units: Units
    substitutes: Substitutes
    suppliers: Suppliers
    fine_cost: int
    def __init__(self, asset_id: _Optional[int] = ..., name: _Optional[str] = ..., description: _Optional[str] = ..., units: _Optional[_Union[Units, _Mapping]] = ..., substitutes: _Optional[_Union[Substitutes, _Mapping]] = ..., suppliers: _Optional[_Union[Suppliers, _Mapping]] = ..., fine_cost: _Optional[int] = ...) -> None: ...

class ItemDetails(_message.Message):
    __slots__ = ("name", "description", "units", "substitutes", "suppliers", "part_number", "exact_prices")
    NAME_FIELD_NUMBER: _ClassVar[int]
    DESCRIPTION_FIELD_NUMBER: _ClassVar[int]
    UNITS_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTES_FIELD_NUMBER: _ClassVar[int]
    SUPPLIERS_FIELD_NUMBER: _ClassVar[int]
    PART_NUMBER_FIELD_NUMBER: _ClassVar[int]
    EXACT_PRICES_FIELD_NUMBER: _ClassVar[int]
    name: str
    description: str
    units: Units
    substitutes: _containers.RepeatedCompositeFieldContainer[Substitute]
    suppliers: _containers.RepeatedCompositeFieldContainer[Supplier]
    part_number: str
    exact_prices: _containers.RepeatedCompositeFieldContainer[SupplierPrice]
    def __init__(self, name: _Optional[str] = ..., description: _Optional[str] = ..., units: _Optional[_Union[Units, _Mapping]] = ..., substitutes: _Optional[_Iterable[_Union[Substitute, _Mapping]]] = ..., suppliers: _Optional[_Iterable[_Union[Supplier, _Mapping]]] = ..., part_number: _Optional[str] = ..., exact_prices: _Optional[_Iterable[_Union[SupplierPrice, _Mapping]]] = ...) -> None: ...

class Units(_message.Message):
    __slots__ = ("stock_unit", "conversions")
    STOCK_UNIT_FIELD_NUMBER: _ClassVar[int]
    CONVERSIONS_FIELD_NUMBER: _ClassVar[int]
    stock_unit: str
    conversions: _containers.RepeatedCompositeFieldContainer[UnitConversion]
    def __init__(self, stock_unit: _Optional[str] = ..., conversions: _Optional[_Iterable[_Union[UnitConversion, _Mapping]]] = ...) -> None: ...

class UnitConversion(_message.Message):
    __slots__ = ("unit", "quantity")
    UNIT_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    unit: str
    quantity: int
    def __init__(self, unit: _Optional[str] = ..., quantity: _Optional[int] = ...) -> None: ...

class Substitutes(_message.Message):
    __slots__ = ("substitutes",)
    SUBSTITUTES_FIELD_NUMBER: _ClassVar[int]
    substitutes: _containers.RepeatedCompositeFieldContainer[Substitute]
    def __init__(self, substitutes: _Optional[_Iterable[_Union[Substitute, _Mapping]]] = ...) -> None: ...

class Substitute(_message.Message):
    __slots__ = ("item_id", "quantity", "per")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    PER_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    quantity: int
    per: int
    def __init__(self, item_id: _Optional[int] = ..., quantity: _Optional[int] = ..., per: _Optional[int] = ...) -> None: ...

class Suppliers(_message.Message):
    __slots__ = ("suppliers",)
    SUPPLIERS_FIELD_NUMBER: _ClassVar[int]
    suppliers: _containers.RepeatedCompositeFieldContainer[Supplier]
    def __init__(self, suppliers: _Optional[_Iterable[_Union[Supplier, _Mapping]]] = ...) -> None: ...

class Supplier(_message.Message):
    __slots__ = ("account_id", "code", "lead_days", "minimum", "multiple", "prices")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CODE_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    MINIMUM_FIELD_NUMBER: _ClassVar[int]
    MULTIPLE_FIELD_NUMBER: _ClassVar[int]
    PRICES_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    code: str
    lead_days: int
    minimum: int
    multiple: int
    prices: _containers.RepeatedCompositeFieldContainer[PriceBreak]
    def __init__(self, account_id: _Optional[int] = ..., code: _Optional[str] = ..., lead_days: _Optional[int] = ..., minimum: _Optional[int] = ..., multiple: _Optional[int] = ..., prices: _Optional[_Iterable[_Union[PriceBreak, _Mapping]]] = ...) -> None: ...

class PriceBreak(_message.Message):
    __slots__ = ("quantity", "unit_price")
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    UNIT_PRICE_FIELD_NUMBER: _ClassVar[int]
    quantity: int
    unit_price: int
    def __init__(self, quantity: _Optional[int] = ..., unit_price: _Optional[int] = ...) -> None: ...

class SupplierPrice(_message.Message):
    __slots__ = ("supplier_account_id", "quantity", "price")
    SUPPLIER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    supplier_account_id: int
    quantity: int
    price: _types_pb2.ExactPrice
    def __init__(self, supplier_account_id: _Optional[int] = ..., quantity: _Optional[int] = ..., price: _Optional[_Union[_types_pb2.ExactPrice, _Mapping]] = ...) -> None: ...

class SetStockPolicy(_message.Message):
    __slots__ = ("plant_id", "item_id", "location_id", "policy", "clear")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    POLICY_FIELD_NUMBER: _ClassVar[int]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    item_id: int
    location_id: int
    policy: StockPolicy
    clear: _types_pb2.ClearedSettings
    def __init__(self, plant_id: _Optional[int] = ..., item_id: _Optional[int] = ..., location_id: _Optional[int] = ..., policy: _Optional[_Union[StockPolicy, _Mapping]] = ..., clear: _Optional[_Union[_types_pb2.ClearedSettings, _Mapping]] = ...) -> None: ...

class StockPolicy(_message.Message):
    __slots__ = ("safety_stock", "reorder_point", "maximum", "from_location_id", "lead_days")
    SAFETY_STOCK_FIELD_NUMBER: _ClassVar[int]
    REORDER_POINT_FIELD_NUMBER: _ClassVar[int]
    MAXIMUM_FIELD_NUMBER: _ClassVar[int]
    FROM_LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    safety_stock: int
    reorder_point: int
    maximum: int
    from_location_id: int
    lead_days: int
    def __init__(self, safety_stock: _Optional[int] = ..., reorder_point: _Optional[int] = ..., maximum: _Optional[int] = ..., from_location_id: _Optional[int] = ..., lead_days: _Optional[int] = ...) -> None: ...

class SetWorkCentre(_message.Message):
    __slots__ = ("plant_id", "work_centre", "capacity", "clear")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    WORK_CENTRE_FIELD_NUMBER: _ClassVar[int]
    CAPACITY_FIELD_NUMBER: _ClassVar[int]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    work_centre: str
    capacity: Capacity
    clear: _types_pb2.ClearedSettings
    def __init__(self, plant_id: _Optional[int] = ..., work_centre: _Optional[str] = ..., capacity: _Optional[_Union[Capacity, _Mapping]] = ..., clear: _Optional[_Union[_types_pb2.ClearedSettings, _Mapping]] = ...) -> None: ...

class Capacity(_message.Message):
    __slots__ = ("seconds_per_day", "days")
    SECONDS_PER_DAY_FIELD_NUMBER: _ClassVar[int]
    DAYS_FIELD_NUMBER: _ClassVar[int]
    seconds_per_day: int
    days: _containers.RepeatedCompositeFieldContainer[DayCapacity]
    def __init__(self, seconds_per_day: _Optional[int] = ..., days: _Optional[_Iterable[_Union[DayCapacity, _Mapping]]] = ...) -> None: ...

class DayCapacity(_message.Message):
    __slots__ = ("on_day", "working_seconds")
    ON_DAY_FIELD_NUMBER: _ClassVar[int]
    WORKING_SECONDS_FIELD_NUMBER: _ClassVar[int]
    on_day: int
    working_seconds: int
    def __init__(self, on_day: _Optional[int] = ..., working_seconds: _Optional[int] = ...) -> None: ...

class WorkCentre(_message.Message):
    __slots__ = ("name", "capacity")
    NAME_FIELD_NUMBER: _ClassVar[int]
    CAPACITY_FIELD_NUMBER: _ClassVar[int]
    name: str
    capacity: Capacity
    def __init__(self, name: _Optional[str] = ..., capacity: _Optional[_Union[Capacity, _Mapping]] = ...) -> None: ...
