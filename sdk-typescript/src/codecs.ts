import { isDeepStrictEqual } from 'node:util';
import { QuorateError } from './errors.js';
import { encode, join, live } from './merged.js';
import { entriesOf, integerOf, itemsOf, toJson } from './values.js';
import type { Sibling } from './generated/quorate/kv/v1/types.js';
import { EMPTY } from './protocol.js';

/**
 * Turns values into stored bytes and back.
 * @example const text: Codec<string> = { encode: (value) => Buffer.from(value), decode: (stored) => Buffer.from(stored).toString() };
 */
export interface Codec<T> {
  encode(value: T): Uint8Array;
  decode(stored: Uint8Array): T;
  /** Makes one value of concurrent ones. Without it, reading them fails with CONFLICT. */
  resolve?: (oldestFirst: T[]) => T;
}

/** A set, map or counter. */
export interface Merged<T> {
  readonly kind: number;
  view(entries: Map<string, string>): T;
  entries(value: T, old: Map<string, string>, writer: string): ReadonlyMap<string, string>;
}

/** Bytes as they are. @example client.bucket('images', bytes) */
export const bytes: Codec<Uint8Array> = { encode: (value) => value, decode: (stored) => new Uint8Array(stored) };

const utf8 = new TextDecoder('utf-8', { fatal: true });

/** Values as JSON. What it would lose, such as NaN, a Map or a Set, fails with CODEC_FAILED. @example client.bucket('profiles', json<Profile>(latest)) */
export function json<T>(resolve?: (oldestFirst: T[]) => T): Codec<T> {
  return { encode: (value) => Buffer.from(toJson(value)), decode: (stored) => JSON.parse(utf8.decode(stored)) as T, resolve };
}

/**
 * A resolver that keeps the last write by the nodes' clocks, and drops the others. With it, `update` loses concurrent updates by other
 * clients. Count with {@link counter}, and collect with {@link set} or {@link map}.
 * @example json<Profile>(latest)
 */
export const latest = <T>(oldestFirst: T[]): T => oldestFirst.at(-1)!;

/** A sorted set of strings, whose concurrent additions and removals merge. @example carts.update('alice', (cart) => [...(cart ?? []), 'book']) */
export const set: Merged<string[]> = {
  kind: 1,
  view: (entries) => [...entries.keys()],
  entries: (items) => new Map(itemsOf(items).map((item) => [item, ''])),
};

/** Strings by name, whose concurrent changes merge name by name. @example users.update('alice', (user) => ({ ...user, city: 'Oslo' })) */
export const map: Merged<Record<string, string>> = { kind: 2, view: Object.fromEntries, entries: entriesOf };

/** An integer, whose concurrent changes add up. @example visits.update('home', (count) => (count ?? 0) + 1) */
export const counter: Merged<number> = {
  kind: 3,
  view: (sums) => Number(sum(sums)),
  entries(value, sums, writer) {
    // From the number that the program saw, which is rounded above 2^53.
    const change = integerOf(value) - BigInt(this.view(sums));
    return sums.set(writer, String(BigInt(sums.get(writer) ?? 0) + change));
  },
};

const sum = (sums: Map<string, string>) => [...sums.values()].reduce((total, digits) => total + BigInt(digits), 0n);

const nanos = ({ updateTime }: Sibling) => (updateTime ? updateTime.seconds * 1_000_000_000n + BigInt(updateTime.nanos) : 0n);
const byAge = (a: Sibling, b: Sibling) => Number(nanos(a) - nanos(b)) || (a.versionId < b.versionId ? -1 : 1);

/**
 * What a key holds: usually one value or none, and several siblings after concurrent writes.
 * @example const seen = await notes.read('todo'); await notes.put('todo', seen.siblings.join(), { context: seen.context });
 */
export class Versioned<T> {
  /** @internal Oldest first. */
  readonly stored: Buffer[];
  /** @internal Timestamps; undefined for a value that does not expire. */
  readonly expiries: Sibling['expireTime'][];

  /**
   * @param partial there are more siblings than an answer can carry; an update merges all
   * @param siblings as they came from the node
   */
  constructor(private readonly codec: Codec<T> | Merged<T>, readonly key: string, siblings: Sibling[],
    readonly context: Uint8Array, readonly partial: boolean) {
    this.stored = siblings.sort(byAge).map((sibling) => (sibling.value ?? EMPTY) as Buffer);
    this.expiries = siblings.map((sibling) => sibling.expireTime);
  }

  /** The concurrent values, oldest first. */
  get siblings(): T[] {
    return this.stored.map((stored) => this.decode([stored]));
  }

  /** The one value, what the codec makes of several, or undefined. */
  get value(): T | undefined {
    const { codec, stored } = this;
    if (stored.length < 2 || 'kind' in codec) return stored.length ? this.decode(stored) : undefined;
    if (codec.resolve) return coded(this.key, () => resolved(codec, this.siblings));
    throw new QuorateError('CONFLICT', `the key has ${stored.length} concurrent values; give the codec a resolver, or use read`, this.key);
  }

  /** @internal Of one value, unless the codec merges. */
  decode(stored: Buffer[]): T {
    const codec = this.codec;
    return coded(this.key, () => ('kind' in codec ? codec.view(live(join(codec.kind, stored))) : codec.decode(stored[0]!)));
  }

  /** @internal Of the value that replaces these. */
  encode(value: T, writer: string): Buffer {
    const codec = this.codec;
    if (!('kind' in codec)) return encoded(codec, this.key, value);
    return coded(this.key, () => {
      const entries = join(codec.kind, this.stored);
      return encode(codec.kind, entries, codec.entries(value, live(entries), writer));
    });
  }

  /** @internal Whether the result of a change stays as it is if the change is made again, or the key comes to hold it twice. */
  survives(change: (value: T) => unknown, stored: Buffer): boolean {
    try {
      const value = () => this.decode([stored]), resolve = 'kind' in this.codec ? undefined : this.codec.resolve;
      return !!resolve && isDeepStrictEqual(resolve([value(), value()]), value()) && isDeepStrictEqual(change(value()), value());
    } catch {
      return false;
    }
  }
}

/** @internal A copy, since the program may change its bytes while they wait. */
export function encoded<T>(codec: Codec<T>, key: string, value: T): Buffer {
  return coded(key, () => Buffer.concat([codec.encode(value)]));
}

function resolved<T>(codec: Codec<T>, siblings: T[]): T {
  const mayBeUndefined = siblings.some((sibling) => sibling === undefined), value = codec.resolve!(siblings);
  if (value !== undefined || mayBeUndefined) return value;
  throw new TypeError('the resolver has returned undefined, so the key would look absent; return the value to keep');
}

function coded<T>(key: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new QuorateError('CODEC_FAILED', `the codec or resolver has failed: ${String(cause)}`, key, cause);
  }
}
