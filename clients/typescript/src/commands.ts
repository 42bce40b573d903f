/** Command ids and results. */

import { CommandRejectedError } from "./errors.js";
import type { CommandInput, CommandResult } from "./generated/api.js";

/** Returns a unique command id: 48 bits of time and 80 random bits, as in a ULID, in hexadecimal. */
export function newId(): string {
  const random = Array.from(crypto.getRandomValues(new Uint16Array(5)), (part) => part.toString(16).padStart(4, "0"));
  return Date.now().toString(16).padStart(12, "0") + random.join("");
}

/** Returns the command with a new id, unless it has an id or a key. Every retry sends the returned command. */
export function withId(command: CommandInput): CommandInput {
  return command.id === undefined && command.key === undefined ? { ...command, id: newId() } : command;
}

/** Returns the result of a single command, and throws if the command was rejected. */
export function accepted(result: CommandResult | undefined): CommandResult {
  if (!result) throw new Error("the response has no result");
  if (result.rejection) throw new CommandRejectedError(result.rejection, result);
  return result;
}
