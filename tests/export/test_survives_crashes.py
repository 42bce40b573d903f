"""All three sinks export a mixed load while the exporters, the leader, PostgreSQL and the receiver are killed."""

import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from oracle import Schema, assert_balances, parquet_table, query_duckdb
from workload import submit_round


def test_every_sink_matches_the_ledger(pytestconfig, cluster, postgres, schema, receiver, export, tmp_path):
    seed, files = pytestconfig.getoption("seed"), tmp_path / "parquet"
    print(f"seed: {seed}")
    generator = random.Random(seed)
    exporters = [
        export("postgres", "--to", postgres.url(), "--schema", schema),
        export("parquet", "--to", files, "--max-file-age", "1"),
        export(*receiver.options()),
    ]

    def progress():
        """Returns a number for each exporter that grows when the exporter commits."""
        return postgres.cursor(schema), len(list(files.glob("postings/*/*.parquet"))), receiver.cursor()

    def kill_exporter(exporter):
        assert exporter.is_running(), exporter.log()
        exporter.kill()
        exporter.start()

    def kill_leader():
        leader = cluster.leader()
        cluster.kill(leader)
        cluster.start(leader)

    def crash(server):
        server.crash()
        time.sleep(generator.uniform(0, 0.2))
        server.start()

    def load():
        commands = random.Random(seed)
        while not stop.wait(0.1):
            submit_round(cluster, commands)

    faults = [
        kill_leader,
        partial(crash, postgres),
        partial(crash, receiver),
        *(partial(kill_exporter, it) for it in exporters),
    ]
    stop = threading.Event()
    for exporter in exporters:
        exporter.start()
    with ThreadPoolExecutor() as pool:
        loading = pool.submit(load)
        try:
            for _ in range(pytestconfig.getoption("rounds")):
                for fault in generator.sample(faults, len(faults)):
                    time.sleep(generator.uniform(0, 0.4))
                    fault()
                # Every exporter must recover by itself, so that the next round interrupts an export in progress.
                for index, before in enumerate(progress()):
                    exporters[index].wait_until(lambda i=index, b=before: progress()[i] > b or loading.done(), "progress")
        finally:
            stop.set()
        loading.result()
    for exporter in exporters:
        exporter.kill()
        exporter.run()

    assert_balances(cluster, postgres.rows, f"{schema}.postings")
    assert_balances(cluster, query_duckdb, parquet_table(files, "postings"))
    # PostgreSQL enforces the primary keys, so equal tables have no duplicates either.
    tables = Schema(postgres, schema)
    expected = tables.read_postgres()
    assert all(expected.values())
    assert tables.read_parquet(files) == expected
    assert tables.read_webhooks(receiver.events()) == expected
    assert {"posted", "held", "captured"} <= {row["change"] for row in expected["transactions"]}
    assert any(row["buyer_fee"] for row in expected["trades"])
