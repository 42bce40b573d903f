"""Replaces the account names, asset codes and text keys in a request with the values of its protobuf fields."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from types import SimpleNamespace
from typing import Any

from google.protobuf.descriptor import Descriptor

from .facts import Facts, MissingFact
from .fields import key_bytes
from .notations import is_repeated, key_name, reference_kind


class References:
    """The fields of one message type that accept text."""

    def __init__(self, descriptor: Descriptor) -> None:
        self._message = descriptor.name
        # The kind of fact that resolves each field that accepts a name or a code.
        self._kinds = _reference_kinds(descriptor)
        self._lists = {field.name for field in descriptor.fields if is_repeated(field)}
        # The id field of each text sibling.
        self._keys = {key: field.name for field in descriptor.fields if (key := key_name(field))}

    def resolve(self, message: Any, facts: Facts) -> Any:
        """Returns an object with the fields of `message`, but without text. Raises `MissingFact` for an uncached name."""
        values, changes = vars(message), {}
        for name, kind in self._kinds.items():
            given = values.get(name)
            if type(given) is int or given is None:
                continue
            if name not in self._lists:
                changes[name] = self._number(given, kind, name, facts)
            elif _is_list(given):
                changes[name] = [self._number(each, kind, name, facts) for each in reusable(message, name)]
        for key, name in self._keys.items():
            if values.get(key, "") != "":
                if values.get(name):
                    raise ValueError(f"{self._message} accepts either {name} or {key}, but not both")
                changes |= {key: None, name: key_bytes(values[key], f"{self._message}.{key}")}
            elif key in values:
                changes[key] = None
        return SimpleNamespace(**values | changes) if changes else message

    def _number(self, given: Any, kind: str, field: str, facts: Facts) -> Any:
        if not _is_name(given):
            return given
        number = facts.peek(kind, given)
        if number is None:
            raise MissingFact(kind, given, f"{self._message}.{field}")
        return number


def reusable(message: Any, field: str) -> Any:
    """Returns a list field's value. Stores an iterator's items first, because a message may be encoded more than once."""
    values = vars(message)
    if isinstance(values[field], Iterator):
        values[field] = tuple(values[field])
    return values[field]


@cache
def _reference_kinds(descriptor: Descriptor) -> dict[str, str]:
    return {field.name: kind for field in descriptor.fields if (kind := reference_kind(field))}


def account_names(message: Any, descriptor: Any) -> Iterator[str]:
    """Yields the account names that a message and its nested messages give in place of numbers."""
    kinds = _reference_kinds(descriptor)
    for field in descriptor.fields:
        given = getattr(message, field.name, None)
        for each in given if isinstance(given, (list, tuple)) else (given,):
            if kinds.get(field.name) == "account" and _is_name(each):
                yield str(each)
            elif field.message_type and each is not None:
                yield from account_names(each, field.message_type)


def _is_name(given: Any) -> bool:
    """Returns whether a value is a name or a code. Digits are not: they are more likely a number that was not converted."""
    return isinstance(given, str) and given != "" and not (given.isascii() and given.isdigit())


def _is_list(given: Any) -> bool:
    return hasattr(given, "__iter__") and not isinstance(given, (str, bytes))
