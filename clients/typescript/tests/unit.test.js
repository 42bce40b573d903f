/** The behaviour that needs no cluster, with scripted transports. */

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { Client, formatAmount, parseAmount } from "counterfoil";
import { until } from "./dev.js";

const endpoints = ["https://a.invalid", "https://b.invalid"];
const hang = (signal) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
const unreachable = () => Promise.reject(new Error("refused"));

/** Returns a client with fake WebSockets, and a function that waits for the next one. */
function scripted(t, options = {}) {
  const sockets = [];
  const createWebSocket = (url) => {
    const socket = { url, sent: [], close() {} };
    socket.send = (text) => text.startsWith('{"ping"') || socket.sent.push(JSON.parse(text));
    socket.reply = (message) => socket.onmessage({ data: JSON.stringify({ id: 2, ...message }) });
    sockets.push(socket);
    return socket;
  };
  const client = new Client({ endpoints, createWebSocket, fetch: unreachable, failoverMs: 600_000, ...options });
  t.after(() => client.close());
  const accept = async () => {
    const socket = await until(() => sockets.shift());
    socket.onopen();
    return socket;
  };
  return { client, accept };
}

test("calls and streams carry a pinned cluster id", async (t) => {
  const clusterId = "7".repeat(32);
  const sent = [];
  const fetch = async (_, { headers }) => {
    sent.push(headers["counterfoil-cluster-id"]);
    return Response.json({});
  };
  const { client, accept } = scripted(t, { fetch, clusterId });
  await client.call("ListPositions");
  const controller = new AbortController();
  const first = client.stream("Watch", {}, { signal: controller.signal }).next();
  sent.push((await accept()).sent[0].params.clusterId);
  controller.abort();
  await first;
  assert.deepEqual(sent, [clusterId, clusterId]);
  assert.throws(() => scripted(t, { clusterId: "production" }), /invalid clusterId/);
});

test("the first HTTP call carries a pinned ledger id", async (t) => {
  const ledgerId = "7".repeat(32);
  const fetch = t.mock.fn(async () => Response.json({}));
  await scripted(t, { fetch, ledgerId }).client.call("ListPositions");
  assert.equal(fetch.mock.calls[0].arguments[1].headers["counterfoil-ledger-id"], ledgerId);
  assert.throws(() => scripted(t, { ledgerId: "production" }), /invalid ledgerId/);
});

test("a rejection has the status 422, or 200 from a node of version 0.4.0", async (t) => {
  const rejection = "REJECTION_ID_REUSED";
  for (const status of [422, 200]) {
    const fetch = async () => Response.json({ result: { rejection } }, { status });
    const { client } = scripted(t, { fetch, timeoutMs: 1_000 });
    await assert.rejects(client.execute({ massCancel: {} }), { name: "CommandRejectedError", rejection });
    assert.equal((await client.call("RefundTransfer", { key: "b" })).result.rejection, rejection);
  }
  const proxy = async () => Response.json({ message: "blocked" }, { status: 422 });
  const { client } = scripted(t, { fetch: proxy, timeoutMs: 100 });
  await assert.rejects(client.call("RefundTransfer", { key: "b" }), { name: "RequestError" });
});

test("a currency requires a scale", async (t) => {
  const { client } = scripted(t, { fetch: async () => Response.json({ result: {} }) });
  for (const kind of ["CURRENCY", "ASSET_KIND_CURRENCY"]) {
    for (const sender of [client, client.session()]) {
      await assert.rejects(sender.execute({ createAsset: { code: "CHF", kind } }), /createAsset\.scale is required/);
    }
    await client.execute({ createAsset: { code: "JPY", kind, scale: 0 } });
  }
  await client.execute({ createAsset: { code: "AAPL", kind: "SECURITY" } });
});

test("an integer is written without a point or an exponent", async (t) => {
  const fetch = t.mock.fn(async () => Response.json({}));
  const { client } = scripted(t, { fetch });
  await client.call("ListTrades", { marketId: 1e9, fromSequence: 10n ** 21n, page: { size: -0 } });
  const body = '{"marketId":1000000000,"fromSequence":"1000000000000000000000","page":{"size":0}}';
  assert.equal(fetch.mock.calls[0].arguments[1].body, body);
  for (const marketId of [1e21, 1.5, 1e-7]) await assert.rejects(client.call("ListTrades", { marketId }), TypeError);
});

test("a node of another cluster is skipped", async (t) => {
  const error = { code: "FAILED_PRECONDITION", reason: "WRONG_CLUSTER", message: "another cluster" };
  const responses = [Response.json({ error }, { status: 400 }), Response.json({})];
  await scripted(t, { fetch: async () => responses.shift(), clusterId: "7".repeat(32) }).client.call("ListPositions");
  assert.equal(responses.length, 0);
});

test("amounts are converted exactly or refused", () => {
  for (const [text, scale, units] of [
    ["-0.05", 2, -5n],
    ["7", 0, 7n],
    ["9.223372036854775807", 18, 2n ** 63n - 1n],
  ]) {
    assert.deepEqual([parseAmount(text, scale), formatAmount(units, scale)], [units, text]);
  }
  assert.deepEqual([parseAmount("1.5", 2), parseAmount("1.500", 2)], [150n, 150n]);
  for (const text of ["1.005", "", "1e3", "1,5", "0x10", " 1", 1.5]) assert.throws(() => parseAmount(text, 2));
  assert.throws(() => parseAmount("1", undefined), RangeError);
});

test("inexact values and unsafe options are refused before anything is sent", async (t) => {
  for (const amount of [1, Number.NaN, null, new Date(Number.NaN), Promise.resolve(1n)]) {
    await assert.rejects(scripted(t).client.execute({ postPending: { amount } }), /TypeError.*postPending\.amount/);
  }
  for (const token of ["", "foreign", () => undefined]) {
    await assert.rejects(scripted(t, { token }).client.call("GetCaller"), /invalid token/);
  }
  for (const providerToken of ["", "cf_1_2", "e30.e30.", () => undefined]) {
    await assert.rejects(scripted(t, { providerToken }).client.call("GetCaller"), /invalid providerToken/);
  }
  assert.throws(() => new Client({ endpoints: ["http://a.invalid"], providerToken: "e30.e30.x" }), /without TLS/);
  assert.throws(() => new Client({ endpoints: ["a.invalid:7701"] }), /invalid endpoint/);
  assert.throws(() => new Client({ endpoints: ["http://a.invalid"], token: "cf_1_2" }), /without TLS/);
});

test("a timeout returns the commands with their ids", async (t) => {
  const { client } = scripted(t, { timeoutMs: 100 });
  for (const sender of [client, client.session()]) {
    const error = await sender.execute({ massCancel: { accountId: 1n } }).catch((error) => error);
    assert.equal(error.code, "DEADLINE_EXCEEDED");
    assert.match(error.commands[0].id, /^[0-9a-f]{32}$/);
  }
  await assert.rejects(client.book(1).next(), { code: "DEADLINE_EXCEEDED" });
  await assert.rejects(client.call("RunBackup"), { reason: "CONNECTION_FAILED" }, "it must not be retried");
  await assert.rejects(
    client.call("RefundTransfer", { key: "a" }),
    { code: "DEADLINE_EXCEEDED" },
    "its key allows retries",
  );
});

test("a call moves on from a hung node", async (t) => {
  const fetch = async (url, { signal }) => (url.startsWith(endpoints[0]) ? hang(signal) : Response.json({}));
  assert.deepEqual((await scripted(t, { fetch, failoverMs: 20 }).client.call("ListMarkets")).markets, []);
});

test("a long-running call moves on from a hung node", async (t) => {
  const fetch = async (url, { signal }) => (url.startsWith(endpoints[0]) ? hang(signal) : Response.json({}));
  const { client } = scripted(t, { fetch, failoverMs: 20 });
  assert.deepEqual((await client.call("ListPositions")).positions, []);
});

test("a stream resumes before its first message, with a renewed token, and after a backlog", async (t) => {
  let token = "cf_1_old";
  const { client, accept } = scripted(t, { token: () => token });
  const controller = new AbortController();
  const stream = client.stream("Watch", {}, { signal: controller.signal });
  const first = stream.next();
  let socket = await accept();
  socket.reply({ id: 1, ledgerId: "ab", result: {} });
  socket.reply({ open: { fromSequence: "57" } });
  token = "cf_2_new";
  socket.reply({ error: { code: "UNAUTHENTICATED" } });
  socket = await accept();
  assert.deepEqual(
    socket.sent.map((it) => it.params),
    [{ token, ledgerId: "ab", finePrices: true }, { fromSequence: "57" }],
  );
  for (const sequence of ["60", "61", "62"]) {
    socket.reply({ sequence, data: { throughSequence: sequence }, padding: " ".repeat(5_000_000) });
  }
  assert.deepEqual(
    [await first, await stream.next()].map((it) => it.value.throughSequence),
    [60n, 61n],
  );
  const last = stream.next();
  assert.equal((await accept()).sent[1].params.fromSequence, "62");
  controller.abort();
  assert.equal((await last).done, true);
});

test("a book discards an interrupted snapshot, and detects a gap", async (t) => {
  const { client, accept } = scripted(t);
  const part = (price, continues) => ({
    data: { snapshot: { bids: [{ price, quantity: "1" }], position: { sequence: "5" }, continues } },
  });
  const books = client.book(1);
  const first = books.next();
  let socket = await accept();
  socket.reply(part("9", true));
  socket.onclose();
  socket = await accept();
  socket.reply(part("8", true));
  socket.reply(part("7", false));
  assert.deepEqual(
    (await first).value.bids.map((level) => level.price),
    [8n, 7n],
  );
  socket.reply({ data: { change: { sequence: "7", previousSequence: "6" } } });
  await assert.rejects(books.next(), /gap/);
});

test("a session registers its timer again with a new id, before it retries", async (t) => {
  const { client, accept } = scripted(t);
  const session = client.session();
  session.execute({ key: "timer", cancelSessionAfter: { accountId: 1n, seconds: 5, whileConnected: true } });
  const pending = session.execute({ massCancel: { accountId: 1n } });
  const old = await accept();
  old.reply({ ping: 7 });
  assert.deepEqual(old.sent.at(-1), { pong: 7 });
  old.reply({ data: { requestNumber: "1", results: [{}] } });
  old.reply({ data: { requestNumber: "2", error: { status: 14, reason: "NOT_LEADER" } } });
  const socket = await accept();
  const [, , { params }, retried] = socket.sent;
  const [{ id, ...timer }] = params.commands;
  assert.ok(id);
  assert.deepEqual(timer, { cancelSessionAfter: old.sent[2].params.commands[0].cancelSessionAfter });
  const [query] = old.url.match(/\?apiLevel=5&clientId=[0-9a-f]{32}$/);
  assert.deepEqual([socket.url, retried], [`wss://b.invalid/v1/websocket${query}`, old.sent[3]]);
  socket.reply({ data: { requestNumber: params.requestNumber, results: [{ rejection: "REJECTION_NOT_ALLOWED" }] } });
  // The pending command itself was not rejected: its outcome is unknown.
  await assert.rejects(pending, { name: "RequestError", reason: "SESSION_CLOSED", isRetryable: true });
  assert.equal((await session.closed).rejection, "REJECTION_NOT_ALLOWED");
});

test("a session registers a timer again if the request that would have changed it fails", async (t) => {
  const { client, accept } = scripted(t);
  const session = client.session();
  const timer = (seconds) => session.execute({ cancelSessionAfter: { accountId: 1n, seconds, whileConnected: true } });
  const [, change] = [timer(5), timer(-1)];
  const old = await accept();
  old.reply({ data: { requestNumber: "1", results: [{}] } });
  old.onclose();
  const socket = await accept();
  socket.reply({ data: { requestNumber: "2", error: { status: 3 } } });
  await assert.rejects(change, { code: "INVALID_ARGUMENT" });
  assert.equal(socket.sent.at(-1).params.commands[0].cancelSessionAfter.seconds, 5);
});

test("a session moves on from a node that sends only heartbeats", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  const { client, accept } = scripted(t);
  const result = client.session().execute({ massCancel: { accountId: 1n } });
  let socket;
  // The second node gets twice the time.
  for (const host of ["a", "b"]) {
    socket = await accept();
    assert.equal(socket.url.split("?")[0], `wss://${host}.invalid/v1/websocket`);
    now += 600_001;
    socket.reply({ ping: 1 });
  }
  socket.reply({ data: { requestNumber: "1", results: [{ duplicate: true }] } });
  assert.equal((await result).duplicate, true);
});

test("a resumed candle stream yields only the differences in its latest 1,000 candles", async (t) => {
  const { client, accept } = scripted(t, { fetch: async () => Response.json({ candles: [{}] }) });
  const candles = Array.from({ length: 1_002 }, (_, index) => ({ time: `${index + 1}`, quantity: "2" }));
  const stream = client.stream("StreamCandles", { marketId: 1, fromTime: 1n });
  const updates = [stream.next(), stream.next(), stream.next()];
  let socket = await accept();
  socket.reply({ data: { candles, throughSequence: "50" } });
  socket.reply({ data: { candles: [{ time: "1", quantity: "1" }], throughSequence: "51" } });
  socket.onclose();
  socket = await accept();
  assert.equal(socket.sent[1].params.fromTime, "3");
  candles[700].quantity = "1";
  socket.reply({ open: {} });
  socket.reply({ data: { candles: candles.slice(3, 500), throughSequence: "20" } });
  socket.reply({ data: { candles: candles.slice(500, -1), throughSequence: "60" } });
  const { value } = await updates[2];
  assert.deepEqual(value.removedTimes, [3n, 1_002n]);
  assert.deepEqual(
    value.candles.map((candle) => candle.time),
    [701n],
  );
});

test("return ends a stream that is waiting for a message", async (t) => {
  const { client, accept } = scripted(t);
  for (const stream of [client.book(1), client.stream("Watch")]) {
    const next = stream.next();
    const close = t.mock.method(await accept(), "close");
    await stream.return();
    assert.deepEqual([(await next).done, close.mock.callCount()], [true, 1]);
  }
});

test("the streams of a failed connection reconnect together", async (t) => {
  let connections = 0;
  const createWebSocket = () => {
    const socket = { close() {} };
    connections += 1;
    setImmediate(() => socket.onerror());
    return socket;
  };
  const { client } = scripted(t, { createWebSocket, timeoutMs: 500 });
  await Promise.allSettled(Array.from({ length: 100 }, () => client.book(1).next()));
  assert.ok(connections < 20, `${connections} connections`);
});

test("a stream allows more time for a snapshot after a timeout", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const { client, accept } = scripted(t, { failoverMs: 4 });
  const first = client.book(1).next();
  for (const sequence of ["1", "2"]) {
    const socket = await accept();
    for (let elapsed = 0; elapsed < 7; elapsed++) t.mock.timers.tick(1);
    socket.reply({ data: { snapshot: { position: { sequence } } } });
  }
  assert.equal((await first).value.sequence, 2n);
});

test("a session allows more time for a response after a timeout", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const { client, accept } = scripted(t, { failoverMs: 4, timeoutMs: 5_000 });
  const result = client.session().execute({ massCancel: { accountId: 1n } });
  for (const duplicate of [false, true]) {
    const socket = await accept();
    for (let elapsed = 0; elapsed < 7; elapsed++) t.mock.timers.tick(1);
    socket.reply({ data: { requestNumber: "1", results: [{ duplicate }] } });
  }
  assert.equal((await result).duplicate, true);
});

test("a stream times out if the archive stays unavailable", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  const { client, accept } = scripted(t);
  const first = client.stream("Watch", { fromSequence: 1n }).next();
  for (now of [0, 30_001]) {
    const socket = await accept();
    socket.reply({ open: {} });
    socket.reply({ error: { code: "UNAVAILABLE", reason: "ARCHIVE_UNAVAILABLE", message: "no archive" } });
    if (now === 0) await new Promise(setImmediate);
  }
  await assert.rejects(first, { code: "DEADLINE_EXCEEDED", message: /no archive/ });
});

test("the package exports its manifest, which has no dependencies", () => {
  assert.equal(createRequire(import.meta.url)("counterfoil/package.json").dependencies, undefined);
});

test("a stream sends its timeline when it reconnects", async (t) => {
  const { client, accept } = scripted(t);
  client.stream("StreamTrades", { marketId: 1 }).next();
  const socket = await accept();
  socket.reply({ open: { fromSequence: "5", timeline: "a" } });
  socket.onclose();
  assert.equal((await accept()).sent[1].timeline, "a");
});
