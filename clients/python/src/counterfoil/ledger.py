"""The metadata of every request: the bearer token, the API level, and the ids that pin a client to one cluster and ledger.

Separately created clusters can have the same name, and a client may be given endpoints of several by mistake. The first
response carries the ledger id. Every later request includes that id, and nodes of another ledger return an error.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

_METADATA = "counterfoil-ledger-id"
_CLUSTER_METADATA = "counterfoil-cluster-id"
_API_LEVEL_METADATA = "counterfoil-api-level"
# Without this, a node of version 0.4.0 refuses the markets that have `price_decimals`.
_FINE_PRICES = ("counterfoil-fine-prices", "1")
_CLUSTER_ID = re.compile(r"[0-9A-Fa-f]{32}")
# The characters are those of RFC 6750, section 2.1. A node may ignore a token without the prefix, and authenticate the
# client by its certificate instead.
_TOKEN = re.compile(r"cf_[A-Za-z0-9._~+/-]+=*")
_JWT = re.compile(r"e[\w-]+\.[\w-]+\.[\w-]+", re.ASCII)


def _checked_jwt(token: str) -> str:
    if not (isinstance(token, str) and _JWT.fullmatch(token)):
        raise ValueError("invalid provider_token: expected a signed JSON Web Token, without white space")
    return token


def ledger_id_in(metadata: Any) -> str:
    """Returns the ledger id in a response's metadata, or an empty string."""
    return next((value for key, value in metadata or () if key == _METADATA), "")


class Ledger:
    """The ledger id, which is empty until a node has reported it, the cluster id, the token and the API level."""

    def __init__(
        self,
        token: str | None,
        cluster_id: str | None,
        api_level: int,
        provider_token: str | Callable[[], str] | None,
    ) -> None:
        if token is not None and not (isinstance(token, str) and _TOKEN.fullmatch(token)):
            raise ValueError("invalid token: it does not start with cf_, or contains an invalid character such as a line break")
        if cluster_id is not None and not (isinstance(cluster_id, str) and _CLUSTER_ID.fullmatch(cluster_id)):
            raise ValueError("invalid cluster_id: expected 32 hexadecimal digits, as `ctl cluster status` shows")
        self.id = ""
        self._current_token = provider_token if callable(provider_token) else None
        if provider_token is not None and not callable(provider_token):
            token = _checked_jwt(provider_token)
        authorization = () if token is None else (("authorization", f"Bearer {token}"),)
        self.cluster = () if cluster_id is None else ((_CLUSTER_METADATA, cluster_id),)
        self._fixed = (*authorization, *self.cluster, (_API_LEVEL_METADATA, str(api_level)), _FINE_PRICES)

    def metadata(self) -> tuple[tuple[str, str], ...]:
        """Returns the request metadata that identifies the caller and the ledger, and declares the API level."""
        metadata = (*self._fixed, (_METADATA, self.id)) if self.id else self._fixed
        if self._current_token is None:
            return metadata
        return (("authorization", f"Bearer {_checked_jwt(self._current_token())}"), *metadata)

    async def read_metadata(self, call: Any) -> None:
        """Reads the ledger id from a response's metadata, unless the id is already known."""
        metadata = await call.initial_metadata()
        self.id = self.id or ledger_id_in(metadata)
