/**
 * A program that uses the public names that the client gained in commit f8ea26d5. Like released.ts, it must compile
 * unchanged, and is never run.
 */

import { type api, type CallOptions, Client, type CommandRejectedError, type StreamOptions } from "counterfoil";

export function connect(endpoints: readonly string[], clusterId: string, ledgerId: string): Client {
  return new Client({ endpoints, clusterId, ledgerId, finePrices: true });
}

export function streams(client: Client, call: CallOptions): void {
  const options: StreamOptions = {
    ...call,
    timeline: "",
    onLive: () => console.log("live"),
    onTimeline: (timeline: string) => console.log(timeline),
  };
  options satisfies CallOptions;
  client.stream("Watch", {}, options) satisfies AsyncGenerator<api.WatchResponse, void>;
}

export function errors(rejected: CommandRejectedError): api.RejectionFigures | undefined {
  return rejected.figures;
}
