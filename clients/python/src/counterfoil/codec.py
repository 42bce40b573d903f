"""Converts between this package's messages and protobuf messages, and between decimal amounts and smallest units."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from datetime import date
from functools import cache
from importlib import import_module
from types import SimpleNamespace
from typing import Any

from google.protobuf.descriptor import Descriptor, FieldDescriptor
from google.protobuf.message import Message

from . import legs, messages
from .amounts import ZERO, exact, from_units, to_units
from .commands import Command
from .enums import OpenEnum
from .facts import Facts, asset_of
from .fields import NOT_GIVEN, FrozenDict, calendar_date, check_zero, id_bytes, integer, nanoseconds
from .notations import asset_path, is_date, is_repeated, is_time, option
from .presence import has_presence_rules, state_presence
from .references import References, reusable
from .v1 import commands_pb2


class Scope:
    """A message and its enclosing messages. An asset path starts at the innermost message in which its first field is set."""

    __slots__ = ("message", "outer")

    def __init__(self, message: Any, outer: Scope | None = None) -> None:
        self.message, self.outer = message, outer

    def find(self, name: str) -> Any:
        scope: Scope | None = self
        while scope is not None:
            value = getattr(scope.message, name, None)
            if value:
                return value
            if name == "asset_id" and getattr(scope.message, "describe", None):
                # UpdateItem names its item only in this part.
                return scope.message.describe.asset_id
            scope = scope.outer
        return 0


class Field:
    """A field that needs conversion: an amount, a date, an enum, a message or a list."""

    __slots__ = ("enum", "inner", "is_date", "is_metadata", "is_price", "many", "name", "path", "places", "zero_means")

    def __init__(self, descriptor: FieldDescriptor) -> None:
        message: Any = descriptor.containing_type
        self.name = f"{message.name}.{descriptor.name}"
        self.path = asset_path(message.name, descriptor)
        self.is_price = bool(option(descriptor, "price_in"))
        # The decimal places beyond those of the asset.
        self.places = 6 if option(descriptor, "in_millionths") else 0
        self.zero_means: str = option(descriptor, "zero_means")
        self.inner: Descriptor | None = descriptor.message_type
        self.enum: Any = None if descriptor.enum_type is None else getattr(messages, descriptor.enum_type.name)
        self.many = is_repeated(descriptor)
        self.is_date = is_date(message.name, descriptor)
        self.is_metadata = self.inner is not None and self.inner.name == "MetadataEntry"


class Plan:
    """The cached conversion rules for one message type. Conversion skips unset fields, which are usually the majority."""

    def __init__(self, descriptor: Descriptor) -> None:
        self.type: Any = getattr(messages, descriptor.name, None)
        self.protobuf: Any = _protobuf_class(descriptor)
        # Fields with explicit presence, for which zero must be sent.
        self.optional = {field.name for field in descriptor.fields if field.has_presence}
        self.fields: dict[str, Field] = {}
        for name, definition in descriptor.fields_by_name.items():
            field = Field(definition)
            if field.path or field.inner or field.enum or field.many or field.is_date:
                self.fields[name] = field
        # The check of each field that is neither an amount nor a message.
        self.checks = {field.name: _check(field) for field in descriptor.fields if not field.message_type}
        self.defaults: dict[str, Any] = {} if self.type is None else dict(vars(self.type()))
        # A decoded message has a plain zero or False.
        self.plain_zeros = {it.name: it.default_value for it in descriptor.fields if self.defaults.get(it.name) is NOT_GIVEN}
        self.has_presence_rules = has_presence_rules(descriptor)
        self.references = References(descriptor)
        self.has_asset_code = "asset_code" in self.defaults and "asset_code" not in descriptor.fields_by_name


def _check(field: FieldDescriptor) -> Callable[[Any], Any]:
    """Returns a function that validates and converts a value for a field.

    Protobuf's own checks are too lenient: they accept True as account 1, and a string as a list of characters.
    """
    message: Any = field.containing_type
    name = f"{message.name}.{field.name}"
    enum = None if field.enum_type is None else getattr(messages, field.enum_type.name)
    accepts_date = is_date(message.name, field)
    accepts_time = is_time(field)

    def one(value: Any) -> Any:
        if field.type == FieldDescriptor.TYPE_BYTES:
            return id_bytes(value, name)
        if field.type == FieldDescriptor.TYPE_BOOL:
            return _boolean(value, name)
        if field.type == FieldDescriptor.TYPE_STRING:
            if accepts_date:
                return calendar_date(value, name).isoformat()
            if not isinstance(value, (str, bytes)):
                raise TypeError(f"{name} cannot be {value}: expected a str, got {type(value).__name__}")
            return value
        if enum is not None and (type(value) is enum or (isinstance(value, str) and value)):
            # Protobuf resolves the full name of a value, such as SIDE_BUY.
            return value
        if enum is not None and isinstance(value, OpenEnum):
            raise TypeError(f"{name} cannot be {value}: expected a {enum.__name__}, got {type(value).__name__}")
        if accepts_time:
            return nanoseconds(value, name)
        return value if field.type == FieldDescriptor.TYPE_DOUBLE else integer(value, name)

    def many(values: Any) -> list[Any]:
        if isinstance(values, (str, bytes)) or not hasattr(values, "__iter__"):
            raise TypeError(f"{name} cannot be {values!r}: expected a list, got {type(values).__name__}")
        return [one(value) for value in values]

    return many if is_repeated(field) else one


def _boolean(value: Any, name: str) -> bool:
    if isinstance(value, float) or value not in (False, True):
        raise TypeError(f"{name} cannot be {value!r}: expected a bool")
    return bool(value)


def _protobuf_class(descriptor: Descriptor) -> Any:
    module = descriptor.file.name.removesuffix(".proto").replace("/", ".") + "_pb2"
    return getattr(import_module(module), descriptor.name)


@cache
def _plan(descriptor: Descriptor) -> Plan:
    return Plan(descriptor)


def _raise_field_error(plan: Plan, value: Any, fields: dict[str, Any]) -> None:
    """Raises an error that names the invalid field, which protobuf's own errors do not."""
    for name, given in fields.items():
        try:
            plan.protobuf(**{name: given})
        except (TypeError, ValueError) as error:
            full_name = f"{plan.protobuf.DESCRIPTOR.name}.{name}"
            raise type(error)(f"{full_name} cannot be {getattr(value, name)}: {error}") from None


_COMMAND: Any = commands_pb2.Command.DESCRIPTOR
_COMMAND_FIELDS = {field.message_type.name: field for field in _COMMAND.oneofs[0].fields}


def body_field(command: Command) -> Any:
    """Returns the field of the protobuf `Command` that holds a command's body."""
    field = _COMMAND_FIELDS.get(type(command.body).__name__)
    if field is None:
        raise TypeError(f"{command.body!r} is not a command")
    return field


class Codec:
    """Encodes and decodes messages. Raises `facts.MissingFact` if a required scale or name is not cached yet."""

    def __init__(self, facts: Facts) -> None:
        self.facts = facts

    def _scale(self, field: Field, scope: Scope) -> int:
        scale: int = self.facts.get("scale", asset_of(field.path, scope.find, self.facts)) + field.places
        if field.is_price and field.path == ("quote_asset_id",):
            scale += integer(scope.message.price_decimals, "price_decimals")
        elif field.is_price and field.path[-1] == "quote":
            scale += self.facts.get("price_decimals", asset_of(field.path[:-1], scope.find, self.facts))
        return scale

    def _leg_scales(self, field: Field, amounts: Sequence[Any], scope: Scope) -> Iterator[tuple[Any, int]]:
        """Yields each leg's amount with its scale. Zero needs no scale."""
        assets = legs.leg_assets(field.path, scope.find, self.facts) if any(amounts) else ()
        for index, amount in enumerate(amounts):
            asset_id = assets[index] if index < len(assets) else 0
            if amount and not asset_id:
                raise ValueError(f"{field.name} has an amount for leg {index + 1}, which does not exist or is not readable")
            yield amount, self.facts.get("scale", asset_id) if amount else 0

    def encode(self, value: Any, descriptor: Any, outer: Scope | None = None) -> Any:
        """Converts `value` to a protobuf message."""
        plan = _plan(descriptor)
        if plan.type is not None and type(value) is not plan.type:
            raise TypeError(f"expected {descriptor.name}, got {value!r}")
        fields: dict[str, Any] = {}
        resolved = plan.references.resolve(value, self.facts)
        scope = Scope(resolved, outer)
        for name, given in vars(resolved).items():
            # Other false values, such as "" for a market, must not select the default, which often means "all".
            if given is None or given is plan.defaults.get(name):
                continue
            field = plan.fields.get(name)
            if field is not None and field.many and (field.path or field.inner):
                fields[name] = self._encode_list(field, reusable(value, name), scope)
            elif field is not None and field.path:
                amount = exact(given, field.name)
                if amount or name in plan.optional:
                    fields[name] = to_units(amount, self._scale(field, scope), field.name)
                elif field.zero_means:
                    check_zero(given, field.name, field.zero_means)
            elif field is None or field.inner is None:
                fields[name] = plan.checks[name](given)
            else:
                fields[name] = self.encode(given, field.inner, scope)
        try:
            encoded = plan.protobuf(**fields)
        except (TypeError, ValueError):
            _raise_field_error(plan, value, fields)
            raise
        if plan.has_presence_rules:
            state_presence(resolved, encoded)
        return encoded

    def _encode_list(self, field: Field, given: Any, scope: Scope) -> list[Any]:
        """Converts per-leg amounts, metadata or a list of messages."""
        if field.path:
            return [to_units(amount, scale, field.name) for amount, scale in self._leg_scales(field, given, scope)]
        if field.is_metadata:
            return [{"key": key, "value": text} for key, text in given.items()]
        return [self.encode(each, field.inner, scope) for each in given]

    def _decode_list(self, field: Field, values: Any, scope: Scope) -> Any:
        if field.path:
            return tuple([from_units(amount, scale) for amount, scale in self._leg_scales(field, values, scope)])
        if field.is_metadata:
            return FrozenDict({entry.key: entry.value for entry in values})
        if field.inner:
            return tuple([self.decode(each, scope) for each in values])
        return tuple(map(field.enum, values) if field.enum else values)

    def decode(self, message: Any, outer: Scope | None = None) -> Any:
        """Converts a protobuf message to a message of this package."""
        plan, scope = _plan(message.DESCRIPTOR), Scope(message, outer)
        if plan.type is messages.Event:
            return self._event(message, scope)
        values = plan.defaults | plan.plain_zeros
        unit, scale = None, 0
        for descriptor, value in message.ListFields():
            name = descriptor.name
            field = plan.fields.get(name)
            if field is None:
                values[name] = value
            elif field.many:
                values[name] = self._decode_list(field, value, scope)
            elif field.path:
                if (field.path, field.is_price, field.places) != unit and value:
                    # Consecutive amounts usually have the same asset, so keep the scale.
                    unit, scale = (field.path, field.is_price, field.places), self._scale(field, scope)
                values[name] = from_units(value, scale) if value else ZERO
            elif field.enum:
                values[name] = field.enum(value)
            elif field.is_date:
                values[name] = date.fromisoformat(value)
            else:
                values[name] = self.decode(value, scope)
        if plan.has_asset_code and message.asset_id:
            values["asset_code"] = self.facts.get("code", message.asset_id)
        # Bypass `__init__`: data from the ledger needs no validation, which would cost more than the rest of decoding.
        decoded = object.__new__(plan.type)
        object.__setattr__(decoded, "__dict__", values)
        return decoded

    def _event(self, message: Any, scope: Scope) -> messages.Event:
        kind: Any = message.WhichOneof("body") or ""
        body: Any = getattr(message, kind) if kind else None
        if isinstance(body, Message):
            body = self.decode(body, scope)
        elif kind == "rejected":
            body = messages.Rejection(body)
        if kind == "work_order_created":
            self.facts.note("planned", message.sequence, message.work_order_created.work_order.product_id)
        elif kind == "purchase_planned":
            self.facts.note("planned", message.sequence, message.purchase_planned.purchase.item_id)
        postings = tuple([self.decode(posting, scope) for posting in message.postings])
        return messages.Event(sequence=message.sequence, kind=kind, body=body, postings=postings)

    def encode_command(self, command: Command) -> Any:
        """Converts a command to protobuf. Caches its market or its assets for later commands."""
        field = body_field(command)
        body = self.encode(command.body, field.message_type)
        linked = command.linked is not None and _boolean(command.linked, "Command.linked")
        encoded = commands_pb2.Command(id=command.id, linked=linked, **{field.name: body})
        order = _order_of(encoded)
        if order is not None:
            self.facts.note("market", (order.account_id, command.id), order.market_id)
        elif field.name == "transfer":
            self.facts.note("asset", command.id, body.asset_id)
        elif field.name == "transaction":
            legs.propose(encoded, self.facts)
        return encoded

    def decode_result(self, command: Any, result: Any) -> messages.CommandResult:
        """Decodes the result of `command`, which is the protobuf message that was sent."""
        order = _order_of(command)
        if result.rejection == messages.Rejection.ID_REUSED:
            # The id belongs to another command, so the facts that were cached for it are wrong.
            if order is not None:
                self.facts.forget("market", (order.account_id, command.id))
            self.facts.forget("asset", command.id)
        elif order is not None and result.order.order_id:
            self.facts.note("market", result.order.order_id, order.market_id)
        elif result.account_id and command.open_account.name:
            self.facts.note("account", command.open_account.name, result.account_id)
        if command.HasField("transaction"):
            legs.confirm(command, result, self.facts)
        scope = Scope(SimpleNamespace(transaction_id=legs.transaction_of(command))) if result.leg_amounts else None
        decoded: messages.CommandResult = self.decode(result, scope)
        return decoded


def _order_of(command: Any) -> Any:
    """Returns the order that a command places, or None."""
    body = command.WhichOneof("body")
    if body == "new_order":
        return command.new_order
    return command.buy_purchase.order if body == "buy_purchase" else None
