"""Reads each kind of export into one form, and compares it with the ledger."""

import json
from collections.abc import Callable
from datetime import datetime
from decimal import Decimal
from pathlib import Path
from typing import Any

import duckdb

from cluster import Cluster
from postgres import Postgres

Rows = list[tuple[Any, ...]]
# The rows of each table, in order of their primary key.
Tables = dict[str, list[dict[str, Any]]]

# Converts a value of a PostgreSQL type from the form in which a sink's reader returns it.
PARSERS: dict[str, Callable[[Any], Any]] = {
    "bigint": int,
    "boolean": bool,
    "date": str,
    "jsonb": lambda value: json.loads(value) if isinstance(value, str) else value,
    "numeric": Decimal,
    "text": lambda value: value.replace("\0", "\ufffd"),
    "timestamp with time zone": datetime.fromisoformat,
}


def assert_balances(cluster: Cluster, query: Callable[[str], Rows], postings: str) -> None:
    """Asserts that a database sums the postings to the ledger's balances, and that none is missing or repeated."""
    assets = cluster.call(1, "QueryService/ListAssets", {})["assets"]
    scales = {asset["assetId"]: asset.get("scale", 0) for asset in assets}
    expected = {}
    for account in cluster.call(1, "QueryService/ListAccounts", {})["accounts"]:
        for balance in cluster.call(1, "QueryService/ListBalances", {"accountId": account["accountId"]}).get("balances", []):
            amounts = [Decimal(balance.get(name, 0)).scaleb(-scales[balance["assetId"]]) for name in ("posted", "reserved")]
            expected[int(account["accountId"]), balance["assetId"]] = amounts
    sums = query(
        "SELECT account_id, asset_id, sum(amount) AS a, sum(hold) AS h, count(*) AS c, count(DISTINCT number) AS d, "
        f"max(number) AS m FROM {postings} GROUP BY 1, 2"
    )
    assert all(count == distinct == last for *_, count, distinct, last in sums)
    exported = {(account, asset): [amount, hold] for account, asset, amount, hold, *_ in sums}
    assert {key: it for key, it in exported.items() if any(it)} == {key: it for key, it in expected.items() if any(it)}


def parquet_table(directory: Path, table: str) -> str:
    return f"read_parquet('{directory}/{table}/*/*.parquet', hive_partitioning = false)"


def query_duckdb(query: str) -> Rows:
    with duckdb.connect(config={"autoinstall_known_extensions": False}) as database:
        return database.execute("SET TimeZone = 'UTC'").execute(query).fetchall()


class Schema:
    """The tables and column types that an export to PostgreSQL created."""

    def __init__(self, postgres: Postgres, name: str) -> None:
        self.postgres, self.name = postgres, name
        self.types: dict[str, dict[str, str]] = {}
        query = f"SELECT table_name, column_name, data_type FROM information_schema.columns WHERE table_schema = '{name}'"
        for table, column, kind in postgres.rows(f"{query} AND table_name <> 'export_cursor' ORDER BY ordinal_position"):
            self.types.setdefault(table, {})[column] = kind

    def parse(self, table: str, values: tuple[Any, ...]) -> dict[str, Any]:
        pairs = zip(self.types[table].items(), values, strict=True)
        return {column: None if value is None else PARSERS[kind](value) for (column, kind), value in pairs}

    def read_postgres(self) -> Tables:
        query = "SELECT * FROM {}.{} ORDER BY sequence, line"
        return {it: [self.parse(it, row) for row in self.postgres.rows(query.format(self.name, it))] for it in self.types}

    def read_parquet(self, directory: Path) -> Tables:
        tables: Tables = {table: [] for table in self.types}
        for table, types in self.types.items():
            # A table without rows has no files.
            if not any(directory.glob(f"{table}/*/*.parquet")):
                continue
            # DuckDB needs another package to return a timestamp with a time zone.
            columns = ", ".join(f'"{name}"' + "::varchar" * kind.startswith("timestamp") for name, kind in types.items())
            rows = query_duckdb(f"SELECT {columns} FROM {parquet_table(directory, table)} ORDER BY sequence, line")
            tables[table] = [self.parse(table, row) for row in rows]
        return tables

    def read_webhooks(self, events: list[dict[str, Any]]) -> Tables:
        tables: Tables = {table: [] for table in self.types}
        for event in events:
            common = {"sequence": event["data"]["sequence"], "time": event["timestamp"], "event": event["type"]}
            for table, types in self.types.items():
                for row in event["data"].get(table, []):
                    tables[table].append(self.parse(table, tuple((common | row)[column] for column in types)))
        return tables
