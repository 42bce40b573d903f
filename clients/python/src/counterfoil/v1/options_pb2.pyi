from google.protobuf import descriptor_pb2 as _descriptor_pb2
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from typing import ClassVar as _ClassVar

DESCRIPTOR: _descriptor.FileDescriptor

class MethodEffect(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    METHOD_EFFECT_UNSPECIFIED: _ClassVar[MethodEffect]
    READS: _ClassVar[MethodEffect]
    WRITES: _ClassVar[MethodEffect]

class FieldUnit(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    FIELD_UNIT_UNSPECIFIED: _ClassVar[FieldUnit]
    COUNT: _ClassVar[FieldUnit]
    NUMBER: _ClassVar[FieldUnit]
    SEQUENCE: _ClassVar[FieldUnit]
    BYTES: _ClassVar[FieldUnit]
    UNIX_NANOSECONDS: _ClassVar[FieldUnit]
    UNIX_MILLISECONDS: _ClassVar[FieldUnit]
    UNIX_SECONDS: _ClassVar[FieldUnit]
    UNIX_DAYS: _ClassVar[FieldUnit]
    MINUTE_OF_DAY: _ClassVar[FieldUnit]
    WEEKDAY: _ClassVar[FieldUnit]
    WEEKDAY_BITS: _ClassVar[FieldUnit]
    NANOSECONDS: _ClassVar[FieldUnit]
    MICROSECONDS: _ClassVar[FieldUnit]
    MILLISECONDS: _ClassVar[FieldUnit]
    SECONDS: _ClassVar[FieldUnit]
    MINUTES: _ClassVar[FieldUnit]
    DAYS: _ClassVar[FieldUnit]
    MILLIONTHS: _ClassVar[FieldUnit]
    FRACTION: _ClassVar[FieldUnit]

class Entity(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ENTITY_UNSPECIFIED: _ClassVar[Entity]
    ACCOUNT: _ClassVar[Entity]
    ASSET: _ClassVar[Entity]
    MARKET: _ClassVar[Entity]
    ORDER: _ClassVar[Entity]
    TRADE: _ClassVar[Entity]
    TRADE_REPORT: _ClassVar[Entity]
    PLANT: _ClassVar[Entity]
    PLAN: _ClassVar[Entity]
    WORK_ORDER: _ClassVar[Entity]
    PURCHASE: _ClassVar[Entity]
    SUPPLY_ORDER: _ClassVar[Entity]
    PURCHASE_ORDER: _ClassVar[Entity]
    PRINCIPAL: _ClassVar[Entity]
    TOKEN: _ClassVar[Entity]
    NODE: _ClassVar[Entity]
    COMMAND: _ClassVar[Entity]
METHOD_EFFECT_UNSPECIFIED: MethodEffect
READS: MethodEffect
WRITES: MethodEffect
FIELD_UNIT_UNSPECIFIED: FieldUnit
COUNT: FieldUnit
NUMBER: FieldUnit
SEQUENCE: FieldUnit
BYTES: FieldUnit
UNIX_NANOSECONDS: FieldUnit
UNIX_MILLISECONDS: FieldUnit
UNIX_SECONDS: FieldUnit
UNIX_DAYS: FieldUnit
MINUTE_OF_DAY: FieldUnit
WEEKDAY: FieldUnit
WEEKDAY_BITS: FieldUnit
NANOSECONDS: FieldUnit
MICROSECONDS: FieldUnit
MILLISECONDS: FieldUnit
SECONDS: FieldUnit
MINUTES: FieldUnit
DAYS: FieldUnit
MILLIONTHS: FieldUnit
FRACTION: FieldUnit
ENTITY_UNSPECIFIED: Entity
ACCOUNT: Entity
ASSET: Entity
MARKET: Entity
ORDER: Entity
TRADE: Entity
TRADE_REPORT: Entity
PLANT: Entity
PLAN: Entity
WORK_ORDER: Entity
PURCHASE: Entity
SUPPLY_ORDER: Entity
PURCHASE_ORDER: Entity
PRINCIPAL: Entity
TOKEN: Entity
NODE: Entity
COMMAND: Entity
UNIT_FIELD_NUMBER: _ClassVar[int]
unit: _descriptor.FieldDescriptor
AMOUNT_OF_FIELD_NUMBER: _ClassVar[int]
amount_of: _descriptor.FieldDescriptor
PRICE_IN_FIELD_NUMBER: _ClassVar[int]
price_in: _descriptor.FieldDescriptor
REFERS_TO_FIELD_NUMBER: _ClassVar[int]
refers_to: _descriptor.FieldDescriptor
CREATES_FIELD_NUMBER: _ClassVar[int]
creates: _descriptor.FieldDescriptor
SINCE_FIELD_NUMBER: _ClassVar[int]
since: _descriptor.FieldDescriptor
ZERO_MEANS_FIELD_NUMBER: _ClassVar[int]
zero_means: _descriptor.FieldDescriptor
SUPERSEDED_BY_FIELD_NUMBER: _ClassVar[int]
superseded_by: _descriptor.FieldDescriptor
IN_MILLIONTHS_FIELD_NUMBER: _ClassVar[int]
in_millionths: _descriptor.FieldDescriptor
KEPT_IF_OMITTED_FIELD_NUMBER: _ClassVar[int]
kept_if_omitted: _descriptor.FieldDescriptor
ALL_IF_OMITTED_FIELD_NUMBER: _ClassVar[int]
all_if_omitted: _descriptor.FieldDescriptor
ALWAYS_DISPLAYED_FIELD_NUMBER: _ClassVar[int]
always_displayed: _descriptor.FieldDescriptor
SECRET_FIELD_NUMBER: _ClassVar[int]
secret: _descriptor.FieldDescriptor
IS_DATE_FIELD_NUMBER: _ClassVar[int]
is_date: _descriptor.FieldDescriptor
MESSAGE_SINCE_FIELD_NUMBER: _ClassVar[int]
message_since: _descriptor.FieldDescriptor
REPLACES_WHOLE_FIELD_NUMBER: _ClassVar[int]
replaces_whole: _descriptor.FieldDescriptor
VALUE_SINCE_FIELD_NUMBER: _ClassVar[int]
value_since: _descriptor.FieldDescriptor
EFFECT_FIELD_NUMBER: _ClassVar[int]
effect: _descriptor.FieldDescriptor
PAGES_FIELD_NUMBER: _ClassVar[int]
pages: _descriptor.FieldDescriptor
LONG_RUNNING_FIELD_NUMBER: _ClassVar[int]
long_running: _descriptor.FieldDescriptor
