/** Unary calls over HTTP. */

import { type Cluster, DELAY_MAX_MS } from "./cluster.js";
import { decode, encode } from "./codec.js";
import { RequestError } from "./errors.js";
import type { Waiter } from "./failover.js";
import type { Calls } from "./generated/api.js";
import { METHODS } from "./generated/schema.js";
import { checkLedgers, requiresLedgerCheck } from "./ledgers.js";
import type { CallOptions } from "./options.js";
import { post } from "./post.js";
import { type Attempt, Retry } from "./retry.js";

export async function call(
  cluster: Cluster,
  name: keyof Calls,
  request: object,
  options: CallOptions,
): Promise<unknown> {
  if (!Object.hasOwn(METHODS, name) || METHODS[name].isStream) throw new TypeError(`${name} is not a unary method`);
  const { path, input, output, isIdempotent } = METHODS[name];
  const body = encode(input, request);
  return withRetries(cluster, isIdempotent, options, async (attempt, signal) => {
    if (requiresLedgerCheck(cluster, path)) await checkLedgers(cluster, attempt, signal);
    return decode(output, await post(cluster, attempt, path, body, signal));
  });
}

/** Compares the ledger ids of the endpoints, with retries, before a session opens its WebSocket. */
export function confirmLedger(cluster: Cluster, options: CallOptions): Promise<void> {
  return withRetries(cluster, true, options, (attempt, signal) => checkLedgers(cluster, attempt, signal));
}

async function withRetries<T>(
  cluster: Cluster,
  isIdempotent: boolean,
  options: CallOptions,
  send: (attempt: Attempt, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const retry = new Retry(cluster, options);
  let limitMs = isIdempotent ? cluster.failoverMs : DELAY_MAX_MS;
  try {
    for (;;) {
      const attempt = retry.begin();
      const controller = new AbortController();
      const abort = (): void => {
        controller.abort(new Error(`no response within ${limitMs} ms`));
        // Double the limit for the next attempt, because the request may be slow on every node.
        limitMs = Math.min(2 * limitMs, DELAY_MAX_MS);
      };
      const timer = setTimeout(abort, limitMs);
      retry.signal.addEventListener("abort", abort);
      const monitor = cluster.monitor(attempt.endpoint);
      const waiter = callWaiter(cluster, attempt, controller);
      if (isIdempotent) monitor.add(waiter);
      try {
        return await send(attempt, controller.signal).finally(() => monitor.remove(waiter));
      } catch (error) {
        // A node that used up the deadline may be hung.
        if (retry.signal.aborted && !retry.isCancelled) cluster.failOver(attempt.endpoint);
        retry.signal.throwIfAborted();
        if (!isIdempotent && error instanceof RequestError && error.reason !== "NOT_LEADER") {
          if (error.isRetryable) cluster.failOver(attempt.endpoint);
          throw error;
        }
        await retry.failed(error, attempt);
      } finally {
        clearTimeout(timer);
        retry.signal.removeEventListener("abort", abort);
      }
    }
  } finally {
    retry.dispose();
  }
}

/** Returns the waiter of one attempt, which `controller` aborts. */
function callWaiter(cluster: Cluster, attempt: Attempt, controller: AbortController): Waiter {
  return {
    ping(signal: AbortSignal): void {
      // GetCaller is exempt from quotas and load limits. An error response also shows that the node is alive.
      post(cluster, attempt, METHODS.GetCaller.path, "{}", signal).catch(() => undefined);
    },
    onHung(): void {
      controller.abort(new Error("no response, and another node has become the leader"));
    },
  };
}
