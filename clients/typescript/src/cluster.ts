/** The state that a client's calls share: the endpoints, the current node and the credentials. */

import { NodeMonitor } from "./failover.js";
import { environmentVariable } from "./node.js";
import type { ClientOptions } from "./options.js";
import { chooseTransports, type Transports } from "./tls.js";

const FAILOVER_MS = 3_000;
/** The client always declares a level, because a node of version 0.4.0 would otherwise apply other meanings. */
const API_LEVEL_OLDEST = 5;
const API_LEVEL_NEWEST = 6;
/** The longest delay that `setTimeout` supports. A longer timer would fire at once. */
export const DELAY_MAX_MS = 2 ** 31 - 1;

export class Cluster {
  readonly options: ClientOptions;
  readonly failoverMs: number;
  readonly apiLevel: number;
  readonly transports: Transports;
  /** The cancel functions of the calls, streams and sessions in progress. */
  readonly operations = new Set<() => void>();
  isClosed = false;
  /** The pinned id, or the first that a WebSocket received. Nodes of another ledger refuse requests that carry it. */
  ledgerId: string | undefined;
  /** Whether the caller has chosen the ledger, or the endpoints have agreed on it. */
  isLedgerSettled: boolean;
  /** The node that receives new requests. */
  endpoint: string;
  readonly endpoints: string[];
  readonly #monitors = new Map<string, NodeMonitor>();

  constructor(options: ClientOptions) {
    if (!Array.isArray(options?.endpoints) || options.endpoints.length === 0) {
      throw new TypeError("endpoints must be a list of at least one URL");
    }
    checkId("clusterId", options.clusterId);
    checkId("ledgerId", options.ledgerId);
    this.ledgerId = options.ledgerId?.toLowerCase();
    this.options = options;
    this.apiLevel = declaredApiLevel(options.apiLevel);
    this.failoverMs = Math.min(checkDuration("failoverMs", options.failoverMs ?? FAILOVER_MS), DELAY_MAX_MS);
    if (options.token !== undefined && options.providerToken !== undefined) {
      throw new TypeError("token and providerToken cannot be used together");
    }
    const hasToken = options.token !== undefined || options.providerToken !== undefined;
    this.endpoints = [...new Set(options.endpoints.map((text) => parseEndpoint(text, hasToken)))];
    this.transports = chooseTransports(options, this.endpoints);
    this.endpoint = this.endpoints[0] as string;
    this.isLedgerSettled = this.ledgerId !== undefined || this.endpoints.length < 2;
    for (const endpoint of this.endpoints) {
      const others = this.endpoints.filter((other) => other !== endpoint);
      this.#monitors.set(endpoint, new NodeMonitor(this, endpoint, others));
    }
  }

  monitor(endpoint: string): NodeMonitor {
    return this.#monitors.get(endpoint) as NodeMonitor;
  }

  token(): string | undefined {
    if (this.options.providerToken !== undefined) return currentJwt(this.options.providerToken);
    const source = this.options.token;
    const token = typeof source === "function" ? source() : source;
    // A node would ignore a token without the prefix `cf_`, and use the client certificate instead.
    if (source !== undefined && (typeof token !== "string" || !/^cf_[!-~]+$/.test(token))) {
      throw new TypeError("invalid token: expected text that starts with cf_, without white space");
    }
    return token;
  }

  /** Moves on from a failed node, unless another call already has. */
  failOver(failed: string): void {
    if (failed !== this.endpoint) return;
    this.endpoint = this.endpoints[(this.endpoints.indexOf(failed) + 1) % this.endpoints.length] as string;
  }
}

export function checkDuration(name: string, milliseconds: number): number {
  if (typeof milliseconds === "number" && milliseconds > 0) return milliseconds;
  throw new RangeError(`${name} must be a positive number of milliseconds`);
}

/** Returns the level of the option, or else of the environment, or else the oldest. */
function declaredApiLevel(option: number | undefined): number {
  if (option !== undefined) return checkApiLevel("apiLevel", option);
  const text = environmentVariable("COUNTERFOIL_API_LEVEL");
  if (text === undefined) return API_LEVEL_OLDEST;
  return checkApiLevel("COUNTERFOIL_API_LEVEL", /^\d+$/.test(text) ? Number(text) : text);
}

function checkApiLevel(name: string, level: unknown): number {
  if (typeof level !== "number" || !Number.isInteger(level) || level > API_LEVEL_NEWEST) {
    throw new RangeError(
      `invalid ${name} ${level}: expected an integer from ${API_LEVEL_OLDEST} to ${API_LEVEL_NEWEST}`,
    );
  }
  if (level < API_LEVEL_OLDEST) {
    const problem = `API levels below ${API_LEVEL_OLDEST} are no longer supported`;
    const remedy = 'Follow "Before you upgrade to 0.5.0" in CHANGELOG.md, then remove the declaration';
    throw new RangeError(`invalid ${name} ${level}: ${problem}. ${remedy}`);
  }
  return level;
}

function checkId(name: string, id: string | undefined): void {
  if (id !== undefined && !/^[0-9a-f]{32}$/i.test(id)) {
    throw new TypeError(`invalid ${name}: expected 32 hexadecimal digits`);
  }
}

function currentJwt(source: string | (() => string)): string {
  const token: unknown = typeof source === "function" ? source() : source;
  if (typeof token !== "string" || !/^e[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) {
    throw new TypeError("invalid providerToken: expected a signed JSON Web Token, without white space");
  }
  return token;
}

function parseEndpoint(text: string, hasToken: boolean): string {
  if (!/^https?:\/\/[^?#@]+$/i.test(text)) {
    throw new TypeError(`invalid endpoint ${text}: expected a URL such as http://127.0.0.1:7701`);
  }
  const url = new URL(text);
  if (hasToken && url.protocol === "http:" && !/^(localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname)) {
    throw new TypeError(`refusing to send a token to ${text} without TLS: use https`);
  }
  return url.href.replace(/\/$/, "");
}
