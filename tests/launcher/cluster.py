"""The local clusters of all Python tests and benchmarks.

`DevCluster` runs `counterfoil dev`, which restarts a killed node. `Cluster` has `dev` create the configuration and then runs
the nodes itself, so a killed node stays down.
"""

from __future__ import annotations

import base64
import itertools
import json
import os
import re
import signal
import ssl
import subprocess
import time
import urllib.error
import urllib.request
import weakref
from collections.abc import Callable, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any, TypeVar, cast

from ports import HTTP_OFFSET, reserve_ports

Json = dict[str, Any]
T = TypeVar("T")

NODES = 3
ADMINISTRATOR = "admin"
RETRIES_MAX = 50


class Refused(Exception):
    """A request failed or a command was rejected."""


class ClusterApi:
    """The addresses of a local cluster, and requests to it."""

    timeout_seconds = 60

    def __init__(self, binary: str | Path, directory: Path, port: int | None, secure: bool, size: int) -> None:
        if port is None:
            port, reservation = reserve_ports()
            weakref.finalize(self, reservation.close)
        self.binary = str(binary)
        self.directory = directory
        self.port = port
        self.secure = secure
        self.members = range(1, size + 1)
        self.endpoints = ",".join(map(self.endpoint, self.members))
        self.certificates = directory / "certificates"
        self._ids = itertools.count(1)

    def check(self) -> None:
        """Fails if a process has exited unexpectedly, because responses on its ports would come from another process."""
        raise NotImplementedError

    def wait_for(self, what: str, condition: Callable[[], T | None]) -> T:
        """Polls `condition` until its result is true, and returns that result."""
        deadline = time.monotonic() + self.timeout_seconds
        while True:
            result = condition()
            self.check()
            if result:
                return result
            if time.monotonic() > deadline:
                raise TimeoutError(f"timed out waiting for {what} in {self.directory}")
            time.sleep(0.02)

    def endpoint(self, node: int) -> str:
        return f"127.0.0.1:{self.port + node - 1}"

    def url(self, node: int) -> str:
        return f"{'https' if self.secure else 'http'}://127.0.0.1:{self.port + HTTP_OFFSET + node - 1}"

    def credentials(self, name: str = ADMINISTRATOR) -> tuple[Path, Path]:
        """Returns the paths of a principal's certificate and key."""
        return self.certificates / f"{name}.pem", self.certificates / f"{name}-key.pem"

    def tls_options(self, name: str = ADMINISTRATOR) -> list[str]:
        """Returns the command-line options that authenticate a client as `name`."""
        if not self.secure:
            return []
        certificate, key = self.credentials(name)
        return [f"--ca-file={self.certificates}/node-ca.pem", f"--certificate-file={certificate}", f"--key-file={key}"]

    @cached_property
    def tls(self) -> ssl.SSLContext | None:
        """The administrator's TLS context."""
        if not self.secure:
            return None
        tls = ssl.create_default_context(cafile=self.certificates / "node-ca.pem")
        tls.verify_flags |= ssl.VERIFY_X509_STRICT  # The default since Python 3.13.
        tls.load_cert_chain(*self.credentials())
        return tls

    def ctl(self, *words: str, node: int = 1) -> str:
        """Runs `counterfoil ctl` as the administrator, and returns its output."""
        command = [self.binary, "ctl", "--endpoint", self.endpoint(node), *self.tls_options(), *words]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Refused(f"{words}: {done.stderr}")
        return done.stdout

    def status(self, node: int) -> Json:
        """Returns a node's status, which is empty if the node cannot serve requests."""
        try:
            return cast(Json, json.loads(self.ctl("--timeout", "1", "--output", "json", "cluster", "status", node=node)))
        except Refused:
            return {}

    def leader(self, node: int | None = None, excluded: int = 0) -> int:
        """Waits until `node`, or any node, reports a leader other than `excluded`. Returns the leader's id."""
        nodes = itertools.cycle([node] if node else self.members)

        def reported() -> int | None:
            leader = self.status(next(nodes)).get("leader_id")
            return None if leader == excluded else leader

        return self.wait_for("a leader", reported)

    def call(self, node: int, name: str, request: Json) -> Json:
        """Calls the HTTP API, retrying while the node is unreachable or has no leader."""
        body = json.dumps(request).encode()
        retries = 0
        while True:
            query = urllib.request.Request(f"{self.url(node)}/v1/{name}", body, {"Content-Type": "application/json"})
            try:
                with urllib.request.urlopen(query, timeout=20, context=self.tls) as response:
                    return cast(Json, json.load(response))
            except urllib.error.HTTPError as error:
                if error.code < 429 or retries > RETRIES_MAX:
                    raise Refused(f"{name}: {error.read().decode()}") from error
            except OSError:
                if retries > RETRIES_MAX:
                    raise
            retries += 1
            time.sleep(0.2)

    def submit(self, node: int, *bodies: Json) -> list[Json]:
        """Submits commands and returns their results. Raises `Refused` if any command is rejected."""
        commands = [{"id": self.id(), **body} for body in bodies]
        results: list[Json] = self.call(node, "CommandService/Submit", {"commands": commands})["results"]
        for body, result in zip(bodies, results, strict=True):
            if "rejection" in result:
                raise Refused(f"{body}: {result['rejection']}")
        return results

    def id(self) -> str:
        """Returns a new command id."""
        return base64.b64encode(next(self._ids).to_bytes(16, "big")).decode()


class DevCluster(ClusterApi):
    """A running `counterfoil dev`, with the demo data unless `options` has `--bare`."""

    def __init__(
        self,
        binary: str | Path,
        directory: Path,
        port: int | None = None,
        *,
        secure: bool = False,
        size: int = NODES,
        options: Sequence[str] = (),
    ) -> None:
        super().__init__(binary, directory, port, secure, size)
        self._options = [f"--dir={directory}", f"--port={self.port}", f"--nodes={size}", *options]
        if secure:
            self._options.append("--secure")
        self._output = directory / "dev.out"

    def __enter__(self) -> DevCluster:
        self.directory.mkdir(exist_ok=True)
        with self._output.open("w") as output:
            self._process = subprocess.Popen([self.binary, "dev", *self._options], stdout=output, stderr=output)
        try:
            self.printed(r"ready: (\S+)")
        except BaseException:
            self._stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        if self._stop() != 0:
            raise self._exit_error()

    def _stop(self) -> int:
        self._process.terminate()
        return self._process.wait(self.timeout_seconds)

    def _exit_error(self) -> RuntimeError:
        return RuntimeError(f"counterfoil dev exited with status {self._process.returncode}:\n{self._output.read_text()}")

    def check(self) -> None:
        if self._process.poll() is not None:
            raise self._exit_error()

    def printed(self, pattern: str) -> str:
        """Waits for a line that starts with `pattern`, and returns the group of its last match."""
        line = re.compile(f"^{pattern}.*\n", re.MULTILINE)
        return str(self.wait_for(f"the output {pattern}", lambda: line.findall(self._output.read_text()))[-1])

    def pid(self, node: int) -> int:
        """Returns the id of a node's latest process."""
        return int(self.printed(rf"node {node}: pid (\d+)"))

    def kill(self, node: int) -> None:
        """Crashes a node. `dev` restarts it after half a second."""
        os.kill(self.pid(node), signal.SIGKILL)


class Cluster(ClusterApi):
    """Nodes without demo data, which the caller starts and stops. Existing configuration files in `directory` are reused.

    `settings` have the form `section.key=value`. `wrapper` executes each node without forking, like `env` or `valgrind`.
    """

    def __init__(
        self,
        binary: str | Path,
        directory: Path,
        port: int | None = None,
        *,
        secure: bool = False,
        size: int = NODES,
        settings: Sequence[str] = (),
        wrapper: Sequence[str] = (),
    ) -> None:
        super().__init__(binary, directory, port, secure, size)
        self.nodes: dict[int, subprocess.Popen[bytes]] = {}
        self.settings = settings
        self._wrapper = wrapper

    def __enter__(self) -> Cluster:
        if not self.config(1).exists():
            size = len(self.members)
            with DevCluster(self.binary, self.directory, self.port, secure=self.secure, size=size, options=["--bare"]):
                pass
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def config(self, node: int) -> Path:
        return self.directory / f"node-{node}.toml"

    def log(self, node: int) -> Path:
        return self.directory / f"node-{node}.log"

    def start(self, *nodes: int, settings: Sequence[str] = ()) -> None:
        """Starts the given nodes, or all members, with additional settings. Creates their targets, and does not wait."""
        overrides = [f"--set={setting}" for setting in (*self.settings, *settings)]
        for override in overrides:
            if directory := re.fullmatch(r"--set=(?:backup|archive)\.(?:second_)?target=(/.*)", override):
                Path(directory[1]).mkdir(parents=True, exist_ok=True)
        for node in nodes or self.members:
            command = [*self._wrapper, self.binary, "serve", f"--config={self.config(node)}", *overrides]
            with self.log(node).open("ab") as log:
                self.nodes[node] = subprocess.Popen(command, stdout=log, stderr=log)

    def stop(self, *nodes: int) -> None:
        """Stops the given nodes, or all, cleanly."""
        self._end(signal.SIGTERM, nodes)

    def kill(self, *nodes: int) -> None:
        """Crashes the given nodes, or all."""
        self._end(signal.SIGKILL, nodes)

    def fail_leaders(self, seconds: float) -> int:
        """Kills and pauses the leader in turns, at least once each, until the time is up. Returns the number of failures."""
        end, failures = time.monotonic() + seconds, 0
        while failures < 2 or time.monotonic() < end:
            time.sleep(2)
            leader, is_killed = self.leader(), failures % 2 == 0
            self.kill(leader) if is_killed else self.nodes[leader].send_signal(signal.SIGSTOP)
            self.leader(leader % len(self.members) + 1, excluded=leader)
            self.start(leader) if is_killed else self.nodes[leader].send_signal(signal.SIGCONT)
            failures += 1
        return failures

    def _end(self, how: signal.Signals, nodes: Sequence[int]) -> None:
        processes = [self.nodes.pop(node) for node in nodes or list(self.nodes)]
        for process in processes:
            process.send_signal(how)
        for process in processes:
            process.wait()

    def check(self) -> None:
        for node, process in list(self.nodes.items()):
            if process.poll() is not None:
                raise RuntimeError(f"node {node} exited: {self.log(node).read_text()[-2_000:]}")
