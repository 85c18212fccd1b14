import type { AnyCodec } from './codecs.js';
import { decodeValue, oldestFirst, resolveValue } from './coding.js';

/** This repeats the generated type, so that a program's compiler never has to read the protobuf library's types. */
interface Sibling {
  readonly value?: Uint8Array;
  readonly versionId: string;
  readonly updateTime?: { seconds: bigint; nanos: number };
  readonly expireTime?: { seconds: bigint; nanos: number };
}

/**
 * What a key holds: usually one value or none, and several siblings after concurrent writes.
 *
 * @example
 * const seen = await notes.read('todo');
 * await notes.put('todo', seen.siblings.join(), { context: seen.context });
 */
export class Versioned<T> {
  private readonly stored: readonly Uint8Array[];

  /**
   * @param context A write with this context replaces exactly these siblings.
   * @param partial Whether the key has more siblings than one answer can carry. An update merges them all.
   */
  constructor(
    private readonly codec: AnyCodec<T>,
    readonly key: string,
    siblings: readonly Sibling[],
    readonly context: Uint8Array,
    readonly partial: boolean,
  ) {
    this.stored = oldestFirst(siblings);
  }

  /** The concurrent values, oldest first. */
  get siblings(): T[] {
    return this.stored.map((stored) => decodeValue(this.codec, this.key, stored));
  }

  /** The only value, or what the codec makes of several. It is undefined if the key is absent. */
  get value(): T | undefined {
    return resolveValue(this.codec, this.key, this.stored);
  }
}
