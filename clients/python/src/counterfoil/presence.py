"""Field presence. Python distinguishes a zero from an omitted field, and protobuf does not.

From API level 5, the fields `clear` and `full_amount` state the difference.
"""

from __future__ import annotations

import warnings
from collections.abc import Iterator
from functools import cache
from typing import Any

from .fields import OMITTED, OmittedList, OmittedNumber
from .notations import option

_SINCE = 5


@cache
def presence_fields(descriptor: Any) -> tuple[Any, ...]:
    """Returns the fields of a message for which a zero differs from an omission."""
    fields = (it for it in descriptor.fields if not it.has_presence)
    return tuple(it for it in fields if option(it, "kept_if_omitted") or option(it, "all_if_omitted"))


def has_presence_rules(descriptor: Any) -> bool:
    """Returns whether `state_presence` applies to a message."""
    return bool(presence_fields(descriptor)) or "clear" in descriptor.fields_by_name


def state_presence(value: Any, encoded: Any, api_level: int | None) -> None:
    """Sets `clear` or `full_amount` in the protobuf form of `value`. Raises ValueError for a zero that means something else."""
    descriptor = encoded.DESCRIPTOR
    has_presence = api_level is not None and api_level >= _SINCE
    for field in presence_fields(descriptor):
        name, is_all = f"{descriptor.name}.{field.name}", option(field, "all_if_omitted")
        if not _is_given_zero(value, encoded, field):
            if has_presence and is_all and not getattr(encoded, field.name):
                encoded.full_amount = True
        elif has_presence and option(field, "zero_means"):
            raise ValueError(f"{name} must be above 0: omit it {'for the full amount' if is_all else 'to keep the value'}")
        elif is_all:
            warnings.warn(f"{name} is 0, which means the full amount: declare api_level=5 to refuse it", stacklevel=1)
    if has_presence and "clear" in descriptor.fields_by_name:
        for name in list(_zero_settings(value, encoded)):
            setattr(encoded.clear, name, True)


def _is_given_zero(value: Any, encoded: Any, field: Any) -> bool:
    given = getattr(value, field.name, None)
    is_omitted = given is None or given is OMITTED or isinstance(given, (OmittedNumber, OmittedList))
    return not (is_omitted or getattr(encoded, field.name))


def _zero_settings(value: Any, encoded: Any) -> Iterator[str]:
    yield from (field.name for field in presence_fields(encoded.DESCRIPTOR) if _is_given_zero(value, encoded, field))
    for field, inner in encoded.ListFields():
        if field.message_type and field.has_presence:
            yield from _zero_settings(getattr(value, field.name), inner)
