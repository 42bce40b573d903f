/** The client against a real cluster, with lost responses and a hung leader. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Client, formatAmount, parseAmount } from "counterfoil";
import { startCluster, until } from "./dev.js";

const cluster = await startCluster();
const { endpoints } = cluster;
const client = new Client({ endpoints });
after(() => Promise.all([client.close(), cluster.stop()]));

function order(side, quantity, limitPrice, marketId = 1) {
  return { newOrder: { accountId: side === "BUY" ? 1001n : 1002n, marketId, side, quantity, limitPrice } };
}

test("an amount above 2^53 is transferred exactly, and once although the response is lost", async () => {
  let calls = 0;
  const lossy = async (url, init) => {
    const response = await fetch(url, init);
    const isLost = response.ok && url.endsWith("/Execute") && ++calls === 1;
    return isLost ? new Response("Bad Gateway", { status: 502 }) : response;
  };
  await client.execute({ createAccount: { accountId: 77n } });
  const transfer = { debitAccountId: 1n, creditAccountId: 77n, assetId: "USD", amount: 2n ** 53n + 1n };
  assert.equal((await new Client({ endpoints, fetch: lossy }).execute({ transfer })).duplicate, true);
  const [{ posted, reserved }] = (await client.call("GetAccount", { accountId: 77n })).balances;
  assert.deepEqual([posted, reserved], [transfer.amount, 0n]);
});

test("a preview returns the result and uses no key", async () => {
  await client.execute({ createAccount: { accountId: 78n } });
  const pay = (debitAccountId, creditAccountId) => ({
    key: "previewed",
    transfer: { debitAccountId, creditAccountId, assetId: "USD", amount: 5n },
  });
  assert.equal((await client.preview(pay(78n, 1n))).rejection, "REJECTION_INSUFFICIENT_AVAILABLE");
  const preview = await client.preview(pay(1n, 78n));
  const executed = await client.execute(pay(1n, 78n));
  assert.deepEqual([preview.position, executed.duplicate, executed.balances], [undefined, false, preview.balances]);
});

test("errors and rejections are reported, and a session continues after them", async () => {
  const session = client.session();
  for (const sender of [client, session]) {
    await assert.rejects(sender.execute(order("BUY", 1n, 1n, "NO/SUCH")), { code: "NOT_FOUND", isRetryable: false });
    await assert.rejects(sender.execute(order("BUY", 0n, 1n)), { path: /newOrder\.quantity$/ });
    const rejection = "REJECTION_INSUFFICIENT_AVAILABLE";
    await assert.rejects(sender.execute(order("SELL", 99_999n, 1n)), { rejection });
    assert.equal((await sender.submit([order("SELL", 99_999n, 1n)]))[0].rejection, rejection);
  }
  await assert.rejects(session.execute({ key: "é".repeat(600_000) }), { reason: "MESSAGE_TOO_LARGE" });
  await session.close();
  await assert.rejects(session.execute(order("BUY", 1n, 1n)), /closed/);
  await assert.rejects(client.book("NO/SUCH").next(), { code: "NOT_FOUND" });
});

test("a field or an enum value that the node does not know is refused on every route", async () => {
  const session = client.session();
  const { newOrder } = order("BUY", 1n, 1n);
  const unknownField = { code: "INVALID_ARGUMENT", message: /laterField/ };
  const unknownValue = { code: "INVALID_ARGUMENT", path: /timeInForce$/ };
  for (const sender of [client, session]) {
    await assert.rejects(sender.execute({ newOrder: { ...newOrder, laterField: 1 } }), unknownField);
    await assert.rejects(sender.execute({ newOrder: { ...newOrder, timeInForce: "LATER_VALUE" } }), unknownValue);
  }
  await session.close();
  await assert.rejects(client.call("ListOrders", { accountId: 1001n, laterField: 1 }), unknownField);
  await assert.rejects(client.stream("Watch", { filter: { laterField: 1 } }).next(), unknownField);
  assert.deepEqual((await client.call("ListOrders", { accountId: 1001n })).orders, []);
});

test("a rejection has its figures", async () => {
  const { figures } = await client.execute(order("SELL", 99_999n, 1n)).catch((error) => error);
  assert.deepEqual([figures.accountId, figures.required, figures.available], [1002n, 99_999n, 10_000n]);
});

test("a book with a depth verifies its checksums, and executions have the client's key", async () => {
  const { position } = await client.execute({ key: "best-bid", ...order("BUY", 3n, 90n) });
  await client.submit([order("BUY", 1n, 80n), order("SELL", 2n, 300n)]);
  const books = client.book(1, { depth: 1 });
  const { value: book } = await books.next();
  assert.deepEqual([book.bids.length, book.bids[0].price, book.asks.length], [1, 90n, 1]);
  const { time } = await client.execute({ massCancel: { accountId: 1001n } });
  await books.next();
  assert.deepEqual([book.bids, book.time], [[], time]);
  book.asks[0].quantity += 1n;
  await client.execute(order("BUY", 1n, 70n));
  await assert.rejects(books.next(), /wrong checksum/);

  const request = { accountId: 1001n, fromSequence: position.sequence };
  const stream = client.stream("StreamExecutions", request);
  const [accepted] = (await stream.next()).value.executions;
  assert.equal(accepted.kind, "EXECUTION_KIND_ACCEPTED");
  assert.deepEqual([accepted.clientOrderKey, accepted.open], ["best-bid", 3n]);
  await stream.return();
  await client.execute({ cancelMarketOrders: { marketId: 1 } });
});

test("an operator cancels all orders of a market", async () => {
  await client.submit([order("SELL", 1n, 200n), order("BUY", 1n, 100n)]);
  const { cancelledCount } = await client.execute({ cancelMarketOrders: { marketId: "AAPL/USD" } });
  const { bids, asks } = await client.call("GetBook", { marketId: 1 });
  assert.deepEqual([Number(cancelledCount), bids, asks], [2, [], []]);
});

test("a candle stream reports the trades that were cancelled while it was disconnected", async (t) => {
  let socket;
  const createWebSocket = (url) => {
    socket = new WebSocket(url);
    return socket;
  };
  const reader = new Client({ endpoints, createWebSocket });
  t.after(() => reader.close());
  await client.submit([order("SELL", 3n, 100n, 2), order("BUY", 1n, 100n, 2), order("BUY", 2n, 100n, 2)]);
  const { trades } = await client.call("ListTrades", { marketId: 2 });
  const stream = reader.stream("StreamCandles", { marketId: 2, intervalSeconds: 604_800, fromTime: 1n });
  const [{ time }] = (await stream.next()).value.candles;
  const updates = [];
  for (const { tradeId } of trades) {
    socket.onerror();
    await client.execute({ cancelTrade: { tradeId } });
    updates.push((await stream.next()).value);
  }
  assert.deepEqual([updates[0].candles[0].quantity, updates[1].removedTimes], [2n, [time]]);
});

test("a session keeps its order, and the book, trades and candles equal the ledger's, when the leader hangs", async (t) => {
  const leader = await cluster.leader();
  const trader = new Client({ endpoints: leader.endpoints });
  t.after(() => [trader.close(), process.kill(leader.pid, "SIGCONT")]);
  const [trades, candles] = [[], new Map()];
  let book;
  const follow = async (stream, apply) => {
    for await (const message of stream) apply(message);
  };
  const streams = Promise.all([
    follow(trader.stream("StreamTrades", { marketId: 1, fromSequence: 1n }), (it) => trades.push(...it.trades)),
    follow(trader.stream("StreamCandles", { marketId: 1 }), (it) =>
      it.candles.map((candle) => candles.set(candle.time, candle)),
    ),
    follow(trader.book(1), (update) => {
      book = update;
    }),
  ]);
  await until(() => book);
  const session = trader.session();
  const send = (_, index) =>
    session.execute(order(index % 2 ? "BUY" : "SELL", BigInt(1 + (index % 7)), BigInt(100 + ((index * index) % 41))));
  const results = Array.from({ length: 1_200 }, send);
  await results[50];
  process.kill(leader.pid, "SIGSTOP");
  await Promise.all(results);
  // These orders reach the book as changes, after its new snapshot.
  await until(async () => book.sequence >= (await results.at(-1)).position.sequence);
  results.push(...Array.from({ length: 200 }, send));
  const ids = (await Promise.all(results)).map((result) => result.order.orderId);
  assert.ok(ids.every((id, index) => index === 0 || id > ids[index - 1]));

  const expected = [];
  for await (const page of trader.pages("ListTrades", { marketId: 1, page: { size: 300 } }))
    expected.push(...page.trades);
  const candleTrades = () => [...candles.values()].reduce((sum, candle) => sum + Number(candle.trades), 0);
  await until(
    () => book.sequence >= ids.at(-1) && trades.length >= expected.length && candleTrades() === expected.length,
  );
  const { bids, asks, lastPrice } = await trader.call("GetBook", { marketId: 1, depth: 1_000 });
  assert.ok(expected.length > 300 && bids.length > 1 && asks.length > 1);
  assert.deepEqual([book.bids, book.asks, book.lastPrice, trades], [bids, asks, lastPrice, expected]);
  trader.close();
  await streams;
  assert.equal(book.isLive, false);
});

test("a saved position resumes only on its own timeline", async () => {
  for (const [name, request] of [
    ["Watch", { fromSequence: 5n }],
    ["StreamTrades", { fromSequence: 5n, marketId: 1 }],
  ]) {
    const read = async (options) => {
      for await (const message of client.stream(name, request, options)) return message;
    };
    const timelines = [];
    await read({ onTimeline: (timeline) => timelines.push(timeline) });
    assert.match(timelines.at(-1), /@/);
    const [timeline] = timelines[0].split("@");
    assert.ok(timeline && (await read({ timeline })));
    assert.ok(await read({ timeline: timelines.at(-1) }));
    await assert.rejects(read({ timeline: `${timeline}@1-1` }), { message: /old data/ });
    const refusal = { reason: "TIMELINE_DIVERGED", message: /forked the ledger after sequence 3;/, isRetryable: false };
    await assert.rejects(read({ timeline: `${timeline}.3-ab` }), refusal);
  }
});

test("the prices of a market with price decimals have their own scale", async () => {
  const limits = { tick: 1n, lot: 1n, quantityMax: 1000n, notionalMax: 1_000_000n };
  const terms = { marketId: 70, symbol: "FINE", baseAssetId: 3, quoteAssetId: 1, feeAccountId: 2n, priceDecimals: 2 };
  await client.execute({ createMarket: { ...terms, ...limits } });
  await client.execute({ amendMarket: { marketId: 70, unitFees: { takerPerUnit: 500_000n, minimum: 25n } } });
  await client.execute({ assignSelfTradeGroup: { accountId: 1001n, group: "ALONE" } });
  const scale = await client.priceScale("FINE");
  assert.deepEqual([scale, await client.priceScale(1)], [4, 2]);
  const price = parseAmount("0.4321", scale);
  const session = client.session();
  await session.execute(order("SELL", 200n, price, 70));
  const { fees, filledNotional } = (await client.execute(order("BUY", 100n, price, 70))).order;
  assert.deepEqual([fees, filledNotional], [50n, 43_21n]);
  const books = client.book(70, { depth: 1 });
  assert.equal(formatAmount((await books.next()).value.asks[0].price, scale), "0.4321");
  await books.return();
  await session.close();
});

test("only an omitted amount is the full amount, and an omitted setting is kept", async () => {
  const [accountId, assetId] = [79n, "USD"];
  const balance = async () => (await client.call("GetAccount", { accountId })).balances[0];
  await client.execute({ createAccount: { accountId } });
  await client.execute({ setAccountAsset: { accountId, assetId, creditLimit: 500n } });
  await client.execute({ setAccountAsset: { accountId, assetId, balanceMax: 900n } });
  const transfer = { debitAccountId: accountId, creditAccountId: 1001n, assetId, amount: 300n, pending: true };
  await client.execute({ key: "hold", transfer });
  await assert.rejects(client.execute({ postPending: { transferKey: "hold", amount: 0n } }), { path: /amount$/ });
  await client.execute({ postPending: { transferKey: "hold" } });
  assert.equal((await balance()).posted, -300n);
  const refund = { key: "refund", transferKey: "hold" };
  await assert.rejects(client.call("RefundTransfer", { ...refund, amount: 0n }), { path: /amount$/ });
  await client.call("RefundTransfer", refund);
  await client.execute({ setAccountAsset: { accountId, assetId, creditLimit: 0n } });
  const { posted, creditLimit, balanceMax } = await balance();
  assert.deepEqual([posted, creditLimit, balanceMax], [0n, 0n, 900n]);
});
