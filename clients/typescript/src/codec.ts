/** Converts messages to and from the API's JSON, in which 64-bit integers are strings and defaults are omitted. */

import type { CreateAssetInput } from "./generated/api.js";
import { MESSAGES } from "./generated/schema.js";

interface Field {
  type: string;
  label: string | undefined;
}

const DEFAULTS: Readonly<Record<string, unknown>> = { bigint: 0n, number: 0, boolean: false, string: "" };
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
export function encode(message: string, request: object): string {
  return JSON.stringify(encodeValue(message, request, "request"));
}

function encodeValue(type: string, value: unknown, path: string): unknown {
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "number" && type === "bigint") {
    throw new TypeError(`${path} must be a bigint, but is the number ${value}`);
  }
  // JSON.stringify writes a safe integer without a point or an exponent, both of which a node refuses.
  if (Number.isSafeInteger(value)) return value;
  if (value instanceof Date && !Number.isNaN(value.getTime())) return value.toISOString();
  if (Array.isArray(value)) return value.map((item, index) => encodeValue(type, item, `${path}[${index}]`));
  // JSON has null for NaN, and a node reads null as an omitted field.
  if (Object.prototype.toString.call(value) !== "[object Object]") {
    throw new TypeError(`${path} has the invalid value ${String(value)}`);
  }
  if (type === "CreateAsset") checkScale(value as CreateAssetInput, path);
  const fields = fieldsOf(type);
  const members = Object.entries(value as object).filter(([, member]) => member !== undefined);
  // Members that are not in the schema are passed on: the node accepts text keys, and refuses unknown names.
  return Object.fromEntries(
    members.map(([name, member]) => [name, encodeValue(fields.get(name)?.type ?? "", member, `${path}.${name}`)]),
  );
}

/** Refuses a currency without a scale, which would permanently have no minor unit. */
function checkScale({ kind, scale }: CreateAssetInput, path: string): void {
  if ((kind === "CURRENCY" || kind === "ASSET_KIND_CURRENCY") && scale === undefined) {
    throw new TypeError(`${path}.scale is required for a currency: pass its decimal places, such as 2 for cents`);
  }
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
