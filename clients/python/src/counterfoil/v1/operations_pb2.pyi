from counterfoil.v1 import commands_pb2 as _commands_pb2
from counterfoil.v1 import lot_operations_pb2 as _lot_operations_pb2
from counterfoil.v1 import master_data_pb2 as _master_data_pb2
from counterfoil.v1 import options_pb2 as _options_pb2
from counterfoil.v1 import planning_pb2 as _planning_pb2
from counterfoil.v1 import planning_queries_pb2 as _planning_queries_pb2
from counterfoil.v1 import production_pb2 as _production_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class FirmPlannedOrdersRequest(_message.Message):
    __slots__ = ("id", "plan_id", "planning_day", "until_day", "location_id", "output_id", "backflush", "over_issue", "versions", "expedited", "substituted")
    ID_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    PLANNING_DAY_FIELD_NUMBER: _ClassVar[int]
    UNTIL_DAY_FIELD_NUMBER: _ClassVar[int]
    LOCATION_ID_FIELD_NUMBER: _ClassVar[int]
    OUTPUT_ID_FIELD_NUMBER: _ClassVar[int]
    BACKFLUSH_FIELD_NUMBER: _ClassVar[int]
    OVER_ISSUE_FIELD_NUMBER: _ClassVar[int]
    VERSIONS_FIELD_NUMBER: _ClassVar[int]
    EXPEDITED_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTED_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    plan_id: int
    planning_day: int
    until_day: int
    location_id: int
    output_id: int
    backflush: bool
    over_issue: _production_pb2.OverIssue
    versions: _containers.RepeatedCompositeFieldContainer[_planning_queries_pb2.ChosenVersion]
    expedited: bool
    substituted: bool
    def __init__(self, id: _Optional[bytes] = ..., plan_id: _Optional[int] = ..., planning_day: _Optional[int] = ..., until_day: _Optional[int] = ..., location_id: _Optional[int] = ..., output_id: _Optional[int] = ..., backflush: bool = ..., over_issue: _Optional[_Union[_production_pb2.OverIssue, str]] = ..., versions: _Optional[_Iterable[_Union[_planning_queries_pb2.ChosenVersion, _Mapping]]] = ..., expedited: bool = ..., substituted: bool = ...) -> None: ...

class FirmPlannedOrdersResponse(_message.Message):
    __slots__ = ("result", "work_order_count", "purchase_count", "truncated")
    RESULT_FIELD_NUMBER: _ClassVar[int]
    WORK_ORDER_COUNT_FIELD_NUMBER: _ClassVar[int]
    PURCHASE_COUNT_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    work_order_count: int
    purchase_count: int
    truncated: bool
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ..., work_order_count: _Optional[int] = ..., purchase_count: _Optional[int] = ..., truncated: bool = ...) -> None: ...

class AddPlanLinesRequest(_message.Message):
    __slots__ = ("id", "plan_id", "lines")
    ID_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    LINES_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    plan_id: int
    lines: _containers.RepeatedCompositeFieldContainer[_planning_pb2.DemandLine]
    def __init__(self, id: _Optional[bytes] = ..., plan_id: _Optional[int] = ..., lines: _Optional[_Iterable[_Union[_planning_pb2.DemandLine, _Mapping]]] = ...) -> None: ...

class AddPlanLinesResponse(_message.Message):
    __slots__ = ("result", "line_ids")
    RESULT_FIELD_NUMBER: _ClassVar[int]
    LINE_IDS_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    line_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ..., line_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class SaveItemRequest(_message.Message):
    __slots__ = ("id", "asset_id", "source", "currency_asset_id", "lead_days", "lot_rule", "lot_minimum", "lot_multiple", "safety_stock", "reorder_point", "standard_cost", "fine_cost", "lot_tracked", "phantom")
    ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    CURRENCY_ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    LOT_RULE_FIELD_NUMBER: _ClassVar[int]
    LOT_MINIMUM_FIELD_NUMBER: _ClassVar[int]
    LOT_MULTIPLE_FIELD_NUMBER: _ClassVar[int]
    SAFETY_STOCK_FIELD_NUMBER: _ClassVar[int]
    REORDER_POINT_FIELD_NUMBER: _ClassVar[int]
    STANDARD_COST_FIELD_NUMBER: _ClassVar[int]
    FINE_COST_FIELD_NUMBER: _ClassVar[int]
    LOT_TRACKED_FIELD_NUMBER: _ClassVar[int]
    PHANTOM_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    asset_id: int
    source: _production_pb2.Source
    currency_asset_id: int
    lead_days: int
    lot_rule: _production_pb2.LotRule
    lot_minimum: int
    lot_multiple: int
    safety_stock: int
    reorder_point: int
    standard_cost: int
    fine_cost: int
    lot_tracked: bool
    phantom: bool
    def __init__(self, id: _Optional[bytes] = ..., asset_id: _Optional[int] = ..., source: _Optional[_Union[_production_pb2.Source, str]] = ..., currency_asset_id: _Optional[int] = ..., lead_days: _Optional[int] = ..., lot_rule: _Optional[_Union[_production_pb2.LotRule, _Mapping]] = ..., lot_minimum: _Optional[int] = ..., lot_multiple: _Optional[int] = ..., safety_stock: _Optional[int] = ..., reorder_point: _Optional[int] = ..., standard_cost: _Optional[int] = ..., fine_cost: _Optional[int] = ..., lot_tracked: bool = ..., phantom: bool = ...) -> None: ...

class SaveItemResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...

class EditItemDetailsRequest(_message.Message):
    __slots__ = ("id", "asset_id", "name", "description", "part_number", "stock_unit", "clear_conversions", "remove_conversions", "set_conversions", "substitutes", "clear_suppliers", "remove_supplier_ids", "add_suppliers", "set_suppliers")
    ID_FIELD_NUMBER: _ClassVar[int]
    ASSET_ID_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    DESCRIPTION_FIELD_NUMBER: _ClassVar[int]
    PART_NUMBER_FIELD_NUMBER: _ClassVar[int]
    STOCK_UNIT_FIELD_NUMBER: _ClassVar[int]
    CLEAR_CONVERSIONS_FIELD_NUMBER: _ClassVar[int]
    REMOVE_CONVERSIONS_FIELD_NUMBER: _ClassVar[int]
    SET_CONVERSIONS_FIELD_NUMBER: _ClassVar[int]
    SUBSTITUTES_FIELD_NUMBER: _ClassVar[int]
    CLEAR_SUPPLIERS_FIELD_NUMBER: _ClassVar[int]
    REMOVE_SUPPLIER_IDS_FIELD_NUMBER: _ClassVar[int]
    ADD_SUPPLIERS_FIELD_NUMBER: _ClassVar[int]
    SET_SUPPLIERS_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    asset_id: int
    name: str
    description: str
    part_number: str
    stock_unit: str
    clear_conversions: bool
    remove_conversions: _containers.RepeatedScalarFieldContainer[str]
    set_conversions: _containers.RepeatedCompositeFieldContainer[_master_data_pb2.UnitConversion]
    substitutes: _master_data_pb2.Substitutes
    clear_suppliers: bool
    remove_supplier_ids: _containers.RepeatedScalarFieldContainer[int]
    add_suppliers: _containers.RepeatedCompositeFieldContainer[SupplierEdit]
    set_suppliers: _containers.RepeatedCompositeFieldContainer[SupplierEdit]
    def __init__(self, id: _Optional[bytes] = ..., asset_id: _Optional[int] = ..., name: _Optional[str] = ..., description: _Optional[str] = ..., part_number: _Optional[str] = ..., stock_unit: _Optional[str] = ..., clear_conversions: bool = ..., remove_conversions: _Optional[_Iterable[str]] = ..., set_conversions: _Optional[_Iterable[_Union[_master_data_pb2.UnitConversion, _Mapping]]] = ..., substitutes: _Optional[_Union[_master_data_pb2.Substitutes, _Mapping]] = ..., clear_suppliers: bool = ..., remove_supplier_ids: _Optional[_Iterable[int]] = ..., add_suppliers: _Optional[_Iterable[_Union[SupplierEdit, _Mapping]]] = ..., set_suppliers: _Optional[_Iterable[_Union[SupplierEdit, _Mapping]]] = ...) -> None: ...

class SupplierEdit(_message.Message):
    __slots__ = ("account_id", "code", "lead_days", "minimum", "multiple", "prices", "exact_prices")
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    CODE_FIELD_NUMBER: _ClassVar[int]
    LEAD_DAYS_FIELD_NUMBER: _ClassVar[int]
    MINIMUM_FIELD_NUMBER: _ClassVar[int]
    MULTIPLE_FIELD_NUMBER: _ClassVar[int]
    PRICES_FIELD_NUMBER: _ClassVar[int]
    EXACT_PRICES_FIELD_NUMBER: _ClassVar[int]
    account_id: int
    code: str
    lead_days: int
    minimum: int
    multiple: int
    prices: _containers.RepeatedCompositeFieldContainer[_master_data_pb2.PriceBreak]
    exact_prices: _containers.RepeatedCompositeFieldContainer[_master_data_pb2.SupplierPrice]
    def __init__(self, account_id: _Optional[int] = ..., code: _Optional[str] = ..., lead_days: _Optional[int] = ..., minimum: _Optional[int] = ..., multiple: _Optional[int] = ..., prices: _Optional[_Iterable[_Union[_master_data_pb2.PriceBreak, _Mapping]]] = ..., exact_prices: _Optional[_Iterable[_Union[_master_data_pb2.SupplierPrice, _Mapping]]] = ...) -> None: ...

class EditItemDetailsResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...

class AmendPurchaseRequest(_message.Message):
    __slots__ = ("id", "purchase_id", "quantity", "due_day")
    ID_FIELD_NUMBER: _ClassVar[int]
    PURCHASE_ID_FIELD_NUMBER: _ClassVar[int]
    QUANTITY_FIELD_NUMBER: _ClassVar[int]
    DUE_DAY_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    purchase_id: int
    quantity: int
    due_day: int
    def __init__(self, id: _Optional[bytes] = ..., purchase_id: _Optional[int] = ..., quantity: _Optional[int] = ..., due_day: _Optional[int] = ...) -> None: ...

class AmendPurchaseResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...

class RepriceOrderRequest(_message.Message):
    __slots__ = ("id", "account_id", "order", "limit_price")
    ID_FIELD_NUMBER: _ClassVar[int]
    ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    ORDER_FIELD_NUMBER: _ClassVar[int]
    LIMIT_PRICE_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    account_id: int
    order: _commands_pb2.OrderReference
    limit_price: int
    def __init__(self, id: _Optional[bytes] = ..., account_id: _Optional[int] = ..., order: _Optional[_Union[_commands_pb2.OrderReference, _Mapping]] = ..., limit_price: _Optional[int] = ...) -> None: ...

class RepriceOrderResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...

class RefundTransferRequest(_message.Message):
    __slots__ = ("id", "transfer_id", "amount", "full_amount")
    ID_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_ID_FIELD_NUMBER: _ClassVar[int]
    AMOUNT_FIELD_NUMBER: _ClassVar[int]
    FULL_AMOUNT_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    transfer_id: bytes
    amount: int
    full_amount: bool
    def __init__(self, id: _Optional[bytes] = ..., transfer_id: _Optional[bytes] = ..., amount: _Optional[int] = ..., full_amount: bool = ...) -> None: ...

class RefundTransferResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...

class CloseIncomeRequest(_message.Message):
    __slots__ = ("id", "name_prefix", "through_date", "equity_account_id")
    ID_FIELD_NUMBER: _ClassVar[int]
    NAME_PREFIX_FIELD_NUMBER: _ClassVar[int]
    THROUGH_DATE_FIELD_NUMBER: _ClassVar[int]
    EQUITY_ACCOUNT_ID_FIELD_NUMBER: _ClassVar[int]
    id: bytes
    name_prefix: str
    through_date: str
    equity_account_id: int
    def __init__(self, id: _Optional[bytes] = ..., name_prefix: _Optional[str] = ..., through_date: _Optional[str] = ..., equity_account_id: _Optional[int] = ...) -> None: ...

class CloseIncomeResponse(_message.Message):
    __slots__ = ("result",)
    RESULT_FIELD_NUMBER: _ClassVar[int]
    result: _commands_pb2.CommandResult
    def __init__(self, result: _Optional[_Union[_commands_pb2.CommandResult, _Mapping]] = ...) -> None: ...
