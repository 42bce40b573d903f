/** A client of Counterfoil for Node.js and browsers. See docs/guides/typescript.md. */

export { formatAmount, parseAmount } from "./amounts.js";
export { OrderBook } from "./book.js";
export { Client, type PagedMethod } from "./client.js";
export { newId } from "./commands.js";
export { CommandRejectedError, RequestError } from "./errors.js";
export type * as api from "./generated/api.js";
export type { BookOptions, CallOptions, ClientOptions, StreamOptions, TlsOptions } from "./options.js";
export type { Session } from "./session.js";
