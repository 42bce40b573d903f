/** Unary calls over HTTP. */

import { type Cluster, DELAY_MAX_MS } from "./cluster.js";
import { decode, encode } from "./codec.js";
import { connectionFailed, type ErrorBody, RequestError } from "./errors.js";
import type { Calls } from "./generated/api.js";
import { METHODS } from "./generated/schema.js";
import type { CallOptions } from "./options.js";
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
      try {
        return decode(output, await post(cluster, attempt, path, body, controller.signal));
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

async function post(
  cluster: Cluster,
  attempt: Attempt,
  path: string,
  body: string,
  signal: AbortSignal,
): Promise<unknown> {
  const headers: Record<string, string> = { "content-type": "application/json" };
  if (attempt.token) headers.authorization = `Bearer ${attempt.token}`;
  if (cluster.ledgerId) headers["counterfoil-ledger-id"] = cluster.ledgerId;
  if (cluster.options.clusterId) headers["counterfoil-cluster-id"] = cluster.options.clusterId;
  if (cluster.options.finePrices) headers["counterfoil-fine-prices"] = "1";
  const send = cluster.options.fetch ?? fetch;
  const init: RequestInit = { method: "POST", headers, body, signal, redirect: "error" };
  const response = await send(`${attempt.endpoint}/v1/${path}`, init).catch((error: Error) => {
    // Node.js reports every network error as "fetch failed", with the details in its cause.
    throw connectionFailed(
      `${attempt.endpoint}: ${(error.cause instanceof Error && error.cause.message) || error.message}`,
    );
  });
  const json = (await response.json().catch(() => undefined)) as Partial<ErrorBody> | undefined;
  if (response.ok && json) return json;
  if (typeof json?.code === "string" && json.reason) throw new RequestError(json as ErrorBody);
  // A proxy responded, or the connection broke during the response.
  throw connectionFailed(`${attempt.endpoint}: HTTP status ${response.status} without a valid body`);
}
