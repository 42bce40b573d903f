"""The API level that the client declares: the lowest feature level that the program needs."""

from __future__ import annotations

import os

# The client always declares a level, because a node of version 0.4.0 would otherwise apply other meanings.
OLDEST = 5
NEWEST = 6
_VARIABLE = "COUNTERFOIL_API_LEVEL"


def declared(option: int | None) -> int:
    """Returns the level of the option, or else of the environment, or else `OLDEST`."""
    if option is not None:
        return _checked(option, "api_level")
    text = os.environ.get(_VARIABLE, "")
    return _checked(int(text) if text.isascii() and text.isdigit() else text, _VARIABLE) if text else OLDEST


def _checked(level: object, name: str) -> int:
    if type(level) is not int or level > NEWEST:
        raise ValueError(f"invalid {name} {level!r}: expected an integer from {OLDEST} to {NEWEST}")
    if level < OLDEST:
        raise ValueError(
            f"invalid {name} {level}: API levels below {OLDEST} are no longer supported. "
            'Follow "Before you upgrade to 0.5.0" in CHANGELOG.md, then remove the declaration'
        )
    return level
