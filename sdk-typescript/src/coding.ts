// Applies a codec to the values of a key. Whatever the codec throws becomes CODEC_FAILED.
import { type AnyCodec, type Codec, isMerged } from './codecs.js';
import { QuorateError } from './errors.js';
import type { Sibling } from './generated/quorate/kv/v1/types.js';
import { encodeEntries, liveEntries, mergeSiblings } from './merged.js';
import { EMPTY } from './protocol.js';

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
  if (isMerged(codec)) return guarded(key, () => codec.view(liveEntries(mergeSiblings(codec.kind, stored))));
  if (stored.length === 1) return guarded(key, () => codec.decode(stored[0]!));
  if (!codec.resolve) {
    const message = `the key has ${stored.length} concurrent values; give the codec a resolver, or use read`;
    throw new QuorateError('CONFLICT', message, key);
  }
  return guarded(key, () => {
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

function guarded<T>(key: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new QuorateError('CODEC_FAILED', `the codec or resolver has failed: ${String(cause)}`, key, cause);
  }
}
