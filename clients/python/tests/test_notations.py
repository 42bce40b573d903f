"""Names, codes, keys, dates, lifetimes, metadata and per-leg amounts, converted without a cluster."""

from __future__ import annotations

import copy
import dataclasses
import json
import pickle
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Any

import pytest

from counterfoil import Command, chain, legs, new_id
from counterfoil import messages as m
from counterfoil.codec import Codec
from counterfoil.facts import Facts, MissingFact
from counterfoil.v1 import accounting_pb2, commands_pb2, events_pb2, queries_pb2, types_pb2

USD, JPY, ANN = 1, 2, 7
VOID = m.VoidPending(transfer_key="hold")


@pytest.fixture
def codec() -> Codec:
    facts = Facts()
    for asset_id, code, scale in [(USD, "USD", 2), (JPY, "JPY", 0)]:
        facts.learn("scale", asset_id, scale)
        facts.learn("asset_id", code, asset_id)
    facts.note("account", "ann", ANN)
    return Codec(facts)


def transaction(*codes: str) -> m.Transaction:
    return m.Transaction(legs=[m.Leg(debit_account="a", credit_account="b", asset_id=code, amount=5) for code in codes])


def captured(codec: Codec, *amounts: int) -> list[int]:
    command = codec.encode_command(Command(m.PostTransaction(transaction_key="hold", amounts=amounts)))
    return list(command.post_transaction.amounts)


def test_names_and_codes_encode_like_numbers(codec: Codec) -> None:
    by_text = m.Transfer(debit_account_id="ann", credit_account_id=8, asset_id="USD", amount="1.25")
    by_number = dataclasses.replace(by_text, debit_account_id=ANN, asset_id=USD)
    assert codec.encode_command(Command(by_text, key="k")) == codec.encode_command(Command(by_number, key="k"))
    chosen = codec.encode(m.EventFilter(account_ids=["ann", 8], asset_ids=["JPY"]), events_pb2.EventFilter.DESCRIPTOR)
    assert (chosen.account_ids, chosen.asset_ids) == ([ANN, 8], [JPY])
    with pytest.raises(TypeError, match=r"OpenAccount\.account_id"):
        codec.encode_command(Command(m.OpenAccount(account_id="ann")))  # type: ignore[arg-type]


def test_a_generator_keeps_its_items_when_a_lookup_repeats_the_encoding(codec: Codec) -> None:
    legs: Any = (leg for leg in transaction("USD", "EUR").legs)
    command = Command(m.Transaction(legs=legs))
    with pytest.raises(MissingFact):
        codec.encode_command(command)
    codec.facts.learn("asset_id", "EUR", JPY)
    assert [leg.amount for leg in codec.encode_command(command).transaction.legs] == [500, 5]


@pytest.mark.parametrize("key", ["a1", "é" * 64, "sixteen bytes ok"])
def test_a_key_is_sent_as_given(codec: Codec, key: str) -> None:
    command = Command(m.VoidPending(transfer_key=key), key=key)
    encoded = codec.encode_command(command)
    assert (encoded.id, encoded.void_pending.transfer_id) == (key.encode(), key.encode())
    assert dataclasses.replace(command, linked=True).key == chain([VOID], keys=[key])[0].key == key
    assert Command(VOID).key == ""


@pytest.mark.parametrize("wrong", [None, "", "é" * 65, b"key", 7])
def test_an_invalid_key_does_not_become_a_new_id(wrong: Any) -> None:
    with pytest.raises((TypeError, ValueError), match=r"Command\.key"):
        Command.of(VOID, key=wrong)


def test_an_id_and_a_key_exclude_each_other(codec: Codec) -> None:
    with pytest.raises(ValueError, match="not both"):
        Command(VOID, new_id(), key="k")
    with pytest.raises(ValueError, match="already has an id"):
        Command.of(Command(VOID), key="k")
    with pytest.raises(ValueError, match="not both"):
        chain([VOID], ids=[new_id()], keys=["k"])
    with pytest.raises(ValueError, match="either transfer_id or transfer_key"):
        codec.encode_command(Command(dataclasses.replace(VOID, transfer_id=new_id())))


def test_each_amount_has_the_scale_of_its_leg(codec: Codec) -> None:
    hold = codec.encode_command(Command(transaction("USD", "JPY"), key="hold"))
    assert legs.assume(hold.id, codec.facts)
    assert captured(codec, 3, 3) == [300, 3]
    result = codec.decode_result(hold, commands_pb2.CommandResult(id=new_id(), leg_amounts=[500, 5]))
    assert result.leg_amounts == (Decimal(5), Decimal(5))
    with pytest.raises(ValueError, match="leg 3, which does not exist"):
        captured(codec, 1, 1, 1)
    for wrong in ("12", [0.5], None):
        with pytest.raises(TypeError, match=r"PostTransaction\.amounts"):
            m.PostTransaction(amounts=wrong)  # type: ignore[arg-type]


def test_only_an_accepted_transaction_fixes_the_scales_of_its_key(codec: Codec) -> None:
    rejected = codec.encode_command(Command(transaction("USD"), key="hold"))
    codec.decode_result(rejected, commands_pb2.CommandResult(rejection=types_pb2.REJECTION_ID_REUSED))
    assert not legs.assume(rejected.id, codec.facts)
    codec.encode_command(Command(transaction("USD"), key="hold"))
    assert legs.assume(rejected.id, codec.facts)
    accepted = codec.encode_command(Command(transaction("JPY"), key="hold"))
    with pytest.raises(MissingFact):
        captured(codec, 3)
    assert legs.assume(accepted.id, codec.facts)
    assert captured(codec, 3) == [3]
    codec.decode_result(accepted, commands_pb2.CommandResult(id=new_id()))
    codec.encode_command(Command(transaction("USD"), key="hold"))
    assert captured(codec, 3) == [3]


def test_dates_and_lifetimes_are_exact() -> None:
    assert m.ClosePeriod(through_date="2026-03-31").through_date == date(2026, 3, 31)
    with pytest.raises(TypeError, match="expected a date, got datetime"):
        m.ClosePeriod(through_date=datetime(2026, 3, 31))
    with pytest.raises(ValueError, match="YYYY-MM-DD"):
        m.ClosePeriod(through_date="31/03/2026")
    assert m.Transaction(expires_after_seconds=timedelta(days=2)).expires_after_seconds == 172_800
    for wrong in (timedelta(0), timedelta(seconds=-1), timedelta(milliseconds=1500)):
        with pytest.raises(ValueError, match="positive whole number of seconds"):
            m.Transaction(expires_after_seconds=wrong)


def test_metadata_is_a_dict_in_an_immutable_message(codec: Codec) -> None:
    account = codec.decode(queries_pb2.Account(metadata=[accounting_pb2.MetadataEntry(key="tier", value="gold")]))
    assert json.dumps(account.metadata) == '{"tier": "gold"}'
    assert {account, pickle.loads(pickle.dumps(account)), copy.deepcopy(account)} == {m.Account(metadata={"tier": "gold"})}
    assert dataclasses.asdict(m.Account())["metadata"] == {}
    with pytest.raises(TypeError, match="cannot be changed"):
        codec.decode(queries_pb2.Account()).metadata["tier"] = "gold"
    with pytest.raises(TypeError, match="must be str"):
        m.OpenAccount(metadata={"age": 7})  # type: ignore[dict-item]


def test_the_number_of_a_rejected_leg_is_not_a_rejection(codec: Codec) -> None:
    body = codec.decode(events_pb2.Event(leg_rejected=2)).body
    assert (type(body), body) == (int, 2)


def test_a_duration_may_be_zero() -> None:
    assert m.Operation(setup_seconds=timedelta(0)).setup_seconds == 0
    assert m.DayCapacity(working_seconds=timedelta(0)).working_seconds == 0
