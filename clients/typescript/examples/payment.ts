/** Pays invoices exactly once, using each invoice number as the idempotency key. */

import { type Client, formatAmount, parseAmount } from "counterfoil";

export async function run(client: Client, log: (line: string) => void): Promise<void> {
  await client.execute({ key: "open-bank", openAccount: { name: "shop:bank", type: "ASSET" } });
  await client.execute({ key: "open-sales", openAccount: { name: "shop:sales", type: "REVENUE" } });

  const amount = parseAmount("24.10", 2);
  const legs = [{ debitAccount: "shop:bank", creditAccount: "shop:sales", assetId: "USD", amount }];
  for (const key of ["invoice-17", "invoice-18", "invoice-17"]) {
    await client.execute({ key, transaction: { legs } });
    const { balances } = await client.call("GetAccount", { accountId: "shop:sales" });
    log(`sales after ${key}: ${formatAmount(balances[0]?.posted ?? 0n, 2)} USD`);
  }
}
