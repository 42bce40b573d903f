"""Saved stream positions across a recovery that discards events."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest
from cluster import Cluster

from counterfoil import Client, RequestRefused


def create_account(cluster: Cluster, account_id: int) -> int:
    cluster.leader()
    [result] = cluster.submit(1, {"createAccount": {"accountId": account_id}})
    return int(result["position"]["sequence"])


def test_a_saved_position_resumes_only_if_the_ledger_still_has_it(binary: str, tmp_path: Path) -> None:
    data = tmp_path / "node-1"
    with Cluster(binary, tmp_path, size=1) as cluster:
        fork = create_account(cluster, 1)
        cluster.stop()
        shutil.copytree(data, tmp_path / "copy")
        cluster.start()
        with Client(cluster.endpoint(1)) as client:
            saved = client.watch(from_sequence=create_account(cluster, 2))
            next(iter(saved))
        cluster.stop()
        shutil.rmtree(data)
        shutil.copytree(tmp_path / "copy", data)
        cluster.start()
        create_account(cluster, 4)
        create_account(cluster, 5)
        with Client(cluster.endpoint(1)) as client, pytest.raises(RequestRefused, match=r"old data.*TIMELINE_DIVERGED"):
            next(iter(client.watch(from_sequence=saved.next_sequence, timeline=saved.timeline)))
        cluster.stop()
        shutil.rmtree(data)
        (tmp_path / "copy").rename(data)
        name = "cluster.name=recovered"
        subprocess.run([binary, "recover", "--i-accept-data-loss", f"--config={cluster.config(1)}", "--set", name], check=True)
        cluster.start(settings=[name])
        create_account(cluster, 3)

        with Client(cluster.endpoint(1)) as client:
            refusal = f"forked the ledger after sequence {fork};.*TIMELINE_DIVERGED"
            with pytest.raises(RequestRefused, match=refusal):
                next(iter(client.watch_trades(market_id=1, from_sequence=saved.next_sequence, timeline=saved.timeline)))
            with pytest.raises(RequestRefused, match=refusal):
                next(iter(client.watch(from_sequence=saved.next_sequence, timeline=saved.timeline)))
            kept = client.watch(from_sequence=fork + 1, timeline=saved.timeline)
            assert next(iter(kept)).events[0].sequence == fork + 1
            assert kept.timeline != saved.timeline
