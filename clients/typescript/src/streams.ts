/** Streams that resume after a failure. A client's streams share one WebSocket. */

import type { Cluster } from "./cluster.js";
import { decode, encode } from "./codec.js";
import { RequestError } from "./errors.js";
import type { StreamCandlesRequestInput, StreamCandlesResponse, Streams } from "./generated/api.js";
import { METHODS } from "./generated/schema.js";
import type { CallOptions } from "./options.js";
import { type Attempt, Retry } from "./retry.js";
import { checkSize, type ServerMessage, Socket } from "./socket.js";

/** The length of JSON that a stream buffers. A WebSocket cannot pause, so a longer backlog cancels the call. */
const BUFFER_LENGTH_MAX = 8 * 2 ** 20;
const CANDLE_SECONDS_DEFAULT = 60;

export class Subscriber {
  readonly #cluster: Cluster;
  #socket: Socket | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async *stream(name: keyof Streams, request: object, options: CallOptions): AsyncGenerator<unknown, void> {
    if (!Object.hasOwn(METHODS, name) || !METHODS[name].isStream) throw new TypeError(`${name} is not a stream`);
    const { path, input, output } = METHODS[name];
    const retry = new Retry(this.#cluster, options);
    let next = request;
    try {
      for (;;) {
        const attempt = retry.begin();
        try {
          for await (const message of this.#subscribe(path, checkSize(encode(input, next)), attempt, retry.signal)) {
            const data = message.data === undefined ? undefined : decode(output, message.data);
            next = { ...next, ...resumePosition(name, next, message, data) };
            retry.stopDeadline();
            if (data === undefined) continue;
            retry.succeeded();
            yield data;
          }
        } catch (error) {
          await retry.failed(error, attempt);
        }
      }
    } catch (error) {
      if (!retry.isCancelled) throw error;
    } finally {
      retry.dispose();
    }
  }

  /** Yields the messages of one call, and then throws the error that ended it. */
  async *#subscribe(
    path: string,
    params: string,
    attempt: Attempt,
    signal: AbortSignal,
  ): AsyncGenerator<ServerMessage> {
    if (this.#socket?.endpoint !== attempt.endpoint || this.#socket.isClosed) {
      this.#socket = new Socket(this.#cluster, attempt.endpoint);
    }
    const buffer: [ServerMessage, number][] = [];
    let bufferLength = 0;
    let failure: unknown;
    let wake: (() => void) | undefined;
    const onError = (error: unknown): void => {
      call.cancel();
      failure = error;
      wake?.();
    };
    const onMessage = (message: ServerMessage, length: number): void => {
      buffer.push([message, length]);
      bufferLength += length;
      // A snapshot cannot be resumed, so it is never cut off.
      if (bufferLength > BUFFER_LENGTH_MAX && message.sequence !== undefined) {
        onError(
          new RequestError({
            code: "RESOURCE_EXHAUSTED",
            reason: "SLOW_READER",
            message: "the stream's buffer is full",
          }),
        );
      }
      wake?.();
    };
    const call = this.#socket.start(path, params, attempt.token, { onMessage, onError });
    const abort = (): void => onError(signal.reason);
    signal.addEventListener("abort", abort);
    try {
      while (buffer.length > 0 || !failure) {
        if (buffer.length === 0) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        }
        for (const [message, length] of buffer.splice(0)) {
          signal.throwIfAborted();
          bufferLength -= length;
          yield message;
        }
      }
      throw failure;
    } finally {
      signal.removeEventListener("abort", abort);
      call.cancel();
    }
  }
}

/** Returns the request fields with which a stream continues after this message. */
function resumePosition(name: keyof Streams, request: object, message: ServerMessage, data: unknown): object {
  if (name === "Watch" || name === "StreamTrades") {
    const fromSequence = message.sequence ? BigInt(message.sequence) + 1n : message.open?.fromSequence;
    return fromSequence ? { fromSequence } : {};
  }
  if (name !== "StreamCandles") return {};
  const latest = (data as StreamCandlesResponse | undefined)?.candles.at(-1);
  if (latest) return { fromTime: latest.time };
  // Without a start time, a new call would omit the intervals that ended in the meantime.
  const { fromTime, intervalSeconds } = request as StreamCandlesRequestInput;
  return fromTime ? {} : { fromTime: new Date(Date.now() - 1_000 * (intervalSeconds || CANDLE_SECONDS_DEFAULT)) };
}
