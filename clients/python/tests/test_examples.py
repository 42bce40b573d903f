"""Runs the example programs and checks their output."""

from __future__ import annotations

import importlib
import re
import subprocess
import sys
from decimal import Decimal
from pathlib import Path
from types import SimpleNamespace

import pytest
from cluster import DevCluster

from counterfoil import Client, Command
from counterfoil.messages import CancelTrade, CorrectTrade, NewOrder, Side

EXAMPLES = Path(__file__).resolve().parents[1] / "examples"


def run(name: str, *arguments: str) -> str:
    command = [sys.executable, str(EXAMPLES / name), *arguments]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_payments(cluster: DevCluster) -> None:
    output = run("payments.py", cluster.endpoints)
    assert "captured 79.90: posted\ncancelled: voided\ndeclined: INSUFFICIENT_AVAILABLE\n" in output


def test_a_payment_that_was_sent_before_a_crash_is_made_once(
    client: Client, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.syspath_prepend(str(EXAMPLES))
    payments = importlib.import_module("payments")
    journal = str(tmp_path / "journal")

    class Crash(Exception):
        pass

    def execute(command: Command) -> None:
        client.execute(command)
        raise Crash

    with pytest.raises(Crash):
        payments.Payments(SimpleNamespace(execute=execute), journal).authorise(1001, 1002, Decimal("12.34"))

    def reserved() -> Decimal:
        return next(balance.reserved for balance in client.list_balances(account_id=1001) if balance.asset_id == payments.USD)

    before = reserved()
    assert payments.Payments(client, journal).resume() == 1
    assert payments.Payments(client, journal).resume() == 0
    assert reserved() == before


def test_stock_clerk(cluster: DevCluster) -> None:
    output = run("stock_clerk.py", cluster.endpoints)
    assert "released an order of 10 shelves\n  BOARD    50.5 on hand,   26.5 available" in output
    assert "completed 9, scrapped 1\n  BOARD    26.5 on hand" in output
    assert "a shelf's materials cost 10.48 USD" in output


def test_events_to_pandas(binary: str, tmp_path: Path) -> None:
    with DevCluster(binary, tmp_path / "data", size=1) as cluster, Client(cluster.endpoints) as client:
        for price in ("101.11", "102.22", "103.33"):
            for account_id, side in ((1001, Side.BUY), (1002, Side.SELL)):
                client.execute(NewOrder(account_id=account_id, market_id=1, side=side, quantity=1, limit_price=price))
        _, cancelled, corrected = client.list_trades(market_id=1)
        client.execute(CancelTrade(trade_id=cancelled.trade_id))
        client.execute(CorrectTrade(trade_id=corrected.trade_id, price="104.44"))
        output = run("events_to_pandas.py", cluster.endpoints)
    _, _, trades = output.partition("sum of each asset")
    assert "'USD': Decimal('0.00')" in trades
    assert re.findall(r" 1 +(10\d\.\d\d) ", trades) == ["101.11", "104.44"]


def test_market_maker(cluster: DevCluster, client: Client) -> None:
    arguments = [cluster.endpoints, "--account", "1001", "--price", "200", "--seconds", "3", "AMZN/USD"]
    command = [sys.executable, str(EXAMPLES / "market_maker.py"), *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as maker:
        assert maker.stdout is not None
        books = client.watch_book(market_id=2)
        next(book for book in books if book.best_ask and book.best_ask.price == Decimal("200.05"))
        client.execute(NewOrder(account_id=1002, market_id=2, side=Side.BUY, quantity=4, limit_price="200.05"))
        next(book for book in books if [(it.price, it.quantity) for it in book.asks[:1]] == [(Decimal("200.10"), Decimal(10))])
        client.execute(CancelTrade(trade_id=next(client.list_trades(market_id=2, descending=True)).trade_id))
        output = maker.stdout.read()
    assert maker.returncode == 0
    assert re.search(r"\ntrade (\d+): sell 4 at 200.05\ncancelled trade \1: sell 4 at 200.05\ncancelled 2 quotes\n", output)
