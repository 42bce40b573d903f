"""Runs the released clients' tests and examples, and the released guides' commands, against today's binary."""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

import clients
import guides
from differences import Differences
from release import RELEASES, CheckError, Report, Run, clear_environment

SUITES = {"python": clients.check_python, "typescript": clients.check_typescript, "guides": guides.check}


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/released/programs/check", description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--release", action="append", choices=RELEASES, help="check only this release; repeatable")
    parser.add_argument("--suite", action="append", choices=SUITES, help="run only this suite; repeatable")
    parser.add_argument("--only", default="", metavar="TEXT", help="run only the test files or pages whose path contains TEXT")
    parser.add_argument("--logs", type=Path, required=True, metavar="DIRECTORY", help="keep the suites' output here")
    return parser.parse_args()


def run_suite(arguments: argparse.Namespace, commit: str, suite: str, differences: Differences) -> Report:
    log = arguments.logs.resolve() / f"{commit}-{suite}.log"
    with tempfile.TemporaryDirectory() as source, log.open("w") as output:
        run = Run(RELEASES[commit], Path(source), arguments.binary.resolve(), arguments.only, output)
        try:
            run.release.extract(run.source)
            report = SUITES[suite](run, differences)
        except CheckError as error:
            report = Report(problems=[str(error)])
    if report.ran == 0 and not report.problems:
        report.problems.append("nothing ran")
    print(f"{commit} {suite}: {report.ran} ran, {report.listed} listed differences, {len(report.problems)} problems; see {log}")
    for problem in report.problems:
        print(f"FAILED: {problem}")
    sys.stdout.flush()
    return report


def main() -> int:
    arguments = parse_arguments()
    if not arguments.binary.is_file():
        sys.exit(f"{arguments.binary} is not a file")
    arguments.logs.mkdir(parents=True, exist_ok=True)
    clear_environment()
    differences = Differences.load()
    commits = arguments.release or RELEASES
    reports = [run_suite(arguments, commit, suite, differences) for commit in commits for suite in arguments.suite or SUITES]
    return 1 if any(report.problems for report in reports) else 0


if __name__ == "__main__":
    sys.exit(main())
