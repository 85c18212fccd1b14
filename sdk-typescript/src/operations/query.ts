import type { AnyCodec } from '../codecs.js';
import { invalidRequest } from '../errors.js';
import type { QueryRequest, QueryResponse, ScanResponse_Entry } from '../generated/quorate/kv/v1/kv_service.js';
import { encodeKey, type Key } from '../key.js';
import type { QueryOptions } from '../options.js';
import { EMPTY } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import type { Versioned } from '../versioned.js';
import { checkListing, listed } from './listing.js';

const MAX_PAGE_SIZE = 1000;
const DEFAULT_PAGE_LIMIT = 100;

/** Returns the limit for the method `page` of a handle. */
export function pageLimit(name: string, limit = DEFAULT_PAGE_LIMIT): number {
  if (limit <= MAX_PAGE_SIZE) return limit;
  throw invalidRequest(`the limit of a page is 1 to ${MAX_PAGE_SIZE}, not ${limit}; use query for more`, name);
}

/**
 * The keys of one partition key or index in order. It reads each page when a loop needs it. Its state outlives an
 * iterator, so a second loop continues where the first ended.
 */
export class Query<T> {
  private readonly range: Pick<QueryRequest, 'start' | 'end' | 'reverse' | 'keysOnly'>;
  /** The entries of the present page that the program has not received yet. */
  private remaining: ScanResponse_Entry[] = [];
  /** The key or the token behind which the next page begins. This is undefined after the last page. */
  private after: Uint8Array | undefined;
  /** How many keys the limit leaves to later pages. */
  private wanted: number;
  private separator: number | undefined;
  /** Where the range goes on behind the last page, also if the limit is reached. This is empty at its end. */
  rest: Uint8Array = EMPTY;

  constructor(
    private readonly store: Store,
    private readonly scope: Scope,
    private readonly codec: AnyCodec<T>,
    private readonly options: QueryOptions<Key> & { readonly splitsKeys?: boolean; readonly ofIndex?: boolean },
    private readonly fetchPage: Store['queryPage'] = (scope, page) => store.queryPage(scope, page),
  ) {
    checkListing('queries', scope);
    const { reverse = false, keysOnly = false } = options;
    this.range = { start: boundOf(options.start), end: boundOf(options.end), reverse, keysOnly };
    if (options.end !== undefined && this.range.end.length === 0) {
      throw invalidRequest('end is empty, which nodes would take for no end; give a whole key, or omit it', scope.key);
    }
    this.after = boundOf(options.after);
    this.wanted = options.limit ?? Infinity;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Versioned<T>> {
    while (true) {
      const entry = this.remaining.shift();
      if (entry) yield listed(this.codec, entry, this.options, this.separator);
      else if (this.after) await this.readPage(this.after);
      else return;
    }
  }

  /** Has the nodes count the keys, whatever the limit is. Those of version 1.4.0 list them all the same. */
  async count(): Promise<number> {
    let found = 0;
    let after = this.after;
    while (after) {
      const { count, entries, resumeAfter } = await this.fetch(after, { countOnly: true, keysOnly: true });
      found += Number(count) + entries.length;
      after = resumeAfter.length > 0 ? resumeAfter : undefined;
    }
    return found;
  }

  private fetch(after: Uint8Array, form: { countOnly: boolean; keysOnly?: true }): Promise<QueryResponse> {
    const { timeout, pageSize = MAX_PAGE_SIZE } = this.options;
    const scope = { ...this.scope, deadline: this.store.session.deadlineAfter(timeout) };
    return this.fetchPage(scope, { ...this.range, ...form, after, limit: Math.min(this.wanted, pageSize) });
  }

  private async readPage(behind: Uint8Array): Promise<void> {
    const { entries, resumeAfter: after } = await this.fetch(behind, { countOnly: false });
    // A concurrent loop over the same query may have taken this page meanwhile.
    if (behind !== this.after) return;
    if (this.options.splitsKeys) this.separator = this.store.session.ring.separator(this.scope.bucket);
    this.remaining = entries;
    this.rest = after;
    this.wanted -= entries.length;
    // A page that covers only deleted keys is empty, and is not the end.
    this.after = after.length > 0 && this.wanted > 0 ? after : undefined;
  }
}

function boundOf(key: Key | undefined): Uint8Array {
  return key === undefined ? EMPTY : encodeKey(key);
}
