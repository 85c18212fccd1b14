import type { Versioned } from './versioned.js';

/** Which keys a watch follows, and where it begins. */
export interface WatchOptions {
  /** Delivers the present keys first. It has no effect on a watch that continues at a `cursor`. */
  existing?: boolean;
  /** Continues after a page of a watch with the same bucket, prefix and part. */
  cursor?: string;
  /** Takes one of `count` equal shares of the keys, numbered from 0, for parallel consumers. */
  part?: readonly [index: number, count: number];
  /** The milliseconds that each page may take, including its retries. */
  timeout?: number;
  /** Ends the watch with the reason INTERRUPTED. */
  signal?: AbortSignal;
}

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
