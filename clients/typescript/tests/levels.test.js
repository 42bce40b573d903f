/** The declaration of an API level, its check against the cluster's feature level, and the nodes' warnings. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "counterfoil";
import { startCluster, until } from "./dev.js";

const endpoints = ["https://a.invalid"];
const TOO_LOW = { code: "FAILED_PRECONDITION", reason: "LEVEL_TOO_LOW", message: /API level 5 .* feature level 4/ };
delete process.env.COUNTERFOIL_API_LEVEL;

/** Returns a client of a fake node of version 0.3.0, which ignores the declaration. */
function scripted(t, options = {}) {
  const node = { level: 4, known: 4, committed: 4, warnings: [], requests: [], urls: [] };
  const fetch = async (url, { headers }) => {
    const method = url.split("/").at(-1);
    node.requests.push(`${method} ${headers["counterfoil-api-level"] ?? "undeclared"}`);
    if (method === "ListAssets") node.level = node.committed;
    if (method === "Submit") return Response.json({ code: "INVALID_ARGUMENT", reason: "MALFORMED" }, { status: 400 });
    const body = method === "GetStatus" ? { featureLevel: node.level, featureLevelKnown: node.known } : {};
    return Response.json(body, { headers: node.warnings.map((text) => ["counterfoil-warning", text]) });
  };
  const createWebSocket = (url) => node.urls.push(url) && { send() {}, close() {} };
  const client = new Client({ endpoints, fetch, createWebSocket, ...options });
  t.after(() => client.close());
  return { client, node };
}

function setVariable(t, text) {
  process.env.COUNTERFOIL_API_LEVEL = text;
  t.after(() => delete process.env.COUNTERFOIL_API_LEVEL);
}

test("the option precedes the environment, and the feature level is fetched once", async (t) => {
  for (const [apiLevel, variable, expected] of [
    [undefined, "", ["ListMarkets undeclared", "ListMarkets undeclared"]],
    [undefined, "3", ["GetStatus undeclared", "ListMarkets 3", "ListMarkets 3"]],
    [4, "junk", ["GetStatus undeclared", "ListMarkets 4", "ListMarkets 4"]],
  ]) {
    setVariable(t, variable);
    const { client, node } = scripted(t, { apiLevel });
    await client.call("ListMarkets");
    await client.call("ListMarkets");
    assert.deepEqual(node.requests, expected);
  }
});

test("an invalid level is refused", (t) => {
  for (const apiLevel of [0, 2, 6, 4.5, "4", null]) assert.throws(() => scripted(t, { apiLevel }), /invalid apiLevel/);
  for (const text of ["0", "2", "6", "4.0", " 4", "newest"]) {
    setVariable(t, text);
    assert.throws(() => scripted(t), /invalid COUNTERFOIL_API_LEVEL/);
  }
});

test("streams and sessions declare the level", async (t) => {
  const { client, node } = scripted(t, { apiLevel: 3 });
  const requests = Promise.allSettled([client.stream("Watch").next(), client.session().submit([])]);
  await until(() => node.urls.length === 2);
  client.close();
  await requests;
  assert.deepEqual(
    node.urls.map((url) => new URL(url).searchParams.get("apiLevel")),
    ["3", "3"],
  );
});

test("a level above the cluster's is refused, except in the calls that upgrade it", async (t) => {
  const { client, node } = scripted(t, { apiLevel: 5 });
  await assert.rejects(client.call("ListMarkets"), TOO_LOW);
  await assert.rejects(client.stream("Watch").next(), TOO_LOW);
  await assert.rejects(client.session().submit([]), TOO_LOW);
  assert.deepEqual([new Set(node.requests), node.urls], [new Set(["GetStatus undeclared"]), []]);
  await client.call("UpgradeCluster");
  await client.call("ListBackups");
});

test("an upgrade is noticed on a node that lags", async (t) => {
  const { client, node } = scripted(t, { apiLevel: 5 });
  node.known = 5;
  await assert.rejects(client.call("ListMarkets"), TOO_LOW);
  node.committed = 5;
  await client.call("ListMarkets");
  assert.deepEqual(node.requests.slice(-3), ["ListAssets undeclared", "GetStatus undeclared", "ListMarkets 5"]);
});

test("each warning is logged once", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const { client, node } = scripted(t);
  for (node.warnings of [[], ["a, b"], ["c", "a, b"], ["c"], ["d", "e"], ["e"], ["a, b", "c", "d", "e"]]) {
    await client.call("ListMarkets");
  }
  const logged = warn.mock.calls.map((call) => call.arguments[0]);
  assert.deepEqual(logged, ["counterfoil: a, b", "counterfoil: c", "counterfoil: d, e"]);
});

test("a node applies the declared level to calls and streams", async (t) => {
  const cluster = await startCluster();
  const clients = [3, undefined, 5].map((apiLevel) => new Client({ endpoints: cluster.endpoints, apiLevel }));
  t.after(() => {
    for (const client of clients) client.close();
    return cluster.stop();
  });
  const state = "ACCOUNT_STATE_DEBITS_FROZEN";
  const { position } = await clients[2].session().execute({ setAccountState: { accountId: 1001n, state } });
  const states = async (client) => {
    const { account } = await client.call("GetAccount", { accountId: 1001n });
    const { value } = await client.stream("Watch", { fromSequence: position.sequence }).next();
    return [account.state, value.records[0].events[0].accountStateSet.state];
  };
  assert.deepEqual(await Promise.all(clients.map(states)), [
    ["ACCOUNT_STATE_FROZEN", "ACCOUNT_STATE_FROZEN"],
    [state, state],
    [state, state],
  ]);
});
