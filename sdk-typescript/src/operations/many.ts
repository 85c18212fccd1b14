import { types } from 'node:util';
import { ManyKeysError, QuorateError } from '../errors.js';
import { encodeKey } from '../key.js';

export const MAX_CONCURRENT_KEYS = 256;

/** Does the work for all keys, even if some fail, and returns the results that are not undefined. */
export async function forEachKey<K, T>(
  keys: Iterable<K>,
  work: (key: K) => Promise<T | undefined>,
): Promise<Map<K, T>> {
  if (typeof keys === 'string' || types.isUint8Array(keys)) throw new TypeError('pass a list of keys, not one key');
  const all = [...keys];
  const found = new Map<K, T>();
  const failures: unknown[] = [];

  // The workers share one iterator, so each key is taken once.
  const remaining = all.values();
  const worker = async () => {
    for (const key of remaining) {
      try {
        const value = await work(key);
        if (value !== undefined) found.set(key, value);
      } catch (error) {
        if (error instanceof QuorateError) error.keyBytes = encodeKey(key);
        failures.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(all.length, MAX_CONCURRENT_KEYS) }, worker));
  if (failures.length > 0) throw new ManyKeysError(failures, found);
  return found;
}
