"""A private PostgreSQL server, and a proxy that injects faults into connections to it."""

import contextlib
import json
import os
import pwd
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
from decimal import Decimal
from pathlib import Path
from typing import Any

from ports import free_port
from support import disconnect, wait_until

PASSWORD = "correct horse@battery/staple"
# PostgreSQL refuses to run as root.
UNPRIVILEGED_USER = "nobody"


def program_directory() -> Path | None:
    """Returns the directory of the server's programs, if it is installed. Debian does not put them on the PATH."""
    candidates = [*Path("/usr/lib/postgresql").glob("*/bin/initdb"), *filter(None, [shutil.which("initdb")])]
    return Path(candidates[0]).resolve().parent if candidates else None


class Postgres:
    """A server in a temporary directory. The role `exporter` connects over TCP with a password, and owns a database."""

    def __init__(self, programs: Path, parent: str | None = None) -> None:
        self.programs = programs
        self.directory = Path(tempfile.mkdtemp(prefix="counterfoil-postgres-", dir=parent))
        self.port = free_port()
        self.settings = {"port": self.port, "listen_addresses": "127.0.0.1", "unix_socket_directories": self.directory}
        self.process: subprocess.Popen[bytes] | None = None
        self.options: dict[str, Any] = {"cwd": self.directory}

    def enable_tls(self, certificate: Path, key: Path) -> None:
        self.settings["ssl"] = "on"
        for setting, source in (("ssl_cert_file", certificate), ("ssl_key_file", key)):
            self.settings[setting] = copy = self.directory / source.name
            copy.write_bytes(source.read_bytes())
            copy.chmod(0o600)

    def create(self) -> None:
        if os.geteuid() == 0:
            user = pwd.getpwnam(UNPRIVILEGED_USER)
            self.options |= {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
            for path in [self.directory, *self.directory.iterdir()]:
                os.chown(path, user.pw_uid, user.pw_gid)
        command = [self.programs / "initdb", "--username=postgres", "--encoding=UTF8", "--locale=C", "--no-sync", "data"]
        command += ["--auth-local=trust", "--auth-host=scram-sha-256"]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL, **self.options)
        self.start()
        self.execute(f"CREATE ROLE exporter LOGIN PASSWORD '{PASSWORD}'", "postgres")
        self.execute("CREATE DATABASE ledger OWNER exporter", "postgres")

    def remove(self) -> None:
        self.crash()
        shutil.rmtree(self.directory)

    def start(self) -> None:
        command = [self.programs / "postgres", "-D", "data", *(f"--{name}={value}" for name, value in self.settings.items())]
        with (self.directory / "log").open("ab") as log:
            self.process = process = subprocess.Popen(command, stdout=log, stderr=log, **self.options)

        def is_ready() -> bool:
            assert process.poll() is None, (self.directory / "log").read_text()
            return self.psql("SELECT 1", "postgres").returncode == 0

        wait_until(is_ready, "PostgreSQL to start")

    def crash(self) -> None:
        """Aborts all server processes without a checkpoint. The next start runs crash recovery."""
        if self.process:
            self.process.send_signal(signal.SIGQUIT)
            self.process.wait()

    def url(self, query: str = "", port: int = 0, host: str = "127.0.0.1") -> str:
        return f"postgresql://exporter@{host}:{port or self.port}/ledger?{query}"

    def cursor(self, schema: str) -> int:
        """Returns the sequence of an export's cursor, or 0 if it cannot be read."""
        return int(self.psql(f"SELECT sequence FROM {schema}.export_cursor", "ledger").stdout or 0)

    def psql(self, sql: str, database: str) -> subprocess.CompletedProcess[str]:
        server = [f"--host={self.directory}", f"--port={self.port}", "--username=postgres", f"--dbname={database}"]
        command = [self.programs / "psql", "-XAtq", *server, "--command", sql]
        environment = {"PGCLIENTENCODING": "UTF8", "PGTZ": "UTC"}
        return subprocess.run(command, capture_output=True, text=True, check=False, env=environment)

    def execute(self, sql: str, database: str = "ledger") -> str:
        done = self.psql(sql, database)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def rows(self, query: str) -> list[tuple[Any, ...]]:
        """Returns the rows of a query whose columns have distinct names. Fractional numbers are `Decimal`."""
        rows = json.loads(self.execute(f"SELECT coalesce(json_agg(q), '[]') FROM ({query}) q"), parse_float=Decimal)
        return [tuple(row.values()) for row in rows]


class Proxy:
    """Forwards unencrypted connections to a server, and injects one fault at the first commit that follows a COPY.

    | Fault | Effect |
    | --- | --- |
    | `lose-request` | The connection closes before the server receives the commit |
    | `lose-response` | The server commits, and the connection closes before the client receives the response |
    | `hang` | The commit is discarded, and the connection stays open in both directions |
    | `read-only` | Instead, sessions are read-only from the start, as on a standby |
    """

    def __init__(self, server_port: int, fault: str) -> None:
        self.server_port, self.fault = server_port, fault
        self.injected = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self.listener.getsockname()[1]
        self.sockets = [self.listener]
        threading.Thread(target=self.accept, daemon=True).start()

    def close(self) -> None:
        disconnect(*self.sockets)
        for each in self.sockets:
            each.close()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                server = socket.create_connection(("127.0.0.1", self.server_port))
                self.sockets += [client, server]
                committing = threading.Event()
                for direction in (self.forward_requests, self.forward_responses):
                    threading.Thread(target=direction, args=(client, server, committing), daemon=True).start()

    def forward_requests(self, client: socket.socket, server: socket.socket, committing: threading.Event) -> None:
        has_copied = False
        with contextlib.suppress(OSError):
            if self.fault == "read-only":
                startup = client.recv(1 << 16)[4:-1] + b"default_transaction_read_only\0on\0\0"
                server.sendall((len(startup) + 4).to_bytes(4, "big") + startup)
            while data := client.recv(1 << 16):
                has_copied |= b"COPY " in data
                if has_copied and b"COMMIT\0" in data and not self.injected.is_set():
                    self.injected.set()
                    committing.set()
                    if self.fault == "hang":
                        return
                    if self.fault == "lose-request":
                        break
                server.sendall(data)
        disconnect(client, server)

    def forward_responses(self, client: socket.socket, server: socket.socket, committing: threading.Event) -> None:
        with contextlib.suppress(OSError):
            while (data := server.recv(1 << 16)) and not committing.is_set():
                client.sendall(data)
        if not (committing.is_set() and self.fault == "hang"):
            disconnect(client, server)
