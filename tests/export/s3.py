"""Object stores on loopback: a small one that injects faults, and SeaweedFS."""

import hashlib
import json
import re
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, quote, unquote, urlsplit

from ports import free_port
from support import wait_until

BUCKET = "bucket"
# The access key and the secret key.
KEY = "counterfoil"


def store_options(port: int) -> list[str]:
    endpoint = f"endpoint=http://127.0.0.1:{port}"
    return [endpoint, "allow_http=true", "region=us-east-1", f"access_key_id={KEY}", f"secret_access_key={KEY}"]


class FaultyStore(ThreadingHTTPServer):
    """Stores objects in a directory. `faults` has the status and error code of the next request of a kind, such as COPY."""

    def __init__(self, directory: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.directory = directory
        self.faults: dict[str, tuple[int, str]] = {}
        # Requests are atomic, as on S3. An abandoned request can overlap with its retry.
        self.lock = threading.Lock()
        self.options = store_options(self.server_port)
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: FaultyStore

    def log_message(self, *_: object) -> None:
        """Discards the access log."""

    def respond(self) -> None:
        request = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with self.server.lock:
            status, body = self.execute(request)
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("ETag", '"unused"')
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_GET = do_HEAD = do_PUT = do_DELETE = respond  # noqa: N815

    def execute(self, body: bytes) -> tuple[int, bytes]:
        url = urlsplit(self.path)
        if "list-type" in url.query:
            return 200, self.listing(parse_qs(url.query)["prefix"][0])
        source = self.headers.get("x-amz-copy-source")
        if fault := self.server.faults.pop("COPY" if source else self.command, None):
            return fault[0], f"<Error><Code>{fault[1]}</Code></Error>".encode()
        file = self.file(url.path)
        if self.command == "PUT":
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(self.file(source).read_bytes() if source else body)
            return 200, b""
        if self.command == "DELETE":
            file.unlink(missing_ok=True)
            return 204, b""
        return (200, file.read_bytes()) if file.exists() else (404, b"")

    def file(self, path: str) -> Path:
        return self.server.directory / unquote(path).lstrip("/").removeprefix(f"{BUCKET}/")

    def listing(self, prefix: str) -> bytes:
        entries = "".join(
            f"<Contents><Key>{file.relative_to(self.server.directory)}</Key><Size>{file.stat().st_size}</Size>"
            "<LastModified>2026-01-01T00:00:00Z</LastModified></Contents>"
            for file in self.file(prefix).rglob("*")
            if file.is_file()
        )
        return f"<ListBucketResult>{entries}</ListBucketResult>".encode()


class SeaweedFs:
    """A SeaweedFS server: an independent implementation of the S3 API."""

    def __init__(self, weed: Path, directory: Path) -> None:
        self.port = free_port()
        self.options = store_options(self.port)
        credentials = [{"accessKey": KEY, "secretKey": KEY}]
        identity = {"name": KEY, "credentials": credentials, "actions": ["Admin", "Read", "Write", "List"]}
        (directory / "s3.json").write_text(json.dumps({"identities": [identity]}))
        command = [weed, "server", "-s3", "-s3.config=s3.json", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", f"-dir={directory}"]
        command += ["-master.telemetry=false", "-master.volumeSizeLimitMB=256"]
        command += [f"-s3.port={self.port}", f"-s3.port.grpc={free_port()}", "-s3.port.iceberg=0"]
        for service in ("master", "volume", "filer"):
            command += [f"-{service}.port={free_port()}", f"-{service}.port.grpc={free_port()}"]
        with (directory / "log").open("wb") as log:
            self.process = subprocess.Popen(command, cwd=directory, stdout=log, stderr=log, env={})

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def create_bucket(self) -> None:
        wait_until(lambda: self.curl("PUT", "").returncode == 0, "SeaweedFS to start")

    def curl(self, method: str, path: str, body: bytes | None = None) -> subprocess.CompletedProcess[bytes]:
        command = ["curl", "-sSf", "--noproxy", "*", "-X", method, f"http://127.0.0.1:{self.port}/{BUCKET}{path}"]
        command += ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{KEY}:{KEY}"]
        command += ["-H", f"x-amz-content-sha256: {hashlib.sha256(body or b'').hexdigest()}"]
        if body is not None:
            command += ["-H", "Content-Type: application/octet-stream", "--data-binary", "@-"]
        return subprocess.run(command, input=body, capture_output=True, check=False)

    def request(self, method: str, key: str, body: bytes | None = None) -> bytes:
        done = self.curl(method, f"/{quote(key)}" if key else "", body)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def keys(self, prefix: str) -> list[str]:
        listing = self.request("GET", "").decode()
        assert "<IsTruncated>true" not in listing
        return re.findall(f"<Key>({prefix}/[^<]*[^</])</Key>", listing)
