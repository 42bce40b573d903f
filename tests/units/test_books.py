"""The Parquet export of a run adds up to the ledger's lots and, in hledger, to its trial balance."""

import csv
import itertools
import subprocess
from collections import Counter
from decimal import Decimal
from pathlib import Path

import pytest

from firm import HOLDERS, ITEMS, USD
from journal import Record
from oracle import Rows, parquet_table, query_duckdb
from runs import Run
from support import Exporter

CODES = {USD: "USD", **ITEMS}
# hledger infers an account's type from these first segments, and heads the sections of its statements with them.
SECTIONS = {"asset": "Assets", "liability": "Liabilities", "equity": "Equity", "revenue": "Revenues", "expense": "Expenses"}
STATEMENTS = {"balancesheetequity": ("Assets", "Liabilities", "Equity"), "incomestatement": ("Revenues", "Expenses")}
VALUE_ACCOUNTS = {
    "Assets": ("inventory", "work_in_progress", "other_plants"),
    "Liabilities": ("goods_received",),
    "Equity": ("opening",),
    "Expenses": ("cost_of_goods_sold", "work_absorbed", "scrap", "count_variance", "price_variance", "revaluation"),
}

# By section, account and commodity. An amount is positive on the normal side of its section.
Balances = dict[tuple[str, str, str], Decimal]


def query(export: Path, text: str) -> Rows:
    tables = ("accounts", "postings", "value_postings", "lot_movements")
    return query_duckdb(text.format_map({table: parquet_table(export, table) for table in tables}))


def without_zeros(amounts: dict) -> dict:
    return {key: amount for key, amount in amounts.items() if amount}


@pytest.fixture(scope="session")
def export(run, tmp_path_factory) -> Path:
    directory = tmp_path_factory.mktemp("export")
    command = [run.cluster.binary, "export", "parquet", "--to", directory]
    exporter = Exporter(command, run.cluster.directory / "export.log", {"COUNTERFOIL_ENDPOINT": run.cluster.endpoints})
    try:
        exporter.run()
    finally:
        exporter.kill()
    return directory


@pytest.fixture(scope="session")
def journal(run, export) -> Path:
    """Writes one transaction for each record and commodity. hledger refuses a transaction that does not balance."""
    rows = query(
        export,
        """SELECT sequence, effective_date, asset, account_type, account, amount
           FROM {postings}
           JOIN (SELECT account_id, account_type FROM {accounts} WHERE account_type IS NOT NULL) USING (account_id)
           UNION ALL
           SELECT sequence, effective_date, currency, account_type, concat('stock:', plant_id, ':', value_account), amount
           FROM {value_postings}""",
    )
    records = [record for step in run.steps for record in step.records]
    record_of = {event["sequence"]: record["position"]["sequence"] for record in records for event in record["events"]}
    postings = sorted((record_of[sequence], *rest) for sequence, *rest in rows)
    lines = []
    for (record, date, commodity), group in itertools.groupby(postings, key=lambda posting: posting[:3]):
        lines.append(f"{date} record {record}")
        lines += [f"    {SECTIONS[kind]}:{account}  {-amount:f} {commodity}" for *_, kind, account, amount in group]
    path = run.cluster.directory / "export.journal"
    path.write_text("\n".join(lines) + "\n")
    return path


@pytest.fixture(scope="session")
def statements(journal) -> Balances:
    """Returns the rows of hledger's balance sheet and income statement."""
    balances = {}
    for statement, sections in STATEMENTS.items():
        command = ["hledger", "--file", journal, statement, "--flat", "--no-total", "--layout=bare", "--output-format=csv"]
        printed = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
        _title, _heading, *rows = csv.reader(printed.splitlines())
        section = None
        for name, *cells in rows:
            if name in sections:
                section = name
            else:
                commodity, amount = cells
                balances[section, name.removeprefix(f"{section}:"), commodity] = Decimal(amount)
    return without_zeros(balances)


def trial_balance(run: Run, grouping: str) -> list[tuple[str | None, str, str, Decimal]]:
    """Returns each row's section, name, commodity and net debit. Small pages put page breaks among the stock's rows."""
    rows = []
    page = {"size": 7}
    while True:
        request = {"grouping": grouping, "includeStockValue": True, "page": page}
        response = run.cluster.call(1, "AccountingService/GetTrialBalance", request)
        assert all(total.get("debit") == total.get("credit") for total in response.get("totals", []))
        for row in response.get("rows", []):
            section = SECTIONS.get(row.get("type", "").removeprefix("ACCOUNT_TYPE_").lower())
            debit = Decimal(row.get("debit", 0)) - Decimal(row.get("credit", 0))
            rows.append((section, row.get("name", ""), CODES[row["assetId"]], debit / (100 if row["assetId"] == USD else 1)))
        if "nextPageToken" not in response:
            return rows
        page["token"] = response["nextPageToken"]


def debits(statements: Balances) -> Balances:
    return {key: amount if key[0] in ("Assets", "Expenses") else -amount for key, amount in statements.items()}


def test_hledger_prints_the_ledgers_balance_sheet_and_income_statement(run, statements):
    assert {section for section, *_ in statements} == set(SECTIONS.values())
    assert sorted(trial_balance(run, "GROUPING_ACCOUNT")) == sorted((*key, debit) for key, debit in debits(statements).items())


def test_types_and_prefixes_sum_hledgers_rows(run, statements):
    types = Counter()
    prefixes = Counter()
    for (section, name, commodity), debit in debits(statements).items():
        types[section, commodity] += debit
        for prefix in itertools.accumulate(name.split(":"), "{}:{}".format):
            prefixes[prefix, commodity] += debit
    assert {(section, code): debit for section, _, code, debit in trial_balance(run, "GROUPING_TYPE")} == without_zeros(types)
    assert {(name, code): debit for _, name, code, debit in trial_balance(run, "GROUPING_PREFIX")} == without_zeros(prefixes)


def test_the_statements_have_the_value_that_the_checker_followed(run, statements):
    stock = {
        (section, *name.split(":")[1:]): amount
        for (section, name, _), amount in statements.items()
        if name.startswith("stock:")
    }
    assert all(account in VALUE_ACCOUNTS[section] for section, _, account in stock)
    assert {account for *_, account in stock} >= {"inventory", "goods_received", "cost_of_goods_sold", "work_absorbed", "scrap"}
    assert sum(amount for (*_, account), amount in stock.items() if account == "other_plants") == 0
    for account, values in (("inventory", run.checker.value.values), ("work_in_progress", run.checker.value.in_progress)):
        followed = Counter()
        for (plant, _), cents in values.items():
            followed[plant] += cents
        assert {int(plant): 100 * amount for (_, plant, name), amount in stock.items() if name == account} == without_zeros(
            followed
        )


def test_inventory_postings_add_up_to_each_items_stock(run, export):
    rows = query(
        export,
        """SELECT plant_id, item_id, sum(quantity), sum(amount)
           FROM {value_postings} WHERE value_account = 'inventory' GROUP BY ALL""",
    )
    value = run.checker.value
    assert without_zeros({(plant, item): quantity for plant, item, quantity, _ in rows}) == without_zeros(value.quantities)
    assert without_zeros({(plant, item): -100 * amount for plant, item, _, amount in rows}) == without_zeros(value.values)
    assert not query(
        export, "SELECT sequence FROM {value_postings} WHERE value_account <> 'inventory' AND quantity IS NOT NULL"
    )


def test_lot_movements_add_up_to_the_ledgers_lots(run, export):
    columns = "cause_sequence, from_account_id, to_account_id, asset_id, lot, quantity, merged_into"
    held = Counter()
    moved = Counter()
    for cause, sender, receiver, item, lot, quantity, merged_into in query(export, f"SELECT {columns} FROM {{lot_movements}}"):
        assert merged_into is None
        held[sender, item, lot] -= quantity
        held[receiver, item, lot] += quantity
        moved[cause, (item, lot), sender, receiver] += quantity
    reported = {(row["accountId"], row["assetId"], row["lot"]): row["quantity"] for row in run.steps[-1].report.lots}
    assert {key: quantity for key, quantity in held.items() if quantity and key[0] in HOLDERS} == reported
    events = [event for step in run.steps for record in step.records for event in Record(record).events]
    assert moved == Counter((event.sequence, *move) for event in events for move in event.moves)
