/** One HTTP request to one node. */

import type { Cluster } from "./cluster.js";
import { connectionFailed, type ErrorBody, RequestError } from "./errors.js";
import type { Attempt } from "./retry.js";

/** Returns the JSON of the response, or throws a `RequestError`. */
export async function post(
  cluster: Cluster,
  attempt: Attempt,
  path: string,
  body: string,
  signal: AbortSignal,
): Promise<unknown> {
  const headers: Record<string, string> = { "content-type": "application/json" };
  if (attempt.token) headers.authorization = `Bearer ${attempt.token}`;
  if (cluster.ledgerId && !attempt.isUnpinned) headers["counterfoil-ledger-id"] = cluster.ledgerId;
  if (cluster.options.clusterId) headers["counterfoil-cluster-id"] = cluster.options.clusterId;
  if (cluster.options.finePrices) headers["counterfoil-fine-prices"] = "1";
  if (cluster.apiLevel && !attempt.isUndeclared) headers["counterfoil-api-level"] = String(cluster.apiLevel);
  const send = cluster.options.fetch ?? fetch;
  const init: RequestInit = { method: "POST", headers, body, signal, redirect: "error" };
  const sentAt = performance.now();
  const response = await send(`${attempt.endpoint}/v1/${path}`, init).catch((error: Error) => {
    // Node.js reports every network error as "fetch failed", with the details in its cause.
    throw connectionFailed(
      `${attempt.endpoint}: ${(error.cause instanceof Error && error.cause.message) || error.message}`,
    );
  });
  // A replacement for `fetch` may return no headers.
  const warnings = response.headers?.get("counterfoil-warning");
  if (warnings) cluster.warn(warnings);
  const json = (await response.json().catch(() => undefined)) as Partial<ErrorBody> | undefined;
  if (json) cluster.monitor(attempt.endpoint).recordResponse(sentAt);
  if (response.ok && json) return json;
  if (typeof json?.code === "string" && json.reason) throw new RequestError(json as ErrorBody);
  // A proxy responded, or the connection broke during the response.
  throw connectionFailed(`${attempt.endpoint}: HTTP status ${response.status} without a valid body`);
}
