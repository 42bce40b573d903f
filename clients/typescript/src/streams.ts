/** Streams that resume after a failure. A client's streams share one WebSocket. */

import { CandleCursor } from "./candles.js";
import type { Cluster } from "./cluster.js";
import { decode, encode } from "./codec.js";
import { RequestError } from "./errors.js";
import type { Streams } from "./generated/api.js";
import { METHODS } from "./generated/schema.js";
import * as http from "./http.js";
import type { CallOptions, StreamOptions } from "./options.js";
import { type Attempt, Retry } from "./retry.js";
import { checkSize, type ServerMessage, Socket } from "./socket.js";

/** The length of JSON that a stream buffers. A WebSocket cannot pause, so a longer backlog cancels the call. */
const BUFFER_LENGTH_MAX = 8 * 2 ** 20;

export class Subscriber {
  readonly #cluster: Cluster;
  #socket: Socket | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async *stream<Name extends keyof Streams>(
    name: Name,
    request: object,
    options: StreamOptions,
    stop: AbortSignal,
  ): AsyncGenerator<Streams[Name]["response"], void> {
    if (!Object.hasOwn(METHODS, name) || !METHODS[name].isStream) throw new TypeError(`${name} is not a stream`);
    const { path, input, output } = METHODS[name];
    const retry = new Retry(this.#cluster, options);
    stop.addEventListener("abort", retry.cancel);
    const cursor = this.#cursor(name, request, { ...options, signal: retry.signal });
    let timeline = options.timeline;
    try {
      for (;;) {
        const attempt = retry.begin();
        try {
          const params = checkSize(encode(input, cursor.request));
          for await (const message of this.#subscribe(path, params, timeline, attempt, retry.signal)) {
            let data: unknown;
            if (message.open) {
              data = await cursor.open(message);
              retry.stopDeadline();
            } else if (message.data) {
              data = cursor.advance(decode(output, message.data), message);
              retry.succeeded();
            }
            const reported = message.open?.timeline ?? (data as { timeline?: string } | undefined)?.timeline;
            if (reported) {
              timeline = reported;
              options.onTimeline?.(reported);
            }
            if (message.open) options.onLive?.();
            if (data) yield data as Streams[Name]["response"];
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

  #cursor(name: keyof Streams, request: object, options: CallOptions): Cursor {
    if (name === "Watch" || name === "StreamTrades" || name === "StreamExecutions") return sequenceCursor(request);
    if (name === "StreamCandles") {
      return new CandleCursor(request, (query) => http.call(this.#cluster, "ListCandles", query, options));
    }
    // The other streams start with a snapshot.
    return { request, open: () => undefined, advance: (data) => data };
  }

  /** Yields the messages of one call, and then throws the error that ended it. */
  async *#subscribe(
    path: string,
    params: string,
    timeline: string | undefined,
    attempt: Attempt,
    signal: AbortSignal,
  ): AsyncGenerator<ServerMessage> {
    if (this.#socket?.endpoint !== attempt.endpoint || this.#socket.isClosed) {
      this.#socket = new Socket(this.#cluster, attempt.endpoint, this.#socket?.nextTimeoutFactor);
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
    const call = this.#socket.start(path, params, attempt.token, { onMessage, onError }, timeline);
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

/** Tracks the position of a stream. Both methods return the message to yield, if any. */
interface Cursor {
  /** The request with which the stream resumes. */
  readonly request: object;
  open(message: ServerMessage): unknown;
  advance(data: unknown, message: ServerMessage): unknown;
}

function sequenceCursor(initial: object): Cursor {
  const request: { fromSequence?: bigint } = { ...initial };
  return {
    request,
    open({ open }: ServerMessage): void {
      if (open?.fromSequence) request.fromSequence = BigInt(open.fromSequence);
    },
    advance(data: unknown, { sequence }: ServerMessage): unknown {
      if (sequence) request.fromSequence = BigInt(sequence) + 1n;
      return data;
    },
  };
}

/** Makes a generator's `return` abort the signal `stop`. Otherwise, `return` would wait for the next message. */
export function stoppable<T>(create: (stop: AbortSignal) => AsyncGenerator<T, void>): AsyncGenerator<T, void> {
  const controller = new AbortController();
  const generator = create(controller.signal);
  const finish = generator.return.bind(generator);
  generator.return = (): Promise<IteratorResult<T, void>> => {
    controller.abort();
    return finish();
  };
  return generator;
}
