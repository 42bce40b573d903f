from __future__ import annotations

from datetime import date, datetime, timedelta, timezone

import pytest

from counterfoil import times


def test_dates_and_timestamps_round_trip() -> None:
    assert (times.to_day(date(1970, 1, 2)), times.from_day(-1)) == (1, date(1969, 12, 31))
    noon = datetime(2026, 12, 1, 12, 0, 0, 1, tzinfo=timezone(timedelta(hours=1)))
    assert times.to_nanoseconds(noon) == 1_796_122_800_000_001_000
    assert times.from_nanoseconds(times.to_nanoseconds(noon)) == noon


def test_a_naive_datetime_raises() -> None:
    with pytest.raises(ValueError, match="time zone"):
        times.to_nanoseconds(datetime(2026, 12, 1))
