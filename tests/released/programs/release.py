"""The releases whose programs are checked, and what the suites share."""

from __future__ import annotations

import os
import subprocess
from dataclasses import dataclass, field
from pathlib import Path
from typing import TextIO

ROOT = Path(__file__).resolve().parents[3]


class CheckError(Exception):
    """A suite could not run, so it proves nothing."""


@dataclass(frozen=True)
class Release:
    commit: str
    # The API level under which today's `ctl` has this release's defaults. None is no declaration.
    api_level: int | None

    def extract(self, directory: Path) -> None:
        """Writes the release's clients, their test helpers and the manual into `directory`."""
        paths = ["LICENSE", "clients", "docs", "proto", "tests"]
        archive = output_of(["git", "archive", self.commit, *paths], ROOT)
        subprocess.run(["tar", "-x", "-C", directory], input=archive, check=True)

    def binary(self) -> Path:
        """Returns the release's own binary, and builds it if there is none."""
        return Path(output_of([ROOT / ".ci/released-binary", self.commit, "debug"], ROOT).decode().strip())


RELEASES = {release.commit: release for release in (Release("86b1b5a", 3), Release("f8ea26d5", None))}


@dataclass(frozen=True)
class Run:
    """One suite of one release, against today's binary."""

    release: Release
    # The release's extracted files.
    source: Path
    binary: Path
    # Text that the path of a test file or a page must contain.
    only: str
    log: TextIO

    def selects(self, commit: str, path: str) -> bool:
        return commit == self.release.commit and self.only in path


@dataclass
class Report:
    # The number of tests or commands.
    ran: int = 0
    # The number of listed differences that occurred.
    listed: int = 0
    problems: list[str] = field(default_factory=list)


def clear_environment() -> None:
    """Removes the variables and hides the profiles that would configure a client or a node."""
    for name in list(os.environ):
        if name.startswith("COUNTERFOIL_") and name not in ("COUNTERFOIL_RELEASES", "COUNTERFOIL_TEST_PORTS"):
            del os.environ[name]
    os.environ["XDG_CONFIG_HOME"] = str(ROOT / "tests/released/programs/absent")


def output_of(command: list[str | Path], directory: Path) -> bytes:
    """Runs a step that must succeed, and returns its output."""
    done = subprocess.run(command, cwd=directory, capture_output=True, check=False)
    if done.returncode != 0:
        output = (done.stdout + done.stderr).decode(errors="replace")
        raise CheckError(f"{' '.join(map(str, command))} exited with status {done.returncode}:\n{output}")
    return done.stdout
