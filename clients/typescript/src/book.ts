/** A local copy of an order book, aggregated by price. */

import type { BookChange, BookLevel, GetBookResponse, Phase, StreamBookResponse } from "./generated/api.js";

/** The number of levels per side that a checksum covers. */
const CHECKSUM_LEVELS = 10;

export class OrderBook {
  /** The bids, best price first. */
  readonly bids: BookLevel[] = [];
  /** The asks, best price first. */
  readonly asks: BookLevel[] = [];
  /** The last trade price, or 0 if there is none. */
  lastPrice = 0n;
  phase: Phase | undefined;
  /** The last event that the book includes. */
  sequence = 0n;
  /** The time of the latest change, in nanoseconds since the Unix epoch, or 0 after a snapshot. */
  time = 0n;
  /** False until the first snapshot is complete, and from an interruption until the next one is. */
  isLive = false;
  /** The parts of an incomplete snapshot or change. */
  #parts: StreamBookResponse[] = [];

  /**
   * Applies a message of `StreamBook`. Returns false if the update continues in the next message. Throws at a gap or a
   * wrong checksum.
   */
  apply(message: StreamBookResponse): boolean {
    this.#parts.push(message);
    if ((message.snapshot ?? message.change)?.continues) return false;
    const parts = this.#parts.splice(0);
    if (message.snapshot) this.#replace(parts.flatMap((part) => part.snapshot ?? []));
    else for (const change of parts.flatMap((part) => part.change ?? [])) this.#change(change);
    this.#verify((message.snapshot ?? message.change)?.checksum);
    return true;
  }

  #verify(checksum: number | undefined): void {
    if (checksum === undefined) return;
    const best = [this.bids, this.asks].map((levels) => levels.slice(0, CHECKSUM_LEVELS));
    const text = best.map((levels) => levels.map(({ price, quantity }) => `${price}:${quantity}`).join(",")).join("|");
    if (crc32(text) === checksum) return;
    this.interrupt();
    throw new Error(`wrong checksum in the book at sequence ${this.sequence}`);
  }

  /** Marks the book as stale and discards an incomplete update. Call this whenever the stream is interrupted. */
  interrupt(): void {
    this.isLive = false;
    this.#parts = [];
  }

  #replace(parts: GetBookResponse[]): void {
    this.bids.length = 0;
    this.asks.length = 0;
    for (const part of parts) {
      this.#setLevels(part);
      this.lastPrice = part.lastPrice;
      this.phase = part.phase;
      this.sequence = part.position?.sequence ?? 0n;
    }
    this.time = 0n;
    this.isLive = true;
  }

  #change(change: BookChange): void {
    if (change.previousSequence !== this.sequence) {
      this.interrupt();
      throw new Error(
        `gap in the book: it is at sequence ${this.sequence}, but the change follows ${change.previousSequence}`,
      );
    }
    this.#setLevels(change);
    if (change.lastPrice !== 0n || change.lastPriceCleared) this.lastPrice = change.lastPrice;
    this.phase = change.phase ?? this.phase;
    this.sequence = change.sequence;
    this.time = change.time;
  }

  #setLevels({ bids, asks }: BookChange | GetBookResponse): void {
    for (const level of bids) setLevel(this.bids, level, (price) => price > level.price);
    for (const level of asks) setLevel(this.asks, level, (price) => price < level.price);
  }
}

function setLevel(levels: BookLevel[], level: BookLevel, isBetter: (price: bigint) => boolean): void {
  let [low, high] = [0, levels.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBetter((levels[middle] as BookLevel).price)) low = middle + 1;
    else high = middle;
  }
  const replaced = levels[low]?.price === level.price ? 1 : 0;
  if (level.quantity === 0n) levels.splice(low, replaced);
  else levels.splice(low, replaced, level);
}

/** Returns the CRC-32 of ASCII text, as zlib computes it. Browsers do not provide it. */
function crc32(text: string): number {
  const POLYNOMIAL = 0xedb88320;
  let crc = -1;
  for (let index = 0; index < text.length; index++) {
    crc ^= text.charCodeAt(index);
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
  }
  return ~crc >>> 0;
}
