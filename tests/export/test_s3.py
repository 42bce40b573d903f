"""The Parquet sink with the failures that S3 documents."""

from contextlib import closing

from oracle import assert_balances, parquet_table, query_duckdb
from s3 import BUCKET, FaultyStore


def test_a_copy_that_fails_with_status_200_is_retried_and_cold_objects_are_explained(cluster, export, tmp_path):
    export("parquet", "--to", tmp_path / "expected").run()
    with closing(FaultyStore(tmp_path)) as store:
        exporter = export("parquet", "--to", f"s3://{BUCKET}/files", *(f"--option={it}" for it in store.options))
        store.faults["COPY"] = (200, "ServiceUnavailable")
        exporter.run()
        assert not store.faults
        for file in (tmp_path / "expected").rglob("*.parquet"):
            assert (tmp_path / "files" / file.relative_to(tmp_path / "expected")).exists()
        assert_balances(cluster, query_duckdb, parquet_table(tmp_path / "files", "postings"))

        store.faults["GET"] = (403, "InvalidObjectState")
        assert "cold storage class" in exporter.run(exit_code=1)
