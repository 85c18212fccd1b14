import { MergedValue_Kind as Kind } from './generated/quorate/kv/v1/merged_value.js';
import { parseJson } from './json-numbers.js';
import { entriesOf, integerOf, isWellFormed, itemsOf, toJson } from './values.js';

/**
 * Turns values into stored bytes and back.
 *
 * @example
 * const hex: Codec<string> = {
 *   encode: (value) => Buffer.from(value, 'hex'),
 *   decode: (stored) => Buffer.from(stored).toString('hex'),
 * };
 */
export interface Codec<T> {
  encode(value: T): Uint8Array;
  decode(stored: Uint8Array): T;
  /** Makes one value out of siblings. Without it, getting a key that has siblings fails with CONFLICT. */
  resolve?: (oldestFirst: T[]) => T;
  /**
   * If the bytes are JSON, an update keeps the members and digits that `decode` and `encode` would lose, and so does a
   * put in `transact` of a key that the function has read. With this flag, they store just what `encode` returns.
   */
  dropUnknown?: boolean;
}

/** The codec of a set, map or counter. Such a value is stored as named entries, which merge one by one. */
export interface Merged<T> {
  readonly kind: number;
  /** Returns the value that the entries stand for. */
  view(entries: Map<string, string>): T;
  /** Returns the entries that stand for a new value. */
  entries(value: T, old: Map<string, string>, writer: string): ReadonlyMap<string, string>;
}

export type AnyCodec<T> = Codec<T> | Merged<T>;

export function isMerged<T>(codec: AnyCodec<T>): codec is Merged<T> {
  return 'kind' in codec;
}

/** Stores bytes as they are. */
export const bytes: Codec<Uint8Array> = {
  encode: (value) => value,
  decode: (stored) => new Uint8Array(stored),
};

const utf8KeepingBom = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Stores strings as UTF-8. Stored bytes that are not UTF-8 fail with CODEC_FAILED, and so does a lone surrogate.
 *
 * @example
 * const notes = client.bucket<string>('notes', { ...text, resolve: latest });
 */
export const text: Codec<string> = {
  encode(value) {
    if (typeof value !== 'string') {
      throw new TypeError('the codec text takes a string; for other values, give the bucket a codec such as json()');
    }
    if (!isWellFormed(value)) throw new TypeError('a text must be a string of whole characters');
    return Buffer.from(value);
  },
  decode: (stored) => utf8KeepingBom.decode(stored),
};

const utf8 = new TextDecoder('utf-8', { fatal: true });

const jsonFormat = (bigint: boolean): Codec<unknown> => ({
  encode: (value) => Buffer.from(toJson(value, bigint)),
  decode: (stored) => parseJson(utf8.decode(stored), bigint),
});

/** @internal */
export const plainJson = jsonFormat(false);
/** @internal */
export const bigintJson = jsonFormat(true);

export interface JsonOptions {
  /** Reads each integer beyond 2^53 as a bigint, and writes bigints as numbers. Smaller integers stay numbers. */
  bigint?: boolean;
  /** See {@link Codec.dropUnknown}. */
  dropUnknown?: boolean;
}

/**
 * Stores values as JSON. A value that JSON would lose, such as NaN, a Map or a Set, fails with CODEC_FAILED. So does a
 * stored integer that a number would round, unless you set `bigint`.
 *
 * @example
 * const profiles = client.bucket('profiles', json<Profile>(latest));
 * const orders = client.bucket('orders', json<Order>(undefined, { bigint: true }));
 */
export function json<T>(resolve?: (oldestFirst: T[]) => T, { bigint, dropUnknown }: JsonOptions = {}): Codec<T> {
  return { ...((bigint ? bigintJson : plainJson) as Codec<T>), resolve, dropUnknown };
}

/**
 * Stores whole numbers as decimal digits, which is how counters are read and what `increment` changes. A number beyond
 * 2^53 fails with CODEC_FAILED; read it as `text`.
 *
 * @example
 * const views = (await client.bucket('views', integer).get('home')) ?? 0;
 */
export const integer: Codec<number> = {
  encode(value) {
    if (!Number.isSafeInteger(value)) throw new TypeError(`${value} is no safe integer`);
    return Buffer.from(String(value));
  },
  decode(stored) {
    const digits = Buffer.from(stored).toString();
    if (!/^[+-]?\d+$/.test(digits)) throw new TypeError('the value is no decimal number');
    if (!Number.isSafeInteger(Number(digits))) throw new RangeError(`a number cannot hold ${digits}; read it as text`);
    return Number(digits);
  },
};

/**
 * A resolver that keeps the last write by the nodes' clocks. With it, `update` loses concurrent updates by other
 * clients. In a linearizable bucket it loses none, and needs no resolver.
 */
export const latest = <T>(oldestFirst: T[]): T => oldestFirst.at(-1)!;

/**
 * Stores a sorted set of strings, whose concurrent additions and removals merge.
 *
 * @deprecated Use `add`, `remove` and `members` in a bucket of the type set.
 */
export const set: Merged<string[]> = {
  kind: Kind.SET,
  view: (entries) => [...entries.keys()],
  entries: (items) => new Map(itemsOf(items).map((item) => [item, ''])),
};

/**
 * Stores strings by name. Concurrent changes merge name by name.
 *
 * @example
 * await users.update('alice', (user) => ({ ...user, city: 'Oslo' }));
 */
export const map: Merged<Record<string, string>> = {
  kind: Kind.MAP,
  view: Object.fromEntries,
  entries: entriesOf,
};

function safeNumber(total: bigint): number {
  if (!Number.isSafeInteger(Number(total))) throw new RangeError(`a number cannot hold the counter ${total}`);
  return Number(total);
}

/**
 * Stores an integer up to 2^53, whose concurrent changes add up.
 *
 * @deprecated Use `increment` in a bucket of the type counter.
 */
export const counter: Merged<number> = {
  kind: Kind.COUNTER,
  view: (sums) => safeNumber([...sums.values()].reduce((total, digits) => total + BigInt(digits), 0n)),
  entries(value, sums, writer) {
    const change = BigInt(safeNumber(integerOf(value))) - BigInt(this.view(sums));
    return sums.set(writer, String(BigInt(sums.get(writer) ?? 0) + change));
  },
};
