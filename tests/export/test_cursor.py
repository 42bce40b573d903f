"""What all sinks share: restarts, the checks of the cursor, access control, metrics and stopping."""

import shutil
import urllib.request
from decimal import Decimal
from pathlib import Path

from cluster import ADMINISTRATOR, Cluster
from ledger import open_accounts, pay
from oracle import assert_balances, parquet_table, query_duckdb
from ports import free_port
from support import Exporter


def exporter_of(cluster: Cluster, directory: Path, *options: str | Path) -> Exporter:
    command = [cluster.binary, "export", "parquet", "--to", directory, "--endpoint", cluster.endpoints, *options]
    return Exporter(command, directory.with_suffix(".log"), {})


def postings(directory: Path) -> list[tuple[str, str, Decimal]]:
    return query_duckdb(f"SELECT account, asset, amount FROM {parquet_table(directory, 'postings')} ORDER BY sequence, line")


def test_a_restart_has_names_and_scales_and_refuses_another_history(cluster, tmp_path):
    files, nodes, copy = tmp_path / "files", tmp_path / "nodes", tmp_path / "copy"
    nodes.mkdir()
    own = Cluster(cluster.binary, nodes)
    exporter = exporter_of(own, files)
    with own:
        open_accounts(own)
        exporter.run()
    shutil.copytree(nodes, copy)
    with own:
        pay(own, "ann", "1.005")
        exporter.run()
    expected = [("bank", "GOLD", Decimal("-1.005")), ("ann", "GOLD", Decimal("1.005"))]
    assert postings(files) == expected

    shutil.rmtree(nodes)
    copy.rename(nodes)
    with own:
        assert "but the ledger ends at" in exporter.run(exit_code=1)
        pay(own, "bob", "2")
        pay(own, "bob", "3")
        assert "has diverged" in exporter.run(exit_code=1)
    assert "but the cluster has ledger" in exporter_of(cluster, files).run(exit_code=1)
    assert postings(files) == expected


def test_a_restricted_export_is_explicit_and_stops_when_permissions_change(pytestconfig, tmp_path):
    files = tmp_path / "files"
    with Cluster(pytestconfig.getoption("binary"), tmp_path, secure=True) as cluster:
        for role in ("operator", "trader"):
            cluster.ctl("access", "grant", ADMINISTRATOR, role, "--everything")
        open_accounts(cluster)
        pay(cluster, "ann", "1")
        pay(cluster, "bob", "2")
        cluster.ctl("access", "grant", "auditor", "reader", "--account", "ann")
        token = next(word for word in cluster.ctl("access", "token", "auditor").split() if word.startswith("cf_"))
        exporter = exporter_of(cluster, files, "--ca-file", cluster.certificates / "node-ca.pem", "--token", token)
        assert "pass --allow-restricted" in exporter.run(exit_code=1)

        exporter.start("--allow-restricted", "--max-file-age", "1")
        try:
            exporter.wait_until(lambda: list(files.glob("postings/*/*.parquet")), "the first postings")
            cluster.ctl("access", "grant", "auditor", "reader", "--account", "bob")
            pay(cluster, "bob", "3")
            assert exporter.wait() == 1
        finally:
            exporter.kill()
        assert "pass --allow-permission-change" in exporter.log()
        exporter.run("--allow-restricted", exit_code=1)
        assert postings(files) == [("ann", "GOLD", 1)]
        exporter.run("--allow-restricted", "--allow-permission-change")
        assert postings(files) == [("ann", "GOLD", 1), ("bob", "GOLD", 3)]


def test_an_interrupted_run_to_the_end_fails(export, tmp_path):
    secret = tmp_path / "secret"
    secret.write_text("whsec_" + "A" * 32)
    unused = f"http://127.0.0.1:{free_port()}"
    exporter = export("webhook", "--to", unused, "--secret-file", secret, "--cursor-file", tmp_path / "cursor")
    exporter.start("--until-end")
    exporter.wait_until(lambda: "retrying" in exporter.log(), "a failed delivery")
    exporter.process.terminate()
    assert exporter.wait() == 1
    assert "was interrupted" in exporter.log()


def test_metrics_show_the_lag_and_sigterm_commits(cluster, export, tmp_path):
    files, address = tmp_path / "files", f"127.0.0.1:{free_port()}"
    exporter = export("parquet", "--to", files, "--metrics-listen", address)
    exporter.start()
    exporter.wait_until(lambda: "caught up" in exporter.log(), "the exporter to catch up")
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{address}/metrics") as response:
        lines = [line.split() for line in response.read().decode().splitlines() if not line.startswith("#")]
    metrics = {name.removeprefix("counterfoil_export_"): int(value) for name, value in lines}
    assert metrics["ledger_sequence"] == metrics["written_sequence"] > metrics["committed_sequence"]
    assert "another exporter" in export("parquet", "--to", files).run(exit_code=1)

    exporter.process.terminate()
    assert exporter.wait() == 0
    assert len(postings(files)) == metrics['rows_total{table="postings"}']
    assert_balances(cluster, query_duckdb, parquet_table(files, "postings"))
