"""For `scaling`: the API as proto/ defines it, and a node whose requests are checked and timed."""

import itertools
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from harness import ROOT, BenchCluster

# The fields of a command or request. The additional key `caller` names a principal other than the administrator.
Fields = dict[str, Any]
# A command's kind and fields.
Command = tuple[str, Fields]
# The fields to send, or a function that prepares the node and returns them. The preparation is not measured.
Case = Fields | Callable[["Node"], Fields]

ADMIN = "admin"
CLERK = "clerk"
BATCH = 2_000
# A list is read until it has this many entries or ends, so that empty pages count towards its cost.
LIST_ENTRIES = 20
TIMEOUT_SECONDS = 120
# The time for the work that follows a response.
SETTLE_SECONDS = 0.001
IDLE_CPU_SHARE = 0.05


class RequestError(Exception):
    """A request failed, was rejected or found nothing, so its cost means nothing."""


class Sample(NamedTuple):
    """The CPU time of a request, and the number of messages in its result."""

    seconds: float
    messages: int


class Schema:
    """The kinds of command with their field names, and the RPCs with their descriptors."""

    def __init__(self) -> None:
        sources = sorted(str(path.relative_to(ROOT / "proto")) for path in ROOT.glob("proto/counterfoil/v1/*.proto"))
        with tempfile.NamedTemporaryFile() as output:
            options = [f"--proto_path={ROOT}/proto", "--include_imports", f"--descriptor_set_out={output.name}"]
            subprocess.run([sys.executable, "-m", "grpc_tools.protoc", *options, *sources], check=True)
            files = descriptor_pb2.FileDescriptorSet.FromString(output.read()).file
        pool: Any = descriptor_pool.Default()
        for file in files:
            if file.name in sources:
                pool.Add(file)
        bodies = pool.FindMessageTypeByName("counterfoil.v1.Command").oneofs_by_name["body"].fields
        services = [service for source in sources for service in pool.FindFileByName(source).services_by_name.values()]
        methods = [method for service in services for method in service.methods]
        self.commands: dict[str, str] = {field.message_type.name: field.name for field in bodies}
        self.methods: dict[str, Any] = {method.name: method for method in methods}
        assert len(self.commands | self.methods) == len(bodies) + len(methods), "two kinds have the same name"
        self.pages_option = pool.FindExtensionByName("counterfoil.v1.pages")
        self.rejections = pool.FindEnumTypeByName("counterfoil.v1.Rejection").values_by_number


class Node:
    """A cluster of one node."""

    def __init__(self, cluster: BenchCluster, schema: Schema) -> None:
        self.cluster = cluster
        # The sequence of the latest result.
        self.sequence = 0
        # The ids and times that this node assigned to the subjects.
        self.subjects: dict[str, Any] = {}
        self._schema = schema
        self._ids = itertools.count(1)
        self._numbers = itertools.count(100_000_000)
        issue = [cluster.binary, "certs", "--dir", str(cluster.certificates), "client", CLERK]
        subprocess.run(issue, check=True, stdout=subprocess.DEVNULL)
        self._channels = {name: self._connect(name) for name in (ADMIN, CLERK)}

    def _connect(self, name: str) -> Any:
        certificate, key = self.cluster.credentials(name)
        files = (self.cluster.certificates / "node-ca.pem", key, certificate)
        credentials = grpc.ssl_channel_credentials(*(file.read_bytes() for file in files))
        options = [("grpc.enable_http_proxy", 0), ("grpc.max_receive_message_length", -1)]
        return grpc.secure_channel(self.cluster.endpoint(1), credentials, options)

    def new_id(self) -> bytes:
        """Returns an unused command id. It starts with the time in milliseconds, so that any principal may use it."""
        return (time.time_ns() // 1_000_000).to_bytes(6, "big") + next(self._ids).to_bytes(10, "big")

    def new_number(self) -> int:
        """Returns an unused id for an account, asset, market or plant."""
        return next(self._numbers)

    def new_name(self) -> str:
        return f"N{self.new_number()}"

    def envelope(self, command: Command) -> Fields:
        kind, fields = command
        return {"id": self.new_id(), self._schema.commands[kind]: fields}

    def call(self, name: str, caller: str = ADMIN, /, **fields: Any) -> Any:
        """Returns the response of an RPC, or the first response of a stream."""
        method = self._schema.methods[name]
        request = message_factory.GetMessageClass(method.input_type)(**fields).SerializeToString()
        path = f"/{method.containing_service.full_name}/{name}"
        try:
            if method.server_streaming:
                stream = self._channels[caller].unary_stream(path)(request, timeout=TIMEOUT_SECONDS)
                encoded = next(stream)
                stream.cancel()
            else:
                encoded = self._channels[caller].unary_unary(path)(request, timeout=TIMEOUT_SECONDS)
        except grpc.RpcError as error:
            raise RequestError(f"{name}: {error.details()}") from error
        return message_factory.GetMessageClass(method.output_type).FromString(encoded)

    def submit(self, commands: Iterable[Command]) -> list[Any]:
        """Applies commands that must succeed, and returns their results."""
        results = []
        remaining = iter(commands)
        while batch := list(itertools.islice(remaining, BATCH)):
            response = self.call("Submit", commands=[self.envelope(command) for command in batch])
            for command, result in zip(batch, response.results, strict=True):
                self._check(command, result)
                results.append(result)
            self.sequence = results[-1].position.sequence
        return results

    def run(self, *commands: Command) -> Any:
        """Like `submit`, but returns only the last result."""
        return self.submit(commands)[-1]

    def _check(self, request: object, result: Any) -> None:
        if result.rejection or result.duplicate:
            reason = "duplicate" if result.duplicate else self._schema.rejections[result.rejection].name
            raise RequestError(f"{reason}: {request}")

    def wait_until_idle(self) -> None:
        """Waits for checkpoints and index merges, which would count as the cost of a request."""

        def is_idle() -> bool:
            started, before = time.monotonic(), self.cluster.cpu_seconds()
            time.sleep(0.3)
            return self.cluster.cpu_seconds() - before < IDLE_CPU_SHARE * (time.monotonic() - started)

        self.cluster.wait_for("background work to end", is_idle)

    def measure(self, kind: str, fields: Fields) -> Sample:
        fields = dict(fields)
        caller = fields.pop("caller", ADMIN)
        name = kind
        if kind in self._schema.commands:
            name, fields = "Execute", {"command": self.envelope((kind, fields))}
        elif self._schema.methods[kind].containing_service.name == "OperationService":
            fields["id"] = self.new_id()
        time.sleep(SETTLE_SECONDS)
        before = self.cluster.cpu_seconds()
        result = self._read(name, caller, fields)
        time.sleep(SETTLE_SECONDS)
        seconds = self.cluster.cpu_seconds() - before
        messages = [message for part in result for message in messages_in(part)]
        for message in messages:
            if message.DESCRIPTOR.name == "CommandResult" and kind != "GetCommandResult":
                self._check(kind, message)
            elif message.DESCRIPTOR.name == "SessionError":
                raise RequestError(message.message)
        return Sample(seconds, len(messages))

    def _read(self, name: str, caller: str, fields: Fields) -> list[Any]:
        """Returns the first entries of a list, or else the response."""
        list_field = self._schema.methods[name].GetOptions().Extensions[self._schema.pages_option]
        if not list_field:
            return [self.call(name, caller, **fields)]
        entries: list[Any] = []
        page = dict(fields.pop("page", {}))
        while len(entries) < LIST_ENTRIES:
            response = self.call(name, caller, **fields, page=page | {"size": LIST_ENTRIES - len(entries)})
            entries += getattr(response, list_field)
            if not response.next_page_token:
                break
            page["token"] = response.next_page_token
        if not entries:
            raise RequestError("the list is empty")
        return entries


def messages_in(message: Any) -> Iterable[Any]:
    """Yields a message and all messages within it."""
    yield message
    for field, value in message.ListFields():
        if field.message_type:
            for inner in [value] if hasattr(value, "ListFields") else value:
                yield from messages_in(inner)
