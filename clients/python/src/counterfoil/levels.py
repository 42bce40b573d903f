"""Refuses requests that the cluster would misread, because an older node ignores the fields that it does not know.

A command may use what the cluster's feature level has. The rest of a request may use what the receiving node knows, which
differs between the nodes during a rolling upgrade. An older node also ignores a declared API level, so the cluster's feature
level must have reached it.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cache
from typing import Any

import grpc

from .errors import Refusal, RequestRefused
from .ledger import Ledger
from .nodes import Node
from .notations import is_repeated, option
from .stubs import Method, Stubs
from .v1 import cluster_pb2, commands_pb2, queries_pb2

_FIRST_LEVEL = 1
_UPGRADE = "upgrade every node, and run `ctl cluster upgrade`"
# These calls inspect and upgrade a cluster of any level. `GetCaller` must also serve a caller that may not read the level.
_ANY_API_LEVEL = (
    "/counterfoil.v1.ClusterService/",
    "/counterfoil.v1.BackupService/",
    "/counterfoil.v1.AccessService/GetCaller",
)


@dataclass(frozen=True)
class UnsupportedField:
    """A field of a request that requires a higher level."""

    path: str
    required_level: int
    is_in_command: bool


class Levels:
    """The cached feature levels. They are fetched only for a request that requires more, so an upgrade is noticed."""

    def __init__(self, stubs: Stubs, ledger: Ledger) -> None:
        self._stubs = stubs
        self._ledger = ledger
        self._cluster_level = _FIRST_LEVEL

    def allows(self, node: Node, request: Any) -> bool:
        """Returns whether the cached levels are high enough for a protobuf request or command."""
        return self._find(request, node.level) is None

    async def check(self, node: Node, request: Any, timeout: float) -> None:
        """Raises `RequestRefused` if a protobuf request must not be sent to `node`, or `grpc.RpcError` if the node fails."""
        if self.allows(node, request):
            return
        await self.fetch_status(node, timeout)
        field = self._find(request, node.level)
        if field is not None and field.required_level <= node.level:
            await self._fetch_current_status(node, timeout)
            field = self._find(request, node.level)
        if field is not None:
            raise RequestRefused(self._refusal(field, node))

    async def check_api_level(self, node: Node, method: Method, timeout: float) -> None:
        """Raises `RequestRefused` if the declared API level is above the cluster's, or `grpc.RpcError` if the node fails."""
        level = self._ledger.api_level
        if level is None or level <= self._cluster_level or method.path.startswith(_ANY_API_LEVEL):
            return
        await self.fetch_status(node, timeout)
        if self._cluster_level < level <= node.level:
            await self._fetch_current_status(node, timeout)
        if self._cluster_level < level:
            message = f"API level {level} is declared, but the cluster is at feature level {self._cluster_level}: {_UPGRADE}"
            raise RequestRefused(Refusal(grpc.StatusCode.FAILED_PRECONDITION, message, "LEVEL_TOO_LOW"))

    async def _fetch_current_status(self, node: Node, timeout: float) -> None:
        """The status is a stale read. After a linearizable read, it includes every completed upgrade.

        These requests declare no API level, which a node that lags would refuse.
        """
        await self._require_leader(node, timeout)
        read = queries_pb2.ListAssetsRequest(page=queries_pb2.Page(size=1))
        await self._stubs.query.ListAssets.start(node.channel, read, self._ledger.identity(), timeout)
        await self.fetch_status(node, timeout)

    async def _require_leader(self, node: Node, timeout: float) -> None:
        """Raises a retryable error until a leader refuses an empty batch. Before that, a new cluster has no level."""
        try:
            await self._stubs.command.Submit.start(node.channel, commands_pb2.SubmitRequest(), self._ledger.identity(), timeout)
        except grpc.RpcError as error:
            if Refusal.of_call(error).status is not grpc.StatusCode.INVALID_ARGUMENT:
                raise

    async def fetch_status(self, node: Node, timeout: float) -> Any:
        """Returns a node's status, and caches its levels. A node of the first level reports them as 0."""
        call = self._stubs.cluster.GetStatus.start(
            node.channel, cluster_pb2.GetStatusRequest(), self._ledger.metadata(), timeout
        )
        status = await call
        await self._ledger.read_metadata(call)
        self._cluster_level = max(self._cluster_level, status.feature_level)
        node.level = max(_FIRST_LEVEL, status.feature_level_known)
        return status

    def _find(self, message: Any, level: int, is_in_command: bool = False) -> UnsupportedField | None:
        """Returns the first field of `message` that is set and requires more than `level`."""
        if isinstance(message, commands_pb2.Command):
            level = self._cluster_level
            is_in_command = True
        rules = _rules_above(message.DESCRIPTOR, level)
        for field, value in message.ListFields() if rules else ():
            rule = rules.get(field.number)
            if rule is None:
                continue
            if rule.level > level:
                return UnsupportedField(field.name, rule.level, is_in_command)
            for index, item in enumerate(value if rule.is_list else (value,)):
                if field.enum_type is None:
                    if inner := self._find(item, level, is_in_command):
                        return replace(inner, path=f"{rule.path(index)}.{inner.path}")
                elif rule.value_levels.get(item, 0) > level:
                    return UnsupportedField(rule.path(index), rule.value_levels[item], is_in_command)
        return None

    def _refusal(self, field: UnsupportedField, node: Node) -> Refusal:
        if field.is_in_command:
            cause = f"the cluster is at level {self._cluster_level}: {_UPGRADE}"
        else:
            cause = f"{node.endpoint} supports only level {node.level}: upgrade that node"
        message = f"{field.path} requires feature level {field.required_level}, but {cause}"
        return Refusal(grpc.StatusCode.FAILED_PRECONDITION, message, "LEVEL_TOO_LOW", field.path)


class _FieldRule:
    """The levels that introduced a field and its enum values. 0 means that they are as old as their parent."""

    def __init__(self, field: Any) -> None:
        self.name: str = field.name
        self.is_list = is_repeated(field)
        self.level: int = max(option(field, "since"), option(field.message_type, "message_since") if field.message_type else 0)
        values = field.enum_type.values if field.enum_type else ()
        self.value_levels: dict[int, int] = {value.number: option(value, "value_since") for value in values}

    def path(self, index: int) -> str:
        return f"{self.name}[{index}]" if self.is_list else self.name


@cache
def _rules_above(descriptor: Any, level: int) -> dict[int, _FieldRule]:
    """Returns, by number, the fields whose values can require more than `level`."""
    rules = {}
    for field in descriptor.fields:
        rule = _FieldRule(field)
        if field.message_type or max([rule.level, *rule.value_levels.values()]) > level:
            rules[field.number] = rule
    return rules
