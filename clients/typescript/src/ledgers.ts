/** Refuses to write while the endpoints serve different ledgers, because their order would decide which gets a command. */

import type { Cluster } from "./cluster.js";
import { connectionFailed, RequestError } from "./errors.js";
import { METHODS } from "./generated/schema.js";
import { post } from "./post.js";
import type { Attempt } from "./retry.js";

/** The paths of the services that carry commands, and of the other methods that write. */
const WRITING_PATHS = ["CommandService/", "OperationService/"].concat(
  Object.values(METHODS).flatMap(({ path, isIdempotent }) => (isIdempotent ? [] : [path])),
);
/** After a response, the other nodes get this multiple of its latency, but at least the minimum. */
const WAIT_FACTOR = 4;
const WAIT_MIN_MS = 100;
/** The minimum until a majority has responded. */
const MAJORITY_WAIT_MS = 1_000;

/** Returns whether a request for `path` must wait for `checkLedgers`. */
export function requiresLedgerCheck(cluster: Cluster, path: string): boolean {
  return !cluster.isLedgerSettled && WRITING_PATHS.some((prefix) => path.startsWith(prefix));
}

/** Throws a `RequestError` if two endpoints report different ledger ids. */
export async function checkLedgers(cluster: Cluster, attempt: Attempt, signal: AbortSignal): Promise<void> {
  const ids = await survey(cluster, attempt, signal);
  const endpoints = new Map([...ids].filter(([, id]) => id).map(([endpoint, id]) => [id, endpoint]));
  if (endpoints.size > 1) {
    const found = [...endpoints].map(([id, endpoint]) => `${endpoint} serves ledger ${id}`).join(", but ");
    const problem = `the command was not sent, because the endpoints serve different ledgers: ${found}`;
    const message = `${problem}. Remove the wrong endpoint, or set the option ledgerId`;
    throw new RequestError({ code: "FAILED_PRECONDITION", reason: "MIXED_LEDGERS", message });
  }
  cluster.ledgerId ??= [...endpoints.keys()][0];
  // Without any response, the write itself reports the cause, and its retry compares again.
  if (ids.size > 0) cluster.isLedgerSettled = true;
}

/** Returns the ledger ids of the nodes that respond about as fast as a majority, by endpoint. */
async function survey(cluster: Cluster, attempt: Attempt, signal: AbortSignal): Promise<Map<string, string>> {
  const ids = new Map<string, string>();
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  const aborted = new Promise((resolve) => controller.signal.addEventListener("abort", resolve));
  const startedAt = performance.now();
  const timers: ReturnType<typeof setTimeout>[] = [];
  const probes = cluster.endpoints.map(async (endpoint) => {
    const id = await fetchLedgerId(cluster, { ...attempt, endpoint }, controller.signal);
    if (id === undefined || controller.signal.aborted) return;
    ids.set(endpoint, id);
    const least = 2 * ids.size > cluster.endpoints.length ? WAIT_MIN_MS : MAJORITY_WAIT_MS;
    const latency = performance.now() - startedAt;
    // The check leaves half of the deadline for the write.
    const most = (attempt.timeoutMs ?? Infinity) / 2 - latency;
    timers.push(setTimeout(abort, Math.max(0, Math.min(most, Math.max(least, WAIT_FACTOR * latency)))));
  });
  signal.addEventListener("abort", abort);
  await Promise.race([Promise.all(probes), aborted]);
  signal.removeEventListener("abort", abort);
  for (const timer of timers) clearTimeout(timer);
  if (signal.aborted) throw connectionFailed(`${attempt.endpoint}: the comparison of the ledger ids was interrupted`);
  return ids;
}

/** Returns a node's ledger id, which may be empty, or `undefined` if the node is down or not in the pinned cluster. */
async function fetchLedgerId(cluster: Cluster, attempt: Attempt, signal: AbortSignal): Promise<string | undefined> {
  const probe = { ...attempt, isUnpinned: true };
  try {
    return ((await post(cluster, probe, METHODS.GetStatus.path, "{}", signal)) as { ledgerId?: string }).ledgerId ?? "";
  } catch (error) {
    // A caller that may not read the status has no role, and may not write either.
    const isDenied = error instanceof RequestError && ["PERMISSION_DENIED", "UNAUTHENTICATED"].includes(error.code);
    return error instanceof RequestError && !error.isRetryable && !isDenied ? "" : undefined;
  }
}
