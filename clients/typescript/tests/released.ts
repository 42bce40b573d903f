/**
 * A program that uses every public name of the client of version 0.4.0. It must compile unchanged, and is never run.
 * released.test.js checks the generated `api` types.
 */

import {
  type api,
  type BookOptions,
  type CallOptions,
  Client,
  type ClientOptions,
  CommandRejectedError,
  formatAmount,
  newId,
  OrderBook,
  type PagedMethod,
  parseAmount,
  RequestError,
  type Session,
  type StreamOptions,
} from "counterfoil";

const retries = { timeoutMs: 1, onRetry: (error: RequestError) => console.log(error) } satisfies CallOptions;
const options: CallOptions = { ...retries, signal: new AbortController().signal };

export function connect(endpoints: readonly string[]): Client[] {
  const all: ClientOptions = {
    endpoints,
    timeoutMs: retries.timeoutMs,
    onRetry: retries.onRetry,
    token: () => "token",
    clusterId: "",
    ledgerId: "",
    finePrices: true,
    apiLevel: 5,
    failoverMs: 1,
    fetch: (url: string, init: RequestInit) => fetch(url, init),
    createWebSocket: (url: string) => new WebSocket(url),
  };
  const tokens = [{}, { token: "token" }, { providerToken: "token" }, { providerToken: () => "token" }];
  return [new Client(all), ...tokens.map((token) => new Client({ endpoints, ...token }))];
}

export function values(): [bigint, string, string] {
  return [parseAmount("1.25", 2), formatAmount(125n, 2), newId()];
}

export function commands(client: Client, batch: readonly api.CommandInput[]): void {
  const command: api.CommandInput = { newOrder: { side: "BUY" } };
  [client.execute(command), client.execute(command, options)] satisfies Promise<api.CommandResult>[];
  [client.preview(command), client.preview(command, options)] satisfies Promise<api.CommandResult>[];
  [client.submit(batch), client.submit(batch, options)] satisfies Promise<api.CommandResult[]>[];
  client.session(options) satisfies Session;
  const session: Session = client.session();
  session.execute(command) satisfies Promise<api.CommandResult>;
  session.submit(batch) satisfies Promise<api.CommandResult[]>;
  session.close() satisfies Promise<void>;
  session.closed satisfies Promise<unknown>;
  client.close();
}

export function reads(client: Client): void {
  const streamOptions: StreamOptions = { ...options, timeline: "", onLive: () => {}, onTimeline: (_: string) => {} };
  const bookOptions: BookOptions = { ...options, depth: 1 };
  client.stream("Watch", {}, streamOptions) satisfies AsyncGenerator<api.WatchResponse, void>;
  client.book(1, bookOptions) satisfies AsyncGenerator<OrderBook, void>;
  const method = "ListAssets" satisfies PagedMethod;
  [client.call(method), client.call(method, {}, options)] satisfies Promise<api.ListAssetsResponse>[];
  [client.pages(method), client.pages(method, {}, options)] satisfies AsyncGenerator<api.ListAssetsResponse, void>[];
  [client.stream("Watch"), client.stream("Watch", {}, options)] satisfies AsyncGenerator<api.WatchResponse, void>[];
  [client.book(1), client.book("AAPL/USD", options)] satisfies AsyncGenerator<OrderBook, void>[];
}

export function orderBook(message: api.StreamBookResponse): void {
  const book = new OrderBook();
  [book.apply(message), book.isLive] satisfies boolean[];
  [book.bids, book.asks] satisfies api.BookLevel[][];
  [book.lastPrice, book.sequence, book.time] satisfies bigint[];
  book.phase satisfies api.Phase | undefined;
  book.interrupt();
}

export function errors(rejection: api.Rejection, result: api.CommandResult): Error[] {
  const failed = new RequestError({ code: "", reason: "", message: "", path: "" }, []);
  failed.name satisfies "RequestError";
  [failed.code, failed.reason, failed.path] satisfies string[];
  failed.commands satisfies readonly api.CommandInput[];
  failed.isRetryable satisfies boolean;
  const rejected = new CommandRejectedError(rejection, result);
  rejected.name satisfies "CommandRejectedError";
  rejected.rejection satisfies api.Rejection;
  rejected.figures satisfies api.RejectionFigures | undefined;
  rejected.result satisfies api.CommandResult;
  return [failed, rejected, new RequestError({ code: "", reason: "", message: "" })];
}
