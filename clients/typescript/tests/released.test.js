/**
 * The generated types of the previous release still exist, unless the changelog names their removal as `Type` or
 * `Type.field`. With `PIN_RELEASE=COMMIT`, first records them for a new release.
 */

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

const RELEASES = process.env.COUNTERFOIL_RELEASES;

/** Yields a line for each interface, field and type alias. A union has a line for each member, so that it may grow. */
function* names(declarations) {
  const path = [];
  for (const line of declarations.split("\n")) {
    const opening = /^(?:export interface | +)(\w+):? \{$/.exec(line);
    const member = /^(?:export type | +)(\w+\??)(?::| =) (.*);$/.exec(line);
    if (opening) {
      path.push(opening[1]);
      yield path.join(".");
    } else if (member) {
      const name = [...path, member[1]].join(".");
      // A bar inside parentheses belongs to the element type of an array.
      for (const type of member[2].split(/ \| (?![^(]*\))/)) yield `${name} ${type}`;
    } else if (/^ *\};?$/.test(line)) {
      path.pop();
    }
  }
}

function pinFile(release) {
  return join(RELEASES, release, "typescript.txt");
}

/** Returns the removed lines whose names `notes` does not quote. A removed type also excuses its fields. */
function undocumented(removed, notes) {
  const nameOf = (line) => /^[\w.]+/.exec(line)[0];
  const quoted = removed.map(nameOf).filter((name) => notes.includes(`\`${name}\``));
  return removed.filter((line) => !quoted.some((name) => `${nameOf(line)}.`.startsWith(`${name}.`)));
}

test("only a quoted removal is excused", () => {
  const removed = ["Old", "Old.field bigint", "Older", "Kept.field? string", "Kept.other? string"];
  assert.deepEqual(undocumented(removed, "`Old`, `Kept`, `field`, `Kept.other`"), ["Older", "Kept.field? string"]);
});

test("no released type is removed or changed", () => {
  const declarations = new URL("generated/api.d.ts", import.meta.resolve("counterfoil"));
  const current = new Set(names(readFileSync(declarations, "utf8")));
  if (process.env.PIN_RELEASE) writeFileSync(pinFile(process.env.PIN_RELEASE), `${[...current].sort().join("\n")}\n`);
  const files = readdirSync(RELEASES).map(pinFile).filter(existsSync);
  assert.notEqual(files.length, 0);
  const [, newestNotes] = readFileSync(join(RELEASES, "../../CHANGELOG.md"), "utf8").split("\n## ");
  for (const file of files) {
    const released = readFileSync(file, "utf8").trimEnd().split("\n");
    const removed = undocumented(
      released.filter((name) => !current.has(name)),
      newestNotes,
    );
    assert.deepEqual(removed, [], `${file}: removed or changed: ${removed.join(", ")}`);
  }
});
