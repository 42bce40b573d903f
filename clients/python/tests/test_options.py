"""The client can follow every asset path in the API's options, in every place where its message occurs."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from google.protobuf import descriptor_pool

from counterfoil.notations import asset_path, option
from counterfoil.stubs import Stubs

# The facts of options.proto: for each entity, the entity that each step leads to.
FACTS = {
    "MARKET": {"base": "ASSET", "quote": "ASSET", "paid": "ASSET"},
    "ORDER": {"market": "MARKET"},
    "TRADE": {"traded": "MARKET"},
    "COMMAND": {"asset": "ASSET", "legs": "ASSET"},
    "ASSET": {"currency": "ASSET"},
    "WORK_ORDER": {"made": "ASSET"},
    "PURCHASE": {"bought": "ASSET"},
    "SUPPLY_ORDER": {"planned": "ASSET"},
}
# The messages that stand for an entity.
ENTITIES = {"OrderReference": "ORDER", "TransactionDetails": "COMMAND"}
# The first steps that a message supplies without having such a field.
IMPLIED = {("CommandResult", "transaction_id"): "COMMAND", ("UpdateItem", "asset_id"): "ASSET"}
# Zero needs no scale.
ALWAYS_ZERO = "WorkOrderValue/StockChange.quantity"


def follow(here: Any, step: str) -> Any:
    """Returns the message or the entity that a step leads to, or None."""
    if here is None or isinstance(here, str):
        return FACTS.get(here or "", {}).get(step)
    if fact := follow(ENTITIES.get(here.name), step):
        return fact
    field = here.fields_by_name.get(step)
    if field is None:
        return IMPLIED.get((here.name, step))
    return field.message_type or option(field, "refers_to") or option(field, "creates") or None


def path_ends(message: Any, outer: tuple[Any, ...]) -> Iterator[tuple[str, Any]]:
    """Yields the location of each amount in a message, with the end of its path."""
    scopes = (*outer, message)
    for field in message.fields:
        if path := asset_path(message.name, field):
            here = next(filter(None, (follow(scope, path[0]) for scope in reversed(scopes))), None)
            for step in path[1:]:
                here = follow(here, step)
            yield f"{'/'.join(scope.name for scope in scopes)}.{field.name}", here
        elif field.message_type and field.message_type not in scopes:
            yield from path_ends(field.message_type, scopes)


def test_every_amount_has_a_path_to_its_asset() -> None:
    ends: dict[str, Any] = {}
    for stub in vars(Stubs(print)).values():
        for method in vars(stub).values():
            descriptor = descriptor_pool.Default().FindMethodByName(method.path[1:].replace("/", "."))
            ends.update(path_ends(descriptor.input_type, ()))
            ends.update(path_ends(descriptor.output_type, (descriptor.input_type,)))
    assert ends["SubmitRequest/Command/NewOrder.limit_price"] == "ASSET"
    assert [location for location, end in ends.items() if end != "ASSET" and not location.endswith(ALWAYS_ZERO)] == []
