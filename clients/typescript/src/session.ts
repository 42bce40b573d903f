/**
 * A pipelined session. After a failure it opens a new connection, registers its cancel-on-disconnect timers again, and
 * resends every request without a response, in order and with the same ids.
 */

import type { Cluster } from "./cluster.js";
import { decode, encode } from "./codec.js";
import { accepted, newId, withId } from "./commands.js";
import {
  CommandRejectedError,
  cancelled,
  connectionFailed,
  fromSessionError,
  RequestError,
  withCommands,
} from "./errors.js";
import type { CancelSessionAfterInput, CommandInput, CommandResult, SessionResponse } from "./generated/api.js";
import { METHODS } from "./generated/schema.js";
import { confirmLedger } from "./http.js";
import { requiresLedgerCheck } from "./ledgers.js";
import type { CallOptions } from "./options.js";
import { type Attempt, Retry } from "./retry.js";
import { checkSize, Socket, type SocketCall } from "./socket.js";

/** The number of commands in flight at which further requests wait in the client. */
const IN_FLIGHT_MAX = 1_024;
/** The maximum number of requests without a response, including those that wait. */
const PENDING_MAX = 65_536;

interface Request {
  number: bigint;
  commands: readonly CommandInput[];
  params: string;
  /** Absent if the session created the request to register a timer again. */
  caller?: { resolve(results: CommandResult[]): void; reject(error: unknown): void };
}

export class Session {
  /** Resolves when the session has ended: with `undefined` after `close`, and otherwise with the error. */
  readonly closed: Promise<unknown>;
  readonly #cluster: Cluster;
  readonly #options: CallOptions;
  readonly #retry: Retry;
  /** Makes each new connection resume this session's leases, and no others. */
  readonly #clientId = newId();
  /** The accepted timer commands with `whileConnected`, without ids. */
  readonly #timers = new Map<string, CommandInput>();
  /** The requests without a response, oldest first. The first `#sent` of them are in flight. */
  #pending: Request[] = [];
  #sent = 0;
  #commandsInFlight = 0;
  #lastNumber = 0n;
  /** The time at which the session began to wait for the next response. */
  #waitingSince = 0;
  /** The number of consecutive connections that were closed because a response was late. */
  #stalls = 0;
  #socket: Socket | undefined;
  #call: SocketCall | undefined;
  #isConnecting = false;
  #isClosing = false;
  #failure: unknown;
  #resolveClosed: ((error: unknown) => void) | undefined;

  constructor(cluster: Cluster, options: CallOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#retry = new Retry(cluster, options);
    this.closed = new Promise((resolve) => {
      this.#resolveClosed = resolve;
    });
    const { signal } = this.#retry;
    signal.addEventListener("abort", () => this.#end(signal.reason));
    if (signal.aborted) this.#end(signal.reason);
  }

  /** Executes a command after all earlier ones. Throws a `CommandRejectedError` if the ledger rejects it. */
  async execute(command: CommandInput): Promise<CommandResult> {
    return accepted((await this.submit([command]))[0]);
  }

  /** Executes commands after all earlier ones, and returns their results, including rejections. */
  submit(commands: readonly CommandInput[]): Promise<CommandResult[]> {
    return new Promise((resolve, reject) => {
      if (this.#isClosing) throw withCommands(this.#failure ?? cancelled("the session is closed"), commands);
      if (this.#pending.length >= PENDING_MAX) {
        const message = `the session already has ${PENDING_MAX} requests without a response`;
        throw new RequestError({ code: "RESOURCE_EXHAUSTED", reason: "OVERLOADED", message }, commands);
      }
      this.#pending.push({ ...this.#request(commands), caller: { resolve, reject } });
      if (this.#call || this.#isConnecting) this.#flush();
      else this.#connectAfterCheck();
    });
  }

  /** Waits for the outstanding responses and closes the connection. Cancel-on-disconnect timers then expire. */
  async close(): Promise<void> {
    this.#isClosing = true;
    if (!this.#pending.some((request) => request.caller)) this.#end(undefined);
    await this.closed;
  }

  #request(input: readonly CommandInput[]): Request {
    const [number, commands] = [++this.#lastNumber, input.map(withId)];
    const params = encode(METHODS.Session.input, { requestNumber: number, commands });
    return { number, commands, params: checkSize(params) };
  }

  /** Returns the requests that register these timers again. */
  #registrations(keys: string[]): Request[] {
    if (keys.length === 0) return [];
    // Skip a timer that a pending command changes. If the ledger has already applied that command, a registration would
    // undo the change, and the command's retry would be ignored as a duplicate.
    const changed = new Set(this.#pending.flatMap((request) => request.commands.map(timerKey)));
    const timers = keys.filter((key) => !changed.has(key)).flatMap((key) => this.#timers.get(key) ?? []);
    return timers.map((timer) => this.#request([timer]));
  }

  #connectAfterCheck(): void {
    if (!requiresLedgerCheck(this.#cluster, METHODS.Session.path)) {
      this.#connect();
      return;
    }
    this.#isConnecting = true;
    confirmLedger(this.#cluster, { ...this.#options, signal: this.#retry.signal }).then(
      () => this.#connect(),
      (failure: unknown) => this.#end(failure),
    );
  }

  #connect(): void {
    this.#isConnecting = false;
    this.#pending = this.#pending.filter((request) => request.caller);
    this.#pending = [...this.#registrations([...this.#timers.keys()]), ...this.#pending];
    this.#sent = 0;
    this.#commandsInFlight = 0;
    if (this.#pending.length === 0) return;
    try {
      const attempt = this.#retry.begin();
      this.#socket = new Socket(this.#cluster, attempt.endpoint, this.#socket?.nextTimeoutFactor, this.#clientId);
      this.#call = this.#socket.start(METHODS.Session.path, undefined, attempt.token, {
        onMessage: ({ data }) =>
          data && this.#receive(decode(METHODS.Session.output, data) as SessionResponse, attempt),
        onError: (error) => this.#reconnect(error, attempt),
        onHeartbeat: () => this.#checkProgress(attempt),
      });
      this.#flush();
    } catch (error) {
      this.#end(error);
    }
  }

  #reconnect(error: unknown, attempt: Attempt): void {
    this.#call?.cancel();
    this.#call = undefined;
    this.#isConnecting = true;
    this.#retry.failed(error, attempt).then(
      () => this.#connectAfterCheck(),
      (failure: unknown) => this.#end(failure),
    );
  }

  /** Throws if the node sends heartbeats but no responses. The limit doubles, because every node may be slow. */
  #checkProgress({ endpoint }: Attempt): void {
    const limitMs = this.#cluster.failoverMs * 2 ** this.#stalls;
    if (this.#sent === 0 || performance.now() - this.#waitingSince <= limitMs) return;
    this.#stalls += 1;
    throw connectionFailed(`${endpoint}: no response to a command within ${limitMs} ms`);
  }

  #flush(): void {
    if (this.#pending.length > 0) this.#retry.startDeadline();
    while (this.#call && this.#commandsInFlight < IN_FLIGHT_MAX) {
      const request = this.#pending[this.#sent];
      if (!request) return;
      if (this.#sent === 0) this.#waitingSince = performance.now();
      this.#sent += 1;
      this.#commandsInFlight += request.commands.length;
      this.#call.send(request.params);
    }
  }

  /** Handles a response. An exception closes the connection, and reaches `#reconnect`. */
  #receive(response: SessionResponse, attempt: Attempt): void {
    const request = this.#pending[0];
    if (request?.number !== response.requestNumber) {
      throw new Error(`received an out-of-order response to request ${response.requestNumber}`);
    }
    const error = response.error && fromSessionError(response.error);
    if (error && (!request.caller || this.#retry.allows(error, attempt))) throw error;
    // The session must not continue without the protection of its timers.
    if (!request.caller) accepted(response.results[0]);
    this.#pending.shift();
    this.#waitingSince = performance.now();
    this.#sent -= 1;
    this.#commandsInFlight -= request.commands.length;
    // A timer's registration does not stop the deadline while other requests still wait for their responses.
    if (request.caller || this.#pending.length === 0) {
      this.#retry.succeeded();
      this.#stalls = 0;
    }
    if (error) {
      // A reconnect may have skipped the timers that this failed request would have changed, so register them now.
      this.#pending.push(...this.#registrations(request.commands.flatMap((command) => timerKey(command) ?? [])));
      request.caller?.reject(withCommands(error, request.commands));
    } else {
      this.#noteTimers(request.commands, response.results);
      request.caller?.resolve(response.results);
    }
    if (this.#isClosing && this.#pending.length === 0) this.#end(undefined);
    else this.#flush();
  }

  #noteTimers(commands: readonly CommandInput[], results: CommandResult[]): void {
    for (const [index, command] of commands.entries()) {
      const key = timerKey(command);
      if (key === undefined) continue;
      const kind = command.cancelAllAfter ? "cancelAllAfter" : "cancelSessionAfter";
      const timer: CancelSessionAfterInput = { ...command[kind] };
      // A lease that ends during a reconnection must not be granted again.
      if (timer.leaseId) timer.renewOnly = true;
      if (timer.whileConnected && timer.seconds && !results[index]?.rejection) this.#timers.set(key, { [kind]: timer });
      else this.#timers.delete(key);
    }
  }

  #end(error: unknown): void {
    this.#isClosing = true;
    // The rejection of a timer must not look like a rejection of the pending commands, whose outcome is unknown.
    this.#failure ??=
      error instanceof CommandRejectedError
        ? new RequestError({
            code: "ABORTED",
            reason: "SESSION_CLOSED",
            message: `failed to register a timer again: ${error.rejection}`,
          })
        : error;
    this.#call?.cancel();
    this.#retry.dispose();
    this.#timers.clear();
    for (const { caller, commands } of this.#pending.splice(0)) caller?.reject(withCommands(this.#failure, commands));
    this.#resolveClosed?.(error);
  }
}

/** Identifies the timer that a command sets, if any. */
function timerKey({ cancelAllAfter, cancelSessionAfter }: CommandInput): string | undefined {
  if (cancelSessionAfter) return `${cancelSessionAfter.sessionId ?? 0n} ${cancelSessionAfter.accountId}`;
  return cancelAllAfter && `all ${cancelAllAfter.accountId}`;
}
