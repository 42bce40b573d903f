"""Descriptors for message fields that accept several types and store one.

A value is validated on assignment, so that the traceback points to the line that passed it.
"""

from __future__ import annotations

import operator
from collections.abc import Iterable, Mapping
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Any, Generic, NoReturn, TypeAlias, TypeVar
from uuid import UUID

from .amounts import ZERO, Amount, exact
from .times import to_nanoseconds

# The types accepted as an id or as user data.
Id: TypeAlias = bytes | UUID
# The types accepted as a time: nanoseconds since the Unix epoch, or a timezone-aware datetime.
Time: TypeAlias = int | datetime
# The types accepted as a date. Text has the form YYYY-MM-DD.
Day: TypeAlias = date | str

_KEY_BYTES_MAX = 128

Given = TypeVar("Given")
Stored = TypeVar("Stored")

# The value of an omitted `NonZero` field. Its identity distinguishes it from every calculated or received zero.
OMITTED = Decimal(0)


class GivenZero(Decimal):
    """A zero that was given for a `NonZero` field, and has passed `check_zero`."""


class OmittedNumber(int):
    """The value of an omitted setting that is a number or a bool. It equals 0 and False."""


NOT_GIVEN: Any = OmittedNumber()


class OmittedList(tuple[Any, ...]):
    """The value of an omitted setting that is a list. It equals the empty tuple."""


NO_LIST_GIVEN: Any = OmittedList()


def integer(value: Any, name: str) -> int:
    """Returns `value` as an int. Raises TypeError for a bool, a float or any other type that is not an integer."""
    if isinstance(value, bool) or not hasattr(value, "__index__"):
        raise TypeError(f"{name} cannot be {value}: expected an int, got {type(value).__name__}")
    return operator.index(value)


def id_bytes(value: Any, name: str) -> bytes:
    """Returns the bytes of an id. Text and numbers are refused, because they have more than one plausible encoding."""
    if isinstance(value, UUID):
        return value.bytes
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise TypeError(f"{name} cannot be {value!r}: expected bytes or a uuid.UUID, got {type(value).__name__}")
    return bytes(value)


def key_bytes(value: Any, name: str) -> bytes:
    """Returns the bytes of a text key, which the ledger accepts in place of an id."""
    if not isinstance(value, str):
        raise TypeError(f"{name} cannot be {value!r}: expected a str, got {type(value).__name__}")
    encoded = value.encode()
    if not 0 < len(encoded) <= _KEY_BYTES_MAX:
        raise ValueError(f"{name} must have 1 to {_KEY_BYTES_MAX} bytes of UTF-8, but has {len(encoded)}")
    return encoded


def calendar_date(value: Any, name: str) -> date:
    """Returns a date. A datetime is refused, because its date depends on the time zone."""
    if isinstance(value, str):
        try:
            return date.fromisoformat(value)
        except ValueError:
            raise ValueError(f"{name} must be a date in the form YYYY-MM-DD, not {value!r}") from None
    if isinstance(value, datetime) or not isinstance(value, date):
        raise TypeError(f"{name} cannot be {value}: expected a date, got {type(value).__name__}")
    return value


def nanoseconds(value: Any, name: str) -> int:
    """Returns a time in nanoseconds since the Unix epoch."""
    if not isinstance(value, datetime):
        return integer(value, name)
    try:
        converted = to_nanoseconds(value)
    except ValueError as error:
        raise ValueError(f"{name}: {error}") from None
    if converted <= 0:
        # The epoch itself would be sent as 0, which means "never", "now" or "no limit".
        raise ValueError(f"{name} must be after 1970-01-01T00:00:00Z, not {value}")
    return converted


def check_zero(zero: Amount, name: str, meaning: str) -> None:
    """Refuses a calculated zero in a field whose 0 has a special meaning."""
    if not (isinstance(zero, (int, GivenZero)) or zero is OMITTED):
        raise ValueError(f"{name} is {zero!r}, but zero means {meaning}: omit the field if you intend that")


def _without_omitted(message: object) -> dict[str, Any]:
    """Returns a message's state for pickling, which would not preserve the identity of `OMITTED`."""
    return {name: value for name, value in vars(message).items() if value is not OMITTED}


class _Field(Generic[Given, Stored]):
    """A field that converts `Given` to `Stored`."""

    _default: Stored

    def __set_name__(self, owner: type, name: str) -> None:
        self._name = name
        self._full_name = f"{owner.__name__}.{name}"
        if self._default is OMITTED:
            setattr(owner, "__getstate__", _without_omitted)  # noqa: B010

    def __get__(self, instance: object | None, owner: type) -> Stored:
        if instance is None:
            return self._default
        value: Stored = instance.__dict__.get(self._name, self._default)
        return value

    def __set__(self, instance: object, value: Given) -> None:
        instance.__dict__[self._name] = value if value is self._default else self._convert(value)

    def _convert(self, value: Given) -> Stored:
        raise NotImplementedError


class Exact(_Field[Amount, Decimal]):
    """An amount. It accepts Decimal, int and str, and returns a Decimal."""

    _default = ZERO

    def _convert(self, value: Amount) -> Decimal:
        return exact(value, self._full_name)


class ExactOrNone(_Field[Amount | None, Decimal | None]):
    """Like `Exact`, for an optional amount."""

    _default = None

    def _convert(self, value: Amount | None) -> Decimal | None:
        return None if value is None else exact(value, self._full_name)


class NonZero(_Field[Amount, Decimal]):
    """Like `Exact`, for an amount whose 0 has a special meaning. Omitting it selects that meaning.

    So does the int 0, unless `presence` refuses it. Any other zero was probably calculated, and is an error.
    """

    _default = OMITTED

    def __init__(self, meaning: str) -> None:
        self._meaning = meaning

    def _convert(self, value: Amount) -> Decimal:
        number = exact(value, self._full_name)
        if not number:
            check_zero(value, self._full_name, self._meaning)
        return number or GivenZero()


class Copyable(Exact):
    """Like `Exact`, for a setting that can be omitted, or an amount in a response that can be copied to a `NonZero` field."""

    _default = OMITTED


class Bytes(_Field[Id, bytes]):
    """An id or user data. It accepts bytes and UUID, and returns bytes."""

    _default = b""

    def _convert(self, value: Id | None) -> bytes:
        return b"" if value is None else id_bytes(value, self._full_name)


class BytesOrNone(_Field[Id | None, bytes | None]):
    """Like `Bytes`, for an optional id."""

    _default = None

    def _convert(self, value: Id | None) -> bytes | None:
        return None if value is None else id_bytes(value, self._full_name)


class Timestamp(_Field[Time, int]):
    """A time. It accepts a datetime or nanoseconds since the Unix epoch, and returns nanoseconds."""

    _default = 0

    def _convert(self, value: Time | None) -> int:
        return 0 if value is None else nanoseconds(value, self._full_name)


class Reference(_Field[int | str | None, Any]):
    """An account's number or name, or an asset's id or code. It returns what was given; the ledger always gives an int."""

    _default: Any = 0

    def __set__(self, instance: object, value: int | str | None) -> None:
        # The codec validates the value, because resolving text may require a lookup.
        instance.__dict__[self._name] = value


class ReferenceOrNone(Reference):
    """Like `Reference`, for an optional field."""

    _default = None


class ReferenceSetting(Reference):
    """Like `Reference`, for a setting that can be omitted."""

    _default = NOT_GIVEN


class ReferenceList(_Field[Iterable[int | str], Any]):
    """Like `Reference`, for a list."""

    _default = ()

    def _convert(self, value: Iterable[int | str]) -> Any:
        return value


class LegAmounts(_Field[Iterable[Amount], tuple[Decimal, ...]]):
    """One amount for each leg of a transaction. Each accepts Decimal, int and str, and is returned as a Decimal."""

    _default = ()

    def _convert(self, value: Iterable[Amount]) -> tuple[Decimal, ...]:
        if isinstance(value, (str, bytes, Mapping)) or not isinstance(value, Iterable):
            raise TypeError(f"{self._full_name} cannot be {value!r}: expected a list with one amount for each leg")
        return tuple([exact(amount, f"{self._full_name}[{index}]") for index, amount in enumerate(value)])


class Date(_Field[Day | None, date | None]):
    """An optional date. It accepts a date or text in the form YYYY-MM-DD, and returns a date."""

    _default = None

    def _convert(self, value: Day | None) -> date | None:
        return calendar_date(value, self._full_name)


class Duration(_Field[int | timedelta, int]):
    """A duration. It accepts a timedelta or seconds, and returns seconds."""

    _default = 0

    def _convert(self, value: int | timedelta | None) -> int:
        if not isinstance(value, timedelta):
            return 0 if value is None else integer(value, self._full_name)
        if value.microseconds or value < timedelta(0):
            raise ValueError(f"{self._full_name} must be a positive whole number of seconds, not {value}")
        return value // timedelta(seconds=1)


class Lifetime(Duration):
    """A duration for which 0 means "never"."""

    def _convert(self, value: int | timedelta | None) -> int:
        # A lifetime that has run out must not be sent as 0.
        if value == timedelta(0):
            raise ValueError(f"{self._full_name} must be a positive whole number of seconds, not {value}")
        return super()._convert(value)


class DurationSetting(Duration):
    """Like `Duration`, for a setting that can be omitted."""

    _default = NOT_GIVEN

    def _convert(self, value: int | timedelta | None) -> int:
        return self._default if value is None or isinstance(value, OmittedNumber) else super()._convert(value)


class LifetimeSetting(DurationSetting, Lifetime):
    """Like `Lifetime`, for a setting that can be omitted."""


class FrozenDict(dict[str, str]):
    """A dict that cannot be changed, so that a message with metadata stays immutable and hashable."""

    def __hash__(self) -> int:  # type: ignore[override]
        return hash(frozenset(self.items()))

    def __reduce__(self) -> tuple[Any, ...]:
        return FrozenDict, (dict(self),)

    def _refuse(self, *_: Any, **__: Any) -> NoReturn:
        raise TypeError("a message's metadata cannot be changed: copy it with dict()")

    __setitem__ = __delitem__ = __ior__ = clear = pop = popitem = setdefault = update = _refuse


class Metadata(_Field[Mapping[str, str] | None, dict[str, str]]):
    """Metadata. It accepts a mapping from str to str, and returns a dict."""

    # The default of a dataclass field cannot be a dict, so `__set__` converts None.
    _default: Any = None

    def __set__(self, instance: object, value: Mapping[str, str] | None) -> None:
        if value is not None and not isinstance(value, Mapping):
            raise TypeError(f"{self._full_name} cannot be {value!r}: expected a dict, got {type(value).__name__}")
        entries = FrozenDict(value or {})
        for key, text in entries.items():
            if not (isinstance(key, str) and isinstance(text, str)):
                raise TypeError(f"{self._full_name} cannot contain {key!r}: {text!r}: keys and values must be str")
        instance.__dict__[self._name] = entries
