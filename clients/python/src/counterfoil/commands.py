"""Commands, and the ids that make them safe to retry."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from .ids import new_id
from .messages import CommandBody


@dataclass(frozen=True)
class Command:
    """An operation with an id. It takes effect at most once, however often it is sent.

    Store the id, or the whole command, to find out its outcome after a crash.
    """

    body: CommandBody
    id: bytes = field(default_factory=new_id)
    # Links this command to the next one in the request. A chain is atomic. Only for transfers, posts and voids.
    linked: bool = False

    @classmethod
    def of(cls, what: Command | CommandBody) -> Command:
        """Returns `what` if it is a command; otherwise wraps it in a command with a new id."""
        return what if isinstance(what, Command) else cls(what)


def chain(bodies: Iterable[CommandBody]) -> list[Command]:
    """Links transfers, posts and voids into a chain in which either all commands succeed or none does."""
    commands = [Command(body, linked=True) for body in bodies]
    return [*commands[:-1], *(Command(last.body, last.id) for last in commands[-1:])]
