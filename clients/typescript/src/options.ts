/** The options of a client, and of one call, stream or session. */

import type { RequestError } from "./errors.js";

export interface CallOptions {
  /** How long to retry without success, in milliseconds. The default is 30,000. `Infinity` never gives up. */
  timeoutMs?: number;
  /** Called before each retry, with the error that caused it. */
  onRetry?: (error: RequestError) => void;
  /** Cancels a call or a session, or ends a stream. */
  signal?: AbortSignal;
}

/** The timeline options apply to `Watch`, `StreamTrades` and `StreamExecutions`. */
export interface StreamOptions extends CallOptions {
  /** Called when a node has accepted the subscription, also after a reconnect. The stream misses no later event. */
  onLive?: () => void;
  /** The timeline that was saved with `fromSequence`. The stream fails if a restore has discarded that position. */
  timeline?: string;
  /** Receives the timeline to save with the positions of the following messages. */
  onTimeline?: (timeline: string) => void;
}

export interface ClientOptions extends Omit<CallOptions, "signal"> {
  /** The HTTP URL of every node, such as `https://10.0.0.1:7700`, or of a load balancer. */
  endpoints: readonly string[];
  /** A bearer token, or a function that returns the current token. */
  token?: string | (() => string);
  /** In place of `token`: a token of the cluster's identity provider, or a function that returns the current one. */
  providerToken?: string | (() => string);
  /** The id of the cluster, as `ctl cluster status` shows it. Nodes of any other cluster then refuse every request. */
  clusterId?: string;
  /** Like `clusterId`, but also tells clusters of the same name apart. By default, the first WebSocket supplies it. */
  ledgerId?: string;
  /** @deprecated It has no effect: every client can use a market with `priceDecimals`. */
  finePrices?: boolean;
  /** The lowest feature level that the program needs. The default is COUNTERFOIL_API_LEVEL, or 5. */
  apiLevel?: number;
  /** The silence after which the client tries another node, in milliseconds. The default is 3,000. */
  failoverMs?: number;
  /** In Node.js: the files for TLS. By default, the client trusts the system and the file in NODE_EXTRA_CA_CERTS. */
  tls?: TlsOptions;
  /** Replaces the global `fetch`. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
  /** Replaces `new WebSocket(url)`. */
  createWebSocket?: (url: string) => WebSocket;
}

/** The paths of the PEM files for TLS. The client reads them when it is created. */
export interface TlsOptions {
  /** The CA that signed the nodes' certificates. The client refuses the nodes that a revocation list in it names. */
  ca: string;
  /** The client's certificate. A client with a token needs none. */
  certificate?: string;
  /** The private key of `certificate`. */
  key?: string;
  /** The name to verify in the nodes' certificates, if it differs from the host in the endpoint. */
  serverName?: string;
}

export interface BookOptions extends CallOptions {
  /** The number of levels per side, up to 1,000. Each update's checksum is then verified. By default, all levels. */
  depth?: number;
}
