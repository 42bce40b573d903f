"""Quotes a bid and an ask around the last price of each market, and requotes them all with one command.

    python market_maker.py 127.0.0.1:7401 --account 1001 --price 187.20 --seconds 60 AAPL/USD AMZN/USD

The ledger cancels the quotes if the program fails, or if they trade too much within a second. If the leader fails, the streams
and the session fail over to the new leader: no fill is missed or reported twice.
"""

from __future__ import annotations

import argparse
import asyncio
import secrets
from contextlib import suppress
from datetime import datetime, timedelta, timezone
from decimal import Decimal

from counterfoil import AsyncClient, AsyncSession, RequestRefused
from counterfoil.messages import CancelSessionAfter, ExecutionKind, Market, MassQuote, Quote, Rejection, SetQuoteProtection

SIZE = Decimal(10)
# Distance of each quote from the price, in ticks.
OFFSET_TICKS = 5
# The quotes are cancelled this long after the connection is lost.
LEASE_SECONDS = 5
# A quote that takes longer than this to reach the ledger is out of date.
DEADLINE = timedelta(seconds=2)
# The longest time between two mass quotes, which also restore the quotes after a protection or a rejection.
REFRESH_SECONDS = 1


class MarketMaker:
    def __init__(self, client: AsyncClient, account_id: int, markets: list[Market], first_price: Decimal) -> None:
        self.client, self.account_id, self.markets = client, account_id, markets
        self.prices = {market.market_id: market.last_price or first_price for market in markets}
        self.has_changed = asyncio.Event()

    async def run(self, traded_max: Decimal) -> None:
        first_sequence = await self.protect(traded_max)
        try:
            await asyncio.gather(self.quote(), self.follow_fills(first_sequence), *map(self.follow_price, self.markets))
        finally:
            result = await self.client.execute(MassQuote(account_id=self.account_id, cancel_others=True))
            print(f"cancelled {result.cancelled_count} quotes")

    async def protect(self, traded_max: Decimal) -> int:
        """Limits the turnover per second in each quote asset. Returns a sequence before the first quote."""
        for asset_id in {market.quote_asset_id for market in self.markets}:
            limits = SetQuoteProtection(
                account_id=self.account_id, asset_id=asset_id, window_ms=1_000, traded_max=traded_max, block_ms=2_000
            )
            position = (await self.client.execute(limits)).position
        assert position is not None
        return position.sequence

    async def follow_price(self, market: Market) -> None:
        async for book in self.client.watch_book(market_id=market.market_id, depth=5):
            if book.last_price and book.last_price != self.prices[market.market_id]:
                self.prices[market.market_id] = book.last_price
                self.has_changed.set()

    async def follow_fills(self, from_sequence: int) -> None:
        async for execution in self.client.watch_executions(account_id=self.account_id, from_sequence=from_sequence):
            if fill := execution.fill:
                what = "cancelled trade" if execution.kind is ExecutionKind.TRADE_CANCELLED else "trade"
                print(f"{what} {fill.trade_id}: {fill.side.name.lower()} {fill.quantity} at {fill.price}", flush=True)
                self.has_changed.set()

    async def quote(self) -> None:
        while True:
            try:
                async with self.client.session() as session:
                    await self.quote_in(session)
            except RequestRefused as error:
                # The lease has ended, because the cluster was unreachable for too long. Its quotes are gone.
                if error.reason != "SESSION_CLOSED":
                    raise

    async def quote_in(self, session: AsyncSession) -> None:
        lease_id = 1 + secrets.randbits(62)
        lease = CancelSessionAfter(account_id=self.account_id, seconds=LEASE_SECONDS, while_connected=True, lease_id=lease_id)
        await (await session.send(lease))
        print("quoting", flush=True)
        while True:
            self.has_changed.clear()
            result = await (await session.send(self.mass_quote()))
            if result.rejection == Rejection.LEASE_ENDED:
                return
            for reason in {result.rejection, *(side.rejection for side in result.quotes)} - {Rejection.UNSPECIFIED}:
                print(f"rejected: {reason}", flush=True)
            with suppress(asyncio.TimeoutError):
                await asyncio.wait_for(self.has_changed.wait(), REFRESH_SECONDS)

    def mass_quote(self) -> MassQuote:
        """Returns the quotes of all markets. Those that have not changed keep their priority."""
        quotes = []
        for market in self.markets:
            price, offset = self.prices[market.market_id], OFFSET_TICKS * market.tick
            bid, ask = price - offset, price + offset
            quotes.append(Quote(market_id=market.market_id, bid_price=bid, bid_quantity=SIZE, ask_price=ask, ask_quantity=SIZE))
        deadline = datetime.now(timezone.utc) + DEADLINE
        return MassQuote(account_id=self.account_id, quotes=quotes, post_only=True, deadline=deadline)


async def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    parser.add_argument("endpoints")
    parser.add_argument("symbols", nargs="+")
    parser.add_argument("--account", type=int, default=1001)
    parser.add_argument("--price", type=Decimal, default=Decimal("187.20"), help="initial price of a market without trades")
    parser.add_argument("--traded-max", type=Decimal, default=Decimal(100_000), help="limit of the turnover per second")
    parser.add_argument("--seconds", type=float, default=60)
    arguments = parser.parse_intermixed_args()
    async with AsyncClient(arguments.endpoints) as client:
        markets = [await client.get_market(symbol=symbol) for symbol in arguments.symbols]
        maker = MarketMaker(client, arguments.account, markets, arguments.price)
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(maker.run(arguments.traded_max), arguments.seconds)


if __name__ == "__main__":
    with suppress(KeyboardInterrupt):
        asyncio.run(main())
