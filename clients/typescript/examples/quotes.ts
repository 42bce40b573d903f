/** Quotes both sides of a market with cancel on disconnect, and shows the quotes in a local order book. */

import { type api, type Client, formatAmount, parseAmount } from "counterfoil";

export async function run(client: Client, log: (line: string) => void): Promise<void> {
  const [accountId, marketId, sessionId] = [1002n, "AMZN/USD", 7n];
  const quote = { accountId, marketId, sessionId, quantity: 10n };
  const scale = await client.priceScale(marketId);
  const session = client.session();
  const lease = { accountId, sessionId, leaseId: sessionId, seconds: 5, whileConnected: true };
  await session.execute({ cancelSessionAfter: lease });
  await session.execute({ newOrder: { ...quote, side: "BUY", limitPrice: parseAmount("219.90", scale) } });

  for await (const { bids, asks } of client.book(marketId)) {
    log(`bid ${show(bids[0], scale)}, ask ${show(asks[0], scale)}`);
    if (bids.length === 0) break;
    // The ledger cancels both quotes within 5 seconds after the session closes.
    if (asks.length > 0) await session.close();
    else await session.execute({ newOrder: { ...quote, side: "SELL", limitPrice: parseAmount("220.10", scale) } });
  }
  await session.close();
}

function show(level: api.BookLevel | undefined, scale: number): string {
  return level ? `${level.quantity} at ${formatAmount(level.price, scale)}` : "none";
}
