"""Matches the differences with the upgrade steps in the changelog. `differences.toml` links the two."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

import tomllib

from release import ROOT, Difference, Report


@dataclass(frozen=True)
class Expected:
    """A listed difference. Its program and change are the beginnings of those that are found."""

    difference: Difference
    step: str

    def covers(self, found: Difference) -> bool:
        listed = self.difference
        return listed.file == found.file and found.program.startswith(listed.program) and found.change.startswith(listed.change)


def _on_one_line(text: str) -> str:
    return " ".join(text.split())


def load() -> list[Expected]:
    """Reads the list. Refuses an entry whose step is not in the changelog's section of the newest version."""
    section = _on_one_line((ROOT / "CHANGELOG.md").read_text().split("\n## ")[1])
    expected = []
    for entry in tomllib.loads(Path(__file__).with_name("differences.toml").read_text()).get("difference", []):
        if not all([entry["program"], entry["step"], entry["changes"], *entry["changes"]]):
            raise SystemExit(f"differences.toml has an empty value: {entry}")
        if _on_one_line(entry["step"]) not in section:
            raise SystemExit(f"differences.toml quotes an upgrade step that CHANGELOG.md does not have: {entry['step']}")
        expected += [
            Expected(Difference(entry["file"], entry["program"], change), entry["step"]) for change in entry["changes"]
        ]
    return expected


def problems(report: Report, expected: list[Expected]) -> list[str]:
    """Describes each difference without an upgrade step, and each listed difference that no longer occurs."""
    unlisted = [found for found in report.differences if not any(entry.covers(found) for entry in expected)]
    selected = [entry for entry in expected if entry.difference.file in report.files]
    stale = [entry.difference for entry in selected if not any(map(entry.covers, report.differences))]
    return [
        *(f"no upgrade step: {it.file}: {it.program}: {it.change}" for it in unlisted),
        *(f"listed, but no longer occurs: {it.file}: {it.program}: {it.change}" for it in stale),
    ]
