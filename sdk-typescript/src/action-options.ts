import type { Bucket } from './bucket.js';
import type { Key } from './key.js';
import type { Partition } from './partition.js';

/** A bucket, or a partition, whose keys are then sort keys. */
export type Keys<T> = Bucket<T, Key> | Bucket<T> | Partition<T>;

/** What must hold for the key of an action. An action has at most one condition, and it must not be undefined. */
export interface Condition<T = never> {
  /** The key has no value. */
  readonly ifAbsent?: boolean;
  /** The key has a value. */
  readonly ifPresent?: boolean;
  /** The key has this version. For a read that may have found the key absent, give `seen.version ?? 0n`. */
  readonly ifVersion?: bigint;
  /** The key holds exactly the bytes that the codec makes of this value. */
  readonly ifValue?: T;
}

export interface Ttl {
  /** The value of a put, or of an increment that creates its key, expires after so many milliseconds. */
  readonly ttl?: number;
}

export interface PutExpiry extends Ttl {
  /** A present key keeps its expiry, or its lack of one. A `ttl` then applies only to an absent key. */
  readonly keepTtl?: boolean;
}

/** An increment fails with PRECONDITION_FAILED if the number would be outside these afterwards. */
export interface Bounds {
  readonly atLeast?: number | bigint;
  readonly atMost?: number | bigint;
}

/** The options that puts and increments share. */
export interface ActionOptions<T = never> extends Condition<T>, Ttl {}
