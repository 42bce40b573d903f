"""The core of both clients: connections, cached facts and calls with failover. It runs on one event loop."""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from types import SimpleNamespace
from typing import Any, TypeVar

from .codec import Codec, Scope, body_field
from .commands import Command
from .errors import CommandRejected, CounterfoilError, NoAnswer, ProtocolBroken, RequestRefused, ResultsUndecodable
from .facts import Facts, MissingFact
from .failover import FailoverDetector
from .ledger import Ledger
from .ledger_check import LedgerCheck
from .lookup import look_up, look_up_accounts
from .messages import CommandResult
from .nodes import Node, Nodes
from .notations import is_repeated
from .options import Options
from .references import account_names
from .retry import call_with_retries
from .stubs import Method, Stubs
from .v1 import commands_pb2, events_pb2, queries_pb2

T = TypeVar("T")


@contextmanager
def _attaching(commands: Sequence[Command]) -> Iterator[None]:
    """Adds the commands to an error, so that the caller can retry them with the same ids."""
    try:
        yield
    except (NoAnswer, RequestRefused) as error:
        error.commands = commands
        raise


@contextmanager
def _decoding_results(commands: Sequence[Command], results: Sequence[Any]) -> Iterator[None]:
    """Turns a failure to decode `results` into `ResultsUndecodable`."""
    try:
        yield
    except (CounterfoilError, ValueError) as error:
        # The lookup's own error would suggest that the commands were not executed.
        message = f"the ledger processed the commands, but decoding their results failed: {error}"
        raise ResultsUndecodable(message, commands, list(results)) from error


class Core:
    """Makes calls, and converts between decimal amounts and the wire format."""

    def __init__(self, nodes: Nodes, options: Options, ledger: Ledger) -> None:
        self.nodes, self.options = nodes, options
        self.ledger, self.facts = ledger, Facts()
        self.detector = FailoverDetector(nodes, self.ledger)
        # The check leaves half of the deadline for the write.
        self.ledger_check = LedgerCheck(nodes, ledger, min(options.attempt, options.deadline / 2))
        self.codec = Codec(self.facts)
        self.stubs = Stubs(self.call)

    async def call(self, method: Method, request: Any) -> Any:
        """Sends a protobuf request, with retries and failover, and returns the response."""

        async def one(node: Node, timeout: float) -> Any:
            await self.ledger_check.check(method)
            return await self.call_node(node, method, request, timeout)

        return await call_with_retries(self.nodes, self.detector, self.options, one)

    async def call_node(self, node: Node, method: Method, request: Any, timeout: float) -> Any:
        """Sends a protobuf request to one node, once. Raises `grpc.RpcError` if the call fails."""
        call = method.start(node.channel, request, self.ledger.metadata(), timeout)
        response = await call
        await self.ledger.read_metadata(call)
        return response

    async def with_facts(self, work: Callable[[], T]) -> T:
        """Runs `work`, fetching each fact that it is missing and retrying until it succeeds."""
        while True:
            try:
                return work()
            except MissingFact as missing:
                unknown = missing
            await look_up(unknown, self.stubs, self.facts, self._event_at)

    async def _convert_each(self, convert: Callable[..., T], *arguments: Sequence[Any]) -> list[T]:
        """Like `map`, with `with_facts` for each item. A missing fact does not repeat the conversion of earlier items."""
        converted = []
        for item in zip(*arguments, strict=True):
            try:
                converted.append(convert(*item))
                continue
            except MissingFact:
                pass
            converted.append(await self.with_facts(partial(convert, *item)))
        return converted

    async def encode_request(self, request: Any, descriptor: Any) -> Any:
        """Converts a message of this package, or an object with the same fields, to a protobuf message."""
        await look_up_accounts(account_names(request, descriptor), self.stubs, self.facts)
        return await self.with_facts(lambda: self.codec.encode(request, descriptor))

    async def decode(self, message: Any, scope: Scope | None = None) -> Any:
        """Converts a protobuf message to a message of this package."""
        return await self.with_facts(lambda: self.codec.decode(message, scope))

    async def _event_at(self, sequence: int) -> Any:
        async def one(node: Node, timeout: float) -> Any:
            request = events_pb2.WatchRequest(from_sequence=sequence)
            call = self.stubs.event.Watch.start(node.channel, request, self.ledger.metadata(), timeout)
            async for response in call:
                for record in response.records:
                    call.cancel()
                    return record.events[0]
            raise ProtocolBroken(f"the stream from sequence {sequence} ended without an event")

        return await call_with_retries(self.nodes, self.detector, self.options, one)

    async def query(self, method: Method, part: str, request: dict[str, Any]) -> Any:
        """Sends a request with the given fields. Returns the response's field `part`, or all of it if `part` is empty."""
        encoded = await self.encode_request(SimpleNamespace(**request), method.request)
        response = await self.call(method, encoded)
        if method.writes:
            await self._check_results(response, Scope(encoded))
        return await self._part(response, part, Scope(encoded))

    async def _check_results(self, response: Any, request: Scope) -> None:
        """Raises `CommandRejected` if the ledger rejected the command that an operation executed."""
        for _, result in response.ListFields():
            if isinstance(result, commands_pb2.CommandResult):
                with _decoding_results((), [result]):
                    decoded = await self.decode(result, request)
                if decoded.rejection:
                    raise CommandRejected(decoded)

    async def _part(self, response: Any, part: str, request: Scope) -> Any:
        if not part:
            return await self.decode(response, request)
        value = getattr(response, part)
        scope = Scope(response, request)
        field = response.DESCRIPTOR.fields_by_name[part]
        if field.message_type is None:
            return value
        if is_repeated(field):
            return await self._convert_each(lambda each: self.codec.decode(each, scope), value)
        return await self.decode(value, scope)

    async def _responses(
        self, method: Method, page_size: int, descending: bool, request: dict[str, Any]
    ) -> AsyncIterator[tuple[Any, Scope]]:
        """Yields each protobuf response of a paginated call, with the scope of its request."""
        encoded = await self.encode_request(SimpleNamespace(**request), method.request)
        if page_size or descending:
            encoded.page.CopyFrom(queries_pb2.Page(size=page_size, descending=descending))
        while True:
            response = await self.call(method, encoded)
            yield response, Scope(encoded)
            if not response.next_page_token:
                return
            encoded.page.token = response.next_page_token

    async def pages(
        self, method: Method, part: str, page_size: int, descending: bool, request: dict[str, Any]
    ) -> AsyncIterator[Sequence[Any]]:
        """Yields the pages of a list call."""
        async for response, scope in self._responses(method, page_size, descending, request):
            yield await self._part(response, part, scope)

    async def report(self, method: Method, part: str, page_size: int, request: dict[str, Any]) -> Any:
        """Returns the first response of a paginated call, with the items of all pages in its field `part`."""
        first, items = None, []
        async for response, scope in self._responses(method, page_size, False, request):
            items += await self._part(response, part, scope)
            if first is None:
                first = await self.decode(response, scope)
        assert first is not None
        return replace(first, next_page_token="", **{part: tuple(items)})

    async def encode(self, commands: Sequence[Command]) -> list[Any]:
        """Converts commands to protobuf messages."""
        with suppress(MissingFact):
            return [self.codec.encode_command(command) for command in commands]
        with _attaching(commands):
            names = (name for command in commands for name in account_names(command.body, body_field(command).message_type))
            await look_up_accounts(names, self.stubs, self.facts)
            return await self._convert_each(self.codec.encode_command, commands)

    async def submit(self, commands: Sequence[Command]) -> list[CommandResult]:
        """Executes commands, each exactly once."""
        encoded = await self.encode(commands)
        with _attaching(commands):
            response = await self.stubs.command.Submit(commands_pb2.SubmitRequest(commands=encoded))
        return await self.results(commands, encoded, response.results)

    async def preview(self, command: Command) -> CommandResult:
        """Returns the result that a command would have."""
        encoded = await self.encode([command])
        response = await self.stubs.command.Preview(commands_pb2.PreviewRequest(command=encoded[0]))
        (result,) = await self.results([command], encoded, [response.result])
        return result

    async def results(self, commands: Sequence[Command], encoded: Sequence[Any], results: Sequence[Any]) -> list[CommandResult]:
        """Decodes the results of `commands`, which were sent as `encoded`."""
        if len(encoded) != len(results):
            raise ProtocolBroken(f"received {len(results)} results for {len(encoded)} commands")
        with _decoding_results(commands, results):
            return await self._convert_each(self.codec.decode_result, encoded, results)

    async def close(self) -> None:
        await self.detector.close()
        await self.nodes.close()
