/**
 * Reads the certificate revocation lists (CRLs) in a CA file, by the same rules as the nodes.
 *
 * A list's signature and expiry are not checked: it comes from the file that also specifies whom to trust, and it can
 * only remove trust. The option `crl` of Node.js is unsuitable, because it refuses every node once a list expires, or if
 * one of the CAs has no list.
 */

const LIST = /-----BEGIN X509 CRL-----([A-Za-z0-9+/=\s]*)-----END X509 CRL-----/g;
/** The DER tags. */
const INTEGER = 0x02;
const SEQUENCE = 0x30;
/** In the first byte of a length, this bit means that the other bits count the bytes of the length. */
const LONG_LENGTH = 0x80;
/** The OID 2.5.29.29, which marks an entry for a certificate of another issuer. */
const CERTIFICATE_ISSUER = "85,29,29";

interface Element {
  tag: number;
  content: Uint8Array;
}

/** Returns the ids of the certificates that are revoked by `pem`, the content of the CA file at `path`. */
export function revokedCertificates(path: string, pem: string): Set<string> {
  try {
    const lists = Array.from(pem.matchAll(LIST), ([, text = ""]) => Uint8Array.from(atob(text), byteOf));
    if (lists.length !== pem.split("BEGIN X509 CRL").length - 1) throw new Error("a list is not valid PEM");
    return new Set(lists.flatMap(listedIds));
  } catch (cause) {
    const problem = "a certificate revocation list is malformed, or is an indirect list";
    throw new Error(`failed to read ${path}: ${problem}`, { cause });
  }
}

/** Returns the issuer and the serial number, which identify a certificate. Throws if the certificate is malformed. */
export function certificateId(der: Uint8Array): string {
  const fields = signedFields(der);
  return idOf(contentAt(fields, SEQUENCE, 1), fields);
}

function listedIds(der: Uint8Array): string[] {
  const fields = signedFields(der);
  const issuer = contentAt(fields, SEQUENCE, 1);
  const entries = contents(fields, SEQUENCE).slice(2).flatMap(elements);
  return entries.map(({ content }) => {
    for (const extension of contents(content, SEQUENCE).flatMap(elements)) {
      if (elements(extension.content)[0]?.content.join() === CERTIFICATE_ISSUER)
        throw new Error("the list is indirect");
    }
    return idOf(issuer, content);
  });
}

/** The first integer in `fields` is the serial number. */
function idOf(issuer: Uint8Array, fields: Uint8Array): string {
  return `${issuer.join()} ${contentAt(fields, INTEGER, 0).join()}`;
}

/** Returns the fields of a certificate or a list. In both, the second sequence is the issuer (RFC 5280, 4.1 and 5.1). */
function signedFields(der: Uint8Array): Uint8Array {
  const [whole, ...rest] = elements(der);
  if (whole?.tag !== SEQUENCE || rest.length > 0) throw new Error("expected one DER sequence");
  return contentAt(whole.content, SEQUENCE, 0);
}

function contentAt(der: Uint8Array, tag: number, index: number): Uint8Array {
  const content = contents(der, tag)[index];
  if (!content) throw new Error("a DER element is missing");
  return content;
}

/** Returns the contents of the elements that have `tag`. */
function contents(der: Uint8Array, tag: number): Uint8Array[] {
  return elements(der).flatMap((element) => (element.tag === tag ? [element.content] : []));
}

/** Splits consecutive DER elements. */
function elements(der: Uint8Array): Element[] {
  const found: Element[] = [];
  for (let offset = 0; offset < der.length; ) {
    const [tag = 0, first = 0] = der.subarray(offset, offset + 2);
    const start = offset + 2 + (first & LONG_LENGTH ? first - LONG_LENGTH : 0);
    const length = first & LONG_LENGTH ? bigEndian(der.subarray(offset + 2, start)) : first;
    offset = start + length;
    if (offset > der.length) throw new Error("a DER element is truncated");
    found.push({ tag, content: der.subarray(start, offset) });
  }
  return found;
}

function bigEndian(bytes: Uint8Array): number {
  return bytes.reduce((sum, byte) => 256 * sum + byte, 0);
}

function byteOf(character: string): number {
  return character.charCodeAt(0);
}
