/** Runs each example against the leader, which is killed at the example's first line of output. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Client } from "counterfoil";
import { EXAMPLES, startCluster } from "./dev.js";

const cluster = await startCluster();
after(() => cluster.stop());

for (const [name, expected] of Object.entries(EXAMPLES)) {
  test(`the example ${name} survives a leader kill`, async (t) => {
    const { run } = await import(`../dist/examples/${name}.js`);
    const { pid, endpoints } = await cluster.leader();
    const [lines, retries] = [[], []];
    const client = new Client({ endpoints, onRetry: (error) => retries.push(error) });
    t.after(() => client.close());
    await run(client, (line) => lines.push(line) === 1 && process.kill(pid, "SIGKILL"));
    // A new snapshot of an unchanged book repeats a line.
    assert.deepEqual([...new Set(lines)], expected);
    assert.notEqual(retries.length, 0);
  });
}
