import type { AnyCodec } from '../codecs.js';
import { invalidRequest } from '../errors.js';
import { encodeKey, type Key } from '../key.js';
import type { QueryOptions } from '../options.js';
import { EMPTY } from '../protocol.js';
import type { Scope } from '../scope.js';
import type { Store } from '../store.js';
import type { Versioned } from '../versioned.js';
import { checkListing, listed } from './listing.js';

export const MAX_PAGE_SIZE = 1000;

/** Yields the keys of one partition key in order, and reads each page when the loop needs it. */
export async function* query<T>(
  store: Store,
  scope: Scope,
  codec: AnyCodec<T>,
  options: QueryOptions<Key>,
): AsyncGenerator<Versioned<T>> {
  checkListing('queries', scope);
  const { reverse = false, keysOnly = false, pageSize = MAX_PAGE_SIZE } = options;
  const range = { start: boundOf(options.start), end: boundOf(options.end), reverse, keysOnly };
  if (options.end !== undefined && range.end.length === 0) {
    throw invalidRequest('end is empty, which nodes would take for no end; give a whole key, or omit it', scope.key);
  }
  let after = boundOf(options.after);
  let wanted = options.limit ?? Infinity;
  do {
    const deadline = store.session.deadlineAfter(options.timeout);
    const page = await store.queryPage({ ...scope, deadline }, { ...range, after, limit: Math.min(wanted, pageSize) });
    for (const entry of page.entries) yield listed(codec, entry, options);
    wanted -= page.entries.length;
    // A page that covers only deleted keys is empty, and is not the end.
    after = page.resumeAfter;
  } while (after.length > 0 && wanted > 0);
}

function boundOf(key: Key | undefined): Uint8Array {
  return key === undefined ? EMPTY : encodeKey(key);
}
