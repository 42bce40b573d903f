"""Trades at a steady rate through one session while killing leaders, then checks for lost or duplicated commands.

    python tests/soak.py target/release/counterfoil --seconds 60 --rate 5000 --kill-every 5

Two accounts trade with each other: in each pair of orders, the first rests and the second fills it. A lost, duplicated or
reordered command would give an order the wrong status. Finally, the journal must contain every command exactly once.
"""

from __future__ import annotations

import argparse
import asyncio
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "tests/launcher"))
from cluster import DevCluster

from counterfoil import AsyncClient, Command
from counterfoil.messages import CommandResult, NewOrder, OrderStatus, Side

MARKET, PRICE = 1, 187
TRADERS = (1001, 1002)
# The interval between bursts of orders.
BURST_SECONDS = 0.01


def order(index: int) -> Command:
    """Alternates sells and buys. The accounts swap roles after each trade, so that neither runs out of shares."""
    is_second, is_back = index % 2, index // 2 % 2
    side = Side.BUY if is_second else Side.SELL
    return Command(
        NewOrder(account_id=TRADERS[is_second ^ is_back], market_id=MARKET, side=side, quantity=1, limit_price=PRICE)
    )


class Soak:
    def __init__(self, cluster: DevCluster, client: AsyncClient) -> None:
        self.cluster, self.client = cluster, client
        # Keep only the ids: the garbage collector would repeatedly scan full command objects.
        self.sent: list[bytes] = []
        self.delays: list[float] = []
        self.newest = 0
        # Orders with an unexpected result.
        self.wrong: list[str] = []
        self.longest_gap = 0.0
        self.kills = 0

    async def trade(self, seconds: float, rate: int) -> float:
        """Sends `rate` orders per second, or as many as possible if 0. Returns the time until the last response."""
        began = self._last_result_at = time.monotonic()
        async with self.client.session() as session:
            while (elapsed := time.monotonic() - began) < seconds:
                due = int(elapsed * rate) if rate else len(self.sent) + 100
                while len(self.sent) < due:
                    command = order(len(self.sent))
                    self.sent.append(command.id)
                    sent = time.monotonic()
                    future = await session.send(command)
                    future.add_done_callback(lambda future, sent=sent: self._on_result(future.result(), sent))  # type: ignore[misc]
                await asyncio.sleep(BURST_SECONDS if rate else 0)
        return time.monotonic() - began

    def _on_result(self, result: CommandResult, sent: float) -> None:
        index = len(self.delays)
        expected = OrderStatus.FILLED if index % 2 else OrderStatus.NEW
        if result.id != self.sent[index] or result.order is None or result.order.status != expected:
            self.wrong.append(f"order {index}: {result}")
        self.newest = result.position.sequence if result.position else self.newest
        now = time.monotonic()
        self.longest_gap = max(self.longest_gap, now - self._last_result_at)
        self._last_result_at = now
        self.delays.append(now - sent)

    async def kill_leaders(self, every: float) -> None:
        while True:
            await asyncio.sleep(every)
            leader = (await self.client.get_status()).leader_id
            if leader:
                self.cluster.kill(leader)
                self.kills += 1

    async def count_records(self, from_sequence: int) -> Counter[bytes]:
        """Counts the journal records of each command."""
        counts: Counter[bytes] = Counter()
        records = self.client.watch(from_sequence=from_sequence)
        async for record in records:
            counts[record.command_id] += 1
            if records.next_sequence > self.newest:
                break
        return counts


async def soak(cluster: DevCluster, seconds: float, rate: int, kill_every: float) -> None:
    async with AsyncClient(cluster.endpoints) as client:
        first = (await client.get_status()).sequence + 1
        soak = Soak(cluster, client)
        killer = asyncio.ensure_future(soak.kill_leaders(kill_every)) if kill_every else None
        busy = time.process_time()
        took = await soak.trade(seconds, rate)
        busy = time.process_time() - busy
        if killer is not None:
            killer.cancel()
        delays = sorted(soak.delays)
        p50, p99 = (1000 * delays[int(len(delays) * part)] for part in (0.5, 0.99))
        print(
            f"{len(delays)} orders in {took:.1f} s: {len(delays) / took:.0f}/s, "
            f"p50 {p50:.0f} ms, p99 {p99:.0f} ms; "
            f"{1_000_000 * busy / len(delays):.0f} µs of CPU per order; "
            f"killed the leader {soak.kills} times, longest gap between responses {soak.longest_gap:.2f} s"
        )
        counts = await soak.count_records(first)
        lost = [command.hex() for command in soak.sent if counts[command] == 0]
        duplicated = [command.hex() for command in soak.sent if counts[command] > 1]
        unanswered = len(soak.sent) - len(delays)
        print(f"lost {len(lost)}, duplicated {len(duplicated)}, wrong results {len(soak.wrong)}, no response {unanswered}")
        if lost or duplicated or soak.wrong or unanswered:
            sys.exit("\n".join([*lost[:5], *duplicated[:5], *soak.wrong[:5]]))


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    parser.add_argument("binary")
    parser.add_argument("--seconds", type=float, default=60)
    parser.add_argument("--rate", type=int, default=5000, help="orders per second; 0 for unlimited")
    parser.add_argument("--kill-every", type=float, default=5, help="seconds between leader kills; 0 to disable")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory, DevCluster(arguments.binary, Path(directory) / "data") as cluster:
        asyncio.run(soak(cluster, arguments.seconds, arguments.rate, arguments.kill_every))


if __name__ == "__main__":
    main()
