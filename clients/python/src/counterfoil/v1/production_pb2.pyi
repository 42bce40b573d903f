from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import types_pb2 as _types_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class Source(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    SOURCE_UNSPECIFIED: _ClassVar[Source]
    SOURCE_MAKE: _ClassVar[Source]
    SOURCE_BUY: _ClassVar[Source]

class StockMoveKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    STOCK_MOVE_KIND_UNSPECIFIED: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_RECEIPT: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_ISSUE: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_ADJUSTMENT: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_COUNT: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_SCRAP: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_MOVE: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_RETURN: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_DISASSEMBLY: _ClassVar[StockMoveKind]
    STOCK_MOVE_KIND_CANCELLATION: _ClassVar[StockMoveKind]

class OverIssue(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    OVER_ISSUE_UNSPECIFIED: _ClassVar[OverIssue]
    OVER_ISSUE_REFUSE: _ClassVar[OverIssue]
    OVER_ISSUE_WARN: _ClassVar[OverIssue]

class WorkOrderState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    WORK_ORDER_STATE_UNSPECIFIED: _ClassVar[WorkOrderState]
    WORK_ORDER_STATE_PLANNED: _ClassVar[WorkOrderState]
    WORK_ORDER_STATE_RELEASED: _ClassVar[WorkOrderState]
    WORK_ORDER_STATE_IN_PROGRESS: _ClassVar[WorkOrderState]
    WORK_ORDER_STATE_COMPLETED: _ClassVar[WorkOrderState]
    WORK_ORDER_STATE_CLOSED: _ClassVar[WorkOrderState]
    WORK_ORDER_STATE_CANCELLED: _ClassVar[WorkOrderState]

class WorkOrderChange(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    WORK_ORDER_CHANGE_UNSPECIFIED: _ClassVar[WorkOrderChange]
    WORK_ORDER_CHANGE_START: _ClassVar[WorkOrderChange]
    WORK_ORDER_CHANGE_HOLD: _ClassVar[WorkOrderChange]
    WORK_ORDER_CHANGE_RESUME: _ClassVar[WorkOrderChange]
    WORK_ORDER_CHANGE_CLOSE: _ClassVar[WorkOrderChange]
    WORK_ORDER_CHANGE_CANCEL: _ClassVar[WorkOrderChange]

class UnusedMaterials(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    UNUSED_MATERIALS_UNSPECIFIED: _ClassVar[UnusedMaterials]
    UNUSED_MATERIALS_REFUSE: _ClassVar[UnusedMaterials]
    UNUSED_MATERIALS_RETURN: _ClassVar[UnusedMaterials]
    UNUSED_MATERIALS_SCRAP: _ClassVar[UnusedMaterials]

class MissingIssues(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    MISSING_ISSUES_UNSPECIFIED: _ClassVar[MissingIssues]
    MISSING_ISSUES_REFUSE: _ClassVar[MissingIssues]
    MISSING_ISSUES_ISSUE: _ClassVar[MissingIssues]
    MISSING_ISSUES_SKIP: _ClassVar[MissingIssues]
SOURCE_UNSPECIFIED: Source
SOURCE_MAKE: Source
SOURCE_BUY: Source
STOCK_MOVE_KIND_UNSPECIFIED: StockMoveKind
STOCK_MOVE_KIND_RECEIPT: StockMoveKind
STOCK_MOVE_KIND_ISSUE: StockMoveKind
STOCK_MOVE_KIND_ADJUSTMENT: StockMoveKind
STOCK_MOVE_KIND_COUNT: StockMoveKind
STOCK_MOVE_KIND_SCRAP: StockMoveKind
STOCK_MOVE_KIND_MOVE: StockMoveKind
STOCK_MOVE_KIND_RETURN: StockMoveKind
STOCK_MOVE_KIND_DISASSEMBLY: StockMoveKind
STOCK_MOVE_KIND_CANCELLATION: StockMoveKind
OVER_ISSUE_UNSPECIFIED: OverIssue
OVER_ISSUE_REFUSE: OverIssue
OVER_ISSUE_WARN: OverIssue
WORK_ORDER_STATE_UNSPECIFIED: WorkOrderState
WORK_ORDER_STATE_PLANNED: WorkOrderState
WORK_ORDER_STATE_RELEASED: WorkOrderState
WORK_ORDER_STATE_IN_PROGRESS: WorkOrderState
WORK_ORDER_STATE_COMPLETED: WorkOrderState
WORK_ORDER_STATE_CLOSED: WorkOrderState
WORK_ORDER_STATE_CANCELLED: WorkOrderState
WORK_ORDER_CHANGE_UNSPECIFIED: WorkOrderChange
WORK_ORDER_CHANGE_START: WorkOrderChange
WORK_ORDER_CHANGE_HOLD: WorkOrderChange
WORK_ORDER_CHANGE_RESUME: WorkOrderChange
WORK_ORDER_CHANGE_CLOSE: WorkOrderChange
WORK_ORDER_CHANGE_CANCEL: WorkOrderChange
UNUSED_MATERIALS_UNSPECIFIED: UnusedMaterials
UNUSED_MATERIALS_REFUSE: UnusedMaterials
UNUSED_MATERIALS_RETURN: UnusedMaterials
UNUSED_MATERIALS_SCRAP: UnusedMaterials
MISSING_ISSUES_UNSPECIFIED: MissingIssues
MISSING_ISSUES_REFUSE: MissingIssues
MISSING_ISSUES_ISSUE: MissingIssues
MISSING_ISSUES_SKIP: MissingIssues

class DefinePlant(_message.Message):
    __slots__ = ("plant_id", "name", "production_account_id", "scrap_account_id", "adjustment_account_id", "location_ids")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PRODUCTION_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    SCRAP_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ADJUSTMENT_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    LOCATION_IDS_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    name: str
    production_account_id: int
    scrap_account_id: int
    adjustment_account_id: int
    location_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, plant_id: _Optional[int] = ..., name: _Optional[str] = ..., production_account_id: _Optional[int] = ..., scrap_account_id: _Optional[int] = ..., adjustment_account_id: _Optional[int] = ..., location_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class SetCalendar(_message.Message):
    __slots__ = ("plant_id", "weekdays", "holidays", "seconds_per_day", "clear")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    WEEKDAYS_FIELD_NUMBER: _ClassVar[int]
    HOLIDAYS_FIELD_NUMBER: _ClassVar[int]
    SECONDS_PER_DAY_FIELD_NUMBER: _ClassVar[int]
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    weekdays: int
    holidays: _containers.RepeatedScalarFieldContainer[int]
    seconds_per_day: int
    clear: _types_pb2.ClearedSettings
    def __init__(self, plant_id: _Optional[int] = ..., weekdays: _Optional[int] = ..., holidays: _Optional[_Iterable[int]] = ..., seconds_per_day: _Optional[int] = ..., clear: _Optional[_Union[_types_pb2.ClearedSettings, _Mapping]] = ...) -> None: ...

class DefineItem(_message.Message):
    __slots__ = ("asset_id", "source", "lead_days", "lot_rule", "safety_stock", "reorder_point", "standard_cost", "currency_asset_id", "lot_tracked", "phantom", "clear")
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
    CLEAR_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    source: Source
    lead_days: int
    lot_rule: LotRule
    safety_stock: int
    reorder_point: int
    standard_cost: int
    currency_asset_id: int
    lot_tracked: bool
    phantom: bool
    clear: _types_pb2.ClearedSettings
    def __init__(self, asset_id: _Optional[int] = ..., source: _Optional[_Union[Source, str]] = ..., lead_days: _Optional[int] = ..., lot_rule: _Optional[_Union[LotRule, _Mapping]] = ..., safety_stock: _Optional[int] = ..., reorder_point: _Optional[int] = ..., standard_cost: _Optional[int] = ..., currency_asset_id: _Optional[int] = ..., lot_tracked: bool = ..., phantom: bool = ..., clear: _Optional[_Union[_types_pb2.ClearedSettings, _Mapping]] = ...) -> None: ...

class LotRule(_message.Message):
    __slots__ = ("fixed", "multiple")
    FIXED_FIELD_NUMBER: _ClassVar[int]
    MULTIPLE_FIELD_NUMBER: _ClassVar[int]
    fixed: int
    multiple: MultipleLot
    def __init__(self, fixed: _Optional[int] = ..., multiple: _Optional[_Union[MultipleLot, _Mapping]] = ...) -> None: ...

class MultipleLot(_message.Message):
    __slots__ = ("minimum", "multiple")
    MINIMUM_FIELD_NUMBER: _ClassVar[int]
    MULTIPLE_FIELD_NUMBER: _ClassVar[int]
    minimum: int
    multiple: int
    def __init__(self, minimum: _Optional[int] = ..., multiple: _Optional[int] = ...) -> None: ...

class DefineBom(_message.Message):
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
    lines: _containers.RepeatedCompositeFieldContainer[BomLine]
    by_products: _containers.RepeatedCompositeFieldContainer[ByProduct]
    operations: _containers.RepeatedCompositeFieldContainer[Operation]
    def __init__(self, product_id: _Optional[int] = ..., version: _Optional[int] = ..., from_day: _Optional[int] = ..., output: _Optional[int] = ..., lines: _Optional[_Iterable[_Union[BomLine, _Mapping]]] = ..., by_products: _Optional[_Iterable[_Union[ByProduct, _Mapping]]] = ..., operations: _Optional[_Iterable[_Union[Operation, _Mapping]]] = ...) -> None: ...

class BomLine(_message.Message):
    __slots__ = ("component_id", "quantity", "attrition", "setup", "multiple", "optional")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    ATTRITION_FIELD_NUMBER: _ClassVar[int]
    SETUP_FIELD_NUMBER: _ClassVar[int]
    MULTIPLE_FIELD_NUMBER: _ClassVar[int]
    OPTIONAL_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    quantity: int
    attrition: int
    setup: int
    multiple: int
    optional: bool
    def __init__(self, component_id: _Optional[int] = ..., quantity: _Optional[int] = ..., attrition: _Optional[int] = ..., setup: _Optional[int] = ..., multiple: _Optional[int] = ..., optional: bool = ...) -> None: ...

class ByProduct(_message.Message):
    __slots__ = ("asset_id", "quantity")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    quantity: int
    def __init__(self, asset_id: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...

class Operation(_message.Message):
    __slots__ = ("work_centre", "setup_seconds", "run_seconds", "lead_days", "hourly_cost")
    WORK_CENTRE_FIELD_NUMBER: _ClassVar[int]
    SETUP_SECONDS_FIELD_NUMBER: _ClassVar[int]
    RUN_SECONDS_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    HOURLY_COST_FIELD_NUMBER: _ClassVar[int]
    work_centre: str
    setup_seconds: int
    run_seconds: int
    lead_days: int
    hourly_cost: int
    def __init__(self, work_centre: _Optional[str] = ..., setup_seconds: _Optional[int] = ..., run_seconds: _Optional[int] = ..., lead_days: _Optional[int] = ..., hourly_cost: _Optional[int] = ...) -> None: ...

class ReceiveStock(_message.Message):
    __slots__ = ("location_id", "asset_id", "quantity", "from_account_id", "lot")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    FROM_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    asset_id: int
    quantity: int
    from_account_id: int
    lot: str
    def __init__(self, location_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., quantity: _Optional[int] = ..., from_account_id: _Optional[int] = ..., lot: _Optional[str] = ...) -> None: ...

class OrderLine(_message.Message):
    __slots__ = ("plan_id", "line_id")
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    LINE_ID_FIELD_NUMBER: _ClassVar[int]
    plan_id: int
    line_id: int
    def __init__(self, plan_id: _Optional[int] = ..., line_id: _Optional[int] = ...) -> None: ...

class IssueStock(_message.Message):
    __slots__ = ("location_id", "asset_id", "quantity", "to_account_id", "lot", "order_line")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    TO_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    ORDER_LINE_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    asset_id: int
    quantity: int
    to_account_id: int
    lot: str
    order_line: OrderLine
    def __init__(self, location_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., quantity: _Optional[int] = ..., to_account_id: _Optional[int] = ..., lot: _Optional[str] = ..., order_line: _Optional[_Union[OrderLine, _Mapping]] = ...) -> None: ...

class AdjustStock(_message.Message):
    __slots__ = ("location_id", "asset_id", "difference", "lot", "reason", "require_lot")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    DIFFERENCE_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    REQUIRE_LOT_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    asset_id: int
    difference: int
    lot: str
    reason: str
    require_lot: bool
    def __init__(self, location_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., difference: _Optional[int] = ..., lot: _Optional[str] = ..., reason: _Optional[str] = ..., require_lot: bool = ...) -> None: ...

class CountStock(_message.Message):
    __slots__ = ("location_id", "asset_id", "counted", "lot", "reason", "require_lot")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    COUNTED_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    REQUIRE_LOT_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    asset_id: int
    counted: int
    lot: str
    reason: str
    require_lot: bool
    def __init__(self, location_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., counted: _Optional[int] = ..., lot: _Optional[str] = ..., reason: _Optional[str] = ..., require_lot: bool = ...) -> None: ...

class ScrapStock(_message.Message):
    __slots__ = ("location_id", "asset_id", "quantity", "lot", "reason")
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    location_id: int
    asset_id: int
    quantity: int
    lot: str
    reason: str
    def __init__(self, location_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., quantity: _Optional[int] = ..., lot: _Optional[str] = ..., reason: _Optional[str] = ...) -> None: ...

class MoveStock(_message.Message):
    __slots__ = ("from_location_id", "to_location_id", "asset_id", "quantity", "lot")
    FROM_LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    TO_LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    from_location_id: int
    to_location_id: int
    asset_id: int
    quantity: int
    lot: str
    def __init__(self, from_location_id: _Optional[int] = ..., to_location_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., quantity: _Optional[int] = ..., lot: _Optional[str] = ...) -> None: ...

class CreateWorkOrder(_message.Message):
    __slots__ = ("plant_id", "product_id", "quantity", "version", "location_id", "output_id", "start_day", "due_day", "backflush", "optional", "over_issue")
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    OUTPUT_ID_FIELD_NUMBER: _ClassVar[int]
    START_DAY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    BACKFLUSH_FIELD_NUMBER: _ClassVar[int]
    OPTIONAL_FIELD_NUMBER: _ClassVar[int]
    OVER_ISSUE_FIELD_NUMBER: _ClassVar[int]
    plant_id: int
    product_id: int
    quantity: int
    version: int
    location_id: int
    output_id: int
    start_day: int
    due_day: int
    backflush: bool
    optional: bool
    over_issue: OverIssue
    def __init__(self, plant_id: _Optional[int] = ..., product_id: _Optional[int] = ..., quantity: _Optional[int] = ..., version: _Optional[int] = ..., location_id: _Optional[int] = ..., output_id: _Optional[int] = ..., start_day: _Optional[int] = ..., due_day: _Optional[int] = ..., backflush: bool = ..., optional: bool = ..., over_issue: _Optional[_Union[OverIssue, str]] = ...) -> None: ...

class ReleaseWorkOrder(_message.Message):
    __slots__ = ("work_order_id", "partial")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    partial: bool
    def __init__(self, work_order_id: _Optional[int] = ..., partial: bool = ...) -> None: ...

class SetWorkOrder(_message.Message):
    __slots__ = ("work_order_id", "change", "unused_materials")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    UNUSED_MATERIALS_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    change: WorkOrderChange
    unused_materials: UnusedMaterials
    def __init__(self, work_order_id: _Optional[int] = ..., change: _Optional[_Union[WorkOrderChange, str]] = ..., unused_materials: _Optional[_Union[UnusedMaterials, str]] = ...) -> None: ...

class Material(_message.Message):
    __slots__ = ("component_id", "quantity", "lot")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    quantity: int
    lot: str
    def __init__(self, component_id: _Optional[int] = ..., quantity: _Optional[int] = ..., lot: _Optional[str] = ...) -> None: ...

class IssueMaterials(_message.Message):
    __slots__ = ("work_order_id", "materials")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    MATERIALS_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    materials: _containers.RepeatedCompositeFieldContainer[Material]
    def __init__(self, work_order_id: _Optional[int] = ..., materials: _Optional[_Iterable[_Union[Material, _Mapping]]] = ...) -> None: ...

class ReturnMaterials(_message.Message):
    __slots__ = ("work_order_id", "material")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    MATERIAL_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    material: Material
    def __init__(self, work_order_id: _Optional[int] = ..., material: _Optional[_Union[Material, _Mapping]] = ...) -> None: ...

class ReportOperation(_message.Message):
    __slots__ = ("work_order_id", "operation", "good", "scrap")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    OPERATION_FIELD_NUMBER: _ClassVar[int]
    GOOD_FIELD_NUMBER: _ClassVar[int]
    SCRAP_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    operation: int
    good: int
    scrap: int
    def __init__(self, work_order_id: _Optional[int] = ..., operation: _Optional[int] = ..., good: _Optional[int] = ..., scrap: _Optional[int] = ...) -> None: ...

class CompleteWorkOrder(_message.Message):
    __slots__ = ("work_order_id", "good", "scrap", "loss", "lot", "missing_issues")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    GOOD_FIELD_NUMBER: _ClassVar[int]
    SCRAP_FIELD_NUMBER: _ClassVar[int]
    LOSS_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    MISSING_ISSUES_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    good: int
    scrap: int
    loss: int
    lot: str
    missing_issues: MissingIssues
    def __init__(self, work_order_id: _Optional[int] = ..., good: _Optional[int] = ..., scrap: _Optional[int] = ..., loss: _Optional[int] = ..., lot: _Optional[str] = ..., missing_issues: _Optional[_Union[MissingIssues, str]] = ...) -> None: ...

class WorkOrder(_message.Message):
    __slots__ = ("work_order_id", "command_id", "plant_id", "product_id", "version", "location_id", "output_id", "quantity", "completed", "scrapped", "lost", "start_day", "due_day", "backflush", "optional", "over_issue", "state", "held", "cost", "plan_id")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    COMMAND_ID_FIELD_NUMBER: _ClassVar[int]
    PLANT_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCT_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    OUTPUT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    COMPLETED_FIELD_NUMBER: _ClassVar[int]
    SCRAPPED_FIELD_NUMBER: _ClassVar[int]
    LOST_FIELD_NUMBER: _ClassVar[int]
    START_DAY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    BACKFLUSH_FIELD_NUMBER: _ClassVar[int]
    OPTIONAL_FIELD_NUMBER: _ClassVar[int]
    OVER_ISSUE_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    HELD_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    command_id: bytes
    plant_id: int
    product_id: int
    version: int
    location_id: int
    output_id: int
    quantity: int
    completed: int
    scrapped: int
    lost: int
    start_day: int
    due_day: int
    backflush: bool
    optional: bool
    over_issue: OverIssue
    state: WorkOrderState
    held: bool
    cost: int
    plan_id: int
    def __init__(self, work_order_id: _Optional[int] = ..., command_id: _Optional[bytes] = ..., plant_id: _Optional[int] = ..., product_id: _Optional[int] = ..., version: _Optional[int] = ..., location_id: _Optional[int] = ..., output_id: _Optional[int] = ..., quantity: _Optional[int] = ..., completed: _Optional[int] = ..., scrapped: _Optional[int] = ..., lost: _Optional[int] = ..., start_day: _Optional[int] = ..., due_day: _Optional[int] = ..., backflush: bool = ..., optional: bool = ..., over_issue: _Optional[_Union[OverIssue, str]] = ..., state: _Optional[_Union[WorkOrderState, str]] = ..., held: bool = ..., cost: _Optional[int] = ..., plan_id: _Optional[int] = ...) -> None: ...

class Requirement(_message.Message):
    __slots__ = ("component_id", "required", "reserved", "issued", "cost")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    REQUIRED_FIELD_NUMBER: _ClassVar[int]
    RESERVED_FIELD_NUMBER: _ClassVar[int]
    ISSUED_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    required: int
    reserved: int
    issued: int
    cost: int
    def __init__(self, component_id: _Optional[int] = ..., required: _Optional[int] = ..., reserved: _Optional[int] = ..., issued: _Optional[int] = ..., cost: _Optional[int] = ...) -> None: ...

class OrderYield(_message.Message):
    __slots__ = ("asset_id", "quantity", "per")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    PER_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    quantity: int
    per: int
    def __init__(self, asset_id: _Optional[int] = ..., quantity: _Optional[int] = ..., per: _Optional[int] = ...) -> None: ...

class StockMoved(_message.Message):
    __slots__ = ("kind", "location_id", "from_account_id", "to_account_id", "asset_id", "quantity", "counted", "lot", "reason", "order_line", "cancelled_sequence", "cancelled_kind")
    KIND_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    TO_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    COUNTED_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    ORDER_LINE_FIELD_NUMBER: _ClassVar[int]
    CANCELLED_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    CANCELLED_KIND_FIELD_NUMBER: _ClassVar[int]
    kind: StockMoveKind
    location_id: int
    from_account_id: int
    to_account_id: int
    asset_id: int
    quantity: int
    counted: int
    lot: str
    reason: str
    order_line: OrderLine
    cancelled_sequence: int
    cancelled_kind: StockMoveKind
    def __init__(self, kind: _Optional[_Union[StockMoveKind, str]] = ..., location_id: _Optional[int] = ..., from_account_id: _Optional[int] = ..., to_account_id: _Optional[int] = ..., asset_id: _Optional[int] = ..., quantity: _Optional[int] = ..., counted: _Optional[int] = ..., lot: _Optional[str] = ..., reason: _Optional[str] = ..., order_line: _Optional[_Union[OrderLine, _Mapping]] = ..., cancelled_sequence: _Optional[int] = ..., cancelled_kind: _Optional[_Union[StockMoveKind, str]] = ...) -> None: ...

class LotsMoved(_message.Message):
    __slots__ = ("moves",)
    MOVES_FIELD_NUMBER: _ClassVar[int]
    moves: _containers.RepeatedCompositeFieldContainer[LotMove]
    def __init__(self, moves: _Optional[_Iterable[_Union[LotMove, _Mapping]]] = ...) -> None: ...

class LotMove(_message.Message):
    __slots__ = ("asset_id", "lot", "from_account_id", "to_account_id", "quantity", "counted_to", "from_hidden", "to_hidden")
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    FROM_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    TO_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    COUNTED_TO_FIELD_NUMBER: _ClassVar[int]
    FROM_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    TO_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    asset_id: int
    lot: str
    from_account_id: int
    to_account_id: int
    quantity: int
    counted_to: str
    from_hidden: bool
    to_hidden: bool
    def __init__(self, asset_id: _Optional[int] = ..., lot: _Optional[str] = ..., from_account_id: _Optional[int] = ..., to_account_id: _Optional[int] = ..., quantity: _Optional[int] = ..., counted_to: _Optional[str] = ..., from_hidden: bool = ..., to_hidden: bool = ...) -> None: ...

class WorkOrderCreated(_message.Message):
    __slots__ = ("work_order",)
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ...) -> None: ...

class WorkOrderReleased(_message.Message):
    __slots__ = ("work_order", "lines", "yields")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    YIELDS_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    lines: _containers.RepeatedCompositeFieldContainer[Requirement]
    yields: _containers.RepeatedCompositeFieldContainer[OrderYield]
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ..., lines: _Optional[_Iterable[_Union[Requirement, _Mapping]]] = ..., yields: _Optional[_Iterable[_Union[OrderYield, _Mapping]]] = ...) -> None: ...

class WorkOrderChanged(_message.Message):
    __slots__ = ("work_order", "change")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    change: WorkOrderChange
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ..., change: _Optional[_Union[WorkOrderChange, str]] = ...) -> None: ...

class MaterialMoved(_message.Message):
    __slots__ = ("component_id", "quantity", "over", "cost", "lot")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    OVER_FIELD_NUMBER: _ClassVar[int]
    COST_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    quantity: int
    over: int
    cost: int
    lot: str
    def __init__(self, component_id: _Optional[int] = ..., quantity: _Optional[int] = ..., over: _Optional[int] = ..., cost: _Optional[int] = ..., lot: _Optional[str] = ...) -> None: ...

class MaterialsIssued(_message.Message):
    __slots__ = ("work_order", "materials")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    MATERIALS_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    materials: _containers.RepeatedCompositeFieldContainer[MaterialMoved]
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ..., materials: _Optional[_Iterable[_Union[MaterialMoved, _Mapping]]] = ...) -> None: ...

class MaterialsReturned(_message.Message):
    __slots__ = ("work_order", "material")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    MATERIAL_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    material: MaterialMoved
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ..., material: _Optional[_Union[MaterialMoved, _Mapping]] = ...) -> None: ...

class OperationReported(_message.Message):
    __slots__ = ("work_order", "operation", "good", "scrap", "materials", "by_products")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    OPERATION_FIELD_NUMBER: _ClassVar[int]
    GOOD_FIELD_NUMBER: _ClassVar[int]
    SCRAP_FIELD_NUMBER: _ClassVar[int]
    MATERIALS_FIELD_NUMBER: _ClassVar[int]
    BY_PRODUCTS_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    operation: int
    good: int
    scrap: int
    materials: _containers.RepeatedCompositeFieldContainer[MaterialMoved]
    by_products: _containers.RepeatedCompositeFieldContainer[ByProduct]
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ..., operation: _Optional[int] = ..., good: _Optional[int] = ..., scrap: _Optional[int] = ..., materials: _Optional[_Iterable[_Union[MaterialMoved, _Mapping]]] = ..., by_products: _Optional[_Iterable[_Union[ByProduct, _Mapping]]] = ...) -> None: ...

class WorkOrderCompleted(_message.Message):
    __slots__ = ("work_order", "good", "scrap", "loss", "materials", "by_products", "lot")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    GOOD_FIELD_NUMBER: _ClassVar[int]
    SCRAP_FIELD_NUMBER: _ClassVar[int]
    LOSS_FIELD_NUMBER: _ClassVar[int]
    MATERIALS_FIELD_NUMBER: _ClassVar[int]
    BY_PRODUCTS_FIELD_NUMBER: _ClassVar[int]
    LOT_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    good: int
    scrap: int
    loss: int
    materials: _containers.RepeatedCompositeFieldContainer[MaterialMoved]
    by_products: _containers.RepeatedCompositeFieldContainer[ByProduct]
    lot: str
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ..., good: _Optional[int] = ..., scrap: _Optional[int] = ..., loss: _Optional[int] = ..., materials: _Optional[_Iterable[_Union[MaterialMoved, _Mapping]]] = ..., by_products: _Optional[_Iterable[_Union[ByProduct, _Mapping]]] = ..., lot: _Optional[str] = ...) -> None: ...

class MaterialShortage(_message.Message):
    __slots__ = ("work_order_id", "component_id", "short")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    SHORT_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    component_id: int
    short: int
    def __init__(self, work_order_id: _Optional[int] = ..., component_id: _Optional[int] = ..., short: _Optional[int] = ...) -> None: ...

class ReservationLost(_message.Message):
    __slots__ = ("work_order", "line", "lost")
    WORK_ORDER_FIELD_NUMBER: _ClassVar[int]
    LINE_FIELD_NUMBER: _ClassVar[int]
    LOST_FIELD_NUMBER: _ClassVar[int]
    work_order: WorkOrder
    line: Requirement
    lost: int
    def __init__(self, work_order: _Optional[_Union[WorkOrder, _Mapping]] = ..., line: _Optional[_Union[Requirement, _Mapping]] = ..., lost: _Optional[int] = ...) -> None: ...

class MissingMaterial(_message.Message):
    __slots__ = ("component_id", "quantity")
    COMPONENT_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    component_id: int
    quantity: int
    def __init__(self, component_id: _Optional[int] = ..., quantity: _Optional[int] = ...) -> None: ...

class MaterialsMissing(_message.Message):
    __slots__ = ("work_order_id", "materials")
    WORK_ORDER_ID_FIELD_NUMBER: _ClassVar[int]
    MATERIALS_FIELD_NUMBER: _ClassVar[int]
    work_order_id: int
    materials: _containers.RepeatedCompositeFieldContainer[MissingMaterial]
    def __init__(self, work_order_id: _Optional[int] = ..., materials: _Optional[_Iterable[_Union[MissingMaterial, _Mapping]]] = ...) -> None: ...
