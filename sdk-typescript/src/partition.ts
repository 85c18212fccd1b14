import { count } from './arguments.js';
import type { AnyCodec } from './codecs.js';
import { encodeItems, encodePut } from './coding.js';
import type { Deletion } from './deletion.js';
import { invalidRequest } from './errors.js';
import type { Item } from './item.js';
import type { Key, SortKey } from './key.js';
import { deleteRange, type NewScope } from './operations/delete-range.js';
import { pageLimit, Query } from './operations/query.js';
import { putMerged, resolvesConflict } from './operations/update.js';
import { write } from './operations/write.js';
import {
  checkedOptions,
  checkedPartitionOptions,
  type CountOptions,
  type Options,
  type PageOptions,
  type PartitionQueryOptions,
  STRICT_OPTIONS,
} from './options.js';
import { encodeBound, encodeName, encodeSortKey, encodeText, PartitionKeys } from './partition-keys.js';
import type { WriteResult } from './results.js';
import type { Store } from './store.js';
import { type PartitionEntry, type Versioned, withSortKey } from './versioned.js';

/** A bigint comes back as a number if that can hold it. */
type Listed<S extends SortKey> = S extends bigint ? number | bigint : S;

/** Some entries of a partition key, in order. `JSON.stringify` takes it. */
export interface PartitionPage<T, S extends SortKey = SortKey> {
  readonly entries: PartitionEntry<T, S>[];
  /** Gives the next page, in any client. It needs no escaping in a URL, and is undefined if no further key was found. */
  readonly cursor: string | undefined;
}

/**
 * What a partition needs of its bucket.
 *
 * @internal
 */
export interface PartitionHost<T> {
  readonly store: Store;
  readonly codec: AnyCodec<T>;
  readonly newScope: NewScope;
  readonly bucket: {
    readonly name: string;
    get(key: Key, options: Options): Promise<T | undefined>;
    read(key: Key, options: Options): Promise<Versioned<T>>;
    deleteWithResult(key: Key, options: Options): Promise<WriteResult>;
    update(key: Key, change: (value: T | undefined) => T | Deletion, options: Options): Promise<T | undefined>;
    increment(key: Key, by: number, options: Options): Promise<number>;
    members(key: Key, options: Options): Promise<T[]>;
    item(key: Key): Item<T>;
  };
}

/**
 * The keys of one partition key. A sort key is a string, or a whole number from 0; the string '17' is not the number 17.
 * The calls for one sort key do what those of the bucket do. Every call refuses an option that it does not know.
 */
export class Partition<T, S extends SortKey = SortKey> {
  /** The partition key, as it was given. */
  readonly name: string;
  private readonly encodedName: Buffer;
  private readonly host: PartitionHost<T>;

  /** @internal */
  constructor(host: PartitionHost<T>, name: string) {
    this.name = name;
    this.encodedName = encodeName(name);
    this.host = host;
  }

  /** Returns the whole key, for the calls that only the bucket has. That of '' is the prefix of all keys. */
  async key(sortKey: S | '', options: Options = {}): Promise<Uint8Array> {
    return (await this.located(sortKey, options))[0];
  }

  /** Returns the value of a sort key, or undefined if it is absent. */
  async get(sortKey: S, options: Options = {}): Promise<T | undefined> {
    return this.host.bucket.get(...(await this.located(sortKey, options)));
  }

  /** Returns all siblings of a sort key, and the context with which a write replaces them. */
  async read(sortKey: S, options: Options = {}): Promise<PartitionEntry<T, S>> {
    return withSortKey(await this.host.bucket.read(...(await this.located(sortKey, options))), sortKey);
  }

  /** Stores a value, and returns the write's context and report. */
  async put(sortKey: S, value: T, options: Options = {}): Promise<WriteResult> {
    const { store, codec, newScope } = this.host;
    if (resolvesConflict(codec, options)) {
      const copy = structuredClone(value);
      return putMerged(store, newScope(...(await this.located(sortKey, options))), codec, copy);
    }
    // The program may change its value while the client looks for the separator.
    const stored = encodePut(codec, this.name, value);
    return write(store, newScope(...(await this.located(sortKey, options))), stored);
  }

  /** Removes what a put would replace, and returns the write's context and report. */
  async delete(sortKey: S, options: Options = {}): Promise<WriteResult> {
    return this.host.bucket.deleteWithResult(...(await this.located(sortKey, options)));
  }

  /** Reads, changes and writes a value, and returns the new one. This is atomic only in a linearizable bucket. */
  update(sortKey: S, change: (value: T | undefined) => T, options?: Options): Promise<T>;
  update(sortKey: S, change: (value: T | undefined) => T | Deletion, options?: Options): Promise<T | undefined>;
  async update(sortKey: S, change: (value: T | undefined) => T | Deletion, options: Options = {}) {
    const [key, checked] = await this.located(sortKey, options);
    return this.host.bucket.update(key, change, checked);
  }

  /** Adds to a number in a counter or linearizable bucket, and returns the new number. A bigint gives a bigint. */
  increment(sortKey: S, by?: number, options?: Options): Promise<number>;
  increment(sortKey: S, by: bigint, options?: Options): Promise<bigint>;
  async increment(sortKey: S, by: number | bigint = 1, options: Options = {}): Promise<number | bigint> {
    const [key, checked] = await this.located(sortKey, options);
    return this.host.bucket.increment(key, by as number, checked);
  }

  /** Adds items to a set, in a bucket of the type set. */
  async add(sortKey: S, items: readonly T[] | ReadonlySet<T>, options: Options = {}): Promise<void> {
    const { store, codec, newScope } = this.host;
    const add = encodeItems(codec, this.name, items);
    await store.updateSet(newScope(...(await this.located(sortKey, options))), { add });
  }

  /** Removes items from a set, and ignores those that it lacks. */
  async remove(sortKey: S, items: readonly T[] | ReadonlySet<T>, options: Options = {}): Promise<void> {
    const { store, codec, newScope } = this.host;
    const remove = encodeItems(codec, this.name, items);
    await store.updateSet(newScope(...(await this.located(sortKey, options))), { remove });
  }

  /** Returns each item of a set once, in the order of the stored bytes. */
  async members(sortKey: S, options: Options = {}): Promise<T[]> {
    return this.host.bucket.members(...(await this.located(sortKey, options)));
  }

  /**
   * Lists the entries in the order of their sort keys. A query is not a snapshot. Each loop over it begins anew, and
   * reads the pages as it needs them.
   *
   * @example
   * for await (const { sortKey, value } of room.query({ start: 10, end: 20 })) console.log(sortKey, value);
   */
  query(options: PartitionQueryOptions<S> = {}): AsyncIterable<PartitionEntry<T, Listed<S>>> {
    const checked = checkedPartitionOptions('query', options);
    return { [Symbol.asyncIterator]: () => this.entries(checked) };
  }

  /**
   * Returns up to `limit` entries, and the cursor for the next ones.
   *
   * @example
   * const { entries, cursor } = await room.page({ limit: 20, reverse: true, cursor: url.searchParams.get('cursor') });
   */
  async page(options: PageOptions<S> = {}): Promise<PartitionPage<T, Listed<S>>> {
    const checked = checkedPartitionOptions('page', options);
    const limit = pageLimit(this.name, checked.limit);
    const { reverse = false } = checked;
    const entries: PartitionEntry<T, Listed<S>>[] = [];
    // The entry beyond the limit shows whether there is a next page.
    for await (const entry of this.entries({ ...checked, limit: limit + 1 })) entries.push(entry);
    if (entries.length <= limit) return { entries, cursor: undefined };
    entries.pop();
    return { entries, cursor: (await this.keys(checked)).cursor(entries.at(-1)!.keyBytes, reverse) };
  }

  /** Has the nodes count the keys. Like a query, the count is no snapshot. */
  async count(options: CountOptions<S> = {}): Promise<number> {
    const [query] = await this.open(checkedPartitionOptions('count', options));
    return query.count();
  }

  /**
   * Deletes the numbers below a number, or the strings below a string, and returns how many. It refuses undefined and ''.
   *
   * Like {@link trim} and {@link clear}, it deletes key by key, and a key that is written meanwhile may stay. After an
   * error, call it again.
   */
  async deleteBefore(sortKey: S, options: Options = {}): Promise<number> {
    const end = encodeBound('the bound of deleteBefore', sortKey);
    const checked = checkedOptions(options, STRICT_OPTIONS);
    const keys = await this.keys(checked);
    // As bytes, the string '5' lies above all numbers.
    const chosen = (key: Uint8Array) => (typeof keys.sortKey(key) === 'string') === (typeof sortKey === 'string');
    return deleteRange(this.host.store, this.host.newScope, keys.prefix, { ...checked, end: keys.key(end) }, chosen);
  }

  /**
   * Finds the `keep` highest keys, deletes all below them, and returns how many. `keep` is at least 1.
   *
   * @example
   * await room.trim(100);
   */
  async trim(keep: number, options: Options = {}): Promise<number> {
    const limit = keep === 0 ? undefined : count('keep', keep);
    if (limit === undefined) {
      throw invalidRequest('keep must be at least 1; nothing was deleted; use clear to delete all keys', this.name);
    }
    const checked = checkedOptions(options, STRICT_OPTIONS);
    const { consistency, r, timeout, signal } = checked;
    const { prefix } = await this.keys(checked);
    let kept = 0;
    let end: Uint8Array = prefix;
    for await (const entry of this.entries({ consistency, r, timeout, signal, limit, reverse: true, keysOnly: true })) {
      kept++;
      end = entry.keyBytes;
    }
    return kept < limit ? 0 : deleteRange(this.host.store, this.host.newScope, prefix, { ...checked, end });
  }

  /** Deletes all keys of this partition key, and returns how many. */
  async clear(options: Options = {}): Promise<number> {
    const checked = checkedOptions(options, STRICT_OPTIONS);
    return deleteRange(this.host.store, this.host.newScope, (await this.keys(checked)).prefix, checked);
  }

  private async *entries(options: PageOptions): AsyncGenerator<PartitionEntry<T, Listed<S>>> {
    const [query, keys] = await this.open(options);
    for await (const entry of query) yield withSortKey(entry, keys.sortKey(entry.keyBytes) as Listed<S>);
  }

  private async open(options: PageOptions): Promise<[Query<T>, PartitionKeys]> {
    const { store, codec, newScope } = this.host;
    const prefix = encodeText('prefix', options.prefix ?? '');
    const bounds = (['start', 'end', 'after'] as const).map((what) =>
      options[what] === undefined ? undefined : encodeBound(what, options[what]),
    );
    const keys = await this.keys(options);
    const [start, end, behind] = bounds.map((stored) => stored && keys.key(stored));
    const after = options.cursor ? keys.keyIn(options.cursor, options.reverse ?? false) : behind;
    const range = { ...options, start, end, after };
    return [new Query(store, newScope(keys.key(prefix), range), codec, range), keys];
  }

  /** @internal */
  item(sortKey: SortKey): Item<T> {
    const stored = encodeSortKey(sortKey);
    return { ...this.host.bucket.item(stored), locate: async (options) => (await this.keys(options)).key(stored) };
  }

  /** Returns the whole key, and a checked copy of the options. */
  private async located(sortKey: SortKey, options: Options): Promise<[Buffer, Options]> {
    const stored = encodeSortKey(sortKey);
    const checked = checkedOptions(options, STRICT_OPTIONS);
    return [(await this.keys(checked)).key(stored), checked];
  }

  /** The separator is looked up for each call, since a bucket may be created again with another one. */
  private async keys(options: Options): Promise<PartitionKeys> {
    const { store, bucket, newScope } = this.host;
    return new PartitionKeys(bucket.name, this.encodedName, await store.separator(newScope(this.name, options)));
  }
}
