"""Runs the wallet example: as a program, and for many customers while leaders are killed."""

from __future__ import annotations

import importlib
import itertools
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from cluster import DevCluster
from test_examples import EXAMPLES, run

from counterfoil import Client, Options
from counterfoil.messages import CommandScope

OUTPUT = """\
Statement for ann, 2026-03-01 to 2026-03-31
  2026-03-02  Two novels        acme:customers:bookshop    -39.00 USD
  2026-03-02  Two novels        acme:fees                   -1.00 USD
  2026-03-09  Hotel stay        acme:customers:hotel      -120.00 USD
  2026-03-10  Hotel stay        acme:customers:hotel       -35.50 USD
  2026-03-16  Refund            acme:customers:bookshop    +15.00 USD
  2026-03-20  Exchange at 0.92  acme:exchange             -100.00 USD
  2026-03-20  Exchange at 0.92  acme:exchange              +92.00 EUR
  USD: opening 500.00, closing 219.50
  EUR: opening 0.00, closing 92.00
Trial balance at 2026-03-31        Debit   Credit
  acme:bank                 USD   500.00     0.00
  acme:customers:ann        USD     0.00   219.50
  acme:customers:ann        EUR     0.00    92.00
  acme:customers:bookshop   USD     0.00    24.00
  acme:customers:hotel      USD     0.00   155.50
  acme:exchange             USD     0.00   100.00
  acme:exchange             EUR    92.00     0.00
  acme:fees                 USD     0.00     1.00
  Total                     USD   500.00   500.00
  Total                     EUR    92.00    92.00
"""

WORKERS, KILLS, CUSTOMERS_PER_KILL = 6, 5, 12
TIMEOUT = 60.0


def test_the_wallet_prints_the_same_books_when_it_runs_twice(cluster: DevCluster) -> None:
    assert [run("wallet.py", cluster.endpoints) for _ in range(2)] == [OUTPUT, OUTPUT]


def deposit(number: int) -> Decimal:
    return 500 + Decimal(number) / 100


def serve(wallet: Any, number: int) -> None:
    """Runs each of the wallet's operations for one customer."""
    name = f"c{number}"
    wallet.sign_up(name)
    wallet.top_up(f"deposit-{number}", date(2026, 2, 27), name, deposit(number))
    wallet.pay(f"order-{number}", date(2026, 3, 2), name, "shop", Decimal(40), "Books")
    wallet.hold(f"booking-{number}", name, "shop", 200, "Hotel")
    wallet.capture(f"room-{number}", date(2026, 3, 9), f"booking-{number}", 120, final=False)
    wallet.capture(f"dinner-{number}", date(2026, 3, 10), f"booking-{number}", "35.50", final=True)
    wallet.refund(f"refund-{number}", date(2026, 3, 16), f"order-{number}", 15)
    wallet.buy_euros(f"exchange-{number}", date(2026, 3, 20), name, Decimal(100), Decimal("0.92"))


class Traffic:
    """Serves new customers on several threads until it is stopped."""

    def __init__(self, wallet: Any, pool: ThreadPoolExecutor) -> None:
        self.served: list[int] = []
        self.stopped = threading.Event()
        self._numbers = itertools.count()
        self.workers: list[Future[None]] = [pool.submit(self._work, wallet) for _ in range(WORKERS)]

    def _work(self, wallet: Any) -> None:
        while not self.stopped.is_set():
            number = next(self._numbers)
            serve(wallet, number)
            self.served.append(number)

    def wait_until(self, condition: Callable[[], object]) -> None:
        """Waits for a condition, and checks that every worker is still running."""
        until = time.monotonic() + TIMEOUT
        while not condition():
            assert [worker.result() for worker in self.workers if worker.done()] == []
            assert time.monotonic() < until
            time.sleep(0.02)

    def wait_for_more_customers(self) -> None:
        goal = len(self.served) + CUSTOMERS_PER_KILL
        self.wait_until(lambda: len(self.served) >= goal)


def kill_the_leader(cluster: DevCluster, ledger: Client, traffic: Traffic) -> None:
    """Kills a leader, and waits until the cluster has a new term and the node has restarted."""
    while not (status := ledger.get_status()).leader_id:
        traffic.wait_for_more_customers()
    pid = cluster.pid(status.leader_id)
    cluster.kill(status.leader_id)
    traffic.wait_until(lambda: cluster.pid(status.leader_id) != pid and ledger.get_status().term > status.term)


def term_of(ledger: Client, key: str) -> int:
    result = ledger.get_command_result(scope=CommandScope.TRANSFER, key=key).result
    assert result is not None
    assert result.position is not None
    return result.position.term


def assert_exact_books(ledger: Client, customers: list[int]) -> None:
    count, deposits = len(customers), sum(map(deposit, customers))
    expected: dict[tuple[str, str], Any] = {
        ("acme:bank", "USD"): -deposits,
        ("acme:customers:shop", "USD"): Decimal("179.50") * count,
        ("acme:exchange", "USD"): 100 * count,
        ("acme:exchange", "EUR"): -92 * count,
        ("acme:fees", "USD"): count,
    }
    for number in customers:
        name, left = f"acme:customers:c{number}", deposit(number) - Decimal("280.50")
        expected |= {(name, "USD"): left, (name, "EUR"): 92}
        statement = ledger.get_statement(account_id=name, from_date=date(2026, 3, 1), through_date=date(2026, 3, 31))
        assert [line.amount for line in statement.lines] == [-39, -1, -120, Decimal("-35.50"), 15, -100, 92], name
        assert [(balance.opening, balance.closing) for balance in statement.balances] == [(deposit(number), left), (0, 92)]

    listed = ledger.list_named_accounts(name_prefix="acme", page_size=25)
    balances = {(row.account.name, it.asset_code): it for row in listed if row.account for it in row.balances}
    assert {key: balance.posted for key, balance in balances.items()} == expected
    assert not any(balance.reserved for balance in balances.values())
    report = ledger.get_trial_balance(name_prefix="acme", page_size=25)
    assert len(report.rows) == len(expected)
    assert {(row.name, row.asset_code): row.credit - row.debit for row in report.rows} == expected
    assert [(total.debit, total.credit) for total in report.totals] == [(deposits, deposits), (92 * count, 92 * count)]


def test_the_books_stay_exact_while_leaders_are_killed(binary: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.syspath_prepend(str(EXAMPLES))
    with (
        DevCluster(binary, tmp_path / "data") as cluster,
        Client(cluster.endpoints, options=Options(deadline=TIMEOUT)) as ledger,
    ):
        wallet = importlib.import_module("wallet").Wallet(ledger)
        wallet.set_up()
        wallet.sign_up("shop")
        with ThreadPoolExecutor(WORKERS) as pool:
            traffic = Traffic(wallet, pool)
            try:
                for _ in range(KILLS):
                    traffic.wait_for_more_customers()
                    kill_the_leader(cluster, ledger, traffic)
                traffic.wait_for_more_customers()
            finally:
                traffic.stopped.set()
        assert [worker.exception() for worker in traffic.workers] == [None] * WORKERS

        # Each leader has its own term, so the terms of the commands show that the kills happened during the work.
        assert len({term_of(ledger, f"exchange-{number}") for number in traffic.served}) > KILLS
        assert_exact_books(ledger, traffic.served)
