/** The mistakes that the published types must catch. This file is only compiled. */

import type { Client } from "counterfoil";

export async function mistakes(client: Client): Promise<bigint | undefined> {
  // @ts-expect-error: an amount is not a number.
  await client.execute({ transfer: { amount: 1 } });
  // @ts-expect-error: there is no such side.
  await client.execute({ newOrder: { side: "LONG" } });
  // @ts-expect-error: there is no such field.
  await client.call("GetAccount", { account: 1n });
  // @ts-expect-error: a stream is not a unary method.
  await client.call("Watch");
  // @ts-expect-error: the method has no pages.
  client.pages("GetBook");
  for await (const page of client.pages("ListPostings", { fromTime: new Date() })) return page.position?.sequence;
  return undefined;
}
