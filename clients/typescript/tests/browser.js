/** Runs the examples in Chromium, from another origin, and tests cancel on disconnect with a frozen page. */

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { basename } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "counterfoil";
import { chromium } from "playwright-core";
import { EXAMPLES, startCluster, until } from "./dev.js";

let leader;
const site = createServer(({ url }, response) => {
  if (url === "/kill") process.kill(leader.pid, "SIGKILL");
  response.setHeader("content-type", url.endsWith(".js") ? "text/javascript" : "text/html");
  response.end(url.endsWith(".js") ? readFileSync(`site/${basename(url)}`) : "<!doctype html>");
});
await once(site.listen(0, "127.0.0.1"), "listening");
const origin = `http://127.0.0.1:${site.address().port}`;
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM });
const cluster = await startCluster("--cors-origin", origin);
after(() => Promise.all([browser.close(), cluster.stop(), site.close()]));

async function openPage(url) {
  const page = await browser.newPage();
  await page.goto(url);
  return page;
}

for (const [name, expected] of Object.entries(EXAMPLES)) {
  test(`the example ${name} survives a leader kill`, async () => {
    const page = await openPage(origin);
    leader = await cluster.leader();
    const inPage = async ([name, endpoints]) => {
      const [{ Client }, { run }] = [await import("/counterfoil.js"), await import(`/${name}.js`)];
      const [lines, retries] = [[], []];
      await run(new Client({ endpoints, onRetry: (error) => retries.push(error.reason) }), (line) => {
        if (lines.push(line) > 1) return;
        // The request is synchronous, so that the example cannot finish before the kill.
        const request = new XMLHttpRequest();
        request.open("POST", "/kill", false);
        request.send();
      });
      return { lines, retries };
    };
    const { lines, retries } = await page.evaluate(inPage, [name, leader.endpoints]);
    assert.deepEqual([...new Set(lines)], expected);
    assert.notEqual(retries.length, 0);
  });
}

for (const [index, role] of ["the leader", "a follower"].entries()) {
  test(`the orders of a page that is connected to ${role} are cancelled when it freezes`, async () => {
    const page = await openPage(origin);
    const { endpoints } = await cluster.leader();
    await page.evaluate(async (endpoint) => {
      const session = new (await import("/counterfoil.js")).Client({ endpoints: [endpoint] }).session();
      await session.execute({ cancelSessionAfter: { accountId: 1001n, seconds: 3, whileConnected: true } });
      await session.execute({ newOrder: { accountId: 1001n, marketId: 1, side: "BUY", quantity: 1n, limitPrice: 1n } });
    }, endpoints[index]);
    const openOrders = async () =>
      (await new Client({ endpoints }).call("ListOrders", { accountId: 1001n })).orders.length;
    await sleep(8_000);
    assert.equal(await openOrders(), 1);
    // The browser's network process keeps running, and keeps the connection open.
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Debugger.enable");
    await devtools.send("Debugger.pause");
    const frozenAt = Date.now();
    await until(async () => (await openOrders()) === 0);
    assert.ok(Date.now() - frozenAt < 20_000, "the cancellation must not wait for the connection to time out");
    await page.close();
  });
}

test("a page from an unlisted origin cannot open a WebSocket", async () => {
  const page = await openPage(origin.replace("127.0.0.1", "localhost"));
  const subscribe = async (endpoints) => {
    await new (await import("/counterfoil.js")).Client({ endpoints, timeoutMs: 3_000 }).book(1).next();
  };
  await assert.rejects(page.evaluate(subscribe, cluster.endpoints), /console\.cors_origins/);
});
