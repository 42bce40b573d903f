"""Reads `differences.toml`, which describes its entries."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

import tomllib

from compare import Change
from release import RELEASES


@dataclass(frozen=True)
class TestDifference:
    release: str
    file: str
    test: str
    failure: str
    released: str
    today: str
    corrects: str


@dataclass(frozen=True)
class CommandDifference:
    release: str
    page: str
    command: str
    change: Change
    corrects: str


@dataclass(frozen=True)
class Rewording:
    release: str
    page: str
    command: str


@dataclass(frozen=True)
class Differences:
    tests: list[TestDifference]
    commands: list[CommandDifference]
    rewordings: list[Rewording]

    @staticmethod
    def load() -> Differences:
        """Refuses an entry that no suite would select, because it could never be reported as stale."""
        file = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
        tests = [TestDifference(**entry) for entry in file.pop("test", [])]
        commands = []
        for entry in file.pop("command", []):
            changes = entry.pop("changes")
            commands += [CommandDifference(**entry, change=Change(**change)) for change in changes]
        rewordings = [Rewording(**entry) for entry in file.pop("reworded", [])]
        entries: list[TestDifference | CommandDifference | Rewording] = [*tests, *commands, *rewordings]
        invalid: list[object] = [*file, *(entry for entry in entries if entry.release not in RELEASES)]
        invalid += [entry for entry in tests if not entry.file.startswith(("clients/python/", "clients/typescript/"))]
        invalid += [entry for entry in entries if not all(vars(entry).values())]
        if invalid:
            raise SystemExit(f"differences.toml has an unknown table, release or client, or an empty value: {invalid}")
        return Differences(tests, commands, rewordings)
