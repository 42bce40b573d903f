"""Commands, and the ids that make them safe to retry."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from .fields import Id, id_bytes
from .ids import new_id
from .messages import CommandBody

# The default id. It is not None, because a missing stored id must not silently become a new one.
_NEW: Any = object()


@dataclass(frozen=True, init=False)
class Command:
    """An operation with an id. It takes effect at most once, however often it is sent.

    Store the id, or the whole command, to find out its outcome after a crash.
    """

    body: CommandBody
    id: bytes
    # Links this command to the next one in the request. A chain is atomic. Only for transfers, posts and voids.
    linked: bool

    def __init__(self, body: CommandBody, id: Id = _NEW, linked: bool = False) -> None:  # noqa: A002
        """Creates a command with the given id, which is 16 bytes or a UUID, or with a new id."""
        vars(self).update(body=body, id=new_id() if id is _NEW else id_bytes(id, "Command.id"), linked=linked)

    @classmethod
    def of(cls, what: Command | CommandBody) -> Command:
        """Returns `what` if it is a command; otherwise wraps it in a command with a new id."""
        return what if isinstance(what, Command) else cls(what)


def chain(bodies: Iterable[Command | CommandBody], *, ids: Iterable[Id] | None = None) -> list[Command]:
    """Links transfers, posts and voids into a chain in which either all commands succeed or none does.

    To make a repeated call safe, pass commands with your own ids, or one id per body in `ids`. Other bodies get new ids.
    """
    links = list(bodies)
    if ids is None:
        commands = [Command.of(link) for link in links]
    else:
        chosen = list(ids)
        plain = [link for link in links if not isinstance(link, Command)]
        if len(plain) != len(links):
            raise ValueError("a chain accepts either commands, which have their own ids, or `ids`, but not both")
        if len(chosen) != len(plain):
            raise ValueError(f"the chain has {len(plain)} commands, but {len(chosen)} ids")
        commands = [Command(body, command_id) for body, command_id in zip(plain, chosen, strict=True)]
    if len({command.id for command in commands}) != len(commands):
        raise ValueError("each command of a chain needs its own id")
    return [Command(command.body, command.id, linked=command is not commands[-1]) for command in commands]
