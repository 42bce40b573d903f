"""Field presence. Python distinguishes a zero from an omitted field, and protobuf does not.

The fields `clear` and `full_amount` state the difference.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from typing import Any

from .fields import OMITTED, OmittedList, OmittedNumber
from .notations import option
from .v1 import commands_pb2, types_pb2


@cache
def presence_fields(descriptor: Any) -> tuple[Any, ...]:
    """Returns the fields of a message for which a zero differs from an omission."""
    fields = (it for it in descriptor.fields if not it.has_presence)
    return tuple(it for it in fields if option(it, "kept_if_omitted") or option(it, "all_if_omitted"))


def has_presence_rules(descriptor: Any) -> bool:
    """Returns whether `state_presence` applies to a message."""
    is_asset = descriptor is commands_pb2.CreateAsset.DESCRIPTOR
    return is_asset or bool(presence_fields(descriptor)) or "clear" in descriptor.fields_by_name


def state_presence(value: Any, encoded: Any) -> None:
    """Sets `clear` or `full_amount` in the protobuf form of `value`. Raises ValueError for a harmful zero or omission."""
    descriptor = encoded.DESCRIPTOR
    if isinstance(encoded, commands_pb2.CreateAsset):
        _check_scale(value, encoded)
    for field in presence_fields(descriptor):
        is_all = option(field, "all_if_omitted")
        if _is_given_zero(value, encoded, field) and option(field, "zero_means"):
            purpose = "for the full amount" if is_all else "to keep the value"
            raise ValueError(f"{descriptor.name}.{field.name} must be above 0: omit it {purpose}")
        if is_all and not getattr(encoded, field.name):
            encoded.full_amount = True
    if "clear" in descriptor.fields_by_name:
        for name in list(_zero_settings(value, encoded)):
            setattr(encoded.clear, name, True)


def _check_scale(value: Any, encoded: commands_pb2.CreateAsset) -> None:
    """Refuses a currency without a scale, which would permanently have no minor unit."""
    if encoded.kind == types_pb2.ASSET_KIND_CURRENCY and _is_omitted(value.scale):
        raise ValueError("CreateAsset.scale is required for a currency: pass its decimal places, such as scale=2 for cents")


def _is_omitted(given: Any) -> bool:
    return given is None or given is OMITTED or isinstance(given, (OmittedNumber, OmittedList))


def _is_given_zero(value: Any, encoded: Any, field: Any) -> bool:
    return not (_is_omitted(getattr(value, field.name, None)) or getattr(encoded, field.name))


def _zero_settings(value: Any, encoded: Any) -> Iterator[str]:
    yield from (field.name for field in presence_fields(encoded.DESCRIPTOR) if _is_given_zero(value, encoded, field))
    for field, inner in encoded.ListFields():
        if field.message_type and field.has_presence:
            yield from _zero_settings(getattr(value, field.name), inner)
