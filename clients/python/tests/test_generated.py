"""Checks that the code generated from proto/, and the newest API level, are up to date."""

from __future__ import annotations

import subprocess
from pathlib import Path

from counterfoil import Client, api_level
from counterfoil.v1.cluster_pb2 import GetStatusRequest


def test_generated_code_is_up_to_date() -> None:
    generate = Path(__file__).resolve().parents[1] / "generate"
    done = subprocess.run([generate, "--check"], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def test_the_client_knows_the_newest_level(client: Client) -> None:
    assert client.stubs.cluster.GetStatus(GetStatusRequest()).feature_level_known == api_level.NEWEST
