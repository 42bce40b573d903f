"""Disasters with real SeaweedFS and PostgreSQL servers. These tests are slow, and run only with `--weed`."""

import json
from contextlib import closing

import pytest

from cluster import Cluster
from ledger import back_up, last_sequence, open_accounts, pay, restore
from oracle import assert_balances, parquet_table, query_duckdb
from s3 import BUCKET, SeaweedFs
from support import wait_until
from workload import move


@pytest.fixture
def store(pytestconfig, tmp_path_factory):
    with closing(SeaweedFs(pytestconfig.getoption("weed"), tmp_path_factory.mktemp("seaweedfs"))) as store:
        store.create_bucket()
        yield store


@pytest.fixture
def settings(store):
    """Returns the settings for two targets each, with which every full segment is archived and pruned at once."""
    settings = ["archive.keep_mib=0", "archive.volume_mib=0", "backup.mib_per_second=0"]
    for section in ("backup", "archive"):
        settings.append(f"{section}.unencrypted=true")
        for side, prefix in (("first", ""), ("second", "second_")):
            settings.append(f"{section}.{prefix}target=s3://{BUCKET}/{side}/{section}")
            settings.append(f"{section}.{prefix}options={json.dumps(store.options)}")
    return settings


@pytest.fixture
def cluster(pytestconfig, tmp_path, settings):
    with Cluster(pytestconfig.getoption("binary"), tmp_path, settings=settings) as cluster:
        cluster.leader()
        open_accounts(cluster)
        yield cluster


def archive_first_segment(cluster):
    """Fills a journal segment with large transactions, and waits until no node has it."""
    cluster.submit(1, {"createAccount": {"accountId": "901", "issuer": True}}, {"createAccount": {"accountId": "902"}})
    metadata = [{"key": f"k{key}", "value": "v" * 250} for key in range(14)]
    command = {"transaction": {"legs": [move(901, 902, 1, asset=1)], "memo": "m" * 1_000, "metadata": metadata}}
    # Each record has more than 4,500 bytes, and a segment holds about 68 million bytes.
    for _ in range(160):
        cluster.submit(1, *[command] * 100)
    wait_until(lambda: not list(cluster.directory.glob("node-*/journal/00000000.journal")), "the nodes to prune")


def damage(store, prefix):
    """Corrupts, truncates and deletes the objects below a prefix, in turn."""
    keys = store.keys(prefix)
    assert len(keys) >= 3
    for key in keys[0::3]:
        contents = bytearray(store.request("GET", key))
        contents[len(contents) // 2] ^= 1
        store.request("PUT", key, bytes(contents))
    for key in keys[1::3]:
        store.request("PUT", key, store.request("GET", key)[:-7])
    for key in keys[2::3]:
        store.request("DELETE", key)


def test_exports_continue_after_the_loss_of_all_nodes_and_one_target(cluster, store, settings, postgres, schema, export):
    options = [f"--option={it}" for it in store.options]
    database = export("postgres", "--to", postgres.url(), "--schema", schema)
    files = export("parquet", "--to", f"s3://{BUCKET}/files", *options)
    pay(cluster, "ann", "100")
    # This export must later read the archive. The other gets ahead of the backup, and must be rewound.
    database.run()
    archive_first_segment(cluster)
    fork = pay(cluster, "bob", "20")
    back_up(cluster)
    for amount in ("900", "901"):
        pay(cluster, "ann", amount)
        files.run()

    cluster.kill()
    damage(store, "first/backup")
    damage(store, "first/archive")
    sources = [f"--from=s3://{BUCKET}/first/backup", *options, f"--second-from=s3://{BUCKET}/second/backup"]
    sources += [f"--second-option={it}" for it in store.options]
    restore(cluster, "restored", *sources, f"--to-sequence={fork}", settings=settings)
    assert last_sequence(cluster) == fork
    pay(cluster, "ann", "7")

    database.run()
    assert_balances(cluster, postgres.rows, f"{schema}.postings")
    assert postgres.rows(f"SELECT sum(amount) FROM {schema}.postings WHERE account = 'ann'") == [(107,)]
    files.run(exit_code=1)
    files.run(files.offered_rewind())
    for key in store.keys("files/postings"):
        (cluster.directory / key).parent.mkdir(parents=True, exist_ok=True)
        (cluster.directory / key).write_bytes(store.request("GET", key))
    assert_balances(cluster, query_duckdb, parquet_table(cluster.directory / "files", "postings"))


def test_lost_history_stops_only_an_export_that_needs_it(cluster, store, receiver, export):
    exporter = export(*receiver.options())
    pay(cluster, "ann", "100")
    exporter.run()
    archive_first_segment(cluster)
    end = last_sequence(cluster)
    cluster.stop()
    for key in store.keys("first/archive") + store.keys("second/archive"):
        store.request("DELETE", key)
    cluster.start()
    leader = cluster.leader()
    [lost] = cluster.wait_for("the scrub", lambda: cluster.call(leader, "ClusterService/GetArchiveStatus", {}).get("damaged"))
    cluster.ctl("archive", "accept-loss", lost["firstSequence"], lost["lastSequence"])

    assert "HISTORY_LOST" in exporter.run(exit_code=1)
    # The cursor's record is lost, but the events to deliver are not.
    payment = pay(cluster, "ann", "7")
    exporter.run(f"--from-sequence={end + 1}")
    assert receiver.cursor() == payment
