/** A local copy of an order book, aggregated by price. */

import type { BookChange, BookLevel, GetBookResponse, Phase, StreamBookResponse } from "./generated/api.js";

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
  /** False until the first snapshot is complete, and from an interruption until the next one is. */
  isLive = false;
  /** The parts of an incomplete snapshot or change. */
  #parts: StreamBookResponse[] = [];

  /** Applies a message of `StreamBook`. Returns false if the update continues in the next message. Throws at a gap. */
  apply(message: StreamBookResponse): boolean {
    this.#parts.push(message);
    if ((message.snapshot ?? message.change)?.continues) return false;
    const parts = this.#parts.splice(0);
    if (message.snapshot) this.#replace(parts.flatMap((part) => part.snapshot ?? []));
    else for (const change of parts.flatMap((part) => part.change ?? [])) this.#change(change);
    return true;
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
