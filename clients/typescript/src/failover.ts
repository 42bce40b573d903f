/**
 * Detects that a node is hung and that another node has become the leader.
 *
 * A hung node closes no connection, so its clients would wait for `failoverMs`, long after the cluster has replaced it.
 * A shorter timeout would also drop a node that is only busy or distant. Instead, the client pings a quiet node that is
 * in use. While the response is overdue, it polls the other nodes for a leader that was elected during the silence.
 */

import type { Cluster } from "./cluster.js";
import { decode } from "./codec.js";
import { connectionFailed, RequestError } from "./errors.js";
import type { GetStatusResponse } from "./generated/api.js";
import { METHODS } from "./generated/schema.js";
import { post } from "./post.js";

/** A response is overdue after this multiple of the round trip, but not before the minimum. */
const OVERDUE_FACTOR = 4;
const OVERDUE_MIN_MS = 100;
/** The round trip is the shortest of this many recent latencies, so that one slow response does not distort it. */
const LATENCY_SAMPLES = 4;
/** A node that is never quiet is also pinged, if its latest latency is older than this. */
const LATENCY_AGE_MAX_MS = 1_000;

/** A WebSocket or a call that waits for a node. */
export interface Waiter {
  /** Sends a cheap request, whose response must be passed to `recordResponse`. */
  ping(signal: AbortSignal): void;
  /** Called if the node is hung. The new leader is then the cluster's current node. */
  onHung(error: RequestError): void;
}

/** A ping without a response. */
interface Probe {
  sender: Waiter;
  /** Cancels the ping and the polls of the other nodes. */
  controller: AbortController;
  /** The other nodes that have a poll in flight, or have refused one. */
  polled: Set<string>;
}

/** Monitors one node, while it has waiters. */
export class NodeMonitor {
  readonly #cluster: Cluster;
  readonly #endpoint: string;
  readonly #others: readonly string[];
  readonly #waiters = new Set<Waiter>();
  #latenciesMs: number[] = [];
  #measuredAt = 0;
  /** The time of the node's last response, or of the client's creation. */
  #respondedAt = performance.now();
  #isQuiet = true;
  #probe: Probe | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(cluster: Cluster, endpoint: string, others: readonly string[]) {
    this.#cluster = cluster;
    this.#endpoint = endpoint;
    this.#others = others;
  }

  add(waiter: Waiter): void {
    if (this.#others.length === 0) return;
    if (this.#waiters.size === 0) this.#schedule();
    this.#waiters.add(waiter);
  }

  remove(waiter: Waiter): void {
    this.#waiters.delete(waiter);
    if (this.#probe?.sender === waiter) this.#endProbe();
    if (this.#waiters.size === 0) clearTimeout(this.#timer);
  }

  /** Records any message from the node. `sentAt` is the time of the request, if the message is a response to one. */
  recordResponse(sentAt?: number): void {
    this.#respondedAt = performance.now();
    this.#isQuiet = false;
    this.#endProbe();
    if (sentAt === undefined) return;
    this.#latenciesMs = [...this.#latenciesMs, this.#respondedAt - sentAt].slice(-LATENCY_SAMPLES);
    this.#measuredAt = this.#respondedAt;
  }

  #endProbe(): void {
    this.#probe?.controller.abort();
    this.#probe = undefined;
  }

  #schedule(): void {
    const roundTripMs = this.#latenciesMs.length === LATENCY_SAMPLES ? Math.min(...this.#latenciesMs) : 0;
    this.#isQuiet = true;
    this.#timer = setTimeout(() => this.#check(), Math.max(OVERDUE_MIN_MS, OVERDUE_FACTOR * roundTripMs));
  }

  #check(): void {
    const isMeasured =
      this.#latenciesMs.length === LATENCY_SAMPLES && performance.now() - this.#measuredAt < LATENCY_AGE_MAX_MS;
    const needsPing = this.#isQuiet || !isMeasured;
    const [sender] = this.#waiters;
    this.#schedule();
    if (this.#probe) {
      for (const other of this.#others) void this.#poll(other, this.#probe);
    } else if (needsPing && sender) {
      this.#probe = { sender, controller: new AbortController(), polled: new Set() };
      sender.ping(this.#probe.controller.signal);
    }
  }

  /** Moves the waiters to `other` if it has become the leader since this node's last response. */
  async #poll(other: string, { controller, polled }: Probe): Promise<void> {
    if (polled.has(other)) return;
    polled.add(other);
    const tenureMs = await fetchTenureMs(this.#cluster, other, controller.signal).catch(() => undefined);
    if (tenureMs === undefined || controller.signal.aborted) return;
    polled.delete(other);
    if (tenureMs > performance.now() - this.#respondedAt) return;
    this.#cluster.endpoint = other;
    const error = connectionFailed(`${this.#endpoint}: no response, and ${other} has become the leader`);
    for (const waiter of [...this.#waiters]) waiter.onHung(error);
  }
}

/** Returns how long a node has been the leader, or `Infinity` if it is not the leader or is unavailable. */
async function fetchTenureMs(cluster: Cluster, endpoint: string, signal: AbortSignal): Promise<number> {
  const { path, output } = METHODS.GetStatus;
  try {
    const json = await post(cluster, { endpoint, token: cluster.token() }, path, "{}", signal);
    const status = decode(output, json) as GetStatusResponse;
    const latest = status.terms.at(-1);
    if (status.role === "NODE_ROLE_LEADER" && latest?.term === status.term)
      return Number(latest.untilMs - latest.fromMs);
  } catch (error) {
    if (!(error instanceof RequestError && error.isRetryable)) throw error;
  }
  return Number.POSITIVE_INFINITY;
}
