from counterfoil.v1 import options_pb2 as _options_pb2
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from typing import ClassVar as _ClassVar

DESCRIPTOR: _descriptor.FileDescriptor

class StockCause(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    STOCK_CAUSE_UNSPECIFIED: _ClassVar[StockCause]
    STOCK_CAUSE_SUPPLIED: _ClassVar[StockCause]
    STOCK_CAUSE_MADE: _ClassVar[StockCause]
    STOCK_CAUSE_CONSUMED: _ClassVar[StockCause]
    STOCK_CAUSE_ISSUED: _ClassVar[StockCause]
    STOCK_CAUSE_TRADED: _ClassVar[StockCause]
    STOCK_CAUSE_TRANSFERRED: _ClassVar[StockCause]
    STOCK_CAUSE_MOVED: _ClassVar[StockCause]
    STOCK_CAUSE_SCRAPPED: _ClassVar[StockCause]
    STOCK_CAUSE_COUNTED: _ClassVar[StockCause]
    STOCK_CAUSE_ADJUSTED: _ClassVar[StockCause]
    STOCK_CAUSE_DISASSEMBLED: _ClassVar[StockCause]
    STOCK_CAUSE_WORK: _ClassVar[StockCause]
    STOCK_CAUSE_REVALUED: _ClassVar[StockCause]
    STOCK_CAUSE_OPENED: _ClassVar[StockCause]
    STOCK_CAUSE_CORRECTED: _ClassVar[StockCause]

class ValueAccount(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    VALUE_ACCOUNT_UNSPECIFIED: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_INVENTORY: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_WORK_IN_PROGRESS: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_OTHER_PLANTS: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_GOODS_RECEIVED: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_OPENING: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_COST_OF_GOODS_SOLD: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_WORK_ABSORBED: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_SCRAP: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_COUNT_VARIANCE: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_PRICE_VARIANCE: _ClassVar[ValueAccount]
    VALUE_ACCOUNT_REVALUATION: _ClassVar[ValueAccount]
STOCK_CAUSE_UNSPECIFIED: StockCause
STOCK_CAUSE_SUPPLIED: StockCause
STOCK_CAUSE_MADE: StockCause
STOCK_CAUSE_CONSUMED: StockCause
STOCK_CAUSE_ISSUED: StockCause
STOCK_CAUSE_TRADED: StockCause
STOCK_CAUSE_TRANSFERRED: StockCause
STOCK_CAUSE_MOVED: StockCause
STOCK_CAUSE_SCRAPPED: StockCause
STOCK_CAUSE_COUNTED: StockCause
STOCK_CAUSE_ADJUSTED: StockCause
STOCK_CAUSE_DISASSEMBLED: StockCause
STOCK_CAUSE_WORK: StockCause
STOCK_CAUSE_REVALUED: StockCause
STOCK_CAUSE_OPENED: StockCause
STOCK_CAUSE_CORRECTED: StockCause
VALUE_ACCOUNT_UNSPECIFIED: ValueAccount
VALUE_ACCOUNT_INVENTORY: ValueAccount
VALUE_ACCOUNT_WORK_IN_PROGRESS: ValueAccount
VALUE_ACCOUNT_OTHER_PLANTS: ValueAccount
VALUE_ACCOUNT_GOODS_RECEIVED: ValueAccount
VALUE_ACCOUNT_OPENING: ValueAccount
VALUE_ACCOUNT_COST_OF_GOODS_SOLD: ValueAccount
VALUE_ACCOUNT_WORK_ABSORBED: ValueAccount
VALUE_ACCOUNT_SCRAP: ValueAccount
VALUE_ACCOUNT_COUNT_VARIANCE: ValueAccount
VALUE_ACCOUNT_PRICE_VARIANCE: ValueAccount
VALUE_ACCOUNT_REVALUATION: ValueAccount
