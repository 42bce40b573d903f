"""A zero differs from an omitted field."""

from __future__ import annotations

import dataclasses
import pickle
from typing import Any

import pytest

from counterfoil import Command
from counterfoil.codec import Codec
from counterfoil.facts import Facts
from counterfoil.messages import (
    AssetKind,
    Capacity,
    CreateAsset,
    DayCapacity,
    DefineItem,
    PostPending,
    PriceBands,
    RateLimits,
    SetAccountAsset,
    SetCalendar,
    SetPriceBands,
    SetRateLimits,
    SetStockPolicy,
    SetTradingLimits,
    SetWorkCentre,
    StockPolicy,
    TradingLimits,
)
from counterfoil.v1 import commands_pb2


def encode(body: Any) -> Any:
    facts = Facts()
    facts.learn("scale", 1, 2)
    command = Codec(facts).encode_command(Command(body))
    return getattr(command, command.WhichOneof("body"))


def cleared(body: Any) -> list[str]:
    return [field.name for field, _ in encode(body).clear.ListFields()]


def test_only_an_omitted_amount_is_the_full_amount() -> None:
    assert encode(PostPending(transfer_key="a")).full_amount
    with pytest.raises(ValueError, match="omit it for the full amount"):
        encode(PostPending(transfer_key="a", amount=0))


def test_only_a_given_zero_clears_a_setting() -> None:
    cap = SetAccountAsset(account_id=7, asset_id=1, balance_max=1000)
    assert cleared(cap) == cleared(dataclasses.replace(pickle.loads(pickle.dumps(cap)))) == []
    reset = dataclasses.replace(cap, allowed=False, credit_limit=0)
    assert cleared(reset) == ["allowed", "credit_limit"]
    bands = PriceBands(static_band=5)
    assert cleared(SetPriceBands(market_id=1, bands=pickle.loads(pickle.dumps(bands)))) == []
    assert cleared(SetPriceBands(market_id=1, bands=PriceBands(static_band=0, auction_seconds=0))) == [
        "static_band",
        "auction_seconds",
    ]
    with pytest.raises(ValueError, match="omit it to keep the value"):
        encode(SetTradingLimits(account_id=7, asset_id=1, limits=TradingLimits(order_max=0)))


def test_every_kind_of_setting_distinguishes_zero_from_an_omission() -> None:
    assert cleared(DefineItem(asset_id=1, currency_asset_id=1)) == []
    assert cleared(DefineItem(asset_id=1, currency_asset_id=1, lead_days=0, phantom=False)) == ["lead_days", "phantom"]
    assert cleared(SetCalendar(plant_id=1, weekdays=31)) == []
    assert cleared(SetCalendar(plant_id=1, weekdays=31, holidays=())) == ["holidays"]
    assert cleared(SetStockPolicy(plant_id=1, item_id=1, policy=StockPolicy(maximum=5))) == []
    assert cleared(SetStockPolicy(plant_id=1, item_id=1, policy=StockPolicy(from_location_id=0))) == ["from_location_id"]
    assert cleared(SetWorkCentre(plant_id=1, capacity=Capacity(days=[DayCapacity(on_day=1)]))) == []
    assert cleared(SetWorkCentre(plant_id=1, capacity=Capacity(seconds_per_day=0))) == ["seconds_per_day"]
    # An optional field sends its zero.
    assert cleared(SetRateLimits(principal="ann", limits=RateLimits(reads_per_second=0))) == []


def test_a_currency_requires_a_scale() -> None:
    franc = CreateAsset(code="CHF", kind=AssetKind.CURRENCY)
    for body in (franc, pickle.loads(pickle.dumps(franc)), dataclasses.replace(franc, code="EUR")):
        with pytest.raises(ValueError, match=r"CreateAsset\.scale is required for a currency"):
            encode(body)
    assert encode(dataclasses.replace(franc, scale=2)).scale == 2
    yen = encode(dataclasses.replace(franc, code="JPY", scale=0))
    assert encode(Codec(Facts()).decode(yen)) == yen
    assert encode(CreateAsset(code="AAPL", kind=AssetKind.SECURITY)).scale == 0


def test_a_decoded_setting_has_its_plain_type() -> None:
    assert Codec(Facts()).decode(commands_pb2.SetAccountAsset()).allowed is False
