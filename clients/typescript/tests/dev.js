/** Runs `counterfoil dev`, which loads the demo data and restarts a node that is killed. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "counterfoil";

/** The output of each example. */
export const EXAMPLES = {
  payment: [
    "sales after invoice-17: 24.10 USD",
    "sales after invoice-18: 48.20 USD",
    "sales after invoice-17: 48.20 USD",
  ],
  trading: ["sent 200 orders", "received 200 fills; the buyer has 10200 shares"],
  quotes: ["bid 10 at 219.90, ask none", "bid 10 at 219.90, ask 10 at 220.10", "bid none, ask none"],
};

export async function until(condition) {
  for (const deadline = Date.now() + 60_000; Date.now() < deadline; await sleep(50)) {
    const value = await condition();
    if (value) return value;
  }
  throw new Error(`timed out waiting for ${condition}`);
}

/** Returns a server on this port, or `undefined` if the port is in use. */
function listen(port) {
  return new Promise((resolve) => {
    const server = createServer().on("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server.unref()));
  });
}

async function isFree(port) {
  const server = await listen(port);
  if (server) await new Promise((resolve) => server.close(resolve));
  return server !== undefined;
}

/**
 * Returns the first port of a cluster. The port after its nodes' stays bound until this process exits, so that no other
 * test takes the ports before the cluster starts, or while a node is down. No other suite uses this range.
 */
async function reservePorts() {
  for (let first = 11_000; first < 11_100; first += 4) {
    const ports = [0, 100, 200, 300].flatMap((offset) => [0, 1, 2].map((node) => first + offset + node));
    if ((await listen(first + 3)) && (await Promise.all(ports.map(isFree))).every(Boolean)) return first;
  }
  throw new Error("no ports are free from 11000 to 11399");
}

export async function startCluster(...options) {
  const port = await reservePorts();
  const directory = mkdtempSync(join(tmpdir(), "counterfoil-"));
  const { COUNTERFOIL_BINARY: binary, ...env } = process.env;
  const dev = spawn(binary, ["dev", "--dir", directory, "--port", port, ...options], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  process.on("exit", () => dev.kill());
  process.on("SIGTERM", () => process.exit(1));
  const exited = once(dev, "exit");
  const pids = [];
  await new Promise((resolve, reject) => {
    exited.then(() => reject(new Error("counterfoil dev exited")), reject);
    createInterface(dev.stdout).on("line", (line) => {
      const [, node, pid] = /^node (\d): pid (\d+)/.exec(line) ?? [];
      if (node) pids[node - 1] = Number(pid);
      if (line.startsWith("http:")) resolve();
    });
  });
  const scheme = options.includes("--secure") ? "https" : "http";
  const endpoints = [0, 1, 2].map((node) => `${scheme}://127.0.0.1:${port + 300 + node}`);
  const leaderAt = async (endpoint) => Number((await new Client({ endpoints: [endpoint] }).call("GetStatus")).leaderId);
  return {
    directory,
    endpoints,
    /** Waits until all nodes agree on a leader. Returns its process id, and the endpoints with the leader's first. */
    async leader() {
      const id = await until(async () => {
        const ids = await Promise.all(endpoints.map(leaderAt));
        return new Set(ids).size === 1 && ids[0];
      });
      return { pid: pids[id - 1], endpoints: [...endpoints.slice(id - 1), ...endpoints.slice(0, id - 1)] };
    },
    async stop() {
      dev.kill();
      await exited;
      rmSync(directory, { recursive: true });
    },
  };
}
