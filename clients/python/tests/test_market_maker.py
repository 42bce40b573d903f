"""The example market maker quotes 20 markets while leaders are killed and paused. MARKET_MAKER_SECONDS sets the duration."""

from __future__ import annotations

import itertools
import os
import random
import signal
import subprocess
import sys
import time
from concurrent.futures import Future, ThreadPoolExecutor
from decimal import Decimal
from pathlib import Path

import pytest
from cluster import Cluster

from counterfoil import Client
from counterfoil import messages as m

EXAMPLE = Path(__file__).resolve().parents[1] / "examples" / "market_maker.py"
SECONDS = int(os.environ.get("MARKET_MAKER_SECONDS", "0"))
ISSUER, MAKER, TAKER = 1, 2, 3
USD = 100
MARKETS = range(1, 21)


def create_markets(client: Client) -> None:
    for account_id in (ISSUER, MAKER, TAKER):
        client.execute(m.CreateAccount(account_id=account_id, issuer=account_id == ISSUER))
    client.execute(m.CreateAsset(asset_id=USD, code="USD", scale=2, kind=m.AssetKind.CURRENCY))
    for number in MARKETS:
        client.execute(m.CreateAsset(asset_id=number, code=f"S{number}", kind=m.AssetKind.SECURITY))
        market = m.CreateMarket(
            market_id=number,
            symbol=f"S{number}/USD",
            base_asset_id=number,
            quote_asset_id=USD,
            tick="0.01",
            lot=1,
            fee_account_id=ISSUER,
            quantity_max=10**6,
            notional_max=10**9,
        )
        client.execute(market)
    for account_id, asset_id in itertools.product((MAKER, TAKER), (USD, *MARKETS)):
        client.execute(m.Transfer(debit_account_id=ISSUER, credit_account_id=account_id, asset_id=asset_id, amount=10**9))


def take_quotes(client: Client, failures: Future[int]) -> None:
    """Trades in random markets until the failures are over, and then until a fill shows that the maker still quotes."""
    generator, has_filled = random.Random(1), False
    while not (failures.done() and has_filled):
        side, worst_price = generator.choice([(m.Side.BUY, 1_000), (m.Side.SELL, 1)])
        market_id, quantity = generator.choice(MARKETS), generator.randint(1, 12)
        order = m.NewOrder(account_id=TAKER, market_id=market_id, side=side, quantity=quantity, worst_price=worst_price)
        result = client.execute(order).order
        has_filled = result is not None and result.filled > 0
        time.sleep(0.02)


def trigger_protection(client: Client) -> None:
    """Buys every ask at once, which is more than the maker allows."""
    orders = [m.NewOrder(account_id=TAKER, market_id=it, side=m.Side.BUY, quantity=10, worst_price=1_000) for it in MARKETS]
    while not client.get_quotes(account_id=MAKER).blocked:
        client.submit(orders)


@pytest.mark.timeout(SECONDS + 120)
def test_quotes_through_failovers(binary: str, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "cluster") as cluster, (tmp_path / "output").open("w") as output:
        cluster.leader()
        endpoints = ",".join(cluster.endpoint(node) for node in cluster.members)
        with Client(endpoints) as client:
            create_markets(client)
            arguments = [f"--account={MAKER}", "--price=100", "--traded-max=15000", f"--seconds={SECONDS + 120}"]
            # A wrong checksum is a warning.
            command = [sys.executable, "-W", "error::UserWarning", str(EXAMPLE), endpoints, *arguments]
            # A shell's background job ignores SIGINT, and the example would inherit that.
            signal.signal(signal.SIGINT, signal.default_int_handler)
            maker = subprocess.Popen([*command, *(f"S{number}/USD" for number in MARKETS)], stdout=output)
            try:
                with ThreadPoolExecutor() as pool:
                    failures = pool.submit(cluster.fail_leaders, SECONDS)
                    take_quotes(client, failures)
                trigger_protection(client)
                fills = list(client.list_fills(account_id=MAKER))
                last = f"trade {fills[-1].trade_id}:"
                cluster.wait_for("the last fill", lambda: last in Path(output.name).read_text() or None)
                assert maker.poll() is None
            finally:
                maker.send_signal(signal.SIGINT)
                maker.wait()

            lines = Path(output.name).read_text().splitlines()
            expected = [f"trade {it.trade_id}: {it.side.name.lower()} {it.quantity} at {it.price}" for it in fills]
            assert [line for line in lines if line.startswith("trade")] == expected
            # Every fill has the taker on its other side, and no quote has met another of the maker's.
            assert [it.trade_id for it in client.list_fills(account_id=TAKER)] == [it.trade_id for it in fills]
            ends = {order.end_reason for order in client.list_orders(account_id=MAKER, include_ended=True)}
            assert m.CancelReason.SELF_TRADE not in ends
            assert m.CancelReason.QUOTE_PROTECTION in ends
            assert [it.limits and it.limits.traded_max for it in client.get_quotes(account_id=MAKER).protections] == [
                Decimal(15_000)
            ]
            assert client.get_quotes(account_id=MAKER).quotes == ()
            volume = sum((it.notional for it in fills), Decimal(0))
            print(f"{failures.result()} leader failures, {len(fills)} fills, turnover {volume}")
