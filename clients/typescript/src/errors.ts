/** The errors of requests and commands. */

import type { CommandInput, CommandResult, Rejection, RejectionFigures, SessionError } from "./generated/api.js";

/** The names of the gRPC status codes, by number. */
const CODES = `OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED
  RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS
  UNAUTHENTICATED`.split(/\s+/);
const RETRYABLE = [
  "ABORTED",
  "CANCELLED",
  "DEADLINE_EXCEEDED",
  "INTERNAL",
  "RESOURCE_EXHAUSTED",
  "UNAVAILABLE",
  "UNKNOWN",
];

/** An error as a node sends it. */
export interface ErrorBody {
  code: string;
  reason: string;
  message: string;
  path?: string;
}

/** A request failed as a whole, or got no response. */
export class RequestError extends Error {
  override readonly name = "RequestError";
  /** The gRPC status code, such as `NOT_FOUND`. */
  readonly code: string;
  /** The machine-readable reason, such as `RIGHT_MISSING`. */
  readonly reason: string;
  /** The path of the invalid field, or an empty string. */
  readonly path: string;
  /** The request's commands with their ids. Submit these again to learn their results. */
  readonly commands: readonly CommandInput[];

  constructor(body: ErrorBody, commands: readonly CommandInput[] = []) {
    super(body.message);
    this.code = body.code;
    this.reason = body.reason;
    this.path = body.path ?? "";
    this.commands = commands;
  }

  /** Whether the same request may succeed later. If so, its commands may already have been applied. */
  get isRetryable(): boolean {
    return RETRYABLE.includes(this.code) || this.reason === "WRONG_CLUSTER";
  }
}

/** The ledger rejected a command. The command has consumed its id. */
export class CommandRejectedError extends Error {
  override readonly name = "CommandRejectedError";
  readonly rejection: Rejection;
  /** The values that the ledger compared, such as `required` and `available`, if it recorded any. */
  readonly figures: RejectionFigures | undefined;
  readonly result: CommandResult;

  constructor(rejection: Rejection, result: CommandResult) {
    super(`the command was rejected: ${rejection}`);
    this.rejection = rejection;
    this.figures = result.figures;
    this.result = result;
  }
}

export function connectionFailed(message: string): RequestError {
  return new RequestError({ code: "UNAVAILABLE", reason: "CONNECTION_FAILED", message });
}

export function deadlineExceeded(timeoutMs: number, last: RequestError | undefined): RequestError {
  const message = `no response within ${timeoutMs} ms${last ? `; last error: ${last.message}` : ""}`;
  return new RequestError({ code: "DEADLINE_EXCEEDED", reason: "DEADLINE_EXCEEDED", message });
}

export function cancelled(message: string): RequestError {
  return new RequestError({ code: "CANCELLED", reason: "CANCELLED", message });
}

export function fromSessionError({ status, reason, message, field }: SessionError): RequestError {
  const path = field.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  return new RequestError({ code: CODES[status] ?? "UNKNOWN", reason, message, path });
}

/** Attaches a request's commands to its error. */
export function withCommands(error: unknown, commands: readonly CommandInput[]): unknown {
  return error instanceof RequestError ? new RequestError(error, commands) : error;
}
