// Applies a codec to the values of a key. Whatever the codec throws becomes CODEC_FAILED.
import { type AnyCodec, type Codec, integer, isMerged, json, text } from './codecs.js';
import { Deletion } from './deletion.js';
import { invalidRequest, QuorateError } from './errors.js';
import type { Sibling as WireSibling } from './generated/quorate/kv/v1/types.js';
import { encodeEntries, liveEntries, mergeSiblings } from './merged.js';
import { EMPTY } from './protocol.js';
import { kindOf } from './values.js';

type Sibling = Omit<WireSibling, 'version'>;

/** Returns the stored values by their update times. Version ids break ties, so all clients agree on the order. */
export function oldestFirst(siblings: readonly Sibling[]): Uint8Array[] {
  const sorted = siblings.length > 1 ? siblings.toSorted(byAge) : siblings;
  return sorted.map(({ value }) => value ?? EMPTY);
}

function byAge(a: Sibling, b: Sibling): number {
  return Number(updateNanos(a) - updateNanos(b)) || Buffer.from(a.versionId).compare(Buffer.from(b.versionId));
}

function updateNanos({ updateTime }: Sibling): bigint {
  return updateTime ? updateTime.seconds * 1_000_000_000n + BigInt(updateTime.nanos) : 0n;
}

export function decodeValue<T>(codec: AnyCodec<T>, key: string, stored: Uint8Array): T {
  return resolveValue(codec, key, [stored]) as T;
}

/** Returns the one value that the siblings stand for, or undefined if there is none. */
export function resolveValue<T>(codec: AnyCodec<T>, key: string, stored: readonly Uint8Array[]): T | undefined {
  if (stored.length === 0) return undefined;
  if (isMerged(codec)) return reading(codec, key, 1, () => codec.view(liveEntries(mergeSiblings(codec.kind, stored))));
  if (stored.length === 1) return reading(codec, key, 1, () => codec.decode(stored[0]!));
  if (!codec.resolve) {
    const advice =
      'give the codec a resolver, or take the siblings of a read; for a bucket of the type set, use members';
    throw new QuorateError('CONFLICT', `the key has ${stored.length} concurrent values; ${advice}`, key);
  }
  return reading(codec, key, stored.length, () => {
    const siblings = stored.map((bytes) => codec.decode(bytes));
    const mayBeUndefined = siblings.some((sibling) => sibling === undefined);
    const value = codec.resolve?.(siblings);
    if (value !== undefined || mayBeUndefined) return value;
    throw new TypeError('the resolver has returned undefined, so the key would look absent; return the value to keep');
  });
}

/** Returns a copy of the codec's bytes, since the program may change them while the write waits. */
export function encodeValue<T>(codec: Codec<T>, key: string, value: T): Uint8Array {
  return guarded(key, () => Buffer.concat([codec.encode(value)]));
}

/** Encodes the value of a put, and refuses what only an update can write. */
export function encodePut<T>(codec: AnyCodec<T>, key: string, value: T): Uint8Array {
  if (isMerged(codec)) {
    throw invalidRequest('a put would drop concurrent changes of a set, map or counter; use update', key);
  }
  if (value instanceof Deletion) {
    throw new TypeError('only the function of an update can use DELETE; nothing was written; call delete');
  }
  return encodeValue(codec, key, value);
}

/** Encodes the items of a set. A string is iterable too, but would be stored as its letters. */
export function encodeItems<T>(codec: AnyCodec<T>, key: string, items: readonly T[] | ReadonlySet<T>): Uint8Array[] {
  if (!['Array', 'Set'].includes(kindOf(items))) {
    throw new TypeError(`the items must be an array or a Set, not of type ${kindOf(items)}; nothing was written`);
  }
  if (isMerged(codec)) {
    throw invalidRequest('add and remove need the codec of one item, such as text; nothing was written', key);
  }
  return [...items].map((item) => encodeValue(codec, key, item));
}

/** Returns each item of a set once, in the order of the stored bytes. */
export function decodeItems<T>(codec: AnyCodec<T>, key: string, siblings: readonly Sibling[]): T[] {
  const sorted = siblings.map(({ value }) => value ?? EMPTY).sort((a, b) => Buffer.compare(a, b));
  const distinct = sorted.filter((item, index) => index === 0 || Buffer.compare(item, sorted[index - 1]!) !== 0);
  return distinct.map((item) => decodeValue(codec, key, item));
}

/** Encodes the result of an update. A set, map or counter records how it differs from the stored values. */
export function encodeReplacement<T>(
  codec: AnyCodec<T>,
  key: string,
  value: T,
  { stored, writer }: { stored: readonly Uint8Array[]; writer: string },
): Uint8Array {
  if (!isMerged(codec)) return encodeValue(codec, key, value);
  return guarded(key, () => {
    const entries = mergeSiblings(codec.kind, stored);
    return encodeEntries(codec.kind, entries, codec.entries(value, liveEntries(entries), writer));
  });
}

/** The key stays out of the message, since it may be a secret such as a session id. */
function reading<T>(codec: AnyCodec<T>, key: string, siblings: number, work: () => T | undefined): T | undefined {
  try {
    return work();
  } catch (cause) {
    const known = Object.entries({ text, json: json(), integer });
    const name = known.find(([, each]) => !isMerged(codec) && each.decode === codec.decode)?.[0] ?? 'of the bucket';
    const what = siblings === 1 ? 'cannot read the stored value' : `or its resolver has failed on ${siblings} siblings`;
    const message = `the codec ${name} ${what}: ${String(cause)}; the key is in this error's property "key"`;
    throw new QuorateError('CODEC_FAILED', message, key, cause);
  }
}

function guarded<T>(key: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new QuorateError('CODEC_FAILED', `the codec has failed: ${String(cause)}`, key, cause);
  }
}
