/** Streams, sessions and calls leave a hung leader without waiting for `failoverMs`, and stay on a node that is busy. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Client } from "counterfoil";
import { startCluster, until } from "./dev.js";

const NO_TIMEOUTS = { failoverMs: 3_600_000, timeoutMs: 60_000 };
const cluster = await startCluster();
after(() => cluster.stop());

/** Returns a client of the leader, a client of a follower, and a function that pauses the leader. */
async function connect(t) {
  const { pid, endpoints } = await cluster.leader();
  const client = new Client({ endpoints, ...NO_TIMEOUTS });
  const other = new Client({ endpoints: [endpoints[1]] });
  t.after(() => [client.close(), other.close(), process.kill(pid, "SIGCONT")]);
  return { client, other, pauseLeader: () => process.kill(pid, "SIGSTOP") };
}

function trade(client, limitPrice) {
  const order = { marketId: 1, quantity: 1n, limitPrice };
  return client.submit([
    { newOrder: { ...order, accountId: 1002n, side: "SELL" } },
    { newOrder: { ...order, accountId: 1001n, side: "BUY" } },
  ]);
}

async function collectPrices(stream, prices) {
  for await (const { trades } of stream) prices.push(...trades.map((it) => it.price));
}

/** Returns a client whose WebSockets never respond. Its second node has led for `state.tenureMs`. */
function silentClient(t, endpoints = ["https://a.invalid", "https://b.invalid"]) {
  const state = { tenureMs: 3_600_000, polls: 0, pings: 0, urls: [] };
  async function fetch() {
    state.polls += 1;
    const terms = [{ term: "2", fromMs: "0", untilMs: String(state.tenureMs) }];
    return Response.json({ role: "NODE_ROLE_LEADER", term: "2", terms });
  }
  function send(text) {
    if ("ping" in JSON.parse(text)) state.pings += 1;
  }
  function createWebSocket(url) {
    const socket = { send, close() {} };
    state.urls.push(url);
    queueMicrotask(() => socket.onopen());
    return socket;
  }
  const client = new Client({ endpoints, fetch, createWebSocket, ...NO_TIMEOUTS });
  t.after(() => client.close());
  return { client, state };
}

/** Advances the mocked timers by one second, and lets the resulting requests complete. */
async function advanceOneSecond(t) {
  for (let step = 0; step < 10; step++) {
    await new Promise(setImmediate);
    t.mock.timers.tick(100);
  }
}

test("a stream reports that it is live, and leaves a hung leader", async (t) => {
  const { client, other, pauseLeader } = await connect(t);
  const prices = [];
  const onLive = t.mock.fn();
  collectPrices(client.stream("StreamTrades", { marketId: 1 }, { onLive }), prices);
  await until(() => onLive.mock.callCount() > 0);
  await trade(other, 100n);
  await until(() => prices.length === 1);
  pauseLeader();
  await trade(other, 101n);
  await until(() => prices.length === 2);
  assert.deepEqual(prices, [100n, 101n]);
  assert.ok(onLive.mock.callCount() > 1);
});

test("a call leaves a hung leader", async (t) => {
  const { client, pauseLeader } = await connect(t);
  await client.call("ListMarkets");
  pauseLeader();
  await client.execute({ massCancel: { accountId: 1001n } });
});

test("an idle session registers its timer on the new leader", async (t) => {
  const { client, other, pauseLeader } = await connect(t);
  const timer = { accountId: 1001n, seconds: 3_600, whileConnected: true };
  const { position } = await client.session().execute({ cancelSessionAfter: timer });
  const leases = async () =>
    (await other.call("GetCancelTimers", { accountId: 1001n })).sessions.map((it) => it.leaseId);
  const before = await leases();
  pauseLeader();
  // Only the session's timer command can add an event.
  await until(async () => (await other.call("GetStatus")).sequence > position.sequence);
  assert.deepEqual(await leases(), before);
});

test("a silent node keeps its stream until another node becomes the leader", async (t) => {
  const { client, state } = silentClient(t);
  client.book(1).next();
  await until(() => state.polls > 2);
  assert.deepEqual([state.urls.length, state.pings], [1, 1]);
  state.tenureMs = 0;
  await until(() => state.urls.length > 1);
  assert.equal(state.urls[1], "wss://b.invalid/v1/websocket?apiLevel=5");
});

test("the polls end with the last stream", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const { client, state } = silentClient(t);
  const stream = client.book(1);
  stream.next();
  await advanceOneSecond(t);
  await stream.return();
  const { polls } = state;
  await advanceOneSecond(t);
  assert.ok(polls > 0);
  assert.equal(state.polls, polls);
});

test("a client with one endpoint sends no early pings", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const { client, state } = silentClient(t, ["https://a.invalid"]);
  client.book(1).next();
  await advanceOneSecond(t);
  assert.deepEqual([state.urls.length, state.pings, state.polls], [1, 0, 0]);
});
