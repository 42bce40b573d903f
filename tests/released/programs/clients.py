"""Runs a released client's own tests, which include its examples. An old client declares no API level."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from abc import ABC, abstractmethod
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from differences import Differences, TestDifference
from release import CheckError, Report, Run, output_of

# These tests compare a client with its own checkout: the generated code, the newest level and the pinned names.
_NOT_RUN = ("test_generated.py", "test_released.py", "released.test.js")


@dataclass(frozen=True)
class Outcome:
    file: str
    test: str
    # None if the test passed. A skipped test has not.
    failure: str | None


class Suite(ABC):
    """The tests of one client. A file is named by its path in the repository."""

    directory: str
    pattern: str

    def __init__(self, run: Run) -> None:
        self.run = run
        self.junit = run.source / "junit.xml"

    def files(self) -> list[str]:
        found = sorted((self.run.source / self.directory / "tests").glob(self.pattern))
        paths = [str(file.relative_to(self.run.source)) for file in found if file.name not in _NOT_RUN]
        return [path for path in paths if self.run.only in path]

    @abstractmethod
    def test(self, files: list[str]) -> list[Outcome]: ...

    def execute(self, command: list[str], directory: Path, variables: dict[str, str]) -> list[ElementTree.Element]:
        """Runs a test runner, and returns the cases of its JUnit report."""
        self.junit.unlink(missing_ok=True)
        environment = {**os.environ, **variables, "COUNTERFOIL_BINARY": str(self.run.binary)}
        log = self.run.log
        status = subprocess.run(command, cwd=directory, env=environment, stdout=log, stderr=log, check=False).returncode
        cases = list(ElementTree.parse(self.junit).iter("testcase")) if self.junit.exists() else []
        if not cases or (status != 0 and all(_failure(case) is None for case in cases)):
            raise CheckError(f"{' '.join(command)} exited with status {status} after {len(cases)} tests")
        return cases


def _failure(case: ElementTree.Element) -> str | None:
    reasons = [child for child in case if child.tag in ("failure", "error", "skipped")]
    return "\n".join(f"{reason.tag}: {reason.get('message')}" for reason in reasons) or None


class Python(Suite):
    directory = "clients/python"
    pattern = "test_*.py"

    def test(self, files: list[str]) -> list[Outcome]:
        package = self.run.source / self.directory
        options = ["-q", "-p", "no:cacheprovider", "--timeout=120", f"--junit-xml={self.junit}", "-o", "junit_family=xunit1"]
        command = [sys.executable, "-B", "-m", "pytest", *options, *(str(self.run.source / file) for file in files)]
        cases = self.execute(command, package, {"PYTHONPATH": str(package / "src")})
        return [Outcome(f"{self.directory}/{case.get('file')}", case.attrib["name"], _failure(case)) for case in cases]


class TypeScript(Suite):
    directory = "clients/typescript"
    pattern = "*.test.js"

    def _install(self) -> Path:
        """Returns a new project that has the packed client, its compiled examples and its tests."""
        package = self.run.source / self.directory
        project = self.run.source / "project"
        shutil.rmtree(project, ignore_errors=True)
        for name in ("examples", "tests"):
            shutil.copytree(package / name, project / name)
        shutil.copy(package / "tsconfig.json", project)
        (project / "package.json").write_text('{ "private": true, "type": "module" }')
        output_of(["npm", "pack", "--offline", "--pack-destination", project], package)
        output_of(["npm", "install", "--offline", "--no-audit", "--no-fund", *project.glob("*.tgz")], project)
        output_of(["tsc", "--project", "examples"], project)
        return project

    def test(self, files: list[str]) -> list[Outcome]:
        project = self._install()
        has_websocket = output_of(["node", "--print", "typeof WebSocket"], project).strip() == b"function"
        variables = {} if has_websocket else {"NODE_OPTIONS": "--experimental-websocket --no-warnings"}
        command = ["node", "--test", "--test-timeout=300000", "--test-reporter=spec", "--test-reporter-destination=stdout"]
        command += ["--test-reporter=junit", f"--test-reporter-destination={self.junit}"]
        # The report does not name the file of a test, so each file runs separately.
        return [
            Outcome(file, case.attrib["name"], _failure(case))
            for file in files
            for case in self.execute([*command, f"tests/{Path(file).name}"], project, variables)
        ]


def _correct(source: Path, entry: TestDifference) -> None:
    """Replaces the wrong result that a test expects."""
    file = source / entry.file
    text = file.read_text()
    if text.count(entry.released) != 1:
        raise CheckError(f"{entry.file} must contain {entry.released!r} exactly once")
    file.write_text(text.replace(entry.released, entry.today))


def _check(suite: Suite, differences: Differences) -> Report:
    run = suite.run
    files = suite.files()
    if not files:
        return Report()
    entries = [entry for entry in differences.tests if run.selects(entry.release, entry.file)]
    listed = {(entry.file, entry.test): entry for entry in entries if entry.file.startswith(suite.directory)}
    outcomes = suite.test(files)
    report = Report(ran=len(outcomes))
    corrected = set()
    for outcome in outcomes:
        if outcome.failure is None:
            continue
        entry = listed.pop((outcome.file, outcome.test), None)
        if entry is None or entry.failure not in outcome.failure:
            report.problems.append(f"{outcome.file}: {outcome.test}: {outcome.failure}")
        else:
            _correct(run.source, entry)
            corrected.add(entry.file)
            report.listed += 1
    report.problems += [f"a listed difference no longer occurs: {entry}" for entry in listed.values()]
    # A test stops at its first failure. Only a second run shows that the rest of it passes.
    for outcome in suite.test(sorted(corrected)) if corrected else []:
        if outcome.failure is not None:
            report.problems.append(f"{outcome.file}: {outcome.test}, with the listed corrections: {outcome.failure}")
    return report


def check_python(run: Run, differences: Differences) -> Report:
    return _check(Python(run), differences)


def check_typescript(run: Run, differences: Differences) -> Report:
    return _check(TypeScript(run), differences)
