"""Enums that tolerate values added in newer server versions."""

from __future__ import annotations

from enum import IntEnum
from typing import Any


class OpenEnum(IntEnum):
    """An enum that keeps unknown values, such as `UNKNOWN_99`, so that an old client can read a newer node's responses."""

    @classmethod
    def _missing_(cls, value: object) -> Any:
        if not isinstance(value, int):
            return None
        member = int.__new__(cls, value)
        member._name_ = f"UNKNOWN_{value}"
        member._value_ = value
        return member

    def __str__(self) -> str:
        return self.name
