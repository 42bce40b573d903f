"""Quotes a bid and an ask around a market's last price, and requotes whenever one of them trades.

    python market_maker.py 127.0.0.1:7401 --account 1001 --market AAPL/USD --price 187.20 --seconds 60

The program follows a trade stream, sends its orders through one session, and cancels them on exit. If the leader fails, the
stream and the session fail over to the new leader: no order is lost or placed twice.
"""

from __future__ import annotations

import argparse
import asyncio
from contextlib import suppress
from decimal import Decimal

from counterfoil import AsyncClient, AsyncSession
from counterfoil.messages import Market, MassCancel, NewOrder, Side

SIZE = Decimal(10)
# Distance of each quote from the price, in ticks.
OFFSET_TICKS = 5


async def quote(session: AsyncSession, account_id: int, market: Market, price: Decimal) -> int:
    """Cancels the open orders and places new quotes. Returns the sequence from which to watch for their trades.

    The commands are pipelined: a session preserves their order, so there is no need to wait between them.
    """
    cancelled = await session.send(MassCancel(account_id=account_id, market_id=market.market_id))
    pending = []
    for side, offset in ((Side.BUY, -OFFSET_TICKS), (Side.SELL, OFFSET_TICKS)):
        order = NewOrder(
            account_id=account_id,
            market_id=market.market_id,
            side=side,
            quantity=SIZE,
            limit_price=price + offset * market.tick,
            post_only=True,
        )
        pending.append((order, await session.send(order)))
    for order, future in pending:
        result = await future
        status = result.rejection or "open"
        print(f"{order.side.name.lower():4} {order.quantity} at {order.limit_price}: {status}", flush=True)
    position = (await cancelled).position
    assert position is not None
    return position.sequence


async def make_market(client: AsyncClient, account_id: int, symbol: str, price: Decimal) -> None:
    market = await client.get_market(symbol=symbol)
    async with client.session() as session:
        try:
            began = await quote(session, account_id, market, market.last_price or price)
            async for trade in client.watch_trades(market_id=market.market_id, from_sequence=began, cancellations=False):
                if account_id in (trade.maker_account_id, trade.taker_account_id):
                    print(f"traded {trade.quantity} at {trade.price}", flush=True)
                    await quote(session, account_id, market, trade.price)
        finally:
            result = await client.execute(MassCancel(account_id=account_id, market_id=market.market_id))
            print(f"cancelled {result.cancelled_count} orders")


async def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    parser.add_argument("endpoints")
    parser.add_argument("--account", type=int, default=1001)
    parser.add_argument("--market", default="AAPL/USD")
    parser.add_argument("--price", type=Decimal, default=Decimal("187.20"), help="initial price if the market has no trades")
    parser.add_argument("--seconds", type=float, default=60)
    arguments = parser.parse_args()
    async with AsyncClient(arguments.endpoints, api_level=5) as client:
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(make_market(client, arguments.account, arguments.market, arguments.price), arguments.seconds)


if __name__ == "__main__":
    asyncio.run(main())
