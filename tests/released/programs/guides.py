"""Runs a release's guides with its own binary and with today's, and compares the results of each command.

The released binary is the reference, because a page shows the output of only some commands. Each page runs twice: with JSON
output, which is frozen, and as it is typed.
"""

from __future__ import annotations

import shutil
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from compare import Change, changes, missing_line, parse
from differences import CommandDifference, Differences, Rewording
from pages import Page, Program, Result, run_page
from release import CheckError, Report, Run

_DIRECTORIES = ("docs/getting-started", "docs/guides", ".")
# These pages address an installed service and containers, instead of a `dev` cluster.
_NOT_RUN = ("docs/getting-started/install.md", "docs/getting-started/compose.md")
_DEV_OPTIONS = {"docs/getting-started/first-market.md": ("--bare",)}
# `ctl` exits with 3 after a rejection, which several pages demonstrate.
_EXPECTED_STATUSES = (0, 3)


@dataclass(frozen=True)
class Pair:
    """The results of one command."""

    released: Result
    today: Result

    def status_changes(self) -> list[Change]:
        return list(changes(self.released.status, self.today.status, "exit status"))

    def json_changes(self) -> list[Change]:
        return self.status_changes() or list(changes(parse(self.released.stdout), parse(self.today.stdout)))


class Comparison:
    """Matches the differences of one release's guides with those that are listed."""

    def __init__(self, run: Run, differences: Differences) -> None:
        self._commands = [entry for entry in differences.commands if run.selects(entry.release, entry.page)]
        self._rewordings = [entry for entry in differences.rewordings if run.selects(entry.release, entry.page)]
        self._occurred: list[CommandDifference | Rewording] = []
        self._report = Report()

    def add(self, page: str, as_json: Pair, as_typed: Pair) -> None:
        self._report.ran += 1
        command = as_json.released.command
        found = as_json.json_changes()
        found += [change for change in as_typed.status_changes() if change not in found]
        for change in found:
            listed = [entry for entry in self._commands if (entry.page, entry.command) == (page, command)]
            listed = [entry for entry in listed if entry.change.covers(change)]
            self._occurred += listed
            if not listed:
                problem = f"{change.path or 'the output'} was {change.released!r}, and is {change.today!r}"
                self._report.problems.append(f"{page}: {command}: {problem} {as_json.today.stderr}".strip())
        # The text would only repeat a difference of the JSON, and curl prints no other form.
        if not found and not command.startswith("curl"):
            self._compare_text(page, as_typed)

    def _compare_text(self, page: str, pair: Pair) -> None:
        line = missing_line(pair.released.stdout, pair.today.stdout)
        if line is None:
            return
        command = pair.released.command
        listed = [entry for entry in self._rewordings if (entry.page, entry.command) == (page, command)]
        self._occurred += listed
        if not listed:
            self._report.problems.append(f"{page}: {command}: the text no longer has {line!r}")

    def finish(self) -> Report:
        entries: list[CommandDifference | Rewording] = [*self._commands, *self._rewordings]
        for entry in entries:
            if entry in self._occurred:
                self._report.listed += 1
            else:
                self._report.problems.append(f"a listed difference no longer occurs: {entry}")
        return self._report


def _pages(run: Run) -> list[Page]:
    shutil.copy(Path(__file__).with_name("defaults.md"), run.source)
    files = sorted(file for directory in _DIRECTORIES for file in (run.source / directory).glob("*.md"))
    paths = [str(file.relative_to(run.source)) for file in files]
    pages = [Page(run.source, path, _DEV_OPTIONS.get(path, ())) for path in paths if run.only in path and path not in _NOT_RUN]
    return [page for page in pages if page.commands()]


def _run_both(run: Run, page: Page, *, is_json: bool) -> list[Pair]:
    programs = [Program(run.release.binary(), None, is_json), Program(run.binary, run.release.api_level, is_json)]
    with ThreadPoolExecutor() as pool:
        released, today = pool.map(run_page, [page, page], programs)
    pairs = [Pair(before, after) for before, after in zip(released, today, strict=True)]
    for pair in pairs:
        run.log.write(f"$ {pair.released.command}\n")
        for name, result in (("released", pair.released), ("today", pair.today)):
            run.log.write(f"-- {name}, exit status {result.status}\n{result.stdout}{result.stderr}\n")
        if pair.released.status not in _EXPECTED_STATUSES:
            raise CheckError(f"{page.path}: {pair.released.command} fails with the released binary: {pair.released.stderr}")
    return pairs


def check(run: Run, differences: Differences) -> Report:
    comparison = Comparison(run, differences)
    for page in _pages(run):
        for as_json, as_typed in zip(_run_both(run, page, is_json=True), _run_both(run, page, is_json=False), strict=True):
            comparison.add(page.path, as_json, as_typed)
    return comparison.finish()
