import { setMaxListeners } from 'node:events';
import { type AnyCodec, counter, isMerged } from './codecs.js';
import { encodeValue, oldestFirst, resolveValue } from './coding.js';
import { DELETE, Deletion } from './deletion.js';
import { invalidRequest } from './errors.js';
import { encodeKey } from './key.js';
import { forEachKey } from './operations/many.js';
import { Update } from './operations/update.js';
import { write } from './operations/write.js';
import { checkedOptions, type Options, warnOfWriteOptions } from './options.js';
import { EMPTY } from './protocol.js';
import type { Scope } from './scope.js';
import type { Session } from './session.js';
import { Store } from './store.js';
import { Versioned } from './versioned.js';

/** The keys of one bucket, with values of type `T`. A call that fails rejects with a `QuorateError`. */
export class Bucket<T> {
  readonly name: string;
  private readonly codec: AnyCodec<T>;
  private readonly store: Store;

  /** @internal */
  constructor(session: Session, name: string, codec: AnyCodec<T>) {
    this.name = name;
    this.codec = codec;
    // A client adds to its own sum in a counter, so it must always see its last write.
    const isCounter = codec && isMerged(codec) && codec.kind === counter.kind;
    this.store = new Store(session, isCounter ? 'strict-majority' : 'as-requested');
  }

  /**
   * Returns the value of a key, or undefined if it is absent. The codec resolves siblings.
   *
   * @example
   * const cart = await carts.get('alice');
   */
  async get(key: string, options: Options = {}): Promise<T | undefined> {
    const scope = this.readScope(key, options);
    const { siblings } = await this.store.read(scope);
    return resolveValue(this.codec, scope.key, oldestFirst(siblings));
  }

  /**
   * Returns all siblings of a key, and the context with which a write replaces them.
   *
   * @example
   * const { siblings, context } = await notes.read('todo');
   */
  async read(key: string, options: Options = {}): Promise<Versioned<T>> {
    const scope = this.readScope(key, options);
    const { siblings, context, partial } = await this.store.read(scope);
    return new Versioned(this.codec, scope.key, siblings, context, partial);
  }

  /**
   * Stores a value. Without a context, it replaces every write of the key that was acknowledged before. It replaces the
   * key's expiry too, unless `keepTtl` is set.
   *
   * @example
   * await notes.put('todo', 'shop', { ttl: 3_600_000 });
   */
  async put(key: string, value: T, options: Options = {}): Promise<void> {
    const scope = this.scope(key, checkedOptions(options));
    if (isMerged(this.codec)) {
      throw invalidRequest('a put would drop concurrent changes of a set, map or counter; use update', scope.key);
    }
    if (value instanceof Deletion) {
      throw new TypeError('only the function of an update can use DELETE; nothing was written; call delete');
    }
    await write(this.store, scope, encodeValue(this.codec, scope.key, value));
  }

  /** Removes what a put would replace. A set, map or counter is read first, and all that the read saw is removed. */
  async delete(key: string, options: Options = {}): Promise<void> {
    const scope = this.scope(key, checkedOptions(options));
    if (!isMerged(this.codec) || scope.options.context) await write(this.store, scope);
    else await new Update(this.store, scope, this.codec).run(() => DELETE);
  }

  /**
   * Reads a value, changes it, writes it back, and returns the new value. It replaces the key's expiry too, unless
   * `keepTtl` is set.
   *
   * An update is not atomic. With the resolver `latest`, concurrent updates by other clients are lost. The codecs
   * `counter`, `set` and `map` merge them.
   *
   * If a node fails during the write, the update goes on through another one where that does no harm: for sets, maps
   * and counters, and if the function and the resolver leave the new value as it is. Otherwise it fails with
   * `outcomeUnknown`.
   *
   * @param change Gets undefined for an absent key, and returns the new value or DELETE. It may run several times.
   * @example
   * const cart = await carts.update('alice', (cart = []) => [...cart, 'book']);
   */
  update(key: string, change: (value: T | undefined) => T, options?: Options): Promise<T>;
  update(key: string, change: (value: T | undefined) => T | Deletion, options?: Options): Promise<T | undefined>;
  async update(
    key: string,
    change: (value: T | undefined) => T | Deletion,
    options: Options = {},
  ): Promise<T | undefined> {
    const scope = this.scope(key, checkedOptions(options));
    const { value } = await new Update(this.store, scope, this.codec).run(change);
    return value;
  }

  /**
   * Reads keys concurrently, and leaves out the absent ones. If any key fails, it rejects with a `ManyKeysError`.
   *
   * @example
   * const cartsByUser = await carts.getMany(['alice', 'bob']);
   */
  async getMany(keys: Iterable<string>, options: Options = {}): Promise<Map<string, T>> {
    const checked = checkedOptions(options);
    return forEachKey(keys, (key) => this.get(key, checked));
  }

  /**
   * Writes keys concurrently. This is no transaction: if it rejects with a `ManyKeysError`, the other keys are written.
   *
   * @example
   * await notes.putMany(Object.entries({ monday: 'shop', tuesday: 'cook' }));
   */
  async putMany(values: Iterable<readonly [string, T]>, options: Options = {}): Promise<void> {
    const byKey = new Map(values);
    const checked = checkedOptions(options);
    await forEachKey(byKey.keys(), (key) => this.put(key, byKey.get(key) as T, checked));
  }

  /**
   * Yields each key with the prefix once, in the order of the keys' hashes. A scan is not a snapshot.
   *
   * @example
   * for await (const { key, value } of carts.scan('eu/')) console.log(key, value);
   */
  async *scan(prefix = '', options: Options = {}): AsyncGenerator<Versioned<T>> {
    let pageToken: Uint8Array = EMPTY;
    do {
      const page = await this.store.scanPage(this.readScope(prefix, options), pageToken);
      for (const { key, siblings, context, partial } of page.entries) {
        yield new Versioned(this.codec, Buffer.from(key).toString(), siblings, context, partial);
      }
      pageToken = page.nextPageToken;
    } while (pageToken.length > 0);
  }

  private readScope(key: string, options: Options): Scope {
    const checked = checkedOptions(options);
    warnOfWriteOptions(checked);
    return this.scope(key, checked);
  }

  private scope(key: string, options: Options): Scope {
    const keyBytes = encodeKey(key);
    // Every call under way listens to its signal, and Node.js would warn about more than ten listeners.
    if (options.signal) setMaxListeners(0, options.signal);
    return {
      bucket: this.name,
      key,
      keyBytes,
      deadline: this.store.session.deadlineAfter(options.timeout),
      options,
    };
  }
}
