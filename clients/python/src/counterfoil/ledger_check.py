"""Refuses to write while the endpoints serve different ledgers, because their order would decide which one gets a command.

Before its first write, a client sends a health check to every endpoint; each response has the node's ledger id. If the ids
agree, the client pins that id, so a node that did not respond refuses its requests unless it has the same ledger.
"""

from __future__ import annotations

import asyncio
import time

import grpc

from .errors import Refusal, RequestRefused
from .failover import overdue_after
from .ledger import Ledger, ledger_id_in
from .nodes import Node, Nodes
from .stubs import Method

# The wait for a distant endpoint after the first response, until a majority has responded.
_MAJORITY_WAIT = 1.0


class LedgerCheck:
    """Whether the endpoints have agreed on a ledger."""

    def __init__(self, nodes: Nodes, ledger: Ledger, timeout: float) -> None:
        self._nodes = nodes
        self._ledger = ledger
        self._timeout = timeout
        self._is_settled = len(nodes.configured()) < 2
        self._lock = asyncio.Lock()

    async def check(self, method: Method) -> None:
        """Raises `RequestRefused` if `method` writes and the ledgers differ. Once they have agreed, it sends no request."""
        if self._is_settled or not method.writes:
            return
        async with self._lock:
            if not self._is_settled:
                self._compare(await self._survey())

    def _compare(self, ids: dict[str, str]) -> None:
        endpoints = {ledger_id: endpoint for endpoint, ledger_id in ids.items() if ledger_id}
        if len(endpoints) > 1:
            found = ", but ".join(f"{endpoint} serves ledger {ledger_id}" for ledger_id, endpoint in endpoints.items())
            message = f"the command was not sent, because the endpoints serve different ledgers: {found}"
            raise RequestRefused(
                Refusal(grpc.StatusCode.FAILED_PRECONDITION, f"{message}. Remove the wrong endpoint", "MIXED_LEDGERS")
            )
        self._ledger.id = self._ledger.id or next(iter(endpoints), "")
        # Without any response, the write itself reports the cause, and its retry compares again.
        self._is_settled = bool(ids)

    async def _survey(self) -> dict[str, str]:
        """Returns the ledger ids of the nodes that respond about as fast as a majority, by endpoint."""
        started = time.monotonic()
        deadline = started + self._timeout
        probes = {asyncio.ensure_future(self._probe(node)): node for node in self._nodes.configured()}
        ids: dict[str, str] = {}
        try:
            while probes and (left := deadline - time.monotonic()) > 0:
                done, _ = await asyncio.wait(probes, timeout=left, return_when=asyncio.FIRST_COMPLETED)
                for probe in done:
                    endpoint = probes.pop(probe).endpoint
                    if (ledger_id := probe.result()) is not None:
                        ids[endpoint] = ledger_id
                        now = time.monotonic()
                        least = 0.0 if 2 * len(ids) > len(self._nodes.configured()) else _MAJORITY_WAIT
                        deadline = min(deadline, now + max(least, overdue_after(now - started)))
        finally:
            for probe in probes:
                probe.cancel()
        return ids

    async def _probe(self, node: Node) -> str | None:
        """Returns a node's ledger id, which may be empty, or None if the node is down or not in the pinned cluster."""
        call = node.channel.unary_unary("/grpc.health.v1.Health/Check")(b"", metadata=self._ledger.cluster)
        try:
            await call
        except grpc.RpcError as error:
            if Refusal.of_call(error).is_retryable:
                return None
        return ledger_id_in(await call.initial_metadata())
