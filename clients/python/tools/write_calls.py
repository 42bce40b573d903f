"""Generates `calls.py`: a blocking method and an asyncio method for each unary call of the API."""

from __future__ import annotations

from collections.abc import Iterator

from schema import SCALARS, WHOLE_NUMBER, Method, Proto, Schema, is_optional, is_repeated, is_time, snake_case, type_name
from write_messages import WIDTH, docstring, in_words

# Commands are sent through the hand-written `execute`, `submit` and `session`.
COMMANDS = "CommandService"
# Without a page size, these calls return the whole list as of one sequence.
WHOLE_LISTS = {"ListBalances"}

HEAD = '''"""One method for each unary call of the API, with the request's fields as keyword arguments.

Written by `generate` from proto/; do not edit. If a response has only one field besides its position, the method
returns that field. List methods return iterators that fetch further pages automatically.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator, Sequence
from typing import Any

from . import messages as m
from .amounts import Amount
from .fields import Id, Time
from .stubs import Stubs
'''

ASYNC_CLASS = '''

class AsyncCalls:
    """The unary calls, for asyncio."""

    stubs: Stubs

    async def _ask(self, _method: Any, _part: str, **request: object) -> Any:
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

    def _list(self, _method: Any, _part: str, _page_size: int, _descending: bool, **request: object) -> Iterator[Any]:
        raise NotImplementedError
'''


class Writer:
    def __init__(self, schema: Schema, amounts: dict[str, dict[str, tuple[str, ...]]]) -> None:
        self.schema, self.amounts = schema, amounts
        self.methods = [
            method
            for method in schema.methods
            if method.service.name != COMMANDS and not (method.method.server_streaming or method.method.client_streaming)
        ]

    def parts(self, method: Method) -> list[Proto]:
        """Returns the response's fields, without its position and page token."""
        response = self.schema.messages[method.method.output_type.rsplit(".", 1)[-1]]
        return [field for field in response.field if field.name not in ("position", "next_page_token")]

    def is_list(self, method: Method) -> bool:
        response = self.schema.messages[method.method.output_type.rsplit(".", 1)[-1]]
        return any(field.name == "next_page_token" for field in response.field)

    def arguments(self) -> list[str]:
        """Returns the names of the messages and enums that the methods accept."""
        requests = [self.schema.messages[method.method.input_type.rsplit(".", 1)[-1]] for method in self.methods]
        return [type_name(field) for request in requests for field in request.field if field.type_name and field.name != "page"]

    def results(self) -> list[str]:
        """Returns the names of the messages that the methods return."""
        names = []
        for method in self.methods:
            parts = self.parts(method)
            if len(parts) > 1:
                names.append(method.method.output_type.rsplit(".", 1)[-1])
            names += [type_name(part) for part in parts if part.type_name]
        return names

    def parameter(self, request: str, field: Proto) -> str:
        if field.name in self.amounts.get(request, {}):
            return f"{field.name}: Amount"
        if field.type in (Proto.TYPE_MESSAGE, Proto.TYPE_ENUM):
            kind = f"m.{type_name(field)}"
            default = "None" if field.type == Proto.TYPE_MESSAGE else f"{kind}.UNSPECIFIED"
        elif field.type == Proto.TYPE_BYTES:
            kind, default = "Id", 'b""'
        elif is_time(field):
            kind, default = "Time", "0"
        else:
            kind, default = SCALARS.get(field.type, WHOLE_NUMBER)
        if is_repeated(field):
            return f"{field.name}: Sequence[{kind}] = ()"
        return f"{field.name}: {kind} | None = None" if is_optional(field) else f"{field.name}: {kind} = {default}"

    def result(self, method: Method) -> tuple[str, str]:
        """Returns the name and type of the response field to return. An empty name selects the whole response."""
        parts = self.parts(method)
        if len(parts) != 1:
            return "", "m." + method.method.output_type.rsplit(".", 1)[-1]
        part = parts[0]
        kind = f"m.{type_name(part)}" if part.type_name else SCALARS.get(part.type, WHOLE_NUMBER)[0]
        if is_repeated(part) and not self.is_list(method):
            kind = f"Sequence[{kind}]"
        return part.name, kind

    def method(self, method: Method, is_async: bool) -> Iterator[str]:
        name, request = method.method.name, method.method.input_type.rsplit(".", 1)[-1]
        fields = [field for field in self.schema.messages[request].field if field.name != "page"]
        parameters = [self.parameter(request, field) for field in fields]
        # All parameters are keyword-only, so those without a default (amounts) may appear in any position.
        part, kind = self.result(method)
        define, response = ("async def", "await self._ask") if is_async else ("def", "self._ask")
        passed = [f"{field.name}={field.name}" for field in fields]
        stub = f"self.stubs.{snake_case(method.service.name.removesuffix('Service'))}.{name}"
        arguments = [stub, f'"{part}"']
        if self.is_list(method):
            define, response = "def", "self._list"
            kind = f"AsyncIterator[{kind}]" if is_async else f"Iterator[{kind}]"
            size = 0 if name in WHOLE_LISTS else 1000
            parameters += [f"page_size: int = {size}", "descending: bool = False"]
            arguments += ["page_size", "descending"]
        yield ""
        signature = ", ".join(["self", *(["*", *parameters] if parameters else [])])
        line = f"    {define} {snake_case(name)}({signature}) -> {kind}:"
        if len(line) <= WIDTH:
            yield line
        else:
            yield f"    {define} {snake_case(name)}("
            yield from (f"        {parameter}," for parameter in ["self", "*", *parameters])
            yield f"    ) -> {kind}:"
        yield from docstring(method.comment or in_words(name), " " * 8)
        line = f"        return {response}({', '.join(arguments + passed)})"
        if len(line) <= WIDTH:
            yield line
        else:
            yield f"        return {response}("
            yield from (f"            {argument}," for argument in arguments + passed)
            yield "        )"

    def write(self) -> str:
        lines = [HEAD.rstrip()]
        for head, is_async in ((ASYNC_CLASS, True), (SYNC_CLASS, False)):
            lines.append(head.rstrip())
            for method in self.methods:
                lines += self.method(method, is_async)
        return "\n".join(lines) + "\n"
