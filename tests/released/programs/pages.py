"""Runs the commands of one page of a released manual on a new cluster."""

from __future__ import annotations

import re
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from cluster import DevCluster

_BLOCK = re.compile(r"^```\w*\n(.*?)^```", re.MULTILINE | re.DOTALL)
# A command continues after a backslash, and inside single quotes.
_COMMAND = re.compile(
    r"^(?:\$ )?((?:counterfoil ctl|curl|kill -9|export(?= COUNTERFOIL_API_LEVEL)) (?:\\\n|'[^']*'|#.*|[^\n'])*)", re.MULTILINE
)
_HTTP_PORTS = (7701, 7702, 7703)
_TIMEOUT_SECONDS = 120


@dataclass(frozen=True)
class Page:
    # The directory from which the page's commands name their files.
    source: Path
    path: str
    dev_options: tuple[str, ...]

    def commands(self) -> list[str]:
        blocks = _BLOCK.findall((self.source / self.path).read_text())
        return [command for block in blocks for command in _COMMAND.findall(block) if _is_runnable(command)]


@dataclass(frozen=True)
class Program:
    """The binary that provides both the cluster and `ctl`, and how `ctl` is called."""

    binary: Path
    is_json: bool


@dataclass(frozen=True)
class Result:
    command: str
    status: int
    stdout: str
    stderr: str

    def statuses(self) -> dict[str, object]:
        return {"exit status": self.status, "HTTP status": re.findall(r"^HTTP status (\d+)$", self.stderr, re.MULTILINE)}


def _is_runnable(command: str) -> bool:
    """Excludes requests to hosts other than the `dev` cluster, and streams, which do not end."""
    return not command.startswith("curl") or ("http://127.0.0.1:770" in command and " -N " not in command)


def _prelude(program: Program, cluster: DevCluster) -> str:
    """Returns the shell code that directs a page's commands, as they are typed, to `cluster`."""
    output = "--output json" if program.is_json else ""
    options = ['--silent --show-error --noproxy "*" --write-out "%{stderr}HTTP status %{http_code}\\n"']
    options += [
        f"--connect-to 127.0.0.1:{port}:{cluster.url(node).removeprefix('http://')}"
        for node, port in zip(cluster.members, _HTTP_PORTS, strict=True)
    ]
    return (
        f'counterfoil() {{ COUNTERFOIL_ENDPOINT={cluster.endpoints} "$0" "$1" {output} "${{@:2}}"; }}\n'
        f'curl() {{ command curl {" ".join(options)} "$@"; }}\n'
    )


def run_page(page: Page, program: Program) -> list[Result]:
    """Returns the result of each command but `kill`, which crashes the leader, and `export`, which affects the later ones."""
    results = []
    exports = ""
    with (
        tempfile.TemporaryDirectory() as directory,
        DevCluster(program.binary, Path(directory), options=page.dev_options) as cluster,
    ):
        for command in page.commands():
            if command.startswith("kill"):
                cluster.kill(cluster.leader())
                continue
            if command.startswith("export"):
                exports += f"{command}\n"
                continue
            done = subprocess.run(
                ["bash", "-c", _prelude(program, cluster) + exports + command, program.binary],
                cwd=page.source,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                timeout=_TIMEOUT_SECONDS,
                check=False,
            )
            line = " ".join(command.replace("\\\n", " ").split())
            results.append(Result(line, done.returncode, done.stdout, done.stderr))
    return results
