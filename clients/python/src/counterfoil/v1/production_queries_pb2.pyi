from counterfoil.v1 import lot_queries_pb2 as _lot_queries_pb2
from counterfoil.v1 import lots_pb2 as _lots_pb2
from counterfoil.v1 import master_data_pb2 as _master_data_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import planning_pb2 as _planning_pb2
from counterfoil.v1 import planning_queries_pb2 as _planning_queries_pb2
from counterfoil.v1 import production_pb2 as _production_pb2
from counterfoil.v1 import queries_pb2 as _queries_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from counterfoil.v1 import value_queries_pb2 as _value_queries_pb2
from counterfoil.v1 import stock_cause_pb2 as _stock_cause_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class TraceDirection(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TRACE_DIRECTION_UNSPECIFIED: _ClassVar[TraceDirection]
    TRACE_DIRECTION_FORWARD: _ClassVar[TraceDirection]
    TRACE_DIRECTION_BACKWARD: _ClassVar[TraceDirection]
TRACE_DIRECTION_UNSPECIFIED: TraceDirection
TRACE_DIRECTION_FORWARD: TraceDirection
TRACE_DIRECTION_BACKWARD: TraceDirection

class Plant(_message.Message):
    __slots__ = ("plant_id", "name", "production_account_id", "scrap_account_id", "adjustment_account_id", "location_ids", "weekdays", "holidays", "seconds_per_day", "work_centres")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PRODUCTION_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    SCRAP_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ADJUSTMENT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_IDS_FIELD_NUMBER: _ClassVar[int]
    WEEKDAYS_FIELD_NUMBER: _ClassVar[int]
    HOLIDAYS_FIELD_NUMBER: _ClassVar[int]
    SECONDS_PER_DAY_FIELD_NUMBER: _ClassVar[int]
    WORK_CENTRES_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    name: str
    production_account_id: int
    scrap_account_id: int
    adjustment_account_id: int
    location_ids: _containers.RepeatedScalarFieldContainer[int]
    weekdays: int
    holidays: _containers.RepeatedScalarFieldContainer[int]
    seconds_per_day: int
    work_centres: _containers.RepeatedCompositeFieldContainer[_master_data_pb2.WorkCentre]
    def __init__(self, plant_id: _Optional[int] = ..., name: _Optional[str] = ..., production_account_id: _Optional[int] = ..., scrap_account_id: _Optional[int] = ..., adjustment_account_id: _Optional[int] = ..., location_ids: _Optional[_Iterable[int]] = ..., weekdays: _Optional[int] = ..., holidays: _Optional[_Iterable[int]] = ..., seconds_per_day: _Optional[int] = ..., work_centres: _Optional[_Iterable[_Union[_master_data_pb2.WorkCentre, _Mapping]]] = ...) -> None: ...

class Item(_message.Message):
    __slots__ = ("asset_id", "source", "lead_days", "lot_rule", "safety_stock", "reorder_point", "standard_cost", "currency_asset_id", "lot_tracked", "phantom", "details", "fine_cost")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    LOT_RULE_FIELD_NUMBER: _ClassVar[int]
    SAFETY_STOCK_FIELD_NUMBER: _ClassVar[int]
    REORDER_POINT_FIELD_NUMBER: _ClassVar[int]
    STANDARD_COST_FIELD_NUMBER: _ClassVar[int]
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_TRACKED_FIELD_NUMBER: _ClassVar[int]
    PHANTOM_FIELD_NUMBER: _ClassVar[int]
    DETAILS_FIELD_NUMBER: _ClassVar[int]
    FINE_COST_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    source: _production_pb2.Source
    lead_days: int
    lot_rule: _production_pb2.LotRule
    safety_stock: int
    reorder_point: int
    standard_cost: int
    currency_asset_id: int
    lot_tracked: bool
    phantom: bool
    details: _master_data_pb2.ItemDetails
    fine_cost: int
    def __init__(self, asset_id: _Optional[int] = ..., source: _Optional[_Union[_production_pb2.Source, str]] = ..., lead_days: _Optional[int] = ..., lot_rule: _Optional[_Union[_production_pb2.LotRule, _Mapping]] = ..., safety_stock: _Optional[int] = ..., reorder_point: _Optional[int] = ..., standard_cost: _Optional[int] = ..., currency_asset_id: _Optional[int] = ..., lot_tracked: bool = ..., phantom: bool = ..., details: _Optional[_Union[_master_data_pb2.ItemDetails, _Mapping]] = ..., fine_cost: _Optional[int] = ...) -> None: ...

class Bom(_message.Message):
    __slots__ = ("product_id", "version", "from_day", "output", "lines", "by_products", "operations")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    FROM_DAY_FIELD_NUMBER: _ClassVar[int]
    OUTPUT_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    BY_PRODUCTS_FIELD_NUMBER: _ClassVar[int]
    OPERATIONS_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    version: int
    from_day: int
    output: int
    lines: _containers.RepeatedCompositeFieldContainer[_production_pb2.BomLine]
    by_products: _containers.RepeatedCompositeFieldContainer[_production_pb2.ByProduct]
    operations: _containers.RepeatedCompositeFieldContainer[_production_pb2.Operation]
    def __init__(self, product_id: _Optional[int] = ..., version: _Optional[int] = ..., from_day: _Optional[int] = ..., output: _Optional[int] = ..., lines: _Optional[_Iterable[_Union[_production_pb2.BomLine, _Mapping]]] = ..., by_products: _Optional[_Iterable[_Union[_production_pb2.ByProduct, _Mapping]]] = ..., operations: _Optional[_Iterable[_Union[_production_pb2.Operation, _Mapping]]] = ...) -> None: ...

class WhereUsed(_message.Message):
    __slots__ = ("product_id", "version", "from_day", "output", "line")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    FROM_DAY_FIELD_NUMBER: _ClassVar[int]
    OUTPUT_FIELD_NUMBER: _ClassVar[int]
    LINE_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    version: int
    from_day: int
    output: int
    line: _production_pb2.BomLine
    def __init__(self, product_id: _Optional[int] = ..., version: _Optional[int] = ..., from_day: _Optional[int] = ..., output: _Optional[int] = ..., line: _Optional[_Union[_production_pb2.BomLine, _Mapping]] = ...) -> None: ...

class StockLevel(_message.Message):
    __slots__ = ("asset_id", "on_hand", "reserved", "available", "on_order", "safety_stock", "reorder_point", "locations", "blocked", "maximum", "to_replenish", "late_on_order")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    ON_HAND_FIELD_NUMBER: _ClassVar[int]
    RESERVED_FIELD_NUMBER: _ClassVar[int]
    AVAILABLE_FIELD_NUMBER: _ClassVar[int]
    ON_ORDER_FIELD_NUMBER: _ClassVar[int]
    SAFETY_STOCK_FIELD_NUMBER: _ClassVar[int]
    REORDER_POINT_FIELD_NUMBER: _ClassVar[int]
    LOCATIONS_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_FIELD_NUMBER: _ClassVar[int]
    MAXIMUM_FIELD_NUMBER: _ClassVar[int]
    TO_REPLENISH_FIELD_NUMBER: _ClassVar[int]
    LATE_ON_ORDER_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    on_hand: int
    reserved: int
    available: int
    on_order: int
    safety_stock: int
    reorder_point: int
    locations: _containers.RepeatedCompositeFieldContainer[LocationStock]
    blocked: int
    maximum: int
    to_replenish: int
    late_on_order: int
    def __init__(self, asset_id: _Optional[int] = ..., on_hand: _Optional[int] = ..., reserved: _Optional[int] = ..., available: _Optional[int] = ..., on_order: _Optional[int] = ..., safety_stock: _Optional[int] = ..., reorder_point: _Optional[int] = ..., locations: _Optional[_Iterable[_Union[LocationStock, _Mapping]]] = ..., blocked: _Optional[int] = ..., maximum: _Optional[int] = ..., to_replenish: _Optional[int] = ..., late_on_order: _Optional[int] = ...) -> None: ...

class LocationStock(_message.Message):
    __slots__ = ("location_id", "on_hand", "reserved", "available", "blocked")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ON_HAND_FIELD_NUMBER: _ClassVar[int]
    RESERVED_FIELD_NUMBER: _ClassVar[int]
    AVAILABLE_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    on_hand: int
    reserved: int
    available: int
    blocked: int
    def __init__(self, location_id: _Optional[int] = ..., on_hand: _Optional[int] = ..., reserved: _Optional[int] = ..., available: _Optional[int] = ..., blocked: _Optional[int] = ...) -> None: ...

class Lot(_message.Message):
    __slots__ = ("account_id", "asset_id", "lot", "since_sequence", "quantity", "expires_day", "expired", "quarantined")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    SINCE_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_DAY_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_FIELD_NUMBER: _ClassVar[int]
    QUARANTINED_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    asset_id: int
    lot: str
    since_sequence: int
    quantity: int
    expires_day: int
    expired: bool
    quarantined: bool
    def __init__(self, account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., since_sequence: _Optional[int] = ..., quantity: _Optional[int] = ..., expires_day: _Optional[int] = ..., expired: bool = ..., quarantined: bool = ...) -> None: ...

class WorkOrderDetail(_message.Message):
    __slots__ = ("work_order", "lines", "operations", "yields", "standard", "actual", "actual_unknown")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    OPERATIONS_FIELD_NUMBER: _ClassVar[int]
    YIELDS_FIELD_NUMBER: _ClassVar[int]
    STANDARD_FIELD_NUMBER: _ClassVar[int]
    ACTUAL_FIELD_NUMBER: _ClassVar[int]
    ACTUAL_UNKNOWN_FIELD_NUMBER: _ClassVar[int]
    work_order: _production_pb2.WorkOrder
    lines: _containers.RepeatedCompositeFieldContainer[_production_pb2.Requirement]
    operations: _containers.RepeatedCompositeFieldContainer[OperationProgress]
    yields: _containers.RepeatedCompositeFieldContainer[_production_pb2.OrderYield]
    standard: _containers.RepeatedCompositeFieldContainer[StandardMaterial]
    actual: _value_queries_pb2.WorkOrderValue
    actual_unknown: bool
    def __init__(self, work_order: _Optional[_Union[_production_pb2.WorkOrder, _Mapping]] = ..., lines: _Optional[_Iterable[_Union[_production_pb2.Requirement, _Mapping]]] = ..., operations: _Optional[_Iterable[_Union[OperationProgress, _Mapping]]] = ..., yields: _Optional[_Iterable[_Union[_production_pb2.OrderYield, _Mapping]]] = ..., standard: _Optional[_Iterable[_Union[StandardMaterial, _Mapping]]] = ..., actual: _Optional[_Union[_value_queries_pb2.WorkOrderValue, _Mapping]] = ..., actual_unknown: bool = ...) -> None: ...

class OperationProgress(_message.Message):
    __slots__ = ("work_centre", "good", "scrap", "waiting")
    WORK_CENTRE_FIELD_NUMBER: _ClassVar[int]
    GOOD_FIELD_NUMBER: _ClassVar[int]
    SCRAP_FIELD_NUMBER: _ClassVar[int]
    WAITING_FIELD_NUMBER: _ClassVar[int]
    work_centre: str
    good: int
    scrap: int
    waiting: int
    def __init__(self, work_centre: _Optional[str] = ..., good: _Optional[int] = ..., scrap: _Optional[int] = ..., waiting: _Optional[int] = ...) -> None: ...

class WorkInProgress(_message.Message):
    __slots__ = ("product_id", "quantity", "cost", "currency_asset_id", "work_order_count")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_COUNT_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    quantity: int
    cost: int
    currency_asset_id: int
    work_order_count: int
    def __init__(self, product_id: _Optional[int] = ..., quantity: _Optional[int] = ..., cost: _Optional[int] = ..., currency_asset_id: _Optional[int] = ..., work_order_count: _Optional[int] = ...) -> None: ...

class GetPlantRequest(_message.Message):
    __slots__ = ("plant_id", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetPlantResponse(_message.Message):
    __slots__ = ("plant", "position")
    PLANT_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    plant: Plant
    position: _types_pb2.Position
    def __init__(self, plant: _Optional[_Union[Plant, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListPlantsRequest(_message.Message):
    __slots__ = ("page", "consistency")
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListPlantsResponse(_message.Message):
    __slots__ = ("plants", "next_page_token", "position")
    PLANTS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    plants: _containers.RepeatedCompositeFieldContainer[Plant]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, plants: _Optional[_Iterable[_Union[Plant, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetItemRequest(_message.Message):
    __slots__ = ("asset_id", "consistency")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, asset_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetItemResponse(_message.Message):
    __slots__ = ("item", "position")
    ITEM_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    item: Item
    position: _types_pb2.Position
    def __init__(self, item: _Optional[_Union[Item, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListItemsRequest(_message.Message):
    __slots__ = ("page", "consistency")
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListItemsResponse(_message.Message):
    __slots__ = ("items", "next_page_token", "position")
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    items: _containers.RepeatedCompositeFieldContainer[Item]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, items: _Optional[_Iterable[_Union[Item, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class FindItemsRequest(_message.Message):
    __slots__ = ("text", "partial", "page", "consistency")
    TEXT_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    text: str
    partial: bool
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, text: _Optional[str] = ..., partial: bool = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class FindItemsResponse(_message.Message):
    __slots__ = ("items", "next_page_token", "position")
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    items: _containers.RepeatedCompositeFieldContainer[Item]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, items: _Optional[_Iterable[_Union[Item, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetBomRequest(_message.Message):
    __slots__ = ("product_id", "version", "on_day", "consistency")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    ON_DAY_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    version: int
    on_day: int
    consistency: _types_pb2.Consistency
    def __init__(self, product_id: _Optional[int] = ..., version: _Optional[int] = ..., on_day: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetBomResponse(_message.Message):
    __slots__ = ("bom", "position")
    BOM_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    bom: Bom
    position: _types_pb2.Position
    def __init__(self, bom: _Optional[_Union[Bom, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListBomsRequest(_message.Message):
    __slots__ = ("product_id", "page", "consistency")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, product_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListBomsResponse(_message.Message):
    __slots__ = ("boms", "next_page_token", "position")
    BOMS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    boms: _containers.RepeatedCompositeFieldContainer[Bom]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, boms: _Optional[_Iterable[_Union[Bom, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListWhereUsedRequest(_message.Message):
    __slots__ = ("component_id", "page", "consistency")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, component_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListWhereUsedResponse(_message.Message):
    __slots__ = ("uses", "next_page_token", "position")
    USES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    uses: _containers.RepeatedCompositeFieldContainer[WhereUsed]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, uses: _Optional[_Iterable[_Union[WhereUsed, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GetComponentsRequest(_message.Message):
    __slots__ = ("product_id", "quantity", "on_day", "consistency")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    ON_DAY_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    quantity: int
    on_day: int
    consistency: _types_pb2.Consistency
    def __init__(self, product_id: _Optional[int] = ..., quantity: _Optional[int] = ..., on_day: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetComponentsResponse(_message.Message):
    __slots__ = ("components", "position")
    COMPONENTS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    components: _containers.RepeatedCompositeFieldContainer[_production_pb2.Material]
    position: _types_pb2.Position
    def __init__(self, components: _Optional[_Iterable[_Union[_production_pb2.Material, _Mapping]]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ConvertQuantityRequest(_message.Message):
    __slots__ = ("item_id", "number", "unit", "consistency")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    UNIT_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    number: str
    unit: str
    consistency: _types_pb2.Consistency
    def __init__(self, item_id: _Optional[int] = ..., number: _Optional[str] = ..., unit: _Optional[str] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ConvertQuantityResponse(_message.Message):
    __slots__ = ("quantity", "position")
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    quantity: int
    position: _types_pb2.Position
    def __init__(self, quantity: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ExplodeBomRequest(_message.Message):
    __slots__ = ("product_id", "quantity", "on_day", "consistency")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    ON_DAY_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    quantity: int
    on_day: int
    consistency: _types_pb2.Consistency
    def __init__(self, product_id: _Optional[int] = ..., quantity: _Optional[int] = ..., on_day: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ExplodeBomResponse(_message.Message):
    __slots__ = ("needs", "cost", "currency_asset_id", "position")
    NEEDS_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    needs: _containers.RepeatedCompositeFieldContainer[GrossNeed]
    cost: int
    currency_asset_id: int
    position: _types_pb2.Position
    def __init__(self, needs: _Optional[_Iterable[_Union[GrossNeed, _Mapping]]] = ..., cost: _Optional[int] = ..., currency_asset_id: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class GrossNeed(_message.Message):
    __slots__ = ("asset_id", "quantity", "leaf", "cost")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    LEAF_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    quantity: int
    leaf: bool
    cost: int
    def __init__(self, asset_id: _Optional[int] = ..., quantity: _Optional[int] = ..., leaf: bool = ..., cost: _Optional[int] = ...) -> None: ...

class RollUpCostRequest(_message.Message):
    __slots__ = ("product_id", "on_day", "consistency")
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    ON_DAY_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    product_id: int
    on_day: int
    consistency: _types_pb2.Consistency
    def __init__(self, product_id: _Optional[int] = ..., on_day: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class RollUpCostResponse(_message.Message):
    __slots__ = ("costs", "currency_asset_id", "position")
    COSTS_FIELD_NUMBER: _ClassVar[int]
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    costs: _containers.RepeatedCompositeFieldContainer[RolledUpCost]
    currency_asset_id: int
    position: _types_pb2.Position
    def __init__(self, costs: _Optional[_Iterable[_Union[RolledUpCost, _Mapping]]] = ..., currency_asset_id: _Optional[int] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class RolledUpCost(_message.Message):
    __slots__ = ("asset_id", "level", "lot", "materials", "operations", "total")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LEVEL_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    MATERIALS_FIELD_NUMBER: _ClassVar[int]
    OPERATIONS_FIELD_NUMBER: _ClassVar[int]
    TOTAL_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    level: int
    lot: int
    materials: int
    operations: int
    total: int
    def __init__(self, asset_id: _Optional[int] = ..., level: _Optional[int] = ..., lot: _Optional[int] = ..., materials: _Optional[int] = ..., operations: _Optional[int] = ..., total: _Optional[int] = ...) -> None: ...

class ListStockRequest(_message.Message):
    __slots__ = ("plant_id", "asset_id", "location_id", "page", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    asset_id: int
    location_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., location_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListStockResponse(_message.Message):
    __slots__ = ("stock", "next_page_token", "position")
    STOCK_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    stock: _containers.RepeatedCompositeFieldContainer[StockLevel]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, stock: _Optional[_Iterable[_Union[StockLevel, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListReorderRequest(_message.Message):
    __slots__ = ("plant_id", "page", "consistency", "count_late_orders")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    COUNT_LATE_ORDERS_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    count_late_orders: bool
    def __init__(self, plant_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., count_late_orders: bool = ...) -> None: ...

class ListReorderResponse(_message.Message):
    __slots__ = ("stock", "next_page_token", "position")
    STOCK_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    stock: _containers.RepeatedCompositeFieldContainer[StockLevel]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, stock: _Optional[_Iterable[_Union[StockLevel, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class ListStockPoliciesRequest(_message.Message):
    __slots__ = ("plant_id", "to_replenish", "page", "consistency", "count_late_orders")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    TO_REPLENISH_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    COUNT_LATE_ORDERS_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    to_replenish: bool
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    count_late_orders: bool
    def __init__(self, plant_id: _Optional[int] = ..., to_replenish: bool = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., count_late_orders: bool = ...) -> None: ...

class ListStockPoliciesResponse(_message.Message):
    __slots__ = ("policies", "next_page_token", "position")
    POLICIES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    policies: _containers.RepeatedCompositeFieldContainer[KeptStock]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, policies: _Optional[_Iterable[_Union[KeptStock, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class KeptStock(_message.Message):
    __slots__ = ("item_id", "location_id", "policy", "available", "on_order", "to_replenish", "late_on_order")
    ITEM_ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    POLICY_FIELD_NUMBER: _ClassVar[int]
    AVAILABLE_FIELD_NUMBER: _ClassVar[int]
    ON_ORDER_FIELD_NUMBER: _ClassVar[int]
    TO_REPLENISH_FIELD_NUMBER: _ClassVar[int]
    LATE_ON_ORDER_FIELD_NUMBER: _ClassVar[int]
    item_id: int
    location_id: int
    policy: _master_data_pb2.StockPolicy
    available: int
    on_order: int
    to_replenish: int
    late_on_order: int
    def __init__(self, item_id: _Optional[int] = ..., location_id: _Optional[int] = ..., policy: _Optional[_Union[_master_data_pb2.StockPolicy, _Mapping]] = ..., available: _Optional[int] = ..., on_order: _Optional[int] = ..., to_replenish: _Optional[int] = ..., late_on_order: _Optional[int] = ...) -> None: ...

class ListLotsRequest(_message.Message):
    __slots__ = ("asset_id", "account_id", "lot", "page", "consistency")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    account_id: int
    lot: str
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    def __init__(self, asset_id: _Optional[int] = ..., account_id: _Optional[int] = ..., lot: _Optional[str] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class ListLotsResponse(_message.Message):
    __slots__ = ("lots", "next_page_token", "position", "terms")
    LOTS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    TERMS_FIELD_NUMBER: _ClassVar[int]
    lots: _containers.RepeatedCompositeFieldContainer[Lot]
    next_page_token: str
    position: _types_pb2.Position
    terms: _lots_pb2.LotTerms
    def __init__(self, lots: _Optional[_Iterable[_Union[Lot, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., terms: _Optional[_Union[_lots_pb2.LotTerms, _Mapping]] = ...) -> None: ...

class GetWorkOrderRequest(_message.Message):
    __slots__ = ("work_order_id", "consistency", "with_standard")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    WITH_STANDARD_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    consistency: _types_pb2.Consistency
    with_standard: bool
    def __init__(self, work_order_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., with_standard: bool = ...) -> None: ...

class GetWorkOrderResponse(_message.Message):
    __slots__ = ("work_order", "position")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrderDetail
    position: _types_pb2.Position
    def __init__(self, work_order: _Optional[_Union[WorkOrderDetail, _Mapping]] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class StandardMaterial(_message.Message):
    __slots__ = ("component_id", "quantity", "cost")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    quantity: int
    cost: int
    def __init__(self, component_id: _Optional[int] = ..., quantity: _Optional[int] = ..., cost: _Optional[int] = ...) -> None: ...

class ListWorkOrdersRequest(_message.Message):
    __slots__ = ("plant_id", "state", "product_id", "page", "consistency", "include_ended")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    PAGE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_ENDED_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    state: _production_pb2.WorkOrderState
    product_id: int
    page: _queries_pb2.Page
    consistency: _types_pb2.Consistency
    include_ended: bool
    def __init__(self, plant_id: _Optional[int] = ..., state: _Optional[_Union[_production_pb2.WorkOrderState, str]] = ..., product_id: _Optional[int] = ..., page: _Optional[_Union[_queries_pb2.Page, _Mapping]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ..., include_ended: bool = ...) -> None: ...

class ListWorkOrdersResponse(_message.Message):
    __slots__ = ("work_orders", "next_page_token", "position")
    WORK_ORDERS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    work_orders: _containers.RepeatedCompositeFieldContainer[_production_pb2.WorkOrder]
    next_page_token: str
    position: _types_pb2.Position
    def __init__(self, work_orders: _Optional[_Iterable[_Union[_production_pb2.WorkOrder, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class TraceLotRequest(_message.Message):
    __slots__ = ("asset_id", "lot", "direction", "consistency")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    DIRECTION_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    direction: TraceDirection
    consistency: _types_pb2.Consistency
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., direction: _Optional[_Union[TraceDirection, str]] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class TraceLotResponse(_message.Message):
    __slots__ = ("lots", "truncated", "position")
    LOTS_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    lots: _containers.RepeatedCompositeFieldContainer[TracedLot]
    truncated: bool
    position: _types_pb2.Position
    def __init__(self, lots: _Optional[_Iterable[_Union[TracedLot, _Mapping]]] = ..., truncated: bool = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ...) -> None: ...

class TracedLot(_message.Message):
    __slots__ = ("asset_id", "lot", "depth", "by_work_order_id", "moves")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    DEPTH_FIELD_NUMBER: _ClassVar[int]
    BY_WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    MOVES_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    depth: int
    by_work_order_id: int
    moves: _containers.RepeatedCompositeFieldContainer[TracedMove]
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., depth: _Optional[int] = ..., by_work_order_id: _Optional[int] = ..., moves: _Optional[_Iterable[_Union[TracedMove, _Mapping]]] = ...) -> None: ...

class TracedMove(_message.Message):
    __slots__ = ("sequence", "time", "from_account_id", "to_account_id", "quantity", "counted_to", "stock_move", "work_order_id", "trade_id", "transfer_id")
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    FROM_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    TO_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    COUNTED_TO_FIELD_NUMBER: _ClassVar[int]
    STOCK_MOVE_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    TRADE_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    sequence: int
    time: int
    from_account_id: int
    to_account_id: int
    quantity: int
    counted_to: str
    stock_move: _production_pb2.StockMoveKind
    work_order_id: int
    trade_id: int
    transfer_id: bytes
    def __init__(self, sequence: _Optional[int] = ..., time: _Optional[int] = ..., from_account_id: _Optional[int] = ..., to_account_id: _Optional[int] = ..., quantity: _Optional[int] = ..., counted_to: _Optional[str] = ..., stock_move: _Optional[_Union[_production_pb2.StockMoveKind, str]] = ..., work_order_id: _Optional[int] = ..., trade_id: _Optional[int] = ..., transfer_id: _Optional[bytes] = ...) -> None: ...

class OpenPlan(_message.Message):
    __slots__ = ("plan", "lines", "lines_truncated", "work_order_count", "purchase_count")
    PLAN_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    LINES_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_COUNT_FIELD_NUMBER: _ClassVar[int]
    PURCHASE_COUNT_FIELD_NUMBER: _ClassVar[int]
    plan: _planning_pb2.ProductionPlan
    lines: _containers.RepeatedCompositeFieldContainer[_planning_pb2.DemandLine]
    lines_truncated: bool
    work_order_count: int
    purchase_count: int
    def __init__(self, plan: _Optional[_Union[_planning_pb2.ProductionPlan, _Mapping]] = ..., lines: _Optional[_Iterable[_Union[_planning_pb2.DemandLine, _Mapping]]] = ..., lines_truncated: bool = ..., work_order_count: _Optional[int] = ..., purchase_count: _Optional[int] = ...) -> None: ...

class GetProductionStateRequest(_message.Message):
    __slots__ = ("plant_id", "consistency")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    consistency: _types_pb2.Consistency
    def __init__(self, plant_id: _Optional[int] = ..., consistency: _Optional[_Union[_types_pb2.Consistency, _Mapping]] = ...) -> None: ...

class GetProductionStateResponse(_message.Message):
    __slots__ = ("plant", "planned_count", "released_count", "in_progress_count", "completed_count", "held_count", "work_orders", "work_orders_truncated", "shortages", "shortages_truncated", "work_in_progress", "work_in_progress_truncated", "stock", "stock_truncated", "position", "plans", "plans_truncated", "purchases", "purchases_truncated")
    PLANT_FIELD_NUMBER: _ClassVar[int]
    PLANNED_COUNT_FIELD_NUMBER: _ClassVar[int]
    RELEASED_COUNT_FIELD_NUMBER: _ClassVar[int]
    IN_PROGRESS_COUNT_FIELD_NUMBER: _ClassVar[int]
    COMPLETED_COUNT_FIELD_NUMBER: _ClassVar[int]
    HELD_COUNT_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDERS_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDERS_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    SHORTAGES_FIELD_NUMBER: _ClassVar[int]
    SHORTAGES_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    WORK_IN_PROGRESS_FIELD_NUMBER: _ClassVar[int]
    WORK_IN_PROGRESS_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    STOCK_FIELD_NUMBER: _ClassVar[int]
    STOCK_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    PLANS_FIELD_NUMBER: _ClassVar[int]
    PLANS_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    PURCHASES_FIELD_NUMBER: _ClassVar[int]
    PURCHASES_TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    plant: Plant
    planned_count: int
    released_count: int
    in_progress_count: int
    completed_count: int
    held_count: int
    work_orders: _containers.RepeatedCompositeFieldContainer[WorkOrderDetail]
    work_orders_truncated: bool
    shortages: _containers.RepeatedCompositeFieldContainer[_production_pb2.MaterialShortage]
    shortages_truncated: bool
    work_in_progress: _containers.RepeatedCompositeFieldContainer[WorkInProgress]
    work_in_progress_truncated: bool
    stock: _containers.RepeatedCompositeFieldContainer[StockLevel]
    stock_truncated: bool
    position: _types_pb2.Position
    plans: _containers.RepeatedCompositeFieldContainer[OpenPlan]
    plans_truncated: bool
    purchases: _containers.RepeatedCompositeFieldContainer[_planning_pb2.Purchase]
    purchases_truncated: bool
    def __init__(self, plant: _Optional[_Union[Plant, _Mapping]] = ..., planned_count: _Optional[int] = ..., released_count: _Optional[int] = ..., in_progress_count: _Optional[int] = ..., completed_count: _Optional[int] = ..., held_count: _Optional[int] = ..., work_orders: _Optional[_Iterable[_Union[WorkOrderDetail, _Mapping]]] = ..., work_orders_truncated: bool = ..., shortages: _Optional[_Iterable[_Union[_production_pb2.MaterialShortage, _Mapping]]] = ..., shortages_truncated: bool = ..., work_in_progress: _Optional[_Iterable[_Union[WorkInProgress, _Mapping]]] = ..., work_in_progress_truncated: bool = ..., stock: _Optional[_Iterable[_Union[StockLevel, _Mapping]]] = ..., stock_truncated: bool = ..., position: _Optional[_Union[_types_pb2.Position, _Mapping]] = ..., plans: _Optional[_Iterable[_Union[OpenPlan, _Mapping]]] = ..., plans_truncated: bool = ..., purchases: _Optional[_Iterable[_Union[_planning_pb2.Purchase, _Mapping]]] = ..., purchases_truncated: bool = ...) -> None: ...
