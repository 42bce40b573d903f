/** The retry policy of one call, stream or session: failover, backoff, the deadline and cancellation. */

import { type Cluster, checkDuration, DELAY_MAX_MS } from "./cluster.js";
import { cancelled, deadlineExceeded, RequestError } from "./errors.js";
import type { CallOptions } from "./options.js";

const TIMEOUT_MS = 30_000;
const BACKOFF_INITIAL_MS = 10;
const BACKOFF_MAX_MS = 500;
/** The errors that another node would not avoid. */
const SAME_NODE_REASONS = ["ARCHIVE_UNAVAILABLE", "OVERLOADED", "SLOW_READER"];

/** The node and the token of one attempt. */
export interface Attempt {
  endpoint: string;
  token: string | undefined;
}

export class Retry {
  readonly #cluster: Cluster;
  readonly #options: CallOptions;
  readonly #timeoutMs: number;
  readonly #controller = new AbortController();
  readonly #cancel = (): void => {
    this.#controller.abort(cancelled(this.#cluster.isClosed ? "the client is closed" : "the request was cancelled"));
  };
  #backoffMs = BACKOFF_INITIAL_MS;
  #deadline: ReturnType<typeof setTimeout> | undefined;
  #lastError: RequestError | undefined;

  constructor(cluster: Cluster, options: CallOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#timeoutMs = checkDuration("timeoutMs", options.timeoutMs ?? cluster.options.timeoutMs ?? TIMEOUT_MS);
    cluster.operations.add(this.#cancel);
    options.signal?.addEventListener("abort", this.#cancel);
    if (this.isCancelled) this.#cancel();
  }

  /** Aborts with a `RequestError` at the deadline, or when the operation is cancelled. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get isCancelled(): boolean {
    return this.#cluster.isClosed || this.#options.signal?.aborted === true;
  }

  /** Begins an attempt. Throws if the operation must end. */
  begin(): Attempt {
    this.signal.throwIfAborted();
    this.startDeadline();
    return { endpoint: this.#cluster.endpoint, token: this.#cluster.token() };
  }

  /** Starts the deadline, unless it is already running. */
  startDeadline(): void {
    if (this.#timeoutMs > DELAY_MAX_MS) return;
    const expire = (): void => this.#controller.abort(deadlineExceeded(this.#timeoutMs, this.#lastError));
    this.#deadline ??= setTimeout(expire, this.#timeoutMs);
  }

  stopDeadline(): void {
    clearTimeout(this.#deadline);
    this.#deadline = undefined;
  }

  /** Records progress, which stops the deadline and resets the backoff. */
  succeeded(): void {
    this.stopDeadline();
    this.#backoffMs = BACKOFF_INITIAL_MS;
    this.#lastError = undefined;
  }

  allows(error: unknown, attempt: Attempt): error is RequestError {
    if (!(error instanceof RequestError)) return false;
    return error.isRetryable || (error.code === "UNAUTHENTICATED" && this.#cluster.token() !== attempt.token);
  }

  /** Waits until the next attempt may begin. Throws if there must be none. */
  async failed(error: unknown, attempt: Attempt): Promise<void> {
    this.signal.throwIfAborted();
    if (!this.allows(error, attempt)) throw error;
    this.#lastError = error;
    if (!SAME_NODE_REASONS.includes(error.reason)) this.#cluster.failOver(attempt.endpoint);
    this.#options.onRetry?.(error);
    this.#cluster.options.onRetry?.(error);
    // The jitter keeps clients that failed together from retrying together.
    await new Promise((resolve) => setTimeout(resolve, (this.#backoffMs * (1 + Math.random())) / 2));
    this.#backoffMs = Math.min(2 * this.#backoffMs, BACKOFF_MAX_MS);
  }

  dispose(): void {
    this.stopDeadline();
    this.#cluster.operations.delete(this.#cancel);
    this.#options.signal?.removeEventListener("abort", this.#cancel);
  }
}
