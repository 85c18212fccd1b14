// The position of a scan as text, which all SDKs share. It is the base64url of one of these forms:
//
//     'p', page token                                              before the first key of a page
//     'k', bucket id (4 bytes), key hash (16 bytes), page token    after a key
//     'e'                                                          at the end
import { EMPTY } from '../protocol.js';

const HASH_OFFSET = 5;
const PAGE_TOKEN_OFFSET = 21;

export interface Position {
  /** The token of a page that begins at or before the next key, or undefined at the end. */
  readonly pageToken: Uint8Array | undefined;
  /** Nodes issue tokens only between pages. A hash marks a place within one, even after its key has been deleted. */
  readonly lastKey?: { readonly bucketId: number; readonly hash: Buffer };
}

export const START: Position = { pageToken: EMPTY };

export function formatPosition({ pageToken, lastKey }: Position): string {
  if (!pageToken) return toBase64('e');
  if (!lastKey) return toBase64('p', pageToken);
  const bucketId = Buffer.alloc(4);
  bucketId.writeUInt32BE(lastKey.bucketId);
  return toBase64('k', bucketId, lastKey.hash, pageToken);
}

export function parsePosition(text: unknown): Position {
  const bytes = fromBase64(text);
  const form = bytes.toString('latin1', 0, 1);
  if (form === 'e' && bytes.length === 1) return { pageToken: undefined };
  if (form === 'p') return { pageToken: bytes.subarray(1) };
  if (form === 'k' && bytes.length >= PAGE_TOKEN_OFFSET) {
    const lastKey = { bucketId: bytes.readUInt32BE(1), hash: bytes.subarray(HASH_OFFSET, PAGE_TOKEN_OFFSET) };
    return { pageToken: bytes.subarray(PAGE_TOKEN_OFFSET), lastKey };
  }
  throw new TypeError("resumeAfter is not the position of a scan; pass a cursor's position, or omit it to start over");
}

export function toBase64(form: string, ...parts: Uint8Array[]): string {
  return Buffer.concat([Buffer.from(form), ...parts]).toString('base64url');
}

/** Returns no bytes for anything but a text in base64url. */
export function fromBase64(text: unknown): Buffer {
  const isBase64 = typeof text === 'string' && /^[\w-]+=*$/.test(text.trim());
  return isBase64 ? Buffer.from(text.trim(), 'base64url') : EMPTY;
}
