import type { Versioned } from './versioned.js';

/** One step of a watch. Handle its entries, and then store its cursor. */
export interface WatchPage<T> {
  /** The present state of keys that have changed. `found` is false for a key that was deleted or has expired. */
  readonly entries: readonly Versioned<T>[];
  /** The place after this page. Store it also after empty pages, since an old cursor expires. */
  readonly cursor: string;
  /** Whether every write that was acknowledged between the watch's start and the request for this page is delivered. */
  readonly complete: boolean;
  /** The members that did not answer. Changes that only they hold come later. */
  readonly missingNodes: readonly string[];
}
