"""Reads the API and its comments from protobuf descriptors, and maps them to Python terms."""

from __future__ import annotations

import importlib.util
import re
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

from google.protobuf.descriptor_pb2 import (
    DescriptorProto,
    EnumDescriptorProto,
    FieldDescriptorProto,
    FileDescriptorProto,
    FileDescriptorSet,
    MethodDescriptorProto,
    ServiceDescriptorProto,
)

Proto = FieldDescriptorProto

PACKAGE = Path(__file__).resolve().parents[1] / "src" / "counterfoil"


def import_standalone(path: Path) -> ModuleType:
    """Imports one module without importing the package, whose generated files may not exist yet."""
    spec = importlib.util.spec_from_file_location(path.stem, path)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


NOTATIONS = import_standalone(PACKAGE / "notations.py")
option = NOTATIONS.option
is_repeated = NOTATIONS.is_repeated

# The Python type and default value of each scalar type.
SCALARS = {
    Proto.TYPE_BOOL: ("bool", "False"),
    Proto.TYPE_STRING: ("str", '""'),
    Proto.TYPE_BYTES: ("bytes", 'b""'),
    Proto.TYPE_DOUBLE: ("float", "0.0"),
}
WHOLE_NUMBER = ("int", "0")

# The .proto comments describe the wire format, in smallest units. Python amounts are decimals in whole units.
IN_WHOLE_UNITS = [
    ("In the base asset's smallest unit", "In the base asset"),
    ("in the smallest unit of ", "in "),
    ("in its currency's smallest unit", "in its currency"),
    ("in quote units", "in the quote asset"),
]


@dataclass(frozen=True)
class Item:
    """A definition in a .proto file."""

    comment: str
    file: str


@dataclass(frozen=True)
class Method(Item):
    service: ServiceDescriptorProto
    method: MethodDescriptorProto

    @property
    def stub(self) -> str:
        """The name of the service's attribute in `Stubs`."""
        return snake_case(self.service.name.removesuffix("Service"))

    @property
    def request(self) -> str:
        return self.method.input_type.rsplit(".", 1)[-1]

    @property
    def response(self) -> str:
        return self.method.output_type.rsplit(".", 1)[-1]


class Schema:
    """All messages, enums and methods of the API."""

    def __init__(self, files: FileDescriptorSet) -> None:
        self.messages: dict[str, DescriptorProto] = {}
        self.enums: dict[str, EnumDescriptorProto] = {}
        self.methods: list[Method] = []
        self._comments: dict[tuple[str, ...], str] = {}
        self.modules: dict[str, str] = {}
        for file in files.file:
            if file.package == "counterfoil.v1":
                self._add(file)

    @classmethod
    def read(cls, path: Path) -> Schema:
        return cls(FileDescriptorSet.FromString(path.read_bytes()))

    def _add(self, file: FileDescriptorProto) -> None:
        comments = {tuple(index.path): index.leading_comments for index in file.source_code_info.location}

        def comment(*path: int) -> str:
            text = " ".join(comments.get(path, "").split())
            for on_the_wire, in_python in IN_WHOLE_UNITS:
                text = text.replace(on_the_wire, in_python)
            return text

        # Paths use the field numbers of FileDescriptorProto: 4 for messages, 5 for enums, 6 for services.
        for index, message in enumerate(file.message_type):
            self.messages[message.name] = message
            self.modules[message.name] = Path(file.name).stem + "_pb2"
            self._comments[message.name,] = comment(4, index)
            for member, field in enumerate(message.field):
                self._comments[message.name, field.name] = comment(4, index, 2, member)
        for index, enum in enumerate(file.enum_type):
            self.enums[enum.name] = enum
            self._comments[enum.name,] = comment(5, index)
            for member, value in enumerate(enum.value):
                self._comments[enum.name, value.name] = comment(5, index, 2, member)
        for index, service in enumerate(file.service):
            for member, method in enumerate(service.method):
                self.methods.append(Method(comment(6, index, 2, member), file.name, service, method))

    def reachable(self, roots: list[str]) -> list[str]:
        """Returns the roots and all types that they reference, in the order of the .proto files."""
        found: set[str] = set()
        left = list(roots)
        while left:
            name = left.pop()
            if name not in found:
                found.add(name)
                message = self.messages.get(name)
                left += [type_name(field) for field in message.field if field.type_name] if message else []
        return [name for name in (*self.enums, *self.messages) if name in found]

    def comment(self, *name: str) -> str:
        """Returns the .proto comment of a message, an enum, a field or an enum value."""
        return self._comments.get(name, "")


def type_name(field: FieldDescriptorProto) -> str:
    """Returns the name of a field's message or enum type."""
    return field.type_name.rsplit(".", 1)[-1]


def is_optional(field: FieldDescriptorProto) -> bool:
    """Returns whether the field has explicit presence, so that unset differs from zero."""
    return field.type == Proto.TYPE_MESSAGE or field.HasField("oneof_index")


def snake_case(name: str) -> str:
    return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()
