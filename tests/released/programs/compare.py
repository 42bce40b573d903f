"""Compares a released binary's output with today's. Today's may have more JSON keys, and more words."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from itertools import zip_longest
from typing import Any

ABSENT = "(absent)"
# A random id. An id that a page chooses starts with zeros.
_RANDOM_ID = r"\b(?!0{16})[0-9a-f]{32}\b"
_VARYING_TEXT = re.compile(rf"{_RANDOM_ID}|\d{{4}}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+|term \d+, index \d+|─+")
# Elections change these.
_LOG_POSITIONS = ("position.term", "position.index")
_NANOSECONDS = re.compile(r"\d{19}")
# The two clusters run at the same time, but not in step.
_CLOCK_TOLERANCE_NS = 10 * 60 * 10**9


def parse(output: str) -> Any:
    """Returns a command's JSON document, a list of them if it prints several, or else its text."""
    documents = []
    rest = output.strip()
    try:
        while rest:
            document, end = json.JSONDecoder().raw_decode(rest)
            documents.append(document)
            rest = rest[end:].lstrip()
    except json.JSONDecodeError:
        return output
    return documents[0] if len(documents) == 1 else documents


def changes(released: Any, today: Any, path: str = "") -> Iterator[str]:
    """Describes each value of `released` that is absent or different today."""
    if isinstance(released, dict) and isinstance(today, dict):
        for key, value in released.items():
            yield from changes(value, today.get(key, ABSENT), f"{path}.{key}".lstrip("."))
    elif isinstance(released, list) and isinstance(today, list):
        for index, (before, after) in enumerate(zip_longest(released, today, fillvalue=ABSENT)):
            yield from changes(before, after, f"{path}[{index}]")
    elif not _is_equivalent(released, today, path):
        yield f"{path or 'the output'} was {released!r}, and is {today!r}"


def _is_equivalent(released: Any, today: Any, path: str) -> bool:
    if type(released) is not type(today):
        return False
    if _NANOSECONDS.fullmatch(str(released)) and _NANOSECONDS.fullmatch(str(today)):
        return abs(int(released) - int(today)) < _CLOCK_TOLERANCE_NS
    if isinstance(released, str) and re.fullmatch(_RANDOM_ID, released) and re.fullmatch(_RANDOM_ID, today):
        return True
    return released == today or path.endswith(_LOG_POSITIONS)


def missing_line(released: str, today: str) -> str | None:
    """Returns the first line of the released text whose words today's text does not have, in the same order."""
    words = iter(_VARYING_TEXT.sub(" ", today).split())
    for line in released.splitlines():
        if not all(word in words for word in _VARYING_TEXT.sub(" ", line).split()):
            return line.strip()
    return None
