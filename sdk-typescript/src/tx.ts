import type { Bounds, Keys, PutExpiry, Ttl } from './action-options.js';
import type { Key, SortKey } from './key.js';
import type { Lease } from './lease.js';

/**
 * What `Client.transact` passes to its function. It is valid until the function ends. Only `get` sends a request, and
 * the other calls take effect at the commit. Each takes a bucket and a key, or a partition and a sort key.
 */
export interface Tx {
  /**
   * Returns the value, or undefined if the key is absent. Later gets return the same, or what the function has put or
   * deleted since. Several gets may be under way at once, but the function must await them all. A read that fails
   * also fails the call, even if the function catches the error, unless a later get has read that key.
   */
  get<T>(bucket: Keys<T>, key: Key | SortKey): Promise<T | undefined>;
  /**
   * Stores a value, in place of the function's earlier change of the key. A key that the function has read keeps its
   * expiry, unless you give `ttl` or `keepTtl`. Its JSON also keeps what the codec does not know, as in an update.
   */
  put<T>(bucket: Keys<T>, key: Key | SortKey, value: NoInfer<T>, options?: PutExpiry): void;
  /** Removes a value, in place of the function's earlier change of the key. */
  delete<T>(bucket: Keys<T>, key: Key | SortKey): void;
  /**
   * Adds to a number without reading it, so other writers of the key cause no further run. Increments of one key add
   * up, and all their bounds apply to the sum. No get of the key may follow, and no put or delete may precede.
   */
  increment<T>(bucket: Keys<T>, key: Key | SortKey, by?: number | bigint, options?: Ttl & Bounds): void;
  /** Commits only if the lease's key still has this holder. If it has not, `transact` rejects with a `LeaseLostError`. */
  whileHeld(lease: Lease): void;
}
