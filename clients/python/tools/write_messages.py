"""Generates `messages.py`: the API's messages and enums as Python classes, with decimal amounts."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator

from schema import (
    NOTATIONS,
    SCALARS,
    WHOLE_NUMBER,
    Proto,
    Schema,
    is_optional,
    is_repeated,
    option,
    snake_case,
    type_name,
)

WIDTH = 120

# The responses that gain the field `asset_code`, so that a report can be printed without further lookups.
WITH_ASSET_CODE = ("Balance", "LegState", "StatementBalance", "StatementLine", "TrialBalanceRow", "TrialBalanceTotal")
# The fields that are no settings, but whose omission the client must distinguish from 0.
WITH_PRESENCE = {("CreateAsset", "scale")}

HEAD = '''"""The API's messages: commands, responses and events.

Written by `generate` from proto/; do not edit. Amounts are decimals in whole units of their asset. Amount fields
accept Decimal, int and str, but not float. Id fields also accept a UUID, and time fields a timezone-aware datetime; they
return bytes and nanoseconds since the Unix epoch. An optional field is None when it is unset.

In requests, account numbers also accept names, and asset ids also accept codes. Dates are `datetime.date` values, and
metadata is a dict.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Literal, TypeAlias

from .enums import OpenEnum
from .fields import (
    NO_LIST_GIVEN,
    NOT_GIVEN,
    Bytes,
    BytesOrNone,
    Copyable,
    Date,
    Duration,
    DurationSetting,
    Exact,
    ExactOrNone,
    LegAmounts,
    Lifetime,
    LifetimeSetting,
    Metadata,
    NonZero,
    Reference,
    ReferenceList,
    ReferenceOrNone,
    ReferenceSetting,
    Timestamp,
)
'''

# The converter of a setting that can be omitted, by the converter of its kind of value.
SETTING_CONVERTERS = {
    "Exact": "Copyable",
    "Duration": "DurationSetting",
    "Lifetime": "LifetimeSetting",
    "Reference": "ReferenceSetting",
}

# Durations for which 0 means no time. In the others it can mean "never", so they refuse `timedelta(0)`.
PLAIN_DURATIONS = {"random_end_seconds", "run_seconds", "seconds_per_day", "setup_seconds", "working_seconds"}


class Writer:
    def __init__(self, schema: Schema) -> None:
        self.schema = schema
        self.requests = set(schema.reachable([method.request for method in schema.methods]))

    def converter(self, message: str, field: Proto) -> str | None:
        """Returns the class in `fields` that converts a field's values, if the field needs one."""
        is_plain = not is_repeated(field) and not is_optional(field)
        or_none = "OrNone" if is_optional(field) else ""
        if NOTATIONS.is_time(field) and is_plain:
            return "Timestamp"
        if field.type == Proto.TYPE_BYTES and not is_repeated(field):
            return f"Bytes{or_none}"
        if NOTATIONS.asset_path(message, field):
            return "LegAmounts" if is_repeated(field) else f"Exact{or_none}"
        if message in self.requests and NOTATIONS.reference_kind(field):
            return "ReferenceList" if is_repeated(field) else f"Reference{or_none}"
        if type_name(field) == "MetadataEntry":
            return "Metadata"
        if message in self.requests and option(field, "unit") == "SECONDS" and is_plain:
            return "Duration" if field.name in PLAIN_DURATIONS else "Lifetime"
        return "Date" if NOTATIONS.is_date(message, field) else None

    def field_type(self, message: str, field: Proto) -> tuple[str, str]:
        """Returns a field's type annotation and default value."""
        converter = self.converter(message, field)
        if converter == "Exact" and (meaning := option(field, "zero_means")):
            if message not in self.requests:
                return "Copyable", "Copyable()"
            return "NonZero", f'NonZero("{meaning}")'
        # An optional field and a message already distinguish an omission, as `None`.
        is_setting = option(field, "kept_if_omitted") and (is_repeated(field) or not is_optional(field))
        if converter and is_setting:
            converter = SETTING_CONVERTERS[converter]
        if converter:
            return converter, f"{converter}()"
        if field.type == Proto.TYPE_MESSAGE:
            name, default = type_name(field), "None"
        elif field.type == Proto.TYPE_ENUM:
            name = type_name(field)
            default = f"{name}.UNSPECIFIED"
        else:
            name, default = SCALARS.get(field.type, WHOLE_NUMBER)
        if is_repeated(field):
            return f"Sequence[{name}]", "NO_LIST_GIVEN" if is_setting else "()"
        if is_setting or (message, field.name) in WITH_PRESENCE:
            return name, "NOT_GIVEN"
        return (f"{name} | None", "None") if is_optional(field) else (name, default)

    def message(self, name: str) -> Iterator[str]:
        yield from ("", "", "@dataclass(frozen=True, kw_only=True)", f"class {name}:")
        yield from docstring(self.schema.comment(name) or in_words(name))
        fields = self.schema.messages[name].field
        if name == "Event":
            yield from self.event_fields()
            return
        yield "" if fields else "    pass"
        for field in fields:
            yield from comment(self.schema.comment(name, field.name))
            kind, default = self.field_type(name, field)
            yield f"    {field.name}: {kind} = {default}"
            if name in self.requests and (key := NOTATIONS.key_name(field)):
                yield from comment(f"A text key, in place of `{field.name}`.")
                yield f'    {key}: str = ""'
        if name in WITH_ASSET_CODE:
            yield from comment("The code of the asset, which the client adds.")
            yield '    asset_code: str = field(default="", compare=False)'

    def event_fields(self) -> Iterator[str]:
        """Yields the fields of `Event`, whose oneof becomes a single `body` field for use with `match`."""
        yield from ("", "    sequence: int = 0")
        yield from comment("The event type, such as trade or order_accepted.")
        yield '    kind: EventKind | Literal[""] = ""'
        yield from comment("None if a newer node sent an event type that this client does not know.")
        yield "    body: EventBody | None = None"
        yield from comment(self.schema.comment("Event", "postings"))
        yield "    postings: Sequence[Posting] = ()"

    def bodies(self, message: str) -> list[Proto]:
        """Returns the oneof fields of `Command` or `Event`."""
        return [field for field in self.schema.messages[message].field if field.HasField("oneof_index")]

    def aliases(self) -> Iterator[str]:
        kinds = (f'    "{body.name}",' for body in self.bodies("Event"))
        yield from ("", "EventKind: TypeAlias = Literal[", *kinds, "]")
        for message in ("Event", "Command"):
            bodies = self.bodies(message)
            types = dict.fromkeys(type_name(it) or ("str" if it.type == it.TYPE_STRING else "int") for it in bodies)
            yield from (f"{message}Body: TypeAlias = (", "    " + "\n    | ".join(types), ")")

    def enum(self, name: str) -> Iterator[str]:
        yield from ("", "", f"class {name}(OpenEnum):")
        yield from docstring(self.schema.comment(name) or in_words(name))
        yield ""
        prefix = snake_case(name).upper() + "_"
        for value in self.schema.enums[name].value:
            yield from comment(self.schema.comment(name, value.name))
            yield f"    {value.name.removeprefix(prefix)} = {value.number}"

    def write(self, roots: list[str]) -> str:
        names = [name for name in self.schema.reachable(roots) if name != "MetadataEntry"]
        lines = [HEAD.rstrip()]
        for name in names:
            if name in self.schema.enums:
                lines += self.enum(name)
        for name in names:
            if name in self.schema.messages:
                lines += self.message(name)
        lines += ["", *self.aliases()]
        return "\n".join(lines) + "\n"


def in_words(name: str) -> str:
    """Derives a docstring from the name of a definition that has no comment."""
    return snake_case(name).replace("_", " ").capitalize() + "."


def docstring(text: str, indent: str = "    ") -> Iterator[str]:
    text = text.replace("\\", "\\\\")
    if len(text) + len(indent) + 6 <= WIDTH:
        yield f'{indent}"""{text}"""'
        return
    first, _, rest = text.partition(". ")
    if not rest or len(first) + len(indent) + 4 > WIDTH:
        first, rest = "", text
    yield f'{indent}"""{first}.' if first else f'{indent}"""'
    if first:
        yield ""
    yield from textwrap.wrap(rest, WIDTH, initial_indent=indent, subsequent_indent=indent)
    yield f'{indent}"""'


def comment(text: str, indent: str = "    ") -> Iterator[str]:
    yield from textwrap.wrap(text, WIDTH, initial_indent=f"{indent}# ", subsequent_indent=f"{indent}# ")
