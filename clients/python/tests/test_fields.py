"""The values that fields accept. Two distinct inputs never become one id or value."""

from __future__ import annotations

import copy
import dataclasses
import pickle
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from typing import Any
from uuid import UUID, uuid4

import pytest

from counterfoil import Client, Command, chain, messages
from counterfoil.codec import Codec
from counterfoil.facts import Facts
from counterfoil.fields import NonZero
from counterfoil.messages import EventFilter, MassCancel, NewOrder, Phase, PostPending, Transfer, VoidPending
from counterfoil.v1 import events_pb2, queries_pb2, types_pb2

ID = UUID("0193f1a0-0000-7000-8000-000000000001")
PAYMENT = Transfer(debit_account_id=1001, credit_account_id=1002, asset_id=1, amount="1.25")
SPECIAL_ZEROS = [
    (name, field)
    for name, kind in vars(messages).items()
    if dataclasses.is_dataclass(kind)
    for field, value in vars(kind).items()
    if isinstance(value, NonZero)
]


@pytest.fixture
def codec() -> Codec:
    facts = Facts()
    facts.learn("scale", 1, 2)
    return Codec(facts)


@pytest.mark.parametrize(("message", "field"), SPECIAL_ZEROS)
def test_only_the_integer_zero_selects_a_special_meaning(message: str, field: str) -> None:
    kind = getattr(messages, message)
    for zero in (Decimal("0.00"), Decimal(0), Decimal("-0"), "0", "0.00", "0e5", messages.Balance().available):
        with pytest.raises(ValueError, match=rf"{message}\.{field} is .*zero means"):
            kind(**{field: zero})
    for wrong in (False, 0.0, None):
        with pytest.raises(TypeError):
            kind(**{field: wrong})
    assert kind(**{field: 0}) == kind() == dataclasses.replace(kind(**{field: 0})) == copy.deepcopy(kind())
    assert dataclasses.replace(pickle.loads(pickle.dumps(kind()))) == kind()


def test_an_unset_amount_can_be_copied_from_a_response(codec: Codec) -> None:
    order = codec.decode(queries_pb2.Order())
    assert NewOrder(stop_price=order.stop_price, display_quantity=order.display_quantity) == NewOrder()
    with pytest.raises(ValueError, match="zero means"):
        PostPending(amount=codec.decode(types_pb2.Balance()).available)


@pytest.mark.parametrize("text", ["1,0", "1 0", "10 USD", "0x10"])
def test_an_amount_has_no_stray_characters(text: str) -> None:
    with pytest.raises(ValueError, match="must be a number"):
        Transfer(amount=text)


@pytest.mark.parametrize("wrong", [True, False, 1.0, 0.0, "1", "", b"", -1, 1 << 32, Decimal(0), []])
def test_a_numeric_id_is_an_integer_in_range(codec: Codec, wrong: Any) -> None:
    with pytest.raises((TypeError, ValueError), match=r"MassCancel\.market_id cannot be"):
        codec.encode_command(Command(MassCancel(account_id=1, market_id=wrong)))


@pytest.mark.parametrize("wrong", [[True], [1.0], "", b"\x01", 0])
def test_a_list_of_ids_contains_integers(codec: Codec, wrong: Any) -> None:
    with pytest.raises(TypeError, match=r"EventFilter\.account_ids cannot be"):
        codec.encode(EventFilter(account_ids=wrong), events_pb2.EventFilter.DESCRIPTOR)


@pytest.mark.parametrize("wrong", [True, "", Phase.HALTED])
def test_an_enum_field_accepts_only_its_enum(codec: Codec, wrong: Any) -> None:
    with pytest.raises(TypeError, match=r"MassCancel\.side cannot be"):
        codec.encode_command(Command(MassCancel(account_id=1, side=wrong)))


@pytest.mark.parametrize("wrong", [str(ID), "0123456789abcdef", ID.int, 16, True, 0])
def test_a_command_id_is_bytes_or_a_uuid(wrong: Any) -> None:
    assert Command(PAYMENT, ID) == Command(PAYMENT, ID.bytes)
    assert VoidPending(transfer_id=ID).transfer_id == ID.bytes
    for create in (lambda: Command(PAYMENT, wrong), lambda: VoidPending(transfer_id=wrong)):
        with pytest.raises(TypeError, match="bytes or a uuid"):
            create()


def test_a_missing_id_does_not_become_a_new_one() -> None:
    missing: Any = None
    with pytest.raises(TypeError, match=r"Command\.id"):
        chain([PAYMENT], ids=[missing])


def test_a_time_has_a_time_zone_and_is_after_the_epoch() -> None:
    noon = datetime(2026, 12, 1, 12, 0, 0, 1, tzinfo=timezone(timedelta(hours=1)))
    assert Transfer(expires_at=noon).expires_at == 1_796_122_800_000_001_000
    with pytest.raises(ValueError, match=r"Transfer\.expires_at: .* no time zone"):
        Transfer(expires_at=noon.replace(tzinfo=None))
    with pytest.raises(ValueError, match="must be after 1970"):
        Transfer(expires_at=datetime(1970, 1, 1, tzinfo=timezone.utc))
    with pytest.raises(TypeError, match="got float"):
        Transfer(expires_at=noon.timestamp())  # type: ignore[arg-type]


def test_a_chain_needs_one_distinct_id_per_command() -> None:
    with pytest.raises(ValueError, match="2 commands, but 1 ids"):
        chain([PAYMENT, PAYMENT], ids=[ID])
    with pytest.raises(ValueError, match="its own id"):
        chain([PAYMENT, PAYMENT], ids=[ID, ID.bytes])
    with pytest.raises(ValueError, match="not both"):
        chain([Command(PAYMENT)], ids=[ID])


def test_a_repeated_chain_pays_once(client: Client) -> None:
    ids = [uuid4(), uuid4()]
    commands = chain([PAYMENT, PAYMENT], ids=ids)
    assert [command.linked for command in commands] == [True, False]
    assert [(result.rejection, result.duplicate) for result in client.submit(commands)] == [(0, False)] * 2
    again = chain(Command(PAYMENT, command_id) for command_id in ids)
    assert [(result.rejection, result.duplicate) for result in client.submit(again)] == [(0, True)] * 2


def test_commands_and_queries_accept_uuids_and_datetimes(client: Client) -> None:
    hold, now = uuid4(), datetime.now(timezone.utc)
    pending = dataclasses.replace(PAYMENT, pending=True, expires_at=now + timedelta(hours=1), user_data=hold)
    client.execute(Command(pending, hold))
    client.execute(PostPending(transfer_id=hold))
    found = client.get_transfer(transfer_id=hold)
    assert (found.transfer, found.posted_amount) == (pending, PAYMENT.amount)
    listed = client.list_transfers(account_id=1001, user_data=hold, from_time=now - timedelta(hours=1))
    assert [entry.transfer_id for entry in listed] == [hold.bytes]
    assert not list(client.list_transfers(account_id=1001, user_data=hold, until_time=now - timedelta(hours=1)))
    with pytest.raises(ValueError, match="no time zone"):
        list(client.list_transfers(account_id=1001, from_time=datetime(2026, 1, 1)))
