import { isWellFormed } from './values.js';

/**
 * Returns the bytes of a key in a buffer of their own.
 *
 * @internal
 */
export function encodeKey(key: unknown): Buffer {
  if (isWellFormed(key)) return Buffer.from(key);
  throw new TypeError('a key must be a string of whole characters');
}
