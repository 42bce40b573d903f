/** One HTTP request to one node. */

import type { Cluster } from "./cluster.js";
import { connectionFailed, type ErrorBody, RequestError } from "./errors.js";
import type { Attempt } from "./retry.js";

/** The status of a response whose single command was rejected. A node of version 0.4.0 sends it with the status 200. */
const REJECTED = 422;

type Body = Partial<ErrorBody> & { result?: unknown };

/** Returns the JSON of the response, or throws a `RequestError`. */
export async function post(
  cluster: Cluster,
  attempt: Attempt,
  path: string,
  body: string,
  signal: AbortSignal,
): Promise<unknown> {
  const headers: Record<string, string> = {
    "content-type": "application/json",
    "counterfoil-api-level": String(cluster.apiLevel),
    // Without this, a node of version 0.4.0 refuses the markets that have `priceDecimals`.
    "counterfoil-fine-prices": "1",
  };
  if (attempt.token) headers.authorization = `Bearer ${attempt.token}`;
  if (cluster.ledgerId && !attempt.isUnpinned) headers["counterfoil-ledger-id"] = cluster.ledgerId;
  if (cluster.options.clusterId) headers["counterfoil-cluster-id"] = cluster.options.clusterId;
  const init: RequestInit = { method: "POST", headers, body, signal, redirect: "error" };
  const sentAt = performance.now();
  const response = await cluster.transports.fetch(`${attempt.endpoint}/v1/${path}`, init).catch((error: Error) => {
    // Node.js reports every network error as "fetch failed", with the details in its cause.
    throw connectionFailed(
      `${attempt.endpoint}: ${(error.cause instanceof Error && error.cause.message) || error.message}`,
    );
  });
  const json = (await response.json().catch(() => undefined)) as Body | undefined;
  if (json) cluster.monitor(attempt.endpoint).recordResponse(sentAt);
  if (json && (response.ok || (response.status === REJECTED && json.result))) return json;
  if (typeof json?.code === "string" && json.reason) throw new RequestError(json as ErrorBody);
  // A proxy responded, or the connection broke during the response.
  throw connectionFailed(`${attempt.endpoint}: HTTP status ${response.status} without a valid body`);
}
