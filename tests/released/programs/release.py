"""The release whose programs are checked, and what the suites share."""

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
class Run:
    """One suite of the release, against today's binary."""

    commit: str
    # The release's extracted files.
    source: Path
    binary: Path
    # Text that the path of a test file or a page must contain.
    only: str
    log: TextIO

    def extract(self) -> None:
        """Writes the release's clients, their test helpers and the manual into `source`."""
        archive = output_of(["git", "archive", self.commit, "LICENSE", "README.md", "clients", "docs", "proto", "tests"], ROOT)
        subprocess.run(["tar", "-x", "-C", self.source], input=archive, check=True)

    def released_binary(self) -> Path:
        """Returns the release's own binary, and builds it if there is none."""
        return Path(output_of([ROOT / ".ci/released-binary", self.commit, "debug"], ROOT).decode().strip())


@dataclass(frozen=True)
class Difference:
    """One way in which a released program behaves differently today."""

    # The path of the page or the test file.
    file: str
    # The command, on one line, or the name of the test.
    program: str
    change: str


@dataclass
class Report:
    # The paths of the pages or test files that ran.
    files: list[str] = field(default_factory=list)
    # The number of commands or tests.
    ran: int = 0
    differences: list[Difference] = field(default_factory=list)


def last_release() -> str:
    return output_of([ROOT / ".ci/last-release"], ROOT).decode().strip()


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
