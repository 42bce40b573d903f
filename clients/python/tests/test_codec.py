from __future__ import annotations

from decimal import Decimal
from types import SimpleNamespace

import pytest

from counterfoil import Command, messages
from counterfoil.codec import Codec, Scope
from counterfoil.facts import Facts, MissingFact
from counterfoil.messages import CommandResult, LotRule, NewOrder, OrderReference, PostPending, ReplaceOrder, Side, Transfer
from counterfoil.v1 import commands_pb2, events_pb2, production_pb2, types_pb2


@pytest.fixture
def codec() -> Codec:
    """Returns a codec that knows USD (asset 1, scale 2), a share (asset 2) and their market (1)."""
    facts = Facts()
    for kind, key, fact in [("scale", 1, 2), ("scale", 2, 0), ("base", 1, 2), ("quote", 1, 1), ("price_decimals", 1, 0)]:
        facts.learn(kind, key, fact)
    return Codec(facts)


def test_a_command_is_written_in_smallest_units(codec: Codec) -> None:
    order = NewOrder(account_id=7, market_id=1, side=Side.BUY, quantity=10, limit_price="187.23")
    command = Command(order)
    written = codec.encode_command(command)
    assert written.id == command.id
    assert written.new_order == commands_pb2.NewOrder(
        account_id=7, market_id=1, side=types_pb2.SIDE_BUY, quantity=10, limit_price=18723
    )
    reference = OrderReference(client_order_id=command.id)
    replaced = codec.encode_command(Command(ReplaceOrder(account_id=7, order=reference, quantity=5, limit_price="187.20")))
    assert replaced.replace_order.limit_price == 18720, "the scale comes from the original order's market"


def test_an_uncached_fact_raises_missing_fact(codec: Codec) -> None:
    with pytest.raises(MissingFact) as unknown:
        codec.encode_command(Command(Transfer(asset_id=9, amount=1)))
    assert (unknown.value.kind, unknown.value.key) == ("scale", 9)
    with pytest.raises(MissingFact) as unknown:
        codec.encode_command(Command(PostPending(transfer_id=b"t" * 16, amount=1)))
    assert (unknown.value.kind, unknown.value.key) == ("asset", b"t" * 16)


def test_an_amount_without_an_asset_raises(codec: Codec) -> None:
    with pytest.raises(ValueError, match="asset_id is missing"):
        codec.encode_command(Command(Transfer(amount=1)))


@pytest.mark.parametrize(
    ("wrong", "expected"),
    [
        (Transfer(asset_id=1, amount=-1), r"Transfer\.amount cannot be -1:"),
        (Transfer(asset_id=1, debit_account_id="7"), r"Transfer\.debit_account_id cannot be 7"),
        (NewOrder(market_id=1, side="buy"), r"NewOrder\.side cannot be buy"),  # type: ignore[arg-type]
        (ReplaceOrder(order=5), "expected OrderReference, got 5"),  # type: ignore[arg-type]
        (5, "5 is not a command"),
    ],
)
def test_encoding_errors_name_the_invalid_value(codec: Codec, wrong: messages.CommandBody, expected: str) -> None:
    with pytest.raises((TypeError, ValueError), match=expected):
        codec.encode_command(Command(wrong))


def test_facts_of_a_reused_id_are_discarded(codec: Codec) -> None:
    command = codec.encode_command(Command(Transfer(asset_id=1, amount=1), b"t" * 16))
    codec.decode_result(command, commands_pb2.CommandResult(rejection=types_pb2.REJECTION_ID_REUSED))
    with pytest.raises(MissingFact):
        codec.encode_command(Command(PostPending(transfer_id=b"t" * 16, amount=1)))


def test_explicit_zero_differs_from_unset(codec: Codec) -> None:
    fixed = SimpleNamespace(asset_id=1)
    assert codec.encode(LotRule(fixed=0), production_pb2.LotRule.DESCRIPTOR, Scope(fixed)).HasField("fixed")
    assert not codec.encode(LotRule(), production_pb2.LotRule.DESCRIPTOR, Scope(fixed)).HasField("fixed")


def test_results_are_decoded_in_whole_units(codec: Codec) -> None:
    command = codec.encode_command(Command(NewOrder(account_id=7, market_id=1, quantity=1)))
    order = commands_pb2.OrderResult(order_id=5, status=types_pb2.ORDER_STATUS_FILLED, filled=10, filled_notional=187230)
    balance = commands_pb2.BalanceLeft(account_id=7, asset_id=1, posted=-1)
    result = codec.decode_result(command, commands_pb2.CommandResult(order=order, balances=[balance]))
    assert isinstance(result, CommandResult)
    assert result.order is not None
    assert (result.order.filled, result.order.filled_notional) == (Decimal(10), Decimal("1872.30"))
    assert result.balances[0].posted == Decimal("-0.01")


def test_an_event_has_one_body_that_can_be_matched(codec: Codec) -> None:
    event = codec.decode(events_pb2.Event(sequence=3, trade=events_pb2.Trade(market_id=1, price=18723, quantity=2)))
    match event.body:
        case messages.Trade(price=price, quantity=quantity):
            assert (event.kind, price, quantity) == ("trade", Decimal("187.23"), Decimal(2))
        case _:
            pytest.fail("the body did not match Trade")


def test_unknown_enum_values_are_kept() -> None:
    assert messages.Rejection(9999).name == "UNKNOWN_9999"
    assert messages.Rejection(9999) == 9999
