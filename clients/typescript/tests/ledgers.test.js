/** A client writes nothing while its endpoints serve different ledgers. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "counterfoil";
import { startCluster } from "./dev.js";

const [A, B] = ["a".repeat(32), "b".repeat(32)];
const MIXED = { code: "FAILED_PRECONDITION", reason: "MIXED_LEDGERS" };

/** Returns a client of two fake nodes with these ledger ids. A node without an id never responds. */
function scripted(t, ledgers, options = {}) {
  const writes = [];
  const endpoints = ["https://a.invalid", "https://b.invalid"];
  const fetch = async (url, { headers }) => {
    const ledgerId = ledgers[endpoints.findIndex((endpoint) => url.startsWith(endpoint))];
    if (!ledgerId) return new Promise(() => {});
    if (url.endsWith("Submit")) writes.push(headers["counterfoil-ledger-id"]);
    return Response.json(url.endsWith("GetStatus") ? { ledgerId } : {});
  };
  const createWebSocket = () => assert.fail("a WebSocket was opened");
  const client = new Client({ endpoints, fetch, createWebSocket, failoverMs: 600_000, ...options });
  t.after(() => client.close());
  return { client, writes };
}

test("nothing is written until the endpoints agree", async (t) => {
  const ledgers = [A, B];
  const { client, writes } = scripted(t, ledgers);
  await client.call("ListMarkets");
  await assert.rejects(client.call("Submit"), { ...MIXED, message: new RegExp(`${A}, but .* ${B}`) });
  await assert.rejects(client.session().submit([]), MIXED);
  await assert.rejects(client.call("UpgradeCluster"), MIXED);
  assert.deepEqual(writes, []);
  ledgers[1] = A;
  await client.call("Submit");
  ledgers[1] = B;
  await client.call("Submit");
  assert.deepEqual(writes, [A, A]);
});

test("an attempt that times out during the comparison is retried", async (t) => {
  const ledgers = [undefined, undefined];
  const onRetry = () => ledgers.fill(A);
  const { client, writes } = scripted(t, ledgers, { failoverMs: 50, onRetry });
  await client.call("Submit");
  assert.equal(writes.length, 1);
});

test("a distant endpoint is compared too", async (t) => {
  const fetch = async (url) =>
    Response.json({ ledgerId: url.startsWith("https://a.invalid") ? A : await sleep(300, B) });
  const client = new Client({ endpoints: ["https://a.invalid", "https://b.invalid"], fetch });
  t.after(() => client.close());
  await assert.rejects(client.call("Submit"), MIXED);
});

test("a pinned ledger is not compared, and a silent endpoint is not awaited", async (t) => {
  for (const [ledgers, options] of [
    [[A, B], { ledgerId: A }],
    [[A, undefined], {}],
    [[A, undefined], { timeoutMs: 980 }],
  ]) {
    const { client, writes } = scripted(t, ledgers, options);
    await client.call("Submit");
    assert.deepEqual(writes, [A]);
  }
});

test("two real ledgers are told apart", async (t) => {
  const clusters = [await startCluster("--nodes", "1"), await startCluster("--nodes", "1")];
  const client = new Client({ endpoints: clusters.map((cluster) => cluster.endpoints[0]) });
  t.after(() => {
    client.close();
    return Promise.all(clusters.map((cluster) => cluster.stop()));
  });
  await assert.rejects(client.execute({ createAccount: { accountId: 77n } }), MIXED);
});
