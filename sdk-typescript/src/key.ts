import { types } from 'node:util';
import { isWellFormed } from './values.js';

/** Nodes store keys as bytes. A string stands for its UTF-8 bytes. */
export type Key = string | Uint8Array;

/** Orders the keys of a partition key: a string, or a whole number from 0 to 2^63 - 1. Those above 2^53 - 1 are bigints. */
export type SortKey = string | number | bigint;

/**
 * Returns the bytes of a key in a buffer of their own.
 *
 * @internal
 */
export function encodeKey(key: unknown): Buffer {
  if (isWellFormed(key)) return Buffer.from(key);
  if (types.isUint8Array(key)) return Buffer.from(key);
  throw new TypeError('a key must be a string of whole characters, or a Uint8Array');
}
