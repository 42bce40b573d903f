"""Runs a released client's examples, and the code of its guide, through the release's own tests of them."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from abc import ABC, abstractmethod
from pathlib import Path
from xml.etree import ElementTree

from release import CheckError, Difference, Report, Run, output_of


class Suite(ABC):
    """The tests of one client. A file is named by its path in the repository."""

    directory: str
    names: tuple[str, ...]

    def __init__(self, run: Run) -> None:
        self.run = run
        self.junit = run.source / "junit.xml"

    def check(self) -> Report:
        """Reports each test that fails or is skipped as a difference."""
        paths = [f"{self.directory}/tests/{name}" for name in self.names]
        report = Report(files=[path for path in paths if self.run.only in path])
        for file in report.files:
            for case in self.test(file):
                report.ran += 1
                if failure := _failure(case):
                    report.differences.append(Difference(file, case.attrib["name"], failure))
        return report

    @abstractmethod
    def test(self, file: str) -> list[ElementTree.Element]: ...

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
    names = ("test_docs.py", "test_examples.py", "test_market_maker.py", "test_wallet.py")

    def test(self, file: str) -> list[ElementTree.Element]:
        package = self.run.source / self.directory
        options = ["-q", "-p", "no:cacheprovider", "--timeout=120", f"--junit-xml={self.junit}"]
        command = [sys.executable, "-B", "-m", "pytest", *options, str(self.run.source / file)]
        return self.execute(command, package, {"PYTHONPATH": str(package / "src")})


class TypeScript(Suite):
    directory = "clients/typescript"
    names = ("examples.test.js",)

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

    def test(self, file: str) -> list[ElementTree.Element]:
        project = self._install()
        has_websocket = output_of(["node", "--print", "typeof WebSocket"], project).strip() == b"function"
        variables = {} if has_websocket else {"NODE_OPTIONS": "--experimental-websocket --no-warnings"}
        command = ["node", "--test", "--test-timeout=300000", "--test-reporter=spec", "--test-reporter-destination=stdout"]
        command += ["--test-reporter=junit", f"--test-reporter-destination={self.junit}"]
        return self.execute([*command, f"tests/{Path(file).name}"], project, variables)


def check_python(run: Run) -> Report:
    return Python(run).check()


def check_typescript(run: Run) -> Report:
    return TypeScript(run).check()
