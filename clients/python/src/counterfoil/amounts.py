"""Exact conversion between decimal amounts and integers in an asset's smallest unit. Floats are not accepted."""

from __future__ import annotations

from decimal import Context, Decimal, DivisionByZero, Inexact, InvalidOperation, Overflow
from typing import TypeAlias

# The types accepted as an amount. Strings are convenient for input from files and forms.
Amount: TypeAlias = Decimal | int | str

ZERO = Decimal(0)

# A number with more digits exceeds 64 bits at any scale.
_DIGITS_MAX = 20

# A private context, because the caller's context may have a low precision and would round silently.
_EXACT = Context(prec=60, traps=[Inexact, InvalidOperation, Overflow, DivisionByZero])


def exact(value: Amount, name: str = "the amount") -> Decimal:
    """Converts `value` to a finite decimal, or raises TypeError or ValueError with the reason."""
    if type(value) is Decimal:
        number = value
    elif isinstance(value, float):
        raise TypeError(f"{name} cannot be the float {value!r}, because floats are inexact: use Decimal({str(value)!r})")
    elif isinstance(value, bool) or not isinstance(value, (int, str, Decimal)):
        raise TypeError(f"{name} must be a Decimal, int or str, not {value!r}")
    else:
        try:
            number = Decimal(value)
        except InvalidOperation:
            raise ValueError(f"{name} must be a number, not {value!r}") from None
    if not number.is_finite():
        raise ValueError(f"{name} must be a finite number, not {value!r}")
    return number


def to_units(value: Decimal, scale: int, name: str = "the amount") -> int:
    """Converts an amount to the smallest unit of an asset with `scale` decimal places."""
    if value.adjusted() > _DIGITS_MAX:
        raise ValueError(f"{name} is {value}, which is too large for the ledger")
    try:
        return int(_EXACT.to_integral_exact(_EXACT.scaleb(value, scale)))
    except (Inexact, InvalidOperation, Overflow):
        places = "whole numbers" if scale == 0 else f"{scale} decimal places"
        raise ValueError(f"{name} is {value}, but its asset allows only {places}: round it first") from None


def from_units(units: int, scale: int) -> Decimal:
    """Converts smallest units to a decimal amount of an asset with `scale` decimal places."""
    return _EXACT.scaleb(Decimal(units), -scale) if units else ZERO
