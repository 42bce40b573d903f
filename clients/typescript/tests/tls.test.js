/** A revocation list in the CA file: a listed node receives nothing, and the other nodes serve the client. */

import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Client } from "counterfoil";
import { startCluster, until } from "./dev.js";

const REVOKED = /the node's certificate is revoked/;
const token = "cf_secret";
const directory = mkdtempSync(join(tmpdir(), "counterfoil-"));
after(() => rmSync(directory, { recursive: true }));
const file = (name) => join(directory, name);
const ca = file("node-ca.pem");

function certs(inDirectory, ...options) {
  const { COUNTERFOIL_BINARY: binary, ...env } = process.env;
  execFileSync(binary, ["certs", `--dir=${inDirectory}`, ...options], { env, stdio: "pipe" });
}

for (const name of ["good", "thief"]) certs(directory, "node", name, "--host=127.0.0.1", "--host=node.example");
certs(directory, "node", "elsewhere", "--host=elsewhere.example");
certs(file("other"), "node", "foreign", "--host=127.0.0.1");
for (const suffix of [".pem", "-key.pem"]) copyFileSync(file(`thief${suffix}`), file(`stolen${suffix}`));
copyFileSync(ca, file("without-list.pem"));
certs(directory, "revoke", "thief");

function identity(name) {
  return { cert: readFileSync(file(`${name}.pem`)), key: readFileSync(file(`${name}-key.pem`)) };
}

/** Starts a server that records its requests. It gives a call an empty response, and leaves a WebSocket to the test. */
async function startNode(t, name) {
  const [requests, sockets] = [[], []];
  const server = createServer(identity(name), (request, response) => {
    requests.push(request.headers.authorization);
    response.end("{}");
  });
  server.on("upgrade", ({ headers }, socket) => {
    requests.push("upgrade");
    const key = `${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
    const accept = `sec-websocket-accept: ${createHash("sha1").update(key).digest("base64")}`;
    socket.write(`HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: websocket\r\n${accept}\r\n\r\n`);
    sockets.push(socket.on("error", () => {}));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    server.close().closeAllConnections();
  });
  return { server, requests, sockets, endpoint: `https://127.0.0.1:${server.address().port}` };
}

function connect(t, nodes, options) {
  const client = new Client({ endpoints: nodes.map((node) => node.endpoint), tls: { ca }, token, ...options });
  t.after(() => client.close());
  return client;
}

/** Returns the first error of a request that the client would retry. */
async function firstError(t, node, use, options) {
  const onRetry = t.mock.fn(() => client.close());
  const client = connect(t, [node], { ...options, onRetry });
  await use(client).catch(() => {});
  return onRetry.mock.calls[0]?.arguments[0].message;
}

const call = (client) => client.call("GetStatus");

test("a revoked node receives no call, stream or session", async (t) => {
  const stolen = await startNode(t, "stolen");
  for (const use of [call, (client) => client.stream("Watch").next(), (client) => client.session().submit([])]) {
    assert.match(await firstError(t, stolen, use, { timeoutMs: 10_000 }), REVOKED);
  }
  assert.deepEqual(stolen.requests, []);
  await call(connect(t, [stolen], { tls: { ca: file("without-list.pem") } }));
  assert.deepEqual(stolen.requests, [`Bearer ${token}`]);
});

test("the list in NODE_EXTRA_CA_CERTS applies without an option, and the client fails over", async (t) => {
  const [stolen, good] = [await startNode(t, "stolen"), await startNode(t, "good")];
  const options = JSON.stringify({ endpoints: [stolen.endpoint, good.endpoint], token });
  const program = `import { Client } from "counterfoil"; await new Client(${options}).call("GetStatus");`;
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: ca };
  await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], { env });
  assert.deepEqual([stolen.requests, new Set(good.requests)], [[], new Set([`Bearer ${token}`])]);
});

test("each reconnection is checked", async (t) => {
  const node = await startNode(t, "good");
  const errors = [];
  const client = connect(t, [node], { onRetry: (error) => errors.push(error.message) });
  await call(client);
  // With the same ticket keys, the server could resume the earlier TLS session.
  node.server.setSecureContext({ ...identity("stolen"), ticketKeys: node.server.getTicketKeys() });
  node.server.closeAllConnections();
  call(client).catch(() => {});
  await until(() => errors.some((message) => REVOKED.test(message)) || node.requests.length > 1);
  assert.equal(node.requests.length, 1);
});

test("a list does not replace the other checks", async (t) => {
  const [foreign, elsewhere] = [await startNode(t, "other/foreign"), await startNode(t, "elsewhere")];
  assert.match(await firstError(t, foreign, call), /certificate/);
  assert.match(await firstError(t, elsewhere, call), /does not match/);
  assert.deepEqual([foreign.requests, elsewhere.requests], [[], []]);
  await call(connect(t, [elsewhere], { tls: { ca, serverName: "elsewhere.example" } }));
});

test("a list that the client cannot read or apply is an error", (t) => {
  const endpoints = ["https://a.invalid"];
  const pem = readFileSync(ca, "utf8");
  const cutShort = pem.replace(/.*\n(?=.*\n-----END X509 CRL)/, "");
  for (const text of [cutShort, pem.replace("-----END X509 CRL-----", ""), pem.replace("X509 CRL-----\n", "$&!")]) {
    writeFileSync(file("broken.pem"), text);
    assert.throws(() => new Client({ endpoints, tls: { ca: file("broken.pem") } }), /revocation list is malformed/);
  }
  assert.throws(() => new Client({ endpoints, tls: { ca: file("missing.pem") } }), /tls\.ca names: ENOENT/);
  assert.throws(() => new Client({ endpoints, tls: { ca, cert: ca } }), /unknown option tls\.cert/);
  assert.throws(() => new Client({ endpoints, tls: { ca, certificate: ca } }), /both a certificate and its key/);
  assert.throws(() => new Client({ endpoints: ["http://a.invalid"], tls: { ca } }), /must use https/);
  const { env } = process;
  t.after(() => Object.assign(process, { env }));
  process.env = { ...env, NODE_EXTRA_CA_CERTS: ca };
  assert.throws(() => new Client({ endpoints, fetch }), /cannot apply .* to the options fetch and createWebSocket/);
});

test("a WebSocket message may arrive in any pieces, with a ping between its fragments", async (t) => {
  const node = await startNode(t, "good");
  const message = connect(t, [node], { failoverMs: 600_000 }).stream("Watch").next();
  const socket = await until(() => node.sockets[0]);
  await once(socket, "data");
  const received = [];
  socket.on("data", (chunk) => received.push(chunk));
  const timeline = "é".repeat(80);
  const text = Buffer.from(JSON.stringify({ id: 2, data: { timeline } }));
  // The first fragment ends inside a character, and the second has a length of 16 bits.
  const split = text.indexOf("é") + 1;
  const ping = [0x89, 0];
  const frames = [0x01, split, ...text.subarray(0, split), ...ping, 0x80, 126, 0, text.length - split];
  for (const byte of [...frames, ...text.subarray(split)]) {
    socket.write(Uint8Array.of(byte));
    await sleep(1);
  }
  assert.equal((await message).value.timeline, timeline);
  await until(() => Buffer.concat(received).includes(Uint8Array.of(0x8a, 0x80)));
});

test("a client with a certificate uses a secure cluster", async (t) => {
  const cluster = await startCluster("--secure", "--nodes", "1");
  const own = (name) => join(cluster.directory, "certificates", name);
  const tls = { ca: own("node-ca.pem"), certificate: own("admin.pem"), key: own("admin-key.pem") };
  const client = new Client({ endpoints: cluster.endpoints.slice(0, 1), tls });
  t.after(() => Promise.all([client.close(), cluster.stop()]));
  const order = { accountId: 1001n, marketId: 1, side: "BUY", quantity: 1n, limitPrice: 1n };
  await assert.rejects(client.execute({ newOrder: { ...order, accountId: 99n } }), { name: "CommandRejectedError" });
  await assert.rejects(client.call("GetAccount", { accountId: 99n }), { code: "NOT_FOUND" });
  const books = client.book(1);
  await books.next();
  const session = client.session();
  // These requests and their responses have each of the three lengths of a frame's header.
  for (const length of [1, 1_000]) {
    const results = await session.submit(Array.from({ length }, () => ({ newOrder: order })));
    assert.equal(results.filter((result) => result.order?.status === "ORDER_STATUS_NEW").length, length);
  }
  await session.close();
  for await (const { bids } of books) if (bids[0].quantity === 1_001n) break;
});
