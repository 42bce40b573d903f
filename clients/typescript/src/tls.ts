/**
 * The transports of a client. In Node.js, they refuse the nodes that a revocation list in the CA file names.
 *
 * The platform's `fetch` and `WebSocket` neither check such a list nor expose a certificate. The client therefore makes
 * the connections itself if it has the option `tls`, or if the file in NODE_EXTRA_CA_CERTS revokes a certificate.
 */

import { builtin, type Certificate, environmentVariable, type IncomingMessage } from "./node.js";
import { NodeWebSocket } from "./node-websocket.js";
import type { ClientOptions, TlsOptions } from "./options.js";
import { certificateId, revokedCertificates } from "./revocation.js";

/** The time after which an unused connection closes, as in the default agent of Node.js. */
const IDLE_MS = 5_000;

export interface Transports {
  fetch(url: string, init: RequestInit): Promise<Response>;
  createWebSocket(url: string): WebSocket;
}

/** Returns the transports for a client of `endpoints`. Reads the CA file, if there is one. */
export function chooseTransports(options: ClientOptions, endpoints: readonly string[]): Transports {
  const { tls } = options;
  const platform: Transports = {
    fetch: (url, init) => (options.fetch ?? fetch)(url, init),
    createWebSocket: options.createWebSocket ?? createWebSocket,
  };
  if (tls) checkTlsOptions(tls, endpoints);
  const path = tls?.ca ?? environmentVariable("NODE_EXTRA_CA_CERTS");
  if (path === undefined || !endpoints.some(isSecure)) return platform;
  const ca = readFile(path, tls ? "tls.ca" : "NODE_EXTRA_CA_CERTS");
  const revoked = revokedCertificates(path, ca);
  if (!tls && revoked.size === 0) return platform;
  if (options.fetch || options.createWebSocket) {
    const remedy = "remove them, and set the option tls";
    throw new TypeError(`cannot apply ${path} to the options fetch and createWebSocket: ${remedy}`);
  }
  const agent = createAgent(revoked, tls && agentOptions(tls, ca));
  return {
    fetch: (url, init) => (isSecure(url) ? fetchWith(agent, url, init) : platform.fetch(url, init)),
    createWebSocket: (url) =>
      isSecure(url) ? (new NodeWebSocket(url, agent) as unknown as WebSocket) : platform.createWebSocket(url),
  };
}

function isSecure(url: string): boolean {
  return /^(https|wss):/.test(url);
}

function checkTlsOptions(tls: TlsOptions, endpoints: readonly string[]): void {
  const unknown = Object.keys(tls).find((name) => !["ca", "certificate", "key", "serverName"].includes(name));
  if (unknown) throw new TypeError(`unknown option tls.${unknown}: expected ca, certificate, key or serverName`);
  if (typeof tls.ca !== "string") throw new TypeError("tls.ca must be the path of the CA file");
  if ((tls.certificate === undefined) !== (tls.key === undefined)) {
    throw new TypeError("tls requires both a certificate and its key, or neither");
  }
  if (!endpoints.every(isSecure)) throw new TypeError("with the option tls, every endpoint must use https");
}

function readFile(path: string, source: string): string {
  const { readFileSync } = builtin("node:fs");
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    // The message omits the path, in case the caller has passed the content of a key.
    throw new Error(`failed to read the file that ${source} names: ${(error as { code?: string }).code}`);
  }
}

function agentOptions({ certificate, key, serverName }: TlsOptions, ca: string): object {
  return {
    ca,
    cert: certificate && readFile(certificate, "tls.certificate"),
    key: key && readFile(key, "tls.key"),
    ...(serverName && { servername: serverName }),
    // Like the other clients, trust an intermediate CA without its root.
    allowPartialTrustChain: true,
  };
}

function createAgent(revoked: ReadonlySet<string>, options: object | undefined): object {
  return new (builtin("node:https").Agent)({
    ...options,
    keepAlive: true,
    timeout: IDLE_MS,
    rejectUnauthorized: true,
    // Node.js skips `checkServerIdentity` when it resumes a TLS session.
    maxCachedSessions: 0,
    checkServerIdentity: (host: string, certificate: Certificate) =>
      builtin("node:tls").checkServerIdentity(host, certificate) ?? checkChain(certificate, revoked),
  });
}

/** Returns an error if a certificate of the chain is revoked. Node.js then sends nothing on the connection. */
function checkChain(leaf: Certificate, revoked: ReadonlySet<string>): Error | undefined {
  const chain = new Set([leaf]);
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate);
  try {
    const isRevoked = [...chain].some(({ raw }) => revoked.has(certificateId(raw)));
    return isRevoked ? new Error("the node's certificate is revoked") : undefined;
  } catch (cause) {
    return new Error("the node's certificate is malformed", { cause });
  }
}

async function fetchWith(
  agent: object,
  url: string,
  { method, headers, body, signal }: RequestInit,
): Promise<Response> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = builtin("node:https").request(url, { agent, method, headers, signal });
    request.on("response", resolve);
    request.on("error", reject);
    request.end(body);
  });
  const chunks = [];
  for await (const chunk of response) chunks.push(chunk);
  return new Response(new Blob(chunks), { status: response.statusCode });
}

function createWebSocket(url: string): WebSocket {
  if (typeof WebSocket !== "undefined") return new WebSocket(url);
  throw new TypeError("WebSocket is not available: use Node.js 22, or run Node.js 20 with --experimental-websocket");
}
