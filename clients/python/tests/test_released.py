"""The public names of the previous release still exist, with the same parameters, unless the changelog names their removal.

`PIN_RELEASE=COMMIT pytest tests/test_released.py` records the current names for a new release.
"""

import dataclasses
import enum
import inspect
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import counterfoil
from counterfoil import errors, ids, messages, times

ROOT = Path(__file__).resolve().parents[3]
RELEASES = ROOT / "tests" / "released"


def parameters(path: str, function: Any) -> Iterator[str]:
    """One line for each parameter. A positional parameter must also keep its position."""
    for position, parameter in enumerate(inspect.signature(function).parameters.values()):
        if parameter.name != "self":
            where = "" if parameter.kind is parameter.KEYWORD_ONLY else f" at {position}"
            yield f"{path}({parameter.name}){where}"


def describe(path: str, value: Any) -> Iterator[str]:
    yield path
    if inspect.isfunction(value):
        yield from parameters(path, value)
    elif inspect.isclass(value) and issubclass(value, enum.Enum):
        yield from (f"{path}.{name}" for name in value.__members__)
    elif inspect.isclass(value):
        if dataclasses.is_dataclass(value):
            yield from (f"{path}.{field.name}" for field in dataclasses.fields(value))
            return
        for base in value.__mro__:
            if base.__module__.startswith("counterfoil"):
                for name in vars(base):
                    if name == "__init__" or not name.startswith("_"):
                        yield from describe(f"{path}.{name}", getattr(value, name))


def public_names() -> set[str]:
    names = {line for name in counterfoil.__all__ for line in describe(name, getattr(counterfoil, name))}
    for module in (errors, ids, messages, times):
        prefix = module.__name__.removeprefix("counterfoil.")
        for name, value in vars(module).items():
            if not name.startswith("_") and getattr(value, "__module__", "") in (module.__name__, "counterfoil.enums"):
                names.update(describe(f"{prefix}.{name}", value))
    return names


def undocumented(removed: set[str], notes: str) -> set[str]:
    """Returns the removed names that `notes` does not quote, as `Class.member` or `Class.method(parameter)`.

    A name that is quoted also excuses its members and parameters.
    """
    names = {line: re.sub(r"^[a-z]+\.| at \d+$", "", line) for line in removed}
    quoted = [name for name in names.values() if f"`{name}`" in notes]
    return {line for line, name in names.items() if not any(re.match(rf"{re.escape(it)}($|[.(])", name) for it in quoted)}


def test_only_a_quoted_removal_is_excused() -> None:
    removed = {"messages.Old", "messages.Old.field", "messages.Older", "messages.Kept.field", "Client.watch(depth) at 1"}
    assert undocumented(removed, "`Old`, `Kept`, `field`, `Client.watch(depth)`") == {"messages.Older", "messages.Kept.field"}


def test_no_released_name_is_removed() -> None:
    current = public_names()
    if release := os.environ.get("PIN_RELEASE"):
        (RELEASES / release / "python.txt").write_text("".join(f"{name}\n" for name in sorted(current)))
    pinned = sorted(RELEASES.glob("*/python.txt"))
    assert pinned
    _, newest_notes, *_ = (ROOT / "CHANGELOG.md").read_text().split("\n## ")
    for file in pinned:
        assert undocumented(set(file.read_text().splitlines()) - current, newest_notes) == set(), file
