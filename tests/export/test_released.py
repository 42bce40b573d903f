"""Every sink continues the export that a release wrote. tests/released/README.md describes the data."""

import json
import shutil
import zipfile
from pathlib import Path

import pytest

from cluster import DevCluster
from oracle import Schema, assert_balances, parquet_table, query_duckdb

RELEASES = Path(__file__).resolve().parents[1] / "released"
# An export keeps its schema version, so it gets no table that would miss its earlier events.
VERSION_2_TABLES = ("lot_movements", "value_postings", "market_terms", "account_groups", "account_terms", "forced_legs")
ABSENT_TABLES = {"86b1b5a": VERSION_2_TABLES, "f8ea26d5": (), "8ed3876b": ()}


@pytest.fixture(scope="module", params=ABSENT_TABLES)
def release(request):
    return request.param


@pytest.fixture(scope="module")
def released(release, tmp_path_factory):
    directory = tmp_path_factory.mktemp(release)
    with zipfile.ZipFile(RELEASES / release / "dev.zip") as archive:
        archive.extractall(directory)
    return directory


@pytest.fixture(scope="module")
def cluster(released, pytestconfig):
    """Replaces the shared cluster with the release's ledger, which has unexported events from before and after its upgrade."""
    with DevCluster(pytestconfig.getoption("binary"), released / "dev", size=1, options=["--bare"]) as cluster:
        cluster.ctl("cluster", "upgrade")
        cluster.ctl("transaction", "post", "deposit-1")
        yield cluster


@pytest.fixture
def uninterrupted(export, postgres, schema):
    """Returns an export of the whole ledger by the current build."""
    export("postgres", "--to", postgres.url(), "--schema", schema).run()
    return Schema(postgres, schema)


def assert_continued(release, before, after, uninterrupted):
    whole = uninterrupted.read_postgres()
    for table in ABSENT_TABLES[release]:
        del whole[table]
        assert not before.pop(table, None), table
        assert not after.pop(table, None), table
    assert after == whole
    assert len(after["postings"]) > len(before["postings"])
    for table, rows in before.items():
        assert rows, table
        assert after[table][: len(rows)] == rows, table


def test_a_postgres_export_continues(release, released, cluster, export, postgres, uninterrupted):
    dump = (released / "postgres.sql").read_text(encoding="utf-8")
    postgres.execute(f"DROP SCHEMA IF EXISTS released CASCADE; SET ROLE exporter; {dump}")
    before = Schema(postgres, "released").read_postgres()
    export("postgres", "--to", postgres.url(), "--schema", "released").run()
    assert_continued(release, before, Schema(postgres, "released").read_postgres(), uninterrupted)
    assert_balances(cluster, postgres.rows, "released.postings")


def test_a_parquet_export_continues(release, released, cluster, export, uninterrupted):
    directory = released / "parquet"
    files = {path: path.read_bytes() for path in directory.rglob("*.parquet")}
    before = uninterrupted.read_parquet(directory)
    export("parquet", "--to", directory).run()
    assert {path: path.read_bytes() for path in files} == files
    assert_continued(release, before, uninterrupted.read_parquet(directory), uninterrupted)
    assert_balances(cluster, query_duckdb, parquet_table(directory, "postings"))


def test_webhooks_continue_after_the_cursor(release, released, export, receiver, uninterrupted):
    delivered = json.loads((released / "webhook-events.json").read_text())
    shutil.copy(released / "webhook-cursor.json", receiver.cursor_file)
    export(*receiver.options()).run()
    before = uninterrupted.read_webhooks(delivered)
    assert_continued(release, before, uninterrupted.read_webhooks(delivered + receiver.events()), uninterrupted)
