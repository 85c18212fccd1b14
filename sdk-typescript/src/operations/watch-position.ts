// The cursor of a watch, which kvctl and all SDKs share. It is the base64url of one of these forms:
//
//     'f', feed cursor                                                     while the feed is followed
//     's', length of the feed cursor (4 bytes), feed cursor, page token    while the existing keys are scanned
import { fromBase64, toBase64 } from './position.js';

const FEED_OFFSET = 5;

export interface WatchPosition {
  /** The cursor of the feed. It is empty before the first page. */
  readonly feed: Uint8Array;
  /** Fetches the next page of existing keys. It is undefined if none is due. */
  readonly scanToken?: Uint8Array;
}

export function formatCursor({ feed, scanToken }: WatchPosition): string {
  if (!scanToken) return toBase64('f', feed);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(feed.length);
  return toBase64('s', length, feed, scanToken);
}

export function parseCursor(text: unknown): WatchPosition {
  const bytes = fromBase64(text);
  const form = bytes.toString('latin1', 0, 1);
  if (form === 'f' && bytes.length > 1) return { feed: bytes.subarray(1) };
  if (form === 's' && bytes.length > FEED_OFFSET) {
    const end = FEED_OFFSET + bytes.readUInt32BE(1);
    if (end > FEED_OFFSET && end <= bytes.length) {
      return { feed: bytes.subarray(FEED_OFFSET, end), scanToken: bytes.subarray(end) };
    }
  }
  throw new TypeError("cursor is not the cursor of a watch; pass a page's cursor, or omit it to begin a new watch");
}
