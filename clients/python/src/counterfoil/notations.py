"""Reads the API's options (`options.proto`), and maps them to the Python values that a field accepts and returns.

The generator and the codec both use these rules, so this module imports nothing from the package. Each function accepts a
descriptor or a descriptor proto.
"""

from __future__ import annotations

from typing import Any

from google.protobuf import descriptor_pool
from google.protobuf.descriptor import FieldDescriptor

# The kind of fact that resolves a name or a code, for each entity that has one.
_NAMED_ENTITIES = {"ACCOUNT": "account", "ASSET": "asset_id"}


def option(definition: Any, name: str) -> Any:
    """Returns the value of an option, which is false if it is unset. An enum value is returned as its name."""
    extension = descriptor_pool.Default().FindExtensionByName(f"counterfoil.v1.{name}")
    options = definition.GetOptions() if hasattr(definition, "GetOptions") else definition.options
    value = options.Extensions[extension]
    return extension.enum_type.values_by_number[value].name if value and extension.enum_type else value


def is_repeated(field: Any) -> bool:
    # Newer protobuf releases have `is_repeated`; older ones have `label`.
    return bool(field.is_repeated if hasattr(field, "is_repeated") else field.label == FieldDescriptor.LABEL_REPEATED)


def asset_path(message: str, field: Any) -> tuple[str, ...]:
    """Returns the steps from a decimal field to its asset. The path of any other field is empty."""
    path = option(field, "amount_of") or option(field, "price_in")
    # These were released with the API's integers.
    if not path or field.name == "fine_cost" or message == "ExactPrice":
        return ()
    return tuple(path.split("."))


def reference_kind(field: Any) -> str | None:
    """Returns "account" for a request field that accepts an account name, and "asset_id" for one that accepts an asset code."""
    return None if field.type == FieldDescriptor.TYPE_STRING else _NAMED_ENTITIES.get(option(field, "refers_to"))


def key_name(field: Any) -> str | None:
    """Returns the name of the text sibling of a request's binary id, such as `transfer_key` for `transfer_id`."""
    is_id = option(field, "refers_to") or option(field, "creates")
    if field.type != FieldDescriptor.TYPE_BYTES or not is_id or is_repeated(field):
        return None
    return f"{field.name.removesuffix('id')}key"


def is_time(field: Any) -> bool:
    """Returns whether a field accepts a `datetime`."""
    return bool(option(field, "unit") == "UNIX_NANOSECONDS")


def is_date(message: str, field: Any) -> bool:
    """Returns whether a field accepts and returns a `date`."""
    # `EarlyClose` and lists of dates were released with text.
    return bool(option(field, "is_date")) and not is_repeated(field) and message != "EarlyClose"
