from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import planning_pb2 as _planning_pb2
from counterfoil.v1 import queries_pb2 as _queries_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class RequirementsPart(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    REQUIREMENTS_PART_UNSPECIFIED: _ClassVar[RequirementsPart]
    REQUIREMENTS_PART_ITEMS: _ClassVar[RequirementsPart]
    REQUIREMENTS_PART_ORDERS: _ClassVar[RequirementsPart]
    REQUIREMENTS_PART_SHORTAGES: _ClassVar[RequirementsPart]
    REQUIREMENTS_PART_ADVICE: _ClassVar[RequirementsPart]
    REQUIREMENTS_PART_SUBSTITUTES: _ClassVar[RequirementsPart]
    REQUIREMENTS_PART_LOAD: _ClassVar[RequirementsPart]
    REQUIREMENTS_PART_SCHEDULE: _ClassVar[RequirementsPart]
REQUIREMENTS_PART_UNSPECIFIED: RequirementsPart
REQUIREMENTS_PART_ITEMS: RequirementsPart
REQUIREMENTS_PART_ORDERS: RequirementsPart
REQUIREMENTS_PART_SHORTAGES: RequirementsPart
REQUIREMENTS_PART_ADVICE: RequirementsPart
REQUIREMENTS_PART_SUBSTITUTES: RequirementsPart
REQUIREMENTS_PART_LOAD: RequirementsPart
REQUIREMENTS_PART_SCHEDULE: RequirementsPart

class GetPlanRequest(_message.Message):
    __slots__ = ("plan_id", "consistency")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, plan_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetPlanResponse(_message.Message):
    __slots__ = ("plan", "lines", "position")
    PLAN_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    plan: _planning_pb2.ProductionPlan
    lines: _containers.RepeatedCompositeFieldContainer[_planning_pb2.DemandLine]
    position: _types_pb2.Position
    def __init__(self, plan: _Optional[_Union[_planning_pb2.ProductionPlan, _Mapping]] = ..., lines: _Optional[_Iterable[_Union[_planning_pb2.DemandLine, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListPlansRequest(_message.Message):
    __slots__ = ("plant_id", "page", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListPlansResponse(_message.Message):
    __slots__ = ("plans", "next_page_token", "position")
    PLANS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    plans: _containers.RepeatedCompositeFieldContainer[_planning_pb2.ProductionPlan]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, plans: _Optional[_Iterable[_Union[_planning_pb2.ProductionPlan, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetPurchaseRequest(_message.Message):
    __slots__ = ("purchase_id", "consistency")
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    purchase_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, purchase_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetPurchaseResponse(_message.Message):
    __slots__ = ("purchase", "position")
    PURCHASE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    purchase: _planning_pb2.Purchase
    position: _types_pb2.Position
    def __init__(self, purchase: _Optional[_Union[_planning_pb2.Purchase, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListPurchasesRequest(_message.Message):
    __slots__ = ("plant_id", "plan_id", "item_id", "page", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    plan_id: int
    item_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., plan_id: _Optional[int] = ..., item_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListPurchasesResponse(_message.Message):
    __slots__ = ("purchases", "next_page_token", "position")
    PURCHASES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    purchases: _containers.RepeatedCompositeFieldContainer[_planning_pb2.Purchase]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, purchases: _Optional[_Iterable[_Union[_planning_pb2.Purchase, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ChosenVersion(_message.Message):
    __slots__ = ("product_id", "version")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    version: int
    def __init__(self, product_id: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class GetRequirementsRequest(_message.Message):
    __slots__ = ("plant_id", "plan_id", "what_if", "versions", "planning_day", "bucket_days", "bucket_count", "item_ids", "pegs_max", "parts", "consistency", "expedited", "substituted", "ahead_days")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    WHAT_IF_FIELD_NUMBER: _ClassVar[int]
    VERSIONS_FIELD_NUMBER: _ClassVar[int]
    PLANNING_DAY_FIELD_NUMBER: _ClassVar[int]
    BUCKET_DAYS_FIELD_NUMBER: _ClassVar[int]
    BUCKET_COUNT_FIELD_NUMBER: _ClassVar[int]
    ITEM_IDS_FIELD_NUMBER: _ClassVar[int]
    PEGS_MAX_FIELD_NUMBER: _ClassVar[int]
    PARTS_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    EXPEDITED_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTED_FIELD_NUMBER: _ClassVar[int]
    AHEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    plan_id: int
    what_if: _containers.RepeatedCompositeFieldContainer[_planning_pb2.DemandLine]
    versions: _containers.RepeatedCompositeFieldContainer[ChosenVersion]
    planning_day: int
    bucket_days: int
    bucket_count: int
    item_ids: _containers.RepeatedScalarFieldContainer[int]
    pegs_max: int
    parts: _containers.RepeatedScalarFieldContainer[RequirementsPart]
    consistency: _types_pb2.Consistency
    expedited: bool
    substituted: bool
    ahead_days: int
    def __init__(self, plant_id: _Optional[int] = ..., plan_id: _Optional[int] = ..., what_if: _Optional[_Iterable[_Union[_planning_pb2.DemandLine, _Mapping]]] = ..., versions: _Optional[_Iterable[_Union[ChosenVersion, _Mapping]]] = ..., planning_day: _Optional[int] = ..., bucket_days: _Optional[int] = ..., bucket_count: _Optional[int] = ..., item_ids: _Optional[_Iterable[int]] = ..., pegs_max: _Optional[int] = ..., parts: _Optional[_Iterable[_Union[RequirementsPart, str]]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., expedited: bool = ..., substituted: bool = ..., ahead_days: _Optional[int] = ...) -> None: ...

class GetRequirementsResponse(_message.Message):
    __slots__ = ("plant_id", "planning_day", "computed_at", "items", "items_truncated", "orders", "orders_truncated", "shortages", "shortages_truncated", "position", "advice", "advice_truncated", "substitutes", "substitutes_truncated", "load", "load_truncated", "schedule", "schedule_truncated")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PLANNING_DAY_FIELD_NUMBER: _ClassVar[int]
    COMPUTED_AT_FIELD_NUMBER: _ClassVar[int]
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    ITEMS_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    ORDERS_FIELD_NUMBER: _ClassVar[int]
    ORDERS_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    SHORTAGES_FIELD_NUMBER: _ClassVar[int]
    SHORTAGES_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    ADVICE_FIELD_NUMBER: _ClassVar[int]
    ADVICE_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTES_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTES_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    LOAD_FIELD_NUMBER: _ClassVar[int]
    LOAD_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    SCHEDULE_FIELD_NUMBER: _ClassVar[int]
    SCHEDULE_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    planning_day: int
    computed_at: int
    items: _containers.RepeatedCompositeFieldContainer[ItemRequirements]
    items_truncated: bool
    orders: _containers.RepeatedCompositeFieldContainer[PlannedOrder]
    orders_truncated: bool
    shortages: _containers.RepeatedCompositeFieldContainer[DemandShortage]
    shortages_truncated: bool
    position: _types_pb2.Position
    advice: _containers.RepeatedCompositeFieldContainer[OrderAdvice]
    advice_truncated: bool
    substitutes: _containers.RepeatedCompositeFieldContainer[ProposedSubstitute]
    substitutes_truncated: bool
    load: _containers.RepeatedCompositeFieldContainer[WorkCentreLoad]
    load_truncated: bool
    schedule: _containers.RepeatedCompositeFieldContainer[ScheduledOrder]
    schedule_truncated: bool
    def __init__(self, plant_id: _Optional[int] = ..., planning_day: _Optional[int] = ..., computed_at: _Optional[int] = ..., items: _Optional[_Iterable[_Union[ItemRequirements, _Mapping]]] = ..., items_truncated: bool = ..., orders: _Optional[_Iterable[_Union[PlannedOrder, _Mapping]]] = ..., orders_truncated: bool = ..., shortages: _Optional[_Iterable[_Union[DemandShortage, _Mapping]]] = ..., shortages_truncated: bool = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., advice: _Optional[_Iterable[_Union[OrderAdvice, _Mapping]]] = ..., advice_truncated: bool = ..., substitutes: _Optional[_Iterable[_Union[ProposedSubstitute, _Mapping]]] = ..., substitutes_truncated: bool = ..., load: _Optional[_Iterable[_Union[WorkCentreLoad, _Mapping]]] = ..., load_truncated: bool = ..., schedule: _Optional[_Iterable[_Union[ScheduledOrder, _Mapping]]] = ..., schedule_truncated: bool = ...) -> None: ...

class ProposedSubstitute(_message.Message):
    __slots__ = ("item_id", "quantity", "substitute_id", "substitute_quantity")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTE_ID_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTE_QUANTITY_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    quantity: int
    substitute_id: int
    substitute_quantity: int
    def __init__(self, item_id: _Optional[int] = ..., quantity: _Optional[int] = ..., substitute_id: _Optional[int] = ..., substitute_quantity: _Optional[int] = ...) -> None: ...

class WorkCentreLoad(_message.Message):
    __slots__ = ("work_centre", "start_day", "capacity_seconds", "planned_seconds", "scheduled_seconds")
    WORK_CENTRE_FIELD_NUMBER: _ClassVar[int]
    START_DAY_FIELD_NUMBER: _ClassVar[int]
    CAPACITY_SECONDS_FIELD_NUMBER: _ClassVar[int]
    PLANNED_SECONDS_FIELD_NUMBER: _ClassVar[int]
    SCHEDULED_SECONDS_FIELD_NUMBER: _ClassVar[int]
    work_centre: str
    start_day: int
    capacity_seconds: int
    planned_seconds: int
    scheduled_seconds: int
    def __init__(self, work_centre: _Optional[str] = ..., start_day: _Optional[int] = ..., capacity_seconds: _Optional[int] = ..., planned_seconds: _Optional[int] = ..., scheduled_seconds: _Optional[int] = ...) -> None: ...

class ScheduledOrder(_message.Message):
    __slots__ = ("work_order_id", "item_id", "quantity", "due_day", "ready_day", "operations", "expired_item_ids")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    READY_DAY_FIELD_NUMBER: _ClassVar[int]
    OPERATIONS_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_ITEM_IDS_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    item_id: int
    quantity: int
    due_day: int
    ready_day: int
    operations: _containers.RepeatedCompositeFieldContainer[ScheduledOperation]
    expired_item_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, work_order_id: _Optional[int] = ..., item_id: _Optional[int] = ..., quantity: _Optional[int] = ..., due_day: _Optional[int] = ..., ready_day: _Optional[int] = ..., operations: _Optional[_Iterable[_Union[ScheduledOperation, _Mapping]]] = ..., expired_item_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class ScheduledOperation(_message.Message):
    __slots__ = ("work_centre", "working_seconds", "first_day", "last_day")
    WORK_CENTRE_FIELD_NUMBER: _ClassVar[int]
    WORKING_SECONDS_FIELD_NUMBER: _ClassVar[int]
    FIRST_DAY_FIELD_NUMBER: _ClassVar[int]
    LAST_DAY_FIELD_NUMBER: _ClassVar[int]
    work_centre: str
    working_seconds: int
    first_day: int
    last_day: int
    def __init__(self, work_centre: _Optional[str] = ..., working_seconds: _Optional[int] = ..., first_day: _Optional[int] = ..., last_day: _Optional[int] = ...) -> None: ...

class OrderAdvice(_message.Message):
    __slots__ = ("work_order_id", "purchase_id", "item_id", "quantity", "due_day", "expedite_to_day", "postpone_to_day", "reduce_to", "cancel")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    EXPEDITE_TO_DAY_FIELD_NUMBER: _ClassVar[int]
    POSTPONE_TO_DAY_FIELD_NUMBER: _ClassVar[int]
    REDUCE_TO_FIELD_NUMBER: _ClassVar[int]
    CANCEL_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    purchase_id: int
    item_id: int
    quantity: int
    due_day: int
    expedite_to_day: int
    postpone_to_day: int
    reduce_to: int
    cancel: bool
    def __init__(self, work_order_id: _Optional[int] = ..., purchase_id: _Optional[int] = ..., item_id: _Optional[int] = ..., quantity: _Optional[int] = ..., due_day: _Optional[int] = ..., expedite_to_day: _Optional[int] = ..., postpone_to_day: _Optional[int] = ..., reduce_to: _Optional[int] = ..., cancel: bool = ...) -> None: ...

class RequirementPeg(_message.Message):
    __slots__ = ("plan_line", "what_if_line_id", "work_order_id", "safety_stock_item_id", "lot_rule_item_id", "transfer_purchase_id", "quantity")
    PLAN_LINE_FIELD_NUMBER: _ClassVar[int]
    WHAT_IF_LINE_ID_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    SAFETY_STOCK_ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_RULE_ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    plan_line: PlanLine
    what_if_line_id: int
    work_order_id: int
    safety_stock_item_id: int
    lot_rule_item_id: int
    transfer_purchase_id: int
    quantity: int
    def __init__(self, plan_line: _Optional[_Union[PlanLine, _Mapping]] = ..., what_if_line_id: _Optional[int] = ..., work_order_id: _Optional[int] = ..., safety_stock_item_id: _Optional[int] = ..., lot_rule_item_id: _Optional[int] = ..., transfer_purchase_id: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...

class PlanLine(_message.Message):
    __slots__ = ("plan_id", "line_id")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    LINE_ID_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    line_id: int
    def __init__(self, plan_id: _Optional[int] = ..., line_id: _Optional[int] = ...) -> None: ...

class ItemRequirements(_message.Message):
    __slots__ = ("item_id", "level", "available", "safety_stock", "buckets")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    LEVEL_FIELD_NUMBER: _ClassVar[int]
    AVAILABLE_FIELD_NUMBER: _ClassVar[int]
    SAFETY_STOCK_FIELD_NUMBER: _ClassVar[int]
    BUCKETS_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    level: int
    available: int
    safety_stock: int
    buckets: _containers.RepeatedCompositeFieldContainer[RequirementBucket]
    def __init__(self, item_id: _Optional[int] = ..., level: _Optional[int] = ..., available: _Optional[int] = ..., safety_stock: _Optional[int] = ..., buckets: _Optional[_Iterable[_Union[RequirementBucket, _Mapping]]] = ...) -> None: ...

class RequirementBucket(_message.Message):
    __slots__ = ("start_day", "gross", "scheduled", "safety_stock", "net", "planned_receipts", "planned_releases", "projected", "pegs", "unpegged", "expiring")
    START_DAY_FIELD_NUMBER: _ClassVar[int]
    GROSS_FIELD_NUMBER: _ClassVar[int]
    SCHEDULED_FIELD_NUMBER: _ClassVar[int]
    SAFETY_STOCK_FIELD_NUMBER: _ClassVar[int]
    NET_FIELD_NUMBER: _ClassVar[int]
    PLANNED_RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    PLANNED_RELEASES_FIELD_NUMBER: _ClassVar[int]
    PROJECTED_FIELD_NUMBER: _ClassVar[int]
    PEGS_FIELD_NUMBER: _ClassVar[int]
    UNPEGGED_FIELD_NUMBER: _ClassVar[int]
    EXPIRING_FIELD_NUMBER: _ClassVar[int]
    start_day: int
    gross: int
    scheduled: int
    safety_stock: int
    net: int
    planned_receipts: int
    planned_releases: int
    projected: int
    pegs: _containers.RepeatedCompositeFieldContainer[RequirementPeg]
    unpegged: int
    expiring: int
    def __init__(self, start_day: _Optional[int] = ..., gross: _Optional[int] = ..., scheduled: _Optional[int] = ..., safety_stock: _Optional[int] = ..., net: _Optional[int] = ..., planned_receipts: _Optional[int] = ..., planned_releases: _Optional[int] = ..., projected: _Optional[int] = ..., pegs: _Optional[_Iterable[_Union[RequirementPeg, _Mapping]]] = ..., unpegged: _Optional[int] = ..., expiring: _Optional[int] = ...) -> None: ...

class PlannedOrder(_message.Message):
    __slots__ = ("item_id", "version", "quantity", "net", "release_day", "due_day", "ready_day", "lead_days", "pegs", "unpegged", "supplier_account_id", "unit_price", "from_location_id", "exact_price", "expired_item_ids")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    NET_FIELD_NUMBER: _ClassVar[int]
    RELEASE_DAY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    READY_DAY_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    PEGS_FIELD_NUMBER: _ClassVar[int]
    UNPEGGED_FIELD_NUMBER: _ClassVar[int]
    SUPPLIER_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    UNIT_PRICE_FIELD_NUMBER: _ClassVar[int]
    FROM_LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    EXACT_PRICE_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_ITEM_IDS_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    version: int
    quantity: int
    net: int
    release_day: int
    due_day: int
    ready_day: int
    lead_days: int
    pegs: _containers.RepeatedCompositeFieldContainer[RequirementPeg]
    unpegged: int
    supplier_account_id: int
    unit_price: int
    from_location_id: int
    exact_price: _types_pb2.ExactPrice
    expired_item_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, item_id: _Optional[int] = ..., version: _Optional[int] = ..., quantity: _Optional[int] = ..., net: _Optional[int] = ..., release_day: _Optional[int] = ..., due_day: _Optional[int] = ..., ready_day: _Optional[int] = ..., lead_days: _Optional[int] = ..., pegs: _Optional[_Iterable[_Union[RequirementPeg, _Mapping]]] = ..., unpegged: _Optional[int] = ..., supplier_account_id: _Optional[int] = ..., unit_price: _Optional[int] = ..., from_location_id: _Optional[int] = ..., exact_price: _Optional[_Union[_types_pb2.ExactPrice, _Mapping]] = ..., expired_item_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class DemandShortage(_message.Message):
    __slots__ = ("demand", "item_id", "due_day", "short", "feasible_day", "waits_for_item_ids")
    DEMAND_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    SHORT_FIELD_NUMBER: _ClassVar[int]
    FEASIBLE_DAY_FIELD_NUMBER: _ClassVar[int]
    WAITS_FOR_ITEM_IDS_FIELD_NUMBER: _ClassVar[int]
    demand: RequirementPeg
    item_id: int
    due_day: int
    short: int
    feasible_day: int
    waits_for_item_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, demand: _Optional[_Union[RequirementPeg, _Mapping]] = ..., item_id: _Optional[int] = ..., due_day: _Optional[int] = ..., short: _Optional[int] = ..., feasible_day: _Optional[int] = ..., waits_for_item_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class GetPromiseRequest(_message.Message):
    __slots__ = ("plant_id", "item_id", "planning_day", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    PLANNING_DAY_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    item_id: int
    planning_day: int
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., item_id: _Optional[int] = ..., planning_day: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetPromiseResponse(_message.Message):
    __slots__ = ("promised", "position")
    PROMISED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    promised: _containers.RepeatedCompositeFieldContainer[Promised]
    position: _types_pb2.Position
    def __init__(self, promised: _Optional[_Iterable[_Union[Promised, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class Promised(_message.Message):
    __slots__ = ("from_day", "quantity")
    FROM_DAY_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    from_day: int
    quantity: int
    def __init__(self, from_day: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...
