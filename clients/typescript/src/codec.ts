/** Converts messages to and from the API's JSON, in which 64-bit integers are strings and defaults are omitted. */

import { MESSAGES } from "./generated/schema.js";

interface Field {
  type: string;
  label: string | undefined;
}

const DEFAULTS: Readonly<Record<string, unknown>> = { bigint: 0n, number: 0, boolean: false, string: "" };
/** From this API level, the node refuses a zero that would mean the full amount. */
const ZERO_REFUSED_SINCE = 5;
const parsed = new Map<string, Map<string, Field>>();

function fieldsOf(message: string): Map<string, Field> {
  let fields = parsed.get(message);
  if (!fields) {
    fields = new Map();
    for (const entry of MESSAGES[message]?.split(" ") ?? []) {
      const [name, type, label] = entry.split(":");
      if (name && type) fields.set(name, { type, label });
    }
    parsed.set(message, fields);
  }
  return fields;
}

/** Returns a request as JSON text. Throws a `TypeError` for a value that JSON would silently change. */
export function encode(message: string, request: object, apiLevel = 0): string {
  return JSON.stringify(encodeValue(message, request, "request", apiLevel));
}

function encodeValue(type: string, value: unknown, path: string, apiLevel: number): unknown {
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "number" && type === "bigint") {
    throw new TypeError(`${path} must be a bigint, but is the number ${value}`);
  }
  if (Number.isSafeInteger(value)) return value;
  if (value instanceof Date && !Number.isNaN(value.getTime())) return value.toISOString();
  if (Array.isArray(value)) return value.map((item, index) => encodeValue(type, item, `${path}[${index}]`, apiLevel));
  // JSON has null for NaN, and the node reads null as 0, which can mean "the whole amount".
  if (Object.prototype.toString.call(value) !== "[object Object]") {
    throw new TypeError(`${path} has the invalid value ${String(value)}`);
  }
  if (apiLevel < ZERO_REFUSED_SINCE) checkZeroAmount(type, value as object, path);
  const fields = fieldsOf(type);
  const members = Object.entries(value as object).filter(([, member]) => member !== undefined);
  // Members that are not in the schema are passed on: the node accepts text keys, and refuses unknown names.
  return Object.fromEntries(
    members.map(([name, member]) => [
      name,
      encodeValue(fields.get(name)?.type ?? "", member, `${path}.${name}`, apiLevel),
    ]),
  );
}

/** Reports a zero that would move the full amount, because it is probably the result of a calculation. */
function checkZeroAmount(type: string, { amount }: { amount?: unknown }, path: string): void {
  if (amount !== 0n && amount !== "0") return;
  const problem = `${path}.amount is 0, which means the full amount: omit the field if you intend that`;
  if (type === "RefundTransferRequest") throw new RangeError(problem);
  // Programs for version 0.2.0 may rely on this zero.
  if (type === "PostPending") console.warn(`counterfoil: ${problem}`);
}

/** Converts parsed JSON to a message, in place. Fields that this client does not know stay as they are. */
export function decode(type: string, json: unknown): unknown {
  if (type === "bigint") return BigInt(json as string);
  if (type === "number") return Number(json);
  if (type === "string" || type === "boolean") return json;
  const message = json as Record<string, unknown>;
  for (const [name, field] of fieldsOf(type)) {
    const value = message[name];
    if (field.label === "list") message[name] = ((value ?? []) as unknown[]).map((item) => decode(field.type, item));
    else if (value !== undefined) message[name] = decode(field.type, value);
    else if (field.label !== "optional") message[name] = DEFAULTS[field.type];
  }
  return message;
}
