/** The parts of Node.js that the client uses. They are loaded at run time, so that a bundle for browsers imports none. */

export interface Certificate {
  raw: Uint8Array;
  /** A root refers to itself. */
  issuerCertificate?: Certificate;
}

export interface Connection {
  on(event: "data", listener: (chunk: Uint8Array) => void): void;
  on(event: "error" | "close", listener: (error: unknown) => void): void;
  write(data: Uint8Array): void;
  destroy(): void;
  destroySoon(): void;
}

export interface IncomingMessage extends AsyncIterable<Uint8Array<ArrayBuffer>> {
  statusCode: number;
  headers: Record<string, string | undefined>;
}

export interface ClientRequest {
  on(event: "response", listener: (response: IncomingMessage) => void): void;
  on(event: "upgrade", listener: (response: IncomingMessage, connection: Connection, head: Uint8Array) => void): void;
  on(event: "error", listener: (error: Error) => void): void;
  end(body?: unknown): void;
  destroy(): void;
}

interface Modules {
  "node:crypto": { hash(algorithm: string, text: string, encoding: "base64"): string };
  "node:fs": { readFileSync(path: string, encoding: "utf8"): string };
  "node:https": { Agent: new (options: object) => object; request(url: string, options: object): ClientRequest };
  "node:tls": { checkServerIdentity(host: string, certificate: Certificate): Error | undefined };
}

interface Process {
  env?: Record<string, string | undefined>;
  getBuiltinModule?(name: string): unknown;
}

function currentProcess(): Process | undefined {
  return (globalThis as { process?: Process }).process;
}

/** Returns an environment variable, unless it is empty. A browser has none. */
export function environmentVariable(name: string): string | undefined {
  return currentProcess()?.env?.[name] || undefined;
}

export function builtin<Name extends keyof Modules>(name: Name): Modules[Name] {
  const module = currentProcess()?.getBuiltinModule?.(name);
  if (!module) throw new TypeError("reading a CA file requires Node.js 22.3 or later, or Node.js 20.16");
  return module as Modules[Name];
}
