"""Tests of the client against a node that requires mutual TLS."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from cluster import Cluster

from counterfoil import Client, NoAnswer, Options, Tls
from counterfoil.messages import AssetKind, CreateAsset, Right, Role, SetRole

KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc"]


def openssl(directory: Path, *arguments: str) -> None:
    subprocess.run(["openssl", *arguments], cwd=directory, check=True, capture_output=True)


@pytest.fixture
def certificates(tmp_path: Path) -> Path:
    """Returns a directory with a node certificate and a client certificate, each signed by its own CA."""
    for owner, host in (("node", "IP:127.0.0.1,DNS:node-1.example"), ("client", "DNS:client")):
        ca = ["-subj", f"/CN={owner}-ca", "-keyout", f"{owner}-ca.key", "-out", f"{owner}-ca.pem"]
        openssl(tmp_path, "req", "-x509", *KEY, "-days", "1", *ca)
        name = ["-subj", f"/CN={owner}", "-addext", f"subjectAltName={host}"]
        openssl(tmp_path, "req", *KEY, *name, "-keyout", f"{owner}.key", "-out", f"{owner}.csr")
        by = ["-CA", f"{owner}-ca.pem", "-CAkey", f"{owner}-ca.key", "-days", "1", "-copy_extensions", "copy"]
        openssl(tmp_path, "x509", "-req", "-in", f"{owner}.csr", *by, "-out", f"{owner}.pem")
    return tmp_path


@pytest.fixture
def endpoint(binary: str, certificates: Path) -> Iterator[str]:
    """Starts a single-node cluster and returns its client endpoint."""
    files = {"certificate": "node.pem", "key": "node.key", "node_ca": "node-ca.pem", "client_ca": "client-ca.pem"}
    settings = [f"tls.{key}_file={certificates / name}" for key, name in files.items()]
    with Cluster(binary, certificates / "data", size=1, settings=[*settings, "cluster.administrator=client"]) as cluster:
        yield cluster.endpoints


def test_only_a_client_with_a_certificate_can_connect(endpoint: str, certificates: Path) -> None:
    tls = Tls(ca=certificates / "node-ca.pem", certificate=certificates / "client.pem", key=certificates / "client.key")
    with Client(endpoint, tls=tls) as client:
        client.execute(SetRole(principal="client", right=Right(role=Role.OPERATOR, everything=True), granted=True))
        client.execute(CreateAsset(asset_id=1, code="USD", scale=2, kind=AssetKind.CURRENCY))
        assert [asset.code for asset in client.list_assets()] == ["USD"]
    with Client(endpoint, options=Options(deadline=1)) as client, pytest.raises(NoAnswer):
        client.get_status()
    named = Tls(ca=tls.ca, certificate=tls.certificate, key=tls.key, server_name="node-1.example")
    with Client(endpoint, tls=named) as client:
        assert client.get_status().node_id == 1
