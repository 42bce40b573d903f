"""The generated gRPC stubs, on a channel that adds leader discovery, retries and deadlines.

They expose the raw API: `counterfoil.v1` messages with amounts in smallest units. Use them for calls that the client has no
method for.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from google.protobuf import descriptor_pool

from .notations import option
from .services import Services


class Method:
    """A method of the API. Call a unary method with a protobuf request."""

    def __init__(self, path: str, write: Callable[[Any], bytes], read: Callable[[bytes], Any], send: Any) -> None:
        self.path, self.write, self.read = path, write, read
        # None for a streaming method.
        self._send = send
        descriptor = descriptor_pool.Default().FindMethodByName(path.strip("/").replace("/", "."))
        # The descriptor of the request message.
        self.request: Any = descriptor.input_type
        self.writes: bool = option(descriptor, "effect") == "WRITES"

    def __call__(self, request: Any) -> Any:
        if self._send is None:
            raise NotImplementedError(
                f"{self.path} is a streaming call: use the client's methods, or a stub on a plain gRPC channel"
            )
        return self._send(self, request)

    def start(self, channel: Any, request: Any, metadata: Any, timeout: float | None = None) -> Any:
        """Starts one attempt of a unary or server-streaming call on a gRPC channel."""
        bind = channel.unary_stream if self._send is None else channel.unary_unary
        return bind(self.path, self.write, self.read)(request, timeout=timeout, metadata=metadata)


class RetryingChannel:
    """Replaces a gRPC channel for the generated stubs. Each unary call is delegated to `send(method, request)`."""

    def __init__(self, send: Callable[[Method, Any], Any]) -> None:
        self._send = send

    def unary_unary(self, path: str, request_serializer: Any, response_deserializer: Any, **_: Any) -> Method:
        return Method(path, request_serializer, response_deserializer, self._send)

    def _stream(self, path: str, request_serializer: Any, response_deserializer: Any, **_: Any) -> Method:
        return Method(path, request_serializer, response_deserializer, None)

    unary_stream = stream_unary = stream_stream = _stream


class Stubs(Services):
    """One stub for each service."""

    def __init__(self, send: Callable[[Method, Any], Any]) -> None:
        super().__init__(RetryingChannel(send))
