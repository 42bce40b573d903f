"""The client's exceptions, and the decoding of gRPC errors."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import grpc

from .error_details_pb2 import BadRequest, ErrorInfo, Status

if TYPE_CHECKING:
    from .commands import Command
    from .messages import CommandResult, Rejection, RejectionFigures, Right

_DETAILS = "grpc-status-details-bin"

# With these statuses, the request may succeed later or on another node. Every request is safe to retry.
_RETRYABLE = {
    grpc.StatusCode.UNAVAILABLE,
    grpc.StatusCode.DEADLINE_EXCEEDED,
    grpc.StatusCode.RESOURCE_EXHAUSTED,
    grpc.StatusCode.CANCELLED,
    grpc.StatusCode.ABORTED,
    grpc.StatusCode.UNKNOWN,
    grpc.StatusCode.INTERNAL,
}
_CODES: dict[int, grpc.StatusCode] = {code.value[0]: code for code in grpc.StatusCode}


@dataclass(frozen=True)
class Refusal:
    """An error that a node or the transport returned instead of a response."""

    status: grpc.StatusCode
    message: str
    # A machine-readable reason, such as OUT_OF_RANGE; empty if the node sent none.
    reason: str = ""
    # The invalid request field, such as commands[3].new_order.quantity; empty if the error is not about a field.
    field: str = ""
    # The leader's client endpoint, if the node reported it.
    leader: str = ""

    @property
    def is_retryable(self) -> bool:
        """Whether the same request may succeed later or on another node."""
        return self.status in _RETRYABLE or self.reason == "WRONG_CLUSTER"

    @property
    def is_archive_unavailable(self) -> bool:
        """Whether the request needs archived history that the node cannot read at the moment. The node itself is healthy."""
        return self.reason == "ARCHIVE_UNAVAILABLE"

    def __str__(self) -> str:
        where = f"{self.field}: " if self.field and self.field not in self.message else ""
        reason = f" [{self.reason}]" if self.reason else ""
        return f"{where}{self.message or self.status.name}{reason}"

    @classmethod
    def of_call(cls, error: grpc.RpcError) -> Refusal:
        """Decodes the status and error details of a failed call."""
        call: Any = error
        info, bad = ErrorInfo(), BadRequest()
        for key, value in call.trailing_metadata() or ():
            if key == _DETAILS:
                for detail in Status.FromString(value).details:
                    kind = detail.type_url.rsplit("/", 1)[-1]
                    if kind == "google.rpc.ErrorInfo":
                        info.ParseFromString(detail.value)
                    elif kind == "google.rpc.BadRequest":
                        bad.ParseFromString(detail.value)
        field = bad.field_violations[0].field if bad.field_violations else ""
        return cls(call.code(), call.details() or "", info.reason, field, info.metadata.get("leader", ""))

    @classmethod
    def of_session(cls, error: Any) -> Refusal:
        """Decodes the error of one request in a session."""
        status = _CODES.get(error.status, grpc.StatusCode.UNKNOWN)
        return cls(status, error.message, error.reason, error.field, error.leader)


class CounterfoilError(Exception):
    """The base class of the client's exceptions."""

    def __reduce__(self) -> tuple[Any, ...]:
        # By default, unpickling passes the message to `__init__`, which most subclasses do not accept.
        return _restore, (type(self), self.args), vars(self)


def _restore(kind: type[CounterfoilError], args: tuple[Any, ...]) -> CounterfoilError:
    """Creates an exception without calling its `__init__`."""
    error = kind.__new__(kind)
    error.args = args
    return error


class RequestRefused(CounterfoilError):
    """The whole request failed with a non-retryable error.

    An invalid request executes none of its commands. But if the caller loses access during a retry or a session, an earlier
    attempt may have executed `commands`. They keep their ids, so they are safe to send again once access is restored.
    """

    def __init__(self, refusal: Refusal, commands: Sequence[Command] = ()) -> None:
        super().__init__(str(refusal))
        self.refusal, self.commands = refusal, commands
        self.status, self.reason, self.field = refusal.status, refusal.reason, refusal.field


def _format_permission(right: Right) -> str:
    """Formats a permission, such as "trader over account 7"."""
    over = {
        "account": right.account_id,
        "market": right.market_id,
        "plant": right.plant_id,
        "name prefix": right.prefix_id,
        "the resources of principal": right.same_as_principal_id,
    }
    scope = [f"{what} {number}" for what, number in over.items() if number is not None]
    return f"{right.role.name.lower()} over {''.join(scope) or 'everything'}"


class CommandRejected(CounterfoilError):
    """The ledger rejected the command, for example because funds are insufficient or the market is closed."""

    def __init__(self, result: CommandResult) -> None:
        missing = f": requires the role {_format_permission(result.right_missing)}" if result.right_missing else ""
        leg = f" in leg {result.rejected_leg}" if result.rejected_leg else ""
        super().__init__(result.rejection.name + leg + missing)
        self.result = result

    @property
    def rejection(self) -> Rejection:
        """The reason, such as `Rejection.INSUFFICIENT_AVAILABLE`."""
        return self.result.rejection

    @property
    def figures(self) -> RejectionFigures | None:
        """The values that the ledger compared, such as `required` and `available`; None if it recorded none."""
        return self.result.figures


class NoAnswer(CounterfoilError):
    """No node responded before the deadline. The commands may or may not have been executed.

    Retry `commands`: they keep their ids, so each takes effect exactly once and returns its result.
    """

    def __init__(self, message: str, commands: Sequence[Command] = ()) -> None:
        super().__init__(message)
        self.commands = commands

    @classmethod
    def within(cls, seconds: float, last: str) -> NoAnswer:
        """Creates the error for a timeout after `seconds`. `last` describes the last failed attempt."""
        return cls(f"no response within {seconds:g} seconds; last error: {last}")


class ResultsUndecodable(NoAnswer):
    """The ledger processed the commands, but the client failed to look up the scale of an amount in their results.

    `results` holds the protobuf results, with amounts in smallest units. Retrying `commands` is safe.
    """

    def __init__(self, message: str, commands: Sequence[Command] = (), results: Sequence[Any] = ()) -> None:
        super().__init__(message, commands)
        self.results = results


class UsedAfterFork(CounterfoilError, RuntimeError):
    """The process was forked after its parent had used a client."""


class ProtocolBroken(CounterfoilError):
    """A node sent a response that violates the API."""
