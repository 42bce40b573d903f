/** One WebSocket and its calls. docs/guides/websocket.md specifies the protocol. */

import type { Cluster } from "./cluster.js";
import { connectionFailed, type ErrorBody, RequestError } from "./errors.js";
import type { NodeMonitor, Waiter } from "./failover.js";

/** The number of checks for silence per `failoverMs`. Counting checks tolerates timers that a browser delays. */
const SILENT_CHECKS_MAX = 4;
/** The number of silence checks during which a connection counts as new, and may still be receiving its snapshots. */
const STARTUP_CHECKS = 10 * SILENT_CHECKS_MAX;
const TIMEOUT_FACTOR_MAX = 8;
/** The node closes the connection after a message of more than 1 MiB. This limit leaves room for the envelope. */
const PARAMS_BYTES_MAX = 2 ** 20 - 128;

export interface ServerMessage {
  id?: number;
  ping?: number;
  pong?: number;
  ledgerId?: string;
  open?: { fromSequence?: string; timeline?: string };
  sequence?: string;
  data?: unknown;
  end?: boolean;
  error?: ErrorBody;
}

/** Receives the events of one stream or session. Nothing follows `onError`. */
export interface Listener {
  onMessage(message: ServerMessage, length: number): void;
  onError(error: unknown): void;
  /** Called every second during a session. An exception closes the connection. */
  onHeartbeat?(): void;
}

export interface SocketCall {
  send(params: string): void;
  /** Ends the call without notifying its listener. */
  cancel(): void;
}

/** Returns `params`, or throws if they do not fit in a message. */
export function checkSize(params: string): string {
  // A UTF-16 code unit has at most 3 bytes in UTF-8.
  if (3 * params.length <= PARAMS_BYTES_MAX || new TextEncoder().encode(params).length <= PARAMS_BYTES_MAX)
    return params;
  const message = `the request exceeds the WebSocket limit of ${PARAMS_BYTES_MAX} bytes`;
  throw new RequestError({ code: "INVALID_ARGUMENT", reason: "MESSAGE_TOO_LARGE", message });
}

/** A connection to one node. It closes when its last call ends. */
export class Socket implements Waiter {
  readonly endpoint: string;
  isClosed = false;
  /** The `timeoutFactor` for the next connection. A large message on a slow link looks like silence. */
  nextTimeoutFactor = 1;
  #timeoutFactor: number;
  #checks = 0;
  readonly #cluster: Cluster;
  readonly #monitor: NodeMonitor;
  readonly #socket: WebSocket;
  readonly #listeners = new Map<number, Listener>();
  readonly #watchdog: ReturnType<typeof setInterval>;
  /** The messages that wait for the handshake. */
  #unsent: string[] | undefined = [];
  #token: string | undefined;
  #lastId = 0;
  #silentChecks = 0;

  /** While the connection is new, it tolerates a silence of `timeoutFactor` times `failoverMs`. */
  constructor(cluster: Cluster, endpoint: string, timeoutFactor = 1, clientId?: string) {
    this.#timeoutFactor = timeoutFactor;
    this.#cluster = cluster;
    this.#monitor = cluster.monitor(endpoint);
    this.endpoint = endpoint;
    this.#socket = cluster.transports.createWebSocket(socketUrl(endpoint, cluster.apiLevel, clientId));
    this.#socket.onopen = (): void => {
      for (const text of this.#unsent ?? []) this.#socket.send(text);
      this.#unsent = undefined;
      this.#silentChecks = 0;
    };
    this.#socket.onmessage = (event: MessageEvent<string>): void => this.#receive(event.data);
    this.#socket.onerror = this.#socket.onclose = (event?: unknown): void => {
      // The platform's WebSocket does not report the cause.
      const cause =
        event instanceof Error ? event.message : "check the address, the certificate and console.cors_origins";
      const hint = `failed to open a WebSocket: ${cause}`;
      this.#close(connectionFailed(`${endpoint}: ${this.#unsent ? hint : "the connection was lost"}`));
    };
    this.#watchdog = setInterval(() => this.#checkSilence(), cluster.failoverMs / SILENT_CHECKS_MAX);
    this.#monitor.add(this);
  }

  /** Sends the current time, which the node returns in its pong. Does nothing during the handshake. */
  ping(): void {
    if (!this.#unsent) this.#send(`{"ping":${Math.floor(performance.now())}}`);
  }

  onHung(error: RequestError): void {
    this.#close(error);
  }

  start(
    path: string,
    params: string | undefined,
    token: string | undefined,
    listener: Listener,
    timeline?: string,
  ): SocketCall {
    // The response to Authenticate is not awaited: if authentication fails, the call below fails with the same error.
    if (this.#lastId === 0 || token !== this.#token) this.#authenticate(token);
    const id = ++this.#lastId;
    const position = timeline ? `,"timeline":${JSON.stringify(timeline)}` : "";
    this.#listeners.set(id, listener);
    this.#send(`{"id":${id},"method":"${path}"${position}${params ? `,"params":${params}` : ""}}`);
    return { send: (request) => this.#send(`{"id":${id},"params":${request}}`), cancel: () => this.#cancel(id) };
  }

  #authenticate(token: string | undefined): void {
    this.#token = token;
    const { ledgerId, options } = this.#cluster;
    // Without `finePrices`, a node of version 0.4.0 refuses the markets that have `priceDecimals`.
    const params = { token, ledgerId, clusterId: options.clusterId, finePrices: true };
    this.#send(JSON.stringify({ id: ++this.#lastId, method: "Authenticate", params }));
  }

  #send(text: string): void {
    if (this.#unsent) this.#unsent.push(text);
    else if (!this.isClosed) this.#socket.send(text);
  }

  #receive(text: string): void {
    this.#silentChecks = 0;
    if (this.#checks > STARTUP_CHECKS) this.#timeoutFactor = 1;
    try {
      const message = JSON.parse(text) as ServerMessage;
      this.#monitor.recordResponse(message.pong);
      this.#cluster.ledgerId ??= message.ledgerId;
      if (message.ping !== undefined) this.#heartbeat(message.ping);
      else if (message.id !== undefined) this.#deliver(message.id, message, text.length);
      else if (message.error) this.#close(new RequestError(message.error));
    } catch (error) {
      this.#close(error);
    }
  }

  #heartbeat(ping: number): void {
    this.#send(`{"pong":${ping}}`);
    for (const listener of this.#listeners.values()) listener.onHeartbeat?.();
  }

  #deliver(id: number, message: ServerMessage, length: number): void {
    const listener = this.#listeners.get(id);
    if (message.error || message.end) {
      this.#cancel(id);
      listener?.onError(
        message.error ? new RequestError(message.error) : connectionFailed("the node ended the stream"),
      );
    } else {
      listener?.onMessage(message, length);
    }
  }

  #cancel(id: number): void {
    if (!this.#listeners.delete(id)) return;
    if (this.#listeners.size === 0) this.#close(undefined);
    else this.#send(`{"id":${id},"cancel":true}`);
  }

  #checkSilence(): void {
    this.#silentChecks += 1;
    this.#checks += 1;
    if (this.#silentChecks > SILENT_CHECKS_MAX * this.#timeoutFactor) {
      this.nextTimeoutFactor = Math.min(2 * this.#timeoutFactor, TIMEOUT_FACTOR_MAX);
      const limitMs = this.#cluster.failoverMs * this.#timeoutFactor;
      this.#close(connectionFailed(`${this.endpoint}: no response within ${limitMs} ms`));
    } else if (this.#silentChecks > 1) {
      this.ping();
    }
  }

  #close(error: unknown): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#unsent = undefined;
    clearInterval(this.#watchdog);
    this.#monitor.remove(this);
    this.#socket.close();
    const listeners = [...this.#listeners.values()];
    this.#listeners.clear();
    for (const listener of listeners) listener.onError(error);
  }
}

function socketUrl(endpoint: string, apiLevel: number, clientId: string | undefined): string {
  return `${endpoint.replace("http", "ws")}/v1/websocket?apiLevel=${apiLevel}${clientId ? `&clientId=${clientId}` : ""}`;
}
