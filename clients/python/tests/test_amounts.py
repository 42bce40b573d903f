from __future__ import annotations

from decimal import Context, Decimal, localcontext

import pytest

from counterfoil.amounts import exact, from_units, to_units
from counterfoil.messages import NewOrder, Transfer


def test_amounts_convert_to_and_from_smallest_units() -> None:
    assert to_units(Decimal("187.23"), 2) == 18723
    assert to_units(Decimal("187.230"), 2) == 18723
    assert to_units(Decimal("1e3"), 0) == 1000
    assert to_units(Decimal("-0.000000000001"), 12) == -1
    assert str(from_units(18700, 2)) == "187.00"


def test_the_callers_context_does_not_round() -> None:
    with localcontext(Context(prec=3)):
        assert from_units(9_223_372_036_854_775_807, 2) == Decimal("92233720368547758.07")
        assert to_units(Decimal("92233720368547758.07"), 2) == 9_223_372_036_854_775_807


@pytest.mark.parametrize(
    ("text", "expected"), [("1.005", "2 decimal places"), ("1e-9", "2 decimal places"), ("1e99999", "too large")]
)
def test_unrepresentable_amounts_raise(text: str, expected: str) -> None:
    with pytest.raises(ValueError, match=expected):
        to_units(Decimal(text), 2, "Transfer.amount")


def test_floats_raise_on_assignment() -> None:
    with pytest.raises(TypeError, match=r"Transfer\.amount cannot be the float 0\.1, .*: use Decimal\('0\.1'\)"):
        Transfer(amount=0.1)  # type: ignore[arg-type]
    with pytest.raises(TypeError, match=r"NewOrder\.limit_price"):
        NewOrder(limit_price=187.23)  # type: ignore[arg-type]


@pytest.mark.parametrize("bad", ["", "x", "nan", "inf", Decimal("nan")])
def test_non_numbers_raise(bad: str) -> None:
    with pytest.raises(ValueError, match="number"):
        exact(bad)


def test_amount_fields_convert_strings_and_integers_to_decimals() -> None:
    order = NewOrder(quantity=10, limit_price="187.23")
    assert (order.quantity, order.limit_price, order.worst_price) == (Decimal(10), Decimal("187.23"), None)
