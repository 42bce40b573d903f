/** Exact conversions between decimal text and integers in an asset's smallest unit. */

/** The largest scale at which one whole unit fits in a signed 64-bit integer. */
const SCALE_MAX = 18;

/** Converts `"187.30"` at scale 2 to `18730n`. Throws instead of rounding. */
export function parseAmount(text: string, scale: number): bigint {
  checkScale(scale);
  const match = typeof text === "string" ? /^([+-]?\d+)(?:\.(\d+))?$/.exec(text) : null;
  if (!match) throw new TypeError(`invalid amount ${String(text)}: expected decimal text such as "187.30"`);
  const [, whole, fraction = ""] = match;
  if (/[1-9]/.test(fraction.slice(scale))) throw new RangeError(`${text} has more than ${scale} decimal places`);
  return BigInt(`${whole}${fraction.slice(0, scale).padEnd(scale, "0")}`);
}

/** Converts `18730n` at scale 2 to `"187.30"`. */
export function formatAmount(units: bigint, scale: number): string {
  checkScale(scale);
  if (typeof units !== "bigint") throw new TypeError(`invalid amount ${String(units)}: expected a bigint`);
  if (units < 0n) return `-${formatAmount(-units, scale)}`;
  const digits = units.toString().padStart(scale + 1, "0");
  return scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

function checkScale(scale: number): void {
  if (!Number.isInteger(scale) || scale < 0 || scale > SCALE_MAX) {
    throw new RangeError(`invalid scale ${scale}: expected an integer from 0 to ${SCALE_MAX}`);
  }
}
