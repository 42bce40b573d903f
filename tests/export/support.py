"""Helpers for all export tests: waiting, and exporter processes."""

import contextlib
import re
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

WAIT_SECONDS = 120


def wait_until(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.05)


def fast_clock() -> list[str]:
    """Returns a wrapper that runs a program with a wall clock that is one day ahead."""
    library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    assert library, "this test requires libfaketime, which is not installed"
    return ["env", f"LD_PRELOAD={library}", "FAKETIME=+1d", "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0"]


def disconnect(*sockets: socket.socket) -> None:
    for each in sockets:
        with contextlib.suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)


class Exporter:
    """A `counterfoil export` command that can be started repeatedly. It inherits no proxy or credentials."""

    def __init__(self, command: list[str | Path], log_file: Path, environment: dict[str, str]) -> None:
        self.command, self.log_file, self.environment = command, log_file, environment
        self.process: subprocess.Popen[bytes] | None = None

    def start(self, *options: str) -> None:
        with self.log_file.open("ab") as log:
            self.process = subprocess.Popen([*self.command, *options], stdout=log, stderr=log, env=self.environment)

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def wait(self) -> int:
        assert self.process
        return self.process.wait(WAIT_SECONDS)

    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def wait_until(self, condition: Callable[[], object], what: str) -> None:
        """Waits for a condition, and fails at once if the exporter exits."""
        wait_until(lambda: condition() or not self.is_running(), what)
        assert self.is_running(), self.log()

    def catch_up(self, *options: str) -> None:
        """Starts the exporter and waits until it has caught up. Repeats a start that fails, as a short `--timeout` can."""

        def has_caught_up() -> bool:
            if not self.is_running():
                assert self.process is None or "failed to read the ledger" in self.log(), self.log()
                self.start(*options)
            return "caught up" in self.log()

        wait_until(has_caught_up, "the exporter to catch up")

    def run(self, *options: str, exit_code: int = 0) -> str:
        """Exports to the current end of the ledger, and returns the log."""
        self.start("--until-end", *options)
        assert self.wait() == exit_code, self.log()
        return self.log()

    def offered_rewind(self) -> str:
        """Returns the option that the exporter's last error offers."""
        offer = re.search(r"--rewind-to (\S+)", self.log().splitlines()[-1])
        assert offer, self.log()
        return f"--rewind-to={offer[1]}"

    def log(self) -> str:
        return self.log_file.read_text()
