"""Pins a client to one ledger.

Separately created clusters can have the same name, and a client may be given endpoints of several by mistake. The first
response carries the ledger id. Every later request includes that id, and nodes of another ledger return an error.
"""

from __future__ import annotations

from typing import Any

_METADATA = "counterfoil-ledger-id"


class Ledger:
    """The ledger id, which is empty until a node has reported it."""

    def __init__(self) -> None:
        self.id = ""

    def metadata(self) -> tuple[tuple[str, str], ...]:
        """Returns the request metadata that identifies the ledger."""
        return ((_METADATA, self.id),) if self.id else ()

    async def read_id(self, call: Any) -> None:
        """Reads the ledger id from a response's metadata, unless the id is already known."""
        if not self.id:
            for key, value in await call.initial_metadata():
                if key == _METADATA and not self.id:
                    self.id = value
