"""A cache of the immutable facts that are needed to convert amounts, such as an asset's scale or a market's assets.

A fact is identified by a kind and a key: `("scale", 1)` is the scale of asset 1, and `("account", "fees")` is the number of
the account with that name. A cache miss raises `MissingFact`; the client then fetches the fact from the ledger and repeats the
conversion.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeAlias

from .messages import Side

Key: TypeAlias = int | str | bytes | tuple[int, bytes]

# Accounts, orders and transfers are numerous, and usually only recent ones are needed.
_RECENT_MAX = 100_000


class MissingFact(Exception):
    """A required fact is not in the cache."""

    def __init__(self, kind: str, key: Key, field: str = "") -> None:
        super().__init__(f"the {kind} of {key!r} is not cached")
        self.kind, self.key = kind, key
        # The field that holds the key, if the key is a name.
        self.field = field


class Facts:
    """The fact cache. The caller's thread and the event loop share it without a lock: each step is one dict operation."""

    def __init__(self) -> None:
        self._permanent: dict[tuple[str, Key], Any] = {}
        self._recent: dict[tuple[str, Key], Any] = {}

    def peek(self, kind: str, key: Key) -> Any:
        """Returns the fact, or None."""
        fact = self._permanent.get((kind, key))
        return self._recent.get((kind, key)) if fact is None else fact

    def get(self, kind: str, key: Key) -> Any:
        """Returns the fact, or raises `MissingFact`."""
        fact = self.peek(kind, key)
        if fact is None:
            raise MissingFact(kind, key)
        return fact

    def learn(self, kind: str, key: Key, fact: object) -> None:
        """Caches a fact about an asset or a market permanently."""
        self._permanent[kind, key] = fact

    def note(self, kind: str, key: Key, fact: object) -> None:
        """Caches a fact about an order, a transfer or a similar object until newer entries evict it.

        An existing entry is kept, because the ledger rejects a new order that reuses an id.
        """
        self._recent.setdefault((kind, key), fact)
        if len(self._recent) > _RECENT_MAX:
            # Evict the oldest 10% at once, so that eviction is rare. Copy the keys, because another thread may add
            # some.
            for old in list(self._recent)[: _RECENT_MAX // 10]:
                self._recent.pop(old, None)

    def replace(self, kind: str, key: Key, fact: object) -> None:
        """Like `note`, but replaces an existing entry."""
        self.forget(kind, key)
        self.note(kind, key, fact)

    def forget(self, kind: str, key: Key) -> None:
        """Removes a fact that was cached speculatively."""
        self._recent.pop((kind, key), None)


Find: TypeAlias = Callable[[str], Any]


def asset_of(path: tuple[str, ...], find: Find, facts: Facts) -> int:
    """Resolves an `amount_of` path to an asset id. `find` looks up a field in the enclosing messages."""
    here = find(path[0])
    if not here:
        raise ValueError(f"{path[0]} is missing; it is required to determine the scale of an amount")
    for step in path[1:]:
        if step == "paid":
            # A buy order reserves the quote asset, and a sell order reserves the base asset.
            step = "quote" if find("side") == Side.BUY else "base"
        if step == "market" and not isinstance(here, int):
            # An order is identified by its order id, or by its account and its client order id or key.
            here = here.order_id or (find("account_id"), here.client_order_id or here.client_order_key.encode())
        if isinstance(here, (int, bytes, tuple)):
            here = facts.get(step, here)
        elif hasattr(here, step):
            here = getattr(here, step)
        else:
            # In events with such a path, all postings have the same asset.
            here = getattr(here[0], step)
    return int(here)
