from counterfoil.v1 import master_data_pb2 as _master_data_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import planning_pb2 as _planning_pb2
from counterfoil.v1 import production_pb2 as _production_pb2
from counterfoil.v1 import stock_cause_pb2 as _stock_cause_pb2
from counterfoil.v1 import supply_pb2 as _supply_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class ReceiveGoods(_message.Message):
    __slots__ = ("stock", "purchase", "terms")
    STOCK_FIELD_NUMBER: _ClassVar[int]
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    TERMS_FIELD_NUMBER: _ClassVar[int]
    stock: _production_pb2.ReceiveStock
    purchase: _planning_pb2.ReceivePurchase
    terms: ReceiptTerms
    def __init__(self, stock: _Optional[_Union[_production_pb2.ReceiveStock, _Mapping]] = ..., purchase: _Optional[_Union[_planning_pb2.ReceivePurchase, _Mapping]] = ..., terms: _Optional[_Union[ReceiptTerms, _Mapping]] = ...) -> None: ...

class ReceiptTerms(_message.Message):
    __slots__ = ("expires_day", "price", "allow_excess", "delivery_sequence", "reopen_demand")
    EXPIRES_DAY_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    ALLOW_EXCESS_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    REOPEN_DEMAND_FIELD_NUMBER: _ClassVar[int]
    expires_day: int
    price: _types_pb2.ExactPrice
    allow_excess: bool
    delivery_sequence: int
    reopen_demand: bool
    def __init__(self, expires_day: _Optional[int] = ..., price: _Optional[_Union[_types_pb2.ExactPrice, _Mapping]] = ..., allow_excess: bool = ..., delivery_sequence: _Optional[int] = ..., reopen_demand: bool = ...) -> None: ...

class UpdateItem(_message.Message):
    __slots__ = ("describe", "source", "lead_days", "lot_rule", "safety_stock", "reorder_point", "standard_cost", "phantom", "part_number", "exact_prices")
    DESCRIBE_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    LOT_RULE_FIELD_NUMBER: _ClassVar[int]
    SAFETY_STOCK_FIELD_NUMBER: _ClassVar[int]
    REORDER_POINT_FIELD_NUMBER: _ClassVar[int]
    STANDARD_COST_FIELD_NUMBER: _ClassVar[int]
    PHANTOM_FIELD_NUMBER: _ClassVar[int]
    PART_NUMBER_FIELD_NUMBER: _ClassVar[int]
    EXACT_PRICES_FIELD_NUMBER: _ClassVar[int]
    describe: _master_data_pb2.DescribeItem
    source: _production_pb2.Source
    lead_days: int
    lot_rule: _production_pb2.LotRule
    safety_stock: int
    reorder_point: int
    standard_cost: int
    phantom: bool
    part_number: str
    exact_prices: SupplierPrices
    def __init__(self, describe: _Optional[_Union[_master_data_pb2.DescribeItem, _Mapping]] = ..., source: _Optional[_Union[_production_pb2.Source, str]] = ..., lead_days: _Optional[int] = ..., lot_rule: _Optional[_Union[_production_pb2.LotRule, _Mapping]] = ..., safety_stock: _Optional[int] = ..., reorder_point: _Optional[int] = ..., standard_cost: _Optional[int] = ..., phantom: bool = ..., part_number: _Optional[str] = ..., exact_prices: _Optional[_Union[SupplierPrices, _Mapping]] = ...) -> None: ...

class SupplierPrices(_message.Message):
    __slots__ = ("prices",)
    PRICES_FIELD_NUMBER: _ClassVar[int]
    prices: _containers.RepeatedCompositeFieldContainer[_master_data_pb2.SupplierPrice]
    def __init__(self, prices: _Optional[_Iterable[_Union[_master_data_pb2.SupplierPrice, _Mapping]]] = ...) -> None: ...

class PlacePricedOrder(_message.Message):
    __slots__ = ("order", "prices")
    ORDER_FIELD_NUMBER: _ClassVar[int]
    PRICES_FIELD_NUMBER: _ClassVar[int]
    order: _supply_pb2.PlacePurchaseOrder
    prices: _containers.RepeatedCompositeFieldContainer[_types_pb2.ExactPrice]
    def __init__(self, order: _Optional[_Union[_supply_pb2.PlacePurchaseOrder, _Mapping]] = ..., prices: _Optional[_Iterable[_Union[_types_pb2.ExactPrice, _Mapping]]] = ...) -> None: ...

class PurchasePriced(_message.Message):
    __slots__ = ("purchase_id", "price")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    price: _types_pb2.ExactPrice
    def __init__(self, purchase_id: _Optional[int] = ..., price: _Optional[_Union[_types_pb2.ExactPrice, _Mapping]] = ...) -> None: ...

class ReleaseIssuedLot(_message.Message):
    __slots__ = ("work_order_id", "asset_id", "lot", "reason")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    asset_id: int
    lot: str
    reason: str
    def __init__(self, work_order_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., reason: _Optional[str] = ...) -> None: ...

class Salvage(_message.Message):
    __slots__ = ("disassemble", "reason")
    DISASSEMBLE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    disassemble: _supply_pb2.Disassemble
    reason: str
    def __init__(self, disassemble: _Optional[_Union[_supply_pb2.Disassemble, _Mapping]] = ..., reason: _Optional[str] = ...) -> None: ...

class BlockedStock(_message.Message):
    __slots__ = ("balances",)
    BALANCES_FIELD_NUMBER: _ClassVar[int]
    balances: _containers.RepeatedCompositeFieldContainer[BlockedBalance]
    def __init__(self, balances: _Optional[_Iterable[_Union[BlockedBalance, _Mapping]]] = ...) -> None: ...

class BlockedBalance(_message.Message):
    __slots__ = ("account_id", "asset_id", "quantity")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    quantity: int
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...

class RevalueStock(_message.Message):
    __slots__ = ("plant_id", "item_id", "price", "added_value", "reason")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    ADDED_VALUE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    item_id: int
    price: _types_pb2.ExactPrice
    added_value: int
    reason: str
    def __init__(self, plant_id: _Optional[int] = ..., item_id: _Optional[int] = ..., price: _Optional[_Union[_types_pb2.ExactPrice, _Mapping]] = ..., added_value: _Optional[int] = ..., reason: _Optional[str] = ...) -> None: ...

class CancelMovement(_message.Message):
    __slots__ = ("movement_sequence", "reason")
    MOVEMENT_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    movement_sequence: int
    reason: str
    def __init__(self, movement_sequence: _Optional[int] = ..., reason: _Optional[str] = ...) -> None: ...

class PurchaseRestored(_message.Message):
    __slots__ = ("purchase",)
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    purchase: _planning_pb2.Purchase
    def __init__(self, purchase: _Optional[_Union[_planning_pb2.Purchase, _Mapping]] = ...) -> None: ...

class CorrectPrice(_message.Message):
    __slots__ = ("receipt_sequence", "purchase_id", "price", "reason")
    RECEIPT_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    receipt_sequence: int
    purchase_id: int
    price: _types_pb2.ExactPrice
    reason: str
    def __init__(self, receipt_sequence: _Optional[int] = ..., purchase_id: _Optional[int] = ..., price: _Optional[_Union[_types_pb2.ExactPrice, _Mapping]] = ..., reason: _Optional[str] = ...) -> None: ...

class PriceCorrected(_message.Message):
    __slots__ = ("plant_id", "item_id", "quantity", "correction")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    CORRECTION_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    item_id: int
    quantity: int
    correction: CorrectPrice
    def __init__(self, plant_id: _Optional[int] = ..., item_id: _Optional[int] = ..., quantity: _Optional[int] = ..., correction: _Optional[_Union[CorrectPrice, _Mapping]] = ...) -> None: ...

class CarryOverValue(_message.Message):
    __slots__ = ("plant_id", "item_id", "value")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    item_id: int
    value: int
    def __init__(self, plant_id: _Optional[int] = ..., item_id: _Optional[int] = ..., value: _Optional[int] = ...) -> None: ...

class StockValued(_message.Message):
    __slots__ = ("changes",)
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    changes: _containers.RepeatedCompositeFieldContainer[ValueChange]
    def __init__(self, changes: _Optional[_Iterable[_Union[ValueChange, _Mapping]]] = ...) -> None: ...

class ValueChange(_message.Message):
    __slots__ = ("plant_id", "item_id", "in_progress", "cause", "work_order_id", "quantity", "value", "offset_account")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    IN_PROGRESS_FIELD_NUMBER: _ClassVar[int]
    CAUSE_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    OFFSET_ACCOUNT_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    item_id: int
    in_progress: bool
    cause: _stock_cause_pb2.StockCause
    work_order_id: int
    quantity: int
    value: int
    offset_account: _stock_cause_pb2.ValueAccount
    def __init__(self, plant_id: _Optional[int] = ..., item_id: _Optional[int] = ..., in_progress: bool = ..., cause: _Optional[_Union[_stock_cause_pb2.StockCause, str]] = ..., work_order_id: _Optional[int] = ..., quantity: _Optional[int] = ..., value: _Optional[int] = ..., offset_account: _Optional[_Union[_stock_cause_pb2.ValueAccount, str]] = ...) -> None: ...
