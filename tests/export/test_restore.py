"""Exports across restores and recoveries: following, stopping at a fork, rewinding, and webhook ids."""

import json
import random

import pytest

from cluster import Cluster
from ledger import back_up, last_sequence, open_accounts, pay, recover, restore
from oracle import Schema, assert_balances, parquet_table, query_duckdb
from sample import ISSUER, backup_settings
from workload import LARGEST_ACCOUNT, move, prepare, submit_round


@pytest.fixture
def cluster(pytestconfig, tmp_path):
    """Replaces the shared cluster with one node that the test may destroy."""
    with Cluster(pytestconfig.getoption("binary"), tmp_path, size=1, settings=backup_settings(tmp_path)) as cluster:
        cluster.leader()
        yield cluster


def restore_to(cluster, sequence):
    """Restores the first cluster's backups. The name, and therefore the ledger id, is the same each time."""
    restore(cluster, "restored", f"--from={cluster.directory}/backups", "--of-cluster=dev", f"--to-sequence={sequence}")


def test_running_exporters_follow_a_restore_unless_it_discarded_their_rows(cluster, postgres, schema, export, tmp_path):
    open_accounts(cluster)
    fork = pay(cluster, "ann", "100")
    back_up(cluster)
    database = export("postgres", "--to", postgres.url(), "--schema", schema)
    database.run()
    # Version 0.2.0 wrote no timelines.
    postgres.execute(f"UPDATE {schema}.export_cursor SET state = state::jsonb - 'timelines'")
    pay(cluster, "ann", "900")
    # This exporter reads the payments that are discarded, but commits only when it stops.
    files = export("parquet", "--to", tmp_path / "files", "--timeout", "3")
    files.start()
    files.wait_until(lambda: "caught up" in files.log(), "the exporter to catch up")

    restore_to(cluster, fork)
    end = pay(cluster, "ann", "7")
    database.start()
    database.wait_until(lambda: postgres.cursor(schema) == end, "the new payment")
    assert_balances(cluster, postgres.rows, f"{schema}.postings")
    files.wait_until(lambda: files.log().count("exporting") > 1, "the exporter to follow")
    files.process.terminate()
    assert files.wait() == 0
    files.run()
    assert_balances(cluster, query_duckdb, parquet_table(tmp_path / "files", "postings"))

    restore_to(cluster, fork)
    pay(cluster, "bob", "1")
    pay(cluster, "bob", "2")
    assert database.wait() == 1
    assert database.offered_rewind().startswith(f"--rewind-to={fork}@")
    assert postgres.cursor(schema) == end


def test_a_rewind_equals_a_fresh_export_and_applies_to_one_restore(cluster, postgres, schema, export, tmp_path):
    files = tmp_path / "files"
    exporters = [export("postgres", "--to", postgres.url(), "--schema", schema), export("parquet", "--to", files)]
    generator = random.Random(1)
    prepare(cluster)
    fork = last_sequence(cluster)
    back_up(cluster)
    # The account's rows before the fork get this name too.
    cluster.ctl("account", "describe", str(LARGEST_ACCOUNT), "--name", "discarded")
    for _ in range(2):
        submit_round(cluster, generator)
        for exporter in exporters:
            exporter.run()
    for query, table in ((postgres.rows, f"{schema}.postings"), (query_duckdb, parquet_table(files, "postings"))):
        assert query(f"SELECT sequence FROM {table} WHERE account = 'discarded' AND sequence <= {fork}")
    restore_to(cluster, fork)
    cluster.submit(1, {"transfer": move(ISSUER, LARGEST_ACCOUNT, 7)})
    for exporter in exporters:
        assert f"forked the ledger after sequence {fork}" in exporter.run(exit_code=1)
    rewind = exporters[0].offered_rewind()

    compacted = next(files.glob("postings/*")) / "compacted.parquet"
    query_duckdb(f"COPY (FROM {parquet_table(files, 'postings')}) TO '{compacted}'")
    before = {path: path.read_bytes() for path in files.rglob("*.*")}
    assert "the exporter did not write it" in exporters[1].run(rewind, exit_code=1)
    assert {path: path.read_bytes() for path in files.rglob("*.*")} == before
    compacted.unlink()

    for exporter in exporters:
        exporter.run(rewind)
        assert exporter.run(rewind).count("rewound") == 1
    export("postgres", "--to", postgres.url(), "--schema", f"{schema}_fresh").run()
    expected = Schema(postgres, f"{schema}_fresh").read_postgres()
    tables = Schema(postgres, schema)
    assert tables.read_postgres() == expected
    assert tables.read_parquet(files) == expected

    restore_to(cluster, fork)
    exporters[0].run(rewind, exit_code=1)
    assert exporters[0].offered_rewind() != rewind


def test_a_webhook_id_names_one_event_on_every_timeline(cluster, receiver, export):
    exporter = export(*receiver.options(), "--event", "leg_changed")

    def deliveries(*options):
        receiver.requests.clear()
        exporter.run(*options)
        return [(request.id, request.payload) for request in receiver.requests]

    open_accounts(cluster)
    fork = pay(cluster, "ann", "100")
    end = pay(cluster, "ann", "900")
    back_up(cluster)
    # The cursor that a crash during a delivery would leave.
    crashed = []
    receiver.on_request = lambda: crashed.append(receiver.cursor_file.read_text())
    kept, discarded = deliveries()
    # Version 0.2.0 wrote no timelines.
    cursor = json.loads(receiver.cursor_file.read_text())
    cursor.pop("timelines", None)

    restore_to(cluster, fork)
    pay(cluster, "ann", "7")
    for text in (crashed[-1], json.dumps(cursor)):
        receiver.cursor_file.write_text(text)
        exporter.run(exit_code=1)
    rewind = exporter.offered_rewind()
    assert "would skip new events" in exporter.run(rewind, f"--from-sequence={end + 1}", exit_code=1)
    [restored] = deliveries(rewind)
    assert f"webhook-id {fork + 1} to {end}:" in exporter.log()
    assert restored[0] == f"{discarded[0]}-{restored[1]['data']['timeline_id']}"

    recover(cluster, "recovered")
    pay(cluster, "ann", "8")
    [recovered] = deliveries()
    assert recovered[1]["data"]["timeline_id"] != restored[1]["data"]["timeline_id"]
    receiver.cursor_file.unlink()
    assert deliveries() == [kept, restored, recovered]
