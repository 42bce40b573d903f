"""A small ledger of a test's own, and ways to replace its cluster with a restored one."""

import shutil
import subprocess
from collections.abc import Sequence

from cluster import Cluster
from ports import RAFT_OFFSET
from support import WAIT_SECONDS

TIMEOUT = f"--timeout={WAIT_SECONDS}"


def open_accounts(cluster: Cluster) -> None:
    cluster.ctl(TIMEOUT, "asset", "create", "--asset-id", "1", "--code", "GOLD", "--scale", "3", "--kind", "material")
    for name, kind in (("bank", "asset"), ("ann", "liability"), ("bob", "liability")):
        cluster.ctl(TIMEOUT, "account", "open", name, "--type", kind)


def pay(cluster: Cluster, payee: str, amount: str) -> int:
    """Makes a payment, and returns the sequence of its last event."""
    cluster.ctl(TIMEOUT, "transaction", "create", "--leg", "bank", payee, amount, "GOLD")
    return last_sequence(cluster)


def last_sequence(cluster: Cluster) -> int:
    return int(cluster.call(1, "QueryService/ListAssets", {})["position"]["sequence"])


def back_up(cluster: Cluster) -> None:
    cluster.ctl(TIMEOUT, "backup", "run", "full", "--wait", "300")


def restore(cluster: Cluster, name: str, *options: str, settings: Sequence[str] = ()) -> None:
    """Destroys all nodes, and restores the cluster `name` at the addresses of node 1."""
    cluster.kill()
    for node in cluster.members:
        shutil.rmtree(cluster.directory / f"node-{node}")
    cluster.members = range(1, 2)
    fork(cluster, name, ["restore", *options], settings)


def recover(cluster: Cluster, name: str) -> None:
    cluster.kill()
    fork(cluster, name, ["recover", "--i-accept-data-loss"], ())


def fork(cluster: Cluster, name: str, words: list[str], settings: Sequence[str]) -> None:
    member = f'id = 1, client_endpoint = "{cluster.endpoint(1)}", raft_endpoint = "127.0.0.1:{cluster.port + RAFT_OFFSET}"'
    settings = [*settings, f"cluster.name={name}", f"cluster.members=[{{{member}}}]"]
    command = [cluster.binary, *words, f"--config={cluster.config(1)}", *(f"--set={it}" for it in settings)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    cluster.start(1, settings=settings)
    cluster.leader(1)
    # A linearizable read waits until the leader has applied the start of the timeline.
    last_sequence(cluster)
