/** The behaviour that needs no cluster, with scripted transports. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, formatAmount, parseAmount } from "counterfoil";
import { until } from "./dev.js";

const endpoints = ["https://a.invalid", "https://b.invalid"];
const unreachable = () => Promise.reject(new Error("refused"));

/** Returns a client with fake WebSockets, and a function that waits for the next one. */
function scripted(t, options = {}) {
  const sockets = [];
  const createWebSocket = (url) => {
    const socket = { url, sent: [], send: (text) => socket.sent.push(JSON.parse(text)), close() {} };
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
});

test("a call moves on from a hung node", async (t) => {
  const hang = (signal) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  const fetch = async (url, { signal }) => (url.startsWith(endpoints[0]) ? hang(signal) : Response.json({}));
  assert.deepEqual((await scripted(t, { fetch, failoverMs: 20 }).client.call("ListMarkets")).markets, []);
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
    [{ token, ledgerId: "ab" }, { fromSequence: "57" }],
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
  assert.deepEqual([socket.url, retried], ["wss://b.invalid/v1/websocket", old.sent[3]]);
  socket.reply({ data: { requestNumber: params.requestNumber, results: [{ rejection: "REJECTION_NOT_ALLOWED" }] } });
  // The pending command itself was not rejected: its outcome is unknown.
  await assert.rejects(pending, { name: "RequestError", reason: "SESSION_CLOSED", isRetryable: true });
  assert.equal((await session.closed).rejection, "REJECTION_NOT_ALLOWED");
});
