/** A WebSocket client (RFC 6455) on a connection of a Node.js agent. It has only the members that `Socket` uses. */

import { builtin, type ClientRequest, type Connection } from "./node.js";

/** The suffix of the key in the handshake (section 1.3). */
const GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
/** The opcodes (section 5.2). */
const CONTINUATION = 0x0;
const TEXT = 0x1;
const CLOSE = 0x8;
const PING = 0x9;
const PONG = 0xa;
/** The flags of a frame's first and second byte. */
const FINAL = 0x80;
const MASKED = 0x80;
/** These lengths announce that the real length follows in 16 or 64 bits. */
const LENGTH_16 = 126;
const LENGTH_64 = 127;
const MASK_BYTES = 4;
/** The status 1000, a normal closure. */
const NORMAL_CLOSURE = new Uint8Array([0x03, 0xe8]);
const MESSAGE_BYTES_MAX = 2 ** 28;

export class NodeWebSocket {
  onopen: (() => void) | undefined;
  onmessage: ((event: { data: string }) => void) | undefined;
  /** Receives the cause when the handshake fails or the connection ends. */
  onerror: ((error: unknown) => void) | undefined;
  readonly #request: ClientRequest;
  #connection: Connection | undefined;
  /** The received bytes that are not parsed yet, and the number of them at which parsing can continue. */
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #bytesRequired = 2;
  /** The text and the size of the fragments of an incomplete message. */
  #text = "";
  #textBytes = 0;
  readonly #decoder = new TextDecoder();

  constructor(url: string, agent: object) {
    const key = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(16))));
    const accept = builtin("node:crypto").hash("sha1", key + GUID, "base64");
    const headers = {
      connection: "Upgrade",
      upgrade: "websocket",
      "sec-websocket-key": key,
      "sec-websocket-version": "13",
    };
    this.#request = builtin("node:https").request(url.replace("wss", "https"), { agent, headers });
    this.#request.on("error", (error) => this.#fail(error));
    this.#request.on("response", ({ statusCode }) => this.#fail(new Error(`HTTP status ${statusCode}`)));
    this.#request.on("upgrade", (response, connection, head) => {
      this.#connection = connection;
      connection.on("error", (error) => this.#fail(error));
      connection.on("close", () => this.#fail(new Error("the connection was closed")));
      if (response.headers["sec-websocket-accept"] !== accept) return this.#fail(new Error("invalid handshake"));
      connection.on("data", (chunk) => this.#receive(chunk));
      this.onopen?.();
      this.#receive(head);
    });
    this.#request.end();
  }

  send(text: string): void {
    this.#connection?.write(encodeFrame(TEXT, new TextEncoder().encode(text)));
  }

  /** Closes the connection, without waiting for the response of a node that may be hung. No event follows. */
  close(): void {
    this.onerror = undefined;
    const connection = this.#connection;
    this.#connection = undefined;
    if (connection) {
      connection.write(encodeFrame(CLOSE, NORMAL_CLOSURE));
      connection.destroySoon();
    } else {
      this.#request.destroy();
    }
  }

  #fail(error: unknown): void {
    const { onerror } = this;
    if (!onerror) return;
    this.#connection?.destroy();
    this.#connection = undefined;
    this.close();
    onerror(error);
  }

  #receive(chunk: Uint8Array): void {
    if (!this.#connection) return;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes < this.#bytesRequired) return;
    let rest = concatenate(this.#chunks, this.#bytes);
    while (this.#connection) {
      const { start, end } = payloadRange(rest);
      if (this.#textBytes + end > MESSAGE_BYTES_MAX) this.#fail(new Error("a message is too large"));
      this.#bytesRequired = end;
      if (rest.length < end) break;
      this.#handleFrame(rest[0] as number, rest.subarray(start, end));
      rest = rest.subarray(end);
    }
    this.#chunks = [rest];
    this.#bytes = rest.length;
  }

  #handleFrame(flags: number, payload: Uint8Array): void {
    const opcode = flags & ~FINAL;
    if (opcode === TEXT || opcode === CONTINUATION) {
      this.#text += this.#decoder.decode(payload, { stream: !(flags & FINAL) });
      this.#textBytes += payload.length;
      if (!(flags & FINAL)) return;
      const data = this.#text;
      this.#text = "";
      this.#textBytes = 0;
      this.onmessage?.({ data });
    } else if (opcode === PING) {
      this.#connection?.write(encodeFrame(PONG, payload));
    } else if (opcode !== PONG) {
      this.#fail(new Error(opcode === CLOSE ? "the node closed the connection" : "invalid frame"));
    }
  }
}

/** Returns the position of the first frame's payload. If the header is incomplete, both values are its length. */
function payloadRange(bytes: Uint8Array): { start: number; end: number } {
  // A server does not mask its frames, so the second byte has only the length.
  const short = bytes[1] ?? 0;
  const start = 2 + (short === LENGTH_64 ? 8 : short === LENGTH_16 ? 2 : 0);
  if (bytes.length < start) return { start, end: start };
  const length = start === 2 ? short : bytes.subarray(2, start).reduce((sum, byte) => 256 * sum + byte, 0);
  return { start, end: start + length };
}

function encodeFrame(opcode: number, payload: Uint8Array): Uint8Array {
  const { length } = payload;
  const lengthBytes = length < LENGTH_16 ? 0 : length < 2 ** 16 ? 2 : 8;
  const start = 2 + lengthBytes + MASK_BYTES;
  const frame = new Uint8Array(start + length);
  const view = new DataView(frame.buffer);
  frame[0] = FINAL | opcode;
  frame[1] = MASKED | (lengthBytes === 0 ? length : lengthBytes === 2 ? LENGTH_16 : LENGTH_64);
  if (lengthBytes === 2) view.setUint16(2, length);
  if (lengthBytes === 8) view.setBigUint64(2, BigInt(length));
  const mask = crypto.getRandomValues(frame.subarray(start - MASK_BYTES, start));
  for (let index = 0; index < length; index++) {
    frame[start + index] = (payload[index] as number) ^ (mask[index % MASK_BYTES] as number);
  }
  return frame;
}

function concatenate(chunks: readonly Uint8Array[], length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}
