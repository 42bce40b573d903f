from __future__ import annotations

import time
import uuid

import pytest

from counterfoil import ids


def test_ids_are_increasing_version_7_uuids() -> None:
    made = [ids.new_id() for _ in range(10_000)]
    assert made == sorted(set(made))
    first = uuid.UUID(bytes=made[0])
    assert (first.version, first.variant) == (7, uuid.RFC_4122)
    assert abs(int.from_bytes(made[0][:6], "big") - time.time_ns() // 1_000_000) < 10_000


def test_ids_increase_when_the_clock_is_set_back(monkeypatch: pytest.MonkeyPatch) -> None:
    before = ids.new_id()
    monkeypatch.setattr(time, "time_ns", lambda: 1)
    assert ids.new_id() > before
