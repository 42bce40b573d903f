"""Generates `calls.py`, with a blocking method and an asyncio method for each unary call, and `services.py`."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from schema import (
    NOTATIONS,
    SCALARS,
    WHOLE_NUMBER,
    Method,
    Proto,
    Schema,
    is_optional,
    is_repeated,
    option,
    snake_case,
    type_name,
)
from write_messages import WIDTH, docstring, in_words

# Response fields of later feature levels never change what a method returns, so that released programs keep working.
RETURN_TYPES_LEVEL = 3
PAGE_SIZE = 1000

HEAD = '''"""One method for each unary call of the API, with the request's fields as keyword arguments.

Written by `generate` from proto/; do not edit. If a response has only one field besides its position, the method
returns that field. List methods return iterators that fetch further pages automatically.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator, Sequence
from typing import Any

from . import messages as m
from .amounts import Amount
from .fields import OMITTED, Day, Id, Time
from .stubs import Stubs
'''

SERVICES = '''"""The API's services. Written by `generate` from proto/; do not edit."""

from typing import Any

from .v1 import (
{imports})


class Services:
    """One stub for each service."""

    def __init__(self, channel: Any) -> None:
{stubs}'''

ASYNC_CLASS = '''

class AsyncCalls:
    """The unary calls, for asyncio."""

    stubs: Stubs

    async def _ask(self, _method: Any, _part: str, **request: object) -> Any:
        raise NotImplementedError

    async def _report(self, _method: Any, _part: str, _page_size: int, **request: object) -> Any:
        raise NotImplementedError

    def _list(self, _method: Any, _part: str, _page_size: int, _descending: bool, **request: object) -> AsyncIterator[Any]:
        raise NotImplementedError
'''

SYNC_CLASS = '''

class Calls:
    """The unary calls, as blocking methods."""

    stubs: Stubs

    def _ask(self, _method: Any, _part: str, **request: object) -> Any:
        raise NotImplementedError

    def _report(self, _method: Any, _part: str, _page_size: int, **request: object) -> Any:
        raise NotImplementedError

    def _list(self, _method: Any, _part: str, _page_size: int, _descending: bool, **request: object) -> Iterator[Any]:
        raise NotImplementedError
'''


@dataclass(frozen=True)
class Wrapper:
    """A Python method for a call."""

    name: str
    summary: str
    # The client's method that makes the call, and the field of the response to pass to it.
    helper: str
    part: str
    returns: str
    # The declarations of the pagination parameters, by name.
    paging: dict[str, str]


class Writer:
    def __init__(self, schema: Schema) -> None:
        self.schema = schema
        self.methods = [
            method
            for method in schema.methods
            if not (method.method.server_streaming or method.method.client_streaming)
            # Commands are sent through the hand-written `execute`, `submit` and `session`.
            and "Command" not in schema.reachable([method.request])
        ]

    def part(self, method: Method) -> Proto | None:
        """Returns the field of the response that a method returns, or None if it returns the whole response."""
        items = self.items(method)
        if items and method.method.name.startswith("List"):
            # Every `list_` method is an iterator.
            return items
        fields = [
            field
            for field in self.schema.messages[method.response].field
            if type_name(field) != "Position"
            and field.name != "next_page_token"
            and option(field, "since") <= RETURN_TYPES_LEVEL
        ]
        if len(fields) != 1:
            return None
        # The codec converts amounts and enums only as part of a message.
        return None if fields[0].type == Proto.TYPE_ENUM or NOTATIONS.asset_path(method.response, fields[0]) else fields[0]

    def items(self, method: Method) -> Proto | None:
        """Returns the field that a method returns in pages, if it has one."""
        name = option(method.method, "pages")
        return next((field for field in self.schema.messages[method.response].field if field.name == name), None)

    def arguments(self) -> list[str]:
        """Returns the names of the messages and enums that the methods accept."""
        requests = [self.schema.messages[method.request] for method in self.methods]
        return [type_name(field) for request in requests for field in request.field if field.type_name and field.name != "page"]

    def results(self) -> list[str]:
        """Returns the names of the messages that the methods return."""
        names = []
        for method in self.methods:
            part = self.part(method)
            if part is None:
                names.append(method.response)
            elif part.type_name:
                names.append(type_name(part))
        return names

    def parameter(self, request: str, field: Proto) -> str:
        if NOTATIONS.asset_path(request, field):
            kind, default = "Amount", "OMITTED" if option(field, "all_if_omitted") else "0"
        elif field.type in (Proto.TYPE_MESSAGE, Proto.TYPE_ENUM):
            kind = f"m.{type_name(field)}"
            default = "None" if field.type == Proto.TYPE_MESSAGE else f"{kind}.UNSPECIFIED"
        elif field.type == Proto.TYPE_BYTES:
            kind, default = "Id", 'b""'
        elif NOTATIONS.is_date(request, field):
            kind, default = "Day | None", "None"
        elif NOTATIONS.reference_kind(field):
            kind, default = "int | str", "0"
        elif NOTATIONS.is_time(field):
            kind, default = "Time", "0"
        else:
            kind, default = SCALARS.get(field.type, WHOLE_NUMBER)
        if is_repeated(field):
            return f"{field.name}: Sequence[{kind}] = ()"
        return f"{field.name}: {kind} | None = None" if is_optional(field) else f"{field.name}: {kind} = {default}"

    def parameters(self, request: str) -> dict[str, str]:
        """Returns the declarations of a request's parameters, by name. All are keyword-only, so order does not matter."""
        declarations = {}
        for field in self.schema.messages[request].field:
            if field.name != "page":
                declarations[field.name] = self.parameter(request, field)
            if key := NOTATIONS.key_name(field):
                declarations[key] = f'{key}: str = ""'
        return declarations

    def wrappers(self, method: Method, is_async: bool) -> Iterator[Wrapper]:
        """Yields the Python methods for a call."""
        name = snake_case(method.method.name)
        summary = method.comment or in_words(method.method.name)
        part = self.part(method)
        items = self.items(method)
        if items is None:
            if part is None:
                yield Wrapper(name, summary, "_ask", "", f"m.{method.response}", {})
            else:
                returns = f"Sequence[{item_type(part)}]" if is_repeated(part) else item_type(part)
                yield Wrapper(name, summary, "_ask", part.name, returns, {})
            return
        size = {"page_size": f"page_size: int = {PAGE_SIZE}"}
        if part is None:
            # The response has more than its items, so the iterator is a second method.
            yield Wrapper(
                name, f"{summary} This method fetches all pages.", "_report", items.name, f"m.{method.response}", size
            )
            summary = f"Iterates over the {items.name} of `{name}`, fetching one page at a time."
            name = f"list_{name.removeprefix('get_')}_{items.name}"
        iterator = "AsyncIterator" if is_async else "Iterator"
        paging = {**size, "descending": "descending: bool = False"}
        yield Wrapper(name, summary, "_list", items.name, f"{iterator}[{item_type(items)}]", paging)

    def method(self, method: Method, wrapper: Wrapper, is_async: bool) -> Iterator[str]:
        fields = self.parameters(method.request)
        parameters = [*fields.values(), *wrapper.paging.values()]
        stub = f"self.stubs.{method.stub}.{method.method.name}"
        arguments = [stub, f'"{wrapper.part}"', *wrapper.paging, *(f"{name}={name}" for name in fields)]
        define, call = ("async def", "await self") if is_async and wrapper.helper != "_list" else ("def", "self")
        yield ""
        signature = ["self", *(["*", *parameters] if parameters else [])]
        yield from wrapped(f"{define} {wrapper.name}(", signature, f") -> {wrapper.returns}:", " " * 4)
        yield from docstring(wrapper.summary, " " * 8)
        yield from wrapped(f"return {call}.{wrapper.helper}(", arguments, ")", " " * 8)

    def write(self) -> str:
        lines = [HEAD.rstrip()]
        for head, is_async in ((ASYNC_CLASS, True), (SYNC_CLASS, False)):
            lines.append(head.rstrip())
            for method in self.methods:
                for wrapper in self.wrappers(method, is_async):
                    lines += self.method(method, wrapper, is_async)
        return "\n".join(lines) + "\n"


def item_type(field: Proto) -> str:
    """Returns the type of a response's field, or of its items if it is a list."""
    return f"m.{type_name(field)}" if field.type_name else SCALARS.get(field.type, WHOLE_NUMBER)[0]


def services(schema: Schema) -> str:
    """Returns the text of `services.py`."""
    imports = set()
    stubs = set()
    for method in schema.methods:
        module = f"{Path(method.file).stem}_pb2_grpc"
        imports.add(f"    {module},\n")
        stubs.add(f"        self.{method.stub}: Any = {module}.{method.service.name}Stub(channel)\n")
    return SERVICES.format(imports="".join(sorted(imports)), stubs="".join(sorted(stubs)))


def wrapped(start: str, items: list[str], end: str, indent: str) -> list[str]:
    """Formats a signature or a call on one line if it fits, and otherwise with one item per line."""
    line = f"{indent}{start}{', '.join(items)}{end}"
    return [line] if len(line) <= WIDTH else [indent + start, *(f"{indent}    {item}," for item in items), indent + end]
