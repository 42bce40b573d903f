"""A revocation list in the CA file: a listed node receives nothing, and the other nodes serve the client."""

from __future__ import annotations

import asyncio
import shutil
import socket
import ssl
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc
import pytest
from cluster import Cluster
from ports import free_port
from test_tls import KEY, openssl

from counterfoil import AsyncClient, Client, NoAnswer, Options, Tls, tunnel
from counterfoil.messages import CreateAccount, MassCancel

TOKEN = "cf_secret"
BRIEF = Options(deadline=1.5, session_deadline=1.5)
COMMAND = MassCancel(account_id=1001)
REVOKED = "the node's certificate is revoked"


class RecordingNode:
    """A TLS server that records the token of every call, and returns an empty response."""

    def __init__(self, certificate: Path, port: int) -> None:
        self.port = port
        self.endpoint = f"127.0.0.1:{port}"
        self.tokens: list[str] = []
        key = certificate.with_name(f"{certificate.stem}-key.pem")
        self._server = grpc.server(ThreadPoolExecutor(4), handlers=[self])
        self._server.add_secure_port(self.endpoint, grpc.ssl_server_credentials([(key.read_bytes(), certificate.read_bytes())]))
        self._server.start()

    def service(self, call: Any) -> Any:
        self.tokens.append(dict(call.invocation_metadata).get("authorization", ""))
        return grpc.unary_unary_rpc_method_handler(lambda *_: b"")

    def stop(self) -> None:
        self._server.stop(None).wait()


StartNode = Callable[..., RecordingNode]


@pytest.fixture
def start_node() -> Iterator[StartNode]:
    nodes: list[RecordingNode] = []

    def start(certificate: Path, port: int = 0) -> RecordingNode:
        nodes.append(RecordingNode(certificate, port or free_port()))
        return nodes[-1]

    yield start
    for node in nodes:
        node.stop()


def certs(binary: str, directory: Path, *arguments: str) -> None:
    subprocess.run([binary, "certs", f"--dir={directory}", *arguments], check=True, capture_output=True)


@pytest.fixture
def files(binary: str, tmp_path: Path) -> Path:
    """Returns a directory with the node certificates `good` and `stolen`. Its CA file lists `stolen`."""
    for name in ("good", "thief"):
        certs(binary, tmp_path, "node", name, "--host=127.0.0.1", "--host=node.example")
    for suffix in (".pem", "-key.pem"):
        shutil.copy(tmp_path / f"thief{suffix}", tmp_path / f"stolen{suffix}")
    shutil.copy(tmp_path / "node-ca.pem", tmp_path / "without-list.pem")
    certs(binary, tmp_path, "revoke", "thief")
    return tmp_path


def connect(files: Path, *nodes: RecordingNode, options: Options | None = None, server_name: str = "") -> Client:
    tls = Tls(ca=files / "node-ca.pem", server_name=server_name)
    return Client([node.endpoint for node in nodes], tls=tls, token=TOKEN, options=options)


def send_in_session(client: Client) -> object:
    with client.session() as session:
        return session.send(COMMAND).result()


@pytest.mark.parametrize("use", [Client.get_status, lambda client: next(iter(client.watch(from_sequence=1))), send_in_session])
def test_a_revoked_node_receives_nothing(files: Path, start_node: StartNode, use: Callable[[Client], object]) -> None:
    stolen = start_node(files / "stolen.pem")
    stopped = start_node(files / "good.pem")
    stopped.stop()
    with connect(files, stolen, stopped, options=BRIEF) as client, pytest.raises(NoAnswer) as error:
        use(client)
    assert stolen.tokens == []
    assert f"{stolen.endpoint}: {REVOKED}" in str(error.value)
    assert f"{stopped.endpoint}: " in str(error.value)


def test_the_client_fails_over_from_a_revoked_node(files: Path, start_node: StartNode, monkeypatch: pytest.MonkeyPatch) -> None:
    # gRPC would skip an ordinary proxy for these hosts.
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    stolen, good = start_node(files / "stolen.pem"), start_node(files / "good.pem")

    async def call() -> None:
        async with AsyncClient([stolen.endpoint, good.endpoint], tls=Tls(ca=files / "node-ca.pem"), token=TOKEN) as client:
            await client.get_status()

    asyncio.run(call())
    assert stolen.tokens == []
    assert set(good.tokens) == {f"Bearer {TOKEN}"}


def test_each_reconnection_is_checked(binary: str, files: Path, start_node: StartNode) -> None:
    first = start_node(files / "good.pem")
    with connect(files, first, options=Options(deadline=3)) as client:
        client.get_status()
        first.stop()
        stolen = start_node(files / "stolen.pem", first.port)
        with pytest.raises(NoAnswer, match=REVOKED):
            client.get_status()
        assert stolen.tokens == []
        stolen.stop()
        certs(binary, files, "renew", "--within=400d")
        renewed = start_node(files / "good.pem", first.port)
        client.get_status()
        renewed.stop()
        with pytest.raises(NoAnswer) as error:
            client.get_status()
        assert REVOKED not in str(error.value)


def test_a_list_does_not_replace_the_other_checks(binary: str, files: Path, start_node: StartNode) -> None:
    certs(binary, files / "other", "node", "foreign", "--host=127.0.0.1")
    certs(binary, files, "node", "elsewhere", "--host=elsewhere.example")
    foreign, elsewhere = start_node(files / "other/foreign.pem"), start_node(files / "elsewhere.pem")
    with connect(files, foreign, elsewhere, options=BRIEF) as client, pytest.raises(NoAnswer, match="verify failed"):
        client.get_status()
    assert foreign.tokens == elsewhere.tokens == []
    with connect(files, elsewhere, server_name="elsewhere.example") as client:
        client.get_status()


def test_a_ca_without_a_list_can_share_the_file(binary: str, files: Path, start_node: StartNode) -> None:
    new = files / "new"
    certs(binary, new, "node", "rotated", "--host=127.0.0.1")
    (new / "node-ca.pem").write_text((new / "node-ca.pem").read_text() + (files / "node-ca.pem").read_text())
    stolen = start_node(files / "stolen.pem")
    with connect(new, stolen, start_node(new / "rotated.pem")) as client:
        client.get_status()
    assert stolen.tokens == []


def test_an_expired_openssl_list_revokes_an_intermediate_ca(tmp_path: Path, start_node: StartNode) -> None:
    openssl(tmp_path, "req", "-x509", *KEY, "-subj", "/CN=root", "-keyout", "root-key.pem", "-out", "root.pem")
    for name, issuer in (("middle", "root"), ("leaf", "middle")):
        subject = ["-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1"]
        signer = ["-CA", f"{issuer}.pem", "-CAkey", f"{issuer}-key.pem"]
        openssl(tmp_path, "req", "-x509", *KEY, *subject, *signer, "-keyout", f"{name}-key.pem", "-out", f"{name}.pem")
    (tmp_path / "leaf.pem").write_text((tmp_path / "leaf.pem").read_text() + (tmp_path / "middle.pem").read_text())
    node = start_node(tmp_path / "leaf.pem")
    (tmp_path / "index").touch()
    (tmp_path / "ca.cnf").write_text("[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\n")
    ca = ["ca", "-config", "ca.cnf", "-cert", "root.pem", "-keyfile", "root-key.pem"]

    def revoke(name: str, trusted: str) -> None:
        openssl(tmp_path, *ca, "-revoke", f"{name}.pem")
        period = ["-crl_lastupdate", "200101000000Z", "-crl_nextupdate", "200102000000Z"]
        openssl(tmp_path, *ca, "-gencrl", *period, "-out", "list.pem")
        (tmp_path / "node-ca.pem").write_text((tmp_path / f"{trusted}.pem").read_text() + (tmp_path / "list.pem").read_text())

    # The root's list has the leaf's serial number, but the root is not the leaf's issuer.
    revoke("leaf", trusted="middle")
    with connect(tmp_path, node) as client:
        client.get_status()
    node.tokens.clear()
    revoke("middle", trusted="root")
    with connect(tmp_path, node, options=BRIEF) as client, pytest.raises(NoAnswer, match=REVOKED):
        client.get_status()
    assert node.tokens == []


def test_an_unreadable_list_is_refused(files: Path) -> None:
    ca = files / "node-ca.pem"
    begin, end = "-----BEGIN X509 CRL-----", "-----END X509 CRL-----"
    certificate, rest = ca.read_text().split(begin)
    lines = rest.split(end)[0].split()
    for body in (lines, [*lines[:-1], end], ["AAAA", end], ["MAA=", end], ["?", end]):
        ca.write_text("\n".join([certificate, begin, *body]))
        with pytest.raises(ValueError, match=r"node-ca\.pem: .*revocation list"):
            Client(tls=Tls(ca=ca))


def test_an_indirect_list_is_refused(files: Path) -> None:
    def element(tag: int, *parts: bytes) -> bytes:
        return bytes([tag, sum(map(len, parts))]) + b"".join(parts)

    empty, date = element(0x30), element(0x17, b"200101000000Z")
    certificate_issuer = element(0x30, element(0x06, bytes([85, 29, 29])), element(0x04, empty))
    entry = element(0x30, element(0x02, b"\1"), date, element(0x30, certificate_issuer))
    indirect = element(0x30, element(0x30, empty, empty, date, element(0x30, entry)))
    ca = files / "without-list.pem"
    ca.write_text(ca.read_text() + ssl.DER_cert_to_PEM_cert(indirect).replace("CERTIFICATE", "X509 CRL"))
    with pytest.raises(ValueError, match="indirect"):
        Client(tls=Tls(ca=ca))


def test_only_a_list_rules_out_an_http_proxy(files: Path) -> None:
    options = Options(channel=(("grpc.enable_http_proxy", 1),))
    with Client(tls=Tls(ca=files / "without-list.pem"), options=options) as client:
        assert client._core.nodes._tunnel is None
    with pytest.raises(ValueError, match="HTTP proxy"):
        Client(tls=Tls(ca=files / "node-ca.pem"), options=options)


def test_the_tunnel_requires_its_secret(files: Path, start_node: StartNode) -> None:
    good = start_node(files / "good.pem")
    with connect(files, good) as client:
        client.get_status()
        for header in ("", f"{tunnel._SECRET_HEADER}: {'0' * 64}\r\n"):
            with socket.create_connection(("127.0.0.1", tunnel._port()), timeout=30) as local:
                local.sendall(f"CONNECT {good.endpoint} HTTP/1.0\r\n{header}\r\n".encode())
                assert local.recv(100) == b""


PROGRAM = """
import ctypes, os, signal, sys, threading
from counterfoil import Client, Options, Tls

def connect():
    return Client(sys.argv[1], tls=Tls(ca=sys.argv[2], server_name="node.example"), options=Options(deadline=5))

def outlive_main_thread():
    threading.main_thread().join()
    connect().get_status()

client = connect()
client.get_status()
# Never free the client: grpcio 1.60 can hang in a child that destroys an open channel, even without a tunnel.
ctypes.pythonapi.Py_IncRef(ctypes.py_object(client))
if not os.fork():
    signal.alarm(30)
    sys.exit()
assert os.wait()[1] == 0
client.get_status()
threading.Thread(target=outlive_main_thread).start()
"""


def test_the_tunnel_outlives_a_forked_child_and_the_main_thread(files: Path, start_node: StartNode) -> None:
    endpoint = f"localhost:{start_node(files / 'good.pem').port}"
    command = [sys.executable, "-W", "ignore::DeprecationWarning", "-c", PROGRAM, endpoint, str(files / "node-ca.pem")]
    done = subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def test_a_cluster_serves_a_client_that_refuses_its_leader(binary: str, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "data", secure=True) as cluster:
        leader = 1
        certs(binary, cluster.certificates, "node", "own", "--host=127.0.0.1", "--host=localhost")
        certificate, key = cluster.credentials("own")
        cluster.stop(leader)
        cluster.start(leader, settings=[f"tls.certificate_file={certificate}", f"tls.key_file={key}"])
        # Only the client gets the list, so the revoked node can remain the leader.
        copy = shutil.copytree(cluster.certificates, tmp_path / "copy")
        certs(binary, copy, "revoke", "own")
        with Client(cluster.endpoints, tls=Tls(cluster.certificates / "node-ca.pem", *cluster.credentials())) as client:
            client.execute(CreateAccount(account_id=1001))
            if cluster.leader(leader) != leader:
                client.transfer_leadership(node_id=leader)
        cluster.wait_for("the new leader", lambda: cluster.leader(2) == leader)
        tls = Tls(copy / "node-ca.pem", *cluster.credentials())
        with Client(cluster.endpoint(leader), tls=tls, options=BRIEF) as client, pytest.raises(NoAnswer, match=REVOKED):
            client.get_status()
        with Client(cluster.endpoints, tls=tls) as client:
            assert client.get_status().node_id != leader
            assert client.execute(COMMAND).position
            assert next(iter(client.watch(from_sequence=1))).events
            with client.session() as session:
                results = session.send_batch([COMMAND] * 8000).result()
            assert [result.rejection for result in results if result.rejection] == []
