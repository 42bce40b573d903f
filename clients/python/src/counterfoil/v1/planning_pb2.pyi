from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import production_pb2 as _production_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class PlanState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    PLAN_STATE_UNSPECIFIED: _ClassVar[PlanState]
    PLAN_STATE_DRAFT: _ClassVar[PlanState]
    PLAN_STATE_FIRMED: _ClassVar[PlanState]
PLAN_STATE_UNSPECIFIED: PlanState
PLAN_STATE_DRAFT: PlanState
PLAN_STATE_FIRMED: PlanState

class CreatePlan(_message.Message):
    __slots__ = ("plant_id", "name")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    name: str
    def __init__(self, plant_id: _Optional[int] = ..., name: _Optional[str] = ...) -> None: ...

class PlaceCustomerOrder(_message.Message):
    __slots__ = ("plant_id", "customer_account_id", "number", "lines")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    CUSTOMER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    customer_account_id: int
    number: str
    lines: _containers.RepeatedCompositeFieldContainer[DemandLine]
    def __init__(self, plant_id: _Optional[int] = ..., customer_account_id: _Optional[int] = ..., number: _Optional[str] = ..., lines: _Optional[_Iterable[_Union[DemandLine, _Mapping]]] = ...) -> None: ...

class CustomerOrderPlaced(_message.Message):
    __slots__ = ("plan", "lines")
    PLAN_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    plan: ProductionPlan
    lines: _containers.RepeatedCompositeFieldContainer[DemandLine]
    def __init__(self, plan: _Optional[_Union[ProductionPlan, _Mapping]] = ..., lines: _Optional[_Iterable[_Union[DemandLine, _Mapping]]] = ...) -> None: ...

class DemandLine(_message.Message):
    __slots__ = ("line_id", "product_id", "quantity", "due_day", "delivered")
    LINE_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    DELIVERED_FIELD_NUMBER: _ClassVar[int]
    line_id: int
    product_id: int
    quantity: int
    due_day: int
    delivered: int
    def __init__(self, line_id: _Optional[int] = ..., product_id: _Optional[int] = ..., quantity: _Optional[int] = ..., due_day: _Optional[int] = ..., delivered: _Optional[int] = ...) -> None: ...

class SetPlanLines(_message.Message):
    __slots__ = ("plan_id", "set", "remove_line_ids")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    SET_FIELD_NUMBER: _ClassVar[int]
    REMOVE_LINE_IDS_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    set: _containers.RepeatedCompositeFieldContainer[DemandLine]
    remove_line_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, plan_id: _Optional[int] = ..., set: _Optional[_Iterable[_Union[DemandLine, _Mapping]]] = ..., remove_line_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class DemandPeg(_message.Message):
    __slots__ = ("plan_id", "line_id", "quantity")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    LINE_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    line_id: int
    quantity: int
    def __init__(self, plan_id: _Optional[int] = ..., line_id: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...

class OrderToFirm(_message.Message):
    __slots__ = ("item_id", "version", "quantity", "release_day", "due_day", "pegs")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    RELEASE_DAY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    PEGS_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    version: int
    quantity: int
    release_day: int
    due_day: int
    pegs: _containers.RepeatedCompositeFieldContainer[DemandPeg]
    def __init__(self, item_id: _Optional[int] = ..., version: _Optional[int] = ..., quantity: _Optional[int] = ..., release_day: _Optional[int] = ..., due_day: _Optional[int] = ..., pegs: _Optional[_Iterable[_Union[DemandPeg, _Mapping]]] = ...) -> None: ...

class FirmPlan(_message.Message):
    __slots__ = ("plan_id", "computed_at", "location_id", "output_id", "backflush", "over_issue", "orders", "more")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    COMPUTED_AT_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    OUTPUT_ID_FIELD_NUMBER: _ClassVar[int]
    BACKFLUSH_FIELD_NUMBER: _ClassVar[int]
    OVER_ISSUE_FIELD_NUMBER: _ClassVar[int]
    ORDERS_FIELD_NUMBER: _ClassVar[int]
    MORE_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    computed_at: int
    location_id: int
    output_id: int
    backflush: bool
    over_issue: _production_pb2.OverIssue
    orders: _containers.RepeatedCompositeFieldContainer[OrderToFirm]
    more: bool
    def __init__(self, plan_id: _Optional[int] = ..., computed_at: _Optional[int] = ..., location_id: _Optional[int] = ..., output_id: _Optional[int] = ..., backflush: bool = ..., over_issue: _Optional[_Union[_production_pb2.OverIssue, str]] = ..., orders: _Optional[_Iterable[_Union[OrderToFirm, _Mapping]]] = ..., more: bool = ...) -> None: ...

class ClosePlan(_message.Message):
    __slots__ = ("plan_id",)
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    def __init__(self, plan_id: _Optional[int] = ...) -> None: ...

class PurchaseReceipt(_message.Message):
    __slots__ = ("from_account_id", "lot")
    FROM_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    from_account_id: int
    lot: str
    def __init__(self, from_account_id: _Optional[int] = ..., lot: _Optional[str] = ...) -> None: ...

class ReceivePurchase(_message.Message):
    __slots__ = ("purchase_id", "quantity", "receipt", "earlier_receipt_sequence", "refuse_ambiguous")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    EARLIER_RECEIPT_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    REFUSE_AMBIGUOUS_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    quantity: int
    receipt: PurchaseReceipt
    earlier_receipt_sequence: int
    refuse_ambiguous: bool
    def __init__(self, purchase_id: _Optional[int] = ..., quantity: _Optional[int] = ..., receipt: _Optional[_Union[PurchaseReceipt, _Mapping]] = ..., earlier_receipt_sequence: _Optional[int] = ..., refuse_ambiguous: bool = ...) -> None: ...

class LinkPurchase(_message.Message):
    __slots__ = ("purchase_id", "client_order_id")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    client_order_id: bytes
    def __init__(self, purchase_id: _Optional[int] = ..., client_order_id: _Optional[bytes] = ...) -> None: ...

class ClosePurchase(_message.Message):
    __slots__ = ("purchase_id",)
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    def __init__(self, purchase_id: _Optional[int] = ...) -> None: ...

class ProductionPlan(_message.Message):
    __slots__ = ("plan_id", "plant_id", "name", "state", "line_count", "changed_sequence", "firming_computed_at", "customer_account_id")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    LINE_COUNT_FIELD_NUMBER: _ClassVar[int]
    CHANGED_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    FIRMING_COMPUTED_AT_FIELD_NUMBER: _ClassVar[int]
    CUSTOMER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    plant_id: int
    name: str
    state: PlanState
    line_count: int
    changed_sequence: int
    firming_computed_at: int
    customer_account_id: int
    def __init__(self, plan_id: _Optional[int] = ..., plant_id: _Optional[int] = ..., name: _Optional[str] = ..., state: _Optional[_Union[PlanState, str]] = ..., line_count: _Optional[int] = ..., changed_sequence: _Optional[int] = ..., firming_computed_at: _Optional[int] = ..., customer_account_id: _Optional[int] = ...) -> None: ...

class Purchase(_message.Message):
    __slots__ = ("purchase_id", "plan_id", "plant_id", "location_id", "item_id", "quantity", "received", "release_day", "due_day", "client_order_id", "terms")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    RECEIVED_FIELD_NUMBER: _ClassVar[int]
    RELEASE_DAY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    TERMS_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    plan_id: int
    plant_id: int
    location_id: int
    item_id: int
    quantity: int
    received: int
    release_day: int
    due_day: int
    client_order_id: bytes
    terms: PurchaseTerms
    def __init__(self, purchase_id: _Optional[int] = ..., plan_id: _Optional[int] = ..., plant_id: _Optional[int] = ..., location_id: _Optional[int] = ..., item_id: _Optional[int] = ..., quantity: _Optional[int] = ..., received: _Optional[int] = ..., release_day: _Optional[int] = ..., due_day: _Optional[int] = ..., client_order_id: _Optional[bytes] = ..., terms: _Optional[_Union[PurchaseTerms, _Mapping]] = ...) -> None: ...

class PurchaseTerms(_message.Message):
    __slots__ = ("supplier_account_id", "order_number", "price", "asked", "wanted_day", "confirmed", "returned", "exact_price")
    SUPPLIER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ORDER_NUMBER_FIELD_NUMBER: _ClassVar[int]
    PRICE_FIELD_NUMBER: _ClassVar[int]
    ASKED_FIELD_NUMBER: _ClassVar[int]
    WANTED_DAY_FIELD_NUMBER: _ClassVar[int]
    CONFIRMED_FIELD_NUMBER: _ClassVar[int]
    RETURNED_FIELD_NUMBER: _ClassVar[int]
    EXACT_PRICE_FIELD_NUMBER: _ClassVar[int]
    supplier_account_id: int
    order_number: str
    price: int
    asked: int
    wanted_day: int
    confirmed: bool
    returned: int
    exact_price: _types_pb2.ExactPrice
    def __init__(self, supplier_account_id: _Optional[int] = ..., order_number: _Optional[str] = ..., price: _Optional[int] = ..., asked: _Optional[int] = ..., wanted_day: _Optional[int] = ..., confirmed: bool = ..., returned: _Optional[int] = ..., exact_price: _Optional[_Union[_types_pb2.ExactPrice, _Mapping]] = ...) -> None: ...

class PlanCreated(_message.Message):
    __slots__ = ("plan",)
    PLAN_FIELD_NUMBER: _ClassVar[int]
    plan: ProductionPlan
    def __init__(self, plan: _Optional[_Union[ProductionPlan, _Mapping]] = ...) -> None: ...

class OrderPeg(_message.Message):
    __slots__ = ("order_id", "plan_id", "line_id", "quantity")
    ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    LINE_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    order_id: int
    plan_id: int
    line_id: int
    quantity: int
    def __init__(self, order_id: _Optional[int] = ..., plan_id: _Optional[int] = ..., line_id: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...

class PlanFirmed(_message.Message):
    __slots__ = ("plan", "computed_at", "location_id", "output_id", "order_count", "pegs")
    PLAN_FIELD_NUMBER: _ClassVar[int]
    COMPUTED_AT_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    OUTPUT_ID_FIELD_NUMBER: _ClassVar[int]
    ORDER_COUNT_FIELD_NUMBER: _ClassVar[int]
    PEGS_FIELD_NUMBER: _ClassVar[int]
    plan: ProductionPlan
    computed_at: int
    location_id: int
    output_id: int
    order_count: int
    pegs: _containers.RepeatedCompositeFieldContainer[OrderPeg]
    def __init__(self, plan: _Optional[_Union[ProductionPlan, _Mapping]] = ..., computed_at: _Optional[int] = ..., location_id: _Optional[int] = ..., output_id: _Optional[int] = ..., order_count: _Optional[int] = ..., pegs: _Optional[_Iterable[_Union[OrderPeg, _Mapping]]] = ...) -> None: ...

class DeliveredLine(_message.Message):
    __slots__ = ("plan_id", "line_id", "product_id", "quantity", "delivered")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    LINE_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    DELIVERED_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    line_id: int
    product_id: int
    quantity: int
    delivered: int
    def __init__(self, plan_id: _Optional[int] = ..., line_id: _Optional[int] = ..., product_id: _Optional[int] = ..., quantity: _Optional[int] = ..., delivered: _Optional[int] = ...) -> None: ...

class DemandDelivered(_message.Message):
    __slots__ = ("lines", "movement")
    LINES_FIELD_NUMBER: _ClassVar[int]
    MOVEMENT_FIELD_NUMBER: _ClassVar[int]
    lines: _containers.RepeatedCompositeFieldContainer[DeliveredLine]
    movement: int
    def __init__(self, lines: _Optional[_Iterable[_Union[DeliveredLine, _Mapping]]] = ..., movement: _Optional[int] = ...) -> None: ...

class PlanClosed(_message.Message):
    __slots__ = ("plan",)
    PLAN_FIELD_NUMBER: _ClassVar[int]
    plan: ProductionPlan
    def __init__(self, plan: _Optional[_Union[ProductionPlan, _Mapping]] = ...) -> None: ...

class PurchasePlanned(_message.Message):
    __slots__ = ("purchase",)
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    purchase: Purchase
    def __init__(self, purchase: _Optional[_Union[Purchase, _Mapping]] = ...) -> None: ...

class PurchaseReceived(_message.Message):
    __slots__ = ("purchase", "quantity", "receipt_sequences")
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_SEQUENCES_FIELD_NUMBER: _ClassVar[int]
    purchase: Purchase
    quantity: int
    receipt_sequences: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, purchase: _Optional[_Union[Purchase, _Mapping]] = ..., quantity: _Optional[int] = ..., receipt_sequences: _Optional[_Iterable[int]] = ...) -> None: ...

class PurchaseLinked(_message.Message):
    __slots__ = ("purchase",)
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    purchase: Purchase
    def __init__(self, purchase: _Optional[_Union[Purchase, _Mapping]] = ...) -> None: ...

class PurchaseClosed(_message.Message):
    __slots__ = ("purchase",)
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    purchase: Purchase
    def __init__(self, purchase: _Optional[_Union[Purchase, _Mapping]] = ...) -> None: ...
