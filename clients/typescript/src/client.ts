/** The entry point: calls over HTTP, and streams and sessions over WebSocket. */

import { OrderBook } from "./book.js";
import { Cluster } from "./cluster.js";
import { accepted, withId } from "./commands.js";
import { type RequestError, withCommands } from "./errors.js";
import type { Calls, CommandInput, CommandResult, Streams } from "./generated/api.js";
import type { METHODS } from "./generated/schema.js";
import { call } from "./http.js";
import type { BookOptions, CallOptions, ClientOptions, StreamOptions } from "./options.js";
import { Session } from "./session.js";
import { Subscriber, stoppable } from "./streams.js";

/** The methods that return their results in pages. */
export type PagedMethod = {
  [Name in keyof Calls]: (typeof METHODS)[Name]["isPaged"] extends true ? Name : never;
}[keyof Calls];

/** A client of one cluster. It connects on demand, retries, and fails over between the endpoints. */
export class Client {
  readonly #cluster: Cluster;
  readonly #subscriber: Subscriber;

  constructor(options: ClientOptions) {
    this.#cluster = new Cluster(options);
    this.#subscriber = new Subscriber(this.#cluster);
  }

  /** Calls any unary method of the API, such as `GetAccount`. */
  call<Name extends keyof Calls>(
    name: Name,
    request: Calls[Name]["request"] = {},
    options: CallOptions = {},
  ): Promise<Calls[Name]["response"]> {
    return call(this.#cluster, name, request, options) as Promise<Calls[Name]["response"]>;
  }

  /** Yields every page of a list. A page may be empty. */
  async *pages<Name extends PagedMethod>(
    name: Name,
    request: Calls[Name]["request"] = {},
    options: CallOptions = {},
  ): AsyncGenerator<Calls[Name]["response"], void> {
    let token = request.page?.token ?? "";
    do {
      const response = await this.call(name, { ...request, page: { ...request.page, token } }, options);
      token = response.nextPageToken;
      yield response;
    } while (token);
  }

  /** Executes a command exactly once. Throws a `CommandRejectedError` if the ledger rejects it. */
  async execute(input: CommandInput, options: CallOptions = {}): Promise<CommandResult> {
    const command = withId(input);
    try {
      return accepted((await this.call("Execute", { command }, options)).result);
    } catch (error) {
      throw withCommands(error, [command]);
    }
  }

  /** Returns the result that a command on a transfer or a transaction would have now. A rejection is not thrown. */
  async preview(input: CommandInput, options: CallOptions = {}): Promise<CommandResult> {
    const { result } = await this.call("Preview", { command: withId(input) }, options);
    if (!result) throw new Error("the response has no result");
    return result;
  }

  /** Executes up to 8,190 commands in order, and returns their results, including rejections. */
  async submit(input: readonly CommandInput[], options: CallOptions = {}): Promise<CommandResult[]> {
    const commands = input.map(withId);
    try {
      return (await this.call("Submit", { commands }, options)).results;
    } catch (error) {
      throw withCommands(error, commands);
    }
  }

  /** Returns the scale of a market's prices, for `parseAmount` and `formatAmount`. It never changes. */
  async priceScale(marketId: number | string, options: CallOptions = {}): Promise<number> {
    const { market } = await this.call("GetMarket", { marketId }, options);
    if (!market) throw new Error("the response has no market");
    const { asset } = await this.call("GetAsset", { assetId: market.quoteAssetId }, options);
    if (!asset) throw new Error("the response has no asset");
    return asset.scale + market.priceDecimals;
  }

  /** Creates a pipelined session, which has its own WebSocket and keeps the order of commands across failovers. */
  session(options: CallOptions = {}): Session {
    return new Session(this.#cluster, options);
  }

  /** Yields the messages of a stream, such as `StreamTrades`, across failovers. It subscribes when iteration starts. */
  stream<Name extends keyof Streams>(
    name: Name,
    request: Streams[Name]["request"] = {},
    options: StreamOptions = {},
  ): AsyncGenerator<Streams[Name]["response"], void> {
    return stoppable((stop) => this.#subscriber.stream(name, request, options, stop));
  }

  /** Maintains a market's order book, and yields the same object after the snapshot and after each change. */
  book(marketId: number | string, options: BookOptions = {}): AsyncGenerator<OrderBook, void> {
    return stoppable((stop) => this.#book(marketId, options, stop));
  }

  async *#book(marketId: number | string, options: BookOptions, stop: AbortSignal): AsyncGenerator<OrderBook, void> {
    const book = new OrderBook();
    const onRetry = (error: RequestError): void => {
      book.interrupt();
      options.onRetry?.(error);
    };
    const request = { marketId, depth: options.depth };
    try {
      for await (const message of this.#subscriber.stream("StreamBook", request, { ...options, onRetry }, stop)) {
        if (book.apply(message)) yield book;
      }
    } finally {
      book.interrupt();
    }
  }

  /** Ends all streams, and cancels all calls and sessions. */
  close(): void {
    this.#cluster.isClosed = true;
    for (const cancel of this.#cluster.operations) cancel();
  }
}
