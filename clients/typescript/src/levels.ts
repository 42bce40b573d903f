/** Checks a declared API level against the cluster's feature level, because a node of version 0.3.0 ignores it. */

import type { Cluster } from "./cluster.js";
import { decode } from "./codec.js";
import { RequestError } from "./errors.js";
import type { GetStatusResponse } from "./generated/api.js";
import { METHODS } from "./generated/schema.js";
import { post } from "./post.js";
import type { Attempt } from "./retry.js";

/** These calls inspect and upgrade a cluster of any level. `GetCaller` must also serve a caller that may not read the level. */
const ANY_API_LEVEL = ["ClusterService/", "BackupService/", METHODS.GetCaller.path];

/** Returns whether a request for `path` must wait for `checkApiLevel`. */
export function requiresLevelCheck(cluster: Cluster, path: string): boolean {
  return (cluster.apiLevel ?? 0) > cluster.featureLevel && !ANY_API_LEVEL.some((prefix) => path.startsWith(prefix));
}

/** Throws a `RequestError` if the declared API level is above the cluster's feature level, or if the node fails. */
export async function checkApiLevel(cluster: Cluster, attempt: Attempt, signal: AbortSignal): Promise<void> {
  const level = cluster.apiLevel ?? 0;
  // A node that lags would refuse the declaration.
  const probe = { ...attempt, isUndeclared: true };
  const { featureLevelKnown } = await fetchStatus(cluster, probe, signal);
  if (cluster.featureLevel < level && level <= featureLevelKnown) {
    await requireLeader(cluster, probe, signal);
    // The status is a stale read. After a linearizable read, it includes every completed upgrade.
    await post(cluster, probe, METHODS.ListAssets.path, '{"page":{"size":1}}', signal);
    await fetchStatus(cluster, probe, signal);
  }
  if (cluster.featureLevel >= level) return;
  const problem = `API level ${level} is declared, but the cluster is at feature level ${cluster.featureLevel}`;
  const message = `${problem}: upgrade every node, and run \`ctl cluster upgrade\``;
  throw new RequestError({ code: "FAILED_PRECONDITION", reason: "LEVEL_TOO_LOW", message });
}

async function fetchStatus(cluster: Cluster, attempt: Attempt, signal: AbortSignal): Promise<GetStatusResponse> {
  const { path, output } = METHODS.GetStatus;
  const status = decode(output, await post(cluster, attempt, path, "{}", signal)) as GetStatusResponse;
  cluster.featureLevel = Math.max(cluster.featureLevel, status.featureLevel);
  return status;
}

/** Throws a retryable error until a leader refuses an empty batch. Before that, a new cluster has no level. */
async function requireLeader(cluster: Cluster, attempt: Attempt, signal: AbortSignal): Promise<void> {
  try {
    await post(cluster, attempt, METHODS.Submit.path, "{}", signal);
  } catch (error) {
    if (!(error instanceof RequestError && error.code === "INVALID_ARGUMENT")) throw error;
  }
}
