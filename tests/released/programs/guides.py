"""Runs the last release's guides with its own binary and with today's, and compares the results of each command.

The released binary is the reference, because a page shows the output of only some commands. Each page runs twice: with JSON
output, which is frozen, and as it is typed.
"""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from compare import changes, missing_line, parse
from pages import Page, Program, Result, run_page
from release import CheckError, Difference, Report, Run

_DIRECTORIES = ("docs/getting-started", "docs/guides")
# These pages address an installed service and containers, instead of a `dev` cluster.
_NOT_RUN = ("docs/getting-started/install.md", "docs/getting-started/compose.md")
_DEV_OPTIONS = {"docs/getting-started/first-market.md": ("--bare",)}
# `ctl` exits with 3 after a rejection, which several pages demonstrate.
_EXPECTED_STATUSES = (0, 3)
# This command names an asset that the demo does not have, so it fails with both binaries.
_ILLUSTRATION = "counterfoil ctl position profit --account 1001 --currency EUR"


@dataclass(frozen=True)
class Pair:
    """The results of one command."""

    released: Result
    today: Result

    def status_changes(self) -> list[str]:
        return list(changes(self.released.statuses(), self.today.statuses()))

    def json_changes(self) -> list[str]:
        return self.status_changes() or list(changes(parse(self.released.stdout), parse(self.today.stdout)))


def _changes(as_json: Pair, as_typed: Pair) -> list[str]:
    found = as_json.json_changes()
    found += [change for change in as_typed.status_changes() if change not in found]
    # The text would only repeat a difference of the JSON, and curl prints no other form.
    if found or as_json.released.command.startswith("curl"):
        return found
    line = missing_line(as_typed.released.stdout, as_typed.today.stdout)
    return [] if line is None else [f"the text no longer has {line!r}"]


def _pages(run: Run) -> list[Page]:
    files = sorted(file for directory in _DIRECTORIES for file in (run.source / directory).glob("*.md"))
    paths = [str(file.relative_to(run.source)) for file in files]
    pages = [Page(run.source, path, _DEV_OPTIONS.get(path, ())) for path in paths if run.only in path and path not in _NOT_RUN]
    return [page for page in pages if page.commands()]


def _run_both(run: Run, page: Page, *, is_json: bool) -> list[Pair]:
    programs = [Program(run.released_binary(), is_json), Program(run.binary, is_json)]
    with ThreadPoolExecutor() as pool:
        released, today = pool.map(run_page, [page, page], programs)
    pairs = [Pair(before, after) for before, after in zip(released, today, strict=True)]
    for pair in pairs:
        run.log.write(f"$ {pair.released.command}\n")
        for name, result in (("released", pair.released), ("today", pair.today)):
            run.log.write(f"-- {name}, exit status {result.status}\n{result.stdout}{result.stderr}\n")
        if pair.released.status not in _EXPECTED_STATUSES and not pair.released.command.startswith(_ILLUSTRATION):
            raise CheckError(f"{page.path}: {pair.released.command} fails with the released binary: {pair.released.stderr}")
    return pairs


def check(run: Run) -> Report:
    report = Report()
    for page in _pages(run):
        report.files.append(page.path)
        for as_json, as_typed in zip(_run_both(run, page, is_json=True), _run_both(run, page, is_json=False), strict=True):
            report.ran += 1
            command = as_json.released.command
            report.differences += [Difference(page.path, command, change) for change in _changes(as_json, as_typed)]
    return report
