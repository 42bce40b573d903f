/** Pipelines 200 trades through a session, and follows the buyer's fills and balance. */

import { type Client, parseAmount } from "counterfoil";

const [BUYER, SELLER, TRADES] = [1001n, 1002n, 200];

export async function run(client: Client, log: (line: string) => void): Promise<void> {
  const { position } = await client.call("GetAccount", { accountId: BUYER });
  await Promise.all([followFills(client, (position?.sequence ?? 0n) + 1n, log), trade(client, log)]);
}

async function trade(client: Client, log: (line: string) => void): Promise<void> {
  const session = client.session();
  const marketId = "AAPL/USD";
  const order = { marketId, limitPrice: parseAmount("187.30", await client.priceScale(marketId)) };
  await session.execute({ newOrder: { ...order, accountId: SELLER, side: "SELL", quantity: BigInt(TRADES) } });
  const results = Array.from({ length: TRADES }, () =>
    session.execute({ newOrder: { ...order, accountId: BUYER, side: "BUY", quantity: 1n } }),
  );
  log(`sent ${TRADES} orders`);
  await Promise.all(results);
  await session.close();
}

async function followFills(client: Client, fromSequence: bigint, log: (line: string) => void): Promise<void> {
  let fills = 0;
  for await (const { records } of client.stream("Watch", { fromSequence, filter: { accountIds: [BUYER] } })) {
    for (const { trade, postings } of records.flatMap((record) => record.events)) {
      if (trade && ++fills === TRADES) {
        const shares = postings.find((posting) => posting.accountId === BUYER && posting.amount > 0n);
        log(`received ${fills} fills; the buyer has ${shares?.posted} shares`);
        return;
      }
    }
  }
}
