"""The API level that a program declares: the release whose meanings and defaults it was written for."""

from __future__ import annotations

import os

# The level of version 0.2.0.
OLDEST = 3
NEWEST = 5
_VARIABLE = "COUNTERFOIL_API_LEVEL"
_LEVELS = {str(level): level for level in range(OLDEST, NEWEST + 1)}


def declared(option: int | None) -> int | None:
    """Returns the level of the option, or else of the environment. None is no declaration."""
    expected = f"expected an integer from {OLDEST} to {NEWEST}, the newest level that this client knows"
    if option is not None:
        if type(option) is not int or not OLDEST <= option <= NEWEST:
            raise ValueError(f"invalid api_level {option!r}: {expected}")
        return option
    text = os.environ.get(_VARIABLE, "")
    if text and text not in _LEVELS:
        raise ValueError(f"invalid {_VARIABLE} {text!r}: {expected}")
    return _LEVELS.get(text)
