"""Conversions for the ledger's dates (days since 1970-01-01) and timestamps (nanoseconds since the Unix epoch)."""

from __future__ import annotations

from datetime import date, datetime, timedelta, timezone

_FIRST_DAY = date(1970, 1, 1)
_FIRST_MOMENT = datetime(1970, 1, 1, tzinfo=timezone.utc)


def to_day(when: date) -> int:
    """Converts a date to days since 1970-01-01."""
    return (when - _FIRST_DAY).days


def from_day(day: int) -> date:
    """Converts days since 1970-01-01 to a date."""
    return _FIRST_DAY + timedelta(days=day)


def to_nanoseconds(when: datetime) -> int:
    """Converts a timezone-aware datetime, such as an order's expiry, to nanoseconds since the Unix epoch."""
    if when.utcoffset() is None:
        raise ValueError(f"{when} has no time zone")
    # A pandas Timestamp is a datetime with nanoseconds.
    return (when - _FIRST_MOMENT) // timedelta(microseconds=1) * 1000 + getattr(when, "nanosecond", 0)


def from_nanoseconds(nanoseconds: int) -> datetime:
    """Converts nanoseconds since the Unix epoch to a UTC datetime, truncated to microseconds."""
    return _FIRST_MOMENT + timedelta(microseconds=int(nanoseconds) // 1000)
