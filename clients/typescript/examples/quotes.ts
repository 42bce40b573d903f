/** Quotes both sides of a market with cancel on disconnect, and shows the quotes in a local order book. */

import { type api, type Client, formatAmount } from "counterfoil";

export async function run(client: Client, log: (line: string) => void): Promise<void> {
  const [accountId, marketId, sessionId] = [1002n, "AMZN/USD", 7n];
  const quote = { accountId, marketId, sessionId, quantity: 10n };
  const session = client.session();
  const lease = { accountId, sessionId, leaseId: sessionId, seconds: 5, whileConnected: true };
  await session.execute({ cancelSessionAfter: lease });
  await session.execute({ newOrder: { ...quote, side: "BUY", limitPrice: 219_90n } });

  for await (const { bids, asks } of client.book(marketId)) {
    log(`bid ${show(bids[0])}, ask ${show(asks[0])}`);
    if (bids.length === 0) break;
    // The ledger cancels both quotes within 5 seconds after the session closes.
    if (asks.length > 0) await session.close();
    else await session.execute({ newOrder: { ...quote, side: "SELL", limitPrice: 220_10n } });
  }
  await session.close();
}

function show(level: api.BookLevel | undefined): string {
  return level ? `${level.quantity} at ${formatAmount(level.price, 2)}` : "none";
}
