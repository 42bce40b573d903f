/** The declaration of an API level. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "counterfoil";
import { until } from "./dev.js";

const endpoints = ["https://a.invalid"];

/** Returns a client of a fake node, and the level and the declaration of fine prices in each of its requests. */
function scripted(t, options = {}) {
  const declarations = [];
  const fetch = async (_, { headers }) => {
    declarations.push([headers["counterfoil-api-level"], headers["counterfoil-fine-prices"] === "1"]);
    return Response.json({});
  };
  const createWebSocket = (url) => {
    const send = (text) => {
      const { method, params } = JSON.parse(text);
      if (method === "Authenticate") declarations.push([new URL(url).searchParams.get("apiLevel"), params.finePrices]);
    };
    const socket = { send, close() {} };
    queueMicrotask(() => socket.onopen());
    return socket;
  };
  const client = new Client({ endpoints, fetch, createWebSocket, ...options });
  t.after(() => client.close());
  return { client, declarations };
}

function setVariable(t, text) {
  process.env.COUNTERFOIL_API_LEVEL = text;
  t.after(() => delete process.env.COUNTERFOIL_API_LEVEL);
}

test("calls, streams and sessions always declare a level and fine prices", async (t) => {
  for (const [apiLevel, variable, sent] of [
    [undefined, "", "5"],
    [undefined, "6", "6"],
    [5, "6", "5"],
    [6, "junk", "6"],
  ]) {
    setVariable(t, variable);
    const { client, declarations } = scripted(t, { apiLevel, finePrices: false });
    await client.call("ListMarkets");
    const requests = Promise.allSettled([client.stream("Watch").next(), client.session().submit([])]);
    await until(() => declarations.length >= 3);
    client.close();
    await requests;
    assert.deepEqual(declarations, Array(3).fill([sent, true]));
  }
});

test("an old level is refused with the upgrade step", (t) => {
  for (const apiLevel of [3, 4]) {
    assert.throws(() => scripted(t, { apiLevel }), /invalid apiLevel .*Before you upgrade to 0\.5\.0/);
    setVariable(t, String(apiLevel));
    assert.throws(() => scripted(t), /invalid COUNTERFOIL_API_LEVEL .*Before you upgrade to 0\.5\.0/);
  }
});

test("an invalid level is refused", (t) => {
  for (const apiLevel of [0, 7, 5.5, "5", null]) assert.throws(() => scripted(t, { apiLevel }), /invalid apiLevel/);
  for (const text of ["0", "7", "5.0", " 5", "newest"]) {
    setVariable(t, text);
    assert.throws(() => scripted(t), /invalid COUNTERFOIL_API_LEVEL/);
  }
});
