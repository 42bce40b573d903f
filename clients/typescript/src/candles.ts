/**
 * The position of a candle stream. A node reports only the trade cancellations that happen while the stream is
 * connected, so a resumed stream requests its recent candles again and compares them with those that it has yielded.
 */

import { encode } from "./codec.js";
import type { ListCandlesResponse, StreamCandlesRequestInput, StreamCandlesResponse } from "./generated/api.js";

/** The number of candles that are requested again. */
const RECENT_MAX = 1_000;
const INTERVAL_SECONDS_DEFAULT = 60;

type ListCandles = (request: object) => Promise<unknown>;

export class CandleCursor {
  /** The request with which the stream resumes. */
  readonly request: StreamCandlesRequestInput;
  readonly #list: ListCandles;
  /** The JSON of the latest candles, by start time, oldest first. */
  readonly #recent = new Map<bigint, string>();
  /** The recent candles that the current call has not sent yet. */
  #unconfirmed = new Set<bigint>();
  #latestTime = 0n;
  #sequence = 0n;

  constructor(request: StreamCandlesRequestInput, list: ListCandles) {
    this.request = { ...request };
    this.#list = list;
  }

  /** Handles the start of a call. Returns the changes that the call will not report, if any. */
  async open(): Promise<StreamCandlesResponse | undefined> {
    // Without a start time, the next call would omit the intervals that ended in the meantime.
    this.request.fromTime ||= new Date(Date.now() - 1_000 * (this.request.intervalSeconds || INTERVAL_SECONDS_DEFAULT));
    this.#unconfirmed = new Set(this.#recent.keys());
    if (this.#unconfirmed.size === 0) return undefined;
    // If all recent candles were removed, the stream sends no message. A query detects that case.
    const page = (await this.#list({ ...this.request, page: { size: 1 } })) as ListCandlesResponse;
    if (page.candles.length > 0 || page.nextPageToken) return undefined;
    return this.advance({ candles: [], removedTimes: [], throughSequence: this.#sequence });
  }

  /** Handles a message. Returns its changes and the removals that it implies, if there are any. */
  advance(message: StreamCandlesResponse): StreamCandlesResponse | undefined {
    const changes: StreamCandlesResponse = { ...message, candles: [] };
    for (const candle of message.candles) {
      const [{ time }, json] = [candle, encode("Candle", candle)];
      if (this.#recent.get(time) !== json) changes.candles.push(candle);
      if (time > this.#latestTime) this.#latestTime = time;
      if (time === this.#latestTime || this.#recent.has(time)) this.#recent.set(time, json);
      this.#unconfirmed.delete(time);
    }
    // An earlier sequence means that the node has more pages to send.
    if (message.throughSequence >= this.#sequence) {
      this.#sequence = message.throughSequence;
      changes.removedTimes = [...new Set([...message.removedTimes, ...this.#unconfirmed])];
      this.#unconfirmed.clear();
    }
    for (const time of changes.removedTimes) this.#recent.delete(time);
    for (const time of this.#recent.keys()) {
      this.request.fromTime = time;
      if (this.#recent.size <= RECENT_MAX) break;
      this.#recent.delete(time);
    }
    return changes.candles.length + changes.removedTimes.length > 0 ? changes : undefined;
  }
}
