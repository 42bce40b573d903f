"""Plays the stories of a seed on a new ledger, and passes each step to the checker."""

import contextlib
import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from checker import Checker
from cluster import DevCluster
from recorder import Recorder, Step
from stories import play

# A run continues for this long while a kind of command or undo has not succeeded.
EXTRA_STEPS_MAX = 3_000


@dataclass
class Run:
    cluster: DevCluster
    steps: list[Step]
    checker: Checker
    transcript: Path


@contextlib.contextmanager
def start_run(binary: Path, directory: Path, seed: int, steps: int, is_level_3: bool = False) -> Iterator[Run]:
    """Yields a finished run whose node is still up."""
    checker = Checker()
    overdue: set[str] = set()
    transcript = directory / "steps.jsonl"
    with DevCluster(binary, directory, size=1, options=["--bare"]) as cluster:
        with contextlib.closing(Recorder(cluster)) as recorder, transcript.open("w") as output:
            for count, step in enumerate(play(recorder, seed, is_current=not is_level_3, overdue=overdue), 1):
                print(json.dumps({"sequence": step.sequence, "command": step.command, "records": step.records}), file=output)
                checker.check(step)
                if count >= steps // 2 and not is_level_3:
                    overdue.clear()
                    overdue.update(checker.missing_cases())
                if step.report.is_full and count >= steps + (EXTRA_STEPS_MAX if overdue else 0):
                    break
        yield Run(cluster, recorder.steps, checker, transcript)
