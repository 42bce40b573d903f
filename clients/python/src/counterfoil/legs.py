"""The assets of a transaction's legs, which determine the scales of its per-leg amounts.

A capture may be sent before the result of its hold arrives, so the cache has three kinds of fact:

- `legs`: the assets that the ledger has confirmed.
- `proposed_legs`: the assets of a transaction that this client has encoded. They never scale an amount, because the key may
  already belong to a transaction with other assets.
- `assumed_legs`: the proposed assets, after the ledger has reported that it has no transaction with the key.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .facts import Facts, Find, MissingFact

# The field that identifies the transaction, for each command that changes or reverses one.
_TARGETS = {
    "post_transaction": "transaction_id",
    "void_transaction": "transaction_id",
    "increase_transaction": "transaction_id",
    "reverse_transaction": "original_id",
}


def leg_assets(path: tuple[str, ...], find: Find, facts: Facts) -> Sequence[int]:
    """Resolves an `amount_of` path to the asset of each leg. The asset of a hidden leg is 0 or absent."""
    transaction = find(path[0])
    if not transaction:
        raise ValueError(f"{path[0]} is missing; it is required to determine the scale of an amount")
    if not isinstance(transaction, bytes):
        return _assets(transaction)
    assets: Sequence[int] = facts.peek("legs", transaction) or facts.peek("assumed_legs", transaction)
    if not assets:
        raise MissingFact("legs", transaction)
    return assets


def propose(command: Any, facts: Facts) -> None:
    """Caches the assets of a transaction that is about to be sent."""
    facts.replace("proposed_legs", command.id, _assets(command.transaction))
    facts.forget("assumed_legs", command.id)


def assume(transaction_id: bytes, facts: Facts) -> bool:
    """Falls back to the proposed assets of a transaction that the ledger did not find. Returns whether its assets are known."""
    # The transaction's result may have arrived during the lookup.
    assets = facts.peek("legs", transaction_id) or facts.peek("proposed_legs", transaction_id)
    if assets:
        facts.replace("assumed_legs", transaction_id, assets)
    return bool(assets)


def confirm(command: Any, result: Any, facts: Facts) -> None:
    """Updates the cache with the result of a transaction."""
    if not result.rejection:
        for transaction_id in (command.id, result.id):
            facts.note("legs", transaction_id, _assets(command.transaction))
    facts.forget("proposed_legs", command.id)
    facts.forget("assumed_legs", command.id)


def transaction_of(command: Any) -> bytes:
    """Returns the id or key of the transaction whose legs a command's `leg_amounts` describe."""
    body = command.WhichOneof("body")
    return bytes(getattr(getattr(command, body), _TARGETS[body]) if body in _TARGETS else command.id)


def _assets(transaction: Any) -> tuple[int, ...]:
    return tuple([leg.asset_id for leg in transaction.legs])
