from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import planning_pb2 as _planning_pb2
from counterfoil.v1 import production_pb2 as _production_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class PlacePurchaseOrder(_message.Message):
    __slots__ = ("plant_id", "location_id", "supplier_account_id", "number", "lines")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    SUPPLIER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    location_id: int
    supplier_account_id: int
    number: str
    lines: _containers.RepeatedCompositeFieldContainer[PurchaseOrderLine]
    def __init__(self, plant_id: _Optional[int] = ..., location_id: _Optional[int] = ..., supplier_account_id: _Optional[int] = ..., number: _Optional[str] = ..., lines: _Optional[_Iterable[_Union[PurchaseOrderLine, _Mapping]]] = ...) -> None: ...

class PurchaseOrderLine(_message.Message):
    __slots__ = ("purchase_id", "item_id", "quantity", "due_day", "price")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    item_id: int
    quantity: int
    due_day: int
    price: int
    def __init__(self, purchase_id: _Optional[int] = ..., item_id: _Optional[int] = ..., quantity: _Optional[int] = ..., due_day: _Optional[int] = ..., price: _Optional[int] = ...) -> None: ...

class ConfirmPurchase(_message.Message):
    __slots__ = ("purchase_id", "quantity", "due_day")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    quantity: int
    due_day: int
    def __init__(self, purchase_id: _Optional[int] = ..., quantity: _Optional[int] = ..., due_day: _Optional[int] = ...) -> None: ...

class ReturnPurchase(_message.Message):
    __slots__ = ("purchase_id", "quantity", "lot", "reason", "replace")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    REPLACE_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    quantity: int
    lot: str
    reason: str
    replace: bool
    def __init__(self, purchase_id: _Optional[int] = ..., quantity: _Optional[int] = ..., lot: _Optional[str] = ..., reason: _Optional[str] = ..., replace: bool = ...) -> None: ...

class PurchaseOrdered(_message.Message):
    __slots__ = ("purchase",)
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    purchase: _planning_pb2.Purchase
    def __init__(self, purchase: _Optional[_Union[_planning_pb2.Purchase, _Mapping]] = ...) -> None: ...

class PurchaseConfirmed(_message.Message):
    __slots__ = ("purchase",)
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    purchase: _planning_pb2.Purchase
    def __init__(self, purchase: _Optional[_Union[_planning_pb2.Purchase, _Mapping]] = ...) -> None: ...

class PurchaseReturned(_message.Message):
    __slots__ = ("purchase", "quantity", "replace")
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    REPLACE_FIELD_NUMBER: _ClassVar[int]
    purchase: _planning_pb2.Purchase
    quantity: int
    replace: bool
    def __init__(self, purchase: _Optional[_Union[_planning_pb2.Purchase, _Mapping]] = ..., quantity: _Optional[int] = ..., replace: bool = ...) -> None: ...

class ReplanWorkOrder(_message.Message):
    __slots__ = ("work_order_id", "quantity", "start_day", "due_day")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    START_DAY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    quantity: int
    start_day: int
    due_day: int
    def __init__(self, work_order_id: _Optional[int] = ..., quantity: _Optional[int] = ..., start_day: _Optional[int] = ..., due_day: _Optional[int] = ...) -> None: ...

class UndoCompletion(_message.Message):
    __slots__ = ("work_order_id", "good", "scrap", "loss", "lot")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    GOOD_FIELD_NUMBER: _ClassVar[int]
    SCRAP_FIELD_NUMBER: _ClassVar[int]
    LOSS_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    good: int
    scrap: int
    loss: int
    lot: str
    def __init__(self, work_order_id: _Optional[int] = ..., good: _Optional[int] = ..., scrap: _Optional[int] = ..., loss: _Optional[int] = ..., lot: _Optional[str] = ...) -> None: ...

class WorkOrderReplanned(_message.Message):
    __slots__ = ("work_order", "lines", "yields")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    YIELDS_FIELD_NUMBER: _ClassVar[int]
    work_order: _production_pb2.WorkOrder
    lines: _containers.RepeatedCompositeFieldContainer[_production_pb2.Requirement]
    yields: _containers.RepeatedCompositeFieldContainer[_production_pb2.OrderYield]
    def __init__(self, work_order: _Optional[_Union[_production_pb2.WorkOrder, _Mapping]] = ..., lines: _Optional[_Iterable[_Union[_production_pb2.Requirement, _Mapping]]] = ..., yields: _Optional[_Iterable[_Union[_production_pb2.OrderYield, _Mapping]]] = ...) -> None: ...

class CompletionUndone(_message.Message):
    __slots__ = ("work_order", "good", "scrap", "loss", "lot", "by_products")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    GOOD_FIELD_NUMBER: _ClassVar[int]
    SCRAP_FIELD_NUMBER: _ClassVar[int]
    LOSS_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    BY_PRODUCTS_FIELD_NUMBER: _ClassVar[int]
    work_order: _production_pb2.WorkOrder
    good: int
    scrap: int
    loss: int
    lot: str
    by_products: _containers.RepeatedCompositeFieldContainer[_production_pb2.ByProduct]
    def __init__(self, work_order: _Optional[_Union[_production_pb2.WorkOrder, _Mapping]] = ..., good: _Optional[int] = ..., scrap: _Optional[int] = ..., loss: _Optional[int] = ..., lot: _Optional[str] = ..., by_products: _Optional[_Iterable[_Union[_production_pb2.ByProduct, _Mapping]]] = ...) -> None: ...

class ChangeMaterials(_message.Message):
    __slots__ = ("work_order_id", "component_id", "required", "substitution")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    REQUIRED_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTION_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    component_id: int
    required: int
    substitution: Substitution
    def __init__(self, work_order_id: _Optional[int] = ..., component_id: _Optional[int] = ..., required: _Optional[int] = ..., substitution: _Optional[_Union[Substitution, _Mapping]] = ...) -> None: ...

class Substitution(_message.Message):
    __slots__ = ("quantity", "substitute_id")
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTE_ID_FIELD_NUMBER: _ClassVar[int]
    quantity: int
    substitute_id: int
    def __init__(self, quantity: _Optional[int] = ..., substitute_id: _Optional[int] = ...) -> None: ...

class MaterialsChanged(_message.Message):
    __slots__ = ("work_order", "change", "lines")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    work_order: _production_pb2.WorkOrder
    change: ChangeMaterials
    lines: _containers.RepeatedCompositeFieldContainer[_production_pb2.Requirement]
    def __init__(self, work_order: _Optional[_Union[_production_pb2.WorkOrder, _Mapping]] = ..., change: _Optional[_Union[ChangeMaterials, _Mapping]] = ..., lines: _Optional[_Iterable[_Union[_production_pb2.Requirement, _Mapping]]] = ...) -> None: ...

class Disassemble(_message.Message):
    __slots__ = ("location_id", "product", "recovered", "options")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_FIELD_NUMBER: _ClassVar[int]
    RECOVERED_FIELD_NUMBER: _ClassVar[int]
    OPTIONS_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    product: _production_pb2.Material
    recovered: _containers.RepeatedCompositeFieldContainer[_production_pb2.Material]
    options: DisassemblyOptions
    def __init__(self, location_id: _Optional[int] = ..., product: _Optional[_Union[_production_pb2.Material, _Mapping]] = ..., recovered: _Optional[_Iterable[_Union[_production_pb2.Material, _Mapping]]] = ..., options: _Optional[_Union[DisassemblyOptions, _Mapping]] = ...) -> None: ...

class DisassemblyOptions(_message.Message):
    __slots__ = ("all_parts", "work_order_id", "as_made_on_day", "part_lots")
    ALL_PARTS_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    AS_MADE_ON_DAY_FIELD_NUMBER: _ClassVar[int]
    PART_LOTS_FIELD_NUMBER: _ClassVar[int]
    all_parts: bool
    work_order_id: int
    as_made_on_day: int
    part_lots: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, all_parts: bool = ..., work_order_id: _Optional[int] = ..., as_made_on_day: _Optional[int] = ..., part_lots: _Optional[_Iterable[str]] = ...) -> None: ...

class LotResolution(_message.Message):
    __slots__ = ("rejection", "lot", "product_lots", "parts", "draws")
    REJECTION_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_LOTS_FIELD_NUMBER: _ClassVar[int]
    PARTS_FIELD_NUMBER: _ClassVar[int]
    DRAWS_FIELD_NUMBER: _ClassVar[int]
    rejection: _types_pb2.Rejection
    lot: str
    product_lots: _containers.RepeatedCompositeFieldContainer[_production_pb2.Material]
    parts: _containers.RepeatedCompositeFieldContainer[RecoveredPart]
    draws: _containers.RepeatedCompositeFieldContainer[BatchDraw]
    def __init__(self, rejection: _Optional[_Union[_types_pb2.Rejection, str]] = ..., lot: _Optional[str] = ..., product_lots: _Optional[_Iterable[_Union[_production_pb2.Material, _Mapping]]] = ..., parts: _Optional[_Iterable[_Union[RecoveredPart, _Mapping]]] = ..., draws: _Optional[_Iterable[_Union[BatchDraw, _Mapping]]] = ...) -> None: ...

class BatchDraw(_message.Message):
    __slots__ = ("work_order_id", "lot", "units", "parts", "is_guess")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    UNITS_FIELD_NUMBER: _ClassVar[int]
    PARTS_FIELD_NUMBER: _ClassVar[int]
    IS_GUESS_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    lot: str
    units: int
    parts: _containers.RepeatedCompositeFieldContainer[_production_pb2.Material]
    is_guess: bool
    def __init__(self, work_order_id: _Optional[int] = ..., lot: _Optional[str] = ..., units: _Optional[int] = ..., parts: _Optional[_Iterable[_Union[_production_pb2.Material, _Mapping]]] = ..., is_guess: bool = ...) -> None: ...

class RecoveredPart(_message.Message):
    __slots__ = ("material", "expires_day", "source_lots")
    MATERIAL_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_DAY_FIELD_NUMBER: _ClassVar[int]
    SOURCE_LOTS_FIELD_NUMBER: _ClassVar[int]
    material: _production_pb2.Material
    expires_day: int
    source_lots: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, material: _Optional[_Union[_production_pb2.Material, _Mapping]] = ..., expires_day: _Optional[int] = ..., source_lots: _Optional[_Iterable[str]] = ...) -> None: ...
