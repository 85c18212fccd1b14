import type { AnyCodec } from './codecs.js';
import { encodePut } from './coding.js';
import { invalidRequest } from './errors.js';
import type { QueryIndexRequest_Position } from './generated/quorate/kv/v1/kv_service.js';
import { encodeKey } from './key.js';
import { encodeOperand, type Operand } from './operand.js';
import type { NewScope } from './operations/delete-range.js';
import { pageLimit, Query } from './operations/query.js';
import {
  checkedIndexOptions,
  type IndexCountOptions,
  type IndexPageOptions,
  type IndexQueryOptions,
} from './options.js';
import { EMPTY } from './protocol.js';
import type { Store } from './store.js';
import { Versioned } from './versioned.js';

const MAX_ROUTING_BYTES = 256;
const SPACE = Buffer.from(' ');

/** Some keys of an index, in order. `JSON.stringify` takes it. */
export interface IndexPage<T> {
  readonly entries: Versioned<T>[];
  /** Gives the next page of the same query, in any client. It needs no escaping in a URL, and is undefined at the end. */
  readonly cursor: string | undefined;
}

/**
 * What an index needs of its bucket.
 *
 * @internal
 */
export interface IndexHost<T> {
  readonly store: Store;
  readonly codec: AnyCodec<T>;
  readonly newScope: NewScope;
}

/**
 * Finds the keys of a linearizable bucket by fields of their JSON values. A query returns no stale match, and misses no
 * acknowledged write, unless that key's indexed fields change again meanwhile.
 *
 * `equal` has an operand for each partition field, and then for any leading sort fields. A single one needs no array.
 * Calls fail with INDEX_NOT_FOUND if the bucket has no such index, and with INDEX_NOT_READY while that is being built.
 */
export class Index<T> {
  readonly name: string;
  private readonly host: IndexHost<T>;

  /** @internal */
  constructor(host: IndexHost<T>, name: string) {
    if (typeof name !== 'string') throw new TypeError(`the name of an index must be a string, not ${typeof name}`);
    this.name = name;
    this.host = host;
  }

  /**
   * Yields the keys in the order of their sort fields. A query is no snapshot, and each loop over it begins anew.
   *
   * @example
   * for await (const { key, value } of byCity.query('Oslo', { start: 30, end: 40 })) console.log(key, value);
   */
  query(equal: Operand | readonly Operand[], options: IndexQueryOptions<T> = {}): AsyncIterable<Versioned<T>> {
    const begin = this.prepare(equal, checkedIndexOptions('query', options));
    return { [Symbol.asyncIterator]: () => begin()[Symbol.asyncIterator]() };
  }

  /** Returns up to `limit` entries, and the cursor for the next ones. */
  async page(equal: Operand | readonly Operand[], options: IndexPageOptions<T> = {}): Promise<IndexPage<T>> {
    const checked = checkedIndexOptions('page', options);
    const query = this.prepare(equal, { ...checked, limit: pageLimit(this.name, checked.limit) })();
    const entries: Versioned<T>[] = [];
    for await (const entry of query) entries.push(entry);
    return { entries, cursor: Buffer.from(query.rest).toString('base64url') || undefined };
  }

  /** Has the nodes count the keys, for which they read each. Like a query, the count is no snapshot. */
  async count(equal: Operand | readonly Operand[], options: IndexCountOptions = {}): Promise<number> {
    return this.prepare(equal, checkedIndexOptions('count', options))().count();
  }

  /** Copies the arguments, and returns a function that begins their query. */
  private prepare(equal: Operand | readonly Operand[], options: IndexPageOptions<T>): () => Query<T> {
    const { store, codec, newScope } = this.host;
    const { start, end, prefix = EMPTY, startExclusive = false, endInclusive = false } = options;
    const range = {
      index: this.name,
      equal: (Array.isArray(equal) ? equal : [equal]).map((operand) => encodeOperand('an operand', operand)),
      start: start === undefined ? undefined : encodeOperand('start', start),
      end: end === undefined ? undefined : encodeOperand('end', end),
      prefix: encodeOperand('prefix', prefix),
      startExclusive,
      endInclusive,
    };
    const position = options.after === undefined ? undefined : this.position(options.after);
    // Any node can answer. The name and the operands take the place of a key, which spreads the queries over the nodes.
    const parts = [Buffer.from(this.name), ...range.equal.flatMap((operand) => [SPACE, operand])];
    const key = Buffer.concat(parts).subarray(0, MAX_ROUTING_BYTES);
    const { reverse, limit, keysOnly, pageSize, timeout, signal } = options;
    const after = this.tokenIn(options.cursor ?? '');
    const paging = { after, reverse, limit, keysOnly, pageSize, timeout, signal, splitsKeys: true, ofIndex: true };
    return () =>
      new Query(
        store,
        newScope(key, paging),
        codec,
        paging,
        (scope, { after, reverse, keysOnly, countOnly, limit }) => {
          const resume = after.length > 0 ? { pageToken: after } : { after: position };
          return store.indexPage(scope, { ...range, ...resume, reverse, keysOnly, countOnly, limit });
        },
      );
  }

  private position(after: NonNullable<IndexQueryOptions<T>['after']>): QueryIndexRequest_Position {
    if (after instanceof Versioned) return { key: encodeKey(after.keyBytes), value: after.storedValue() };
    if (after.value === undefined) throw new TypeError('after must be an entry, or an object with a key and a value');
    return { key: encodeKey(after.key), value: encodePut(this.host.codec, this.name, after.value) };
  }

  /** The node checks whether it belongs to the query. */
  private tokenIn(cursor: string): Buffer {
    const token = Buffer.from(cursor, 'base64url');
    if (token.toString('base64url') === cursor) return token;
    throw invalidRequest('the cursor is damaged; nothing was sent; begin again without a cursor', this.name);
  }
}
