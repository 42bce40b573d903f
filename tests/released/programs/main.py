"""Runs the last release's guides and client examples against today's binary."""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

import clients
import guides
import steps
from release import CheckError, Run, clear_environment, last_release

SUITES = {"python": clients.check_python, "typescript": clients.check_typescript, "guides": guides.check}


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/released/programs/check", description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--suite", action="append", choices=SUITES, help="run only this suite; repeatable")
    parser.add_argument("--only", default="", metavar="TEXT", help="run only the test files or pages whose path contains TEXT")
    parser.add_argument("--logs", type=Path, required=True, metavar="DIRECTORY", help="keep the suites' output here")
    return parser.parse_args()


def run_suite(arguments: argparse.Namespace, suite: str, expected: list[steps.Expected]) -> bool:
    """Returns whether the suite passed."""
    log = arguments.logs.resolve() / f"{suite}.log"
    with tempfile.TemporaryDirectory() as source, log.open("w") as output:
        try:
            run = Run(last_release(), Path(source), arguments.binary.resolve(), arguments.only, output)
            run.extract()
            report = SUITES[suite](run)
            print(f"{suite}: {report.ran} ran, with {len(report.differences)} differences; see {log}")
            problems = steps.problems(report, expected) if report.ran else ["nothing ran"]
        except CheckError as error:
            problems = [str(error)]
    for problem in problems:
        print(f"FAILED: {suite}: {problem}")
    sys.stdout.flush()
    return not problems


def main() -> int:
    arguments = parse_arguments()
    if not arguments.binary.is_file():
        sys.exit(f"{arguments.binary} is not a file")
    arguments.logs.mkdir(parents=True, exist_ok=True)
    clear_environment()
    expected = steps.load()
    passed = [run_suite(arguments, suite, expected) for suite in arguments.suite or SUITES]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
